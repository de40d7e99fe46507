//! Signed links for the download of recordings.

use std::time::Duration;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use ring::hmac;

/// How long a link works.
const LIFETIME: Duration = Duration::from_secs(24 * 60 * 60);

/// Makes and checks links that download one recording without a token. Every node accepts the links of all others.
pub(crate) struct Links {
    base: String,
    key: hmac::Key,
}

impl Links {
    pub(super) fn new(base: &str, recording_key: &[u8; 32]) -> Self {
        // Links get a derived key, because `recording_key` also encrypts the files.
        let key = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, recording_key), b"links");
        Self {
            base: base.trim_end_matches('/').to_owned(),
            key: hmac::Key::new(hmac::HMAC_SHA256, key.as_ref()),
        }
    }

    /// `now` is in Unix seconds.
    pub(super) fn url(&self, id: &str, now: u64) -> String {
        let expires = now + LIFETIME.as_secs();
        let tag = BASE64_URL_SAFE_NO_PAD
            .encode(hmac::sign(&self.key, format!("{expires}.{id}").as_bytes()));
        format!("{}/v1/recordings/{id}?signature={expires}.{tag}", self.base)
    }

    pub(crate) fn allows(&self, id: &str, signature: &str, now: u64) -> bool {
        // Malformed parts become empty, and then fail the checks below.
        let (expires, tag) = signature.split_once('.').unwrap_or_default();
        let tag = BASE64_URL_SAFE_NO_PAD.decode(tag).unwrap_or_default();
        expires.parse().is_ok_and(|expires: u64| now < expires)
            && hmac::verify(&self.key, format!("{expires}.{id}").as_bytes(), &tag).is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn link_is_for_one_recording_and_one_day() {
        let links = Links::new("http://node/", &[1; 32]);
        let url = links.url("EG_a", 0);
        let signature = url
            .strip_prefix("http://node/v1/recordings/EG_a?signature=")
            .expect("a link");
        assert!(links.allows("EG_a", signature, 86_399));
        assert!(!links.allows("EG_a", signature, 86_400));
        assert!(!links.allows("EG_b", signature, 0));
        assert!(!links.allows("EG_a", &format!("9{signature}"), 0));
    }
}
