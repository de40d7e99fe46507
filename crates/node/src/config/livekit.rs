use std::str::FromStr;
use std::time::Duration;

use serde::Serialize;
use tandem_livekit_client::ServerUrl;

use super::mistakes::Mistakes;
use super::reader::{Section, boolean, duration, non_empty_text, parse_text};
use super::sections::Rooms;
use super::values::{Secret, serialize_duration};

/// The server that has the rooms; written `tandem` or `livekit`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Backend {
    /// The nodes with the role `rooms`.
    #[default]
    Tandem,
    /// The server in `[rooms.livekit]`.
    LiveKit,
}

impl FromStr for Backend {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "tandem" => Ok(Self::Tandem),
            "livekit" => Ok(Self::LiveKit),
            other => Err(format!("{other:?} is not \"tandem\" or \"livekit\"")),
        }
    }
}

/// An existing LiveKit server, whose rooms calls join.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct LiveKit {
    /// The URL that its clients use, such as `wss://livekit.example.com`.
    pub url: String,
    /// One of the server's API keys.
    pub api_key: String,
    /// The secret of that key.
    pub api_secret: Secret,
    /// How long a call continues without its room; 30 s by default.
    #[serde(serialize_with = "serialize_duration")]
    pub reconnect_timeout: Duration,
    /// Whether agents that are missing or lost are dispatched again; on by default.
    pub supervise_agents: bool,
    /// How long an agent may give no sign of life; 2 s by default.
    #[serde(serialize_with = "serialize_duration")]
    pub agent_timeout: Duration,
}

pub(super) fn livekit(mut section: Section<'_>) -> LiveKit {
    let mut livekit = LiveKit {
        url: String::new(),
        api_key: String::new(),
        api_secret: Secret::new(""),
        reconnect_timeout: Duration::from_secs(30),
        supervise_agents: true,
        agent_timeout: Duration::from_secs(2),
    };
    for key in ["url", "api_key", "api_secret"] {
        section.require(key);
    }
    section.set("url", &mut livekit.url, |value| {
        parse_text(value).map(|url: ServerUrl| url.as_str().to_owned())
    });
    section.set("api_key", &mut livekit.api_key, non_empty_text);
    section.set("api_secret", &mut livekit.api_secret, |value| {
        non_empty_text(value).map(|text| Secret::new(&text))
    });
    section.set("supervise_agents", &mut livekit.supervise_agents, boolean);
    for (key, timeout) in [
        ("reconnect_timeout", &mut livekit.reconnect_timeout),
        ("agent_timeout", &mut livekit.agent_timeout),
    ] {
        section.set(key, timeout, |value| {
            duration(value, Duration::from_secs(1)..=Duration::from_secs(10 * 60))
        });
    }
    section.finish();
    livekit
}

pub(super) fn check_backend(rooms: &Rooms, mistakes: &Mistakes<'_>) {
    let (key, text) = match (rooms.backend, &rooms.livekit) {
        (Backend::LiveKit, None) => (
            "rooms.backend",
            "rooms.backend is \"livekit\": add [rooms.livekit] with url, api_key and api_secret",
        ),
        (Backend::Tandem, Some(_)) => (
            "rooms.livekit",
            "[rooms.livekit] is not used: set rooms.backend = \"livekit\", or remove the section",
        ),
        (Backend::LiveKit, Some(_)) | (Backend::Tandem, None) => return,
    };
    mistakes.at_key(key, text.to_owned());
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
