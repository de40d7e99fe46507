//! Roles at the interfaces besides Twirp, whose matrix is in `grants.rs`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use http::Method;
use jsonwebtoken::{EncodingKey, Header, encode};
use serde_json::{Value, json};
use tandem_model::Role;
use tandem_wire::admin::admin_client::AdminClient;
use tandem_wire::admin::{ListCallsRequest, RollbackRequest};
use tonic::{Code, Request};

use crate::grpc::channel;
use crate::support::{Reply, Servers};

/// An API key in the log.
pub(crate) struct Key {
    id: String,
    secret: String,
}

impl Key {
    pub(crate) async fn create(servers: &Servers, role: Role) -> Self {
        Self::create_with(servers, &json!({"role": role.name()})).await
    }

    pub(crate) async fn for_all_projects(servers: &Servers, role: Role) -> Self {
        Self::create_with(servers, &json!({"role": role.name(), "all_projects": true})).await
    }

    async fn create_with(servers: &Servers, request: &Value) -> Self {
        let request = request.to_string();
        let created = servers.post("tandem.admin.v1.Admin/CreateKey", request);
        let created = created.await.json();
        let text = |value: &Value| {
            value
                .as_str()
                .unwrap_or_else(|| panic!("{created}"))
                .to_owned()
        };
        Self {
            id: text(&created["key"]["id"]),
            secret: text(&created["secret"]),
        }
    }

    /// The `Authorization` value of a token with every grant. Those for rooms are for `r`, and the destination `d`.
    pub(crate) fn with_all_grants(&self) -> String {
        let video = json!({
            "roomCreate": true, "roomList": true, "roomRecord": true, "roomAdmin": true, "roomJoin": true,
            "room": "r", "destinationRoom": "d",
        });
        self.bearer(json!({"sip": {"admin": true, "call": true}, "video": video}))
    }

    pub(crate) fn bearer(&self, mut claims: Value) -> String {
        claims["iss"] = self.id.as_str().into();
        claims["sub"] = "tester".into();
        format!("Bearer {}", self.sign(claims))
    }

    pub(crate) fn for_video_sdk(&self) -> String {
        self.sign(json!({"apikey": self.id, "permissions": ["allow_join"]}))
    }

    pub(crate) fn for_twilio(&self) -> String {
        let Self { id, secret } = self;
        format!("Basic {}", STANDARD.encode(format!("{id}:{secret}")))
    }

    fn sign(&self, mut claims: Value) -> String {
        claims["exp"] = 4_000_000_000_u64.into();
        let key = EncodingKey::from_secret(self.secret.as_bytes()).expect("a secret");
        encode(&Header::default(), &claims, &key).expect("a token")
    }
}

async fn send(servers: &Servers, authorization: &str, method: Method, path: &str) -> Reply {
    let headers = [
        ("authorization", authorization),
        ("content-type", "application/json"),
    ];
    servers.send(method, path, &headers, "{}").await
}

/// Checks that a role is refused exactly if it is below the `least` one, which the refusal must name.
fn assert_bounded(reply: &Reply, role: Role, least: Role, request: &str) {
    let context = format!("{request} for {role}: {} {}", reply.status, reply.text());
    assert_ne!(reply.status, 401, "{context}");
    assert_eq!(reply.status == 403, role < least, "{context}");
    let names_role = reply.text().contains(&format!("needs the role {least}"));
    assert_eq!(names_role, role < least, "{context}");
}

/// The lowest role for an endpoint of VideoSDK's API.
fn least_role_of(method: &Method, path: &str) -> Role {
    let is_below = |prefix| path.starts_with(prefix);
    if is_below("/v2/recordings") {
        Role::Application
    } else if method == Method::GET {
        Role::Viewer
    } else if is_below("/v2/rooms") || is_below("/v2/sip/call") {
        Role::Application
    } else {
        Role::Editor
    }
}

/// The endpoints come from the description, so that a new one cannot be forgotten.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_endpoint_of_video_sdk_against_every_role() {
    let servers = Servers::start().await;
    let description = servers
        .send(Method::GET, "/v2/openapi.json", &[], "")
        .await
        .json();
    let paths = description["paths"].as_object().expect("paths");
    assert!(
        paths.contains_key("/v2/sip/call"),
        "{:?}",
        paths.keys().collect::<Vec<_>>()
    );
    for role in Role::ALL {
        let token = Key::create(&servers, role).await.for_video_sdk();
        for (path, operations) in paths {
            for method in operations.as_object().expect("operations").keys() {
                let method: Method = method.to_uppercase().parse().expect("a method");
                let least = least_role_of(&method, path);
                let request = format!("{method} {path}");
                let reply = send(&servers, &token, method, &path.replace("{id}", "x")).await;
                assert_bounded(&reply, role, least, &request);
            }
        }
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn twilio_and_rooms_against_every_role() {
    let servers = Servers::start().await;
    let calls = "/2010-04-01/Accounts/AC1/Calls";
    for role in Role::ALL {
        let key = Key::create(&servers, role).await;
        for (method, path, least) in [
            (Method::GET, "/SCL_x.json", Role::Viewer),
            (Method::POST, "/SCL_x.json", Role::Application),
            (Method::POST, ".json", Role::Application),
        ] {
            let reply = send(
                &servers,
                &key.for_twilio(),
                method,
                &format!("{calls}{path}"),
            )
            .await;
            assert_bounded(&reply, role, least, path);
        }
        let reply = send(
            &servers,
            &key.with_all_grants(),
            Method::GET,
            "/rtc/validate",
        )
        .await;
        assert_bounded(&reply, role, Role::Application, "joining a room");
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn viewer_only_reads_over_grpc() {
    fn signed<T>(key: &Key, message: T) -> Request<T> {
        let mut request = Request::new(message);
        let bearer = key.with_all_grants().parse().expect("ASCII");
        request.metadata_mut().insert("authorization", bearer);
        request
    }
    let servers = Servers::start().await;
    let key = Key::create(&servers, Role::Viewer).await;
    let mut admin = AdminClient::new(channel(&servers).await);

    let listed = admin.list_calls(signed(&key, ListCallsRequest::default()));
    listed.await.expect("a viewer reads");
    let changed = admin.rollback(signed(&key, RollbackRequest::default()));
    let refusal = changed.await.expect_err("a viewer changes nothing");
    assert_eq!(refusal.code(), Code::PermissionDenied);
    assert!(refusal.message().contains("needs the role editor"));
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn secrets_need_the_role_editor() {
    let reveals_secrets = true;
    let servers = Servers::with(reveals_secrets).await;
    let trunk = json!({"numbers": ["+14155550100"], "auth_username": "ann", "auth_password": "plain-secret"});
    servers
        .sip("CreateSIPInboundTrunk", &json!({"trunk": trunk}))
        .await;
    let rule = json!({"dispatchRuleDirect": {"roomName": "r", "pin": "90817263"}});
    servers
        .sip("CreateSIPDispatchRule", &json!({"rule": rule}))
        .await;
    for role in Role::ALL {
        let key = Key::create(&servers, role).await;
        for (path, secret) in [
            ("/twirp/livekit.SIP/ListSIPInboundTrunk", "plain-secret"),
            ("/twirp/livekit.SIP/ListSIPDispatchRule", "90817263"),
            ("/v2/sip/inbound-gateways", "plain-secret"),
            ("/v2/sip/phone-numbers", "plain-secret"),
            ("/v2/sip/routing-rule", "90817263"),
        ] {
            let reply = if path.starts_with("/v2") {
                send(&servers, &key.for_video_sdk(), Method::GET, path).await
            } else {
                send(&servers, &key.with_all_grants(), Method::POST, path).await
            };
            assert_eq!(reply.status, 200, "{path} for {role}");
            let is_shown = reply.text().contains(secret);
            assert_eq!(is_shown, role >= Role::Editor, "{path} for {role}");
        }
    }
    servers.stop().await;
}
