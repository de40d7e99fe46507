//! Decides where a node may send SIP for a project, and which numbers the project may assert there.
//!
//! Carriers and inner services trust the cluster's address, whichever trunk a request has used. So the rules apply to the
//! resolved address. The default project is the operator's, and has none of them.

mod carriers;
mod identities;
mod servers;
#[cfg(test)]
mod tests;

use std::net::SocketAddr;

use tandem_catalog::{ClusterCatalog, ProjectCatalog};
use tandem_model::{OwnTrunks, PhoneNumber, ProjectId, ReasonCode, TrunkId};
use tandem_sip_proto::RefusedNetworks;
use tandem_sip_proto::locate::Destination;

pub use self::carriers::OperatorCarriers;
pub use self::identities::AssertedNumbers;
pub use self::servers::{
    carrier_key, destination_at, first_hops, host_and_port, servers, socket_address,
};
use self::servers::{is_same_server, may_use};

/// Why a project must not send a request. The texts name no other project.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Restriction {
    /// The project has [`OwnTrunks::Forbidden`].
    #[error("this project may call only over lent trunks: use one of them, or ask the operator")]
    LentTrunksOnly,
    /// The address is not public.
    #[error(
        "the server is in an inner network: use a public one, or ask the operator to add it to sip.outbound.allowed_networks"
    )]
    InnerNetwork,
    /// A trunk of the default project has the address.
    #[error(
        "the server is one of the operator's carriers: use a lent trunk, or ask the operator to set own_trunks to operator-carriers"
    )]
    OperatorCarrier,
    /// The request asserts a number of another project that may use the same carrier.
    #[error(
        "the caller ID or an identity header has a number that is not available to this project: show one of its own"
    )]
    ForeignNumber,
    /// Lasts until the first look-up of each carrier's name has ended.
    #[error("the addresses of the operator's carriers are not known yet: try again")]
    CarriersUnresolved,
}

impl Restriction {
    /// The reason in errors and call records.
    #[must_use]
    pub fn reason(self) -> ReasonCode {
        match self {
            Self::InnerNetwork => ReasonCode::AddressRefused,
            Self::LentTrunksOnly | Self::OperatorCarrier | Self::ForeignNumber => {
                ReasonCode::CarrierRestricted
            }
            Self::CarriersUnresolved => ReasonCode::TrunkUnresolved,
        }
    }
}

/// The party that has named a destination.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ChosenBy {
    /// The operator, in a lent trunk.
    Operator,
    /// One of the operator's carriers, in a redirection or in a dialog. It may name its other servers.
    Carrier,
    /// Any other peer of a dialog, in Contact or Record-Route.
    Peer,
    /// The project, or a server that it has chosen.
    Project,
    /// The project, in a trunk that release 0.2.0 has stored.
    UnguardedTrunk,
}

impl ChosenBy {
    /// For a request to `hop` over a trunk of the project with this catalog. A request can override its trunk's address,
    /// so the id alone proves nothing.
    #[must_use]
    pub fn from_trunk(catalog: &ProjectCatalog, id: Option<&TrunkId>, hop: &Destination) -> Self {
        let stored = id
            .and_then(|id| catalog.outbound_trunk(id))
            .filter(|trunk| first_hops(&trunk.spec).any(|own| is_same_server(&own, hop)));
        match stored {
            Some(trunk) if catalog.is_lent(&trunk.id) => Self::Operator,
            Some(trunk) if !trunk.is_guarded => Self::UnguardedTrunk,
            Some(_) | None => Self::Project,
        }
    }
}

/// The rules for one project other than the default one.
#[derive(Clone, Copy)]
pub struct DestinationPolicy<'a> {
    cluster: &'a ClusterCatalog,
    project: ProjectId,
    networks: &'a RefusedNetworks,
    carriers: &'a OperatorCarriers,
}

impl<'a> DestinationPolicy<'a> {
    /// An unknown project is kept to lent trunks.
    #[must_use]
    pub fn new(
        cluster: &'a ClusterCatalog,
        project: ProjectId,
        networks: &'a RefusedNetworks,
        carriers: &'a OperatorCarriers,
    ) -> Self {
        Self {
            cluster,
            project,
            networks,
            carriers,
        }
    }

    /// Checks an address to which `host` has led. Without one, only the name is checked.
    ///
    /// # Errors
    /// The first rule that forbids it.
    pub fn check(
        &self,
        chosen_by: ChosenBy,
        host: &str,
        address: Option<SocketAddr>,
    ) -> Result<(), Restriction> {
        let own_trunks = self
            .cluster
            .projects()
            .get(self.project)
            .map_or(OwnTrunks::Forbidden, |project| project.spec.own_trunks);
        let is_carrier = || {
            self.carriers.has_name(host)
                || address.is_some_and(|address| self.carriers.contains(address))
        };
        match chosen_by {
            ChosenBy::Project | ChosenBy::UnguardedTrunk if own_trunks == OwnTrunks::Forbidden => {
                return Err(Restriction::LentTrunksOnly);
            }
            ChosenBy::Operator | ChosenBy::UnguardedTrunk => return Ok(()),
            ChosenBy::Carrier if is_carrier() => return Ok(()),
            ChosenBy::Carrier | ChosenBy::Peer | ChosenBy::Project => {}
        }
        if address.is_some_and(|address| self.networks.is_inner(address.ip())) {
            Err(Restriction::InnerNetwork)
        } else if own_trunks == OwnTrunks::OperatorCarriers {
            Ok(())
        } else if is_carrier() {
            Err(Restriction::OperatorCarrier)
        } else if self.carriers.is_resolving() {
            Err(Restriction::CarriersUnresolved)
        } else {
            Ok(())
        }
    }

    /// Checks the numbers that a request to `address` asserts.
    ///
    /// # Errors
    /// [`Restriction::ForeignNumber`].
    pub fn check_numbers(
        &self,
        asserted: &AssertedNumbers,
        address: SocketAddr,
    ) -> Result<(), Restriction> {
        let mut owners = asserted
            .readings(self.carriers.countries())
            .filter_map(|readings| {
                // A project can list a free number that has the same digits in another country, so the operator's word comes first.
                let assigned = readings
                    .iter()
                    .find_map(|number| self.assigned_owner(number));
                let listed = || {
                    readings
                        .iter()
                        .find_map(|number| self.cluster.projects().of_number(number.as_str()))
                };
                assigned.or_else(|| listed().filter(|_| !asserted.is_essential()))
            });
        if asserted.is_too_long()
            || owners.any(|owner| owner != self.project && self.is_shared_with(owner, address))
        {
            return Err(Restriction::ForeignNumber);
        }
        Ok(())
    }

    /// The project for which the operator has reserved a number, or the default project if its trunks have the number.
    fn assigned_owner(&self, number: &PhoneNumber) -> Option<ProjectId> {
        if let Some(owner) = self.cluster.projects().of_number(number.as_str()) {
            return self
                .cluster
                .of_project(owner)?
                .has_reserved(number)
                .then_some(owner);
        }
        let operator = self.cluster.default_project();
        let is_listed = operator.inbound_trunks_of_number(number).next().is_some()
            || operator.outbound_trunks_of_number(number).next().is_some()
            || self.carriers.has_block_with(number);
        is_listed.then_some(ProjectId::DEFAULT)
    }

    fn is_shared_with(&self, owner: ProjectId, address: SocketAddr) -> bool {
        self.carriers.contains(address)
            || (!owner.is_default()
                && self
                    .cluster
                    .of_project(owner)
                    .is_some_and(|catalog| may_use(catalog, address)))
    }
}
