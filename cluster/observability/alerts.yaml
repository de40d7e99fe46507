# Alert rules for Prometheus. Each cluster is one scrape job with "tandem" in its name.
#
# A counter with labels appears with its first event, which `increase` does not see. Rules for rare events therefore
# also select new series, with `unless`.
groups:
  # These cover all health checks of the nodes, also those of later releases. docs/reference/health-checks.md lists them.
  - name: tandem-health
    rules:
      # The range keeps the alert through a restart of the node that has reported the problem.
      - alert: TandemHealthCritical
        expr: max by (job, check) (max_over_time(tandem_health_check{severity="critical"}[2m])) > 0
        labels: {severity: critical}
        annotations:
          summary: The health check {{ $labels.check }} fails in {{ $labels.job }}.
          description: "`tandem status` names the cause and the remedy. See docs/reference/health-checks.md#{{ $labels.check }}."
      # An upgrade raises warnings too, but only for a moment. The range bridges the gaps of a problem that comes and goes.
      - alert: TandemHealthWarning
        expr: max by (job, check) (max_over_time(tandem_health_check{severity="warning"}[1m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The health check {{ $labels.check }} warns in {{ $labels.job }}.
          description: "`tandem status` names the cause and the remedy. See docs/reference/health-checks.md#{{ $labels.check }}."
      # Unlike TandemNodeDown, this also fires if service discovery has dropped the node's target.
      - alert: TandemMemberAway
        expr: max by (job) (tandem_health_check{check="member-away"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A member of {{ $labels.job }} has been away for five minutes.
          description: "`tandem status` names it. Start it, or run `tandem cluster remove ID`."
      - alert: TandemFloatingIpMissing
        expr: max by (job) (tandem_health_check{check="floating-ip-missing"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No node of {{ $labels.job }} has one of its floating IP addresses.
          description: Calls to that address fail. Check keepalived, or the program that moves the address.
  - name: tandem-cluster
    rules:
      - alert: TandemNodeDown
        expr: up{job=~".*tandem.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} does not answer.
          description: Check its process and its network. `tandem cluster status` shows the remaining voters.
      - alert: TandemNoLeader
        expr: max by (job) (tandem_is_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.job }} has no leader.
          description: Calls continue, and changes are refused. Start or reconnect a majority of the voters.
      # A leader is not enough: it may have lost its majority, or its disk may be full.
      - alert: TandemNotWritable
        expr: max by (job) (tandem_cluster_writable) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.job }} refuses changes.
          description: Calls continue. `GET /writez` on any node names the obstacle.
      - alert: TandemJournalsDiffer
        expr: max by (job) (tandem_journals_differing) > 0
        labels: {severity: critical}
        annotations:
          summary: The nodes of {{ $labels.job }} have journals that differ.
          description: >-
            Calls continue, and changes are refused. `tandem cluster status` names the nodes. Compare them with
            `tandem history`, then run `tandem cluster repair --keep ID`. See "Repair journals that differ" in
            docs/operations/recovery.md.
      # Only the leader's count is used, because a node that is cut off still counts the former voters.
      - alert: TandemVoterMissing
        expr: max by (job) (tandem_voters and tandem_is_leader == 1) % 2 == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.job }} has an even number of voters.
          description: >-
            A voter with a new disk returns as a learner. Find it with `tandem cluster status`, then run
            `tandem cluster promote ID`. See "Replace a disk" in docs/reference/cluster.md.
      # A certificate of seven days is renewed when three and a half are left.
      - alert: TandemCertificateExpiring
        expr: tandem_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in less than two days.
          description: >-
            Calls continue. `tandem cluster status` at that node names the cause: it reaches no voter, or its clock is
            wrong. A file of [cluster.tls] does not renew itself. See docs/operations/certificates.md.
      # ACME renews a certificate of 45 days when 15 are left.
      - alert: TandemPublicCertificateExpiring
        expr: tandem_tls_certificate_expiry_timestamp_seconds - time() < 10 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} for HTTPS and SIP expires in less than ten days.
          description: >-
            Clients and carriers refuse it afterwards. `tandem status` at that node names the file to replace, or why
            ACME fails. See docs/setup/public.md.
      - alert: TandemLogStopped
        expr: tandem_log_stopped == 1
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} is full or has failed.
          description: >-
            Free space, and changes resume. After another error, replace the disk and restart the node. A voter then
            needs `tandem cluster promote ID`. See "Replace a disk" in docs/reference/cluster.md.
      - alert: TandemNodeCutOff
        expr: tandem_staleness_seconds > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} hears no leader, or receives its changes late.
          description: The node may route calls by an old revision. Check its connection to the voters, and its disk.
      - alert: TandemNodeBehind
        expr: tandem_revision < on (job) group_left () max by (job) (tandem_revision offset 2m)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} lacks changes that are minutes old.
          description: Check its disk and processor. `tandem cluster status` shows its lag.
      - alert: TandemFrequentElections
        expr: max by (job) (changes(tandem_term[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.job }} keeps electing leaders.
          description: Check the disks of the voters and the network between them.
      # A commit takes a round trip between voters, which is up to 300 ms between regions. The threshold must be the
      # bound of a bucket: 0.05 suits voters in one data centre.
      - alert: TandemSlowCommits
        expr: histogram_quantile(0.99, sum by (job, le) (rate(tandem_commit_seconds_bucket[5m]))) > 0.5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Changes in {{ $labels.job }} take longer than 500 ms.
          description: >-
            Check the disks of the voters, and their round trips in `tandem cluster status`. See "Run voters in several
            regions" in docs/operations/replicated-log.md.
  - name: tandem-calls
    rules:
      - alert: TandemCallsUnmatched
        expr: |
          sum by (job) (rate(tandem_calls_ended_total{reason=~"no-rule|auth-failed"}[10m]))
          / sum by (job) (rate(tandem_calls_ended_total[10m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 10 % of the calls in {{ $labels.job }} reach a trunk, but have no rule or wrong credentials.
          description: "`tandem explain --call ID` names the cause, and `tandem history` the last changes."
      - alert: TandemOverloaded
        expr: |
          sum by (job, instance) (
            (tandem_calls_ended_total{reason=~"overloaded|media-overloaded|no-port"}
              unless last_over_time(tandem_calls_ended_total{reason=~"overloaded|media-overloaded|no-port"}[1h] offset 10m))
            or increase(tandem_calls_ended_total{reason=~"overloaded|media-overloaded|no-port"}[10m])
          ) > 0
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} rejects calls because it is full.
          description: Add a gateway. Unless the reason is `media-overloaded`, raising the limit of calls and widening `rtp.ports` may help, too.
      - alert: TandemSipOverloaded
        expr: rate(tandem_sip_messages_total{kind="overloaded"}[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} receives more SIP requests than it can handle.
          description: Add a gateway, or block the source of the flood.
      - alert: TandemNoGateway
        expr: |
          sum by (job) (
            (tandem_placements_total{outcome="none"}
              unless last_over_time(tandem_placements_total{outcome="none"}[1h] offset 10m))
            or increase(tandem_placements_total{outcome="none"}[10m])
          ) > 0
        labels: {severity: critical}
        annotations:
          summary: Outbound calls in {{ $labels.job }} find no gateway.
          description: "`tandem region explain` shows why each gateway was skipped."
      - alert: TandemRoomsLost
        expr: |
          sum by (job) (
            (tandem_calls_ended_total{reason="room-lost"}
              unless last_over_time(tandem_calls_ended_total{reason="room-lost"}[1h] offset 10m))
            or increase(tandem_calls_ended_total{reason="room-lost"}[10m])
          ) > 0
        labels: {severity: warning}
        annotations:
          summary: Calls in {{ $labels.job }} ended because the node of their room failed.
          description: Find the node with `tandem cluster status`, and read its log.
      - alert: TandemEmergencyCall
        expr: increase(tandem_emergency_calls_total{step="dialled"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: A phone at {{ $labels.instance }} has called an emergency number.
          description: The call's record has the rule built-in:emergency, and names the account. Send somebody there.
      - alert: TandemEmergencyCallFailed
        expr: increase(tandem_emergency_calls_total{step="failed"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: An emergency call from a phone at {{ $labels.instance }} did not get through.
          description: Reach the caller in another way. The call's record has the rule built-in:emergency, and the reason.
      - alert: TandemTrunkDown
        expr: tandem_trunk_targets{health="down"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A server of an outbound trunk does not answer {{ $labels.instance }}.
          description: "`tandem trunk health` names the trunk and the server."
      - alert: TandemRegistrationFailed
        expr: tandem_trunk_registrations{stage="failed"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A trunk on {{ $labels.instance }} cannot register.
          description: "`tandem trunk health` shows the registrar's answer."
      # The rules by trunk need 20 calls, so that one bad call of a quiet trunk raises no alert.
      - alert: TandemTrunkCallsFail
        expr: |
          sum by (job, trunk, direction) (increase(tandem_call_attempts_total{outcome!="failed"}[15m]))
          / (sum by (job, trunk, direction) (increase(tandem_call_attempts_total[15m])) >= 20) < 0.8
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: More than 20 % of the {{ $labels.direction }} calls of trunk {{ $labels.trunk }} fail (NER).
          description: "`tandem call list` shows their reasons, and `tandem explain --call ID` the remedy."
      # Compared with the trunk's own past, because a normal ASR may be 10 % or 100 %.
      - alert: TandemTrunkAnswersDrop
        expr: |
          sum by (job, trunk, direction) (increase(tandem_call_attempts_total{outcome="answered"}[15m]))
          / (sum by (job, trunk, direction) (increase(tandem_call_attempts_total{outcome!="application-failed"}[15m])) >= 20)
          < 0.5 * sum by (job, trunk, direction) (increase(tandem_call_attempts_total{outcome="answered"}[1d]))
          / sum by (job, trunk, direction) (increase(tandem_call_attempts_total{outcome!="application-failed"}[1d]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.direction }} calls of trunk {{ $labels.trunk }} are answered half as often as usual (ASR).
          description: Check the phones that inbound calls ring. For outbound calls, ask the provider whether your numbers are blocked.
      - alert: TandemTrunkRingsLate
        expr: |
          histogram_quantile(0.9, sum by (job, trunk, direction, le) (rate(tandem_call_pdd_seconds_bucket[15m]))) > 6
          and sum by (job, trunk, direction) (increase(tandem_call_pdd_seconds_count[15m])) >= 20
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 10 % of the calls of trunk {{ $labels.trunk }} take over 6 s to ring (PDD).
          description: "`tandem call trace ID` shows which response is late."
      - alert: TandemTrunkPoorAudio
        expr: |
          sum by (job, trunk, direction) (increase(tandem_call_trunk_mos_bucket{le="3.6"}[15m]))
          / (sum by (job, trunk, direction) (increase(tandem_call_trunk_mos_count[15m])) >= 20) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 10 % of the calls of trunk {{ $labels.trunk }} have a MOS of 3.6 or less.
          description: "`tandem call trace ID` shows the loss and jitter of a call."
      - alert: TandemPoorAudio
        expr: |
          sum by (job) (rate(tandem_call_mos_bucket{le="3.6"}[10m]))
          / sum by (job) (rate(tandem_call_mos_count[10m])) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: More than 10 % of the calls in {{ $labels.job }} have a MOS of 3.6 or less.
          description: "`tandem call trace ID` shows the loss and jitter of a call."
      - alert: TandemMediaBusy
        expr: max by (job, instance) (tandem_thread_load) > 0.6
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The media or WebRTC threads of {{ $labels.instance }} are nearly full.
          description: The node rejects new calls at `limits.thread_load`, by default 70 %. Add cores or a gateway.
      - alert: TandemMediaStalls
        expr: rate(tandem_rtp_stalls_total[5m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The media threads of {{ $labels.instance }} run late.
          description: Callers hear gaps. Give the node more processor time, or fewer calls.
      - alert: TandemRepeatedPanics
        expr: increase(tandem_panics_total[15m]) > 1.5
        labels: {severity: critical}
        annotations:
          summary: Calls or requests keep causing panics at {{ $labels.instance }}.
          description: >-
            Each panic ends one call or request, and the others continue. `tandem call list --reason internal` lists the
            calls. See "If a node has a panic" in docs/reference/upgrade-reference.md.
  - name: tandem-integrations
    rules:
      - alert: TandemCallersWaitForAgents
        expr: sum by (job) (tandem_agent_jobs{state="waiting"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Jobs in {{ $labels.job }} wait for an agent worker.
          description: "`tandem agent jobs` shows why. Start more workers."
      # Three calls, so that one failure of a quiet agent raises no alert.
      - alert: TandemAgentFails
        expr: |
          (sum by (job, agent) (increase(tandem_agent_calls_total{outcome="failed"}[15m])) >= 3)
          / sum by (job, agent) (increase(tandem_agent_calls_total[15m])) > 0.05
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The agent {{ $labels.agent }} falls silent or does not come in more than 5 % of its calls.
          description: "`tandem stats --by agent` counts the failures, and `tandem call show ID` has the notices of a call."
      - alert: TandemApplicationFails
        expr: |
          (sum by (job, rule, application) (increase(tandem_application_calls_total{outcome="failed"}[15m])) >= 3)
          / sum by (job, rule, application) (increase(tandem_application_calls_total[15m])) > 0.05
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The application {{ $labels.application }}{{ with $labels.rule }} of rule {{ . }}{{ end }} fails in more than 5 % of its calls.
          description: "`tandem call list` shows the calls, and `tandem call trace ID` the request that has failed."
      - alert: TandemWebhooksDelayed
        expr: tandem_webhook_delay_seconds > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A webhook receiver of {{ $labels.instance }} is unreachable or too slow.
          description: "`tandem webhook list` shows the last error."
      - alert: TandemWebhooksUndelivered
        expr: |
          sum by (job, instance) (
            (tandem_webhook_deliveries_total{outcome=~"failed|dropped"}
              unless last_over_time(tandem_webhook_deliveries_total{outcome=~"failed|dropped"}[1h] offset 10m))
            or increase(tandem_webhook_deliveries_total{outcome=~"failed|dropped"}[10m])
          ) > 0
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} could not deliver webhook events.
          description: Repair the receiver, then run `tandem webhook resend --failed`.
      - alert: TandemWebhookStorageFailed
        expr: tandem_webhook_storage_failed == 1
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} cannot store webhook events.
          description: A restart would lose the undelivered ones. Free space on the disk.
      - alert: TandemRecordsWait
        expr: tandem_records_failing == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot write call records to {{ $labels.place }}.
          description: They wait, and calls go on. `tandem call list` names the cause.
      - alert: TandemRecordsDropped
        expr: increase(tandem_records_total{outcome="dropped"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} loses call records.
          description: Its disk has been full or stalled for too long. Free space, or lower records.max_bytes.
      - alert: TandemRecordingsFail
        expr: |
          sum by (job, instance, step) (
            (tandem_recording_errors_total
              unless last_over_time(tandem_recording_errors_total[1h] offset 10m))
            or increase(tandem_recording_errors_total[10m])
          ) > 0
        labels: {severity: warning}
        annotations:
          summary: Recordings on {{ $labels.instance }} fail at the step {{ $labels.step }}.
          description: Check the disk and the bucket. `tandem recording list` shows the affected recordings.
      - alert: TandemHomerDropsMessages
        expr: rate(tandem_hep_dropped_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: SIP messages of {{ $labels.instance }} do not reach Homer.
          description: Check Homer and the connection to it.
