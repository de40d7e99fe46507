//! Finds the tests that a change can affect.

use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;

use crate::shell::{self, command};

/// Files that every crate is built with.
const WORKSPACE_FILES: [&str; 6] = [
    ".cargo/",
    ".clippy.toml",
    ".config/",
    "Cargo.",
    "crates/cluster/consensus/no-histogram/",
    "rust-toolchain.toml",
];

/// The files that differ from a revision, whether they are committed or not.
pub(crate) struct Changes {
    base: String,
    paths: BTreeSet<String>,
}

impl Changes {
    /// Without a revision, the changes that the main branch lacks.
    ///
    /// # Errors
    /// Git's message, if it does not know the revision.
    pub(crate) fn since(revision: Option<&str>) -> Result<Self, String> {
        let base = revision.map_or_else(fork_point, str::to_owned);
        let changed = git(&format!("diff --name-only --no-renames {base} --"))?;
        let added = git("ls-files --others --exclude-standard")?;
        let paths = changed.into_iter().chain(added).collect();
        Ok(Self { base, paths })
    }

    /// Whether the path of a changed file begins with one of these.
    pub(crate) fn touch(&self, prefixes: &[&str]) -> bool {
        self.code()
            .any(|path| prefixes.iter().any(|prefix| path.starts_with(prefix)))
    }

    /// Whether a page has changed whose path begins with one of these.
    pub(crate) fn touch_pages(&self, prefixes: &[&str]) -> bool {
        let mut pages = self.paths.iter().filter(|path| is_page(path));
        pages.any(|path| prefixes.iter().any(|prefix| path.starts_with(prefix)))
    }

    /// Nextest's filter for the tests of the changed packages; `None` if there are none.
    pub(crate) fn own_tests(&self) -> Option<String> {
        let packages = self.code().filter_map(|path| package(path));
        union(packages.map(|package| format!("package(={package})")))
    }

    /// Nextest's filter for the tests of all packages that use changed code; `None` if there are none.
    pub(crate) fn dependent_tests(&self) -> Option<String> {
        if self.touch(&WORKSPACE_FILES) {
            return Some("all()".to_owned());
        }
        // No other package uses the tests of a crate.
        let packages = self
            .code()
            .filter(|path| !is_test_of_crate(path))
            .filter_map(|path| package(path));
        union(packages.map(|package| format!("rdeps(={package})")))
    }

    fn code(&self) -> impl Iterator<Item = &String> {
        self.paths.iter().filter(|path| !is_page(path))
    }
}

impl fmt::Display for Changes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "files that differ from {}: {}",
            self.base,
            self.paths.len()
        )
    }
}

/// The commit at which this branch has left the main branch.
fn fork_point() -> String {
    ["origin/HEAD", "origin/main", "main"]
        .iter()
        .find_map(|branch| git(&format!("merge-base HEAD {branch}")).ok()?.pop())
        .unwrap_or_else(|| "HEAD".to_owned())
}

fn is_page(path: &str) -> bool {
    path.ends_with(".md") || (path.starts_with("docs/") && !path.ends_with(".mjs"))
}

/// The package that a file belongs to, or whose tests check it.
fn package(path: &str) -> Option<String> {
    let name = match path.split('/').collect::<Vec<_>>()[..] {
        ["crates", ..] => crate_folder(path)?.file_name()?.to_str()?,
        ["loadtest", "src" | "tests" | "Cargo.toml", ..] => "loadtest",
        ["tests", "fuzz", ..] => "fuzz",
        ["proto", "tandem", "events" | "raft", ..] => "consensus",
        ["proto", ..] => "wire",
        _ => return None,
    };
    Some(format!("tandem-{name}"))
}

/// The folder of the crate that has a file. `None` if the crate has been removed, because nextest refuses its name.
fn crate_folder(path: &str) -> Option<&Path> {
    Path::new(path)
        .ancestors()
        .take_while(|folder| folder.starts_with("crates"))
        .filter(|folder| shell::root().join(folder).join("Cargo.toml").exists())
        .last()
}

fn is_test_of_crate(path: &str) -> bool {
    crate_folder(path).is_some_and(|folder| {
        ["tests", "benches", "examples"]
            .iter()
            .any(|part| Path::new(path).starts_with(folder.join(part)))
    })
}

fn union(filters: impl Iterator<Item = String>) -> Option<String> {
    BTreeSet::from_iter(filters)
        .into_iter()
        .reduce(|all, next| format!("{all} + {next}"))
}

fn git(arguments: &str) -> Result<Vec<String>, String> {
    let output = command(&format!("git -c core.quotePath=false {arguments}"))
        .output()
        .map_err(|error| format!("git does not start: {error}"))?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).into_owned());
    }
    Ok(String::from_utf8_lossy(&output.stdout)
        .lines()
        .map(str::to_owned)
        .collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filters(paths: &[&str]) -> [String; 2] {
        let changes = Changes {
            base: String::new(),
            paths: paths.iter().map(ToString::to_string).collect(),
        };
        [changes.own_tests(), changes.dependent_tests()].map(Option::unwrap_or_default)
    }

    #[test]
    fn source_selects_its_dependents() {
        assert_eq!(
            filters(&[
                "crates/calls/dispatch/src/lib.rs",
                "crates/calls/gateway/tests/gateway/main.rs"
            ]),
            [
                "package(=tandem-dispatch) + package(=tandem-gateway)",
                "rdeps(=tandem-dispatch)"
            ]
        );
    }

    #[test]
    fn lock_file_selects_everything() {
        assert_eq!(filters(&["Cargo.lock"]), ["", "all()"]);
    }

    #[test]
    fn pages_and_removed_crates_select_no_package() {
        let paths = [
            "crates/calls/dispatch/NOTES.md",
            "docs/setup/cli.md",
            "crates/removed/src/lib.rs",
        ];

        assert_eq!(filters(&paths), ["", ""]);
    }
}
