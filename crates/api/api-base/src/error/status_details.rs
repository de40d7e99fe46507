//! The details of a gRPC status for gRPC's libraries: a `google.rpc.Status` with an `ErrorInfo`, and with the standard
//! details that fit its code. All are derived from the error's `meta`, so they survive the way between nodes.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use prost::Message;
use serde_json::Value;
use tandem_wire::admin::Problem;
use tandem_wire::google_rpc::bad_request::FieldViolation;
use tandem_wire::google_rpc::{
    BadRequest, ErrorInfo, PreconditionFailure, QuotaFailure, RetryInfo, Status,
    precondition_failure, quota_failure,
};
use tandem_wire::livekit::{
    SensitiveInputError, SensitiveInputErrorReason, SipStatus, SipTransferError, SipTransferReason,
};
use tandem_wire::well_known::{Any, Duration};
use tonic::metadata::{AsciiMetadataKey, MetadataMap};

use crate::ApiError;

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
    let info = ErrorInfo {
        reason: reason(error),
        domain: DOMAIN.to_owned(),
        metadata: error
            .meta
            .iter()
            .map(|(key, value)| (key.to_string(), value.clone()))
            .collect(),
    };
    let status = Status {
        code: code.into(),
        message: error.message.clone(),
        details: sip_details(error)
            .chain([standard("ErrorInfo", &info)])
            .chain(violations(code, error))
            .chain(retry_info(error))
            .collect(),
    };
    status.encode_to_vec().into()
}

fn reason(error: &ApiError) -> String {
    let reason = error.meta.get("reason").map(String::as_str);
    reason.unwrap_or(error.code.name()).to_owned()
}

fn standard(name: &str, detail: &impl Message) -> Any {
    Any {
        type_url: format!("type.googleapis.com/google.rpc.{name}"),
        value: detail.encode_to_vec(),
    }
}

/// The detail that Google's API design guide recommends for the code. The answer of a called peer has none, because its code
/// says nothing about the request or about our limits.
fn violations(code: tonic::Code, error: &ApiError) -> Option<Any> {
    if error.comes_after_calling() || error.meta.contains_key("sip_status_code") {
        return None;
    }
    let first_of = |keys: &[&str]| keys.iter().find_map(|key| error.meta.get(*key)).cloned();
    let description = error.message.clone();
    if code == tonic::Code::FailedPrecondition {
        let violations = vec![precondition_failure::Violation {
            r#type: reason(error),
            subject: first_of(&["conflicts_with", "node_id", "field"]).unwrap_or_default(),
            description,
        }];
        return Some(standard(
            "PreconditionFailure",
            &PreconditionFailure { violations },
        ));
    }
    if code == tonic::Code::ResourceExhausted {
        let violations = vec![quota_failure::Violation {
            subject: first_of(&["limit", "field"]).unwrap_or_else(|| reason(error)),
            description,
        }];
        return Some(standard("QuotaFailure", &QuotaFailure { violations }));
    }
    let field = first_of(&["field"]);
    let is_bad = code == tonic::Code::InvalidArgument
        || (code == tonic::Code::OutOfRange && field.is_some());
    is_bad.then(|| {
        let field = field.unwrap_or_default();
        let mut field_violations = vec![FieldViolation { field, description }];
        field_violations.extend(further_problems(error));
        standard("BadRequest", &BadRequest { field_violations })
    })
}

/// The problems of a draft after the first one, which is the error itself.
fn further_problems(error: &ApiError) -> impl Iterator<Item = FieldViolation> {
    let problems: Vec<Problem> = error
        .meta
        .get("problems")
        .and_then(|json| serde_json::from_str(json).ok())
        .unwrap_or_default();
    problems.into_iter().skip(1).map(|problem| {
        let field = format!("draft.objects[{}].{}", problem.index, problem.field);
        FieldViolation {
            field: field.trim_end_matches('.').to_owned(),
            description: problem.text,
        }
    })
}

fn retry_info(error: &ApiError) -> Option<Any> {
    let retry_delay = Some(Duration {
        seconds: error.retry_delay()?.as_secs().cast_signed(),
        nanos: 0,
    });
    Some(standard("RetryInfo", &RetryInfo { retry_delay }))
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

    /// The names of the details after `ErrorInfo`, and the last one.
    fn details<T: Message + Default>(error: ApiError) -> (Vec<String>, T) {
        let status = Status::decode(tonic::Status::from(error).details()).unwrap();
        let names = status.details.iter().skip(1).map(|any| {
            let name = any.type_url.strip_prefix("type.googleapis.com/google.rpc.");
            name.unwrap().to_owned()
        });
        let last = T::decode(&*status.details.last().unwrap().value).unwrap();
        (names.collect(), last)
    }

    #[test]
    fn bad_request_has_each_problem() {
        let problems =
            json!([{"field": "name"}, {"index": 3, "field": "numbers", "text": "taken"}]);
        let error = ApiError::invalid("too long")
            .with("field", "draft.objects[0].name")
            .with("problems", problems.to_string());

        let (names, request) = details::<BadRequest>(error);

        assert_eq!(names, ["BadRequest"]);
        let found = request.field_violations.iter();
        assert!(found.map(|one| (&*one.field, &*one.description)).eq([
            ("draft.objects[0].name", "too long"),
            ("draft.objects[3].numbers", "taken"),
        ]));
    }

    #[test]
    fn retry_info_only_where_a_repeat_helps() {
        let limited = || ApiError::new(crate::Code::ResourceExhausted, "too fast");
        let (names, info) = details::<RetryInfo>(ApiError::not_applied("no leader"));
        assert_eq!(names, ["RetryInfo"]);
        assert_eq!(info.retry_delay.unwrap().seconds, 1);

        let (names, info) =
            details::<RetryInfo>(limited().retry_after(60 * crate::error::RETRY_DELAY));
        assert_eq!(names, ["QuotaFailure", "RetryInfo"]);
        assert_eq!(info.retry_delay.unwrap().seconds, 60);

        assert_eq!(details::<()>(limited()).0, ["QuotaFailure"]);
        let called = ApiError::new(crate::Code::Unavailable, "busy").after_calling();
        assert!(details::<()>(called).0.is_empty());
    }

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
