//! Explains how the numbers of an inbound call are read.

use tandem_call_log::CallRecord;
use tandem_dispatch::explain::quoted;
use tandem_dispatch::{Attempt, CallNumbers};
use tandem_sip_proto::Uri;

/// The user of a Request-URI. A text that is no URI is taken for the user itself.
pub(super) fn requested_user(text: &str) -> String {
    Uri::parse(text.as_bytes())
        .map_or_else(|_| text.to_owned(), |uri| uri.user_decoded().into_owned())
}

/// The user in the Request-URI of a recorded inbound call; empty if the record has none.
pub(super) fn recorded_request(record: &CallRecord) -> String {
    requested_user(record.details.to_uri.as_deref().unwrap_or_default())
}

/// Sentences on the numbers that differ from From and To, each followed by a space.
pub(super) fn reading_text(written: &Attempt<'_>, read: &CallNumbers<'_>) -> String {
    let mut text = String::new();
    let to = quoted(written.called);
    let called = quoted(&read.called);
    if read.is_from_request_uri {
        text += &format!(
            "{to} in To matches nothing, so the called number is {called} from the Request-URI. "
        );
    } else if written.called != read.called {
        text += &format!("The trunk reads the called number {to} as {called}. ");
    }
    if written.caller != read.caller {
        let from = quoted(written.caller);
        text += &format!(
            "The trunk reads the caller {from} as {}. ",
            quoted(&read.caller)
        );
    }
    text
}
