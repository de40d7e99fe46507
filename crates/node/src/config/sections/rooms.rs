//! The section `[rooms]`.

use std::path::PathBuf;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use smart_default::SmartDefault;
use tandem_livekit_client::ServerUrl;
use tandem_tls::TrustedCas;

use crate::config::cas::trusted_cas;
use crate::config::duration::{Between, DAY, MINUTE, SECOND};
use crate::config::syntax::{parse_text, region_name};
use crate::config::values::Secret;

/// Defaults for rooms that a client created. Rooms that a call created close with their last participant.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Rooms {
    /// The server that has the rooms; the same on all nodes.
    pub backend: Backend,
    /// The server of the backend `livekit`, whose own timeouts then apply.
    pub livekit: Option<LiveKit>,
    /// How long a room waits for its first participant.
    #[serde(with = "Between::<0, DAY>")]
    #[default(Duration::from_secs(5 * 60))]
    pub empty_timeout: Duration,
    /// How long a room stays open after its last participant left.
    #[serde(with = "Between::<0, DAY>")]
    #[default(Duration::from_secs(20))]
    pub departure_timeout: Duration,
}

/// The server that has the rooms; written `tandem` or `livekit`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Backend {
    /// The nodes with the role `rooms`.
    #[default]
    Tandem,
    /// The server in `[rooms.livekit]`.
    LiveKit,
}

/// An existing LiveKit server, whose rooms calls join.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["url", "api_key", "api_secret"]))]
pub struct LiveKit {
    /// The URL that its clients use, such as `wss://livekit.example.com`.
    #[serde(deserialize_with = "server_url")]
    pub url: String,
    /// PEM file with the only CAs that may sign the certificates of the server.
    #[schemars(length(min = 1))]
    pub ca: Option<PathBuf>,
    /// PEM file with private CAs that are trusted beside the public ones, or those in `ca`.
    #[schemars(length(min = 1))]
    pub extra_ca: Option<PathBuf>,
    /// One of the server's API keys.
    #[schemars(length(min = 1))]
    pub api_key: String,
    /// The secret of `api_key`.
    #[default(Secret::new(""))]
    pub api_secret: Secret,
    /// Region of the server, its agents and its recordings. Without it, calls that are bound to regions are refused.
    #[serde(deserialize_with = "region_name")]
    pub region: Option<String>,
    /// How long a call continues without its room.
    #[serde(with = "Between::<SECOND, { 10 * MINUTE }>")]
    #[default(Duration::from_secs(30))]
    pub reconnect_timeout: Duration,
    /// Whether agents that are missing or lost are dispatched again.
    #[default(true)]
    pub supervise_agents: bool,
    /// How long an agent may give no sign of life.
    #[serde(with = "Between::<SECOND, { 10 * MINUTE }>")]
    #[default(Duration::from_secs(2))]
    pub agent_timeout: Duration,
}

impl LiveKit {
    /// The CAs that may sign the server's certificate.
    ///
    /// # Errors
    /// A file with CAs is unusable.
    pub fn cas(&self) -> anyhow::Result<TrustedCas> {
        trusted_cas(
            "rooms.livekit",
            self.ca.as_deref(),
            self.extra_ca.as_deref(),
        )
    }
}

fn server_url<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let url: ServerUrl = parse_text(deserializer, str::parse)?;
    Ok(url.as_str().to_owned())
}

#[cfg(test)]
mod tests {
    use crate::config::parse;

    const BACKEND: &str = "rooms.backend = \"livekit\"\n";
    const SERVER: &str =
        "[rooms.livekit]\nurl = \"wss://a.test\"\napi_key = \"k\"\napi_secret = \"sesame\"\n";

    #[test]
    fn backend_needs_a_whole_server() {
        let whole = format!("{BACKEND}{SERVER}");
        let shown = toml::to_string(&parse(&whole).expect("valid")).expect("TOML");
        assert!(
            parse(&shown).is_ok() && !shown.contains("sesame"),
            "{shown}"
        );
        for (text, expected) in [
            (BACKEND, "add [rooms.livekit]"),
            (SERVER, "set rooms.backend"),
            (&whole.replace("wss://", ""), "rooms.livekit.url"),
            (&whole.replace("api_key", "#"), "api_key is missing"),
        ] {
            let mistakes = parse(text).expect_err(text);
            assert!(mistakes[0].text.contains(expected), "{mistakes:?}");
        }
    }
}
