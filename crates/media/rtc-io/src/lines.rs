//! Reads values from the lines of a session description.

/// The longest value that is stored or repeated, in octets. It is the limit of ICE credentials (RFC 8839 §5.4).
const MAX_TOKEN_LEN: usize = 256;

/// The lines of the session, or those of one media section.
#[derive(Clone, Copy)]
pub(crate) struct Lines<'a>(pub(crate) &'a [&'a str]);

impl<'a> Lines<'a> {
    /// The rest of each line that begins with `prefix`.
    pub(crate) fn values(self, prefix: &'static str) -> impl Iterator<Item = &'a str> {
        self.0
            .iter()
            .filter_map(move |line| line.strip_prefix(prefix))
    }

    pub(crate) fn has(self, line: &str) -> bool {
        self.0.contains(&line)
    }
}

/// A value that is safe to store, and to repeat in our descriptions.
pub(crate) fn token(value: &str) -> Option<String> {
    let is_valid = (1..=MAX_TOKEN_LEN).contains(&value.len())
        && value.bytes().all(|octet| octet.is_ascii_graphic());
    is_valid.then(|| value.to_owned())
}
