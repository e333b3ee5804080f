package io.quorate.placement.cluster;

import io.quorate.auth.AuthImage;
import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AuthRules;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.CopyChange;
import io.quorate.proto.NamespaceUpdate;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes the records and the state of namespaces as a part of the format of
 * {@link PlacementCodec}. Stateless.
 */
final class NamespaceCodec {
  private static final byte CHANGE = 1;
  private static final byte IN_NAMESPACE = 2;
  private static final byte SPACE_ALARM = 3;
  private static final byte OPEN = 4;
  private static final byte COPY = 5;

  private NamespaceCodec() {}

  static void write(DataOutputStream out, PlacementRecord record) throws IOException {
    switch (record) {
      case ChangeNamespace change -> {
        out.writeByte(CHANGE);
        PlacementCodec.writeBytes(out, change.request().toByteArray());
        out.writeInt(change.unusedId());
        out.writeLong(change.revision());
      }
      case InNamespace inner -> {
        out.writeByte(IN_NAMESPACE);
        out.writeInt(inner.namespace());
        PlacementCodec.writeBytes(out, PlacementCodec.encode(inner.change()));
      }
      case SetSpaceAlarm alarm -> {
        out.writeByte(SPACE_ALARM);
        out.writeInt(alarm.namespace());
        out.writeBoolean(alarm.raised());
        out.writeLong(alarm.backendQuota());
      }
      case OpenNamespace open -> {
        out.writeByte(OPEN);
        out.writeInt(open.namespace());
        out.writeLong(open.compacted());
      }
      case ChangeCopy copy -> {
        out.writeByte(COPY);
        out.writeInt(copy.namespace());
        PlacementCodec.writeBytes(out, copy.change().toByteArray());
        PlacementCodec.writeBytes(out, copy.auth().toByteArray());
      }
      default -> throw new IllegalStateException("no encoding for " + record.getClass());
    }
  }

  static void write(DataOutputStream out, Namespaces namespaces) throws IOException {
    PlacementCodec.writeBytes(out, namespaces.table().complete().toByteArray());
    out.writeInt(namespaces.contents().size());
    for (var content : new TreeMap<>(namespaces.contents()).entrySet()) {
      out.writeInt(content.getKey());
      HistoryCodec.write(out, content.getValue().history());
      PlacementCodec.writeBytes(out, content.getValue().auth().snapshot().toByteArray());
    }
    out.writeInt(namespaces.nonces().size());
    for (long nonce : namespaces.nonces()) {
      out.writeLong(nonce);
    }
  }

  static PlacementRecord readRecord(DataInputStream in) throws IOException {
    byte kind = in.readByte();
    return switch (kind) {
      case CHANGE ->
        new ChangeNamespace(
            ChangeNamespaceRequest.parseFrom(PlacementCodec.readBytes(in)),
            in.readInt(),
            in.readLong());
      case IN_NAMESPACE ->
        new InNamespace(
            in.readInt(), PlacementCodec.decode(Bytes.wrap(PlacementCodec.readBytes(in))));
      case SPACE_ALARM -> new SetSpaceAlarm(in.readInt(), in.readBoolean(), in.readLong());
      case OPEN -> new OpenNamespace(in.readInt(), in.readLong());
      case COPY ->
        new ChangeCopy(
            in.readInt(),
            CopyChange.parseFrom(PlacementCodec.readBytes(in)),
            AdministerRequest.parseFrom(PlacementCodec.readBytes(in)));
      default ->
        throw new CorruptDataException("a namespace record has unknown kind " + kind
            + ": run the newer version that wrote it");
    };
  }

  static Namespaces readState(DataInputStream in) throws IOException {
    NamespaceTable table =
        NamespaceTable.EMPTY.with(NamespaceUpdate.parseFrom(PlacementCodec.readBytes(in)));
    Map<Integer, Namespaces.Content> contents = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      contents.put(
          in.readInt(),
          new Namespaces.Content(
              HistoryCodec.readHistory(in),
              AuthImage.of(AuthRules.parseFrom(PlacementCodec.readBytes(in)))));
    }
    List<Long> nonces = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      nonces.add(in.readLong());
    }
    return new Namespaces(table, contents, nonces);
  }
}
