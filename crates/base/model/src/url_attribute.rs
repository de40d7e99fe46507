//! The attributes of a rule that have URLs. A *token* is a part of a URL that may be a credential: a value in the query, or a
//! path segment that looks random. A stored rule has `***` in its place, and the whole value sealed beside it.

use crate::{CallbackUrl, SocketUrl, attribute};

/// An attribute whose value is a URL, or contains some.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum UrlAttribute {
    /// The routing callback.
    Route,
    /// The bot.
    Stream,
    /// The status callback of its stream.
    StreamStatus,
    /// The application that responds with TwiML.
    Voice,
    /// The application that is asked if that one fails.
    VoiceFallback,
    /// The status callback of the call.
    VoiceStatus,
    /// TwiML in the rule itself.
    Twiml,
    /// The file that a menu plays. A prompt that is a text stays as it is.
    MenuPrompt,
}

impl UrlAttribute {
    /// All of them.
    pub const ALL: [Self; 8] = [
        Self::Route,
        Self::Stream,
        Self::StreamStatus,
        Self::Voice,
        Self::VoiceFallback,
        Self::VoiceStatus,
        Self::Twiml,
        Self::MenuPrompt,
    ];

    /// The name among a rule's attributes.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Route => attribute::ROUTE_URL,
            Self::Stream => attribute::STREAM_URL,
            Self::StreamStatus => attribute::STREAM_STATUS_URL,
            Self::Voice => attribute::VOICE_URL,
            Self::VoiceFallback => attribute::VOICE_FALLBACK_URL,
            Self::VoiceStatus => attribute::VOICE_STATUS_URL,
            Self::Twiml => attribute::VOICE_TWIML,
            Self::MenuPrompt => attribute::MENU_PROMPT,
        }
    }

    /// `None` for an attribute without URLs.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|attribute| attribute.name() == name)
    }

    /// The value with `***` in place of each token.
    #[must_use]
    pub fn without_tokens(self, value: &str) -> String {
        if self != Self::Twiml {
            return url_without_tokens(value);
        }
        let ends_url = |letter: char| letter.is_whitespace() || "\"'<>".contains(letter);
        value
            .split_inclusive(ends_url)
            .map(|piece| {
                let word = piece.trim_end_matches(ends_url);
                if !word.contains("://") {
                    return piece.to_owned();
                }
                if let Some(url) = word.strip_prefix("![CDATA[") {
                    let url = url.trim_end_matches("]]");
                    return piece.replace(url, &url_without_tokens(url));
                }
                url_without_tokens(&word.replace("&amp;", "&")).replace('&', "&amp;")
                    + &piece[word.len()..]
            })
            .collect()
    }

    /// Whether a value has `***` in place of a token.
    #[must_use]
    pub fn lacks_token(value: &str) -> bool {
        ["=***", "/***", "?***"]
            .iter()
            .any(|mask| value.contains(mask))
    }
}

/// Any other text stays, so that its error can quote it.
fn url_without_tokens(text: &str) -> String {
    match CallbackUrl::try_new(text) {
        Ok(url) => url.without_tokens().to_string(),
        Err(_) => {
            SocketUrl::try_new(text).map_or_else(|_| text.to_owned(), |url| url.without_tokens())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_in_twiml_are_hidden() {
        let twiml =
            "<Stream url='wss://a.example/?t=1&amp;u'/><Redirect>http://b.example/x?k=2</Redirect>";
        let hidden = "<Stream url='wss://a.example/?t=***&amp;***'/><Redirect>http://b.example/x?k=***</Redirect>";
        assert_eq!(UrlAttribute::Twiml.without_tokens(twiml), hidden);
    }
}
