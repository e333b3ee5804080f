package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonRequestsTest {
  private static Message read(String json, Message prototype) {
    return JsonRequests.first(ByteString.copyFromUtf8(json), prototype, 1000);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {"key":"YQ==","result":"NOT_EQUAL","target":2}   | key: 'a' result: NOT_EQUAL target: MOD
      {"key":"YW\\r\\nJj\\n","rangeEnd":"YQ"}          | key: 'abc' range_end: 'a'
      {"key":"-_8=","value":"+\\/8="}                  | key: '\\373\\377' value: '\\373\\377'
      {"version":"1e2","lease":null,"x":[{"key":1}]} } | version: 100
      {"mod_revision":-9223372036854775808.0}          | mod_revision: -9223372036854775808
      null                                             | ``
      """)
  void everyClearSpellingIsRead(String json, String expected) throws Exception {
    assertThat(read(json, Compare.getDefaultInstance()))
        .isEqualTo(TextFormat.parse(expected, Compare.class));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {"result":"!="}                  | invalid value for enum field result: "!="; use one of EQUAL, GREATER, LESS, NOT_EQUAL
      {"target":"mod"}                 | invalid value for enum field target: "mod"; use one of VERSION, CREATE, MOD, VALUE, LEASE
      {"value":8080}                   | invalid value for bytes field value: 8080
      {"value":true}                   | invalid value for bytes field value: true
      {"key":["YQ=="]}                 | invalid value for bytes field key: [
      {"key":"YQ==YQ=="}               | invalid value for bytes field key: "YQ==YQ=="
      {"lease":9223372036854775808}    | invalid value for int64 field lease: 9223372036854775808
      {"lease":"1e999999999"}          | invalid value for int64 field lease: "1e999999999"
      {"lease":1.5}                    | invalid value for int64 field lease: 1.5
      {"range_end":"","rangeEnd":null} | duplicate field "rangeEnd"
      {"version":0,"lease":1}          | error parsing "lease", oneof etcdserverpb.Compare.target_union is already set
      [1]                              | unexpected token [
      {"key":                          | unexpected EOF
      {"key":YQ}                       | invalid JSON at $.key
      """)
  void whatCouldBeMisreadIsRefused(String json, String error) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(json, Compare.getDefaultInstance()))
        .withMessage(error);
  }

  @Test
  void aMisspeltFilterIsNotDropped() {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> read("{\"filters\":[\"noput\"]}", WatchCreateRequest.getDefaultInstance()));
  }

  @Test
  void textThatIsNotUnicodeIsNotReplaced() {
    Message role = AuthRoleAddRequest.getDefaultInstance();
    ByteString latin = ByteString.copyFrom("{\"name\":\"é\"}", StandardCharsets.ISO_8859_1);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonRequests.first(latin, role, 1))
        .withMessageContaining("UTF-8");
    assertThatIllegalArgumentException().isThrownBy(() -> read("{\"name\":\"\\ud800\"}", role));
  }

  @Test
  void nestingIsLimited() {
    String deep = "{\"success\":[{\"request_txn\":".repeat(50) + "{}" + "}]}".repeat(50);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(deep, TxnRequest.getDefaultInstance()))
        .withMessage("exceeded max recursion depth");
  }

  @Test
  void theRequestsOfAStreamCountAsValues() {
    ByteString body = ByteString.copyFromUtf8("{\"x\":\"}\\\"\"}\n{}{\"ID\":3}");
    Message prototype = LeaseKeepAliveRequest.getDefaultInstance();
    assertThat(JsonRequests.all(body, prototype, 5))
        .containsExactly(
            prototype, prototype, LeaseKeepAliveRequest.newBuilder().setID(3).build());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonRequests.all(body, prototype, 4))
        .withMessage("more than 4 values in the body");
  }
}
