//! Settings of recordings.

use serde::Serialize;
use tandem_recorder::{Format, RecorderConfig};

/// Settings of recordings.
#[derive(Clone)]
pub struct RecordingsConfig {
    pub recorder: RecorderConfig,
    /// `layout` and `format` apply to calls that are recorded because of their rule or trunk. `Egress`
    /// requests have their own settings.
    pub layout: CallLayout,
    pub format: Format,
    /// The beginning of links to recordings; `None` for the address of the HTTP server.
    pub public_url: Option<String>,
}

/// The files of a recorded call.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CallLayout {
    /// One file: the caller on the left, all others on the right.
    Stereo,
    /// One file with one channel.
    Mix,
    /// One file for each participant.
    Speakers,
}
