package io.quorate.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.quorate.api.Internal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The fixed table of jraft messages in {@code RaftMessage}. The position in the table is the type
 * number in the protocol.
 *
 * @hidden
 */
@Internal
public final class MessageTypes {
  private static final List<Message> TABLE = List.of(
      ErrorResponse.getDefaultInstance(),
      AppendEntriesRequest.getDefaultInstance(),
      AppendEntriesResponse.getDefaultInstance(),
      RequestVoteRequest.getDefaultInstance(),
      RequestVoteResponse.getDefaultInstance(),
      TimeoutNowRequest.getDefaultInstance(),
      TimeoutNowResponse.getDefaultInstance(),
      InstallSnapshotRequest.getDefaultInstance(),
      InstallSnapshotResponse.getDefaultInstance(),
      GetFileRequest.getDefaultInstance(),
      GetFileResponse.getDefaultInstance());

  private static final Map<Class<?>, Integer> NUMBERS = new HashMap<>();

  static {
    for (int i = 0; i < TABLE.size(); i++) {
      NUMBERS.put(TABLE.get(i).getClass(), i);
    }
  }

  private static final int APPEND = number(AppendEntriesRequest.getDefaultInstance());
  private static final int VOTE = number(RequestVoteRequest.getDefaultInstance());
  private static final int PIECE = number(GetFileRequest.getDefaultInstance());

  private MessageTypes() {}

  /** Returns the type number of a message, or -1 if it is not in the table. */
  static int number(Message message) {
    return NUMBERS.getOrDefault(message.getClass(), -1);
  }

  /** Returns whether the type requests a part of a snapshot. Such a request belongs to no group. */
  public static boolean isPiece(int number) {
    return number == PIECE;
  }

  /**
   * Returns whether the type is an AppendEntries request. These are frequent, and their order
   * matters.
   */
  public static boolean isAppend(int number) {
    return number == APPEND;
  }

  /** Returns whether the type is a vote request. */
  public static boolean isVote(int number) {
    return number == VOTE;
  }

  /** Parses a payload. An unknown type of a newer build is rejected like a corrupt payload. */
  public static Message parse(int number, ByteString payload)
      throws InvalidProtocolBufferException {
    if (number < 0 || number >= TABLE.size()) {
      throw new InvalidProtocolBufferException("unknown message type " + number);
    }
    Parser<? extends Message> parser = TABLE.get(number).getParserForType();
    return parser.parseFrom(payload);
  }
}
