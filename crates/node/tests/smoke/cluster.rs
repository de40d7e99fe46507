//! Three voters in three regions.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, SipSocket, until, until_async};
use tandem_wire::admin::admin_client::AdminClient;
use tandem_wire::admin::{ListCountryRoutesRequest, SetCountryRouteRequest};
use tonic::Request;
use tonic::transport::Channel;

use crate::support::cluster::{Cluster, create_rule_everywhere, placement};
use crate::support::failover::{copies, expect_copies, expect_echo};
use crate::support::{direct, post, token};

async fn connect(cluster: &Cluster, node: usize) -> AdminClient<Channel> {
    let url = format!("http://{}:7882", cluster.ip(node));
    until_async("the node serves gRPC", async || {
        AdminClient::connect(url.clone()).await.ok()
    })
    .await
}

fn authorized<T>(message: T) -> Request<T> {
    let mut request = Request::new(message);
    let bearer = format!("Bearer {}", token()).parse().expect("ASCII");
    request.metadata_mut().insert("authorization", bearer);
    request
}

/// Sets a country's route through a node, as soon as the cluster has a leader.
async fn set_route(cluster: &Cluster, node: usize, country: &str, region: &str) {
    let mut client = connect(cluster, node).await;
    let route = SetCountryRouteRequest {
        country: country.to_owned(),
        regions: vec![region.to_owned()],
        policy: String::new(),
    };
    until_async("the route is set", async || {
        client
            .set_country_route(authorized(route.clone()))
            .await
            .ok()
    })
    .await;
}

/// Waits until a node has routes for exactly these countries.
async fn expect_routes(cluster: &Cluster, node: usize, countries: &[&str]) {
    let mut client = connect(cluster, node).await;
    until_async(&format!("node {node} has {countries:?}"), async || {
        let request = authorized(ListCountryRoutesRequest::default());
        let routes = client.list_country_routes(request).await.ok()?.into_inner();
        let listed: Vec<_> = routes
            .items
            .iter()
            .map(|route| route.country.as_str())
            .collect();
        (listed == countries).then_some(())
    })
    .await;
}

#[tokio::test]
async fn grpc_change_reaches_all_voters_and_survives_the_leader() {
    let mut cluster = Cluster::start();
    let leader = until("a leader is elected", || cluster.leader());
    set_route(&cluster, leader, "DE", "region-1").await;
    for node in 0..3 {
        expect_routes(&cluster, node, &["DE"]).await;
    }

    cluster.kill(leader);
    set_route(&cluster, (leader + 1) % 3, "JP", "region-2").await;
    cluster.restart(leader);
    for node in 0..3 {
        expect_routes(&cluster, node, &["DE", "JP"]).await;
    }
}

#[tokio::test]
async fn call_leaves_from_the_region_of_its_country() {
    let cluster = Cluster::start();
    for (country, number, gateway) in [("DE", "+4930222", 1), ("JP", "+81355550199", 2)] {
        set_route(&cluster, 0, country, &format!("region-{gateway}")).await;
        until("the gateway is known", || {
            let (_, explained) = placement(&cluster, 0, country)?;
            (explained["node_id"] == json!((gateway + 1).to_string())).then_some(())
        });

        let carrier = SipSocket::localhost();
        let call = json!({"sip_call_to": number, "sip_number": "+15550100", "room_name": country,
            "trunk": {"hostname": carrier.address(), "destination_country": country}});
        let path = "/twirp/livekit.SIP/CreateSIPParticipant";
        let (status, answer) = post(cluster.http(0), path, &call).expect("it answers");
        assert_eq!(status, 200, "{answer}");
        let (_, sender) =
            carrier.expect_with_sender("INVITE", |message| message.method() == Method::Invite);
        assert_eq!(sender.ip(), cluster.ip(gateway), "{country}");
    }
}

#[test]
fn call_outlives_killed_and_paused_gateways() {
    let mut cluster = Cluster::start();
    create_rule_everywhere(&cluster, &direct("echo", ""));
    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    // An earlier copy may show the call as ringing.
    expect_echo(&mut anna);
    // On a busy machine, either node may be the standby.
    until("a copy", || {
        (1..3).find(|node| copies(cluster.http(*node), "standby") == Some(1))
    });
    cluster.kill(0);
    let (second, third) = if anna.follow_reinvite() == cluster.sip(1) {
        (1, 2)
    } else {
        (2, 1)
    };
    expect_echo(&mut anna);

    expect_copies(cluster.http(third), "standby", 1);
    cluster.signal(second, "STOP");
    assert_eq!(anna.follow_reinvite(), cluster.sip(third));
    expect_echo(&mut anna);
    cluster.signal(second, "CONT");
    expect_copies(cluster.http(second), "owner", 0);
    expect_echo(&mut anna);
    assert!(
        anna.received(|message| message.method() == Method::Bye)
            .is_none()
    );
    anna.bye();
}
