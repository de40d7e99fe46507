//! Checks the attributes of rules, accounts and header mappings against the table in [`attribute`].
//!
//! Earlier releases stored attributes that this one rejects. So a write is only refused for an error that the stored
//! object does not have, and the other errors become warnings.

use std::cell::LazyCell;
use std::collections::HashSet;

use tandem_model::attribute::{self, InvalidAttribute, Place};
use tandem_model::{Attributes, HeaderRules, RuleDirection, VoicePolicy, attribute_errors};
use tandem_twiml::check_inline;

use crate::{Object, ProjectCatalog, Refusal};

/// The most warnings about one object. Each costs a search for the nearest name.
const MAX_WARNINGS: usize = 16;

/// A map in an object that has names of attributes.
#[derive(Clone, Copy)]
struct Field<'a> {
    /// The path in the request.
    path: &'static str,
    place: Place,
    map: &'a Attributes,
}

impl<'a> Field<'a> {
    fn new(path: &'static str, place: Place, map: &'a Attributes) -> Self {
        Self { path, place, map }
    }

    fn maps_headers(self) -> bool {
        matches!(self.place, Place::FromHeader | Place::ToHeader)
    }

    /// The name of each attribute, with its value or its header.
    fn entries(self) -> impl Iterator<Item = (&'a str, &'a str)> {
        self.map.iter().map(move |(key, value)| {
            if self.place == Place::FromHeader {
                (&**value, &**key)
            } else {
                (&**key, &**value)
            }
        })
    }

    fn errors(self) -> Box<dyn Iterator<Item = InvalidAttribute> + 'a> {
        if self.maps_headers() {
            Box::new(
                self.entries().filter_map(move |(name, header)| {
                    attribute::check(self.place, name, header).err()
                }),
            )
        } else {
            Box::new(attribute_errors(self.place, self.map))
        }
    }

    /// The model cannot find this error, because the parser of TwiML depends on the model.
    fn twiml_error(self) -> Option<String> {
        check_inline(&VoicePolicy::of(self.map).ok()??).err()
    }

    /// `stored` is the same field before the write.
    fn check(self, stored: Option<Self>) -> Result<(), Refusal> {
        let known = LazyCell::new(|| {
            stored
                .into_iter()
                .flat_map(Self::errors)
                .collect::<HashSet<_>>()
        });
        if let Some(error) = self.errors().find(|error| !known.contains(error)) {
            let text = if self.maps_headers() {
                error.without_value()
            } else {
                error.to_string()
            };
            return Err(Refusal::invalid(self.path, text));
        }
        let stored_twiml = stored.and_then(|stored| stored.map.get(attribute::VOICE_TWIML));
        if self.map.get(attribute::VOICE_TWIML) != stored_twiml
            && let Some(text) = self.twiml_error()
        {
            return Err(Refusal::invalid(self.path, text));
        }
        Ok(())
    }

    fn warnings(self) -> impl Iterator<Item = String> {
        let near_misses = self
            .entries()
            .filter_map(move |(name, value)| attribute::warning(self.place, name, value));
        self.errors()
            .map(|error| error.without_value())
            .chain(self.twiml_error())
            .chain(near_misses)
    }
}

/// Checks the new and changed attributes of an object. `before` is the catalog before the write.
pub(crate) fn check(before: &ProjectCatalog, object: &Object) -> Result<(), Refusal> {
    let stored = before.object(&object.id());
    let stored_fields = stored.as_ref().map(fields).unwrap_or_default();
    for field in fields(object) {
        field.check(
            stored_fields
                .iter()
                .copied()
                .find(|stored| stored.place == field.place),
        )?;
    }
    Ok(())
}

/// Checks the mappings of a trunk that is not stored.
pub(super) fn check_mappings(rules: &HeaderRules) -> Result<(), Refusal> {
    trunk_fields(rules)
        .into_iter()
        .try_for_each(|field| field.check(None))
}

/// The wrong attributes of a stored object, and the names that nearly match one of Tandem's, each with its remedy. The
/// values are left out, because a URL under a misspelt name still has its tokens.
#[must_use]
pub fn attribute_warnings(object: &Object) -> Vec<String> {
    fields(object)
        .into_iter()
        .flat_map(Field::warnings)
        .take(MAX_WARNINGS)
        .collect()
}

fn fields(object: &Object) -> Vec<Field<'_>> {
    match object {
        Object::InboundTrunk(trunk) => trunk_fields(&trunk.spec.headers),
        Object::OutboundTrunk(trunk) => trunk_fields(&trunk.spec.headers),
        Object::DispatchRule(rule) => {
            let place = match rule.direction() {
                RuleDirection::Inbound => Place::Rule,
                RuleDirection::Outbound => Place::OutboundRule,
            };
            let mut fields = vec![Field::new(
                "dispatch_rule.attributes",
                place,
                &rule.spec.attributes,
            )];
            if let Some(options) = &rule.spec.options {
                let rules = &options.headers;
                fields.extend([
                    Field::new(
                        "headersToAttributes",
                        Place::FromHeader,
                        &rules.to_attributes,
                    ),
                    Field::new(
                        "options.attributes_to_headers",
                        Place::ToHeader,
                        &rules.from_attributes,
                    ),
                ]);
            }
            fields
        }
        Object::Account(account) => vec![Field::new(
            "attributes",
            Place::Account,
            &account.spec.options().attributes,
        )],
        Object::RouteSet(_) | Object::CountryRoute(_) | Object::Webhook(_) => Vec::new(),
    }
}

fn trunk_fields(rules: &HeaderRules) -> Vec<Field<'_>> {
    vec![
        Field::new(
            "trunk.headers_to_attributes",
            Place::FromHeader,
            &rules.to_attributes,
        ),
        Field::new(
            "trunk.attributes_to_headers",
            Place::ToHeader,
            &rules.from_attributes,
        ),
    ]
}
