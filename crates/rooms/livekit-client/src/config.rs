//! The settings of the client.

use std::str::FromStr;
use std::time::Duration;

use http::Uri;
use tandem_model::Region;
use tandem_tls::TrustedCas;

/// The server, and how long calls wait for it.
pub struct LiveKitConfig {
    pub url: ServerUrl,
    /// The CAs that may sign its certificate.
    pub cas: TrustedCas,
    pub api_key: String,
    pub api_secret: String,
    /// The region of the server, with its agents and recordings; `None` if it is unknown.
    pub region: Option<Region>,
    /// How long a call continues without its room.
    pub reconnect_timeout: Duration,
    /// How long an agent may give no sign of life, at least 1 s. `None` leaves agents to the server.
    pub agent_timeout: Option<Duration>,
    /// Looks up the dispatch rule with an id. Must not block.
    pub rule_settings: Box<RuleLookup>,
}

type RuleLookup = dyn Fn(&str) -> Option<RuleSettings> + Send + Sync;

/// The settings of a dispatch rule that only the server interprets.
#[derive(Default)]
pub struct RuleSettings {
    /// The name of a room configuration of the server; empty for none.
    pub preset: Box<str>,
    /// A `livekit.RoomEgress`, with its passwords.
    pub egress: Option<Vec<u8>>,
}

/// The URL of a LiveKit server: `ws`, `wss`, `http` or `https`, with an optional path.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ServerUrl(String);

impl FromStr for ServerUrl {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let is_valid = text.parse::<Uri>().is_ok_and(|uri| {
            matches!(uri.scheme_str(), Some("ws" | "wss" | "http" | "https"))
                && uri.host().is_some_and(|host| !host.is_empty())
        });
        if is_valid && !text.contains(['?', '#', '@']) {
            Ok(Self(text.trim_end_matches('/').to_owned()))
        } else {
            Err(format!(
                "{text:?} is not the URL of a server: write one such as \"wss://livekit.example.com\""
            ))
        }
    }
}

impl ServerUrl {
    /// The URL without a final slash.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    pub(crate) fn to_http(&self) -> String {
        self.0
            .strip_prefix("ws")
            .map_or_else(|| self.0.clone(), |rest| format!("http{rest}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls() {
        for (text, expected) in [
            ("ws://[::1]:7880", Some("http://[::1]:7880")),
            ("wss://ws.test/livekit/", Some("https://ws.test/livekit")),
            ("https://ws.test", Some("https://ws.test")),
            ("ws.test:7880", None),
            ("sip://ws.test", None),
            ("ws://ws.test?token=1", None),
        ] {
            let url = text.parse::<ServerUrl>().ok();
            assert_eq!(url.map(|url| url.to_http()).as_deref(), expected, "{text}");
        }
    }
}
