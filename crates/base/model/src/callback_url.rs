//! The URL of an application that is written for Twilio.

use std::fmt::{self, Write as _};

use crate::{InvalidUrl, WebhookUrl};

/// An `http` or `https` URL that may have `user:password@` and a fragment, as Twilio allows. Neither is part of the request's
/// URL: the first is for Basic authentication, and the second sets retries and timeouts.
///
/// `Display` writes the whole URL. `Debug` shows only the server.
#[derive(Clone, PartialEq, Eq)]
pub struct CallbackUrl {
    endpoint: WebhookUrl,
    user_info: Box<str>,
    fragment: Box<str>,
}

impl CallbackUrl {
    /// Parses a URL, and escapes the characters that URLs must not have, such as blanks in a query.
    ///
    /// # Errors
    /// [`InvalidUrl`].
    pub fn try_new(text: &str) -> Result<Self, InvalidUrl> {
        if text.len() > WebhookUrl::MAX_BYTES {
            return Err(InvalidUrl::TooLong);
        }
        let (text, fragment) = text.split_once('#').unwrap_or((text, ""));
        let (scheme, rest) = text.split_once("://").ok_or(InvalidUrl::Scheme)?;
        let (authority, target) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
        let (user_info, server) = authority.rsplit_once('@').unwrap_or(("", authority));
        Ok(Self {
            endpoint: WebhookUrl::try_new(&format!("{scheme}://{server}{}", escaped(target)))?,
            user_info: user_info.into(),
            fragment: fragment.into(),
        })
    }

    /// The URL that is requested and signed.
    #[must_use]
    pub fn endpoint(&self) -> &WebhookUrl {
        &self.endpoint
    }

    /// `user:password` with its percent-escapes; empty if the URL has none.
    #[must_use]
    pub fn user_info(&self) -> &str {
        &self.user_info
    }

    /// The text after `#`; empty if the URL has none.
    #[must_use]
    pub fn fragment(&self) -> &str {
        &self.fragment
    }

    /// Replaces the user, the password and other tokens by [`WebhookUrl::HIDDEN`].
    #[must_use]
    pub fn without_tokens(&self) -> Self {
        let user_info = Some(WebhookUrl::HIDDEN).filter(|_| !self.user_info.is_empty());
        Self {
            endpoint: self.endpoint.without_tokens(),
            user_info: user_info.unwrap_or_default().into(),
            fragment: self.fragment.clone(),
        }
    }
}

fn escaped(target: &str) -> String {
    let mut text = String::with_capacity(target.len());
    for byte in target.bytes() {
        if WebhookUrl::allows(byte) {
            text.push(byte.into());
        } else {
            // Writing to a string cannot fail.
            let _ = write!(text, "%{byte:02X}");
        }
    }
    text
}

impl From<WebhookUrl> for CallbackUrl {
    fn from(endpoint: WebhookUrl) -> Self {
        Self {
            endpoint,
            user_info: Box::default(),
            fragment: Box::default(),
        }
    }
}

impl fmt::Display for CallbackUrl {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (scheme, rest) = self.endpoint.as_str().split_once("://").unwrap_or_default();
        write!(formatter, "{scheme}://")?;
        if !self.user_info.is_empty() {
            write!(formatter, "{}@", self.user_info)?;
        }
        formatter.write_str(rest)?;
        if !self.fragment.is_empty() {
            write!(formatter, "#{}", self.fragment)?;
        }
        Ok(())
    }
}

impl fmt::Debug for CallbackUrl {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.endpoint.fmt(formatter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn password_and_fragment_are_not_requested() {
        let text = "https://ann:p%40ss@bot.test/voice?to=a@b#rc=2";
        let url = CallbackUrl::try_new(text).unwrap();

        assert_eq!(url.endpoint().as_str(), "https://bot.test/voice?to=a@b");
        assert_eq!((url.user_info(), url.fragment()), ("ann:p%40ss", "rc=2"));
        assert_eq!(url.to_string(), text);
        assert_eq!(
            url.without_tokens().to_string(),
            "https://***@bot.test/voice?to=***#rc=2"
        );
    }

    #[test]
    fn prompt_in_a_query_is_escaped() {
        let url = CallbackUrl::try_new("http://bot.test/?say=Grüß {name}").unwrap();
        assert_eq!(
            url.to_string(),
            "http://bot.test/?say=Gr%C3%BC%C3%9F%20%7Bname%7D"
        );
    }
}
