//! Plans the repair of a cluster whose members have different journals (histories of changes), and sends each node its
//! order.
//!
//! The operator names the node whose journal is kept. An order is either `Repair::Discard` (start with an empty log) or
//! `Repair::Found` (start a new log from the node's own journal). A node carries it out at its next start.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::join_all;

use super::MembershipError;
use crate::context::NodeContext;
use crate::describe::schedule_repair;
use crate::network::{OPEN_TIMEOUT, within};
use crate::peers::{PeerError, Purpose};
use crate::repair::Repair;
use crate::types::{Membership, NodeId, find_member};

/// The steps that remain for the operator after a repair was ordered.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RepairOrdered {
    /// The nodes that must be restarted, in this order.
    pub restart: Vec<NodeId>,
    /// The nodes that must change, but could not be told.
    pub unreached: Vec<NodeId>,
}

/// Tells every member its part in keeping the journal of `keep`. That also replaces the orders of an earlier plan.
pub(crate) async fn order(
    context: &Arc<NodeContext>,
    keep: NodeId,
) -> Result<RepairOrdered, MembershipError> {
    let membership = context.membership();
    let membership = membership.membership();
    if find_member(membership, keep).is_none() {
        return Err(MembershipError::NoMember(keep));
    }
    let differing = BTreeSet::from_iter(context.findings.differing());
    if differing.is_empty() {
        return Err(MembershipError::NothingToRepair);
    }
    let repair_of = |node| repair_of(node, keep, &differing, membership);
    // No journal may be given up before the one to keep is known to be there.
    let told = tell(context, membership, keep, repair_of(keep)).await;
    told.map_err(|cause| MembershipError::CannotKeep { node: keep, cause })?;
    let mut ordered = RepairOrdered::default();
    // A node that founds a new log restarts first, because the others get their log from it.
    ordered.restart.extend(repair_of(keep).map(|_| keep));
    let others = membership
        .nodes()
        .map(|(id, _)| id.node)
        .filter(|node| *node != keep);
    let told = others
        .map(|node| async move { (node, tell(context, membership, node, repair_of(node)).await) });
    for (node, told) in join_all(told).await {
        match (repair_of(node), told) {
            (Some(_), Ok(())) => ordered.restart.push(node),
            (Some(_), Err(_)) => ordered.unreached.push(node),
            (None, _) => {}
        }
    }
    Ok(ordered)
}

/// The order for one node; `None` if it need not change. `differing` are the nodes whose journal is not the leader's.
///
/// If `keep` has the leader's journal, and so has a majority of the voters, the present log goes on and only the
/// differing nodes discard theirs. Otherwise `keep` founds a new log, and all other nodes discard theirs.
fn repair_of(
    node: NodeId,
    keep: NodeId,
    differing: &BTreeSet<NodeId>,
    membership: &Membership,
) -> Option<Repair> {
    let voters = membership.voter_ids().count();
    let agreeing = membership
        .voter_ids()
        .filter(|id| !differing.contains(&id.node));
    if !differing.contains(&keep) && agreeing.count() > voters / 2 {
        return differing.contains(&node).then_some(Repair::Discard);
    }
    if node == keep {
        return Some(Repair::Found(membership.clone()));
    }
    Some(Repair::Discard)
}

async fn tell(
    context: &Arc<NodeContext>,
    membership: &Membership,
    node: NodeId,
    repair: Option<Repair>,
) -> Result<(), PeerError> {
    if node == context.id.node {
        return schedule_repair(context, repair).await;
    }
    let gone = || PeerError::Unreachable("it is no member".to_owned());
    let (id, member) = find_member(membership, node).ok_or_else(gone)?;
    let peer = context.network.peer(id, member, Purpose::Heartbeat);
    let told = peer.repair(Repair::to_wire(repair.as_ref()));
    within(2 * OPEN_TIMEOUT, told).await.map(drop)
}
