//! The same methods over gRPC.

use tandem_test_kit::TIMEOUT;
use tandem_wire::admin::ListCallsRequest;
use tandem_wire::admin::admin_client::AdminClient;
use tandem_wire::livekit as wire;
use tandem_wire::livekit::room_service_client::RoomServiceClient;
use tandem_wire::livekit::sip_client::SipClient;
use tonic::transport::Channel;
use tonic::{Code, Request};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;
use tonic_reflection::pb::v1::ServerReflectionRequest;
use tonic_reflection::pb::v1::server_reflection_client::ServerReflectionClient;
use tonic_reflection::pb::v1::server_reflection_request::MessageRequest;
use tonic_reflection::pb::v1::server_reflection_response::MessageResponse;

use crate::support::{Servers, all_grants};

pub(crate) async fn channel(servers: &Servers) -> Channel {
    let endpoint = Channel::from_shared(servers.grpc()).expect("an address");
    endpoint.connect().await.expect("connects")
}

pub(crate) fn signed<T>(message: T) -> Request<T> {
    let mut request = Request::new(message);
    let bearer = format!("Bearer {}", all_grants());
    request
        .metadata_mut()
        .insert("authorization", bearer.parse().expect("ASCII"));
    request
}

fn create(number: &str) -> wire::CreateSipInboundTrunkRequest {
    wire::CreateSipInboundTrunkRequest {
        trunk: Some(wire::SipInboundTrunkInfo {
            numbers: vec![number.to_owned()],
            ..wire::SipInboundTrunkInfo::default()
        }),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn trunk_revisions() {
    let servers = Servers::start().await;
    let mut client = SipClient::new(channel(&servers).await);
    let created = client
        .create_sip_inbound_trunk(signed(create("+1")))
        .await
        .expect("created");
    let revision = created
        .metadata()
        .get("tandem-revision")
        .expect("a revision");
    assert_eq!(revision, "1");
    let listed = client
        .list_sip_inbound_trunk(signed(wire::ListSipInboundTrunkRequest::default()))
        .await;
    assert_eq!(
        listed.expect("listed").into_inner().items,
        [created.into_inner()]
    );
    let mut conditional = signed(create("+2"));
    conditional
        .metadata_mut()
        .insert("tandem-expected-revision", "0".parse().expect("ASCII"));
    let refused = client
        .create_sip_inbound_trunk(conditional)
        .await
        .expect_err("moved on");
    assert_eq!(refused.code(), Code::Aborted);
    let mut guarded = signed(create("+2"));
    guarded
        .metadata_mut()
        .insert("tandem-guard", "10m".parse().expect("ASCII"));
    let created = client
        .create_sip_inbound_trunk(guarded)
        .await
        .expect("created");
    assert_eq!(
        created.metadata().get("tandem-guard").expect("a guard"),
        "2"
    );
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn error_metadata() {
    let servers = Servers::start().await;
    let mut client = SipClient::new(channel(&servers).await);
    let nobody = client
        .create_sip_inbound_trunk(create("+1"))
        .await
        .expect_err("no token");
    assert_eq!(
        (nobody.code(), nobody.message()),
        (Code::Unauthenticated, "permissions denied")
    );
    let mut forged = Request::new(create("+1"));
    forged
        .metadata_mut()
        .insert("authorization", "Bearer x".parse().expect("ASCII"));
    let forged = client
        .create_sip_inbound_trunk(forged)
        .await
        .expect_err("no token");
    assert_eq!(
        (forged.code(), forged.message()),
        (Code::Unauthenticated, "invalid authorization token")
    );
    client
        .create_sip_inbound_trunk(signed(create("+1")))
        .await
        .expect("created");
    let conflict = client
        .create_sip_inbound_trunk(signed(create("+1")))
        .await
        .expect_err("taken");
    assert_eq!(conflict.code(), Code::InvalidArgument);
    assert_eq!(
        conflict.metadata().get("reason").expect("a reason"),
        "conflict"
    );
    let nowhere = client
        .create_sip_participant(signed(wire::CreateSipParticipantRequest::default()))
        .await;
    assert_eq!(
        nowhere.expect_err("it names no trunk").code(),
        Code::InvalidArgument
    );
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rooms_and_calls() {
    let servers = Servers::start().await;
    let channel = channel(&servers).await;
    let mut rooms = RoomServiceClient::new(channel.clone());
    let request = wire::CreateRoomRequest {
        name: "r".to_owned(),
        ..wire::CreateRoomRequest::default()
    };
    let room = rooms
        .create_room(signed(request))
        .await
        .expect("created")
        .into_inner();
    let listed = rooms
        .list_rooms(signed(wire::ListRoomsRequest::default()))
        .await;
    assert_eq!(listed.expect("listed").into_inner().rooms, [room]);
    let calls = AdminClient::new(channel)
        .list_calls(signed(ListCallsRequest::default()))
        .await;
    assert!(calls.expect("listed").into_inner().calls.is_empty());
    servers.stop().await;
}

const SERVICES: [&str; 3] = [
    "livekit.SIP",
    "livekit.RoomService",
    "tandem.admin.v1.Admin",
];

/// The status of a service; `None` if it is unknown.
pub(crate) async fn health(channel: &Channel, service: &str) -> Option<ServingStatus> {
    let request = HealthCheckRequest {
        service: service.to_owned(),
    };
    let checked = HealthClient::new(channel.clone()).check(request).await;
    checked.ok().map(|answer| answer.into_inner().status())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn health_follows_readyz() {
    let servers = Servers::start().await;
    servers.ready().await;
    let channel = channel(&servers).await;
    let request = HealthCheckRequest::default();
    let watch = HealthClient::new(channel.clone()).watch(request).await;
    let mut watch = watch.expect("served").into_inner();
    let mut next = async || {
        let next = tokio::time::timeout(TIMEOUT, watch.message()).await;
        next.expect("in time")
            .expect("a status")
            .map(|told| told.status())
    };
    assert_eq!(next().await, Some(ServingStatus::Serving));
    let all = || [""].into_iter().chain(SERVICES);
    for service in all() {
        let status = health(&channel, service).await;
        assert_eq!(status, Some(ServingStatus::Serving), "{service}");
    }
    assert_eq!(health(&channel, "livekit.Ingress").await, None);
    servers.drain();
    assert_eq!(next().await, Some(ServingStatus::NotServing));
    for service in all() {
        let status = health(&channel, service).await;
        assert_eq!(status, Some(ServingStatus::NotServing), "{service}");
    }
    servers.stop().await;
}

/// Sends one request to the reflection service.
async fn reflection(channel: &Channel, message: MessageRequest) -> Option<MessageResponse> {
    let request = ServerReflectionRequest {
        host: String::new(),
        message_request: Some(message),
    };
    let mut client = ServerReflectionClient::new(channel.clone());
    let answers = client.server_reflection_info(tokio_stream::iter([request]));
    let answer = answers.await.expect("served").into_inner().message().await;
    answer.expect("an answer")?.message_response
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reflection_service() {
    let servers = Servers::start().await;
    let channel = channel(&servers).await;
    let list = reflection(&channel, MessageRequest::ListServices(String::new())).await;
    let Some(MessageResponse::ListServicesResponse(list)) = list else {
        panic!("no list of services: {list:?}");
    };
    let names: Vec<_> = list.service.iter().map(|one| one.name.as_str()).collect();
    for name in SERVICES.into_iter().chain(["grpc.health.v1.Health"]) {
        assert!(names.contains(&name), "{names:?}");
    }
    for symbol in [
        "grpc.health.v1.Health",
        "google.rpc.Status",
        "google.rpc.ErrorInfo",
        "livekit.SIPStatus",
        "livekit.RoomEgress",
    ] {
        let found = MessageRequest::FileContainingSymbol(symbol.to_owned());
        let found = reflection(&channel, found).await;
        let is_file = matches!(&found, Some(MessageResponse::FileDescriptorResponse(_)));
        assert!(is_file, "{symbol}: {found:?}");
    }
    servers.stop().await;
}
