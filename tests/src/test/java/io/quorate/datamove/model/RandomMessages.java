package io.quorate.datamove.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.quorate.auth.TxnSecret;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.namespace.NamespaceKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Builds messages of any type from their descriptors. Most values come from small sets that fit
 * their field, so that requests pass the first checks and meet each other's keys, leases and
 * transactions; the others are extreme. No text is the address of a server. Not thread-safe.
 */
final class RandomMessages {
  private static final int DEPTH_MAX = 5;
  private static final List<Long> EXTREMES = List.of(
      0L,
      1L,
      -1L,
      (long) Integer.MAX_VALUE,
      (long) Integer.MIN_VALUE,
      1L << 61,
      Long.MAX_VALUE,
      Long.MIN_VALUE);
  private static final List<Long> DISTANCES = List.of(0L, 0L, 0L, -3L, 1L, 1L, 50L, 60_000L);
  private static final List<String> TEXTS =
      List.of("", "root", "a", "fair", "fair/root", "restore", "backup-1");
  private static final List<String> KEYS = List.of("app/0", "app/1", "config/0", "z");

  private final Random random;
  private final TxnSecret secret;
  private final long clusterId;
  private final List<RegionDescriptor> own;
  private final List<RegionDescriptor> all;
  private long revision;
  private long transaction;
  private Bytes key = Bytes.EMPTY;
  private RegionDescriptor region;
  /** One in this many values is extreme. */
  private int extremeOneIn = 1;

  /** @param own regions of the sender's namespace */
  RandomMessages(
      Random random, long clusterId, List<RegionDescriptor> own, List<RegionDescriptor> all) {
    this.random = random;
    this.secret = new TxnSecret(ByteString.copyFromUtf8("secret " + random.nextLong()));
    this.clusterId = clusterId;
    this.own = own;
    this.all = all;
    this.region = own.get(0);
  }

  /** Makes the next messages concern another transaction and key, at about this revision. */
  void changeSubject(long newest) {
    revision = newest;
    transaction++;
    key = Bytes.utf8(oneOf(KEYS));
  }

  private <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private boolean isExtreme() {
    return random.nextInt(extremeOneIn) == 0;
  }

  Message next(Descriptor type) {
    extremeOneIn = oneOf(List.of(3, 30, 1000));
    region = oneOf(isExtreme() ? all : own);
    return message(type, 0);
  }

  private Message message(Descriptor type, int depth) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    List<FieldDescriptor> fields = new ArrayList<>(type.getFields());
    for (OneofDescriptor oneof : type.getRealOneofs()) {
      fields.removeAll(oneof.getFields());
      fields.add(oneOf(oneof.getFields()));
    }
    for (FieldDescriptor field : fields) {
      boolean nested = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
      if (nested && depth >= DEPTH_MAX) {
        continue;
      }
      if (field.isRepeated()) {
        for (int left = isExtreme() ? random.nextInt(5) : random.nextInt(4) > 0 ? 1 : 0;
            left > 0;
            left--) {
          message.addRepeatedField(field, value(field, depth));
        }
      } else if (isSet(field)) {
        message.setField(field, value(field, depth));
      }
    }
    return message.build();
  }

  /**
   * Fields that select a variant of a request are mostly absent, since most combinations of them
   * are invalid.
   */
  private boolean isSet(FieldDescriptor field) {
    boolean variant = field.getRealContainingOneof() == null
        && field
            .getName()
            .matches("append|met|reservation|lease|newest_known|replica_id|past_txns|range_end");
    return variant ? random.nextInt(5) == 0 : field.getName().equals("envelope") || !isExtreme();
  }

  private Object value(FieldDescriptor field, int depth) {
    String name = field.getName();
    return switch (field.getJavaType()) {
      case MESSAGE ->
        switch (name) {
          case "envelope" -> Wire.clientEnvelope(clusterId, 1, new StoreId(1));
          case "epoch" -> Wire.epoch(region.epoch());
          default -> message(field.getMessageType(), depth + 1);
        };
      case LONG -> number(name);
      case INT -> (int) number(name);
      case BOOLEAN -> random.nextInt(6) == 0;
      case STRING -> oneOf(TEXTS);
      case BYTE_STRING -> bytes(name).toByteString();
      case ENUM ->
        field
            .getEnumType()
            .findValueByNumberCreatingIfUnknown(isExtreme() ? 99 : random.nextInt(2));
      case FLOAT -> random.nextFloat();
      case DOUBLE -> random.nextDouble();
    };
  }

  private long number(String field) {
    if (isExtreme()) {
      return oneOf(EXTREMES);
    }
    if (field.matches("region_ids?")) {
      return region.id().value();
    }
    if (field.matches(".*revision|committed|pushed|push_above|above|seen|since|newest_known")) {
      return revision + oneOf(DISTANCES);
    }
    return field.endsWith("_ms") ? oneOf(List.of(20L, 300L, 1000L)) : 1 + random.nextInt(3);
  }

  private Bytes bytes(String field) {
    if (isExtreme()) {
      Bytes foreign = NamespaceKeys.prefix(1 + random.nextInt(3));
      return oneOf(List.of(
          Bytes.EMPTY,
          Bytes.wrap(new byte[1]),
          foreign,
          foreign.concat(key),
          Bytes.wrap(new byte[70_000])));
    }
    return switch (field) {
      case "txn_secret" -> Bytes.of(secret.bytes());
      case "txn_id", "previous_txn_id", "past_txns" -> secret.id(transaction);
      case "end", "range_end" -> random.nextBoolean() ? key.next() : Bytes.utf8("zz");
      case "value" -> Bytes.utf8("7");
      default -> random.nextInt(8) == 0 ? Bytes.utf8(oneOf(KEYS)) : key;
    };
  }
}
