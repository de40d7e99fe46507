//! Call transfers (RFC 3515).

use crate::build::check_header;
use crate::cursor::{Cursor, HeaderError, number, trim};
use crate::message::long_form;
use crate::uri::percent_octets;
use crate::{HeaderName, Message, NameAddr};

/// The progress of a transfer, as reported by a NOTIFY (RFC 3515 §2.4.4, §2.4.5).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ReferProgress {
    /// The status of the call to the target; 100 while there is no other response.
    pub status: u16,
    /// Whether the subscription has ended.
    pub is_last: bool,
}

impl ReferProgress {
    /// Parses a NOTIFY. Without a body, which violates RFC 3515 §2.4.5, the status is 100, so that the end of the
    /// subscription is still recognised.
    ///
    /// # Errors
    /// [`HeaderError`] if the event is not `refer` (answer 489), or the body has no status line (answer 400).
    pub fn of(notify: &Message) -> Result<Self, HeaderError> {
        let event = notify
            .header_by_text(b"Event")
            .or_else(|| notify.header_by_text(b"o"));
        let event = first_token(event.unwrap_or_default());
        if !event.eq_ignore_ascii_case(b"refer") {
            return Err(HeaderError("the NOTIFY does not belong to a transfer"));
        }
        let state = first_token(
            notify
                .header_by_text(b"Subscription-State")
                .unwrap_or_default(),
        );
        Ok(Self {
            status: match notify.body() {
                [] => 100,
                body => sipfrag_status(body)?,
            },
            is_last: state.eq_ignore_ascii_case(b"terminated"),
        })
    }
}

/// The value without its parameters.
fn first_token(value: &[u8]) -> &[u8] {
    trim(
        value
            .split(|octet| *octet == b';')
            .next()
            .unwrap_or_default(),
    )
}

/// Parses the status line at the start of a `message/sipfrag` body (RFC 3420).
///
/// # Errors
/// [`HeaderError`] if there is no valid status line.
pub fn sipfrag_status(body: &[u8]) -> Result<u16, HeaderError> {
    let fault = HeaderError("the body does not begin with a status line");
    let line = body
        .split(|octet| matches!(octet, b'\r' | b'\n'))
        .next()
        .unwrap_or_default();
    let (version, rest) = line.split_at_checked(8).ok_or(fault)?;
    if !version.eq_ignore_ascii_case(b"SIP/2.0 ") {
        return Err(fault);
    }
    let (status, rest) = rest.split_at_checked(3).ok_or(fault)?;
    if !rest.is_empty() && !rest.starts_with(b" ") {
        return Err(fault);
    }
    let status = number(status).and_then(|status| u16::try_from(status).ok());
    status
        .filter(|status| (100..700).contains(status))
        .ok_or(fault)
}

/// The value of Refer-To: the target of a transfer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReferTo {
    /// The target URI without its header fields. Octets, as the peer sent them.
    pub uri: Vec<u8>,
    /// The dialog that the new call replaces, in an attended transfer (RFC 3891).
    pub replaces: Option<Replaces>,
    /// Other header fields of the URI, to be added to the INVITE (RFC 3261 §19.1.5), for example `Require`. The
    /// fields that the node sets itself are dropped.
    pub headers: Vec<(String, Vec<u8>)>,
}

/// A REFER from the peer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReferRequest {
    /// The target of the transfer.
    pub to: ReferTo,
    /// Whether the peer expects NOTIFYs about the progress (RFC 4488).
    pub wants_notify: bool,
    /// The `Referred-By` value, which identifies the transferor to the target (RFC 3892).
    pub referred_by: Option<Vec<u8>>,
}

impl ReferRequest {
    /// Parses a REFER.
    ///
    /// # Errors
    /// [`HeaderError`] if there is not exactly one valid Refer-To: answer 400.
    pub fn of(refer: &Message) -> Result<Self, HeaderError> {
        let fields = refer.all_headers();
        let is_refer_to =
            |name: &[u8]| name.eq_ignore_ascii_case(b"Refer-To") || name.eq_ignore_ascii_case(b"r");
        let mut targets = fields.filter(|(name, _)| is_refer_to(name));
        let (Some((_, value)), None) = (targets.next(), targets.next()) else {
            return Err(HeaderError("REFER must have one Refer-To"));
        };
        let subscribes = refer.header_by_text(b"Refer-Sub").map(first_token);
        let by = refer.header_by_text(b"Referred-By");
        let by = by.or_else(|| refer.header_by_text(b"b"));
        let by = by.filter(|value| check_header("Referred-By", value).is_ok());
        Ok(Self {
            to: ReferTo::parse(value)?,
            wants_notify: subscribes.is_none_or(|value| !value.eq_ignore_ascii_case(b"false")),
            referred_by: by.map(<[u8]>::to_vec),
        })
    }
}

/// The value of Replaces (RFC 3891 §6.1), which identifies a dialog.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Replaces {
    pub call_id: Vec<u8>,
    /// The tag of the side that receives the Replaces.
    pub to_tag: Vec<u8>,
    /// The tag of the other side.
    pub from_tag: Vec<u8>,
    /// Whether the dialog may only be replaced before it is answered.
    pub is_early_only: bool,
}

impl ReferTo {
    /// The most header fields that one URI may contain.
    const MAX_HEADERS: usize = 32;

    /// Parses the value.
    ///
    /// # Errors
    /// [`HeaderError`] if the address or its Replaces is malformed, the method is not INVITE, or a header field cannot
    /// be written.
    pub fn parse(value: &[u8]) -> Result<Self, HeaderError> {
        let address = NameAddr::parse(value)?;
        let uri = address.uri();
        let is_invite = |method: &[u8]| method.eq_ignore_ascii_case(b"INVITE");
        if let Some(Some(method)) = uri.param(b"method")
            && !is_invite(method)
        {
            return Err(HeaderError("Refer-To requests another method than INVITE"));
        }
        let mut read = Self {
            uri: uri.as_target().to_vec(),
            replaces: None,
            headers: Vec::new(),
        };
        let fields = uri.headers().strip_prefix(b"?").unwrap_or_default();
        for field in fields.split(|octet| *octet == b'&') {
            let Some(at) = memchr::memchr(b'=', field) else {
                continue;
            };
            read.take_header(
                &percent_octets(&field[..at]),
                percent_octets(&field[at + 1..]),
            )?;
        }
        Ok(read)
    }

    fn take_header(&mut self, name: &[u8], value: Vec<u8>) -> Result<(), HeaderError> {
        if name.eq_ignore_ascii_case(b"Replaces") {
            if self.replaces.is_some() {
                return Err(HeaderError("Refer-To has Replaces twice"));
            }
            self.replaces = Some(Replaces::parse(&value)?);
            return Ok(());
        }
        // An escaped line end would start a new header field.
        let name = std::str::from_utf8(name).unwrap_or_default();
        if check_header(name, &value).is_err() {
            return Err(HeaderError("Refer-To has an invalid header field"));
        }
        if !may_set_header(name) {
            return Ok(());
        }
        if self.headers.len() >= Self::MAX_HEADERS {
            return Err(HeaderError("Refer-To has too many header fields"));
        }
        self.headers.push((name.to_owned(), value));
        Ok(())
    }
}

/// Whether a URI may set this header field of a request (RFC 3261 §19.1.5).
///
/// Excluded are fields that frame or route the request, that describe this node, or that a trunk provider uses to
/// identify the caller: the provider trusts this node, not the peer that wrote the URI.
fn may_set_header(name: &str) -> bool {
    const REFUSED: [&str; 29] = [
        "Accept",
        "Accept-Encoding",
        "Accept-Language",
        "Allow",
        "Allow-Events",
        "Authorization",
        "body",
        "Contact",
        "Date",
        "Diversion",
        "Event",
        "Expires",
        "History-Info",
        "Identity",
        "Identity-Info",
        "Min-SE",
        "Organization",
        "Path",
        "Proxy-Authorization",
        "Proxy-Require",
        "Record-Route",
        "Refer-To",
        "Remote-Party-ID",
        "Route",
        "Server",
        "Service-Route",
        "Session-Expires",
        "Supported",
        "User-Agent",
    ];
    let long = match (HeaderName::of(name.as_bytes()), name.as_bytes()) {
        (HeaderName::Other, [letter]) => long_form(*letter).unwrap_or(name),
        (HeaderName::Other, _) => name,
        (known, _) => known.as_str(),
    };
    let starts = |start: &str| {
        long.get(..start.len())
            .is_some_and(|begin| begin.eq_ignore_ascii_case(start))
    };
    let is_refused = REFUSED.iter().any(|one| one.eq_ignore_ascii_case(long));
    let is_ours = HeaderName::of(name.as_bytes()).is_written_here();
    // `P-` fields are for trusted networks (RFC 3325); `Content-` fields describe our own body.
    !is_refused && !is_ours && !starts("P-") && !starts("Content-")
}

impl Replaces {
    /// Parses the value.
    ///
    /// # Errors
    /// [`HeaderError`] if the Call-ID or a tag is missing.
    pub fn parse(value: &[u8]) -> Result<Self, HeaderError> {
        let mut cursor = Cursor::new(trim(value));
        let call_id = cursor.take_while(|octet| !b"; \t\r\n".contains(&octet) && octet != 0);
        if call_id.is_empty() {
            return Err(HeaderError("Replaces has no Call-ID"));
        }
        let params = crate::cursor::Params::parse(&mut cursor)?;
        let tag = |name: &[u8], missing| {
            let value = params.get(name).flatten();
            value.map(<[u8]>::to_vec).ok_or(HeaderError(missing))
        };
        Ok(Self {
            call_id: call_id.to_vec(),
            to_tag: tag(b"to-tag", "Replaces has no to-tag")?,
            from_tag: tag(b"from-tag", "Replaces has no from-tag")?,
            is_early_only: params.get(b"early-only").is_some(),
        })
    }

    /// The value to write.
    #[must_use]
    pub fn value(&self) -> Vec<u8> {
        let early: &[u8] = if self.is_early_only {
            b";early-only"
        } else {
            b""
        };
        let id = &*self.call_id;
        let to = &*self.to_tag;
        let from = &*self.from_tag;
        [id, b";to-tag=", to, b";from-tag=", from, early].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sipfrag_status_lines() {
        for (body, status) in [
            ("SIP/2.0 100 Trying\r\n", Some(100)),
            ("SIP/2.0 503 Service Unavailable", Some(503)),
            ("SIP/2.0 200\nX: y", Some(200)),
            ("sip/2.0 180 Ringing", Some(180)),
            ("SIP/2.0 2000 OK", None),
            ("SIP/2.0 99 x", None),
            ("SIP/2.0 20", None),
            ("INVITE sip:a SIP/2.0", None),
            ("", None),
        ] {
            assert_eq!(sipfrag_status(body.as_bytes()).ok(), status, "{body}");
        }
    }

    fn refer(lines: &str) -> Result<ReferRequest, HeaderError> {
        let text = format!(
            "REFER sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
             To: <sip:b@b>;tag=2\r\nCall-ID: 1\r\nCSeq: 1 REFER\r\n{lines}Content-Length: 0\r\n\r\n"
        );
        let message = Message::parse(text.into(), &crate::Limits::default());
        ReferRequest::of(&message.expect("a request"))
    }

    #[test]
    fn refer_fields() {
        for (lines, wants_notify, by) in [
            ("Refer-To: <sip:c@x>\r\n", true, None),
            ("r: sip:c@x\r\nRefer-Sub: true\r\n", true, None),
            (
                "Refer-To: <sip:c@x>\r\nRefer-Sub: False;x=1\r\n",
                false,
                None,
            ),
            (
                "Refer-To: <sip:c@x>\r\nReferred-By: <sip:a@b>\r\n",
                true,
                Some(&b"<sip:a@b>"[..]),
            ),
            (
                "Refer-To: <sip:c@x>\r\nb: <sip:a@b>\r\n",
                true,
                Some(&b"<sip:a@b>"[..]),
            ),
        ] {
            let read = refer(lines).expect(lines);
            assert_eq!(
                (&*read.to.uri, read.wants_notify),
                (&b"sip:c@x"[..], wants_notify),
                "{lines}"
            );
            assert_eq!(read.referred_by.as_deref(), by, "{lines}");
        }
        for lines in [
            "",
            "Refer-To: x\r\n",
            "Refer-To: <sip:a@b>\r\nr: <sip:c@d>\r\n",
        ] {
            assert!(refer(lines).is_err(), "{lines}");
        }
    }

    #[test]
    fn replaces_round_trip() {
        for value in [
            "12@a;to-tag=1;from-tag=2",
            "a;to-tag=0;from-tag=x;early-only",
        ] {
            let read = Replaces::parse(value.as_bytes()).expect(value);
            assert_eq!(read.value(), value.as_bytes());
        }
    }

    #[test]
    fn refer_to_values() {
        let value =
            b"<sip:b@x;user=phone?Replaces=12%40a%3Bto-tag%3D1%3Bfrom-tag%3D2%3Bearly-only&X-A=y>";
        let read = ReferTo::parse(value).expect("a target");
        assert_eq!(read.uri, b"sip:b@x;user=phone");
        assert_eq!(read.headers, [("X-A".to_owned(), b"y".to_vec())]);
        let replaces = read.replaces.expect("it replaces a call");
        assert_eq!(
            (&*replaces.call_id, &*replaces.to_tag, &*replaces.from_tag),
            (&b"12@a"[..], &b"1"[..], &b"2"[..])
        );
        assert!(replaces.is_early_only);
        let plain = ReferTo::parse(b"\"B\" <tel:+4930>").expect("a target");
        assert_eq!((&*plain.uri, plain.replaces), (&b"tel:+4930"[..], None));
        for bad in [
            "",
            "<sip:b@x;method=BYE>",
            "<sip:b@x?Replaces=1%3Bto-tag%3D2>",
            "x",
        ] {
            assert!(ReferTo::parse(bad.as_bytes()).is_err(), "{bad}");
        }
    }
}
