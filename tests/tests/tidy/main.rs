//! Checks rules of this workspace that the compiler and clippy do not cover.

mod cycles;
mod licences;
mod links;
mod observability;
mod security;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use cargo_metadata::{DependencyKind, MetadataCommand, PackageId};

/// Crates by layer, lowest first. A crate may use lower layers, and crates before it in its own layer.
const LAYERS: [(&str, &[&str]); 5] = [
    ("vocabulary", &["model"]),
    (
        "core",
        &[
            "limits",
            "twiml",
            "provisioning",
            "sip-proto",
            "dispatch",
            "rtp-proto",
            "audio",
            "call",
            "room",
            "agents",
            "registrar",
            "failover",
            "stream-proto",
        ],
    ),
    (
        "adapter",
        &[
            "wire",
            "http-client",
            "telemetry",
            "tcp-io",
            "atomic-file",
            "consensus",
            "sip-trace",
            "sip-io",
            "rtp-io",
            "rtc-io",
            "turn",
            "rooms",
            "streams",
            "recorder",
            "webhooks",
            "livekit-client",
        ],
    ),
    (
        "application",
        &[
            "call-log",
            "control-plane",
            "coordination",
            "api-base",
            "api-livekit",
            "api-accounts",
            "api-admin",
            "signalling",
            "api-videosdk",
            "api-twilio",
            "api",
            "gateway",
        ],
    ),
    ("binary", &["cli", "node"]),
];

/// Crates that no core may depend on, directly or indirectly.
const IMPURE: [&str; 9] = [
    "tokio", "tonic", "sled", "mio", "socket2", "nix", "rustix", "openraft", "axum",
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .expect("the workspace")
        .to_owned()
}

fn place(name: &str) -> Option<(usize, usize)> {
    let name = name.strip_prefix("tandem-")?;
    LAYERS.iter().enumerate().find_map(|(layer, (_, crates))| {
        crates
            .iter()
            .position(|other| *other == name)
            .map(|index| (layer, index))
    })
}

#[test]
fn dependencies_point_down() {
    let metadata = MetadataCommand::new()
        .manifest_path(root().join("Cargo.toml"))
        .no_deps()
        .exec()
        .expect("metadata");
    let mut wrong = Vec::new();
    for package in &metadata.packages {
        let Some(own) = place(&package.name) else {
            continue;
        };
        for dependency in package
            .dependencies
            .iter()
            .filter(|one| one.kind == DependencyKind::Normal)
        {
            if place(&dependency.name).is_some_and(|other| other >= own) {
                wrong.push(format!("{} uses {}", package.name, dependency.name));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn cores_have_no_io_dependencies() {
    let metadata = MetadataCommand::new()
        .manifest_path(root().join("Cargo.toml"))
        .exec()
        .expect("metadata");
    let resolve = metadata.resolve.as_ref().expect("a graph");
    let names: BTreeMap<_, _> = metadata
        .packages
        .iter()
        .map(|package| (&package.id, package.name.to_string()))
        .collect();
    let normal = |id: &PackageId| -> Vec<PackageId> {
        let node = resolve
            .nodes
            .iter()
            .find(|node| node.id == *id)
            .expect("a node");
        let is_normal = |dependency: &&cargo_metadata::NodeDep| {
            dependency
                .dep_kinds
                .iter()
                .any(|kind| kind.kind == DependencyKind::Normal && kind.target.is_none())
        };
        node.deps
            .iter()
            .filter(is_normal)
            .map(|dependency| dependency.pkg.clone())
            .collect()
    };
    for package in &metadata.packages {
        if place(&package.name).is_none_or(|(layer, _)| layer > 1) {
            continue;
        }
        let mut seen = BTreeSet::new();
        let mut open = vec![package.id.clone()];
        while let Some(id) = open.pop() {
            if seen.insert(id.clone()) {
                open.extend(normal(&id));
            }
        }
        let linked: Vec<_> = seen
            .iter()
            .map(|id| names[id].as_str())
            .filter(|name| IMPURE.contains(name))
            .collect();
        assert!(linked.is_empty(), "{} links {linked:?}", package.name);
    }
}

#[test]
fn cores_have_no_locks_or_clocks() {
    let forbidden = [
        "Mutex",
        "RwLock",
        "Condvar",
        "Instant::now",
        "SystemTime",
        "thread::",
        "async fn",
    ];
    let crates = root().join("crates");
    let cores: Vec<_> = LAYERS[..2]
        .iter()
        .flat_map(|(_, names)| names.iter().map(|name| crates.join(name)))
        .collect();
    let mut wrong = Vec::new();
    for path in sources() {
        if !cores.iter().any(|core| path.starts_with(core)) {
            continue;
        }
        let text = fs::read_to_string(&path).expect("text");
        for (number, line) in production(&text).iter().enumerate() {
            if forbidden.iter().any(|one| line.contains(one)) {
                wrong.push(format!(
                    "{}:{}: {}",
                    path.display(),
                    number + 1,
                    line.trim()
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// All handwritten Rust files below `folder`, with their tests.
fn files(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut open = vec![folder.to_owned()];
    while let Some(directory) = open.pop() {
        for entry in fs::read_dir(&directory).expect("a folder") {
            let path = entry.expect("an entry").path();
            let is_skipped = path.ends_with("generated") || path.ends_with("target");
            if path.is_dir() && !is_skipped {
                open.push(path);
            } else if path.extension().is_some_and(|end| end == "rs") {
                files.push(path);
            }
        }
    }
    files
}

/// The files of production code.
fn sources() -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut open = vec![root().join("crates"), root().join("loadtest/src")];
    while let Some(directory) = open.pop() {
        for entry in fs::read_dir(&directory).expect("a folder") {
            let path = entry.expect("an entry").path();
            let name = path
                .file_name()
                .and_then(|name| name.to_str())
                .unwrap_or_default();
            if path.is_dir()
                && !["generated", "target", "tests", "benches", "examples"].contains(&name)
            {
                open.push(path);
            } else if name.ends_with(".rs") && name != "tests.rs" && !name.ends_with("_tests.rs") {
                files.push(path);
            }
        }
    }
    files
}

/// The lines of a file before its tests.
fn production(text: &str) -> Vec<&str> {
    text.lines()
        .take_while(|line| *line != "#[cfg(test)]")
        .collect()
}

#[test]
fn no_stubs_and_no_unbounded_queues() {
    // Assembled at run time, so that a search for these macros does not find this list.
    let macros = ["todo", "unimplemented", "dbg"].map(|name| format!("{name}!("));
    let others = [
        "#[ignore",
        "unbounded_channel(",
        "crossbeam_channel::unbounded",
    ];
    let forbidden: Vec<_> = others
        .into_iter()
        .chain(macros.iter().map(String::as_str))
        .collect();
    let mut wrong = Vec::new();
    for path in sources() {
        let text = fs::read_to_string(&path).expect("text");
        for (number, line) in text.lines().enumerate() {
            if forbidden.iter().any(|one| line.contains(one)) {
                wrong.push(format!(
                    "{}:{}: {}",
                    path.display(),
                    number + 1,
                    line.trim()
                ));
            }
        }
        for (number, line) in production(&text).iter().enumerate() {
            if line.contains(".unwrap()") {
                wrong.push(format!(
                    "{}:{}: {}",
                    path.display(),
                    number + 1,
                    line.trim()
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn every_crate_has_docs() {
    for path in sources() {
        if path.ends_with("src/lib.rs") {
            let text = fs::read_to_string(&path).expect("text");
            assert!(
                text.starts_with("//! "),
                "{} has no documentation",
                path.display()
            );
        }
    }
}
