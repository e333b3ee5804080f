package io.quorate.admission;

import io.quorate.api.Internal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests may be in progress, by self-clocked fair queuing over their bytes. Each
 * tenant's requests keep their order. The time is an argument. Not thread-safe.
 *
 * <p>The stages behind this queue serve in the order of arrival. So a request waits there for all
 * work in progress, and the windows keep that work small. A request that is in progress for a whole
 * tick stops counting: it probably waits for an election or a lock, and must not hold up requests
 * for other regions.
 *
 * @hidden
 */
@Internal
public final class FairQueue {
  public static final long TICK_NANOS = 100_000_000;

  /** A tenant without requests is forgotten after one to two such periods. */
  private static final int TICKS_PER_PERIOD = 10;

  /**
   * Limits of the cost in progress. The last admitted request may exceed them.
   *
   * @param total for all tenants together
   * @param shared for each tenant while there are others, at most; see {@link SharedWindow}
   */
  public record Windows(long total, long shared) {
    public static final Windows DEFAULT = new Windows(4 << 20, 256 << 10);
  }

  /**
   * What one tenant takes.
   *
   * @param bytesPerSecond cost of its requests and responses in the last full second
   * @param waiting its requests that wait now
   */
  public record Usage(String tenant, long bytesPerSecond, int waiting) {}

  /** Cost in progress that was admitted in the current and in the previous tick. */
  private static final class Load {
    long current;
    long previous;

    long sum() {
      return current + previous;
    }

    void advance(long ticks) {
      previous = ticks == 1 ? current : 0;
      current = 0;
    }

    void release(long cost, long ageInTicks) {
      if (ageInTicks == 0) {
        current -= cost;
      } else if (ageInTicks == 1) {
        previous -= cost;
      }
    }
  }

  /** The requests of one tenant. */
  static final class Flow {
    private final String tenant;
    private final LinkedHashSet<Ticket> waiting = new LinkedHashSet<>();
    private final Load load = new Load();

    /**
     * Virtual time at which the first waiting request ends. Constant while the flow is eligible.
     */
    private long finish;

    private SharedWindow.Served served = new SharedWindow.Served();
    private boolean eligible;
    private long lastCost;
    private long cost;
    private long costOfLastPeriod;

    /** Moving average of the responses, with which each request is charged in advance. */
    private long responseBytes;

    Flow(String tenant) {
      this.tenant = tenant;
    }

    private Usage usage() {
      return new Usage(tenant, costOfLastPeriod, waiting.size());
    }
  }

  private final Windows windows;
  private final SharedWindow shared;
  private final long origin;
  private final Map<String, Flow> flows = new HashMap<>();

  /** Flows with waiting requests and room in their window. */
  private final TreeSet<Flow> eligible = new TreeSet<>(
      Comparator.<Flow>comparingLong(flow -> flow.finish).thenComparing(flow -> flow.tenant));

  private final Load load = new Load();
  private long virtualTime;
  private long tick;
  private int waiting;

  FairQueue(Windows windows, long now) {
    this.windows = windows;
    this.shared = new SharedWindow(windows.shared());
    this.origin = now;
  }

  /** Admits a request if there is room and no request has precedence. */
  boolean tryAdmit(Ticket ticket, long now) {
    Flow flow = flowOf(ticket, now);
    if (!flow.waiting.isEmpty()
        || !eligible.isEmpty()
        || !hasCapacity(flow)
        || load.sum() >= windows.total()) {
      return false;
    }
    admit(ticket, flow, now);
    return true;
  }

  /** Adds a request that does not pass this queue to the usage of its tenant. */
  void count(Ticket ticket, long now) {
    flowOf(ticket, now).cost += ticket.cost;
  }

  void add(Ticket ticket, long now) {
    Flow flow = flowOf(ticket, now);
    ticket.state = Ticket.State.WAITING;
    flow.waiting.add(ticket);
    waiting++;
    offer(flow);
  }

  /** Admits and returns the next waiting request; null if none may start now. */
  @Nullable
  Ticket poll(long now) {
    advance(now);
    while (load.sum() < windows.total() && !eligible.isEmpty()) {
      Flow flow = eligible.first();
      eligible.remove(flow);
      flow.eligible = false;
      if (!flow.waiting.isEmpty() && hasCapacity(flow)) {
        Ticket next = flow.waiting.iterator().next();
        flow.waiting.remove(next);
        waiting--;
        virtualTime = flow.finish;
        admit(next, flow, now);
        offer(flow);
        return next;
      }
    }
    return null;
  }

  void remove(Ticket ticket, long responseBytes, long now) {
    Flow flow = ticket.flow;
    if (flow != null && ticket.state == Ticket.State.WAITING) {
      flow.waiting.remove(ticket);
      waiting--;
    } else if (flow != null && ticket.state == Ticket.State.ADMITTED) {
      load.release(ticket.cost, tick - ticket.admittedInTick);
      flow.load.release(ticket.cost, tick - ticket.admittedInTick);
      flow.served.add(ticket.cost, now - ticket.admittedAt);
      flow.cost += responseBytes;
      flow.responseBytes += (responseBytes - flow.responseBytes) / 8;
      offer(flow);
    }
    ticket.state = Ticket.State.ENDED;
  }

  private Flow flowOf(Ticket ticket, long now) {
    advance(now);
    Flow flow = flows.computeIfAbsent(ticket.tenant, Flow::new);
    ticket.flow = flow;
    return flow;
  }

  private boolean hasCapacity(Flow flow) {
    return flows.size() == 1 || flow.load.sum() < shared.size(flow.lastCost);
  }

  private void admit(Ticket ticket, Flow flow, long now) {
    ticket.admittedAt = now;
    ticket.state = Ticket.State.ADMITTED;
    ticket.admittedInTick = tick;
    flow.cost += ticket.cost;
    ticket.cost += flow.responseBytes;
    flow.lastCost = ticket.cost;
    load.current += ticket.cost;
    flow.load.current += ticket.cost;
  }

  private void offer(Flow flow) {
    if (!flow.eligible && !flow.waiting.isEmpty() && hasCapacity(flow)) {
      flow.finish = virtualTime + flow.waiting.iterator().next().cost + flow.responseBytes;
      flow.eligible = true;
      eligible.add(flow);
    }
  }

  private void advance(long now) {
    long ticks = (now - origin) / TICK_NANOS - tick;
    if (ticks <= 0) {
      return;
    }
    long periods = (tick + ticks) / TICKS_PER_PERIOD - tick / TICKS_PER_PERIOD;
    tick += ticks;
    load.advance(ticks);
    shared.advance(flows.values().stream().map(flow -> flow.served).toList(), ticks);
    for (Flow flow : flows.values()) {
      flow.served = new SharedWindow.Served();
      flow.load.advance(ticks);
      if (periods > 0) {
        flow.costOfLastPeriod = periods == 1 ? flow.cost : 0;
        flow.cost = 0;
      }
    }
    if (periods > 0) {
      flows
          .values()
          .removeIf(flow -> flow.costOfLastPeriod == 0 && flow.waiting.isEmpty() && !flow.eligible);
    }
    flows.values().forEach(this::offer);
  }

  boolean hasWaiting(String tenant) {
    Flow flow = flows.get(tenant);
    return flow != null && !flow.waiting.isEmpty();
  }

  int waiting() {
    return waiting;
  }

  Usage usage(String tenant, long now) {
    advance(now);
    Flow flow = flows.get(tenant);
    return flow == null ? new Usage(tenant, 0, 0) : flow.usage();
  }

  List<Usage> top(int limit, long now) {
    advance(now);
    return flows.values().stream()
        .map(Flow::usage)
        .sorted(Comparator.comparingLong(Usage::bytesPerSecond).reversed())
        .limit(limit)
        .toList();
  }
}
