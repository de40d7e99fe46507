//! Chooses the API key of a signature. Keys come from the node's configuration, and from *the log*: the cluster's
//! replicated settings, where clients create and revoke them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use http::Request;
use tandem_model::{PERSON_PREFIX, PoolOwner, ProjectId, Role, SigningKey};

use crate::{Unsigned, UnsignedRequest};

/// The API keys of the log, which change while a node runs.
pub trait SigningKeyStore: Send + Sync {
    /// Whether the log has this key as expired, as revoked, or with a lower role.
    fn has_ended(&self, name: &str, least: Role) -> bool;
    /// The key with this name, if this node can open its secret.
    fn named(&self, name: &str) -> Option<SigningKey>;
    /// Whether the key is active, and this node or the voters have its secret.
    fn can_sign(&self, name: &str) -> bool;
    /// The newest such key that is marked to sign.
    fn marked(&self, project: ProjectId) -> Option<String>;
    /// The oldest such key; that of a viewer only if there is no other.
    fn oldest(&self, project: ProjectId) -> Option<String>;
    /// `None` if no voter has the key, or none answers in time.
    fn sign_at_voter<'a>(
        &'a self,
        name: &'a str,
        unsigned: &'a Unsigned,
    ) -> BoxFuture<'a, Option<String>>;
}

/// The API keys that a node can sign with. Cloning it is cheap.
#[derive(Clone, Default)]
pub struct SigningKeys {
    configured: Arc<BTreeMap<String, String>>,
    /// The names of configured keys whose secrets only the voters have.
    voter_keys: Arc<BTreeSet<String>>,
    /// The name of the default key, if the configuration has chosen one.
    preferred: Option<Arc<str>>,
    stored: Option<Arc<dyn SigningKeyStore>>,
}

/// Signs with one API key, for as long as that is valid. No other key takes its place.
#[derive(Clone)]
pub struct Signer {
    keys: SigningKeys,
    project: ProjectId,
    name: String,
    requester: Option<Box<str>>,
}

/// Why a request is not signed, and so not sent.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum SignError {
    /// The key with this name may no longer act.
    #[error("the API key {0} is revoked, has expired, or has lost its role")]
    Ended(String),
    /// The key with this name is only at other nodes.
    #[error(
        "this node lacks the secret of the API key {0}, and no voter has signed: use a key with the role application"
    )]
    NoSecret(String),
    /// The node has no default key.
    #[error("this node has no API key to sign with: run `tandem key create --sign`")]
    NoKey,
}

impl SigningKeys {
    /// Takes the configured pairs of name and secret. `preferred` may also name a key of the log.
    #[must_use]
    pub fn new(
        secrets: impl IntoIterator<Item = (String, String)>,
        preferred: Option<&str>,
    ) -> Self {
        Self {
            configured: Arc::new(secrets.into_iter().collect()),
            voter_keys: Arc::default(),
            preferred: preferred.map(Arc::from),
            stored: None,
        }
    }

    /// Adds the names of keys in the voters' configuration. They count as configured, and a voter signs for them.
    #[must_use]
    pub fn with_voter_keys(self, names: BTreeSet<String>) -> Self {
        Self {
            voter_keys: Arc::new(names),
            ..self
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

    /// The signer for the work of an API key. Rules, which pass `None` or an empty name, and people have no key of their own,
    /// and get the default one.
    #[must_use]
    pub fn signer(&self, project: ProjectId, requester: Option<&str>) -> Signer {
        let requester = requester.filter(|name| !name.is_empty());
        let own_key = requester
            .filter(|name| !name.starts_with(PERSON_PREFIX))
            .map(str::to_owned);
        Signer {
            keys: self.clone(),
            project,
            name: own_key
                .or_else(|| self.default_key(project))
                .unwrap_or_default(),
            requester: requester.map(Box::from),
        }
    }

    /// The first of these that is active: the preferred key, the marked key of the log, the first configured key by name,
    /// and the oldest key of the log.
    #[must_use]
    pub fn default_key(&self, project: ProjectId) -> Option<String> {
        // The keys of the configuration are the operator's.
        if !project.is_default() {
            let stored = self.stored.as_ref()?;
            return stored.marked(project).or_else(|| stored.oldest(project));
        }
        self.preferred
            .as_deref()
            .filter(|name| self.can_sign(name))
            .map(str::to_owned)
            .or_else(|| self.stored.as_ref()?.marked(project))
            .or_else(|| {
                self.configured
                    .keys()
                    .chain(self.voter_keys.iter())
                    .filter(|name| self.can_sign(name))
                    .min()
                    .cloned()
            })
            .or_else(|| self.stored.as_ref()?.oldest(project))
    }

    /// Whether this is a key of the log that may no longer use calls and rooms.
    #[must_use]
    pub fn has_ended(&self, name: &str) -> bool {
        self.lacks_role(name, Role::Application)
    }

    fn lacks_role(&self, name: &str, least: Role) -> bool {
        self.stored
            .as_ref()
            .is_some_and(|stored| stored.has_ended(name, least))
    }

    fn can_sign(&self, name: &str) -> bool {
        let is_configured = self.configured.contains_key(name) || self.voter_keys.contains(name);
        // A copy of the key in the configuration must not outlive a revocation.
        (is_configured && !self.lacks_role(name, Role::Viewer))
            || self
                .stored
                .as_ref()
                .is_some_and(|stored| stored.can_sign(name))
    }

    async fn sign(&self, name: &str, unsigned: &Unsigned) -> Option<String> {
        let stored = self.stored.as_ref().and_then(|stored| stored.named(name));
        let configured = self.configured.get(name).map(String::as_str);
        match stored.as_ref().map(SigningKey::secret).or(configured) {
            Some(secret) => unsigned.sign(secret),
            None => self.stored.as_ref()?.sign_at_voter(name, unsigned).await,
        }
    }
}

impl Signer {
    /// The API key, which is the `AccountSid` in Twilio's messages. Empty if the node has none.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The owner of its requests in a shared pool: their project, or else their requester, or else `server`.
    #[must_use]
    pub fn pool_owner(&self, server: &str) -> PoolOwner {
        self.project.pool_owner(self.requester().unwrap_or(server))
    }

    /// The API key or person that has asked for the work; `None` for that of a rule.
    #[must_use]
    pub fn requester(&self) -> Option<&str> {
        self.requester.as_deref()
    }

    /// Waits only if a voter has to sign.
    ///
    /// # Errors
    /// [`SignError`].
    pub async fn sign(&self, unsigned: &Unsigned) -> Result<String, SignError> {
        let name = &self.name;
        if name.is_empty() {
            // Many bots verify nothing, so a node without any key still reaches them.
            return unsigned.sign("").ok_or(SignError::NoKey);
        }
        if self.keys.lacks_role(name, Role::Viewer)
            || self.requester().is_some_and(|key| self.keys.has_ended(key))
        {
            return Err(SignError::Ended(name.clone()));
        }
        self.keys
            .sign(name, unsigned)
            .await
            .ok_or_else(|| SignError::NoSecret(name.clone()))
    }

    /// Adds the header field with the signature.
    ///
    /// # Errors
    /// [`SignError`].
    pub async fn sign_request(
        &self,
        unsigned: UnsignedRequest,
    ) -> Result<Request<Bytes>, SignError> {
        let (field, content) = unsigned.signature(&self.name);
        let value = self
            .sign(&content)
            .await?
            .try_into()
            .map_err(|_| SignError::NoSecret(self.name.clone()))?;
        let mut request = unsigned.request;
        request.headers_mut().insert(field, value);
        Ok(request)
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    struct Store {
        marked: Option<&'static str>,
    }

    impl SigningKeyStore for Store {
        fn has_ended(&self, name: &str, least: Role) -> bool {
            name == "revoked" || (name == "viewer" && least > Role::Viewer)
        }

        fn named(&self, name: &str) -> Option<SigningKey> {
            self.can_sign(name).then(|| SigningKey::new(name, "stored"))
        }

        fn can_sign(&self, name: &str) -> bool {
            matches!(name, "old" | "viewer")
        }

        fn marked(&self, _: ProjectId) -> Option<String> {
            self.marked.map(str::to_owned)
        }

        fn oldest(&self, _: ProjectId) -> Option<String> {
            Some("old".to_owned())
        }

        fn sign_at_voter<'a>(
            &'a self,
            name: &'a str,
            _: &'a Unsigned,
        ) -> BoxFuture<'a, Option<String>> {
            Box::pin(async move { (name == "admin").then(|| "of a voter".to_owned()) })
        }
    }

    fn keys(
        configured: &[&str],
        preferred: Option<&str>,
        marked: Option<&'static str>,
    ) -> SigningKeys {
        let secrets = configured
            .iter()
            .map(|name| ((*name).to_owned(), "secret".to_owned()));
        SigningKeys::new(secrets, preferred).with_store(Store { marked })
    }

    #[test]
    fn order_of_default_keys() {
        for (keys, expected) in [
            (keys(&["a", "b"], Some("b"), Some("viewer")), "b"),
            (keys(&["a", "b"], None, Some("viewer")), "viewer"),
            (keys(&["a", "b"], None, None), "a"),
            (keys(&["revoked"], Some("revoked"), None), "old"),
        ] {
            assert_eq!(keys.signer(ProjectId::DEFAULT, None).name(), expected);
            assert_eq!(
                keys.signer(ProjectId::DEFAULT, Some("oidc:ann")).name(),
                expected
            );
        }
    }

    #[test]
    fn no_key_signs_for_another() {
        let keys = keys(&["a", "revoked"], None, Some("viewer"));
        let text = Unsigned::Form(String::new());
        let sign = |requester| {
            keys.signer(ProjectId::DEFAULT, requester)
                .sign(&text)
                .now_or_never()
                .unwrap()
        };
        assert_eq!(sign(None).ok(), text.sign("stored"));
        assert_eq!(sign(Some("a")).ok(), text.sign("secret"));
        assert_eq!(sign(Some("admin")).unwrap(), "of a voter");
        assert!(matches!(sign(Some("revoked")), Err(SignError::Ended(_))));
        assert!(matches!(sign(Some("viewer")), Err(SignError::Ended(_))));
        assert!(matches!(sign(Some("gone")), Err(SignError::NoSecret(_))));
    }

    #[test]
    fn key_of_the_voters_counts_as_configured() {
        let keys = SigningKeys::new([("local".to_owned(), "secret".to_owned())], None)
            .with_voter_keys(["admin".to_owned()].into())
            .with_store(Store { marked: None });
        assert_eq!(
            keys.default_key(ProjectId::DEFAULT).as_deref(),
            Some("admin")
        );
    }
}
