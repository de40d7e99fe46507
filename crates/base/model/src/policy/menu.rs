use std::collections::BTreeMap;
use std::time::Duration;

use super::{
    Fallback, InvalidAttribute, WaitPolicy, callback_url, excluded, fallback, read_policy,
    required, timeout,
};
use crate::{Attributes, CallbackUrl, attribute};

/// A phone menu (IVR): a prompt, and a target for each key.
///
/// A dispatch rule sets it by the attributes `tandem.menu.*`.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct MenuPolicy {
    prompt: MenuPrompt,
    language: Option<Box<str>>,
    keys: BTreeMap<char, Fallback>,
    otherwise: Option<Fallback>,
    timeout: Option<Duration>,
}

/// The question of a menu.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MenuPrompt {
    /// A text to speak, which may have SSML.
    Text(Box<str>),
    /// WAV or MP3.
    File(CallbackUrl),
}

impl Default for MenuPrompt {
    fn default() -> Self {
        Self::Text(Box::default())
    }
}

impl MenuPolicy {
    /// The keys of a phone.
    pub const KEYS: &str = "0123456789*#";
    /// The longest prompt in bytes. It is saved in each copy of a call for failover.
    pub const MAX_PROMPT_LEN: usize = 2_048;
    /// As for Twilio's `<Gather>`.
    const DEFAULT_TIMEOUT: Duration = Duration::from_secs(5);

    /// Reads the attributes of a rule. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn from_attributes(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(attribute::MENU_PREFIX, attributes, Self::set)
    }

    /// Is played until the caller presses a key.
    #[must_use]
    pub fn prompt(&self) -> &MenuPrompt {
        &self.prompt
    }

    /// The language of a spoken prompt, such as `de-DE`; `None` for that of the default voice.
    #[must_use]
    pub fn language(&self) -> Option<&str> {
        self.language.as_deref()
    }

    /// At least one of [`Self::KEYS`], each with its target.
    #[must_use]
    pub fn keys(&self) -> &BTreeMap<char, Fallback> {
        &self.keys
    }

    /// The target after silence or another key. Without it, the menu asks again.
    #[must_use]
    pub fn otherwise(&self) -> Option<&Fallback> {
        self.otherwise.as_ref()
    }

    /// The time for a key after the prompt; 5 s by default.
    #[must_use]
    pub fn timeout(&self) -> Duration {
        self.timeout.unwrap_or(Self::DEFAULT_TIMEOUT)
    }

    fn set(&mut self, name: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        let target = || fallback(attribute::ROUTE_TRUNK, value, attributes);
        match name {
            attribute::MENU_PROMPT => {
                check_destination(attributes)?;
                self.prompt = prompt(value)?;
            }
            attribute::MENU_LANGUAGE => self.language = Some(value.into()),
            attribute::MENU_OTHERWISE => self.otherwise = Some(target()?),
            attribute::MENU_TIMEOUT => self.timeout = Some(timeout(value)?),
            _ if let Some(suffix) = name.strip_prefix(attribute::MENU_KEY) => {
                self.keys.insert(key(suffix)?, target()?);
            }
            _ => return Err(attribute::unknown_name(name)),
        }
        required(attribute::MENU_PROMPT, attributes).map(drop)
    }
}

/// Checks that the menu has a key, and that the rule names no other party, which would talk over it.
fn check_destination(attributes: &Attributes) -> Result<(), String> {
    for name in [
        attribute::RING_ACCOUNTS,
        attribute::ROUTE_AGENTS,
        attribute::ROUTE_FORWARD,
        attribute::ROUTE_REFUSE,
        attribute::VOICE_TWIML,
        attribute::VOICE_URL,
    ] {
        excluded(name, attributes)?;
    }
    if required(attribute::STREAM_LISTEN, attributes).is_err() {
        excluded(attribute::STREAM_URL, attributes)?;
    }
    let has_key = attributes
        .iter()
        .any(|(name, value)| name.starts_with(attribute::MENU_KEY) && !value.is_empty());
    if has_key {
        Ok(())
    } else {
        Err(format!(
            "give a key a target, such as {}1=rule:sales",
            attribute::MENU_KEY
        ))
    }
}

fn prompt(text: &str) -> Result<MenuPrompt, String> {
    if text.len() > MenuPolicy::MAX_PROMPT_LEN {
        return Err(format!(
            "write at most {} bytes",
            MenuPolicy::MAX_PROMPT_LEN
        ));
    }
    if text.starts_with("http://") || text.starts_with("https://") {
        return callback_url(text).map(MenuPrompt::File);
    }
    // An announcement needs this prefix, so users write it here too.
    let text = text.strip_prefix(WaitPolicy::TEXT_PREFIX).unwrap_or(text);
    Ok(MenuPrompt::Text(text.into()))
}

fn key(text: &str) -> Result<char, &'static str> {
    text.parse()
        .ok()
        .filter(|key| MenuPolicy::KEYS.contains(*key))
        .ok_or("end the name with one key: 0 to 9, * or #")
}

#[cfg(test)]
mod tests {
    use super::*;

    const PROMPT: (&str, &str) = ("menu.prompt", "Press 1.");
    const ONE: (&str, &str) = ("menu.key.1", "rule:sales");

    #[test]
    fn errors_name_the_remedy() {
        for (pairs, remedy) in [
            (&[PROMPT][..], "give a key a target"),
            (&[ONE], "set tandem.menu.prompt"),
            (&[PROMPT, ("menu.key.12", "rule:sales")], "one key"),
            (&[PROMPT, ("menu.key.1", "sales")], "rule:NAME"),
            (
                &[PROMPT, ONE, ("ring.accounts", "ann")],
                "either this or tandem.ring.accounts",
            ),
            (
                &[PROMPT, ONE, ("menu.otherwize", "rule:a")],
                "mean tandem.menu.otherwise?",
            ),
        ] {
            let attributes = pairs
                .iter()
                .map(|(key, value)| (format!("tandem.{key}").into(), (*value).into()));
            let error = MenuPolicy::from_attributes(&attributes.collect()).expect_err(remedy);
            assert!(error.to_string().contains(remedy), "{error}");
        }
    }
}
