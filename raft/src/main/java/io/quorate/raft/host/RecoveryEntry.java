package io.quorate.raft.host;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.storage.LogManager;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.model.Bytes;
import io.quorate.raft.LogEntry;
import io.quorate.raft.jraft.JraftFields;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The log entry that recovers a group without a majority: a configuration entry with the surviving
 * members that also carries data. jraft stores and replicates the data of any entry, but writes no
 * configuration entry with data itself. Stateless.
 */
final class RecoveryEntry {
  private RecoveryEntry() {}

  /**
   * Appends the entry to the log of this replica, as if a leader of the next term had sent it. From
   * then on the new members elect the leader, and the entry is committed once this replica is the
   * leader.
   *
   * <p>No other entry has this term: a leader of the old members needs the votes of their majority,
   * which is lost.
   *
   * @return why jraft refused the entry; empty if it is in the log
   */
  static Optional<String> append(Group group, Configuration members, byte[] data) {
    GroupNode node = group.node();
    return node.computeLocked(() -> {
      ConfigurationEntry now = JraftFields.configuration(node);
      if (now.isStable() && now.getConf().getPeerSet().equals(members.getPeerSet())) {
        return Optional.empty();
      }
      Message refusal = node.handleAppendEntriesRequest(
          request(group, members, data),
          new RpcRequestClosure(
              IgnoredResponseContext.INSTANCE, AppendEntriesResponse.getDefaultInstance()));
      return Optional.ofNullable(refusal).map(Message::toString);
    });
  }

  private static AppendEntriesRequest request(Group group, Configuration members, byte[] data) {
    LogManager entries = JraftFields.log(group.node());
    long last = entries.getLastLogIndex();
    long term = group.highestVoteTerm() + 1;
    EntryMeta.Builder entry = EntryMeta.newBuilder()
        .setTerm(term)
        .setType(EntryType.ENTRY_TYPE_CONFIGURATION)
        .setDataLen(data.length);
    for (PeerId member : members.getPeers()) {
      entry.addPeers(member.toString());
    }
    String self = group.peer().toString();
    return AppendEntriesRequest.newBuilder()
        .setGroupId(group.node().getGroupId())
        .setServerId(self)
        .setPeerId(self)
        .setTerm(term)
        .setPrevLogIndex(last)
        .setPrevLogTerm(entries.getTerm(last))
        .setCommittedIndex(0)
        .addEntries(entry)
        .setData(ByteString.copyFrom(data))
        .build();
  }

  /** Returns the entry at that position if it is a configuration entry with data. */
  static Optional<LogEntry> read(LogManager entries, LogId id) {
    com.alipay.sofa.jraft.entity.LogEntry entry = entries.getEntry(id.getIndex());
    // A configuration that came with a snapshot has the snapshot's position, where any entry may
    // be.
    if (entry == null
        || entry.getType() != EntryType.ENTRY_TYPE_CONFIGURATION
        || entry.getData() == null
        || !entry.getData().hasRemaining()) {
      return Optional.empty();
    }
    ByteBuffer data = entry.getData().duplicate();
    byte[] copy = new byte[data.remaining()];
    data.get(copy);
    return Optional.of(new LogEntry(id.getIndex(), id.getTerm(), Bytes.wrap(copy)));
  }
}
