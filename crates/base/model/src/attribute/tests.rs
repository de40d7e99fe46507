use super::*;
use crate::{Attributes, attribute_errors};

/// The words for places in the reference and in the console.
const PLACES: [(Place, &str); 6] = [
    (Place::Rule, "rule"),
    (Place::Callback, "callback"),
    (Place::Call, "call"),
    (Place::Account, "account"),
    (Place::Participant, "participant"),
    (Place::FromHeader, "header"),
];

fn errors(place: Place, pair: &str) -> Vec<String> {
    let (name, value) = pair.split_once('=').expect("a pair");
    let attributes = Attributes::from([(name.into(), value.into())]);
    attribute_errors(place, &attributes)
        .map(|error| error.to_string())
        .collect()
}

#[test]
fn errors_name_the_nearest_right_attribute() {
    for (place, pair, remedy) in [
        (Place::Rule, "tandem.voice_url=a", "mean tandem.voice.url?"),
        (Place::Rule, "tandem.voice.uri=a", "mean tandem.voice.url?"),
        (
            Place::Call,
            "tandem.streams.url=a",
            "mean tandem.stream.url?",
        ),
        (Place::Account, "tandem.record=true", "mean sip.recording?"),
        (Place::Rule, "tandem.ring.xyz=a", "or tandem.ring.trunk"),
        (Place::Rule, "tandem.xyz=a", "your own attribute"),
        (Place::Rule, "sip.recording=yes", "mean true?"),
        (
            Place::Rule,
            "tandem.ring.strategy=in_order",
            "mean in-order?",
        ),
        (Place::Participant, "tandem.hold=off", "mean false?"),
        (Place::Account, "tandem.stream.url=http://a", "ws://"),
        (
            Place::Rule,
            "tandem.machine.detection=start",
            "outbound call",
        ),
        (Place::Call, "tandem.ring.accounts=ann", "set it in a rule"),
        (
            Place::OutboundRule,
            "tandem.route.refuse=486",
            "inbound calls",
        ),
        (Place::Rule, "sip.phoneNumber=1", "only the server"),
        (Place::Participant, "sip.callID=", "only the server"),
        (Place::Callback, "tandem.route.trunk=", "cannot set"),
    ] {
        let errors = errors(place, pair);
        assert!(
            matches!(&errors[..], [error] if error.contains(remedy)),
            "{pair}: {errors:?}"
        );
    }
}

#[test]
fn own_attributes_and_removals_are_accepted() {
    for pair in [
        "team=a",
        "sip.team=a",
        "tandem.voice_url=",
        "tandem.hold=False",
        "tandem.hold=jazz",
    ] {
        assert!(errors(Place::Rule, pair).is_empty(), "{pair}");
    }
}

#[test]
fn near_misses_get_a_warning() {
    for (name, intended) in [
        ("Tandem.voice.url", VOICE_URL),
        ("tandme.voice.url", VOICE_URL),
        ("TANDEM_VOICE_URL", VOICE_URL),
        ("voice.url", VOICE_URL),
        ("sip.recordng", RECORDING),
    ] {
        let text = warning(Place::Rule, name, "a").expect(name);
        assert!(text.ends_with(&format!("mean {intended}?")), "{text}");
    }
    for name in ["recording", "sip_call_id", "zip.code", RECORDING] {
        assert_eq!(warning(Place::Rule, name, "true"), None);
    }
}

#[test]
fn policies_read_every_setting_and_choice() {
    for row in ALL.iter().filter(|row| row.is_setting()) {
        let place = row.places()[0];
        // Every range of times has this value, so it reaches the parser.
        let unlisted = errors(place, &format!("{row}=2s")).concat();
        assert!(!unlisted.contains("unknown"), "{unlisted}");
        for choice in row.value.choices() {
            let listed = errors(place, &format!("{row}={choice}")).concat();
            assert!(!listed.contains("write"), "{listed}");
        }
    }
}

/// Writes the reference and the console's suggestions again if they are outdated, and then fails once.
#[test]
fn reference_is_current() {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let read = |path: &str| std::fs::read_to_string(root.join(path)).expect(path);
    let page = with_tables(&read("docs/reference/attributes.md"));
    for row in ALL {
        assert_eq!(page.matches(&format!("\n| `{row}` |")).count(), 1, "{row}");
    }
    let mut outdated = Vec::new();
    for (path, text) in [
        ("docs/reference/attributes.md", page),
        ("web/src/console/catalog/attributes.json", suggestions()),
    ] {
        if read(path) != text {
            std::fs::write(root.join(path), text).expect("writable");
            outdated.push(path);
        }
    }
    assert!(
        outdated.is_empty(),
        "{outdated:?} have been generated again: commit them"
    );
}

/// Replaces the paragraph after each marker with the table that the marker names.
fn with_tables(page: &str) -> String {
    let mut paragraphs = Vec::new();
    let mut section = None;
    for paragraph in page.split("\n\n") {
        paragraphs.push(section.map_or_else(|| paragraph.to_owned(), markdown_table));
        section = paragraph
            .strip_prefix("<!-- Generated table: ")
            .and_then(|rest| rest.strip_suffix(" -->"));
    }
    paragraphs.join("\n\n")
}

/// `section` lists the beginnings of the names of settings, or is a variant of `Access`.
fn markdown_table(section: &str) -> String {
    let mut table = if section.contains('.') {
        "| Attribute | Value | Meaning | Set in |\n|---|---|---|---|".to_owned()
    } else {
        "| Attribute | Value | Meaning |\n|---|---|---|".to_owned()
    };
    for row in ALL {
        let cells = format!("\n| `{row}` | {} | {} |", row.value, row.meaning());
        if row.is_setting()
            && section
                .split(' ')
                .any(|prefix| row.name.starts_with(prefix))
        {
            table += &format!("{cells} {} |", place_words(row).join(", "));
        } else if format!("{:?}", row.access) == section {
            table += &cells;
        }
    }
    table
}

/// The table has only ASCII, for which `Debug` writes valid JSON.
fn suggestions() -> String {
    let object = |row: &Definition| {
        format!(
            r#"  {{"name": {:?}, "places": {:?}, "values": {:?}, "value": {:?}, "meaning": {:?}}}"#,
            row.name,
            place_words(row),
            row.value.choices(),
            row.value.to_string(),
            row.meaning()
        )
    };
    let objects: Vec<_> = ALL
        .iter()
        .filter(|row| row.is_setting())
        .map(object)
        .collect();
    format!("[\n{}\n]\n", objects.join(",\n")).replace('`', "")
}

fn place_words(row: &Definition) -> Vec<&'static str> {
    PLACES
        .into_iter()
        .filter(|(place, _)| row.places().contains(place))
        .map(|(_, word)| word)
        .collect()
}
