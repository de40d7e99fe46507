//! Converts messages to objects. Errors name the wrong field.

use std::fmt::Display;
use std::sync::Arc;

use tandem_api_base::ApiError;
use tandem_api_base::messages::from_wire::{Reader, include, map};
use tandem_api_base::messages::webhook::webhook_spec;
use tandem_catalog::{Object, ObjectId};
use tandem_control_plane::Vault;
use tandem_model::{
    Account, AllowedAddress, CallerPattern, CountryRoute, CountryRouteSpec, DispatchRule,
    DispatchRuleSpec, HeaderRules, InboundTrunk, OutboundTrunk, PhoneNumber, RouteSet,
    RuleDirection, RuleKind, RuleOptions, Stamps, TrunkOptions, Webhook, WebhookEvent, WebhookSpec,
    WebhookUrl,
};
use tandem_wire::admin as wire;
use tandem_wire::admin::object::Kind;
use tandem_wire::document::child;

use super::names::nearest;
use super::problems::wrong;
use super::{secrets, to_wire};
use crate::regions::{policy, regions};
use crate::route_sets;

/// Reads an object, and seals its secrets. Placeholders keep the secrets of `stored`.
pub(super) fn object(
    vault: &Vault,
    id: ObjectId,
    mut message: wire::Object,
    stored: Option<&Object>,
) -> Result<Object, ApiError> {
    secrets::restore(
        &mut message,
        stored.map(|stored| to_wire::with_secrets(vault, stored)),
    )?;
    let reader = Reader(vault);
    let stamps = Stamps::default();
    Ok(
        match (id, message.kind, message.trunk_terms, message.rule_terms) {
            (ObjectId::InboundTrunk(id), Some(Kind::InboundTrunk(trunk)), options, None) => {
                let mut spec = reader.inbound_trunk(trunk)?;
                add_trunk_options(
                    &mut spec.options,
                    &spec.numbers,
                    options.unwrap_or_default(),
                )?;
                Object::InboundTrunk(Arc::new(InboundTrunk { id, stamps, spec }))
            }
            (ObjectId::OutboundTrunk(id), Some(Kind::OutboundTrunk(trunk)), options, None) => {
                let mut spec = reader.outbound_trunk(trunk)?;
                add_trunk_options(
                    &mut spec.options,
                    &spec.numbers,
                    options.unwrap_or_default(),
                )?;
                Object::OutboundTrunk(Arc::new(OutboundTrunk { id, stamps, spec }))
            }
            (ObjectId::DispatchRule(id), Some(Kind::DispatchRule(rule)), None, options) => {
                if rule.rule.as_ref().is_none_or(|rule| rule.rule.is_none()) {
                    let text = "the rule names no room: add dispatch_rule_direct, dispatch_rule_individual or \
                            dispatch_rule_callee";
                    return Err(wrong("rule", text));
                }
                let mut spec = reader.dispatch_rule(rule)?;
                add_rule_options(&mut spec, options.unwrap_or_default())?;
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
            (ObjectId::RouteSet(id), Some(Kind::RouteSet(message)), None, None) => {
                let spec = route_sets::from_wire::spec(message)?;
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
                    "terms",
                    "the terms belong to another kind of object: remove them",
                ));
            }
        },
    )
}

fn add_trunk_options(
    options: &mut Option<Box<TrunkOptions>>,
    numbers: &[PhoneNumber],
    more: wire::TrunkTerms,
) -> Result<(), ApiError> {
    let all = TrunkOptions {
        is_idle: is_idle(more.idle, numbers)?,
        allowed_callers: each(
            "terms.allowed_callers",
            &more.allowed_callers,
            CallerPattern::try_new,
        )?,
        geo_region: more.geo_region.into(),
        tags: more.tags.into_iter().map(Into::into).collect(),
        recording: more.recording,
        dtmf: more.dtmf,
        noise_suppression: more.noise_suppression,
        ..*options.take().unwrap_or_default()
    };
    *options = all.boxed();
    Ok(())
}

fn add_rule_options(spec: &mut DispatchRuleSpec, options: wire::RuleTerms) -> Result<(), ApiError> {
    // LiveKit's message has no random kind, so it travels as an individual rule with this option.
    if options.random_room {
        let RuleKind::Individual {
            room_prefix,
            no_randomness: false,
        } = spec.kind.clone()
        else {
            let text = "this kind of rule has no random room: use dispatch_rule_individual without no_randomness";
            return Err(wrong("terms.random_room", text));
        };
        spec.kind = RuleKind::Random { room_prefix };
    }
    let priority = u16::try_from(options.priority).map_err(|_| {
        wrong(
            "terms.priority",
            format!("{} is too high: write 0 to {}", options.priority, u16::MAX),
        )
    })?;
    let options = RuleOptions {
        direction: if options.outbound {
            RuleDirection::Outbound
        } else {
            RuleDirection::Inbound
        },
        is_idle: is_idle(options.idle, &spec.scope.numbers)?,
        allowed_callers: each(
            "terms.allowed_callers",
            &options.allowed_callers,
            CallerPattern::try_new,
        )?,
        allowed_addresses: each(
            "terms.allowed_addresses",
            &options.allowed_addresses,
            AllowedAddress::try_new,
        )?,
        priority,
        headers: HeaderRules {
            literal: map(options.headers),
            to_attributes: map(options.headers_to_attributes),
            from_attributes: map(options.attributes_to_headers),
            include: include(options.include_headers),
        },
        tags: options.tags.into_iter().map(Into::into).collect(),
        recording: options.recording,
        dtmf: options.dtmf,
        api_key: options.api_key.into(),
        // The regions are a field of the rule's own message.
        ..*spec.options.take().unwrap_or_default()
    };
    spec.options = options.boxed();
    Ok(())
}

fn is_idle(idle: bool, numbers: &[PhoneNumber]) -> Result<bool, ApiError> {
    if idle && !numbers.is_empty() {
        return Err(wrong(
            "terms.idle",
            "an object with numbers cannot be idle: remove idle, or the numbers",
        ));
    }
    Ok(idle)
}

fn webhook(
    vault: &Vault,
    message: &wire::Webhook,
    stored: Option<&Object>,
) -> Result<WebhookSpec, ApiError> {
    let url = WebhookUrl::try_new(&message.url).map_err(|error| wrong("url", error))?;
    let events = each("events", &message.events, |name| {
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

fn each<T, E: Display>(
    field: &str,
    texts: &[String],
    parse: impl Fn(&str) -> Result<T, E>,
) -> Result<Vec<T>, ApiError> {
    let parsed = texts.iter().enumerate().map(|(index, text)| {
        parse(text).map_err(|error| wrong(&child(field, index), format!("{text:?}: {error}")))
    });
    parsed.collect()
}
