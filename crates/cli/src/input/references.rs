//! References in the texts of a file: `${env:NAME}` and `${file:PATH}`. With `|stored` before the brace, a missing
//! secret keeps the one that the cluster has. `$${` stands for `${`.

use std::path::Path;
use std::{env, io};

use serde_json::Value;
use tandem_model::WebhookUrl;
use tandem_wire::document::{EGRESS, STORED, is_secret, visit_texts};

use super::pointer::{field_pointer, snake};
use super::schema::Violation;

const FALLBACK: &str = "|stored";
const SYNTAX: &str = "write ${env:NAME} or ${file:PATH}, or $${ for a literal ${";
/// The keys that may hold the object in a file for `create` or `update`.
const WRAPPERS: [&str; 4] = ["trunk.", "dispatch_rule.", "replace.", "update."];

/// A problem and its remedy. Neither may quote a secret.
type Failure = (String, &'static str);

pub(crate) fn to_variable(name: &str) -> String {
    format!("${{env:{name}{FALLBACK}}}")
}

/// Replaces the references of the object at `pointer`. Paths are relative to `folder`.
pub(crate) fn resolve(fields: &mut Value, pointer: &str, folder: &Path) -> Vec<Violation> {
    let mut violations = Vec::new();
    visit_texts(
        fields,
        "",
        &mut |path, text| match expand(text, is_secret(path), folder) {
            Ok(expanded) => *text = expanded,
            Err((problem, remedy)) => violations.push(Violation {
                pointer: field_pointer(pointer, path),
                problem,
                remedy: remedy.to_owned(),
            }),
        },
    );
    violations
}

/// Replaces the references in the password of a file for `create` or `update`, and refuses those in other secrets.
///
/// Such a file is often the output of `get`, which has the PINs and texts that other users have written. Their
/// references must not read this machine's variables and files.
pub(crate) fn resolve_password(request: &mut Value, folder: &Path) -> Vec<Violation> {
    let mut violations = Vec::new();
    visit_texts(request, "", &mut |path, text| {
        let name = snake(path);
        let field = WRAPPERS
            .into_iter()
            .find_map(|wrapper| name.strip_prefix(wrapper))
            .unwrap_or(name.as_str());
        if !is_secret(field) || !(text.contains("${env:") || text.contains("${file:")) {
            return;
        }
        let outcome: Result<String, Failure> = if field == "auth_password" {
            expand(text, false, folder)
        } else {
            Err((
                "this command resolves references only in auth_password".to_owned(),
                "write the value itself, or use `tandem apply`",
            ))
        };
        match outcome {
            Ok(expanded) => *text = expanded,
            Err((problem, remedy)) => violations.push(Violation {
                pointer: field_pointer("", path),
                problem,
                remedy: remedy.to_owned(),
            }),
        }
    });
    violations
}

/// Replaces the secrets of an object by references, and escapes all other texts.
pub(crate) fn insert(fields: &mut Value, refer: &mut impl FnMut(&str, &str) -> String) {
    // Shells allow neither `-` nor `.` in names. The ids `a-b`, `a.b` and `a_b` must still have different variables.
    let id = fields["id"]
        .as_str()
        .unwrap_or_default()
        .replace('-', "__")
        .replace(
            |letter: char| !letter.is_ascii_alphanumeric() && letter != '_',
            "___",
        );
    visit_texts(fields, "", &mut |path, text| {
        // The URL of a webhook is a secret only if it has tokens, or if it cannot be parsed to find out.
        let is_public = |url: WebhookUrl| url == url.without_tokens();
        let is_secret_url = path == "url" && !WebhookUrl::try_new(text).is_ok_and(is_public);
        *text = if is_secret(path) || is_secret_url {
            let field = path
                .strip_prefix(EGRESS)
                .or_else(|| path.rsplit('.').next());
            let field = field
                .unwrap_or(path)
                .trim_start_matches('.')
                .replace('.', "_");
            refer(&format!("TANDEM_{id}_{}", field.to_uppercase()), text)
        } else {
            text.replace("${", "$${")
        };
    });
}

/// Replaces `${env:NAME}` and `${file:PATH}` in a text. Paths are relative to `folder`.
///
/// # Errors
/// The problem and its remedy, if a reference is malformed or its value is missing.
pub fn expand_references(text: &str, folder: &Path) -> Result<String, String> {
    expand(text, false, folder).map_err(|(problem, remedy)| format!("{problem}: {remedy}"))
}

/// Replaces the references in one text. A secret must have one.
pub(crate) fn expand(text: &str, is_secret: bool, folder: &Path) -> Result<String, Failure> {
    if text.is_empty() || (is_secret && text == STORED) {
        return Ok(text.to_owned());
    }
    let mut expanded = String::new();
    let mut rest = text;
    let mut has_reference = false;
    while let Some((before, after)) = rest.split_once("${") {
        // `$${` is the escape for a literal `${`.
        if let Some(before) = before.strip_suffix('$') {
            expanded.extend([before, "${"]);
            rest = after;
            continue;
        }
        // Without a closing brace the reference is empty, and `read` reports it as malformed.
        let (reference, after) = after.split_once('}').unwrap_or_default();
        let source = reference.trim_end_matches(FALLBACK);
        match read(source, folder)? {
            Some(value) => expanded.extend([before, &value]),
            None if is_secret && source != reference => return Ok(STORED.to_owned()),
            None => {
                let remedy = if source.starts_with("env:") {
                    "export this variable"
                } else {
                    "write the value to this file, whose path is relative to the file that names it"
                };
                return Err((format!("${{{source}}} is missing or empty"), remedy));
            }
        }
        rest = after;
        has_reference = true;
    }
    if is_secret && !has_reference {
        let remedy =
            "write \"${env:NAME}\" or \"${file:PATH}\", or \"${stored}\" to keep the cluster's";
        return Err(("a file must not contain a secret".to_owned(), remedy));
    }
    Ok(expanded + rest)
}

/// An empty value counts as missing: an empty PIN would open a room to all callers.
fn read(source: &str, folder: &Path) -> Result<Option<String>, Failure> {
    let value = match source.split_once(':') {
        Some(("env", name)) => env::var(name).ok(),
        Some(("file", path)) => match tandem_user_files::read_text_file(folder.join(path)) {
            // Editors and `echo` end a file with a line break, which is not part of the value.
            Ok(text) => Some(text.trim_end_matches(['\r', '\n']).to_owned()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => {
                return Err((
                    format!("{path} cannot be read: {error}"),
                    "name a readable text file in UTF-8",
                ));
            }
        },
        Some(_) | None => return Err(("the reference is malformed".to_owned(), SYNTAX)),
    };
    Ok(value.filter(|value| !value.is_empty()))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use serde_json::json;

    use super::*;

    #[test]
    fn secrets_come_only_from_references() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("full"), "${x}\n").unwrap();
        fs::write(folder.path().join("empty"), "\n").unwrap();
        for (text, expected) in [
            ("a${file:full}b", Some("a${x}b")),
            ("${file:full|stored}", Some("${x}")),
            ("${file:missing|stored}", Some(STORED)),
            ("${file:missing}", None),
            ("${file:empty}", None),
            ("${file:full", None),
            ("$${file:full}", None),
            ("hunter2", None),
        ] {
            assert_eq!(
                expand(text, true, folder.path()).ok().as_deref(),
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn single_objects_resolve_only_their_password() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("full"), "hunter2\n").unwrap();
        let trunk = |password: &str| json!({"trunk": {"authPassword": password, "metadata": "${file:full}"}});
        for (text, expected) in [("${file:full}", "hunter2"), ("a${b", "a${b")] {
            let mut request = trunk(text);
            assert!(resolve_password(&mut request, folder.path()).is_empty());
            assert_eq!(request, trunk(expected));
        }
        let rule = json!({"rule": {"dispatch_rule_direct": {"pin": "${file:full}"}}});
        for mut request in [trunk("${file:missing}"), rule] {
            assert_eq!(resolve_password(&mut request, folder.path()).len(), 1);
        }
    }

    #[test]
    fn exported_texts_are_never_expanded() {
        let original = json!({"metadata": "${env:PATH} $${x} ${${"});
        let mut fields = original.clone();
        insert(&mut fields, &mut |name, _| to_variable(name));
        assert!(resolve(&mut fields, "", Path::new("")).is_empty());
        assert_eq!(fields, original);
    }
}
