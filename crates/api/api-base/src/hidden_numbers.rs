//! Masks hidden phone numbers in call records. The number of a call's peer is *hidden* by `Privacy: id` (RFC 3325), or
//! by `hide_phone_number`.

use tandem_call_log::{CallRecord, Direction};
use tandem_model::{PhoneNumber, Role};

use crate::auth::Caller;

/// The characters at the end of a number that stay, as in the name of its participant.
const SHOWN_CHARS: usize = 4;
/// Shorter numbers are not looked for in other texts, where they would match parts of times and ids.
pub const MIN_SEARCHED_LEN: usize = 7;

/// Replaces all but the last four characters by `*`, and all of a short number. Pass the number without its leading
/// `+`. The result has as many bytes as the number.
#[must_use]
pub fn masked(number: &str) -> String {
    let hidden = number.len().saturating_sub(SHOWN_CHARS);
    let shown = number
        .get(hidden..)
        .filter(|_| number.len() >= MIN_SEARCHED_LEN)
        .unwrap_or_default();
    "*".repeat(number.len() - shown.len()) + shown
}

/// Masks a hidden number in the fields that the REST APIs show. Their credentials have no grants, so the role decides.
#[must_use]
pub fn for_role_of(caller: &Caller, mut record: CallRecord) -> CallRecord {
    if !record.details.is_number_hidden || caller.role() >= Role::Editor {
        return record;
    }
    let peer = match record.direction {
        Direction::Inbound => &mut record.parties.from,
        Direction::Outbound => &mut record.parties.to,
    };
    let number = peer.as_str().trim_start_matches('+');
    let mask = masked(number);
    // Some peers build their Call-ID from the number.
    if number.len() >= MIN_SEARCHED_LEN {
        record.sip_call_id = record.sip_call_id.replace(number, &mask).into();
    }
    *peer = PhoneNumber::new(&mask);
    record
}
