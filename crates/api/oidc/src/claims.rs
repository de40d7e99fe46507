//! The claims of an ID token as untyped JSON, because the operator chooses which claims hold a person's name and
//! groups.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Map, Value};

use crate::settings::is_web_url;

/// The longest token, in bytes. Entra ID's 200 groups take 11 KiB.
const MAX_TOKEN_LEN: usize = 32 << 10;

/// Whether a token claims to come from a provider. The issuer of other tokens is an API key, which is no URL.
#[must_use]
pub fn is_id_token(token: &str) -> bool {
    Claims::of(token).is_some_and(|claims| claims.text("iss").is_some_and(is_web_url))
}

/// The payload of a token. It proves nothing until the signature is verified.
pub(crate) struct Claims(Map<String, Value>);

impl Claims {
    pub(crate) fn of(token: &str) -> Option<Self> {
        if token.len() > MAX_TOKEN_LEN {
            return None;
        }
        let payload = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
        serde_json::from_slice(&payload).ok().map(Self)
    }

    /// The claim with this name, or else at this path with dots, as in Keycloak's `realm_access.roles`.
    pub(crate) fn get(&self, name: &str) -> Option<&Value> {
        // The whole name comes first, because some providers name claims by URLs, which have dots.
        self.0.get(name).or_else(|| {
            let mut path = name.split('.');
            let first = self.0.get(path.next()?)?;
            path.try_fold(first, |value, field| value.get(field))
        })
    }

    /// A claim that is a string and not empty.
    pub(crate) fn text(&self, name: &str) -> Option<&str> {
        self.get(name)?.as_str().filter(|text| !text.is_empty())
    }

    /// Some providers write booleans as strings.
    pub(crate) fn is_true(&self, name: &str) -> bool {
        self.get(name)
            .is_some_and(|value| *value == true || *value == "true")
    }

    /// The names of all claims, separated by commas.
    pub(crate) fn names(&self) -> String {
        let names: Vec<_> = self.0.keys().map(String::as_str).collect();
        names.join(", ")
    }
}
