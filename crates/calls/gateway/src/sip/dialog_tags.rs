//! Our tag in the dialogs of a call: the call's id, a dot, and a secret.
//!
//! Rooms, records and webhooks show the id, the Call-ID and the peer's tag. Only the peer learns the secret. It is a
//! keyed hash of the id, so every thread and node can check it without a table. A call keeps its tag when the vault
//! key is rotated.

use tandem_control_plane::{Vault, VaultKey};
use tandem_model::{CallId, IdSuffix, Timestamp};
use tandem_sip_io::TAG_SEPARATOR;

/// The longest call id that is searched for in a text, in bytes. Those of branches have about 20.
const MAX_ID_LEN: usize = 32;

/// Makes and checks the tags of calls.
#[derive(Clone, Copy)]
pub(crate) struct DialogTags<'a> {
    vault: &'a Vault,
}

impl<'a> DialogTags<'a> {
    pub(crate) fn new(vault: &'a Vault) -> Self {
        Self { vault }
    }

    /// Our tag in the dialogs of a new call.
    pub(crate) fn of(self, call_id: &str) -> String {
        tag(self.vault.ring().in_use().newest(), call_id)
    }

    /// Our tag in the dialogs of a call that has started at this time.
    fn of_started(self, call_id: &str, started: Timestamp) -> String {
        let ring = self.vault.ring();
        let key = ring.rotations().key_at(started).and_then(|id| ring.get(id));
        tag(key.unwrap_or(ring.in_use().newest()), call_id)
    }

    /// Whether a tag has the secret of the call that it names, under any vault key. An earlier key may have leaked, so
    /// only a comparison with the call's own tag gives authority.
    pub(crate) fn has_secret(self, text: &[u8]) -> bool {
        let ring = self.vault.ring();
        ring.keys()
            .any(|key| tag(key, named_call(text)).as_bytes() == text)
    }

    /// Removes the secrets of our tags from a header field that applications get to see.
    pub(crate) fn without_secrets(self, value: &str) -> String {
        let mut shown = value.to_owned();
        for (start, _) in value.match_indices(CallId::PREFIX) {
            let mut letters = value[start..].bytes().take(MAX_ID_LEN);
            if let Some(id_len) = letters.position(|letter| char::from(letter) == TAG_SEPARATOR)
                && let Some(tag) = value.get(start..=start + id_len + IdSuffix::LENGTH)
                && self.has_secret(tag.as_bytes())
            {
                shown = shown.replace(tag, &tag[..id_len]);
            }
        }
        shown
    }

    /// Adds the secret to the `from-tag` of a Replaces in a URI, if it is the id of a call whose start `started` gives.
    /// Applications write `sip.callID` there, because that is the tag of LiveKit's SIP service.
    pub(crate) fn with_secret(
        self,
        uri: &str,
        started: impl Fn(&str) -> Option<Timestamp>,
    ) -> String {
        const PARAMETER: &str = "from-tag%3d";
        let Some(at) = uri.to_ascii_lowercase().find(PARAMETER) else {
            return uri.to_owned();
        };
        let (before, rest) = uri.split_at(at + PARAMETER.len());
        let (id, after) = rest.split_at(rest.find(['%', '&', '>']).unwrap_or(rest.len()));
        match started(id) {
            Some(started) => [before, &self.of_started(id, started), after].concat(),
            None => uri.to_owned(),
        }
    }
}

fn tag(key: &VaultKey, call_id: &str) -> String {
    let secret = key.dialog_secret(call_id);
    format!("{call_id}{TAG_SEPARATOR}{}", secret.as_str())
}

/// The id of the call that a tag names, whether or not its secret is right.
pub(crate) fn named_call(tag: &[u8]) -> &str {
    // Our tags are ASCII, so a tag with other octets names no call.
    let tag = std::str::from_utf8(tag).unwrap_or_default();
    tag.rsplit_once(TAG_SEPARATOR).map_or(tag, |(id, _)| id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_tag_names_its_call_without_proof() {
        let vault = Vault::from_key([1; 32]);
        let tags = DialogTags::new(&vault);
        for (tag, has_secret) in [
            (&*tags.of("SCL_a"), true),
            ("SCL_a", false),
            ("SCL_a.guess", false),
        ] {
            assert_eq!(named_call(tag.as_bytes()), "SCL_a");
            assert_eq!(tags.has_secret(tag.as_bytes()), has_secret, "{tag}");
        }
    }

    #[test]
    fn only_own_secrets_are_removed() {
        let vault = Vault::from_key([1; 32]);
        let tags = DialogTags::new(&vault);
        let foreign = DialogTags::new(&Vault::from_key([2; 32])).of("SCL_a");
        let value = format!("c;to-tag={};from-tag={foreign};SCL_.é", tags.of("SCL_a"));
        assert_eq!(
            tags.without_secrets(&value),
            format!("c;to-tag=SCL_a;from-tag={foreign};SCL_.é")
        );
    }

    #[test]
    fn secret_is_added_only_for_accepted_calls() {
        let vault = Vault::from_key([1; 32]);
        let tags = DialogTags::new(&vault);
        let uri = |tag: &str| format!("<sip:h?Replaces=c%3Bfrom-tag%3D{tag}%3Bto-tag%3Dt>");
        let completed =
            |tag| tags.with_secret(&uri(tag), |id| (id == "SCL_a").then(tandem_telemetry::now));
        assert_eq!(completed("SCL_a"), uri(&tags.of("SCL_a")));
        assert_eq!(completed("SCL_b"), uri("SCL_b"));
    }
}
