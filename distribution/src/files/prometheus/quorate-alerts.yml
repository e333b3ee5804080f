# Alert rules for Prometheus. Scrape the addresses that --metrics-listen gives (docs/monitoring.md), each cluster as a job of its own. The annotation "action" says what to do.
groups:
  - name: quorate-cluster
    rules:
      - alert: QuorateStoreSilent
        expr: max by (job) (max_over_time(quorate_pd_stores_up[1h])) - max by (job) (quorate_pd_stores_up) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Stores that sent heartbeats during the last hour and are silent now: {{ $value }}"
          action: "Run 'quorate store list' to find the store, read its log and start it. Other replicas serve its regions meanwhile."
      - alert: QuorateSurvivesTooFewFailures
        expr: max by (job) (quorate_cluster_failures_lacking) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The cluster survives fewer failures than it is meant to. It lacks: {{ $value }}"
          action: "Run 'quorate status'. Its warnings name the process that is down, or the command that completes the PD group."
      - alert: QuorateRegionsWithoutLeader
        expr: max by (job) (quorate_pd_regions_leaderless) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Regions without a leader, whose keys cannot be read or written: {{ $value }}"
          action: "Start the stores that are down ('quorate store list'). If they are lost for good, follow docs/recovery.md."
      - alert: QuorateStoreSick
        expr: max by (job) (max_over_time(quorate_pd_stores_sick[2m])) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Stores that keep pausing, or have far less CPU time or a slower disk than the others: {{ $value }}"
          action: "Run 'quorate status', which names each store and its symptom. They receive no leaders, but the cluster is slow if another store fails."
      - alert: QuorateNeedsAStore
        expr: max by (job) (avg_over_time(quorate_pd_capacity_short[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The stores are saturated or their disks fill up, and a further store would help"
          action: "Run 'quorate status' for the cause. Start a server with --join on another machine, and run 'quorate store wait NAME'."
      - alert: QuorateHotKey
        expr: max by (job) (avg_over_time(quorate_pd_hot_key[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One key, or keys that ascend, saturate a store. A further store would not help"
          action: "Run 'quorate status', which names the region. Spread the requests over more keys, as docs/scaling.md describes."
      - alert: QuorateNoPlacementLeader
        expr: sum by (job) (quorate_pd_leading) < 1 or absent(quorate_pd_leading)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No placement driver leads: writes and transactions fail"
          action: "Start the placement drivers until a majority runs. If their data is lost, follow docs/recovery.md."
      - alert: QuoratePlacementUnreachable
        expr: quorate_store_placement_silence_seconds > 30
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has had no response from the placement driver for {{ $value }} s"
          action: "Check that the store reaches the addresses of its option pd, and that 'quorate status' shows a PD leader."
      - alert: QuorateRegionsReadOnly
        expr: max by (job) (quorate_pd_regions_readonly) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Regions that refuse writes because a store is out of disk space: {{ $value }}"
          action: "Free or add disk space on the stores that 'quorate status' names, or add a store (docs/troubleshooting.md#full-disk)."
  - name: quorate-store
    rules:
      - alert: QuorateDiskFillsUp
        expr: predict_linear(quorate_store_disk_available_bytes[6h], 86400) < quorate_store_disk_reserve_bytes
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} reaches its reserve within a day"
          action: "Add a store or disk space, or shorten the history that is kept (docs/servers.md#history)."
      - alert: QuoratePlacementDiskFull
        expr: quorate_pd_disk_full > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of placement driver {{ $labels.instance }} is full"
          action: "Free disk space on its data directory. It continues by itself (docs/troubleshooting.md#full-disk)."
      - alert: QuorateDiskStalled
        expr: quorate_disk_stalled > 0 or increase(quorate_disk_stalls_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} hangs, or did within 10 minutes"
          action: "Check the disk and the kernel log. The other processes serve meanwhile (docs/troubleshooting.md#a-disk-that-hangs)."
      - alert: QuorateSlowDisk
        expr: rate(quorate_raft_log_syncs_seconds_sum[5m]) / rate(quorate_raft_log_syncs_seconds_count[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A log sync of {{ $labels.instance }} takes {{ $value | humanizeDuration }} on average"
          action: "Every write waits for it. Check the disk for errors and other load, or move the data directory to a faster disk."
      - alert: QuorateSlowWrites
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(quorate_raft_propose_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "1 % of the writes on {{ $labels.instance }} take longer than {{ $value | humanizeDuration }}"
          action: "Compare disk, processor and queues in the dashboard 'Quorate: stores in detail'. The slow log names the requests."
      - alert: QuorateRequestsRefused
        expr: rate(quorate_request_memory_refusals_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps refusing memory for {{ $labels.part }}"
          action: "Find the namespace that holds it in quorate_namespace_memory_bytes, or raise the option memory (docs/sizing.md#memory)."
      - alert: QuorateOldLocks
        expr: quorate_transaction_lock_age_oldest_milliseconds > 60000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A transaction has held a lock on {{ $labels.instance }} for {{ $value }} ms"
          action: "Run 'quorate locks' to see the owner. If its region has no leader, start the missing stores."
      - alert: QuorateStorageError
        expr: quorate_rocksdb_background_errors > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The database of {{ $labels.instance }} reported an error in the background"
          action: "Read the log of the store. If the disk fails, replace the store: start one with an empty data directory on another disk."
      - alert: QuorateRestoreUnfinished
        expr: quorate_namespace_restore_unfinished > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A restore keeps the namespace {{ $labels.name }} closed to its clients"
          action: "Run 'quorate status'. If 'quorate restore' has stopped, run it again with --resume."
      - alert: QuorateNamespaceNearQuota
        expr: quorate_namespace_quota_used > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The namespace {{ $labels.name }} has used {{ $value | humanizePercentage }} of its quota"
          action: "Delete keys, or run 'quorate namespace set NAME --quota SIZE'. At the quota it refuses writes."
      - alert: QuorateArchiveSilent
        expr: max by (job) (quorate_pd_archives_silent) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "An archive of the cluster has stopped, or cannot keep up"
          action: "Run 'quorate status', which names it. Start 'quorate archive' again, and read its output (docs/backup.md#archive)."
      - alert: QuorateCertificateExpires
        expr: quorate_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.file }} of {{ $labels.instance }}, or its authority, expires within 14 days or cannot be read"
          action: "Replace the files. The process needs no restart (docs/security.md#replace-certificates)."
