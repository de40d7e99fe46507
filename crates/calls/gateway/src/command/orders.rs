//! *Orders*: requests that another thread sends to a SIP thread, to place, transfer or move a call. Most carry a
//! channel for the reply to their *requester*, the task that waits for the outcome.

use tandem_call_log::DialAttempt;
use tandem_model::{Attributes, CallId, ParticipantSid, ReasonCode, RoomName, attribute};
use tandem_outbound::pacing::Permit;
use tandem_outbound::{
    CallFailed, MoveError, MoveRequest, NotTaken, OutboundRequest, OwnAddresses, PassedCall,
    ScriptOutcome, ScriptRequest, SensitiveInputChange, SensitiveInputOutcome, TransferError,
    TransferRequest, Transferred,
};
use tandem_rooms::Cluster;
use tandem_sip_io::{LookupResult, Resolver};
use tandem_sip_proto::{Flow, ForkTarget, Invitation, ReferRequest, Replaces};
use tokio::sync::oneshot;
use tracing::Span;

use super::Referrer;

/// An outbound call for the SIP thread to place.
#[derive(Debug)]
pub struct CallOrder {
    pub(crate) request: OutboundRequest,
    /// At least one.
    pub(crate) targets: Vec<Flow>,
    /// The registered phones that ring together; empty for a call over a trunk.
    pub(crate) contacts: Vec<ForkTarget>,
    /// The trunks of its route set that were preferred, and have no address.
    pub(crate) unresolved: Vec<DialAttempt>,
    /// Looks up the targets of redirections.
    pub(crate) resolver: Resolver,
    pub(crate) requester: Requester,
    /// The REFER that requested the call, if any.
    pub(crate) referral: Option<ReferTarget>,
}

/// A request to transfer the peer of a call.
#[derive(Debug)]
pub struct TransferOrder {
    pub(crate) request: TransferRequest,
    pub(crate) requester: oneshot::Sender<Result<Transferred, TransferError>>,
}

/// Reports the progress of a call to its requester, which may have disconnected.
#[derive(Debug)]
pub(crate) struct Requester {
    begun: Option<oneshot::Sender<Result<Placed, NotTaken>>>,
    answer: Option<oneshot::Sender<Result<(), CallFailed>>>,
    /// The span of the request.
    pub(crate) span: Span,
}

/// A call whose INVITE was sent.
#[derive(Debug)]
pub(crate) struct Placed {
    /// `None` if the call has not entered a room.
    pub(crate) participant: Option<ParticipantSid>,
    pub(crate) sip_call_id: Box<str>,
}

impl Drop for Requester {
    fn drop(&mut self) {
        // Without an answer, the requester would try the next gateway, and cause the same panic there.
        if std::thread::panicking() {
            self.report_refused(ReasonCode::Internal, ReasonCode::Internal.cause());
        }
    }
}

impl Requester {
    /// For a call without a requester to report to.
    pub(crate) fn none(span: Span) -> Self {
        Self {
            begun: None,
            answer: None,
            span,
        }
    }

    /// For a requester that waits for the INVITE, and then for the answer.
    pub(crate) fn new(
        begun: oneshot::Sender<Result<Placed, NotTaken>>,
        answer: oneshot::Sender<Result<(), CallFailed>>,
        span: Span,
    ) -> Self {
        Self {
            begun: Some(begun),
            answer: Some(answer),
            span,
        }
    }

    /// Whether a requester waits for the INVITE, and so can turn to another gateway.
    pub(crate) fn awaits_invite(&self) -> bool {
        self.begun.is_some()
    }

    pub(crate) fn report_begun(&mut self, placed: Placed) {
        if let Some(begun) = self.begun.take() {
            let _ = begun.send(Ok(placed));
        }
    }

    pub(crate) fn report_refused(&mut self, reason: ReasonCode, text: impl Into<Box<str>>) {
        if let Some(begun) = self.begun.take() {
            let text = text.into();
            let _ = begun.send(Err(NotTaken { reason, text }));
        }
    }

    pub(crate) fn report_answered(&mut self) {
        if let Some(answer) = self.answer.take() {
            let _ = answer.send(Ok(()));
        }
    }

    /// Reports the outcome of a call that goes on at another gateway, unless the requester leaves before that.
    pub(crate) async fn follow(mut self, call: PassedCall) {
        let Some(mut requester) = self.answer.take() else {
            return;
        };
        tokio::select! {
            outcome = call.answer() => drop(requester.send(outcome)),
            () = requester.closed() => {}
        }
    }

    pub(crate) fn report_failed(&mut self, why: CallFailed) {
        self.report_refused(why.reason, why.reason.cause());
        if let Some(answer) = self.answer.take() {
            let _ = answer.send(Err(why));
        }
    }
}

/// A request to move the participant of a call to another room.
#[derive(Debug)]
pub struct MoveOrder {
    pub(crate) request: MoveRequest,
    pub(crate) requester: oneshot::Sender<Result<(), MoveError>>,
}

/// A request to change the script of a call.
#[derive(Debug)]
pub struct ScriptOrder {
    pub(crate) request: ScriptRequest,
    pub(crate) requester: oneshot::Sender<ScriptOutcome>,
}

/// A request to change or list the sensitive inputs of a call.
#[derive(Debug)]
pub struct SensitiveInputOrder {
    pub(crate) call: CallId,
    pub(crate) change: Option<SensitiveInputChange>,
    pub(crate) requester: oneshot::Sender<SensitiveInputOutcome>,
}

/// A call that a peer requested by REFER, with its looked-up targets.
#[derive(Debug)]
pub struct Referred {
    pub(crate) referral: ReferTarget,
    pub(crate) request: Box<OutboundRequest>,
    pub(crate) resolver: Resolver,
    pub(crate) found: LookupResult,
}

/// The parts of the new INVITE that a REFER specifies, as the peer sent them.
#[derive(Debug)]
pub(crate) struct ReferTarget {
    /// The call whose peer sent the REFER.
    pub(crate) referrer: Referrer,
    /// The id of that call, which may end before the target is looked up.
    pub(crate) referrer_id: CallId,
    pub(crate) refer_request: ReferRequest,
}

impl ReferTarget {
    /// Writes the target and the header fields of Refer-To into the INVITE. The trunk's own fields take precedence: its
    /// operator knows better than the peer what the provider needs.
    pub(crate) fn complete(&self, invitation: &mut Invitation, own: &OwnAddresses) {
        let to = &self.refer_request.to;
        if own.request_uri.is_some() {
            invitation.uri.clone_from(&to.uri);
            invitation.to = [b"<", &*to.uri, b">"].concat();
        }
        let headers = &mut invitation.headers;
        let is_named = |name: &str, one: &(String, Vec<u8>)| one.0.eq_ignore_ascii_case(name);
        let added: Vec<_> = to
            .headers
            .iter()
            .filter(|(name, _)| !headers.iter().any(|header| is_named(name, header)))
            .cloned()
            .collect();
        headers.extend(added);
        let replaces = to.replaces.as_ref().map(Replaces::value);
        let by = self.refer_request.referred_by.clone();
        for (name, value) in [("Replaces", replaces), ("Referred-By", by)] {
            if let Some(value) = value {
                headers.retain(|header| !is_named(name, header));
                headers.push((name.to_owned(), value));
            }
        }
    }
}

/// The membership of a call in a *bridge*, a set of calls of which the last is hung up when all others have left. A
/// call usually leaves its bridge through its participant. This value lets it leave when it has none.
#[derive(Debug)]
pub struct RoomBridge {
    room: RoomName,
    id: Box<str>,
    call: CallId,
}

impl RoomBridge {
    pub(crate) fn new(room: RoomName, id: Box<str>, call: CallId) -> Self {
        Self { room, id, call }
    }

    /// `None` unless a participant with these attributes has had another party in its room.
    pub(crate) fn of(room: &RoomName, attributes: &Attributes, call: &CallId) -> Option<Self> {
        attributes.get(attribute::BRIDGED_CALL_ID)?;
        let id = attributes.get(attribute::BRIDGE_ID)?;
        Some(Self::new(room.clone(), id.clone(), call.clone()))
    }

    /// Takes the call out of the bridge, which ends the other party.
    pub(crate) async fn leave(self, cluster: Cluster) {
        cluster
            .end_bridge(&self.room, &self.id, self.call.as_str())
            .await;
    }
}

/// The result of the search for a call's next trunk.
#[derive(Debug)]
pub enum NextTrunk {
    /// No trunk can take the call.
    None,
    /// This gateway calls it.
    Here(Box<FoundTrunk>),
    /// Another gateway has called it.
    Elsewhere(Successor),
}

/// Takes the requester of a call that goes on at another gateway, and the reason if it has ended here meanwhile. Dropping
/// it ends the call there.
#[derive(Debug)]
pub struct Successor {
    pub(crate) sender: oneshot::Sender<(Requester, Option<ReasonCode>)>,
    /// Whether that gateway calls the same trunk, which therefore has not failed.
    pub(crate) is_repeated: bool,
}

/// A call over the trunk that was found.
pub struct FoundTrunk {
    pub(crate) request: OutboundRequest,
    pub(crate) targets: Vec<Flow>,
    /// The permit to send one INVITE within the trunk's rate. Held until the INVITE has left.
    pub(crate) permit: Option<Permit>,
}

impl std::fmt::Debug for FoundTrunk {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("FoundTrunk")
    }
}
