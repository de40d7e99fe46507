//! The descriptors of the messages between nodes and on disk. No build contains them, so they are compiled from `proto/`.

use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use prost_reflect::{DescriptorPool, MessageDescriptor};

/// All packages in `proto/tandem`, with their imports.
pub static DESCRIPTORS: LazyLock<DescriptorPool> = LazyLock::new(|| {
    let proto = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../proto");
    let entries = |folder: &Path| {
        let entries = fs::read_dir(folder).expect("a folder");
        Vec::from_iter(entries.map(|entry| entry.expect("an entry").path()))
    };
    let files = entries(&proto.join("tandem"))
        .into_iter()
        .flat_map(|package| entries(&package))
        .flat_map(|version| entries(&version));
    let mut compiler = protox::Compiler::new([&proto]).expect("a folder");
    compiler.open_files(files).expect("valid");
    compiler.descriptor_pool()
});

pub(crate) fn message(package: &str, name: &str) -> MessageDescriptor {
    let name = format!("tandem.{package}.v1.{name}");
    DESCRIPTORS
        .get_message_by_name(&name)
        .unwrap_or_else(|| panic!("proto/ has no message {name}"))
}
