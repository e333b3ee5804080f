# For promtool test rules: no alert in a healthy cluster, and each one in its trouble.
rule_files: [../../../../distribution/src/files/prometheus/quorate-alerts.yml]
evaluation_interval: 1m
tests:
  - name: healthy cluster with three placement drivers, of which one leads
    interval: 1m
    input_series:
      - {series: 'quorate_pd_leading{job="db",instance="pd1"}', values: 1x120}
      - {series: 'quorate_pd_leading{job="db",instance="pd2"}', values: 0x120}
      - {series: 'quorate_pd_stores_up{job="db",instance="pd1"}', values: 3x120}
      - {series: 'quorate_cluster_failures_lacking{job="db",instance="s1"}', values: 0x120}
      - {series: 'quorate_pd_regions_leaderless{job="db",instance="pd1"}', values: 0x120}
      - {series: 'quorate_pd_regions_readonly{job="db",instance="pd1"}', values: 0x120}
      - {series: 'quorate_pd_disk_full{job="db",instance="pd1"}', values: 0x120}
      - {series: 'quorate_pd_stores_sick{job="db",instance="pd1"}', values: 0x120}
      - {series: 'quorate_pd_capacity_short{job="db",instance="pd1"}', values: 0x120}
      - {series: 'quorate_pd_hot_key{job="db",instance="pd1"}', values: 0x120}
      - {series: 'quorate_disk_stalled{job="db",instance="s1"}', values: 0x120}
      - {series: 'quorate_disk_stalls_total{job="db",instance="s1"}', values: 1x120}
      - {series: 'quorate_store_placement_silence_seconds{job="db",instance="s1"}', values: 1x120}
      - {series: 'quorate_store_disk_available_bytes{job="db",instance="s1"}', values: 100000000000-1000x120}
      - {series: 'quorate_store_disk_reserve_bytes{job="db",instance="s1"}', values: 1000000000x120}
      - {series: 'quorate_raft_log_syncs_seconds_sum{job="db",instance="s1"}', values: 0+1x120}
      - {series: 'quorate_raft_log_syncs_seconds_count{job="db",instance="s1"}', values: 0+1000x120}
      - {series: 'quorate_raft_propose_seconds_bucket{job="db",instance="s1",le="0.01"}', values: 0+1000x120}
      - {series: 'quorate_raft_propose_seconds_bucket{job="db",instance="s1",le="+Inf"}', values: 0+1000x120}
      - {series: 'quorate_request_memory_refusals_total{job="db",instance="s1"}', values: 5x120}
      - {series: 'quorate_transaction_lock_age_oldest_milliseconds{job="db",instance="s1"}', values: 20x120}
      - {series: 'quorate_rocksdb_background_errors{job="db",instance="s1"}', values: 0x120}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 110m, exp_samples: []}

  - name: all troubles of a cluster at once; another cluster is healthy
    interval: 1m
    input_series:
      - {series: 'quorate_pd_leading{job="other",instance="pd9"}', values: 1x120}
      - {series: 'quorate_pd_stores_up{job="other",instance="pd9"}', values: 5x120}
      - {series: 'quorate_pd_leading{job="db",instance="pd1"}', values: 1x100 0x20}
      - {series: 'quorate_pd_stores_up{job="db",instance="pd1"}', values: 3x100 2x20}
      - {series: 'quorate_cluster_failures_lacking{job="db",instance="s1"}', values: 0x60 1x60}
      - {series: 'quorate_pd_regions_leaderless{job="db",instance="pd1"}', values: 0x100 4x20}
      - {series: 'quorate_pd_regions_readonly{job="db",instance="pd1"}', values: 0x100 4x20}
      - {series: 'quorate_pd_disk_full{job="db",instance="pd1"}', values: 0x100 1x20}
      - {series: 'quorate_pd_stores_sick{job="db",instance="pd1"}', values: 0x100 1x20}
      - {series: 'quorate_pd_capacity_short{job="db",instance="pd1"}', values: 0x90 1x30}
      - {series: 'quorate_pd_hot_key{job="db",instance="pd1"}', values: 0x90 1x30}
      - {series: 'quorate_disk_stalled{job="db",instance="s1"}', values: 0x100 1x20}
      - {series: 'quorate_disk_stalls_total{job="db",instance="pd1"}', values: 0x105 1x15}
      - {series: 'quorate_store_placement_silence_seconds{job="db",instance="s1"}', values: 1x100 60x20}
      - {series: 'quorate_store_disk_available_bytes{job="db",instance="s1"}', values: 100000000000-500000000x120}
      - {series: 'quorate_store_disk_reserve_bytes{job="db",instance="s1"}', values: 1000000000x120}
      - {series: 'quorate_raft_log_syncs_seconds_sum{job="db",instance="s1"}', values: 0+200x120}
      - {series: 'quorate_raft_log_syncs_seconds_count{job="db",instance="s1"}', values: 0+1000x120}
      - {series: 'quorate_raft_propose_seconds_bucket{job="db",instance="s1",le="1.0"}', values: 0+900x120}
      - {series: 'quorate_raft_propose_seconds_bucket{job="db",instance="s1",le="4.0"}', values: 0+1000x120}
      - {series: 'quorate_raft_propose_seconds_bucket{job="db",instance="s1",le="+Inf"}', values: 0+1000x120}
      - {series: 'quorate_request_memory_refusals_total{job="db",instance="s1"}', values: 0+5x120}
      - {series: 'quorate_transaction_lock_age_oldest_milliseconds{job="db",instance="s1"}', values: 90000x120}
      - {series: 'quorate_rocksdb_background_errors{job="db",instance="s1"}', values: 0x100 1x20}
      - {series: 'quorate_namespace_quota_used{job="db",instance="pd1",name="shop"}', values: 0.9x120}
      - {series: 'quorate_namespace_quota_used{job="db",instance="pd1",name="blog"}', values: 0.7x120}
      - {series: 'quorate_namespace_restore_unfinished{job="db",instance="pd1",name="shop"}', values: 0x100 1x20}
      - {series: 'quorate_namespace_restore_unfinished{job="db",instance="pd1",name="blog"}', values: 0x120}
      - {series: 'quorate_pd_archives_silent{job="db",instance="pd1"}', values: 0x100 1x20}
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="db",instance="pd1",file="old"}', values: 1000000x120}
      - {series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="db",instance="pd1",file="new"}', values: 9000000x120}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 110m
        exp_samples:
          - {labels: '{alertname="QuorateStoreSilent"}', value: 1}
          - {labels: '{alertname="QuorateSurvivesTooFewFailures"}', value: 1}
          - {labels: '{alertname="QuorateRegionsWithoutLeader"}', value: 1}
          - {labels: '{alertname="QuorateNoPlacementLeader"}', value: 1}
          - {labels: '{alertname="QuoratePlacementUnreachable"}', value: 1}
          - {labels: '{alertname="QuorateRegionsReadOnly"}', value: 1}
          - {labels: '{alertname="QuorateDiskFillsUp"}', value: 1}
          - {labels: '{alertname="QuoratePlacementDiskFull"}', value: 1}
          - {labels: '{alertname="QuorateStoreSick"}', value: 1}
          - {labels: '{alertname="QuorateNeedsAStore"}', value: 1}
          - {labels: '{alertname="QuorateHotKey"}', value: 1}
          - {labels: '{alertname="QuorateDiskStalled"}', value: 2}
          - {labels: '{alertname="QuorateSlowDisk"}', value: 1}
          - {labels: '{alertname="QuorateSlowWrites"}', value: 1}
          - {labels: '{alertname="QuorateRequestsRefused"}', value: 1}
          - {labels: '{alertname="QuorateOldLocks"}', value: 1}
          - {labels: '{alertname="QuorateStorageError"}', value: 1}
          - {labels: '{alertname="QuorateRestoreUnfinished"}', value: 1}
          - {labels: '{alertname="QuorateNamespaceNearQuota"}', value: 1}
          - {labels: '{alertname="QuorateArchiveSilent"}', value: 1}
          - {labels: '{alertname="QuorateCertificateExpires"}', value: 1}

  - name: no placement driver can be scraped
    interval: 1m
    input_series:
      - {series: 'quorate_pd_leading{job="db",instance="pd1"}', values: 1x10 _x20}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 25m, exp_samples: [{labels: '{}', value: 1}]}
