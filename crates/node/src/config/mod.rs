//! The configuration of a node: one strict file, in which all mistakes are reported together.
//!
//! [`Config`] and the structs in [`sections`] declare every key. Their derived JSON schema guides the reader, and is
//! the source of `docs/reference/configuration.md`. This module opens no socket and no directory.

mod cas;
mod check;
mod commented;
mod domain;
mod duration;
mod mistakes;
mod read;
#[cfg(test)]
mod reference;
mod schema;
pub mod sections;
mod syntax;
#[cfg(test)]
mod tests;
mod threads;
pub mod values;
mod warnings;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_prompts::{SpeechService, Voices};

use self::commented::commented;
use self::mistakes::SettingErrors;
pub use self::mistakes::{ConfigError, GivenKeys, Position, SettingError};
use self::schema::Schema;
use self::sections::{
    Api, Capture, Cluster, Failover, Grpc, History, Http, Limits, Metrics, Node, Oidc, Public,
    ReceiverUrl, Recordings, Records, Rooms, Rtp, Secrets, Sip, Siprec, Speech, Storage, Streams,
    Telemetry, Transcription, WebRtc, Webhooks,
};
pub use self::threads::Threads;
pub use self::warnings::warnings;

// The names of these parts in `storage.dir`.
pub(crate) const LOG_DIR: &str = "log";
pub(crate) const TRUST_DIR: &str = "trust";
pub(crate) const KEY_FILE: &str = "vault.key";

/// API key of `tandem dev`.
pub const DEV_KEY: &str = "devkey";
/// The API key of `tandem dev --twilio`, in the form of an account SID.
pub const DEV_TWILIO_KEY: &str = "AC00000000000000000000000000000000";
/// Secret of [`DEV_TWILIO_KEY`]. Twilio's runtime for Functions requires 32 characters.
pub const DEV_TWILIO_SECRET: &str = "secret00000000000000000000000000";
/// Secret of [`DEV_KEY`].
pub const DEV_SECRET: &str = "secret";

/// API key of `tandem dev` for the VideoSDK API.
pub const DEV_VIDEOSDK_KEY: &str = "videosdk-devkey";
/// Secret of [`DEV_VIDEOSDK_KEY`].
pub const DEV_VIDEOSDK_SECRET: &str = "videosdk-secret";

/// Reads a configuration file.
///
/// # Errors
/// [`ConfigError`] with every mistake, in the order of the file.
pub fn load(file: &Path) -> Result<Config, ConfigError> {
    load_with(Some(file), without_options)
}

/// Like [`load`], but `adjust` may change the values before their relations are checked. Without a file, it begins with
/// the defaults.
///
/// # Errors
/// [`ConfigError`] with every mistake, in the order of the file.
pub fn load_with(
    file: Option<&Path>,
    adjust: impl FnOnce(&mut Config, &GivenKeys),
) -> Result<Config, ConfigError> {
    let failure = |mistakes| ConfigError {
        file: file.unwrap_or(Path::new("the options")).to_owned(),
        mistakes,
    };
    let text = file
        .map(tandem_user_files::read_text_file)
        .transpose()
        .map_err(|error| {
            failure(vec![SettingError {
                position: None,
                text: format!("cannot be read: {error}"),
            }])
        })?;
    let folder = file.and_then(Path::parent).unwrap_or(Path::new(""));
    parse_with(&text.unwrap_or_default(), folder, adjust).map_err(failure)
}

/// Parses the text of a configuration file.
///
/// # Errors
/// Every [`SettingError`], in the order of the text.
pub fn parse(text: &str) -> Result<Config, Vec<SettingError>> {
    parse_with(text, Path::new(""), without_options)
}

fn without_options(config: &mut Config, given: &GivenKeys) {
    config.apply_domain(given, Ipv4Addr::UNSPECIFIED.into());
}

/// The paths of `${file:PATH}` are relative to `folder`.
pub(crate) fn parse_with(
    text: &str,
    folder: &Path,
    adjust: impl FnOnce(&mut Config, &GivenKeys),
) -> Result<Config, Vec<SettingError>> {
    let mut mistakes = SettingErrors::new(text);
    let Some(mut config) = read::read(text, folder, &mut mistakes) else {
        return Err(mistakes.into_sorted());
    };
    adjust(&mut config, &mistakes.given_keys());
    check::check(&config, &mut mistakes);
    mistakes.into_result(config)
}

/// The configuration of a node.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// Identity and roles of this node.
    pub node: Node,
    /// The cluster of this node; without it, the node runs alone.
    pub cluster: Option<Cluster>,
    /// A node on the internet, with a domain and a certificate by ACME. The domain changes the defaults of the listeners.
    pub public: Public,
    /// HTTP server for Twirp, REST, health and metrics.
    pub http: Http,
    /// gRPC server for the same services.
    pub grpc: Grpc,
    /// SIP signalling.
    pub sip: Sip,
    /// An external recorder that receives calls by SIPREC (RFC 7866).
    pub siprec: Option<Siprec>,
    /// Calls that outlive their gateway.
    pub failover: Failover,
    /// RTP media.
    pub rtp: Rtp,
    /// WebRTC media of browsers, programs and agents. Only nodes with the role `rooms` serve it.
    pub webrtc: WebRtc,
    /// Defaults for rooms that a client created. Rooms that a call created close with their last participant.
    pub rooms: Rooms,
    /// WAV or MP3 files for waiting callers, by the names that rules use. `say:TEXT` speaks a text in place of a file. The names
    /// `enter-pin`, `wrong-pin` and `joining` replace the prompts for a PIN.
    #[schemars(extend("additionalProperties" = { "type": "string", "minLength": 1 }))]
    pub sounds: BTreeMap<String, PathBuf>,
    /// The voice of `<Say>` and of spoken announcements.
    pub speech: Speech,
    /// Speech recognition for `<Gather input="speech">`, `<ConversationRelay>` and `<Record transcribe>`.
    pub transcription: Transcription,
    /// Limits of the node as a whole.
    pub limits: Limits,
    /// Recorded SIP messages and media events, for `tandem call trace` and Homer.
    pub capture: Capture,
    /// The database of call records, SIP traces and statistics.
    pub records: Records,
    /// Audio recordings. Each node makes and keeps those of its own rooms.
    pub recordings: Recordings,
    /// Data storage.
    pub storage: Storage,
    /// The history of changes.
    pub history: History,
    /// The key that encrypts passwords and PINs: 32 bytes, the same on all nodes of a cluster.
    pub secrets: Secrets,
    /// Logging.
    pub telemetry: Telemetry,
    /// Access to `/metrics`. By default it is at the address of HTTP, for private networks and for keys of the default project.
    pub metrics: Metrics,
    /// Delivery of call events over HTTP.
    pub webhooks: Webhooks,
    /// Media streams to bots over WebSockets. Their URLs, certificates and signatures follow `[webhooks]`.
    pub streams: Streams,
    /// Access to the API.
    pub api: Api,
    /// The OpenID Connect provider at which people sign in; without it, only API keys have access.
    pub oidc: Option<Oidc>,
}

impl Config {
    /// Checks the relations between the keys of a configuration that comes from no file.
    ///
    /// # Errors
    /// Every [`SettingError`], without positions.
    pub fn checked(self) -> Result<Self, Vec<SettingError>> {
        let mut mistakes = SettingErrors::new("");
        check::check(&self, &mut mistakes);
        mistakes.into_result(self)
    }

    /// Returns the voices of all speech servers, each with its region.
    #[must_use]
    pub fn voices(&self) -> Voices<SpeechService> {
        self.speech
            .voice_table(|url| self.assumed_speech_location(url))
    }

    /// With a recogniser, replies may repeat a caller's words, so the operator must say where a remote speech server is.
    fn assumed_speech_location(&self, url: &ReceiverUrl) -> Option<&str> {
        (url.is_loopback() || self.transcription.url.is_none()).then_some(self.node.region.as_str())
    }

    /// Returns the complete configuration as a file, with every key and its meaning; secrets are `[hidden]`.
    #[must_use]
    pub fn show(&self) -> String {
        let text =
            toml::to_string(self).expect("every value of the configuration has a form in TOML");
        let values = toml::from_str(&text).expect("it was written as TOML");
        commented(&Schema::of::<Self>(), &values)
    }

    /// Returns the directory of the log, with journal and snapshot.
    #[must_use]
    pub fn log_dir(&self) -> PathBuf {
        self.storage.dir.join(LOG_DIR)
    }

    /// Returns the directory of the node's certificate and keys.
    #[must_use]
    pub fn trust_dir(&self) -> PathBuf {
        self.storage.dir.join(TRUST_DIR)
    }

    /// Returns the file with the encryption key, which is unused if the key is in the environment.
    #[must_use]
    pub fn key_file(&self) -> PathBuf {
        let file = self.secrets.key_file.clone();
        file.unwrap_or_else(|| self.storage.dir.join(KEY_FILE))
    }

    /// Returns the file with the webhook events of this node.
    #[must_use]
    pub fn webhook_journal(&self) -> PathBuf {
        self.storage.dir.join("webhooks.journal")
    }

    /// Returns the file with the copies of this node's calls.
    #[must_use]
    pub fn call_journal(&self) -> PathBuf {
        self.storage.dir.join("calls.journal")
    }
}
