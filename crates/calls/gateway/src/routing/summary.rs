//! The answer of a routing callback as the call's record keeps it: without its PIN, and without anything that may be a
//! token.

use tandem_model::{SocketUrl, WebhookUrl, attribute};

use super::answer::Answer;
use crate::record::attributes::is_secret;
use crate::record::texts::cut;

/// The most fields in a record.
const MAX_FIELDS: usize = 32;
/// Stands for a value that is not kept.
const HIDDEN: &str = WebhookUrl::HIDDEN;

/// The names and values of the answer's fields.
pub(crate) fn of(answer: &Answer) -> Vec<(Box<str>, Box<str>)> {
    let agent = answer.agent.as_ref();
    let fields = [
        ("refuse", answer.refuse.map(|status| status.to_string())),
        ("room_name", answer.room.as_ref().map(ToString::to_string)),
        ("pin", answer.pin.as_ref().map(|_| HIDDEN.to_owned())),
        ("agent", agent.map(|agent| agent.agent_name.to_string())),
        (
            "metadata",
            answer.metadata.as_ref().map(|_| HIDDEN.to_owned()),
        ),
    ];
    let present = fields
        .into_iter()
        .filter_map(|(name, value)| Some((name.to_owned(), value?)));
    let mut attributes: Vec<_> = answer.attributes.iter().collect();
    // Settings come first, so that the limit only takes the application's own attributes.
    attributes.sort_by_key(|(name, _)| !name.starts_with(attribute::TANDEM_PREFIX));
    let attributes = attributes
        .into_iter()
        .map(|(name, value)| (field_name(name), shown_value(name, value)));
    present
        .chain(attributes)
        .take(MAX_FIELDS)
        .map(|(name, value)| (cut(&name).into(), cut(&value).into()))
        .collect()
}

fn field_name(attribute: &str) -> String {
    if let Some(header) = attribute.strip_prefix(attribute::HEADERS_ADD) {
        return format!("headers.{header}");
    }
    match (attribute, attribute.strip_prefix(attribute::STREAM_PREFIX)) {
        (attribute::ROUTE_FORWARD, _) => "forward".to_owned(),
        (attribute::VOICE_URL, _) => "voice_url".to_owned(),
        (_, Some(key)) => format!("stream.{key}"),
        (_, None) => format!("attributes.{attribute}"),
    }
}

fn shown_value(attribute: &str, value: &str) -> String {
    let is_free_text = attribute.starts_with(attribute::STREAM_PARAMETER)
        || attribute.starts_with(attribute::HEADERS_ADD)
        || attribute == attribute::VOICE_TWIML;
    if is_secret(attribute) || is_free_text {
        return HIDDEN.to_owned();
    }
    if let Ok(url) = SocketUrl::try_new(value) {
        return url.without_tokens();
    }
    match WebhookUrl::try_new(value) {
        Ok(url) => url.without_tokens().as_str().to_owned(),
        // Another kind of URL, or one with a password.
        Err(_) if value.contains("://") => HIDDEN.to_owned(),
        Err(_) => value.to_owned(),
    }
}
