//! The mistakes of a draft, collected so that one request reports many.
//!
//! A *draft* lists objects, such as trunks and rules, in the state that they should have. A *problem* names the
//! position of one of these objects, its wrong field and the remedy.

use std::fmt::Display;

use tandem_api_base::ApiError;
use tandem_catalog::{ObjectId, Refusal};
use tandem_wire::admin as wire;

/// Bytes of the listed problems. A gRPC status has them in its headers, and so may list fewer.
const LISTED_BYTES: usize = 2_500;
/// Bytes that a problem takes in JSON besides its field and text.
const OVERHEAD_BYTES: usize = 50;
/// Characters kept at each end of a longer text: the cause comes first, the remedy last.
const TEXT_END: usize = 200;

/// An error about one field of an object.
pub(super) fn wrong(field: &str, text: impl Display) -> ApiError {
    ApiError::invalid(text.to_string()).with("field", field)
}

/// The error of a refused object, with a remedy where LiveKit's text has none.
pub(super) fn refused(id: &ObjectId, refusal: Refusal) -> ApiError {
    let (field, remedy) = match &refusal {
        Refusal::Conflict { .. } if matches!(id, ObjectId::Account(_)) => return refusal.into(),
        Refusal::Conflict { .. } if matches!(id, ObjectId::DispatchRule(_)) => (
            "numbers",
            "give one of the rules other trunk_ids, numbers, inbound_numbers or another PIN",
        ),
        Refusal::Conflict { .. } => (
            "numbers",
            "remove the number from one of the trunks, or give them different allowed_addresses or allowed_numbers",
        ),
        Refusal::Invalid { field, text } => match missing_remedy(without_request(field), text) {
            Some(remedy) => (*field, remedy),
            None => return refusal.into(),
        },
        Refusal::NotFound { .. }
        | Refusal::ApiKeys { .. }
        | Refusal::LogBudget { .. }
        | Refusal::PolicyTests { .. }
        | Refusal::RevisionMismatch { .. } => return refusal.into(),
    };
    wrong(field, format!("{refusal}: {remedy}"))
}

fn missing_remedy(field: &str, text: &str) -> Option<&'static str> {
    Some(match field {
        "trunk" => "add numbers, allowed_addresses, or auth_username with auth_password",
        // A text with a colon already has a remedy.
        "numbers" if !text.contains(": ") => "list the numbers that calls may come from",
        "address" | "from_host" | "registration.registrar" => {
            "write a host such as sip.example.com or 192.0.2.7:5060"
        }
        "media" => "name codecs as in SDP, such as PCMU, and keep media_timeout within 10m",
        // An error about the attribute of a mapping has its own remedy.
        _ if field.contains("headers") && !text.starts_with("attribute ") => {
            "use a header of your own, such as X-Account, with a value of one line"
        }
        _ => return None,
    })
}

/// An error as a problem of the draft's object at `index`.
pub(crate) fn problem(index: usize, error: &ApiError) -> wire::Problem {
    // Errors name fields as the requests of LiveKit's and VideoSDK's APIs do.
    let field = match error.meta.get("field").map_or("", String::as_str) {
        "trunk" => "",
        "headers" => "options.headers",
        "headersToAttributes" => "options.headers_to_attributes",
        field => without_request(field),
    };
    let text = without_request(&error.message);
    let rest = text
        .strip_prefix(field)
        .and_then(|rest| rest.strip_prefix(": "));
    wire::Problem {
        index: position(index),
        field: field.to_owned(),
        text: shortened(rest.unwrap_or(text)),
        other_index: None,
    }
}

fn without_request(text: &str) -> &str {
    text.trim_start_matches("trunk.")
        .trim_start_matches("dispatch_rule.")
}

pub(super) fn position(index: usize) -> u32 {
    u32::try_from(index).unwrap_or(u32::MAX)
}

fn shortened(text: &str) -> String {
    let mut letters = text.char_indices();
    match (letters.nth(TEXT_END), letters.nth_back(TEXT_END)) {
        (Some((head, _)), Some((tail, _))) => format!("{} ... {}", &text[..head], &text[tail..]),
        _ => text.to_owned(),
    }
}

/// The error for a draft with these problems.
pub(super) fn error(mut problems: Vec<wire::Problem>) -> ApiError {
    problems.sort_by_key(|problem| problem.index);
    let count = problems.len();
    let wire::Problem {
        index, field, text, ..
    } = problems.first().cloned().unwrap_or_default();
    let mut bytes = 0;
    problems.retain(|problem| {
        bytes += problem.field.len() + problem.text.len() + OVERHEAD_BYTES;
        bytes <= LISTED_BYTES
    });
    let field = format!("draft.objects[{index}].{field}");
    let field = field.trim_end_matches('.');
    wrong(field, format!("{field}: {text}"))
        .with(
            "problems",
            serde_json::to_string(&problems).unwrap_or_default(),
        )
        .with("problem_count", count.to_string())
}
