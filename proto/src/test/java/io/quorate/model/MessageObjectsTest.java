package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.proto.LeadersRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.io.IOException;
import java.util.Collections;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class MessageObjectsTest {
  private static final RequestOp GET = RequestOp.newBuilder()
      .setRequestRange(
          RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setLimit(1))
      .build();

  private static long ofTxn(byte[] bytes, long limit) throws IOException {
    return MessageObjects.count(bytes, TxnRequest.getDescriptor(), limit);
  }

  @Test
  void nestedMessagesCountUpToTheLimit() throws IOException {
    TxnRequest inner =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(1_000, GET)).build();
    byte[] outer = TxnRequest.newBuilder()
        .addFailure(RequestOp.newBuilder().setRequestTxn(inner))
        .addSuccess(GET)
        .build()
        .toByteArray();
    assertThat(ofTxn(outer, 10_000)).isEqualTo(2_004);
    assertThat(ofTxn(outer, 100)).isBetween(101L, 110L);
  }

  @Test
  void unknownFieldsGroupsAndPackedNumbersCount() throws IOException {
    assertThat(ofTxn(HexFormat.of().parseHex("7800".repeat(50)), 1_000)).isEqualTo(50);
    assertThat(ofTxn(HexFormat.of().parseHex("7b" + "0800".repeat(50) + "7c"), 1_000))
        .isEqualTo(51);
    byte[] packed = LeadersRequest.newBuilder()
        .addAllRegionIds(Collections.nCopies(800, 1L))
        .build()
        .toByteArray();
    assertThat(MessageObjects.count(packed, LeadersRequest.getDescriptor(), 1_000))
        .isEqualTo(101);
  }

  @Test
  void endlessNestingIsRefused() {
    assertThatThrownBy(() -> ofTxn(HexFormat.of().parseHex("7b".repeat(100_000)), 1_000_000))
        .isInstanceOf(IOException.class);
  }
}
