//! Tries every method with the ids of another project. The methods come from the descriptors and from OpenAPI, so a new
//! one is tried without a change here.

use prost_reflect::{DescriptorPool, Kind, MessageDescriptor};
use serde_json::{Value, json};
use tandem_test_kit::{Phone, until};

use super::customer::{ADMIN, Customer, ROOM, text};
use super::start;
use crate::receiver::Receiver;
use crate::support::{Node, send_request};

/// Enough for the fields of a trunk within a draft.
const MAX_DEPTH: usize = 3;
/// The fields that name an object, a call or a recording, besides those that end with `_id` or `_ids`.
const ID_FIELDS: [&str; 8] = [
    "id",
    "call",
    "account",
    "trunk",
    "rule",
    "object",
    "route_set",
    "receiver",
];
/// Twilio's API has no description to read these from.
const TWILIO_PATHS: [&str; 8] = [
    "Calls/{id}.json",
    "Calls/{id}/Streams/{id}.json",
    "Calls/{id}/Recordings.json",
    "Calls/{id}/Recordings/{id}.json",
    "Recordings/{id}.json",
    "Recordings/{id}.wav",
    "Recordings.json",
    "IncomingPhoneNumbers.json",
];

/// A customer in the middle of a recorded call.
struct Victim {
    customer: Customer,
    phone: Phone,
    identity: String,
    ids: Vec<String>,
    _receiver: Receiver,
}

impl Victim {
    fn new(node: &Node, customer: Customer, number: &str) -> Self {
        let receiver = Receiver::start();
        customer.furnish(number, &receiver.url());
        let mut phone = customer.caller(node.sip, "caller", number, 440.0);
        phone.call();
        let caller = until("the caller is in the room", || {
            customer.participants().pop()
        });
        let recording = json!({"room_name": ROOM, "audio_only": true, "file_outputs": [{}]});
        let recording = customer.call("livekit.Egress", "StartRoomCompositeEgress", &recording);
        let exported = customer.call(ADMIN, "Export", &json!({})).to_string();
        let is_id = |word: &&str| {
            ["ST_", "SDR_", "SA_", "WH_"]
                .iter()
                .any(|prefix| word.starts_with(prefix))
        };
        let mut ids: Vec<_> = exported
            .split('"')
            .filter(is_id)
            .map(str::to_owned)
            .collect();
        assert_eq!(ids.len(), 5, "{exported}");
        ids.extend([
            text(&caller["attributes"]["sip.callID"]),
            text(&recording["egress_id"]),
            phone.call_id().to_owned(),
        ]);
        Self {
            identity: text(&caller["identity"]),
            customer,
            phone,
            ids,
            _receiver: receiver,
        }
    }

    /// Everything that another project might have changed.
    fn state(&self) -> Value {
        let customer = &self.customer;
        let recordings = customer.call("livekit.Egress", "ListEgress", &json!({}));
        let tracks = customer
            .participants()
            .into_iter()
            .map(|one| one["tracks"].clone());
        json!({
            "objects": customer.call(ADMIN, "Export", &json!({}))["objects"],
            "tracks": Vec::from_iter(tracks),
            "recording": recordings["items"][0]["status"],
        })
    }
}

/// An id of the same form and project that nothing has.
fn twin(id: &str) -> String {
    let (start, end) = id.split_at(id.len() - 2);
    format!("{start}{}", if end == "22" { "33" } else { "22" })
}

/// A request in which every field for an id has this one.
fn request(message: &MessageDescriptor, id: &str, identity: &str, depth: usize) -> Value {
    let mut fields = json!({});
    let mut chosen = Vec::new();
    for field in message.fields().filter(|field| !field.is_map()) {
        let name = field.name();
        let is_id = ID_FIELDS.contains(&name) || name.ends_with("_id") || name.ends_with("_ids");
        let value = match (field.kind(), name) {
            (Kind::String, "room" | "room_name") => json!(ROOM),
            (Kind::String, "destination_room") => json!("lobby"),
            (Kind::String, "identity" | "participant_identity") => json!(identity),
            (Kind::String, "sip_call_to" | "transfer_to") => json!("+14155550123"),
            (Kind::String, _) if is_id => json!(id),
            (Kind::Message(inner), _) if depth < MAX_DEPTH => {
                request(&inner, id, identity, depth + 1)
            }
            _ => continue,
        };
        let oneof = field.containing_oneof();
        if value == json!({}) || oneof.as_ref().is_some_and(|oneof| chosen.contains(oneof)) {
            continue;
        }
        chosen.extend(oneof);
        fields[name] = if field.is_list() {
            json!([value])
        } else {
            value
        };
    }
    fields
}

/// One request for any id, by any customer.
type Attempt = Box<dyn Fn(&Customer, &str) -> (u16, Value)>;

fn twirp_attempts(identity: &str) -> Vec<(String, Attempt)> {
    let pool = DescriptorPool::decode(tandem_wire::DESCRIPTORS).expect("descriptors");
    let methods = pool
        .services()
        .flat_map(|service| Vec::from_iter(service.methods()));
    let attempt = |method: prost_reflect::MethodDescriptor| {
        let identity = identity.to_owned();
        let name = method.name().to_owned();
        let attempt: Attempt = Box::new(move |customer, id| {
            let body = request(&method.input(), id, &identity, 0);
            customer.ask(method.parent_service().full_name(), method.name(), &body)
        });
        (name, attempt)
    };
    methods
        .filter(|method| !method.is_server_streaming())
        .map(attempt)
        .collect()
}

fn rest_attempt(
    method: &str,
    path: String,
    authorization: fn(&Customer) -> String,
    body: fn(&str) -> String,
) -> (String, Attempt) {
    let method = method.to_uppercase();
    let name = format!("{method} {path}");
    let attempt: Attempt = Box::new(move |customer, id| {
        let segments = path
            .split('/')
            .map(|segment| match segment.split_once('}') {
                Some((_, extension)) => format!("{id}{extension}"),
                None => segment.to_owned(),
            });
        let path = Vec::from_iter(segments).join("/");
        let body = if method == "GET" {
            String::new()
        } else {
            body(id)
        };
        send_request(
            customer.http,
            &method,
            &path,
            &authorization(customer),
            &body,
        )
        .expect("an answer")
    });
    (name, attempt)
}

fn rest_attempts(node: &Node) -> Vec<(String, Attempt)> {
    let (_, description) = node.get_as("", "/v2/openapi.json");
    let mut attempts = Vec::new();
    for (path, operations) in description["paths"].as_object().expect("paths") {
        let path = format!("/v2{}", path.trim_start_matches("/v2"));
        for method in operations.as_object().expect("operations").keys() {
            let body =
                |id: &str| json!({"callId": id, "gatewayId": id, "roomId": ROOM}).to_string();
            attempts.push(rest_attempt(method, path.clone(), Customer::token, body));
        }
    }
    for path in TWILIO_PATHS {
        for method in ["GET", "POST", "DELETE"] {
            let path = format!("/2010-04-01/Accounts/AC1/{path}");
            attempts.push(rest_attempt(method, path, Customer::basic, |_| {
                "Status=completed".to_owned()
            }));
        }
    }
    attempts.push(rest_attempt(
        "GET",
        "/v1/recordings/{id}".to_owned(),
        Customer::bearer,
        |_| String::new(),
    ));
    attempts
}

/// Returns the attempts whose answers tell the victim's ids from unknown ones, or show anything of the victim.
fn leaks(attempts: &[(String, Attempt)], requester: &Customer, victim: &Victim) -> Vec<String> {
    let mut leaks = Vec::new();
    for (name, attempt) in attempts {
        // The first request may change the requester's own project, for example by closing its room.
        attempt(requester, &twin(&victim.ids[0]));
        for id in &victim.ids {
            let (status, answer) = attempt(requester, id);
            let (unknown_status, unknown_answer) = attempt(requester, &twin(id));
            // An answer may repeat the request.
            let shown = answer
                .to_string()
                .replace(id, "")
                .replace(&victim.identity, "");
            let is_equal = status == unknown_status && answer["code"] == unknown_answer["code"];
            if !is_equal || shown.contains(victim.customer.mark) {
                leaks.push(format!(
                    "{name} with {id}: {answer}, and for an unknown id: {unknown_answer}"
                ));
            }
        }
    }
    leaks
}

#[test]
fn ids_of_another_project_do_not_exist() {
    let (_data, node) = start();
    let create = |mark| {
        Customer::create(
            node.http,
            mark,
            &json!({"limits": {"requests_per_second": 0}}),
        )
    };
    let ann = Victim::new(&node, create("mark-of-ann"), "+15550100");
    let operator = Victim::new(&node, Customer::operator(node.http), "+15550200");
    let bob = create("mark-of-bob").promoted();

    let attempts_at = |victim: &Victim| {
        let mut attempts = twirp_attempts(&victim.identity);
        attempts.extend(rest_attempts(&node));
        attempts
    };

    for victim in [&ann, &operator] {
        let before = victim.state();
        let found = leaks(&attempts_at(victim), &bob, victim);
        assert!(found.is_empty(), "{found:#?}");
        assert_eq!(victim.state(), before);
        assert!(
            victim
                .phone
                .received(tandem_sip_proto::Message::is_request)
                .is_none()
        );
    }

    // The same requests do find what exists: the owner's own reads count as leaks.
    let mut reads = attempts_at(&ann);
    reads.retain(|(name, _)| name.starts_with("Get") || name.starts_with("GET"));
    let own = leaks(&reads, &ann.customer, &ann);
    assert!(own.len() >= 15, "{own:#?}");
}
