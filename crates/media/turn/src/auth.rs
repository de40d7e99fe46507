//! Long-term credentials (RFC 8489 §9.2) without stored state: passwords and nonces are signatures.

use std::fmt;
use std::net::SocketAddr;
use std::time::Duration;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use ring::hmac;
use rtc_stun::attributes::{ATTR_MESSAGE_INTEGRITY, ATTR_NONCE, ATTR_REALM, ATTR_USERNAME};

use crate::stun::{Failure, Incoming, IntegrityKey};

pub(crate) const REALM: &str = "tandem";
/// The time in which credentials can create allocations. Clients allocate again whenever their network changes.
pub(crate) const CREDENTIALS_LIFETIME: Duration = Duration::from_hours(24);
/// The maximum that RFC 8656 §5 recommends.
pub(crate) const NONCE_LIFETIME: Duration = Duration::from_hours(1);
/// Signatures are truncated to keep challenges short, because their destination can be forged.
const SIGNATURE_OCTETS: usize = 16;

/// The credentials of one participant, for `RTCIceServer`.
#[derive(Clone, PartialEq, Eq)]
pub struct Credentials {
    /// The time of expiry and the name of the participant's lease.
    pub username: String,
    /// Omitted by `Debug`.
    pub password: String,
}

/// Issues and verifies credentials and nonces. All times count from the start of the server.
pub(crate) struct Authenticator {
    key: hmac::Key,
}

/// The authenticated sender of a request.
pub(crate) struct User<'a> {
    pub(crate) username: &'a str,
    pub(crate) participant: &'a str,
    pub(crate) expires_at: Duration,
    pub(crate) key: IntegrityKey,
}

impl Authenticator {
    pub(crate) fn new(secret: &[u8; 32]) -> Self {
        Self {
            key: hmac::Key::new(hmac::HMAC_SHA256, secret),
        }
    }

    pub(crate) fn credentials(&self, participant: &str, now: Duration) -> Credentials {
        let username = format!("{}:{participant}", (now + CREDENTIALS_LIFETIME).as_secs());
        let password = self.password(&username);
        Credentials { username, password }
    }

    /// A nonce is valid only from `client`, so a request that has one proves its source address.
    pub(crate) fn nonce(&self, client: SocketAddr, now: Duration) -> String {
        self.nonce_until(client, now + NONCE_LIFETIME)
    }

    /// Verifies a request as in RFC 8489 §9.2.4. Expired credentials pass, because they still maintain allocations.
    pub(crate) fn authenticate<'a>(
        &self,
        request: &'a Incoming,
        client: SocketAddr,
        now: Duration,
    ) -> Result<User<'a>, Failure> {
        if request.value(ATTR_MESSAGE_INTEGRITY).is_none() {
            return Err(Failure::NoCredentials);
        }
        let username = request.text(ATTR_USERNAME)?;
        let realm = request.text(ATTR_REALM)?;
        let nonce = request.text(ATTR_NONCE)?;
        let (expires_at, participant) = split_expiry(username).ok_or(Failure::BadCredentials)?;
        let key = IntegrityKey::new(username, REALM, &self.password(username));
        if realm != REALM || !request.is_signed_with(&key) {
            return Err(Failure::BadCredentials);
        }
        if !self.is_valid_nonce(nonce, client, now) {
            return Err(Failure::StaleNonce);
        }
        Ok(User {
            username,
            participant,
            expires_at,
            key,
        })
    }

    fn is_valid_nonce(&self, nonce: &str, client: SocketAddr, now: Duration) -> bool {
        split_expiry(nonce).is_some_and(|(expires_at, _)| {
            let expected = self.nonce_until(client, expires_at);
            now < expires_at && rtc_crypto::constant_time_eq(nonce.as_bytes(), expected.as_bytes())
        })
    }

    fn nonce_until(&self, client: SocketAddr, expires_at: Duration) -> String {
        let seconds = expires_at.as_secs();
        let signature = self.sign(&format!("nonce {seconds} {client}"));
        format!("{seconds}:{signature}")
    }

    fn password(&self, username: &str) -> String {
        self.sign(&format!("password {username}"))
    }

    fn sign(&self, text: &str) -> String {
        let tag = hmac::sign(&self.key, text.as_bytes());
        BASE64_URL_SAFE_NO_PAD.encode(&tag.as_ref()[..SIGNATURE_OCTETS])
    }
}

/// Splits `seconds:rest`, the form of usernames and nonces.
fn split_expiry(text: &str) -> Option<(Duration, &str)> {
    let (seconds, rest) = text.split_once(':')?;
    Some((Duration::from_secs(seconds.parse().ok()?), rest))
}

impl fmt::Debug for Credentials {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Credentials")
            .field("username", &self.username)
            .finish_non_exhaustive()
    }
}
