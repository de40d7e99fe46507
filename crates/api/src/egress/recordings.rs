use std::net::SocketAddr;
use std::sync::Arc;

use serde::Serialize;

use tandem_control_plane::ControlPlane;
use tandem_recorder::{Format, Recorder, RecorderConfig, SampleRate};
use tandem_rooms::Cluster;
use tokio::sync::watch;

use super::automatic::Automatic;
use super::endpoints::Endpoints;
use super::events::EgressWebhooks;
use super::links::Links;
use crate::ApiConfig;
use crate::serve::until;
use crate::webhooks::NotifierOwner;

/// Settings of recordings.
#[derive(Clone)]
pub struct RecordingsConfig {
    pub recorder: RecorderConfig,
    /// For calls that their rule or trunk records, like the next two. `Egress` requests have their own.
    pub layout: CallLayout,
    pub format: Format,
    pub sample_rate: SampleRate,

    /// The beginning of links to recordings; `None` for the address of the HTTP server.
    pub public_url: Option<String>,
}

/// The files of a recorded call.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CallLayout {
    /// One file: the caller on the left, all others on the right.
    Stereo,
    /// One file with one channel.
    Mix,
    /// One file for each participant.
    Speakers,
}

/// The recordings of this node, as the API needs them.
#[derive(Clone)]
pub(crate) struct Recordings {
    pub(super) recorder: Recorder,
    pub(crate) links: Arc<Links>,
    pub(crate) endpoints: Endpoints,
}

impl Recordings {
    /// Also returns the task that makes the recordings. `http` is the bound address of the HTTP server.
    pub(crate) fn new(
        api: &ApiConfig,
        http: SocketAddr,
        plane: &ControlPlane,
        rooms: &Cluster,
        notifier: &NotifierOwner,
        stopped: &watch::Receiver<bool>,
    ) -> (Self, impl Future<Output = ()> + use<>) {
        let networks = rooms
            .backend()
            .is_none()
            .then(|| api.recordings.recorder.networks.clone());
        let endpoints = Endpoints::new(networks, plane.vault().clone());
        let (vault, rooms) = (plane.vault(), rooms.here());
        let (config, key) = (api.recordings.clone(), vault.recording_key());
        let scheme = if api.http_tls.is_some() {
            "https"
        } else {
            "http"
        };
        let base = config
            .public_url
            .clone()
            .unwrap_or_else(|| format!("{scheme}://{http}"));
        let links = Arc::new(Links::new(&base, &key));
        let events = Arc::new(EgressWebhooks {
            queue: notifier.events.clone(),
            links: Arc::clone(&links),
        });
        let (recorder, owner) = Recorder::new(config.recorder.clone(), key, rooms.clone(), events);
        let automatic = Automatic {
            config,
            recorder: recorder.clone(),
            rooms: rooms.clone(),
            vault: vault.clone(),
            endpoints: endpoints.clone(),
        };
        let task = owner.run(automatic.run(until(stopped.clone())));
        (
            Self {
                recorder,
                links,
                endpoints,
            },
            task,
        )
    }
}
