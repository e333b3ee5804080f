package io.quorate.region.storage;

import io.quorate.model.RegionDescriptor;
import io.quorate.region.command.RaiseEpoch;
import org.rocksdb.WriteBatch;

/** Writes the raised epoch of a region and its applied position in one write. Apply thread only. */
final class EpochWrite {
  private EpochWrite() {}

  static void write(
      SharedStore store, RegionStore region, long index, long term, RaiseEpoch raise) {
    RegionStore.State before = region.state();
    if (index <= before.position().index()) {
      return;
    }
    RegionDescriptor next = raise.judge(before.descriptor());
    RegionMeta.Position position =
        new RegionMeta.Position(index, term, before.position().lastRevision());
    try (WriteBatch batch = new WriteBatch()) {
      store.putMeta(batch, RegionMeta.DESCRIPTOR, next.id(), RegionMeta.descriptor(next));
      store.putMeta(batch, RegionMeta.APPLIED, next.id(), RegionMeta.position(position));
      store.write(batch);
    }
    region.moveTo(new RegionStore.State(
        next, position, before.gcSafePoint(), before.merge(), before.grownAt(), before.locks()));
  }
}
