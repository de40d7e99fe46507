//! The details of a gRPC status for gRPC's libraries: one `google.rpc.ErrorInfo` in a `google.rpc.Status`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use prost::Message;
use serde_json::Value;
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

/// The most bytes of a status in the headers of a response. nginx accepts 4 KiB of headers by default, and responds with 502 to more.
const MAX_STATUS_LEN: usize = 3_500;
/// A shorter text is never cut.
const MIN_TEXT_LEN: usize = 64;

/// An error that is too long for the headers loses the end of its longest texts, or the last items of a list in JSON.
impl From<ApiError> for tonic::Status {
    fn from(mut error: ApiError) -> Self {
        loop {
            let status = whole_status(&error);
            let longest = error
                .meta
                .values_mut()
                .chain([&mut error.message])
                .max_by_key(|text| text.len());
            match longest {
                Some(text)
                    if text.len() > MIN_TEXT_LEN && headers_len(&status) > MAX_STATUS_LEN =>
                {
                    shorten(text)
                }
                _ => return status,
            }
        }
    }
}

fn whole_status(error: &ApiError) -> tonic::Status {
    let mut metadata = MetadataMap::new();
    for (key, value) in &error.meta {
        // Metadata must be ASCII. The details contain all values.
        if let (Ok(key), Ok(value)) = (AsciiMetadataKey::from_bytes(key.as_bytes()), value.parse())
        {
            metadata.insert(key, value);
        }
    }
    let code = error.code.grpc();
    tonic::Status::with_details_and_metadata(code, &error.message, encode(code, error), metadata)
}

/// As they are sent: the message with percent signs, and the details in base64.
fn headers_len(status: &tonic::Status) -> usize {
    let response = status.clone().into_http::<()>();
    response
        .headers()
        .iter()
        .map(|(name, value)| name.as_str().len() + value.len())
        .sum()
}

/// Removes about a quarter. A list stays valid JSON.
fn shorten(text: &mut String) {
    if let Ok(Value::Array(mut items)) = text.parse() {
        items.truncate(items.len() * 3 / 4);
        *text = Value::Array(items).to_string();
    } else {
        text.truncate(text.floor_char_boundary(text.len() * 3 / 4));
        text.push_str("...");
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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn long_errors_fit_into_the_headers() {
        let problems = json!(vec![json!({"text": "a".repeat(100)}); 30]).to_string();
        for message in ["wrong".to_owned(), "ü".repeat(50_000)] {
            let error = ApiError::invalid(message)
                .with("problems", problems.clone())
                .with("problem_count", "30");

            let status = tonic::Status::from(error);

            assert!(headers_len(&status) <= MAX_STATUS_LEN);
            let value = |key| status.metadata().get(key).unwrap().to_str().unwrap();
            let listed: Vec<Value> = serde_json::from_str(value("problems")).unwrap();
            assert!(listed.len() > 2, "{listed:?}");
            assert_eq!(value("problem_count"), "30");
        }
    }
}
