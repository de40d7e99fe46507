//! The table of all metrics. `docs/reference/metrics.md` is generated from it. A name ends with its unit, as Prometheus recommends.

use metrics::{describe_counter, describe_gauge, describe_histogram};
use metrics_exporter_prometheus::{BuildError, Matcher, PrometheusBuilder, PrometheusHandle};

/// Time from an INVITE to its 200, from 100 µs on.
const SETUP_BUCKETS: &[f64] = &[
    0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.05, 0.1, 0.5, 1.0, 5.0, 30.0, 180.0,
];
/// Time to match one call, from 250 ns on.
const MATCH_BUCKETS: &[f64] = &[2.5e-7, 5e-7, 1e-6, 2e-6, 5e-6, 1e-5, 5e-5, 1e-3];
/// Time to commit a command, including an fsync.
const COMMIT_BUCKETS: &[f64] = &[
    0.0005, 0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0,
];
/// Interarrival jitter of a complete call.
const JITTER_BUCKETS: &[f64] = &[0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1];
/// Mean opinion scores: 4.3 and more is the quality of the telephone network; below 3.6, many users are dissatisfied
/// (ITU-T G.107 annex B).
const MOS_BUCKETS: &[f64] = &[1.5, 2.0, 2.6, 3.1, 3.6, 4.0, 4.3];
/// The usual level of telephone speech is -26 dBov (ITU-T P.56).
const LEVEL_BUCKETS: &[f64] = &[-50.0, -44.0, -38.0, -32.0, -26.0, -20.0, -14.0, -8.0];
/// A reply within a second feels natural, and callers ask again after about five.
const WAIT_BUCKETS: &[f64] = &[0.5, 1.0, 1.5, 2.0, 3.0, 5.0, 10.0, 20.0, 60.0];
const TALK_BUCKETS: &[f64] = &[10.0, 30.0, 120.0, 600.0];
/// From a read in memory to a request that waits until a callee answers.
const API_BUCKETS: &[f64] = &[0.001, 0.005, 0.025, 0.1, 0.25, 1.0, 5.0, 15.0, 60.0];
/// A rule may wait for 10 s.
const CALLBACK_BUCKETS: &[f64] = &[0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.0, 10.0];
const TRANSCRIPTION_BUCKETS: &[f64] = &[0.1, 0.25, 0.5, 1.0, 2.0, 5.0, 10.0, 30.0];
/// Callers begin to hang up after about 6 s of silence.
const PDD_BUCKETS: &[f64] = &[0.1, 0.5, 1.0, 2.0, 3.0, 4.0, 6.0, 10.0];
/// Carriers count calls of up to 6 s as short.
const DURATION_BUCKETS: &[f64] = &[6.0, 30.0, 120.0, 600.0, 3600.0];

enum Kind {
    Counter,
    Gauge,
    /// Has the upper bounds of its buckets.
    Histogram(&'static [f64]),
}

macro_rules! table {
    ($($constant:ident = $name:literal, $kind:ident $(($buckets:ident))?, $help:literal;)+) => {
        $(pub(super) const $constant: &str = $name;)+
        const TABLE: &[(&str, Kind, &str)] = &[$(($name, Kind::$kind $(($buckets))?, $help)),+];
    };
}

table! {
    PANICS = "tandem_panics_total", Counter, "Panics in this process. Each is a bug, and has usually ended one request, connection or call";
    TASKS = "tandem_tasks", Gauge, "Asynchronous tasks in this process";
    CALLS = "tandem_calls_total", Counter, "Inbound calls, by verdict";
    CALLS_ENDED = "tandem_calls_ended_total", Counter, "Ended calls, by reason code and final SIP status of the INVITE";
    CALLS_ACTIVE = "tandem_calls_active", Gauge, "Calls in progress, ringing or answered";
    CALL_SETUP_SECONDS = "tandem_call_setup_seconds", Histogram(SETUP_BUCKETS), "Time from an INVITE to its 200 response";
    MATCH_SECONDS = "tandem_match_seconds", Histogram(MATCH_BUCKETS), "Time to match a call to its trunk and rule";
    PLACEMENTS = "tandem_placements_total", Counter, "Outbound calls requested on this node, by choice of gateway";
    SIP_TRANSACTIONS = "tandem_sip_transactions", Gauge, "Open SIP transactions, by side";
    SIP_MESSAGES = "tandem_sip_messages_total", Counter, "SIP requests and irregular SIP messages, by kind";
    CAPTURED_MESSAGES = "tandem_captured_messages_total", Counter, "Recorded SIP messages";
    CAPTURE_BYTES = "tandem_capture_bytes", Gauge, "Memory used by recorded SIP messages";
    HEP_DROPPED = "tandem_hep_dropped_total", Counter, "SIP messages dropped before they reached Homer";
    WAIT_FALLBACKS = "tandem_wait_fallbacks_total", Counter, "Fallbacks, by kind";
    SCRIPT_ERRORS = "tandem_script_errors_total", Counter, "Errors of voice URLs, TwiML and the streams of calls, by reason";
    SIPREC_SESSIONS = "tandem_siprec_sessions_total", Counter, "SIPREC sessions, by outcome";
    AGENT_WORKERS = "tandem_agent_workers", Gauge, "Agent workers of all nodes";
    AGENT_JOBS = "tandem_agent_jobs", Gauge, "Jobs of this node's rooms, by state";
    AGENT_JOB_ERRORS = "tandem_agent_job_errors_total", Counter, "Jobs that were delayed or interrupted, by error";
    WEBRTC_LIMITED = "tandem_webrtc_limited_total", Counter, "Input of WebRTC clients that was refused, dropped or delayed, by limit";
    LIVEKIT_RECONNECTS = "tandem_livekit_reconnects_total", Counter, "Calls that returned to an external LiveKit server, by method";
    TURN_ALLOCATIONS = "tandem_turn_allocations", Gauge, "Open TURN allocations";
    TURN_REFUSED = "tandem_turn_refused_total", Counter, "Refused TURN requests, by reason";
    WEBRTC_CLIENTS = "tandem_webrtc_clients", Gauge, "Connected WebRTC clients";
    WEBRTC_ENDED = "tandem_webrtc_ended_total", Counter, "WebRTC clients that are no longer connected, by cause";
    REVISION = "tandem_revision", Gauge, "Last applied revision of the catalog";
    CATALOG_OBJECTS = "tandem_catalog_objects", Gauge, "Trunks and rules in the catalog";
    COMMITS = "tandem_commits_total", Counter, "Commands, by outcome";
    COMMIT_SECONDS = "tandem_commit_seconds", Histogram(COMMIT_BUCKETS), "Time from a command until its revision is durable";
    ROOMS = "tandem_rooms", Gauge, "Rooms";
    PARTICIPANTS = "tandem_participants", Gauge, "Participants in all rooms";
    RTP_LEGS = "tandem_rtp_legs", Gauge, "Open media legs";
    RTP_STALLS = "tandem_rtp_stalls_total", Counter, "Delays of a media thread by more than 20 ms";
    RTP_PACKETS = "tandem_rtp_packets_total", Counter, "RTP packets, by outcome";
    RTP_DROPPED = "tandem_rtp_dropped_total", Counter, "Received RTP packets that were dropped, by reason";
    RTP_JITTER_SECONDS = "tandem_rtp_jitter_seconds", Histogram(JITTER_BUCKETS), "Interarrival jitter of a call (RFC 3550), recorded at its end";
    CALL_MOS = "tandem_call_mos", Histogram(MOS_BUCKETS), "Estimated quality of a caller's audio as mean opinion score, recorded at the call's end";
    CALL_LEVEL_DBOV = "tandem_call_level_dbov", Histogram(LEVEL_BUCKETS), "Speech volume of a caller in dBov, recorded at the call's end";
    TRUNK_TARGETS = "tandem_trunk_targets", Gauge, "Servers of outbound trunks that this node probes with OPTIONS, by health";
    TRUNK_PROBES = "tandem_trunk_probes_total", Counter, "OPTIONS probes to servers of outbound trunks, by outcome";
    TRUNK_REGISTRATIONS = "tandem_trunk_registrations", Gauge, "Registrations of outbound trunks on this node, by stage";

    AGENT_CALLS = "tandem_agent_calls_total", Counter, "Ended calls of an agent. The outcome is `failed` if it fell silent or did not come, and else `served`";
    AGENT_WAITING_JOBS = "tandem_agent_waiting_jobs", Gauge, "Jobs of this node's rooms that wait for a worker of an agent";
    AGENT_IGNORED_INTERRUPTIONS = "tandem_agent_ignored_interruptions_total", Counter, "Sentences of callers that an agent has talked through";
    AGENT_CALL_TALK_SECONDS = "tandem_agent_call_talk_seconds", Histogram(TALK_BUCKETS), "Speech in a call with an agent, recorded at its end. The speaker is `agent` or `peer`";
    AGENT_REPLY_SECONDS = "tandem_agent_reply_seconds", Histogram(WAIT_BUCKETS), "Time from the end of a caller's words to the reply of an agent";
    AGENT_LONGEST_WAIT_SECONDS = "tandem_agent_longest_wait_seconds", Histogram(WAIT_BUCKETS), "The longest wait for a reply in a call, also in vain, recorded at its end";
    API_REQUESTS = "tandem_api_requests_total", Counter, "API requests of this node's clients. The code is `ok`, that of Twirp's error, or `canceled` after a timeout or a disconnection";
    API_REQUEST_SECONDS = "tandem_api_request_seconds", Histogram(API_BUCKETS), "Time to serve an API request, including its way to the leader";
    APPLICATION_CALLS = "tandem_application_calls_total", Counter, "Ended calls of an application, named by its hosts and agents. The outcome is `failed` if the application is to blame, and else `served`";
    AUDIT_ENTRIES_WAITING = "tandem_audit_entries_waiting", Gauge, "Downloads and erasures at this node that the history does not have yet";
    AUTH_FAILURES = "tandem_auth_failures_total", Counter, "Refused credentials, by interface";
    LOCKOUTS = "tandem_lockouts_total", Counter, "Lock-outs of sources, by interface";
    CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS = "tandem_certificate_expiry_timestamp_seconds", Gauge, "When this node's certificate for other nodes expires, since 1970";
    CERTIFICATE_AUTHORITY = "tandem_certificate_authority", Gauge, "1 for the CA of that certificate, or for `files`; 0 for its former ones";
    TLS_CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS = "tandem_tls_certificate_expiry_timestamp_seconds", Gauge, "When the first certificate for HTTPS, SIP and TURN expires, since 1970";
    STALENESS_SECONDS = "tandem_staleness_seconds", Gauge, "Age of the oldest change that this node may lack; +Inf before the first contact with a leader";
    REVISION_LAG = "tandem_revision_lag", Gauge, "Revisions that this node is behind the leader";
    IS_LEADER = "tandem_is_leader", Gauge, "1 if this node is the leader, otherwise 0";
    HISTORY_OLDEST_REVISION = "tandem_history_oldest_revision", Gauge, "Revision up to which this node has compacted its journal; 0 before the first compaction";
    TERM = "tandem_term", Gauge, "Raft term of this node";
    APPLY_LAG_ENTRIES = "tandem_apply_lag_entries", Gauge, "Log entries that this node has received and not yet applied";
    LOG_STOPPED = "tandem_log_stopped", Gauge, "1 if this node's log has stopped and accepts no changes, otherwise 0";
    CLUSTER_WRITABLE = "tandem_cluster_writable", Gauge, "1 if the cluster can record changes, as far as this node knows, otherwise 0";
    VOTERS = "tandem_voters", Gauge, "Members with a vote";
    JOURNALS_DIFFERING = "tandem_journals_differing", Gauge, "Members whose journal differs from the leader's";
    DISK_FREE_BYTES = "tandem_disk_free_bytes", Gauge, "Free space for the data directory";
    FAILOVER_CALLS = "tandem_failover_calls_total", Counter, "Failovers of calls, by outcome";
    FAILOVER_COPIES = "tandem_failover_copies", Gauge, "Copies of calls, by holder";
    FAILOVER_PROTECTED = "tandem_failover_protected", Gauge, "1 while calls are copied to this place";
    FAILOVER_UNPROTECTED_CALLS = "tandem_failover_unprotected_calls", Gauge, "Answered calls of this gateway that no standby at this place can continue";
    HEALTH_CHECK = "tandem_health_check", Gauge, "Problems that this node knows of, by health check; 0 while the check passes";
    CALLS_LIMITED = "tandem_calls_limited_total", Counter, "Calls, transfers and redirections that a limit of a trunk, key or token stopped, by reason";
    NEW_DESTINATIONS = "tandem_new_destinations_total", Counter, "First calls of an API key to a destination, by key";
    EMERGENCY_CALLS = "tandem_emergency_calls_total", Counter, "Calls of phones to emergency numbers, by step: dialled, or failed";
    API_LIMITED = "tandem_api_limited_total", Counter, "API requests that were refused, by limit";
    CONNECTIONS_LIMITED = "tandem_connections_limited_total", Counter, "Connections that were closed to keep a port available, by port";
    PACING_WAITING_CALLS = "tandem_pacing_waiting_calls", Gauge, "Calls that were requested at this node, and wait for the rate of their trunk";
    PACING_TURNS = "tandem_pacing_turns_total", Counter, "Calls that have asked for a turn at a trunk with a rate, by outcome";
    PEER_REQUESTS = "tandem_peer_requests_total", Counter, "Requests of this node to other nodes, without Raft and streams, by method and outcome";
    PHONE_BINDINGS = "tandem_phone_bindings", Gauge, "Contacts registered at this node";
    PHONE_REGISTRATIONS = "tandem_phone_registrations_total", Counter, "REGISTER requests, by outcome";
    PHONE_SUBSCRIPTIONS = "tandem_phone_subscriptions", Gauge, "Subscriptions at this node";
    BUILD_INFO = "tandem_build_info", Gauge, "Always 1; its label has the release of this node";
    RECORDINGS_ACTIVE = "tandem_recordings_active", Gauge, "Recordings in progress on this node";
    RECORDING_ERRORS = "tandem_recording_errors_total", Counter, "Failed steps of recordings, by step";
    RECORDS = "tandem_records_total", Counter, "Records of ended calls, by outcome: written, dropped, without-trace or without-copy";
    RECORDS_FAILING = "tandem_records_failing", Gauge, "1 while call records cannot be written, by place: outbox, sqlite or postgres";
    RECORDS_WAITING_BYTES = "tandem_records_waiting_bytes", Gauge, "Call records that wait on disk for a database or for a second node";
    ROUTE_SET_FAILOVERS = "tandem_route_set_failovers_total", Counter, "Calls that went on to the next trunk of their route set. The cause is `refused`, or `silent` if the caller had to wait";
    ROUTE_SET_FAILING_TRUNKS = "tandem_route_set_failing_trunks", Gauge, "Trunks that the route sets of this gateway skip, because their last calls have failed";
    ROUTE_CALLBACKS = "tandem_route_callbacks_total", Counter, "Routing callbacks, by outcome. After any but answered and refused, the call has followed its rule";
    ROUTE_CALLBACK_SECONDS = "tandem_route_callback_seconds", Histogram(CALLBACK_BUCKETS), "Time for which a call has waited for its routing callback";
    STREAMS_ACTIVE = "tandem_streams_active", Gauge, "Media streams on this node, connecting or connected";
    STREAMS_ENDED = "tandem_streams_ended_total", Counter, "Ended media streams, by outcome: finished, stopped, removed, or the reason code of a failure";
    THREAD_LOAD = "tandem_thread_load", Gauge, "Share of its available time that a media or WebRTC thread works, from 0 to 1; `all` is their share of all cores";
    TRANSCRIPTIONS = "tandem_transcriptions_total", Counter, "Utterances and recorded messages for the speech recogniser. The source is `utterance` or `message`, and the outcome is `text`, `empty` or a reason code";
    TRANSCRIPTION_SECONDS = "tandem_transcription_seconds", Histogram(TRANSCRIPTION_BUCKETS), "Time until the speech recogniser's result, by source, with the wait for a free request";
    CALL_ATTEMPTS = "tandem_call_attempts_total", Counter, "Ended calls of a trunk. The outcome is `answered`, `unanswered` (nobody's failure), `application-failed` (before the answer) or `failed`";
    CALLS_CONCURRENT = "tandem_calls_concurrent", Gauge, "Calls of a trunk in progress, ringing or answered";
    CALL_PDD_SECONDS = "tandem_call_pdd_seconds", Histogram(PDD_BUCKETS), "Post-dial delay: time from the INVITE to the first 180 or 183, or else to the answer";
    CALL_DURATION_SECONDS = "tandem_call_duration_seconds", Histogram(DURATION_BUCKETS), "Time from the answer of a trunk's call to its end";
    CALL_TRUNK_MOS = "tandem_call_trunk_mos", Histogram(MOS_BUCKETS), "Estimated quality of the audio from a trunk as mean opinion score, recorded at a call's end";
    WEBHOOK_DELIVERIES = "tandem_webhook_deliveries_total", Counter, "Webhook deliveries, by outcome";
    WEBHOOK_COPIES = "tandem_webhook_copies", Gauge, "Undelivered webhook events of other nodes that this node has a copy of";
    WEBHOOK_BACKLOG = "tandem_webhook_backlog", Gauge, "Undelivered webhook events, by state";
    WEBHOOK_DELAY_SECONDS = "tandem_webhook_delay_seconds", Gauge, "Waiting time of the oldest pending webhook event";
    WEBHOOK_STORAGE_FAILED = "tandem_webhook_storage_failed", Gauge, "1 while webhook events cannot be written to disk";
}

/// Installs the recorder of this process, and describes every metric to it.
pub(super) fn install_recorder() -> Result<PrometheusHandle, BuildError> {
    let mut builder = PrometheusBuilder::new();
    for (name, kind, _) in TABLE {
        if let Kind::Histogram(buckets) = kind {
            builder = builder.set_buckets_for_metric(Matcher::Full((*name).to_owned()), buckets)?;
        }
    }
    let handle = builder.install_recorder()?;
    for (name, kind, help) in TABLE {
        match kind {
            Kind::Counter => describe_counter!(*name, *help),
            Kind::Gauge => describe_gauge!(*name, *help),
            Kind::Histogram(_) => describe_histogram!(*name, *help),
        }
    }
    Ok(handle)
}
