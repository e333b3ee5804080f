package io.quorate.soak.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that each value read was put to that key at that revision, and that the put did not start
 * after the end of the read.
 */
final class ReadsMatchWrites implements Invariant {
  @Override
  public List<String> violations(History history) {
    List<String> violations = new ArrayList<>();
    for (Op read : history.reads()) {
      if (read.revision() == 0 || violations.size() == REPORTED_MAX) {
        continue;
      }
      Optional<Op> put = history.put(read.value());
      if (put.isEmpty() || put.get().key() != read.key()) {
        violations.add("read a value that was never put to the key: " + read);
      } else if (put.get().isAcked() && put.get().revision() != read.revision()) {
        violations.add("read at another revision than that of the put: " + read + ", " + put.get());
      } else if (put.get().startedAt() > read.ended()) {
        violations.add("read before it was put: " + read + ", " + put.get());
      } else if (read.snapshot() > 0 && read.revision() > read.snapshot()) {
        violations.add("newer than the snapshot of the read: " + read);
      }
    }
    return violations;
  }
}
