//! Decides the commands for outbound trunks: each function returns the events to record, or a refusal.
//!
//! Each command builds the trunk's complete settings, normalizes their numbers and validates them. An *idle* trunk has
//! lost its last number; `clear_idle` ends that state when it gets one again.

use std::sync::Arc;

use tandem_model::{OutboundTrunk, OutboundTrunkSpec, Timestamp, TrunkId, international_prefix};

use super::free_trunk_id;
use crate::lent_references::check_is_own;
use crate::list_change::{change_list, check_list};
use crate::merge::{change_auth, clear_idle, keep_password, set, sync_encryption};
use crate::numbers::replace_prefix;
use crate::object::stamps;
use crate::validate::{check_auth, check_media, check_outbound};
use crate::{Event, OutboundTrunkUpdate, ProjectCatalog, Refusal, texts};

pub(super) fn create(
    catalog: &ProjectCatalog,
    spec: &OutboundTrunkSpec,
    random: u128,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let spec = with_replaced_prefix(spec.clone());
    check_outbound(&spec)?;
    check_auth(&spec.auth)?;
    Ok(vec![Event::OutboundTrunkCreated(Arc::new(OutboundTrunk {
        id: free_trunk_id(catalog, random),
        stamps: stamps(None, now),
        is_guarded: false,
        spec,
    }))])
}

pub(super) fn replace(
    catalog: &ProjectCatalog,
    id: &TrunkId,
    spec: &OutboundTrunkSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let stored = stored(catalog, id)?;
    let mut spec = spec.clone();
    keep_password(&mut spec.auth, &stored.spec.auth);
    // The options are the settings that LiveKit's API does not have, so a replacement keeps the stored ones.
    spec.options.clone_from(&stored.spec.options);
    clear_idle(&mut spec.options, &spec.numbers);
    let spec = with_replaced_prefix(spec);
    check_outbound(&spec)?;
    decide_update(stored, spec, now)
}

pub(super) fn update(
    catalog: &ProjectCatalog,
    id: &TrunkId,
    update: &OutboundTrunkUpdate,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_list("update.numbers", update.numbers.as_ref())?;
    check_media("update.media", update.media.as_ref())?;
    let stored = stored(catalog, id)?;
    let spec = updated(&stored.spec, update);
    let spec = with_replaced_prefix(spec);
    check_outbound(&spec)?;
    decide_update(stored, spec, now)
}

/// Writes the trunk's numbers with `+` in place of its international prefix, because the numbers of calls are compared
/// in that form.
fn with_replaced_prefix(mut spec: OutboundTrunkSpec) -> OutboundTrunkSpec {
    replace_prefix(
        &mut spec.numbers,
        international_prefix(spec.options.as_deref()),
    );
    spec
}

fn stored<'a>(catalog: &'a ProjectCatalog, id: &TrunkId) -> Result<&'a OutboundTrunk, Refusal> {
    check_is_own(catalog, id)?;
    let stored = catalog.outbound_trunk(id).map(Arc::as_ref);
    stored.ok_or(Refusal::NotFound {
        text: texts::TRUNK_NOT_FOUND,
    })
}

fn decide_update(
    stored: &OutboundTrunk,
    spec: OutboundTrunkSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    check_auth(&spec.auth)?;
    if spec == stored.spec {
        return Ok(Vec::new());
    }
    Ok(vec![Event::OutboundTrunkUpdated(Arc::new(OutboundTrunk {
        id: stored.id.clone(),
        stamps: stamps(Some(stored.stamps), now),
        is_guarded: false,
        spec,
    }))])
}

fn updated(stored: &OutboundTrunkSpec, update: &OutboundTrunkUpdate) -> OutboundTrunkSpec {
    let mut spec = stored.clone();
    set(&mut spec.address, update.address.as_ref());
    set(&mut spec.transport, update.transport.as_ref());
    change_list(&mut spec.numbers, update.numbers.as_ref());
    change_auth(
        &mut spec.auth,
        update.auth_username.as_deref(),
        update.auth_password.as_ref(),
    );
    set(&mut spec.name, update.name.as_ref());
    set(&mut spec.metadata, update.metadata.as_ref());
    set(&mut spec.media_encryption, update.media_encryption.as_ref());
    set(
        &mut spec.destination_country,
        update.destination_country.as_ref(),
    );
    set(&mut spec.from_host, update.from_host.as_ref());
    if update.media.is_some() {
        spec.media.clone_from(&update.media);
    }
    sync_encryption(&mut spec.media, &mut spec.media_encryption);
    update.options.clone().apply_to(&mut spec.options);
    clear_idle(&mut spec.options, &spec.numbers);
    spec
}
