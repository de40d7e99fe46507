//! The messages that other threads send to a SIP thread.
//!
//! A *slot* is the key of a call in the table of its SIP thread. A *ring* calls several callees for one answer, and
//! each of these calls is a *branch*. A *bridge* is a set of calls that end together. A *copy* is the saved state from
//! which another process can continue a call.

pub(crate) mod orders;

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_audio::VoiceEvent;
use tandem_failover_io::{Advice, Approach, LocalCall, MovedAudio, OfferOutcome};
use tandem_model::{Attributes, CallId, OutboundTrunk, ProjectId, ReasonCode, Residency};
use tandem_outbound::lines::LineDuty;
use tandem_outbound::{Branch, CallChange, PlaceError, PlacedCall, SaveOutcome, Settlement};
use tandem_prompts::Speech;
use tandem_rooms::{RoomEvent, RpcRequest};
use tandem_rtp_io::MediaEvent;
use tandem_sip_io::{CommandSender, LookupResult, Resolver};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Flow, PendingInvite, ServerTx};
use tandem_streams::StreamEvent;
use tandem_twiml::{Document, ListenEvent, StreamId};
use tokio::sync::oneshot;

use self::orders::{
    CallOrder, MoveOrder, NextTrunk, Referred, RoomBridge, ScriptOrder, SensitiveInputOrder,
    TransferOrder,
};
use crate::room_join::JoinNumber;
use crate::routing::reply::Outcome;
use crate::saved_call::{RingingCall, SavedCall};
use crate::slot::Slot;

/// A command or an event from another thread.
#[derive(Debug)]
pub enum GatewayCommand {
    /// A command for the call in this slot.
    Call(Slot, CallCommand),
    /// Place a call.
    Originate(Box<CallOrder>),
    /// Place the call to the fallback number of a waiting caller.
    FallbackCall(Slot, Box<CallOrder>),
    /// A step of ringing the phones of accounts.
    Ring(Box<RingCommand>),
    /// The looked-up addresses of the SIPREC recorder, for this call.
    Recorder(CallId, LookupResult),
    /// Another thread has verified the address of this peer.
    Verified(IpAddr),
    /// The requester of this call no longer waits for the answer.
    Abandoned(CallId),
    /// End a call at an operator's request, or because it has reached a limit.
    HangUp(CallId, ReasonCode),
    /// Move the participant of a call to another room.
    Move(Box<MoveOrder>),
    /// Change the verbs or streams of a call, or list its streams.
    ChangeScript(Box<ScriptOrder>),
    /// Starts, stops or lists the sensitive inputs of a call.
    SensitiveInput(Box<SensitiveInputOrder>),
    /// Continue a call of a failed process, or drop calls that another node continues.
    Failover(Box<FailoverOrder>),
    /// Transfer the peer of a call.
    Transfer(Box<TransferOrder>),
    /// The looked-up targets of a call that a peer requested by REFER.
    Referred(Box<Referred>),
    /// The target of a peer's REFER has answered or failed. The referrer may have ended.
    ReferFinished(Referrer, ReferOutcome),
    /// Look up hosts that peers name with this resolver.
    Resolver(Resolver),
    /// Monitor and register these outbound trunks, and no others. For the first thread only.
    Trunks(Vec<TrunkPlan>),
    /// Send one OPTIONS to a server whose path is in doubt.
    Probe(Box<ProbeOrder>),
    /// Accept no new calls, and remove all registrations.
    Drain,
    /// Refuse new calls, or accept them again, at an operator's request.
    SetDraining(bool),
    /// End all calls.
    HangUpAll,
    /// Leave the established calls to the standby or the next process, and reply with their number. End the others,
    /// and the listed ones. Only a shutdown may follow.
    LeaveAll(Arc<[CallId]>, oneshot::Sender<usize>),
    /// Reply when every BYE has its response, or can get none any more.
    AwaitByes(oneshot::Sender<()>),
}

/// A command or an event for one call. It is dropped if the call has ended.
#[derive(Debug)]
pub enum CallCommand {
    /// An event of the call's media leg.
    Media(MediaEvent),
    /// An event of the call's participant.
    Room(JoinNumber, RoomEvent),
    /// The room of the participant has moved from this node to another.
    RoomMoved(JoinNumber, Box<tandem_rooms::Checkpoint>),
    /// The room of the participant must stay in these regions.
    RoomBound(Residency),
    /// The agent with this name publishes audio in the room of the participant.
    AgentJoined(Box<str>),
    /// Play a DTMF key that another participant has sent.
    Key(char),
    /// Another participant calls a method of this one.
    Rpc(Box<RpcRequest>),
    /// Whether a client has got the data of this INFO. The INFO gets its response even if the call has ended.
    InfoOutcome { tx: ServerTx, is_delivered: bool },
    /// An API client has changed the participant.
    ParticipantUpdated,
    /// The last attributes of the participant, which is being removed from a room of this node.
    LastAttributes(JoinNumber, Attributes),
    /// The routing callback of the call has responded, or has failed.
    Routed(Box<RouteResponse>),
    /// An event for the script of the call.
    Script(Box<ScriptEvent>),
    /// The looked-up targets of a contact that a 3xx has named.
    Redirected(Box<[u8]>, LookupResult),
    /// The search for the next trunk of the call's route set is over.
    NextTrunk(NextTrunk),
    /// This gateway has lost its path to the call's silent trunk, and another one can repeat the INVITE.
    PathLost,
    /// Whether the agent of the call, which seems silent, is placing a transfer.
    SilenceChecked { is_transferring: bool },
    /// The looked-up address of a host name in the peer's SDP.
    MediaHost(Box<str>, LookupResult),
    /// The looked-up addresses of host names in the dialog of the call.
    PeerAddresses(Vec<IpAddr>),
    /// The looked-up next hop of the call's dialog.
    NextHop(Box<LocatedHop>),
}

impl CallCommand {
    /// Sends the command to a call, even if the queue of its thread is full.
    pub(crate) fn post(self, call: Slot, sender: &CommandSender<GatewayCommand>) {
        sender.reply(GatewayCommand::Call(call, self));
    }
}

/// A request for one OPTIONS. The requester is told whether a response has come within `timeout`.
#[derive(Debug)]
pub struct ProbeOrder {
    pub(crate) flow: Flow,
    pub(crate) timeout: Duration,
    pub(crate) requester: oneshot::Sender<bool>,
}

/// The addresses of a dialog's first route or Contact. A look-up that has failed has none.
#[derive(Debug)]
pub struct LocatedHop {
    pub(crate) hop: Destination,
    pub(crate) servers: Vec<Flow>,
    /// The hosts of outbound trunks that may belong to the same carrier, with their addresses.
    pub(crate) trunks: Vec<(Destination, Vec<Flow>)>,
}

/// The outcome of a request to a routing callback. `Debug` omits it, as it may have a PIN.
pub struct RouteResponse(pub(crate) Outcome);

impl fmt::Debug for RouteResponse {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("RouteResponse")
    }
}

/// An event for the script of a call.
#[derive(Debug)]
pub enum ScriptEvent {
    /// The outcome of the voice webhook with this sequence number.
    Document(u32, Result<Document, ReasonCode>),
    /// A task has parsed the inline TwiML of the call's rule or request.
    Parsed(Document),
    /// A stream has started or ended.
    Stream(StreamId, StreamEvent),
    /// The socket of a `<ConversationRelay>` has events.
    Conversation,
    /// The prompt with this sequence number is ready to be played, or has failed.
    Prompt(u32, Result<Speech, ReasonCode>),
    /// The caller has begun or ended an utterance, while the leg listened with this generation.
    Voice(u32, VoiceEvent),
    /// The result of the request to the recogniser with this number.
    Transcription(u32, ListenEvent),
    /// A recording of the call has ended, or an API client has paused or resumed it.
    RecordingChanged,
    /// The text that the call's wait policy announces has been spoken, or has failed.
    Announcement(Result<Speech, ReasonCode>),
}

impl ScriptEvent {
    pub(crate) fn post(self, call: Slot, sender: &CommandSender<GatewayCommand>) {
        CallCommand::Script(Box::new(self)).post(call, sender);
    }
}

/// The call whose peer has sent a REFER.
#[derive(Debug, Clone, Copy)]
pub struct Referrer {
    pub(crate) slot: Slot,
    /// Tells the REFERs of one call apart. After a Replaces, the new peer may send one while the former target still rings.
    pub(crate) sequence: u64,
}

/// The final status of the call that a peer has requested by REFER.
#[derive(Debug, Clone, Copy)]
pub struct ReferOutcome {
    pub(crate) status: u16,
    /// `None` after an answer.
    pub(crate) failure: Option<ReasonCode>,
}

impl ReferOutcome {
    pub(crate) const ANSWERED: Self = Self {
        status: 200,
        failure: None,
    };

    pub(crate) fn failed(status: u16, reason: ReasonCode) -> Self {
        Self {
            status,
            failure: Some(reason),
        }
    }

    /// Sends the outcome to the call that has received the REFER. It goes through the queue even on the same thread,
    /// because that call may be handling an event now, and is out of the call table meanwhile.
    pub(crate) fn post(self, referrer: Referrer, sender: &CommandSender<GatewayCommand>) {
        sender.reply(GatewayCommand::ReferFinished(referrer, self));
    }
}

/// A command of the tasks that ring callees.
#[derive(Debug)]
pub enum RingCommand {
    /// One of these tasks can continue.
    Continue,
    /// The ring with this sequence number is over, for the call in this slot.
    Outcome(Slot, u64, Result<Branch, PlaceError>),
    /// Nobody will join the other party of this bridge.
    LeaveBridge(RoomBridge),
    /// Connect or end a branch.
    Settle(CallId, Settlement, oneshot::Sender<PlacedCall>),
}

impl RingCommand {
    pub(crate) fn post(self, sender: &CommandSender<GatewayCommand>) {
        sender.reply(GatewayCommand::Ring(Box::new(self)));
    }
}

/// A command for the failover state of a SIP thread.
#[derive(Debug)]
pub struct FailoverOrder(pub(crate) Order);

#[derive(Debug)]
pub(crate) enum Order {
    /// Rebuild a call of another process from its copy.
    Restore(Box<SavedCall>, Flow, Restoration),
    /// Save a call now, for a request that waits until its copies have a change.
    Save(CallId, CallChange, oneshot::Sender<SaveOutcome>),
    Advise(CallId, Advice),
    /// The calls that another node now continues, which this one must drop, and the end of its new lease.
    Fence(Vec<CallId>, Instant),
    /// End a call that was ringing when its process failed.
    EndRinging(Box<RingingCall>, Approach),
    /// Hang up the caller of a lost call that was sent 200, and whose ACK had not come.
    HangUpUnconfirmed(CallId, Box<PendingInvite>),
    HandOver(HandOverOrder),
}

impl Order {
    /// Returns `false` if the queue of the thread is full. The order is then dropped with its requester.
    pub(crate) fn post(self, thread: &CommandSender<GatewayCommand>) -> bool {
        let command = GatewayCommand::Failover(Box::new(FailoverOrder(self)));
        thread.post(command).is_ok()
    }
}

/// Why a call is rebuilt from its copy. The fields are those of [`Orphan`](tandem_failover_io::Orphan).
#[derive(Debug)]
pub(crate) enum Restoration {
    /// Its process has failed.
    TakeOver {
        outage: Duration,
        approach: Approach,
        take_overs: u32,
        /// Present if the call's answer has no ACK: the call as it is ended if its caller does not follow.
        unconfirmed: Option<Box<RingingCall>>,
    },
    /// A running gateway offers it.
    HandOver(oneshot::Sender<OfferOutcome>),
    /// No process has continued it, and its peer only gets a BYE.
    Lost { outage: Duration },
    /// Its end has been reported, but its peer may lack the BYE.
    Reported,
}

impl Restoration {
    /// Whether the call is over, and is only rebuilt to send its BYE.
    pub(crate) fn is_lost(&self) -> bool {
        matches!(self, Self::Lost { .. } | Self::Reported)
    }

    /// Takes out the ringing call, if the answer has no ACK.
    pub(crate) fn take_unconfirmed(&mut self) -> Option<(RingingCall, Approach)> {
        let Self::TakeOver {
            unconfirmed,
            approach,
            ..
        } = self
        else {
            return None;
        };
        Some((*unconfirmed.take()?, *approach))
    }

    /// How long no process has carried the call; `None` if this gateway has no loss to report.
    pub(crate) fn outage(&self) -> Option<Duration> {
        match self {
            Self::TakeOver { outage, .. } | Self::Lost { outage } => Some(*outage),
            Self::HandOver(_) | Self::Reported => None,
        }
    }
}

/// A step in the hand-over of this gateway's calls, as in [`MovableCalls`](tandem_failover_io::MovableCalls).
#[derive(Debug)]
pub(crate) enum HandOverOrder {
    List(oneshot::Sender<Vec<LocalCall>>),
    Freeze(CallId, oneshot::Sender<bool>),
    ResumeAudio(CallId),
    Keep(CallId),
    LetGo(CallId, oneshot::Sender<Option<ReasonCode>>),
    CheckAudio(CallId, oneshot::Sender<MovedAudio>),
}

/// Tells the trunk monitor whether to probe and to register one outbound trunk, and at which addresses.
#[derive(Clone, Debug)]
pub struct TrunkPlan {
    /// The project that owns the trunk.
    pub(crate) project: ProjectId,
    /// The trunk.
    pub(crate) trunk: Arc<OutboundTrunk>,
    /// The targets to probe by OPTIONS. Absent if this gateway does not probe the trunk.
    pub(crate) targets: Option<LookupResult>,
    /// The registrars to register with. Absent if this gateway does not register the trunk.
    pub(crate) registrars: Option<LookupResult>,
    /// The part of this gateway in the trunk's registration.
    pub(crate) duty: LineDuty,
}
