//! The recorder of this node. It outlives every request, and serves the gateway as well as the API.

use std::sync::Arc;

use tandem_api_base::endpoints::Endpoints;
use tandem_api_base::events::queue::EventQueue;
use tandem_call_store::{CallStore, RecordingFiles};
use tandem_control_plane::ControlPlane;
use tandem_recorder::{Recorder, RecordingKeys};
use tandem_rooms::Cluster;
use tandem_tasks::Spawner;
use tokio::sync::watch;

use super::automatic::Automatic;
use super::config::RecordingsConfig;
use super::copies::RecorderFiles;
use super::events::EgressWebhooks;
use super::index::StoredIndex;
use super::links::Links;
use super::requesters::Requesters;

/// A running recorder, with its webhooks, its links and the recordings that rules and rooms request.
#[derive(Clone)]
pub struct LocalRecorder {
    pub(super) recorder: Recorder,
    pub(super) links: Arc<Links>,
    pub(super) requesters: Requesters,
    /// Whether this node has applied the deletions that it may have missed.
    pub(super) is_current: watch::Sender<bool>,
    endpoints: Endpoints,
}

impl LocalRecorder {
    /// Records until `tasks` stop, and then completes the open files. Links begin with `own_url`, unless `config` has a
    /// public one.
    #[must_use]
    pub fn start(
        config: &RecordingsConfig,
        own_url: &str,
        plane: &ControlPlane,
        rooms: &Cluster,
        queue: EventQueue,
        store: CallStore,
        tasks: &Spawner,
    ) -> Self {
        let vault = plane.vault();
        let keys = RecordingKeys::new({
            let vault = vault.clone();
            move || vault.recording_keys()
        });
        let base_url = config.public_url.as_deref().unwrap_or(own_url);
        let links = Arc::new(Links::new(base_url, vault.clone()));
        let events = Arc::new(EgressWebhooks {
            queue,
            links: Arc::clone(&links),
        });
        let index = Arc::new(StoredIndex(store));
        let (recorder, owner) = Recorder::new(
            config.recorder.clone(),
            keys,
            rooms.here().clone(),
            events,
            index,
            Box::new(plane.limits_reader()),
        );

        let is_in_cluster = plane.cluster().is_some();
        if is_in_cluster {
            recorder.copies().enable();
        }

        // An external LiveKit server uploads from its own network, so the addresses of its buckets are not checked.
        let networks = rooms
            .backend()
            .is_none()
            .then(|| config.recorder.networks.clone());
        let endpoints = Endpoints::new(networks, vault.clone());
        let requesters = Requesters::new(plane.stored_keys());
        let automatic = Automatic {
            requesters: requesters.clone(),
            config: config.clone(),
            recorder: recorder.clone(),
            rooms: rooms.here().clone(),
            vault: vault.clone(),
            endpoints: endpoints.clone(),
        };
        let stopping = tasks.stopping().cancelled_owned();
        let clock = plane.peers().clock().clone();
        tasks.spawn_graceful("recorder", owner.run(clock, automatic.run(stopping)));
        tasks.spawn(
            "recordings of revoked keys",
            requesters.clone().stop_revoked(recorder.clone()),
        );
        Self {
            recorder,
            links,
            requesters,
            is_current: watch::Sender::new(!is_in_cluster),
            endpoints,
        }
    }

    /// The recorder itself, which checks no grants.
    #[must_use]
    pub fn handle(&self) -> &Recorder {
        &self.recorder
    }

    /// The files that need a second copy in a cluster. `region` is that of this node.
    #[must_use]
    pub fn files(&self, region: &str) -> Arc<dyn RecordingFiles> {
        Arc::new(RecorderFiles {
            recorder: self.recorder.clone(),
            region: region.to_owned(),
            is_current: self.is_current.subscribe(),
        })
    }

    /// The beginning of the URLs under which clients download recordings, without a final slash.
    #[must_use]
    pub fn base_url(&self) -> &str {
        self.links.base()
    }

    /// The checks of the buckets that this recorder may upload to.
    #[must_use]
    pub fn endpoints(&self) -> &Endpoints {
        &self.endpoints
    }
}
