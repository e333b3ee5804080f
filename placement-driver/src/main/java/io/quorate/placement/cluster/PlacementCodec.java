package io.quorate.placement.cluster;

import io.quorate.auth.AuthImage;
import io.quorate.failure.CorruptDataException;
import io.quorate.file.Checksums;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.history.History;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AuthRules;
import io.quorate.proto.ClusterEpoch;
import io.quorate.proto.ServerTable;
import io.quorate.proto.SettingsRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes log records and snapshots of the cluster state: format number, type, body, and a CRC-32C
 * of everything before it. Unknown formats and corrupt data are rejected with an error that names
 * the cause. Stateless.
 */
public final class PlacementCodec {
  /** Format number of everything that this build writes. */
  static final byte FORMAT = 1;

  private static final byte FOUND_CLUSTER = 1;
  private static final byte REGISTER_STORE = 2;
  private static final byte BOOTSTRAP = 3;
  private static final byte ALLOCATE_IDS = 4;
  private static final byte EXTEND_REVISIONS = 5;
  private static final byte UPDATE_REGIONS = 6;
  private static final byte CHANGE_STORE_STATE = 7;
  private static final byte SCHEDULER_OVERRIDES = 8;
  private static final byte COMPACT = 9;
  private static final byte HOLD_BARRIER = 10;
  private static final byte RENEW_BARRIER = 11;
  private static final byte DROP_BARRIER = 12;
  private static final byte REVISION_TIME = 13;
  private static final byte CHANGE_AUTH = 14;
  private static final byte RESTORE_CLUSTER = 15;
  private static final byte RAISE_FEATURE_LEVEL = 16;
  private static final byte NAMESPACE = 17;
  private static final byte UPDATE_SERVERS = 18;
  private static final byte BEGIN_EPOCH = 19;
  private static final byte UPDATE_SETTINGS = 20;
  private static final byte IMAGE = 100;
  private static final int CHECKSUM_BYTES = 4;

  private PlacementCodec() {}

  public static byte[] encode(PlacementRecord record) {
    return switch (record) {
      case InitCluster found ->
        seal(FOUND_CLUSTER, out -> {
          out.writeLong(found.clusterId());
          out.writeLong(found.featureLevel());
        });
      case RegisterStore register -> seal(REGISTER_STORE, out -> writeStore(out, register.store()));
      case Bootstrap bootstrap ->
        seal(BOOTSTRAP, out -> {
          out.writeLong(bootstrap.idsBefore());
          out.writeLong(bootstrap.idsAfter());
          writeFounding(out, bootstrap.regions());
        });
      case AllocateIds allocate -> seal(ALLOCATE_IDS, out -> out.writeInt(allocate.count()));
      case ExtendRevisions extend -> seal(EXTEND_REVISIONS, out -> out.writeLong(extend.bound()));
      case UpdateRegions update -> seal(UPDATE_REGIONS, out -> writeRegions(out, update.regions()));
      case ChangeStoreState change ->
        seal(CHANGE_STORE_STATE, out -> {
          out.writeLong(change.store().value());
          out.writeUTF(change.from().name());
          out.writeUTF(change.to().name());
        });
      case Compact compact ->
        seal(COMPACT, out -> {
          out.writeLong(compact.revision());
          out.writeLong(compact.nonce());
        });
      case SetGcBarrier hold ->
        seal(HOLD_BARRIER, out -> HistoryCodec.write(out, hold.gcBarrier()));
      case RenewGcBarrier renew -> seal(RENEW_BARRIER, out -> out.writeUTF(renew.name()));
      case DeleteGcBarrier drop ->
        seal(DROP_BARRIER, out -> {
          out.writeUTF(drop.name());
          out.writeLong(drop.renewals());
        });
      case RecordRevisionTime sample ->
        seal(REVISION_TIME, out -> HistoryCodec.write(out, sample.sample()));
      case UpdateSettings update ->
        seal(UPDATE_SETTINGS, out -> writeBytes(out, update.settings().toByteArray()));
      default -> encodeAdministration(record);
    };
  }

  private static byte[] encodeAdministration(PlacementRecord record) {
    if (record instanceof UpdateServers update) {
      return seal(UPDATE_SERVERS, out -> writeBytes(out, update.table().toByteArray()));
    }
    if (record instanceof ChangeAuth auth) {
      return seal(CHANGE_AUTH, out -> writeBytes(out, auth.change().toByteArray()));
    }
    if (record instanceof UpdateSchedulerOverrides sample) {
      return seal(SCHEDULER_OVERRIDES, out -> writePlanning(out, sample.overrides()));
    }
    if (record instanceof RaiseFeatureLevel raise) {
      return seal(RAISE_FEATURE_LEVEL, out -> out.writeLong(raise.level()));
    }
    if (record instanceof RestoreCluster restore) {
      return seal(RESTORE_CLUSTER, out -> RestoreCodec.write(out, restore));
    }
    if (record instanceof BeginEpoch begin) {
      return seal(BEGIN_EPOCH, out -> {
        out.writeLong(begin.id());
        out.writeLong(begin.restore());
        out.writeLong(begin.lastRevision());
        out.writeInt(begin.lostStores());
      });
    }
    return seal(NAMESPACE, out -> NamespaceCodec.write(out, record));
  }

  /**
   * Decodes a log record. Throws {@link IllegalStateException} if it is corrupt or has an unknown
   * format.
   */
  public static PlacementRecord decode(Bytes bytes) {
    try {
      DataInputStream in = open(bytes.unsafeArray());
      byte type = in.readByte();
      PlacementRecord record = read(type, in);
      requireEnd(in, type);
      return record;
    } catch (IOException e) {
      throw new CorruptDataException("a placement record ends too early: " + bytes.toHex(), e);
    }
  }

  public static byte[] encodeImage(ClusterImage image) {
    return seal(IMAGE, out -> {
      out.writeLong(image.clusterId());
      out.writeLong(image.featureLevel());
      out.writeLong(image.lastStoreId());
      out.writeLong(image.lastId());
      out.writeLong(image.marks().bound());
      out.writeLong(image.marks().compacted());
      out.writeLong(image.marks().auth());
      out.writeInt(image.stores().size());
      for (StoreDescriptor store : image.stores().values()) {
        writeStore(out, store);
      }
      writeRegions(out, image.regions().values());
      writeFounding(out, image.founding());
      writePlanning(out, image.planning());
      HistoryCodec.write(out, image.history());
      boolean settings = image.settings().getVersion() != 0;
      boolean epoch = !image.epoch().equals(Epoch.FIRST) || settings;
      boolean servers = image.servers().getVersion() != 0 || epoch;
      boolean namespaces = servers || !image.namespaces().equals(Namespaces.NONE);
      boolean rebuilt = image.marks().termBase() != 0;
      if (!image.auth().equals(AuthImage.EMPTY) || rebuilt || namespaces) {
        // Omitted without users, so that earlier builds can read the snapshot.
        writeBytes(out, image.auth().snapshot().toByteArray());
      }
      if (rebuilt || namespaces) {
        out.writeLong(image.marks().termBase());
      }
      if (namespaces) {
        NamespaceCodec.write(out, image.namespaces());
      }
      if (servers) {
        writeBytes(out, image.servers().toByteArray());
      }
      if (epoch) {
        writeEpoch(out, image.epoch());
      }
      if (settings) {
        writeBytes(out, image.settings().toByteArray());
      }
    });
  }

  static void writeEpoch(DataOutputStream out, Epoch epoch) throws IOException {
    writeBytes(out, epoch.identity().toByteArray());
    out.writeLong(epoch.restore());
    out.writeInt(epoch.lostStores());
    out.writeInt(epoch.lastNamespace());
  }

  static Epoch readEpoch(DataInputStream in) throws IOException {
    return new Epoch(
        ClusterEpoch.parseFrom(readBytes(in)), in.readLong(), in.readInt(), in.readInt());
  }

  private static SortedMap<StoreId, StoreDescriptor> readStores(DataInputStream in)
      throws IOException {
    SortedMap<StoreId, StoreDescriptor> stores = new TreeMap<>();
    int count = in.readInt();
    for (int i = 0; i < count; i++) {
      StoreDescriptor store = readStore(in);
      stores.put(store.id(), store);
    }
    return stores;
  }

  /**
   * Decodes a snapshot. Throws {@link IllegalStateException} if it is corrupt or has an unknown
   * format.
   */
  public static ClusterImage decodeImage(byte[] bytes) {
    try {
      DataInputStream in = open(bytes);
      byte type = in.readByte();
      if (type != IMAGE) {
        throw new CorruptDataException("snapshot type " + type + " is not a cluster image");
      }
      long clusterId = in.readLong();
      long featureLevel = in.readLong();
      long lastStoreId = in.readLong();
      long lastId = in.readLong();
      ClusterImage.Marks marks =
          new ClusterImage.Marks(in.readLong(), in.readLong(), in.readLong());
      SortedMap<StoreId, StoreDescriptor> stores = readStores(in);
      SortedMap<RegionId, RegionDescriptor> regions = new TreeMap<>();
      readRegions(in).forEach(region -> regions.put(region.id(), region));
      List<BootstrapRegion> founding = readFounding(in);
      // Snapshots of earlier builds end here or after one of the next fields.
      SchedulerOverrides planning = in.available() > 0 ? readPlanning(in) : SchedulerOverrides.NONE;
      History history = in.available() > 0 ? HistoryCodec.readHistory(in) : History.EMPTY;
      AuthImage auth =
          in.available() > 0 ? AuthImage.of(AuthRules.parseFrom(readBytes(in))) : AuthImage.EMPTY;
      if (in.available() > 0) {
        marks =
            new ClusterImage.Marks(marks.bound(), marks.compacted(), marks.auth(), in.readLong());
      }
      Namespaces namespaces = in.available() > 0 ? NamespaceCodec.readState(in) : Namespaces.NONE;
      ServerTable servers = in.available() > 0
          ? ServerTable.parseFrom(readBytes(in))
          : ServerTable.getDefaultInstance();
      Epoch epoch = in.available() > 0 ? readEpoch(in) : Epoch.FIRST;
      SettingsRecord settings = in.available() > 0
          ? SettingsRecord.parseFrom(readBytes(in))
          : SettingsRecord.getDefaultInstance();
      requireEnd(in, type);
      return new ClusterImage(
          clusterId,
          featureLevel,
          lastStoreId,
          lastId,
          marks,
          stores,
          regions,
          founding,
          planning,
          history,
          auth,
          namespaces,
          servers,
          epoch,
          settings);
    } catch (IOException e) {
      throw new CorruptDataException("the cluster image ends too early", e);
    }
  }

  private static PlacementRecord read(byte type, DataInputStream in) throws IOException {
    return switch (type) {
      case FOUND_CLUSTER -> new InitCluster(in.readLong(), in.readLong());
      case REGISTER_STORE -> new RegisterStore(readStore(in));
      case BOOTSTRAP -> new Bootstrap(in.readLong(), in.readLong(), readFounding(in));
      case ALLOCATE_IDS -> new AllocateIds(in.readInt());
      case EXTEND_REVISIONS -> new ExtendRevisions(in.readLong());
      case UPDATE_REGIONS -> new UpdateRegions(readRegions(in));
      case CHANGE_STORE_STATE ->
        new ChangeStoreState(
            new StoreId(in.readLong()),
            StoreDescriptor.State.valueOf(in.readUTF()),
            StoreDescriptor.State.valueOf(in.readUTF()));
      case SCHEDULER_OVERRIDES -> new UpdateSchedulerOverrides(readPlanning(in));
      case COMPACT -> new Compact(in.readLong(), in.readLong());
      case HOLD_BARRIER -> new SetGcBarrier(HistoryCodec.readBarrier(in));
      case RENEW_BARRIER -> new RenewGcBarrier(in.readUTF());
      case DROP_BARRIER -> new DeleteGcBarrier(in.readUTF(), in.readLong());
      case CHANGE_AUTH -> new ChangeAuth(AdministerRequest.parseFrom(readBytes(in)));
      case UPDATE_SERVERS -> new UpdateServers(ServerTable.parseFrom(readBytes(in)));
      case UPDATE_SETTINGS -> new UpdateSettings(SettingsRecord.parseFrom(readBytes(in)));
      case NAMESPACE -> NamespaceCodec.readRecord(in);
      case RESTORE_CLUSTER -> RestoreCodec.read(in);
      case BEGIN_EPOCH -> new BeginEpoch(in.readLong(), in.readLong(), in.readLong(), in.readInt());
      case RAISE_FEATURE_LEVEL -> new RaiseFeatureLevel(in.readLong());
      case REVISION_TIME -> new RecordRevisionTime(HistoryCodec.readSample(in));
      default ->
        throw new CorruptDataException("a placement record has unknown type " + type
            + ": run the newer version that wrote it");
    };
  }

  private interface Body {
    void write(DataOutputStream out) throws IOException;
  }

  private static byte[] seal(byte type, Body body) {
    try {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      DataOutputStream out = new DataOutputStream(bytes);
      out.writeByte(FORMAT);
      out.writeByte(type);
      body.write(out);
      out.writeInt(Checksums.of(bytes.toByteArray(), 0, bytes.size()));
      return bytes.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Checks the checksum and the format. Returns a stream positioned at the type. */
  private static DataInputStream open(byte[] bytes) throws IOException {
    int length = bytes.length - CHECKSUM_BYTES;
    if (length < 2) {
      throw new CorruptDataException(
          "a placement record of " + bytes.length + " bytes is too short");
    }
    int stored = ByteBuffer.wrap(bytes, length, CHECKSUM_BYTES).getInt();
    if (stored != Checksums.of(bytes, 0, length)) {
      throw new CorruptDataException("a placement record of " + bytes.length
          + " bytes is corrupt (checksum mismatch): replace this member by a new one");
    }
    if (bytes[0] != FORMAT) {
      throw new CorruptDataException("a placement record has format " + bytes[0]
          + ", this version reads " + FORMAT + ": run the version that wrote it");
    }
    return new DataInputStream(new ByteArrayInputStream(bytes, 1, length - 1));
  }

  private static void requireEnd(DataInputStream in, byte type) throws IOException {
    if (in.available() > 0) {
      throw new CorruptDataException("a placement record of type " + type + " has " + in.available()
          + " unexpected trailing bytes");
    }
  }

  static void writeStore(DataOutputStream out, StoreDescriptor store) throws IOException {
    writeBytes(out, Wire.store(store).toByteArray());
  }

  static StoreDescriptor readStore(DataInputStream in) throws IOException {
    return Wire.store(io.quorate.proto.StoreDescriptor.parseFrom(readBytes(in)));
  }

  private static void writeRegions(DataOutputStream out, Collection<RegionDescriptor> regions)
      throws IOException {
    out.writeInt(regions.size());
    for (RegionDescriptor region : regions) {
      writeBytes(out, Wire.region(region).toByteArray());
    }
  }

  private static List<RegionDescriptor> readRegions(DataInputStream in) throws IOException {
    int count = in.readInt();
    List<RegionDescriptor> regions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      regions.add(readRegion(in));
    }
    return regions;
  }

  private static RegionDescriptor readRegion(DataInputStream in) throws IOException {
    return Wire.region(io.quorate.proto.RegionDescriptor.parseFrom(readBytes(in)));
  }

  private static void writeFounding(DataOutputStream out, List<BootstrapRegion> regions)
      throws IOException {
    out.writeInt(regions.size());
    for (BootstrapRegion region : regions) {
      writeBytes(out, Wire.region(region.descriptor()).toByteArray());
      out.writeLong(region.preferredLeader().value());
    }
  }

  private static List<BootstrapRegion> readFounding(DataInputStream in) throws IOException {
    int count = in.readInt();
    List<BootstrapRegion> regions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      RegionDescriptor descriptor = readRegion(in);
      regions.add(new BootstrapRegion(descriptor, new StoreId(in.readLong())));
    }
    return regions;
  }

  private static void writePlanning(DataOutputStream out, SchedulerOverrides overrides)
      throws IOException {
    out.writeInt(overrides.paused().size());
    for (Map.Entry<String, Long> paused : overrides.paused().entrySet()) {
      out.writeUTF(paused.getKey());
      out.writeLong(paused.getValue());
    }
    out.writeInt(overrides.scattered().size());
    for (Map.Entry<KeyRange, Long> scattered : overrides.scattered().entrySet()) {
      writeBytes(out, scattered.getKey().start().toByteArray());
      writeBytes(out, scattered.getKey().end().toByteArray());
      out.writeLong(scattered.getValue());
    }
  }

  private static SchedulerOverrides readPlanning(DataInputStream in) throws IOException {
    SortedMap<String, Long> paused = new TreeMap<>();
    int rules = in.readInt();
    for (int i = 0; i < rules; i++) {
      paused.put(in.readUTF(), in.readLong());
    }
    Map<KeyRange, Long> scattered = new LinkedHashMap<>();
    int ranges = in.readInt();
    for (int i = 0; i < ranges; i++) {
      Bytes start = Bytes.wrap(readBytes(in));
      scattered.put(KeyRange.of(start, Bytes.wrap(readBytes(in))), in.readLong());
    }
    return new SchedulerOverrides(paused, scattered);
  }

  static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > in.available()) {
      throw new CorruptDataException("a placement record needs " + length + " bytes, but only "
          + in.available() + " are left");
    }
    return in.readNBytes(length);
  }
}
