//! Checks rules of this workspace that the compiler and clippy do not cover.

mod attributes;
mod cycles;
mod gateway;
mod licences;
mod links;
mod manual;
mod message_sizes;
mod names;
mod observability;
mod security;
mod targets;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use cargo_metadata::{DependencyKind, MetadataCommand, PackageId};

/// The layers whose crates are pure.
const PURE_LAYERS: [&str; 2] = ["vocabulary", "core"];

/// Crates that no core may depend on, directly or indirectly.
const IMPURE: [&str; 9] = [
    "tokio", "tonic", "sled", "mio", "socket2", "nix", "rustix", "openraft", "axum",
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .ancestors()
        .nth(2)
        .expect("the workspace")
        .to_owned()
}

/// A row of the table in crates/README.md.
struct Crate {
    layer: String,
    folder: PathBuf,
    package: String,
}

impl Crate {
    /// In the order of the table: a crate may use those before it.
    fn all() -> Vec<Self> {
        let map = fs::read_to_string(root().join("crates/README.md")).expect("text");
        let crates: Vec<_> = map.lines().filter_map(Self::of_row).collect();
        assert!(crates.len() > 40, "only {} rows were found", crates.len());
        crates
    }

    fn of_row(row: &str) -> Option<Self> {
        let (layer, rest) = row.strip_prefix("| ")?.split_once(" | [`")?;
        let (name, rest) = rest.split_once("`](")?;
        let (folder, _) = rest.split_once(')')?;
        Some(Self {
            layer: layer.to_owned(),
            folder: root().join("crates").join(folder),
            package: format!("tandem-{name}"),
        })
    }

    fn cores() -> Vec<Self> {
        let mut crates = Self::all();
        crates.retain(|row| PURE_LAYERS.contains(&row.layer.as_str()));
        crates
    }
}

#[test]
fn dependencies_point_down() {
    let metadata = MetadataCommand::new()
        .manifest_path(root().join("Cargo.toml"))
        .no_deps()
        .exec()
        .expect("metadata");
    let crates = Crate::all();
    let row_of = |package: &str| crates.iter().position(|row| row.package == package);
    let mut wrong = Vec::new();
    for package in &metadata.packages {
        if !package.manifest_path.starts_with(root().join("crates")) {
            continue;
        }
        let Some(own) = row_of(&package.name) else {
            wrong.push(format!("crates/README.md lacks {}", package.name));
            continue;
        };
        for dependency in &package.dependencies {
            let is_later = row_of(&dependency.name).is_some_and(|other| other >= own);
            if is_later && dependency.kind == DependencyKind::Normal {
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
    let cores = Crate::cores();
    for package in &metadata.packages {
        if !cores.iter().any(|core| core.package == *package.name) {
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
    let cores = Crate::cores();
    let mut wrong = Vec::new();
    for path in sources() {
        if !cores.iter().any(|core| path.starts_with(&core.folder)) {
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
fn only_peers_opens_channels_between_nodes() {
    // `trust` connects nodes that are no members yet, and `telemetry` exports spans.
    let allowed = ["cluster/peers", "cluster/trust", "base/telemetry"]
        .map(|name| root().join("crates").join(name));
    let forbidden = [
        "tonic::transport::Endpoint",
        "Endpoint::from_",
        "\"tandem-cluster\"",
        "check_sender",
    ];
    let wrong: Vec<_> = sources()
        .into_iter()
        .filter(|path| path.starts_with(root().join("crates")))
        .filter(|path| !allowed.iter().any(|folder| path.starts_with(folder)))
        .filter(|path| {
            let code = production(&fs::read_to_string(path).expect("text")).join("\n");
            forbidden.iter().any(|name| code.contains(name))
        })
        .collect();
    assert!(wrong.is_empty(), "use tandem_peers::Peers in {wrong:#?}");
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
