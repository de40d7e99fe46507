//! CreateSIPParticipant, up to the choice of the gateway.

use serde_json::{Value, json};

use crate::support::Servers;

fn call(more: &Value) -> Value {
    let mut request = json!({"sip_call_to": "+4930222", "sip_number": "+4930111", "room_name": "desk",
        "trunk": {"hostname": "127.0.0.1:9", "destination_country": "FR"}});
    let fields = request.as_object_mut().expect("an object");
    fields.extend(more.as_object().expect("an object").clone());
    request
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn destination_validation() {
    let servers = Servers::start().await;
    let country =
        "country must be a valid ISO 3166-1 alpha-2 code (2-letter like 'US', 'IN', 'UK')";
    for (destination, said) in [
        (
            json!({"city": "New York"}),
            "if city is specified, country or region must also be specified",
        ),
        (json!({"country": "USA"}), country),
        (json!({"country": "us"}), country),
        (json!({"country": "XX", "region": "us-east-1"}), country),
    ] {
        let request = call(&json!({ "destination": destination }));
        let (status, code, text) = servers.sip_error("CreateSIPParticipant", &request).await;
        assert_eq!((status, &*code, &*text), (400, "invalid_argument", said));
    }
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn destination_selects_country_route() {
    let servers = Servers::start().await;
    let route = json!({"country": "DE", "regions": ["eu"], "policy": "never_leave"});
    let path = "tandem.admin.v1.Admin/SetCountryRoute";
    assert_eq!(servers.post(path, route.to_string()).await.status, 200);
    for destination in [
        json!({"country": "DE"}),
        json!({"country": "DE", "region": "California", "city": "Berlin"}),
    ] {
        let request = call(&json!({ "destination": destination }));
        let (_, _, text) = servers.sip_error("CreateSIPParticipant", &request).await;
        assert!(
            text.ends_with("no gateway is available for the call to DE: eu: none is known"),
            "{text}"
        );
    }
    servers.stop().await;
}
