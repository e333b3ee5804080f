package io.quorate.region.storage.column;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

class TryAgainTest {
  private int calls;

  @Test
  void retriesUntilSuccess() throws RocksDBException {
    TryAgain.retry(failing(2, Status.Code.TryAgain));
    assertThat(calls).isEqualTo(3);
  }

  @Test
  void failsAtTheLimit() {
    assertThatThrownBy(() -> TryAgain.retry(failing(TryAgain.MAX_ATTEMPTS, Status.Code.TryAgain)))
        .isInstanceOf(RocksDBException.class);
    assertThat(calls).isEqualTo(TryAgain.MAX_ATTEMPTS);
  }

  @Test
  void doesNotRetryOtherFailures() {
    assertThatThrownBy(() -> TryAgain.retry(failing(1, Status.Code.IOError)))
        .isInstanceOf(RocksDBException.class);
    assertThat(calls).isOne();
  }

  private TryAgain.Call failing(int times, Status.Code code) {
    return () -> {
      if (calls++ < times) {
        throw new RocksDBException(new Status(code, Status.SubCode.None, "failed"));
      }
    };
  }
}
