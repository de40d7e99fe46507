//! The operator's sounds: files, and texts that are spoken at the start.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context as _, Result, bail};
use tandem_audio::Sound;
use tandem_model::{ProjectId, Residency, WaitPolicy};
use tandem_prompts::{Prompts, SpeechRequester, Unmetered};
use tandem_ssml::SpokenText;

use crate::config::Config;

/// Leaves room for the tags and pictures that precede the audio of a WAV file.
const HEADER_BYTES: u64 = 1 << 20;

/// Reads the file that a key of the configuration names. A text gets the built-in voice.
///
/// # Errors
/// The file cannot be read or played. The error names key and file.
pub fn load_sound(key: &str, file: &Path) -> Result<Sound> {
    if let Some(text) = text_of(file) {
        return Ok(Sound::from_text(text));
    }
    read_sound(file).with_context(|| format!("{key} is \"{}\"", file.display()))
}

fn read_sound(path: &Path) -> Result<Sound> {
    let mut file = File::open(path)?;
    let mut octets = Vec::new();
    (&mut file).take(HEADER_BYTES).read_to_end(&mut octets)?;
    Sound::check_header(&octets, file.metadata()?.len().try_into()?)?;
    file.read_to_end(&mut octets)?;
    Ok(Sound::from_file(&octets)?)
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

/// Speaks the texts of `[sounds]` again with the node's voices. One that fails keeps the built-in voice.
pub async fn speak_sounds(config: &Config, prompts: &Prompts) -> BTreeMap<String, Sound> {
    let texts = config
        .sounds
        .iter()
        .filter_map(|(name, value)| Some((name, text_of(value)?)));
    let spoken = texts.map(async |(name, text)| {
        let text = SpokenText::from_markup(text, None, None);
let requester = SpeechRequester { owner: ProjectId::DEFAULT.pool_owner("sounds"),
// The operator's texts contain nothing of a call.
residency: Residency::ANYWHERE, meter: Arc::new(Unmetered) };
        let speech = prompts
            .speak(&text, &requester)
            .await
            .ok()?;
        for reason in &speech.notices {
            tracing::warn!(sound = %name, %reason, remedy = reason.remedy(), "a text of [sounds] is not spoken as written");
        }
        Some((name.clone(), speech.sound.sound().clone()))
    });
    futures::future::join_all(spoken)
        .await
        .into_iter()
        .flatten()
        .collect()
}

fn text_of(value: &Path) -> Option<&str> {
    value.to_str()?.strip_prefix(WaitPolicy::TEXT_PREFIX)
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
