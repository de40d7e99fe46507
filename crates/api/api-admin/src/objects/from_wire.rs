//! Converts messages to objects. Errors name the wrong field.

use std::sync::Arc;

use tandem_api_base::ApiError;
use tandem_api_base::messages::from_wire::Reader;
use tandem_api_base::messages::from_wire::lists::{
    check_not_emptied, check_rule_lists, check_trunk_lists, check_written_destinations,
    clean_patterns, clean_prefixes, clear_any,
};
use tandem_api_base::messages::webhook::webhook_spec;
use tandem_catalog::{Object, ObjectId};
use tandem_control_plane::Vault;
use tandem_model::{
    Account, CountryRoute, CountryRouteSpec, DispatchRule, DispatchRuleSpec, InboundTrunk,
    OutboundTrunk, PhoneNumber, RouteSet, Stamps, Webhook, WebhookEvent, WebhookSpec, WebhookUrl,
};
use tandem_settings::{add_rule_options, add_trunk_options, parse_each, read_route_set};
use tandem_wire::admin as wire;
use tandem_wire::admin::object::Kind;
use tandem_wire::livekit::sip_dispatch_rule::Rule;
use tandem_wire::livekit::{SipDispatchRuleIndividual, SipDispatchRuleInfo};

use super::names::nearest;
use super::problems::wrong;
use super::{number_lists, secrets, to_wire};
use crate::regions::{policy, regions};

/// The same as in the command line and the console.
const DEFAULT_ROOM_PREFIX: &str = "call";

/// Reads an object, and seals its secrets. Placeholders keep the secrets of `stored`.
pub(super) fn object(
    vault: &Vault,
    id: ObjectId,
    mut message: wire::Object,
    stored: Option<&Object>,
) -> Result<Object, ApiError> {
    secrets::restore(
        &mut message,
        stored
            .map(number_lists::split)
            .map(|(stored, _)| to_wire::with_secrets(vault, &stored)),
    )?;
    let reader = Reader(vault);
    let stamps = Stamps::default();
    Ok(
        match (
            id,
            message.kind,
            message.trunk_options,
            message.rule_options,
        ) {
            (ObjectId::InboundTrunk(id), Some(Kind::InboundTrunk(trunk)), options, None) => {
                let mut options = options.unwrap_or_default();
                let mut patterns = &[][..];
                if let Some(Object::InboundTrunk(stored)) = stored {
                    check_trunk_lists(&trunk, &stored.spec, options.idle)?;
                    check_written_destinations(
                        trunk.limits.as_ref(),
                        stored.spec.options.as_deref(),
                    )?;
                    patterns = stored
                        .spec
                        .options
                        .as_ref()
                        .map_or(patterns, |former| &former.allowed_callers);
                }
                clean_patterns(&mut options.allowed_callers, patterns)?;
                let mut spec = reader.inbound_trunk(trunk)?;
                check_idle(options.idle, &spec.numbers)?;
                add_trunk_options(&mut spec.options, options)?;
                Object::InboundTrunk(Arc::new(InboundTrunk { id, stamps, spec }))
            }
            (ObjectId::OutboundTrunk(id), Some(Kind::OutboundTrunk(trunk)), options, None) => {
                if let Some(Object::OutboundTrunk(stored)) = stored {
                    check_written_destinations(
                        trunk.limits.as_ref(),
                        stored.spec.options.as_deref(),
                    )?;
                }
                let mut spec = reader.outbound_trunk(trunk)?;
                let options = options.unwrap_or_default();
                check_idle(options.idle, &spec.numbers)?;
                add_trunk_options(&mut spec.options, options)?;
                Object::OutboundTrunk(Arc::new(OutboundTrunk {
                    id,
                    stamps,
                    spec,
                    is_guarded: false,
                }))
            }
            (ObjectId::DispatchRule(id), Some(Kind::DispatchRule(rule)), None, options) => {
                let mut options = options.unwrap_or_default();
                let mut patterns = &[][..];
                if let Some(Object::DispatchRule(stored)) = stored {
                    check_rule_lists(&rule, &stored.spec, options.idle)?;
                    if let Some(former) = &stored.spec.options {
                        check_not_emptied(
                            "options.allowed_addresses",
                            &options.allowed_addresses,
                            &former.allowed_addresses,
                        )?;
                        patterns = &former.allowed_callers;
                    }
                }
                clean_patterns(&mut options.allowed_callers, patterns)?;
                clear_any(&mut options.allowed_addresses);
                let mut spec = dispatch_rule(&reader, rule)?;
                check_idle(options.idle, &spec.scope.numbers)?;
                add_rule_options(&mut spec, options)?;
                Object::DispatchRule(Arc::new(DispatchRule { id, stamps, spec }))
            }
            (ObjectId::CountryRoute(destination), Some(Kind::CountryRoute(route)), None, None) => {
                let spec = CountryRouteSpec {
                    regions: regions(&route.regions)?,
                    policy: policy(&route.policy)?,
                };
                Object::CountryRoute(Arc::new(CountryRoute {
                    destination,
                    stamps,
                    spec,
                }))
            }
            (ObjectId::RouteSet(id), Some(Kind::RouteSet(mut message)), None, None) => {
                clean_prefixes(&mut message);
                let spec = read_route_set(message)?;
                Object::RouteSet(Arc::new(RouteSet { id, stamps, spec }))
            }
            (ObjectId::Webhook(id), Some(Kind::Webhook(message)), None, None) => {
                let spec = webhook(vault, &message, stored)?;
                Object::Webhook(Arc::new(Webhook { id, stamps, spec }))
            }
            (ObjectId::Account(id), Some(Kind::Account(info)), None, None) => {
                let spec = reader.account(info, stored.and_then(Object::as_account))?;
                Object::Account(Arc::new(Account { id, stamps, spec }))
            }
            _ => {
                return Err(wrong(
                    "options",
                    "the options belong to another kind of object: remove them",
                ));
            }
        },
    )
}

/// A rule that names no room gives each caller one, as with `tandem rule create`.
fn dispatch_rule(
    reader: &Reader<'_>,
    mut rule: SipDispatchRuleInfo,
) -> Result<DispatchRuleSpec, ApiError> {
    let rooms = &mut rule.rule.get_or_insert_default().rule;
    let has_rooms = rooms.is_some();
    rooms.get_or_insert_with(|| {
        Rule::DispatchRuleIndividual(SipDispatchRuleIndividual {
            room_prefix: DEFAULT_ROOM_PREFIX.to_owned(),
            ..SipDispatchRuleIndividual::default()
        })
    });
    let spec = reader.dispatch_rule(rule)?;
    if !has_rooms && spec.attributes.is_empty() && !spec.names_agent() {
        let text = "the rule names neither a destination nor a room: add an agent or attributes, or one of \
                    dispatch_rule_direct, dispatch_rule_individual and dispatch_rule_callee";
        return Err(wrong("rule", text));
    }
    Ok(spec)
}

fn check_idle(is_idle: bool, numbers: &[PhoneNumber]) -> Result<(), ApiError> {
    if is_idle && !numbers.iter().all(PhoneNumber::is_none) {
        return Err(wrong(
            "options.idle",
            "an object with numbers cannot be idle: remove idle, or the numbers",
        ));
    }
    Ok(())
}

fn webhook(
    vault: &Vault,
    message: &wire::Webhook,
    stored: Option<&Object>,
) -> Result<WebhookSpec, ApiError> {
    let url = WebhookUrl::try_new(&message.url).map_err(|error| wrong("url", error))?;
    let events = parse_each("events", &message.events, |name| {
        WebhookEvent::try_new(name).map_err(|error| {
            let known = WebhookEvent::ALL.iter().map(|event| event.as_str());
            nearest(name, known).map_or(error.to_string(), |name| {
                format!("unknown event: write {name}")
            })
        })
    })?;
    let spec = webhook_spec(vault, &url, events);
    // An export hides the URL's tokens. Applying that export must keep the stored ones.
    if let Some(Object::Webhook(stored)) = stored
        && spec.repeats(&stored.spec.url)
    {
        return Ok(WebhookSpec {
            events: spec.events,
            ..stored.spec.clone()
        });
    }
    Ok(spec)
}
