//! Keeps hidden numbers from tokens that may only read.
//!
//! The number of a call's peer is *hidden* by `Privacy: id` (RFC 3325), or by `hide_phone_number`. A `Caller` here is
//! the client of the API, not a party of the call.

use prost::Message;
use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::hidden_numbers::{MIN_SEARCHED_LEN, masked};
use tandem_call_log::{CallRecord, Direction};
use tandem_wire::admin as wire;

/// Whether the requester must not learn hidden numbers.
pub(crate) fn hides_numbers(caller: &Caller) -> bool {
    caller.check(Grant::SipAdmin).is_err()
}

/// The call as the requester may see it.
pub(crate) fn as_seen_by(caller: &Caller, call: wire::Call) -> wire::Call {
    if !call.number_is_hidden || !hides_numbers(caller) {
        return call;
    }
    let hidden = if call.direction == Direction::Inbound.name() {
        HiddenNumber::new(&call.from, Direction::Inbound)
    } else {
        HiddenNumber::new(&call.to, Direction::Outbound)
    };
    hidden.hide_in_call(&call)
}

/// The number of a call's peer, which the requester must not learn.
pub(crate) struct HiddenNumber {
    /// Without a leading `+`.
    number: String,
    direction: Direction,
}

impl HiddenNumber {
    /// `None` if the number is not hidden, or if the requester may see it.
    pub(crate) fn of(record: &CallRecord, caller: &Caller) -> Option<Self> {
        let is_hidden = record.details.is_number_hidden && hides_numbers(caller);
        is_hidden.then(|| Self::new(record.peer_number().as_str(), record.direction))
    }

    /// For a call without a record, of which nobody knows whether its rule would have hidden the caller's number.
    pub(crate) fn of_unrecorded(from: &str, caller: &Caller) -> Option<Self> {
        hides_numbers(caller).then(|| Self::new(from, Direction::Inbound))
    }

    fn new(number: &str, direction: Direction) -> Self {
        Self {
            number: number.trim_start_matches('+').to_owned(),
            direction,
        }
    }

    fn hide_in_call(&self, call: &wire::Call) -> wire::Call {
        let mut call = self.hide_in_texts(call);
        // The URI may spell the number in another way.
        let (number, uri) = match self.direction {
            Direction::Inbound => (&mut call.from, &mut call.from_uri),
            Direction::Outbound => (&mut call.to, &mut call.to_uri),
        };
        *number = masked(&self.number);
        uri.clear();
        call
    }

    /// Leaves only the first line and the `CSeq` of each message. Any other field may have the number in any spelling.
    pub(crate) fn hide_in_trace(&self, trace: &mut wire::CallTrace) {
        for entry in &mut trace.entries {
            if let Some(wire::trace_entry::What::Message(message)) = &mut entry.what {
                message.octets = outline(&message.octets).into_bytes();
                message.fields.retain(|field| field.name == "CSeq");
            }
        }
        *trace = self.hide_in_texts(trace);
    }

    /// Masks the number in every text of a message, so that no new field can forget it.
    pub(crate) fn hide_in_texts<M: Message + Default + Clone>(&self, message: &M) -> M {
        if self.number.len() < MIN_SEARCHED_LEN {
            return message.clone();
        }
        // The mask has the length of the number, so the lengths in the encoded message stay right.
        let original = message.encode_to_vec();
        let mut octets = original.clone();
        let mask = masked(&self.number);
        for at in memchr::memmem::find_iter(&original, &self.number) {
            octets[at..at + mask.len()].copy_from_slice(mask.as_bytes());
        }
        M::decode(octets.as_slice()).unwrap_or_default()
    }
}

/// Reduces a SIP message to its first line and its `CSeq`. The URI of a request is replaced.
fn outline(message: &[u8]) -> String {
    let text = String::from_utf8_lossy(message);
    let mut lines = text.lines();
    let first = lines.next().unwrap_or_default();
    let first = match first.split_once(' ') {
        Some((method, _)) if !method.starts_with("SIP/") => {
            format!("{method} sip:hidden@anonymous.invalid SIP/2.0")
        }
        Some(_) | None => first.to_owned(),
    };
    let is_cseq = |line: &&str| {
        line.get(..5)
            .is_some_and(|name| name.eq_ignore_ascii_case("CSeq:"))
    };
    format!(
        "{first}\r\n{}\r\n\r\n",
        lines.find(is_cseq).unwrap_or_default()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hidden(number: &str) -> HiddenNumber {
        HiddenNumber {
            number: number.to_owned(),
            direction: Direction::Inbound,
        }
    }

    #[test]
    fn number_is_masked_in_every_text() {
        let call = hidden("15550199").hide_in_call(&wire::Call {
            from: "+15550199".to_owned(),
            from_uri: "sip:1-555-0199@carrier".to_owned(),
            to: "+15550100".to_owned(),
            cause: "The rule takes +15550199.".to_owned(),
            ..Default::default()
        });
        let shown = [&call.from, &call.from_uri, &call.to, &call.cause];
        assert_eq!(
            shown,
            ["****0199", "", "+15550100", "The rule takes +****0199."]
        );
    }

    #[test]
    fn short_number_shows_nothing() {
        let call = |from: &str| {
            hidden(from).hide_in_call(&wire::Call {
                from: from.to_owned(),
                ..Default::default()
            })
        };
        assert_eq!(call("101").from, "***");
    }

    #[test]
    fn message_keeps_only_method_and_sequence() {
        let bye = b"BYE sip:030123@a SIP/2.0\r\nP-Asserted-Identity: <tel:+4930123>\r\ncseq: 2 BYE\r\n\r\n";
        assert_eq!(
            outline(bye),
            "BYE sip:hidden@anonymous.invalid SIP/2.0\r\ncseq: 2 BYE\r\n\r\n"
        );
    }
}
