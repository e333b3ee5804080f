package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.mirror.Promotion;
import io.quorate.datamove.transfer.CopyScope;
import io.quorate.proto.NamespaceStatus;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs {@code quorate mirror --promote}, and prints what the target has. */
final class PromotionReport {
  private final String name;
  private final PrintWriter out;

  PromotionReport(String name, PrintWriter out) {
    this.name = name;
    this.out = out;
  }

  /** Promotes all namespaces, unless the client has chosen one. */
  int promote(QuorateClient target) {
    CopyScope scope = CopyScope.of(target);
    Map<String, Promotion> promoted = new LinkedHashMap<>();
    // First this one: its end also stops a process that mirrors all namespaces.
    Promotion.run(target, name).ifPresent(done -> promoted.put(scope.namespace(), done));
    for (NamespaceStatus one :
        scope.all() ? target.namespaces().list().join() : List.<NamespaceStatus>of()) {
      String namespace = one.getInfo().getName();
      if (!namespace.equals(scope.namespace())) {
        try (QuorateClient own = target.namespace(namespace)) {
          Promotion.run(own, name).ifPresent(done -> promoted.put(namespace, done));
        }
      }
    }
    return print(promoted);
  }

  int promote(EtcdClient target) {
    return print(Promotion.run(target, name).map(done -> Map.of("etcd", done)).orElse(Map.of()));
  }

  private int print(Map<String, Promotion> promoted) {
    if (promoted.isEmpty()) {
      throw new IllegalArgumentException("no mirror with the name " + name
          + " has written to this target: check the address and --name");
    }
    promoted.forEach((where, done) -> out.println(where + ": mirror " + name + " has ended; "
        + (done.revision().isPresent()
            ? "the copy has all changes up to revision " + done.revision().getAsLong()
                + " of the source"
            : "its first copy is incomplete, so keys are missing")));
    return promoted.values().stream().allMatch(done -> done.revision().isPresent())
        ? ExitCode.OK
        : ExitCode.PARTIAL;
  }
}
