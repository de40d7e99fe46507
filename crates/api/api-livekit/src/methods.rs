//! This crate's part of the table of methods.
//!
//! A row names the node that serves a method, the method, and the field and function that handle it. `AnyNode` is the
//! node that the client has asked, and `Leader` is the Raft leader, which decides all writes to the catalog. `Internal`
//! methods exist only for other nodes.

use tandem_api_base::{Handles, method_table};
use tandem_api_calls::{CallService, ClusterIndex, EgressService};

use crate::rooms::RoomService;
use crate::sensitive_input::SensitiveInputService;
use crate::sip::SipService;

/// LiveKit's services for SIP, rooms and recordings.
pub struct LiveKitMethods {
    sip: SipService,
    calls: CallService,
    sensitive_inputs: SensitiveInputService,
    rooms: RoomService,
    egress: EgressService,
    index: ClusterIndex,
}

impl LiveKitMethods {
    /// `egress` is built by the caller, which runs its task.
    #[must_use]
    pub fn new(handles: &Handles, egress: EgressService) -> Self {
        Self {
            sip: SipService::new(handles),
            calls: CallService::new(handles),
            sensitive_inputs: SensitiveInputService::new(handles),
            rooms: RoomService::new(handles),
            index: egress.index().clone(),
            egress,
        }
    }
}

method_table! {
    LiveKitMethods;
    "livekit.SIP" {
        AnyNode "ListSIPTrunk" => sip.list_sip_trunk,
        Leader "CreateSIPInboundTrunk" => sip.create_sip_inbound_trunk,
        Leader "CreateSIPOutboundTrunk" => sip.create_sip_outbound_trunk,
        Leader "UpdateSIPInboundTrunk" => sip.update_sip_inbound_trunk,
        Leader "UpdateSIPOutboundTrunk" => sip.update_sip_outbound_trunk,
        AnyNode "GetSIPInboundTrunk" => sip.get_sip_inbound_trunk,
        AnyNode "GetSIPOutboundTrunk" => sip.get_sip_outbound_trunk,
        AnyNode "ListSIPInboundTrunk" => sip.list_sip_inbound_trunk,
        AnyNode "ListSIPOutboundTrunk" => sip.list_sip_outbound_trunk,
        Leader "DeleteSIPTrunk" => sip.delete_sip_trunk,
        Leader "CreateSIPDispatchRule" => sip.create_sip_dispatch_rule,
        Leader "UpdateSIPDispatchRule" => sip.update_sip_dispatch_rule,
        AnyNode "ListSIPDispatchRule" => sip.list_sip_dispatch_rule,
        Leader "DeleteSIPDispatchRule" => sip.delete_sip_dispatch_rule,
        AnyNode "CreateSIPParticipant" => calls.create_sip_participant,
        AnyNode "TransferSIPParticipant" => calls.transfer_sip_participant,
        AnyNode "StartSIPSensitiveInput" => sensitive_inputs.start,
        AnyNode "StopSIPSensitiveInput" => sensitive_inputs.stop,
        AnyNode "ListSIPSensitiveInputs" => sensitive_inputs.list,
    }
    "livekit.RoomService" {
        AnyNode "CreateRoom" => rooms.create_room,
        AnyNode "ListRooms" => rooms.list_rooms,
        AnyNode "DeleteRoom" => rooms.delete_room,
        AnyNode "ListParticipants" => rooms.list_participants,
        AnyNode "GetParticipant" => rooms.get_participant,
        AnyNode "RemoveParticipant" => rooms.remove_participant,
        AnyNode "MutePublishedTrack" => rooms.mute_published_track,
        AnyNode "UpdateParticipant" => rooms.update_participant,
        AnyNode "UpdateSubscriptions" => rooms.update_subscriptions,
        AnyNode "SendData" => rooms.send_data,
        AnyNode "UpdateRoomMetadata" => rooms.update_room_metadata,
        AnyNode "ForwardParticipant" => rooms.forward_participant,
        AnyNode "MoveParticipant" => calls.move_participant,
        AnyNode "PerformRpc" => rooms.perform_rpc,
    }
    "livekit.Egress" {
        AnyNode "StartEgress" => egress.start_egress,
        AnyNode "StartRoomCompositeEgress" => egress.start_room_composite_egress,
        AnyNode "StartParticipantEgress" => egress.start_participant_egress,
        AnyNode "StartTrackEgress" => egress.start_track_egress,
        AnyNode "ListEgress" => egress.list_egress,
        AnyNode "StopEgress" => egress.stop_egress,
        AnyNode "StartWebEgress" => egress.start_web_egress,
        AnyNode "StartTrackCompositeEgress" => egress.start_track_composite_egress,
        AnyNode "UpdateLayout" => egress.update_layout,
        AnyNode "UpdateStream" => egress.update_stream,
        AnyNode "PauseEgress" => egress.pause_egress,
        AnyNode "DeleteEgress" => egress.delete_egress,
        AnyNode "ReadEgress" => egress.read_egress,
    }
    "tandem.admin.v1.Admin" {
        Internal "GetCallerNumber" => calls.get_caller_number,
        Internal "RevokeTokens" => rooms.revoker.revoke_tokens,
        Internal "FindRecordings" => index.find_recordings,
        Internal "ForgetRecordings" => index.forget_recordings,
        Internal "FindDeletedOrphans" => index.find_deleted_orphans,
    }
}
