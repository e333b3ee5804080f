package io.quorate.raft.mailbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LocalRunQueueTest {
  private static final long TIMEOUT_SECONDS = 60;

  private final MailboxPool first = new MailboxPool("first-", 2);
  private final MailboxPool second = new MailboxPool("second-", 2);
  private final List<String> seen = Collections.synchronizedList(new ArrayList<>());
  private final CountDownLatch done = new CountDownLatch(1);

  @AfterEach
  void threadsEnd() throws InterruptedException {
    assertThat(first.close(Duration.ofSeconds(TIMEOUT_SECONDS))).isTrue();
    assertThat(second.close(Duration.ofSeconds(TIMEOUT_SECONDS))).isTrue();
  }

  private static Mailbox<String> mailbox(MailboxPool pool, Consumer<String> handler) {
    return mailbox(pool, handler, BlockingMode.MAY_BLOCK);
  }

  private static Mailbox<String> mailbox(
      MailboxPool pool, Consumer<String> handler, BlockingMode blockingMode) {
    return new Mailbox<>(
        64,
        pool,
        (event, sequence, endOfBatch) -> handler.accept(event),
        (failure, sequence, event) -> {
          throw new AssertionError(failure);
        },
        blockingMode);
  }

  /** Returns a mailbox that may block. Its event ends the test. */
  private Mailbox<String> lastMailbox() {
    return mailbox(second, event -> {
      record(event);
      done.countDown();
    });
  }

  private void record(String what) {
    seen.add(what + " on " + Thread.currentThread().getName().replaceAll("-.*", ""));
  }

  private static boolean await(CountDownLatch latch) {
    try {
      return latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private Mailbox<String> nonBlocking(Consumer<String> handler) {
    return mailbox(first, handler, BlockingMode.NON_BLOCKING);
  }

  @Test
  void allGroupsPassAStageBeforeTheNextAndShareOneFlush() {
    Runnable flush = () -> seen.add("flush");
    LocalRunQueue.handle(
        () -> {
          for (String group : List.of("a", "b")) {
            Mailbox<String> send = nonBlocking(event -> {
              seen.add("send " + event);
              BatchEnd.run(flush);
            });
            nonBlocking(event -> {
                  seen.add("admit " + event);
                  send.put(event);
                })
                .put(group);
          }
        },
        () -> 0,
        1);
    assertThat(seen).containsExactly("admit a", "admit b", "send a", "send b", "flush");
  }

  @Test
  void aMailboxThatIsWokenAtTheEndOfTheBatchRuns() {
    LocalRunQueue.handle(() -> BatchEnd.run(() -> nonBlocking(seen::add).put("late")), () -> 0, 1);
    assertThat(seen).containsExactly("late");
  }

  @Test
  void aFailedArrivalLeavesNoMailboxBehind() {
    Runnable arrival = () -> {
      nonBlocking(seen::add).put("before");
      throw new IllegalStateException("expected by the test");
    };
    assertThatThrownBy(() -> LocalRunQueue.handle(arrival, () -> 0, 1))
        .hasMessage("expected by the test");
    assertThat(seen).containsExactly("before");
  }

  @Test
  void aBlockingEventMovesItsBatchToThePoolInOrder() {
    Mailbox<String> region = nonBlocking(this::record);
    LocalRunQueue.handle(
        () -> {
          region.put("a");
          region.putBlocking("b");
          region.put("c");
        },
        () -> 0,
        1);
    region.close();
    assertThat(seen).containsExactly("a on first", "b on first", "c on first");
  }

  @Test
  void mailboxWokenByABatchStartsAfterAllItsEvents() {
    List<Integer> waiting = new ArrayList<>();
    CountDownLatch all = new CountDownLatch(3);
    Mailbox<String> region = mailbox(
        second,
        event -> {
          record(event);
          all.countDown();
        },
        BlockingMode.NON_BLOCKING);
    LocalRunQueue.together(() -> {
      for (String event : List.of("a", "b", "c")) {
        region.put(event);
        waiting.add(64 - region.remaining());
      }
    });
    assertThat(await(all)).isTrue();
    assertThat(waiting).as("none was begun with before").containsExactly(1, 2, 3);
    assertThat(seen).containsExactly("a on second", "b on second", "c on second");
  }

  @Test
  void loopRunsABatchInlineAndDefersBlockingTasks() {
    Thread loop = Thread.currentThread();
    Mailbox<String> slow = lastMailbox();
    Mailbox<String> region = mailbox(
        first,
        event -> {
          assertThat(Thread.currentThread()).isSameAs(loop);
          seen.add(event);
          if (event.equals("b")) {
            slow.put("slow");
          }
        },
        BlockingMode.NON_BLOCKING);
    LocalRunQueue.handle(
        () -> {
          region.put("a");
          region.put("b");
          seen.add("all in");
        },
        () -> 0,
        1);
    assertThat(await(done)).isTrue();
    assertThat(seen).containsExactly("all in", "a", "b", "slow on second");
  }

  @Test
  void nothingFollowsAMailboxThatHasMoreToDo() {
    CountDownLatch other = new CountDownLatch(1);
    CompletableFuture<Boolean> inTime = new CompletableFuture<>();
    Mailbox<String> next = mailbox(second, event -> {
      record(event);
      other.countDown();
    });
    List<Mailbox<String>> self = new ArrayList<>();
    self.add(mailbox(first, event -> {
      if (event.equals("begin")) {
        next.put("next");
        self.get(0).put("busy");
      } else {
        inTime.complete(await(other));
      }
    }));
    self.get(0).put("begin");
    assertThat(inTime.join()).as("the other mailbox ran meanwhile").isTrue();
    assertThat(seen).containsExactly("next on second");
  }

  @Test
  void nothingFollowsTheEventsBeforeTheLast() {
    CountDownLatch full = new CountDownLatch(1);
    CountDownLatch other = new CountDownLatch(1);
    CompletableFuture<Boolean> inTime = new CompletableFuture<>();
    Mailbox<String> next = mailbox(second, event -> other.countDown());
    Mailbox<String> busy = mailbox(first, event -> {
      switch (event) {
        case "wait" -> await(full);
        case "publish" -> next.put("next");
        default -> inTime.complete(await(other));
      }
    });
    busy.put("wait");
    busy.put("publish");
    busy.put("look");
    full.countDown();
    assertThat(inTime.join()).as("the other mailbox ran meanwhile").isTrue();
  }

  @Test
  void threadAwaitingAMailboxDoesNotDeadlockOnItself() {
    Mailbox<String> next = nonBlocking(this::record);
    nonBlocking(event -> {
          next.put("next");
          next.close();
          record(event);
          done.countDown();
        })
        .put("closed");
    assertThat(await(done)).isTrue();
    assertThat(seen).containsExactly("next on first", "closed on first");
  }

  @Test
  void tasksRunInlineOnlyIfTheirMailboxAllowsIt() {
    CompletableFuture<Boolean> notTaken = new CompletableFuture<>();
    mailbox(first, event -> notTaken.complete(LocalRunQueue.takesCallback(() -> {}, second)))
        .put("not");
    assertThat(notTaken.join()).isFalse();
    assertThat(LocalRunQueue.takesCallback(() -> {}, second))
        .as("outside of any mailbox")
        .isFalse();
    mailbox(
            first,
            event -> {
              Runnable task = () -> {
                record("task");
                done.countDown();
              };
              record(event + " " + LocalRunQueue.takesCallback(task, first));
            },
            BlockingMode.NON_BLOCKING_WITH_TASKS)
        .put("taken");
    assertThat(await(done)).isTrue();
    assertThat(seen).containsExactly("taken true on first", "task on first");
  }

  @Test
  void aTaskThatFailsDoesNotKeepTheOthersFromRunning() {
    mailbox(
            first,
            event -> {
              assertThat(LocalRunQueue.takesCallback(
                      () -> {
                        throw new IllegalStateException("expected by the test");
                      },
                      second))
                  .isTrue();
              assertThat(LocalRunQueue.takesCallback(done::countDown, second)).isTrue();
            },
            BlockingMode.NON_BLOCKING_WITH_TASKS)
        .put("begin");
    assertThat(await(done)).isTrue();
  }

  @Test
  void loopRunsNonBlockingTasksInlineAndDefersTheRest() {
    Thread loop = Thread.currentThread();
    Mailbox<String> slow = lastMailbox();
    Mailbox<String> nonBlocking = mailbox(
        first,
        event -> {
          assertThat(Thread.currentThread()).isSameAs(loop);
          slow.put("slow");
          seen.add(event);
        },
        BlockingMode.NON_BLOCKING);
    LocalRunQueue.handle(
        () -> {
          nonBlocking.put("brisk");
          seen.add("arrival");
        },
        () -> 0,
        1);
    assertThat(await(done)).isTrue();
    assertThat(seen).containsExactlyInAnyOrder("arrival", "brisk", "slow on second");
    assertThat(seen.indexOf("arrival")).isLessThan(seen.indexOf("brisk"));
  }

  @Test
  void aLoopGivesAwayAMailboxThatIsBusy() {
    Thread loop = Thread.currentThread();
    int budget = 8;
    AtomicLong clock = new AtomicLong();
    List<Mailbox<Integer>> self = new ArrayList<>();
    self.add(new Mailbox<>(
        64,
        first,
        (event, sequence, endOfBatch) -> {
          clock.incrementAndGet();
          if (event < 2 * budget) {
            assertThat(Thread.currentThread() == loop).isEqualTo(event < budget);
            self.get(0).put(event + 1);
          } else {
            done.countDown();
          }
        },
        (failure, sequence, event) -> {
          seen.add(String.valueOf(failure));
          done.countDown();
        },
        BlockingMode.NON_BLOCKING));
    LocalRunQueue.handle(() -> self.get(0).put(0), clock::get, budget);
    assertThat(await(done)).isTrue();
    assertThat(seen).isEmpty();
  }
}
