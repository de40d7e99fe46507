//! Keeps secrets and hidden numbers out of the header fields that applications see, as attributes or by RPC.

use tandem_dispatch::{HiddenParty, header_attributes};
use tandem_model::{AssertedAttribute, Attributes, CallId, HeaderRules, attribute};
use tandem_sip_proto::Message;

use super::dialog_tags::DialogTags;
use super::remote_headers::RemoteHeaders;

/// The beginning of every branch (RFC 3261 §8.1.1.7). The rest lets its reader cancel a request, or forge a response.
const BRANCH: &str = "branch=z9hG4bK";
/// The field for the data of contact centres (RFC 7433).
const USER_TO_USER: &str = "User-to-User";
/// The most bytes of a callee's fields that reach its caller's gateway, and the copies of that call.
const MAX_CUSTOM_LINES_LEN: usize = 2_048;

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
        self.attributes_of_fields(|| message.all_headers(), rules)
    }

    /// Like [`Self::attributes`], for some fields of a message.
    pub(crate) fn attributes_of_fields<'m, I>(
        &self,
        fields: impl Fn() -> I,
        rules: Option<&HeaderRules>,
    ) -> Attributes
    where
        I: Iterator<Item = (&'m [u8], &'m [u8])>,
    {
        let shown = || fields().filter(|(name, value)| !self.hides(name, value));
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

    /// The `X-` and `User-to-User` fields that applications may see. The latter always has this spelling, because applications
    /// look it up by name, and peers also write `User-To-User`.
    pub(crate) fn custom_fields(
        &self,
        headers: &RemoteHeaders,
    ) -> impl Iterator<Item = (String, String)> {
        headers
            .to_map(false)
            .into_iter()
            .filter_map(|(name, value)| {
                let name = if name.eq_ignore_ascii_case(USER_TO_USER) {
                    USER_TO_USER.to_owned()
                } else {
                    Some(name).filter(|name| name.starts_with("X-") || name.starts_with("x-"))?
                };
                let value = self.shown(&name, &value)?;
                Some((name, value))
            })
    }

    /// [`Self::custom_fields`] as lines `name:value`. A field that would exceed [`MAX_CUSTOM_LINES_LEN`] is left out.
    pub(crate) fn custom_lines(&self, headers: &RemoteHeaders) -> Box<str> {
        let mut lines = String::new();
        for (name, value) in self.custom_fields(headers) {
            let line = format!("{name}:{value}\n");
            if lines.len() + line.len() <= MAX_CUSTOM_LINES_LEN {
                lines += &line;
            }
        }
        lines.into()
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
