use bytes::Bytes;

use crate::build::check_header;
use crate::dialog::contact;
use crate::endpoint::ALLOW;
use crate::uri::is_sips;
use crate::{Flow, HeaderName, HostName, Method, NameAddr, OutgoingRequest, UnsafeHeader, Uri};

/// The content of an outgoing INVITE.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Invitation {
    /// The Request-URI. Octets, because it may come from the Contact or Refer-To of a peer.
    pub uri: Vec<u8>,
    /// From, with an optional display name and without tag.
    pub from: String,
    /// To, in the same form; octets for the same reason as `uri`.
    pub to: Vec<u8>,
    /// Must be globally unique.
    pub call_id: String,
    /// The tag in From.
    pub local_tag: String,
    /// Further header fields, in order; may include `Route`.
    pub headers: Vec<(String, Vec<u8>)>,
    /// The SDP offer. Without one, the answer must be sent with [`Uac::acknowledge`](crate::Uac::acknowledge).
    pub body: Option<(&'static str, Bytes)>,
    /// The host name of this node in Via and Contact, for the INVITE and its dialog.
    pub host: HostName,
}

/// Why an INVITE cannot be written.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvitationError {
    /// A URI or address is malformed. The message omits the value, which may be a phone number.
    #[error("{field} is invalid: {fault}; write a SIP URI without spaces and control characters")]
    Address {
        /// The name of the field.
        field: &'static str,
        /// The syntax error.
        fault: &'static str,
    },
    #[error(transparent)]
    Header(#[from] UnsafeHeader),
    /// A field that every call sets itself.
    #[error("header {0:?} cannot be set, because Tandem sets it for each call: remove it")]
    Reserved(String),
}

/// Fields that a call writes, in addition to those of every message.
const RESERVED_HEADERS: [HeaderName; 6] = [
    HeaderName::Contact,
    HeaderName::ContentType,
    HeaderName::Allow,
    HeaderName::Authorization,
    HeaderName::ProxyAuthorization,
    HeaderName::RecordRoute,
];

impl Invitation {
    /// Checks that no value can inject other header fields: no line ends, NULs or reserved fields.
    ///
    /// # Errors
    /// [`InvitationError`].
    pub fn check(&self) -> Result<(), InvitationError> {
        let address = |field| move |fault| InvitationError::Address { field, fault };
        check_uri(&self.uri).map_err(address("the Request-URI"))?;
        check_address(self.from.as_bytes()).map_err(address("From"))?;
        check_address(&self.to).map_err(address("To"))?;
        check_header("Call-ID", &self.call_id)?;
        for (name, value) in &self.headers {
            check_header(name, value)?;
            let known = HeaderName::of(name.as_bytes());
            if known.is_written_here() || RESERVED_HEADERS.contains(&known) {
                return Err(InvitationError::Reserved(name.clone()));
            }
        }
        Ok(())
    }

    /// The INVITE for this flow. `features` are parameters of its Contact.
    pub(crate) fn invite(
        &self,
        sequence: u32,
        flow: Flow,
        token: u64,
        features: &str,
    ) -> OutgoingRequest {
        let from = format!("{};tag={}", self.from, self.local_tag);
        let own = [
            ("From", from.into_bytes()),
            ("To", self.to.clone()),
            ("Call-ID", self.call_id.clone().into_bytes()),
            ("CSeq", format!("{sequence} INVITE").into_bytes()),
            (
                "Contact",
                (contact(flow, is_sips(&self.uri), &self.host) + features).into_bytes(),
            ),
            ("Allow", ALLOW.as_bytes().to_vec()),
        ];
        let own = own.map(|(name, value)| (name.to_owned(), value));
        OutgoingRequest {
            method: Method::Invite,
            uri: self.uri.clone(),
            headers: own
                .into_iter()
                .chain(self.headers.iter().cloned())
                .collect(),
            body: self
                .body
                .clone()
                .map(|(content_type, body)| (content_type.into(), body)),
            token,
            host: self.host.clone(),
            max_forwards: None,
        }
    }
}

fn check_uri(text: &[u8]) -> Result<(), &'static str> {
    if text.iter().any(u8::is_ascii_control) {
        return Err("it has control characters");
    }
    Uri::parse(text).map(|_| ()).map_err(|error| error.0)
}

fn check_address(text: &[u8]) -> Result<(), &'static str> {
    if text.iter().any(u8::is_ascii_control) {
        return Err("it has control characters");
    }
    let address = NameAddr::parse(text).map_err(|error| error.0)?;
    if address.tag().is_some() {
        return Err("it has a tag");
    }
    Ok(())
}
