//! `strum` derives names from variants, and these names are stored, and compared by programs. So a renamed variant must
//! keep its name, which `names.txt` records.

use std::collections::BTreeSet;
use std::fs;

use heck::{ToKebabCase as _, ToSnakeCase as _};
use syn::{Attribute, Item, ItemEnum, LitStr};

use super::{root, sources};

#[test]
fn derived_names_never_change() {
    let mut found = BTreeSet::new();
    for path in sources() {
        let text = fs::read_to_string(&path).expect("text");
        if !text.contains("strum") {
            continue;
        }
        let source_folder = path.ancestors().find(|folder| folder.ends_with("src"));
        let crate_name = source_folder.and_then(|folder| folder.parent()?.file_name()?.to_str());
        for item in syn::parse_file(&text).expect("Rust").items {
            if let Item::Enum(item) = item {
                let prefix = format!("{} {}", crate_name.expect("a crate"), item.ident);
                found.extend(names(&item).map(|names| format!("{prefix}: {names}")));
            }
        }
    }
    let listed = fs::read_to_string(root().join("tests/tidy/names.txt")).expect("text");
    let listed: BTreeSet<_> = listed.lines().map(str::to_owned).collect();
    let differences = Vec::from_iter(found.symmetric_difference(&listed));
    assert!(
        differences.is_empty(),
        "add new names to tests/tidy/names.txt, and keep a former one with #[strum(serialize)]: {differences:#?}"
    );
}

/// `None` for an enum without the attribute `strum`.
fn names(item: &ItemEnum) -> Option<String> {
    let case = option(&item.attrs)?;
    let names = item.variants.iter().map(|variant| {
        let name = variant.ident.to_string();
        option(&variant.attrs).unwrap_or_else(|| match case.as_str() {
            "kebab-case" => name.to_kebab_case(),
            "snake_case" => name.to_snake_case(),
            "PascalCase" => name,
            "lowercase" => name.to_lowercase(),
            "UPPERCASE" => name.to_uppercase(),
            other => panic!("add the case {other} here"),
        })
    });
    Some(Vec::from_iter(names).join(" "))
}

/// The text in the attribute `strum`: an enum's case, or a variant's own name.
fn option(attributes: &[Attribute]) -> Option<String> {
    let strum = attributes.iter().find(|one| one.path().is_ident("strum"))?;
    let mut text = None;
    let options = strum.parse_nested_meta(|option| {
        if let Ok(value) = option.value() {
            text = Some(value.parse::<LitStr>()?.value());
        }
        Ok(())
    });
    options.expect("options with texts");
    text
}
