//! Tells a project at once that a trunk leads to a server that it must not reach. Host names are not looked up here: the
//! gateway checks the resolved address before each request.

use std::net::IpAddr;

use tandem_catalog::{Command, Object, ProjectCatalog};
use tandem_control_plane::ControlPlane;
use tandem_dispatch::destinations::{
    ChosenBy, DestinationPolicy, OperatorCarriers, first_hops, socket_address,
};
use tandem_model::{OutboundTrunkSpec, TrunkId};
use tandem_sip_proto::RefusedNetworks;

use crate::ApiError;

/// Checks the new destinations of a command in the project of `plane`.
///
/// # Errors
/// `invalid_argument` with the server and the remedy.
pub(super) fn check(
    command: &Command,
    plane: &ControlPlane,
    networks: &RefusedNetworks,
) -> Result<(), ApiError> {
    if plane.project().is_default() {
        return Ok(());
    }
    let trunks = moved_trunks(command, &plane.catalog());
    if trunks.is_empty() {
        return Ok(());
    }
    let cluster = plane.cluster_catalog();
    let carriers = OperatorCarriers::new(cluster.default_project());
    let policy = DestinationPolicy::new(&cluster, plane.project(), networks, &carriers);
    for hop in trunks.iter().flat_map(first_hops) {
        // Example files have the addresses of RFC 5737, and can be applied in any project.
        let is_example = |ip: &IpAddr| matches!(ip, IpAddr::V4(ip) if ip.is_documentation());
        let ip = hop.host.parse().ok().filter(|ip| !is_example(ip));
        policy
            .check(
                ChosenBy::Project,
                &hop.host,
                ip.map(|ip| socket_address(ip, &hop)),
            )
            .map_err(|restriction| {
                ApiError::invalid(format!(
                    "the trunk leads to {:?}, but {restriction}",
                    hop.host
                ))
                .with("field", "trunk.address")
                .with("reason", restriction.reason().code())
            })?;
    }
    Ok(())
}

/// The outbound trunks that a command creates or gives another destination.
fn moved_trunks(command: &Command, catalog: &ProjectCatalog) -> Vec<OutboundTrunkSpec> {
    // The catalog refuses a change of a lent trunk, and says why.
    let if_moved = |id: &TrunkId, spec: OutboundTrunkSpec| {
        let stored = catalog.outbound_trunk(id);
        let stays = catalog.is_lent(id)
            || stored.is_some_and(|stored| stored.spec.has_same_destination(&spec));
        (!stays).then_some(spec)
    };
    let mut trunks = Vec::new();
    if let Command::All(commands) = command {
        trunks.extend(commands.iter().flat_map(|one| moved_trunks(one, catalog)));
    } else if let Command::Apply(draft) = command {
        for object in &draft.put {
            if let Object::OutboundTrunk(trunk) = object {
                trunks.extend(if_moved(&trunk.id, trunk.spec.clone()));
            }
        }
    } else if let Command::CreateOutboundTrunk(spec) = command {
        trunks.push(OutboundTrunkSpec::clone(spec));
    } else if let Command::ReplaceOutboundTrunk(id, spec) = command
        && let Some(stored) = catalog.outbound_trunk(id)
    {
        let mut spec = OutboundTrunkSpec::clone(spec);
        spec.options.clone_from(&stored.spec.options);
        trunks.extend(if_moved(id, spec));
    } else if let Command::UpdateOutboundTrunk(id, update) = command
        && let Some(stored) = catalog.outbound_trunk(id)
    {
        let mut spec = stored.spec.clone();
        spec.address = update.address.clone().unwrap_or(spec.address);
        spec.transport = update.transport.unwrap_or(spec.transport);
        update.options.clone().apply_to(&mut spec.options);
        trunks.extend(if_moved(id, spec));
    }
    trunks
}
