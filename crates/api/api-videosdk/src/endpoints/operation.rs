//! The operations of the API, and how each is served: its status, its node and its timeout.

use http::StatusCode;

/// The operation of an endpoint. Its name appears in traces and in the description; aliases share it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Operation {
    CreateRule,
    ListRules,
    GetRule,
    UpdateRule,
    DeleteRule,
    CreateInboundGateway,
    ListInboundGateways,
    GetInboundGateway,
    UpdateInboundGateway,
    DeleteInboundGateway,
    CreateOutboundGateway,
    ListOutboundGateways,
    GetOutboundGateway,
    UpdateOutboundGateway,
    DeleteOutboundGateway,
    CreateNumbers,
    ListNumbers,
    GetNumber,
    DetachNumber,
    ReleaseNumber,
    UpdateNumberGateway,
    PlaceCall,
    ListCalls,
    GetCall,
    TransferCall,
    EndCall,
    SwitchRoom,
    CreateWebhook,
    ListWebhooks,
    GetWebhook,
    UpdateWebhook,
    DeleteWebhook,
    CreateAccount,
    ListAccounts,
    GetAccount,
    UpdateAccount,
    DeleteAccount,
    GetPresence,
    SetMessages,
    CreateRoom,
    ListRooms,
    GetRoom,
    EndRoom,
    StartRecording,
    EndRecording,
    ListRecordings,
    GetRecording,
    DeleteRecording,
    PublicKey,
    Describe,
}

impl Operation {
    /// The HTTP status on success.
    pub(crate) fn status(self) -> StatusCode {
        if self == Self::CreateRule {
            StatusCode::CREATED
        } else {
            StatusCode::OK
        }
    }

    /// Whether this is a change that does not need the leader. Changes of calls, rooms, recordings and phones are not
    /// stored in the replicated log.
    pub(crate) fn runs_on_any_node(self) -> bool {
        matches!(
            self,
            Self::PlaceCall
                | Self::TransferCall
                | Self::EndCall
                | Self::SwitchRoom
                | Self::CreateRoom
                | Self::EndRoom
                | Self::StartRecording
                | Self::EndRecording
                | Self::DeleteRecording
                | Self::SetMessages
        )
    }

    /// Whether a person has to answer the phone before the operation ends.
    pub(crate) fn waits_for_answer(self) -> bool {
        matches!(self, Self::PlaceCall | Self::TransferCall)
    }
}
