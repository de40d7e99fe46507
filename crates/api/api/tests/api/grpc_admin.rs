//! Admin over gRPC has the usual codes, gzip, and reflection in its older version.

use http_body_util::{BodyExt as _, Full};
use prost::Message as _;
use serde_json::json;
use tandem_wire::admin::admin_client::AdminClient;
use tandem_wire::admin::{
    CreateSipAccountRequest, DeleteSipAccountRequest, ListCallsRequest, RollbackRequest,
    SipAccountInfo, WatchRequest,
};
use tandem_wire::google_rpc::{ErrorInfo, Status};
use tandem_wire::livekit::ListSipInboundTrunkRequest;
use tandem_wire::livekit::sip_client::SipClient;
use tonic::codec::CompressionEncoding::Gzip;
use tonic::transport::Channel;
use tonic::{Code, Request};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;
use tonic_reflection::pb::v1alpha::ServerReflectionRequest;
use tonic_reflection::pb::v1alpha::server_reflection_client::ServerReflectionClient;
use tonic_reflection::pb::v1alpha::server_reflection_request::MessageRequest;
use tonic_reflection::pb::v1alpha::server_reflection_response::MessageResponse;
use tower::ServiceExt as _;

use crate::grpc::{channel, signed};
use crate::support::{MAX_BODY, Servers, all_grants, token};

fn account(metadata: &str) -> CreateSipAccountRequest {
    CreateSipAccountRequest {
        account: Some(SipAccountInfo {
            user: "anna".to_owned(),
            password: "correct horse".to_owned(),
            metadata: metadata.to_owned(),
            ..SipAccountInfo::default()
        }),
    }
}

/// A request with a valid token that only allows calls.
fn of_caller<T>(message: T) -> Request<T> {
    let bearer = format!("Bearer {}", token(&json!({"sip": {"call": true}})));
    let mut request = Request::new(message);
    request
        .metadata_mut()
        .insert("authorization", bearer.parse().expect("ASCII"));
    request
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn missing_grant_is_permission_denied() {
    let servers = Servers::start().await;
    let channel = channel(&servers).await;
    let mut admin = AdminClient::new(channel.clone());

    let list = admin.list_calls(of_caller(ListCallsRequest::default()));
    let denied = list.await.expect_err("no grant");
    assert_eq!(denied.code(), Code::PermissionDenied);
    let details = Status::decode(denied.details()).expect("a status");
    assert_eq!(details.code, i32::from(Code::PermissionDenied));
    let info = ErrorInfo::decode(&*details.details[0].value).expect("an ErrorInfo");
    assert_eq!(info.reason, "permission_denied");

    let watch = admin.watch(of_caller(WatchRequest::default())).await;
    assert_eq!(watch.expect_err("no grant").code(), Code::PermissionDenied);
    let anonymous = admin.list_calls(ListCallsRequest::default()).await;
    assert_eq!(
        anonymous.expect_err("no token").code(),
        Code::Unauthenticated
    );

    let request = of_caller(ListSipInboundTrunkRequest::default());
    let livekit = SipClient::new(channel)
        .list_sip_inbound_trunk(request)
        .await;
    assert_eq!(livekit.expect_err("no grant").code(), Code::Unauthenticated);
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn conflict_is_already_exists() {
    let servers = Servers::start().await;
    let mut admin = AdminClient::new(channel(&servers).await);
    let first = admin.create_sip_account(signed(account(""))).await;
    let id = first.expect("created").into_inner().sip_account_id;

    let second = admin.create_sip_account(signed(account(""))).await;
    let taken = second.expect_err("taken");
    assert_eq!(taken.code(), Code::AlreadyExists);
    assert_eq!(taken.metadata().get("conflicts_with").expect("an id"), &id);
    let empty = signed(CreateSipAccountRequest::default());
    let wrong = admin.create_sip_account(empty).await;
    assert_eq!(wrong.expect_err("no account").code(), Code::InvalidArgument);

    let body = serde_json::to_string(&account("")).expect("JSON");
    let twirp = servers.post("tandem.admin.v1.Admin/CreateSIPAccount", body);
    let (status, code, _) = twirp.await.error();
    assert_eq!((status, &*code), (400, "invalid_argument"));
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn conflict_of_rollback_is_failed_precondition() {
    let servers = Servers::start().await;
    let mut admin = AdminClient::new(channel(&servers).await);
    let delete = DeleteSipAccountRequest {
        sip_account_id: "anna".to_owned(),
    };
    admin
        .create_sip_account(signed(account("")))
        .await
        .expect("revision 1");
    admin
        .delete_sip_account(signed(delete))
        .await
        .expect("revision 2");
    admin
        .create_sip_account(signed(account("")))
        .await
        .expect("revision 3");

    let undo = RollbackRequest {
        undo: 2,
        ..RollbackRequest::default()
    };
    let refused = admin.rollback(signed(undo)).await.expect_err("taken");
    assert_eq!(refused.code(), Code::FailedPrecondition, "{refused}");
    assert_eq!(
        refused.metadata().get("reason").expect("a reason"),
        "conflict"
    );
    servers.stop().await;
}

/// Whether the list of accounts comes compressed. A generated client would hide that.
async fn list_is_compressed(channel: Channel, accepted: &str) -> bool {
    let empty_message = Full::new(bytes::Bytes::from_static(&[0; 5]));
    let request = http::Request::post("/tandem.admin.v1.Admin/ListSIPAccount")
        .header("content-type", "application/grpc")
        .header("authorization", format!("Bearer {}", all_grants()))
        .header("grpc-accept-encoding", accepted)
        .body(tonic::body::Body::new(empty_message))
        .expect("a request");
    let response = channel.oneshot(request).await.expect("answered");
    let body = response.into_body().collect().await.expect("a body");
    body.to_bytes()[0] == 1
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gzip_in_both_directions() {
    let servers = Servers::start().await;
    let channel = channel(&servers).await;
    assert!(!list_is_compressed(channel.clone(), "gzip").await, "short");

    let mut admin = AdminClient::new(channel.clone())
        .send_compressed(Gzip)
        .accept_compressed(Gzip);
    let metadata = "x".repeat(2_000);
    let created = admin.create_sip_account(signed(account(&metadata))).await;
    assert_eq!(created.expect("created").into_inner().metadata, metadata);
    assert!(list_is_compressed(channel.clone(), "gzip").await);
    assert!(!list_is_compressed(channel.clone(), "identity").await);

    let mut health = HealthClient::new(channel).send_compressed(Gzip);
    health
        .check(HealthCheckRequest::default())
        .await
        .expect("checked");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn limit_applies_after_decompression() {
    let servers = Servers::start().await;
    let mut admin = AdminClient::new(channel(&servers).await).send_compressed(Gzip);
    let request = signed(account(&"x".repeat(MAX_BODY)));
    let refused = admin.create_sip_account(request).await.expect_err("long");
    assert_eq!(refused.code(), Code::ResourceExhausted, "{refused}");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reflection_v1alpha_has_the_copies() {
    let servers = Servers::start().await;
    let symbol = "tandem.admin.v1.SIPInboundTrunkInfo".to_owned();
    let request = ServerReflectionRequest {
        host: String::new(),
        message_request: Some(MessageRequest::FileContainingSymbol(symbol)),
    };
    let mut client = ServerReflectionClient::new(channel(&servers).await).send_compressed(Gzip);
    let answers = client.server_reflection_info(tokio_stream::iter([request]));
    let answer = answers.await.expect("served").into_inner().message().await;
    let found = answer.expect("found").expect("an answer").message_response;
    let is_file = matches!(&found, Some(MessageResponse::FileDescriptorResponse(_)));
    assert!(is_file, "{found:?}");
    servers.stop().await;
}
