use std::path::PathBuf;
use std::time::Duration;

use serde::Serialize;
use tandem_api::{CallLayout, RecordingsConfig};

use tandem_recorder::{Bucket, Format, PauseKeys, RecorderConfig, SampleRate};
use toml::de::DeValue;

use super::Config;
use super::reader::{Section, boolean, duration, non_empty_text, number, text};
use super::values::{Secret, serialize_duration};

const LONGEST_RETENTION: Duration = Duration::from_secs(100 * 365 * 24 * 60 * 60);
const MAX_KEYS: usize = 8;

/// Audio recordings. Each node makes and keeps those of its own rooms.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Recordings {
    /// Directory of the files; by default `recordings` in `storage.dir`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dir: Option<PathBuf>,
    /// The files of a recorded call: `stereo`, `mix` or `speakers`.
    pub layout: CallLayout,
    /// Their format: `wav` or `ogg`.
    pub format: Format,
    /// Their sample rate in hertz: 8000, 16000 or 48000.
    pub sample_rate: SampleRate,
    /// Whether new files are encrypted with the key of `[secrets]`.
    pub encrypt: bool,
    /// Recordings are deleted this long after their end; `0s` keeps them.
    #[serde(serialize_with = "serialize_duration")]
    pub retention: Duration,
    /// Played to recorded callers: `recording` or a name in `[sounds]`; empty for none.
    pub announcement: String,
    /// DTMF keys that pause the recordings of a room, such as `*7`; empty for none.
    pub pause_keys: String,
    /// DTMF keys that resume them; by default the same.
    pub resume_keys: String,
    /// The URL under which clients reach the HTTP port, for links to recordings; by default its address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub public_url: Option<String>,
    /// A bucket that ended recordings move to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub s3: Option<S3>,
}

/// A bucket of an S3-compatible store.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize)]
pub struct S3 {
    /// Name of the bucket; required.
    pub bucket: String,
    /// URL of the store; empty for Amazon S3.
    pub endpoint: String,
    /// Empty for `us-east-1`.
    pub region: String,
    /// Empty for the role of the EC2 instance.
    pub access_key: String,
    /// The secret of `access_key`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<Secret>,
}

impl Default for Recordings {
    fn default() -> Self {
        Self {
            dir: None,
            layout: CallLayout::Stereo,
            format: Format::Wav,
            sample_rate: SampleRate::WIDEBAND,
            encrypt: false,
            retention: Duration::ZERO,
            announcement: String::new(),
            pause_keys: String::new(),
            resume_keys: String::new(),
            public_url: None,
            s3: None,
        }
    }
}

impl S3 {
    pub(super) fn to_bucket(&self) -> Bucket {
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

impl Config {
    /// Returns `[recordings]` in the form that the API takes.
    #[must_use]
    pub fn recordings_config(&self) -> RecordingsConfig {
        let recordings = self.recordings.clone();
        RecordingsConfig {
            recorder: RecorderConfig {
                dir: recordings
                    .dir
                    .unwrap_or_else(|| self.storage.dir.join("recordings")),
                index_dir: self.storage.dir.join("recording-index"),
                bucket: recordings.s3.as_ref().map(S3::to_bucket),
                networks: self.allowed_networks(),
                encrypts: recordings.encrypt,
                retention: Some(recordings.retention).filter(|time| !time.is_zero()),
                pause_keys: PauseKeys {
                    pause: recordings.pause_keys,
                    resume: recordings.resume_keys,
                },
            },
            layout: recordings.layout,
            format: recordings.format,
            sample_rate: recordings.sample_rate,
            public_url: recordings.public_url,
        }
    }
}

pub(super) fn recordings(mut section: Section<'_>) -> Recordings {
    let mut recordings = Recordings::default();
    section.set("dir", &mut recordings.dir, |value| {
        non_empty_text(value).map(|text| Some(text.into()))
    });
    section.set("layout", &mut recordings.layout, layout);
    section.set("format", &mut recordings.format, |value| {
        let text = text(value)?;
        Format::of_extension(&text)
            .ok_or_else(|| format!("{text:?} is not a format: write \"wav\" or \"ogg\""))
    });
    section.set("sample_rate", &mut recordings.sample_rate, |value| {
        let hertz = number(value, 8_000..=48_000)?;
        SampleRate::new(hertz)
            .ok_or_else(|| format!("{hertz} is not supported: write 8000, 16000 or 48000"))
    });
    section.set("announcement", &mut recordings.announcement, text);
    section.set("encrypt", &mut recordings.encrypt, boolean);
    section.set("retention", &mut recordings.retention, |value| {
        duration(value, Duration::ZERO..=LONGEST_RETENTION)
    });
    section.set("pause_keys", &mut recordings.pause_keys, keys);
    recordings.resume_keys.clone_from(&recordings.pause_keys);
    section.set("resume_keys", &mut recordings.resume_keys, keys);
    section.set("public_url", &mut recordings.public_url, |value| {
        let text = text(value)?;
        match text.starts_with("http://") || text.starts_with("https://") {
            true => Ok(Some(text)),
            false => Err(format!(
                "{text:?} is not a URL: write one such as \"https://tandem.example.com\""
            )),
        }
    });
    recordings.s3 = section.optional("s3").map(s3);
    section.finish();
    recordings
}

fn s3(mut section: Section<'_>) -> S3 {
    let mut s3 = S3::default();
    section.set("bucket", &mut s3.bucket, text);
    section.set("endpoint", &mut s3.endpoint, text);
    section.set("region", &mut s3.region, text);
    section.set("access_key", &mut s3.access_key, text);
    section.set("secret", &mut s3.secret, |value| {
        text(value).map(|text| Some(Secret::new(&text)))
    });
    section.finish();
    s3
}

fn layout(value: &DeValue<'_>) -> Result<CallLayout, String> {
    match text(value)?.as_str() {
        "stereo" => Ok(CallLayout::Stereo),
        "mix" => Ok(CallLayout::Mix),
        "speakers" => Ok(CallLayout::Speakers),
        other => Err(format!(
            "{other:?} is not a layout: write \"stereo\", \"mix\" or \"speakers\""
        )),
    }
}

fn keys(value: &DeValue<'_>) -> Result<String, String> {
    let keys = text(value)?;
    if keys.len() > MAX_KEYS || !keys.chars().all(|key| "0123456789*#ABCD".contains(key)) {
        return Err(format!(
            "{keys:?} cannot be dialled: write up to {MAX_KEYS} keys, such as \"*7\""
        ));
    }
    Ok(keys)
}
