//! Checks that no two projects claim the same inbound calls.
//!
//! A public number has one owner. An extension, such as `200`, may be listed by several projects, if the source address or the
//! credentials of a call tell their trunks apart.

use std::collections::HashSet;

use tandem_model::{
    InboundTrunk, InboundTrunkSpec, PhoneNumber, ProjectId, ProjectSpec, TrunkId, missing_numbers,
};

use crate::claims::have_common_source;
use crate::number_owners::NumberOwners;
use crate::{ClusterCatalog, Event, ProjectCatalog, Refusal};

/// An entry that a change wants, and the project that has it already.
#[derive(Clone, Copy)]
struct Overlap<'a> {
    entry: &'a PhoneNumber,
    owner: ProjectId,
}

impl Overlap<'_> {
    /// Only the operator learns which project has a number.
    fn refusal(self, requester: ProjectId) -> Refusal {
        if !requester.is_default() {
            return unavailable(self.entry);
        }
        let remedy = if self.owner.is_default() {
            "remove it there first, or lend the inbound trunk that lists it"
        } else {
            "remove it there first"
        };
        Refusal::Conflict {
            other: self.owner.to_string(),
            text: format!(
                "numbers has {:?}, which overlaps a number of the project {}: {remedy}",
                self.entry.as_str(),
                self.owner
            ),
        }
    }
}

/// Checks the numbers that the operator newly reserves. They may be among those of a trunk that is lent to the project.
pub(super) fn check_reservations(
    cluster: &ClusterCatalog,
    project: ProjectId,
    spec: &ProjectSpec,
    added: &[&PhoneNumber],
) -> Result<(), Refusal> {
    overlap_with_projects(cluster, project, added)
        .or_else(|| {
            overlap_with_default(cluster, project, added, |id, _| spec.carriers.contains(id))
        })
        .map_or(Ok(()), |overlap| Err(overlap.refusal(ProjectId::DEFAULT)))
}

/// Checks the inbound trunks that `events` write to the catalog `own`.
pub(super) fn check_trunks(
    cluster: &ClusterCatalog,
    own: &ProjectCatalog,
    events: &[Event],
) -> Result<(), Refusal> {
    let project = own.project_id();
    let trunks = || events.iter().filter_map(Event::inbound_trunk);
    // A prefix is compared with every number below it, so its repetitions would take quadratic time.
    let mut seen = HashSet::new();
    let added: Vec<_> = trunks()
        // The operator's lent trunk may list a whole block. Its reserved numbers still go to their projects.
        .filter(|trunk| !project.is_default() || cluster.borrowers(&trunk.id).next().is_none())
        .flat_map(|trunk| {
            let before = own
                .inbound_trunk(&trunk.id)
                .map(|stored| &*stored.spec.numbers);
            missing_numbers(&trunk.spec.numbers, before.unwrap_or_default())
        })
        .filter(|&entry| seen.insert(entry.as_str()) && !own.has_reserved(entry))
        .collect();
    // Before the next check, so that the answer does not show which numbers are in use.
    if !project.is_default()
        && cluster.projects().requires_reservations()
        && let Some(entry) = added.first()
    {
        return Err(unavailable(entry));
    }
    if let Some(overlap) = overlap_of_listing(cluster, project, &added) {
        return Err(overlap.refusal(project));
    }
    trunks().try_for_each(|trunk| check_extensions(cluster, own, trunk))
}

/// Equal extensions of two trunks are left to [`check_extensions`].
fn overlap_of_listing<'a>(
    cluster: &ClusterCatalog,
    project: ProjectId,
    entries: &[&'a PhoneNumber],
) -> Option<Overlap<'a>> {
    let (extensions, public): (Vec<_>, Vec<_>) = entries
        .iter()
        .copied()
        .partition(|entry| entry.is_extension());
    let owned_by_other = |entry: &'a PhoneNumber| {
        let owner = cluster.projects().of_number(entry.as_str())?;
        (owner != project).then_some(Overlap { entry, owner })
    };
    overlap_with_projects(cluster, project, &public)
        .or_else(|| overlap_with_default(cluster, project, &public, |_, _| false))
        .or_else(|| extensions.iter().copied().find_map(owned_by_other))
        .or_else(|| {
            overlap_with_default(cluster, project, &extensions, |_, listed| {
                listed.is_extension()
            })
        })
}

fn overlap_with_projects<'a>(
    cluster: &ClusterCatalog,
    project: ProjectId,
    entries: &[&'a PhoneNumber],
) -> Option<Overlap<'a>> {
    entries.iter().copied().find_map(|entry| {
        let owner = cluster.projects().rival(project, entry)?;
        Some(Overlap { entry, owner })
    })
}

/// The default project's numbers are not in the index, so that a cluster without projects pays nothing for it. `is_shared`
/// exempts an entry of one of its trunks.
fn overlap_with_default<'a>(
    cluster: &ClusterCatalog,
    project: ProjectId,
    entries: &[&'a PhoneNumber],
    is_shared: impl Fn(&TrunkId, &PhoneNumber) -> bool,
) -> Option<Overlap<'a>> {
    if project.is_default() || entries.is_empty() {
        return None;
    }
    let owner = ProjectId::DEFAULT;
    let wanted = NumberOwners::of(project, entries.iter().copied());
    let listed = cluster
        .default_project()
        .inbound_trunks()
        .find_map(|trunk| {
            trunk.spec.numbers.iter().find(|listed| {
                !is_shared(&trunk.id, listed) && wanted.rival(owner, listed).is_some()
            })
        })?;
    let listed = NumberOwners::of(owner, [listed]);
    let entry = entries
        .iter()
        .copied()
        .find(|entry| listed.rival(project, entry).is_some())?;
    Some(Overlap { entry, owner })
}

/// Runs for every change of a trunk, because a new address can take another project's calls just as a new number can.
fn check_extensions(
    cluster: &ClusterCatalog,
    own: &ProjectCatalog,
    trunk: &InboundTrunk,
) -> Result<(), Refusal> {
    let projects = cluster.projects();
    let is_shared =
        |entry: &&PhoneNumber| entry.is_extension() && projects.of_number(entry.as_str()).is_none();
    let mut compared = HashSet::new();
    for extension in trunk.spec.numbers.iter().filter(is_shared) {
        let is_ambiguous = projects
            .with_extension(extension.as_str())
            .into_iter()
            .chain([ProjectId::DEFAULT])
            .filter(|other| *other != own.project_id())
            .filter_map(|other| cluster.of_project(other))
            .flat_map(|other| other.inbound_trunks_of_number(extension))
            .any(|other| {
                compared.insert(other.id.as_str()) && !are_distinguishable(&trunk.spec, &other.spec)
            });
        if is_ambiguous {
            let text = format!(
                "numbers has {:?}, which is not available for calls from these addresses: list only your PBX in allowed_addresses, \
                 or leave numbers empty and register at the PBX",
                extension.as_str()
            );
            return Err(Refusal::invalid("trunk.numbers", text));
        }
    }
    Ok(())
}

/// Whether no call can be admitted by both trunks.
fn are_distinguishable(one: &InboundTrunkSpec, other: &InboundTrunkSpec) -> bool {
    let have_own_logins = has_default_challenge(one)
        && has_default_challenge(other)
        && one.auth.username != other.auth.username;
    have_own_logins || !have_common_source(&one.allowed_addresses, &other.allowed_addresses)
}

/// A caller is challenged before it names its user, so the challenge must be the same for both trunks.
fn has_default_challenge(spec: &InboundTrunkSpec) -> bool {
    spec.auth.password.is_some()
        && spec.auth.realm.is_empty()
        && spec
            .options
            .as_ref()
            .is_none_or(|options| options.digests.is_none())
}

fn unavailable(number: &PhoneNumber) -> Refusal {
    let text = format!(
        "numbers has {:?}, which is not available to this project: ask the operator to reserve it",
        number.as_str()
    );
    Refusal::invalid("trunk.numbers", text)
}
