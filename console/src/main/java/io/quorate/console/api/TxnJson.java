package io.quorate.console.api;

import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.OpResult;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.json.KeyJson;
import io.quorate.console.http.ApiRequest;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads transactions from JSON and writes their results. Stateless. */
final class TxnJson {
  private static final int RANGE_KEYS_MAX = 1_000;

  private TxnJson() {}

  /** The field {@code when}. */
  static List<Compare> conditions(ApiRequest request) {
    return request.objects("when").stream().map(TxnJson::condition).toList();
  }

  private static Compare condition(ApiRequest condition) {
    KeyRange key = KeyRange.single(condition.key("key"));
    String name = condition.text("target").orElse("");
    Compare.Target target = switch (name) {
      case "version" -> Compare.Target.VERSION;
      case "create" -> Compare.Target.CREATE_REVISION;
      case "mod" -> Compare.Target.MOD_REVISION;
      case "lease" -> Compare.Target.LEASE;
      case "value" -> Compare.Target.VALUE;
      default ->
        throw new IllegalArgumentException(
            "'target' must be version, create, mod, lease or value, not '" + name + "'");
    };
    boolean value = target == Compare.Target.VALUE;
    return new Compare(
        key,
        target,
        relation(condition.text("relation").orElse("=")),
        value ? 0 : target == Compare.Target.LEASE ? lease(condition) : condition.number("operand"),
        value ? condition.bytes("operand").orElse(Bytes.EMPTY) : Bytes.EMPTY);
  }

  /** An id is decimal, as for {@code quorate txn}, or hexadecimal in {@code operand_hex}. */
  private static long lease(ApiRequest condition) {
    return condition
        .text("operand_hex")
        .map(LeaseIds::parse)
        .orElseGet(() -> condition.number("operand"));
  }

  private static Compare.Relation relation(String sign) {
    return switch (sign) {
      case "=" -> Compare.Relation.EQUAL;
      case "!=" -> Compare.Relation.NOT_EQUAL;
      case "<" -> Compare.Relation.LESS;
      case ">" -> Compare.Relation.GREATER;
      default ->
        throw new IllegalArgumentException("'relation' must be =, !=, < or >, not '" + sign + "'");
    };
  }

  /** The field {@code then} or {@code else}. */
  static List<TxnOp> operations(ApiRequest request, String name) {
    return request.objects(name).stream().map(TxnJson::operation).toList();
  }

  private static TxnOp operation(ApiRequest operation) {
    Bytes key = operation.key("key");
    KeyRange range = operation.flag("prefix") ? KeyRange.prefix(key) : KeyRange.single(key);
    String kind = operation.text("operation").orElse("");
    return switch (kind) {
      case "put" -> TxnOp.put(key, operation.bytes("value").orElse(Bytes.EMPTY));
      case "get" -> TxnOp.range(range, RangeOptions.DEFAULT.withLimit(RANGE_KEYS_MAX));
      case "del" -> TxnOp.delete(range, DeleteOptions.DEFAULT);
      default ->
        throw new IllegalArgumentException(
            "'operation' must be put, get or del, not '" + kind + "'");
    };
  }

  static Map<String, Object> result(OpResult result) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("revision", result.revision());
    if (result instanceof TxnResult txn) {
      json.put("succeeded", txn.succeeded());
      json.put("results", txn.results().stream().map(TxnJson::result).toList());
    } else if (result instanceof RangeResult range) {
      json.put("count", range.count());
      json.put(
          "kvs",
          range.kvs().stream().map(kv -> KeyJson.of(kv, BytesWriter.TEXT)).toList());
    } else if (result instanceof DeleteResult delete) {
      json.put("deleted", delete.deleted());
    }
    return json;
  }
}
