//! The tasks that let nodes join, and that keep this one a member.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_membership::enrolment::{Admission, JoinError, Sweeper};
use tandem_node::config::Config;
use tandem_node::config::sections::Role;
use tandem_node::managed::{Managed, Presence, found};
use tandem_tasks::TaskGroup;
use tokio::sync::watch;

use super::state::State;
use super::stores::StoreFiles;

/// How often a new member looks whether it has the log. It adds to the time until its first call.
const LOG_POLL: Duration = Duration::from_millis(20);

/// Owns the tasks.
pub(super) struct Joining {
    tasks: TaskGroup,
    refusal: watch::Receiver<Option<JoinError>>,
    /// Set if the node is to leave its cluster when it stops.
    departure: Option<Presence>,
    has_handed_over: bool,
}

impl Joining {
    /// A node that founds or joins a cluster waits here until it has the log. The server for other nodes must run.
    pub(super) async fn start(
        config: &Config,
        managed: Option<Managed>,
        state: &State,
        admission: Admission,
    ) -> Result<Self> {
        let (refuse, refusal) = watch::channel(None);
        let tasks = TaskGroup::current();
        if let Some(cluster) = &config.cluster {
            let after = cluster.remove_gateways_after;
            tasks.spawn(
                "sweeper of members",
                Sweeper::new(Arc::clone(state.nodes()), admission.clone(), after).run(),
            );
        }
        let leaves_on_stop = leaves_on_stop(config, managed.as_ref());
        let mut joining = Self {
            tasks,
            refusal,
            departure: None,
            has_handed_over: false,
        };
        let Some(managed) = managed else {
            return Ok(joining);
        };
        if managed.is_founding {
            let founded = found(config, &managed, &state.membership, &admission).await;
            founded.context("the cluster cannot be founded")?;
        }
        let presence = Presence::new(
            config,
            managed,
            Arc::clone(state.nodes()),
            Arc::clone(&state.replication),
            admission,
        )?;
        joining.departure = leaves_on_stop.then(|| presence.clone());
        joining.tasks.spawn("announcer", async move {
            refuse.send_replace(Some(presence.run().await));
        });
        while !state.plane().has_log() {
            tokio::select! {
                refusal = joining.refused() => return Err(refusal.into()),
                () = tokio::time::sleep(LOG_POLL) => {}
            }
        }
        Ok(joining)
    }

    /// Waits until the cluster has refused this node, and its last call has ended.
    pub(super) async fn refused(&self) -> JoinError {
        let mut refusal = self.refusal.clone();
        // The wait fails for a node whose membership an operator manages.
        let refused = refusal.wait_for(Option::is_some).await.ok();
        match refused.and_then(|refusal| refusal.clone()) {
            Some(refusal) => refusal,
            None => std::future::pending().await,
        }
    }

    /// Notes that the node has handed its calls and data on, without which it must not leave.
    pub(super) fn note_hand_over(&mut self) {
        self.has_handed_over = true;
    }

    /// Aborts the tasks, and waits until they have released the log. Returns the means to leave, if the node is to.
    pub(super) async fn shutdown(self) -> Option<Presence> {
        self.tasks.finish().await;
        self.departure.filter(|_| self.has_handed_over)
    }
}

/// Leaves the cluster, if other nodes have all data. Otherwise the node stays a member until it is removed for its absence.
pub(super) async fn leave(presence: Presence, copied_files: Option<StoreFiles>) {
    let Some(files) = copied_files else {
        return tracing::warn!(
            "this node does not leave its cluster, because other nodes have not taken all its data"
        );
    };
    match presence.leave().await {
        Ok(()) => {
            tokio::task::block_in_place(|| files.delete());
            tracing::info!("this node has left its cluster");
        }
        Err(error) => {
            tracing::warn!(%error, "this node could not leave its cluster: use `tandem cluster remove`")
        }
    }
}

/// A setting without effect is only a warning, because voters and gateways often share one file.
fn leaves_on_stop(config: &Config, managed: Option<&Managed>) -> bool {
    let is_wanted = config
        .cluster
        .as_ref()
        .is_some_and(|cluster| cluster.leave_on_stop);
    let is_possible = managed.is_some() && !config.node.has_role(Role::Voter);
    if is_wanted && !is_possible {
        tracing::warn!(
            "cluster.leave_on_stop has no effect here: only a node that has joined with a token, and is no voter, leaves by itself"
        );
    }
    is_wanted && is_possible
}
