//! The names of Twilio's voices, and the languages that they imply.

use std::fmt;

use crate::Language;

/// The characters of a name that count.
const MAX_NAME_LEN: usize = 80;
/// Amazon's voices. Their names do not show their language, and applications often write no other.
const POLLY_VOICES: &[(&str, &str)] = &[
    ("ar", "zeina hala zayd"),
    ("ca-ES", "arlet"),
    ("cs-CZ", "jitka"),
    ("cy-GB", "gwyneth"),
    ("da-DK", "naja mads sofie"),
    ("de-AT", "hannah"),
    ("de-CH", "sabrina"),
    ("de-DE", "marlene vicki hans daniel"),
    ("en-AU", "nicole olivia russell"),
    ("en-GB", "amy emma brian arthur geraint"),
    ("en-IE", "niamh"),
    ("en-IN", "aditi raveena kajal"),
    ("en-NZ", "aria"),
    ("en-US", "danielle gregory ivy joanna joey justin kendra"),
    ("en-US", "kevin kimberly matthew ruth salli stephen"),
    ("en-ZA", "ayanda"),
    ("es-ES", "conchita lucia enrique sergio"),
    ("es-MX", "mia andres"),
    ("es-US", "lupe penelope miguel pedro"),
    ("fi-FI", "suvi"),
    ("fr-BE", "isabelle"),
    ("fr-CA", "chantal gabrielle liam"),
    ("fr-FR", "celine lea mathieu remi"),
    ("is-IS", "dora karl"),
    ("it-IT", "carla bianca giorgio adriano"),
    ("ja-JP", "mizuki takumi kazuha tomoko"),
    ("ko-KR", "seoyeon jihye"),
    ("nb-NO", "liv ida"),
    ("nl-BE", "lisa"),
    ("nl-NL", "laura lotte ruben"),
    ("pl-PL", "ewa maja jacek jan ola"),
    ("pt-BR", "camila vitoria ricardo thiago"),
    ("pt-PT", "ines cristiano"),
    ("ro-RO", "carmen"),
    ("ru-RU", "tatyana maxim"),
    ("sv-SE", "astrid elin"),
    ("tr-TR", "filiz burcu"),
    ("yue-CN", "hiujin"),
    ("zh-CN", "zhiyu"),
];

/// A voice that an application asks for, such as `alice`, `Polly.Vicki` or `Google.de-DE-Wavenet-B`.
///
/// `<Say>` and `<ConversationRelay>` spell one voice differently, so the provider, Amazon's engine, case and accents do not count.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VoiceName(Box<str>);

impl VoiceName {
    /// Accepts every name, because providers keep adding voices.
    #[must_use]
    pub fn new(name: &str) -> Self {
        let name = String::from_iter(name.chars().take(MAX_NAME_LEN));
        let name = deunicode::deunicode(&name)
            .to_ascii_lowercase()
            .replace(' ', ".");
        let name = name
            .trim_start_matches("polly.")
            .trim_start_matches("google.")
            .trim_end_matches("-neural")
            .trim_end_matches("-generative");
        Self(name.into())
    }

    pub(crate) fn is_generic(&self) -> bool {
        matches!(&*self.0, "man" | "woman" | "alice")
    }

    pub(crate) fn language(&self) -> Option<Language> {
        if let [language, region, _, ..] = Vec::from_iter(self.0.split('-'))[..]
            && region.len() == 2
        {
            return format!("{language}-{region}").parse().ok();
        }
        POLLY_VOICES
            .iter()
            .find(|(_, names)| names.split(' ').any(|name| name == &*self.0))
            .and_then(|(language, _)| language.parse().ok())
    }
}

impl fmt::Display for VoiceName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}
