//! Checks that the generated code matches `proto/`.

mod clients;
mod copies;

use std::fs;
use std::path::Path;

use prost::Message as _;
use prost_reflect::DescriptorPool;
use prost_types::field_descriptor_proto::{Label, Type};
use prost_types::{DescriptorProto, FieldDescriptorProto, FileDescriptorSet};
use tandem_test_kit::without_async_trait;
use tempfile::tempdir;

const PROTOS: [&str; 7] = [
    "google/rpc/error_details.proto",
    "livekit/livekit_egress_service.proto",
    "livekit/livekit_models.proto",
    "livekit/livekit_room.proto",
    "livekit/livekit_sip.proto",
    "livekit/livekit_agent_dispatch.proto",
    "tandem/admin/v1/admin.proto",
];

#[test]
fn generated_code_is_current() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let proto = root.join("../../../proto");
    let mut stale = Vec::new();
    // First, because Admin imports this file.
    if write_if_changed(&proto.join(copies::FILE), copies::text(&proto).as_bytes()) {
        stale.push(copies::FILE);
    }
    let published = protox::compile(PROTOS, [&proto]).expect("valid");
    let descriptors = copies::replaced_by_originals(&published);
    let dir = tempdir().expect("a directory");
    let mut config = tonic_prost_build::Config::new();
    config.btree_map(["."]).out_dir(dir.path());
    tonic_prost_build::configure()
        .build_client(true)
        .build_server(false)
        .compile_well_known_types(true)
        .extern_path(".google.protobuf", "crate::well_known")
        .out_dir(dir.path())
        .compile_fds_with_config(descriptors.clone(), config)
        .expect("generated");
    fs::write(
        dir.path().join("descriptors.bin"),
        published.encode_to_vec(),
    )
    .expect("written");
    generate_internal(&proto, dir.path());
    generate_signalling(&proto, dir.path());
    pbjson_build::Builder::new()
        .register_descriptors(&descriptors.encode_to_vec())
        .expect("registered")
        .out_dir(dir.path())
        .extern_path(".google.protobuf", "crate::well_known")
        .btree_map(["."])
        .preserve_proto_field_names()
        .emit_fields()
        .ignore_unknown_fields()
        .ignore_unknown_enum_variants()
        .build(&[".livekit", ".tandem.admin.v1"])
        .expect("generated");
    for name in ["livekit.serde.rs", "tandem.admin.v1.serde.rs"] {
        let path = dir.path().join(name);
        let code = fs::read_to_string(&path).expect("generated");
        let mut code = as_livekit_writes_json(&code, &descriptors);
        if name == "livekit.serde.rs" {
            code = without_empty_regions(&code);
        }
        fs::write(&path, code).expect("written");
    }
    let names = [
        "google.rpc.rs",
        "livekit.rs",
        "livekit.serde.rs",
        "livekit_rtc.rs",
        "tandem.admin.v1.rs",
        "tandem.admin.v1.serde.rs",
        "tandem.internal.v1.rs",
        "descriptors.bin",
        "signalling.bin",
    ];
    for name in names {
        let current = fs::read(dir.path().join(name)).expect("generated");
        if write_if_changed(&root.join("src/generated").join(name), &current) {
            stale.push(name);
        }
    }
    let pool = DescriptorPool::from_file_descriptor_set(published).expect("valid");
    for (file, code) in [
        (clients::METHODS_FILE, clients::rust_methods(&pool)),
        (clients::MESSAGES_FILE, clients::typescript_messages(&pool)),
    ] {
        if write_if_changed(&root.join("../../..").join(file), code.as_bytes()) {
            stale.push(file);
        }
    }
    assert!(
        stale.is_empty(),
        "{stale:?} were outdated and have been generated again: review and commit them"
    );
}

/// Returns whether the file had another content.
fn write_if_changed(path: &Path, content: &[u8]) -> bool {
    let has_changed = fs::read(path).ok().as_deref() != Some(content);
    if has_changed {
        fs::write(path, content).expect("writable");
    }
    has_changed
}

/// Generates the protocol between nodes. It has no JSON form, and its descriptors are not published.
fn generate_internal(proto: &Path, dir: &Path) {
    let mut files: Vec<_> = fs::read_dir(proto.join("tandem/internal/v1"))
        .expect("a folder")
        .map(|entry| entry.expect("an entry").path())
        .collect();
    files.sort();
    let descriptors = protox::compile(files, [proto]);
    let mut config = tonic_prost_build::Config::new();
    config.btree_map(["."]).bytes(["."]).out_dir(dir);
    tonic_prost_build::configure()
        .build_client(true)
        .out_dir(dir)
        .compile_fds_with_config(descriptors.expect("valid"), config)
        .expect("generated");
    let path = dir.join("tandem.internal.v1.rs");
    let code = fs::read_to_string(&path).expect("generated");
    fs::write(path, with_size_limits(&without_async_trait(&code))).expect("written");
}

/// Gives every client and server the limit `MAX_MESSAGE_LEN` in both directions. With tonic's defaults, a node would write
/// messages of any length, and another one would refuse them from 4 MiB on.
fn with_size_limits(code: &str) -> String {
    const LIMIT: &str = "crate::message_size::MAX_MESSAGE_LEN";
    let mut code = code.to_owned();
    for constructor in ["Grpc::new(inner)", "Grpc::with_origin(inner, origin)"] {
        let client = format!("tonic::client::{constructor}");
        assert!(code.contains(&client), "the generator has changed");
        let limits =
            format!(".max_decoding_message_size({LIMIT}).max_encoding_message_size({LIMIT})");
        code = code.replace(&client, &format!("{client}{limits}"));
    }
    let unset = "coding_message_size: None";
    assert!(code.contains(unset), "the generator has changed");
    code.replace(unset, &format!("coding_message_size: Some({LIMIT})"))
        .replace("Default: `4MB`", "Default: `MAX_MESSAGE_LEN`")
        .replace("Default: `usize::MAX`", "Default: `MAX_MESSAGE_LEN`")
}

/// Generates the messages of signalling. They have no JSON form either.
fn generate_signalling(proto: &Path, dir: &Path) {
    let descriptors = protox::compile(
        ["livekit/livekit_agent.proto", "livekit/livekit_rtc.proto"],
        [proto],
    )
    .expect("valid");
    let mut without_comments = descriptors.clone();
    for file in &mut without_comments.file {
        file.source_code_info = None;
    }
    fs::write(dir.join("signalling.bin"), without_comments.encode_to_vec()).expect("written");
    // The imported package is generated, too, but into a folder that is not used.
    let all = dir.join("signalling");
    fs::create_dir(&all).expect("created");
    let mut config = tonic_prost_build::Config::new();
    config.btree_map(["."]).out_dir(&all);
    config.extern_path(".livekit", "crate::livekit");
    config.compile_fds(descriptors).expect("generated");
    let name = "livekit_rtc.rs";
    fs::copy(all.join(name), dir.join(name)).expect("copied");
}

/// Patches three things that the generator has no option for: an unset message is written as `null`, an unknown name
/// leaves an optional enum unset, and some enums keep unknown numbers.
fn as_livekit_writes_json(code: &str, descriptors: &FileDescriptorSet) -> String {
    const IMPL: &str = "impl serde::Serialize for ";
    let mut blocks = code.split(IMPL);
    let mut patched = blocks.next().unwrap_or_default().to_owned();
    for block in blocks {
        let mut block = block.to_owned();
        for (message, fields) in messages(descriptors) {
            if block.contains(&format!("serialize_struct(\"{message}\", len)")) {
                fields
                    .iter()
                    .for_each(|field| block = always_written(&block, field));
            }
        }
        patched.push_str(IMPL);
        patched.push_str(&open_numbers(known_words(&block)));
    }
    patched
}

/// Leaves out Tandem's own list `regions` while it is empty, so that LiveKit's clients get the fields that they know. The
/// other own fields are `optional`, which a list cannot be.
fn without_empty_regions(code: &str) -> String {
    let written = "{\n            struct_ser.serialize_field(\"regions\"";
    code.replace(
        &format!("if true {written}"),
        &format!("if !self.regions.is_empty() {written}"),
    )
}

/// All messages by full name, with their singular message fields that are not in a `oneof`.
fn messages(descriptors: &FileDescriptorSet) -> Vec<(String, Vec<FieldDescriptorProto>)> {
    let fields = |message: &DescriptorProto| -> Vec<FieldDescriptorProto> {
        let singular = message.field.iter().filter(|field| {
            field.r#type() == Type::Message
                && field.label() == Label::Optional
                && field.oneof_index.is_none()
        });
        singular.cloned().collect()
    };
    descriptors
        .file
        .iter()
        .flat_map(|file| {
            let name = |message: &DescriptorProto| format!("{}.{}", file.package(), message.name());
            file.message_type
                .iter()
                .map(move |message| (name(message), fields(message)))
        })
        .collect()
}

fn always_written(block: &str, field: &FieldDescriptorProto) -> String {
    let name = field.name();
    let written = format!(
        "if let Some(v) = self.{name}.as_ref() {{\n            struct_ser.serialize_field(\"{name}\", v)?;\n        }}"
    );
    assert!(
        block.contains(&written),
        "the generator has changed: {name}"
    );
    let always = format!("struct_ser.serialize_field(\"{name}\", &self.{name})?;");
    block.replace(&written, &always)
}

fn known_words(block: &str) -> String {
    const BEGIN: &str = "map_.next_value::<::std::option::Option<";
    const END: &str = ">>()?.map(|x| x as i32)";
    let mut parts = block.split(BEGIN);
    let mut patched = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once(END) {
            Some((kind, rest)) if !kind.contains('\n') => {
                patched.push_str(&format!(
                    "map_.next_value::<::std::option::Option<crate::json::Word>>()?.and_then(|x| x.number(|name| {kind}::from_str_name(name).map(|x| x as i32))){rest}"
                ));
            }
            _ => {
                patched.push_str(BEGIN);
                patched.push_str(part);
            }
        }
    }
    patched
}

/// Keeps unknown numbers of the enums whose readers handle them. As zero, a wrong status would pass for the default,
/// and a newer tone for silence.
fn open_numbers(mut block: String) -> String {
    for kind in ["SipDialtone", "SipStatusCode"] {
        let closed = format!("map_.next_value::<{kind}>()? as i32");
        let open = format!(
            "map_.next_value::<crate::json::Word>()?.number(|name| {kind}::from_str_name(name).map(|x| x as i32)).unwrap_or_default()"
        );
        block = block.replace(&closed, &open);
    }
    block
}
