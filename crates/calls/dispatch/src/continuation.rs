//! Finds the rule with which a call goes on after it has left one by a [`RuleExit`](tandem_model::RuleExit).
//!
//! Live calls, take-overs and dry runs all use [`next_rule`]. Later steps see only its result, and treat it like a rule
//! that has matched the call.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{DispatchRule, Fallback, ReasonCode, RuleAttributes, attribute};

/// The rule of a call that leaves `former` for `target`.
///
/// Another rule keeps what `former` has decided about the call as a whole: its regions, its hidden number, its recording,
/// its media and its mapping of headers. It also gets the attributes of `former` that are no settings of Tandem, unless it
/// has its own. Any other target gives a copy of `former` with that destination.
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
    // The codecs and the encryption have been negotiated, and the headers of the INVITE have been read.
    spec.media.clone_from(&former.spec.media);
    spec.media_encryption = former.spec.media_encryption;
    let of_former = former.spec.options.as_deref().cloned().unwrap_or_default();
    let mut options = spec.options.take().unwrap_or_default();
    options.residency = residency;
    options.recording |= of_former.recording;
    options.headers = of_former.headers;
    spec.options = options.boxed();
    inherit_attributes(&mut spec.attributes, &former.spec.attributes);
    Ok(Arc::new(next))
}

fn inherit_attributes(own: &mut RuleAttributes, former: &RuleAttributes) {
    let mut inherited = former.to_map();
    inherited
        .retain(|name, _| !name.starts_with(attribute::TANDEM_PREFIX) && !own.contains_key(name));
    // Most calls inherit none, and their policies need not be parsed again.
    if !inherited.is_empty() {
        inherited.extend(own.to_map());
        *own = RuleAttributes::from(inherited).with_sealed_urls(own.sealed_urls().clone());
    }
}
