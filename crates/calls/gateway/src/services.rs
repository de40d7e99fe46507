//! The handles of other crates that a gateway works with.

use std::net::IpAddr;
use std::sync::Arc;

use tandem_call_log::{CallEvent, TransferStep};
use tandem_control_plane::ControlPlane;
use tandem_failover_io::Replication;
use tandem_membership::nodes::Capacity;
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, ReasonCode, RoomName};
use tandem_outbound::{Outbound, OutboundRequest, Ringer};
use tandem_prompts::Prompts;
use tandem_recorder::Recorder;
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_registrar_io::sip_relay::SipRelay;
use tandem_rooms::Rooms;
use tandem_rtp_io::Media;
use tandem_sip_proto::{Flow, Message, RefusedNetworks};
use tandem_sip_trace::Capture;
use tandem_streams::Streams;
use tandem_transcriber::Transcriber;
use tandem_usage::Usage;

use crate::callbacks::Callbacks;
use crate::final_callbacks::FinalCallbacks;
use crate::guard::DestinationGuard;
use crate::record::{repair, steps};
use crate::sip::dialog_tags::DialogTags;
use crate::speech_meter::CallMeter;
use crate::timeline::Timeline;

/// The services that a gateway uses.
#[derive(Clone)]
pub struct Services {
    /// Catalog, matcher, secrets and call records.
    pub plane: ControlPlane,
    /// The state of this node and of the other members.
    pub nodes: Arc<Nodes>,
    /// The calls that count for quotas.
    pub usage: Arc<Usage>,
    /// The state of the accounts' phones.
    pub phones: Arc<PhoneRegistry>,
    /// Carries SIP to and from the connections of other nodes.
    pub sip_relay: Arc<SipRelay>,
    /// Places outbound calls at any gateway, and knows the state of trunks.
    pub outbound: Arc<Outbound>,
    /// Rings several callees for one answer.
    pub ringer: Arc<Ringer>,
    /// The copies of calls, for failover.
    pub replication: Arc<Replication>,
    /// Rooms.
    pub rooms: Rooms,
    /// Media.
    pub media: Media,
    /// Requests to the servers of applications.
    pub callbacks: Callbacks,
    /// The last status callbacks of calls.
    pub final_callbacks: Arc<FinalCallbacks>,
    /// Media streams to bots.
    pub streams: Streams,
    /// Speech and files for callers.
    pub prompts: Prompts,
    /// Speech recognition.
    pub transcriber: Transcriber,
    /// The recordings that scripts ask for; `None` for a gateway without an API.
    pub recordings: Option<Recordings>,
    /// Traces of calls.
    pub capture: Capture,
    /// Networks that a peer cannot make this node send to.
    pub refused: RefusedNetworks,
    /// Decides where projects may send SIP.
    pub guard: DestinationGuard,
}

/// The node's recorder, and the server of its files.
#[derive(Clone)]
pub struct Recordings {
    /// Makes the recordings.
    pub recorder: Recorder,
    /// The URL under which applications reach the API, without a final slash.
    pub base_url: Arc<str>,
}

impl Services {
    pub(crate) fn capacity(&self) -> &Capacity {
        self.nodes.capacity()
    }

    /// Adds a notice to the record of a live call.
    pub(crate) fn notice(&self, call: &CallId, reason: ReasonCode) {
        tracing::debug!(%call, %reason, "the record of a call gets a notice");
        self.plane
            .calls()
            .update(call, |record| record.notice(reason));
    }

    /// The room in the record of a call.
    pub(crate) fn room_of(&self, call: &CallId) -> Option<RoomName> {
        self.plane.calls().get(call)?.room
    }

    pub(crate) fn speech_meter(&self, call: &CallId) -> Arc<CallMeter> {
        Arc::new(CallMeter::new(call, &self.plane, &self.usage))
    }

    /// Gives a call's trace a timeline, so use it only for a call that has an application.
    pub(crate) fn timeline(&self, call: &CallId, sip_call_id: &[u8]) -> Timeline {
        Timeline::new(call, sip_call_id, self.plane.calls(), &self.capture)
    }

    /// Whether media may be sent to `ip`. The host of the peer's SIP is always allowed.
    pub(crate) fn may_send(&self, ip: IpAddr, flow: Flow) -> bool {
        ip.is_unspecified() || ip == flow.peer.ip() || !self.refused.contains(ip)
    }

    /// Adds a transfer to the record of a live call. `status` is that of a REFER that is refused at once.
    pub(crate) fn record_transfer(&self, call: &CallId, refer_to: &[u8], status: Option<u16>) {
        let calls = self.plane.calls();
        calls.update(call, |record| steps::add_transfer(record, refer_to, status));
    }

    /// Records the final status of a call's pending transfer.
    pub(crate) fn record_transfer_end(&self, call: &CallId, status: u16) {
        let calls = self.plane.calls();
        calls.update(call, |record| steps::end_transfer(record, status));
    }

    /// Ends the transfers of a restored call whose outcome no process can learn any more.
    pub(crate) fn fail_open_transfers(&self, call: &CallId) {
        let mut has_failed = false;
        self.plane.calls().update(call, |record| {
            has_failed = steps::end_open_transfers(record);
        });
        if has_failed {
            self.report_transfer(call, TransferStep::Failed);
        }
    }

    /// Reports a step of a call's transfer to webhooks.
    pub(crate) fn report_transfer(&self, call: &CallId, step: TransferStep) {
        tracing::debug!(%call, ?step, "a transfer takes a step");
        self.plane.calls().tell(call, CallEvent::Transfer(step));
    }

    /// Records that a message of the peer had a grammar error in a part that the call does not need.
    pub(crate) fn note_repair(&self, call: &CallId, message: &Message) {
        if let Some(reason) = repair(call, message) {
            let calls = self.plane.calls();
            calls.update(call, |record| record.notice(reason));
        }
    }

    pub(crate) fn tags(&self) -> DialogTags<'_> {
        DialogTags::new(self.plane.vault())
    }

    /// Whether a call must wait for the rate or the registration of its trunk, choose among the trunks of its route set, or
    /// leave from another gateway. A SIP thread can do none of this, so `ringer` must place the call.
    pub(crate) fn needs_placement(&self, request: &OutboundRequest) -> bool {
        let trunk = request.dial.trunk_id.as_ref();
        request.rate().is_some()
            || request.dial.route.is_some()
            || request.source_ip().is_some()
            || trunk.is_some_and(|trunk| !self.outbound.lines().may_call_here(trunk))
            || !self.outbound.leaves_from_here(request)
    }
}
