//! Request-URI, To and From given in a CreateSIPParticipant request.

use tandem_api_base::ApiError;
use tandem_model::SipTransport;
use tandem_outbound::OwnAddresses;
use tandem_settings::read_transport;
use tandem_sip_proto::Uri;
use tandem_wire::livekit as wire;

use super::sip_failure::PREFIX;

/// The longest URI, in bytes.
const MAX_URI: usize = 1024;
/// The longest display name, in bytes.
const MAX_DISPLAY_NAME: usize = 128;

/// The request field that holds a URI, and its name in error messages.
#[derive(Clone, Copy)]
struct UriField {
    field: &'static str,
    error: &'static str,
}

/// A URI as given in a request.
enum Given<'a> {
    Raw(&'a str),
    Values(&'a wire::SipUri),
    Nothing,
}

impl UriField {
    fn refused(self, why: impl std::fmt::Display) -> ApiError {
        ApiError::invalid(format!("{PREFIX}{}: {why}", self.error)).with("field", self.field)
    }
}

/// Reads the addresses that a request sets itself. If the trunk names a transport, that replaces their `transport`
/// parameter.
///
/// # Errors
/// The first invalid address, in the order Request-URI, To, From.
pub(crate) fn own_addresses(
    request: &wire::CreateSipParticipantRequest,
    trunk: SipTransport,
) -> Result<OwnAddresses, ApiError> {
    use wire::sip_request_dest::Uri as Dest;
    let to_user = Some(request.to_user_override.as_str()).filter(|user| !user.is_empty());
    let uri_field = UriField {
        field: "sip_request_uri",
        error: "invalid request URI",
    };
    let request_uri = request.sip_request_uri.as_ref().map(|dest| {
        let given = match &dest.uri {
            Some(Dest::Raw(raw)) => Given::Raw(raw),
            Some(Dest::Values(values)) => Given::Values(values),
            None => Given::Nothing,
        };
        uri(uri_field, &given, trunk, None)
    });
    let request_uri = request_uri.transpose()?;
    let uri_field = UriField {
        field: "sip_to_header",
        error: "invalid To header",
    };
    let to = request
        .sip_to_header
        .as_ref()
        .map(|dest| name_addr(uri_field, dest, trunk, to_user))
        .transpose()?;
    let uri_field = UriField {
        field: "sip_from_header",
        error: "invalid From header",
    };
    let from = request
        .sip_from_header
        .as_ref()
        .map(|dest| name_addr(uri_field, dest, trunk, None));
    Ok(OwnAddresses {
        request_uri: request_uri.map(Into::into),
        // If the request has its own To, the user is already part of that.
        to_user: to_user.filter(|_| to.is_none()).map(Into::into),
        to: to.map(Into::into),
        from: from.transpose()?.map(Into::into),
    })
}

/// A URI in angle brackets after its display name.
fn name_addr(
    uri_field: UriField,
    dest: &wire::SipNamedDest,
    trunk: SipTransport,
    user: Option<&str>,
) -> Result<String, ApiError> {
    use wire::sip_named_dest::Uri as Dest;
    let given = match &dest.uri {
        Some(Dest::Raw(raw)) => Given::Raw(raw),
        Some(Dest::Values(values)) => Given::Values(values),
        None => Given::Nothing,
    };
    let uri = uri(uri_field, &given, trunk, user)?;
    check_display_name(&dest.display_name).map_err(|text| uri_field.refused(text))?;
    Ok(match dest.display_name.as_str() {
        "" => format!("<{uri}>"),
        // Backslashes are escaped in a quoted string (RFC 3261 §25.1). Quotes were refused above.
        name => format!("\"{}\" <{uri}>", name.replace('\\', "\\\\")),
    })
}

/// The checked text of a URI, with the trunk's transport. `user`, if given, replaces the URI's user.
fn uri(
    uri_field: UriField,
    given: &Given<'_>,
    trunk: SipTransport,
    user: Option<&str>,
) -> Result<String, ApiError> {
    let text = match given {
        Given::Raw(raw) => (*raw).to_owned(),
        Given::Values(values) => {
            of_values(values, trunk).map_err(|text| uri_field.refused(text))?
        }
        Given::Nothing => return Err(uri_field.refused("invalid URI type")),
    };
    check_uri(&text).map_err(|text| uri_field.refused(text))?;
    // The host follows the user, or the scheme if there is no user. Parameters are searched only after that, because a
    // user may contain `;` (RFC 3261 §25.1).
    let host_at = text.find('@').or_else(|| text.find(':'));
    let (head, tail) = text.split_at(host_at.map_or(0, |at| at + 1));
    let scheme = head.split(':').next().unwrap_or_default();
    let head = match user {
        Some(user) => format!("{scheme}:{user}@"),
        None => head.to_owned(),
    };
    let Some(name) = trunk.parameter() else {
        return Ok(format!("{head}{tail}"));
    };
    let kept = tail.split(';').filter(|part| {
        let name = part.split('=').next().unwrap_or_default();
        !name.eq_ignore_ascii_case("transport")
    });
    let kept: Vec<&str> = kept.collect();
    Ok(format!("{head}{};transport={name}", kept.join(";")))
}

/// Checks that the text is one SIP URI, so that it cannot inject headers.
fn check_uri(text: &str) -> Result<(), &'static str> {
    if text.len() > MAX_URI || text.contains(|letter: char| letter.is_control()) {
        return Err("it must not have line breaks, control characters or more than 1024 bytes");
    }
    let is_plain_sip = |uri: &Uri<'_>| uri.is_sip() && uri.headers().is_empty();
    match Uri::parse(text.as_bytes()) {
        Ok(uri) if is_plain_sip(&uri) && text.is_ascii() => Ok(()),
        Ok(_) | Err(_) => Err("invalid URI: give sip:user@host, without spaces and headers"),
    }
}

fn of_values(values: &wire::SipUri, trunk: SipTransport) -> Result<String, String> {
    let host = match (values.host.as_str(), values.ip.as_str()) {
        ("", ip) => ip,
        (host, _) => host,
    };
    if values.user.is_empty() {
        return Err("username or number must be set".to_owned());
    }
    if values.user.contains('@') {
        return Err("should be a phone number or SIP user, not a full SIP URI".to_owned());
    }
    if host.is_empty() {
        return Err("host or ip must be set".to_owned());
    }
    let is_ipv6 = host.parse::<std::net::Ipv6Addr>().is_ok();
    if !is_ipv6 && !host.starts_with('[') && host.contains([':', ';', '?']) {
        return Err("host or ip must not contain port".to_owned());
    }
    let own = read_transport(values.transport);
    if let (Some(one), Some(other)) = (own.parameter(), trunk.parameter())
        && one != other
    {
        return Err(format!("different transports specified: {one} vs {other}"));
    }
    let mut text = if is_ipv6 {
        format!("sip:{}@[{host}]", values.user)
    } else {
        format!("sip:{}@{host}", values.user)
    };
    match u16::try_from(values.port) {
        Ok(0) => {}
        Ok(port) => text += &format!(":{port}"),
        Err(_) => return Err(format!("port {} is above 65535", values.port)),
    }
    if let Some(name) = own.parameter() {
        text += &format!(";transport={name}");
    }
    Ok(text)
}

/// Checks the user that replaces the one in To: `token` characters only.
///
/// # Errors
/// `invalid_argument` with the field.
pub(crate) fn check_to_user(user: &str) -> Result<(), ApiError> {
    let refused = |text| Err(ApiError::invalid(text).with("field", "to_user_override"));
    if user.contains('@') {
        let text = "ToUserOverride should be a phone number or SIP user, not a full SIP URI";
        return refused(text.to_owned());
    }
    let is_token = |letter: &char| letter.is_ascii_alphanumeric() || "-.!%*_+`'~".contains(*letter);
    match user.chars().find(|letter| !is_token(letter)) {
        None => Ok(()),
        Some(letter) => refused(format!(
            "ToUserOverride contains invalid characters: char {} not allowed",
            u32::from(letter)
        )),
    }
}

/// Checks that a display name fits into a quoted string.
///
/// # Errors
/// The reason.
pub(crate) fn check_display_name(name: &str) -> Result<(), &'static str> {
    if name.len() > MAX_DISPLAY_NAME {
        return Err("DisplayName too long (max 128 characters)");
    }
    if name.contains(|letter: char| letter.is_control() || letter == '"') || name.ends_with('\\') {
        return Err("DisplayName must be a valid quoted string: invalid syntax");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use wire::sip_request_dest::Uri as Dest;

    use super::*;

    const PLACE: UriField = UriField {
        field: "sip_request_uri",
        error: "invalid request URI",
    };

    fn values(user: &str, host: &str, port: u32, transport: wire::SipTransport) -> wire::SipUri {
        wire::SipUri {
            user: user.to_owned(),
            host: host.to_owned(),
            ip: String::new(),
            port,
            transport: transport.into(),
        }
    }

    #[test]
    fn trunk_transport_in_uris() {
        for (raw, trunk, user, expected) in [
            ("sip:a@h", SipTransport::Auto, None, "sip:a@h"),
            ("sips:a@h:5061", SipTransport::Auto, None, "sips:a@h:5061"),
            (
                "sip:a;x=1@h;transport=tcp;y=2",
                SipTransport::Udp,
                None,
                "sip:a;x=1@h;y=2;transport=udp",
            ),
            (
                "sip:a@[::1]:5",
                SipTransport::Tls,
                Some("b"),
                "sip:b@[::1]:5;transport=tls",
            ),
            ("sip:h", SipTransport::Auto, Some("b"), "sip:b@h"),
        ] {
            let written = uri(PLACE, &Given::Raw(raw), trunk, user);
            assert_eq!(written.as_deref(), Ok(expected));
        }
    }

    #[test]
    fn uris_from_values() {
        use wire::SipTransport::{Auto, Tcp};
        for (values, trunk, expected) in [
            (values("a", "h", 0, Auto), SipTransport::Auto, Ok("sip:a@h")),
            (
                values("a", "::1", 5070, Tcp),
                SipTransport::Tcp,
                Ok("sip:a@[::1]:5070;transport=tcp"),
            ),
            (
                values("", "h", 0, Auto),
                SipTransport::Auto,
                Err("username or number must be set"),
            ),
            (
                values("a", "", 0, Auto),
                SipTransport::Auto,
                Err("host or ip must be set"),
            ),
            (
                values("a", "h:1", 0, Auto),
                SipTransport::Auto,
                Err("host or ip must not contain port"),
            ),
            (
                values("a", "h", 0, Tcp),
                SipTransport::Udp,
                Err("different transports specified: tcp vs udp"),
            ),
            (
                values("a b", "h", 0, Auto),
                SipTransport::Auto,
                Err("invalid URI: give sip:user@host, without spaces and headers"),
            ),
        ] {
            let written = uri(PLACE, &Given::Values(&values), trunk, None);
            let expected = expected
                .map(str::to_owned)
                .map_err(|text: &str| PLACE.refused(text));
            assert_eq!(written, expected);
        }
    }

    #[test]
    fn header_injection() {
        for raw in [
            "sip:a@h\r\nX: 1",
            "sip:a@h\0",
            "sip:a@h>;x",
            "sip:a@h?X=1",
            "tel:+4930",
            "a@h",
            "",
        ] {
            let error = uri(PLACE, &Given::Raw(raw), SipTransport::Auto, None).expect_err(raw);
            assert_eq!(error.meta["field"], "sip_request_uri");
        }
        let dest = |name: &str| wire::SipNamedDest {
            uri: Some(wire::sip_named_dest::Uri::Raw("sip:a@h".to_owned())),
            display_name: name.to_owned(),
        };
        let written = name_addr(PLACE, &dest(r"A\B"), SipTransport::Auto, None);
        assert_eq!(written.as_deref(), Ok("\"A\\\\B\" <sip:a@h>"));
        for name in ["a\"b", "a\r\n", "a\\"] {
            assert!(name_addr(PLACE, &dest(name), SipTransport::Auto, None).is_err());
        }
    }

    #[test]
    fn user_of_to_header() {
        let mut request = wire::CreateSipParticipantRequest {
            to_user_override: "b".to_owned(),
            ..wire::CreateSipParticipantRequest::default()
        };
        let own = own_addresses(&request, SipTransport::Auto).expect("written");
        assert_eq!(
            (own.to.as_deref(), own.to_user.as_deref()),
            (None, Some("b"))
        );
        request.sip_to_header = Some(wire::SipNamedDest {
            uri: Some(wire::sip_named_dest::Uri::Raw("sip:a@h".to_owned())),
            display_name: String::new(),
        });
        let own = own_addresses(&request, SipTransport::Auto).expect("written");
        assert_eq!(
            (own.to.as_deref(), own.to_user.as_deref()),
            (Some("<sip:b@h>"), None)
        );
        request.sip_request_uri = Some(wire::SipRequestDest { uri: None });
        assert!(own_addresses(&request, SipTransport::Auto).is_err());
        request.sip_request_uri = Some(wire::SipRequestDest {
            uri: Some(Dest::Raw("sip:c@h".to_owned())),
        });
        let own = own_addresses(&request, SipTransport::Auto).expect("written");
        assert_eq!(own.request_uri.as_deref(), Some("sip:c@h"));
        for wrong in ["a@h", "a b", "a\r\n", "ä"] {
            assert!(check_to_user(wrong).is_err(), "{wrong}");
        }
    }
}
