use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use slotmap::{Key as _, KeyData, new_key_type};
use tandem_call::{Call, Liveness};
use tandem_control_plane::ControlPlane;
use tandem_coordination::outbound::OutboundRequest;
use tandem_dispatch::{Attempt, PinInput, merged_media};
use tandem_model::{
    Account, AccountId, Attributes, BRIDGE_ATTRIBUTE, CallId, DispatchRule, HeaderRules,
    InboundTrunk, MediaConfig, OutboundTrunkSpec, ParticipantSid, ReasonCode, TrunkOptions,
};
use tandem_rooms::{Join, ParticipantHandle, RelayedAudio, RemoteParticipant};
use tandem_rtp_io::{LegId, Reservation};
use tandem_rtp_proto::sdp::{self, AudioStream};
use tandem_rtp_proto::{Codec, Trust};
use tandem_sip_proto::{
    ClientTx, Dialog, DialogClient, DialogError, DialogRequest, Endpoint, Flow, Message, Reliable,
    RequestOutcome, ServerTx,
};

use crate::announcement::Announcement;
use crate::call_spans::CallSpans;
use crate::dtmf::DtmfFilter;
use crate::failover::CallFailover;
use crate::hold::CallHold;
use crate::media_peer::MediaHost;
use crate::outgoing::Outbound;
use crate::refer::LiveReferral;
use crate::remote_headers::RemoteHeaders;
use crate::ringing::account_media;
use crate::session::Session;
use crate::transfer::LiveTransfer;

/// One call of this gateway.
pub(crate) struct LiveCall {
    pub(crate) id: CallId,
    pub(crate) state_machine: Call,
    pub(crate) side: Side,
    /// Our requests in the dialog.
    pub(crate) requests: DialogClient,
    pub(crate) flow: Flow,
    pub(crate) facts: Facts,
    pub(crate) media: CallMedia,
    /// The addresses of host names in the dialog.
    pub(crate) peer_addresses: Vec<IpAddr>,
    /// Whether these have been looked up.
    pub(crate) has_sought_peer: bool,
    /// DTMF from the peer.
    pub(crate) dtmf: DtmfFilter,
    /// The session timer.
    pub(crate) session: Session,
    pub(crate) participant: Option<RoomParticipant>,
    pub(crate) hold: CallHold,
    pub(crate) announcement: Announcement,
    /// Header fields for the message that ends the call; `None` until a participant requests the end.
    pub(crate) requested_fields: Option<Box<[(String, String)]>>,
    /// The last transfer of the peer, requested by an API client.
    pub(crate) transfer: Option<Box<LiveTransfer>>,
    /// The last call that the peer requested by REFER.
    pub(crate) referral: Option<Box<LiveReferral>>,
    pub(crate) failover: CallFailover,
    pub(crate) began: Instant,
    pub(crate) deadline: Option<Instant>,
    /// The final response status of the INVITE; 0 before there is one.
    pub(crate) final_status: u16,
    /// Why the call ended. Set while the media leg closes and reports its statistics.
    pub(crate) closing: Option<ReasonCode>,
    pub(crate) spans: CallSpans,
}

/// The direction of a call, with its specific state.
pub(crate) enum Side {
    /// The peer called.
    Inbound(Box<Inbound>),
    /// We called.
    Outbound(Box<Outbound>),
}

/// State of an inbound call.
pub(crate) struct Inbound {
    pub(crate) dialog: Dialog,
    /// The INVITE that created the dialog. Kept until the call is released.
    pub(crate) invite: Option<ServerTx>,
    /// Reliable provisional responses, if the caller requires them and no final response was sent.
    pub(crate) reliable: Option<Reliable>,
    pub(crate) trunk: Option<Arc<InboundTrunk>>,
    pub(crate) rule: Arc<DispatchRule>,
    /// The request to enter the room, until its answer has come. It is repeated if the identity is taken.
    pub(crate) pending_join: Option<Box<Join>>,
}

/// The participant of a call.
pub(crate) enum RoomParticipant {
    /// In a room of this node.
    Local(ParticipantHandle),
    /// In a room that another node may own; it may still be joining. Dropping it leaves the room.
    Remote(RemoteParticipant),
    /// Removed from its room. These were its last attributes.
    Removed(Attributes),
}

/// Information from the INVITE.
#[derive(Clone, Default)]
pub(crate) struct Facts {
    pub(crate) caller: Box<str>,
    pub(crate) called: Box<str>,
    pub(crate) caller_host: Box<str>,
    /// The caller requests privacy (RFC 3323, RFC 3325).
    pub(crate) is_private: bool,
    /// Attributes made from header fields. Taken when the call enters its room.
    pub(crate) from_headers: Vec<(Box<str>, Box<str>)>,
    pub(crate) remote_headers: RemoteHeaders,
    /// The account of the peer, as it was when the call began.
    pub(crate) account: Option<Arc<Account>>,
    /// The `gr` parameter of the URI that an account has dialled.
    pub(crate) instance: Option<Box<str>>,
    /// The bridge of a call that ends together with another one.
    pub(crate) bridge: Option<Box<str>>,
    /// Max-Forwards for calls that continue this inbound one.
    pub(crate) hops_left: Option<u8>,
}

impl Facts {
    pub(crate) fn account_id(&self) -> Option<&AccountId> {
        self.account.as_ref().map(|account| &account.id)
    }

    pub(crate) fn of_outbound(request: &OutboundRequest, plane: &ControlPlane) -> Self {
        let phones = request.dial.phones.as_ref();
        Self {
            caller: request.dial.from_number.as_str().into(),
            called: request.dial.number.as_str().into(),
            account: phones.and_then(|phones| {
                plane
                    .catalog()
                    .accounts()
                    .by_id(phones.account.as_str())
                    .cloned()
            }),
            bridge: request
                .participant
                .attributes
                .get(BRIDGE_ATTRIBUTE)
                .cloned(),
            ..Self::default()
        }
    }
}

/// The audio of a call.
pub(crate) struct CallMedia {
    pub(crate) session: sdp::Session,
    /// The negotiated stream. Absent while our offer has no answer.
    pub(crate) stream: Option<AudioStream>,
    /// Our offer, if the peer's INVITE had none.
    pub(crate) offer: Option<String>,
    pub(crate) reservation: Option<Reservation>,
    pub(crate) local: std::net::SocketAddr,
    /// How far the media address in the peer's SDP is trusted.
    pub(crate) trust: Trust,
    /// The host name in the peer's SDP, if it has no IP address.
    pub(crate) host: Option<MediaHost>,
    pub(crate) leg: Option<LegId>,
    /// Checks whether a peer that sends no media is still there.
    pub(crate) liveness: Liveness,
}

impl LiveCall {
    /// The input of the matcher for this call.
    pub(crate) fn attempt<'a>(&'a self, inbound: &'a Inbound, pin: PinInput) -> Attempt<'a> {
        Attempt {
            called: &self.facts.called,
            caller: &self.facts.caller,
            source: self.flow.peer.ip(),
            pin,
            authenticated: inbound.trunk.as_ref().map(|trunk| &trunk.id),
            is_private: self.facts.is_private,
            account: self.facts.account_id(),
        }
    }

    /// The id of its participant, once that is in a room.
    pub(crate) fn participant_id(&self) -> Option<ParticipantSid> {
        match self.participant.as_ref()? {
            RoomParticipant::Local(handle) => Some(handle.participant.clone()),
            RoomParticipant::Remote(handle) => handle.participant().cloned(),
            RoomParticipant::Removed(_) => None,
        }
    }

    /// The `Call-ID` of its messages.
    pub(crate) fn sip_call_id(&self) -> &[u8] {
        match &self.side {
            Side::Inbound(inbound) => inbound.dialog.call_id(),
            Side::Outbound(outbound) => outbound.sip_call_id(),
        }
    }

    /// The INVITE that created the dialog of an inbound call.
    pub(crate) fn invite(&self) -> Option<ServerTx> {
        match &self.side {
            Side::Inbound(inbound) => inbound.invite,
            Side::Outbound(_) => None,
        }
    }

    /// The dialog, once there is one.
    pub(crate) fn dialog(&mut self) -> Option<&mut Dialog> {
        match &mut self.side {
            Side::Inbound(inbound) => Some(&mut inbound.dialog),
            Side::Outbound(outbound) => outbound.dialog(),
        }
    }

    /// The dialog or early dialog that a request belongs to.
    pub(crate) fn dialog_of(&mut self, request: &Message) -> Option<&mut Dialog> {
        let dialog = match &mut self.side {
            Side::Inbound(inbound) => &mut inbound.dialog,
            Side::Outbound(outbound) => outbound.dialog_of(request)?,
        };
        Some(dialog).filter(|dialog| dialog.is_named_by(request))
    }

    /// Whether the peer has this tag in the dialog or an early dialog. `0` stands for no tag (RFC 3891 §6.1).
    pub(crate) fn has_remote_tag(&self, remote_tag: &[u8]) -> bool {
        match &self.side {
            Side::Inbound(inbound) => {
                let own = inbound.dialog.remote_tag();
                own == remote_tag || (own.is_empty() && remote_tag == b"0")
            }
            Side::Outbound(outbound) => outbound.has_remote_tag(remote_tag),
        }
    }

    /// Our Contact in the dialog; empty without a dialog.
    pub(crate) fn contact(&mut self) -> String {
        let flow = self.flow;
        self.dialog()
            .map_or_else(String::new, |dialog| dialog.contact(flow))
    }

    /// Checks a request that has our tag, and takes over its CSeq and connection.
    pub(crate) fn accept(&mut self, request: &Message, flow: Flow) -> Result<(), DialogError> {
        let dialog = self.dialog_of(request).ok_or(DialogError::Elsewhere)?;
        dialog.accept(request)?;
        dialog.follow_connection(flow);
        Ok(())
    }

    /// Sends a request in the dialog. Returns `false` without a dialog, or if too many requests are pending.
    pub(crate) fn ask(
        &mut self,
        ask: DialogRequest,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let dialog = match &mut self.side {
            Side::Inbound(inbound) => Some(&mut inbound.dialog),
            Side::Outbound(outbound) => outbound.dialog(),
        };
        dialog.is_some_and(|dialog| self.requests.ask(dialog, ask, endpoint, now).is_ok())
    }

    /// Handles the response to a request of [`Self::ask`].
    pub(crate) fn handle_response(
        &mut self,
        tx: ClientTx,
        response: Message,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Option<RequestOutcome> {
        let dialog = match &mut self.side {
            Side::Inbound(inbound) => &mut inbound.dialog,
            Side::Outbound(outbound) => outbound.dialog()?,
        };
        self.requests
            .handle_response(tx, response, dialog, endpoint, now)
    }

    /// The trunk settings that only Tandem has.
    pub(crate) fn options(&self) -> Option<&TrunkOptions> {
        match &self.side {
            Side::Inbound(inbound) => inbound.trunk.as_ref()?.spec.options.as_deref(),
            Side::Outbound(outbound) => outbound.request.dial.trunk.options.as_deref(),
        }
    }

    /// The trunk's mapping between header fields and attributes.
    pub(crate) fn header_rules(&self) -> Option<&HeaderRules> {
        match &self.side {
            Side::Inbound(inbound) => inbound.trunk.as_ref().map(|trunk| &trunk.spec.headers),
            Side::Outbound(outbound) => Some(&outbound.request.dial.trunk.headers),
        }
    }

    /// Whether noise is removed from the peer's audio.
    pub(crate) fn suppresses_noise(&self) -> bool {
        match &self.side {
            Side::Inbound(inbound) => {
                let trunk = inbound.trunk.as_ref();
                trunk.is_some_and(|trunk| trunk.spec.krisp_enabled)
                    || inbound.rule.spec.krisp_enabled
            }
            Side::Outbound(outbound) => outbound.request.participant.krisp_enabled,
        }
    }

    /// Audio settings for a room on another node. Before the answer the codec is a guess, which later packets correct.
    pub(crate) fn relayed_audio(&self) -> RelayedAudio {
        RelayedAudio {
            codec: self.media.stream.map_or(Codec::Pcmu, |stream| stream.codec),
            suppresses_noise: self.suppresses_noise(),
        }
    }

    /// The media options.
    pub(crate) fn media_options(&self) -> MediaConfig {
        match &self.side {
            Side::Inbound(inbound) => account_media(
                merged_media(inbound.trunk.as_deref(), &inbound.rule),
                self.facts.account.as_deref(),
            ),
            Side::Outbound(outbound) => outbound_media(&outbound.request.dial.trunk),
        }
    }
}

/// The media options of a call over this trunk.
pub(crate) fn outbound_media(trunk: &OutboundTrunkSpec) -> MediaConfig {
    MediaConfig::with_legacy(trunk.media.as_ref(), trunk.media_encryption)
}

new_key_type! {
    /// Identifies a call on this gateway, also in events of other threads. It never refers to a later call.
    pub(crate) struct Slot;
}

impl Slot {
    /// The slot with this number.
    pub(crate) fn of(number: u64) -> Self {
        KeyData::from_ffi(number).into()
    }

    /// The number of the slot in commands and in events of media legs.
    pub(crate) fn number(self) -> u64 {
        self.data().as_ffi()
    }
}
