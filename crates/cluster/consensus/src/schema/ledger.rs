//! Reads `ledger.txt`, and checks whether an encoded message uses only the fields of a schema level.
//!
//! The *ledger* lists every field and enumerated value of the stored events, one on each line, in the order in which
//! they were added. The *level* of a field is its line number. A release of level N can read the fields of the first N
//! lines.
//!
//! ```text
//! line = type, key, name, content
//! key = the number of a field, or the number or text of an enumerated value
//! content = "message:" type | "enum:" type | "text:" type | "-"
//! ```
//!
//! The keys of the type `Attribute` are beginnings of `name=value`, for settings that are stored as attributes. TwiML that
//! redirects to a rule counts as the value `rule:`. The type `Meaning` has states that only the catalog shows, and no field.

use std::collections::HashMap;
use std::sync::LazyLock;

use prost::Message as _;
use prost::encoding::decode_varint;
use tandem_catalog::twiml_targets;
use tandem_model::{Fallback, Split, attribute};

use super::SchemaLevel;
use crate::codec::{FieldType, take_field};

/// An entry of a map, as protobuf encodes it.
#[derive(prost::Message)]
struct MapEntry {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(string, tag = "2")]
    value: String,
}

pub(super) static LEDGER: LazyLock<Ledger> =
    LazyLock::new(|| Ledger::parse(include_str!("ledger.txt")));

/// The level at which each field and value was added.
pub(super) struct Ledger {
    /// By type, then by key.
    lines: HashMap<&'static str, HashMap<&'static str, Line>>,
    pub(super) level: SchemaLevel,
}

struct Line {
    level: SchemaLevel,
    name: &'static str,
    content: &'static str,
}

impl Ledger {
    fn parse(text: &'static str) -> Self {
        let mut lines: HashMap<_, HashMap<_, _>> = HashMap::new();
        let mut level = SchemaLevel(0);
        for line in text.lines() {
            let mut words = line.split(' ');
            let [owner, key, name, content] =
                std::array::from_fn(|_| words.next().unwrap_or_default());
            level.0 += 1;
            lines.entry(owner).or_default().insert(
                key,
                Line {
                    level,
                    name,
                    content,
                },
            );
        }
        Self { lines, level }
    }

    /// Checks an encoded message of the type `owner`. The error names the first part that `reader` does not know.
    pub(super) fn check(
        &self,
        owner: &'static str,
        mut message: &[u8],
        reader: SchemaLevel,
    ) -> Result<(), &'static str> {
        if owner.ends_with(".AttributesEntry") {
            self.check_attribute(&MapEntry::decode(message).or(Err(owner))?, reader)?;
        }
        while !message.is_empty() {
            let (number, mut value) = take_field(&mut message).or(Err(owner))?;
            match self
                .known(owner, &number.to_string(), reader)?
                .content
                .split_once(':')
            {
                Some(("message", inner)) => self.check(inner, value, reader)?,
                Some(("text", values)) => {
                    self.known(values, &String::from_utf8_lossy(value), reader)?;
                }
                Some(("enum", values)) => {
                    // A repeated field has several values.
                    while let Ok(number) = decode_varint(&mut value) {
                        self.known(values, &number.to_string(), reader)?;
                    }
                }
                Some(_) | None => {}
            }
        }
        Ok(())
    }

    /// Checks that `reader` knows a key of the type `Meaning`. The error has its name.
    pub(super) fn check_meaning(&self, key: &str, reader: SchemaLevel) -> Result<(), &'static str> {
        self.known("Meaning", key, reader).map(drop)
    }

    fn check_attribute(&self, pair: &MapEntry, reader: SchemaLevel) -> Result<(), &'static str> {
        if has_new_split(pair) {
            self.check_meaning("splits", reader)?;
        }
        // The verb may stand anywhere in its document, so no beginning of the text shows it.
        let names_rule =
            pair.key == attribute::VOICE_TWIML && !twiml_targets(&pair.value).is_empty();
        let value = if names_rule {
            Fallback::RULE_PREFIX
        } else {
            pair.value.as_str()
        };
        let text = format!("{}={value}", pair.key);
        let mut settings = self.lines.get("Attribute").into_iter().flatten();
        let too_new =
            settings.find(|(prefix, line)| line.level > reader && text.starts_with(**prefix));
        too_new.map_or(Ok(()), |(_, line)| Err(line.name))
    }

    fn known(
        &self,
        owner: &'static str,
        key: &str,
        reader: SchemaLevel,
    ) -> Result<&Line, &'static str> {
        let line = self
            .lines
            .get(owner)
            .and_then(|lines| lines.get(key))
            .ok_or(owner)?;
        if line.level > reader {
            return Err(line.name);
        }
        Ok(line)
    }
}

/// Whether an attribute has a split that release 0.4.0 would take for the name of a rule, or could not read.
fn has_new_split(pair: &MapEntry) -> bool {
    let is_split = |text: &str| Split::from_target(text).is_ok();
    match pair.key.as_str() {
        attribute::VOICE_TWIML => twiml_targets(&pair.value).iter().any(|text| is_split(text)),
        attribute::ROUTE_AGENTS => {
            Split::parse(&pair.value).is_ok_and(|split| !split.regions().is_empty())
        }
        name => {
            let target = pair.value.strip_prefix(Fallback::RULE_PREFIX);
            name.starts_with(attribute::TANDEM_PREFIX) && target.is_some_and(is_split)
        }
    }
}

/// The type of a field of the message `owner`. Secrets are known by their names, which the test `generated` checks.
pub(crate) fn field_type(owner: &str, number: u32) -> FieldType {
    let Some(line) = LEDGER
        .lines
        .get(owner)
        .and_then(|lines| lines.get(&*number.to_string()))
    else {
        return FieldType::Scalar;
    };
    match line.content.strip_prefix("message:") {
        // The ledger leaves out the package of the stored events.
        Some(name) if name.contains('.') => FieldType::ApiMessage(name),
        Some(name) => FieldType::StoredMessage(name),
        None if line.name.contains(".sealed") || line.name.ends_with("tag") => FieldType::Secret,
        None => FieldType::Scalar,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attributes_with_a_new_meaning_have_levels() {
        let ledger = Ledger::parse(
            "A.AttributesEntry 1 key -\nA.AttributesEntry 2 value -\nAttribute wait=account: accounts -",
        );
        let check = |value: &str, level| {
            let entry = MapEntry {
                key: "wait".into(),
                value: value.into(),
            };
            ledger.check(
                "A.AttributesEntry",
                &entry.encode_to_vec(),
                SchemaLevel(level),
            )
        };
        assert_eq!(check("room:a", 2), Ok(()));
        assert_eq!(check("account:a", 2), Err("accounts"));
        assert_eq!(check("account:a", 3), Ok(()));
    }

    #[test]
    fn redirect_to_a_rule_has_a_level() {
        let setting = "tandem.voice.twiml=rule:";
        let level = LEDGER.lines["Attribute"][setting].level;
        let former = SchemaLevel(level.0 - 1);
        let check = |verbs: &str, reader| {
            let entry = MapEntry {
                key: attribute::VOICE_TWIML.into(),
                value: format!("<Response>{verbs}</Response>"),
            };
            LEDGER.check_attribute(&entry, reader)
        };
        let redirect = "<Say>Hello</Say><Redirect> rule:sales </Redirect>";
        assert_eq!(check(redirect, former), Err(setting));
        assert_eq!(check(redirect, level), Ok(()));
        assert_eq!(check("<Say>rule: be kind</Say>", former), Ok(()));
    }

    #[test]
    fn splits_have_a_level() {
        let line = &LEDGER.lines["Meaning"]["splits"];
        let redirect = "<Response><Redirect>rule:a=1,b=1</Redirect></Response>";
        for (key, value, is_new) in [
            (attribute::HOURS_CLOSED, "rule:a=1,b=1", true),
            (attribute::VOICE_TWIML, redirect, true),
            (attribute::ROUTE_AGENTS, "a=1,b=1@eu", true),
            (attribute::ROUTE_AGENTS, "a=1,b=1", false),
            (attribute::HOURS_CLOSED, "rule:a", false),
        ] {
            let entry = MapEntry {
                key: key.into(),
                value: value.into(),
            };
            let before = LEDGER.check_attribute(&entry, SchemaLevel(line.level.0 - 1));
            assert_eq!(before.err(), is_new.then_some(line.name), "{value}");
            assert_eq!(LEDGER.check_attribute(&entry, line.level), Ok(()));
        }
    }

    #[test]
    fn nested_fields_and_values_have_levels() {
        let ledger = Ledger::parse(
            "A 1 inner message:A\nA 2 colours enum:Colour\nA 3 word text:Word\nColour 1 red -\n\
             A 4 count -\nColour 2 blue -\nWord x ex -",
        );
        let cases: [(&[u8], _, _); 4] = [
            (&[0x0a, 2, 0x20, 9], "count", 5),
            (&[0x10, 2], "blue", 6),
            (&[0x12, 2, 1, 2], "blue", 6),
            (&[0x1a, 1, b'x'], "ex", 7),
        ];
        for (message, name, level) in cases {
            assert_eq!(
                ledger.check("A", message, SchemaLevel(level - 1)),
                Err(name)
            );
            assert_eq!(ledger.check("A", message, SchemaLevel(level)), Ok(()));
        }
        assert_eq!(
            ledger.check("A", &[0x28, 1], ledger.level),
            Err("A"),
            "not in the ledger"
        );
    }
}
