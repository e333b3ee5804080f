package io.quorate.gateway.watch;

import com.google.protobuf.ByteString;
import io.quorate.auth.AuthError;
import io.quorate.gateway.call.EtcdKeys;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchCreateRequest.FilterType;
import java.util.Locale;

/**
 * Converts etcd's watch requests to those of the SDK (etcd server/etcdserver/api/v3rpc/watch.go).
 * Stateless.
 */
final class WatchRequests {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  private WatchRequests() {}

  /** Returns the range to watch. Unlike in KV, an empty key means the smallest key. */
  static KeyRange range(WatchCreateRequest request) {
    ByteString key = request.getKey().isEmpty() ? ZERO : request.getKey();
    return EtcdKeys.range(key, request.getRangeEnd());
  }

  /**
   * Returns the reason why a watch is refused; empty if it is accepted.
   *
   * @param doubled whether the stream already has a watch with the requested id
   */
  static String refusal(WatchCreateRequest request, KeyRange range, boolean doubled) {
    if (request.getStartRevision() < 0) {
      return "etcdserver: mvcc: required revision has been compacted";
    }
    if (range.isEmpty()) {
      return "mvcc: watcher range is empty";
    }
    return request.getWatchId() != 0 && doubled
        ? "mvcc: duplicate watch ID provided on the WatchStream"
        : "";
  }

  static EventFilter filter(WatchCreateRequest request) {
    return new EventFilter(
        !request.getFiltersList().contains(FilterType.NOPUT),
        !request.getFiltersList().contains(FilterType.NODELETE),
        request.getPrevKv());
  }

  /**
   * Returns the reason of a watch that is not permitted. etcd sends the text of a Go error there.
   * Its Go client compares the whole text to find out that it must log in again.
   */
  static String reason(AuthError denied) {
    StringBuilder code = new StringBuilder();
    for (String word : denied.status().getCode().name().split("_", -1)) {
      code.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return "rpc error: code = " + code + " desc = " + denied.text();
  }
}
