package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.option.ClientOptions;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreNames;
import io.quorate.proto.RecoveryResponse;
import io.quorate.proto.ReplicaReport;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreStatus;
import io.quorate.proto.StuckRegion;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryTableTest {
  private static final RecoveryResponse STUCK = RecoveryResponse.newBuilder()
      .addAllLostStores(List.of(3L, 4L))
      .setStuck(1)
      .addRegions(
          StuckRegion.newBuilder().addSurvivors(ReplicaReport.newBuilder().setStoreId(2)))
      .build();

  @Test
  void namesTheServersOfLostStoresAndOfSurvivors() {
    assertThat(lines(server(1, "m2"), server(2, "m3"), server(3, "m1")))
        .contains("servers: m3 is store 2, m1 is store 3");
  }

  @Test
  void separateStoresHaveNoSuchLine() {
    assertThat(lines()).isNotEmpty().noneMatch(line -> line.startsWith("servers"));
  }

  private static List<String> lines(StoreStatus... stores) {
    StringWriter text = new StringWriter();
    new RecoveryTable(new ClientOptions())
        .print(
            new PrintWriter(text, true),
            new RecoveryFindings(STUCK, List.of(), new StoreNames(List.of(stores))));
    return text.toString().lines().toList();
  }

  private static StoreStatus server(long store, String name) {
    return StoreStatus.newBuilder()
        .setStore(
            StoreDescriptor.newBuilder().setStoreId(store).putLabels(ServerMembers.LABEL, name))
        .build();
  }
}
