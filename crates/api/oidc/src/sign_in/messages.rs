//! The messages that a node and its clients exchange during a sign-in. The types have no `Debug`, because they hold secrets.

use serde::{Deserialize, Serialize};

use crate::person::Person;

/// The beginning of a sign-in with a browser.
#[derive(Serialize)]
pub struct Authorization {
    /// The provider's page, to which the browser is sent.
    pub url: String,
    /// The redirection must bring this value back. The client compares it (RFC 6749 §10.12).
    pub state: String,
    /// The client keeps this, and returns it with the code.
    pub attempt: Attempt,
}

/// The secrets that bind a code to the client that began the sign-in.
#[derive(Serialize, Deserialize)]
pub struct Attempt {
    pub(super) redirect_uri: String,
    /// RFC 7636 §4.1.
    pub(super) code_verifier: String,
    pub(super) nonce: String,
}

/// The beginning of a sign-in on another device (RFC 8628 §3.2).
#[derive(Serialize)]
pub struct DeviceAuthorization {
    pub device_code: String,
    pub user_code: String,
    /// The page at which the person enters or confirms `user_code`.
    pub url: String,
    /// The lifetime of the codes, in seconds.
    pub expires_in: u64,
    /// The time between polls, in seconds.
    pub interval: u64,
}

/// The state of a sign-in on another device (RFC 8628 §3.5).
pub enum DevicePoll {
    Pending,
    /// Pending, and the interval must grow by 5 s.
    SlowDown,
    SignedIn(Session),
}

/// The result of a sign-in or its renewal. Only the client keeps it.
pub struct Session {
    pub person: Person,
    /// The ID token, which is the bearer token of requests.
    pub token: String,
    /// `None` if the provider issues none. Then the session ends with the token.
    pub refresh_token: Option<String>,
    /// The rest of the token's lifetime in seconds, so that a client needs no correct clock.
    pub expires_in: u64,
}
