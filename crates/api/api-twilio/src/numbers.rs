//! Twilio's list of an account's phone numbers.
//!
//! The numbers are those that trunks and dispatch rules list. The voice URL of a number is that of the rule that lists it, so
//! setting one changes that rule, or creates it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::Serialize;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::projection::SharedProjection;
use tandem_api_base::secrets::Secrets;
use tandem_api_base::{ApiError, Code, Handles};
use tandem_catalog::{Command, Difference, ListedNumbers, Multimap, NamedKind, ProjectCatalog};
use tandem_control_plane::ControlPlane;
use tandem_model::{DispatchRule, PhoneNumber, attribute, normalize};
use tandem_wire::livekit as wire;

use crate::form::Form;
use crate::page::Paging;
use crate::path::PATH_PREFIX;

/// The fields with a URL and its method, and the attributes of a rule that have them.
const URL_FIELDS: [[&str; 4]; 3] = [
    [
        "VoiceUrl",
        "VoiceMethod",
        attribute::VOICE_URL,
        attribute::VOICE_METHOD,
    ],
    [
        "VoiceFallbackUrl",
        "VoiceFallbackMethod",
        attribute::VOICE_FALLBACK_URL,
        attribute::VOICE_FALLBACK_METHOD,
    ],
    [
        "StatusCallback",
        "StatusCallbackMethod",
        attribute::VOICE_STATUS_URL,
        attribute::VOICE_STATUS_METHOD,
    ],
];

/// The handlers of `IncomingPhoneNumbers`.
pub(crate) struct Numbers {
    plane: ControlPlane,
    commands: Commands,
    secrets: Secrets,
    index: SharedProjection<NumberIndex>,
}

/// The numbers of a catalog, and their sids.
#[derive(Clone, Default)]
struct NumberIndex {
    listed: ListedNumbers,
    by_sid: Multimap<String, Arc<str>>,
}

/// A number, and the first rule that lists it.
struct Number<'a> {
    number: PhoneNumber,
    rule: Option<&'a DispatchRule>,
}

/// Twilio's resource of a number. Its URLs have `***` in place of tokens, as in every answer.
#[derive(Serialize)]
pub(crate) struct NumberResource {
    sid: String,
    account_sid: String,
    phone_number: String,
    friendly_name: String,
    voice_url: String,
    voice_method: String,
    voice_fallback_url: String,
    status_callback: String,
    capabilities: Value,
    uri: String,
}

impl Numbers {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            secrets: handles.secrets.clone(),
            index: SharedProjection::default(),
        }
    }

    /// `PhoneNumber` selects the numbers that contain it, and `FriendlyName` those with exactly this name, as at Twilio.
    pub(crate) async fn list(
        &self,
        context: &Context,
        paging: &Paging,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        context.caller.check(Grant::SipRead)?;
        let read_part =
            |text: &str| Some(PhoneNumber::new(text)).filter(|part| !part.as_str().is_empty());
        let part = form.take_with("PhoneNumber", read_part, "write a number, or a part of one")?;
        let name = form.take("FriendlyName");
        let catalog = self.plane.catalog();
        let index = self.index.snapshot(&catalog, NumberIndex::update).await?;
        let first = paging.last_key()?.unwrap_or_default();
        let pattern = part.as_ref().map_or("", PhoneNumber::as_str);
        let found = index
            .candidates(&catalog, pattern, name.as_deref(), &first)
            .filter_map(|number| index.number(&catalog, &number))
            .filter(|one| part.as_ref().is_none_or(|part| one.contains(part.as_str())))
            .filter(|one| name.as_ref().is_none_or(|name| name == one.friendly_name()));
        paging.cut_sorted(
            "incoming_phone_numbers",
            found,
            |one| one.number.normalized().into_owned(),
            |one| one.to_resource(context),
        )
    }

    pub(crate) async fn fetch(
        &self,
        context: &Context,
        sid: &str,
    ) -> Result<NumberResource, ApiError> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        Ok(self.find(&catalog, sid).await?.to_resource(context))
    }

    async fn find<'a>(
        &self,
        catalog: &'a Arc<ProjectCatalog>,
        sid: &str,
    ) -> Result<Number<'a>, ApiError> {
        let index = self.index.snapshot(catalog, NumberIndex::update).await?;
        let mut numbers = index.by_sid.get(sid.to_owned());
        numbers
            .find_map(|number| index.number(catalog, number))
            .ok_or_else(|| {
                ApiError::new(
                    Code::NotFound,
                    "no trunk or rule lists this number: list the numbers for their sids",
                )
            })
    }

    /// Sets the URLs of a number. An empty URL removes it.
    pub(crate) async fn update(
        &self,
        context: &Context,
        sid: &str,
        form: &mut Form,
    ) -> Result<NumberResource, ApiError> {
        context.caller.check(Grant::SipAdmin)?;
        let catalog = self.plane.catalog();
        let Number { number, rule } = self.find(&catalog, sid).await?;
        let attributes = attributes(form);
        let name = form.take("FriendlyName");
        let command = match rule {
            Some(rule) => {
                self.update_rules(&rules_like(rule, &number, &catalog), name, attributes)?
            }
            None => self.create_rule(&number, name, attributes)?,
        };
        self.commands.execute(context, command).await?;
        self.fetch(context, sid).await
    }

    fn update_rules(
        &self,
        rules: &[&DispatchRule],
        name: Option<String>,
        attributes: BTreeMap<String, String>,
    ) -> Result<Command, ApiError> {
        if let Some(rule) = rules.iter().find(|rule| rule.spec.scope.numbers.len() > 1) {
            let text = format!(
                "rule {} has this number and others, which would change too: give the number a rule of its own",
                rule.id
            );
            return Err(ApiError::new(Code::FailedPrecondition, text));
        }
        let update = wire::SipDispatchRuleUpdate {
            name,
            attributes,
            ..wire::SipDispatchRuleUpdate::default()
        };
        let mut update = self.secrets.reader().rule_update(update)?;
        let mut commands = Vec::new();
        for rule in rules {
            commands.push(Command::UpdateDispatchRule(
                rule.id.clone(),
                Box::new(update.clone()),
            ));
            // The name of the number is that of its first rule.
            update.name = None;
        }
        Ok(Command::All(commands))
    }

    fn create_rule(
        &self,
        number: &PhoneNumber,
        name: Option<String>,
        mut attributes: BTreeMap<String, String>,
    ) -> Result<Command, ApiError> {
        attributes.retain(|_, value| !value.is_empty());
        // A rule without an application would take the number's calls from a more general rule.
        if !attributes.contains_key(attribute::VOICE_URL) {
            return Ok(Command::All(Vec::new()));
        }
        let individual = wire::SipDispatchRuleIndividual {
            room_prefix: "call-".to_owned(),
            ..wire::SipDispatchRuleIndividual::default()
        };
        let rule = wire::SipDispatchRuleInfo {
            name: name.unwrap_or_default(),
            numbers: vec![number.as_str().to_owned()],
            rule: Some(wire::SipDispatchRule {
                rule: Some(wire::sip_dispatch_rule::Rule::DispatchRuleIndividual(
                    individual,
                )),
            }),
            attributes,
            ..wire::SipDispatchRuleInfo::default()
        };
        let spec = self.secrets.reader().dispatch_rule(rule)?;
        Ok(Command::CreateDispatchRule(Box::new(spec)))
    }
}

/// A rule of a number, and those that take the same calls to it from other trunks, such as that of a second carrier.
fn rules_like<'a>(
    first: &'a DispatchRule,
    number: &'a PhoneNumber,
    catalog: &'a ProjectCatalog,
) -> Vec<&'a DispatchRule> {
    let pin = |rule: &DispatchRule| rule.spec.pin.as_ref().map(|pin| pin.tag);
    let is_of_carrier = |rule: &DispatchRule| {
        let mut trunks = rule.spec.scope.trunk_ids.iter();
        trunks.any(|id| catalog.inbound_trunk(id).is_some())
    };
    let others = catalog
        .rules_of_number(number)
        .map(Arc::as_ref)
        .filter(|other| {
            other.id != first.id
                && is_of_carrier(first)
                && is_of_carrier(other)
                && pin(other) == pin(first)
                && other.spec.scope.inbound_numbers == first.spec.scope.inbound_numbers
        });
    std::iter::once(first).chain(others).collect()
}

impl Number<'_> {
    /// The name of its rule, or else the number itself.
    fn friendly_name(&self) -> &str {
        self.rule
            .map(|rule| &*rule.spec.name)
            .filter(|name| !name.is_empty())
            .unwrap_or(self.number.as_str())
    }

    /// A `*` in `part` stands for any digit. The part must not be empty.
    fn contains(&self, part: &str) -> bool {
        let fits = |window: &[u8]| {
            window
                .iter()
                .zip(part.bytes())
                .all(|(digit, wanted)| *digit == wanted || wanted == b'*')
        };
        self.number
            .normalized()
            .as_bytes()
            .windows(part.len())
            .any(fits)
    }

    fn to_resource(&self, context: &Context) -> NumberResource {
        let value = |name: &str| {
            let value = self.rule?.spec.attributes.get(name);
            value.map(ToString::to_string)
        };
        let sid = sid(&self.number.normalized());
        let account = context.caller.key();
        NumberResource {
            uri: format!("{PATH_PREFIX}Accounts/{account}/IncomingPhoneNumbers/{sid}.json"),
            sid,
            account_sid: account.to_owned(),
            phone_number: self.number.as_str().to_owned(),
            friendly_name: self.friendly_name().to_owned(),
            voice_url: value(attribute::VOICE_URL).unwrap_or_default(),
            voice_method: value(attribute::VOICE_METHOD).unwrap_or_else(|| "POST".to_owned()),
            voice_fallback_url: value(attribute::VOICE_FALLBACK_URL).unwrap_or_default(),
            status_callback: value(attribute::VOICE_STATUS_URL).unwrap_or_default(),
            capabilities: json!({"voice": true, "sms": false, "mms": false, "fax": false}),
        }
    }
}

impl NumberIndex {
    fn update(&mut self, difference: &Difference<'_>) {
        for number in self.listed.update(difference) {
            if self.listed.set().contains(&number) {
                self.by_sid.insert(sid(&number), number);
            } else {
                self.by_sid.remove(sid(&number), number);
            }
        }
    }

    /// Normalised numbers in ascending order, which include those from `first` on that have the pattern and the name.
    fn candidates<'a>(
        &'a self,
        catalog: &ProjectCatalog,
        pattern: &'a str,
        name: Option<&str>,
        first: &'a str,
    ) -> Box<dyn Iterator<Item = String> + 'a> {
        if let Some(name) = name {
            // A number without a named rule is its own name.
            let mut numbers = BTreeSet::from([normalize(name).into_owned()]);
            for rule in catalog.named(NamedKind::DispatchRule, name) {
                numbers.extend(
                    rule.numbers()
                        .iter()
                        .map(|one| one.normalized().into_owned()),
                );
            }
            return Box::new(numbers.into_iter());
        }
        let digits = pattern.split('*').next().unwrap_or_default();
        let found = if digits.starts_with('+') {
            self.listed.set().starting_with(digits, first)
        } else {
            self.listed.set().containing(digits, first)
        };
        Box::new(found.map(str::to_owned))
    }

    /// `None` for an unlisted number, and for blocks and ranges, which stand for many.
    fn number<'a>(&self, catalog: &'a ProjectCatalog, normalized: &str) -> Option<Number<'a>> {
        let found = match self.listed.first_rule(normalized) {
            Some((id, number)) => Number {
                number,
                rule: catalog.dispatch_rule(id).map(Arc::as_ref),
            },
            None => Number {
                number: self.listed.spelling(normalized)?,
                rule: None,
            },
        };
        Some(found).filter(|one| one.number.check().is_ok() && !normalized.contains('*'))
    }
}

/// A hash of a normalised number, so that a sid stays while the number's trunks and rules change.
fn sid(number: &str) -> String {
    let hash = format!("{:x}", Sha256::digest(number.as_bytes()));
    format!("PN{hash:.32}")
}

/// The changes of the rule's attributes. An empty value removes one.
fn attributes(form: &mut Form) -> BTreeMap<String, String> {
    let mut changes = BTreeMap::new();
    for [url_field, method_field, url_name, method_name] in URL_FIELDS {
        let url = form.take_or_empty(url_field);
        let mut method = form.take(method_field);
        // A rule with a method and no URL is refused.
        if url.as_deref() == Some("") {
            method = Some(String::new());
        }
        changes.extend(url.map(|url| (url_name.to_owned(), url)));
        changes.extend(method.map(|method| (method_name.to_owned(), method)));
    }
    changes
}
