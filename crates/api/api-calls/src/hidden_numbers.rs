//! Keeps hidden numbers from tokens that may only read.
//!
//! The number of a call's peer is *hidden* by `Privacy: id` (RFC 3325), or by `hide_phone_number`. A `Caller` here is
//! the client of the API, not a party of the call.

use prost::Message;
use tandem_api_base::auth::{Caller, Grant};
use tandem_call_log::CallRecord;
use tandem_model::{MIN_SEARCHED_LEN, PhoneNumber};
use tandem_wire::admin as wire;

/// The characters at the end of a number that stay, as in the name of its participant.
const SHOWN_CHARS: usize = 4;

/// Whether the requester must not learn hidden numbers.
pub fn hides_numbers(caller: &Caller) -> bool {
    caller.check(Grant::SipAdmin).is_err()
}

/// The call as the requester may see it.
pub fn as_seen_by(caller: &Caller, call: wire::Call) -> wire::Call {
    let parties = call
        .parties
        .iter()
        .map(|party| (&*party.number, party.is_hidden));
    match HiddenNumbers::among(parties, call.number_is_hidden, caller) {
        Some(hidden) => hidden.hide_in_call(call),
        None => call,
    }
}

/// The numbers of a call's parties that the requester must not learn.
pub struct HiddenNumbers(Vec<PhoneNumber>);

impl HiddenNumbers {
    /// `None` if no number is hidden, or if the requester may see them.
    pub fn of(record: &CallRecord, caller: &Caller) -> Option<Self> {
        Self::among(
            record.party_numbers().iter(),
            record.details.is_number_hidden,
            caller,
        )
    }

    /// For a call without a record, of which nobody knows whether its rule would have hidden the caller's number.
    pub fn of_unrecorded(from: &str, caller: &Caller) -> Option<Self> {
        hides_numbers(caller).then(|| Self(vec![PhoneNumber::new(from)]))
    }

    fn among<'a>(
        parties: impl Iterator<Item = (&'a str, bool)>,
        hides_peer: bool,
        caller: &Caller,
    ) -> Option<Self> {
        let hidden: Vec<_> = parties
            .filter(|(_, is_hidden)| *is_hidden)
            .map(|(number, _)| PhoneNumber::new(number))
            .collect();
        ((hides_peer || !hidden.is_empty()) && hides_numbers(caller)).then_some(Self(hidden))
    }

    fn hide_in_call(&self, call: wire::Call) -> wire::Call {
        let mut call = allowed_fields(call);
        // An application can write guesses into attributes, and the mask would mark the right one.
        call.attributes
            .retain(|name, value| !may_have_number(name) && !may_have_number(value));
        let parties = call.parties.iter_mut().map(|party| &mut party.number);
        for number in parties.chain([&mut call.from, &mut call.to]) {
            if let Some(mask) = self
                .0
                .iter()
                .find_map(|hidden| mask_of_spelling(number, hidden.as_str()))
            {
                *number = mask;
            }
        }
        self.hide_in_texts(&call)
    }

    /// Leaves only the first line and the `CSeq` of each message. Any other field may have the number in any spelling.
    pub fn hide_in_trace(&self, trace: &mut wire::CallTrace) {
        for entry in &mut trace.entries {
            if let Some(wire::trace_entry::What::Message(message)) = &mut entry.what {
                message.octets = outline(&message.octets).into_bytes();
                message.fields.retain(|field| field.name == "CSeq");
            }
        }
        *trace = self.hide_in_texts(trace);
    }

    /// Masks the number in every text of a message, so that no new field can forget it.
    pub fn hide_in_texts<M: Message + Default + Clone>(&self, message: &M) -> M {
        // The mask has the length of the number, so the lengths in the encoded message stay right.
        let original = message.encode_to_vec();
        let mut octets = original.clone();
        let spellings = self.0.iter().flat_map(|number| {
            [
                number.as_str().trim_start_matches('+'),
                number.significant_digits(),
            ]
        });
        for digits in spellings.filter(|digits| digits.len() >= MIN_SEARCHED_LEN) {
            for at in memchr::memmem::find_iter(&original, digits) {
                octets[at..at + digits.len()].copy_from_slice(masked(digits).as_bytes());
            }
        }
        M::decode(octets.as_slice()).unwrap_or_default()
    }
}

/// The fields that a call with a hidden number shows; a new field is left out until it is listed here. The peer writes its
/// Call-ID, its URIs and its reason, and may encode the number there in any way. Address and account identify it too.
fn allowed_fields(call: wire::Call) -> wire::Call {
    wire::Call {
        call_id: call.call_id,
        node_id: call.node_id,
        refused_at_once: call.refused_at_once,
        direction: call.direction,
        from: call.from,
        to: call.to,
        parties: call.parties,
        state: call.state,
        started_at: call.started_at,
        answered_at: call.answered_at,
        ended_at: call.ended_at,
        final_status: call.final_status,
        reason: call.reason,
        cause: call.cause,
        remedy: call.remedy,
        verdict: call.verdict,
        trunk_id: call.trunk_id,
        rule_id: call.rule_id,
        considered: call.considered,
        revision: call.revision,
        room_name: call.room_name,
        participant_identity: call.participant_identity,
        codec: call.codec,
        media: call.media,
        transport: call.transport,
        media_encryption: call.media_encryption,
        notices: call.notices,
        application_failures: call.application_failures,
        held_by: call.held_by,
        start_time: call.start_time,
        ring_time: call.ring_time,
        answer_time: call.answer_time,
        end_time: call.end_time,
        duration_seconds: call.duration_seconds,
        end_is_estimated: call.end_is_estimated,
        number_is_hidden: call.number_is_hidden,
        country: call.country,
        api_key: call.api_key,
        region: call.region,
        agent_name: call.agent_name,
        first_word_seconds: call.first_word_seconds,
        beep_seconds: call.beep_seconds,
        answered_by: call.answered_by,
        conversation: call.conversation,
        q850_cause: call.q850_cause,
        attempts: call.attempts,
        route_set_id: call.route_set_id,
        transfers: call.transfers,
        path: call.path,
        route_callback: call.route_callback,
        attributes: call.attributes,
        sent_quality: call.sent_quality,
        quality: call.quality,
        recording_ids: call.recording_ids,
        protection: call.protection,
        ..wire::Call::default()
    }
}

/// Replaces all but the last four characters by `*`, and all of a short number. Pass the number without its leading
/// `+`. The result has as many bytes as the number.
fn masked(number: &str) -> String {
    let hidden = number.len().saturating_sub(SHOWN_CHARS);
    let shown = number
        .get(hidden..)
        .filter(|_| number.len() >= MIN_SEARCHED_LEN)
        .unwrap_or_default();
    "*".repeat(number.len() - shown.len()) + shown
}

/// The mask of `number`, if that is a spelling of the `hidden` one.
fn mask_of_spelling(number: &str, hidden: &str) -> Option<String> {
    let hidden = PhoneNumber::new(hidden);
    let digits = hidden.significant_digits();
    let number = number.trim_start_matches('+');
    (number == digits || (digits.len() >= MIN_SEARCHED_LEN && number.ends_with(digits)))
        .then(|| masked(number))
}

/// Whether a text has as many digits in a row as a phone number.
fn may_have_number(text: &str) -> bool {
    text.split(|letter: char| !letter.is_ascii_digit())
        .any(|digits| digits.len() >= MIN_SEARCHED_LEN)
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

    fn hidden(number: &str) -> HiddenNumbers {
        HiddenNumbers(vec![PhoneNumber::new(number)])
    }

    #[test]
    fn number_is_masked_in_every_text() {
        let call = hidden("15550199").hide_in_call(wire::Call {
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
    fn attributes_confirm_no_guess() {
        let attributes = [
            ("right", "15550199"),
            ("wrong", "15560199"),
            ("15550199", "name"),
            ("desk", "12"),
        ];
        let call = hidden("15550199").hide_in_call(wire::Call {
            attributes: attributes
                .into_iter()
                .map(|(name, value)| (name.to_owned(), value.to_owned()))
                .collect(),
            ..Default::default()
        });
        assert_eq!(Vec::from_iter(call.attributes.into_keys()), ["desk"]);
    }

    #[test]
    fn short_number_shows_nothing() {
        let call = |from: &str| {
            hidden(from).hide_in_call(wire::Call {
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
