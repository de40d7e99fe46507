//! The rules for a REFER that a project sends to one of the operator's carriers.
//!
//! The carrier calls the target at the operator's expense. So the target must pass the operator's outbound trunk for that
//! carrier, even if the transferred call is an inbound one, which a trunk of the project may have admitted.

use std::sync::Arc;

use tandem_catalog::Catalog;
use tandem_dispatch::route_sets::{called_number, trunks_of};
use tandem_model::{OutboundTrunk, OwnTrunks, PhoneNumber, ProjectId, ReasonCode, TrunkId};
use tandem_outbound::TransferRequest;
use tandem_usage::{Budget, Denied};

use super::lent_carrier;
use super::policy::{TollPolicy, number_in};

/// A carrier of the operator that is the peer of a project's call.
pub(crate) struct OperatorCarrier {
    /// The operator's outbound trunks that may lead to it. Empty for a carrier that only delivers calls.
    trunks: Vec<Arc<OutboundTrunk>>,
}

impl OperatorCarrier {
    /// `None` for a project's own trunk. A trunk that was withdrawn during the call still counts.
    pub(crate) fn from_outbound_call(root: &Catalog, trunk: &TrunkId) -> Option<Self> {
        root.outbound_trunk(trunk).map(|trunk| Self {
            trunks: vec![Arc::clone(trunk)],
        })
    }

    /// `None` for a project's own carrier. `at_peer` has the operator's outbound trunks at the caller's address.
    pub(crate) fn from_inbound_call(
        root: &Catalog,
        project: ProjectId,
        trunk: Option<&TrunkId>,
        called: &PhoneNumber,
        at_peer: &[TrunkId],
    ) -> Option<Self> {
        let own = root.of_project(project);
        let is_operators_number =
            own.has_reserved(called) || trunk.is_some_and(|id| root.inbound_trunk(id).is_some());
        let has_own_account = own.project()?.spec.own_trunks == OwnTrunks::OperatorCarriers;
        if !is_operators_number && (at_peer.is_empty() || has_own_account) {
            return None;
        }
        Some(if at_peer.iter().any(|id| own.is_lent(id)) {
            Self::new(root, at_peer.iter().filter(|id| own.is_lent(id)))
        } else if at_peer.is_empty() {
            // Carriers send from more addresses than the one that receives calls.
            Self::new(root, own.lent_trunk_ids())
        } else {
            Self::new(root, at_peer)
        })
    }

    fn new<'a>(root: &Catalog, ids: impl IntoIterator<Item = &'a TrunkId>) -> Self {
        Self {
            trunks: ids
                .into_iter()
                .filter_map(|id| root.outbound_trunk(id).cloned())
                .collect(),
        }
    }

    /// Returns the quota of the first trunk that allows the target, unless the call's `policy` already has that quota.
    pub(super) fn check_transfer(
        &self,
        policy: &TollPolicy<'_>,
        transfer: &TransferRequest,
        catalog: &Catalog,
    ) -> Result<Option<Budget>, Denied> {
        lent_carrier::check_transfer(transfer, &self.trunks)?;
        let mut outcome = Ok(None);
        for trunk in &self.trunks {
            let options = trunk.spec.options.as_deref();
            let over_trunk = TollPolicy {
                trunk: Some(&trunk.id),
                options,
                home: trunk.spec.home_country().or(policy.home),
                caller_country: policy.home,
                ..policy.clone()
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

/// A project that has a trunk only through route sets reaches only the numbers for which one of its sets has a route.
fn check_route(
    catalog: &Catalog,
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
