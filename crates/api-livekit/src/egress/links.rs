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

    /// `now` is in Unix seconds. The link names the key or person that it is `issued_to`, unless that is empty.
    pub(super) fn url(&self, id: &str, issued_to: &str, now: u64) -> String {
        let expires = now + LIFETIME.as_secs();
        let suffix = match issued_to {
            "" => String::new(),
            name => format!(".{}", BASE64_URL_SAFE_NO_PAD.encode(name)),
        };
        let tag = hmac::sign(&self.key, format!("{expires}.{id}{suffix}").as_bytes());
        let tag = BASE64_URL_SAFE_NO_PAD.encode(tag);
        format!(
            "{}/v1/recordings/{id}?signature={expires}.{tag}{suffix}",
            self.base
        )
    }

    /// The key or person that a link was issued to, which may be empty. `None` for an invalid or expired link.
    pub(crate) fn verify(&self, id: &str, signature: &str, now: u64) -> Option<String> {
        let (expires, rest) = signature.split_once('.')?;
        let (tag, suffix) = rest.split_at(rest.find('.').unwrap_or(rest.len()));
        let tag = BASE64_URL_SAFE_NO_PAD.decode(tag).ok()?;
        // An id with a dot could take the place of the suffix in the signed text.
        if id.contains('.') || expires.parse::<u64>().ok()? <= now {
            return None;
        }
        hmac::verify(
            &self.key,
            format!("{expires}.{id}{suffix}").as_bytes(),
            &tag,
        )
        .ok()?;
        let name = BASE64_URL_SAFE_NO_PAD.decode(suffix.trim_start_matches('.'));
        String::from_utf8(name.ok()?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn signature(links: &Links, issued_to: &str) -> String {
        let url = links.url("EG_a", issued_to, 0);
        let signature = url.strip_prefix("http://node/v1/recordings/EG_a?signature=");
        signature.expect("a link").to_owned()
    }

    #[test]
    fn link_is_for_one_recording_and_one_day() {
        let links = Links::new("http://node/", &[1; 32]);
        let signature = signature(&links, "");
        assert_eq!(
            links.verify("EG_a", &signature, 86_399),
            Some(String::new())
        );
        assert_eq!(links.verify("EG_a", &signature, 86_400), None);
        assert_eq!(links.verify("EG_b", &signature, 0), None);
        assert_eq!(links.verify("EG_a", &format!("9{signature}"), 0), None);
    }

    #[test]
    fn name_cannot_be_removed_or_replaced() {
        let links = Links::new("http://node/", &[1; 32]);
        let signature = signature(&links, "ann");
        assert_eq!(links.verify("EG_a", &signature, 0).as_deref(), Some("ann"));
        let (unnamed, name) = signature.rsplit_once('.').expect("a name");
        assert_eq!(links.verify("EG_a", unnamed, 0), None);
        assert_eq!(links.verify("EG_a", &format!("{unnamed}.Ym9i"), 0), None);
        assert_eq!(links.verify(&format!("EG_a.{name}"), unnamed, 0), None);
    }
}
