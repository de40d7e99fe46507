//! Ends a person's session at its greatest age, although nodes keep no sessions.
//!
//! The client gets the provider's refresh token only encrypted, together with the time of the sign-in. So it can neither
//! change that time, nor ask the provider itself.

use std::time::Duration;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use tandem_api_base::error::{ApiError, Code};
use tandem_control_plane::Vault;
use tandem_model::{Sealed, Timestamp};

/// Seals and checks refresh tokens at one moment.
pub(super) struct SessionAge<'a> {
    vault: &'a Vault,
    max: Duration,
    now: Timestamp,
}

/// The content of the refresh token that a client has.
pub(super) struct RefreshToken {
    pub(super) signed_in_at: Timestamp,
    pub(super) of_provider: String,
}

impl<'a> SessionAge<'a> {
    pub(super) fn new(vault: &'a Vault, max: Duration, now: Timestamp) -> Self {
        Self { vault, max, now }
    }

    pub(super) fn seal(&self, token: &RefreshToken) -> String {
        let text = format!("{} {}", token.signed_in_at.unix_nanos, token.of_provider);
        BASE64_URL_SAFE_NO_PAD.encode(self.vault.seal_session(&text).0)
    }

    /// Opens a token of any age. Fails with `permission_denied`.
    pub(super) fn open(&self, text: &str) -> Result<RefreshToken, ApiError> {
        let open = || {
            let sealed = Sealed::new(BASE64_URL_SAFE_NO_PAD.decode(text).ok()?);
            let text = self.vault.open_session(&sealed).ok()?;
            let (time, token) = text.split_once(' ')?;
            Some(RefreshToken {
                signed_in_at: Timestamp {
                    unix_nanos: time.parse().ok()?,
                },
                of_provider: token.to_owned(),
            })
        };
        let text = "refresh_token is not one of this cluster: sign in again";
        open().ok_or_else(|| ApiError::new(Code::PermissionDenied, text))
    }

    /// Like [`Self::open`], but also fails for a session that is too old.
    pub(super) fn open_current(&self, text: &str) -> Result<RefreshToken, ApiError> {
        let token = self.open(text)?;
        if token.signed_in_at <= self.now.saturating_sub(self.max) {
            let text = format!(
                "the session is older than oidc.max_session_age ({} s): sign in again",
                self.max.as_secs()
            );
            return Err(ApiError::new(Code::PermissionDenied, text));
        }
        Ok(token)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn session_ends_at_its_greatest_age() {
        let vault = Vault::from_key([1; 32]);
        let at = |unix_nanos| {
            SessionAge::new(&vault, Duration::from_nanos(10), Timestamp { unix_nanos })
        };
        let token = at(100).seal(&RefreshToken {
            signed_in_at: Timestamp { unix_nanos: 100 },
            of_provider: "a b".to_owned(),
        });
        assert_eq!(at(109).open_current(&token).unwrap().of_provider, "a b");
        assert!(at(110).open_current(&token).is_err());
        assert!(at(110).open(&token).is_ok(), "it can still be revoked");
        assert!(at(100).open("a b").is_err());
    }
}
