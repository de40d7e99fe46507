//! Every update of the catalog, in every API, answers with the object that it was asked for.

use std::collections::BTreeSet;

use http::Method;
use serde_json::{Value, json};
use tandem_api::{Effect, METHODS};
use tandem_model::Role;

use crate::roles::Key;
use crate::support::Servers;

const SIP: &str = "/twirp/livekit.SIP";
const ADMIN: &str = "/twirp/tandem.admin.v1.Admin";
const TWILIO: &str = "/2010-04-01";
const NUMBER: &str = "+14155550100";

/// Sends requests to any API with one admin key.
struct Client {
    servers: Servers,
    key: Key,
}

impl Client {
    /// A body that is a text is sent as a form.
    async fn send(&self, verb: &str, path: &str, body: &Value) -> Value {
        let authorization = if path.starts_with(TWILIO) {
            self.key.for_twilio()
        } else if path.starts_with("/v2") {
            self.key.for_video_sdk()
        } else {
            self.key.with_all_grants()
        };
        let (content_type, body) = match body.as_str() {
            Some(form) => ("application/x-www-form-urlencoded", form.to_owned()),
            None => ("application/json", body.to_string()),
        };
        let headers = [
            ("authorization", authorization.as_str()),
            ("content-type", content_type),
        ];
        let method: Method = verb.parse().expect("a method");
        let reply = self.servers.send(method, path, &headers, body).await;
        assert!(reply.status.is_success(), "{path}: {}", reply.text());
        reply.json()
    }

    /// Returns the text at `pointer` in the answer.
    async fn create(&self, path: &str, body: Value, pointer: &str) -> String {
        let answer = self.send("POST", path, &body).await;
        let id = answer.pointer(pointer).and_then(Value::as_str);
        id.unwrap_or_else(|| panic!("{answer}")).to_owned()
    }

    async fn create_rule(&self, name: &str, number: &str, attributes: Value) -> String {
        let rule = json!({"dispatch_rule": {
            "name": name, "numbers": [number], "attributes": attributes,
            "rule": {"dispatch_rule_direct": {"room_name": "r"}},
        }});
        let path = format!("{SIP}/CreateSIPDispatchRule");
        self.create(&path, rule, "/sip_dispatch_rule_id").await
    }
}

/// The request of a row. `NEW` in its body stands for a text that no other request has.
struct Update {
    /// The name of the method, or the verb and the path of the route.
    row: String,
    verb: String,
    path: String,
    body: Value,
    /// The answer must have it.
    id: String,
}

fn rpc(service: &str, name: &str, id: &str, body: Value) -> Update {
    Update {
        row: name.to_owned(),
        verb: "POST".to_owned(),
        path: format!("{service}/{name}"),
        body,
        id: id.to_owned(),
    }
}

fn rest(prefix: &str, row: &str, id: &str, body: Value) -> Update {
    let (verb, route) = row.split_once(' ').expect("a verb and a path");
    let path = ["{id}", "{number}", "{sid}"]
        .into_iter()
        .fold(route.replace("{account}", "AC1"), |path, name| {
            path.replace(name, id)
        });
    Update {
        row: row.to_owned(),
        verb: verb.to_owned(),
        path: format!("{prefix}/{path}"),
        body,
        id: id.to_owned(),
    }
}

/// Another rule leads to `rule`, so that each new name changes both.
async fn updates_of_rules(client: &Client, rule: &str) -> Vec<Update> {
    let name = || json!({"name": "NEW"});
    let replaced = json!({"name": "NEW", "numbers": [NUMBER], "rule": {"dispatch_rule_direct": {"room_name": "r"}}});
    let numbers = format!("{TWILIO}/Accounts/AC1/IncomingPhoneNumbers.json?PhoneNumber=5550100");
    let numbers = client.send("GET", &numbers, &json!("")).await;
    let sid = numbers["incoming_phone_numbers"][0]["sid"]
        .as_str()
        .expect("a sid");
    let method = "UpdateSIPDispatchRule";
    vec![
        rpc(
            SIP,
            method,
            rule,
            json!({"sip_dispatch_rule_id": rule, "update": name()}),
        ),
        rpc(
            SIP,
            method,
            rule,
            json!({"sip_dispatch_rule_id": rule, "replace": replaced}),
        ),
        rest("/v2", "PATCH sip/routing-rule/{id}", rule, name()),
        rest("/v2", "PATCH sip/routing-rules/{id}", rule, name()),
        rest("/v2", "PUT sip/routing-rules/{id}", rule, name()),
        rest(
            TWILIO,
            "POST Accounts/{account}/IncomingPhoneNumbers/{number}.json",
            sid,
            json!("FriendlyName=NEW"),
        ),
    ]
}

async fn updates_of_trunks(client: &Client) -> Vec<Update> {
    let name = || json!({"name": "NEW"});
    let trunk = json!({"trunk": {"numbers": [NUMBER], "address": "192.0.2.1"}});
    let inbound = client
        .create(
            &format!("{SIP}/CreateSIPInboundTrunk"),
            json!({"trunk": {"numbers": [NUMBER]}}),
            "/sip_trunk_id",
        )
        .await;
    let outbound = client
        .create(
            &format!("{SIP}/CreateSIPOutboundTrunk"),
            trunk,
            "/sip_trunk_id",
        )
        .await;
    let set = |name| json!({"name": name, "routes": [{"targets": [{"trunk_id": outbound}]}]});
    let route_set = client
        .create(
            &format!("{ADMIN}/CreateRouteSet"),
            json!({"route_set": set("first")}),
            "/id",
        )
        .await;
    vec![
        rpc(
            SIP,
            "UpdateSIPInboundTrunk",
            &inbound,
            json!({"sip_trunk_id": inbound, "update": name()}),
        ),
        rpc(
            SIP,
            "UpdateSIPOutboundTrunk",
            &outbound,
            json!({"sip_trunk_id": outbound, "update": name()}),
        ),
        rpc(
            ADMIN,
            "UpdateRouteSet",
            &route_set,
            json!({"route_set_id": route_set, "replace": set("NEW")}),
        ),
        rpc(
            ADMIN,
            "SetCountryRoute",
            "DE",
            json!({"country": "DE", "regions": ["NEW"]}),
        ),
        rest("/v2", "PATCH sip/inbound-gateways/{id}", &inbound, name()),
        rest("/v2", "PATCH sip/outbound-gateways/{id}", &outbound, name()),
        rest("/v2", "PUT sip/outbound-gateways/{id}", &outbound, name()),
        rest(
            "/v2",
            "PATCH sip/phone-numbers/gateways/{id}",
            &inbound,
            name(),
        ),
    ]
}

async fn other_updates(client: &Client) -> Vec<Update> {
    let name = || json!({"name": "NEW"});
    let account = json!({"account": {"user": "ann", "password": "a-long-password-1"}});
    let account = client
        .create(
            &format!("{ADMIN}/CreateSIPAccount"),
            account,
            "/sip_account_id",
        )
        .await;
    let webhook =
        |path| json!({"url": format!("https://example.com/{path}"), "events": ["call-started"]});
    let hook = client
        .create("/v2/sip/webhooks", webhook("first"), "/id")
        .await;
    let key = client
        .create(
            &format!("{ADMIN}/CreateKey"),
            json!({"role": "viewer"}),
            "/key/id",
        )
        .await;
    let project = client
        .create(&format!("{ADMIN}/CreateProject"), json!({}), "/project/id")
        .await;
    let subaccount = client
        .create(&format!("{TWILIO}/Accounts.json"), json!(""), "/sid")
        .await;
    vec![
        rpc(
            ADMIN,
            "UpdateSIPAccount",
            &account,
            json!({"sip_account_id": account, "update": name()}),
        ),
        rpc(
            ADMIN,
            "UpdateKey",
            &key,
            json!({"id": key, "description": "NEW"}),
        ),
        rpc(
            ADMIN,
            "UpdateProject",
            &project,
            json!({"id": project, "settings": name()}),
        ),
        rpc(
            ADMIN,
            "UpdateProjectNumbers",
            &project,
            json!({"project": project, "add": ["+4930111"]}),
        ),
        rest("/v2", "PATCH sip/accounts/{id}", &account, name()),
        rest("/v2", "PATCH sip/webhooks/{id}", &hook, webhook("NEW")),
        rest(
            TWILIO,
            "POST Accounts/{sid}.json",
            &subaccount,
            json!("FriendlyName=NEW"),
        ),
    ]
}

/// The rows come from the table of methods, so that a new one cannot be forgotten.
fn rows_of_updates() -> BTreeSet<String> {
    METHODS
        .iter()
        .filter(|row| row.effect == Effect::ChangesCatalog)
        .filter(|row| {
            ["Update", "Set"]
                .iter()
                .any(|verb| row.name.1.starts_with(verb))
        })
        .map(|row| match &row.route {
            Some(route) => format!("{} {}", route.verb, route.path),
            None => row.name.1.to_owned(),
        })
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_update_answers_with_its_object() {
    let servers = Servers::start().await;
    let key = Key::create(&servers, Role::Admin).await;
    let client = Client { servers, key };
    let rule = client.create_rule("sales", NUMBER, json!({})).await;
    let forward = json!({"tandem.route.forward": "rule:sales"});
    let referrer = client.create_rule("main", "+14155550199", forward).await;
    let mut updates = updates_of_trunks(&client).await;
    updates.extend(updates_of_rules(&client, &rule).await);
    updates.extend(other_updates(&client).await);
    let covered = updates.iter().map(|update| update.row.clone());
    assert_eq!(BTreeSet::from_iter(covered), rows_of_updates());

    for (index, update) in updates.iter().enumerate() {
        let new = format!("new{index}");
        let body = update.body.to_string().replace("NEW", &new);
        let body: Value = body.parse().expect("JSON");
        // The second request changes nothing, and so has no event.
        for _ in 0..2 {
            let answer = client
                .send(&update.verb, &update.path, &body)
                .await
                .to_string();
            let is_current = answer.contains(&new) || body == update.body;
            let is_right = answer.contains(&update.id) && is_current;
            assert!(
                is_right && !answer.contains(&referrer),
                "{}: {answer}",
                update.row
            );
        }
    }
    client.servers.stop().await;
}
