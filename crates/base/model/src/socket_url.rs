use std::fmt;

use crate::{InvalidUrl, WebhookUrl};

/// An absolute `ws` or `wss` URL (RFC 6455 §3). `Debug` omits path and query, as they may contain tokens.
#[derive(Clone, PartialEq, Eq)]
pub struct SocketUrl {
    text: Box<str>,
    handshake: WebhookUrl,
}

/// Why a text is not the URL of a WebSocket.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidSocketUrl {
    /// The URL begins with neither `ws://` nor `wss://`.
    #[error("must begin with ws:// or wss://")]
    Scheme,
    /// The part after the scheme is invalid.
    #[error(transparent)]
    Rest(#[from] InvalidUrl),
}

impl SocketUrl {
    /// Parses a URL.
    ///
    /// # Errors
    /// [`InvalidSocketUrl`].
    pub fn try_new(text: &str) -> Result<Self, InvalidSocketUrl> {
        let (scheme, rest) = text.split_once("://").ok_or(InvalidSocketUrl::Scheme)?;
        let http = match scheme.to_ascii_lowercase().as_str() {
            "ws" => "http",
            "wss" => "https",
            _ => return Err(InvalidSocketUrl::Scheme),
        };
        Ok(Self {
            text: text.into(),
            handshake: WebhookUrl::try_new(&format!("{http}://{rest}"))?,
        })
    }

    /// The URL as it was given. Signatures cover this text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// The `http` or `https` URL of the opening handshake.
    #[must_use]
    pub fn handshake(&self) -> &WebhookUrl {
        &self.handshake
    }

    /// The text for records and explanations: see [`WebhookUrl::without_tokens`].
    #[must_use]
    pub fn without_tokens(&self) -> String {
        let handshake = self.handshake.without_tokens();
        handshake.as_str().replacen("http", "ws", 1)
    }
}

impl fmt::Debug for SocketUrl {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let secure = if self.handshake.is_secure() { "s" } else { "" };
        write!(formatter, "ws{secure}://{}/…", self.handshake.authority())
    }
}
