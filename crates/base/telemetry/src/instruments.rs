//! Records the metrics that `metric.rs` declares. Durations are in seconds; labels come from bounded sets.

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
mod metric;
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

use metrics::{counter, gauge, histogram};
use metrics_exporter_prometheus::{BuildError, PrometheusHandle};
use strum::IntoStaticStr;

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
    let handle = metric::install_recorder()?;
    failover::start_series();
    limits::start_series();
    process::start_series();
    // Before the first call, the gauge shows 0 instead of being absent.
    gauge!(metric::CALLS_ACTIVE).set(0.0);
    Ok(MetricsPage(handle))
}

/// Records a matched call; `verdict` is one of the matcher's codes.
pub fn call_decided(verdict: &'static str, took: Duration) {
    // Only a literal label can be cached, so the usual values have arms of their own.
    match verdict {
        "enter" => cached!(Counter, counter!(metric::CALLS, "verdict" => "enter")).increment(1),
        _ => counter!(metric::CALLS, "verdict" => verdict).increment(1),
    }
    cached!(Histogram, histogram!(metric::MATCH_SECONDS)).record(took.as_secs_f64());
}

/// Records a health check of an outbound trunk's target; `outcome` is `up`, `unavailable` or `silent`.
pub fn trunk_probed(outcome: &'static str) {
    counter!(metric::TRUNK_PROBES, "outcome" => outcome).increment(1);
}

/// Sets the number of outbound trunk targets that are `up`, `down` or `unknown`.
pub fn trunk_targets(health: &'static str, count: usize) {
    gauge!(metric::TRUNK_TARGETS, "health" => health).set(count as f64);
}

/// Sets the number of outbound trunk registrations that are `trying`, `registered`, `failed` or `removing`.
pub fn trunk_registrations(stage: &'static str, count: usize) {
    gauge!(metric::TRUNK_REGISTRATIONS, "stage" => stage).set(count as f64);
}

/// Records the beginning of a call.
pub fn call_began() {
    cached!(Gauge, gauge!(metric::CALLS_ACTIVE)).increment(1.0);
}

/// Records an answered call, with the time since its INVITE.
pub fn call_answered(after: Duration) {
    cached!(Histogram, histogram!(metric::CALL_SETUP_SECONDS)).record(after.as_secs_f64());
}

/// Records the end of a call after [`call_began`].
pub fn call_ended(reason: &'static str, status: u16) {
    call_withdrawn();
    match (reason, status) {
        ("caller-hangup", 200) => cached!(
            Counter,
            counter!(metric::CALLS_ENDED, "reason" => "caller-hangup", "status" => "200")
        )
        .increment(1),
        ("other-party-hangup", 200) => cached!(
            Counter,
            counter!(metric::CALLS_ENDED, "reason" => "other-party-hangup", "status" => "200")
        )
        .increment(1),
        _ => call_refused(reason, status),
    }
}

/// Undoes [`call_began`] for a call that this node has tried to take from another one, and has never carried.
pub fn call_withdrawn() {
    cached!(Gauge, gauge!(metric::CALLS_ACTIVE)).decrement(1.0);
}

/// Records a call that was refused before it began.
pub fn call_refused(reason: &'static str, status: u16) {
    counter!(metric::CALLS_ENDED, "reason" => reason, "status" => status_label(status))
        .increment(1);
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
    histogram!(metric::RTP_JITTER_SECONDS).record(jitter.as_secs_f64());
}

/// Records the estimated mean opinion score of a caller's audio, 1 to 4.5.
pub fn call_mos(score: f32) {
    histogram!(metric::CALL_MOS).record(f64::from(score));
}

/// Records how loud a caller's speech was, in 0 to 60 dB below the maximum.
pub fn call_level(below: u8) {
    histogram!(metric::CALL_LEVEL_DBOV).record(-f64::from(below));
}

/// Sets the captured messages and those that Homer did not receive, both since start, and the memory of the capture in
/// bytes.
pub fn capture(messages: u64, hep_dropped: u64, octets: usize) {
    counter!(metric::CAPTURED_MESSAGES).absolute(messages);
    counter!(metric::HEP_DROPPED).absolute(hep_dropped);
    gauge!(metric::CAPTURE_BYTES).set(as_f64(octets));
}

/// Sets the number of current SIP transactions.
pub fn sip_transactions(servers: usize, clients: usize) {
    gauge!(metric::SIP_TRANSACTIONS, "side" => "server").set(as_f64(servers));
    gauge!(metric::SIP_TRANSACTIONS, "side" => "client").set(as_f64(clients));
}

/// Sets the number of SIP messages of one kind since start.
pub fn sip_messages(kind: &'static str, count: u64) {
    counter!(metric::SIP_MESSAGES, "kind" => kind).absolute(count);
}

/// Sets the number of RTP packets of one kind since start.
pub fn rtp_packets(kind: &'static str, count: u64) {
    counter!(metric::RTP_PACKETS, "kind" => kind).absolute(count);
}

/// Sets the number of RTP packets dropped for one reason since start.
pub fn rtp_dropped(reason: &'static str, count: u64) {
    counter!(metric::RTP_DROPPED, "reason" => reason).absolute(count);
}

/// Sets the number of open media legs, and of stalls since start.
pub fn rtp_engine(legs: u64, stalls: u64) {
    gauge!(metric::RTP_LEGS).set(as_f64(usize::try_from(legs).unwrap_or(usize::MAX)));
    counter!(metric::RTP_STALLS).absolute(stalls);
}

/// Sets the number of rooms and participants.
pub fn rooms(rooms: usize, participants: usize) {
    gauge!(metric::ROOMS).set(as_f64(rooms));
    gauge!(metric::PARTICIPANTS).set(as_f64(participants));
}

/// Counts a WebRTC client in a room of this node.
pub fn webrtc_began() {
    gauge!(metric::WEBRTC_CLIENTS).increment(1);
}

/// Counts a WebRTC client that is no longer connected. Causes: `left`, `lost`, `removed`, `replaced`, `moved`,
/// `rejected`, `slow` and `shutdown`.
pub fn webrtc_ended(cause: &'static str) {
    gauge!(metric::WEBRTC_CLIENTS).decrement(1);
    counter!(metric::WEBRTC_ENDED, "cause" => cause).increment(1);
}

/// A limit that a WebRTC client has reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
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
    counter!(metric::WEBRTC_LIMITED, "limit" => <&str>::from(limit)).increment(1);
}

/// Sets the number of TURN allocations.
pub fn turn_allocations(allocations: usize) {
    gauge!(metric::TURN_ALLOCATIONS).set(as_f64(allocations));
}

/// Sets the total of TURN requests that were refused for a reason.
pub fn turn_refused(reason: &'static str, total: u64) {
    counter!(metric::TURN_REFUSED, "reason" => reason).absolute(total);
}

/// Counts a call that has returned to an external LiveKit server. Methods: `resumed` and `rejoined`.
pub fn livekit_reconnected(method: &'static str) {
    counter!(metric::LIVEKIT_RECONNECTS, "method" => method).increment(1);
}

/// Sets the number of agent workers, and of jobs without and with one.
pub fn agents(workers: usize, waiting: usize, assigned: usize) {
    gauge!(metric::AGENT_WORKERS).set(as_f64(workers));
    gauge!(metric::AGENT_JOBS, "state" => "waiting").set(as_f64(waiting));
    gauge!(metric::AGENT_JOBS, "state" => "assigned").set(as_f64(assigned));
}

/// Counts a caller that has waited too long. Kinds: `agent`, `account`, `number` and `room`.
pub fn wait_fallback(kind: &'static str) {
    counter!(metric::WAIT_FALLBACKS, "kind" => kind).increment(1);
}

/// Counts a fault in the script of a call, by its reason code.
pub fn script_fault(reason: &'static str) {
    counter!(metric::SCRIPT_ERRORS, "reason" => reason).increment(1);
}

/// Counts an ended SIPREC session. `docs/reference/recordings.md` lists the outcomes.
pub fn siprec_session(outcome: &'static str) {
    counter!(metric::SIPREC_SESSIONS, "outcome" => outcome).increment(1);
}

/// Counts a job without an agent. Faults: `no-worker`, `declined`, `no-answer`, `not-joined`, `worker-lost` and `failed`.
pub fn agent_job_fault(fault: &'static str) {
    counter!(metric::AGENT_JOB_ERRORS, "fault" => fault).increment(1);
}

/// Records an applied revision, and the number of trunks and rules in it.
pub fn revision_applied(revision: u64, objects: usize) {
    gauge!(metric::REVISION).set(as_f64(usize::try_from(revision).unwrap_or(usize::MAX)));
    gauge!(metric::CATALOG_OBJECTS).set(as_f64(objects));
}

/// Records where an outbound call was placed; `outcome` is `chosen` (in the first region), `fallback` or `none`.
pub fn call_placed(outcome: &'static str) {
    counter!(metric::PLACEMENTS, "outcome" => outcome).increment(1);
}

/// Records a completed command; `outcome` is `recorded`, `refused`, `not-applied` or `unknown`.
pub fn command_answered(outcome: &'static str, took: Duration) {
    counter!(metric::COMMITS, "outcome" => outcome).increment(1);
    histogram!(metric::COMMIT_SECONDS).record(took.as_secs_f64());
}

/// Sets the number of panics since the start of the process.
pub fn panics(total: u64) {
    counter!(metric::PANICS).absolute(total);
}

/// Sets the number of live asynchronous tasks. A number that only grows indicates a leak.
pub fn tasks(count: usize) {
    gauge!(metric::TASKS).set(as_f64(count));
}

#[expect(clippy::cast_precision_loss, reason = "a gauge is a float")]
fn as_f64(count: usize) -> f64 {
    count as f64
}
