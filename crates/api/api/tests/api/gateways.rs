//! The stream of ready gateways.

use std::net::SocketAddr;

use tandem_membership::nodes::{NodeInfo, SipAddress};
use tandem_sip_proto::Transport;
use tandem_test_kit::TIMEOUT;
use tandem_wire::admin::WatchGatewaysRequest;
use tandem_wire::admin::admin_client::AdminClient;

use crate::support::{Servers, all_grants};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stream_follows_floating_address_and_drain() {
    let servers = Servers::start().await;
    let address = SocketAddr::from(([192, 0, 2, 100], 5060));
    servers.nodes.introduce(NodeInfo {
        is_gateway: true,
        floating_ips: vec![address.ip()],
        sip_addresses: vec![SipAddress {
            transport: Transport::Udp,
            address,
            floating_ip: Some(address.ip()),
        }],
        ..NodeInfo::default()
    });
    servers.nodes.set_ready();
    let mut client = AdminClient::connect(servers.grpc())
        .await
        .expect("connects");
    let mut request = tonic::Request::new(WatchGatewaysRequest::default());
    let bearer = format!("Bearer {}", all_grants()).parse().expect("ASCII");
    request.metadata_mut().insert("authorization", bearer);
    let mut stream = client
        .watch_gateways(request)
        .await
        .expect("opens")
        .into_inner();
    let mut next = async || {
        let message = tokio::time::timeout(TIMEOUT, stream.message())
            .await
            .expect("in time");
        message.expect("no error").expect("not the end").gateways
    };

    assert_eq!(next().await[0].sip_addresses, []);
    servers.nodes.set_held_ips(vec![address.ip()]);
    assert!(next().await[0].sip_addresses[0].is_floating);
    servers.nodes.drain();
    assert_eq!(next().await, []);
    servers.stop().await;
}
