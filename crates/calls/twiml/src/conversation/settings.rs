//! The attributes of `<ConversationRelay>`.

use std::collections::BTreeMap;
use std::time::Duration;

use strum::IntoStaticStr;
use tandem_model::SocketUrl;
use tandem_ssml::SpokenText;

use super::Token;

/// The code that leaves the language to the recogniser or the voice.
const ANY_LANGUAGE: &str = "multi";

/// The settings of `<ConversationRelay>`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Conversation {
    /// The application.
    pub url: SocketUrl,
    /// The `<Parameter>` elements.
    pub parameters: BTreeMap<Box<str>, Box<str>>,
    /// `welcomeGreeting`; empty for none.
    pub(crate) greeting: Token,
    /// `welcomeGreetingInterruptible`.
    pub(crate) greeting_interrupted_by: InputKinds,
    /// `interruptible`.
    pub(crate) interrupted_by: InputKinds,
    /// `reportInputDuringAgentSpeech`.
    pub(crate) reported_during_reply: InputKinds,
    /// `dtmfDetection`.
    pub(crate) reports_dtmf: bool,
    /// `speaker-events` in `events`.
    pub(crate) reports_speakers: bool,
    /// `tokens-played` in `events`.
    pub(crate) reports_tokens: bool,
    pub(crate) is_preemptible: bool,
    /// `speechTimeout`; `None` for `auto`.
    pub(crate) pause: Option<Duration>,
    /// `interruptSensitivity`, as one of the lengths in [`Self::SENSITIVITIES`].
    pub(crate) min_voice: Option<Duration>,
    pub(crate) hints: Box<str>,
    pub(crate) transcription_language: Box<str>,
    /// `None` leaves the choice to the node's default voice.
    pub(crate) tts_language: Option<Box<str>>,
    /// The names of voices, by their language in lower case.
    pub(crate) voices: BTreeMap<String, Box<str>>,
}

/// The kinds of a caller's input that a setting applies to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub(crate) enum InputKinds {
    /// `none` or `false`.
    None,
    /// `dtmf`.
    Dtmf,
    /// `speech`.
    Speech,
    /// `any` or `true`.
    Any,
}

impl Conversation {
    pub(crate) const DEFAULT_LANGUAGE: &str = "en-US";
    /// The values of `interruptSensitivity`, with the length of speech that interrupts a reply.
    pub(crate) const SENSITIVITIES: [(&str, Duration); 3] = [
        ("high", Duration::from_millis(200)),
        ("medium", Duration::from_millis(500)),
        ("low", Duration::from_millis(800)),
    ];

    /// A clause in the voice of its language.
    pub(crate) fn spoken(&self, clause: &str, language: Option<&str>) -> SpokenText {
        let code = language
            .unwrap_or(Self::DEFAULT_LANGUAGE)
            .to_ascii_lowercase();
        let voice = self
            .voices
            .get(&code)
            .or_else(|| self.voices.get(ANY_LANGUAGE));
        let language = language.filter(|_| code != ANY_LANGUAGE);
        SpokenText::from_markup(clause.trim(), language, voice.map(|voice| &**voice))
    }
}

impl InputKinds {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match text.to_ascii_lowercase().as_str() {
            "none" | "false" => Some(Self::None),
            "dtmf" => Some(Self::Dtmf),
            "speech" => Some(Self::Speech),
            "any" | "true" => Some(Self::Any),
            _ => None,
        }
    }

    pub(crate) fn as_str(self) -> &'static str {
        self.into()
    }

    pub(crate) fn has_dtmf(self) -> bool {
        matches!(self, Self::Dtmf | Self::Any)
    }

    pub(crate) fn has_speech(self) -> bool {
        matches!(self, Self::Speech | Self::Any)
    }
}
