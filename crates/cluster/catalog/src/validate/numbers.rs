use tandem_model::{NumberBlock, PhoneNumber, TrunkOptions, international_prefix};

use crate::Refusal;

/// The longest international prefix; no country uses more than six digits.
const MAX_PREFIX_DIGITS: usize = 8;

/// Refuses texts that are neither a phone number nor a SIP user: no call matches them or reaches them.
fn check(field: &'static str, numbers: &[PhoneNumber]) -> Result<(), Refusal> {
    for number in numbers {
        number.check().map_err(|fault| {
            Refusal::invalid(field, format!("{field} has {:?}: {fault}", number.as_str()))
        })?;
    }
    Ok(())
}

/// Checks a list that may have prefixes and ranges.
pub(crate) fn check_with_blocks(
    field: &'static str,
    entries: &[PhoneNumber],
) -> Result<(), Refusal> {
    for entry in entries {
        match NumberBlock::parse(entry) {
            None => check(field, std::slice::from_ref(entry))?,
            Some(Ok(_)) => {}
            Some(Err(fault)) => {
                let text = format!("{field} has {:?}: {fault}", entry.as_str());
                return Err(Refusal::invalid(field, text));
            }
        }
    }
    Ok(())
}

/// Checks the numbers of an outbound trunk, which would send a prefix or a range as the caller's number.
pub(crate) fn check_without_blocks(
    field: &'static str,
    entries: &[PhoneNumber],
    remedy: &str,
) -> Result<(), Refusal> {
    let is_block = |entry: &&PhoneNumber| NumberBlock::parse(entry).is_some();
    let Some(block) = entries.iter().find(is_block) else {
        return check(field, entries);
    };
    let text = format!(
        "{field} has {:?}, but a call cannot come from a prefix or a range: {remedy}",
        block.as_str()
    );
    Err(Refusal::invalid(field, text))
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
