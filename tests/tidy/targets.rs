//! Finds tests that would never run: Cargo reports none of these mistakes.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use cargo_metadata::{Metadata, MetadataCommand, Target};
use syn::{Item, ItemMod};

use super::{Crate, files, root};

fn metadata() -> Metadata {
    MetadataCommand::new()
        .manifest_path(root().join("Cargo.toml"))
        .no_deps()
        .exec()
        .expect("metadata")
}

fn targets() -> Vec<Target> {
    metadata()
        .packages
        .into_iter()
        .flat_map(|package| package.targets)
        .collect()
}

/// The root file of a target, and the files that its `mod` declarations reach.
fn module_files(target: &Target) -> BTreeSet<PathBuf> {
    let root_file = target.src_path.as_std_path();
    let mut found = BTreeSet::new();
    add_file(root_file, root_file.parent().expect("a folder"), &mut found);
    found
}

/// `folder` has the files of the modules that `file` declares.
fn add_file(file: &Path, folder: &Path, found: &mut BTreeSet<PathBuf>) {
    found.insert(file.to_owned());
    let text = fs::read_to_string(file).expect("text");
    let items = syn::parse_file(&text).expect("Rust code").items;
    add_modules(&items, folder, found);
}

fn add_modules(items: &[Item], folder: &Path, found: &mut BTreeSet<PathBuf>) {
    for item in items {
        let Item::Mod(module) = item else {
            continue;
        };
        let inner = folder.join(module.ident.to_string());
        if let Some((_, items)) = &module.content {
            add_modules(items, &inner, found);
        } else if !is_borrowed(module) {
            let file = [inner.with_extension("rs"), inner.join("mod.rs")]
                .into_iter()
                .find(|file| file.is_file())
                .expect("the module's file");
            add_file(&file, &inner, found);
        }
    }
}

/// A module with `#[path]` belongs to another target, which runs its tests.
fn is_borrowed(module: &ItemMod) -> bool {
    module
        .attrs
        .iter()
        .any(|attribute| attribute.path().is_ident("path"))
}

fn has_tests(file: &Path) -> bool {
    fs::read_to_string(file)
        .expect("text")
        .lines()
        .map(str::trim_start)
        .any(|line| line.starts_with("#[test]") || line.starts_with("#[tokio::test"))
}

/// Rustdoc takes a block of code for a test unless the block names another language.
fn has_doc_tests(text: &str) -> bool {
    text.lines()
        .map(str::trim_start)
        .filter_map(|line| line.strip_prefix("///").or(line.strip_prefix("//!")))
        .filter_map(|line| line.trim_start().strip_prefix("```"))
        .step_by(2)
        .any(|language| language != "text")
}

#[test]
fn untested_targets_have_no_tests() {
    let wrong: Vec<_> = targets()
        .iter()
        .filter(|target| !target.test)
        .flat_map(module_files)
        .filter(|file| has_tests(file))
        .collect();
    assert!(
        wrong.is_empty(),
        "move these tests to tests/, or remove `test = false` from Cargo.toml: {wrong:#?}"
    );
}

#[test]
fn workspace_enables_the_scenarios() {
    let is_enabled = metadata()
        .packages
        .iter()
        .flat_map(|package| &package.dependencies)
        .filter(|dependency| dependency.name == "tandem-test-kit")
        .flat_map(|dependency| &dependency.features)
        .any(|feature| feature == "scenarios");
    assert!(
        is_enabled,
        "enable test-kit's feature `scenarios` in tests/tidy/Cargo.toml"
    );
}

#[test]
fn plain_cargo_test_runs_the_cores_and_the_binary() {
    let found: BTreeSet<_> = metadata()
        .workspace_default_packages()
        .iter()
        .map(|package| package.name.to_string())
        .collect();
    let expected: BTreeSet<_> = Crate::cores()
        .into_iter()
        .map(|core| core.package)
        .chain(["tandem-node".to_owned()])
        .collect();
    assert_eq!(found, expected, "correct `default-members` in Cargo.toml");
}

#[test]
fn test_programs_declare_all_their_files() {
    let mut wrong = Vec::new();
    for target in targets() {
        if target.is_test() && target.src_path.ends_with("main.rs") {
            let declared = module_files(&target);
            let folder = target.src_path.as_std_path().parent().expect("a folder");
            let present = files(folder).into_iter();
            wrong.extend(present.filter(|file| !declared.contains(file)));
        }
    }
    assert!(wrong.is_empty(), "add a `mod` for {wrong:#?}");
}

#[test]
fn libraries_have_no_doc_tests() {
    for library in targets().iter().filter(|target| target.is_lib()) {
        assert!(
            !library.doctest,
            "set `doctest = false` for {}",
            library.name
        );
        for file in module_files(library) {
            assert!(
                !has_doc_tests(&fs::read_to_string(&file).expect("text")),
                "{}: examples in comments never run; write a test, or mark the block as `text`",
                file.display()
            );
        }
    }
}

#[test]
fn doc_tests_are_found() {
    assert!(has_doc_tests("/// ```\n/// run();\n/// ```"));
    assert!(has_doc_tests("//! ```rust\n//! run();\n//! ```"));
    assert!(!has_doc_tests("//! ```text\n//! a picture\n//! ```"));
}
