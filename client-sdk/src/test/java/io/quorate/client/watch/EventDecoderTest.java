package io.quorate.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.proto.KeyValue;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventDecoderTest {
  private final EventDecoder decoder = new EventDecoder();

  @Test
  void watchesShareALongValueAlsoAsThePreviousOne() {
    WatchEvent first = decode(event(5, "a"));
    assertThat(decode(event(5, "a")).kv().value()).isSameAs(first.kv().value());
    WatchEvent next = decode(event(6, "b").setPrevious(event(5, "a").getKv()));
    assertThat(next.previous().orElseThrow().value()).isSameAs(first.kv().value());
  }

  @Test
  void twoValuesOfOneKeyAndRevisionStayApart() {
    WatchEvent first = decode(event(5, "a"));
    WatchEvent second = decode(event(5, "b").setSub(1));
    assertThat(List.of(first.kv().value(), second.kv().value()))
        .containsExactly(Bytes.of(value("a")), Bytes.of(value("b")));
  }

  private WatchEvent decode(io.quorate.proto.WatchEvent.Builder event) {
    return decoder.decode(event.build().toByteString()).event();
  }

  private static io.quorate.proto.WatchEvent.Builder event(long revision, String letter) {
    return io.quorate.proto.WatchEvent.newBuilder()
        .setKv(KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("key"))
            .setModRevision(revision)
            .setValue(value(letter)));
  }

  private static ByteString value(String letter) {
    return ByteString.copyFromUtf8(letter.repeat(5_000));
  }
}
