//! The lists of Twilio's and VideoSDK's APIs, and the calls that all APIs find.

use http::Method;
use serde_json::{Value, json};
use tandem_api::METHODS;
use tandem_call_log::{CallRecord, CallState};
use tandem_model::{PhoneNumber, ReasonCode};

use crate::cluster::Nodes;
use crate::support::{Reply, Servers};
use crate::videosdk::webhooks::record;

const ACCOUNT: &str = "/2010-04-01/Accounts/devkey";

/// Sends a request as `devkey`.
async fn twilio(servers: &Servers, verb: Method, uri: &str) -> Reply {
    servers
        .send(
            verb,
            uri,
            &[("authorization", "Basic ZGV2a2V5OnNlY3JldA==")],
            "",
        )
        .await
}

async fn get(servers: &Servers, uri: &str) -> Value {
    let reply = twilio(servers, Method::GET, uri).await;
    assert_eq!(reply.status, 200, "{uri}: {}", reply.text());
    reply.json()
}

/// One field of each item on all pages of a list of Twilio's API.
async fn listed(servers: &Servers, path: &str, name: &str, field: &str) -> Vec<Value> {
    let mut values = Vec::new();
    let mut next = json!(format!("{ACCOUNT}/{path}"));
    while let Some(uri) = next.as_str() {
        let mut page = get(servers, uri).await;
        assert_eq!(
            get(servers, page["uri"].as_str().expect("its own URI")).await,
            page
        );
        values.extend(
            page[name]
                .as_array()
                .expect("items")
                .iter()
                .map(|item| item[field].clone()),
        );
        next = page["next_page_uri"].take();
    }
    values
}

fn answered(servers: &Servers, number: u128) -> CallRecord {
    let mut call = record(servers, number);
    call.state = CallState::Active;
    call.times.answered = Some(call.times.started);
    call
}

fn add_ended(servers: &Servers, call: &CallRecord, reason: ReasonCode) {
    let calls = servers.plane.calls();
    calls.begin(call.clone());
    calls.end(&call.id, tandem_telemetry::now(), |record| {
        record.reason = Some(reason)
    });
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_list_and_deletion_refuses_an_unknown_filter() {
    let servers = Servers::start().await;
    let mut tried = 0;
    for row in METHODS.iter() {
        let (service, name) = row.name;
        let Some(route) = row
            .route
            .as_ref()
            .filter(|route| name.starts_with("List") || route.verb == "DELETE")
        else {
            continue;
        };
        let verb = route.verb.parse().expect("a method");
        let path = format!("{}?Colour=red", route.path.replace(['{', '}'], ""));
        let reply = if service.starts_with("twilio") {
            twilio(&servers, verb, &format!("/2010-04-01/{path}")).await
        } else {
            servers.v2(verb, &path, &Value::Null).await
        };
        assert!(
            reply.status == 400 && reply.text().contains("Colour"),
            "{path}: {}",
            reply.text()
        );
        tried += 1;
    }
    assert!(tried >= 25, "only {tried} rows were tried");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn own_account_and_unknown_option() {
    let servers = Servers::start().await;
    let reply = twilio(&servers, Method::GET, &format!("{ACCOUNT}.json?Colour=red")).await;
    assert_eq!(reply.json()["sid"], "devkey");
    assert_eq!(reply.json()["status"], "active");
    assert_eq!(
        Vec::from_iter(reply.headers.get_all("tandem-warning")),
        ["Colour is ignored"]
    );
    assert_eq!(
        twilio(&servers, Method::GET, "/2010-04-01/Accounts/other.json")
            .await
            .status,
        404
    );
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn numbers_by_name_and_digits() {
    let servers = Servers::start().await;
    let all = [
        "+14155550101",
        "+14155550102",
        "+14155550201",
        "+4930123456",
    ];
    servers.numbers_in(&all).await;
    let rule = json!({"name": "Front desk", "numbers": [all[1]], "rule": {"dispatchRuleDirect": {"roomName": "r"}}});
    servers
        .sip("CreateSIPDispatchRule", &json!({"dispatch_rule": rule}))
        .await;
    for (query, expected) in [
        ("", &all[..]),
        ("Page=2", &all[2..]),
        ("FriendlyName=Front+desk", &all[1..2]),
        ("FriendlyName=Front", &[]),
        ("PhoneNumber=55501", &all[..2]),
        ("PhoneNumber=%2B14155550*01", &[all[0], all[2]]),
    ] {
        let path = format!("IncomingPhoneNumbers.json?PageSize=1&{query}");
        assert_eq!(
            listed(&servers, &path, "incoming_phone_numbers", "phone_number").await,
            expected,
            "{query}"
        );
    }
    for query in [
        "FriendlyName=a&FriendlyName=b",
        "FriendlyName=",
        "PageToken=a",
        "Page=-1",
    ] {
        let uri = format!("{ACCOUNT}/IncomingPhoneNumbers.json?{query}");
        assert_eq!(
            twilio(&servers, Method::GET, &uri).await.status,
            400,
            "{query}"
        );
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_by_number_status_and_time() {
    let servers = Servers::start().await;
    let mut sids = Vec::new();
    // More than one batch, of which only the oldest call has the shorter number.
    for number in 0..60 {
        let mut call = answered(&servers, number);
        call.parties.from = PhoneNumber::new(if number == 0 { "+1555010" } else { "+15550100" });
        add_ended(&servers, &call, ReasonCode::CallerHangup);
        sids.insert(0, call.id.to_sid());
    }
    let live = answered(&servers, 60);
    sids.insert(0, live.id.to_sid());
    servers.plane.calls().begin(live);
    for (query, expected) in [
        ("", &sids[..]),
        ("Status=in-progress", &sids[..1]),
        ("Status=completed&To=15550199", &sids[1..]),
        ("Status=busy", &[]),
        ("From=%2B1555010", &sids[60..]),
        ("EndTime%3E=2020-01-01", &sids[1..]),
        ("StartTime%3C=2020-01-01", &[]),
    ] {
        let path = format!("Calls.json?PageSize=25&{query}");
        assert_eq!(
            listed(&servers, &path, "calls", "sid").await,
            expected,
            "{query}"
        );
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stored_call_is_found_by_every_api_at_every_node() {
    let nodes = Nodes::start(3).await;
    let gateway = &nodes.at(1).servers;
    let call = answered(gateway, 1);
    let id = call.id.as_str();
    add_ended(gateway, &call, ReasonCode::CallerHangup);
    // This erases it only from memory.
    assert_eq!(gateway.plane.calls().erase("15550100").len(), 1);

    for servers in [gateway, &nodes.at(2).servers] {
        let by_id = json!({"call_id": id}).to_string();
        assert_eq!(
            servers
                .post("tandem.admin.v1.Admin/GetCall", by_id.clone())
                .await
                .json()["state"],
            "ended"
        );
        assert_eq!(
            servers
                .post("tandem.admin.v1.Admin/HangUpCall", by_id)
                .await
                .json()["was_live"],
            false
        );
        assert_eq!(
            get(servers, &format!("{ACCOUNT}/Calls/{id}.json")).await["status"],
            "completed"
        );
        assert_eq!(
            get(servers, &format!("{ACCOUNT}/Calls/{id}/Recordings.json")).await["recordings"],
            json!([])
        );
        assert_eq!(
            listed(servers, "Calls.json", "calls", "sid").await,
            [call.id.to_sid()]
        );

        let shown = servers
            .v2(Method::GET, &format!("sip/call/{id}"), &Value::Null)
            .await
            .json();
        assert_eq!(shown["data"]["status"], "ended");
        assert_eq!(
            servers
                .v2(Method::GET, "sip/call", &Value::Null)
                .await
                .json()["data"],
            json!([shown["data"]])
        );
        let change = json!({"callId": id, "transferTo": "+15550111"});
        assert_eq!(
            servers
                .v2(Method::POST, "sip/call/end", &change)
                .await
                .status,
            200
        );
        assert_eq!(
            servers
                .v2(Method::POST, "sip/call/transfer", &change)
                .await
                .status,
            409
        );
    }
    nodes.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ended_record_does_not_hide_a_call_that_goes_on_elsewhere() {
    let nodes = Nodes::start(3).await;
    let former = &nodes.at(1).servers;
    let call = answered(former, 1);
    let id = call.id.as_str();
    add_ended(former, &call, ReasonCode::MediaTimeout);
    nodes.at(2).servers.plane.calls().begin(call.clone());

    for servers in [former, &nodes.at(3).servers] {
        assert_eq!(
            get(servers, &format!("{ACCOUNT}/Calls/{id}.json")).await["status"],
            "in-progress"
        );
        // Only the node with the live call can give this answer.
        let ended = servers
            .v2(Method::POST, "sip/call/end", &json!({"callId": id}))
            .await;
        assert!(
            ended.text().contains("has not joined a room"),
            "{}",
            ended.text()
        );
    }
    nodes.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refused_calls_keep_their_place_on_numbered_pages() {
    let servers = Servers::start().await;
    let mut sids = Vec::new();
    for number in 0..80 {
        let call = record(&servers, number);
        sids.insert(0, call.id.to_sid());
        if number < 10 {
            add_ended(&servers, &call, ReasonCode::Cancelled);
        } else {
            servers
                .plane
                .calls()
                .refuse(call, tandem_telemetry::now(), |record| {
                    record.reason = Some(ReasonCode::NoTrunk)
                });
        }
    }
    for page in 0..2 {
        let path = format!("Calls.json?PageSize=50&Page={page}");
        assert_eq!(
            listed(&servers, &path, "calls", "sid").await,
            sids[page * 50..]
        );
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn parameters_of_videosdk_recordings() {
    let servers = Servers::start().await;
    let listed = servers
        .v2(
            Method::GET,
            "recordings?withTranscription=true",
            &Value::Null,
        )
        .await;
    assert_eq!(
        listed.header("tandem-warning"),
        "withTranscription is ignored"
    );
    let misspelt = json!({"roomId": "r", "recordingId": "EG_1"});
    assert_eq!(
        servers
            .v2(Method::POST, "recordings/end", &misspelt)
            .await
            .json()["field"],
        "recordingId"
    );
    servers.stop().await;
}
