//! Converts the requests and replies of failover to protobuf. Public for the simulation, which sends the same bytes as a node.

use std::net::SocketAddr;
use std::time::Instant;

use bytes::Bytes;
use prost::Message as _;
use tandem_control_plane::Vault;
use tandem_failover::{
    Batch, CallCopy, Notice, NoticeKind, PortState, Process, Report, Request, Survey,
};
use tandem_model::CallId;
use tandem_wire::internal as wire;

/// The message of a request, by its method of the service `Standby`.
#[derive(Clone)]
pub enum StandbyRequest {
    /// For [`Request::Store`].
    Store(wire::StoreCopiesRequest),
    /// For [`Request::Release`].
    Release(wire::CopySource),
    /// For [`Request::Survey`].
    Survey(wire::SurveyRequest),
    /// For [`Request::Tell`].
    Tell(wire::TakeOverNotices),
}

/// Send the message at once, because a batch has the time of each call at `now`.
#[must_use]
pub fn request(request: Request, vault: &Vault, now: Instant) -> StandbyRequest {
    match request {
        Request::Store {
            term,
            refresh_interval,
            batch: changes,
        } => StandbyRequest::Store(wire::StoreCopiesRequest {
            source: Some(source(changes.primary, term)),
            batch: batch(changes, vault, now),
            refresh_ms: u32::try_from(refresh_interval.as_millis()).unwrap_or(u32::MAX),
        }),
        Request::Release { primary, term } => StandbyRequest::Release(source(primary, term)),
        Request::Survey(asked) => StandbyRequest::Survey(survey(&asked)),
        // Notices are never passed on, so their sender is their author.
        Request::Tell {
            from: _,
            notices: told,
        } => StandbyRequest::Tell(notices(told)),
    }
}

/// The offer of a call in a planned hand-over.
#[must_use]
pub fn offer(
    primary: Process,
    id: CallId,
    copy: CallCopy,
    vault: &Vault,
    now: Instant,
) -> wire::OfferRequest {
    let offered = Batch {
        saved: vec![(id, copy)],
        ..Batch::default()
    };
    wire::OfferRequest {
        source: Some(source(primary, 0)),
        batch: batch(offered, vault, now),
    }
}

/// A batch as the journal has it. `written_at` is the host's uptime at `now`.
#[must_use]
pub fn frame(
    batch: Batch,
    vault: &Vault,
    written_at: Option<wire::HostUptime>,
    now: Instant,
) -> Vec<u8> {
    let message = wire::CopyBatch {
        written_at,
        ..batch_message(batch, now)
    };
    seal(&message, vault).to_vec()
}

pub(crate) fn batch(batch: Batch, vault: &Vault, now: Instant) -> Bytes {
    seal(&batch_message(batch, now), vault)
}

pub(crate) fn seal(message: &wire::CopyBatch, vault: &Vault) -> Bytes {
    Bytes::from_owner(vault.seal_calls(&message.encode_to_vec()).0)
}

/// The clocks of the calls are read at `now`.
pub(crate) fn batch_message(batch: Batch, now: Instant) -> wire::CopyBatch {
    wire::CopyBatch {
        written_at: None,
        is_first: batch.is_first,
        ended: ids(&batch.ended),
        outcomes: (!batch.outcomes.is_empty()).then(|| notices(batch.outcomes)),
        origin: Some(wire::BatchOrigin {
            node: batch.primary.node,
            incarnation: batch.primary.incarnation,
            version: batch.version,
            is_complete: batch.is_complete,
            line: batch.line,
            held_ips: batch.held_ips.iter().map(ToString::to_string).collect(),
        }),
        saved: batch
            .saved
            .into_iter()
            .map(|(id, copy)| (id.to_string(), call_copy(copy, now)))
            .collect(),
    }
}

pub(crate) fn call_copy(copy: CallCopy, now: Instant) -> wire::CallCopy {
    let port = copy.saved.floating_port;
    let port_state = match port.map(|port| port.state) {
        None => wire::PortState::Unspecified,
        Some(PortState::Ringing) => wire::PortState::Ringing,
        Some(PortState::Active) => wire::PortState::Active,
        Some(PortState::Stalled) => wire::PortState::Stalled,
    };
    wire::CallCopy {
        epoch: copy.epoch,
        saved_epoch: copy.saved_epoch,
        facts: copy.saved.state,
        residency: copy.saved.residency.names(),
        outline: copy.saved.outline,
        parties: copy.parties,
        is_bye: copy.is_bye,
        is_ringing: copy.saved.is_ringing,
        left_ip: copy.left_ip.map(|ip| ip.to_string()).unwrap_or_default(),
        floating_port: port
            .map(|port| SocketAddr::new(port.local_ip, port.address.port()).to_string())
            .unwrap_or_default(),
        floating_ip: port
            .map(|port| port.address.ip().to_string())
            .unwrap_or_default(),
        port_state: port_state.into(),
        clock_unix_nanos: copy.saved.clock.map(|clock| clock.time_at(now).unix_nanos),
    }
}

fn source(primary: Process, term: u64) -> wire::CopySource {
    wire::CopySource {
        incarnation: primary.incarnation,
        term,
    }
}

fn survey(survey: &Survey) -> wire::SurveyRequest {
    let epochs = survey.epochs.iter();
    wire::SurveyRequest {
        owner: survey.primary.node,
        incarnation: survey.primary.incarnation,
        epochs: epochs.map(|(id, epoch)| (id.to_string(), *epoch)).collect(),
        asker: survey.asker.as_ref().map(|asker| wire::SurveyAsker {
            node: Some(asker.node),
            rank: asker.rank,
            term: asker.term,
            version: asker.version,
            unable: ids(&asker.unable),
        }),
        probes: survey.probes.clone(),
    }
}

/// The reply to any request but a survey.
#[must_use]
pub fn reply(report: &Report) -> wire::CopiesReply {
    wire::CopiesReply {
        digest: report
            .digest
            .map(|digest| digest.0.to_vec())
            .unwrap_or_default(),
    }
}

/// The reply to a survey.
#[must_use]
pub fn report(report: &Report) -> wire::SurveyReply {
    wire::SurveyReply {
        is_alive: report.is_alive,
        superseded: ids(&report.superseded),
        claimed: ids(&report.claimed),
        heard: report.heard.clone(),
        lost: ids(&report.lost),
        reads_asker_node: true,
    }
}

fn notices(notices: Vec<Notice>) -> wire::TakeOverNotices {
    let mut message = wire::TakeOverNotices::default();
    for notice in notices {
        let epochs = match notice.kind {
            NoticeKind::Moved => &mut message.moved,
            NoticeKind::Lost => &mut message.lost,
            NoticeKind::Tried => &mut message.tried,
        };
        epochs.insert(notice.id.to_string(), notice.epoch);
    }
    message
}

fn ids<'a>(ids: impl IntoIterator<Item = &'a CallId>) -> Vec<String> {
    ids.into_iter().map(ToString::to_string).collect()
}
