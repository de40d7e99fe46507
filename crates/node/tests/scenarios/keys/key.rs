//! An API key with its secret, and the requests that manage it.

use std::net::SocketAddr;

use jsonwebtoken::{EncodingKey, Header, encode};
use serde_json::{Value, json};
use tandem_test_kit::until;

use crate::support::{post, send_request, twirp_write};

pub(super) const ADMIN: &str = "/twirp/tandem.admin.v1.Admin";

pub(crate) struct Key {
    pub(super) id: String,
    pub(super) secret: String,
}

/// A request with the configured key, which must succeed.
pub(super) fn admin(http: SocketAddr, method: &str, body: &Value) -> Value {
    twirp_write(http, &format!("{ADMIN}/{method}"), body)
}

/// The entry of a key in the list.
pub(super) fn listed(http: SocketAddr, id: &str) -> Value {
    let list = admin(http, "ListKeys", &json!({"include_revoked": true}));
    let mut keys = list["items"].as_array().expect("a list").iter();
    keys.find(|key| key["id"] == id).expect("listed").clone()
}

impl Key {
    pub(super) fn configured() -> Self {
        Self {
            id: "devkey".to_owned(),
            secret: "secret".to_owned(),
        }
    }

    /// Without an idempotency key, because a repeat with one gets no secret.
    pub(super) fn create(http: SocketAddr, request: &Value) -> Self {
        until("the cluster records a key", || {
            let (status, answer) = post(http, &format!("{ADMIN}/CreateKey"), request).ok()?;
            (status == 200).then(|| Self::of(&answer))
        })
    }

    pub(crate) fn of(created: &Value) -> Self {
        let text = |value: &Value| value.as_str().expect("a created key").to_owned();
        Self {
            id: text(&created["key"]["id"]),
            secret: text(&created["secret"]),
        }
    }

    pub(super) fn update(&self, http: SocketAddr, mut change: Value) -> Value {
        change["id"] = json!(self.id);
        admin(http, "UpdateKey", &change)
    }

    pub(super) fn revoke(&self, http: SocketAddr) {
        admin(http, "RevokeKey", &json!({"id": self.id}));
    }

    pub(super) fn sign(&self, mut claims: Value) -> String {
        claims["iss"] = json!(self.id);
        claims["exp"] = json!(4_000_000_000_u64);
        let secret = EncodingKey::from_secret(self.secret.as_bytes()).expect("a secret");
        encode(&Header::default(), &claims, &secret).expect("a token")
    }

    /// Always the same token, so that nodes have it in their cache.
    pub(super) fn bearer(&self) -> String {
        format!(
            "Bearer {}",
            self.sign(json!({"sip": {"admin": true, "call": true}}))
        )
    }

    pub(crate) fn ask(&self, http: SocketAddr, method: &str, body: &Value) -> (u16, Value) {
        let path = format!("{ADMIN}/{method}");
        send_request(http, "POST", &path, &self.bearer(), &body.to_string()).expect("an answer")
    }

    /// The status of a request that every role may make.
    pub(super) fn read(&self, http: SocketAddr) -> u16 {
        self.ask(http, "ListCountryRoutes", &json!({})).0
    }
}
