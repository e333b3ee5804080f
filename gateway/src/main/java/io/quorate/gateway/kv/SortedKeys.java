package io.quorate.gateway.kv;

import com.google.protobuf.Message;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Function;

/**
 * Sorts the keys of a large range. Their values wait in the message's storage, and only what orders
 * them stays in memory. Not thread-safe. Blocks on disk I/O.
 */
final class SortedKeys {
  /** Values are compared by this many bytes. If those are equal, both values are read again. */
  private static final int PREFIX_BYTES = 64;

  /** Estimated memory of an entry without its key. */
  private static final int ENTRY_BYTES = 200 + PREFIX_BYTES;

  /** A key with the prefix of its value. */
  private record Entry(KeyValue head, LargeMessage.Stored stored) {}

  private final RangeOptions options;
  private final long limit;
  private final LargeMessage response;
  private final Function<List<KeyValue>, Message> fields;
  private final Comparator<KeyValue> order;

  /** The first keys so far, with the last one at the head. */
  private final PriorityQueue<Entry> first;

  SortedKeys(
      RangeOptions options,
      long limit,
      LargeMessage response,
      Function<List<KeyValue>, Message> fields) {
    this.options = options;
    this.limit = limit;
    this.response = response;
    this.fields = fields;
    this.order = options.comparator();
    this.first = new PriorityQueue<>(Collections.reverseOrder(this::compare));
  }

  /** Returns the options for reading all candidates in key order. */
  RangeOptions scanOptions() {
    RangeOptions all = options.sortedBy(SortTarget.KEY, SortOrder.ASCENDING).withLimit(0);
    return options.target() == SortTarget.VALUE ? all.withValues() : all;
  }

  void add(KeyValue kv) {
    if (first.size() < limit) {
      response.reserve(ENTRY_BYTES + kv.key().length());
    } else if (order.compare(kv, comparable(first.element())) > 0) {
      return;
    } else {
      first.remove();
    }
    // Copies, since keys and values may share the buffer of their page.
    Bytes prefix = copy(kv.value(), Math.min(PREFIX_BYTES, kv.value().length()));
    KeyValue head = new KeyValue(
        copy(kv.key(), kv.key().length()),
        prefix,
        kv.createRevision(),
        kv.modRevision(),
        kv.version(),
        kv.lease());
    first.add(new Entry(head, response.store(fields.apply(List.of(kv)))));
  }

  private static Bytes copy(Bytes bytes, int length) {
    return Bytes.wrap(bytes.toByteString().substring(0, length).toByteArray());
  }

  private int compare(Entry left, Entry right) {
    return left.head().value().equals(right.head().value())
        ? order.compare(comparable(left), comparable(right))
        : order.compare(left.head(), right.head());
  }

  /** Returns the key with as much of its value as the order needs. */
  private KeyValue comparable(Entry entry) {
    KeyValue head = entry.head();
    if (options.target() != SortTarget.VALUE || head.value().length() < PREFIX_BYTES) {
      return head;
    }
    // Only Range sorts, so the stored fields are those of its response.
    Bytes value =
        Bytes.of(((RangeResponse) response.load(entry.stored())).getKvs(0).getValue());
    return new KeyValue(
        head.key(), value, head.createRevision(), head.modRevision(), head.version(), head.lease());
  }

  /** Appends the keys to the message, in order. */
  void finish() {
    List<Entry> sorted = new ArrayList<>(first);
    sorted.sort(this::compare);
    for (Entry entry : sorted) {
      if (options.keysOnly()) {
        response.add(fields.apply(List.of(entry.head().withoutValue())));
      } else {
        response.add(entry.stored());
      }
    }
  }
}
