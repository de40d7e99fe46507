use std::time::Duration;

use super::{Fallback, InvalidAttribute, fallback, read_policy, required, timeout};
use crate::{Attributes, attribute};

/// The treatment of a caller until an agent or a person is in its room.
///
/// A dispatch rule sets it by the attributes `tandem.wait.*`, because LiveKit's SDKs cannot send other fields.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct WaitPolicy {
    /// The name of a sound that is played once, or a text after [`Self::TEXT_PREFIX`].
    pub announcement: Option<Box<str>>,
    /// The name of a sound that is repeated in place of ringing.
    pub music: Option<Box<str>>,
    /// The time until the fallback. Without a fallback, the call ends then.
    pub timeout: Option<Duration>,
    /// Only set together with `timeout`.
    pub fallback: Option<Fallback>,
    /// The fallback also begins when the agent leaves the caller without an answer for this long. Only set together with `fallback`.
    pub silence: Option<Duration>,
}

impl WaitPolicy {
    /// The name of the built-in announcement, and of the built-in music.
    pub const BUILT_IN_SOUND: &'static str = "default";
    /// Precedes a text that is spoken in place of a sound, as in `say:Please hold.`
    pub const TEXT_PREFIX: &'static str = "say:";

    /// Reads the attributes of a rule, or of its caller. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(attribute::WAIT_PREFIX, attributes, Self::set)
    }

    /// The names of the sounds that the configuration of a gateway must have.
    pub fn own_sounds(&self) -> impl Iterator<Item = &str> {
        let names = self
            .announcement
            .as_deref()
            .into_iter()
            .chain(self.music.as_deref());
        names.filter(|name| *name != Self::BUILT_IN_SOUND && !name.starts_with(Self::TEXT_PREFIX))
    }

    fn set(&mut self, name: &str, value: &str, attributes: &Attributes) -> Result<(), String> {
        match name {
            attribute::WAIT_ANNOUNCEMENT => self.announcement = Some(value.into()),
            attribute::WAIT_MUSIC if value.starts_with(Self::TEXT_PREFIX) => {
                return Err(format!(
                    "write the name of a sound, and the text in {}",
                    attribute::WAIT_ANNOUNCEMENT
                ));
            }
            attribute::WAIT_MUSIC => self.music = Some(value.into()),
            attribute::WAIT_TIMEOUT => self.timeout = Some(timeout(value)?),
            attribute::WAIT_FALLBACK => {
                required(attribute::WAIT_TIMEOUT, attributes).or_else(|error| {
                    required(attribute::WAIT_SILENCE, attributes).or(Err(error))
                })?;
                self.fallback = Some(fallback(attribute::WAIT_TRUNK, value, attributes)?);
            }
            attribute::WAIT_SILENCE => {
                required(attribute::WAIT_FALLBACK, attributes)?;
                self.silence = Some(timeout(value)?);
            }
            attribute::WAIT_TRUNK => {
                return required(attribute::WAIT_FALLBACK, attributes).map(|_| ());
            }
            _ => return Err(attribute::unknown_name(name)),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(pairs: &[(&str, &str)]) -> Result<Option<WaitPolicy>, InvalidAttribute> {
        let attributes = pairs
            .iter()
            .map(|(key, value)| (format!("tandem.wait.{key}").into(), (*value).into()));
        WaitPolicy::of(&attributes.collect())
    }

    #[test]
    fn empty_values_set_no_policy() {
        assert_eq!(read(&[("music", "")]), Ok(None));
    }

    #[test]
    fn pasted_fallback_number() {
        let policy = read(&[
            ("timeout", "2m"),
            ("fallback", "number: +49 (30) 1"),
            ("trunk", "ST_a"),
        ]);
        let policy = policy.expect("valid").expect("set");
        assert_eq!(policy.timeout, Some(Duration::from_secs(120)));
        assert!(
            matches!(policy.fallback, Some(Fallback::Number(number, _)) if number.as_str() == "+49301")
        );
    }

    #[test]
    fn fallback_only_for_silence() {
        let policy = read(&[("silence", "15s"), ("fallback", "agent:backup")])
            .expect("valid")
            .expect("set");

        assert_eq!(
            (policy.timeout, policy.silence),
            (None, Some(Duration::from_secs(15)))
        );
    }

    #[test]
    fn errors_name_the_remedy() {
        for (pairs, remedy) in [
            (&[("musik", "default")][..], "mean tandem.wait.music?"),
            (&[("timeout", "30")], "such as 30s"),
            (&[("timeout", "0s")], "from 1s"),
            (&[("timeout", "9999999999999999999h")], "to 24h"),
            (&[("fallback", "room:a")], "set tandem.wait.timeout"),
            (&[("trunk", "ST_a")], "set tandem.wait.fallback"),
            (&[("timeout", "1s"), ("fallback", "agent:")], "agent:NAME"),
            (
                &[("timeout", "1s"), ("fallback", "number:1")],
                "set tandem.wait.trunk",
            ),
        ] {
            let text = read(pairs).expect_err(remedy).to_string();
            assert!(text.contains(remedy), "{text}");
        }
    }
}
