//! The answer of a routing callback.

use crate::answer::Answer;
use crate::restriction::restriction;

pub(super) fn run(octets: &[u8]) {
    let restricts = |body: &[u8]| restriction(body) != Answer::default();
    let is_restricted = restricts(octets);
    if let Ok(answer) = Answer::parse(octets) {
        assert!(is_restricted || (answer.refuse.is_none() && answer.pin.is_none()));
    }
    // No bytes before or after a refusal or a PIN undo it.
    for field in [r#""refuse": 486"#, r#""pin": 4711"#].map(str::as_bytes) {
        assert!(restricts(&[b"{", field, b",", octets].concat()));
        assert!(restricts(&[octets, b"{", field, b"}"].concat()));
    }
}
