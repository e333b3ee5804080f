package io.quorate.region.storage;

import io.quorate.model.RegionDescriptor;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.RegionMeta;
import org.rocksdb.WriteBatch;

/** Writes the raised epoch of a region and its applied position in one write. Apply thread only. */
final class EpochWrite {
  private EpochWrite() {}

  static void write(
      StoreDatabase database, RegionStore region, long index, long term, RaiseEpoch raise) {
    RegionStore.State before = region.state();
    if (index <= before.position().index()) {
      return;
    }
    RegionDescriptor next = raise.judge(before.descriptor());
    RegionMeta.Position position =
        new RegionMeta.Position(index, term, before.position().lastRevision());
    try (WriteBatch batch = new WriteBatch()) {
      database.putMeta(batch, RegionMeta.DESCRIPTOR, next.id(), RegionMeta.descriptor(next));
      database.putMeta(batch, RegionMeta.APPLIED, next.id(), RegionMeta.position(position));
      database.write(batch);
    }
    region.moveTo(new RegionStore.State(
        next, position, before.gcSafePoint(), before.merge(), before.grownAt(), before.locks()));
  }
}
