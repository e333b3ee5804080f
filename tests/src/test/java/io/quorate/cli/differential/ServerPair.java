package io.quorate.cli.differential;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.quorate.cli.differential.Call.Caller;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.election.CampaignRequest;
import io.quorate.proto.etcd.election.LeaderRequest;
import io.quorate.proto.etcd.lock.LockRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Sends each call to etcd and to Quorate, and compares the responses and the resulting data. A
 * watch of all keys on each server pairs the revisions. Not thread-safe.
 */
final class ServerPair implements AutoCloseable {
  /** The servers have behaved differently, and their data may differ until the next reset. */
  static final class Finding extends Exception {
    /** The same for the findings of one fault, as far as that can be told. */
    final String kind;

    Finding(String kind, Object theirs, Object ours) {
      super(kind + "\n  etcd:    " + cut(theirs) + "\n  Quorate: " + cut(ours));
      this.kind = kind;
    }

    static String cut(Object value) {
      String text = value.toString().replaceAll("([^\"]{24})[^\" ]{80,}+", "$1...");
      return text.length() > 1500 ? text.substring(0, 1500) + "..." : text;
    }
  }

  private static final String EVERYTHING = "key: '\\0' range_end: '\\0' ";

  private static final String CHANGES_USERS =
      "User(Add|Delete|Change|Grant|Revoke).*|Role(Add|Delete|Grant|Revoke).*";

  private static final String READS =
      "Range.*|Watch|.*(Get|List|Status|Leases|TimeToLive)|Leader|Observe|Hash.*|Snapshot|Alarm";

  private final Endpoint etcd;
  private final Endpoint quorate;
  private final List<Endpoint.GrpcCall> watches = new ArrayList<>();
  private History history = new History(this::permissionsOf);
  private List<ByteString> keys = List.of();
  private long pairedRevision;
  private boolean usersChanged = true;
  private boolean loginsValid;
  private boolean diverged;

  ServerPair(String etcdAddress, String quorateAddress) {
    etcd = new Endpoint(etcdAddress);
    quorate = new Endpoint(quorateAddress);
    for (Endpoint server : List.of(etcd, quorate)) {
      server.require(Call.of("UserAdd", "name: 'root' password: 'secret'"));
      // Quorate has this role from the start.
      server.send(Call.of("RoleAdd", "name: 'root'"), any -> false);
      server.require(Call.of("UserGrantRole", "user: 'root' role: 'root'"));
      enable(server);
    }
  }

  private static void enable(Endpoint server) {
    server.require(Call.of("AuthEnable", "").with(Caller.ANONYMOUS));
    server.logIn(Caller.ROOT, "root");
  }

  /** Brings both servers into the same state, and returns its history. */
  History reset() {
    watches.forEach(Endpoint.GrpcCall::close);
    watches.clear();
    history = new History(this::permissionsOf);
    for (Endpoint server : List.of(etcd, quorate)) {
      if (usersChanged) {
        resetUsers(server);
      }
      for (JsonElement lease : server.require(Call.of("LeaseLeases", "")).all("leases")) {
        revoke(server, lease.getAsJsonObject());
      }
      server.require(Call.of("DeleteRange", EVERYTHING));
      Endpoint.GrpcCall watch =
          server.open(Call.of("Watch", "create_request {" + EVERYTHING + "}"));
      watch.read(created -> !created.responses.isEmpty());
      watches.add(watch);
    }
    pairedRevision = revisionOf(etcd.require(Call.of("Range", EVERYTHING)));
    usersChanged = false;
    loginsValid = true;
    diverged = false;
    try {
      compare(Call.of("Put", "key: 'a' value: '1'"));
      compare(Call.of("LeaseGrant", "ID: 1 TTL: 3600"));
      compare(Call.of("Put", "key: 'm' value: '2'"));
      compare(Call.of("Compact", "revision: " + history.current()));
    } catch (Finding finding) {
      throw new AssertionError("the servers differ after a reset", finding);
    }
    return history;
  }

  private List<JsonElement> permissionsOf(String role) {
    return etcd.send(Call.of("RoleGet", "role: '" + role + "'"), any -> false).all("perm");
  }

  private static long revisionOf(Outcome outcome) {
    return outcome.first().getAsJsonObject("header").get("revision").getAsLong();
  }

  private static void revoke(Endpoint server, JsonObject lease) {
    server.send(Call.of("LeaseRevoke", "ID: " + lease.get("ID").getAsLong()), any -> false);
  }

  private static void resetUsers(Endpoint server) {
    for (JsonElement user : server.require(Call.of("UserList", "")).all("users")) {
      server.send(Call.of("UserDelete", "name: " + user), any -> false);
    }
    for (JsonElement role : server.require(Call.of("RoleList", "")).all("roles")) {
      server.send(Call.of("RoleDelete", "role: " + role), any -> false);
    }
    server.require(Call.of("UserAdd", "name: 'alice' password: 'secret'"));
    server.require(Call.of("RoleAdd", "name: 'app'"));
    for (String permission : List.of(
        "permType: READWRITE key: 'a' range_end: 'c'",
        "permType: READ key: 'm' range_end: 'n'",
        "permType: WRITE key: 'z'")) {
      server.require(Call.of("RoleGrantPermission", "name: 'app' perm {" + permission + "}"));
    }
    server.require(Call.of("UserGrantRole", "user: 'alice' role: 'app'"));
    server.logIn(Caller.LIMITED, "alice");
  }

  /**
   * Returns whether the data are still the same and both users logged in. If not, a reset is due.
   */
  boolean canContinue() {
    return loginsValid && !diverged;
  }

  void comparePage(String path) throws Finding {
    String theirs = etcd.page(path);
    String ours = quorate.page(path);
    if (!theirs.equals(ours)) {
      throw new Finding("page " + path, theirs, ours);
    }
  }

  /** Returns the outcome in Quorate; empty if the call was not sent. */
  Optional<Outcome> compare(Call call) throws Finding {
    if (wouldWait(call) || Difference.isExcluded(call, history)) {
      return Optional.empty();
    }
    Predicate<Outcome> enough = enough(call);
    Optional<Outcome> theirs = Difference.forEtcd(call).map(sent -> etcd.send(sent, enough));
    Outcome ours = quorate.send(history.toOurs(call), enough);
    theirs.ifPresent(outcome -> undo(call, etcd, outcome));
    undo(call, quorate, ours);
    boolean succeeded = ours.isOk() || theirs.filter(Outcome::isOk).isPresent();
    usersChanged |= succeeded && call.method().matches(CHANGES_USERS + "|AuthDisable");
    loginsValid = !(succeeded
        && (call.is("AuthDisable")
            || (call.is("UserDelete", "UserChangePassword")
                && call.request().toString().contains("alice"))));
    diverged = succeeded && !call.method().matches(READS);
    String kind = call.method() + ": " + theirs.map(Outcome::status).orElse("must be refused")
        + " / " + ours.status();
    boolean isCompared = theirs.isPresent() && !Difference.isTolerated(call, theirs.get(), ours);
    if (theirs.isEmpty()
        ? ours.isOk()
        : isCompared && !theirs.get().status().equals(ours.status())) {
      throw new Finding(kind, theirs.map(Object::toString).orElse("not asked"), ours);
    }
    diverged = true;
    if (loginsValid) {
      compareKeys(kind);
    }
    if (succeeded && call.request() instanceof CompactionRequest compaction) {
      history.compact(compaction.getRevision());
    }
    if (succeeded && call.method().matches(CHANGES_USERS)) {
      compareUsers();
    }
    diverged = false;
    if (isCompared) {
      compareResponses(kind, call, theirs.get(), ours);
    }
    return Optional.of(ours);
  }

  private void compareResponses(String kind, Call call, Outcome theirs, Outcome ours)
      throws Finding {
    ours.responses.forEach(history::toTheirs);
    for (Outcome outcome : List.of(theirs, ours)) {
      joinParts(call, outcome);
      Difference.removeIgnored(call, outcome);
    }
    if (!theirs.isSameAs(ours)) {
      throw new Finding(kind + " responses " + fieldsThatDiffer(theirs, ours), theirs, ours);
    }
  }

  private static Set<String> fieldsThatDiffer(Outcome theirs, Outcome ours) {
    Set<String> fields = new TreeSet<>();
    for (int i = 0; i < Math.min(theirs.responses.size(), ours.responses.size()); i++) {
      JsonObject one = theirs.responses.get(i);
      JsonObject other = ours.responses.get(i);
      Stream.concat(one.keySet().stream(), other.keySet().stream())
          .filter(field -> !Objects.equals(one.get(field), other.get(field)))
          .forEach(fields::add);
    }
    return fields;
  }

  /** Where a stream divides its keys and events is not defined. Nor is the order of its notices. */
  private static void joinParts(Call call, Outcome outcome) {
    if (!call.is("Watch", "RangeStream") || outcome.responses.isEmpty()) {
      return;
    }
    outcome.responses.replaceAll(
        part -> part.get("range_response") instanceof JsonObject inner ? inner : part);
    String field = call.is("Watch") ? "events" : "kvs";
    JsonArray all = new JsonArray();
    outcome.all(field).forEach(all::add);
    outcome.responses.removeIf(part -> part.has(field) && !part.has("count"));
    outcome.remove(field);
    outcome.responses.sort(Comparator.comparing(
        notice -> List.of(notice.has("created"), notice.has("canceled")).toString()));
    JsonObject joined = new JsonObject();
    joined.add(field, all);
    outcome.responses.add(joined);
  }

  /** Takes back what would make the servers differ later: by time, by chance, or for all users. */
  private static void undo(Call call, Endpoint server, Outcome outcome) {
    if (outcome.isOk() && call.is("AuthDisable")) {
      enable(server);
    } else if (outcome.isOk()
        && call.request() instanceof LeaseGrantRequest grant
        && (grant.getID() == 0 || grant.getTTL() < 3600)) {
      revoke(server, outcome.first());
    }
  }

  /** Compares all keys, and the events since the last call. */
  private void compareKeys(String kind) throws Finding {
    Call list = Call.of("Range", EVERYTHING + "keys_only: true");
    Outcome theirs = etcd.require(list);
    Outcome ours = quorate.require(list);
    long revision = revisionOf(theirs);
    if (revision > pairedRevision) {
      pairedRevision = revision;
      Outcome theirEvents = watches
          .get(0)
          .read(read -> read.all("events").stream()
              .anyMatch(event -> History.revision(event.getAsJsonObject()) == revision));
      List<JsonElement> expected = theirEvents.all("events");
      List<JsonElement> found = watches
          .get(1)
          .read(read -> read.all("events").size() >= expected.size())
          .all("events");
      for (int i = 0; i < Math.min(expected.size(), found.size()); i++) {
        history.add(expected.get(i).getAsJsonObject(), found.get(i).getAsJsonObject());
      }
      found.forEach(history::toTheirs);
      if (!expected.equals(found)) {
        throw new Finding(kind + " events", expected, found);
      }
    }
    ours.responses.forEach(history::toTheirs);
    if (!theirs.all("kvs").equals(ours.all("kvs"))) {
      throw new Finding(kind + " keys", theirs, ours);
    }
    keys = theirs.all("kvs").stream()
        .map(kv -> History.bytes(kv.getAsJsonObject(), "key"))
        .toList();
  }

  private void compareUsers() throws Finding {
    List<String> theirs = users(etcd);
    List<String> ours = users(quorate);
    if (!theirs.equals(ours)) {
      throw new Finding("users and roles", theirs, ours);
    }
  }

  private static List<String> users(Endpoint server) {
    return Stream.concat(
            server.require(Call.of("UserList", "")).all("users").stream()
                .map(user -> user + ": "
                    + server.require(Call.of("UserGet", "name: " + user)).all("roles")),
            server.require(Call.of("RoleList", "")).all("roles").stream()
                .filter(role -> !role.getAsString().equals("root"))
                .map(role -> role + ": "
                    + server.require(Call.of("RoleGet", "role: " + role)).all("perm")))
        .toList();
  }

  /** Returns whether the call would wait for another holder of its name, or for any. */
  private boolean wouldWait(Call call) {
    if (call.request() instanceof LockRequest lock) {
      return hasOtherHolder(lock.getName(), lock.getLease());
    } else if (call.request() instanceof CampaignRequest campaign) {
      return hasOtherHolder(campaign.getName(), campaign.getLease());
    }
    return call.is("Observe") && !hasOtherHolder(((LeaderRequest) call.request()).getName(), 0);
  }

  private boolean hasOtherHolder(ByteString name, long lease) {
    ByteString prefix = name.concat(ByteString.copyFromUtf8("/"));
    ByteString own = Keys.ofWaiter(name, lease);
    return keys.stream().anyMatch(key -> key.startsWith(prefix) && !key.equals(own));
  }

  /** Returns when a stream that does not end has sent what is due. */
  private Predicate<Outcome> enough(Call call) {
    if (!(call.request() instanceof WatchRequest first)) {
      return read -> call.is("Observe", "Snapshot", "LeaseKeepAlive") && !read.responses.isEmpty();
    }
    WatchCreateRequest watch = first.getCreateRequest();
    WatchRequest last = (WatchRequest) call.requests().get(call.requests().size() - 1);
    boolean isCanceled =
        (watch.getStartRevision() != 0 && watch.getStartRevision() < history.compacted())
            || last.getCancelRequest().getWatchId() == 1;
    int notices = last.hasProgressRequest() ? 2 : 1;
    long events = history.countEvents(watch);
    return read -> read.responses.stream().anyMatch(response -> response.has("canceled"))
        || (!isCanceled
            && read.responses.size() >= notices
            && read.all("events").size() >= events);
  }

  @Override
  public void close() {
    etcd.close();
    quorate.close();
  }
}
