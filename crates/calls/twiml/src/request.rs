//! Requests in Twilio's form, with their signature.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use hmac::{Hmac, Mac as _};
use http::Request;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use percent_encoding::percent_decode_str;
use sha1::Sha1;
use tandem_model::{CallbackUrl, HttpMethod};

use crate::Target;

/// The header field with the value of [`signature`].
pub const SIGNATURE_HEADER: &str = "x-twilio-signature";

/// Base64 of the HMAC-SHA1 of the URL and the sorted fields of a form. The upgrade of a WebSocket has no fields.
///
/// `url` must be the text that the application has configured: its validator refuses an added port or slash.
#[must_use]
pub fn signature(secret: &str, url: &str, fields: &[(String, String)]) -> String {
    let mut mac =
        Hmac::<Sha1>::new_from_slice(secret.as_bytes()).expect("HMAC takes keys of any length");
    mac.update(signed_text(url, fields).as_bytes());
    STANDARD.encode(mac.finalize().into_bytes())
}

fn signed_text(url: &str, fields: &[(String, String)]) -> String {
    let mut sorted = Vec::from_iter(fields);
    sorted.sort();
    // Twilio's validators count a repeated pair once.
    sorted.dedup();
    sorted
        .into_iter()
        .fold(url.to_owned(), |text, (name, value)| text + name + value)
}

/// The value of `Authorization` for a URL with a user and a password (RFC 7617 §2).
#[must_use]
pub fn basic_authorization(url: &CallbackUrl) -> Option<String> {
    let credentials = Vec::from_iter(percent_decode_str(url.user_info()));
    (!credentials.is_empty()).then(|| format!("Basic {}", STANDARD.encode(credentials)))
}

/// A request with these fields, and the text that its [`signature`] covers.
///
/// # Errors
/// The URL is not valid for HTTP.
pub fn form(
    target: &Target,
    fields: &[(String, String)],
) -> Result<(Request<Bytes>, String), http::Error> {
    let url = target.url.endpoint().as_str();
    let mut request = Request::builder().method(target.method.as_str());
    if let Some(credentials) = basic_authorization(&target.url) {
        request = request.header(AUTHORIZATION, credentials);
    }
    let encoded = form_urlencoded::Serializer::new(String::new())
        .extend_pairs(fields)
        .finish();
    match target.method {
        HttpMethod::Post => {
            let request = request
                .uri(url)
                .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
                .body(encoded.into())?;
            Ok((request, signed_text(url, fields)))
        }
        HttpMethod::Get => {
            let separator = if url.contains('?') { '&' } else { '?' };
            let url = format!("{url}{separator}{encoded}");
            Ok((request.uri(&url).body(Bytes::new())?, url))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(url: &str, method: HttpMethod) -> Request<Bytes> {
        let fields = [
            ("To", "+15550100"),
            ("CallSid", "CA1"),
            ("From", "+15550111"),
        ];
        let fields = fields.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let url = CallbackUrl::try_new(url).expect("a URL");
        let (mut request, text) = form(&Target { url, method }, &fields).expect("a request");
        request.headers_mut().insert(
            SIGNATURE_HEADER,
            signature("12345", &text, &[]).parse().expect("Base64"),
        );
        request
    }

    /// The expected values are from Twilio's library for Python.
    #[test]
    fn signatures_of_twilio() {
        let post = request("https://bot.example/voice", HttpMethod::Post);
        let upgrade = signature("12345", "wss://bot.example/ws", &[]);

        assert_eq!(
            post.headers()[SIGNATURE_HEADER],
            "V0x7Ppu+hiqB3/SfeXW6qV8tQm0="
        );
        assert_eq!(post.body(), "To=%2B15550100&CallSid=CA1&From=%2B15550111");
        assert_eq!(upgrade, "ZP1CdL+sV2pQZPttopnfF5CMYMM=");
    }

    #[test]
    fn password_is_sent_and_not_signed() {
        let post = request(
            "https://ann:p%40ss@bot.example/voice#rc=1",
            HttpMethod::Post,
        );

        assert_eq!(post.uri(), "https://bot.example/voice");
        assert_eq!(post.headers()[AUTHORIZATION], "Basic YW5uOnBAc3M=");
        assert_eq!(
            post.headers()[SIGNATURE_HEADER],
            "V0x7Ppu+hiqB3/SfeXW6qV8tQm0="
        );
    }

    #[test]
    fn get_signs_its_whole_url() {
        let get = request("https://bot.example/voice?a=1", HttpMethod::Get);
        let url = "https://bot.example/voice?a=1&To=%2B15550100&CallSid=CA1&From=%2B15550111";

        assert_eq!(get.uri(), url);
        assert_eq!(
            get.headers()[SIGNATURE_HEADER],
            signature("12345", url, &[])
        );
    }
}
