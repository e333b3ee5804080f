package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoreMetricsTest {
  @Test
  void theClientPortShowsNoSeriesOfATenant() {
    String shared = """
        quorate_namespace_size_bytes{name="default"} 1.0
        quorate_admission_tenant_rate{api="sdk",tenant="user web"} 2.0
        """;
    String ofTenants = """
        quorate_namespace_size_bytes{name="shop"} 3.0
        quorate_admission_tenant_waiting{api="sdk",tenant="namespace 7"} 4.0
        """;
    assertThat(StoreMetrics.withoutTenants(ofTenants + shared + ofTenants)).isEqualTo(shared);
  }
}
