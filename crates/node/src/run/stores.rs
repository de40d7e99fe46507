//! The data that this node stores outside the log, and that must survive it.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_call_store::Records;
use tandem_membership::nodes::Nodes;
use tandem_node::config::Config;
use tandem_outbox::Outboxes;
use tandem_sip_trace::Capture;
use tandem_tasks::TaskGroup;

/// The call records, and `Outboxes`, which tracks whether all such data has a copy at another node.
pub(super) struct Stores {
    pub(super) records: Records,
    pub(super) outboxes: Arc<Outboxes>,
    tasks: TaskGroup,
}

impl Stores {
    pub(super) async fn open(
        config: &Config,
        nodes: &Arc<Nodes>,
        capture: &Capture,
    ) -> Result<Self> {
        let settings = config
            .records
            .to_store(&config.storage, &config.limits, &config.failover)
            .context("records.postgres_url")?;
        let retention = settings.retention.calls;
        let records = Records::start(settings, nodes, capture.clone())
            .await
            .context("the store of call records")?;
        let tasks = TaskGroup::current();
        let database = records.store().origin();
        let outboxes = Outboxes::start(
            Arc::clone(nodes),
            &config.log_dir(),
            database,
            retention,
            &tasks,
        )
        .await;
        outboxes.add(records.outbox());
        Ok(Self {
            records,
            outboxes,
            tasks,
        })
    }

    /// Writes and copies the last records for at most `time_limit`, and tells the voters what only this node has.
    pub(super) async fn shutdown(self, time_limit: Duration) {
        self.records.shutdown(time_limit).await;
        self.tasks.finish().await;
        self.outboxes.close().await;
    }
}
