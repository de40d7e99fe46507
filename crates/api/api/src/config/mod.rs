//! The settings of the servers.

pub(crate) mod access;
pub(crate) mod webhooks;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use rustls::ServerConfig;
use tandem_api_admin::WatchBounds;
use tandem_api_base::auth::Keys;
use tandem_api_base::commands::WAIT_TIMEOUT;
use tandem_api_base::forward::FORWARD_TIMEOUT;
use tandem_api_base::keys::KeyRing;
use tandem_api_calls::RecordingsConfig;
use tandem_api_videosdk::VideoSdkKeys;
use tandem_control_plane::StoredKeys;
use tandem_dns::ResolvedAddress;
use tandem_http_client::HttpClient;
use tandem_model::{KeyLimits, SigningKey};
use tandem_rooms::Rtc;
use tandem_signalling::{IceServers, RelayedParticipants, SignallingConfig};
use tandem_signing::SigningKeys;
use tandem_sip_proto::RefusedNetworks;
use tandem_sip_trace::Capture;
use tandem_ssml::Voices;
use tandem_streams::Streams;
use tandem_webhooks::WebhooksConfig;

use access::AccessConfig;
use webhooks::LiveKitWebhooks;

/// Settings of the servers.
pub struct ApiConfig {
    /// The address of Twirp, VideoSDK's API, health and metrics.
    pub http: SocketAddr,
    /// The address of gRPC.
    pub grpc: SocketAddr,
    /// TLS for HTTP, which must allow `http/1.1`; `None` without.
    pub http_tls: Option<Arc<ServerConfig>>,
    /// TLS for gRPC, which must allow `h2`; `None` without.
    pub grpc_tls: Option<Arc<ServerConfig>>,
    /// API keys for Twirp and gRPC.
    pub keys: Keys,
    /// API keys for VideoSDK's API.
    pub videosdk_keys: VideoSdkKeys,
    /// The identity provider of people; `None` without one.
    pub oidc: Option<OidcConfig>,
    /// Limits of clients and keys.
    pub access: AccessConfig,
    /// The longest request body, in bytes; usually 10 MiB.
    pub max_body: usize,
    /// The default timeout of a request; usually 30 s.
    pub timeout: Duration,
    /// Whether responses contain passwords.
    pub reveal_secrets: bool,
    pub recordings: RecordingsConfig,
    /// The folder in which audit entries wait until the cluster has recorded them.
    pub audit_dir: PathBuf,
    /// SIP traces of calls.
    pub capture: Capture,
    /// The media streams of this node.
    pub streams: Streams,
    /// Storage and delivery of all webhook events.
    pub webhooks: WebhooksConfig,
    /// The receivers of webhooks in LiveKit's form.
    pub livekit_webhooks: LiveKitWebhooks,
    /// The media of WebRTC clients; `None` if this node has no rooms.
    pub rtc: Option<Rtc>,
    /// The participants that use `rtc` although their room is on another node.
    pub relayed: RelayedParticipants,
    /// The TURN server of this node, if it has one.
    pub ice_servers: Option<IceServers>,
    /// A WebSocket URL that leads only to nodes of this region, for the agents of rooms that are bound to regions.
    pub region_url: Option<String>,
    /// The address of `cluster.advertised`, if that is set. The node is not ready before it is known.
    pub advertised: Option<ResolvedAddress>,
    /// The SIP address of the test phone. If set, the page for calls is served, which contains the key of `tandem dev`.
    pub test_phone: Option<SocketAddr>,
    /// Addresses that outbound trunks must not have, besides those of the servers themselves.
    pub refused: RefusedNetworks,
    /// The names of this node's sounds. A rule with another one gets a warning.
    pub sounds: BTreeSet<String>,
    /// Whether this node has a speech recogniser. Without one, a rule that needs it gets a warning.
    pub has_recogniser: bool,
    /// This node's voices. A rule with a text that they cannot speak gets a warning.
    pub voices: Voices<()>,
}

/// The identity provider, and the client that reaches it.
pub struct OidcConfig {
    pub settings: tandem_oidc::Settings,
    pub client: HttpClient,
}

impl ApiConfig {
    pub(crate) fn signalling(&self) -> SignallingConfig {
        SignallingConfig {
            keys: self.keys.clone(),
            rtc: self.rtc.clone(),
            relayed: self.relayed,
            ice_servers: self.ice_servers.clone(),
        }
    }

    /// Lets all APIs accept the keys of the log.
    pub(crate) fn with_stored_keys(self, stored: StoredKeys) -> Self {
        Self {
            keys: self.keys.with_store(stored.clone()),
            videosdk_keys: self.videosdk_keys.with_store(stored),
            ..self
        }
    }

    /// The keys that sign webhooks in LiveKit's form. Callbacks and media streams have the same.
    pub(crate) fn callback_keys(&self, stored: StoredKeys) -> SigningKeys {
        let configured = self.keys.ring().configured();
        let secrets = configured.map(|key| (key.name().to_owned(), key.secret().to_owned()));
        SigningKeys::new(secrets, self.livekit_webhooks.api_key.as_deref())
            .with_voter_keys(self.keys.ring().voter_keys().clone())
            .with_store(stored)
    }

    /// The limits of every configured key of both APIs.
    pub(crate) fn limits_by_key(&self) -> BTreeMap<String, KeyLimits> {
        let rings = [self.keys.ring(), self.videosdk_keys.ring()];
        let configured = rings
            .into_iter()
            .flat_map(KeyRing::configured)
            .map(SigningKey::name);
        let at_voters = rings
            .into_iter()
            .flat_map(KeyRing::voter_keys)
            .map(String::as_str);
        configured
            .chain(at_voters)
            .map(|name| {
                let limits = self.access.keys.get(name).cloned();
                (name.to_owned(), limits.unwrap_or_default())
            })
            .collect()
    }
}

/// Limits of the API, with defaults.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Options {
    /// Limits of the watch.
    pub watch: WatchBounds,
    /// How long a request waits for the revision in `Tandem-Wait-Revision`; 5 s.
    pub wait_timeout: Duration,
    /// How long a write looks for a node that decides it; 3 s, as an election takes a fraction of a second.
    pub forward_timeout: Duration,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            watch: WatchBounds::default(),
            wait_timeout: WAIT_TIMEOUT,
            forward_timeout: FORWARD_TIMEOUT,
        }
    }
}
