//! The webhooks and recordings that calls and rooms leave behind.

use std::time::Duration;

use anyhow::Result;
use tandem_api::{ApiConfig, LocalRecorder, NotifierOwner};
use tandem_rooms::Cluster;
use tandem_tasks::TaskGroup;
use tandem_webhooks::WebhookReplication;

use super::state::State;
use super::stores::Stores;

/// The recorder, and the delivery and replication of webhooks. The API and the gateway both use them.
pub(super) struct Outputs {
    pub(super) notifier: NotifierOwner,
    pub(super) webhook_replication: WebhookReplication,
    pub(super) recorder: LocalRecorder,
    recorder_tasks: TaskGroup,
}

impl Outputs {
    /// `url` is that of this node's API, for links to recordings.
    pub(super) async fn start(
        api: &ApiConfig,
        url: &str,
        state: &State,
        rooms: &Cluster,
        stores: &Stores,
    ) -> Result<Self> {
        let plane = state.plane();
        let notifier =
            NotifierOwner::start(api, plane, rooms.here(), &state.usage, &state.replication)
                .await?;
        let webhook_replication = WebhookReplication::start(state.nodes(), notifier.webhooks());
        stores
            .replica_tracker
            .add(webhook_replication.replicated_data());
        let recorder_tasks = TaskGroup::current();
        let recorder = LocalRecorder::start(
            &api.recordings,
            url,
            plane,
            rooms,
            notifier.events().clone(),
            stores.records.store().clone(),
            &recorder_tasks,
        );
        if plane.cluster().is_some() {
            let files = recorder.files(stores.records.store().region());
            let recordings = stores.records.copy_recordings(files).await;
            stores.replica_tracker.add(recordings);
        }
        Ok(Self {
            notifier,
            webhook_replication,
            recorder,
            recorder_tasks,
        })
    }

    /// Completes the recordings, and then delivers the last webhooks. Each step gets `time_limit`.
    pub(super) async fn shutdown(self, time_limit: Duration) {
        self.recorder_tasks.shutdown(time_limit).await;
        self.notifier.shutdown(time_limit).await;
        // Other nodes deliver the remaining events, unless this node is back soon.
        self.webhook_replication.shutdown(time_limit).await;
    }
}
