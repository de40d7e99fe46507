//! Compares the console's hand-written TypeScript types with the descriptors: the names of fields, and their JSON types.

use std::collections::{BTreeMap, BTreeSet};

use prost_reflect::{DescriptorPool, Kind, MessageDescriptor};

const SOURCE: &str = include_str!("../../../../../web/src/console/api/messages.ts");

/// The interfaces that no response in `AdminResponses` contains, with their messages.
const OTHER_ROOTS: [(&str, &str); 4] = [
    ("MediaStream", "tandem.admin.v1.MediaStream"),
    ("Participant", "livekit.ParticipantInfo"),
    ("Recording", "livekit.EgressInfo"),
    ("Room", "livekit.Room"),
];

#[test]
fn console_types_match_the_descriptors() {
    assert_eq!(differences(SOURCE), BTreeSet::new());
}

#[test]
fn wrong_console_types_are_found() {
    for (right, wrong) in [
        ("final_status: number", "last_status: number"),
        ("ring_time?: string", "ringing_time?: string"),
        ("underruns: Uint64", "underruns: number"),
        ("recording_ids: string[]", "recording_ids: string"),
    ] {
        assert!(
            !differences(&SOURCE.replace(right, wrong)).is_empty(),
            "{wrong}"
        );
    }
}

fn differences(source: &str) -> BTreeSet<String> {
    let pool = DescriptorPool::decode(tandem_wire::DESCRIPTORS).expect("descriptors");
    let admin = pool
        .get_service_by_name("tandem.admin.v1.Admin")
        .expect("a service");
    let mut interfaces = interfaces(source);
    let responses = interfaces.remove("AdminResponses").expect("an interface");
    let mut comparison = Comparison {
        interfaces: &interfaces,
        unvisited: interfaces.keys().map(String::as_str).collect(),
        is_optional_found: BTreeMap::new(),
        differences: BTreeSet::new(),
    };
    for (name, response) in properties(&responses) {
        let method = admin
            .methods()
            .find(|method| method.name() == name)
            .expect(name);
        comparison.compare_type(name, response, &Kind::Message(method.output()));
    }
    for (name, message) in OTHER_ROOTS {
        let message = pool.get_message_by_name(message).expect(message);
        comparison.compare_type(name, name, &Kind::Message(message));
    }
    comparison.into_differences()
}

struct Comparison<'a> {
    interfaces: &'a BTreeMap<String, String>,
    unvisited: BTreeSet<&'a str>,
    /// An interface may stand for several messages. Only one of them needs to have an optional property.
    is_optional_found: BTreeMap<String, bool>,
    differences: BTreeSet<String>,
}

impl Comparison<'_> {
    fn compare_type(&mut self, path: &str, declared: &str, kind: &Kind) {
        for part in split_outside_braces(declared, &['&', '|']) {
            if let Some(body) = self.interfaces.get(part) {
                self.unvisited.remove(part);
                self.compare_type(part, body, kind);
            } else if declared_json_type(part) != json_type(kind) {
                self.differences
                    .insert(format!("{path} must be of type {}", json_type(kind)));
            } else if let Some(message) = kind.as_message()
                && part.starts_with('{')
            {
                self.compare_properties(path, part, message);
            }
        }
    }

    fn compare_properties(&mut self, path: &str, body: &str, message: &MessageDescriptor) {
        for (name, declared) in properties(body) {
            let path = format!("{path}.{name}");
            let field = message.get_field_by_name(name.trim_end_matches('?'));
            if name.ends_with('?') {
                *self.is_optional_found.entry(path.clone()).or_default() |= field.is_some();
            } else if field.is_none() {
                self.differences
                    .insert(format!("{path} is not in {}", message.name()));
            }
            let Some(field) = field else { continue };
            if field.is_list() != declared.ends_with("[]") {
                self.differences
                    .insert(format!("{path} is a list on one side only"));
            }
            self.compare_type(&path, declared.trim_end_matches("[]"), &field.kind());
        }
    }

    fn into_differences(mut self) -> BTreeSet<String> {
        for name in self.unvisited {
            self.differences
                .insert(format!("{name} is missing in OTHER_ROOTS"));
        }
        for (path, is_found) in self.is_optional_found {
            if !is_found {
                self.differences.insert(format!("{path} is in no message"));
            }
        }
        self.differences
    }
}

/// The type of each interface, by its name: `{…}`, or `Base & {…}` if it extends another one.
fn interfaces(source: &str) -> BTreeMap<String, String> {
    source
        .split("export interface ")
        .skip(1)
        .map(|text| {
            let (head, rest) = text.split_once(" {").expect("a body");
            let body: String = rest
                .lines()
                .take_while(|line| *line != "}")
                .filter(|line| !line.trim_start().starts_with(['/', '*']))
                .collect();
            match head.split_once(" extends ") {
                Some((name, base)) => (name.to_owned(), format!("{base} & {{{body}}}")),
                None => (head.to_owned(), format!("{{{body}}}")),
            }
        })
        .collect()
}

/// The names and types in `{name: type; …}`.
fn properties(body: &str) -> impl Iterator<Item = (&str, &str)> {
    split_outside_braces(&body[1..body.len() - 1], &[';'])
        .into_iter()
        .map(|property| property.split_once(": ").expect(property))
}

fn split_outside_braces<'a>(text: &'a str, separators: &[char]) -> Vec<&'a str> {
    let mut depth = 0;
    text.split(|letter: char| {
        depth += i32::from(letter == '{') - i32::from(letter == '}');
        depth == 0 && separators.contains(&letter)
    })
    .map(str::trim)
    .filter(|part| !part.is_empty())
    .collect()
}

fn declared_json_type(declared: &str) -> &str {
    match declared {
        "string" | "number" | "boolean" => declared,
        "Uint64" => "string",
        literal if literal.starts_with('"') => "string",
        _ => "object",
    }
}

fn json_type(kind: &Kind) -> &'static str {
    match kind {
        Kind::Bool => "boolean",
        Kind::Double
        | Kind::Float
        | Kind::Int32
        | Kind::Uint32
        | Kind::Sint32
        | Kind::Fixed32
        | Kind::Sfixed32 => "number",
        Kind::Int64
        | Kind::Uint64
        | Kind::Sint64
        | Kind::Fixed64
        | Kind::Sfixed64
        | Kind::String
        | Kind::Bytes
        | Kind::Enum(_) => "string",
        Kind::Message(message) => match message.full_name() {
            "google.protobuf.Timestamp" | "google.protobuf.Duration" => "string",
            _ => "object",
        },
    }
}
