package io.quorate.client.bulk;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.ImportRequest;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The requests of an import in a file, in key order.
 *
 * @param all the batches without their content
 */
public record ImportBatches(Path file, List<Batch> all) {
  private static final int BATCH_KEYS = 10_000;
  private static final int BATCH_BYTES = 1 << 20;

  /** Upper bound for the size of a key and its value in a request, without their bytes. */
  private static final int ENTRY_BYTES = 12;

  /**
   * One request.
   *
   * @param offset position in the file
   */
  public record Batch(KeyRange span, int keys, long offset, int bytes) {}

  /**
   * Writes the entries as requests.
   *
   * @throws IllegalArgumentException if a key occurs twice
   */
  public static ImportBatches write(SortedEntries entries, Path file) throws IOException {
    try (DataOutputStream out = SortedEntries.output(file)) {
      Writer writer = new Writer(out);
      entries.drain(writer);
      writer.endBatch();
      return new ImportBatches(file, List.copyOf(writer.batches));
    }
  }

  /** Thread-safe. */
  public ImportRequest read(Batch batch) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      byte[] bytes = new byte[batch.bytes()];
      in.seek(batch.offset());
      in.readFully(bytes);
      return ImportRequest.parseFrom(bytes);
    }
  }

  /** Returns the range from the first key to the last. There must be a batch. */
  public KeyRange span() {
    return new KeyRange(
        all.get(0).span().start(), all.get(all.size() - 1).span().end());
  }

  /** Divides the batches into consecutive groups of about this size. */
  public List<List<Batch>> groups(long bytes) {
    return List.copyOf(all.stream()
        .collect(Collectors.groupingBy(
            batch -> batch.offset() / bytes, TreeMap::new, Collectors.toList()))
        .values());
  }

  private static final class Writer implements SortedEntries.Sink {
    private final DataOutputStream out;
    private final List<Batch> batches = new ArrayList<>();
    private final ImportRequest.Builder request = ImportRequest.newBuilder();
    private Bytes last = Bytes.EMPTY;
    private long offset;
    private int bytes;

    Writer(DataOutputStream out) {
      this.out = out;
    }

    @Override
    public void accept(Map.Entry<Bytes, Bytes> entry) throws IOException {
      if (entry.getKey().equals(last)) {
        throw new IllegalArgumentException(
            "key " + last + " occurs more than once; nothing was imported");
      }
      int more = ENTRY_BYTES + entry.getKey().length() + entry.getValue().length();
      if (request.getKvsCount() == BATCH_KEYS || bytes + more > BATCH_BYTES) {
        endBatch();
      }
      last = entry.getKey();
      request.addKvs(io.quorate.proto.KeyValue.newBuilder()
          .setKey(last.toByteString())
          .setValue(entry.getValue().toByteString()));
      bytes += more;
    }

    void endBatch() throws IOException {
      if (request.getKvsCount() > 0) {
        byte[] encoded = request.build().toByteArray();
        out.write(encoded);
        batches.add(new Batch(
            new KeyRange(Bytes.of(request.getKvs(0).getKey()), last.next()),
            request.getKvsCount(),
            offset,
            encoded.length));
        offset += encoded.length;
        request.clear();
        bytes = 0;
      }
    }
  }
}
