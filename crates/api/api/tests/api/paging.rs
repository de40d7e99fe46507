//! Admin's lists in pages.

use serde_json::{Value, json};
use tandem_test_kit::until_async;
use tandem_wire::admin::ExportRequest;
use tandem_wire::admin::admin_client::AdminClient;

use crate::cluster::Nodes;
use crate::support::{Reply, Servers, all_grants};
use crate::videosdk::webhooks::record;

async fn ask(servers: &Servers, method: &str, body: &Value) -> Reply {
    let path = format!("tandem.admin.v1.Admin/{method}");
    servers.post(&path, body.to_string()).await
}

async fn admin(servers: &Servers, method: &str, body: &Value) -> Value {
    let reply = ask(servers, method, body).await;
    assert_eq!(reply.status, 200, "{method}: {}", reply.text());
    reply.json()
}

/// The items of the field `list`, from this token on, in pages of one item.
async fn one_by_one(servers: &Servers, method: &str, list: &str, token: &Value) -> Vec<Value> {
    let mut request = json!({"limit": 1, "page_token": token});
    let mut items = Vec::new();
    loop {
        let page = admin(servers, method, &request).await;
        let page_items = page[list].as_array().expect("a list");
        assert_eq!(page_items.len(), 1, "{method}: {page}");
        items.extend_from_slice(page_items);
        if page["next_page_token"] == "" {
            return items;
        }
        request["page_token"] = page["next_page_token"].clone();
    }
}

async fn add_trunk(servers: &Servers, number: usize, metadata: &str) {
    let trunk = json!({"numbers": [format!("+1555{number:04}")], "metadata": metadata});
    let request = json!({ "trunk": trunk });
    servers.sip("CreateSIPInboundTrunk", &request).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_add_up_to_the_whole_list() {
    let servers = Servers::start().await;
    let trunk = json!({"trunk": {"address": "192.0.2.1", "numbers": ["+4930111"]}});
    let trunk = servers.sip("CreateSIPOutboundTrunk", &trunk).await;
    let set = json!({"routes": [{"targets": [{"trunk_id": trunk["sip_trunk_id"]}]}]});
    for (country, user) in [("US", "cy"), ("default", "ann"), ("DE", "bob")] {
        admin(&servers, "CreateRouteSet", &json!({ "route_set": set })).await;
        let route = json!({"country": country, "regions": ["eu"]});
        admin(&servers, "SetCountryRoute", &route).await;
        let limits = json!({"calls_per_day": 3});
        let account = json!({"user": user, "password": "a long password", "limits": limits});
        admin(&servers, "CreateSIPAccount", &json!({ "account": account })).await;
    }
    // A page also ends between two trunks of one number.
    for caller in ["+4940111", "+4940222"] {
        let trunk = json!({"numbers": ["+4930222", "+49305*"], "allowed_numbers": [caller]});
        servers
            .sip("CreateSIPInboundTrunk", &json!({ "trunk": trunk }))
            .await;
    }
    for method in [
        "ListCountryRoutes",
        "ListNumbers",
        "ListRouteSets",
        "ListSIPAccount",
        "ListSIPPresence",
        "ListUsage",
    ] {
        let whole = admin(&servers, method, &json!({})).await;
        let paged = one_by_one(&servers, method, "items", &json!("")).await;
        assert!(paged.len() >= 3, "{method}");
        assert_eq!(whole["items"], json!(paged), "{method}");
    }
    let both_forms = json!({"limit": 1, "page": {"limit": 2}});
    let refused = ask(&servers, "ListSIPAccount", &both_forms).await;
    assert_eq!(refused.json()["meta"]["field"], "page");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_list_refuses_an_unreadable_token() {
    let servers = Servers::start().await;
    let names = tandem_api::rpc_names().filter(|(service, name)| {
        service.ends_with(".Admin") && (name.starts_with("List") || *name == "Export")
    });
    for (_, method) in names {
        let reply = ask(&servers, method, &json!({"page_token": "?"})).await;
        assert_eq!(reply.json()["meta"]["field"], "page_token", "{method}");
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_of_an_export_have_one_revision() {
    let servers = Servers::start().await;
    for number in 1..=3 {
        add_trunk(&servers, number, "").await;
    }
    let whole = admin(&servers, "Export", &json!({})).await;
    let first = admin(&servers, "Export", &json!({"limit": 1})).await;
    let last = &whole["objects"][2]["inbound_trunk"]["sip_trunk_id"];
    servers
        .sip("DeleteSIPTrunk", &json!({ "sip_trunk_id": last }))
        .await;
    let mut paged = vec![first["objects"][0].clone()];
    paged.extend(one_by_one(&servers, "Export", "objects", &first["next_page_token"]).await);
    assert_eq!(whole["objects"], json!(paged));
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn large_export_fits_a_default_grpc_client() {
    const TRUNKS: usize = 72;
    let servers = Servers::start().await;
    // Together more than 4 MiB.
    let metadata = "m".repeat(60_000);
    for number in 0..TRUNKS {
        add_trunk(&servers, number, &metadata).await;
    }
    let mut client = AdminClient::connect(servers.grpc())
        .await
        .expect("connects");
    let mut export = async |page_token| {
        let mut request = tonic::Request::new(ExportRequest {
            include_projects: false,
            limit: 0,
            page_token,
        });
        let bearer = format!("Bearer {}", all_grants()).parse().expect("ASCII");
        request.metadata_mut().insert("authorization", bearer);
        client.export(request).await.expect("a page").into_inner()
    };
    let first = export(String::new()).await;
    let second = export(first.next_page_token).await;
    assert_eq!(first.objects.len() + second.objects.len(), TRUNKS);
    assert_eq!(second.next_page_token, "");

    let over_twirp = admin(&servers, "Export", &json!({})).await;
    assert_eq!(over_twirp["objects"].as_array().map(Vec::len), Some(TRUNKS));
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn webhook_events_of_all_nodes() {
    let nodes = Nodes::start(2).await;
    let servers = &nodes.at(1).servers;
    // Two receivers, so that each event is listed twice with the same time.
    for url in ["http://127.0.0.1:9/a", "http://127.0.0.1:9/b"] {
        servers.webhook(url, &["call-started"]).await;
    }
    let wait = (
        "tandem-wait-revision",
        &*servers.plane.revision().to_string(),
    );
    let path = "tandem.admin.v1.Admin/Export";
    nodes.at(2).servers.post_with(path, wait, &json!({})).await;
    for (call, node) in [(1, 2), (2, 2), (3, 1)] {
        let servers = &nodes.at(node).servers;
        servers.plane.calls().begin(record(servers, call));
    }
    let whole = until_async("all events are stored", async || {
        let list = admin(servers, "ListWebhookEvents", &json!({})).await;
        let events = list["events"].as_array().cloned();
        events.filter(|events| events.len() == 6)
    })
    .await;
    let paged = one_by_one(servers, "ListWebhookEvents", "events", &json!("")).await;
    // The attempts of an event change between the requests.
    let key = |event: &Value| format!("{} {}", event["id"], event["receiver"]);
    assert_eq!(
        Vec::from_iter(paged.iter().map(key)),
        Vec::from_iter(whole.iter().map(key))
    );
    assert_eq!(paged[0]["create_time"], paged[0]["created_at"]);
    nodes.stop_all().await;
}
