//! The tasks that let nodes join, and that keep this one a member.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_membership::enrolment::{Admission, JoinError, Sweeper};
use tandem_node::config::Config;
use tandem_node::managed::{Managed, Presence, found};
use tandem_tasks::TaskGroup;
use tokio::sync::watch;

use super::state::State;

/// How often a new member looks whether it has the log. It adds to the time until its first call.
const LOG_POLL: Duration = Duration::from_millis(20);

/// Owns the tasks.
pub(super) struct Joining {
    tasks: TaskGroup,
    refusal: watch::Receiver<Option<JoinError>>,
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
        let Some(managed) = managed else {
            return Ok(Self { tasks, refusal });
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
        tasks.spawn("announcer", async move {
            refuse.send_replace(Some(presence.run().await));
        });
        let joining = Self { tasks, refusal };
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

    /// Aborts the tasks, and waits until they have released the log.
    pub(super) async fn shutdown(self) {
        self.tasks.finish().await;
    }
}
