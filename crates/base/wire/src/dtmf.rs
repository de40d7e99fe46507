use crate::livekit_rtc::SipDtmf;

/// DTMF keys in the order of their event numbers (RFC 4733 §3.2).
const KEYS: &str = "0123456789*#ABCD";

impl SipDtmf {
    /// The message for a key.
    #[must_use]
    pub fn of_key(key: char) -> Self {
        let code = KEYS.find(key).and_then(|code| u32::try_from(code).ok());
        Self {
            code: code.unwrap_or_default(),
            digit: key.to_string(),
        }
    }

    /// The key in `digit`, or else in `code`: clients may set either.
    #[must_use]
    pub fn key(&self) -> Option<char> {
        self.digit
            .chars()
            .next()
            .or_else(|| KEYS.chars().nth(self.code as usize))
    }
}
