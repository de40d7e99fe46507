//! Finds names of participant attributes that bypass the table in `tandem_model::attribute`.

use std::fs;

use super::{production, root, sources};

/// The table, and code whose settings, files and spans have names like those of attributes.
const EXEMPT: [&str; 4] = [
    "crates/base/model/src/attribute",
    "crates/base/telemetry",
    "crates/node",
    "crates/xtask",
];

#[test]
fn attributes_are_named_by_the_table() {
    let mut wrong = Vec::new();
    for path in sources() {
        if EXEMPT
            .iter()
            .any(|folder| path.starts_with(root().join(folder)))
        {
            continue;
        }
        let text = fs::read_to_string(&path).expect("text");
        for (index, line) in production(&text).into_iter().enumerate() {
            if names_attribute(line.trim()) {
                wrong.push(format!("{}:{}: {}", path.display(), index + 1, line.trim()));
            }
        }
    }
    assert!(
        wrong.is_empty(),
        "add a row to the table, and use its constant: {wrong:#?}"
    );
}

#[test]
fn literal_names_are_found() {
    assert!(names_attribute(r#"const NEW: &str = "sip.newThing";"#));
    assert!(names_attribute(r#"format!("tandem.voice.{key}")"#));
    assert!(names_attribute(r#"one.attributes.get("colour")"#));
}

fn names_attribute(line: &str) -> bool {
    // Serde and clap take only literals.
    if line.starts_with("//") || line.starts_with("#[") {
        return false;
    }
    [
        "attributes.get(\"",
        "attributes.contains_key(\"",
        "attributes[\"",
    ]
    .iter()
    .any(|read| line.contains(read))
        || line.split('"').skip(1).step_by(2).any(is_attribute)
}

fn is_attribute(literal: &str) -> bool {
    // Protobuf packages have a version, and RPC methods begin with a capital.
    let is_other = |part: &str| part == "v1" || part.starts_with(char::is_uppercase);
    ["tandem.", "sip.", "lk."]
        .iter()
        .any(|prefix| literal.starts_with(prefix))
        && !literal.contains(' ')
        && !literal.split('.').any(is_other)
}
