package io.quorate.region.command.lease;

import io.quorate.model.KeyRange;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.mvcc.ByteReader;
import java.util.ArrayList;
import java.util.List;

/** Encodes commands on leases in log entries. The numbers of the kinds never change. Stateless. */
public final class LeaseCodec {
  static final int GRANT = 10;
  static final int REVOKE = 11;
  static final int CHECKPOINT = 12;
  static final int REGISTER = 13;
  static final int FINISH = 14;
  static final int ATTACH = 15;
  static final int DELETE_KEYS = 16;
  static final int EXPIRE_KEYS = 17;
  static final int CLOSE = 18;
  static final int REPAIR = 19;

  private LeaseCodec() {}

  /**
   * Decodes the fields after the kind.
   *
   * @throws IllegalStateException if this build does not support the kind
   */
  public static LeaseCommand read(int kind, ByteReader in) {
    return switch (kind) {
      case GRANT -> new LeaseOwnerCommand.Grant(in.takeLong(), in.takeVarint());
      case REVOKE -> new LeaseOwnerCommand.Revoke(in.takeLong(), in.takeVarint(), in.takeVarint());
      case CHECKPOINT -> readCheckpoint(in);
      case REGISTER -> new LeaseOwnerCommand.Register(in.takeLong(), readRange(in));
      case FINISH -> new LeaseOwnerCommand.Finish(in.takeLong(), in.takeVarint());
      case ATTACH ->
        new LeaseKeyCommand.Attach(in.takeLong(), in.takeVarint(), readRange(in), in.takeVarint());
      case DELETE_KEYS ->
        new LeaseKeyCommand.DeleteKeys(in.takeBytes(), in.takeLong(), in.takeVarint());
      case CLOSE -> new LeaseKeyCommand.Close(in.takeBytes(), in.takeLong(), in.takeVarint());
      case REPAIR -> RepairLeases.read(in);
      case EXPIRE_KEYS -> ExpireKeys.read(in);
      default ->
        throw in.corrupt(
            "operation " + kind + " is not supported by this version; run a newer one");
    };
  }

  private static KeyRange readRange(ByteReader in) {
    return new KeyRange(in.takeBytes(), in.takeBytes());
  }

  private static LeaseOwnerCommand.Checkpoint readCheckpoint(ByteReader in) {
    long term = in.takeVarint();
    int count = in.takeCount();
    List<LeaseOwnerCommand.Checkpoint.Entry> checkpoints = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      checkpoints.add(
          new LeaseOwnerCommand.Checkpoint.Entry(in.takeLong(), in.takeVarint(), in.takeVarint()));
    }
    return new LeaseOwnerCommand.Checkpoint(term, checkpoints);
  }
}
