package io.quorate.client.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.txn.CommitEvent.CommitRefused;
import io.quorate.client.txn.CommitEvent.Committed;
import io.quorate.client.txn.CommitEvent.Conflicted;
import io.quorate.client.txn.CommitEvent.Moved;
import io.quorate.client.txn.CommitEvent.Prewritten;
import io.quorate.client.txn.CommitEvent.Pushed;
import io.quorate.client.txn.CommitEvent.RevisionAssigned;
import io.quorate.client.txn.CommitEvent.RolledBack;
import io.quorate.client.txn.CommitEvent.Silent;
import io.quorate.client.txn.CommitEvent.TimeUp;
import io.quorate.client.txn.CommitEvent.Unstamped;
import io.quorate.client.txn.CommitStep.Decide;
import io.quorate.client.txn.CommitStep.Done;
import io.quorate.client.txn.CommitStep.Unknown;
import io.quorate.client.txn.CommitStep.Verdict;
import io.quorate.model.Bytes;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Goal: a transaction is decided at most once, with the same result for all of its parts. It is
 * never committed after it was reported as aborted. Method: one coordinator works with keys that
 * follow the rules of a region in a naive way. Requests and responses are lost, repeated, delayed
 * and reordered. Readers push the commit revision, other clients roll back undecided transactions,
 * and parts are split. The test checks the state of the keys, not the messages.
 */
class CoordinatorProperties {
  private static final int STEPS = 400;

  @Seeds(2000)
  void decidedOnceAndAlikeEverywhere(long seed) {
    new World(new Random(seed)).play();
  }

  private enum Outcome {
    NONE,
    LOCKED,
    COMMITTED,
    ROLLED_BACK
  }

  /** Keys of one transaction, each in its own region, and the messages in transit. */
  private static final class World {
    private final Random random;
    private final List<Bytes> keys = new ArrayList<>();
    private final Map<Bytes, Outcome> decisions = new HashMap<>();
    private final List<Runnable> onTheWay = new ArrayList<>();
    private final Coordinator coordinator;
    private long oracle = 10;
    private long minCommit;
    private long committedAt;
    private boolean forgotten;
    private int cuts;
    private @Nullable Verdict verdict;

    World(Random random) {
      this.random = random;
      int count = 2 + random.nextInt(4);
      for (int i = 0; i < count; i++) {
        keys.add(Bytes.utf8("k" + i));
        decisions.put(keys.get(i), Outcome.NONE);
      }
      this.coordinator = new Coordinator(
          new TransactionId(Bytes.fromHex("00".repeat(16)), 5, keys.get(0)), random.nextInt(6));
    }

    void play() {
      int middle = 1 + random.nextInt(keys.size() - 1);
      execute(coordinator.begin(
          List.of(part(keys.subList(0, middle)), part(keys.subList(middle, keys.size())))));
      for (int i = 0; i < STEPS && !onTheWay.isEmpty(); i++) {
        if (random.nextInt(12) == 0) {
          meddle();
        }
        onTheWay.remove(random.nextInt(onTheWay.size())).run();
        evaluate();
      }
      onEvent(new TimeUp("its deadline was exceeded"));
      while (!onTheWay.isEmpty()) {
        onTheWay.remove(random.nextInt(onTheWay.size())).run();
        evaluate();
      }
      assertThat(verdict).as("it is decided in the end").isNotNull();
    }

    private static Part part(List<Bytes> of) {
      List<KeyWrite> writes = new ArrayList<>();
      of.forEach(key -> writes.add(new KeyWrite(key, key, 0, writes.size())));
      return Part.of(writes, List.of());
    }

    /** Simulates a reader, or another client that considers the coordinator dead. */
    private void meddle() {
      Outcome primary = decisions.get(keys.get(0));
      if (random.nextBoolean()) {
        minCommit = ++oracle + 1;
      } else if (primary == Outcome.LOCKED || (primary == Outcome.NONE && random.nextInt(3) == 0)) {
        decisions.put(keys.get(0), Outcome.ROLLED_BACK);
      }
      Bytes key = keys.get(1 + random.nextInt(keys.size() - 1));
      if (decisions.get(keys.get(0)) == Outcome.ROLLED_BACK
          && decisions.get(key) == Outcome.LOCKED) {
        decisions.put(key, Outcome.ROLLED_BACK);
      } else if (decisions.get(keys.get(0)) == Outcome.COMMITTED
          && decisions.get(key) == Outcome.LOCKED) {
        decisions.put(key, Outcome.COMMITTED);
      }
    }

    private void evaluate() {
      Outcome primary = decisions.get(keys.get(0));
      for (Bytes key : keys) {
        if (decisions.get(key) == Outcome.COMMITTED) {
          assertThat(primary).as("%s is committed", key).isEqualTo(Outcome.COMMITTED);
        }
        if (primary == Outcome.COMMITTED) {
          assertThat(decisions.get(key))
              .as("%s is lost", key)
              .isIn(Outcome.LOCKED, Outcome.COMMITTED);
        }
      }
      if (verdict instanceof Done done) {
        assertThat(primary).isEqualTo(Outcome.COMMITTED);
        assertThat(done.revision()).isEqualTo(committedAt);
      } else if (verdict != null && !(verdict instanceof Unknown)) {
        assertThat(primary).as("said to be %s", verdict).isNotEqualTo(Outcome.COMMITTED);
      }
      if (forgotten && primary == Outcome.COMMITTED) {
        assertThat(decisions.values()).as("forgotten").containsOnly(Outcome.COMMITTED);
      }
    }

    private void onEvent(CommitEvent event) {
      execute(coordinator.on(event));
    }

    private void execute(List<CommitStep> steps) {
      for (CommitStep step : steps) {
        if (step instanceof CommitStep.Prewrite prewrite) {
          send(prewrite.part(), () -> prewrite(prewrite.part()));
        } else if (step instanceof CommitStep.CommitPrimary commit) {
          send(commit.part(), () -> commitPrimary(commit.part(), commit.revision()));
        } else if (step instanceof CommitStep.Commit commit) {
          send(commit.part(), () -> commit(commit.part(), commit.revision()));
        } else if (step instanceof CommitStep.RollBack back) {
          send(back.part(), () -> rollBack(back.part()));
        } else if (step instanceof CommitStep.RequestRevision) {
          onTheWay.add(() -> onEvent(
              random.nextInt(8) == 0 ? new Unstamped("?") : new RevisionAssigned(++oracle)));
        } else if (step instanceof CommitStep.Forget) {
          forgotten = true;
        } else if (step instanceof Decide decide) {
          assertThat(verdict).as("decided twice").isNull();
          verdict = decide.verdict();
        }
      }
    }

    /**
     * Sends the request. The request, its duplicate, its response and the notification of a missing
     * response are each delivered at a random time or never.
     */
    private void send(Part part, Supplier<CommitEvent> request) {
      int luck = random.nextInt(10);
      if (luck == 0 && part.writes().size() > 1 && cuts < 4) {
        cuts++;
        int middle = 1 + random.nextInt(part.writes().size() - 1);
        onTheWay.add(() -> onEvent(new Moved(
            part.number(),
            List.of(
                Part.of(part.writes().subList(0, middle), List.of()),
                Part.of(part.writes().subList(middle, part.writes().size()), List.of())))));
      } else if (luck <= 2) {
        // The request or the response is lost.
        if (random.nextBoolean()) {
          onTheWay.add(() -> {
            var _ = request.get();
          });
        }
        onTheWay.add(() -> onEvent(new Silent(part.number(), "?")));
      } else {
        onTheWay.add(() -> {
          CommitEvent response = request.get();
          onTheWay.add(() -> onEvent(response));
        });
        if (luck == 3) {
          onTheWay.add(() -> {
            CommitEvent response = request.get();
            onTheWay.add(() -> onEvent(response));
          });
        }
      }
    }

    private CommitEvent prewrite(Part part) {
      for (KeyWrite write : part.writes()) {
        Outcome decision = decisions.get(write.key());
        if (decision == Outcome.ROLLED_BACK || decision == Outcome.COMMITTED) {
          return new Conflicted(part.number(), Bytes.EMPTY, "too late");
        }
      }
      part.writes().forEach(write -> decisions.put(write.key(), Outcome.LOCKED));
      return new Prewritten(part.number());
    }

    private CommitEvent commitPrimary(Part part, long revision) {
      Outcome decision = decisions.get(keys.get(0));
      if (decision == Outcome.ROLLED_BACK || decision == Outcome.NONE) {
        return new CommitRefused(part.number(), "rolled back");
      }
      if (decision == Outcome.LOCKED) {
        if (revision < minCommit) {
          return new Pushed(part.number(), revision, minCommit);
        }
        committedAt = revision;
        part.writes().forEach(write -> decisions.put(write.key(), Outcome.COMMITTED));
      }
      return new Committed(part.number(), committedAt);
    }

    private CommitEvent commit(Part part, long revision) {
      assertThat(revision).isEqualTo(committedAt);
      part.writes().forEach(write -> {
        if (decisions.get(write.key()) == Outcome.LOCKED) {
          decisions.put(write.key(), Outcome.COMMITTED);
        }
      });
      return new Committed(part.number(), revision);
    }

    private CommitEvent rollBack(Part part) {
      part.writes().forEach(write -> {
        assertThat(decisions.get(write.key())).isNotEqualTo(Outcome.COMMITTED);
        decisions.put(write.key(), Outcome.ROLLED_BACK);
      });
      return new RolledBack(part.number());
    }
  }
}
