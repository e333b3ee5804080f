package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.ScanLocksRequest;
import io.quorate.region.transaction.TxnId;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fills each kind of request with values that are almost valid. None may stop the replica. */
class MalformedRequestsTest {
  private static final int REQUESTS = 2_000;
  private static final int MAX_DEPTH = 4;
  private static final List<String> TEXTS = List.of("", "\0", "a", "b", "t".repeat(TxnId.BYTES));

  @TempDir
  Path directory;

  private final Random random = new Random(1);

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "BODY_NOT_SET")
  void replicaStillServes(Request.BodyCase kind) {
    FieldDescriptor body = Request.getDescriptor().findFieldByNumber(kind.getNumber());
    try (LoneRegion region = new LoneRegion(directory)) {
      for (int i = 0; i < REQUESTS; i++) {
        Request.Builder request = region.request("");
        region.handle(request.setField(body, value(request, body, 0)));
        region.log.completeAll();
      }

      region.responses.clear();
      region.handle(region.request("").setScanLocks(ScanLocksRequest.getDefaultInstance()));
      region.log.completeAll();
      assertThat(region.responses)
          .as("the log has the cause of a stop")
          .anyMatch(Response::hasScanLocks);
    }
  }

  private Object value(Message.Builder parent, FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case INT -> any(List.of(0, 1, 1_000, -1, Integer.MAX_VALUE, Integer.MIN_VALUE));
      case LONG -> any(List.of(0L, 1L, 2L, -1L, Long.MAX_VALUE, Long.MIN_VALUE));
      case FLOAT -> Float.NaN;
      case DOUBLE -> Double.NaN;
      case BOOLEAN -> random.nextBoolean();
      case STRING -> any(TEXTS);
      case BYTE_STRING -> ByteString.copyFromUtf8(any(TEXTS));
      case ENUM ->
        field
            .getEnumType()
            .findValueByNumberCreatingIfUnknown(
                random.nextInt(field.getEnumType().getValues().size() + 1));
      case MESSAGE -> message(parent.newBuilderForField(field), depth + 1);
    };
  }

  private Message message(Message.Builder message, int depth) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      for (int count = depth > MAX_DEPTH ? 0 : random.nextInt(3); count > 0; count--) {
        if (field.isRepeated()) {
          message.addRepeatedField(field, value(message, field, depth));
        } else {
          message.setField(field, value(message, field, depth));
        }
      }
    }
    return message.build();
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
