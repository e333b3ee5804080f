package io.quorate.raft.host;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.FSMCallerImpl;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.ThreadId;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Accesses private members of jraft that have no accessor. No other class does this. If a jraft version lacks one of
 * them, a test of this class fails with its name, and a host does not start.
 */
final class JraftFields {
  /** Type of the events of the log stage. */
  static final Class<?> LOG_EVENT = type(LogManagerImpl.class.getName() + "$StableClosureEvent");

  /** Type of the events of the apply stage. */
  static final Class<?> APPLY_EVENT = type(FSMCallerImpl.class.getName() + "$ApplyTask");

  private static final Field LOG_EVENT_DONE = field(LOG_EVENT, "done");
  private static final Field APPLY_EVENT_INDEX = field(APPLY_EVENT, "committedIndex");

  private JraftFields() {}

  /** Returns the entries that an event of the log stage appends; none for all other events. */
  static List<LogEntry> appendedEntries(Object event) {
    return get(LOG_EVENT_DONE, event) instanceof LogManager.StableClosure done
            && done.getEntries() != null
        ? done.getEntries()
        : List.of();
  }

  /** Returns the index that an event of the apply stage commits; 0 for all other events. */
  static long committedIndex(Object event) {
    return (Long) get(APPLY_EVENT_INDEX, event);
  }

  /** Parts of a node. They are valid after its init. */
  record Parts(BallotBox ballots, LogManager log, FSMCaller caller, ReplicatorGroup replicators) {}

  static Parts parts(NodeImpl node) {
    return new Parts(
        read(NodeImpl.class, node, "ballotBox", BallotBox.class),
        log(node),
        caller(node),
        read(NodeImpl.class, node, "replicatorGroup", ReplicatorGroup.class));
  }

  static FSMCaller caller(NodeImpl node) {
    return read(NodeImpl.class, node, "fsmCaller", FSMCaller.class);
  }

  static LogManager log(NodeImpl node) {
    return read(NodeImpl.class, node, "logManager", LogManager.class);
  }

  /**
   * The thread of jraft's read service, one for each group. The service is replaced by {@link ReadIndexService}, so the
   * thread is unnecessary.
   */
  static ScheduledExecutorService readScanner(NodeImpl node) {
    Object service = read(NodeImpl.class, node, "readOnlyService", Object.class);
    return read(
        service.getClass(), service, "scheduledExecutorService", ScheduledExecutorService.class);
  }

  /** The node's current membership. Change it only under the node's lock. */
  static ConfigurationEntry configuration(NodeImpl node) {
    return read(NodeImpl.class, node, "conf", ConfigurationEntry.class);
  }

  static RepeatedTimer electionTimer(NodeImpl node) {
    return read(NodeImpl.class, node, "electionTimer", RepeatedTimer.class);
  }

  /**
   * Returns whether a successful response has confirmed the replicator's next index. Read without its lock, so the
   * value may be outdated.
   */
  static boolean hasSucceeded(ThreadId replicator) {
    return read(Replicator.class, replicator.getData(), "hasSucceeded", Boolean.class);
  }

  static ReentrantLock lock(ThreadId replicator) {
    return read(ThreadId.class, replicator, "lock", ReentrantLock.class);
  }

  /** Begins a change of members as the node's public methods do; under the node's lock. */
  static void registerChange(
      NodeImpl node, Configuration before, Configuration next, Closure done) {
    try {
      Method register = NodeImpl.class.getDeclaredMethod(
          "unsafeRegisterConfChange", Configuration.class, Configuration.class, Closure.class);
      register.setAccessible(true);
      register.invoke(node, before, next, done);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException("membership change failed: " + e.getCause(), e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "this jraft version has no NodeImpl.unsafeRegisterConfChange", e);
    }
  }

  static ThreadPoolExecutor pool(Class<?> owner, String field) {
    return read(owner, owner, field, ThreadPoolExecutor.class);
  }

  static ThreadPoolExecutor pool(String owner, String field) {
    return pool(type(owner), field);
  }

  private static Class<?> type(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("this jraft version has no " + name, e);
    }
  }

  private static <T> T read(Class<?> owner, Object instance, String name, Class<T> type) {
    return type.cast(get(field(owner, name), instance));
  }

  private static Field field(Class<?> owner, String name) {
    try {
      Field field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException(
          "this jraft version has no " + owner.getName() + "." + name, e);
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
