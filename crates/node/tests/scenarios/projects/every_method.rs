//! Tries every row of every API with the ids of another project, and with the calls of another key. The rows come from the
//! table of methods, so a new one is tried without a change here.

use std::sync::LazyLock;

use prost_reflect::{DescriptorPool, Kind, MessageDescriptor};
use serde_json::{Value, json};
use tandem_api::{Effect, METHODS, Method, ServedBy};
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

/// A customer in the middle of a recorded call.
struct Victim {
    customer: Customer,
    phone: Phone,
    identity: String,
    call: String,
    recording: String,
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
        let call = text(&caller["attributes"]["sip.callID"]);
        let recording = text(&recording["egress_id"]);
        ids.extend([call.clone(), recording.clone(), phone.call_id().to_owned()]);
        Self {
            identity: text(&caller["identity"]),
            customer,
            phone,
            call,
            recording,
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
            "paused": recordings["items"][0]["paused"],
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

static POOL: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(tandem_wire::DESCRIPTORS).expect("descriptors"));

fn public_rows() -> impl Iterator<Item = &'static Method> {
    METHODS
        .iter()
        .copied()
        .filter(|row| row.served_by != ServedBy::Internal)
}

fn is_twilio(row: &Method) -> bool {
    row.name.0.starts_with("twilio")
}

/// The request message of a row of Twirp.
fn input(row: &Method) -> MessageDescriptor {
    let service = POOL.get_service_by_name(row.name.0).expect("a service");
    let method = service.methods().find(|method| method.name() == row.name.1);
    method.expect("a method").input()
}

/// Sends the request of a row. `fill` gives the text for each placeholder of its path.
fn send(
    row: &Method,
    customer: &Customer,
    fill: impl Fn(&str) -> String,
    body: &Value,
) -> (u16, Value) {
    let Some(route) = &row.route else {
        return customer.ask(row.name.0, row.name.1, body);
    };
    let segments = route
        .path
        .split('/')
        .map(|segment| match segment.split_once('}') {
            Some(("{account", _)) => "AC1".to_owned(),
            Some((name, extension)) => fill(&name[1..]) + extension,
            None => segment.to_owned(),
        });
    let path = Vec::from_iter(segments).join("/");
    let body = match route.verb {
        "GET" | "DELETE" => String::new(),
        _ if !is_twilio(row) => body.to_string(),
        _ if path.contains("/Recordings") || path.contains("/Streams") => {
            "Status=stopped".to_owned()
        }
        _ => "Status=completed".to_owned(),
    };
    let sent = if is_twilio(row) {
        send_request(
            customer.http,
            route.verb,
            &format!("/2010-04-01/{path}"),
            &customer.basic(),
            &body,
        )
    } else {
        send_request(
            customer.http,
            route.verb,
            &format!("/v2/{path}"),
            &customer.token(),
            &body,
        )
    };
    sent.expect("an answer")
}

/// The request of a row in which everything names this id, and the victim's room and identity.
fn attempt(row: &'static Method, victim: &Victim) -> (String, Attempt) {
    let identity = victim.identity.clone();
    let attempt: Attempt = Box::new(move |customer, id| {
        let body = match row.route {
            Some(_) => json!({"callId": id, "gatewayId": id, "roomId": ROOM}),
            None => request(&input(row), id, &identity, 0),
        };
        send(row, customer, |_| id.to_owned(), &body)
    });
    let name = match &row.route {
        Some(route) => format!("{} {}", route.verb, route.path),
        None => row.name.1.to_owned(),
    };
    (name, attempt)
}

/// A recording's file is a stream, and so has no row.
fn download(prefix: &'static str, authorization: fn(&Customer) -> String) -> (String, Attempt) {
    let attempt: Attempt = Box::new(move |customer, id| {
        send_request(
            customer.http,
            "GET",
            &format!("{prefix}/{id}"),
            &authorization(customer),
            "",
        )
        .expect("an answer")
    });
    (format!("GET {prefix}"), attempt)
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
        let mut attempts = Vec::from_iter(public_rows().map(|row| attempt(row, victim)));
        attempts.push(download("/v1/recordings", Customer::bearer));
        attempts.push(download(
            "/2010-04-01/Accounts/AC1/Recordings",
            Customer::basic,
        ));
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

/// The names of the fields of an object in an OpenAPI description.
fn properties(description: &Value, schema: &Value) -> Vec<String> {
    if let Some(reference) = schema["$ref"].as_str() {
        return properties(
            description,
            description.pointer(&reference[1..]).expect("a schema"),
        );
    }
    let own = schema["properties"]
        .as_object()
        .into_iter()
        .flat_map(|fields| fields.keys().cloned());
    let parts = schema["allOf"].as_array().into_iter().flatten();
    own.chain(parts.flat_map(|part| properties(description, part)))
        .collect()
}

/// The fields of a row's body, and the placeholders of its path. The row's own targets are not consulted.
fn field_names(row: &Method, description: &Value) -> Vec<String> {
    let Some(route) = &row.route else {
        return input(row)
            .fields()
            .map(|field| field.name().to_owned())
            .collect();
    };
    let operation = &description["paths"][format!("/v2/{}", route.path)][route.verb.to_lowercase()];
    let mut names = properties(
        description,
        &operation["requestBody"]["content"]["application/json"]["schema"],
    );
    names.extend(
        route
            .path
            .split('{')
            .filter_map(|rest| Some(rest.split_once('}')?.0.to_owned())),
    );
    // The call in front of a recording only narrows the search for it.
    names.retain(|name| name != "call" || !route.path.contains("{recording}"));
    names
}

/// The victim's room, call or recording, if the name of a field suggests one.
fn foreign_value<'a>(row: &Method, field: &str, victim: &'a Victim) -> Option<&'a str> {
    let word = field.to_lowercase().replace('_', "");
    let subject = match &*word {
        "name" | "id" if row.name.1.starts_with("Create") || row.name.1.starts_with("Delete") => {
            &row.name.1.to_lowercase()
        }
        word => word.trim_end_matches("name").trim_end_matches("id"),
    };
    if subject.ends_with("room") {
        Some(ROOM)
    } else if subject.ends_with("call") {
        Some(&victim.call)
    } else if subject.ends_with("recording") || word == "egressid" {
        Some(&victim.recording)
    } else {
        None
    }
}

#[test]
fn no_row_changes_the_call_of_another_key() {
    let (_data, node) = start();
    let victim = Victim::new(&node, Customer::operator(node.http), "+15550200");
    let limits = json!({"role": "application", "limits": {"own_calls_only": true}});
    let created = victim.customer.call(ADMIN, "CreateKey", &limits);
    let limited = Customer {
        key: text(&created["key"]["id"]),
        secret: text(&created["secret"]),
        ..victim.customer.clone()
    };
    let (_, description) = node.get_as("", "/v2/openapi.json");
    let before = victim.state();

    // One field at a time, so that the check of a room cannot hide a missing check of a call.
    let mut refused = 0;
    for row in public_rows()
        .filter(|row| matches!(row.effect, Effect::ChangesCalls | Effect::ChangesNodes))
    {
        for field in field_names(row, &description) {
            let Some(value) = foreign_value(row, &field, &victim) else {
                continue;
            };
            let fill = |name: &str| if name == field { value } else { "other" }.to_owned();
            let (_, answer) = send(row, &limited, fill, &json!({&field: value}));
            assert!(
                answer.to_string().contains("not-own-call"),
                "{:?} with {field}: {answer}",
                row.name
            );
            refused += 1;
        }
    }
    assert!(refused >= 45, "only {refused} fields were tried");

    // This also finds a row that only claims to read.
    for row in public_rows() {
        let (_, attempt) = attempt(row, &victim);
        attempt(&limited, &victim.call);
        attempt(&limited, &victim.recording);
    }
    assert_eq!(victim.state(), before);
    assert!(
        victim
            .phone
            .received(tandem_sip_proto::Message::is_request)
            .is_none()
    );
}
