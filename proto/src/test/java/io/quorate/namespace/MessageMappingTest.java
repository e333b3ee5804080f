package io.quorate.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.TextFormat;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.SplitRegionsRequest;
import io.quorate.proto.TxnDeleteRange;
import io.quorate.proto.WatchEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MessageMappingTest {
  private static final String FF = "\\377".repeat(9);
  private static final MessageMapping DEFAULT = new MessageMapping(new KeyMapping(0));
  private static final MessageMapping FIRST = new MessageMapping(new KeyMapping(1));

  /** {@code @1} stands for the prefix of namespace 1. */
  private static String text(String message) {
    return message.replace("@", FF + "ns\\0\\0\\0\\00");
  }

  private static Request request(String message) throws Exception {
    return TextFormat.parse(text(message), Request.class);
  }

  private static Response response(String message) throws Exception {
    return TextFormat.parse(text(message), Response.class);
  }

  @Test
  void everyBytesFieldIsKnownAsAKeyOrNot() {
    Set<Descriptor> seen = new HashSet<>();
    Deque<Descriptor> next = new ArrayDeque<>(
        List.of(Request.getDescriptor(), Response.getDescriptor(), WatchEvent.getDescriptor()));
    while (!next.isEmpty()) {
      Descriptor type = next.pop();
      if (seen.add(type)) {
        assertThat(KeyFields.of(type)).isNotNull();
        type.getFields().stream()
            .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE)
            .forEach(field -> next.add(field.getMessageType()));
      }
    }
    assertThat(seen).contains(TxnDeleteRange.getDescriptor());
    assertThatThrownBy(() -> KeyFields.of(SplitRegionsRequest.getDescriptor()))
        .hasMessageContaining("is a key");
  }

  @Test
  void openEndsStayWithinTheNamespaceAndMissingKeysStayMissing() throws Exception {
    assertThat(
            FIRST.stored(
                request(
                    "prewrite {txn_id: 'i' reads {} mutations {delete_range {}} mutations {put {value: 'v'}}}")))
        .isEqualTo(
            request(
                "prewrite {txn_id: 'i' reads {start: '@1' end: '@2'} mutations {key: '@1' delete_range {end: '@2'}} mutations {put {value: 'v'}}}"));
    assertThat(FIRST.visible(response("txn_state {spans {start: '@1a' end: '@2'}}"), true))
        .isEqualTo(response("txn_state {spans {start: 'a'}}"));
  }

  @Test
  void defaultNeitherReadsNorWritesReservedKeys() throws Exception {
    assertThat(DEFAULT.stored(request("range {range {start: '@2'}}")))
        .isEqualTo(request("range {range {start: '" + FF + "' end: '@1'}}"));
    assertThatThrownBy(() -> DEFAULT.stored(request("txn {failure {put {key: '@1k'}}}")))
        .hasMessageContaining("reserved");
  }

  @Test
  void anErrorNamesOnlyOwnRegions() throws Exception {
    Response error = response(
        "region_error {epoch_mismatch {current {range {start: 'm' end: '@1'}} current {range {start: '@1' end: '@2'}} current {range {start: '@2'}}}}");
    assertThat(DEFAULT.visible(error, false))
        .isEqualTo(response("region_error {epoch_mismatch {current {range {start: 'm'}}}}"));
    assertThat(FIRST.visible(error, true))
        .isEqualTo(response("region_error {epoch_mismatch {current {range {}}}}"));
  }

  @Test
  void anOrdinarySplitNeverStartsANamespace() {
    Bytes inFirst = NamespaceKeys.prefix(1).concat(Bytes.utf8("k"));
    assertThat(NamespaceKeys.maySplit(NamespaceKeys.range(1), inFirst)).isTrue();
    assertThat(NamespaceKeys.maySplit(KeyRange.ALL, inFirst)).isFalse();
    assertThat(NamespaceKeys.maySplit(KeyRange.of(NamespaceKeys.prefix(1), Bytes.EMPTY), inFirst))
        .isFalse();
    assertThat(NamespaceKeys.maySplit(KeyRange.ALL, NamespaceKeys.RESERVED)).isTrue();
    assertThat(NamespaceKeys.maySplit(NamespaceKeys.range(0), NamespaceKeys.RESERVED))
        .isFalse();
  }
}
