package io.quorate.cli.differential;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.quorate.cli.differential.Call.Caller;
import io.quorate.cli.differential.Call.TokenForm;
import io.quorate.cli.differential.Call.Transport;
import io.quorate.cli.differential.Difference.Excluded;
import io.quorate.cli.differential.Difference.Ignored;
import io.quorate.cli.differential.Difference.Refused;
import io.quorate.cli.differential.Difference.Tolerated;
import io.quorate.cli.differential.Difference.Translated;
import io.quorate.cli.differential.Spelling.Oddity;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmRequest.AlarmAction;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeRequest.SortOrder;
import io.quorate.proto.etcd.RangeRequest.SortTarget;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.election.CampaignRequest;
import io.quorate.proto.etcd.election.LeaderKey;
import io.quorate.proto.etcd.lock.LockRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The only list of the intended differences from etcd 3.5.30. {@link DifferencesTest} checks the
 * table of the manual against it.
 */
final class Differences {
  private static final String OF_CALLER =
      ".*(permission denied|user name is empty|invalid auth token)";

  private static final List<Difference> JSON = List.of(
      new Difference(
          "An unknown name of an enum value, such as `\"result\": \"NOTEQUAL\"`, gets status 400.",
          "As in etcd 3.4. The gateway of etcd 3.6 ignores the name, and so runs the wrong branch of a transaction.",
          new Refused(call -> has(call, Oddity.MISSPELT_ENUM))),
      new Difference(
          "Base64 may have line ends anywhere, and the body `null` is an empty request.",
          "As in etcd 3.4. The gateway of etcd 3.6 accepts line ends only at some lengths.",
          new Translated(call ->
              has(call, Oddity.LINE_ENDS, Oddity.NULL_BODY) ? call.with(Oddity.NONE) : call)),
      new Difference(
          "Invalid JSON in a watch or keep-alive stream ends it with an error.",
          "etcd stops reading the stream and does not tell the client.",
          new Refused(call -> Methods.takesStream(call.method())
              && !has(call, Oddity.NONE, Oddity.LINE_ENDS, Oddity.NULL_BODY))),
      new Difference(
          "An error in JSON is reported without line and column, and a syntax error in other words.",
          "These texts come from Go's libraries, and change between versions of etcd.",
          new Tolerated((call, theirs, ours) -> theirs.code == Code.INVALID_ARGUMENT
              && ours.code == theirs.code
              && (has(call, Oddity.MALFORMED)
                  ? ours.error.matches("unexpected EOF|invalid JSON.*")
                  : theirs.error.startsWith("proto:")
                      && theirs.error.endsWith("): " + ours.error)))),
      new Difference(
          "A token may have the prefix `Bearer`.",
          "As in etcd 3.5.32 and 3.7.",
          new Translated(
              call -> call.tokenForm() == TokenForm.BEARER ? call.with(TokenForm.USUAL) : call)),
      new Difference(
          "A WebSocket serves every method and accepts every form of a token, as POST does.",
          "In etcd 3.5.30 no login works over a WebSocket.",
          new Translated(call ->
              call.transport() == Transport.WEB_SOCKET ? call.with(Transport.HTTP) : call)));

  private static final List<Difference> KEYS = List.of(
      new Difference(
          "RangeStream exists, and returns what Range returns.",
          "As in etcd 3.7.",
          new Translated(call -> call.is("RangeStream") ? call.withMethod("Range") : call)),
      new Difference(
          "RangeStream refuses other orders and revision filters.",
          "As in etcd 3.7.",
          new Refused(
              call -> call.is("RangeStream") && isSortedOrFiltered((RangeRequest) call.request()))),
      new Difference(
          "An unknown number as the order or target of a sort, or in a compare, is refused.",
          "etcd 3.6 also refuses the sort. Such a compare would run a branch that the client did not mean.",
          new Refused(Differences::hasUnknownNumber)),
      new Difference(
          "A range with a limit and a sort target but no order sorts all its keys.",
          "etcd sorts only the first keys, one more than the limit.",
          new Translated(call -> has(call, Oddity.WRONG_VALUE, Oddity.REPEATED_FIELD)
              ? call
              : call.withParts(
                  RangeRequest.class,
                  range -> range.getSortOrder() == SortOrder.NONE
                          && range.getSortTarget() != SortTarget.KEY
                      ? range.toBuilder().setSortOrder(SortOrder.ASCEND).build()
                      : range))),
      new Difference(
          "Keys that are equal in the target of a sort stay in the order of their names.",
          "In etcd this holds only for up to 12 keys.",
          new Excluded((call, history) ->
              history.mostKeys() + call.parts(PutRequest.class).distinct().count() > 12
                  && call.parts(RangeRequest.class)
                      .anyMatch(range -> range.getSortTarget() != SortTarget.KEY))),
      new Difference(
          "A transaction that puts and deletes the same key is always refused.",
          "etcd misses it if the deletion has no end (`range_end` `\\0`), or is in a later nested transaction.",
          new Excluded((call, history) -> hasHiddenDuplicate(call))),
      new Difference(
          "In a transaction, a range whose end is not above its key is empty at every revision.",
          "No region is read. etcd refuses a compacted or future revision.",
          new Excluded((call, history) -> call.is("Txn")
              && call.parts(RangeRequest.class)
                  .anyMatch(range -> range.getRevision() > 0
                      && Keys.isEmpty(range.getKey(), range.getRangeEnd())))),
      new Difference(
          "In a transaction, a range at a negative revision reads the newest data.",
          "So does Range in etcd, which refuses it only in a transaction.",
          new Translated(call -> has(call, Oddity.WRONG_VALUE, Oddity.REPEATED_FIELD)
              ? call
              : call.withParts(
                  RangeRequest.class,
                  range -> call.is("Txn") && range.getRevision() < 0
                      ? range.toBuilder().clearRevision().build()
                      : range))),
      new Difference(
          "Of several faults in one request, another one may be reported.",
          "Permissions are checked first, and regions check their parts independently.",
          new Tolerated(Differences::areDifferentFaults)));

  private static final List<Difference> USERS = List.of(
      new Difference(
          "Status needs a login but not root. AuthStatus needs no login.",
          "As in etcd 3.7.",
          new Translated(call ->
              call.is("AuthStatus") || (call.is("Status") && call.caller() == Caller.LIMITED)
                  ? call.with(Caller.ROOT)
                  : call)),
      new Difference(
          "Errors of Maintenance, Lock and Election have the same codes and texts as those of KV.",
          "etcd 3.5 returns UNKNOWN there, partly with the prefix `auth:` or `mvcc:`.",
          new Tolerated((call, theirs, ours) -> theirs.code == Code.UNKNOWN
              && ours.code != Code.UNKNOWN
              && ours.error.equals(inWordsOfKv(theirs.error)))),
      new Difference(
          "A transaction without keys needs a login.",
          "Every request that reaches the data needs one.",
          new Tolerated((call, theirs, ours) -> call.is("Txn")
              && theirs.isOk()
              && ours.error.endsWith("user name is empty")
              && call.caller() == Caller.ANONYMOUS)),
      new Difference(
          "A range whose end is not above its key needs no permission.",
          "It contains no key. In etcd the result depends on the ranges of the user.",
          new Excluded((call, history) -> call.caller() == Caller.LIMITED
              && ranges(call).anyMatch(range -> Keys.isEmpty(range.get(0), range.get(1))))),
      new Difference(
          "A watch without an end needs the permission for all its keys.",
          "As in etcd 3.5.33. Before, the permission for its first key was enough.",
          new Tolerated((call, theirs, ours) -> call.caller() == Caller.LIMITED
              && ours.refusal().endsWith("permission denied")
              && call.parts(WatchCreateRequest.class)
                  .anyMatch(watch -> watch.getRangeEnd().equals(Keys.NO_END)))),
      new Difference(
          "A change of a password that has only `hashedPassword` is refused.",
          "The client would choose how much time the server spends on each login.",
          new Refused(call -> call.request() instanceof AuthUserChangePasswordRequest change
              && change.getPassword().isEmpty()
              && !change.getHashedPassword().isEmpty())),
      new Difference(
          "Observe without the permission fails.",
          "etcd ends the stream without an error.",
          new Tolerated((call, theirs, ours) -> call.is("Observe")
              && call.caller() != Caller.ROOT
              && theirs.isOk()
              && theirs.responses.isEmpty()
              && ours.error.matches(OF_CALLER))),
      new Difference(
          "The permissions of a role with the same key are ordered by their ends, and a grant always replaces the one for its range.",
          "etcd keeps them in the order of their grants, and may then hold one range twice.",
          new Excluded(
              (call, history) -> call.request() instanceof AuthRoleGrantPermissionRequest grant
                  && history.hasOtherEnd(grant.getName(), grant.getPerm()))),
      new Difference(
          "A login as a user without a password fails like one with a wrong password.",
          "The error does not reveal which users exist.",
          new Tolerated((call, theirs, ours) -> theirs.error.endsWith("for no password user")
              && ours.error.endsWith("invalid user ID or password"))),
      new Difference(
          "RoleGet shows that the role `root` may read and write all keys.",
          "As in etcd 3.6.",
          new Ignored((call, outcome) -> {
            if (call.request() instanceof AuthRoleGetRequest get
                && get.getRole().equals("root")) {
              outcome.remove("perm");
            }
          })),
      new Difference(
          "A password of more than 72 bytes is refused in other words.",
          "The text of etcd comes from Go's bcrypt.",
          new Tolerated(
              (call, theirs, ours) -> !theirs.isOk() && ours.error.contains("72 bytes"))));

  private static final List<Difference> CLUSTER = List.of(
      new Difference(
          "Ids, tokens, terms, sizes, hashes, members, snapshots and remaining times are those of this cluster.",
          "They differ between any two clusters.",
          new Ignored(Differences::removeIdentity)),
      new Difference(
          "Lock and Campaign without a lease need the write permission for all keys of the name.",
          "Their own key is not known when the permissions are checked. The new lease has a random id.",
          new Excluded((call, history) -> Stream.of(
                  call.parts(LockRequest.class).map(LockRequest::getLease),
                  call.parts(CampaignRequest.class).map(CampaignRequest::getLease),
                  call.parts(LeaderKey.class).map(LeaderKey::getLease))
              .anyMatch(leases -> leases.anyMatch(lease -> lease == 0)))),
      new Difference(
          "A second Campaign with the same lease keeps the candidate if the new value cannot be written.",
          "etcd resigns then. If it succeeds, etcd's header is from before the change.",
          new Excluded((call, history) -> call.request() instanceof CampaignRequest campaign
              && history.hasKey(Keys.ofWaiter(campaign.getName(), campaign.getLease())))),
      new Difference(
          "HashKV refuses every revision below the compacted one.",
          "etcd remembers the hashes of its last compactions, and accepts negative revisions.",
          new Tolerated((call, theirs, ours) ->
              call.is("HashKV") && theirs.isOk() && ours.error.endsWith("has been compacted"))),
      new Difference(
          "Only the outer header of a response has a defined revision, and it is always set.",
          "Revisions are not dense, and etcd omits some headers.",
          new Ignored(Differences::removeUndefinedHeaders)),
      new Difference(
          "The keys of a lease and the list of leases have another order.",
          "etcd does not define it.",
          new Ignored((call, outcome) ->
              outcome.responses.forEach(response -> Stream.of("keys", "leases")
                  .filter(response::has)
                  .forEach(field -> response
                      .getAsJsonArray(field)
                      .asList()
                      .sort(Comparator.comparing(Object::toString)))))),
      new Difference(
          "Activating an alarm has no effect, nor has an unknown action.",
          "Alarms show the state of the disks.",
          new Excluded(
              (call, history) -> Set.of(Caller.ROOT, Caller.LIMITED).contains(call.caller())
                  && call.request() instanceof AlarmRequest alarm
                  && Set.of(AlarmAction.ACTIVATE, AlarmAction.UNRECOGNIZED)
                      .contains(alarm.getAction()))),
      new Difference(
          "With separate stores and placement drivers, MoveLeader and changes of members fail with other errors.",
          "Such a cluster is changed by `quorate store` and `quorate pd`.",
          new Tolerated((call, theirs, ours) -> !theirs.isOk()
              && (ours.error.startsWith("quorate: members are stores")
                  || (call.is("MoveLeader") && ours.error.equals("etcdserver: not leader"))))));

  static final List<Difference> ALL =
      Stream.of(JSON, KEYS, USERS, CLUSTER).flatMap(List::stream).toList();

  private Differences() {}

  private static boolean has(Call call, Oddity... oddities) {
    return Set.of(oddities).contains(call.spelling().oddity());
  }

  private static String inWordsOfKv(String error) {
    return error
        .replaceFirst("^rpc error: code = \\w+ desc = ", "")
        .replaceFirst("^auth:", "etcdserver:")
        .replaceFirst("^mvcc:", "etcdserver: mvcc:")
        .replaceFirst("^lease not found", "etcdserver: requested lease not found");
  }

  private static boolean isSortedOrFiltered(RangeRequest range) {
    return !range.getCountOnly()
        && (range.getSortTarget() != SortTarget.KEY
            || range.getSortOrder() == SortOrder.DESCEND
            || range.getMinModRevision() > 0
            || range.getMinCreateRevision() > 0
            || range.getMaxModRevision() != 0
            || range.getMaxCreateRevision() != 0);
  }

  private static boolean hasUnknownNumber(Call call) {
    return call.parts(RangeRequest.class)
            .anyMatch(range -> range.getSortOrder() == SortOrder.UNRECOGNIZED
                || range.getSortTarget() == SortTarget.UNRECOGNIZED)
        || call.parts(Compare.class)
            .anyMatch(compare -> compare.getResult() == Compare.CompareResult.UNRECOGNIZED
                || compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED);
  }

  private static boolean hasHiddenDuplicate(Call call) {
    List<Call> nested = call.parts(TxnRequest.class)
        .skip(1)
        .map(txn -> Call.of("Txn", "").withRequests(empty -> txn))
        .toList();
    return call.parts(DeleteRangeRequest.class)
            .anyMatch(delete -> delete.getRangeEnd().equals(Keys.NO_END) && putsInto(call, delete))
        || nested.stream()
            .flatMap(txn -> txn.parts(DeleteRangeRequest.class))
            .anyMatch(delete -> nested.stream().anyMatch(txn -> putsInto(txn, delete)));
  }

  private static boolean putsInto(Call call, DeleteRangeRequest delete) {
    return call.parts(PutRequest.class)
        .anyMatch(put -> Keys.contains(delete.getKey(), delete.getRangeEnd(), put.getKey()));
  }

  /** Returns the key and the end of each range. */
  private static Stream<List<ByteString>> ranges(Call call) {
    return Stream.of(
            call.parts(RangeRequest.class).map(of -> List.of(of.getKey(), of.getRangeEnd())),
            call.parts(DeleteRangeRequest.class).map(of -> List.of(of.getKey(), of.getRangeEnd())),
            call.parts(Compare.class).map(of -> List.of(of.getKey(), of.getRangeEnd())))
        .flatMap(ranges -> ranges);
  }

  /**
   * Holds if both refuse the call, and either Quorate refuses the caller where etcd has not reached
   * that check, or the request is also too large, or the errors are those of two operations of a
   * transaction.
   */
  private static boolean areDifferentFaults(Call call, Outcome theirs, Outcome ours) {
    String ofEtcd = theirs.refusal();
    String ofQuorate = ours.refusal();
    String ofOperation =
        ".*(not provided|is provided|not found|duplicate key.*|too many operations.*"
            + "|compacted|future revision)";
    if (ofEtcd.isEmpty() || ofEtcd.equals(ofQuorate) || ofEtcd.matches(OF_CALLER)) {
      return ofEtcd.endsWith("permission denied") && ofQuorate.endsWith("range is empty");
    }
    return (call.caller() != Caller.ROOT && ofQuorate.matches(OF_CALLER))
        || (!ofQuorate.isEmpty()
            && (ofEtcd.endsWith("too large") != ofQuorate.endsWith("too large"))
            && call.request().getSerializedSize() > 3 << 19)
        || (call.is("Txn") && ofEtcd.matches(ofOperation) && ofQuorate.matches(ofOperation));
  }

  private static void removeIdentity(Call call, Outcome outcome) {
    outcome.remove("cluster_id", "member_id", "raft_term", "token", "authRevision");
    for (JsonObject response : outcome.responses) {
      if (call.is("Status", "MemberList", "Snapshot", "Hash", "HashKV")) {
        response.keySet().retainAll(Set.of("header"));
      } else if (response.has("grantedTTL")) {
        response.remove("TTL");
      } else if (call.request() instanceof LeaseGrantRequest grant && grant.getID() == 0) {
        response.remove("ID");
      }
    }
  }

  private static void removeUndefinedHeaders(Call call, Outcome outcome) {
    for (JsonObject response : outcome.responses) {
      if (response.has("compact_revision")
          || call.is("Snapshot", "Defragment", "Downgrade", "Alarm", "MemberList")) {
        response.remove("header");
      }
      response.asMap().values().forEach(inner -> Outcome.remove(inner, Set.of("header")));
    }
  }
}
