//! Finds the rule with which a call goes on after it has left one by a [`RuleExit`](tandem_model::RuleExit).
//!
//! Live calls, failover and dry runs all use [`next_rule`]. Later steps see only its result, and treat it like a rule
//! that has matched the call.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{
    DispatchRule, Fallback, HeaderRules, MediaEncryption, ReasonCode, RoomConfig, RuleAttributes,
    RuleHop, attribute,
};

use crate::{has_unique_room, merged_media};

const STATUS_CALLBACK: [&str; 3] = [
    attribute::VOICE_STATUS_URL,
    attribute::VOICE_STATUS_METHOD,
    attribute::VOICE_STATUS_EVENTS,
];

/// The rule of a call that leaves `former` for `target`. For a split, pass the result of [`choose_target`](crate::choose_target).
///
/// Another rule keeps what `former` has decided about the call as a whole: its regions, its hidden number, its recording,
/// its media and its mapping of headers, to which it adds its own. It also gets the status callback of `former`, and its attributes that are no
/// settings of Tandem, unless it has its own. If it requires encryption, it still does. Any other target gives a copy of `former` with that destination.
///
/// # Errors
/// [`ReasonCode::UnknownTarget`], or [`ReasonCode::OutsideRegions`] if the two rules have no region in common.
pub fn next_rule(
    catalog: &ProjectCatalog,
    former: &DispatchRule,
    target: &Fallback,
) -> Result<Arc<DispatchRule>, ReasonCode> {
    let Some(name) = target.rule() else {
        return Ok(Arc::new(DispatchRule {
            id: former.id.clone(),
            stamps: former.stamps,
            spec: former.spec.with_destination(target),
        }));
    };
    let stored = catalog
        .target_rule(name)
        .or(Err(ReasonCode::UnknownTarget))?;
    let residency = former
        .residency()
        .intersection(&stored.residency())
        .ok_or(ReasonCode::OutsideRegions)?;
    let mut next = DispatchRule::clone(stored);
    let spec = &mut next.spec;
    spec.hide_phone_number |= former.spec.hide_phone_number;
    // The codecs and the encryption have been negotiated.
    spec.media.clone_from(&former.spec.media);
    spec.media_encryption = former.spec.media_encryption;
    if requires_encryption(stored) {
        spec.media.get_or_insert_default().encryption = Some(MediaEncryption::Require);
    }
    let of_former = former.spec.options.as_deref().cloned().unwrap_or_default();
    let mut options = spec.options.take().unwrap_or_default();
    options.residency = residency;
    options.recording |= of_former.recording;
    options.headers = merged_headers(of_former.headers, std::mem::take(&mut options.headers));
    spec.options = options.boxed();
    inherit_attributes(&mut spec.attributes, &former.spec.attributes);
    Ok(Arc::new(next))
}

/// Whether the rule takes only calls with encrypted media.
#[must_use]
pub fn requires_encryption(rule: &DispatchRule) -> bool {
    merged_media(None, rule).encryption == Some(MediaEncryption::Require)
}

/// The present rule of a call that began at `first`, and has made these hops. Hops that today's rules no longer allow are
/// skipped, because the call has its room and its verbs already.
#[must_use]
pub fn rule_after(
    catalog: &ProjectCatalog,
    first: Arc<DispatchRule>,
    hops: &[RuleHop],
) -> Arc<DispatchRule> {
    hops.iter().fold(first, |rule, hop| {
        let target = match &hop.next_rule {
            Some(id) => Some(Fallback::Rule(id.as_str().into())),
            None => rule.spec.target(hop.exit).cloned(),
        };
        target
            .and_then(|target| next_rule(catalog, &rule, &target).ok())
            .unwrap_or(rule)
    })
}

/// Whether the room that `former` has given a call will do for `next`. For the sake of a recording, it need not have the
/// name and the settings that `next` would give it.
#[must_use]
pub fn can_share_room(former: &DispatchRule, next: &DispatchRule, is_recorded: bool) -> bool {
    let is_private = has_unique_room(former) && has_unique_room(next);
    // The name of the room and the caller's identity may have the number, and the room may be in any of the former regions.
    let is_allowed = former.spec.hide_phone_number == next.spec.hide_phone_number
        && former.residency() == next.residency();
    let is_alike =
        || former.spec.kind == next.spec.kind && room_settings(former) == room_settings(next);
    is_private && is_allowed && (is_recorded || is_alike())
}

/// The settings of a rule's room, without its agents.
fn room_settings(rule: &DispatchRule) -> RoomConfig {
    RoomConfig {
        agents: Vec::new(),
        ..rule
            .spec
            .room
            .config
            .as_deref()
            .cloned()
            .unwrap_or_default()
    }
}

fn merged_headers(mut inherited: HeaderRules, own: HeaderRules) -> HeaderRules {
    inherited.include = inherited.include.max(own.include);
    // If two headers are mapped to one attribute, that of the target must win, whatever the order of their names.
    inherited
        .to_attributes
        .retain(|_, name| own.to_attributes.values().all(|other| other != name));
    inherited.to_attributes.extend(own.to_attributes);
    inherited.literal.retain(|name, _| {
        !own.literal
            .keys()
            .any(|other| other.eq_ignore_ascii_case(name))
    });
    inherited.literal.extend(own.literal);
    inherited
}

fn inherit_attributes(own: &mut RuleAttributes, former: &RuleAttributes) {
    // An application that has sent its call on is still told the end.
    let inherits_status = !own.contains_key(attribute::VOICE_STATUS_URL);
    let is_inherited = |name: &str| {
        !name.starts_with(attribute::TANDEM_PREFIX)
            || (inherits_status && STATUS_CALLBACK.contains(&name))
    };
    let mut inherited = former.to_map();
    inherited.retain(|name, _| is_inherited(name) && !own.contains_key(name));
    // Most calls inherit none, and their policies need not be parsed again.
    if inherited.is_empty() {
        return;
    }
    let mut sealed_urls = former.sealed_urls().clone();
    sealed_urls.retain(|url, _| inherited.contains_key(url.name()));
    sealed_urls.extend(own.sealed_urls().clone());
    inherited.extend(own.to_map());
    *own = RuleAttributes::from(inherited).with_sealed_urls(sealed_urls);
}
