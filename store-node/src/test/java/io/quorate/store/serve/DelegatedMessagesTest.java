package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberResult;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.wire.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.TxnRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DelegatedMessagesTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final KeyRange RANGE = KeyRange.prefix(KEY);
  private static final Txn TXN = new Txn(
      List.of(
          Compare.value(KEY, Compare.Relation.LESS, KEY), Compare.exists(KEY).onEvery(RANGE)),
      List.of(
          TxnOp.put(KEY, KEY, PutOptions.DEFAULT.withPrevious().keepingDeadline()),
          TxnOp.range(
              RANGE,
              new RangeOptions(
                  1,
                  2,
                  SortTarget.MOD,
                  SortOrder.DESCENDING,
                  true,
                  false,
                  true,
                  new RevisionFilter(3, 4, 5, 6),
                  Optional.empty(),
                  false,
                  true)),
          TxnOp.delete(RANGE, DeleteOptions.DEFAULT.withPrevious()),
          TxnOp.txn(new Txn(List.of(), List.of(), List.of(TxnOp.min(KEY, -1))))),
      List.of(TxnOp.get(KEY), TxnOp.put(KEY, KEY, PutOptions.DEFAULT.withLease(7))));

  @Test
  void theStoreRunsTheTransactionOfTheClient() {
    assertThat(DelegatedMessages.txn(Messages.txn(TXN))).isEqualTo(TXN);
  }

  @Test
  void theClientReceivesTheResultOfTheStore() {
    KeyValue kv = new KeyValue(KEY, KEY, 1, 2, 3, 4);
    TxnResult result = new TxnResult(
        9,
        true,
        List.of(
            new PutResult(9, Optional.of(kv)),
            new RangeResult(9, List.of(kv), true, 5),
            new DeleteResult(9, 1, List.of(kv)),
            new TxnResult(9, false, List.of(new NumberResult(9, -1)))));
    assertThat(Messages.result(9, DelegatedMessages.response(TXN, result))).isEqualTo(result);
  }

  @Test
  void anOptionThatWouldBeLostIsRefused() {
    TxnRequest.Builder message = Messages.txn(TXN).toBuilder();
    message.getSuccessBuilder(2).getDeleteRangeBuilder().setMaxKeys(1);
    assertThatIllegalArgumentException().isThrownBy(() -> DelegatedMessages.txn(message.build()));
  }
}
