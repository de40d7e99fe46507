# For `promtool test rules`.
rule_files: [alerts.yaml]
tests:
  # A cluster is healthy for 30 minutes, and then has every fault but a missing voter.
  - interval: 1m
    input_series:
      - {series: 'up{job="tandem",instance="a"}', values: 1x30 0x30}
      - {series: 'tandem_is_leader{job="tandem",instance="a"}', values: 1x30 0x30}
      - {series: 'tandem_cluster_writable{job="tandem",instance="a"}', values: 1x30 0x30}
      - {series: 'tandem_journals_differing{job="tandem",instance="a"}', values: 0x30 1x30}
      - {series: 'tandem_certificate_expiry_timestamp_seconds{job="tandem",instance="a"}', values: 604800x30 86400x30}
      - {series: 'tandem_tls_certificate_expiry_timestamp_seconds{job="tandem",instance="a"}', values: 2592000x30 86400x30}
      - {series: 'tandem_log_stopped{job="tandem",instance="a"}', values: 0x30 1x30}
      - {series: 'tandem_staleness_seconds{job="tandem",instance="a"}', values: 0x30 60+60x30}
      - {series: 'tandem_revision{job="tandem",instance="a"}', values: 0+1x30 30x30}
      - {series: 'tandem_revision{job="tandem",instance="b"}', values: 0+1x61}
      - {series: 'tandem_term{job="tandem",instance="a"}', values: 1x30 2+1x30}
      - {series: 'tandem_commit_seconds_bucket{job="tandem",instance="a",le="0.5"}', values: 0+10x30 300x30}
      - {series: 'tandem_commit_seconds_bucket{job="tandem",instance="a",le="1"}', values: 0+10x61}
      - {series: 'tandem_commit_seconds_bucket{job="tandem",instance="a",le="+Inf"}', values: 0+10x61}
      - {series: 'tandem_calls_ended_total{job="tandem",instance="a",reason="caller-hangup"}', values: 0+100x61}
      - {series: 'tandem_calls_ended_total{job="tandem",instance="a",reason="no-rule"}', values: 0+1x30 30+50x30}
      - {series: 'tandem_calls_ended_total{job="tandem",instance="a",reason="no-port"}', values: _x55 1x5}
      - {series: 'tandem_calls_ended_total{job="tandem",instance="a",reason="room-lost"}', values: 1x55 2x5}
      - {series: 'tandem_sip_messages_total{job="tandem",instance="a",kind="overloaded"}', values: 0x30 0+9x30}
      - {series: 'tandem_placements_total{job="tandem",instance="a",outcome="none"}', values: _x55 1x5}
      - {series: 'tandem_emergency_calls_total{job="tandem",instance="a",step="dialled"}', values: 0x55 1x5}
      - {series: 'tandem_emergency_calls_total{job="tandem",instance="a",step="failed"}', values: 0x55 1x5}
      - {series: 'tandem_trunk_targets{job="tandem",instance="a",health="down"}', values: 0x30 1x30}
      - {series: 'tandem_trunk_registrations{job="tandem",instance="a",stage="failed"}', values: 0x30 1x30}
      - {series: 'tandem_call_mos_bucket{job="tandem",instance="a",le="3.6"}', values: 0+1x30 30+50x30}
      - {series: 'tandem_call_mos_count{job="tandem",instance="a"}', values: 0+100x61}
      - {series: 'tandem_thread_load{job="tandem",instance="a",thread="rtp-0"}', values: 0.3x30 0.65x30}
      - {series: 'tandem_rtp_stalls_total{job="tandem",instance="a"}', values: 0+1x30 30+60x30}
      - {series: 'tandem_panics_total{job="tandem",instance="a"}', values: 0x20 1x29 2x4 3x5}
      - {series: 'tandem_agent_jobs{job="tandem",instance="a",state="waiting"}', values: 0x30 2x30}
      - {series: 'tandem_agent_calls_total{job="tandem",instance="a",agent="desk",outcome="served"}', values: 0+5x61}
      - {series: 'tandem_agent_calls_total{job="tandem",instance="a",agent="desk",outcome="failed"}', values: 0x30 0+1x30}
      - {series: 'tandem_webhook_delay_seconds{job="tandem",instance="a"}', values: 1x30 60+60x30}
      - {series: 'tandem_webhook_deliveries_total{job="tandem",instance="a",outcome="failed"}', values: _x55 1x5}
      - {series: 'tandem_webhook_storage_failed{job="tandem",instance="a"}', values: 0x30 1x30}
      - {series: 'tandem_records_failing{job="tandem",instance="a",place="postgres"}', values: 0x30 1x30}
      - {series: 'tandem_records_total{job="tandem",instance="a",outcome="dropped"}', values: 0x30 0+9x30}
      - {series: 'tandem_recording_errors_total{job="tandem",instance="a",step="upload"}', values: _x55 1x5}
      - {series: 'tandem_hep_dropped_total{job="tandem",instance="a"}', values: 0x30 0+9x30}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="TandemNodeDown"}', value: 1}
          - {labels: '{alertname="TandemNoLeader"}', value: 1}
          - {labels: '{alertname="TandemNotWritable"}', value: 1}
          - {labels: '{alertname="TandemJournalsDiffer"}', value: 1}
          - {labels: '{alertname="TandemCertificateExpiring"}', value: 1}
          - {labels: '{alertname="TandemPublicCertificateExpiring"}', value: 1}
          - {labels: '{alertname="TandemLogStopped"}', value: 1}
          - {labels: '{alertname="TandemNodeCutOff"}', value: 1}
          - {labels: '{alertname="TandemNodeBehind"}', value: 1}
          - {labels: '{alertname="TandemFrequentElections"}', value: 1}
          - {labels: '{alertname="TandemSlowCommits"}', value: 1}
          - {labels: '{alertname="TandemCallsUnmatched"}', value: 1}
          - {labels: '{alertname="TandemOverloaded"}', value: 1}
          - {labels: '{alertname="TandemSipOverloaded"}', value: 1}
          - {labels: '{alertname="TandemNoGateway"}', value: 1}
          - {labels: '{alertname="TandemRoomsLost"}', value: 1}
          - {labels: '{alertname="TandemEmergencyCall"}', value: 1}
          - {labels: '{alertname="TandemEmergencyCallFailed"}', value: 1}
          - {labels: '{alertname="TandemTrunkDown"}', value: 1}
          - {labels: '{alertname="TandemRegistrationFailed"}', value: 1}
          - {labels: '{alertname="TandemPoorAudio"}', value: 1}
          - {labels: '{alertname="TandemMediaBusy"}', value: 1}
          - {labels: '{alertname="TandemMediaStalls"}', value: 1}
          - {labels: '{alertname="TandemRepeatedPanics"}', value: 1}
          - {labels: '{alertname="TandemCallersWaitForAgents"}', value: 1}
          - {labels: '{alertname="TandemAgentFails"}', value: 1}
          - {labels: '{alertname="TandemWebhooksDelayed"}', value: 1}
          - {labels: '{alertname="TandemWebhooksUndelivered"}', value: 1}
          - {labels: '{alertname="TandemWebhookStorageFailed"}', value: 1}
          - {labels: '{alertname="TandemRecordsWait"}', value: 1}
          - {labels: '{alertname="TandemRecordsDropped"}', value: 1}
          - {labels: '{alertname="TandemRecordingsFail"}', value: 1}
          - {labels: '{alertname="TandemHomerDropsMessages"}', value: 1}
  # A voter returns with a new disk after 30 minutes. Node b still counts three voters.
  - interval: 1m
    input_series:
      - {series: 'tandem_is_leader{job="tandem",instance="a"}', values: 1x60}
      - {series: 'tandem_is_leader{job="tandem",instance="b"}', values: 0x60}
      - {series: 'tandem_voters{job="tandem",instance="a"}', values: 3x30 2x30}
      - {series: 'tandem_voters{job="tandem",instance="b"}', values: 3x60}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 40m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="TandemVoterMissing"}', value: 1}
  # Commits between regions take 100 to 500 ms, and node b has not joined yet. Neither raises an alert of the cluster.
  - interval: 1m
    input_series:
      - {series: 'tandem_is_leader{job="tandem",instance="a"}', values: 1x60}
      - {series: 'tandem_is_leader{job="tandem",instance="b"}', values: 0x60}
      - {series: 'tandem_voters{job="tandem",instance="a"}', values: 3x60}
      - {series: 'tandem_voters{job="tandem",instance="b"}', values: 0x60}
      - {series: 'tandem_cluster_writable{job="tandem",instance="a"}', values: 1x60}
      - {series: 'tandem_cluster_writable{job="tandem",instance="b"}', values: 0x60}
      - {series: 'tandem_commit_seconds_bucket{job="tandem",instance="a",le="0.1"}', values: 0x60}
      - {series: 'tandem_commit_seconds_bucket{job="tandem",instance="a",le="0.5"}', values: 0+10x60}
      - {series: 'tandem_commit_seconds_bucket{job="tandem",instance="a",le="+Inf"}', values: 0+10x60}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 60m, exp_samples: []}
  # After an hour, four trunks get a fault each. The callees of `campaign` seldom answer, and `quiet` has too few calls to judge.
  - interval: 1m
    input_series:
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="failing",direction="outbound",outcome="answered"}', values: 0+10x60 600+6x40}
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="failing",direction="outbound",outcome="failed"}', values: 0x60 0+4x40}
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="blocked",direction="outbound",outcome="answered"}', values: 0+10x60 600x40}
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="blocked",direction="outbound",outcome="unanswered"}', values: 0x60 0+10x40}
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="campaign",direction="outbound",outcome="answered"}', values: 0+1x101}
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="campaign",direction="outbound",outcome="unanswered"}', values: 0+9x101}
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="quiet",direction="outbound",outcome="answered"}', values: 0x101}
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="quiet",direction="outbound",outcome="failed"}', values: 0+1x101}
      - {series: 'tandem_call_pdd_seconds_bucket{job="tandem",trunk="slow",direction="outbound",le="6"}', values: 0+10x60 600+5x40}
      - {series: 'tandem_call_pdd_seconds_bucket{job="tandem",trunk="slow",direction="outbound",le="10"}', values: 0+10x101}
      - {series: 'tandem_call_pdd_seconds_bucket{job="tandem",trunk="slow",direction="outbound",le="+Inf"}', values: 0+10x101}
      - {series: 'tandem_call_pdd_seconds_count{job="tandem",trunk="slow",direction="outbound"}', values: 0+10x101}
      - {series: 'tandem_call_trunk_mos_bucket{job="tandem",trunk="lossy",direction="outbound",le="3.6"}', values: 0x60 0+5x40}
      - {series: 'tandem_call_trunk_mos_count{job="tandem",trunk="lossy",direction="outbound"}', values: 0+10x101}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 59m, exp_samples: []}
      - expr: count by (alertname, trunk) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="TandemTrunkCallsFail",trunk="failing"}', value: 1}
          - {labels: '{alertname="TandemTrunkAnswersDrop",trunk="blocked"}', value: 1}
          - {labels: '{alertname="TandemTrunkRingsLate",trunk="slow"}', value: 1}
          - {labels: '{alertname="TandemTrunkPoorAudio",trunk="lossy"}', value: 1}
  # An application dies after an hour. Its trunk raises no alert, and neither does an application that rarely fails.
  - interval: 1m
    input_series:
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="good",direction="inbound",outcome="answered"}', values: 0+10x60 600x40}
      - {series: 'tandem_call_attempts_total{job="tandem",trunk="good",direction="inbound",outcome="application-failed"}', values: 0x60 0+10x40}
      - {series: 'tandem_application_calls_total{job="tandem",rule="menu",application="ivr.test",outcome="served"}', values: 0+10x60 600x40}
      - {series: 'tandem_application_calls_total{job="tandem",rule="menu",application="ivr.test",outcome="failed"}', values: 0x60 0+10x40}
      - {series: 'tandem_application_calls_total{job="tandem",rule="bot",application="bot.test",outcome="served"}', values: 0+99x101}
      - {series: 'tandem_application_calls_total{job="tandem",rule="bot",application="bot.test",outcome="failed"}', values: 0+1x101}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 59m, exp_samples: []}
      - expr: count by (alertname, rule, application) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="TandemApplicationFails",rule="menu",application="ivr.test"}', value: 1}
  # Node b is upgraded after 5 minutes, which wakes nobody. After 20 it dies with its calls and its address, and loses its target.
  - interval: 1m
    input_series:
      - {series: 'tandem_health_check{job="tandem",instance="a",check="member-away",severity="warning"}', values: 0x4 1 0x13 1x20}
      - {series: 'tandem_health_check{job="tandem",instance="a",check="floating-ip-missing",severity="warning"}', values: 0x4 1 0x13 1x20}
      - {series: 'tandem_health_check{job="tandem",instance="a",check="calls-lost",severity="critical"}', values: 0x19 1x20}
      - {series: 'tandem_health_check{job="tandem",instance="b",check="calls-lost",severity="critical"}', values: 0x19 stale}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[19m])', eval_time: 19m, exp_samples: []}
      - expr: count by (alertname, check) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="TandemHealthCritical",check="calls-lost"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="TandemHealthCritical"}', value: 1}
          - {labels: '{alertname="TandemHealthWarning"}', value: 2}
          - {labels: '{alertname="TandemMemberAway"}', value: 1}
          - {labels: '{alertname="TandemFloatingIpMissing"}', value: 1}
