//! The threads that carry RTP.

use std::sync::Arc;

use anyhow::{Context as _, Result};
use tandem_gateway::{GatewayCommand, MediaEventForwarder};
use tandem_node::config::Config;
use tandem_rtp_io::{Media, MediaConfig, MediaOwner, PortRange};
use tandem_sip_io::CommandSender;

/// The media engine, with its owner.
pub(super) struct MediaEngine {
    owner: MediaOwner,
    media: Media,
    events: Arc<MediaEventForwarder>,
}

impl MediaEngine {
    pub(super) fn start(config: &Config, shards: usize) -> Result<Self> {
        let events = Arc::new(MediaEventForwarder::default());
        let (media, owner) = tandem_rtp_io::start(media_config(config, shards), events.clone())
            .context("the media engine")?;
        Ok(Self {
            owner,
            media,
            events,
        })
    }

    pub(super) fn handle(&self) -> &Media {
        &self.media
    }

    /// Sends media events to the gateway, which needs the engine and so starts after it.
    pub(super) fn deliver_events_to(&self, gateway: &CommandSender<GatewayCommand>) {
        self.events.deliver_to(gateway);
    }

    pub(super) fn is_running(&self) -> bool {
        self.owner.is_running()
    }

    /// Blocks until the threads have ended.
    pub(super) fn shutdown(self) {
        drop(self.media);
        self.owner.shutdown();
    }
}

fn media_config(config: &Config, shards: usize) -> MediaConfig {
    let rtp = &config.rtp;
    MediaConfig {
        ports: PortRange(rtp.ports.first..=rtp.ports.last),
        shared_port: rtp.shared_port,
        floating_ips: config.sip.floating_ips.clone(),
        dscp: rtp.dscp,
        shards,
        quarantine: rtp.quarantine,
        initial_timeout: rtp.initial_timeout,
        media_timeout: rtp.media_timeout,
        hold_timeout: rtp.hold_timeout,
    }
}
