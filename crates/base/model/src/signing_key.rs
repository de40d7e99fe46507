//! Chooses the API key with which a node signs its requests. Keys come from the node's configuration, and from *the
//! log*: the cluster's replicated settings, where clients create and revoke them.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// An API key with its secret, which signs requests to the servers of applications. `Debug` omits the secret.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct SigningKey {
    name: Arc<str>,
    secret: Arc<str>,
}

/// The active API keys of the log, which change while a node runs.
pub trait SigningKeyStore: fmt::Debug + Send + Sync {
    /// Whether the log has this key as expired or revoked.
    fn has_ended(&self, name: &str) -> bool;

    /// The key with this name.
    fn named(&self, name: &str) -> Option<SigningKey>;

    /// The newest key that is marked to sign.
    fn marked(&self) -> Option<SigningKey>;

    /// The oldest key; that of a viewer only if there is no other.
    fn oldest(&self) -> Option<SigningKey>;
}

/// The API keys that a node can sign with.
#[derive(Clone, Default, Debug)]
pub struct SigningKeys {
    configured: BTreeMap<String, SigningKey>,
    /// The name of the default key, if the configuration has chosen one.
    preferred: Option<String>,
    stored: Option<Arc<dyn SigningKeyStore>>,
}

impl SigningKey {
    /// Pairs a name with its secret.
    #[must_use]
    pub fn new(name: &str, secret: &str) -> Self {
        Self {
            name: name.into(),
            secret: secret.into(),
        }
    }

    /// The name, which is the `AccountSid` in Twilio's messages.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The secret.
    #[must_use]
    pub fn secret(&self) -> &str {
        &self.secret
    }
}

impl SigningKeys {
    /// Takes the configured pairs of name and secret. `preferred` may also name a key of the log.
    #[must_use]
    pub fn new(
        secrets: impl IntoIterator<Item = (String, String)>,
        preferred: Option<&str>,
    ) -> Self {
        let mut configured = BTreeMap::new();
        for (name, secret) in secrets {
            let key = SigningKey::new(&name, &secret);
            configured.insert(name, key);
        }
        Self {
            configured,
            preferred: preferred.map(str::to_owned),
            stored: None,
        }
    }

    /// Adds the keys of the log.
    #[must_use]
    pub fn with_store(self, store: impl SigningKeyStore + 'static) -> Self {
        Self {
            stored: Some(Arc::new(store)),
            ..self
        }
    }

    /// The key with this name, or else the default key. Without any key, name and secret are empty.
    #[must_use]
    pub fn choose(&self, name: Option<&str>) -> SigningKey {
        name.and_then(|name| self.named(name))
            .or_else(|| self.default_key())
            .unwrap_or_default()
    }

    /// The first of these that is active: the preferred key, the marked key of the log, the first configured key by name,
    /// and the oldest key of the log.
    #[must_use]
    pub fn default_key(&self) -> Option<SigningKey> {
        self.preferred
            .as_deref()
            .and_then(|name| self.named(name))
            .or_else(|| self.stored.as_ref()?.marked())
            .or_else(|| self.configured.keys().find_map(|name| self.named(name)))
            .or_else(|| self.stored.as_ref()?.oldest())
    }

    /// Whether this is a key of the log that is expired or revoked.
    #[must_use]
    pub fn has_ended(&self, name: &str) -> bool {
        let stored = self.stored.as_ref();
        stored.is_some_and(|stored| stored.has_ended(name))
    }

    fn named(&self, name: &str) -> Option<SigningKey> {
        // A copy of the key in the configuration must not outlive a revocation.
        if self.has_ended(name) {
            return None;
        }
        self.stored
            .as_ref()
            .and_then(|stored| stored.named(name))
            .or_else(|| self.configured.get(name).cloned())
    }
}

impl fmt::Debug for SigningKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "SigningKey({})", self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(default: Option<&str>) -> SigningKeys {
        let secrets = ["b", "a", "c"].map(|name| (name.to_owned(), format!("secret-{name}")));
        SigningKeys::new(secrets, default)
    }

    /// Has the keys `old` and `revoked`, and the marked key if there is one.
    #[derive(Debug)]
    struct Store(Option<&'static str>);

    impl SigningKeyStore for Store {
        fn has_ended(&self, name: &str) -> bool {
            name == "revoked"
        }

        fn named(&self, name: &str) -> Option<SigningKey> {
            self.oldest().filter(|key| key.name() == name)
        }

        fn marked(&self) -> Option<SigningKey> {
            Some(SigningKey::new(self.0?, ""))
        }

        fn oldest(&self) -> Option<SigningKey> {
            Some(SigningKey::new("old", ""))
        }
    }

    #[test]
    fn named_key_comes_before_the_default() {
        assert_eq!(keys(Some("b")).choose(Some("c")).secret(), "secret-c");
        assert_eq!(keys(Some("b")).choose(Some("gone")).name(), "b");
        assert_eq!(keys(None).choose(None).name(), "a");
    }

    #[test]
    fn configured_copy_of_a_revoked_key_does_not_sign() {
        let copy = [("revoked".to_owned(), "leaked".to_owned())];
        let keys = SigningKeys::new(copy, Some("revoked")).with_store(Store(None));
        assert_eq!(keys.choose(Some("revoked")).name(), "old");
    }

    #[test]
    fn order_of_the_default_keys() {
        for (configured, marked, expected) in [
            (keys(Some("b")), Some("new"), "b"),
            (keys(Some("old")), Some("new"), "old"),
            (keys(Some("revoked")), Some("new"), "new"),
            (keys(None), None, "a"),
            (SigningKeys::default(), None, "old"),
        ] {
            let keys = configured.with_store(Store(marked));
            assert_eq!(keys.choose(None).name(), expected);
        }
    }
}
