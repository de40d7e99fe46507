//! Splits recorded messages into header fields and their parts, for display.
//!
//! Addresses, Via and `CSeq` are parsed twice. The `rsip` crate supplies most parts of a value, such as its port and
//! all its parameters. But it rejects some valid values and misreads others. So our own parser, the one that calls use,
//! decides whether a value is malformed, and checks the result of `rsip`. A value on which the two disagree is marked
//! `NotParsed`.

use std::collections::BTreeMap;

use bytes::Bytes;
use rsip::headers::typed::{Tokenize as _, tokenizers::TokenListTokenizer};
use rsip::headers::{self, ToTypedHeader as _};
use rsip::{Param, Uri};
use tandem_sip_proto::{CSeq, HeaderError, HeaderField, Limits, Message, NameAddr, Via};

use crate::SipMessage;

/// The most header fields in a view.
const MAX_FIELDS: usize = 128;
/// The longest value in octets that is split into parts. Longer ones are shown as text.
const MAX_PARSED_OCTETS: usize = 512;

/// Fields with an address, which have the same grammar.
const ADDRESSES: [&str; 6] = ["From", "To", "Contact", "Route", "Record-Route", "Refer-To"];
/// Fields with a list of methods or option tags.
const TOKENS: [&str; 5] = [
    "Require",
    "Proxy-Require",
    "Supported",
    "Unsupported",
    "Allow",
];

/// The header fields of a recorded message by name, with the parts of the usual ones.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct MessageView {
    /// The fields in order. A list of addresses or Vias gives one field for each.
    pub fields: Vec<FieldView>,
    /// The number of fields after the first 128, which are not shown.
    pub left_out: u32,
    /// The first syntax error, even if it was tolerated.
    pub malformed: Option<&'static str>,
}

/// A header field.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldView {
    /// The long name, such as `From` for `f`.
    pub name: String,
    /// The value as written.
    pub value: String,
    pub parts: FieldParts,
}

/// The parts of a value, or why there are none.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FieldParts {
    /// The field is only shown as text, for example Subject.
    Text,
    Address(AddressParts),
    Via(ViaParts),
    CSeq {
        sequence: u32,
        method: String,
    },
    /// Methods or option tags.
    Tokens(Vec<String>),
    /// The value breaks its grammar.
    Malformed(&'static str),
    /// The value is valid, but `rsip` does not support it.
    NotParsed,
}

/// The parts of an address, as in From, Contact or Route.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AddressParts {
    /// Without quotes; empty if there is none.
    pub display_name: String,
    /// The whole URI as written.
    pub uri: String,
    pub user: String,
    pub host: String,
    pub port: Option<u16>,
    /// Empty if there is none.
    pub tag: String,
    /// Parameters of the field except the tag, not those of the URI.
    pub parameters: BTreeMap<String, String>,
}

/// The parts of a Via.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ViaParts {
    pub transport: String,
    pub host: String,
    pub port: Option<u16>,
    /// Empty if there is none.
    pub branch: String,
    /// Parameters except the branch.
    pub parameters: BTreeMap<String, String>,
}

impl SipMessage {
    /// Parses the message for people and programs that read a trace. Secrets are masked, as in [`Self::octets`].
    ///
    /// The view of a retransmission is empty, because its original has the same fields.
    #[must_use]
    pub fn view(&self) -> MessageView {
        if self.is_retransmission {
            return MessageView::default();
        }
        let limits = Limits {
            header_octets: self.octets.len(),
            body_octets: self.octets.len(),
            ..Limits::default()
        };
        let (message, malformed) =
            match Message::parse(Bytes::copy_from_slice(&self.octets), &limits) {
                Ok(message) => {
                    let error = message.validate().err().map(|error| error.reason);
                    let malformed = error.or_else(|| message.repair());
                    (Some(message), malformed)
                }
                Err(error) => (error.message.map(|message| *message), Some(error.reason)),
            };
        let fields = || message.iter().flat_map(Message::fields);
        let left_out = fields().skip(MAX_FIELDS).count();
        MessageView {
            fields: fields().take(MAX_FIELDS).map(FieldView::of).collect(),
            left_out: u32::try_from(left_out).unwrap_or(u32::MAX),
            malformed,
        }
    }
}

impl FieldView {
    fn of(field: HeaderField<'_>) -> Self {
        let is_in = |names: &[&str]| {
            names
                .iter()
                .any(|name| field.name.eq_ignore_ascii_case(name.as_bytes()))
        };
        let parts = if is_in(&ADDRESSES) {
            address(field.value)
        } else if is_in(&["Via"]) {
            via(field)
        } else if is_in(&["CSeq"]) {
            cseq(field)
        } else if is_in(&TOKENS) {
            Ok(tokens(field))
        } else {
            Ok(Some(FieldParts::Text))
        };
        Self {
            name: text(field.name),
            value: text(field.value),
            parts: match parts {
                Ok(parts) => parts.unwrap_or(FieldParts::NotParsed),
                Err(error) => FieldParts::Malformed(error.0),
            },
        }
    }
}

/// The outcome of parsing a value: `Err` if our parser finds it malformed, and `Ok(None)` if it is valid but `rsip`
/// fails.
///
/// `rsip` misreads some valid values without an error, such as a URI with header fields. So its result counts only if
/// it prints as the text that was parsed, and, where it has a host, has the one that our parser finds.
type Parsed = Result<Option<FieldParts>, HeaderError>;

fn address(value: &[u8]) -> Parsed {
    // `Contact: *` is no address: it removes all registrations (RFC 3261 §10.2.2).
    if value == b"*" {
        return Ok(Some(FieldParts::Text));
    }
    let validated = NameAddr::parse(value)?;
    let user = text(validated.uri().user());
    // `rsip` does not find a user with a dot. The escaped form is equivalent (RFC 3261 §19.1.4).
    let plain = format!(":{user}");
    let escaped = format!(":{}", user.replace('.', "%2E"));
    // All fields in `ADDRESSES` have the same grammar, so each is parsed as a Contact, whatever its real name.
    let name = b"Contact";
    let parsed = strict(HeaderField { name, value }).and_then(|strict| {
        let strict = strict.replacen(&plain, &escaped, 1);
        let parsed = headers::Contact::from(strict.as_str()).typed().ok()?;
        let is_same = parsed.to_string().eq_ignore_ascii_case(&strict);
        (is_same && has_host(&parsed.uri, validated.uri().host())).then_some(parsed)
    });
    Ok(parsed.map(|parsed| {
        let mut parameters = parameters(&parsed.params);
        FieldParts::Address(AddressParts {
            display_name: validated.display_text().into_owned(),
            uri: text(validated.uri().raw()),
            user,
            host: parsed.uri.host().to_string(),
            port: parsed.uri.port().map(|port| *port.value()),
            tag: parameters.remove("tag").unwrap_or_default(),
            parameters,
        })
    }))
}

fn via(field: HeaderField<'_>) -> Parsed {
    let validated = Via::parse(field.value)?;
    let parsed = strict(field).and_then(|strict| {
        let parsed = headers::Via::from(strict.as_str()).typed().ok()?;
        let is_same = parsed.to_string().eq_ignore_ascii_case(&strict);
        (is_same && has_host(&parsed.uri, validated.host())).then_some(parsed)
    });
    Ok(parsed.map(|parsed| {
        let mut parameters = parameters(&parsed.params);
        FieldParts::Via(ViaParts {
            transport: parsed.transport.to_string(),
            host: parsed.uri.host().to_string(),
            port: parsed.uri.port().map(|port| *port.value()),
            branch: parameters.remove("branch").unwrap_or_default(),
            parameters,
        })
    }))
}

fn cseq(field: HeaderField<'_>) -> Parsed {
    CSeq::parse(field.value)?;
    let parsed = strict(field).and_then(|strict| {
        let parsed = headers::CSeq::from(strict.as_str()).typed().ok()?;
        (parsed.to_string() == strict).then_some(parsed)
    });
    Ok(parsed.map(|parsed| FieldParts::CSeq {
        sequence: parsed.seq,
        method: parsed.method.to_string(),
    }))
}

fn tokens(field: HeaderField<'_>) -> Option<FieldParts> {
    let strict = strict(field)?;
    let tokens = TokenListTokenizer::tokenize(&strict).ok()?.tokens;
    let tokens = tokens.into_iter().filter(|token| !token.is_empty());
    Some(FieldParts::Tokens(tokens.map(str::to_owned).collect()))
}

/// The value in the form that `rsip` reads: it knows neither compact names nor optional white space.
fn strict(field: HeaderField<'_>) -> Option<String> {
    let strict = String::from_utf8(field.normalised()).ok()?;
    (strict.len() <= MAX_PARSED_OCTETS).then_some(strict)
}

fn has_host(uri: &Uri, host: &[u8]) -> bool {
    uri.host().to_string().as_bytes() == host
}

/// Parameters by name. A parameter without a value has an empty one.
fn parameters(all: &[Param]) -> BTreeMap<String, String> {
    let pair = |parameter: &Param| {
        let text = parameter.to_string();
        let text = text.trim_start_matches(';');
        let (name, value) = text.split_once('=').unwrap_or((text, ""));
        (name.to_owned(), value.to_owned())
    };
    // Of repeated parameters, the first one counts, as in our parser.
    all.iter().rev().map(pair).collect()
}

fn text(octets: &[u8]) -> String {
    String::from_utf8_lossy(octets).into_owned()
}

#[cfg(test)]
mod tests {
    use std::net::{Ipv4Addr, SocketAddr};

    use tandem_sip_proto::{Flow, Transport, masked};

    use super::*;
    use crate::Direction;

    fn view(octets: &[u8]) -> MessageView {
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, 5060));
        let message = SipMessage {
            direction: Direction::Received,
            flow: Flow::new(Transport::Udp, address, address),
            octets: masked(octets),
            is_retransmission: false,
        };
        message.view()
    }

    /// An OPTIONS request with these lines at the end of its header.
    fn options(lines: &str) -> String {
        format!(
            "OPTIONS sip:b@h SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=z9hG4bK1\r\nFrom: <sip:a@h>;tag=1\r\n\
             To: <sip:b@h>\r\nCall-ID: 1\r\nCSeq: 1 OPTIONS\r\n{lines}\r\n\r\n"
        )
    }

    /// The parts of a field, and the syntax error of its message.
    fn parts(line: &str) -> (FieldParts, Option<&'static str>) {
        let mut view = view(options(line).as_bytes());
        let field = view.fields.pop().expect("the last line");
        (field.parts, view.malformed)
    }

    #[test]
    fn parts_of_usual_fields() {
        let text = "INVITE sip:b@h SIP/2.0\r\n\
                    v: SIP / 2.0 / UDP 192.0.2.1:5070 ;branch=z9hG4bK1;rport, SIP/2.0/TCP b;branch=z9hG4bK2\r\n\
                    f: \"Alice \\\"A\\\"\"\r\n  <sip:alice@h:5080;transport=tcp> ; tag=a;x\r\nt: sip:bob.b@h\r\ni: 1@h\r\n\
                    CSeq: 7 INVITE\r\nk: 100rel , timer\r\nContact: *\r\ns: Hello\r\nl: 0\r\n\r\n";
        let view = view(text.as_bytes());
        assert_eq!((view.malformed, view.left_out), (None, 0));
        let map = |pairs: &[(&str, &str)]| {
            let own = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
            pairs.iter().map(own).collect::<BTreeMap<_, _>>()
        };
        let via = |transport: &str, host: &str, port, branch: &str, parameters| {
            FieldParts::Via(ViaParts {
                transport: transport.to_owned(),
                host: host.to_owned(),
                port,
                branch: branch.to_owned(),
                parameters: map(parameters),
            })
        };
        let address = |display_name: &str, uri: &str, user: &str, port, tag: &str, parameters| {
            FieldParts::Address(AddressParts {
                display_name: display_name.to_owned(),
                uri: uri.to_owned(),
                user: user.to_owned(),
                host: "h".to_owned(),
                port,
                tag: tag.to_owned(),
                parameters: map(parameters),
            })
        };
        let alice = "sip:alice@h:5080;transport=tcp";
        let expected = [
            (
                "Via",
                via("UDP", "192.0.2.1", Some(5070), "z9hG4bK1", &[("rport", "")]),
            ),
            ("Via", via("TCP", "b", None, "z9hG4bK2", &[])),
            (
                "From",
                address("Alice \"A\"", alice, "alice", Some(5080), "a", &[("x", "")]),
            ),
            ("To", address("", "sip:bob.b@h", "bob.b", None, "", &[])),
            ("Call-ID", FieldParts::Text),
            (
                "CSeq",
                FieldParts::CSeq {
                    sequence: 7,
                    method: "INVITE".to_owned(),
                },
            ),
            (
                "Supported",
                FieldParts::Tokens(vec!["100rel".to_owned(), "timer".to_owned()]),
            ),
            ("Contact", FieldParts::Text),
            ("Subject", FieldParts::Text),
            ("Content-Length", FieldParts::Text),
        ];
        let found: Vec<_> = view
            .fields
            .iter()
            .map(|field| (&*field.name, field.parts.clone()))
            .collect();
        assert_eq!(found, expected);
        assert_eq!(view.fields[1].value, "SIP/2.0/TCP b;branch=z9hG4bK2");
    }

    #[test]
    fn malformed_fields_have_a_reason() {
        for (line, reason) in [
            ("Contact: nobody", "a URI has no scheme"),
            ("Contact: <sip:a@h", "a < has no matching >"),
            ("Route: <sip:a@h:99999>", "a port is not 0 to 65535"),
            (
                "Refer-To: sip:a@h?Replaces=1",
                "a URI with ? or , must be enclosed in <>",
            ),
            ("Via: SIP/2.0/UDP", "a Via has no valid host"),
        ] {
            assert_eq!(parts(line).0, FieldParts::Malformed(reason), "{line}");
        }
        for (line, reason) in [
            ("Max-Forwards: many", "Max-Forwards is not 0 to 255"),
            (
                "CSeq: 1 OPTIONS",
                "A header field that is allowed once is repeated",
            ),
            ("Content-Length: 9", "Content-Length exceeds the datagram"),
        ] {
            assert_eq!(parts(line).1, Some(reason), "{line}");
        }
        assert_eq!(view(b"no SIP").fields, []);
        assert!(view(b"no SIP").malformed.is_some());
    }

    /// Values that `rsip` rejects or misreads, and that our parser accepts.
    #[test]
    fn unsupported_values_are_not_malformed() {
        let long = format!("Contact: <sip:{}@h>", "a".repeat(MAX_PARSED_OCTETS));
        for line in [
            "Contact: <sip:a@[2001:db8::1]:5070>",
            "Contact: <sip:a@h?Subject=x>",
            "Contact: <sip:a@h;x=(1)>",
            "Contact: <sip:a@h>;+sip.instance=\"<urn:uuid:1>\"",
            "Contact: \"<sip:x@y>\" <sip:a@h>",
            "Contact: <tel:+100>",
            "Via: SIP/2.0/UDP [2001:db8::1];branch=z9hG4bK1",
            "Via: SIP/2.0/UDP h;branch=z9hG4bK1;received=2001:db8::1",
            &long,
        ] {
            assert_eq!(parts(line), (FieldParts::NotParsed, None), "{line}");
        }
    }

    #[test]
    fn fields_are_limited() {
        let routes = vec!["<sip:h;lr>"; 200].join(",");
        let view = view(options(&format!("Route: {routes}")).as_bytes());
        assert_eq!((view.fields.len(), view.left_out), (MAX_FIELDS, 77));
    }

    #[test]
    fn secrets_stay_masked() {
        let secret = "0b6ec4e7d7a1f5c8";
        let lines = format!(
            "Authorization: Digest username=\"u\",\r\n response=\"{secret}\"\r\nProxy-Authorization: Basic {secret}\r\n\
             Authentication-Info: rspauth={secret}"
        );
        let shown = format!("{:?}", view(options(&lines).as_bytes()));
        assert!(
            shown.contains("username") && shown.contains("xxxx"),
            "{shown}"
        );
        assert!(!shown.contains(secret), "{shown}");
    }

    /// Messages of RFC 4475 with altered octets. `rsip` must not panic.
    #[test]
    fn altered_messages() {
        let folder = format!("{}/../sip-proto/tests/torture", env!("CARGO_MANIFEST_DIR"));
        for entry in std::fs::read_dir(folder).expect("the corpus") {
            let octets = std::fs::read(entry.expect("an entry").path()).expect("a message");
            for at in (0..octets.len()).step_by(61) {
                for altered in [b' ', b';', b'<', b'"', 0xc3] {
                    let mut copy = octets.clone();
                    copy[at] = altered;
                    let view = view(&copy);
                    assert!(view.malformed.is_some() || !view.fields.is_empty());
                }
            }
        }
    }
}
