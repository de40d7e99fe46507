//! The cluster's members: status, adding, promoting, demoting and removing.

mod authority;
mod drain;

use std::sync::Arc;
use std::time::Duration;

use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_catalog::Command;
use tandem_catalog::joining::JoinCommand;
use tandem_control_plane::{
    ControlPlane, Leader, Member, MemberStatus, MembershipError, NotApplied, Role, Roles, Status,
};
use tandem_membership::nodes::{HEARTBEAT_EXPIRY, Nodes};
use tandem_membership::promotion::promote;
use tandem_replicas::ReplicaTracker;
use tandem_wire::admin as wire;
use tokio::time::timeout;

pub(crate) use self::authority::AuthorityService;
use crate::gateways::GatewayService;
use crate::regions::RegionService;

pub(super) type Outcome = Result<Answer<wire::ClusterStatusResponse>, ApiError>;

/// How long to wait for the leader's view of the members, in addition to two round trips and the time to connect.
const LEADER_TIMEOUT: Duration = Duration::from_millis(500);

/// The methods that show and change the cluster's members.
#[derive(Clone)]
pub(crate) struct ClusterService {
    plane: ControlPlane,
    nodes: Arc<Nodes>,
    replica_tracker: Arc<ReplicaTracker>,
    commands: Commands,
    forwarder: Forwarder,
    regions: RegionService,
    gateways: GatewayService,
    authority: AuthorityService,
}

impl ClusterService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            nodes: handles.membership.nodes.clone(),
            replica_tracker: Arc::clone(&handles.replica_tracker),
            commands: handles.commands.clone(),
            forwarder: handles.forwarder.clone(),
            regions: RegionService::new(handles),
            gateways: GatewayService::new(handles),
            authority: AuthorityService::new(handles),
        }
    }

    pub(crate) async fn cluster_status(
        &self,
        context: &Context,
        _: wire::ClusterStatusRequest,
    ) -> Outcome {
        context.caller.check(Grant::SipRead)?;
        let refresh = async {
            // A node that forwards the request only reads the progress of the log from the answer.
            if !context.is_forwarded {
                self.nodes.refresh_heartbeats().await;
            }
        };
        let ((), of_leader) = tokio::join!(refresh, self.status_of_leader(context));
        let mut here = self.status();
        // Without the leader's answer the status is still returned: it is needed most when the cluster has no leader.
        if let Some(leader) = of_leader {
            for member in &mut here.members {
                let known = leader.members.iter();
                let known = known.filter(|known| known.node_id == member.node_id);
                for known in known {
                    member.matched_index = known.matched_index;
                    member.lag = known.lag;
                }
            }
        }
        Ok(here.into())
    }

    /// The leader's view: only the leader knows how far the others have replicated the log.
    async fn status_of_leader(&self, context: &Context) -> Option<wire::ClusterStatusResponse> {
        let Leader::At { node, .. } = self.plane.leader() else {
            return None;
        };
        // A forwarded request is never forwarded again, or two nodes that take each other for the leader would loop.
        if context.is_forwarded {
            return None;
        }
        let asked = Request::protobuf(context, &wire::ClusterStatusRequest {});
        let asked = self
            .forwarder
            .to_leader(node, (ADMIN_SERVICE, "ClusterStatus"), &asked);
        let time_limit = LEADER_TIMEOUT + 2 * self.nodes.links().round_trip(node);
        let time_limit = self.plane.peers().with_connect_time(node, time_limit);
        let reply = timeout(time_limit, asked).await.ok()?.ok()?;
        reply.read().ok()
    }

    pub(crate) async fn cluster_init(
        &self,
        context: &Context,
        _: wire::ClusterInitRequest,
    ) -> Outcome {
        self.check_may_change(context)?;
        self.plane.initialize().await?;
        Ok(self.status().into())
    }

    pub(crate) async fn cluster_add_learner(
        &self,
        context: &Context,
        request: wire::ClusterAddLearnerRequest,
    ) -> Outcome {
        self.check_may_change(context)?;
        let node = valid_node_id(request.node_id)?;
        if request.address.is_empty() {
            let text = "address: write the node's address for other nodes, as host:port";
            return Err(ApiError::invalid(text).with("field", "address"));
        }
        let member = Member {
            roles: roles_from_wire(&request.roles)?,
            address: request.address,
            http: request.http,
            region: request.region,
        };
        self.plane.add_learner(node, member).await?;
        Ok(self.status().into())
    }

    pub(crate) async fn cluster_promote(
        &self,
        context: &Context,
        request: wire::ClusterPromoteRequest,
    ) -> Outcome {
        self.check_may_change(context)?;
        promote(&self.plane, valid_node_id(request.node_id)?).await?;
        Ok(self.status().into())
    }

    pub(crate) async fn cluster_demote(
        &self,
        context: &Context,
        request: wire::ClusterDemoteRequest,
    ) -> Outcome {
        self.check_may_change(context)?;
        self.plane.demote(valid_node_id(request.node_id)?).await?;
        Ok(self.status().into())
    }

    pub(crate) async fn cluster_remove(
        &self,
        context: &Context,
        request: wire::ClusterRemoveRequest,
    ) -> Outcome {
        self.check_may_change(context)?;
        let node = valid_node_id(request.node_id)?;
        // Any other node forwards the request to the leader.
        if !request.force && self.plane.leader() == Leader::Here {
            self.replica_tracker
                .check_removal(node)
                .await
                .map_err(|last_copy| {
                    ApiError::new(Code::FailedPrecondition, last_copy.to_string())
                        .with("reason", "last-copy")
                })?;
        }
        let catalog = self.plane.cluster_catalog();
        let enrolment = catalog.joining().enrolment(node);
        // A gateway that was removed for its absence is no member, but could return with its token.
        let may_return = enrolment.is_some_and(|one| !one.has_joined());
        if may_return {
            let command = Command::Joining(JoinCommand::Exclude(node));
            self.commands.execute(context, command).await?;
        }
        if !may_return || self.plane.membership_with(node).is_some() {
            match self.plane.remove(node).await {
                // A leader that removes itself may not get its answer out, and the request is then repeated at the next
                // leader. So removing a former member succeeds. The cluster never assigns an id twice.
                Err(MembershipError::NoMember(_)) if node <= catalog.joining().last_node_id() => {}
                removed => removed?,
            }
        }
        Ok(self.status().into())
    }

    pub(crate) async fn cluster_transfer_leader(
        &self,
        context: &Context,
        request: wire::ClusterTransferLeaderRequest,
    ) -> Outcome {
        self.check_may_change(context)?;
        self.plane
            .transfer_leader(valid_node_id(request.node_id)?)
            .await?;
        Ok(self.status().into())
    }

    pub(crate) async fn cluster_repair(
        &self,
        context: &Context,
        request: wire::ClusterRepairRequest,
    ) -> Result<Answer<wire::ClusterRepairResponse>, ApiError> {
        self.check_may_change(context)?;
        let ordered = self.plane.repair(request.keep).await?;
        let response = wire::ClusterRepairResponse {
            restart: ordered.restart,
            unreached: ordered.unreached,
        };
        Ok(response.into())
    }

    fn check_may_change(&self, context: &Context) -> Result<(), ApiError> {
        self.commands.check_operator(&context.caller)?;
        if self.plane.cluster().is_some() {
            return Ok(());
        }
        let text = "this node is not part of a cluster: add [cluster] to its configuration, and restart it";
        Err(ApiError::new(Code::FailedPrecondition, text))
    }

    pub(super) fn status(&self) -> wire::ClusterStatusResponse {
        let mut status = self.plane.status();
        // Raft remembers its last leader until the next election, which a minority cannot hold.
        let lacks_quorum = status.write_obstacle == Some(NotApplied::NoQuorum.to_string());
        if lacks_quorum || !self.plane.hears_leader() {
            status.leader = None;
            if status.state == Role::Leader {
                status.state = Role::Follower;
            }
        }
        let members = status.members.iter();
        let is_heard = |id: u64| {
            self.nodes
                .heartbeat_of(id)
                .is_some_and(|(_, age)| age < HEARTBEAT_EXPIRY)
        };
        // The last measurements of a silent member are outdated, so they are left out.
        let link = |id: &u64| self.nodes.links().to(*id).filter(|_| is_heard(*id));
        let members = members.map(|(id, member)| wire::ClusterMember {
            round_trip_ms: link(id).map(|link| link.round_trip.as_secs_f32() * 1e3),
            clock_skew_ms: link(id).map(|link| link.clock_skew_us as f32 / 1e3),
            countries: self.regions.countries_of(*id),
            load: self.regions.load_of(*id),
            sip_addresses: self.gateways.sip_addresses_of(*id),
            notice: member
                .notice
                .clone()
                .or_else(|| Some(self.nodes.unreachable_leader(*id)?.to_string()))
                .unwrap_or_default(),
            ..member_to_wire(*id, member, &status)
        });
        let write_obstacle = self.nodes.write_obstacle();
        let staleness = self.plane.staleness();
        let cluster = self.plane.cluster();
        let alone = Member::default();
        let own = cluster.map_or(&alone, |cluster| &cluster.own);
        let mut response = wire::ClusterStatusResponse {
            cluster: cluster
                .map(|cluster| cluster.name.clone())
                .unwrap_or_default(),
            node_id: status.node_id,
            state: state(status.state).to_owned(),
            leader_id: status.leader,
            term: status.term,
            revision: status.revision.0,
            staleness_ms: staleness
                .map(|since| u64::try_from(since.as_millis()).unwrap_or(u64::MAX)),
            last_log_index: status.last_log_index,
            applied_index: status.applied_index,
            members: members.collect(),
            can_write: write_obstacle.is_none(),
            write_obstacle: write_obstacle.unwrap_or_default(),
            timing: if status.is_slow { "regions" } else { "local" }.to_owned(),
            revision_lag: status.revision_lag,
            is_drain_kept: self.nodes.is_drain_kept(),
            floating_ips: self.gateways.floating_ips(status.members.keys().copied()),
            own: Some(wire::ClusterNode {
                node_id: status.node_id,
                address: own.address.clone(),
                http: own.http.clone(),
                region: own.region.clone(),
                roles: roles_to_wire(own.roles),
                countries: self.regions.countries_of(status.node_id),
            }),
            ..wire::ClusterStatusResponse::default()
        };
        self.authority.complete(&mut response);
        response
    }
}

fn member_to_wire(id: u64, known: &MemberStatus, status: &Status) -> wire::ClusterMember {
    let member = &known.member;
    let is_leader = status.leader == Some(id);
    // The leader does not replicate to itself, so its own log counts.
    let own = status
        .last_log_index
        .filter(|_| is_leader && id == status.node_id);
    let matched = own.or(known.matched_index);
    let last = status.last_log_index.unwrap_or_default();
    wire::ClusterMember {
        node_id: id,
        address: member.address.clone(),
        http: member.http.clone(),
        region: member.region.clone(),
        roles: roles_to_wire(member.roles),
        is_voter: known.is_voter,
        is_leader,
        journal_differs: known.journal_differs,
        matched_index: matched,
        lag: matched.map(|matched| last.saturating_sub(matched)),
        ..wire::ClusterMember::default()
    }
}

fn state(state: Role) -> &'static str {
    match state {
        Role::Leader => "leader",
        Role::Follower => "follower",
        Role::Learner => "learner",
        Role::Candidate => "candidate",
        Role::Stopped => "stopped",
    }
}

fn valid_node_id(node: u64) -> Result<u64, ApiError> {
    if node == 0 {
        let text = "node_id: 0 is not a node number: numbers begin with 1";
        return Err(ApiError::invalid(text).with("field", "node_id"));
    }
    Ok(node)
}

fn roles_to_wire(roles: Roles) -> Vec<String> {
    let words = [
        (roles.voter, "voter"),
        (roles.gateway, "gateway"),
        (roles.rooms, "rooms"),
    ];
    words
        .into_iter()
        .filter(|(has, _)| *has)
        .map(|(_, word)| word.to_owned())
        .collect()
}

fn roles_from_wire(words: &[String]) -> Result<Roles, ApiError> {
    let mut roles = Roles::default();
    for word in words {
        match word.as_str() {
            "voter" => roles.voter = true,
            "gateway" => roles.gateway = true,
            "rooms" => roles.rooms = true,
            other => {
                let text = format!("roles: {other:?} is not \"voter\", \"gateway\" or \"rooms\"");
                return Err(ApiError::invalid(text).with("field", "roles"));
            }
        }
    }
    Ok(roles)
}
