//! The parts of a new INVITE that decide its project and its numbers.

use tandem_catalog::Projects;
use tandem_model::ProjectId;
use tandem_sip_proto::digest::Credentials;
use tandem_sip_proto::{Message, Uri};

use crate::Attempt;
use crate::formats::HeaderField;

/// An inbound call as its sender has written it.
#[derive(Clone, Copy)]
pub struct Invite<'a> {
    /// The source, and the users of From and To.
    pub call: Attempt<'a>,
    /// The user of the Request-URI; may be empty.
    pub requested: &'a str,
    /// The URIs, whose hosts and parameters may name a project.
    pub uris: RequestUris<'a>,
    /// All header fields.
    pub fields: &'a [HeaderField<'a>],
}

impl Invite<'_> {
    /// The users in its digest credentials, which are not verified yet.
    pub(crate) fn digest_users(&self) -> Vec<Vec<u8>> {
        self.fields
            .iter()
            .filter(|(name, _)| {
                name.eq_ignore_ascii_case(b"Proxy-Authorization")
                    || name.eq_ignore_ascii_case(b"Authorization")
            })
            .filter_map(|(_, value)| Credentials::parse(value).ok())
            .map(|credentials| credentials.username().to_vec())
            .collect()
    }
}

/// The Request-URI of a request, and the URIs in To and From. Any of them may be unknown or malformed.
#[derive(Clone, Copy, Default)]
pub struct RequestUris<'a> {
    request: Option<Uri<'a>>,
    to: Option<Uri<'a>>,
    from: Option<Uri<'a>>,
}

impl<'a> RequestUris<'a> {
    /// Reads the URIs of a received request.
    #[must_use]
    pub fn from_message(request: &'a Message) -> Self {
        Self {
            request: Uri::parse(request.request_uri()).ok(),
            to: request.to().ok().map(|to| to.uri()),
            from: request.from().ok().map(|from| from.uri()),
        }
    }

    /// Only a Request-URI, as in a dry run.
    #[must_use]
    pub fn from_request_uri(text: &'a str) -> Self {
        Self {
            request: Uri::parse(text.as_bytes()).ok(),
            ..Self::default()
        }
    }

    /// The project that the request names by its domain or its registration. A proxy may rewrite the Request-URI, and leaves
    /// To as it is. A `tel:` URI and a service URN have no host, so From counts in their place.
    #[must_use]
    pub fn project(&self, projects: &Projects) -> Option<ProjectId> {
        match self.request {
            Some(uri) if !uri.is_tel() => {
                named_project(uri, projects).or_else(|| named_project(self.to?, projects))
            }
            Some(_) | None => named_project(self.from?, projects),
        }
    }

    /// Whether neither the Request-URI nor From names a project.
    pub(crate) fn only_to_names_project(&self, projects: &Projects) -> bool {
        [self.request, self.from]
            .into_iter()
            .flatten()
            .all(|uri| named_project(uri, projects).is_none())
    }
}

/// A project's trunk registers a Contact with the parameter `line`, and the registrar sends its calls to that URI
/// (RFC 3261 §16.6).
fn named_project(uri: Uri<'_>, projects: &Projects) -> Option<ProjectId> {
    let of_name = |name: &[u8]| projects.of_domain(std::str::from_utf8(name).ok()?);
    uri.param(b"line")
        .flatten()
        .and_then(of_name)
        .or_else(|| of_name(uri.host()))
}
