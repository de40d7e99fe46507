//! Generates `docs/reference/configuration.md` and the JSON schema for editors.

use std::fs;
use std::path::Path;

use super::Config;
use super::schema::{Schema, json_schema};

const INTRODUCTION: &str = r#"# Configuration

<!-- Generated from crates/node/src/config/sections by its tests. -->

A node reads one TOML file. This one is complete, because every section may be left out:

```toml
[http]
listen = "0.0.0.0:7880"

[api.keys]
my-key = "a random secret of at least 32 characters"
```

```sh
tandem config check node.toml    # lists every mistake, with its line
tandem config show node.toml     # prints the file with every key, its meaning and its default
tandem serve --config node.toml
```

To get completion and checks in an editor with Taplo or Even Better TOML, copy [configuration.schema.json](../configuration.schema.json)
beside the file, and begin the file with the line `#:schema ./configuration.schema.json`.

A duration is a string of whole numbers with the units `ms`, `s`, `m`, `h` and `d`, such as `"500ms"` or `"1h30m"`. A network is
written `"10.0.0.0/8"`, or as a single address. A key that is marked *required* is needed only if the file has its section.
"#;

/// Writes both files again if they are outdated, and then fails once.
#[test]
fn reference_is_current() {
    let mut page = INTRODUCTION.to_owned();
    write_subsections(&mut page, "", &Schema::of::<Config>());
    let schema = format!("{:#}\n", json_schema::<Config>());

    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs");
    let mut outdated = Vec::new();
    for (name, text) in [
        ("reference/configuration.md", page),
        ("configuration.schema.json", schema),
    ] {
        if fs::read_to_string(docs.join(name)).unwrap_or_default() != text {
            fs::write(docs.join(name), text).expect("docs is writable");
            outdated.push(name);
        }
    }
    assert!(
        outdated.is_empty(),
        "{outdated:?} in docs were outdated and have been generated again: commit them"
    );
}

fn write_subsections(page: &mut String, prefix: &str, section: &Schema) {
    for (name, key) in &section.properties {
        let path = format!("{prefix}{name}");
        let named_tables = key.named_values().filter(|values| values.is_table());
        if let Some(table) = key.table_items() {
            write_section(page, &format!("[[{path}]]"), key, table);
        } else if let Some(table) = named_tables {
            write_section(page, &format!("[{path}.NAME]"), key, table);
        } else if key.is_table() {
            write_section(page, &format!("[{path}]"), key, key);
            write_subsections(page, &format!("{path}."), key);
        }
    }
}

/// `key` is the key of the section in its parent, and `table` has the keys inside.
fn write_section(page: &mut String, heading: &str, key: &Schema, table: &Schema) {
    *page += &format!("\n## `{heading}`\n\n{}\n", meaning(key));
    if let Some(default) = &key.notes.default {
        let default = toml::Value::try_from(default).expect("a default has a form in TOML");
        *page += &format!("\nDefault: `{default}`\n");
    }
    if table.properties.is_empty() {
        return;
    }
    *page += "\n| Key | Values | Default | Meaning |\n|---|---|---|---|\n";
    for (name, key) in &table.properties {
        if key.is_table() || key.table_items().is_some() {
            continue;
        }
        let default = match &key.notes.default {
            Some(default) => format!("`{default}`"),
            None if table.required.contains(name) => "*required*".to_owned(),
            None => String::new(),
        };
        *page += &format!(
            "| `{name}` | {} | {default} | {} |\n",
            key.allowed_values(),
            meaning(key)
        );
    }
}

/// Returns the doc comment of a key in one line, followed by those of its variants.
fn meaning(key: &Schema) -> String {
    assert!(
        !key.notes.description.is_empty(),
        "every key needs a doc comment"
    );
    let mut text = key.notes.description.clone();
    for variant in key.variants() {
        text += &format!("<br>`{}`: {}", variant.name, variant.description);
    }
    text.replace('\n', " ")
}
