//! An external LiveKit server in place of the rooms of the nodes.

use std::sync::Arc;

use anyhow::{Context as _, Result};
use tandem_control_plane::ControlPlane;
use tandem_livekit_client::{LiveKit, LiveKitConfig, RuleSettings};
use tandem_model::{DispatchRuleId, Region};
use tandem_node::config::Config;
use tandem_rooms::Backend;
use tandem_rtp_io::Media;

/// Starts the client of the server; `None` unless `rooms.backend` is `livekit`.
pub(super) fn start(
    config: &Config,
    plane: &ControlPlane,
    media: &Media,
) -> Result<Option<Arc<dyn Backend>>> {
    let Some(server) = &config.rooms.livekit else {
        return Ok(None);
    };
    let plane = plane.clone();
    let config = LiveKitConfig {
        url: server.url.parse().map_err(anyhow::Error::msg)?,
        cas: server.cas()?,
        api_key: server.api_key.clone(),
        api_secret: server.api_secret.reveal().to_owned(),
        region: server.region.as_deref().map(Region::try_new).transpose()?,
        reconnect_timeout: server.reconnect_timeout,
        agent_timeout: server.supervise_agents.then_some(server.agent_timeout),
        rule_settings: Box::new(move |id| rule_settings(&plane, id)),
    };
    let livekit = LiveKit::start(config, media.clone()).context("rooms.livekit.api_secret")?;
    Ok(Some(Arc::new(livekit)))
}

fn rule_settings(plane: &ControlPlane, id: &str) -> Option<RuleSettings> {
    let catalog = plane.catalog();
    let room = &catalog
        .dispatch_rule(&DispatchRuleId::try_new(id).ok()?)?
        .spec
        .room;
    let egress = room
        .config
        .as_ref()
        .and_then(|config| config.egress.as_ref());
    Some(RuleSettings {
        preset: room.preset.clone(),
        egress: egress.and_then(|sealed| plane.vault().open_room_egress(sealed).ok()),
    })
}
