package io.quorate.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.ReadOnlyService;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.FSMCallerImpl;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.SignalHelper;
import com.alipay.sofa.jraft.util.ThreadId;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Accesses private members of jraft that have no accessor. No other class does this. All members
 * are resolved when this class is initialized, so a host does not start with a jraft version that
 * lacks one. Thread-safe.
 */
public final class JraftFields {
  /** Type of the events of the log stage. */
  public static final Class<?> LOG_EVENT =
      type(LogManagerImpl.class.getName() + "$StableClosureEvent");

  /** Type of the events of the apply stage. */
  public static final Class<?> APPLY_EVENT = type(FSMCallerImpl.class.getName() + "$ApplyTask");

  private static final Field LOG_EVENT_DONE =
      field(LOG_EVENT, "done", LogManager.StableClosure.class);
  private static final Field APPLY_EVENT_INDEX = field(APPLY_EVENT, "committedIndex", long.class);
  private static final Field BALLOT_BOX = field(NodeImpl.class, "ballotBox", BallotBox.class);
  private static final Field LOG_MANAGER = field(NodeImpl.class, "logManager", LogManager.class);
  private static final Field FSM_CALLER = field(NodeImpl.class, "fsmCaller", FSMCaller.class);
  private static final Field REPLICATORS =
      field(NodeImpl.class, "replicatorGroup", ReplicatorGroup.class);
  private static final Field READ_SERVICE =
      field(NodeImpl.class, "readOnlyService", ReadOnlyService.class);
  private static final Field CONFIGURATION =
      field(NodeImpl.class, "conf", ConfigurationEntry.class);
  private static final Field ELECTION_TIMER =
      field(NodeImpl.class, "electionTimer", RepeatedTimer.class);
  private static final Field LEADER_CONTACT =
      field(NodeImpl.class, "lastLeaderTimestamp", long.class);
  private static final Field READ_SCANNER =
      field(ReadOnlyServiceImpl.class, "scheduledExecutorService", ScheduledExecutorService.class);
  private static final Field REPLICATOR_OPTIONS =
      field(ReplicatorGroupImpl.class, "commonOptions", ReplicatorOptions.class);
  private static final Field HAS_SUCCEEDED = field(Replicator.class, "hasSucceeded", boolean.class);
  private static final Field REPLICATOR_LOCK = field(ThreadId.class, "lock", ReentrantLock.class);
  private static final Field SIGNAL_ACCESSOR =
      field(SignalHelper.class, "SIGNAL_ACCESSOR", Object.class);
  private static final Method REGISTER_CHANGE = method(
      NodeImpl.class,
      "unsafeRegisterConfChange",
      Configuration.class,
      Configuration.class,
      Closure.class);
  private static final List<Field> POOLS = List.of(
      field(RpcUtils.class, "RPC_CLOSURE_EXECUTOR", ThreadPoolExecutor.class),
      field(Utils.class, "CLOSURE_EXECUTOR", ThreadPoolExecutor.class),
      field(
          type(ThreadPoolsFactory.class.getName() + "$GlobalThreadPoolHolder"),
          "INSTANCE",
          ThreadPoolExecutor.class),
      field(
          type(ThreadPoolsFactory.class.getName() + "$InternalClosureExecutorHolder"),
          "INSTANCE",
          ThreadPoolExecutor.class));

  private JraftFields() {}

  /** Returns the entries that an event of the log stage appends; none for all other events. */
  public static List<LogEntry> appendedEntries(Object event) {
    return get(LOG_EVENT_DONE, event) instanceof LogManager.StableClosure done
            && done.getEntries() != null
        ? done.getEntries()
        : List.of();
  }

  /** Returns the index that an event of the apply stage commits; 0 for all other events. */
  public static long committedIndex(Object event) {
    return (Long) get(APPLY_EVENT_INDEX, event);
  }

  /** Parts of a node. They are valid after its init. */
  public record Parts(
      BallotBox ballots, LogManager log, FSMCaller caller, ReplicatorGroup replicators) {}

  public static Parts parts(NodeImpl node) {
    return new Parts((BallotBox) get(BALLOT_BOX, node), log(node), caller(node), (ReplicatorGroup)
        get(REPLICATORS, node));
  }

  public static FSMCaller caller(NodeImpl node) {
    return (FSMCaller) get(FSM_CALLER, node);
  }

  public static LogManager log(NodeImpl node) {
    return (LogManager) get(LOG_MANAGER, node);
  }

  /** Replaces the log of a node that is starting. Parts that exist already keep the original. */
  public static void setLog(NodeImpl node, LogManager log) {
    set(LOG_MANAGER, node, log);
  }

  /**
   * The thread of jraft's read service, one for each group. The service is replaced by
   * {@code ReadIndexService}, so the thread is unnecessary.
   */
  public static ScheduledExecutorService readScanner(NodeImpl node) {
    return (ScheduledExecutorService) get(READ_SCANNER, get(READ_SERVICE, node));
  }

  /** The node's current membership. Change it only under the node's lock. */
  public static ConfigurationEntry configuration(NodeImpl node) {
    return (ConfigurationEntry) get(CONFIGURATION, node);
  }

  public static RepeatedTimer electionTimer(NodeImpl node) {
    return (RepeatedTimer) get(ELECTION_TIMER, node);
  }

  /**
   * Returns whether a successful response has confirmed the replicator's next index. Read without
   * its lock, so the value may be outdated.
   */
  public static boolean hasSucceeded(ThreadId replicator) {
    return (Boolean) get(HAS_SUCCEEDED, replicator.getData());
  }

  /**
   * Sets the time of the last contact with the leader, or of a leader with its majority, in jraft's
   * monotonic milliseconds.
   */
  public static void setLeaderContact(NodeImpl node, long millis) {
    set(LEADER_CONTACT, node, millis);
  }

  /** Returns the time that {@link #setLeaderContact} and the leader's messages set. */
  public static long leaderContact(NodeImpl node) {
    return (Long) get(LEADER_CONTACT, node);
  }

  /** The options that jraft copies for each new replicator. */
  public static ReplicatorOptions replicatorOptions(ReplicatorGroup replicators) {
    return (ReplicatorOptions) get(REPLICATOR_OPTIONS, replicators);
  }

  /** Replaces the options of future replicators; under the node's lock. */
  public static void setReplicatorOptions(ReplicatorGroup replicators, ReplicatorOptions options) {
    set(REPLICATOR_OPTIONS, replicators, options);
  }

  public static ReentrantLock lock(ThreadId replicator) {
    return (ReentrantLock) get(REPLICATOR_LOCK, replicator);
  }

  /** Begins a change of members as the node's public methods do; under the node's lock. */
  public static void registerChange(
      NodeImpl node, Configuration before, Configuration next, Closure done) {
    try {
      REGISTER_CHANGE.invoke(node, before, next, done);

    } catch (InvocationTargetException e) {
      throw new IllegalStateException("membership change failed: " + e.getCause(), e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(REGISTER_CHANGE + " is not accessible", e);
    }
  }

  /** Returns jraft's process-wide thread pools. */
  static List<ThreadPoolExecutor> pools() {
    return POOLS.stream()
        .map(pool -> (ThreadPoolExecutor) get(pool, pool.getDeclaringClass()))
        .toList();
  }

  /**
   * Makes jraft assume that the JVM has no signals. The field is static and final, so only
   * {@code Unsafe} can clear it.
   */
  static void disableSignals() throws ReflectiveOperationException {
    if (!SignalHelper.supportSignal()) {
      return;
    }
    Class<?> type = Class.forName("sun.misc.Unsafe");
    Object unsafe = get(field(type, "theUnsafe", type), type);
    Object base = method(type, "staticFieldBase", Field.class).invoke(unsafe, SIGNAL_ACCESSOR);
    Object offset = method(type, "staticFieldOffset", Field.class).invoke(unsafe, SIGNAL_ACCESSOR);
    method(type, "putObjectVolatile", Object.class, long.class, Object.class)
        .invoke(unsafe, base, offset, null);
  }

  private static Class<?> type(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("this jraft version has no " + name, e);
    }
  }

  static Field field(Class<?> owner, String name, Class<?> type) {
    String missing =
        "this jraft version has no " + type.getSimpleName() + " " + owner.getName() + "." + name;
    try {
      Field field = owner.getDeclaredField(name);
      if (!type.isAssignableFrom(field.getType())) {
        throw new IllegalStateException(missing);
      }
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException(missing, e);
    }
  }

  private static Method method(Class<?> owner, String name, Class<?>... parameters) {
    try {
      Method method = owner.getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(
          "this jraft version has no " + owner.getName() + "." + name, e);
    }
  }

  private static void set(Field field, Object instance, Object value) {
    try {
      field.set(instance, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " is not accessible", e);
    }
  }

  private static Object get(Field field, Object instance) {
    try {
      return field.get(instance);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " is not accessible", e);
    }
  }
}
