//! Decides the commands for inbound trunks: each function returns the events to record, or a refusal.
//!
//! Each command builds the trunk's complete settings, normalizes their numbers and validates them. It then checks the
//! trunk's *claims*: no other trunk may accept the same pair of called and calling number from the same source. An *idle* trunk has lost its
//! last number and matches no call.

use std::sync::Arc;

use tandem_model::{InboundTrunk, InboundTrunkSpec, ReceivedFormat, Timestamp, TrunkId};

use super::free_trunk_id;
use crate::lent_references::check_is_own;
use crate::list_change::{change_filter, change_regions, check_list};
use crate::merge::{change_auth, keep_password, set, sync_encryption};
use crate::object::stamps;
use crate::stored_lists::{change_numbers, normalize_trunk, rewrite_callers};
use crate::validate::{
    check_auth, check_inbound, check_media, check_trunk_claims, is_chosen_by_source,
};
use crate::{ClusterCatalog, Envelope, Event, InboundTrunkUpdate, ProjectCatalog, Refusal, texts};

/// Whether an envelope stores a trunk that only the source of a call tells from another one. Release 0.4.0 would index only
/// one of the two.
#[must_use]
pub fn shares_numbers(before: &ClusterCatalog, envelope: &Envelope) -> bool {
    let trunks = || envelope.events.iter().filter_map(Event::inbound_trunk);
    if trunks().next().is_none() {
        return false;
    }
    let mut after = before.clone();
    after.apply(envelope);
    trunks().any(|trunk| {
        after
            .project_of_id(trunk.id.as_str())
            .and_then(|project| after.of_project(project))
            .is_some_and(|own| is_chosen_by_source(own, trunk))
    })
}

pub(super) fn create(
    catalog: &ProjectCatalog,
    spec: &InboundTrunkSpec,
    random: u128,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let spec = normalized(spec.clone());
    check_inbound(&spec)?;
    check_auth(&spec.auth)?;
    check_trunk_claims(catalog, None, &spec)?;
    Ok(vec![Event::InboundTrunkCreated(Arc::new(InboundTrunk {
        id: free_trunk_id(catalog, random),
        stamps: stamps(None, now),
        spec,
    }))])
}

pub(super) fn replace(
    catalog: &ProjectCatalog,
    id: &TrunkId,
    spec: &InboundTrunkSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let stored = stored(catalog, id)?;
    let mut spec = spec.clone();
    keep_password(&mut spec.auth, &stored.spec.auth);
    // The options are the settings that LiveKit's API does not have, so a replacement keeps the stored ones.
    spec.options.clone_from(&stored.spec.options);
    let spec = normalized(spec);
    check_inbound(&spec)?;
    decide_update(catalog, stored, spec, now)
}

pub(super) fn update(
    catalog: &ProjectCatalog,
    id: &TrunkId,
    update: &InboundTrunkUpdate,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_update(update)?;
    let stored = stored(catalog, id)?;
    let spec = updated(&stored.spec, update);
    let spec = normalized(spec);
    check_inbound(&spec)?;
    decide_update(catalog, stored, spec, now)
}

fn normalized(mut spec: InboundTrunkSpec) -> InboundTrunkSpec {
    normalize_trunk(&mut spec);
    spec
}

fn stored<'a>(catalog: &'a ProjectCatalog, id: &TrunkId) -> Result<&'a InboundTrunk, Refusal> {
    check_is_own(catalog, id)?;
    let stored = catalog.inbound_trunk(id).map(Arc::as_ref);
    stored.ok_or(Refusal::NotFound {
        text: texts::TRUNK_NOT_FOUND,
    })
}

fn decide_update(
    catalog: &ProjectCatalog,
    stored: &InboundTrunk,
    spec: InboundTrunkSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_auth(&spec.auth)?;
    check_trunk_claims(catalog, Some(&stored.id), &spec)?;
    if spec == stored.spec {
        return Ok(Vec::new());
    }
    Ok(vec![Event::InboundTrunkUpdated(Arc::new(InboundTrunk {
        id: stored.id.clone(),
        stamps: stamps(Some(stored.stamps), now),
        spec,
    }))])
}

fn check_update(update: &InboundTrunkUpdate) -> Result<(), Refusal> {
    check_list("update.numbers", update.numbers.as_ref())?;
    check_list(
        "update.allowed_addresses",
        update.allowed_addresses.as_ref(),
    )?;
    check_list("update.allowed_numbers", update.allowed_numbers.as_ref())?;
    check_list("update.regions", update.regions.as_ref())?;
    check_media("update.media", update.media.as_ref())
}

fn updated(stored: &InboundTrunkSpec, update: &InboundTrunkUpdate) -> InboundTrunkSpec {
    let mut spec = stored.clone();
    update.options.clone().apply_to(&mut spec.options);
    let format = ReceivedFormat::of(spec.options.as_deref());
    change_numbers(&mut spec.numbers, update.numbers.as_ref(), |list| {
        format.rewrite(list)
    });
    change_numbers(
        &mut spec.allowed_numbers,
        update.allowed_numbers.as_ref(),
        |list| rewrite_callers(format, list),
    );
    change_filter(
        &mut spec.allowed_addresses,
        update.allowed_addresses.as_ref(),
    );
    change_auth(
        &mut spec.auth,
        update.auth_username.as_deref(),
        update.auth_password.as_ref(),
    );
    set(&mut spec.auth.realm, update.auth_realm.as_ref());
    set(
        &mut spec.limits.ringing_timeout_status,
        update.ringing_timeout_status.as_ref(),
    );
    set(&mut spec.name, update.name.as_ref());
    set(&mut spec.metadata, update.metadata.as_ref());
    set(&mut spec.krisp_enabled, update.krisp_enabled.as_ref());
    set(&mut spec.media_encryption, update.media_encryption.as_ref());
    if update.media.is_some() {
        spec.media.clone_from(&update.media);
    }
    sync_encryption(&mut spec.media, &mut spec.media_encryption);
    let mut options = *spec.options.take().unwrap_or_default();
    change_regions(&mut options.residency, update.regions.as_ref());
    options.is_idle &= !update.numbers.as_ref().is_some_and(|change| change.clear);
    spec.options = options.boxed();
    spec
}
