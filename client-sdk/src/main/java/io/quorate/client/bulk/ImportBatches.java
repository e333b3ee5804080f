package io.quorate.client.bulk;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.memory.SpoolFile;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.ImportRequest;
import io.quorate.proto.KeyValue;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The requests of an import in a file, in key order.
 *
 * @param all the batches without their content
 */
public record ImportBatches(SpoolFile file, List<Batch> all) {
  private static final int BATCH_KEYS = 10_000;
  private static final int BATCH_BYTES = 1 << 20;

  /** Upper bound for the size of a key and its value in a request, without their bytes. */
  private static final int ENTRY_BYTES = 12;

  /**
   * One request.
   *
   * @param offset position in the file
   */
  public record Batch(Bytes firstKey, int keys, long offset, int bytes) {}

  /**
   * Writes the entries as requests.
   *
   * @throws IllegalArgumentException if a key occurs twice
   */
  public static ImportBatches write(ImportEntries entries, SpoolFile file) {
    Writer writer = new Writer(file);
    entries.forEach(writer::add);
    writer.endBatch();
    return new ImportBatches(file, List.copyOf(writer.batches));
  }

  /** Returns the keys and values of a batch. Thread-safe. */
  public List<KeyValue> read(Batch batch) {
    try {
      return ImportRequest.parseFrom(file.read(batch.offset(), batch.bytes())).getKvsList();
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException("a temporary file is corrupt", e);
    }
  }

  public long keys() {
    return all.stream().mapToLong(Batch::keys).sum();
  }

  public long bytes() {
    return all.stream().mapToLong(Batch::bytes).sum();
  }

  /** Returns the range from the first key to the last. */
  static KeyRange span(List<KeyValue> sorted) {
    return new KeyRange(
        Bytes.of(sorted.get(0).getKey()),
        Bytes.of(sorted.get(sorted.size() - 1).getKey()).next());
  }

  /** Divides the batches into consecutive groups of about this size. */
  public List<List<Batch>> groups(long bytes) {
    return List.copyOf(all.stream()
        .collect(Collectors.groupingBy(
            batch -> batch.offset() / bytes, TreeMap::new, Collectors.toList()))
        .values());
  }

  private static final class Writer {
    private final SpoolFile file;
    private final List<Batch> batches = new ArrayList<>();
    private final ImportRequest.Builder request = ImportRequest.newBuilder();
    private int bytes;

    Writer(SpoolFile file) {
      this.file = file;
    }

    void add(Bytes key, Bytes value) {
      int more = ENTRY_BYTES + key.length() + value.length();
      if (request.getKvsCount() == BATCH_KEYS || bytes + more > BATCH_BYTES) {
        endBatch();
      }
      request.addKvs(
          KeyValue.newBuilder().setKey(key.toByteString()).setValue(value.toByteString()));
      bytes += more;
    }

    void endBatch() {
      if (request.getKvsCount() > 0) {
        byte[] encoded = request.build().toByteArray();
        batches.add(new Batch(
            Bytes.of(request.getKvs(0).getKey()),
            request.getKvsCount(),
            file.append(encoded),
            encoded.length));
        request.clear();
        bytes = 0;
      }
    }
  }
}
