//! Masks hidden phone numbers in call records. The number of a call's peer is *hidden* by `Privacy: id` (RFC 3325), or
//! by `hide_phone_number`.

use tandem_call_log::CallRecord;
use tandem_model::{MIN_SEARCHED_LEN, PhoneNumber, Role};

use crate::auth::Caller;

/// The characters at the end of a number that stay, as in the name of its participant.
const SHOWN_CHARS: usize = 4;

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
    if caller.role() >= Role::Editor {
        return record;
    }
    let parties = record.party_numbers();
    for (hidden, _) in parties.iter().filter(|(_, is_hidden)| *is_hidden) {
        // Some peers build their Call-ID from the number.
        record.sip_call_id = "".into();
        for number in [&mut record.parties.from, &mut record.parties.to] {
            if let Some(mask) = mask_of_spelling(number.as_str(), hidden) {
                *number = PhoneNumber::new(&mask);
            }
        }
    }
    record
}

/// The mask of `number`, if that is a spelling of the `hidden` one.
#[must_use]
pub fn mask_of_spelling(number: &str, hidden: &str) -> Option<String> {
    let hidden = PhoneNumber::new(hidden);
    let digits = hidden.significant_digits();
    let number = number.trim_start_matches('+');
    (number == digits || (digits.len() >= MIN_SEARCHED_LEN && number.ends_with(digits)))
        .then(|| masked(number))
}
