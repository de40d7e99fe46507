//! The cookies that an application has set during one call (RFC 6265).

use tandem_model::WebhookUrl;

/// The most cookies of a call. The oldest gives way.
const MAX_COOKIES: usize = 16;
/// The longest name and value, in bytes (RFC 6265 §6.1).
const MAX_COOKIE_LEN: usize = 4_096;

/// Keeps the sessions of web frameworks from one request of a call to the next.
///
/// A cookie goes back to the host that has set it, whatever its path and domain say, and ends with the call.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Cookies(Vec<Cookie>);

#[derive(Clone, PartialEq, Eq)]
struct Cookie {
    /// The scheme and the host, so that a cookie from TLS is never sent in the clear.
    origin: Box<str>,
    /// `name=value`.
    pair: Box<str>,
}

impl Cookies {
    /// Takes the value of a `Set-Cookie` in the response from `url`. An empty value or a `Max-Age` of 0 deletes the cookie.
    pub fn set(&mut self, url: &WebhookUrl, set_cookie: &str) {
        let mut parts = set_cookie.split(';').map(str::trim);
        let pair = parts.next().filter(|pair| pair.len() <= MAX_COOKIE_LEN);
        let Some((name, value)) = pair.and_then(|pair| pair.split_once('=')) else {
            return;
        };
        let origin = origin(url);
        let prefix = format!("{name}=");
        self.0
            .retain(|cookie| cookie.origin != origin || !cookie.pair.starts_with(&prefix));
        if value.is_empty() || parts.any(|part| part.eq_ignore_ascii_case("max-age=0")) {
            return;
        }
        if self.0.len() == MAX_COOKIES {
            self.0.remove(0);
        }
        let pair = (prefix + value).into();
        self.0.push(Cookie { origin, pair });
    }

    /// The value of `Cookie` for a request to `url`.
    #[must_use]
    pub fn header(&self, url: &WebhookUrl) -> Option<String> {
        let origin = origin(url);
        let own = self.0.iter().filter(|cookie| cookie.origin == origin);
        let pairs = Vec::from_iter(own.map(|cookie| &*cookie.pair));
        (!pairs.is_empty()).then(|| pairs.join("; "))
    }

    /// One text for each cookie, for the copy of a call.
    #[must_use]
    pub fn save(&self) -> Vec<String> {
        let line = |cookie: &Cookie| format!("{} {}", cookie.origin, cookie.pair);
        self.0.iter().map(line).collect()
    }

    /// Reads [`Self::save`].
    #[must_use]
    pub fn resumed(lines: &[String]) -> Self {
        let cookies = lines.iter().filter_map(|line| line.split_once(' '));
        let cookies = cookies.map(|(origin, pair)| Cookie {
            origin: origin.into(),
            pair: pair.into(),
        });
        Self(cookies.take(MAX_COOKIES).collect())
    }
}

fn origin(url: &WebhookUrl) -> Box<str> {
    let scheme = if url.is_secure() { "https" } else { "http" };
    format!("{scheme}://{}", url.host().to_ascii_lowercase()).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cookies_return_to_their_host_until_they_are_deleted() {
        let url = |text| WebhookUrl::try_new(text).expect("a URL");
        let own = url("https://bot.test/voice");
        let mut cookies = Cookies::default();
        for field in [
            "a=1; Path=/",
            "b=2",
            "c=3",
            "a=4; HttpOnly",
            "c=x; Max-Age=0",
        ] {
            cookies.set(&own, field);
        }
        let cookies = Cookies::resumed(&cookies.save());

        assert_eq!(
            cookies.header(&url("https://bot.test/next")).as_deref(),
            Some("b=2; a=4")
        );
        assert_eq!(cookies.header(&url("http://bot.test/next")), None);
        assert_eq!(cookies.header(&url("https://other.test/")), None);
    }
}
