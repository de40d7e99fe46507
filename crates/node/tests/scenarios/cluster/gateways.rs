//! The list of ready gateways.

use serde_json::{Value, json};
use tandem_test_kit::wait_until;

use super::Cluster;

/// Waits until the DNS records of the first node lead to exactly these nodes.
fn wait_until_listed(cluster: &Cluster, nodes: &[usize]) {
    wait_until(&format!("the records lead to {nodes:?}"), || {
        cluster
            .tandem(0, &["cluster", "gateways", "--dns", "sip.test"])
            .lines()
            .filter_map(|line| line.strip_prefix("sip.test. 30 IN A "))
            .eq(nodes.iter().map(|node| cluster.ip(*node).to_string()))
    });
}

#[test]
fn list_follows_gateways_without_quorum() {
    let mut cluster = Cluster::start();
    let list = |cluster: &Cluster, region| -> Value {
        let text = cluster.tandem(0, &["cluster", "gateways", "--json", "--region", region]);
        serde_json::from_str(&text).expect("JSON")
    };
    wait_until_listed(&cluster, &[0, 1, 2]);
    let address =
        json!({"transport": "UDP", "ip": cluster.ip(1), "port": 5060, "is_floating": false});
    assert_eq!(
        list(&cluster, "region-1")["gateways"],
        json!([{"node_id": "2", "region": "region-1", "sip_addresses": [address]}])
    );

    cluster.tandem(0, &["cluster", "drain", "2"]);
    wait_until_listed(&cluster, &[0, 2]);

    cluster.kill(1);
    cluster.kill(2);
    wait_until_listed(&cluster, &[0]);
    assert_eq!(list(&cluster, "region-2")["away_node_ids"], json!(["3"]));
}

#[test]
fn carrier_gets_drained_and_absent_gateways() {
    let mut cluster = Cluster::start();
    wait_until_listed(&cluster, &[0, 1, 2]);
    cluster.tandem(0, &["cluster", "drain", "2"]);
    cluster.kill(2);
    wait_until_listed(&cluster, &[0]);

    let settings = cluster.ask(0, "tandem.admin.v1.Admin/GetCarrierSettings", &json!({}));

    let all = [0, 1, 2].map(|node| cluster.ip(node));
    assert_eq!(settings["source_ips"], json!(all));
}
