//! Twilio's form of a call's id: `CA` and 32 hexadecimal digits.
//!
//! The digits are the characters after `SCL_`, read as one number. So any node converts in both directions without a table.

use crate::CallId;

const SID_PREFIX: &str = "CA";
const SID_DIGITS: usize = 32;
/// The characters of generated ids, and of the suffixes that branches and forwarded calls add. 21 of them fit into a sid.
const SYMBOLS: &[u8] = b"-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const BASE: u128 = SYMBOLS.len() as u128;

impl CallId {
    /// The `CallSid`, which [`Self::try_new`] reads again. An id that Tandem has not generated is returned unchanged.
    #[must_use]
    pub fn to_sid(&self) -> String {
        match self.as_str().strip_prefix(Self::PREFIX).and_then(number_of) {
            Some(number) => format!("{SID_PREFIX}{number:0SID_DIGITS$x}"),
            None => self.to_string(),
        }
    }
}

/// Symbols count from 1 (bijective numeration), so that a leading one is not lost like a leading zero.
fn number_of(suffix: &str) -> Option<u128> {
    suffix.bytes().try_fold(0, |number: u128, byte| {
        let value = SYMBOLS.iter().position(|symbol| *symbol == byte)? + 1;
        number.checked_mul(BASE)?.checked_add(value as u128)
    })
}

/// The id that a `CallSid` stands for; `None` for any other text.
pub(crate) fn id_of_sid(sid: &str) -> Option<String> {
    let digits = sid.strip_prefix(SID_PREFIX)?;
    if digits.len() != SID_DIGITS {
        return None;
    }
    let mut number = u128::from_str_radix(digits, 16).ok()?;
    let mut id = CallId::PREFIX.to_owned();
    while let Some(rest) = number.checked_sub(1) {
        id.insert(CallId::PREFIX.len(), SYMBOLS[(rest % BASE) as usize].into());
        number = rest / BASE;
    }
    Some(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sid_names_its_call() {
        let generated = CallId::from_random(u128::MAX);
        for suffix in ["", "-63", "-1-f-f-f"] {
            let id = CallId::try_new(format!("{generated}{suffix}")).unwrap();
            let sid = id.to_sid();

            assert!(sid.starts_with("CA") && sid.len() == 34, "{sid}");
            assert_eq!(CallId::try_new(sid), Ok(id));
        }
    }
}
