//! Keeps secrets and hidden numbers out of the header fields that applications see, as attributes or by RPC.

use tandem_dispatch::{HiddenParty, header_attributes};
use tandem_model::{AssertedAttribute, Attributes, CallId, HeaderRules, attribute};
use tandem_sip_proto::Message;

use super::dialog_tags::DialogTags;

/// The beginning of every branch (RFC 3261 §8.1.1.7). The rest lets its reader cancel a request, or forge a response.
const BRANCH: &str = "branch=z9hG4bK";

/// The filter for the messages of one peer.
pub(crate) struct HeaderFilter<'a> {
    tags: DialogTags<'a>,
    hidden: Option<HiddenParty>,
    /// The names of further fields to leave out.
    secret_fields: Vec<Box<str>>,
}

impl<'a> HeaderFilter<'a> {
    /// `hidden` is the peer, if the room must not see its number.
    pub(crate) fn new(tags: DialogTags<'a>, hidden: Option<HiddenParty>) -> Self {
        Self {
            tags,
            hidden,
            secret_fields: Vec::new(),
        }
    }

    /// Also leaves out the fields with these names.
    pub(crate) fn without_fields(self, secret_fields: Vec<Box<str>>) -> Self {
        Self {
            secret_fields,
            ..self
        }
    }

    /// The attributes that the rules make from the header fields of a message.
    pub(crate) fn attributes(&self, message: &Message, rules: Option<&HeaderRules>) -> Attributes {
        let shown = || {
            let fields = message.all_headers();
            fields.filter(|(name, value)| !self.hides(name, value))
        };
        let mut attributes = header_attributes(shown, rules);
        for value in attributes.values_mut() {
            *value = self.without_secrets(value).into();
        }
        attributes
    }

    /// The attributes with the Call-ID and the peer's tag. Some peers build these from the number.
    pub(crate) fn dialog_attributes(&self, sip_call_id: &[u8], remote_tag: &[u8]) -> Attributes {
        let names = [
            (attribute::CALL_ID_FULL, sip_call_id),
            (attribute::CALL_TAG, remote_tag),
        ];
        let shown = |(name, value): (&str, &[u8])| {
            let value = self.shown("", &String::from_utf8_lossy(value))?;
            (!value.is_empty()).then(|| (name.into(), value.into()))
        };
        names.into_iter().filter_map(shown).collect()
    }

    /// The value of a field as applications may see it; `None` if they may not.
    pub(crate) fn shown(&self, name: &str, value: &str) -> Option<String> {
        let is_hidden = self.hides(name.as_bytes(), value.as_bytes());
        (!is_hidden).then(|| self.without_secrets(value))
    }

    /// Whether an attribute that was made from a header field shows a hidden number.
    pub(crate) fn hides_attribute(&self, name: &str, value: &str) -> bool {
        let field = name.strip_prefix(attribute::HEADER).unwrap_or_default();
        let is_personal = AssertedAttribute::PERSONAL
            .iter()
            .any(|one| one.name() == name);
        (is_personal && self.hidden.is_some()) || self.hides(field.as_bytes(), value.as_bytes())
    }

    fn hides(&self, name: &[u8], value: &[u8]) -> bool {
        self.hidden
            .as_ref()
            .is_some_and(|party| party.is_shown_by(name, value))
            || self
                .secret_fields
                .iter()
                .any(|secret| secret.as_bytes().eq_ignore_ascii_case(name))
    }

    fn without_secrets(&self, value: &str) -> String {
        // Nearly no value has a secret, and `contains` is much faster than preparing the searches below.
        if !value.contains(CallId::PREFIX) && !value.contains(BRANCH) {
            return value.to_owned();
        }
        let value = self.tags.without_secrets(value);
        let mut parts = value.split(BRANCH);
        let mut shown = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            shown.push_str(BRANCH);
            shown.push_str(part.trim_start_matches(|letter| !matches!(letter, ';' | ',')));
        }
        shown
    }
}
