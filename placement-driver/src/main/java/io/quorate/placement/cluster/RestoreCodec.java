package io.quorate.placement.cluster;

import io.quorate.model.StoreDescriptor;
import io.quorate.proto.InboundCopy;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Encodes the body of {@link RestoreCluster}. Stateless. */
final class RestoreCodec {
  private RestoreCodec() {}

  static void write(DataOutputStream out, RestoreCluster restore) throws IOException {
    out.writeLong(restore.clusterId());
    out.writeLong(restore.featureLevel());
    out.writeLong(restore.lastStoreId());
    out.writeLong(restore.lastId());
    out.writeLong(restore.marks().bound());
    out.writeLong(restore.marks().compacted());
    out.writeLong(restore.marks().auth());
    out.writeLong(restore.marks().termBase());
    out.writeInt(restore.stores().size());
    for (StoreDescriptor store : restore.stores()) {
      PlacementCodec.writeStore(out, store);
    }
    if (!restore.epoch().equals(Epoch.FIRST)
        || !restore.closed().isEmpty()
        || restore.lastNamespace() != restore.namespaces().size()) {
      out.writeInt(restore.namespaces().size());
      for (int id : restore.namespaces()) {
        out.writeInt(id);
      }
      PlacementCodec.writeEpoch(out, restore.epoch());
      for (Map.Entry<Integer, InboundCopy> closed : new TreeMap<>(restore.closed()).entrySet()) {
        out.writeInt(closed.getKey());
        closed.getValue().writeDelimitedTo(out);
      }
    } else if (restore.lastNamespace() > 0) {
      out.writeInt(restore.lastNamespace());
    }
  }

  static RestoreCluster read(DataInputStream in) throws IOException {
    long clusterId = in.readLong();
    long featureLevel = in.readLong();
    long lastStoreId = in.readLong();
    long lastId = in.readLong();
    ClusterImage.Marks marks =
        new ClusterImage.Marks(in.readLong(), in.readLong(), in.readLong(), in.readLong());
    int count = in.readInt();
    List<StoreDescriptor> stores = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      stores.add(PlacementCodec.readStore(in));
    }
    int namespaces = in.available() > 0 ? in.readInt() : 0;
    if (in.available() == 0) {
      return new RestoreCluster(
          clusterId, featureLevel, lastStoreId, lastId, marks, stores, namespaces);
    }
    List<Integer> ids = new ArrayList<>();
    for (int i = 0; i < namespaces; i++) {
      ids.add(in.readInt());
    }
    Epoch epoch = PlacementCodec.readEpoch(in);
    Map<Integer, InboundCopy> closed = new HashMap<>();
    while (in.available() > 0) {
      closed.put(in.readInt(), InboundCopy.parseDelimitedFrom(in));
    }
    return new RestoreCluster(
        clusterId, featureLevel, lastStoreId, lastId, marks, stores, ids, epoch, closed);
  }
}
