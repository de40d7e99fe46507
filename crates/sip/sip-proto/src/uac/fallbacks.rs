//! Other forms of an INVITE, for callees that refuse the first one (RFC 3261 §8.1.3.5).

use std::borrow::Cow;

use bytes::Bytes;
use memchr::memmem;

use crate::{Invitation, LocationPart, check_header};

const BOUNDARY: &str = "--tandem-part";
const MULTIPART: &str = "multipart/mixed;boundary=tandem-part";

/// Content of an INVITE that not every callee accepts, and that the call can do without.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct OptionalContent {
    /// Replaces [`Invitation::to`].
    pub to: Option<Vec<u8>>,
    /// Further header fields.
    pub headers: Vec<(String, Vec<u8>)>,
    /// Makes the body multipart, with this part behind the offer (RFC 6442 §4.1).
    pub location: Option<LocationPart>,
}

/// The form of the INVITE that an event belongs to.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct InviteForm {
    /// 0 for the offer of the invitation, 1 for the first further one, and so on.
    pub offer: usize,
    /// Whether the optional content was given up.
    pub lacks_optional: bool,
}

/// The remaining forms of an INVITE. A *form* is one of the SDP offers, with or without the optional content. All
/// offers are tried with the optional content, and then without it.
#[derive(Clone, Default)]
pub(super) struct Fallbacks {
    further_offers: Vec<Bytes>,
    optional: Option<Box<OptionalContent>>,
    form: InviteForm,
}

impl Fallbacks {
    pub(super) fn form(&self) -> InviteForm {
        self.form
    }

    pub(super) fn set_further_offers(&mut self, offers: Vec<Bytes>) {
        self.further_offers = offers;
    }

    /// Content that cannot be written counts as given up.
    pub(super) fn set_optional(&mut self, content: OptionalContent, invitation: &Invitation) {
        let has_valid_part = content.location.as_ref().is_none_or(is_writable);
        self.optional = Some(Box::new(content));
        let checked = self.apply(invitation).check();
        if !has_valid_part || checked.is_err() {
            self.drop_optional();
        }
    }

    pub(super) fn has_optional(&self) -> bool {
        self.optional.is_some()
    }

    /// Returns whether there was optional content.
    pub(super) fn drop_optional(&mut self) -> bool {
        let had_optional = self.optional.take().is_some();
        if had_optional {
            self.form = InviteForm {
                offer: 0,
                lacks_optional: true,
            };
        }
        had_optional
    }

    /// Goes on to the next form that may cure a refusal with this status. Returns `false` if there is none.
    pub(super) fn advance(&mut self, status: u16) -> bool {
        match status {
            415 if self.has_optional() => self.drop_optional(),
            415 | 488 | 606 if self.form.offer < self.further_offers.len() => {
                self.form.offer += 1;
                true
            }
            486 | 487 => false,
            // Servers object to an unknown body with nearly any status.
            400.. => self.drop_optional(),
            _ => false,
        }
    }

    /// The invitation in the current form.
    pub(super) fn apply<'a>(&self, invitation: &'a Invitation) -> Cow<'a, Invitation> {
        let mut current = Cow::Borrowed(invitation);
        let further = self.form.offer.checked_sub(1);
        if let Some(offer) = further.and_then(|index| self.further_offers.get(index)) {
            current.to_mut().body = Some(("application/sdp", offer.clone()));
        }
        if let Some(optional) = &self.optional {
            optional.add_to(current.to_mut());
        }
        current
    }
}

impl OptionalContent {
    fn add_to(&self, invitation: &mut Invitation) {
        if let Some(to) = &self.to {
            invitation.to.clone_from(to);
        }
        invitation.headers.extend(self.headers.iter().cloned());
        if let (Some(location), Some((_, offer))) = (&self.location, &invitation.body) {
            invitation.body = Some((MULTIPART, multipart(offer, location)));
        }
    }
}

/// The part comes from a peer, which must not add a field or a part of its own.
fn is_writable(part: &LocationPart) -> bool {
    check_header("Content-ID", &part.content_id).is_ok()
        && memmem::find(&part.document, BOUNDARY.as_bytes()).is_none()
}

fn multipart(offer: &[u8], location: &LocationPart) -> Bytes {
    let content_id = match location.content_id.as_str() {
        "" => String::new(),
        id => format!("Content-ID: {id}\r\n"),
    };
    let before_offer = format!("{BOUNDARY}\r\nContent-Type: application/sdp\r\n\r\n");
    let before_location = format!(
        "\r\n{BOUNDARY}\r\nContent-Type: application/pidf+xml\r\n{content_id}\
         Content-Disposition: by-reference;handling=optional\r\n\r\n"
    );
    let end = format!("\r\n{BOUNDARY}--\r\n");
    let pieces = [
        before_offer.as_bytes(),
        offer,
        before_location.as_bytes(),
        &location.document,
        end.as_bytes(),
    ];
    pieces.concat().into()
}
