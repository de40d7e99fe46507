//! This crate's part of the table of methods. [`method_table!`] explains the rows.

use tandem_api_base::methods::{headers_as_attributes, wrap_trunk};
use tandem_api_base::timeouts::TimeLimit::UntilAnswer;
use tandem_api_base::{Handles, method_table};
use tandem_api_calls::{CallService, ClusterIndex, EgressService};
use tandem_wire::livekit as wire;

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
        "ListSIPTrunk" => sip.list_sip_trunk, AnyNode Reads;
        "CreateSIPInboundTrunk" => sip.create_sip_inbound_trunk, Leader ChangesCatalog { amend_json: wrap_trunk };
        "CreateSIPOutboundTrunk" => sip.create_sip_outbound_trunk, Leader ChangesCatalog { amend_json: wrap_trunk };
        "UpdateSIPInboundTrunk" => sip.update_sip_inbound_trunk, Leader ChangesCatalog;
        "UpdateSIPOutboundTrunk" => sip.update_sip_outbound_trunk, Leader ChangesCatalog;
        "GetSIPInboundTrunk" => sip.get_sip_inbound_trunk, AnyNode Reads;
        "GetSIPOutboundTrunk" => sip.get_sip_outbound_trunk, AnyNode Reads;
        "ListSIPInboundTrunk" => sip.list_sip_inbound_trunk, AnyNode Reads;
        "ListSIPOutboundTrunk" => sip.list_sip_outbound_trunk, AnyNode Reads;
        "DeleteSIPTrunk" => sip.delete_sip_trunk, Leader ChangesCatalog;
        "CreateSIPDispatchRule" => sip.create_sip_dispatch_rule, Leader ChangesCatalog { amend_json: headers_as_attributes };
        "UpdateSIPDispatchRule" => sip.update_sip_dispatch_rule, Leader ChangesCatalog { amend_json: headers_as_attributes };
        "ListSIPDispatchRule" => sip.list_sip_dispatch_rule, AnyNode Reads;
        "DeleteSIPDispatchRule" => sip.delete_sip_dispatch_rule, Leader ChangesCatalog;
        "CreateSIPParticipant" => calls.create_sip_participant,
            AnyNode ChangesCalls [Room(room_name), Call(sip_source_call_id)] { time_limit: UntilAnswer };
        "TransferSIPParticipant" => calls.transfer_sip_participant,
            AnyNode ChangesCalls [Room(room_name)] { time_limit: UntilAnswer };
        "StartSIPSensitiveInput" => sensitive_inputs.start, Host ChangesCalls [Call(sip_call_id)]
            { call_id: |request| Some(request.peek::<wire::StartSipSensitiveInputRequest>()?.sip_call_id) };
        "StopSIPSensitiveInput" => sensitive_inputs.stop, Host ChangesCalls [Call(sip_call_id)]
            { call_id: |request| Some(request.peek::<wire::StopSipSensitiveInputRequest>()?.sip_call_id) };
        "ListSIPSensitiveInputs" => sensitive_inputs.list, Host Reads
            { call_id: |request| Some(request.peek::<wire::ListSipSensitiveInputsRequest>()?.sip_call_id) };
    }
    "livekit.RoomService" {
        "CreateRoom" => rooms.create_room, AnyNode ChangesCalls [Room(name)] { needs_own_rooms: true };
        "ListRooms" => rooms.list_rooms, AnyNode Reads { needs_own_rooms: true };
        "DeleteRoom" => rooms.delete_room, AnyNode ChangesCalls [Room(room)] { needs_own_rooms: true };
        "ListParticipants" => rooms.list_participants, AnyNode Reads { needs_own_rooms: true };
        "GetParticipant" => rooms.get_participant, AnyNode Reads { needs_own_rooms: true };
        "RemoveParticipant" => rooms.remove_participant, AnyNode ChangesCalls [Room(room)] { needs_own_rooms: true };
        "MutePublishedTrack" => rooms.mute_published_track, Host ChangesCalls [Room(room)] { needs_own_rooms: true };
        "UpdateParticipant" => rooms.update_participant, Host ChangesCalls [Room(room)] { needs_own_rooms: true };
        "UpdateSubscriptions" => rooms.update_subscriptions, Host ChangesCalls [Room(room)] { needs_own_rooms: true };
        "SendData" => rooms.send_data, Host ChangesCalls [Room(room)] { needs_own_rooms: true };
        "UpdateRoomMetadata" => rooms.update_room_metadata, Host ChangesCalls [Room(room)] { needs_own_rooms: true };
        "ForwardParticipant" => rooms.forward_participant,
            AnyNode ChangesCalls [Room(room), Room(destination_room)] { needs_own_rooms: true };
        // A caller is moved by its gateway, also between the rooms of an external server.
        "MoveParticipant" => calls.move_participant, AnyNode ChangesCalls [Room(room), Room(destination_room)];
        "PerformRpc" => rooms.perform_rpc, Host ChangesCalls [Room(room)] { needs_own_rooms: true };
    }
    "livekit.Egress" {
        "StartEgress" => egress.start_egress, AnyNode ChangesCalls [Room(room_name)] { needs_own_rooms: true };
        "StartRoomCompositeEgress" => egress.start_room_composite_egress,
            AnyNode ChangesCalls [Room(room_name)] { needs_own_rooms: true };
        "StartParticipantEgress" => egress.start_participant_egress,
            AnyNode ChangesCalls [Room(room_name)] { needs_own_rooms: true };
        "StartTrackEgress" => egress.start_track_egress,
            AnyNode ChangesCalls [Room(room_name)] { needs_own_rooms: true };
        "ListEgress" => egress.list_egress, AnyNode Reads { needs_own_rooms: true };
        "StopEgress" => egress.stop_egress, AnyNode ChangesCalls [Recording(egress_id)] { needs_own_rooms: true };
        "StartWebEgress" => egress.start_web_egress, AnyNode ChangesCalls [] { needs_own_rooms: true };
        "StartTrackCompositeEgress" => egress.start_track_composite_egress,
            AnyNode ChangesCalls [] { needs_own_rooms: true };
        "UpdateLayout" => egress.update_layout, AnyNode ChangesCalls [] { needs_own_rooms: true };
        "UpdateStream" => egress.update_stream, AnyNode ChangesCalls [] { needs_own_rooms: true };
        "PauseEgress" => egress.pause_egress, AnyNode ChangesCalls [Recording(egress_id)] { needs_own_rooms: true };
        "DeleteEgress" => egress.delete_egress, AnyNode ChangesCalls [Recording(egress_id)] { needs_own_rooms: true };
        "ReadEgress" => egress.read_egress, AnyNode Reads { needs_own_rooms: true };
    }
    "tandem.admin.v1.Admin" {
        // Only the node of a source call knows whose call it is.
        "GetCallerNumber" => calls.get_caller_number, Internal Reads [Call(call_id)];
        "RevokeTokens" => rooms.revoker.revoke_tokens, Internal ChangesCatalog;
        "FindRecordings" => index.find_recordings, Internal Reads;
        "ForgetRecordings" => index.forget_recordings, Internal ChangesNodes;
        "FindDeletedOrphans" => index.find_deleted_orphans, Internal Reads;
    }
}
