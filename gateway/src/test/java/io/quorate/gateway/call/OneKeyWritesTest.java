package io.quorate.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.quorate.proto.etcd.TxnRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OneKeyWritesTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      true  | compare {key: "a"} success {request_put {key: "a"}} failure {request_range {key: "a"}}
      true  | failure {request_delete_range {key: "a"}}
      false | compare {key: "a"}
      false | success {request_range {key: "a"}}
      false | compare {key: "b"} success {request_put {key: "a"}}
      false | compare {key: "a" range_end: "b"} success {request_put {key: "a"}}
      false | success {request_put {key: "a"}} failure {request_put {key: "b"}}
      false | success {request_put {key: "a"}} failure {request_range {key: "a" range_end: "b"}}
      false | success {request_delete_range {key: "a" range_end: "b"}}
      false | success {request_txn {success {request_put {key: "a"}}}}
      """)
  void aTransactionMustWriteAndNameNoOtherKey(boolean expected, String txn) throws Exception {
    assertThat(OneKeyWrites.contains(TextFormat.parse(txn, TxnRequest.class))).isEqualTo(expected);
  }
}
