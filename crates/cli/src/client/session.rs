//! The ID token of a context's person, which is renewed when that is due.

use jsonwebtoken::get_current_timestamp;
use serde::Deserialize;
use serde_json::json;

use super::contexts::{Contexts, Session};
use super::{Client, ClientError};

/// The pause after a failed renewal, in seconds, so that a silent provider does not delay every request.
const RETRY_INTERVAL_S: u64 = 60;
/// The time that a request may take to reach the node, in seconds. A token is renewed after three quarters of the rest.
const MARGIN_S: u64 = 5;

/// A node's answer to a sign-in or its renewal.
#[derive(Deserialize)]
pub(crate) struct Issued {
    pub(crate) name: String,
    pub(crate) role: String,
    token: String,
    refresh_token: Option<String>,
    /// In seconds.
    expires_in: u64,
}

impl Issued {
    /// The times are those of this machine's clock, which may then be wrong without harm.
    pub(crate) fn to_session(&self) -> Session {
        let now = get_current_timestamp();
        // A year is beyond any ID token, and keeps the times within TOML's integers.
        let lifetime = self.expires_in.min(365 * 86_400);
        Session {
            name: self.name.clone(),
            token: self.token.clone(),
            refresh_token: self.refresh_token.clone(),
            renew_at: now + lifetime.saturating_sub(MARGIN_S) * 3 / 4,
            expires_at: now + lifetime,
        }
    }
}

/// Returns a valid token of the person who has signed in to this context.
pub(super) fn token(context: &str) -> Result<String, ClientError> {
    let session = session_of(&Contexts::load()?, context)?;
    if get_current_timestamp() < session.renew_at {
        return Ok(session.token);
    }
    // A provider that rotates refresh tokens ends the session if two commands send the same one (RFC 9700 §4.14.2).
    let _lock = Contexts::lock()?;
    let mut contexts = Contexts::load()?;
    let mut session = session_of(&contexts, context)?;
    // Another command may have been faster.
    if get_current_timestamp() < session.renew_at {
        return Ok(session.token);
    }
    match renew(&contexts.get(context)?.url, &session) {
        Ok(renewed) => session = renewed,
        Err(_) if get_current_timestamp() < session.expires_at => {
            let retry_at = get_current_timestamp() + RETRY_INTERVAL_S;
            session.renew_at = retry_at.min(session.expires_at);
        }
        Err(error) => return Err(error),
    }
    let token = session.token.clone();
    contexts.set_session(context, Some(session));
    contexts.save()?;
    Ok(token)
}

fn session_of(contexts: &Contexts, context: &str) -> Result<Session, ClientError> {
    let session = contexts.get(context)?.session.clone();
    session.ok_or_else(|| ClientError::SignedOut("another command has signed out".to_owned()))
}

fn renew(url: &str, session: &Session) -> Result<Session, ClientError> {
    let ended = |cause: &str| {
        let name = &session.name;
        ClientError::SignedOut(format!("the session of {name} has expired: {cause}"))
    };
    let refresh_token = session
        .refresh_token
        .as_ref()
        .ok_or_else(|| ended("it has no refresh token"))?;
    let request = json!({ "refresh_token": refresh_token });
    match Client::anonymous(url)?.sign_in_step::<Issued>("refresh", &request) {
        Ok(issued) => Ok(issued.to_session()),
        Err(ClientError::Refused { code, message, .. })
            if matches!(&*code, "permission_denied" | "failed_precondition") =>
        {
            Err(ended(&message))
        }
        Err(error) => Err(error),
    }
}
