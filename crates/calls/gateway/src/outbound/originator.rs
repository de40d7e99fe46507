//! Requests for outbound calls. The requester waits in its own task, the call runs on the SIP thread.
//!
//! `Originator::originate` checks and reserves the quotas, looks up the addresses of the trunk or of the registered
//! phones, and sends a `CallOrder` to the SIP thread. It returns when the INVITE has left, with a future for the
//! answer. The other methods mostly pass a request on to the SIP thread that has its call.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tandem_call_log::{CallRecord, DialAttempt};
use tandem_control_plane::ControlPlane;
use tandem_model::{
    BranchRole, CallId, ParticipantSid, ProjectId, ReasonCode, RoomName, attribute,
};
use tandem_outbound::{
    Begun, CallChange, CallFailed, Dial, GatewayBusy, MoveError, MoveRequest, NotTaken, Originate,
    OutboundRequest, PlacedCall, SaveOutcome, ScriptOutcome, ScriptRefusal, ScriptRequest,
    SensitiveInputChange, SensitiveInputError, SensitiveInputOutcome, Settlement, TransferError,
    TransferRequest, Transferred,
};
use tandem_registrar_io::phones::{Binding, PhoneRegistry};
use tandem_rooms::Cluster;
use tandem_sip_io::{CommandSender, Resolver, host};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Flow, ForkTarget};
use tandem_sip_trace::Capture;
use tandem_usage::{Denied, Usage};
use tokio::sync::oneshot;
use tokio::time::timeout;
use tracing::Span;

use crate::command::orders::{
    CallOrder, FoundTrunk, MoveOrder, Requester, ScriptOrder, SensitiveInputOrder, TransferOrder,
};
use crate::command::{GatewayCommand, Order, RingCommand};
use crate::guard::{DestinationGuard, same_carrier};
use crate::outbound::trunk_search::{Found, TrunkSearch, look_up_targets};
use crate::services::Services;
use crate::toll;

/// How long a call waits for the node of its room to name the room's first call, by which Homer links the calls of one
/// conversation. After a timeout the call goes on without that link.
const CORRELATION_TIMEOUT: Duration = Duration::from_millis(300);

/// Places calls through this node's gateway.
#[derive(Clone)]
pub struct Originator {
    // Not the whole `Services`: that holds this originator, and the cycle would keep the log open.
    plane: ControlPlane,
    usage: Arc<Usage>,
    phones: Arc<PhoneRegistry>,
    command_sender: CommandSender<GatewayCommand>,
    rooms: Cluster,
    resolver: Resolver,
    search: TrunkSearch,
    guard: DestinationGuard,
    capture: Capture,
}

impl Originate for Originator {
    fn transfer(
        &self,
        request: TransferRequest,
    ) -> BoxFuture<'static, Result<Transferred, TransferError>> {
        self.ask(
            &request.call.clone(),
            TransferError::CallGone,
            |requester| GatewayCommand::Transfer(Box::new(TransferOrder { request, requester })),
        )
    }

    fn relocate(&self, request: MoveRequest) -> BoxFuture<'static, Result<(), MoveError>> {
        self.ask(&request.call.clone(), MoveError::CallGone, |requester| {
            GatewayCommand::Move(Box::new(MoveOrder { request, requester }))
        })
    }

    fn change_script(&self, request: ScriptRequest) -> BoxFuture<'static, ScriptOutcome> {
        self.ask(
            &request.call.clone(),
            ScriptRefusal::GatewayBusy,
            |requester| GatewayCommand::ChangeScript(Box::new(ScriptOrder { request, requester })),
        )
    }

    fn change_sensitive_inputs(
        &self,
        call: &CallId,
        change: Option<SensitiveInputChange>,
    ) -> BoxFuture<'static, SensitiveInputOutcome> {
        self.ask(call, SensitiveInputError::Busy, |requester| {
            GatewayCommand::SensitiveInput(Box::new(SensitiveInputOrder {
                call: call.clone(),
                change,
                requester,
            }))
        })
    }

    fn settle(
        &self,
        call: &CallId,
        settlement: Settlement,
    ) -> BoxFuture<'static, Option<PlacedCall>> {
        let (requester, connected) = oneshot::channel();
        let sender = self.command_sender.to_thread_of(call.as_str());
        RingCommand::Settle(call.clone(), settlement, requester).post(&sender);
        connected.map(Result::ok).boxed()
    }

    fn save(&self, call: &CallId, change: CallChange) -> BoxFuture<'static, SaveOutcome> {
        let (requester, outcome) = oneshot::channel();
        let sender = self.command_sender.to_thread_of(call.as_str());
        // If the queue is full, the order is dropped with its requester, and is given again.
        Order::Save(call.clone(), change, requester).post(&sender);
        outcome
            .map(|outcome| outcome.unwrap_or(SaveOutcome::Pending))
            .boxed()
    }

    fn hang_up(&self, call: &CallId, reason: ReasonCode) -> Result<(), GatewayBusy> {
        let sender = self.command_sender.to_thread_of(call.as_str());
        sender
            .post(GatewayCommand::HangUp(call.clone(), reason))
            .map_err(|_| GatewayBusy)
    }

    fn record_refusal(&self, request: &OutboundRequest, denied: &Denied) {
        toll::record_refusal(&self.plane, request, denied);
    }

    fn abandon(&self, call: &CallId) {
        let sender = self.command_sender.to_thread_of(call.as_str());
        sender.reply(GatewayCommand::Abandoned(call.clone()));
    }

    fn originate(&self, request: OutboundRequest) -> BoxFuture<'static, Result<Begun, NotTaken>> {
        let originator = self.clone();
        let span = Span::current();
        async move {
            let call = request.call.clone();
            tracing::debug!(%call, "an outbound call is requested");
            originator
                .begin_within_limits(request, span)
                .await
                .inspect_err(|refusal| {
                    tracing::debug!(%call, reason = %refusal.reason, "a requested call is refused");
                })
        }
        .boxed()
    }
}

impl Originator {
    /// Places calls through the gateway behind this mailbox.
    #[must_use]
    pub fn new(
        services: &Services,
        command_sender: CommandSender<GatewayCommand>,
        rooms: Cluster,
        resolver: Resolver,
    ) -> Self {
        Self {
            plane: services.plane.clone(),
            usage: Arc::clone(&services.usage),
            phones: Arc::clone(&services.phones),
            search: TrunkSearch::new(services, resolver.clone()),
            guard: services.guard.clone(),
            command_sender,
            rooms,
            resolver,
            capture: services.capture.clone(),
        }
    }

    /// Sends a command to the SIP thread of a call, and resolves with its reply; with `lost` if that never comes.
    fn ask<T: Send + 'static, E: Send + 'static>(
        &self,
        call: &CallId,
        lost: E,
        command: impl FnOnce(oneshot::Sender<Result<T, E>>) -> GatewayCommand,
    ) -> BoxFuture<'static, Result<T, E>> {
        let (requester, reply) = oneshot::channel();
        // The id of a call determines its SIP thread, so no table is needed to find the call.
        let sender = self.command_sender.to_thread_of(call.as_str());
        // If the queue is full, the command is dropped with its requester.
        let _ = sender.post(command(requester));
        reply.map(|reply| reply.unwrap_or(Err(lost))).boxed()
    }

    /// Checks the limits before any look-up. A call that then cannot begin does not count.
    async fn begin_within_limits(
        self,
        mut request: OutboundRequest,
        span: Span,
    ) -> Result<Begun, NotTaken> {
        let call = request.call.clone();
        if self.plane.calls().has_live(&call)
            && let Some(record) = self.plane.calls().get(&call)
        {
            return self.join_live(record).await;
        }
        if self.capture.has_homer() && request.correlation_id.is_none() {
            request.correlation_id = self.first_call_in(&request.participant.room).await;
        }
        let is_counted_elsewhere = request.earlier_invite().is_some();
        if is_counted_elsewhere {
            toll::adopt(&self.plane, &self.usage, &request);
        }
        let begun = if request.dial.route.is_some() {
            self.begin_over_set(request, span).await
        } else {
            self.begin_over_trunk(request, span).await
        };
        begun.inspect_err(|_| {
            if is_counted_elsewhere {
                self.usage.end(&call);
            } else {
                self.usage.cancel(&call);
            }
        })
    }

    async fn begin_over_set(
        &self,
        request: OutboundRequest,
        span: Span,
    ) -> Result<Begun, NotTaken> {
        let mut unresolved = Vec::new();
        match self.search.first(request, &mut unresolved).await? {
            Found::Here(found) => {
                // The permit is held until the INVITE has left.
                let FoundTrunk {
                    request,
                    targets,
                    permit: _permit,
                } = *found;
                self.order(request, targets, Vec::new(), unresolved, span)
                    .await
            }
            Found::Elsewhere(passed) => Ok(Begun {
                call: passed.placed.clone(),
                answer: passed.answer().boxed(),
            }),
        }
    }

    async fn begin_over_trunk(
        &self,
        mut request: OutboundRequest,
        span: Span,
    ) -> Result<Begun, NotTaken> {
        let catalog = self.plane.catalog_of(request.call.project());
        let limited = same_carrier::candidates(&request, &catalog);
        if limited.is_empty() {
            toll::reserve(&self.plane, &self.usage, &request).await?;
            return self.begin(request, span).await;
        }
        toll::check_destination(&self.plane, &request)?;
        self.guard.wait_for_carriers(&request, &self.resolver).await;
        // The INVITE goes to these very addresses, so a name cannot lead elsewhere after the check.
        let targets = look_up_targets(&request, &self.resolver).await?;
        request.dial.same_carrier =
            same_carrier::trunks_at(&request, &targets, &limited, &self.guard, &self.resolver)
                .await;
        toll::reserve(&self.plane, &self.usage, &request).await?;
        self.order(request, targets, Vec::new(), Vec::new(), span)
            .await
    }

    /// The `Call-ID` of the oldest call in a room.
    async fn first_call_in(&self, room: &RoomName) -> Option<Box<str>> {
        let participants = timeout(CORRELATION_TIMEOUT, self.rooms.list_participants(room));
        let mut participants = participants.await.ok()?.ok()?;
        participants.sort_by_key(|participant| participant.joined_at);
        let mut attributes = participants
            .into_iter()
            .map(|participant| participant.attributes);
        attributes.find_map(|mut one| one.remove(attribute::CALL_ID_FULL))
    }

    /// Answers a repeated request whose call has outlived the memory of its idempotency key. A second call with the same
    /// id would pass every quota.
    async fn join_live(&self, record: CallRecord) -> Result<Begun, NotTaken> {
        let (Some(_), Some(room), Some(identity)) =
            (record.times.answered, record.room, record.identity)
        else {
            return Err(NotTaken::new(
                ReasonCode::RequestPending,
                "the call with this idempotency key still rings",
            ));
        };
        let participant = self.look_up_participant(&room, &identity).await;
        Ok(Begun {
            call: PlacedCall {
                participant,
                sip_call_id: record.sip_call_id,
                custom_fields: "".into(),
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
            request.call.project(),
            &mut request.dial,
            &self.phones,
            self.plane.node_id(),
            &self.resolver,
        )
        .await;
        let targets = match request.dial.phones {
            None => {
                self.guard.wait_for_carriers(&request, &self.resolver).await;
                look_up_targets(&request, &self.resolver).await?
            }
            Some(_) if contacts.is_empty() => {
                return Err(NotTaken::new(
                    ReasonCode::NotRegistered,
                    ReasonCode::NotRegistered.cause(),
                ));
            }
            Some(_) => contacts.iter().map(|contact| contact.flow).collect(),
        };
        self.order(request, targets, contacts, Vec::new(), span)
            .await
    }

    /// Has the SIP thread begin the call, and waits for its INVITE.
    async fn order(
        &self,
        request: OutboundRequest,
        targets: Vec<Flow>,
        contacts: Vec<ForkTarget>,
        unresolved: Vec<DialAttempt>,
        span: Span,
    ) -> Result<Begun, NotTaken> {
        let is_standby = request.role == Some(BranchRole::Standby);
        let (begun, has_begun) = oneshot::channel();
        let (answer, answered) = oneshot::channel();
        let room = request.participant.room.clone();
        let identity = request.participant.identity.clone();
        let sender = self.command_sender.to_thread_of(request.call.as_str());
        let order = CallOrder {
            request,
            targets,
            contacts,
            unresolved,
            resolver: self.resolver.clone(),
            requester: Requester::new(begun, answer, span),
            referral: None,
        };
        if sender
            .post(GatewayCommand::Originate(Box::new(order)))
            .is_err()
        {
            return Err(NotTaken::new(
                ReasonCode::GatewaysFull,
                "the gateway is too busy",
            ));
        }
        let stopped =
            |_| NotTaken::new(ReasonCode::GatewaysDraining, "the gateway is shutting down");
        // The first error is that of a gateway that has dropped the order, and the second is its refusal.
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
                custom_fields: "".into(),
            },
            answer: answered
                .map(|result| {
                    result.unwrap_or_else(|_| Err(CallFailed::without_status(ReasonCode::Draining)))
                })
                .boxed(),
        })
    }
}

/// The contacts of a call that this gateway can reach; none for a call over a trunk. Sets the host in From and To to
/// this gateway, so that phones can call back.
pub(crate) async fn fork_targets(
    project: ProjectId,
    dial: &mut Dial,
    registry: &PhoneRegistry,
    own_node: u64,
    resolver: &Resolver,
) -> Vec<ForkTarget> {
    let mut targets = Vec::new();
    let Some(phones) = &dial.phones else {
        return targets;
    };
    let mut bindings = registry.bindings(&phones.account);
    // A gateway has its own bindings without asking, but it may stand in for one that has failed.
    if !phones
        .bindings
        .iter()
        .all(|key| bindings.iter().any(|binding| binding.key() == *key))
    {
        registry
            .look_up(std::slice::from_ref(&phones.account))
            .await;
        bindings = registry.bindings(&phones.account);
    }
    bindings.retain(|binding| phones.bindings.contains(&binding.key()));
    for binding in bindings {
        // The flow of a registration passes the phone's NAT, but only the node that holds it can use it.
        // After a restart, that node may have another address.
        let registered = binding.flow.to_flow();
        let locals = resolver.locals();
        let floating_ip = locals
            .floating_ip(registered.advertised.ip())
            .filter(|ip| host::has_address(*ip));
        let is_held = binding.node == own_node
            && (registered.connection != 0 || locals.listens_at(&registered));
        let flow = if is_held {
            Some(Flow {
                peer: binding.target(),
                ..registered
            })
        } else {
            direct_flow(project, &binding, &resolver.with_source(floating_ip)).await
        };
        targets.extend(flow.map(|flow| ForkTarget {
            uri: binding.uri().into(),
            path: binding.path().into(),
            flow,
        }));
    }
    if let Some(first) = targets.first() {
        dial.trunk.address = first.flow.advertised.to_string().into();
        dial.trunk.from_host = dial.trunk.address.clone();
    }
    targets
}

/// A new flow to a phone whose own gateway cannot call it. Browsers accept no connections.
async fn direct_flow(project: ProjectId, binding: &Binding, resolver: &Resolver) -> Option<Flow> {
    let transport = Some(binding.flow.transport).filter(|one| !one.is_websocket())?;
    let destination = Destination {
        host: binding.target().ip().to_string(),
        port: Some(binding.target().port()),
        transport: Some(transport),
        is_secure: transport.is_secure(),
    };
    let (reply, found) = oneshot::channel();
    // The requester may have disconnected.
    resolver.look_up(project, destination, |flows| drop(reply.send(flows)));
    found.await.ok()?.ok()?.first().copied()
}
