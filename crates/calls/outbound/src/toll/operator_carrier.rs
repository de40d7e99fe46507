//! The rules for a REFER that a project sends to one of the operator's carriers.
//!
//! The carrier calls the target at the operator's expense. So the target must pass the operator's outbound trunk for that
//! carrier, even if the transferred call is an inbound one, which a trunk of the project may have admitted.

use std::net::IpAddr;
use std::sync::Arc;

use tandem_catalog::{ClusterCatalog, ProjectCatalog};
use tandem_dispatch::destinations::first_hops;
use tandem_dispatch::route_sets::{called_number, trunks_of};
use tandem_model::{
    InboundTrunk, OutboundTrunk, OwnTrunks, PhoneNumber, ProjectId, ReasonCode, TrunkId,
};
use tandem_usage::{Budget, Denied};

use super::{TollPolicy, lent_carrier, number_in};
use crate::TransferRequest;

/// A carrier of the operator that is the peer of a project's call.
pub struct OperatorCarrier {
    /// The operator's outbound trunks that may lead to it. Empty for a carrier that only delivers calls.
    trunks: Vec<Arc<OutboundTrunk>>,
}

impl OperatorCarrier {
    /// `None` for a project's own trunk. A trunk that was withdrawn during the call still counts.
    #[must_use]
    pub fn from_outbound_call(operator: &ProjectCatalog, trunk: &TrunkId) -> Option<Self> {
        operator.outbound_trunk(trunk).map(|trunk| Self {
            trunks: vec![Arc::clone(trunk)],
        })
    }

    /// `None` for a project's own carrier. `at_peer` has the operator's outbound trunks at the caller's address.
    #[must_use]
    pub fn from_inbound_call(
        cluster: &ClusterCatalog,
        project: ProjectId,
        trunk: Option<&TrunkId>,
        called: &PhoneNumber,
        at_peer: &[TrunkId],
    ) -> Option<Self> {
        let operator = cluster.default_project();
        let own = cluster.view_or_closed(project);
        let inbound = trunk.and_then(|id| operator.inbound_trunk(id));
        let is_operators_number = inbound.is_some() || own.has_reserved(called);
        let has_own_account = own.project()?.spec.own_trunks == OwnTrunks::OperatorCarriers;
        if !is_operators_number && (at_peer.is_empty() || has_own_account) {
            return None;
        }
        // Carriers send from more addresses than the one that receives calls.
        let of_carrier = match inbound {
            Some(inbound) if at_peer.is_empty() => trunks_within(operator, inbound),
            Some(_) | None => at_peer.to_vec(),
        };
        Some(if of_carrier.iter().any(|id| own.is_lent(id)) {
            Self::new(operator, of_carrier.iter().filter(|id| own.is_lent(id)))
        } else if !of_carrier.is_empty() {
            Self::new(operator, &of_carrier)
        } else if inbound.is_some() && own.lent_trunk_ids().next().is_none() {
            Self::new(operator, operator.outbound_trunks().map(|trunk| &trunk.id))
        } else {
            Self::new(operator, own.lent_trunk_ids())
        })
    }

    fn new<'a>(operator: &ProjectCatalog, ids: impl IntoIterator<Item = &'a TrunkId>) -> Self {
        Self {
            trunks: ids
                .into_iter()
                .filter_map(|id| operator.outbound_trunk(id).cloned())
                .collect(),
        }
    }

    /// Returns the quota of the first trunk that allows the target, unless the call's `policy` already has that quota.
    ///
    /// # Errors
    /// [`Denied`], with the refusal of the last trunk.
    pub fn check_transfer(
        &self,
        policy: &TollPolicy<'_>,
        transfer: &TransferRequest,
        catalog: &ProjectCatalog,
    ) -> Result<Option<Budget>, Denied> {
        lent_carrier::check_transfer(transfer, &self.trunks)?;
        let mut outcome = Ok(None);
        for trunk in &self.trunks {
            let options = trunk.spec.options.as_deref();
            let over_trunk = TollPolicy {
                caller_country: policy.home,
                ..policy.over(trunk)
            };
            let checked = over_trunk
                .check_address(transfer.to.as_bytes())
                .and_then(|_| check_route(catalog, &trunk.id, transfer));
            match checked {
                Ok(()) if policy.trunk == Some(&trunk.id) => return Ok(None),
                Ok(()) => return Ok(Budget::of_trunk(&trunk.id, options)),
                Err(denied) => outcome = Err(denied),
            }
        }
        outcome
    }
}

/// The operator's outbound trunks whose IP address an inbound trunk lists.
fn trunks_within(operator: &ProjectCatalog, inbound: &InboundTrunk) -> Vec<TrunkId> {
    let is_listed = |ip: IpAddr| {
        inbound
            .spec
            .allowed_addresses
            .iter()
            .any(|network| network.contains(ip))
    };
    operator
        .outbound_trunks()
        .filter(|trunk| {
            let hop = first_hops(&trunk.spec).next();
            hop.is_some_and(|hop| hop.host.parse().is_ok_and(is_listed))
        })
        .map(|trunk| trunk.id.clone())
        .collect()
}

/// A project that has a trunk only through route sets reaches only the numbers for which one of its sets has a route.
fn check_route(
    catalog: &ProjectCatalog,
    trunk: &TrunkId,
    transfer: &TransferRequest,
) -> Result<(), Denied> {
    if !catalog.is_lent_indirectly(trunk) {
        return Ok(());
    }
    let target = PhoneNumber::new(&number_in(transfer.to.as_bytes()).unwrap_or_default());
    let has_route = catalog
        .lent_route_sets()
        .any(|set| !trunks_of(catalog, set, &called_number(catalog, set, &target), 0).is_empty());
    if has_route {
        return Ok(());
    }
    Err(Denied {
        reason: ReasonCode::DestinationNotAllowed,
        text: "no lent route set has a route for this number".to_owned(),
    })
}
