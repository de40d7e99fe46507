//! All metrics. Durations are in seconds; labels come from bounded sets.

/// Looks a metric up once, on its first use, which must follow [`install`]. A look-up costs twenty times as much as an update.
macro_rules! cached {
    ($kind:ident, $metric:expr) => {{
        static HANDLE: std::sync::LazyLock<metrics::$kind> = std::sync::LazyLock::new(|| $metric);
        &*HANDLE
    }};
}

mod agents;
mod api;
mod applications;
mod audit;
mod authentication;
mod certificates;
mod cluster;
mod disk;
mod failover;
mod health;
mod limits;
mod pacing;
mod peers;
mod phones;
mod process;
mod recordings;
mod records;
mod route_sets;
mod routing;
mod streams;
mod threads;
mod transcriptions;
mod trunks;
mod webhook;

use std::time::Duration;

use metrics::{
    Unit, counter, describe_counter, describe_gauge, describe_histogram, gauge, histogram,
};
use metrics_exporter_prometheus::{BuildError, Matcher, PrometheusBuilder, PrometheusHandle};

pub use agents::{AgentSeries, waiting_jobs};
pub use api::ApiRequest;
pub use applications::application_call;
pub use audit::audit_entries_waiting;
pub use authentication::{auth_failed, locked_out};
pub use certificates::{certificate, public_certificate};
pub use cluster::{ClusterGauges, cluster};
pub use disk::disk_free;
pub use failover::{
    failover_call, failover_copies, failover_protected, failover_unprotected_calls,
};
pub use health::health;
pub use limits::{api_limited, call_limited, connection_limited, emergency_call, new_destination};
pub use pacing::{pacing_turn, pacing_waiting};
pub use peers::peer_request;
pub use phones::{phone_bindings, phone_registration, phone_subscriptions};
pub use recordings::{recording_fault, recordings_active};
pub use records::{records, records_failing, records_waiting};
pub use route_sets::{failing_trunks, route_set_failover};
pub use routing::route_callback;
pub use streams::{ActiveStream, stream_ended};
pub use threads::thread_load;
pub use transcriptions::transcription;
pub use trunks::{DEFAULT_MAX_TRUNKS, TrunkCall, TrunkSeries, limit_trunks};
pub use webhook::{
    WebhookOutcome, webhook_backlog, webhook_copies, webhook_storage_failed, webhooks,
};

const CALLS: &str = "tandem_calls_total";
const CALLS_ENDED: &str = "tandem_calls_ended_total";
const CALLS_ACTIVE: &str = "tandem_calls_active";
const SETUP: &str = "tandem_call_setup_seconds";
const MATCH: &str = "tandem_match_seconds";
const TRANSACTIONS: &str = "tandem_sip_transactions";
const SIP_COUNTS: &str = "tandem_sip_messages_total";
const RTP_PACKETS: &str = "tandem_rtp_packets_total";
const RTP_DROPPED: &str = "tandem_rtp_dropped_total";
const RTP_JITTER: &str = "tandem_rtp_jitter_seconds";
const CALL_MOS: &str = "tandem_call_mos";
const CALL_LEVEL: &str = "tandem_call_level_dbov";
const CAPTURED: &str = "tandem_captured_messages_total";
const CAPTURE_OCTETS: &str = "tandem_capture_bytes";
const HEP_DROPPED: &str = "tandem_hep_dropped_total";
const RTP_LEGS: &str = "tandem_rtp_legs";
const RTP_STALLS: &str = "tandem_rtp_stalls_total";
const TRUNK_TARGETS: &str = "tandem_trunk_targets";
const TRUNK_PROBES: &str = "tandem_trunk_probes_total";
const TRUNK_REGISTRATIONS: &str = "tandem_trunk_registrations";
const ROOMS: &str = "tandem_rooms";
const PARTICIPANTS: &str = "tandem_participants";
const AGENT_WORKERS: &str = "tandem_agent_workers";
const AGENT_JOBS: &str = "tandem_agent_jobs";
const AGENT_JOB_ERRORS: &str = "tandem_agent_job_errors_total";
const WAIT_FALLBACKS: &str = "tandem_wait_fallbacks_total";
const SCRIPT_ERRORS: &str = "tandem_script_errors_total";
const SIPREC_SESSIONS: &str = "tandem_siprec_sessions_total";
const WEBRTC_CLIENTS: &str = "tandem_webrtc_clients";
const WEBRTC_LIMITED: &str = "tandem_webrtc_limited_total";
const LIVEKIT_RECONNECTS: &str = "tandem_livekit_reconnects_total";
const TURN_ALLOCATIONS: &str = "tandem_turn_allocations";
const TURN_REFUSED: &str = "tandem_turn_refused_total";
const WEBRTC_ENDED: &str = "tandem_webrtc_ended_total";
const REVISION: &str = "tandem_revision";
const OBJECTS: &str = "tandem_catalog_objects";
const PLACEMENTS: &str = "tandem_placements_total";
const COMMITS: &str = "tandem_commits_total";
const COMMIT_TIME: &str = "tandem_commit_seconds";
const PANICS: &str = "tandem_panics_total";
const TASKS: &str = "tandem_tasks";

/// Time from an INVITE to its 200, from 100 µs on.
const SETUP_BUCKETS: [f64; 14] = [
    0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.05, 0.1, 0.5, 1.0, 5.0, 30.0, 180.0,
];
/// Time to match one call, from 250 ns on.
const MATCH_BUCKETS: [f64; 8] = [2.5e-7, 5e-7, 1e-6, 2e-6, 5e-6, 1e-5, 5e-5, 1e-3];
/// Time to commit a command, including an fsync.
const COMMIT_BUCKETS: [f64; 10] = [
    0.0005, 0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0,
];
/// Interarrival jitter of a complete call.
const JITTER_BUCKETS: [f64; 8] = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1];

/// Mean opinion scores: 4.3 and more is the quality of the telephone network; below 3.6, many users are dissatisfied
/// (ITU-T G.107 annex B).
const MOS_BUCKETS: [f64; 7] = [1.5, 2.0, 2.6, 3.1, 3.6, 4.0, 4.3];
/// The usual level of telephone speech is -26 dBov (ITU-T P.56).
const LEVEL_BUCKETS: [f64; 8] = [-50.0, -44.0, -38.0, -32.0, -26.0, -20.0, -14.0, -8.0];

/// Access to the recorded metrics.
#[derive(Clone)]
pub struct MetricsPage(PrometheusHandle);

impl MetricsPage {
    /// Renders all metrics in Prometheus' text format.
    #[must_use]
    pub fn render(&self) -> String {
        self.upkeep();
        let mut page = self.0.render();
        process::append_to(&mut page);
        page
    }

    /// Sorts new observations into their buckets. Each observation takes memory until then, so call this every second:
    /// the page may never be requested.
    pub fn upkeep(&self) {
        self.0.run_upkeep();
    }
}

/// Installs the recorder of this process, once, and describes every instrument.
///
/// # Errors
/// If another recorder is already installed.
pub fn install() -> Result<MetricsPage, BuildError> {
    let name = |name: &str| Matcher::Full(name.to_owned());
    let handle = PrometheusBuilder::new()
        .set_buckets_for_metric(name(SETUP), &SETUP_BUCKETS)?
        .set_buckets_for_metric(name(MATCH), &MATCH_BUCKETS)?
        .set_buckets_for_metric(name(COMMIT_TIME), &COMMIT_BUCKETS)?
        .set_buckets_for_metric(name(RTP_JITTER), &JITTER_BUCKETS)?
        .set_buckets_for_metric(name(CALL_MOS), &MOS_BUCKETS)?
        .set_buckets_for_metric(name(CALL_LEVEL), &LEVEL_BUCKETS)?
        .set_buckets_for_metric(name(api::DURATION), &api::DURATION_BUCKETS)?
        .set_buckets_for_metric(name(routing::DURATION), &routing::DURATION_BUCKETS)?
        .set_buckets_for_metric(name(transcriptions::DURATION), &transcriptions::BUCKETS)?
        .set_buckets_for_metric(name(trunks::PDD), &trunks::PDD_BUCKETS)?
        .set_buckets_for_metric(name(trunks::DURATION), &trunks::DURATION_BUCKETS)?
        .set_buckets_for_metric(name(trunks::MOS), &MOS_BUCKETS)?
        .set_buckets_for_metric(name(agents::REPLY), &agents::WAIT_BUCKETS)?
        .set_buckets_for_metric(name(agents::LONGEST_WAIT), &agents::WAIT_BUCKETS)?
        .set_buckets_for_metric(name(agents::TALK), &agents::TALK_BUCKETS)?
        .install_recorder()?;
    describe();
    // Before the first call, the gauge shows 0 instead of being absent.
    gauge!(CALLS_ACTIVE).set(0.0);
    Ok(MetricsPage(handle))
}

fn describe() {
    describe_calls();
    describe_media();
    describe_trunks();
    describe_log();
    describe_clients();
    agents::describe();
    applications::describe();
    failover::describe();
    health::describe();
    authentication::describe();
    webhook::describe();
    limits::describe();
    pacing::describe();
    peers::describe();
    phones::describe();
    certificates::describe();
    cluster::describe();
    disk::describe();
    audit::describe();
    recordings::describe();
    records::describe();
    routing::describe();
    api::describe();
    process::describe();
    streams::describe();
    threads::describe();
    transcriptions::describe();
    trunks::describe();
    route_sets::describe();
    describe_counter!(
        PANICS,
        "Panics in this process. Each is a bug, and has usually ended one request, connection or call"
    );
    describe_gauge!(TASKS, Unit::Count, "Asynchronous tasks in this process");
}

fn describe_calls() {
    describe_counter!(CALLS, Unit::Count, "Inbound calls, by verdict");
    describe_counter!(
        CALLS_ENDED,
        Unit::Count,
        "Ended calls, by reason code and final SIP status of the INVITE"
    );
    describe_gauge!(
        CALLS_ACTIVE,
        Unit::Count,
        "Calls in progress, ringing or answered"
    );
    describe_histogram!(
        SETUP,
        Unit::Seconds,
        "Time from an INVITE to its 200 response"
    );
    describe_histogram!(
        MATCH,
        Unit::Seconds,
        "Time to match a call to its trunk and rule"
    );
    describe_counter!(
        PLACEMENTS,
        Unit::Count,
        "Outbound calls requested on this node, by choice of gateway"
    );
    describe_gauge!(TRANSACTIONS, Unit::Count, "Open SIP transactions, by side");
    describe_counter!(
        SIP_COUNTS,
        Unit::Count,
        "SIP requests and irregular SIP messages, by kind"
    );
    describe_counter!(CAPTURED, Unit::Count, "Recorded SIP messages");
    describe_gauge!(
        CAPTURE_OCTETS,
        Unit::Bytes,
        "Memory used by recorded SIP messages"
    );
    describe_counter!(
        HEP_DROPPED,
        Unit::Count,
        "SIP messages dropped before they reached Homer"
    );
}

fn describe_clients() {
    describe_counter!(WAIT_FALLBACKS, Unit::Count, "Fallbacks, by kind");
    describe_counter!(
        SCRIPT_ERRORS,
        Unit::Count,
        "Errors of voice URLs, TwiML and the streams of calls, by reason"
    );
    describe_counter!(SIPREC_SESSIONS, Unit::Count, "SIPREC sessions, by outcome");
    describe_gauge!(AGENT_WORKERS, Unit::Count, "Agent workers of all nodes");
    describe_gauge!(
        AGENT_JOBS,
        Unit::Count,
        "Jobs of this node's rooms, by state"
    );
    describe_counter!(
        AGENT_JOB_ERRORS,
        Unit::Count,
        "Jobs that were delayed or interrupted, by error"
    );
    describe_counter!(
        WEBRTC_LIMITED,
        Unit::Count,
        "Input of WebRTC clients that was refused, dropped or delayed, by limit"
    );
    describe_counter!(
        LIVEKIT_RECONNECTS,
        Unit::Count,
        "Calls that returned to an external LiveKit server, by method"
    );
    describe_gauge!(TURN_ALLOCATIONS, Unit::Count, "Open TURN allocations");
    describe_counter!(
        TURN_REFUSED,
        Unit::Count,
        "Refused TURN requests, by reason"
    );
    describe_gauge!(WEBRTC_CLIENTS, Unit::Count, "Connected WebRTC clients");
    describe_counter!(
        WEBRTC_ENDED,
        Unit::Count,
        "WebRTC clients that are no longer connected, by cause"
    );
}

fn describe_log() {
    describe_gauge!(
        REVISION,
        Unit::Count,
        "Last applied revision of the catalog"
    );
    describe_gauge!(OBJECTS, Unit::Count, "Trunks and rules in the catalog");
    describe_counter!(COMMITS, Unit::Count, "Commands, by outcome");
    describe_histogram!(
        COMMIT_TIME,
        Unit::Seconds,
        "Time from a command until its revision is durable"
    );
}

fn describe_media() {
    describe_gauge!(ROOMS, Unit::Count, "Rooms");
    describe_gauge!(PARTICIPANTS, Unit::Count, "Participants in all rooms");
    describe_gauge!(RTP_LEGS, Unit::Count, "Open media legs");
    describe_counter!(
        RTP_STALLS,
        Unit::Count,
        "Delays of a media thread by more than 20 ms"
    );
    describe_counter!(RTP_PACKETS, Unit::Count, "RTP packets, by outcome");
    describe_counter!(
        RTP_DROPPED,
        Unit::Count,
        "Received RTP packets that were dropped, by reason"
    );
    describe_histogram!(
        RTP_JITTER,
        Unit::Seconds,
        "Interarrival jitter of a call (RFC 3550), recorded at its end"
    );
    describe_histogram!(
        CALL_MOS,
        Unit::Count,
        "Estimated quality of a caller's audio as mean opinion score, recorded at the call's end"
    );
    describe_histogram!(
        CALL_LEVEL,
        Unit::Count,
        "Speech volume of a caller in dBov, recorded at the call's end"
    );
}

fn describe_trunks() {
    describe_gauge!(
        TRUNK_TARGETS,
        Unit::Count,
        "Servers of outbound trunks that this node probes with OPTIONS, by health"
    );
    describe_counter!(
        TRUNK_PROBES,
        Unit::Count,
        "OPTIONS probes to servers of outbound trunks, by outcome"
    );
    describe_gauge!(
        TRUNK_REGISTRATIONS,
        Unit::Count,
        "Registrations of outbound trunks on this node, by stage"
    );
}

/// Records a matched call; `verdict` is one of the matcher's codes.
pub fn call_decided(verdict: &'static str, took: Duration) {
    // Only a literal label can be cached, so the usual values have arms of their own.
    match verdict {
        "enter" => cached!(Counter, counter!(CALLS, "verdict" => "enter")).increment(1),
        _ => counter!(CALLS, "verdict" => verdict).increment(1),
    }
    cached!(Histogram, histogram!(MATCH)).record(took.as_secs_f64());
}

/// Records a health check of an outbound trunk's target; `outcome` is `up`, `unavailable` or `silent`.
pub fn trunk_probed(outcome: &'static str) {
    counter!(TRUNK_PROBES, "outcome" => outcome).increment(1);
}

/// Sets the number of outbound trunk targets that are `up`, `down` or `unknown`.
pub fn trunk_targets(health: &'static str, count: usize) {
    gauge!(TRUNK_TARGETS, "health" => health).set(count as f64);
}

/// Sets the number of outbound trunk registrations that are `trying`, `registered`, `failed` or `removing`.
pub fn trunk_registrations(stage: &'static str, count: usize) {
    gauge!(TRUNK_REGISTRATIONS, "stage" => stage).set(count as f64);
}

/// Records the beginning of a call.
pub fn call_began() {
    cached!(Gauge, gauge!(CALLS_ACTIVE)).increment(1.0);
}

/// Records an answered call, with the time since its INVITE.
pub fn call_answered(after: Duration) {
    cached!(Histogram, histogram!(SETUP)).record(after.as_secs_f64());
}

/// Records the end of a call after [`call_began`].
pub fn call_ended(reason: &'static str, status: u16) {
    cached!(Gauge, gauge!(CALLS_ACTIVE)).decrement(1.0);
    match (reason, status) {
        ("caller-hangup", 200) => cached!(
            Counter,
            counter!(CALLS_ENDED, "reason" => "caller-hangup", "status" => "200")
        )
        .increment(1),
        _ => call_refused(reason, status),
    }
}

/// Records a call that was refused before it began.
pub fn call_refused(reason: &'static str, status: u16) {
    counter!(CALLS_ENDED, "reason" => reason, "status" => status_label(status)).increment(1);
}

/// Returns the label of a final status for an INVITE; statuses that Tandem does not send are `other`.
fn status_label(status: u16) -> &'static str {
    match status {
        200 => "200",
        400 => "400",
        403 => "403",
        404 => "404",
        407 => "407",
        480 => "480",
        486 => "486",
        487 => "487",
        488 => "488",
        500 => "500",
        503 => "503",
        _ => "other",
    }
}

/// Records the jitter of a call when its media ends.
pub fn call_jitter(jitter: Duration) {
    histogram!(RTP_JITTER).record(jitter.as_secs_f64());
}

/// Records the estimated mean opinion score of a caller's audio, 1 to 4.5.
pub fn call_mos(score: f32) {
    histogram!(CALL_MOS).record(f64::from(score));
}

/// Records how loud a caller's speech was, in 0 to 60 dB below the maximum.
pub fn call_level(below: u8) {
    histogram!(CALL_LEVEL).record(-f64::from(below));
}

/// Sets the captured messages and those that Homer did not receive, both since start, and the memory of the capture in
/// bytes.
pub fn capture(messages: u64, hep_dropped: u64, octets: usize) {
    counter!(CAPTURED).absolute(messages);
    counter!(HEP_DROPPED).absolute(hep_dropped);
    gauge!(CAPTURE_OCTETS).set(as_f64(octets));
}

/// Sets the number of current SIP transactions.
pub fn sip_transactions(servers: usize, clients: usize) {
    gauge!(TRANSACTIONS, "side" => "server").set(as_f64(servers));
    gauge!(TRANSACTIONS, "side" => "client").set(as_f64(clients));
}

/// Sets the number of SIP messages of one kind since start.
pub fn sip_messages(kind: &'static str, count: u64) {
    counter!(SIP_COUNTS, "kind" => kind).absolute(count);
}

/// Sets the number of RTP packets of one kind since start.
pub fn rtp_packets(kind: &'static str, count: u64) {
    counter!(RTP_PACKETS, "kind" => kind).absolute(count);
}

/// Sets the number of RTP packets dropped for one reason since start.
pub fn rtp_dropped(reason: &'static str, count: u64) {
    counter!(RTP_DROPPED, "reason" => reason).absolute(count);
}

/// Sets the number of open media legs, and of stalls since start.
pub fn rtp_engine(legs: u64, stalls: u64) {
    gauge!(RTP_LEGS).set(as_f64(usize::try_from(legs).unwrap_or(usize::MAX)));
    counter!(RTP_STALLS).absolute(stalls);
}

/// Sets the number of rooms and participants.
pub fn rooms(rooms: usize, participants: usize) {
    gauge!(ROOMS).set(as_f64(rooms));
    gauge!(PARTICIPANTS).set(as_f64(participants));
}

/// Counts a WebRTC client in a room of this node.
pub fn webrtc_began() {
    gauge!(WEBRTC_CLIENTS).increment(1);
}

/// Counts a WebRTC client that is no longer connected. Causes: `left`, `lost`, `removed`, `replaced`, `moved`,
/// `rejected`, `slow` and `shutdown`.
pub fn webrtc_ended(cause: &'static str) {
    gauge!(WEBRTC_CLIENTS).decrement(1);
    counter!(WEBRTC_ENDED, "cause" => cause).increment(1);
}

/// A limit that a WebRTC client has reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WebrtcLimit {
    /// Its token is invalid, or does not grant the request.
    Token,
    /// Its request to join is malformed, or the room is full.
    Join,
    /// Its identity joins too often, or has used up its budget for signalling.
    JoinRate,
    /// ICE or DTLS did not finish in time.
    ConnectTimeout,
    /// The node has its maximum of connections or TCP streams.
    Connections,
    /// An offer or answer is malformed or too large.
    Description,
    /// More candidates than any host has addresses.
    Candidates,
    /// A frame of its WebSocket is malformed, too long or of an unknown kind.
    Frame,
    /// Its requests are read more slowly.
    RequestRate,
    /// Its data packets are read more slowly.
    DataRate,
    /// A data packet for it was dropped, because it reads too slowly.
    DataBuffer,
    /// One of its datagrams was dropped.
    DatagramRate,
    /// A packet beyond the bitrate or packet rate of its track was dropped.
    TrackRate,
    /// One of its packets was dropped, because the node cannot make all copies for its subscribers.
    Copies,
    /// A request for lost packets was ignored.
    Retransmissions,
    /// Its node and the node of its room receive no datagrams from each other.
    RelayTimeout,
    /// Its connection has panicked.
    Panic,
}

/// Counts input of a WebRTC client that was refused, dropped or delayed.
pub fn webrtc_limited(limit: WebrtcLimit) {
    let label = match limit {
        WebrtcLimit::Token => "token",
        WebrtcLimit::Join => "join",
        WebrtcLimit::JoinRate => "join-rate",
        WebrtcLimit::ConnectTimeout => "connect-timeout",
        WebrtcLimit::Connections => "connections",
        WebrtcLimit::Description => "description",
        WebrtcLimit::Candidates => "candidates",
        WebrtcLimit::Frame => "frame",
        WebrtcLimit::RequestRate => "request-rate",
        WebrtcLimit::DataRate => "data-rate",
        WebrtcLimit::DataBuffer => "data-buffer",
        WebrtcLimit::DatagramRate => "datagram-rate",
        WebrtcLimit::TrackRate => "track-rate",
        WebrtcLimit::Copies => "copies",
        WebrtcLimit::Retransmissions => "retransmissions",
        WebrtcLimit::RelayTimeout => "relay-timeout",
        WebrtcLimit::Panic => "panic",
    };
    counter!(WEBRTC_LIMITED, "limit" => label).increment(1);
}

/// Sets the number of TURN allocations.
pub fn turn_allocations(allocations: usize) {
    gauge!(TURN_ALLOCATIONS).set(as_f64(allocations));
}

/// Sets the total of TURN requests that were refused for a reason.
pub fn turn_refused(reason: &'static str, total: u64) {
    counter!(TURN_REFUSED, "reason" => reason).absolute(total);
}

/// Counts a call that has returned to an external LiveKit server. Methods: `resumed` and `rejoined`.
pub fn livekit_reconnected(method: &'static str) {
    counter!(LIVEKIT_RECONNECTS, "method" => method).increment(1);
}

/// Sets the number of agent workers, and of jobs without and with one.
pub fn agents(workers: usize, waiting: usize, assigned: usize) {
    gauge!(AGENT_WORKERS).set(as_f64(workers));
    gauge!(AGENT_JOBS, "state" => "waiting").set(as_f64(waiting));
    gauge!(AGENT_JOBS, "state" => "assigned").set(as_f64(assigned));
}

/// Counts a caller that has waited too long. Kinds: `agent`, `account`, `number` and `room`.
pub fn wait_fallback(kind: &'static str) {
    counter!(WAIT_FALLBACKS, "kind" => kind).increment(1);
}

/// Counts a fault in the script of a call, by its reason code.
pub fn script_fault(reason: &'static str) {
    counter!(SCRIPT_ERRORS, "reason" => reason).increment(1);
}

/// Counts an ended SIPREC session. `docs/applications/siprec.md` lists the outcomes.
pub fn siprec_session(outcome: &'static str) {
    counter!(SIPREC_SESSIONS, "outcome" => outcome).increment(1);
}

/// Counts a job without an agent. Faults: `no-worker`, `declined`, `no-answer`, `not-joined`, `worker-lost` and `failed`.
pub fn agent_job_fault(fault: &'static str) {
    counter!(AGENT_JOB_ERRORS, "fault" => fault).increment(1);
}

/// Records an applied revision, and the number of trunks and rules in it.
pub fn revision_applied(revision: u64, objects: usize) {
    gauge!(REVISION).set(as_f64(usize::try_from(revision).unwrap_or(usize::MAX)));
    gauge!(OBJECTS).set(as_f64(objects));
}

/// Records where an outbound call was placed; `outcome` is `chosen` (in the first region), `fallback` or `none`.
pub fn call_placed(outcome: &'static str) {
    counter!(PLACEMENTS, "outcome" => outcome).increment(1);
}

/// Records a completed command; `outcome` is `recorded`, `refused`, `not-applied` or `unknown`.
pub fn command_answered(outcome: &'static str, took: Duration) {
    counter!(COMMITS, "outcome" => outcome).increment(1);
    histogram!(COMMIT_TIME).record(took.as_secs_f64());
}

/// Sets the number of panics since the start of the process.
pub fn panics(total: u64) {
    counter!(PANICS).absolute(total);
}

/// Sets the number of live asynchronous tasks. A number that only grows indicates a leak.
pub fn tasks(count: usize) {
    gauge!(TASKS).set(as_f64(count));
}

#[expect(clippy::cast_precision_loss, reason = "a gauge is a float")]
fn as_f64(count: usize) -> f64 {
    count as f64
}
