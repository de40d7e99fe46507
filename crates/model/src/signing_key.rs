use std::collections::BTreeMap;
use std::fmt;

/// An API key with its secret, which signs requests to the servers of applications. `Debug` omits the secret.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct SigningKey {
    name: Box<str>,
    secret: Box<str>,
}

/// The API keys of a node.
#[derive(Clone, Default, Debug)]
pub struct SigningKeys {
    by_name: BTreeMap<Box<str>, SigningKey>,
    default: SigningKey,
}

impl SigningKey {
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
    /// Takes pairs of name and secret. Without `default`, the first key in the order of names signs by default.
    #[must_use]
    pub fn new(secrets: impl IntoIterator<Item = (String, String)>, default: Option<&str>) -> Self {
        let mut by_name = BTreeMap::new();
        for (name, secret) in secrets {
            let key = SigningKey {
                name: name.into(),
                secret: secret.into(),
            };
            by_name.insert(key.name.clone(), key);
        }
        let named = default.and_then(|name| by_name.get(name));
        let default = named.or(by_name.values().next()).cloned();
        Self {
            by_name,
            default: default.unwrap_or_default(),
        }
    }

    /// The key with this name, or else the default key. A node without keys signs with an empty secret.
    #[must_use]
    pub fn choose(&self, name: Option<&str>) -> &SigningKey {
        name.and_then(|name| self.by_name.get(name))
            .unwrap_or(&self.default)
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

    #[test]
    fn named_key_comes_before_the_default() {
        assert_eq!(keys(Some("b")).choose(Some("c")).secret(), "secret-c");
        assert_eq!(keys(Some("b")).choose(Some("gone")).name(), "b");
        assert_eq!(keys(None).choose(None).name(), "a");
    }
}
