//! Country routes, over both protocols.

use serde_json::{Value, json};
use tandem_membership::nodes::NodeInfo;
use tandem_model::Region;
use tandem_wire::admin as wire;
use tandem_wire::admin::admin_client::AdminClient;

use crate::support::{Servers, all_grants, invalid, token};

async fn admin(servers: &Servers, method: &str, body: &Value) -> Value {
    let path = format!("tandem.admin.v1.Admin/{method}");
    let reply = servers.post(&path, body.to_string()).await;
    assert_eq!(reply.status, 200, "{method}: {}", reply.text());
    reply.json()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn country_route_lifecycle() {
    let servers = Servers::start().await;
    let set =
        json!({"country": "de", "regions": ["eu-central", "eu-west"], "policy": "never_leave"});
    let route = admin(&servers, "SetCountryRoute", &set).await;
    let expected = json!({
        "country": "DE", "regions": ["eu-central", "eu-west"], "policy": "never_leave",
        "created_at": route["created_at"], "updated_at": route["created_at"],
    });
    assert_eq!(route, expected);
    assert!(route["created_at"].is_string());

    // The same route again changes nothing, and returns the stored one.
    assert_eq!(admin(&servers, "SetCountryRoute", &set).await, route);
    assert_eq!(servers.plane.revision().0, 1);

    let default = json!({"country": "default", "regions": ["us-east"]});
    let default = admin(&servers, "SetCountryRoute", &default).await;
    assert_eq!(default["policy"], "fall_back");
    let listed = admin(&servers, "ListCountryRoutes", &json!({})).await;
    assert_eq!(
        listed,
        json!({ "items": [default, route], "next_page_token": "" })
    );

    let deleted = admin(&servers, "DeleteCountryRoute", &json!({"country": "DE"})).await;
    assert_eq!(deleted, route);
    let listed = admin(&servers, "ListCountryRoutes", &json!({})).await;
    assert_eq!(listed, json!({ "items": [default], "next_page_token": "" }));
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_country_routes() {
    let servers = Servers::start().await;
    for (body, field, text) in [
        (
            json!({"country": "Germany", "regions": ["a"]}),
            "country",
            "country: \"Germany\" is not an ISO 3166-1 alpha-2 code such as \"DE\", or \"default\"",
        ),
        (
            json!({"country": "DE", "regions": ["eu central"]}),
            "regions",
            "regions: \"eu central\" is not a region name: write 1 to 64 letters, digits, '-', '_' or '.'",
        ),
        (
            json!({"country": "DE", "regions": ["a"], "policy": "never"}),
            "policy",
            "policy: \"never\" is not \"fall_back\" or \"never_leave\"",
        ),
        (
            json!({"country": "DE"}),
            "regions",
            "regions is empty: list the regions for calls to DE, or delete the entry",
        ),
    ] {
        let path = "tandem.admin.v1.Admin/SetCountryRoute";
        let reply = servers.post(path, body.to_string()).await;
        assert_eq!(reply.error(), invalid(text));
        assert_eq!(reply.json()["meta"]["field"], field);
    }
    let path = "tandem.admin.v1.Admin/DeleteCountryRoute";
    let (status, code, _) = servers.post(path, r#"{"country":"DE"}"#).await.error();
    assert_eq!((status, code.as_str()), (404, "not_found"));
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn country_route_idempotency() {
    let servers = Servers::start().await;
    let path = "tandem.admin.v1.Admin/SetCountryRoute";
    let key = ("Idempotency-Key", "route-1");
    let set = json!({"country": "DE", "regions": ["eu-central"]});
    let first = servers.post_with(path, key, &set).await;
    let again = servers.post_with(path, key, &set).await;
    assert_eq!((again.status.as_u16(), again.json()), (200, first.json()));
    let other = json!({"country": "DE", "regions": ["eu-west"]});
    let other = servers.post_with(path, key, &other).await;
    assert_eq!(other.error().1, "already_exists");
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn country_routes_over_grpc_and_watch() {
    let servers = Servers::start().await;
    let with = |grants: String| {
        move |mut request: tonic::Request<()>| {
            let bearer = format!("Bearer {grants}").parse().expect("ASCII");
            request.metadata_mut().insert("authorization", bearer);
            Ok(request)
        }
    };
    let channel = tonic::transport::Endpoint::from_shared(servers.grpc()).expect("a URL");
    let channel = channel.connect().await.expect("reached");
    let mut client = AdminClient::with_interceptor(channel.clone(), with(all_grants()));
    let set = wire::SetCountryRouteRequest {
        country: "FR".to_owned(),
        regions: vec!["eu-west".to_owned()],
        policy: String::new(),
    };
    let route = client.set_country_route(set.clone()).await.expect("set");
    let route = route.into_inner();
    assert_eq!(route.policy, "fall_back");

    let watch = client
        .watch(wire::WatchRequest {
            from: 1,
            all_projects: false,
        })
        .await;
    let mut watch = watch.expect("watched").into_inner();
    let change = loop {
        let told = watch.message().await.expect("no error").expect("no end");
        if let Some(change) = told.change {
            break change;
        }
    };
    let kind = change.events[0].kind.clone();
    let expected = wire::change_event::Kind::CountryRouteSet(route);
    assert_eq!(kind, Some(expected));

    let stranger = token(&json!({"sip": {"call": true}}));
    let mut client = AdminClient::with_interceptor(channel, with(stranger));
    let refused = client.set_country_route(set).await.expect_err("no grant");
    assert_eq!(refused.code(), tonic::Code::PermissionDenied);
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn explain_placement() {
    let servers = Servers::start().await;
    let region = |text| Region::try_new(text).expect("a region");
    let facts = |most_calls| NodeInfo {
        region: Some(region("eu")),
        is_gateway: true,
        most_calls,
        ..NodeInfo::default()
    };
    servers.nodes.introduce(facts(10));
    servers.nodes.set_ready();
    let explain = json!({"country": "de"});
    let answer = admin(&servers, "ExplainPlacement", &explain).await;
    assert_eq!(answer["node_id"], "1");
    assert_eq!(answer["region"], "eu");
    let step = &answer["considered"][0];
    assert_eq!(step["why"], "no entry restricts it");
    assert_eq!(
        (&step["outcome"], &step["load"]["state"]),
        (&json!("chosen"), &json!("ready"))
    );
    assert_eq!(step["load"]["most_calls"], 10);

    let set = json!({"country": "DE", "regions": ["eu", "us"], "policy": "never_leave"});
    admin(&servers, "SetCountryRoute", &set).await;
    servers.nodes.introduce(facts(0));
    let answer = admin(&servers, "ExplainPlacement", &explain).await;
    assert_eq!(answer.get("node_id"), None, "{answer}");
    assert_eq!(answer["reason"], "gateways-full");
    assert_eq!(
        answer["text"],
        "no gateway is available for the call to DE: eu: 1 full; us: none is known"
    );
    let outcomes: Vec<_> = answer["considered"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|step| (step["region"].clone(), step["outcome"].clone()))
        .collect();
    assert_eq!(
        outcomes,
        [
            (json!("eu"), json!("full")),
            (json!("us"), json!("no gateway is known"))
        ]
    );

    let wrong = json!({"country": "Germany"});
    let path = "tandem.admin.v1.Admin/ExplainPlacement";
    let reply = servers.post(path, wrong.to_string()).await;
    assert_eq!(
        (reply.error().0, &reply.json()["meta"]["field"]),
        (400, &json!("country"))
    );
    let status = admin(&servers, "ClusterStatus", &json!({})).await;
    assert_eq!(status["members"][0]["load"]["state"], "full", "{status}");
    servers.stop().await;
}

async fn sip(servers: &Servers, method: &str, body: &Value) -> Value {
    let path = format!("livekit.SIP/{method}");
    let reply = servers.post(&path, body.to_string()).await;
    assert_eq!(reply.status, 200, "{method}: {}", reply.text());
    reply.json()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn regions_outlast_a_replace_without_them() {
    let servers = Servers::start().await;
    let trunk = json!({"numbers": ["+4930111"]});
    let rule = json!({"rule": {"dispatch_rule_direct": {"room_name": "desk"}}});
    for (kind, key, id_key, plain) in [
        ("SIPInboundTrunk", "trunk", "sip_trunk_id", trunk),
        (
            "SIPDispatchRule",
            "dispatch_rule",
            "sip_dispatch_rule_id",
            rule,
        ),
    ] {
        let with = |regions: Value| {
            let mut object = plain.clone();
            object["regions"] = regions;
            object
        };
        let create = json!({key: with(json!(["uk", "eu"]))});
        let created = sip(&servers, &format!("Create{kind}"), &create).await;
        assert_eq!(created["regions"], json!(["eu", "uk"]));
        for (action, change, expected) in [
            ("replace", plain.clone(), json!(["eu", "uk"])),
            ("replace", with(json!(["us"])), json!(["us"])),
            (
                "update",
                json!({"regions": {"add": ["ap"]}}),
                json!(["ap", "us"]),
            ),
            ("update", json!({"regions": {"clear": true}}), Value::Null),
        ] {
            let request = json!({id_key: created[id_key], action: change});
            let changed = sip(&servers, &format!("Update{kind}"), &request).await;
            assert_eq!(changed["regions"], expected, "{request}");
        }
        let malformed = json!({key: with(json!(["e u"]))}).to_string();
        let reply = servers
            .post(&format!("livekit.SIP/Create{kind}"), malformed)
            .await;
        assert_eq!(reply.json()["meta"]["field"], "regions");
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn explanation_of_inbound_regions() {
    let servers = Servers::start().await;
    servers.nodes.introduce(NodeInfo {
        region: Region::try_new("eu").ok(),
        is_gateway: true,
        most_calls: 10,
        ..NodeInfo::default()
    });
    servers.nodes.set_ready();
    let trunk = json!({"trunk": {"numbers": ["+4930111"], "regions": ["eu", "uk"]}});
    let trunk = sip(&servers, "CreateSIPInboundTrunk", &trunk).await;
    let call = json!({"trunk_id": trunk["sip_trunk_id"]});
    let answer = admin(&servers, "ExplainPlacement", &call).await;
    assert_eq!(answer["residency"], json!(["eu", "uk"]));
    assert_eq!(answer["parts"][1]["part"], "room");
    assert_eq!(answer["parts"][1]["regions"], json!(["eu"]));

    // Through a draft, as `tandem apply` and the console write rules.
    let rule = json!({"name": "r", "trunk_ids": [trunk["sip_trunk_id"]], "regions": ["us"],
        "rule": {"dispatch_rule_direct": {"room_name": "desk"}}});
    let draft = json!({"draft": {"objects": [{"dispatch_rule": rule}]}});
    admin(&servers, "Apply", &draft).await;
    let call = json!({"to": "+4930111", "from": "+4930222", "source": "203.0.113.7"});
    let dry_run = admin(&servers, "Explain", &call).await;
    assert_eq!(dry_run["reason"], "outside-regions");
    let call = json!({"rule_id": dry_run["rule_id"]});
    let answer = admin(&servers, "ExplainPlacement", &call).await;
    assert_eq!(answer["reason"], "outside-regions");
    servers.stop().await;
}
