package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoreMetricsTest {
  @Test
  void theClientPortShowsOnlyTheMetricsOfEtcd() {
    String shared = """
# TYPE etcd_server_has_leader gauge
etcd_server_has_leader 1.0
""";
    String others = """
# HELP quorate_pd_future_bytes etcd_
quorate_pd_future_bytes{name="etcd_shop"} 3.0
quorate_admission_tenant_rate{api="sdk",tenant="user web"} 2.0
""";
    assertThat(StoreMetrics.ofEtcd(others + shared + others)).isEqualTo(shared);
  }
}
