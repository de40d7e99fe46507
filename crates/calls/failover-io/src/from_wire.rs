//! Reads the messages of other nodes. An invalid id cannot be that of any call, so its entry is skipped.
//!
//! Public for the simulation, which reads the same bytes as a node.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use bytes::Bytes;
use prost::Message as _;
use tandem_consensus::NodeId;
use tandem_control_plane::{Unopened, Vault};
use tandem_failover::{
    Asker, Batch, CallCopy, Digest, FloatingPort, Notice, NoticeKind, PortState, Process,
    Recovered, Report, Request, Saved, Survey,
};
use tandem_model::{AnchoredClock, CallId, Residency, Sealed, Timestamp};
use tandem_wire::internal as wire;

use crate::to_wire::StandbyRequest;

/// Reads a request of the node `sender` that has arrived at `now`.
///
/// # Errors
/// [`Unopened`] for a batch that is damaged, or encrypted with an unknown key.
pub fn request(
    sender: NodeId,
    request: StandbyRequest,
    vault: &Vault,
    now: Instant,
) -> Result<Request, Unopened> {
    Ok(match request {
        StandbyRequest::Store(request) => {
            let (primary, term) = source(sender, request.source.unwrap_or_default());
            Request::Store {
                term,
                refresh_interval: Duration::from_millis(request.refresh_ms.into()),
                batch: Batch {
                    primary,
                    ..batch(request.batch, vault, now)?
                },
            }
        }
        StandbyRequest::Release(request) => {
            let (primary, term) = source(sender, request);
            Request::Release { primary, term }
        }
        StandbyRequest::Survey(request) => Request::Survey(survey(sender, request)),
        StandbyRequest::Tell(request) => Request::Tell {
            from: sender,
            notices: outcomes(request),
        },
    })
}

/// Reads the offer of a call: its primary, its id and its copy.
///
/// # Errors
/// As [`request`], and unless the offer has exactly one call.
pub fn offer(
    sender: NodeId,
    request: wire::OfferRequest,
    vault: &Vault,
    now: Instant,
) -> Result<(Process, CallId, CallCopy), Unopened> {
    let offered = batch(request.batch, vault, now)?.saved;
    let [(id, copy)] = <[_; 1]>::try_from(offered).map_err(|_| Unopened)?;
    let (primary, _) = source(sender, request.source.unwrap_or_default());
    Ok((primary, id, copy))
}

/// The sum of a journal's frames. `age` gives the time from the last write until `now`, by the uptime in that write.
///
/// # Errors
/// [`Unopened`] for any damaged frame, because it may contain the end of any call.
pub fn recovered(
    frames: Vec<Bytes>,
    vault: &Vault,
    age: impl FnOnce(Option<&wire::HostUptime>) -> Duration,
    now: Instant,
) -> Result<Recovered, Unopened> {
    let messages = frames.into_iter().map(|frame| open(frame, vault));
    let messages: Vec<_> = messages.collect::<Result<_, _>>()?;
    let last_write = messages.last().and_then(|last| last.written_at.clone());
    let mut recovered = Recovered::default();
    recovered.age = age(last_write.as_ref());
    for message in messages {
        let age = recovered.age + time_until(&message, last_write.as_ref());
        let made_at = now.checked_sub(age).unwrap_or(now);
        recovered.apply(batch_made_at(message, made_at)?);
    }
    Ok(recovered)
}

/// The time from a batch until a later write. One process writes the whole file, so both are of the same boot.
fn time_until(batch: &wire::CopyBatch, write: Option<&wire::HostUptime>) -> Duration {
    let times = batch.written_at.as_ref().zip(write);
    Duration::from_nanos(times.map_or(0, |(made, later)| later.nanos.saturating_sub(made.nanos)))
}

pub(crate) fn batch(sealed: Bytes, vault: &Vault, arrived_at: Instant) -> Result<Batch, Unopened> {
    batch_made_at(open(sealed, vault)?, arrived_at)
}

pub(crate) fn open(sealed: Bytes, vault: &Vault) -> Result<wire::CopyBatch, Unopened> {
    // Decoded from a slice, so that the saved state of one long call do not keep the whole batch in memory.
    let octets = vault.open_calls(&Sealed(Vec::from(sealed).into()))?;
    wire::CopyBatch::decode(octets.as_slice()).map_err(|_| Unopened)
}

/// The clocks of the calls run on from `made_at`.
pub(crate) fn batch_made_at(message: wire::CopyBatch, made_at: Instant) -> Result<Batch, Unopened> {
    let copies = by_id(message.saved);
    let saved = copies.map(|(id, copy)| Ok((id, call_copy(copy, made_at)?)));
    let origin = message.origin.unwrap_or_default();
    Ok(Batch {
        primary: Process {
            node: origin.node,
            incarnation: origin.incarnation,
        },
        version: origin.version,
        is_first: message.is_first,
        is_complete: origin.is_complete,
        line: origin.line,
        held_ips: origin
            .held_ips
            .iter()
            .filter_map(|ip| ip.parse().ok())
            .collect(),
        saved: saved.collect::<Result<_, Unopened>>()?,
        ended: ids(message.ended).collect(),
        outcomes: outcomes(message.outcomes.unwrap_or_default()),
    })
}

fn call_copy(copy: wire::CallCopy, made_at: Instant) -> Result<CallCopy, Unopened> {
    let floating_port = floating_port(&copy);
    Ok(CallCopy {
        epoch: copy.epoch,
        saved_epoch: copy.saved_epoch,
        saved: Saved {
            state: copy.facts,
            residency: Residency::from_names(&copy.residency).map_err(|_| Unopened)?,
            outline: copy.outline,
            floating_port,
            is_ringing: copy.is_ringing,
            clock: copy
                .clock_unix_nanos
                .map(|unix_nanos| AnchoredClock::new(Timestamp { unix_nanos }, made_at)),
        },
        parties: copy.parties,
        left_ip: copy.left_ip.parse().ok(),
        is_bye: copy.is_bye,
    })
}

pub(crate) fn floating_port(copy: &wire::CallCopy) -> Option<FloatingPort> {
    let local: SocketAddr = copy.floating_port.parse().ok()?;
    let ip = copy.floating_ip.parse().unwrap_or(local.ip());
    let state = match copy.port_state() {
        wire::PortState::Ringing => PortState::Ringing,
        wire::PortState::Active | wire::PortState::Unspecified => PortState::Active,
        wire::PortState::Stalled => PortState::Stalled,
    };
    Some(FloatingPort {
        address: SocketAddr::new(ip, local.port()),
        local_ip: local.ip(),
        state,
    })
}

/// The primary and its term.
fn source(sender: NodeId, source: wire::CopySource) -> (Process, u64) {
    let primary = Process {
        node: sender,
        incarnation: source.incarnation,
    };
    (primary, source.term)
}

fn survey(sender: NodeId, request: wire::SurveyRequest) -> Survey {
    let primary = Process {
        node: request.owner,
        incarnation: request.incarnation,
    };
    Survey {
        primary,
        epochs: by_id(request.epochs).collect(),
        asker: request.asker.map(|asker| Asker {
            node: asker.node.unwrap_or(sender),
            may_be_witness: asker.node.is_none(),
            rank: asker.rank,
            term: asker.term,
            version: asker.version,
            unable: ids(asker.unable).collect(),
        }),
        probes: request.probes,
    }
}

/// Reads the reply to any request but a survey.
#[must_use]
pub fn reply(reply: wire::CopiesReply) -> Report {
    Report {
        digest: reply.digest.try_into().ok().map(Digest),
        ..Report::default()
    }
}

/// Reads the reply to a survey.
#[must_use]
pub fn report(mut reply: wire::SurveyReply) -> Report {
    // The running primary may have answered for the witness in place of the standby. Its batches end the obsolete copies.
    if reply.is_alive && !reply.reads_asker_node {
        reply.superseded.clear();
    }
    Report {
        is_alive: reply.is_alive,
        heard: reply.heard,
        superseded: ids(reply.superseded).collect(),
        lost: ids(reply.lost).collect(),
        claimed: ids(reply.claimed).collect(),
        digest: None,
    }
}

fn outcomes(message: wire::TakeOverNotices) -> Vec<Notice> {
    let mut notices = Vec::new();
    for (kind, epochs) in [
        (NoticeKind::Moved, message.moved),
        (NoticeKind::Lost, message.lost),
        (NoticeKind::Tried, message.tried),
    ] {
        notices.extend(by_id(epochs).map(|(id, epoch)| Notice { id, epoch, kind }));
    }
    notices
}

fn by_id<T>(entries: impl IntoIterator<Item = (String, T)>) -> impl Iterator<Item = (CallId, T)> {
    entries
        .into_iter()
        .filter_map(|(id, value)| Some((CallId::try_new(id).ok()?, value)))
}

fn ids(ids: Vec<String>) -> impl Iterator<Item = CallId> {
    ids.into_iter().filter_map(|id| CallId::try_new(id).ok())
}
