use tandem_model::{PhoneNumber, TrunkOptions, international_prefix};

use crate::Refusal;

/// The longest international prefix; no country uses more than six digits.
const MAX_PREFIX_DIGITS: usize = 8;

/// Refuses texts that are neither a phone number nor a SIP user: no call matches them or reaches them.
pub(crate) fn check(field: &'static str, numbers: &[PhoneNumber]) -> Result<(), Refusal> {
    for number in numbers {
        number.check().map_err(|fault| {
            Refusal::invalid(field, format!("{field} has {:?}: {fault}", number.as_str()))
        })?;
    }
    Ok(())
}

/// Checks the international prefix.
pub(crate) fn check_prefix(options: Option<&TrunkOptions>) -> Result<(), Refusal> {
    let prefix = international_prefix(options);
    let is_valid =
        prefix.len() <= MAX_PREFIX_DIGITS && prefix.bytes().all(|octet| octet.is_ascii_digit());
    if is_valid {
        return Ok(());
    }
    let text = format!(
        "international_prefix is {prefix:?}: write 1 to {MAX_PREFIX_DIGITS} digits, such as 00 or 011"
    );
    Err(Refusal::invalid("trunk.international_prefix", text))
}
