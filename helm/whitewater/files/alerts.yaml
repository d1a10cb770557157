# The source of the alerts. Prometheus cannot load this file: the chart and packaging/monitoring.cmake fill in its placeholders.
# SELECTOR matches the labels of the cluster's members. MEMBERS is their number, QUORUM is their majority, and LEARNERS is the number of members
# that are meant to have no vote. EARLIEST_BACKUP is 0 if the chart runs the backup, so that a backup which has never succeeded raises an alert
# too, and 1 otherwise. Aggregations drop `instance`, because a pod gets a new address when it restarts.
- alert: WhitewaterMemberDown
  expr: up{SELECTOR} == 0
  for: 3m
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} does not answer
- alert: WhitewaterMembersMissing
  expr: (count(up{SELECTOR} == 1) or vector(0)) < MEMBERS
  for: 10m
  labels: {severity: warning}
  summary: Only {{ $value }} of MEMBERS members answer
- alert: WhitewaterInsufficientMembers
  expr: (count(up{SELECTOR} == 1) or vector(0)) < QUORUM
  for: 1m
  labels: {severity: critical}
  summary: Only {{ $value }} of MEMBERS members answer, which is no majority; writes stand still
- alert: WhitewaterNoLeader
  expr: max by (namespace) (etcd_server_has_leader{SELECTOR}) == 0
  for: 1m
  labels: {severity: critical}
  summary: No member knows a leader; writes stand still
- alert: WhitewaterMemberWithoutLeader
  expr: etcd_server_has_leader{SELECTOR} == 0
  for: 3m
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} knows no leader
- alert: WhitewaterSeveralLeaders
  expr: sum by (namespace) (etcd_server_is_leader{SELECTOR}) > 1
  for: 2m
  labels: {severity: critical}
  summary: "{{ $value }} members say that they lead: there may be two clusters"
- alert: WhitewaterManyLeaderChanges
  expr: max by (namespace) (increase(etcd_server_leader_changes_seen_total{SELECTOR}[15m])) > 4
  for: 5m
  labels: {severity: warning}
  summary: The leader changed {{ $value | humanize }} times in 15 minutes
- alert: WhitewaterLearnersWithoutVote
  expr: sum by (namespace) (etcd_server_is_learner{SELECTOR}) > LEARNERS
  for: 15m
  labels: {severity: warning}
  summary: "{{ $value }} members are learners and get no vote"
- alert: WhitewaterMemberBehind
  expr: max by (namespace) (etcd_server_proposals_committed_total{SELECTOR}) - on (namespace) group_right () etcd_server_proposals_applied_total{SELECTOR} > 5000
  for: 10m
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} is {{ $value }} entries behind
- alert: WhitewaterFailedProposals
  expr: sum by (namespace) (increase(etcd_server_proposals_failed_total{SELECTOR}[15m])) > 5
  for: 5m
  labels: {severity: warning}
  summary: "{{ $value | humanize }} writes failed in 15 minutes"
- alert: WhitewaterPendingProposals
  expr: max by (namespace) (etcd_server_proposals_pending{SELECTOR}) > 2000
  for: 5m
  labels: {severity: warning}
  summary: "{{ $value }} writes wait for their commit"
- alert: WhitewaterRequestsRefused
  expr: sum by (namespace) (rate(whitewater_requests_refused_total{SELECTOR}[5m])) > 0.1
  for: 5m
  labels: {severity: warning}
  summary: Requests are refused because a queue is full
- alert: WhitewaterConnectionsRefused
  expr: sum by (namespace) (rate(whitewater_connections_refused_total{SELECTOR}[5m])) > 0
  for: 5m
  labels: {severity: warning}
  summary: Connections of clients are refused because there are too many
- alert: WhitewaterSlowLogWrites
  expr: histogram_quantile(0.99, sum by (namespace, pod, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{SELECTOR}[5m]))) > 0.5
  for: 10m
  labels: {severity: warning}
  summary: The slowest hundredth of the durable writes of {{ $labels.pod }} takes {{ $value | humanizeDuration }}
- alert: WhitewaterVerySlowLogWrites
  expr: histogram_quantile(0.99, sum by (namespace, pod, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{SELECTOR}[5m]))) > 1
  for: 10m
  labels: {severity: critical}
  summary: The slowest hundredth of the durable writes of {{ $labels.pod }} takes {{ $value | humanizeDuration }}
- alert: WhitewaterSlowStoreCommits
  expr: histogram_quantile(0.99, sum by (namespace, pod, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{SELECTOR}[5m]))) > 0.25
  for: 10m
  labels: {severity: warning}
  summary: The slowest hundredth of the store's commits of {{ $labels.pod }} takes {{ $value | humanizeDuration }}
- alert: WhitewaterDiskStalls
  expr: increase(whitewater_disk_stalls_total{SELECTOR}[10m]) > 0
  labels: {severity: warning}
  summary: The disk of {{ $labels.pod }} stood still
- alert: WhitewaterDamageMended
  expr: max by (namespace, pod) (whitewater_repairs_in_a_day{SELECTOR}) > 0
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} has mended damaged data within the last day; look at its disk
- alert: WhitewaterMemberDamaged
  # The second part counts minutes, so that a repair which is stuck only now and then is found too.
  expr: max by (namespace, pod) (whitewater_damage_state{SELECTOR,state=~"stuck|worn|left_alone"}) == 1 or
    sum_over_time(max by (namespace, pod) (whitewater_damage_state{SELECTOR,state=~"mending|stuck"})[30m:1m]) >= 25
  for: 5m
  labels: {severity: critical}
  summary: Member {{ $labels.pod }} has damaged data and does not mend itself
- alert: WhitewaterMembersDiffer
  expr: sum by (namespace) (whitewater_damage_state{SELECTOR,state="disputed"}) > 0
  for: 1m
  labels: {severity: critical}
  summary: Members hold different data, and no majority says which is right; they refuse writes
- alert: WhitewaterScrubOverdue
  expr: whitewater_scrub_age_seconds{SELECTOR} > 2 * 86400
  for: 1h
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} has not read all its data for {{ $value | humanizeDuration }}, so damage may go unnoticed
- alert: WhitewaterEventLoopStalls
  expr: increase(whitewater_event_loop_stalls_total{SELECTOR}[15m]) > 3
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} got no CPU for half an election time-out, again and again
- alert: WhitewaterMemberSick
  # Most of the time, because a member that is slow by its load recovers whenever its clients have left.
  expr: avg_over_time(whitewater_sick{SELECTOR}[5m]) > 0.5
  for: 2m
  labels: {severity: warning}
  summary: "{{ $labels.pod }} is sick: {{ $labels.symptom }}"
- alert: WhitewaterSlowPeers
  expr: histogram_quantile(0.99, sum by (namespace, pod, To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{SELECTOR}[5m]))) > 0.15
  for: 10m
  labels: {severity: warning}
  summary: "{{ $labels.pod }} waits {{ $value | humanizeDuration }} for answers of member {{ $labels.To }}"
- alert: WhitewaterSnapshotsFail
  expr: sum by (namespace) (increase(whitewater_snapshots_failed_total{SELECTOR}[30m])) > 3
  labels: {severity: warning}
  summary: Snapshots for members that are far behind end early
- alert: WhitewaterMemberCannotCatchUp
  expr: sum by (namespace) (whitewater_members_not_catching_up{SELECTOR}) > 0
  for: 2m
  labels: {severity: warning}
  summary: A member gets one snapshot after another, because the log moves on faster than it follows
- alert: WhitewaterLogFillsUp
  expr: whitewater_log_segments_used{SELECTOR} / whitewater_log_segments_limit{SELECTOR} > 0.8
  for: 5m
  labels: {severity: warning}
  summary: The log of {{ $labels.pod }} has used {{ $value | humanizePercentage }} of its budget
- alert: WhitewaterLogFull
  expr: whitewater_log_segments_used{SELECTOR} / whitewater_log_segments_limit{SELECTOR} > 0.95
  for: 1m
  labels: {severity: critical}
  summary: The log of {{ $labels.pod }} is full; writes are refused
- alert: WhitewaterDataVolumeFillsUp
  expr: whitewater_data_volume_free_bytes{SELECTOR} / whitewater_data_volume_bytes{SELECTOR} < 0.15
  for: 15m
  labels: {severity: warning}
  summary: The data volume of {{ $labels.pod }} has only {{ $value | humanizePercentage }} free
- alert: WhitewaterDataVolumeFull
  expr: whitewater_data_volume_free_bytes{SELECTOR} / whitewater_data_volume_bytes{SELECTOR} < 0.05 or
    whitewater_data_volume_free_bytes{SELECTOR} / whitewater_data_volume_bytes{SELECTOR} and whitewater_data_volume_free_bytes{SELECTOR} < 134217728
  for: 5m
  labels: {severity: critical}
  summary: The data volume of {{ $labels.pod }} is nearly full, with {{ $value | humanizePercentage }} free; writes will be refused
- alert: WhitewaterQuotaFillsUp
  expr: etcd_mvcc_db_total_size_in_use_in_bytes{SELECTOR} / etcd_server_quota_backend_bytes{SELECTOR} > 0.9 and
    etcd_server_quota_backend_bytes{SELECTOR} < whitewater_data_volume_bytes{SELECTOR}
  for: 5m
  labels: {severity: warning}
  summary: The store of {{ $labels.pod }} has used {{ $value | humanizePercentage }} of its quota; at 100% writes are refused
- alert: WhitewaterPrefixQuotaFillsUp
  expr: max by (namespace) (whitewater_prefix_quota_highest_use_ratio{SELECTOR}) >= 0.8
  for: 1m
  labels: {severity: warning}
  summary: A prefix has used {{ $value | humanizePercentage }} of its quota; whitewater top names it
- alert: WhitewaterIndexFillsUp
  expr: whitewater_memory_share_used_bytes{SELECTOR,share="index"} / whitewater_memory_share_limit_bytes{SELECTOR,share="index"} > 0.8
  for: 5m
  labels: {severity: warning}
  summary: The index of {{ $labels.pod }} has used {{ $value | humanizePercentage }} of its memory; at 100% writes are refused
- alert: WhitewaterHistoryUnattended
  expr: whitewater_history_unattended{SELECTOR} == 1
  for: 1h
  labels: {severity: warning}
  summary: Nobody compacts the history that {{ $labels.pod }} keeps, and it grows with each write
- alert: WhitewaterFileDescriptorsRunOut
  expr: process_open_fds{SELECTOR} / process_max_fds{SELECTOR} > 0.8
  for: 5m
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} has used {{ $value | humanizePercentage }} of its file descriptors
- alert: WhitewaterDiscoveryStale
  expr: whitewater_discovery_stale_seconds{SELECTOR} > 600
  for: 5m
  labels: {severity: warning}
  summary: Discovery of {{ $labels.pod }} had its last good answer {{ $value | humanizeDuration }} ago
- alert: WhitewaterDataVolatile
  expr: whitewater_data_volatile{SELECTOR} == 1
  for: 5m
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} has no volume; its data goes with the container
- alert: WhitewaterConfigInvalid
  expr: whitewater_config_invalid{SELECTOR} == 1
  for: 5m
  labels: {severity: warning}
  summary: "Member {{ $labels.pod }} cannot start again: its options file has a mistake"
- alert: WhitewaterCertificateExpires
  expr: (whitewater_certificate_expires_timestamp_seconds{SELECTOR} > 0) - time() < 21 * 86400
  for: 1h
  labels: {severity: warning}
  summary: The certificate that clients of {{ $labels.pod }} see expires in {{ $value | humanizeDuration }}
- alert: WhitewaterPeerCertificateExpires
  expr: (whitewater_peer_certificate_expires_timestamp_seconds{SELECTOR} > 0) - time() < 21 * 86400
  for: 1h
  labels: {severity: warning}
  summary: The certificate that {{ $labels.pod }} shows to other members expires in {{ $value | humanizeDuration }}
- alert: WhitewaterPeersOpen
  expr: count by (namespace) (whitewater_peer_tls_enabled{SELECTOR} == 1 and whitewater_peers_closed{SELECTOR} == 0) > 0
  for: 90m  # longer than the hour of `whitewater peers open`
  labels: {severity: warning}
  summary: "{{ $value }} members have a secret or certificate, but the cluster is still open to members without one"
- alert: WhitewaterBackupTooOld
  expr: time() - max by (namespace) (whitewater_backup_verified_timestamp_seconds{SELECTOR} >= EARLIEST_BACKUP) > 300
  for: 15m
  labels: {severity: warning}
  summary: The continuous backup stands still; newer writes would be lost with the volumes
- alert: WhitewaterStandbyBehind
  expr: max by (namespace) (whitewater_standby_lag_seconds{SELECTOR} > 1 or whitewater_standby_problem{SELECTOR} == 1)
  for: 5m
  labels: {severity: warning}
  summary: The standby does not keep up with its source, or does not follow it
- alert: WhitewaterSourceInUse
  expr: max by (namespace) (whitewater_standby_takeover_problem{SELECTOR}) == 1
  labels: {severity: critical}
  summary: The source of this promoted cluster has lost its fence, still has holders of locks, or cannot be watched
- alert: WhitewaterFenced
  expr: max by (namespace) (whitewater_fenced{SELECTOR}) == 1
  for: 1m
  labels: {severity: critical}
  summary: A standby has fenced this cluster, which takes no writes and serves old data
- alert: WhitewaterRestarts
  expr: changes(process_start_time_seconds{SELECTOR}[30m]) > 2
  labels: {severity: warning}
  summary: Member {{ $labels.pod }} was started again and again
- alert: WhitewaterVersionsDiffer
  expr: count by (namespace) (count by (namespace, version) (whitewater_build_info{SELECTOR})) > 1
  for: 1h
  labels: {severity: warning}
  summary: Members run {{ $value }} different versions for an hour
