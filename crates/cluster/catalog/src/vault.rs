//! The vault keys of a cluster, as the log knows them: their ids, and each one's predecessor in sealed form.
//!
//! The *vault key* encrypts (*seals*) the secrets in the log, such as passwords and PINs. A *rotation* replaces the
//! key, and then seals the secrets again in batches. Each key can decrypt its predecessor, unless that was lost, so old
//! revisions stay readable. A *PIN tag* is a keyed digest of a PIN, by which PINs are compared without decrypting them.

use std::sync::Arc;

use tandem_model::{DispatchRuleId, PinTag, Sealed, Timestamp, UrlAttribute, VaultKeyId};

/// The most secrets that one envelope seals again: about 80 KB, which does not delay other writes.
pub const RESEALED_TOGETHER: usize = 1_000;

/// One rotation of the vault key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Rotation {
    /// The key that seals from now on.
    pub key: VaultKeyId,
    /// The key that has sealed until now.
    pub former: VaultKeyId,
    /// The former key, sealed by the new one. `None` if it is lost.
    pub sealed_former: Option<Sealed>,
    /// When the rotation was requested.
    pub at: Timestamp,
}

/// The meaning of a secret, and the kind of its owner.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SecretKind {
    /// The password of an inbound trunk.
    InboundPassword,
    /// The password of an outbound trunk.
    OutboundPassword,
    /// The password of an account.
    AccountPassword,
    /// The PIN of a rule.
    Pin,
    /// The egress settings of a rule's rooms.
    RoomEgress,
    /// The URL of a webhook, if it has tokens.
    WebhookUrl,
    /// The private key that signs webhook requests.
    SigningKey,
    /// The secret of an API key.
    ApiSecret,
    /// A URL in the attributes of a rule.
    RuleUrl(UrlAttribute),
}

impl SecretKind {
    /// Every kind.
    pub const ALL: [Self; 16] = [
        Self::InboundPassword,
        Self::OutboundPassword,
        Self::AccountPassword,
        Self::Pin,
        Self::RoomEgress,
        Self::WebhookUrl,
        Self::SigningKey,
        Self::ApiSecret,
        Self::RuleUrl(UrlAttribute::Route),
        Self::RuleUrl(UrlAttribute::Stream),
        Self::RuleUrl(UrlAttribute::StreamStatus),
        Self::RuleUrl(UrlAttribute::Voice),
        Self::RuleUrl(UrlAttribute::VoiceFallback),
        Self::RuleUrl(UrlAttribute::VoiceStatus),
        Self::RuleUrl(UrlAttribute::Twiml),
        Self::RuleUrl(UrlAttribute::MenuPrompt),
    ];
}

/// Names one secret of the catalog.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SecretId {
    /// Which of its owner's secrets it is.
    pub kind: SecretKind,
    /// The id of its owner; empty for the signing key.
    pub owner: Box<str>,
}

/// A step of a rotation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum VaultCommand {
    /// Begins to seal with another key. Refused unless [`Rotation::former`] is the key in use.
    Rotate(Rotation),
    /// Seals these secrets with the key in use. Does nothing if `key` has been replaced meanwhile.
    Reseal {
        /// The key of the rotation.
        key: VaultKeyId,
        /// At most [`RESEALED_TOGETHER`]. Those that no longer exist are skipped.
        secrets: Vec<SecretId>,
        /// Whether this completes the rotation.
        is_last: bool,
    },
}

/// A recorded step of a rotation. It changes no object's settings or times, so the history of objects omits it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum VaultEvent {
    /// Another key seals from now on. All PIN tags change at once, because they are compared with each other.
    KeyRotated {
        /// The new key and its predecessor.
        rotation: Rotation,
        /// The new PIN tags of rules.
        rule_tags: Vec<(DispatchRuleId, PinTag)>,
        /// The new PIN tags of the required policy tests that enter a PIN, in their order.
        test_tags: Vec<PinTag>,
    },
    /// Secrets were encrypted with the key in use.
    SecretsResealed {
        /// The new sealed form of each.
        secrets: Vec<(SecretId, Sealed)>,
        /// Whether this completes the rotation.
        is_last: bool,
    },
}

/// All rotations of a cluster. Before the first, the log does not name the key.
#[derive(Clone, Default, Debug)]
pub struct Rotations {
    all: Arc<[Rotation]>,
    is_resealing: bool,
}

impl Rotations {
    /// The oldest first.
    #[must_use]
    pub fn all(&self) -> &[Rotation] {
        &self.all
    }

    /// The key in use; `None` before the first rotation.
    #[must_use]
    pub fn key(&self) -> Option<VaultKeyId> {
        self.all.last().map(|rotation| rotation.key)
    }

    /// Whether some secrets may still be sealed with an earlier key.
    #[must_use]
    pub fn is_resealing(&self) -> bool {
        self.is_resealing
    }

    /// Every key that has been in use, the oldest first; empty before the first rotation.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = VaultKeyId> {
        let first = self.all.first().map(|rotation| rotation.former);
        let later = self.all.iter().map(|rotation| rotation.key);
        first.into_iter().chain(later)
    }

    /// When a key was last replaced; `None` for the key in use, and for one that was never used.
    #[must_use]
    pub fn replaced_at(&self, key: VaultKeyId) -> Option<Timestamp> {
        let last = self
            .all
            .iter()
            .rfind(|one| one.former == key || one.key == key)?;
        (last.key != key).then_some(last.at)
    }

    /// The key that was in use at a time; `None` before the first rotation has been applied.
    #[must_use]
    pub fn key_at(&self, time: Timestamp) -> Option<VaultKeyId> {
        let later = self.all.iter().find(|rotation| rotation.at > time);
        later.map(|rotation| rotation.former).or(self.key())
    }

    /// A key and the earlier ones that it opens, the newest first.
    #[must_use]
    pub fn lineage(&self, key: VaultKeyId) -> Vec<VaultKeyId> {
        let mut lineage = vec![key];
        for rotation in self.all.iter().rev() {
            if lineage.last() == Some(&rotation.key) && rotation.sealed_former.is_some() {
                lineage.push(rotation.former);
            }
        }
        lineage
    }

    /// The events from which a snapshot restores this state.
    pub fn events(&self) -> impl Iterator<Item = VaultEvent> {
        let rotated = self.all.iter().map(|rotation| VaultEvent::KeyRotated {
            rotation: rotation.clone(),
            rule_tags: Vec::new(),
            test_tags: Vec::new(),
        });
        let is_complete = !self.all.is_empty() && !self.is_resealing;
        rotated.chain(is_complete.then(|| VaultEvent::SecretsResealed {
            secrets: Vec::new(),
            is_last: true,
        }))
    }

    /// Applies an event.
    pub fn fold(&mut self, event: &VaultEvent) {
        match event {
            VaultEvent::KeyRotated { rotation, .. } => {
                self.all = self.all.iter().chain([rotation]).cloned().collect();
                self.is_resealing = true;
            }
            VaultEvent::SecretsResealed { is_last, .. } => self.is_resealing &= !is_last,
        }
    }
}
