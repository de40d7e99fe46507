//! VideoSDK's API: routing rules, which LiveKit's clients see as well.

mod cluster;
mod gateways;
mod rulings;
mod shared;
pub(crate) mod webhooks;

use http::{Method, StatusCode};
use jsonwebtoken::{EncodingKey, Header, encode};
use serde_json::{Value, json};

use crate::support::{Reply, Servers};

/// The `Authorization` value of VideoSDK's SDKs: a token without a prefix.
pub(crate) fn manager() -> String {
    let claims = json!({
        "apikey": "vskey",
        "permissions": ["allow_join", "allow_mod"],
        "version": 2,
        "roles": ["crawler"],
        "iat": 1,
        "exp": 4_000_000_000_u64,
    });
    let key = EncodingKey::from_secret(b"vssecret").expect("a secret");
    encode(&Header::default(), &claims, &key).expect("a token")
}

impl Servers {
    /// Sends a request to VideoSDK's API.
    pub(crate) async fn v2(&self, method: Method, path: &str, body: &Value) -> Reply {
        self.v2_with(method, path, &[], body).await
    }

    /// [`Self::v2`] with additional headers.
    pub(crate) async fn v2_with(
        &self,
        method: Method,
        path: &str,
        more: &[(&str, &str)],
        body: &Value,
    ) -> Reply {
        let token = manager();
        let mut headers = vec![
            ("authorization", token.as_str()),
            ("content-type", "application/json"),
        ];
        headers.extend(more);
        let body = if body.is_null() {
            String::new()
        } else {
            body.to_string()
        };
        self.send(method, &format!("/v2/{path}"), &headers, body)
            .await
    }

    /// Creates an inbound trunk with these numbers, through LiveKit's API.
    pub(crate) async fn numbers_in(&self, numbers: &[&str]) -> Value {
        let trunk = json!({"trunk": {"name": "in", "numbers": numbers}});
        self.sip("CreateSIPInboundTrunk", &trunk).await
    }

    /// Creates an outbound trunk with these numbers, through LiveKit's API.
    pub(crate) async fn numbers_out(&self, numbers: &[&str]) -> Value {
        let trunk =
            json!({"trunk": {"name": "out", "address": "sip.example.test", "numbers": numbers}});
        self.sip("CreateSIPOutboundTrunk", &trunk).await
    }

    /// Creates a routing rule.
    pub(crate) async fn rule(&self, body: &Value) -> Value {
        let reply = self.v2(Method::POST, "sip/routing-rule", body).await;
        assert_eq!(reply.status, StatusCode::CREATED, "{}", reply.text());
        reply.json()
    }

    /// Changes a routing rule, which must succeed.
    pub(crate) async fn patched(&self, rule: &Value, body: &Value) -> Value {
        let reply = self.v2(Method::PATCH, &path(rule), body).await;
        assert_eq!(reply.status, StatusCode::OK, "{}", reply.text());
        reply.json()
    }

    /// Changes a routing rule, which must fail; returns status and message.
    pub(crate) async fn patch_error(&self, rule: &Value, body: &Value) -> (u16, String) {
        let reply = self.v2(Method::PATCH, &path(rule), body).await;
        failure(&reply)
    }
}

/// The path of a rule.
pub(crate) fn path(rule: &Value) -> String {
    format!("sip/routing-rule/{}", rule["id"].as_str().expect("an id"))
}

/// Status and message of an error; checks the fields that all errors have.
pub(crate) fn failure(reply: &Reply) -> (u16, String) {
    let body = reply.json();
    let status = reply.status.as_u16();
    assert_eq!(body["statusCode"], status);
    assert_eq!(body["requestId"], reply.header("x-request-id"));
    assert!(body["code"].is_string(), "{body}");
    (
        status,
        body["message"].as_str().expect("a message").to_owned(),
    )
}
