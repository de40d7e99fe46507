//! The check of destinations, which stands between the look-up of a server and the first request of a project to it.
//!
//! `tandem_dispatch::destinations` has the rules. Requests to the peer that a call or registration came from need no
//! look-up, and are always allowed.

mod carrier_directory;
pub(crate) mod same_carrier;

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::{ClusterCatalog, ProjectCatalog};
use tandem_control_plane::ControlPlane;
use tandem_dispatch::destinations::{
    AssertedNumbers, ChosenBy, DestinationPolicy, OperatorCarriers, Restriction,
};
use tandem_model::{ForwardingStyle, OutboundTrunk, ProjectId, TrunkId};
use tandem_outbound::{OutboundRequest, TransferRequest};
use tandem_sip_io::{LookupError, LookupResult, Resolver};
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Endpoint, Flow, ReferRequest, RefusedNetworks};
use tandem_tasks::coarse_interval;
use tandem_usage::Denied;

use self::carrier_directory::CarrierDirectory;
use crate::sip::headers;
use crate::sip::next_hop::next_hop;

/// How often the catalog is checked for new names of carriers.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// Keeps projects out of inner networks, and away from the carriers and numbers of others. Clones share their state.
#[derive(Clone)]
pub struct DestinationGuard {
    plane: ControlPlane,
    networks: RefusedNetworks,
    directory: Arc<CarrierDirectory>,
}

impl DestinationGuard {
    /// The [`TrunkPlanner`](crate::TrunkPlanner) looks up the names of carriers for it. The `redirect_hosts` count as carriers too.
    #[must_use]
    pub fn new(
        plane: ControlPlane,
        networks: RefusedNetworks,
        redirect_hosts: Vec<String>,
    ) -> Self {
        Self {
            plane,
            networks,
            directory: Arc::new(CarrierDirectory::new(redirect_hosts)),
        }
    }

    /// The operator's outbound trunks that lead to this peer.
    #[must_use]
    pub fn carriers_at(&self, peer: SocketAddr) -> Vec<TrunkId> {
        self.carriers().trunks_at(peer)
    }

    /// Looks up the names of the operator's carriers while the cluster has projects. Never returns.
    pub(crate) async fn follow_carriers(self, resolver: Resolver) {
        let mut ticks = coarse_interval(CHECK_INTERVAL);
        loop {
            ticks.tick().await;
            if !self.cluster().projects().is_empty() {
                self.directory.refresh(|| self.cluster(), &resolver).await;
            }
        }
    }

    /// Spares a call [`Restriction::CarriersUnresolved`], just after the start of the node or the creation of a carrier.
    pub(crate) async fn wait_for_carriers(&self, request: &OutboundRequest, resolver: &Resolver) {
        let project = request.call.project();
        if !project.is_default()
            && self.carriers().is_resolving()
            && !is_lent(request, &self.plane.catalog_of(project))
        {
            self.directory.refresh(|| self.cluster(), resolver).await;
        }
    }

    /// Drops the targets to which the INVITE of a call must not go, and fails if none is left. `refer` has requested the call.
    ///
    /// A forwarded call whose caller belongs to another project is changed to show that caller only as its display name.
    pub(crate) fn admit_call(
        &self,
        request: &mut OutboundRequest,
        refer: Option<&ReferRequest>,
        targets: &mut Vec<Flow>,
    ) -> Result<(), Denied> {
        let project = request.call.project();
        // Phones are called only at the hosts from which they have registered.
        if project.is_default() || request.dial.phones.is_some() {
            return Ok(());
        }
        let catalog = self.plane.catalog_of(project);
        let (chosen_by, host) =
            next_hop(request).map_or((ChosenBy::Project, String::new()), |hop| {
                (
                    ChosenBy::from_trunk(&catalog, request.dial.trunk_id.as_ref(), &hop),
                    hop.host,
                )
            });
        let allowed = |request: &OutboundRequest| {
            self.allowed(
                project,
                chosen_by,
                &host,
                &asserted_numbers(request, refer, &catalog),
                targets,
            )
        };
        let mut outcome = allowed(request);
        if outcome == Err(Restriction::ForeignNumber) && request.dial.origin.forwarded.is_some() {
            let options = request.dial.trunk.options.get_or_insert_default();
            options.profile.get_or_insert_default().forwarding = Some(ForwardingStyle::DisplayName);
            outcome = allowed(request);
        }
        *targets = outcome.map_err(denied)?;
        Ok(())
    }

    /// Those targets of a redirection to `hop` that a call may follow.
    pub(crate) fn redirection_targets(
        &self,
        request: &OutboundRequest,
        hop: &Destination,
        targets: &[Flow],
    ) -> Result<Vec<Flow>, Restriction> {
        let project = request.call.project();
        let catalog = self.plane.catalog_of(project);
        let mut chosen_by = ChosenBy::from_trunk(&catalog, request.dial.trunk_id.as_ref(), hop);
        if chosen_by == ChosenBy::Project && is_lent(request, &catalog) {
            chosen_by = ChosenBy::Carrier;
        }
        let asserted = asserted_numbers(request, None, &catalog);
        let allowed = self.allowed(project, chosen_by, &hop.host, &asserted, targets)?;
        if project.is_default() || chosen_by == ChosenBy::Carrier {
            self.directory
                .note_redirection(allowed.iter().map(|flow| flow.peer).collect());
        }
        Ok(allowed)
    }

    /// Whether the requests of a dialog may go to a server that the peer at `source` has named.
    pub(crate) fn may_follow(&self, project: ProjectId, source: Flow, server: Flow) -> bool {
        if project.is_default() {
            return true;
        }
        let chosen_by = if self.carriers().contains(source.peer) {
            ChosenBy::Carrier
        } else {
            ChosenBy::Peer
        };
        self.allowed(
            project,
            chosen_by,
            "",
            &AssertedNumbers::default(),
            &[server],
        )
        .is_ok()
    }

    /// Whether the media of a project may go to an address that the peer at `source` has named, before any has come from
    /// there. `is_own_service` is set for a port of this host that serves no media.
    pub(crate) fn may_send_media(
        &self,
        project: ProjectId,
        source: Flow,
        ip: IpAddr,
        is_own_service: bool,
    ) -> bool {
        if project.is_default() || self.networks.is_allowed(ip) {
            return true;
        }
        let ip = ip.to_canonical();
        // A source on the loopback is a proxy beside this node, and its other ports are inner services.
        let is_peer = ip == source.peer.ip().to_canonical() && !ip.is_loopback();
        let is_public = !is_own_service && !self.networks.is_inner(ip);
        // The media servers of a carrier are in no trunk, so the operator's carriers may name any address.
        is_peer || is_public || self.is_operators_carrier(project, source.peer)
    }

    fn is_operators_carrier(&self, project: ProjectId, peer: SocketAddr) -> bool {
        let ip = peer.ip();
        // `carriers` leaves out wide networks and the loopback. They count if the operator has lent their trunk.
        let has_lent_trunk = || {
            self.plane
                .catalog_of(project)
                .lent_inbound_trunks()
                .flat_map(|trunk| &trunk.spec.allowed_addresses)
                .any(|address| address.network().prefix_len() > 0 && address.contains(ip))
        };
        self.carriers().contains(peer) || has_lent_trunk()
    }

    /// Checks the header fields of a REFER to the peer of a call, which may copy them into its INVITE.
    pub(crate) fn check_transfer(
        &self,
        transfer: &TransferRequest,
        peer: SocketAddr,
    ) -> Result<(), Denied> {
        let project = transfer.call.project();
        if project.is_default() {
            return Ok(());
        }
        let mut asserted = AssertedNumbers::default();
        asserted.add_uri_headers(&transfer.to);
        for (name, value) in &transfer.headers {
            asserted.add(name, value);
        }
        DestinationPolicy::new(&self.cluster(), project, &self.networks, &self.carriers())
            .check_numbers(&asserted, peer)
            .map_err(denied)
    }

    /// Those targets of `hop` that may get the OPTIONS and REGISTER of a trunk.
    pub(crate) fn trunk_targets(
        &self,
        project: ProjectId,
        trunk: &OutboundTrunk,
        hop: &Destination,
        targets: &[Flow],
    ) -> LookupResult {
        let cluster = self.cluster();
        let catalog = cluster.containing(trunk.id.as_str());
        let asserted = AssertedNumbers::from_registration(&trunk.spec);
        let chosen_by = ChosenBy::from_trunk(catalog, Some(&trunk.id), hop);
        match self.allowed(project, chosen_by, &hop.host, &asserted, targets) {
            Ok(targets) => Ok(targets),
            // An existing registration outlasts this error.
            Err(Restriction::CarriersUnresolved) => Err(LookupError::Busy),
            Err(_) => Err(LookupError::Restricted),
        }
    }

    /// The targets that pass all rules. Fails with the restriction of the first one if none does.
    fn allowed(
        &self,
        project: ProjectId,
        chosen_by: ChosenBy,
        host: &str,
        asserted: &AssertedNumbers,
        targets: &[Flow],
    ) -> Result<Vec<Flow>, Restriction> {
        if project.is_default() {
            return Ok(targets.to_vec());
        }
        let cluster = self.cluster();
        let carriers = self.directory.carriers(&cluster);
        let policy = DestinationPolicy::new(&cluster, project, &self.networks, &carriers);
        let check = |flow: &Flow| {
            policy.check(chosen_by, host, Some(flow.peer))?;
            // No firewall stands between a node and the services at its own public address.
            let is_own_host = flow.peer.ip().to_canonical() == flow.local.ip().to_canonical();
            if is_own_host
                && matches!(chosen_by, ChosenBy::Project | ChosenBy::Peer)
                && !self.networks.is_allowed(flow.peer.ip())
            {
                return Err(Restriction::InnerNetwork);
            }
            policy.check_numbers(asserted, flow.peer)
        };
        let allowed: Vec<Flow> = targets
            .iter()
            .copied()
            .filter(|flow| check(flow).is_ok())
            .collect();
        if allowed.is_empty() {
            targets.iter().try_for_each(check)?;
        }
        Ok(allowed)
    }

    fn cluster(&self) -> Arc<ClusterCatalog> {
        self.plane.cluster_catalog()
    }

    /// The same `Arc` for as long as the operator's trunks and their addresses stay the same.
    pub(crate) fn carriers(&self) -> Arc<OperatorCarriers> {
        self.directory.carriers(&self.cluster())
    }
}

/// The networks in which the Contact or Path of a project's phone is not followed.
pub(crate) fn refused_for_peer(
    project: ProjectId,
    source: Flow,
    endpoint: &Endpoint,
) -> RefusedNetworks {
    let refused = endpoint.refused_networks();
    if project.is_default() {
        return refused;
    }
    refused.with_untrusted_source(source.peer.ip())
}

fn is_lent(request: &OutboundRequest, catalog: &ProjectCatalog) -> bool {
    request
        .dial
        .trunk_id
        .as_ref()
        .is_some_and(|id| catalog.is_lent(id))
}

fn asserted_numbers(
    request: &OutboundRequest,
    refer: Option<&ReferRequest>,
    catalog: &ProjectCatalog,
) -> AssertedNumbers {
    let dial = &request.dial;
    let mut asserted = AssertedNumbers::new(
        &dial.number,
        request.home_country(catalog),
        request.is_emergency,
    );
    // The operator has written the other fields of a lent trunk, and its rules allow only a reserved number in From.
    let is_own_trunk = !is_lent(request, catalog);
    for (name, value) in &dial.trunk.headers.literal {
        if is_own_trunk || name.eq_ignore_ascii_case("Referred-By") {
            asserted.add(name, value);
        }
    }
    if is_own_trunk {
        let parties = request.parties(catalog, "");
        asserted.add("From", dial.own.from.as_deref().unwrap_or(&parties.from));
        for (name, value) in &parties.fields {
            asserted.add(name, value);
        }
    }
    if let Some(refer) = refer {
        for (name, value) in &refer.to.headers {
            asserted.add(name, &headers::text(value));
        }
        if let Some(value) = &refer.referred_by {
            asserted.add("Referred-By", &headers::text(value));
        }
    }
    asserted
}

fn denied(restriction: Restriction) -> Denied {
    Denied {
        reason: restriction.reason(),
        text: restriction.to_string(),
    }
}
