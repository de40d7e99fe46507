//! Signed links for the download of recordings.
//!
//! A link is `{base}/v1/recordings/{id}?signature={expires}.{tag}.{name}`. `expires` is in Unix seconds. `name` is the
//! API key or person that the link was issued to; without one, it is left out together with its dot. `tag` is the
//! HMAC-SHA256 of `{expires}.{id}.{name}`. Both `tag` and `name` are in URL-safe Base64.
//!
//! The HMAC key is derived from the vault key, a secret that all nodes share and that an operator can rotate. A link
//! signed with a replaced key is only accepted if it could have been made before the rotation.

use std::time::Duration;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use ring::hmac;
use tandem_control_plane::{Vault, VaultKey};
use tandem_model::Timestamp;
use tandem_recorder::RecordingId;

/// How long a link works.
const LIFETIME: Duration = Duration::from_secs(24 * 60 * 60);

/// How long after a rotation a node may still sign with the former key, because it has not applied the rotation yet.
const ROTATION_DELAY: Duration = Duration::from_secs(2);

/// Makes and checks links that download one recording without a token. Every node accepts the links of all others.
pub(crate) struct Links {
    base: String,
    vault: Vault,
}

impl Links {
    pub(super) fn new(base: &str, vault: Vault) -> Self {
        Self {
            base: base.trim_end_matches('/').to_owned(),
            vault,
        }
    }

    pub(super) fn base(&self) -> &str {
        &self.base
    }

    /// `now` is in Unix seconds. The link names the key or person that it is `issued_to`, unless that is empty.
    pub(super) fn url(&self, id: &str, issued_to: &str, now: u64) -> String {
        let expires = now + LIFETIME.as_secs();
        let suffix = match issued_to {
            "" => String::new(),
            name => format!(".{}", BASE64_URL_SAFE_NO_PAD.encode(name)),
        };
        let tag = hmac::sign(
            &link_key(&self.vault.key()),
            format!("{expires}.{id}{suffix}").as_bytes(),
        );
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
        let text = format!("{expires}.{id}{suffix}");
        let expires: u64 = expires.parse().ok()?;
        // An id with a dot could take the place of the suffix in the signed text.
        if id.contains('.') || expires <= now {
            return None;
        }
        let ring = self.vault.ring();
        let has_signed =
            |key: &&VaultKey| hmac::verify(&link_key(key), text.as_bytes(), &tag).is_ok();
        let key = ring.in_use().keys().find(has_signed)?;
        let replaced_at = ring.rotations().replaced_at(key.id());
        if replaced_at.is_some_and(|at| !could_be_made_until(at, id, expires)) {
            return None;
        }
        let name = BASE64_URL_SAFE_NO_PAD.decode(suffix.trim_start_matches('.'));
        String::from_utf8(name.ok()?).ok()
    }
}

/// Links get a derived key, because the key of recordings also encrypts the files.
fn link_key(key: &VaultKey) -> hmac::Key {
    let derived = hmac::sign(
        &hmac::Key::new(hmac::HMAC_SHA256, &key.recording_key()),
        b"links",
    );
    hmac::Key::new(hmac::HMAC_SHA256, derived.as_ref())
}

/// Whether a link could have been made while its key was still current: it expires at most `LIFETIME` after the
/// rotation, and its recording started before the rotation. Both limits allow for `ROTATION_DELAY`.
///
/// A replaced key may have leaked, so it must neither open later recordings nor make links that last longer.
fn could_be_made_until(replaced_at: Timestamp, id: &str, expires: u64) -> bool {
    let last = Duration::from_nanos(replaced_at.unix_nanos) + ROTATION_DELAY;
    // Recording ids begin with their start time and sort by it, so a smaller id is of an earlier recording.
    let first_later = RecordingId::first_at(u64::try_from(last.as_nanos()).unwrap_or(u64::MAX));
    expires <= (last + LIFETIME).as_secs()
        && RecordingId::parse(id).is_some_and(|id| id < first_later)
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
    fn replaced_key_signs_nothing_later() {
        const SECOND: u64 = 1_000_000_000;
        let replaced_at = Timestamp {
            unix_nanos: 1_000 * SECOND,
        };
        let allows = |started: u64, signed: u64| {
            let id = RecordingId::first_at(started * SECOND).to_string();
            could_be_made_until(replaced_at, &id, signed + LIFETIME.as_secs())
        };
        assert!(allows(900, 1_000));
        assert!(!allows(900, 1_010));
        assert!(!allows(1_010, 1_000));
    }

    #[test]
    fn link_is_for_one_recording_and_one_day() {
        let links = Links::new("http://node/", Vault::from_key([1; 32]));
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
        let links = Links::new("http://node/", Vault::from_key([1; 32]));
        let signature = signature(&links, "ann");
        assert_eq!(links.verify("EG_a", &signature, 0).as_deref(), Some("ann"));
        let (unnamed, name) = signature.rsplit_once('.').expect("a name");
        assert_eq!(links.verify("EG_a", unnamed, 0), None);
        assert_eq!(links.verify("EG_a", &format!("{unnamed}.Ym9i"), 0), None);
        assert_eq!(links.verify(&format!("EG_a.{name}"), unnamed, 0), None);
    }
}
