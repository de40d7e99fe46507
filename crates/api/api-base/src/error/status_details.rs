//! The details of a gRPC status for gRPC's libraries: one `google.rpc.ErrorInfo` in a `google.rpc.Status`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use prost::Message;
use tandem_wire::google_rpc::{ErrorInfo, Status};
use tandem_wire::livekit::{
    SensitiveInputError, SensitiveInputErrorReason, SipStatus, SipTransferError, SipTransferReason,
};
use tandem_wire::well_known::Any;
use tonic::metadata::{AsciiMetadataKey, MetadataMap};

use crate::ApiError;

const ERROR_INFO: &str = "type.googleapis.com/google.rpc.ErrorInfo";

const SIP_STATUS: &str = "type.googleapis.com/livekit.SIPStatus";

const TRANSFER_ERROR: &str = "type.googleapis.com/livekit.SIPTransferError";

const SENSITIVE_INPUT_ERROR: &str = "type.googleapis.com/livekit.SensitiveInputError";

/// The domain in which the reasons are defined.
const DOMAIN: &str = "tandem";

impl From<ApiError> for tonic::Status {
    fn from(error: ApiError) -> Self {
        let mut metadata = MetadataMap::new();
        for (key, value) in &error.meta {
            // Metadata must be ASCII. The details contain all values.
            if let (Ok(key), Ok(value)) =
                (AsciiMetadataKey::from_bytes(key.as_bytes()), value.parse())
            {
                metadata.insert(key, value);
            }
        }
        let code = error.code.grpc();
        let details = encode(code, &error);
        Self::with_details_and_metadata(code, error.message, details, metadata)
    }
}

/// The bytes of `grpc-status-details-bin`; the reason is `meta.reason`, or else the code's name in Twirp.
fn encode(code: tonic::Code, error: &ApiError) -> Bytes {
    let reason = error.meta.get("reason").map(String::as_str);
    let info = ErrorInfo {
        reason: reason.unwrap_or(error.code.name()).to_owned(),
        domain: DOMAIN.to_owned(),
        metadata: error
            .meta
            .iter()
            .map(|(key, value)| (key.to_string(), value.clone()))
            .collect(),
    };
    let info = Any {
        type_url: ERROR_INFO.to_owned(),
        value: info.encode_to_vec(),
    };
    let status = Status {
        code: code.into(),
        message: error.message.clone(),
        details: sip_details(error).chain([info]).collect(),
    };
    status.encode_to_vec().into()
}

/// The details that LiveKit's libraries read. The status of a failed transfer appears twice, because older libraries do
/// not know `SIPTransferError`.
fn sip_details(error: &ApiError) -> impl Iterator<Item = Any> {
    let transfer = transfer_error(error).map(|detail| Any {
        type_url: TRANSFER_ERROR.to_owned(),
        value: detail.encode_to_vec(),
    });
    let status = sip_status(error).map(|detail| Any {
        type_url: SIP_STATUS.to_owned(),
        value: detail.encode_to_vec(),
    });
    let sensitive_input = sensitive_input_error(error).map(|detail| Any {
        type_url: SENSITIVE_INPUT_ERROR.to_owned(),
        value: detail.encode_to_vec(),
    });
    transfer.into_iter().chain(status).chain(sensitive_input)
}

fn sensitive_input_error(error: &ApiError) -> Option<SensitiveInputError> {
    let reason =
        SensitiveInputErrorReason::from_str_name(error.meta.get("sensitive_input_reason")?)?;
    Some(SensitiveInputError {
        reason: reason.into(),
    })
}

fn transfer_error(error: &ApiError) -> Option<SipTransferError> {
    let reason = SipTransferReason::from_str_name(error.meta.get("sip_transfer_reason")?)?;
    Some(SipTransferError {
        transfer_id: error.meta.get("sip_transfer_id")?.clone(),
        reason: reason.into(),
        sip_status: sip_status(error),
    })
}

fn sip_status(error: &ApiError) -> Option<SipStatus> {
    let code = error.meta.get("sip_status_code")?.parse().ok()?;
    let status = error.meta.get("sip_status").cloned().unwrap_or_default();
    Some(SipStatus { code, status })
}

/// The details of a Twirp error: a `google.rpc.Status` with only the details about SIP, in base64.
pub fn error_details(code: tonic::Code, error: &ApiError) -> String {
    let status = Status {
        code: code.into(),
        message: error.message.clone(),
        details: sip_details(error).collect(),
    };
    STANDARD.encode(status.encode_to_vec())
}
