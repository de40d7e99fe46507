//! The settings of the API, and the phone behind the page for test calls.

use std::convert::Infallible;

use anyhow::{Context as _, Result};
use tandem_api::{ApiConfig, Keys, OidcConfig, VideoSdkKeys};
use tandem_gateway::TestPhone;
use tandem_node::config::values::Secret;
use tandem_node::config::{Config, DEV_KEY};
use tandem_rtp_io::Media;
use tandem_sip_io::{SipIo, Tls};
use tandem_sip_trace::Capture;
use tandem_streams::Streams;

use super::own_ports::refused_networks;
use super::rooms::WebRtc;

pub(super) fn api_config(
    config: &Config,
    tls: Option<&Tls>,
    capture: &Capture,
    webrtc: Option<&WebRtc>,
    streams: &Streams,
) -> Result<ApiConfig> {
    let server = |has_tls: bool, protocols: &[&[u8]]| {
        tls.filter(|_| has_tls)
            .map(|tls| tls.server_config(protocols))
            .transpose()
            .context("sip.tls")
    };
    let revealed = |(key, secret): (&String, &Secret)| (key.clone(), secret.reveal().to_owned());
    Ok(ApiConfig {
        http: config.http.listen,
        grpc: config.grpc.listen,
        // These are the protocols offered by ALPN. gRPC runs only over HTTP/2.
        http_tls: server(config.http.tls, &[b"h2", b"http/1.1"])?,
        grpc_tls: server(config.grpc.tls, &[b"h2"])?,
        keys: Keys::new(config.api.keys.iter().map(revealed))
            .with_voter_keys(config.api.voter_keys.clone()),
        videosdk_keys: VideoSdkKeys::new(config.api.videosdk_keys.iter().map(revealed))
            .with_voter_keys(config.api.videosdk_voter_keys.clone()),
        oidc: oidc_config(config)?,
        access: config.api.access(&config.http, &config.metrics),
        max_body: config.http.max_body_bytes,
        timeout: config.http.request_timeout,
        reveal_secrets: config.api.reveal_secrets,
        recordings: config.recordings.to_api(
            &config.node,
            &config.storage,
            config.webhooks.networks(),
        )?,
        audit_dir: config.storage.dir.join("audit"),
        capture: capture.clone(),
        streams: streams.clone(),
        webhooks: config.webhooks.delivery(config.webhook_journal())?,
        livekit_webhooks: config.webhooks.livekit(),
        rtc: webrtc.map(|webrtc| webrtc.rtc().clone()),
        relayed: tandem_api::RelayedParticipants {
            clients: config.webrtc.relay_clients,
            agents: config.webrtc.relay_agents,
        },
        ice_servers: webrtc.and_then(|webrtc| webrtc.ice_servers(config)),
        region_url: config.http.region_url.clone(),
        // `start_test_phone` sets the address once the phone has bound its port.
        test_phone: None,
        advertised: None,
        sounds: config.sounds.keys().cloned().collect(),
        has_recogniser: config.transcription.url.is_some(),
        voices: config.voices().without_servers(),
        refused: refused_networks(config),
    })
}

fn oidc_config(config: &Config) -> Result<Option<OidcConfig>> {
    let Some(oidc) = &config.oidc else {
        return Ok(None);
    };
    let settings = oidc.settings(&config.storage).map_err(anyhow::Error::msg);
    Ok(Some(OidcConfig {
        settings: settings.context("oidc.issuer")?,
        client: oidc.http_client()?,
    }))
}

/// Starts the phone behind the page for test calls. The page has the API key of `tandem dev` built in, so a node
/// without that key needs no phone.
pub(super) fn start_test_phone(
    config: &Config,
    media: &Media,
    api: &mut ApiConfig,
) -> Result<Option<SipIo<Infallible>>> {
    if !config.api.keys.contains_key(DEV_KEY) || config.rooms.livekit.is_some() {
        return Ok(None);
    }
    let phone = TestPhone::start(media.clone()).context("the test phone")?;
    api.test_phone = phone.listeners().first().map(|listener| listener.address);
    Ok(Some(phone))
}
