//! Checks that the generated code matches `proto/tandem`.

use std::fs;
use std::path::Path;

use protox::prost_reflect::{DescriptorPool, FieldDescriptor, Kind};
use tandem_model::WebhookEvent;
use tandem_test_kit::without_async_trait;
use tempfile::tempdir;

#[test]
fn generated_code_is_current() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let protos = ["tandem/events/v1/events.proto", "tandem/raft/v1/raft.proto"];
    let descriptors = protox::compile(protos, [root.join("../../../proto")]).expect("valid");
    let dir = tempdir().expect("a directory");
    let mut config = tonic_prost_build::Config::new();
    config.bytes(["."]).out_dir(dir.path());
    config.extern_path(".livekit", "::tandem_wire::livekit");
    config.extern_path(".tandem.admin.v1", "::tandem_wire::admin");
    tonic_prost_build::configure()
        .out_dir(dir.path())
        .compile_fds_with_config(descriptors, config)
        .expect("generated");
    for name in ["tandem.events.v1.rs", "tandem.raft.v1.rs"] {
        let code = fs::read_to_string(dir.path().join(name)).expect("generated");
        let current = without_async_trait(&code);
        let path = root.join("src/generated").join(name);
        if fs::read_to_string(&path).ok().as_ref() != Some(&current) {
            fs::write(&path, current).expect("writable");
            panic!("{name} was outdated and has been generated again: review and commit it");
        }
    }
}

/// Settings in attributes, as beginnings of `name=value`. A release that does not know one would store and ignore it.
const ATTRIBUTE_SETTINGS: [&str; 16] = [
    "tandem.ring.",
    "tandem.wait.fallback=account:",
    "tandem.route.",
    "tandem.stream.",
    "tandem.voice.",
    "tandem.agent.",
    "tandem.info.",
    "tandem.route.forward=number:dial",
    "tandem.headers.",
    "tandem.hours.",
    "tandem.menu.",
    "tandem.target_only",
    "tandem.ring.fallback=rule:",
    "tandem.route.forward=rule:",
    "tandem.wait.fallback=rule:",
    "tandem.voice.twiml=rule:",
];

/// States that need no new field, and that an earlier release would fold differently: the key, and the name in errors.
const MEANINGS: [(&str, &str); 3] = [
    ("shared-numbers", "InboundTrunk.numbers_of_several_trunks"),
    ("splits", "Rule.split_target"),
    ("list-entries", "List.none_prefix_or_range"),
];

/// The ledger decides which changes must wait for an upgrade: see `src/schema`.
#[test]
fn schema_ledger_is_current() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut lines = ledger_lines(&event_schema());
    let path = root.join("src/schema/ledger.txt");
    let ledger = fs::read_to_string(&path).expect("readable");
    for known in ledger.lines() {
        let index = lines.iter().position(|line| line == known);
        lines.remove(index.unwrap_or_else(|| panic!("stored events must stay readable: {known}")));
    }
    if !lines.is_empty() {
        fs::write(&path, ledger + &lines.join("\n") + "\n").expect("writable");
        panic!("{lines:?} have been added to ledger.txt: review and commit it");
    }
}

/// A delta must carry every secret, and `schema::field_type` finds them by their names.
#[test]
fn secrets_of_objects_are_named_as_such() {
    let file = event_schema()
        .get_file_by_name("tandem/events/v1/objects.proto")
        .expect("a file");
    for message in file.messages() {
        for field in message.fields().filter(|field| field.kind() == Kind::Bytes) {
            let name = field.name();
            assert!(
                name.starts_with("sealed") || name.ends_with("tag"),
                "{name}"
            );
        }
    }
}

fn event_schema() -> DescriptorPool {
    let protos = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../proto");
    let files = protox::compile(["tandem/events/v1/events.proto"], [protos]);
    DescriptorPool::from_file_descriptor_set(files.expect("valid")).expect("valid")
}

fn ledger_lines(pool: &DescriptorPool) -> Vec<String> {
    let mut lines = Vec::new();
    let envelope = pool
        .get_message_by_name("tandem.events.v1.Envelope")
        .expect("a message");
    add_lines(&Kind::Message(envelope), &mut Vec::new(), &mut lines);
    lines.extend(
        WebhookEvent::ALL
            .iter()
            .map(|event| format!("WebhookEvent {0} {0} -", event.as_str())),
    );
    lines.extend(ATTRIBUTE_SETTINGS.map(|prefix| format!("Attribute {prefix} {prefix} -")));
    lines.extend(MEANINGS.map(|(key, name)| format!("Meaning {key} {name} -")));
    lines
        .iter()
        .map(|line| line.replace("tandem.events.v1.", ""))
        .collect()
}

/// Adds the lines of a type, and of all types that it contains.
fn add_lines(kind: &Kind, seen: &mut Vec<Kind>, lines: &mut Vec<String>) {
    if seen.contains(kind) {
        return;
    }
    seen.push(kind.clone());
    if let Kind::Enum(values) = kind {
        let owner = values.full_name();
        lines.extend(
            values
                .values()
                .map(|value| format!("{owner} {} {} -", value.number(), value.name())),
        );
    } else if let Kind::Message(message) = kind {
        // The recordings of a room are stored sealed.
        for field in message
            .fields()
            .filter(|field| field.full_name() != "livekit.RoomConfiguration.egress")
        {
            lines.push(format!(
                "{} {} {} {}",
                message.full_name(),
                field.number(),
                field.full_name(),
                content(&field)
            ));
            add_lines(&field.kind(), seen, lines);
        }
    }
}

fn content(field: &FieldDescriptor) -> String {
    if let Kind::Message(message) = field.kind() {
        format!("message:{}", message.full_name())
    } else if let Kind::Enum(values) = field.kind() {
        format!("enum:{}", values.full_name())
    } else if field.full_name() == "tandem.events.v1.Webhook.events" {
        "text:WebhookEvent".to_owned()
    } else {
        "-".to_owned()
    }
}
