package example;

import io.quorate.client.typed.TypedView;
import io.quorate.embedded.EmbeddedCluster;

/** Uses a cluster and a client on the module path. */
public final class Main {
  public static void main(String[] arguments) {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      TypedView<String, String> strings = TypedView.strings(cluster.client());
      strings.put("greeting", "hello from the module path");
      System.out.println(strings.get("greeting").orElseThrow());
    }
  }
}
