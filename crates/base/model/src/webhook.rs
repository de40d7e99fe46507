//! Webhooks, their events and their URLs. A *token* is a part of a URL that may be secret: a value in the query, or a
//! path segment that looks random. Clients see `***` in its place, and the complete URL is stored *sealed* (encrypted).

use std::fmt;

use crate::{Sealed, Stamps, Timestamp, WebhookId};

/// An HTTP endpoint that receives call events.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Webhook {
    /// The id in the API.
    pub id: WebhookId,
    /// When the webhook was created and last changed.
    pub stamps: Stamps,
    /// The settings that clients write.
    pub spec: WebhookSpec,
}

/// The settings of a webhook that clients write.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WebhookSpec {
    /// The endpoint, with `***` in place of tokens.
    pub url: WebhookUrl,
    /// The complete URL, sealed; `None` when `url` contains no hidden token.
    pub sealed_url: Option<Sealed>,
    /// Events to send; at least one, without duplicates.
    pub events: Vec<WebhookEvent>,
}

impl WebhookSpec {
    /// Whether a client sent back the stored URL with its tokens hidden. The stored tokens are then kept.
    #[must_use]
    pub fn repeats(&self, stored: &WebhookUrl) -> bool {
        self.sealed_url.is_none() && self.url.lacks_token() && self.url == stored.without_tokens()
    }
}

/// The key pair that signs webhook requests; created once.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WebhookKey {
    /// The RSA public key, as SubjectPublicKeyInfo in PEM (RFC 7468 §13).
    pub public: Box<str>,
    /// The private key, as PKCS #8 in PEM, sealed.
    pub private: Sealed,
    /// When the key pair was created.
    pub created_at: Timestamp,
}

macro_rules! events {
    ($($(#[$doc:meta])* $name:ident = $word:literal;)+) => {
        /// A call event that webhooks receive, by VideoSDK's names.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum WebhookEvent { $($(#[$doc])* $name,)+ }

        impl WebhookEvent {
            /// All events.
            pub const ALL: &[Self] = &[$(Self::$name,)+];

            /// The name in the API.
            #[must_use]
            pub fn as_str(self) -> &'static str {
                match self { $(Self::$name => $word,)+ }
            }
        }
    };
}

events! {
    /// An INVITE was accepted, or sent.
    CallStarted = "call-started";
    /// The call was answered.
    CallAnswered = "call-answered";
    /// The call ended, and was not missed.
    CallHangup = "call-hangup";
    /// The transfer succeeded: the peer is connected to the new party.
    CallTransferred = "call-transferred";
    /// The call ended because it was not answered.
    CallMissed = "call-missed";
    /// The call's room or participant changed.
    CallUpdate = "call-update";
    /// The call rings.
    CallRinging = "call-ringing";
    /// A REFER was sent to the peer.
    CallTransferInitiated = "call-transfer-initiated";
    /// The peer accepted the REFER.
    CallTransferAccepted = "call-transfer-accepted";
    /// The peer is calling the new party.
    CallTransferring = "call-transferring";
    /// The new party's phone rings.
    CallTransferRinging = "call-transfer-ringing";
    /// The transfer failed.
    CallTransferFailed = "call-transfer-failed";
    /// The caller's move to another room began.
    SwitchRoomInitiated = "switch-room-initiated";
    /// The caller is in the new room.
    SwitchRoomCompleted = "switch-room-completed";
    /// The caller remains in the old room.
    SwitchRoomFailed = "switch-room-failed";
    /// All events in LiveKit's form, such as `room_started`, signed with an API key.
    LiveKit = "livekit";
}

impl WebhookEvent {
    /// Finds an event by its name.
    ///
    /// # Errors
    /// [`UnknownEvent`] for any other text.
    pub fn try_new(text: &str) -> Result<Self, UnknownEvent> {
        let found = Self::ALL.iter().find(|event| event.as_str() == text);
        found.copied().ok_or(UnknownEvent)
    }
}

/// The text is not the name of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("unknown event: /v2/openapi.json lists the names")]
pub struct UnknownEvent;

/// An absolute `http` or `https` URL without user information and fragment (RFC 3986), at most
/// [`WebhookUrl::MAX_BYTES`] long. `Debug` omits path and query, as they may contain tokens.
#[derive(Clone, PartialEq, Eq)]
pub struct WebhookUrl(Box<str>);

/// Why a text is not a valid webhook URL.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidUrl {
    /// The URL is longer than [`WebhookUrl::MAX_BYTES`].
    #[error("has more than {} bytes", WebhookUrl::MAX_BYTES)]
    TooLong,
    /// The URL begins with neither `http://` nor `https://`.
    #[error("must begin with http:// or https://")]
    Scheme,
    /// The host is missing or invalid, or follows user information.
    #[error("must have a host, without a user and password before it")]
    Host,
    /// The port is not a number from 1 to 65535.
    #[error("must have a port from 1 to 65535, or leave it out")]
    Port,
    /// The URL contains a character that is not allowed in URLs, or a fragment.
    #[error("must be ASCII without spaces, quotes, control characters and #")]
    Character,
}

impl WebhookUrl {
    /// The longest URL, in bytes. Twilio allows 4,000, and applications put whole prompts into a query.
    pub const MAX_BYTES: usize = 4_096;
    /// Replaces each token in API answers.
    pub const HIDDEN: &str = "***";

    /// Parses a URL.
    ///
    /// # Errors
    /// [`InvalidUrl`] when the text is not a valid webhook URL.
    pub fn try_new(text: &str) -> Result<Self, InvalidUrl> {
        if text.len() > Self::MAX_BYTES {
            return Err(InvalidUrl::TooLong);
        }
        if !text.bytes().all(Self::allows) {
            return Err(InvalidUrl::Character);
        }
        let url = Self(text.into());
        let (_, rest) = url.split().ok_or(InvalidUrl::Scheme)?;
        let authority = authority(rest);
        if authority.contains('@') {
            return Err(InvalidUrl::Host);
        }
        let (host, port) = host_and_port(authority).ok_or(InvalidUrl::Host)?;
        let is_name = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
        let is_address = |text: &str| text.parse::<std::net::Ipv6Addr>().is_ok();
        let inner = host
            .strip_prefix('[')
            .and_then(|host| host.strip_suffix(']'));
        let is_host =
            inner.map_or_else(|| !host.is_empty() && host.bytes().all(is_name), is_address);
        if !is_host {
            return Err(InvalidUrl::Host);
        }
        if port.is_some_and(|port| !port.parse::<u16>().is_ok_and(|port| port > 0)) {
            return Err(InvalidUrl::Port);
        }
        Ok(url)
    }

    pub(crate) fn allows(byte: u8) -> bool {
        byte.is_ascii_graphic() && !b"\"<>\\^`{|}#".contains(&byte)
    }

    /// The URL as it was given.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Replaces the tokens by [`Self::HIDDEN`]: the values of the query, and path segments that look random, as in the
    /// URLs of chat services.
    #[must_use]
    pub fn without_tokens(&self) -> Self {
        let target = self
            .split()
            .map_or("", |(_, rest)| &rest[authority(rest).len()..]);
        let server = &self.0[..self.0.len() - target.len()];
        let shown = server.to_owned() + &hide_tokens(target);
        match shown.split_once('?') {
            // Hiding many short values can make the URL too long.
            Some((start, _)) if shown.len() > Self::MAX_BYTES => {
                Self(format!("{start}?{}", Self::HIDDEN).into())
            }
            Some(_) | None => Self(shown.into()),
        }
    }

    /// Whether a token is hidden, as in a URL that was copied from an API answer.
    #[must_use]
    pub fn lacks_token(&self) -> bool {
        self.0.contains(Self::HIDDEN)
    }

    /// Whether the URL uses TLS.
    #[must_use]
    pub fn is_secure(&self) -> bool {
        self.split().is_some_and(|(is_secure, _)| is_secure)
    }

    /// The host with its port, as in a `Host` header.
    #[must_use]
    pub fn authority(&self) -> &str {
        self.split().map_or("", |(_, rest)| authority(rest))
    }

    /// The host, without the brackets of an IPv6 address.
    #[must_use]
    pub fn host(&self) -> &str {
        let host = host_and_port(self.authority()).map_or("", |(host, _)| host);
        host.trim_start_matches('[').trim_end_matches(']')
    }

    /// The port; by default 443 with TLS, else 80.
    #[must_use]
    pub fn port(&self) -> u16 {
        let named = host_and_port(self.authority()).and_then(|(_, port)| port?.parse().ok());
        named.unwrap_or(if self.is_secure() { 443 } else { 80 })
    }

    /// Path and query, from the first `/` on.
    #[must_use]
    pub fn target(&self) -> String {
        let rest = self.split().map_or("", |(_, rest)| rest);
        match &rest[authority(rest).len()..] {
            path if path.starts_with('/') => path.to_owned(),
            query => format!("/{query}"),
        }
    }

    /// Whether the scheme is `https`, and the text after `://`.
    fn split(&self) -> Option<(bool, &str)> {
        let (scheme, rest) = self.0.split_once("://")?;
        match scheme.to_ascii_lowercase().as_str() {
            "http" => Some((false, rest)),
            "https" => Some((true, rest)),
            _ => None,
        }
    }
}

impl fmt::Debug for WebhookUrl {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let secure = if self.is_secure() { "s" } else { "" };
        write!(formatter, "http{secure}://{}/…", self.authority())
    }
}

/// A path and its query, with [`WebhookUrl::HIDDEN`] in place of tokens.
pub(crate) fn hide_tokens(target: &str) -> String {
    let (path, query) = target.split_once('?').unzip();
    let path = path
        .unwrap_or(target)
        .split('/')
        .map(|segment| {
            if is_token(segment) {
                WebhookUrl::HIDDEN
            } else {
                segment
            }
        })
        .collect::<Vec<_>>()
        .join("/");
    let Some(query) = query else { return path };
    let fields = query.split('&').map(|field| match field.split_once('=') {
        Some((name, _)) => format!("{name}={}", WebhookUrl::HIDDEN),
        None => WebhookUrl::HIDDEN.to_owned(),
    });
    format!("{path}?{}", fields.collect::<Vec<_>>().join("&"))
}

/// Whether a path segment looks like a random token: at least 16 bytes, with a digit.
fn is_token(segment: &str) -> bool {
    const SHORTEST: usize = 16;
    segment.len() >= SHORTEST && segment.bytes().any(|byte| byte.is_ascii_digit())
}

fn authority(rest: &str) -> &str {
    rest.split(['/', '?']).next().unwrap_or_default()
}

/// The host, with the brackets of an IPv6 address, and the port if there is one.
fn host_and_port(authority: &str) -> Option<(&str, Option<&str>)> {
    // An IPv6 address contains colons, so only its bracket ends it.
    let host_end = if authority.starts_with('[') {
        authority.find(']')? + 1
    } else {
        authority.find(':').unwrap_or(authority.len())
    };
    let (host, rest) = authority.split_at(host_end);
    match rest {
        "" => Some((host, None)),
        _ => Some((host, Some(rest.strip_prefix(':')?))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_parts() {
        for (text, is_secure, host, port, target) in [
            ("http://a", false, "a", 80, "/"),
            (
                "HTTPS://a.example:8443/x?y=z",
                true,
                "a.example",
                8443,
                "/x?y=z",
            ),
            ("https://[::1]:1/", true, "::1", 1, "/"),
            ("https://[2001:db8::1]", true, "2001:db8::1", 443, "/"),
            ("http://127.0.0.1?q", false, "127.0.0.1", 80, "/?q"),
        ] {
            let url = WebhookUrl::try_new(text).expect(text);
            let read = (url.is_secure(), url.host(), url.port(), url.target());
            assert_eq!(read, (is_secure, host, port, target.to_owned()), "{text}");
            assert_eq!(url.as_str(), text);
        }
    }

    #[test]
    fn invalid_urls_are_refused() {
        let long = format!("http://a/{}", "x".repeat(WebhookUrl::MAX_BYTES));
        for (text, fault) in [
            ("", InvalidUrl::Scheme),
            ("ftp://a", InvalidUrl::Scheme),
            ("a.example/hook", InvalidUrl::Scheme),
            ("http://", InvalidUrl::Host),
            ("http:///x", InvalidUrl::Host),
            ("http://:80/", InvalidUrl::Host),
            ("http://u:p@a/", InvalidUrl::Host),
            ("http://[::1", InvalidUrl::Host),
            ("http://[a]/", InvalidUrl::Host),
            ("http://[::1]x/", InvalidUrl::Host),
            ("http://a:0/", InvalidUrl::Port),
            ("http://a:/", InvalidUrl::Port),
            ("http://a:65536/", InvalidUrl::Port),
            ("http://a/#x", InvalidUrl::Character),
            ("http://a/ b", InvalidUrl::Character),
            ("http://a/\r\nX: y", InvalidUrl::Character),
            ("http://ä/", InvalidUrl::Character),
            (&long, InvalidUrl::TooLong),
        ] {
            assert_eq!(WebhookUrl::try_new(text), Err(fault), "{text}");
        }
    }

    #[test]
    fn debug_hides_query() {
        let url = WebhookUrl::try_new("https://a.example:1/x?token=secret").expect("a URL");
        assert_eq!(format!("{url:?}"), "https://a.example:1/…");
    }

    #[test]
    fn tokens_are_hidden_in_query_and_path() {
        for (text, shown) in [
            ("https://a.example:1/x", "https://a.example:1/x"),
            (
                "https://a.example/x?token=secret&b=&c",
                "https://a.example/x?token=***&b=***&***",
            ),
            (
                "https://chat.example/services/T0/s3cretS3cretS3cret",
                "https://chat.example/services/T0/***",
            ),
            (
                "http://a0123456789012345.example",
                "http://a0123456789012345.example",
            ),
        ] {
            let url = WebhookUrl::try_new(text).expect("a URL").without_tokens();
            assert_eq!(url.as_str(), shown);
            assert_eq!(url.lacks_token(), text != shown);
            assert_eq!(url.without_tokens(), url);
        }
        let long = format!("http://a/?{}", "a=&".repeat(1_200));
        let shown = WebhookUrl::try_new(&long).expect("a URL").without_tokens();
        assert_eq!(shown.as_str(), "http://a/?***");
    }

    #[test]
    fn event_names() {
        for event in WebhookEvent::ALL {
            assert_eq!(WebhookEvent::try_new(event.as_str()), Ok(*event));
        }
        assert_eq!(WebhookEvent::ALL.len(), 16);
        assert_eq!(WebhookEvent::try_new("call-began"), Err(UnknownEvent));
    }
}
