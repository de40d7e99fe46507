//! Lists, files and times as people save and type them.

use std::fs;

use serde_json::json;

use super::User;
use super::names::errors;

fn save(user: &User, name: &str, content: impl AsRef<[u8]>) {
    fs::write(user.folder.path().join(name), content).expect("written");
}

#[test]
fn saved_column_gives_the_clean_list() {
    let user = User::new();
    let column = "\u{feff}\"+491713920011\"\r\n\r\n\"\"\r\n+491713920012\r\n";
    save(&user, "column.csv", column);
    save(&user, "empty.csv", "\u{feff}\r\n");
    let clean = json!(["+491713920011", "+491713920012"]);

    let trunk = user.run_json("trunk in create --name main --numbers @column.csv");
    assert_eq!(trunk["numbers"], clean);
    let rule = user.run_json("rule create --name block --callers @column.csv --reject");
    assert_eq!(rule["inbound_numbers"], clean);

    let refusal = errors(&user, "rule update block --callers @empty.csv");
    assert!(refusal.contains("empty"), "{refusal}");
    assert_eq!(user.run_json("rule get block")["inbound_numbers"], clean);
}

#[test]
fn mark_is_no_part_of_a_pin() {
    let user = User::new();
    save(&user, "board.pin", "\u{feff}0123\r\n");
    let direct = json!({"room_name": "board", "pin": "${file:board.pin}"});
    let rule = json!({"name": "board", "rule": {"dispatch_rule_direct": direct}});
    user.write("routing.json", &json!({"dispatch_rules": [rule]}));
    user.run("trunk in create --numbers +4930222");
    user.run("apply -f routing.json");

    let call = user.run_json("explain --from +4930111 --to +4930222 --source 127.0.0.1 --pin 0123");
    assert_eq!(call["room_name"], "board");
}

#[test]
fn other_encodings_and_short_years_are_refused() {
    let user = User::new();
    save(&user, "utf16", b"a\0:\0 \x001\0");
    for line in [
        "apply -f utf16",
        "test utf16",
        "config check utf16",
        "trunk in create utf16",
        "trunk in create --numbers @utf16",
    ] {
        let refusal = errors(&user, line);
        assert!(refusal.contains("save it as UTF-8"), "{line}: {refusal}");
    }
    assert!(errors(&user, "call list --since 01-01-20").contains("year first"));
    user.run("call list --since 2027-01-05T14:00");
}
