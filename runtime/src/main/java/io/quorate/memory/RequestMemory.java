package io.quorate.memory;

import io.quorate.admission.FairShare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accounts of one process, by kind, namespace and client. Each {@link Part} has a fixed share,
 * so no kind of request can block another, and a request that needs two kinds cannot deadlock with
 * itself. The kinds of {@link State} share one limit. Thread-safe.
 */
public final class RequestMemory {
  private static final Logger LOG = LoggerFactory.getLogger(RequestMemory.class);

  /** No setting admits a larger request. */
  public static final int MAX_REQUEST_BYTES = 16 << 20;

  /** With less memory, a request of etcd's maximum size would not fit into its pool. */
  public static final long LEAST_BYTES = 16 << 20;

  public static final Duration DEFAULT_MAX_WAIT = Duration.ofSeconds(5);

  /** The kinds of request memory. */
  public enum Part {
    /** Requests of etcd's API, from their arrival to their response. */
    CALLS("requests", 14),
    /**
     * Responses of etcd's API, from the first read until the last byte is written to the
     * connection.
     */
    RESPONSES("answers", 14),
    /** Responses to large ranges, which are built and sent in parts. */
    RANGES("large ranges", 40),
    /** Requests to the store's regions, from their arrival to their response. */
    REGION_REQUESTS("region requests", 14),
    /** Responses of the store's regions, until they are written to the connection. */
    REGION_RESPONSES("region answers", 10),
    /** Events that are queued for watchers. */
    WATCHES("watch events", 8);

    private final String label;
    private final int percent;

    Part(String label, int percent) {
      this.label = label;
      this.percent = percent;
    }

    /** Returns the name in metrics and error messages. */
    public String label() {
      return label;
    }
  }

  /**
   * What outlives a request, or belongs to its transport. It comes in addition to the memory for
   * requests.
   */
  public enum State {
    /** Watches of etcd's API, and callers that wait for its locks and elections. */
    ETCD_WATCHES("etcd watches"),
    /** Watches of the store's regions. */
    REGION_WATCHES("region watches"),
    /** Leases of all replicas, since any may become a leader. */
    LEASES("leases"),
    /** Locks of transactions on all replicas. */
    LOCKS("locks"),
    /** The objects of open gRPC calls on the client ports, without their messages. */
    OPEN_CALLS("open calls"),
    /** The objects of connections on the client ports. */
    CONNECTIONS("connections"),
    /**
     * Small responses of etcd's API that their connections have not written yet. They are in direct
     * buffers and need no reservation, since each open call has only one.
     */
    SMALL_RESPONSES("small responses"),
    /** Region replicas. The limit holds back only the splits that a tenant's requests cause. */
    REPLICAS("replicas"),
    /**
     * Events that connections of the SDK have not written yet. They are in direct buffers, so they
     * have a limit of their own.
     */
    WATCH_MESSAGES("watch messages"),
    /**
     * Large gRPC messages that go from their connection straight into direct buffers. A slow sender
     * can hold this memory.
     */
    ARRIVING_MESSAGES("arriving messages"),
    /**
     * Large gRPC messages that have arrived completely in the spool, and are read into direct
     * buffers.
     */
    SPOOLED_MESSAGES("spooled messages"),
    /** What gRPC holds in direct buffers for streams whose services have stopped reading. */
    UNREAD_REQUESTS("unread requests");

    private final String label;

    State(String label) {
      this.label = label;
    }

    /** Returns the name in metrics and error messages. */
    public String label() {
      return label;
    }
  }

  /**
   * What one namespace holds of one account.
   *
   * @param limit of the account, for all namespaces
   */
  public record Holding(int namespace, String account, long bytes, long limit) {}

  /** Null unless these are the shares of a namespace. */
  private final @Nullable RequestMemory ofProcess;

  private final long bytes;
  private final Duration timeout;
  private final Spool spool;
  private final MemoryPool state;
  private final MemoryPool watchRoutes;
  private final Map<MemoryPool, RefusalTracker> refusals = new HashMap<>();
  private final Map<Part, MemoryPool> pools = new EnumMap<>(Part.class);
  private final Map<State, MemoryPool> states = new EnumMap<>(State.class);
  private final Map<Integer, RequestMemory> shares = new ConcurrentHashMap<>();
  private final Map<Long, Client> clients = new ConcurrentHashMap<>();

  /** A client's share of the responses of regions, with the number of its streams. */
  private record Client(MemoryPool responses, int streams) {}

  /**
   * Divides a budget.
   *
   * @param bytes sum of all parts, at least {@link #LEAST_BYTES}
   * @param timeout how long a request may wait for memory before it is rejected
   */
  public RequestMemory(long bytes, Duration timeout) {
    this(bytes, timeout, Spool.temporary());
  }

  /**
   * Divides a budget.
   *
   * @param spool takes the responses that are too large for memory
   */
  public RequestMemory(long bytes, Duration timeout, Spool spool) {
    this(bytes, timeout, spool, Long.MAX_VALUE);
  }

  /**
   * @param queuedBytes lowers the limit of {@link Part#REGION_REQUESTS}; a single request may
   *     exceed it
   */
  public RequestMemory(long bytes, Duration timeout, Spool spool, long queuedBytes) {
    this(bytes, timeout, spool, queuedBytes, Runtime.getRuntime().maxMemory());
  }

  /** @param heap determines the memory for state */
  RequestMemory(long bytes, Duration timeout, Spool spool, long queuedBytes, long heap) {
    if (bytes < LEAST_BYTES) {
      throw new IllegalArgumentException(
          "the memory for requests must be at least " + LEAST_BYTES + " bytes, not " + bytes);
    }
    this.ofProcess = null;
    this.bytes = bytes;
    this.timeout = timeout;
    this.spool = spool;
    this.state =
        new MemoryPool("state", Math.max(LEAST_BYTES, MemoryBudget.stateBytes(heap)), timeout);
    this.watchRoutes = new MemoryPool("watch routes", state.limit() / 3, timeout);
    divideState(heap);
    for (Part part : Part.values()) {
      long share = bytes / 100 * part.percent;
      long limit = part == Part.REGION_REQUESTS ? Math.min(share, queuedBytes) : share;
      long largest = part == Part.REGION_RESPONSES ? bytes : share;
      pools.put(part, MemoryPool.overdrawing(part.label(), limit, largest, timeout));
    }
  }

  /**
   * No kind can exclude the others. Watches leave 1/32 to the leases, both leave 3/32 to calls and
   * connections, and all of them leave 1/16 to the locks.
   */
  private void divideState(long heap) {
    long eighth = state.limit() / 8;
    MemoryPool besideLocks = state.child("watches, leases and calls", state.limit() - eighth / 2);
    MemoryPool lasting =
        besideLocks.child("watches and leases", besideLocks.limit() - eighth / 4 * 3);
    MemoryPool watches = lasting.child("watches", lasting.limit() - eighth / 4);
    // A watch of etcd's API is confirmed first, and then needs half as much again for its region's
    // watch. Without that memory it would be cancelled.
    long etcdWatches = watches.limit() / 32 * 21;

    for (State kind : State.values()) {
      states.put(
          kind,
          switch (kind) {
            case ETCD_WATCHES -> watches.child(kind.label(), Math.min(bytes, etcdWatches));
            case REGION_WATCHES -> watches.child(kind.label(), bytes / 4 * 3);
            case LEASES -> lasting.child(kind.label(), 6 * eighth);
            case LOCKS -> state.child(kind.label(), 2 * MemoryBudget.lockBytes(heap));
            case OPEN_CALLS, CONNECTIONS -> besideLocks.child(kind.label(), 6 * eighth);
            case SMALL_RESPONSES -> new MemoryPool(kind.label(), state.limit(), timeout);
            case REPLICAS -> new MemoryPool(kind.label(), state.limit() / 3 * 2, timeout);
            case WATCH_MESSAGES -> new MemoryPool(kind.label(), bytes / 2, timeout);
            case ARRIVING_MESSAGES, SPOOLED_MESSAGES, UNREAD_REQUESTS ->
              new MemoryPool(kind.label(), bytes / 4, timeout);
          });
    }
  }

  private RequestMemory(RequestMemory whole) {
    this.ofProcess = whole;
    this.bytes = whole.bytes;
    this.timeout = whole.timeout;
    this.spool = whole.spool.share();
    this.state = whole.state;
    this.watchRoutes = whole.watchRoutes.lastingShare();
    whole.pools.forEach((part, pool) -> pools.put(part, pool.share()));
    whole.states.forEach((kind, pool) -> states.put(
        kind,
        switch (kind) {
          case WATCH_MESSAGES, ARRIVING_MESSAGES, SPOOLED_MESSAGES -> pool.share();
          case ETCD_WATCHES,
              REGION_WATCHES,
              LEASES,
              LOCKS,
              OPEN_CALLS,
              CONNECTIONS,
              SMALL_RESPONSES,
              UNREAD_REQUESTS,
              REPLICAS -> pool.lastingShare();
        }));
  }

  /**
   * Returns the memory that a namespace may use: its {@link FairShare} of each account and of the
   * spool, and all for {@code default}.
   */
  public RequestMemory of(int namespace) {
    if (ofProcess != null) {
      return ofProcess.of(namespace);
    }
    return namespace == 0 ? this : shares.computeIfAbsent(namespace, id -> new RequestMemory(this));
  }

  /** Returns whether these are the shares of a namespace other than {@code default}. */
  public boolean isOfTenant() {
    return ofProcess != null;
  }

  /**
   * Gives a client its own share of {@link Part#REGION_RESPONSES}, so that it cannot hold all of it
   * by not reading.
   */
  public void connect(long client) {
    clients.compute(
        client,
        (id, known) -> known == null
            ? new Client(pool(Part.REGION_RESPONSES).share(), 1)
            : new Client(known.responses(), known.streams() + 1));
  }

  /** Must be called once for each {@link #connect}. */
  public void disconnect(long client) {
    clients.computeIfPresent(
        client,
        (id, known) ->
            known.streams() == 1 ? null : new Client(known.responses(), known.streams() - 1));
  }

  /** Returns the pool for the responses of regions to a client. */
  public MemoryPool responsesOf(long client) {
    Client known = clients.get(client);
    return known == null ? pool(Part.REGION_RESPONSES) : known.responses();
  }

  /** Forgets the shares of dropped namespaces. Their requests still release what they hold. */
  public void forget(IntPredicate namespaces) {
    shares.keySet().removeIf(namespaces::test);
  }

  /** Creates pools from the default share of the heap, with a timeout of five seconds. */
  public static RequestMemory ofHeap() {
    return new RequestMemory(defaultBytes(), DEFAULT_MAX_WAIT);
  }

  /**
   * Returns the share of this JVM's heap that {@link MemoryBudget#requestBytes} assigns to
   * requests.
   */
  public static long defaultBytes() {
    return Math.max(LEAST_BYTES, MemoryBudget.requestBytes(Runtime.getRuntime().maxMemory()));
  }

  /** Returns the sum of all parts. */
  public long bytes() {
    return bytes;
  }

  /** Returns the size of the largest request that fits into its pools beside some small ones. */
  public int maxRequestBytes() {
    return (int) Math.min(MAX_REQUEST_BYTES, bytes / 8);
  }

  /** Returns how long a request may wait for memory. */
  public Duration maxWait() {
    return timeout;
  }

  /** Returns the temporary files for responses that are too large for memory. */
  public Spool spool() {
    return spool;
  }

  public MemoryPool pool(State kind) {
    return Objects.requireNonNull(states.get(kind));
  }

  /** Returns the account that watches, leases and locks share. */
  public MemoryPool state() {
    return state;
  }

  /** Returns the account for what a gateway keeps for each further region of a watch. */
  public MemoryPool watchRoutes() {
    return watchRoutes;
  }

  /**
   * Returns the names of the accounts that keep refusing, and logs when that begins and ends. Must
   * be called at least once a second.
   */
  public synchronized List<String> checkRefusals(long nowNanos) {
    List<String> refusing = new ArrayList<>();
    for (MemoryPool pool : pools()) {
      RefusalTracker tracker = refusals.computeIfAbsent(pool, any -> new RefusalTracker());
      boolean before = tracker.keepsRefusing();
      tracker.record(pool.refusals(), nowNanos);
      if (tracker.keepsRefusing()) {
        refusing.add(pool.name());
        if (!before) {
          LOG.warn(
              "account=\"{}\" keeps refusing memory, used={} limit={}; reduce the load or raise --memory",
              pool.name(),
              pool.used(),
              pool.limit());
        }
      } else if (before) {
        LOG.info("account=\"{}\" no longer keeps refusing memory", pool.name());
      }
    }
    return refusing;
  }

  /** Returns what the namespaces hold now, the largest first. */
  public List<Holding> holdings() {
    List<MemoryPool> accounts = pools();
    long[] ofDefault = accounts.stream().mapToLong(MemoryPool::used).toArray();
    List<Holding> all = new ArrayList<>();
    shares.forEach((namespace, share) -> {
      List<MemoryPool> own = share.pools();
      for (int i = 0; i < own.size(); i++) {
        long used = own.get(i).used();
        ofDefault[i] -= used;
        addHolding(all, namespace, accounts.get(i), used);
      }
    });
    for (int i = 0; i < accounts.size(); i++) {
      addHolding(all, 0, accounts.get(i), ofDefault[i]);
    }
    all.sort(Comparator.comparingLong(Holding::bytes).reversed());
    return all;
  }

  private static void addHolding(List<Holding> all, int namespace, MemoryPool account, long used) {
    if (used > 0) {
      all.add(new Holding(namespace, account.name(), used, account.limit()));
    }
  }

  /** Returns all accounts. */
  public List<MemoryPool> pools() {
    return Stream.of(pools.values(), states.values(), List.of(watchRoutes))
        .flatMap(Collection::stream)
        .toList();
  }

  public MemoryPool pool(Part part) {
    MemoryPool pool = pools.get(part);
    if (pool == null) {
      throw new IllegalStateException("no pool for " + part);
    }
    return pool;
  }
}
