//! The one build for all tests and lints, and the cache of its dependencies.
//!
//! All builds name the whole workspace. Cargo then always chooses the same features, and compiles each dependency once.

use std::collections::BTreeSet;
use std::fs;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use crate::report::Report;
use crate::shell::{self, Exit, command};
use crate::step::Step;

/// The options with which Cargo and nextest share this build.
pub(crate) const OPTIONS: &str = "--workspace --config .config/optimised.toml";

const BUILD: &str = "cargo build --keep-going --message-format json-render-diagnostics";
const ALL_TARGETS: &str = "--lib --bins --tests --examples --bench *";
/// Without a test among the targets, Cargo would choose other features, and compile the dependencies again.
const BINARIES: &str = "--lib --bins --test tidy";
const FOLDER: &str = "target/debug";
/// The folders in which Cargo keeps the files of each unit of compilation, under names with the unit's hash. The
/// fingerprints come last, so that Cargo does not trust the files of an interrupted restore.
const UNIT_FOLDERS: [&str; 3] = ["build", "deps", ".fingerprint"];
const HASH_LEN: usize = 16;

/// Gives a new clone the compiled dependencies of the last build. Cargo compiles those again that do not fit.
pub(crate) fn restore_dependencies() {
    // Units of two builds may have the same name and yet not link with each other.
    let is_new = file_names(".fingerprint").all(|name| name.starts_with("tandem-xtask-"));
    if is_new {
        shell::run(command("tests/kit/cache restore dependencies latest").arg(FOLDER));
    }
}

/// The step that compiles every target.
pub(crate) fn all_targets() -> Step {
    Step::new(
        "build and lints",
        &format!("{BUILD} {ALL_TARGETS} {OPTIONS}"),
    )
}

/// Compiles the libraries and the binaries, and returns whether that has succeeded without a warning.
pub(crate) fn build_binaries(report: &Report) -> bool {
    let step = Step::new("binaries", &format!("{BUILD} {BINARIES} {OPTIONS}"));
    report.record(step.name(), || compile(&step, |_| {}))
}

/// Runs the step of [`all_targets`], and returns whether it has succeeded without a warning.
pub(crate) fn build_and_lint(report: &Report, step: &Step) -> bool {
    report.record(step.name(), || compile(step, save_dependencies))
}

/// Calls `on_built` with the hashes of the dependencies, also after warnings.
fn compile(step: &Step, on_built: impl FnOnce(&BTreeSet<String>)) -> Exit {
    let mut dependencies = BTreeSet::new();
    let mut has_warning = false;
    let mut exit = shell::run_reading(step.command(), |line| {
        if line.starts_with('{') {
            dependencies.extend(dependency_hashes(line).map(str::to_owned));
        } else if !is_progress(line) {
            // Cargo's count for a crate. Its other warnings are about the network, for example.
            has_warning |= line.starts_with("warning: `") && line.contains(" generated ");
            println!("build: {line}");
        }
    });
    if exit.has_passed {
        on_built(&dependencies);
    }
    exit.has_passed &= !has_warning;
    exit
}

fn is_progress(line: &str) -> bool {
    match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["Compiling", name, ..] => !name.starts_with("tandem-"),
        ["Downloaded", ..] => true,
        _ => false,
    }
}

/// The hashes in one of Cargo's JSON messages, if it is about a package of a registry.
///
/// Cargo knows the crates in a clone by the times of their files, so it could take those of another clone for current.
fn dependency_hashes(message: &str) -> impl Iterator<Item = &str> {
    let is_dependency = message.contains(r#""package_id":"registry+"#);
    message
        .split('"')
        .filter(move |_| is_dependency)
        .filter_map(|text| text.split_once(FOLDER)?.1.split('/').nth(2))
        .filter_map(unit_hash)
}

/// The hash in a name such as `libring-0123456789abcdef.rlib`.
fn unit_hash(name: &str) -> Option<&str> {
    let (_, hash) = name.split('.').next()?.rsplit_once('-')?;
    (hash.len() == HASH_LEN).then_some(hash)
}

fn save_dependencies(hashes: &BTreeSet<String>) {
    let key = BuildHasherDefault::<DefaultHasher>::new().hash_one(hashes);
    let paths = UNIT_FOLDERS.iter().flat_map(|folder| {
        file_names(folder)
            .filter(|name| unit_hash(name).is_some_and(|hash| hashes.contains(hash)))
            .map(move |name| format!("{folder}/{name}"))
    });
    let save = format!("tests/kit/cache save dependencies {key:x} {FOLDER}");
    shell::run(command(&save).args(paths));
}

fn file_names(folder: &str) -> impl Iterator<Item = String> {
    let entries = fs::read_dir(shell::root().join(FOLDER).join(folder));
    entries
        .into_iter()
        .flatten()
        .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_packages_of_registries_are_cached() {
        let files = r#""filenames":["/a/target/debug/deps/libring-0123456789abcdef.rlib"],"out_dir":"/a/target/debug/build/ring-fedcba9876543210/out""#;
        let dependency = format!(r#"{{"package_id":"registry+index#ring@0.17.14",{files}}}"#);
        let own = format!(r#"{{"package_id":"path+file:///a/crates/base/model#0.1.0",{files}}}"#);

        let hashes: Vec<_> = dependency_hashes(&dependency).collect();
        assert_eq!(hashes, ["0123456789abcdef", "fedcba9876543210"]);
        assert_eq!(dependency_hashes(&own).count(), 0);
    }
}
