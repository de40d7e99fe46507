//! The operator's WAV files.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context as _, Result, bail};
use tandem_audio::Sound;

use crate::config::Config;

/// Reads the WAV file that a key of the configuration names.
///
/// # Errors
/// The file cannot be read or played. The error names key and file.
pub fn load_sound(key: &str, file: &Path) -> Result<Sound> {
    let place = || format!("{key} is \"{}\"", file.display());
    let octets = std::fs::read(file).with_context(place)?;
    Sound::from_wav(&octets).with_context(place)
}

/// Reads all files of `[sounds]`.
///
/// # Errors
/// As [`load_sound`].
pub fn load_sounds(config: &Config) -> Result<BTreeMap<String, Sound>> {
    config
        .sounds
        .iter()
        .map(|(name, file)| Ok((name.clone(), load_sound(&format!("sounds.{name}"), file)?)))
        .collect()
}

/// Reads the sound that `recordings.announcement` names; `None` if it names none.
///
/// # Errors
/// The name is unknown, or as [`load_sound`].
pub fn load_recording_announcement(config: &Config) -> Result<Option<Sound>> {
    let name = config.recordings.announcement.as_str();
    match (name, config.sounds.get(name)) {
        ("", _) => Ok(None),
        // An operator's sound named `recording` takes precedence over the built-in one.
        (_, Some(file)) => load_sound(&format!("sounds.{name}"), file).map(Some),
        ("recording", None) => Ok(Some(Sound::recording())),
        (_, None) => {
            bail!("recordings.announcement is {name:?}: write \"recording\" or a name in [sounds]")
        }
    }
}
