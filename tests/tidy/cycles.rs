//! Finds modules of one crate that depend on each other.
//!
//! Only siblings are compared, each together with its descendants. A parent and its child may name each other: the
//! parent declares the shared types, and the child has a part of the work. Test code does not count.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use syn::visit::{self, Visit};
use syn::{Attribute, Item, ItemMod, ItemUse, UseTree};

use super::Crate;

/// The segments of a path, from the root of the crate.
type ItemPath = Vec<String>;

/// A longer chain of re-exports is taken for a loop.
const MAX_REEXPORTS: usize = 8;

/// The modules of a crate, and the paths that each of them names.
#[derive(Default)]
struct Modules {
    declared: BTreeSet<ItemPath>,
    /// The target of each name that a `use` declares, by the path of that name.
    imports: BTreeMap<ItemPath, ItemPath>,
    /// Pairs of a module and a path that it names.
    mentions: Vec<(ItemPath, ItemPath)>,
}

impl Modules {
    fn read(root_file: &Path) -> Self {
        let mut modules = Self::default();
        let mut reader = Reader {
            modules: &mut modules,
            source_folder: root_file.parent().expect("a folder"),
            current: Vec::new(),
        };
        reader.read_file(root_file);
        modules
    }

    /// The module that defines the item at `path`.
    fn definition(&self, path: &ItemPath) -> ItemPath {
        let mut path = path.clone();
        let mut module = Vec::new();
        for _ in 0..MAX_REEXPORTS {
            let depth = (1..=path.len())
                .take_while(|depth| self.declared.contains(&path[..*depth]))
                .count();
            module = path[..depth].to_vec();
            let Some(target) = path.get(..=depth).and_then(|name| self.imports.get(name)) else {
                break;
            };
            path = [target, &path[depth + 1..]].concat();
        }
        module
    }

    /// The dependencies between siblings, each with one item as evidence.
    fn dependencies(&self) -> BTreeMap<(String, String), String> {
        let mut dependencies = BTreeMap::new();
        for (user, path) in &self.mentions {
            let used = self.definition(path);
            let Some(fork) = user.iter().zip(&used).position(|(one, other)| one != other) else {
                continue;
            };
            let siblings = (user[..=fork].join("::"), used[..=fork].join("::"));
            let evidence = format!("{} uses {}", user.join("::"), path.join("::"));
            dependencies.entry(siblings).or_insert(evidence);
        }
        dependencies
    }

    /// The evidence of each dependency that is part of a cycle.
    fn cycles(&self) -> Vec<String> {
        let dependencies = self.dependencies();
        let reaches = |start: &String, goal: &String| {
            let mut seen = BTreeSet::new();
            let mut open = vec![start];
            while let Some(module) = open.pop() {
                if seen.insert(module) {
                    let used = dependencies.keys().filter(|(user, _)| user == module);
                    open.extend(used.map(|(_, used)| used));
                }
            }
            seen.contains(goal)
        };
        dependencies
            .iter()
            .filter(|((user, used), _)| reaches(used, user))
            .map(|(_, evidence)| evidence.clone())
            .collect()
    }
}

struct Reader<'a> {
    modules: &'a mut Modules,
    source_folder: &'a Path,
    current: ItemPath,
}

impl Reader<'_> {
    fn read_file(&mut self, path: &Path) {
        let text = fs::read_to_string(path).expect("text");
        let file = syn::parse_file(&text).expect("Rust code");
        self.visit_file(&file);
    }

    /// Resolves `crate`, `self` and `super`. Other paths count as relative, so those of other crates lead to the
    /// current module itself.
    fn absolute(&self, written: &[String]) -> ItemPath {
        let mut path = self.current.clone();
        for segment in written {
            match segment.as_str() {
                "crate" => path.clear(),
                "self" => {}
                "super" => {
                    path.pop();
                }
                _ => path.push(segment.clone()),
            }
        }
        path
    }

    fn mention(&mut self, written: &[String]) {
        let path = self.absolute(written);
        self.modules.mentions.push((self.current.clone(), path));
    }

    fn read_use(&mut self, prefix: &[String], tree: &UseTree) {
        let extended = |name: &syn::Ident| [prefix, &[name.to_string()]].concat();
        match tree {
            UseTree::Path(path) => self.read_use(&extended(&path.ident), &path.tree),
            UseTree::Name(name) => self.import(&extended(&name.ident), &name.ident),
            UseTree::Rename(rename) => self.import(&extended(&rename.ident), &rename.rename),
            UseTree::Glob(_) => self.mention(prefix),
            UseTree::Group(group) => {
                for tree in &group.items {
                    self.read_use(prefix, tree);
                }
            }
        }
    }

    fn import(&mut self, written: &[String], name: &syn::Ident) {
        self.mention(written);
        let name = self.absolute(&[name.to_string()]);
        let target = self.absolute(written);
        self.modules.imports.insert(name, target);
    }
}

impl<'ast> Visit<'ast> for Reader<'_> {
    fn visit_item(&mut self, item: &'ast Item) {
        if let Item::Mod(ItemMod { attrs, .. }) | Item::Use(ItemUse { attrs, .. }) = item
            && attrs.iter().any(is_for_tests)
        {
            return;
        }
        visit::visit_item(self, item);
    }

    fn visit_item_mod(&mut self, module: &'ast ItemMod) {
        self.current.push(module.ident.to_string());
        self.modules.declared.insert(self.current.clone());
        if module.content.is_some() {
            visit::visit_item_mod(self, module);
        } else {
            let stem = self.source_folder.join(self.current.join("/"));
            let files = [stem.with_extension("rs"), stem.join("mod.rs")];
            if let Some(file) = files.iter().find(|file| file.exists()) {
                self.read_file(file);
            }
        }
        self.current.pop();
    }

    fn visit_item_use(&mut self, item: &'ast ItemUse) {
        self.read_use(&[], &item.tree);
    }

    fn visit_path(&mut self, path: &'ast syn::Path) {
        let segments = path.segments.iter();
        let written: Vec<_> = segments.map(|one| one.ident.to_string()).collect();
        self.mention(&written);
        visit::visit_path(self, path);
    }

    /// `pub(in crate::a)` names a module, but does not use it.
    fn visit_visibility(&mut self, _: &'ast syn::Visibility) {}
}

fn is_for_tests(attribute: &Attribute) -> bool {
    let list = attribute.meta.require_list();
    list.is_ok_and(|list| list.path.is_ident("cfg") && list.tokens.to_string() == "test")
}

#[test]
fn modules_have_no_cycles() {
    let mut cycles = BTreeMap::new();
    for row in Crate::all() {
        let library = row.folder.join("src/lib.rs");
        if library.exists() {
            cycles.insert(row.package, Modules::read(&library).cycles());
        }
    }
    assert!(cycles.len() > 20, "only {} crates were found", cycles.len());
    cycles.retain(|_, cycle| !cycle.is_empty());
    assert!(cycles.is_empty(), "{cycles:#?}");
}

#[test]
fn cycle_through_a_reexport_is_found() {
    let code = "
        pub use a::A;
        mod a { pub struct A(crate::b::inner::B); }
        mod b { pub mod inner { use crate::A; pub struct B; } }
        mod c { use crate::a::A; #[cfg(test)] mod tests { use crate::d::D; } }
        mod d { use super::c; pub struct D; }
    ";
    let folder = tempfile::tempdir().expect("a folder");
    let library = folder.path().join("lib.rs");
    fs::write(&library, code).expect("written");

    assert_eq!(
        Modules::read(&library).cycles(),
        ["a uses b::inner::B", "b::inner uses A"]
    );
}
