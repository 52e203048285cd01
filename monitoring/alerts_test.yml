# Tests of alerts.yml. Run them with `promtool test rules alerts_test.yml`.
#
# Prometheus writes the series ALERTS for each alert. The tests count it, so they need not repeat
# the texts, and they see every alert that should not fire.
#
# In `values`, `stale` is the moment from which a node leaves out a series, and `_` is no value.
rule_files: [alerts.yml]
evaluation_interval: 15s

tests:
  - name: A healthy cluster raises no alert, and neither do other jobs of Prometheus
    interval: 15s
    input_series:
      - {series: 'up{job="conclave", instance="b1"}', values: 1x80}
      - {series: 'up{job="other", instance="x"}', values: 0x80}
      - {series: 'process_open_fds{job="conclave", instance="b1"}', values: 790x80}
      - {series: 'process_max_fds{job="conclave", instance="b1"}', values: 1000x80}
      - {series: 'process_open_fds{job="other", instance="x"}', values: 999x80}
      - {series: 'process_max_fds{job="other", instance="x"}', values: 1000x80}
      - {series: 'conclave_disk_full{job="conclave", instance="b1"}', values: 0x80}
      - {series: 'conclave_disk_hangs{job="conclave", instance="b1"}', values: 0x80}
      - {series: 'conclave_damaged_replicas{job="conclave", instance="b1"}', values: 0x80}
      - {series: 'conclave_unreachable_leaders{job="conclave", instance="b1"}', values: 0x80}
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_controller_active{job="conclave", instance="c2"}', values: 0x80}
      - {series: 'conclave_brokers{job="conclave", instance="c1", state="active"}', values: 3x80}
      - {series: 'conclave_brokers{job="conclave", instance="c1", state="fenced"}', values: 0x80}
      - {series: 'conclave_partitions_offline{job="conclave", instance="c1"}', values: 0x80}
      - {series: 'conclave_partitions_under_min_isr{job="conclave", instance="c1"}', values: 0x80}
      - {series: 'conclave_partitions_under_replicated{job="conclave", instance="c1"}', values: 0x80}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 1m, exp_samples: []}
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}

  # --- Partitions
  - name: Partitions offline and under their minimum for 1 minute, under-replicated for 5 minutes
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_partitions_offline{job="conclave", instance="c1"}', values: 0x3 2x8 0x60}
      - {series: 'conclave_partitions_under_min_isr{job="conclave", instance="c1"}', values: 0x3 2x8 0x60}
      - {series: 'conclave_partitions_under_replicated{job="conclave", instance="c1"}', values: 0x3 2x40}
    promql_expr_test:
      - expr: &firing count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1m45s
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="ConclavePartitionsOffline"}', value: 1}
          - {labels: '{alertname="ConclavePartitionsUnderMinimum"}', value: 1}
      - {expr: *firing, eval_time: 5m45s, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{labels: '{alertname="ConclavePartitionsUnderReplicated"}', value: 1}]

  - name: An alert about partitions goes on when the active controller changes
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x7 0x20}
      - {series: 'conclave_controller_active{job="conclave", instance="c2"}', values: 0x7 1x20}
      - {series: 'conclave_partitions_offline{job="conclave", instance="c1"}', values: 2x7 stale}
      - {series: 'conclave_partitions_offline{job="conclave", instance="c2"}', values: _x8 2x8 0x8}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m45s
        exp_samples: &offline [{labels: '{alertname="ConclavePartitionsOffline"}', value: 1}]
      - {expr: *firing, eval_time: 2m, exp_samples: *offline}
      - {expr: *firing, eval_time: 3m, exp_samples: *offline}
      - {expr: *firing, eval_time: 5m, exp_samples: []}

  - name: An unclean election for one hour, a clean one never
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x100}
      - {series: 'conclave_leader_elections_total{job="conclave", instance="c1", kind="clean"}', values: 0+1x100}
      - {series: 'conclave_leader_elections_total{job="conclave", instance="c1", kind="unclean"}', values: 3x10 4x90}
      - {series: 'conclave_leader_elections_total{job="conclave", instance="c2", kind="unclean"}', values: 5x100}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - expr: *firing
        eval_time: 11m
        exp_samples: &unclean [{labels: '{alertname="ConclaveUncleanElection"}', value: 1}]
      - {expr: *firing, eval_time: 1h, exp_samples: *unclean}
      - {expr: *firing, eval_time: 1h20m, exp_samples: []}

  # --- Controllers and brokers
  - name: A change of the active controller raises no alert, although none is active for one scrape
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x7 0x40}
      - {series: 'conclave_controller_active{job="conclave", instance="c2"}', values: 0x8 1x40}
      - {series: 'conclave_partitions_offline{job="conclave", instance="c1"}', values: 0x7 stale}
      - {series: 'conclave_partitions_offline{job="conclave", instance="c2"}', values: _x9 0x40}
      - {series: 'conclave_brokers{job="conclave", instance="c1", state="fenced"}', values: 0x7 stale}
      - {series: 'conclave_brokers{job="conclave", instance="c2", state="fenced"}', values: _x9 0x40}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m, exp_samples: []}
      - {expr: *firing, eval_time: 2m30s, exp_samples: []}
      - {expr: ALERTS, eval_time: 5m, exp_samples: []}

  - name: No active controller for 30 seconds
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x3 0x20}
      - {series: 'conclave_controller_active{job="conclave", instance="c2"}', values: 0x23}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m15s, exp_samples: []}
      - expr: *firing
        eval_time: 1m30s
        exp_samples: &none_active [{labels: '{alertname="ConclaveNoActiveController"}', value: 1}]

  - name: No controller can be scraped
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x3 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m15s, exp_samples: []}
      - {expr: *firing, eval_time: 1m30s, exp_samples: *none_active}

  - name: Two active controllers for 30 seconds; two clusters have one each
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_controller_active{job="conclave", instance="c2"}', values: 0x3 1x20}
      - {series: 'conclave_controller_active{job="conclave-other", instance="c1"}', values: 1x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m15s, exp_samples: []}
      - expr: *firing
        eval_time: 1m30s
        exp_samples: [{labels: '{alertname="ConclaveSeveralActiveControllers"}', value: 1}]

  - name: A broker that is not active for 5 minutes, but not one that restarts
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_brokers{job="conclave", instance="c1", state="active"}', values: 3x3 2x12 3x3 2x40}
      - {series: 'conclave_brokers{job="conclave", instance="c1", state="fenced"}', values: 0x3 1x12 0x3 1x40}
      - {series: 'conclave_brokers{job="conclave", instance="c1", state="stopping"}', values: 0x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 6m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - expr: *firing
        eval_time: 10m30s
        exp_samples: [{labels: '{alertname="ConclaveBrokersNotActive"}', value: 1}]

  - name: Unreachable leaders for 1 minute, and a node that cannot be scraped for 5 minutes
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_unreachable_leaders{job="conclave", instance="b1"}', values: 0x3 1x8 0x40}
      - {series: 'conclave_unreachable_leaders{job="conclave", instance="b2"}', values: 0x3 1x2 0x40}
      - {series: 'up{job="conclave", instance="b1"}', values: 1x80}
      - {series: 'up{job="conclave", instance="b2"}', values: 1x3 0x40}
      - {series: 'up{job="conclave", instance="b3"}', values: 1x3 0x12 1x40}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m45s, exp_samples: []}
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="ConclaveUnreachableLeaders", instance="b1"}', value: 1}]
      - {expr: *firing, eval_time: 5m45s, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{labels: '{alertname="ConclaveNodeNotScraped", instance="b2"}', value: 1}]

  # --- Disks
  - name: A full disk, a disk that hangs, and damaged replicas at once
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_disk_full{job="conclave", instance="b1"}', values: 0x3 1x4 0x10}
      - {series: 'conclave_brokers_demoted{job="conclave", instance="c1"}', values: 0x3 1x4 0x10}
      - {series: 'conclave_disk_hangs{job="conclave", instance="b2"}', values: 0x3 1x4 0x10}
      - {series: 'conclave_damaged_replicas{job="conclave", instance="b3"}', values: 0x3 5x4 0x10}
      - {series: 'conclave_compaction_failing_replicas{job="conclave", instance="b3"}', values: 0x3 2x4 0x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 45s, exp_samples: []}
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="ConclaveDiskFull", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveBrokerDemoted", instance="c1"}', value: 1}
          - {labels: '{alertname="ConclaveDiskHangs", instance="b2"}', value: 1}
          - {labels: '{alertname="ConclaveDamagedReplicas", instance="b3"}', value: 1}
          - {labels: '{alertname="ConclaveCompactionFails", instance="b3"}', value: 1}
      - {expr: *firing, eval_time: 3m, exp_samples: []}

  - name: A stopped link and late writes after a minute, and a failing or slow link after 5 minutes
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_link_stopped_partitions{job="conclave", instance="b1"}', values: 1x7 0x10}
      - {series: 'conclave_link_failing{job="conclave", instance="b1"}', values: 1x7 0x10}
      - {series: 'conclave_link_lag_seconds{job="conclave", instance="b1"}', values: 301x7 300x10}
      - {series: 'conclave_link_late_offsets{job="conclave", instance="b1"}', values: 1x7 0x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="ConclaveLinkStopped", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveLinkSourceWritten", instance="b1"}', value: 1}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="ConclaveLinkStopped", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveLinkFails", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveLinkBehind", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveLinkSourceWritten", instance="b1"}', value: 1}
      - {expr: *firing, eval_time: 10m, exp_samples: []}

  - name: A failing bucket, late uploads and a late check of the segments after 5 minutes
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_bucket_failing{job="conclave", instance="b1"}', values: 1x7 0x10}
      - {series: 'conclave_scrub_age_seconds{job="conclave", instance="b3"}', values: 2000000x7 0x10}
      - {series: 'conclave_bucket_behind{job="conclave", instance="b2"}', values: 1x7 0x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="ConclaveBucketFails", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveScrubLate", instance="b3"}', value: 1}
          - {labels: '{alertname="ConclaveBucketBehind", instance="b2"}', value: 1}
      - {expr: *firing, eval_time: 10m, exp_samples: []}

  - name: An offline directory at once, and a nearly full one after 5 minutes
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_directory_state{job="conclave", instance="b1", directory="/a", state="online"}', values: 1x20}
      - {series: 'conclave_directory_state{job="conclave", instance="b1", directory="/a", state="offline"}', values: 0x20}
      - {series: 'conclave_directory_state{job="conclave", instance="b1", directory="/b", state="offline"}', values: 0 1x2 0x16}
      - {series: 'conclave_directory_total_bytes{job="conclave", instance="b2", directory="/a"}', values: 100x20}
      - {series: 'conclave_directory_free_bytes{job="conclave", instance="b2", directory="/a"}', values: 9x10 50x9}
      - {series: 'conclave_directory_total_bytes{job="conclave", instance="b2", directory="/b"}', values: 100x20}
      - {series: 'conclave_directory_free_bytes{job="conclave", instance="b2", directory="/b"}', values: 11x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 45s, exp_samples: []}
      - expr: *firing
        eval_time: 1m
        exp_samples: [{labels: '{alertname="ConclaveDirectoryOffline", instance="b1"}', value: 1}]
      - expr: *firing
        eval_time: 6m
        exp_samples: [{labels: '{alertname="ConclaveDirectoryNearlyFull", instance="b2"}', value: 1}]
      - {expr: *firing, eval_time: 12m, exp_samples: []}

  - name: A shard that is always busy, but not one that is busy for a while
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x30}
      - {series: 'conclave_shard_busy_seconds_total{job="conclave", instance="b1", shard="0"}', values: 0+58x30}
      - {series: 'conclave_shard_busy_seconds_total{job="conclave", instance="b1", shard="1"}', values: 0+30x30}
      - {series: 'conclave_shard_busy_seconds_total{job="conclave", instance="b2", shard="0"}', values: 0+60x10 600x19}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m, exp_samples: []}
      - expr: *firing
        eval_time: 25m
        exp_samples: [{labels: '{alertname="ConclaveShardSaturated", instance="b1"}', value: 1}]

  - name: Reads wait for the disk for a long time
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x50}
      - {series: 'conclave_waiting_file_reads{job="conclave", instance="b1"}', values: 50x40 0x10}
      - {series: 'conclave_waiting_file_reads{job="conclave", instance="b2"}', values: 1x50}
    promql_expr_test:
      - {expr: *firing, eval_time: 29m, exp_samples: []}
      - expr: *firing
        eval_time: 31m
        exp_samples:
          - {labels: '{alertname="ConclaveReadsWait", instance="b1"}', value: 1}
      - {expr: *firing, eval_time: 45m, exp_samples: []}

  - name: A replica that was repaired between two scrapes
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_replica_repairs_total{job="conclave", instance="b1"}', values: 0x3 1x76}
    promql_expr_test:
      - {expr: *firing, eval_time: 3m, exp_samples: []}
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="ConclaveReplicaRepaired", instance="b1"}', value: 1}]
      - {expr: *firing, eval_time: 70m, exp_samples: []}

  - name: Slow syncs for 5 minutes, but not a single slow one
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_sync_duration_seconds_bucket{job="conclave", instance="b1", log="partition", le="0.1"}', values: 0+97x80}
      - {series: 'conclave_sync_duration_seconds_bucket{job="conclave", instance="b1", log="partition", le="0.25"}', values: 0+100x80}
      - {series: 'conclave_sync_duration_seconds_bucket{job="conclave", instance="b1", log="partition", le="+Inf"}', values: 0+100x80}
      - {series: 'conclave_sync_duration_seconds_bucket{job="conclave", instance="c1", log="raft", le="0.1"}', values: 0+1x80}
      - {series: 'conclave_sync_duration_seconds_bucket{job="conclave", instance="c1", log="raft", le="0.25"}', values: 0+1x20 22+1x59}
      - {series: 'conclave_sync_duration_seconds_bucket{job="conclave", instance="c1", log="raft", le="+Inf"}', values: 0+1x20 22+1x59}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - expr: *firing
        eval_time: 5m15s
        exp_samples: &slow_syncs [{labels: '{alertname="ConclaveSlowSyncs", instance="b1"}', value: 1}]
      - {expr: *firing, eval_time: 10m15s, exp_samples: *slow_syncs}
      - {expr: *firing, eval_time: 15m, exp_samples: *slow_syncs}

  - name: Records that were set aside at once, failing writes and unconfirmed leaders for 30 s
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_set_aside_directories{job="conclave", instance="b1"}', values: 0x3 1x60}
      - {series: 'conclave_disk_writes_fail{job="conclave", instance="b1"}', values: 0x3 1x60}
      - {series: 'conclave_unconfirmed_leader_partitions{job="conclave", instance="b1"}', values: 0x3 4x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 45s, exp_samples: []}
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="ConclaveRecordsSetAside", instance="b1"}', value: 1}
      - expr: *firing
        eval_time: 1m30s
        exp_samples:
          - {labels: '{alertname="ConclaveRecordsSetAside", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveWritesFail", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveUnconfirmedLeaders", instance="b1"}', value: 1}

  - name: Producers expire on one broker, and exceed the limit on another
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_producer_entries_removed_total{job="conclave", instance="b1", reason="expired"}', values: 0x3 9x16}
      - {series: 'conclave_producer_entries_removed_total{job="conclave", instance="b2", reason="limit"}', values: 0x3 9x16}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: [{labels: '{alertname="ConclaveTooManyProducers", instance="b2"}', value: 1}]

  - name: A controller with a full disk, and one that cannot write snapshots
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_controller_disk_full{job="conclave", instance="c1"}', values: 0x3 1x60}
      - {series: 'conclave_metadata_snapshot_failures_total{job="conclave", instance="c2"}', values: 0x3 3+3x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 45s, exp_samples: []}
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="ConclaveControllerDisk", instance="c1"}', value: 1}
          - {labels: '{alertname="ConclaveControllerDisk", instance="c2"}', value: 1}

  # --- Consumer groups
  - name: A slow group and one that stands still, but not one that works or has nothing to read
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_group_lag_seconds{job="conclave", instance="b1", group="slow", topic="t"}', values: 0+15x80}
      - {series: 'conclave_group_lag_records{job="conclave", instance="b1", group="stopped", topic="t"}', values: 7x80}
      - {series: 'conclave_group_last_commit_timestamp_seconds{job="conclave", instance="b1", group="stopped"}', values: 0x80}
      - {series: 'conclave_group_lag_seconds{job="conclave", instance="b1", group="busy", topic="t"}', values: 2x80}
      - {series: 'conclave_group_lag_records{job="conclave", instance="b1", group="busy", topic="t"}', values: 900x80}
      - {series: 'conclave_group_last_commit_timestamp_seconds{job="conclave", instance="b1", group="busy"}', values: 0+15x80}
      - {series: 'conclave_group_lag_records{job="conclave", instance="b1", group="idle", topic="t"}', values: 0x80}
      - {series: 'conclave_group_last_commit_timestamp_seconds{job="conclave", instance="b1", group="idle"}', values: 0x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - expr: *firing
        eval_time: 10m15s
        exp_samples:
          - {labels: '{alertname="ConclaveGroupFallsBehind"}', value: 2}

  - name: Records that were deleted before a group had read them
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_group_unread_deleted_records{job="conclave", instance="b1", group="g", topic="t"}', values: 0x3 5x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m45s, exp_samples: []}
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="ConclaveGroupMissesRecords", instance="b1"}', value: 1}

  - name: Share groups with problems, but not one that only retries and writes dead letters
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_share_oldest_record_seconds{job="conclave", instance="b1", group="bad", topic="t"}', values: 400x80}
      - {series: 'conclave_share_unfinished_records{job="conclave", instance="b1", group="bad", topic="t", state="waiting"}', values: 7x80}
      - {series: 'conclave_share_unfinished_records{job="conclave", instance="b1", group="bad", topic="t", state="archiving"}', values: 2x80}
      - {series: 'conclave_share_finished_records_total{job="conclave", instance="b1", group="bad", topic="t", outcome="dead_letter"}', values: 3x80}
      - {series: 'conclave_share_finished_records_total{job="conclave", instance="b1", group="bad", topic="t", outcome="deleted"}', values: 0x19 5x60}
      - {series: 'conclave_share_oldest_record_seconds{job="conclave", instance="b1", group="good", topic="t"}', values: 400x80}
      - {series: 'conclave_share_unfinished_records{job="conclave", instance="b1", group="good", topic="t", state="waiting"}', values: 0x80}
      - {series: 'conclave_share_unfinished_records{job="conclave", instance="b1", group="good", topic="t", state="archiving"}', values: 2x80}
      - {series: 'conclave_share_finished_records_total{job="conclave", instance="b1", group="good", topic="t", outcome="dead_letter"}', values: 0+1x80}
      - {series: 'conclave_share_finished_records_total{job="conclave", instance="b1", group="good", topic="t", outcome="deleted"}', values: 5x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m45s, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="ConclaveShareGroupFallsBehind"}', value: 1}
          - {labels: '{alertname="ConclaveDeadLettersFail"}', value: 1}
          - {labels: '{alertname="ConclaveShareGroupLosesRecords"}', value: 1}

  # --- Requests
  - name: Slow requests to produce for 5 minutes, but not fetches that wait for records
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b1", method="ProduceStream", le="0.1"}', values: 0+90x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b1", method="ProduceStream", le="0.25"}', values: 0+100x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b1", method="ProduceStream", le="+Inf"}', values: 0+100x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b2", method="ProduceStream", le="0.1"}', values: 0+96x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b2", method="ProduceStream", le="0.25"}', values: 0+100x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b2", method="ProduceStream", le="+Inf"}', values: 0+100x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b3", method="Fetch", le="0.1"}', values: 0x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b3", method="Fetch", le="0.25"}', values: 0+100x80}
      - {series: 'conclave_request_duration_seconds_bucket{job="conclave", instance="b3", method="Fetch", le="+Inf"}', values: 0+100x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - expr: *firing
        eval_time: 5m15s
        exp_samples: [{labels: '{alertname="ConclaveSlowProduce", instance="b1"}', value: 1}]

  - name: Failed requests for 5 minutes, but not single ones or those that another node answers
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_request_duration_seconds_count{job="conclave", instance="b1", method="Produce"}', values: 0+100x80}
      - {series: 'conclave_request_errors_total{job="conclave", instance="b1", method="Produce", code="NOT_ENOUGH_REPLICAS"}', values: 0+1x80}
      - {series: 'conclave_request_errors_total{job="conclave", instance="b1", method="Produce", code="OUT_OF_RESOURCES"}', values: 0+1x80}
      - {series: 'conclave_request_duration_seconds_count{job="conclave", instance="c1", method="CreateTopics"}', values: 0x20 1x60}
      - {series: 'conclave_request_errors_total{job="conclave", instance="c1", method="CreateTopics", code="INVALID_TOPIC"}', values: 0x20 1x60}
      - {series: 'conclave_request_duration_seconds_count{job="conclave", instance="c1", method="DescribeTopics"}', values: 0+1x80}
      - {series: 'conclave_request_errors_total{job="conclave", instance="c1", method="DescribeTopics", code="NOT_CONTROLLER"}', values: 0+1x80}
      - {series: 'conclave_request_duration_seconds_count{job="conclave", instance="b1", method="Fetch"}', values: 0+100x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples: &errors [{labels: '{alertname="ConclaveRequestErrors"}', value: 1}]
      - {expr: *firing, eval_time: 10m15s, exp_samples: *errors}
      - {expr: *firing, eval_time: 15m, exp_samples: *errors}

  - name: Three refused commands, each with many attempts
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_request_duration_seconds_count{job="conclave", instance="c1", method="AlterConfigs"}', values: 0x3 20x7 40x7 60x60}
      - {series: 'conclave_request_errors_total{job="conclave", instance="c1", method="AlterConfigs", code="INVALID_CONFIG"}', values: 0x3 20x7 40x7 60x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 6m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: []}
      - {expr: *firing, eval_time: 8m, exp_samples: []}
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 10m, exp_samples: []}

  - name: A broker closes Kafka connections at a limit, and idle ones
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_kafka_connections_closed_total{job="conclave", instance="b1", reason="limit"}', values: 0+15x80}
      - {series: 'conclave_kafka_connections_closed_total{job="conclave", instance="b2", reason="idle"}', values: 0+15x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 13m
        exp_samples: [{labels: '{alertname="ConclaveKafkaConnectionsClosed", instance="b1"}', value: 1}]

  - name: One broker keeps reaching a limit for clients, and another has reached it once
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_client_limit_reached_total{job="conclave", instance="b1"}', values: 0+1x80}
      - {series: 'conclave_client_limit_reached_total{job="conclave", instance="b2"}', values: 0 1x79}
    promql_expr_test:
      - expr: *firing
        eval_time: 13m
        exp_samples: [{labels: '{alertname="ConclaveClientLimitReached", instance="b1"}', value: 1}]

  # --- TLS
  - name: A certificate of a year has 20 days left, another 40, and one of a day has 12 hours
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_tls_certificate_expiry_timestamp_seconds{job="conclave", instance="b1"}', values: 1728000x80}
      - {series: 'conclave_tls_certificate_lifetime_seconds{job="conclave", instance="b1"}', values: 31536000x80}
      - {series: 'conclave_tls_certificate_expiry_timestamp_seconds{job="conclave", instance="b2"}', values: 3456000x80}
      - {series: 'conclave_tls_certificate_lifetime_seconds{job="conclave", instance="b2"}', values: 31536000x80}
      - {series: 'conclave_tls_certificate_expiry_timestamp_seconds{job="conclave", instance="b3"}', values: 43200x80}
      - {series: 'conclave_tls_certificate_lifetime_seconds{job="conclave", instance="b3"}', values: 86400x80}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples: [{labels: '{alertname="ConclaveCertificateExpires", instance="b1"}', value: 1}]

  - name: One node cannot use its new TLS files, and another sees them half copied
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_tls_reload_failing{job="conclave", instance="b1"}', values: 1x80}
      - {series: 'conclave_tls_reload_failing{job="conclave", instance="b2"}', values: 1x2 0x77}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{labels: '{alertname="ConclaveTlsReloadFails", instance="b1"}', value: 1}]

  - name: One node evicts connections, and at another they only time out
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_connections_refused_total{job="conclave", instance="b1", reason="evicted"}', values: 0+150x80}
      - {series: 'conclave_connections_refused_total{job="conclave", instance="b2", reason="timeout"}', values: 0+150x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 13m
        exp_samples: [{labels: '{alertname="ConclaveConnectionsRefused", instance="b1"}', value: 1}]

  - name: Logins fail for 10 minutes
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_failed_logins_total{job="conclave", instance="b1"}', values: 0+15x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 13m
        exp_samples: [{labels: '{alertname="ConclaveLoginsFail", instance="b1"}', value: 1}]

  - name: Logins to a console fail for 10 minutes
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_console_failed_logins_total{job="conclave-console", instance="w1"}', values: 0+3x80}
      - {series: 'conclave_console_failed_logins_total{job="conclave-console", instance="w2"}', values: 0+1x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 14m
        exp_samples: [{labels: '{alertname="ConclaveConsoleLoginsFail", instance="w1"}', value: 1}]

  - name: A console refuses requests for 10 minutes
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_console_refused_requests_total{job="conclave-console", instance="w1"}', values: 0+3x80}
      - {series: 'conclave_console_refused_requests_total{job="conclave-console", instance="w2"}', values: 0+1x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 14m
        exp_samples: [{labels: '{alertname="ConclaveConsoleOverloaded", instance="w1"}', value: 1}]

  - name: The audit log loses lines
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_audit_lost_lines_total{job="conclave", instance="b1"}', values: 0x20 5x60}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - expr: *firing
        eval_time: 7m
        exp_samples: [{labels: '{alertname="ConclaveAuditLinesLost", instance="b1"}', value: 1}]

  - name: The keys of the OIDC provider cannot be used
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_oidc_keys_failing{job="conclave", instance="b1"}', values: 1x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{labels: '{alertname="ConclaveOidcKeysFail", instance="b1"}', value: 1}]

  - name: The keys of the OIDC provider expire
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'conclave_oidc_keys_failing{job="conclave", instance="b1"}', values: 1x80}
      - {series: 'conclave_oidc_keys_remaining_seconds{job="conclave", instance="b1"}', values: 3000-15x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="ConclaveOidcKeysFail", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveOidcKeysExpire", instance="b1"}', value: 1}

  # --- Processes
  - name: A node with too many open files for 5 minutes
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
      - {series: 'process_open_fds{job="conclave", instance="b1"}', values: 810x80}
      - {series: 'process_max_fds{job="conclave", instance="b1"}', values: 1000x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m45s, exp_samples: []}
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="ConclaveOpenFiles", instance="b1"}', value: 1}]

  # --- Transactions
  - name: A transaction cannot end for a minute
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_delayed_transactions{job="conclave", instance="b1"}', values: 1x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 45s, exp_samples: []}
      - expr: *firing
        eval_time: 1m
        exp_samples: [{labels: '{alertname="ConclaveTransactionDelayed", instance="b1"}', value: 1}]

  - name: A partition has lost a marker
    interval: 15s
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_orphaned_transactions_total{job="conclave", instance="b1"}', values: 0x3 1x16}
    promql_expr_test:
      - {expr: *firing, eval_time: 45s, exp_samples: []}
      - expr: *firing
        eval_time: 1m
        exp_samples: [{labels: '{alertname="ConclaveTransactionOrphaned", instance="b1"}', value: 1}]

  # --- The balancer
  - name: A repair is blocked for 15 minutes
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_balance_blocked_partitions{job="conclave", instance="c1", goal="repair"}', values: 1x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m, exp_samples: []}
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="ConclaveMovesBlocked"}', value: 1}]

  - name: A broker keeps a stray log
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_directory_stray_logs{job="conclave", instance="b1", directory="/d"}', values: 1x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="ConclaveStrayLogs", instance="b1"}', value: 1}]

  - name: A node drops log lines
    interval: 1m
    input_series:
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x20}
      - {series: 'conclave_log_lines_dropped_total{job="conclave", instance="b1"}', values: 0x5 1+1x15}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="ConclaveLogLinesDropped", instance="b1"}', value: 1}]

  - name: settings that the cluster cannot meet
    interval: 1m
    input_series:
      - series: 'conclave_brokers_missing_for_default_replicas{job="conclave"}'
        values: "1x20"
      - series: 'conclave_recompression_waiting_bytes{job="conclave", instance="b1"}'
        values: "0 60000000x20"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~"Conclave(TooFewBrokersForDefault|RecompressionBehind)"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~"Conclave(TooFewBrokersForDefault|RecompressionBehind)"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="ConclaveTooFewBrokersForDefault"}', value: 1}
          - {labels: '{alertname="ConclaveRecompressionBehind"}', value: 1}

  - name: clients that connect too often, or with ever new ids
    interval: 1m
    input_series:
      - {series: 'conclave_quota_refused_connections_total{job="conclave", instance="b1"}', values: 0+5x80}
      - {series: 'conclave_evicted_clients_total{job="conclave", instance="b1"}', values: 0+64x80}
      - {series: 'conclave_controller_active{job="conclave", instance="c1"}', values: 1x80}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="ConclaveConnectionsOverQuota", instance="b1"}', value: 1}
          - {labels: '{alertname="ConclaveTooManyClients", instance="b1"}', value: 1}
