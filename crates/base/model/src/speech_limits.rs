//! A project's use of the operator's speech recogniser and speech servers, and the limits of that use.

use strum::{EnumString, IntoStaticStr};

use crate::ReasonCode;

const MINUTE_MS: u64 = 60_000;

/// Whether a project may use a server that the operator pays for.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum ServerAccess {
    /// It may, within its daily limit.
    #[default]
    Allowed,
    /// The server gets none of its requests.
    Forbidden,
}

impl ServerAccess {
    /// The name in messages.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Reads the output of [`Self::name`].
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }
}

/// The work of the speech recogniser and of speech servers, in the units by which their vendors bill.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct SpeechUsage {
    /// The length of the transcribed audio, in milliseconds.
    pub transcription_ms: u64,
    /// The spoken Unicode characters. Cached texts and the built-in voice do not count.
    pub speech_characters: u64,
}

impl SpeechUsage {
    /// Adds more work.
    pub fn add(&mut self, more: Self) {
        self.transcription_ms = self.transcription_ms.saturating_add(more.transcription_ms);
        self.speech_characters = self
            .speech_characters
            .saturating_add(more.speech_characters);
    }
}

/// A project's limits at these servers, in the whole cluster. 0 means no limit, and the default allows everything.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct SpeechLimits {
    /// Whether its calls may use the speech recogniser.
    pub transcription: ServerAccess,
    /// Minutes of transcribed audio in a day (UTC).
    pub transcription_minutes_per_day: u32,
    /// Whether its texts may go to a speech server. Otherwise the built-in voice speaks them.
    pub speech_server: ServerAccess,
    /// Characters that speech servers speak in a day (UTC).
    pub speech_characters_per_day: u32,
}

impl SpeechLimits {
    /// Checks that the recogniser may get one more request after the usage of `today`.
    ///
    /// # Errors
    /// The notice for the call's record.
    pub fn check_transcription(self, today: SpeechUsage) -> Result<(), ReasonCode> {
        if self.transcription == ServerAccess::Forbidden {
            return Err(ReasonCode::TranscriptionForbidden);
        }
        if is_reached(
            self.transcription_minutes_per_day,
            today.transcription_ms / MINUTE_MS,
        ) {
            return Err(ReasonCode::TranscriptionLimit);
        }
        Ok(())
    }

    /// Checks that a speech server may get one more request after the usage of `today`.
    ///
    /// # Errors
    /// The notice for the call's record.
    pub fn check_speech(self, today: SpeechUsage) -> Result<(), ReasonCode> {
        if self.speech_server == ServerAccess::Forbidden {
            return Err(ReasonCode::SpeechForbidden);
        }
        if is_reached(self.speech_characters_per_day, today.speech_characters) {
            return Err(ReasonCode::SpeechLimit);
        }
        Ok(())
    }
}

fn is_reached(limit: u32, used: u64) -> bool {
    limit > 0 && used >= u64::from(limit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn daily_limits() {
        let limits = SpeechLimits {
            transcription_minutes_per_day: 2,
            speech_characters_per_day: 50,
            ..SpeechLimits::default()
        };
        let mut today = SpeechUsage {
            transcription_ms: 119_999,
            speech_characters: 49,
        };
        assert_eq!(limits.check_transcription(today), Ok(()));
        assert_eq!(limits.check_speech(today), Ok(()));

        today.add(SpeechUsage {
            transcription_ms: 1,
            speech_characters: 1,
        });

        assert_eq!(
            limits.check_transcription(today),
            Err(ReasonCode::TranscriptionLimit)
        );
        assert_eq!(limits.check_speech(today), Err(ReasonCode::SpeechLimit));
        assert_eq!(SpeechLimits::default().check_transcription(today), Ok(()));
        assert_eq!(SpeechLimits::default().check_speech(today), Ok(()));
    }
}
