//! Requests for outbound calls. The requester waits in its own task, the call runs on the SIP thread.

use std::sync::Arc;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tandem_call_log::CallRecord;
use tandem_control_plane::ControlPlane;
use tandem_coordination::Coordination;
use tandem_coordination::outbound::{
    Begun, CallFailed, GatewayBusy, MoveError, MoveRequest, NotTaken, Originate, OutboundRequest,
    PlacedCall, Settlement, TransferError, TransferRequest, Transferred,
};
use tandem_coordination::phones::PhoneRegistry;
use tandem_coordination::usage::Usage;
use tandem_model::{BranchRole, CallId, ParticipantSid, ReasonCode, RoomName};
use tandem_rooms::Cluster;
use tandem_sip_io::{CommandSender, LookupError, Resolver};
use tandem_sip_proto::{Flow, ForkTarget};
use tokio::sync::oneshot;
use tracing::Span;

use crate::next_hop::{MAX_TARGETS, next_hop};
use crate::refer::ReferTarget;
use crate::relocate::MoveOrder;
use crate::ringing::{RingCommand, fork_targets};
use crate::{GatewayCommand, toll};

/// An outbound call for the SIP thread to place.
#[derive(Debug)]
pub struct CallOrder {
    pub(crate) request: OutboundRequest,
    /// At least one.
    pub(crate) targets: Vec<Flow>,
    /// The registered phones that ring together; empty for a call over a trunk.
    pub(crate) contacts: Vec<ForkTarget>,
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
    /// Absent where the room's node runs an earlier version, which does not send it.
    pub(crate) participant: Option<ParticipantSid>,
    pub(crate) sip_call_id: Box<str>,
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

    pub(crate) fn report_failed(&mut self, why: CallFailed) {
        self.report_refused(why.reason, why.reason.cause());
        if let Some(answer) = self.answer.take() {
            let _ = answer.send(Err(why));
        }
    }
}

/// Places calls through this node's gateway.
#[derive(Clone)]
pub struct Originator {
    // Not the whole `Coordination`: that holds this originator, and the cycle would keep the log open.
    plane: ControlPlane,
    usage: Arc<Usage>,
    phones: Arc<PhoneRegistry>,
    command_sender: CommandSender<GatewayCommand>,
    rooms: Cluster,
    resolver: Resolver,
}

impl Originate for Originator {
    fn transfer(
        &self,
        request: TransferRequest,
    ) -> BoxFuture<'static, Result<Transferred, TransferError>> {
        let (requester, outcome) = oneshot::channel();
        let sender = self.command_sender.to_owner_of(request.call.as_str());
        let order = Box::new(TransferOrder { request, requester });
        let posted = sender.post(GatewayCommand::Transfer(order));
        async move {
            posted.map_err(|_| TransferError::CallGone)?;
            outcome.await.unwrap_or(Err(TransferError::CallGone))
        }
        .boxed()
    }

    fn relocate(&self, request: MoveRequest) -> BoxFuture<'static, Result<(), MoveError>> {
        let (requester, outcome) = oneshot::channel();
        let sender = self.command_sender.to_owner_of(request.call.as_str());
        let posted = sender.post(GatewayCommand::Move(Box::new(MoveOrder {
            request,
            requester,
        })));
        async move {
            posted.map_err(|_| MoveError::CallGone)?;
            outcome.await.unwrap_or(Err(MoveError::CallGone))
        }
        .boxed()
    }

    fn settle(
        &self,
        call: &CallId,
        settlement: Settlement,
    ) -> BoxFuture<'static, Option<PlacedCall>> {
        let (requester, connected) = oneshot::channel();
        let sender = self.command_sender.to_owner_of(call.as_str());
        RingCommand::Settle(call.clone(), settlement, requester).post(&sender);
        connected.map(Result::ok).boxed()
    }

    fn hang_up(&self, call: &CallId) -> Result<(), GatewayBusy> {
        let posted = self
            .command_sender
            .to_owner_of(call.as_str())
            .post(GatewayCommand::HangUp(call.clone()));
        posted.map_err(|_| GatewayBusy)
    }

    fn cut_off(&self, call: &CallId, reason: ReasonCode) -> Result<(), GatewayBusy> {
        let sender = self.command_sender.to_owner_of(call.as_str());
        sender
            .post(GatewayCommand::CutOff(call.clone(), reason))
            .map_err(|_| GatewayBusy)
    }

    fn abandon(&self, call: &CallId) {
        if self
            .command_sender
            .to_owner_of(call.as_str())
            .post(GatewayCommand::Abandoned(call.clone()))
            .is_err()
        {
            tracing::error!(%call, "a call whose requester has disconnected continues: the gateway is too busy to end it");
        }
    }

    fn originate(&self, request: OutboundRequest) -> BoxFuture<'static, Result<Begun, NotTaken>> {
        let (originator, span) = (self.clone(), Span::current());
        async move { originator.begin_within_limits(request, span).await }.boxed()
    }
}

impl Originator {
    /// Places calls through the gateway behind this mailbox.
    #[must_use]
    pub fn new(
        coordination: &Coordination,
        command_sender: CommandSender<GatewayCommand>,
        rooms: Cluster,
        resolver: Resolver,
    ) -> Self {
        Self {
            plane: coordination.plane().clone(),
            usage: Arc::clone(coordination.usage()),
            phones: Arc::clone(coordination.phones()),
            command_sender,
            rooms,
            resolver,
        }
    }

    /// Looks up the targets of the INVITE, in order of preference.
    async fn targets(&self, request: &OutboundRequest) -> Result<Vec<Flow>, NotTaken> {
        let unresolved = |text: String| refused(ReasonCode::TrunkUnresolved, text);
        let hop = next_hop(request).map_err(unresolved)?;
        let host = hop.host.clone();
        let (reply, found) = oneshot::channel();
        self.resolver.look_up(hop, |targets| {
            // The requester may have disconnected.
            let _ = reply.send(targets);
        });
        let stopped = |_| refused(ReasonCode::GatewaysDraining, "the gateway is shutting down");
        let found = found.await.map_err(stopped)?;
        let mut targets = found.map_err(|error| {
            let reason = match error {
                LookupError::Refused | LookupError::Own => ReasonCode::AddressRefused,
                LookupError::NoAddress | LookupError::Unanswered | LookupError::Busy => {
                    ReasonCode::TrunkUnresolved
                }
            };
            refused(reason, format!("trunk.address is {host:?}: {error}"))
        })?;
        targets.truncate(MAX_TARGETS);
        Ok(targets)
    }

    /// Checks the limits before any look-up. A call that then cannot begin does not count.
    async fn begin_within_limits(
        self,
        request: OutboundRequest,
        span: Span,
    ) -> Result<Begun, NotTaken> {
        let call = request.call.clone();
        if self.plane.calls().has_live(&call)
            && let Some(record) = self.plane.calls().get(&call)
        {
            return self.join_live(record).await;
        }
        toll::reserve(&self.plane, &self.usage, &request).await?;
        self.begin(request, span)
            .await
            .inspect_err(|_| self.usage.cancel(&call))
    }

    /// Answers a repeated request whose call has outlived the memory of its idempotency key. A second call with the same
    /// id would pass every quota.
    async fn join_live(&self, record: CallRecord) -> Result<Begun, NotTaken> {
        let (Some(_), Some(room), Some(identity)) =
            (record.times.answered, record.room, record.identity)
        else {
            return Err(refused(
                ReasonCode::RequestPending,
                "the call with this idempotency key still rings",
            ));
        };
        let participant = self.look_up_participant(&room, &identity).await;
        Ok(Begun {
            call: PlacedCall {
                participant,
                sip_call_id: record.sip_call_id,
            },
            answer: std::future::ready(Ok(())).boxed(),
        })
    }

    /// Asks the room's node for the participant id of a callee. After a quick refusal the callee has already left the
    /// room. The INVITE was sent nevertheless, so the call counts as placed, and gets a random id that no participant
    /// has.
    async fn look_up_participant(&self, room: &RoomName, identity: &str) -> ParticipantSid {
        let found = self.rooms.participant(room, identity).await;
        let found = found.ok().and_then(Result::ok).map(|found| found.sid);
        found.unwrap_or_else(|| ParticipantSid::from_random(rand::random()))
    }

    async fn begin(&self, mut request: OutboundRequest, span: Span) -> Result<Begun, NotTaken> {
        let contacts = fork_targets(
            &mut request.dial,
            &self.phones,
            self.plane.node_id(),
            &self.resolver,
        )
        .await;
        let targets = match request.dial.phones {
            None => self.targets(&request).await?,
            Some(_) if contacts.is_empty() => {
                return Err(refused(
                    ReasonCode::NotRegistered,
                    ReasonCode::NotRegistered.cause(),
                ));
            }
            Some(_) => contacts.iter().map(|contact| contact.flow).collect(),
        };
        let is_standby = request.role == Some(BranchRole::Standby);
        let (begun, has_begun) = oneshot::channel();
        let (answer, answered) = oneshot::channel();
        let (room, identity) = (
            request.participant.room.clone(),
            request.participant.identity.clone(),
        );
        let sender = self.command_sender.to_owner_of(request.call.as_str());
        let order = CallOrder {
            request,
            targets,
            contacts,
            resolver: self.resolver.clone(),
            requester: Requester {
                begun: Some(begun),
                answer: Some(answer),
                span,
            },
            referral: None,
        };
        if sender
            .post(GatewayCommand::Originate(Box::new(order)))
            .is_err()
        {
            return Err(refused(ReasonCode::GatewaysFull, "the gateway is too busy"));
        }
        let stopped = |_| refused(ReasonCode::GatewaysDraining, "the gateway is shutting down");
        let placed = has_begun.await.map_err(stopped)??;
        let participant = match placed.participant {
            Some(participant) => participant,
            // The real id follows when the branch is connected.
            None if is_standby => ParticipantSid::from_random(rand::random()),
            None => self.look_up_participant(&room, &identity).await,
        };
        Ok(Begun {
            call: PlacedCall {
                participant,
                sip_call_id: placed.sip_call_id,
            },
            answer: answered
                .map(|result| result.unwrap_or_else(|_| Err(stopping())))
                .boxed(),
        })
    }
}

fn stopping() -> CallFailed {
    CallFailed {
        sip_status: None,
        sip_phrase: "".into(),
        reason: ReasonCode::Draining,
    }
}

fn refused(reason: ReasonCode, text: impl Into<Box<str>>) -> NotTaken {
    let text = text.into();
    NotTaken { reason, text }
}
