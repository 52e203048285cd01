# Alert rules for Prometheus. README.md in this directory explains how to load them.
#
# Only the active controller exports the numbers of brokers and partitions, so the rules take the
# maximum over all nodes. `job` tells several clusters apart.
#
# critical: users notice it now, or records may be lost. warning: look at it today.
groups:
  - name: conclave
    rules:
      # --- Partitions
      - alert: ConclavePartitionsOffline
        expr: max by (job) (conclave_partitions_offline) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Partitions without a leader: {{ $value }}"
          description: >-
            Clients can neither write to these partitions nor read from them.
            Run 'conclave cluster health' to see which brokers could lead them, and start those
            brokers. If they will not return, see 'A partition has no leader' in
            docs/emergencies.md.

      - alert: ConclavePartitionsUnderMinimum
        expr: max by (job) (conclave_partitions_under_min_isr) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Partitions that refuse records with acks=all: {{ $value }}"
          description: >-
            These partitions have fewer in-sync replicas than min.insync.replicas. Consumers can
            still read them. Run 'conclave cluster health' to see which brokers are missing, and
            start those brokers.

      - alert: ConclavePartitionsUnderReplicated
        expr: max by (job) (conclave_partitions_under_replicated) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Partitions that lack in-sync replicas: {{ $value }}"
          description: >-
            If more brokers fail, these partitions may refuse records or go offline.
            Run 'conclave cluster health' to see which replicas are not in sync, and why.

      - alert: ConclaveUncleanElection
        expr: sum by (job) (increase(conclave_leader_elections_total{kind="unclean"}[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: A topic may have lost records
          description: >-
            Within the last hour, a replica became the leader although it may lack acknowledged
            records. Run 'conclave topic describe' for your topics: a note at the partition says
            what happened. Producers may have to send the lost records again.

      - alert: ConclaveRecordsSetAside
        expr: conclave_set_aside_directories > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has records that their partitions have lost"
          description: >-
            A leader was elected that lacked these records, although they may have been acknowledged.
            The broker has kept a copy. Run 'conclave cluster health' to see where, and see 'Records
            were set aside' in docs/emergencies.md.

      - alert: ConclaveTooManyProducers
        expr: increase(conclave_producer_entries_removed_total{reason="limit"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} forgets idempotent producers before they expire"
          description: >-
            A late retry of such a producer may be stored twice. Look for an application that creates
            a new producer for each record, or raise producer.id.max.entries. Run
            'conclave cluster health' to see a partition with many producers.

      # --- Consumer groups
      - alert: ConclaveGroupFallsBehind
        # The second part does not depend on the timestamps that producers have set.
        expr: >-
          max by (job, group) (conclave_group_lag_seconds) > 300
          or (max by (job, group) (conclave_group_lag_records) > 0
          and time() - max by (job, group) (conclave_group_last_commit_timestamp_seconds) > 300)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is more than 5 minutes behind, or has stopped reading"
          description: >-
            Its members are too slow, hang, or do not run. Run 'conclave group describe GROUP', and
            see 'A consumer group falls behind' in docs/operations.md.

      - alert: ConclaveGroupMissesRecords
        expr: conclave_group_unread_deleted_records > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} cannot read {{ $value }} records of {{ $labels.topic }}"
          description: >-
            These records were deleted before the group had read them. Give the topic a longer
            retention, and see 'A consumer group falls behind' in docs/operations.md.

      # --- Share groups. Their series move with the coordinator, so the rules drop the instance.
      - alert: ConclaveShareGroupFallsBehind
        # An old record alone is normal, because it may have a long lock or a retry delay.
        expr: >-
          max by (job, group, topic) (conclave_share_oldest_record_seconds) > 300
          and max by (job, group, topic) (conclave_share_unfinished_records{state="waiting"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Share group {{ $labels.group }} is more than 5 minutes behind in {{ $labels.topic }}"
          description: >-
            Its workers are too slow, fail, or do not run. Run 'conclave group describe GROUP', and
            see 'A share group has a problem' in docs/operations.md.

      - alert: ConclaveDeadLettersFail
        expr: >-
          max by (job, group, topic) (conclave_share_unfinished_records{state="archiving"}) > 0
          unless max by (job, group, topic)
          (increase(conclave_share_finished_records_total{outcome="dead_letter"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Share group {{ $labels.group }} does not write its dead letters"
          description: >-
            The failed records wait, and the group stops when too many of them wait. Run
            'conclave cluster health', and see 'A share group has a problem' in docs/operations.md.

      - alert: ConclaveShareGroupLosesRecords
        expr: >-
          max by (job, group, topic, outcome)
          (increase(conclave_share_finished_records_total{outcome=~"deleted|discarded"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Unprocessed records of share group {{ $labels.group }} were {{ $labels.outcome }}"
          description: >-
            No worker has accepted these records, and they have no dead letters. See
            'A share group has a problem' in docs/operations.md.

      # --- Transactions
      - alert: ConclaveTransactionDelayed
        expr: conclave_delayed_transactions > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot end {{ $value }} transactions"
          description: >-
            Their producers and the consumers of committed records wait. Run
            'conclave cluster health' to see the partition that must be repaired.

      - alert: ConclaveTransactionOrphaned
        expr: increase(conclave_orphaned_transactions_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A partition on {{ $labels.instance }} has lost the outcome of a transaction"
          description: >-
            The broker has aborted the transaction there, but it may have committed in other
            partitions. The broker's log names the partition and the producer. 'conclave transaction
            list --all' shows its transactional id.

      # --- Controllers and brokers
      - alert: ConclaveNoActiveController
        # The second part covers the case that no controller can be scraped.
        expr: sum by (job) (conclave_controller_active) == 0 or absent(conclave_controller_active)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No controller is active
          description: >-
            Producers and consumers go on, but topics cannot be changed, and partitions get no new
            leader if a broker fails. Run 'conclave quorum status', and start the missing
            controllers. See 'The quorum has lost its majority' in docs/emergencies.md. If there is
            an active controller, Prometheus cannot scrape it.

      - alert: ConclaveSeveralActiveControllers
        expr: sum by (job) (conclave_controller_active) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Controllers that consider themselves active: {{ $value }}"
          description: >-
            Only one of them can change topics and elect leaders. The others have probably lost
            their connection to it. Run 'conclave quorum status', and check the network between the
            controllers. If this job of Prometheus scrapes two clusters, give each its own job.

      - alert: ConclaveBrokersNotActive
        expr: sum by (job) (conclave_brokers{state!="active"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Registered brokers that are not active: {{ $value }}"
          description: >-
            Other brokers lead the partitions of these brokers, if they have replicas. Run 'conclave
            cluster health' to see which brokers are missing, and start them. If a broker will not
            return, see 'A broker will not return' in docs/emergencies.md.

      - alert: ConclaveUnreachableLeaders
        expr: conclave_unreachable_leaders > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach other brokers: {{ $value }}"
          description: >-
            This broker cannot copy records from the leaders of its partitions, so its replicas do
            not stay in sync. Run 'conclave cluster health' to see the addresses and the errors.
            Then check the network between the brokers, and their setting advertised.listener.

      - alert: ConclaveUnconfirmedLeaders
        expr: conclave_unconfirmed_leader_partitions > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Partitions that {{ $labels.instance }} has stopped serving: {{ $value }}"
          description: >-
            Neither the active controller nor all other replicas confirm that this broker still leads
            them. See 'A broker is cut off' in docs/emergencies.md.

      - alert: ConclaveNodeNotScraped
        expr: up{job=~"conclave.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          description: >-
            The node is down, or Prometheus cannot reach its http.listener. No other alert watches
            this node meanwhile. Run 'conclave cluster health' to see whether the node works.
            If it does, check http.listener in its configuration, and the firewall. If this is a
            web console, it also needs a broker that checks the login of Prometheus.

      # --- The balancer
      - alert: ConclaveMovesBlocked
        expr: max by (job, goal) (conclave_balance_blocked_partitions{goal=~"repair|decommission"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions cannot move for a {{ $labels.goal }}"
          description: >-
            They keep a replica on a broker or a disk that is gone or should be emptied. Run
            'conclave balance status' to see the reason and the next step.

      - alert: ConclaveBalancerPaused
        expr: max by (job) (conclave_balance_paused) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: The balancer has been paused for a day
          description: >-
            It replaces no lost replicas and relieves no full disks. Run 'conclave balance status'
            to see the reason.

      - alert: ConclaveRackRuleBroken
        expr: max by (job) (conclave_partitions_breaking_rack_rule) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions have more replicas in one rack than necessary"
          description: >-
            The failure of that rack can stop them. Run 'conclave balance status' to see why the
            balancer does not move them.

      - alert: ConclaveTooFewBrokersForDefault
        expr: max by (job) (conclave_brokers_missing_for_default_replicas) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Brokers that are missing for default.replication.factor: {{ $value }}"
          description: >-
            Clients cannot create topics with the default number of replicas. Add brokers, or run
            'conclave config unset default.replication.factor'.

      - alert: ConclaveRecompressionBehind
        expr: min_over_time(conclave_recompression_waiting_bytes[5m]) > 16 * 1024 * 1024
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot convert batches as fast as they arrive"
          description: >-
            Producers wait because their codec differs from the compression.type of their topic.
            Use that codec in the producers, or choose a faster codec or level with
            'conclave topic alter NAME --set compression.type=lz4'.

      # --- Disks
      - alert: ConclaveDirectoryOffline
        expr: conclave_directory_state{state="offline"} > 0
        labels: {severity: critical}
        annotations:
          summary: "The directory {{ $labels.directory }} of {{ $labels.instance }} is offline"
          description: >-
            The disk has failed or is not mounted. Other brokers lead its partitions, and those
            without another replica are unavailable. Run 'conclave broker describe ID' to see the
            cause. Repair or mount the disk and restart the broker, or see 'Replace a disk' in
            docs/operations.md.

      - alert: ConclaveDirectoryNearlyFull
        expr: conclave_directory_free_bytes / conclave_directory_total_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Less than 10 % of {{ $labels.directory }} on {{ $labels.instance }} is free"
          description: >-
            A full directory refuses new records, even if the broker's other directories have space.
            Run 'conclave broker describe ID' to compare them, and 'conclave topic list' to find
            large topics. See 'A disk is full' in docs/emergencies.md.

      - alert: ConclaveDiskFull
        expr: conclave_disk_full > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses new records because its disk is full"
          description: >-
            Replicas with free space take over its leaderships. Reading and deleting
            still work. Free some space on the disk, or shorten the retention of large topics with
            'conclave topic alter NAME --set retention.ms=... --allow-deletion'. Retention does not
            shrink a topic that is only compacted; 'conclave cluster health' says what does.
            See also 'A deleted topic still uses space' in docs/operations.md.

      - alert: ConclaveDiskFullSoon
        # A broker that copies partitions fills its disk quickly, but only for a while. The second
        # forecast ends the alert soon after the copy.
        expr: >-
          predict_linear(conclave_disk_free_bytes[6h], 24 * 3600) < 0
          and predict_linear(conclave_disk_free_bytes[30m], 24 * 3600) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} may be full within a day"
          description: >-
            A broker with a full disk refuses new records, and a controller ends. The forecast assumes that the disk fills
            as fast as in the last hours, so it is wrong while the broker copies partitions.
            Shorten the retention of large topics with 'conclave topic alter NAME --set
            retention.ms=... --allow-deletion', or add space. Retention does not shrink a topic that
            is only compacted. To use other brokers, see 'Move replicas to other brokers' in
            docs/operations.md.

      - alert: ConclaveBrokerDemoted
        expr: conclave_brokers_demoted > 0
        labels: {severity: warning}
        annotations:
          summary: "Brokers that are demoted: {{ $value }}"
          description: >-
            Producers do not wait for such a broker, so new records have one copy less. Run
            'conclave cluster health', and see 'A broker is slow' in docs/operations.md.

      - alert: ConclaveDiskHangs
        expr: conclave_disk_hangs > 0
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} does not finish its writes"
          description: >-
            Other brokers lead the partitions on this disk until it has worked for a minute.
            Partitions without other replicas take no records. Check the disk and the kernel's log
            on that machine. See 'A disk is damaged' in docs/emergencies.md.

      - alert: ConclaveScrubLate
        expr: conclave_scrub_age_seconds > 21 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not checked all its segments for three weeks"
          description: >-
            Damage in old segments may go unnoticed. Raise log.scrub.max.bytes.per.second with
            'conclave config set', or move some reads to other brokers.

      - alert: ConclaveWritesFail
        expr: conclave_disk_writes_fail > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write records to its disk"
          description: >-
            Other replicas lead its partitions where possible. Run 'conclave cluster health' to see
            the error, and see 'A disk is damaged' in docs/emergencies.md.

      - alert: ConclaveControllerDisk
        expr: >-
          conclave_controller_disk_full > 0
          or increase(conclave_metadata_snapshot_failures_total[2m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The disk of controller {{ $labels.instance }} is full or fails"
          description: >-
            A controller ends when it cannot write its log. Run 'conclave cluster health' to see the
            cause, and free some space. Delete nothing in the controller's data directory.

      - alert: ConclaveSlowSyncs
        expr: >-
          histogram_quantile(0.99,
          sum by (job, instance, log, le) (rate(conclave_sync_duration_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Slow disk: 1 % of the syncs of {{ $labels.instance }} take over 100 ms"
          description: >-
            Producers wait for these syncs. If the log is "raft", changes of topics and elections of
            leaders wait for them. Look for other programs that use the disk, and for errors in the
            kernel's log. Before you stop a node to replace its disk, run 'conclave broker
            safe-to-stop ID', or 'conclave quorum safe-to-stop ID' for a controller.

      - alert: ConclaveDamagedReplicas
        expr: conclave_damaged_replicas > 0
        labels: {severity: warning}
        annotations:
          summary: "Damaged replicas on {{ $labels.instance }}: {{ $value }}"
          description: >-
            If another replica is in sync, the broker copies all records from it, and users notice
            nothing. Run 'conclave cluster health' to see what is damaged. If the only replica is
            damaged, see 'A disk is damaged' in docs/emergencies.md. Replace a disk that does this
            repeatedly.
      # A repair often begins and ends between two scrapes.
      - alert: ConclaveReplicaRepaired
        expr: increase(conclave_replica_repairs_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged replica within the last hour"
          description: >-
            The broker copies the records from the leader by itself; 'conclave cluster health' shows
            whether it has finished. Search its log for 'this replica is damaged', and check the disk.
      - alert: ConclaveCompactionFails
        expr: conclave_compaction_failing_replicas > 0
        labels: {severity: warning}
        annotations:
          summary: "Replicas that {{ $labels.instance }} cannot compact: {{ $value }}"
          description: >-
            The logs of these replicas grow until compaction works again. Run 'conclave cluster
            health' to see the partitions and the cause. The broker tries again by itself.
      - alert: ConclaveLinkStopped
        expr: conclave_link_stopped_partitions > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Link {{ $labels.link }} on {{ $labels.instance }} has stopped copying partitions"
          description: >-
            The source was truncated, or has deleted records too early. Run 'conclave link describe'
            to see the reason and the remedy.
      - alert: ConclaveLinkFails
        expr: conclave_link_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} on {{ $labels.instance }} cannot copy from its source"
          description: >-
            The copy gets older. Run 'conclave link describe' to see the cause. The brokers try again
            by themselves.
      - alert: ConclaveLinkBehind
        expr: conclave_link_lag_seconds > 300 or conclave_link_cut_age_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} on {{ $labels.instance }} is more than five minutes behind"
          description: >-
            A loss of the source would lose these records. Run 'conclave link describe' to see whether
            the link is paused or too slow.
      - alert: ConclaveLinkSourceWritten
        expr: conclave_link_late_offsets > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Link {{ $labels.link }} on {{ $labels.instance }} has left records at its source"
          description: >-
            The source has records of a promoted topic that were not copied. Run
            'conclave link describe' to see the topics, and stop the producers at the source.
      - alert: ConclaveBucketFails
        expr: conclave_bucket_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the bucket"
          description: >-
            The backup gets older, the disks fill up, and consumers may not get old records. Run
            'conclave bucket status' to see the cause. The broker tries again by itself.
      - alert: ConclaveBucketBehind
        expr: conclave_bucket_behind > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The uploads of {{ $labels.instance }} are late"
          description: >-
            A restore would lack more records than usual. Run 'conclave bucket status' to see
            whether the lag grows, and check the bandwidth to the store.

      # --- Requests
      - alert: ConclaveReadsWait
        # One fetch has at most four reads at a time, so a single consumer does not cause this.
        expr: conclave_waiting_file_reads > 10
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Reads of old records wait for the disk of {{ $labels.instance }}"
          description: >-
            More than 10 reads have waited for a thread for 30 minutes. Consumers and replicas that
            are behind catch up slowly. See 'Consumers read old records' in docs/operations.md.
      - alert: ConclaveShardSaturated
        expr: rate(conclave_shard_busy_seconds_total[5m]) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.instance }} is busy over 90 % of the time"
          description: >-
            The thread of this shard limits the throughput of its partitions. If all shards are
            busy, raise broker.threads, or add CPUs or brokers. If only one is, a single partition
            may get too many records; see 'A topic needs more partitions' in docs/operations.md.
      - alert: ConclaveSlowProduce
        # Fetch is not watched, because it waits for new records.
        expr: >-
          histogram_quantile(0.95, sum by (job, instance, le) (rate(
          conclave_request_duration_seconds_bucket{method=~"Produce|ProduceStream"}[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "5 % of the Produce requests to {{ $labels.instance }} take over 100 ms"
          description: >-
            Producers wait longer for their acknowledgements. The usual cause is a slow disk, on
            this broker or on one that has replicas of its partitions; ConclaveSlowSyncs then fires,
            too. Run 'conclave cluster health' to see whether a broker is in trouble.

      - alert: ConclaveRequestErrors
        # Errors that only send the client to another node are part of normal work. A few refused
        # commands do not last for long enough, and do not reach the minimum rate.
        expr: >-
          (sum by (job, method) (rate(conclave_request_errors_total{
          code!~"NOT_CONTROLLER|NOT_LEADER_OR_FOLLOWER|NOT_COORDINATOR"}[1m])) > 0.1)
          / sum by (job, method) (rate(conclave_request_duration_seconds_count[1m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.method }} requests fail"
          description: >-
            Clients repeat many of these requests, so users may only notice delays. The panel
            "Failed requests" of the dashboard shows the error codes. Run 'conclave cluster health'
            to see whether the cluster is the cause. If it is healthy, read the logs of the clients.

      - alert: ConclaveKafkaConnectionsClosed
        expr: >-
          sum by (job, instance, reason) (rate(conclave_kafka_connections_closed_total{
          reason=~"limit|invalid_request"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps closing Kafka connections: {{ $labels.reason }}"
          description: >-
            Some Kafka clients cannot work, because they reach a limit of the broker or send requests
            that it does not serve. The log of the broker names each client and the cause.
            See 'A Kafka client cannot connect' in docs/operations.md.

      - alert: ConclaveClientLimitReached
        expr: rate(conclave_client_limit_reached_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps refusing clients at {{ $labels.setting }}"
          description: >-
            A client takes more than its share of the memory or the connections of this node.
            Correct the client, or raise the setting. See 'Memory of a node' in docs/operations.md.

      # --- TLS
      - alert: ConclaveCertificateExpires
        # A short-lived certificate is always close to its end, so its last quarter counts.
        expr: >-
          conclave_tls_certificate_expiry_timestamp_seconds - time()
          < clamp_max(conclave_tls_certificate_lifetime_seconds / 4, 30 * 86400)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: >-
            After that time, nobody can connect to the node. Run 'conclave cert renew' and copy the
            new files to the node; it needs no restart. If the file is ca.crt, the help of
            'conclave cert trust' shows how to replace the authority. For a web console, create a
            new certificate with 'conclave cert server'.

      - alert: ConclaveTlsReloadFails
        expr: conclave_tls_reload_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use its new TLS files"
          description: >-
            The node still works with its previous certificate, but it would not start again.
            Run 'conclave cluster health' to see the file and the reason. For a web console, read
            its log instead.

      - alert: ConclaveConnectionsRefused
        expr: >-
          sum by (job, instance, reason) (rate(conclave_connections_refused_total{
          reason=~"rate|evicted"}[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses connections before their login: {{ $labels.reason }}"
          description: >-
            Somebody opens very many connections, or does not log in. The log of the node names the
            addresses. If many clients share one, raise security.connections.per.second. Run
            'conclave cluster health' to see whether the cluster still works.

      - alert: ConclaveLoginsFail
        expr: rate(conclave_failed_logins_total[5m]) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Logins at {{ $labels.instance }} keep failing"
          description: >-
            A client has an old password, token or certificate, or somebody guesses passwords. The audit
            log of the node names the addresses. Run 'conclave user list' to see the users.

      - alert: ConclaveAuditLinesLost
        expr: increase(conclave_audit_lost_lines_total[5m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log"
          description: >-
            The node goes on serving requests without a record of them. Run 'conclave cluster health'
            to see the file and the reason.

      - alert: ConclaveOidcKeysFail
        expr: conclave_oidc_keys_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot get the current OIDC keys"
          description: >-
            Tokens with a new key are refused, and removed keys still work. With a bad
            oidc.keys.file, the node would not start again. Run 'conclave cluster health' to see
            the reason.

      - alert: ConclaveOidcKeysExpire
        expr: conclave_oidc_keys_remaining_seconds < 3600 and conclave_oidc_keys_failing == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses all OIDC tokens, or will within an hour"
          description: >-
            The node cannot fetch the keys of the OIDC provider. Run 'conclave cluster health' to
            see the reason. Repair the provider, or raise oidc.keys.max.age.ms and restart the node.

      # --- The web console
      - alert: ConclaveConsoleLoginsFail
        # One address can try the password of one user 0.2 times a second.
        expr: rate(conclave_console_failed_logins_total[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Logins to the console at {{ $labels.instance }} keep failing"
          description: >-
            Somebody probably guesses passwords. The log of the console names the addresses. Run
            'conclave user list' to see the users.

      - alert: ConclaveConsoleOverloaded
        expr: rate(conclave_console_refused_requests_total[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The console at {{ $labels.instance }} refuses requests"
          description: >-
            Its users see old data, or cannot log in. Run 'conclave cluster health' to see whether
            the cluster answers slowly. If it is healthy, somebody sends very many requests to the
            console.

      - alert: ConclaveStrayLogs
        expr: conclave_directory_stray_logs > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps unused logs in {{ $labels.directory }}"
          description: >-
            They may have the only copy of some records, and use disk space until you delete them.
            Run 'conclave broker list-stray'. See 'Stray logs' in docs/emergencies.md.

      # --- Clients
      - alert: ConclaveConnectionsOverQuota
        expr: rate(conclave_quota_refused_connections_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses connections because of a quota"
          description: >-
            An address opens more Kafka connections than its quota allows, so its clients may fail.
            Find it with 'conclave client list --sort throttled'.

      - alert: ConclaveTooManyClients
        expr: rate(conclave_evicted_clients_total[10m]) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees more clients than it can list"
          description: >-
            Requests are not affected. Usually an application chooses a new client id each time.
            'conclave client list' shows its user in the line for the other clients.

      # --- Processes
      - alert: ConclaveLogLinesDropped
        expr: increase(conclave_log_lines_dropped_total[10m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} loses log lines"
          description: >-
            The node works, but nobody reads its standard error. Check the log collector.
            See 'Log lines are missing' in docs/operations.md.

      - alert: ConclaveUpgradeNotFinished
        expr: min by (job) (conclave_highest_feature_level) > max by (job) (conclave_feature_level)
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: All nodes have run a new version for a day, but its features are off
          description: >-
            If the new version works well, run 'conclave cluster upgrade'. After that, the older
            version cannot come back.

      - alert: ConclaveOpenFiles
        expr: process_open_fds{job=~"conclave.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its open files"
          description: >-
            At the limit, the node refuses new clients or lets them wait. A broker closes log files
            to make room, which makes it slower. Raise the limit and restart the node.
            See 'Too many open files' in docs/operations.md.
