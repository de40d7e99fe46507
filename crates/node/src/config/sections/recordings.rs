//! The section `[recordings]`.

use std::path::PathBuf;
use std::time::Duration;

use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use smart_default::SmartDefault;
use tandem_api::{CallLayout, RecordingsConfig};
use tandem_http_client::Networks;
use tandem_model::Region;
use tandem_recorder::{Bucket, Format, PauseKeys, RecorderConfig, SampleRate};
use tandem_tls::TrustedCas;

use super::node::Node;
use super::storage::Storage;
use crate::config::cas::trusted_cas;
use crate::config::duration::{Between, DAY};
use crate::config::syntax::{parse_text, region_name};
use crate::config::values::Secret;

/// Maximum length of `pause_keys` and `resume_keys`.
const MAX_KEYS: usize = 8;

/// Audio recordings. Each node makes and keeps those of its own rooms.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Recordings {
    /// Directory of the files; by default `recordings` in `storage.dir`.
    #[schemars(length(min = 1))]
    pub dir: Option<PathBuf>,
    /// The files of a recorded call.
    #[serde(deserialize_with = "layout")]
    #[schemars(with = "String", extend("enum" = ["stereo", "mix", "speakers"]))]
    #[default(CallLayout::Stereo)]
    pub layout: CallLayout,
    /// Format of the files.
    #[serde(deserialize_with = "file_format")]
    #[schemars(with = "String", extend("enum" = ["wav", "ogg"]))]
    #[default(Format::Wav)]
    pub format: Format,
    /// Sample rate of recorded calls in hertz; by default that of the call's codec, at most 16000.
    #[serde(deserialize_with = "sample_rate")]
    #[schemars(with = "Option<u32>", extend("enum" = [8_000, 16_000, 48_000]))]
    #[schemars(range(min = 8_000, max = 48_000))]
    pub sample_rate: Option<SampleRate>,
    /// Whether new files are encrypted with the key of `[secrets]`.
    pub encrypt: bool,
    /// Recordings are deleted this long after their end; `0s` keeps them.
    #[serde(with = "Between::<0, { 100 * 365 * DAY }>")]
    pub retention: Duration,
    /// Played to recorded callers: `recording` or a name in `[sounds]`; empty for none.
    pub announcement: String,
    /// DTMF digits that pause the recordings of a room, such as `*7`; empty for none.
    #[serde(deserialize_with = "dtmf_keys")]
    pub pause_keys: String,
    /// DTMF digits that resume the recordings; by default the same as `pause_keys`.
    #[serde(deserialize_with = "dtmf_keys")]
    pub resume_keys: String,
    /// The URL under which clients reach the HTTP port, for links to recordings; by default its address.
    #[serde(deserialize_with = "public_url")]
    pub public_url: Option<String>,
    /// PEM file with the only CAs that may sign the certificates of buckets, and of WebSockets that receive tracks.
    #[schemars(length(min = 1))]
    pub ca: Option<PathBuf>,
    /// PEM file with private CAs that are trusted beside the public ones, or those in `ca`.
    #[schemars(length(min = 1))]
    pub extra_ca: Option<PathBuf>,
    /// A bucket that ended recordings move to.
    pub s3: Option<S3>,
}

impl Recordings {
    /// Returns the section in the form that the API takes. Buckets of API clients may be in `networks`.
    ///
    /// # Errors
    /// A file with CAs is unusable.
    pub fn to_api(
        &self,
        node: &Node,
        storage: &Storage,
        networks: Networks,
    ) -> anyhow::Result<RecordingsConfig> {
        let location = self.s3.as_ref().and_then(|s3| s3.location.as_ref());
        let location = Region::try_new(location.unwrap_or(&node.region));
        let dir = self.dir.clone();
        Ok(RecordingsConfig {
            recorder: RecorderConfig {
                dir: dir.unwrap_or_else(|| storage.dir.join("recordings")),
                index_dir: storage.recording_index(),
                bucket: self.s3.as_ref().map(S3::to_bucket),
                aws: tandem_recorder::AwsEnvironment::read(|name| std::env::var(name).ok()),
                bucket_location: Some(location.expect("checked when it was read")),
                networks,
                cas: self.cas()?,
                sample_rate: self.sample_rate,
                encrypts: self.encrypt,
                retention: Some(self.retention).filter(|time| !time.is_zero()),
                pause_keys: PauseKeys {
                    pause: self.pause_keys.clone(),
                    resume: self.resume_keys.clone(),
                },
            },
            layout: self.layout,
            format: self.format,
            public_url: self.public_url.clone(),
        })
    }

    pub(crate) fn cas(&self) -> anyhow::Result<TrustedCas> {
        trusted_cas("recordings", self.ca.as_deref(), self.extra_ca.as_deref())
    }
}

/// A bucket of an S3-compatible store.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct S3 {
    /// Name of the bucket; required.
    pub bucket: String,
    /// URL of the store; empty for Amazon S3.
    pub endpoint: String,
    /// Region of the bucket; empty for `us-east-1`.
    pub region: String,
    /// The `node.region` that the store is in; by default this node's. Recordings of calls that are bound to other regions
    /// stay on the node.
    #[serde(deserialize_with = "region_name")]
    pub location: Option<String>,
    /// Id of the access key; empty for the role of the pod, the task or the EC2 instance.
    pub access_key: String,
    /// The secret of `access_key`.
    // Unlike other secrets, this one may be empty.
    #[schemars(with = "Option<String>")]
    pub secret: Option<Secret>,
}

impl S3 {
    pub(crate) fn to_bucket(&self) -> Bucket {
        Bucket {
            name: self.bucket.clone(),
            endpoint: self.endpoint.clone(),
            region: self.region.clone(),
            access_key: self.access_key.clone(),
            secret: self.secret.as_ref().map_or("", Secret::reveal).to_owned(),
            session_token: String::new(),
        }
    }
}

fn layout<'de, D: Deserializer<'de>>(deserializer: D) -> Result<CallLayout, D::Error> {
    parse_text(deserializer, |text| match text {
        "stereo" => Ok(CallLayout::Stereo),
        "mix" => Ok(CallLayout::Mix),
        "speakers" => Ok(CallLayout::Speakers),
        other => Err(format!(
            "{other:?} is not a layout: write \"stereo\", \"mix\" or \"speakers\""
        )),
    })
}

fn file_format<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Format, D::Error> {
    parse_text(deserializer, |text| {
        Format::of_extension(text)
            .ok_or_else(|| format!("{text:?} is not a format: write \"wav\" or \"ogg\""))
    })
}

fn sample_rate<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<SampleRate>, D::Error> {
    let hertz = Deserialize::deserialize(deserializer)?;
    SampleRate::new(hertz).map(Some).ok_or_else(|| {
        D::Error::custom(format!(
            "{hertz} is not supported: write 8000, 16000 or 48000"
        ))
    })
}

fn dtmf_keys<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    parse_text(deserializer, |keys| {
        if keys.len() > MAX_KEYS || !keys.chars().all(|key| "0123456789*#ABCD".contains(key)) {
            return Err(format!(
                "{keys:?} cannot be dialled: write up to {MAX_KEYS} keys, such as \"*7\""
            ));
        }
        Ok(keys.to_owned())
    })
}

fn public_url<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    parse_text(deserializer, |text| {
        if text.starts_with("http://") || text.starts_with("https://") {
            Ok(Some(text.to_owned()))
        } else {
            Err(format!(
                "{text:?} is not a URL: write one such as \"https://tandem.example.com\""
            ))
        }
    })
}
