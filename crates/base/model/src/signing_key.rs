use std::fmt;
use std::sync::Arc;

/// An API key with its secret, which signs requests to the servers of applications. `Debug` omits the secret.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct SigningKey {
    name: Arc<str>,
    secret: Arc<str>,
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

impl fmt::Debug for SigningKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "SigningKey({})", self.name)
    }
}
