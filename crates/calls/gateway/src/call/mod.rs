//! One call, and the work that it does for each event.
//!
//! An event finds its call once, by [`CallContext::with_call`]. The call passes it to its state machine, and `drive.rs`
//! carries out the outputs.
//!
//! Each *part* of a call is a type with private fields: [`CallPeer`], [`CallMedia`], those in the table of
//! [`Parts`], and others. A part does not see the call. It is given what it uses, and returns what the call must
//! do next: an input for the state machine, or a request to send. Narrow views serve as such arguments:
//!
//! | Whole | View |
//! |---|---|
//! | [`LiveCall`] | [`CallProfile`]: parties, flow and settings, read-only |
//! | [`LiveCall`] | [`SipSession`]: dialog, offers and answers, without the state machine |
//! | [`LiveCall`] | [`ScriptRunner`](script::ScriptRunner): the script, and the rest read-only |
//! | [`LiveCall`] | [`PartContext`]: media, participant and requests, for a part whose timer is due |
//! | [`CallContext`] | [`LocalNode`]: settings and services, without the endpoint and the other calls |
//!
//! Only code that connects several parts, or two calls, takes the whole.

mod agent;
mod authority;
mod beep;
mod cause;
mod details;
mod dialog;
mod drive;
pub(crate) mod failover;
mod hold;
mod hold_music;
pub(crate) mod inbound;
mod info_data;
mod lifecycle;
mod machine;
mod media;
mod media_events;
pub(crate) mod next_hop;
mod node;
mod options;
mod origin;
pub(crate) mod outbound;
mod panics;
mod part;
mod peer;
mod recording;
pub(crate) mod ringing;
pub(crate) mod room;
pub(crate) mod route;
mod script;
mod second_leg;
mod sensitive_input;
mod session_timer;
mod silence_check;
mod spans;
pub(crate) mod table;
pub(crate) mod transfer;
pub(crate) mod wait;

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call::{Call, InboundCall, OutboundCall};
use tandem_model::{CallId, DispatchRule, InboundTrunk, ReasonCode, attribute};
use tandem_outbound::OutboundRequest;
use tandem_rooms::{Cluster, Join};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_sip_io::{CommandSender, Resolver};
use tandem_sip_proto::{
    Dialog, DialogClient, DialogError, DialogRequest, Endpoint, Flow, ForkingUac, Message,
    Reliable, ServerTx,
};
use tandem_tasks::{contain_panic, escalate_panic};
use tandem_telemetry::instruments::{TrunkCall, TrunkSeries};
use tracing::Span;

use self::failover::{CallFailover, Failover};
use self::hold::CallHold;
use self::inbound::provisional::EarlyAnswer;
use self::inbound::routing::CallRouting;
use self::media::CallMedia;
use self::media::dtmf::DtmfFilter;
use self::node::LocalNode;
use self::options::CallProfile;
use self::outbound::Outbound;
use self::part::parts;
use self::peer::CallPeer;
use self::ringing::Ringing;
use self::ringing::revocation::Revocations;
use self::room::RoomParticipant;
use self::room::rpc::EndRequest;
use self::script::CallScript;
use self::session_timer::SessionRefresh;
use self::spans::CallSpans;
use self::table::CallTable;
use self::transfer::pending::PendingTransfers;
use self::transfer::refer_in::IncomingTransfer;
use self::wait::fallback_call::FallbackCalls;
use crate::auth::{Authenticator, StaleCredentials};
use crate::call_info::CallInfo;
use crate::command::GatewayCommand;
use crate::config::GatewayConfig;
use crate::edge::Edge;
use crate::pending_byes::PendingByes;
use crate::phones::lookups::Lookups;
use crate::residency::Location;
use crate::room_join::RoomJoin;
use crate::services::Services;
use crate::shared::Shared;
use crate::sip::headers;
use crate::siprec::RecordingSessions;
use crate::slot::Slot;
use crate::status_callbacks::StatusCallbacks;

/// One call of this gateway. `lifecycle.rs` creates, saves, restores and wakes it.
pub(crate) struct LiveCall {
    id: CallId,
    slot: Slot,
    state_machine: Call,
    side: Side,
    /// Our requests in the dialog.
    requests: DialogClient,
    peer: CallPeer,
    info: CallInfo,
    media: CallMedia,
    /// DTMF from the peer.
    dtmf: DtmfFilter,
    participant: RoomParticipant,
    join: RoomJoin,
    parts: Parts,
    hold: CallHold,
    end_request: EndRequest,
    script: CallScript,
    /// The last call that the peer requested by REFER.
    referral: IncomingTransfer,
    failover: CallFailover,
    status_callbacks: StatusCallbacks,
    began: Instant,
    /// Its entry in the timers of the [`CallTable`].
    deadline: Option<Instant>,
    /// The final response status of the INVITE; 0 before there is one.
    final_status: u16,
    /// Why the call ended. Set while the media leg closes and reports its statistics.
    closing: Option<ReasonCode>,
    /// Its record is complete, and it has left the table.
    is_finished: bool,
    /// A further panic ends the call without its state machine.
    has_panicked: bool,
    /// Its part in the metrics of its trunk; `None` without a trunk.
    trunk_call: Option<TrunkCall>,
    spans: CallSpans,
}

parts! {
    /// The parts that implement [`Part`](part::Part). They are woken in this order.
    struct Parts {
        hold_music: hold_music::HoldMusic,
        announcement: room::announcement::Announcement,
        agent: agent::AgentMonitor,
        /// The last transfer of the peer, requested by an API client or a `<Refer>`.
        transfer: transfer::refer_out::OutgoingTransfer,
        dial: ringing::dial::InterruptedDial,
        session: SessionRefresh,
        info_keys: media::info_keys::InfoKeys,
        incoming_data: info_data::IncomingData,
        outgoing_data: info_data::OutgoingData,
        details: details::DetailsWriter,
        cause: cause::CauseRelay,
    }
}

/// The parts in which new calls differ.
struct NewCall {
    id: CallId,
    state_machine: Call,
    side: Side,
    flow: Flow,
    info: CallInfo,
    media: CallMedia,
    session: SessionRefresh,
    began: Instant,
    spans: CallSpans,
}

/// The direction of a call, with its specific state.
enum Side {
    /// The peer called.
    Inbound(Box<Inbound>),
    /// We called.
    Outbound(Box<Outbound>),
}

impl Side {
    /// The `Call-ID` of its messages.
    fn sip_call_id(&self) -> &[u8] {
        match self {
            Self::Inbound(inbound) => inbound.dialog.call_id(),
            Self::Outbound(outbound) => outbound.sip_call_id(),
        }
    }

    fn trunk_series(&self) -> Option<&'static TrunkSeries> {
        Some(match self {
            Self::Inbound(inbound) => TrunkSeries::inbound(&inbound.trunk.as_ref()?.id),
            Self::Outbound(outbound) => {
                TrunkSeries::outbound(outbound.request().dial.trunk_id.as_ref()?)
            }
        })
    }

    /// The state machine of a call that is answered and confirmed, and lasts until `ends_at` at most.
    fn active_state_machine(&self, ends_at: Instant, flow: Flow, cx: &CallContext<'_>) -> Call {
        match self {
            Self::Inbound(_) => {
                let config = inbound::intake::call_config(None, false, flow, cx);
                Call::Inbound(InboundCall::resumed(config, ends_at))
            }
            Self::Outbound(_) => Call::Outbound(OutboundCall::resumed(ends_at)),
        }
    }

    fn inbound(&mut self) -> Option<&mut Inbound> {
        match self {
            Self::Inbound(inbound) => Some(inbound),
            Self::Outbound(_) => None,
        }
    }

    /// `None` for an outbound call.
    fn rule(&self) -> Option<&DispatchRule> {
        match self {
            Self::Inbound(inbound) => Some(&inbound.rule),
            Self::Outbound(_) => None,
        }
    }

    /// The former rule and the next one, while the call is still in the room of the former.
    fn rules_of_continuation(&self) -> Option<(&DispatchRule, &DispatchRule)> {
        match self {
            Self::Inbound(inbound) => Some((inbound.rule_of_room.as_ref()?, &inbound.rule)),
            Self::Outbound(_) => None,
        }
    }

    /// `None` for an inbound call.
    fn request(&self) -> Option<&OutboundRequest> {
        match self {
            Self::Inbound(_) => None,
            Self::Outbound(outbound) => Some(outbound.request()),
        }
    }

    /// [`Self::request`] as the call's copies have it.
    fn encoded_request(&self) -> Option<Bytes> {
        match self {
            Self::Inbound(_) => None,
            Self::Outbound(outbound) => Some(outbound.encoded_request()),
        }
    }

    /// The dialog, once there is one.
    fn dialog(&mut self) -> Option<&mut Dialog> {
        match self {
            Self::Inbound(inbound) => Some(&mut inbound.dialog),
            Self::Outbound(outbound) => outbound.dialog(),
        }
    }

    /// Whether there is a dialog, and its requests go to the peer without a proxy.
    fn is_direct(&self) -> bool {
        match self {
            Self::Inbound(inbound) => inbound.dialog.is_direct(),
            Self::Outbound(outbound) => outbound.is_direct(),
        }
    }

    /// Our Contact in the dialog; empty without a dialog.
    fn contact(&mut self, flow: Flow) -> String {
        self.dialog()
            .map_or_else(String::new, |dialog| dialog.contact(flow))
    }

    /// Our tag in the dialog; empty without a dialog.
    fn local_tag(&mut self) -> Box<str> {
        let tag = self
            .dialog()
            .map(|dialog| headers::text(dialog.local_tag()));
        tag.unwrap_or_default()
    }

    /// The INVITE that created the dialog of an inbound call.
    fn received_invite(&self) -> Option<ServerTx> {
        match self {
            Self::Inbound(inbound) => inbound.invite,
            Self::Outbound(_) => None,
        }
    }

    fn take_pending_join(&mut self) -> Option<Box<Join>> {
        match self {
            Self::Inbound(inbound) => inbound.pending_join.take(),
            Self::Outbound(outbound) => outbound.pending_join.take(),
        }
    }

    /// Checks a request that has our tag, and adopts its CSeq and connection.
    fn accept(&mut self, request: &Message, flow: Flow) -> Result<(), DialogError> {
        let dialog = self.dialog_of(request).ok_or(DialogError::Elsewhere)?;
        dialog.accept(request)?;
        dialog.follow_connection(flow);
        Ok(())
    }

    /// Our INVITE, while it has no final response.
    fn pending_invite(&mut self) -> Option<&mut ForkingUac> {
        match self {
            Self::Inbound(_) => None,
            Self::Outbound(outbound) => outbound.invite(),
        }
    }

    /// The dialog or early dialog that a request belongs to.
    fn dialog_of(&mut self, request: &Message) -> Option<&mut Dialog> {
        let dialog = match self {
            Self::Inbound(inbound) => &mut inbound.dialog,
            Self::Outbound(outbound) => outbound.dialog_of(request)?,
        };
        Some(dialog).filter(|dialog| dialog.is_named_by(request))
    }

    /// Whether the peer has this tag in the dialog or an early dialog. `0` stands for no tag (RFC 3891 §6.1).
    fn has_remote_tag(&self, remote_tag: &[u8]) -> bool {
        match self {
            Self::Inbound(inbound) => {
                let own = inbound.dialog.remote_tag();
                own == remote_tag || (own.is_empty() && remote_tag == b"0")
            }
            Self::Outbound(outbound) => outbound.has_remote_tag(remote_tag),
        }
    }
}

/// State of an inbound call.
struct Inbound {
    dialog: Dialog,
    /// The INVITE that created the dialog. Kept until the call is released.
    invite: Option<ServerTx>,
    /// Reliable provisional responses, if the caller requires them and no final response was sent.
    reliable: Option<Reliable>,
    /// Present while the caller hears the early media of its callee.
    early: Option<Box<EarlyAnswer>>,
    trunk: Option<Arc<InboundTrunk>>,
    /// With the changes that a routing callback, a weight or a former rule has made for this call.
    rule: Arc<DispatchRule>,
    /// Present while a call that continues at `rule` is still in the room of this former one.
    rule_of_room: Option<Arc<DispatchRule>>,
    routing: CallRouting,
    /// How long a caller that a former rule has answered waits for an agent, if its present rule has no wait policy.
    agent_timeout: Option<Duration>,
    /// The request to enter the room, until its answer has come. It is repeated if the identity is taken.
    pending_join: Option<Box<Join>>,
}

/// Everything besides itself that a call works with during one event. [`Gateway`](crate::Gateway) lends it.
pub(crate) struct CallContext<'a> {
    pub(crate) endpoint: &'a mut Endpoint,
    pub(crate) now: Instant,
    pub(crate) config: &'a GatewayConfig,
    pub(crate) services: &'a Services,
    pub(crate) cluster: &'a Cluster,
    pub(crate) command_sender: &'a CommandSender<GatewayCommand>,
    pub(crate) shared: &'a Shared,
    pub(crate) resolver: Option<&'a Resolver>,
    pub(crate) auth: &'a Authenticator,
    pub(crate) is_draining: bool,
    /// The other calls of the thread.
    pub(crate) calls: &'a mut CallTable,
    pub(crate) edge: &'a mut Edge,
    pub(crate) stale_credentials: &'a mut StaleCredentials,
    pub(crate) lookups: &'a mut Lookups,
    pub(crate) byes: &'a mut PendingByes,
    pub(crate) failover: &'a mut Failover,
    pub(crate) fallback_calls: &'a mut FallbackCalls,
    pub(crate) ringing: &'a mut Ringing,
    pub(crate) transfers: &'a mut PendingTransfers,
    pub(crate) revocations: &'a mut Revocations,
    pub(crate) siprec: &'a mut RecordingSessions,
}

impl<'a> CallContext<'a> {
    /// The settings and services of this context, for the parts of a call.
    fn node(&self) -> LocalNode<'a> {
        LocalNode {
            config: self.config,
            services: self.services,
            cluster: self.cluster,
            command_sender: self.command_sender,
            resolver: self.resolver,
            is_draining: self.is_draining,
        }
    }

    /// Runs `work` on a call. Returns `None` if the call is gone, as it may be for any late event, or if `work` has
    /// panicked, which ends the call.
    ///
    /// The call is out of the table meanwhile, so `work` can reach a second call in the same way, but not this one.
    fn try_with_call<T>(
        &mut self,
        slot: Slot,
        work: impl FnOnce(&mut LiveCall, &mut Self) -> T,
    ) -> Option<T> {
        let mut call = self.calls.lend(slot)?;
        let result = contain_panic(|| work(&mut call, self));
        if result.is_none() {
            escalate_panic(|| call.end_after_panic(self));
        }
        self.calls.take_back(call);
        result
    }

    /// Runs `work` on the call in this slot, unless it is gone.
    pub(crate) fn with_call(&mut self, slot: Slot, work: impl FnOnce(&mut LiveCall, &mut Self)) {
        self.try_with_call(slot, work);
    }

    /// Like [`Self::try_with_call`], for the call with this id.
    fn try_with_call_by_id<T>(
        &mut self,
        id: &CallId,
        work: impl FnOnce(&mut LiveCall, &mut Self) -> T,
    ) -> Option<T> {
        self.try_with_call(self.calls.slot_of(id.as_str())?, work)
    }

    /// Runs `work` on the call with this id, unless it has ended.
    pub(crate) fn with_call_by_id(
        &mut self,
        id: &CallId,
        work: impl FnOnce(&mut LiveCall, &mut Self),
    ) {
        self.try_with_call_by_id(id, work);
    }

    /// Runs `work` on the call that has received this INVITE, unless the INVITE has its ACK.
    pub(crate) fn with_invited_call(
        &mut self,
        invite: ServerTx,
        work: impl FnOnce(&mut LiveCall, &mut Self),
    ) {
        if let Some(slot) = self.calls.slot_of_invite(invite) {
            self.with_call(slot, work);
        }
    }

    /// Adds a call to the table, and runs `begin` on it.
    fn add_call(&mut self, call: NewCall, begin: impl FnOnce(&mut LiveCall, &mut Self)) {
        let slot = self.calls.insert(|slot| LiveCall::new(slot, call));
        self.begin_call(slot, begin);
    }

    /// Counts a call that has just been added to the table, and runs `begin` on it.
    fn begin_call(&mut self, slot: Slot, begin: impl FnOnce(&mut LiveCall, &mut Self)) {
        self.with_call(slot, |call, cx| {
            cx.shared.add_call(call.id.project());
            call.spans
                .record_context(&call.id, cx.services.plane.calls());
            begin(call, cx);
        });
    }

    fn is_full(&self) -> bool {
        self.shared.calls() >= self.config.max_calls
    }

    /// Why this gateway has no capacity for a new call. A call that it takes over is only checked by `is_full`, because
    /// a refusal for load would lose that call.
    fn overload(&self) -> Option<ReasonCode> {
        if self.is_full() || self.services.capacity().rejects_for_backlog(self.now) {
            return Some(ReasonCode::Overloaded);
        }
        let is_exhausted = self.services.capacity().is_exhausted();
        is_exhausted.then_some(ReasonCode::MediaOverloaded)
    }

    fn location(&self) -> Location<'a> {
        self.node().location()
    }

    /// Why this gateway takes no new call. After a 503 the peer tries another one, but not after a 403 or 404 (RFC 3263
    /// §4.3).
    pub(crate) fn unavailable(&self) -> Option<ReasonCode> {
        if self.is_draining {
            return Some(ReasonCode::Draining);
        }
        // Without the replicated log the catalog is empty, and the matcher would refuse every call for good.
        (!self.services.plane.has_log()).then_some(ReasonCode::NotReady)
    }
}

impl LiveCall {
    fn profile(&self) -> CallProfile<'_> {
        CallProfile {
            id: &self.id,
            slot: self.slot,
            side: &self.side,
            info: &self.info,
            flow: self.peer.flow(),
            is_answered: self.is_answered(),
            span: self.spans.call(),
        }
    }

    fn is_answered(&self) -> bool {
        self.state_machine.is_answered()
    }

    /// Custom header fields of the BYE, CANCEL or refusal that ends a call. Requested fields replace those of the trunk.
    /// The cause of the other leg is among them.
    fn closing_fields(&self, services: &Services, now: Instant) -> Vec<(String, String)> {
        let mut fields = self
            .profile()
            .fields(false, || self.participant.attributes(services));
        self.end_request.apply_to(&mut fields);
        if let Some(cause) = self.parts.cause.inherited(now).q850 {
            headers::add_cause(&mut fields, cause);
        }
        fields
    }

    fn sip(&mut self) -> SipSession<'_> {
        SipSession {
            id: &self.id,
            slot: self.slot,
            is_answered: self.is_answered(),
            span: self.spans.call(),
            side: &mut self.side,
            requests: &mut self.requests,
            peer: &mut self.peer,
            info: &mut self.info,
            media: &mut self.media,
            session: &mut self.parts.session,
            participant: &mut self.participant,
            join: self.join,
            failover: &mut self.failover,
        }
    }

    /// See [`DialogSender::ask`].
    fn ask(&mut self, ask: DialogRequest, endpoint: &mut Endpoint, now: Instant) -> bool {
        self.sip().ask(ask, endpoint, now)
    }
}

/// The parts of a call that change with its dialog, and with its offers and answers.
///
/// It has neither the state machine nor the script. So a function that takes it cannot drive or end the call, and
/// returns an input in place of that.
struct SipSession<'a> {
    id: &'a CallId,
    slot: Slot,
    is_answered: bool,
    span: &'a Span,
    side: &'a mut Side,
    requests: &'a mut DialogClient,
    peer: &'a mut CallPeer,
    info: &'a mut CallInfo,
    media: &'a mut CallMedia,
    session: &'a mut SessionRefresh,
    /// Its attributes show the codec, and header fields of the peer.
    participant: &'a mut RoomParticipant,
    join: RoomJoin,
    /// It moves the dialog and the media between processes.
    failover: &'a mut CallFailover,
}

impl SipSession<'_> {
    fn profile(&self) -> CallProfile<'_> {
        CallProfile {
            id: self.id,
            slot: self.slot,
            side: self.side,
            info: self.info,
            flow: self.peer.flow(),
            is_answered: self.is_answered,
            span: self.span,
        }
    }

    /// See [`DialogSender::ask`].
    fn ask(&mut self, ask: DialogRequest, endpoint: &mut Endpoint, now: Instant) -> bool {
        let mut dialog = DialogSender {
            side: self.side,
            requests: self.requests,
            peer: self.peer,
            failover: self.failover,
        };
        dialog.ask(ask, endpoint, now)
    }

    /// Applies the negotiated stream to the media leg, the participant, the trace and the record.
    fn apply_stream(&mut self, stream: AudioStream, services: &Services) {
        let rate = stream.codec.sample_rate();
        if self.media.stream().map(|old| old.codec.sample_rate()) != Some(rate) {
            self.participant
                .set_attributes(&[(attribute::SAMPLE_RATE, &rate.to_string())], services);
        }
        // A route set may have changed the trunk since the leg was opened.
        self.media.set_dtmf_method(self.profile().dtmf_method());
        if self
            .media
            .update_stream(stream, self.id, self.peer.flow(), services)
        {
            self.media.report_stream(&stream, self.profile(), services);
        }
    }
}

/// The view of a call for a part whose timer is due. It reaches neither the state machine, nor other parts, nor other calls.
struct PartContext<'a> {
    id: &'a CallId,
    slot: Slot,
    media: &'a mut CallMedia,
    participant: &'a mut RoomParticipant,
    dialog: DialogSender<'a>,
    endpoint: &'a mut Endpoint,
    node: LocalNode<'a>,
    now: Instant,
}

impl PartContext<'_> {
    /// See [`DialogSender::ask`].
    fn ask(&mut self, request: DialogRequest) -> bool {
        self.dialog.ask(request, self.endpoint, self.now)
    }
}

/// The parts of a call that send a request in its dialog.
struct DialogSender<'a> {
    side: &'a mut Side,
    requests: &'a mut DialogClient,
    peer: &'a mut CallPeer,
    failover: &'a CallFailover,
}

impl DialogSender<'_> {
    /// Sends a request in the dialog. Returns `false` without a dialog, or if too many requests are pending.
    fn ask(&mut self, ask: DialogRequest, endpoint: &mut Endpoint, now: Instant) -> bool {
        self.peer
            .follow_phone(self.side.dialog(), self.failover.is_resuming());
        let dialog = self.side.dialog();
        dialog.is_some_and(|dialog| self.requests.ask(dialog, ask, endpoint, now).is_ok())
    }
}
