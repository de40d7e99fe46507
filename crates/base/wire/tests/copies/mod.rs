//! Admin's copies of LiveKit's messages. `NOTES.md` explains why Admin does not import the originals.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use prost_types::{DescriptorProto, FileDescriptorProto, FileDescriptorSet};
use protox::prost_reflect::{DescriptorPool, Kind};

/// The generated file, below `proto/`.
pub(crate) const FILE: &str = "tandem/admin/v1/livekit_types.proto";

/// The types of LiveKit that Admin's messages name. The types of their fields are copied with them.
const USED_BY_ADMIN: [&str; 10] = [
    "Job",
    "JobType",
    "ListUpdate",
    "Pagination",
    "SIPDispatchRuleInfo",
    "SIPHeaderOptions",
    "SIPInboundTrunkInfo",
    "SIPMediaConfig",
    "SIPOutboundTrunkInfo",
    "SIPUsageLimits",
];

const SOURCES: [&str; 2] = [
    "livekit/livekit_sip.proto",
    "livekit/livekit_agent_dispatch.proto",
];

const HEADER: &str = r#"// Generated from proto/livekit by `cargo xtask generate`. Change the originals.
//
// Copies of the LiveKit messages that Admin uses, with the same field numbers and the same JSON. Admin does not import
// the package `livekit`, because a program that also uses LiveKit's SDK would then define that package twice.
syntax = "proto3";

package tandem.admin.v1;

import "google/protobuf/duration.proto";
import "google/protobuf/timestamp.proto";

option go_package = "tandem/admin/v1;adminv1";
"#;

/// The numbers of `message_type` and `enum_type` in `FileDescriptorProto`, with which the path of a location begins.
const MESSAGE_TYPE: i32 = 4;
const ENUM_TYPE: i32 = 5;

/// The text of [`FILE`].
pub(crate) fn text(proto: &Path) -> String {
    let originals = protox::compile(SOURCES, [proto]).expect("valid");
    let names = needed_types(&originals);
    let mut text = HEADER.to_owned();
    let files = originals.file.iter();
    for file in files.filter(|file| file.package() == "livekit") {
        let source = fs::read_to_string(proto.join(file.name())).expect("readable");
        for (name, path) in top_level_types(file) {
            if names.contains(name) {
                text.push('\n');
                text.push_str(&definition(file, &source, path));
            }
        }
    }
    text
}

/// The names of [`USED_BY_ADMIN`], and of all top-level types that they contain.
fn needed_types(originals: &FileDescriptorSet) -> BTreeSet<String> {
    let pool = DescriptorPool::from_file_descriptor_set(originals.clone()).expect("valid");
    let mut pending = Vec::from(USED_BY_ADMIN.map(|name| format!("livekit.{name}")));
    let mut seen = BTreeSet::new();
    while let Some(name) = pending.pop() {
        let message = pool.get_message_by_name(&name);
        if seen.insert(name) {
            let fields = message
                .iter()
                .flat_map(prost_reflect::MessageDescriptor::fields);
            pending.extend(fields.filter_map(|field| full_name(&field.kind())));
        }
    }
    let top_level = |name: &String| {
        let outermost = name.strip_prefix("livekit.")?.split('.').next()?;
        Some(outermost.to_owned())
    };
    seen.iter().filter_map(top_level).collect()
}

/// `None` for a scalar type.
fn full_name(kind: &Kind) -> Option<String> {
    let message = kind
        .as_message()
        .map(prost_reflect::MessageDescriptor::full_name);
    let values = kind.as_enum().map(prost_reflect::EnumDescriptor::full_name);
    message.or(values).map(str::to_owned)
}

/// The name of each message and enum, and the path of its location.
fn top_level_types(file: &FileDescriptorProto) -> Vec<(&str, [i32; 2])> {
    let messages = file
        .message_type
        .iter()
        .zip(0..)
        .map(|(message, index)| (message.name(), [MESSAGE_TYPE, index]));
    let enums = file
        .enum_type
        .iter()
        .zip(0..)
        .map(|(values, index)| (values.name(), [ENUM_TYPE, index]));
    messages.chain(enums).collect()
}

/// The lines of `source` that define a type, with the comment above them.
fn definition(file: &FileDescriptorProto, source: &str, path: [i32; 2]) -> String {
    let mut locations = file.source_code_info.iter().flat_map(|info| &info.location);
    let location = locations.find(|location| location.path == path);
    let location = location.expect("every type has a location");
    // A span is the first line and column, then the last line unless it is the first, and the last column.
    let first = location.span[0];
    let last = match location.span[..] {
        [_, _, last, _] => last,
        _ => first,
    };
    let comment = location.leading_comments().lines();
    let comment = comment.map(|line| format!("//{line}\n"));
    let lines = source.split_inclusive('\n').zip(0..);
    let lines = lines.filter(|(_, number)| (first..=last).contains(number));
    let lines = lines.map(|(line, _)| line.to_owned());
    comment.chain(lines).collect()
}

/// Removes the copies, and lets Admin's fields name the originals. Rust then has one type for both.
pub(crate) fn replaced_by_originals(published: &FileDescriptorSet) -> FileDescriptorSet {
    let mut files = published.file.clone();
    let position = files.iter().position(|file| file.name() == FILE);
    let copies = files.remove(position.expect("Admin imports the copies"));
    let types = top_level_types(&copies);
    let names: BTreeSet<_> = types.into_iter().map(|(name, _)| name).collect();
    for file in &mut files {
        if file.package() == copies.package() {
            assert_no_livekit_import(file);
            for message in &mut file.message_type {
                name_originals(message, &names);
            }
        }
    }
    FileDescriptorSet { file: files }
}

fn assert_no_livekit_import(file: &FileDescriptorProto) {
    for import in &file.dependency {
        assert!(
            !import.starts_with("livekit/"),
            "{} imports {import}, which breaks clients that use LiveKit's SDK: import {FILE}, \
             and add the type to USED_BY_ADMIN",
            file.name()
        );
    }
}

fn name_originals(message: &mut DescriptorProto, copied: &BTreeSet<&str>) {
    for field in &mut message.field {
        let Some(name) = field.type_name().strip_prefix(".tandem.admin.v1.") else {
            continue;
        };
        let outermost = name.split('.').next().unwrap_or_default();
        if copied.contains(outermost) {
            field.type_name = Some(format!(".livekit.{name}"));
        }
    }
    for nested in &mut message.nested_type {
        name_originals(nested, copied);
    }
}
