package io.quorate.region.storage;

import io.quorate.failure.CorruptDataException;
import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import io.quorate.region.storage.column.RegionColumnRanges.FamilySlice;
import io.quorate.region.storage.format.SnapshotChunk;
import io.quorate.region.storage.format.SnapshotDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.rocksdb.WriteBatch;

/**
 * Stores the chunks of a snapshot as they arrive: in table files, except for the records that a
 * {@link DirectInstall} takes. Not thread-safe. Blocks on disk I/O.
 */
public final class IncomingSnapshot implements ChunkedSnapshots.Receiver {
  /** Replaces the state of the replica with what was stored. */
  public interface Installation {
    void run(long index, long term, Consumer<WriteBatch> raftState) throws IOException;
  }

  private final List<FamilySlice> slices;
  private final Optional<DirectInstall> direct;
  private final Installation installation;
  private final SnapshotFileWriter files;
  private final DownloadSpace space;
  private long countedBytes;
  private Optional<SnapshotChunk> cursor = Optional.empty();

  /** @param direct empty if the download must not change the database */
  public IncomingSnapshot(
      Path directory,
      byte[] description,
      Optional<DirectInstall> direct,
      DownloadSpace space,
      Installation installation) {
    SnapshotDescription described = SnapshotDescription.decode(description);
    this.slices = SnapshotScan.slices(described.descriptor(), described.withHeads());
    this.direct = direct;
    this.space = space;
    this.installation = installation;
    this.files = new SnapshotFileWriter(directory);
  }

  @Override
  public boolean isDiskBehind() {
    return direct.isPresent() && direct.get().isDiskBehind();
  }

  @Override
  public void accept(byte[] encoded) {
    if (direct.isEmpty()) {
      countedBytes += encoded.length;
      space.add(encoded.length, countedBytes);
    }
    SnapshotChunk chunk = SnapshotChunk.decode(encoded);
    String family = chunk.family();
    FamilySlice slice = slices.stream()
        .filter(one -> one.family().equals(family))
        .findFirst()
        .orElseThrow(() -> new CorruptDataException(
            "snapshot has the unknown column family " + family + "; run a newer version"));
    List<SnapshotChunk.Entry> taken = new ArrayList<>();
    for (SnapshotChunk.Entry entry : chunk.entries()) {
      if (entry.key().compareTo(slice.lower()) < 0 || entry.key().compareTo(slice.upper()) >= 0) {
        throw new CorruptDataException(
            "snapshot has a record outside its range in column family " + family);
      }
      if (direct.isPresent() && direct.get().takes(family, entry)) {
        taken.add(entry);
      } else {
        files.put(family, entry);
      }
    }
    if (!taken.isEmpty()) {
      direct.orElseThrow().write(family, taken);
    }
    cursor = Optional.of(chunk.cursor());
  }

  @Override
  public byte[] cursor() {
    return cursor.orElseThrow().encode();
  }

  @Override
  public void finish() {
    files.finish();
  }

  @Override
  public void close() {
    space.release(countedBytes);
    countedBytes = 0;
    files.close();
  }

  @Override
  public void install(long index, long term, Consumer<WriteBatch> raftState) throws IOException {
    installation.run(index, term, raftState);
  }
}
