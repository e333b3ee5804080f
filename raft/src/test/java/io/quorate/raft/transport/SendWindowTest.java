package io.quorate.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SendWindowTest {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<InvokeCallback> pending = new ArrayDeque<>();
  private final List<String> sent = new ArrayList<>();
  private final SendWindow window = new SendWindow(() -> 100, tasks::add);

  @Test
  void sendersAlternateWithinTheLimit() {
    new Backlog("a", 4, 60).resume();
    new Backlog("b", 2, 60).resume();
    new Backlog("c", 1, 60).resume();

    while (!pending.isEmpty()) {
      assertThat(pending).hasSizeLessThanOrEqualTo(2);
      respond(pending.remove());
    }

    assertThat(sent).containsExactly("a", "a", "a", "b", "c", "a", "b");
  }

  @Test
  void aRequestAboveTheLimitPassesAloneAndIsReleasedOnce() {
    new Backlog("a", 3, 1_000).resume();
    assertThat(sent).hasSize(1);

    InvokeCallback first = pending.remove();
    respond(first);
    respond(first);

    assertThat(sent).hasSize(2);
  }

  @Test
  void aSenderThatFailsDoesNotStopTheOthers() {
    window.await(() -> {
      throw new IllegalStateException("the log cannot be read");
    });
    new Backlog("a", 1, 10).resume();
    assertThat(sent).isEmpty();

    runTasks();

    assertThat(sent).containsExactly("a");
  }

  private void respond(InvokeCallback request) {
    request.complete("response", null);
    runTasks();
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /** Sends as many requests as the window admits, like a replicator. */
  private final class Backlog implements SendWindow.Sender {
    private final String name;
    private final int requestBytes;
    private int requests;

    Backlog(String name, int requests, int requestBytes) {
      this.name = name;
      this.requests = requests;
      this.requestBytes = requestBytes;
    }

    @Override
    public void resume() {
      for (; requests > 0; requests--) {
        if (!window.admits(this)) {
          window.await(this);
          return;
        }
        sent.add(name);
        pending.add(window.track(requestBytes, (response, failure) -> {}));
      }
    }
  }
}
