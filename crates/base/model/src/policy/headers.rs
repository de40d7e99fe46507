use super::{InvalidAttribute, read_policy};
use crate::{Attributes, attribute};

/// The most names in `tandem.headers.pass`. Each is compared with every field of an INVITE.
const MAX_PATTERNS: usize = 32;

/// The fields that a second leg never inherits, in lower case.
const PROTECTED: [&str; 68] = [
    // They route a request, or name its dialog.
    "accept-contact",
    "call-id",
    "contact",
    "cseq",
    "join",
    "max-breadth",
    "max-forwards",
    "path",
    "record-route",
    "refer-sub",
    "refer-to",
    "reject-contact",
    "replaces",
    "request-disposition",
    "route",
    "service-route",
    "target-dialog",
    "to",
    "via",
    // They authenticate, or claim a privilege.
    "authentication-info",
    "authorization",
    "resource-priority",
    "security-client",
    "security-server",
    "security-verify",
    "www-authenticate",
    // They identify or locate a party. The profile of the outbound trunk decides on these.
    "anonymity",
    "attestation-info",
    "cc-diversion",
    "date",
    "diversion",
    "from",
    "geolocation",
    "geolocation-routing",
    "history-info",
    "identity",
    "identity-info",
    "origination-id",
    "privacy",
    "referred-by",
    "remote-party-id",
    "reply-to",
    "rpid-privacy",
    // They make a phone answer by itself, so that the caller could listen to its room (RFC 5373).
    "alert-info",
    "answer-mode",
    "call-info",
    "priv-answer-mode",
    // They describe the sender's SIP stack, or its session.
    "accept",
    "accept-encoding",
    "accept-language",
    "allow",
    "allow-events",
    "event",
    "expires",
    "feature-caps",
    "mime-version",
    "min-se",
    "rack",
    "reason",
    "recv-info",
    "require",
    "rseq",
    "server",
    "session-expires",
    "session-id",
    "supported",
    "timestamp",
    "user-agent",
];
/// A carrier trusts the `P-` fields of its customer (RFC 3325), and `Content-` fields describe our own body.
const PROTECTED_PREFIXES: [&str; 3] = ["p-", "content-", "proxy-"];

/// The header fields for the calls that a rule's caller is forwarded or transferred to. A rule sets them by the
/// attributes `tandem.headers.*`.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct HeaderPolicy {
    /// Names, which may end in `*`.
    patterns: Vec<Box<str>>,
    added: InheritedFields,
}

/// The header fields that a second leg inherits, in their order. Each can be written into an INVITE as it is.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct InheritedFields(Vec<(Box<str>, Box<str>)>);

/// Why a field cannot be inherited. The text is a remedy.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotInherited {
    /// The name is no token (RFC 3261 §25.1).
    #[error("write a header name of letters, digits and hyphens, such as X-Case")]
    Name,
    /// The field routes, authenticates or identifies a call, or belongs to the SIP stack.
    #[error(
        "headers of routing, authentication, identity and the SIP stack are never passed on: name others, such as User-to-User"
    )]
    Protected,
    /// The value has a control character, which could begin another field.
    #[error("write the value in one line, without control characters")]
    Value,
    /// The field exceeds one of the bounds of [`InheritedFields`].
    #[error(
        "write at most {} headers, with {} bytes in all",
        InheritedFields::MAX_FIELDS,
        InheritedFields::MAX_LEN
    )]
    TooLarge,
}

impl HeaderPolicy {
    /// Reads the attributes of a rule. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(attribute::HEADERS_PREFIX, attributes, Self::set)
    }

    /// The fields with a fixed value.
    #[must_use]
    pub fn added(&self) -> &InheritedFields {
        &self.added
    }

    /// The position of the first name in `tandem.headers.pass` that matches; `None` if the field is not passed on.
    #[must_use]
    pub fn rank(&self, name: &str) -> Option<usize> {
        self.patterns
            .iter()
            .position(|pattern| match pattern.strip_suffix('*') {
                Some(prefix) => has_prefix(name, prefix),
                None => pattern.eq_ignore_ascii_case(name),
            })
            .filter(|_| InheritedFields::check_name(name).is_ok())
    }

    fn set(&mut self, name: &str, value: &str, _: &Attributes) -> Result<(), String> {
        if name == attribute::HEADERS_PASS {
            self.patterns = patterns(value)?;
            return Ok(());
        }
        let field = name
            .strip_prefix(attribute::HEADERS_ADD)
            .ok_or_else(|| attribute::unknown_name(name))?;
        if self.added.has(field) {
            return Err("write each header once: case does not matter in its name".to_owned());
        }
        self.added
            .push(field, value)
            .map_err(|error| error.to_string())
    }
}

impl InheritedFields {
    /// The most fields.
    pub const MAX_FIELDS: usize = 32;
    /// The most bytes in all names and values. Many peers read no more than 4 KiB of a message over UDP.
    pub const MAX_LEN: usize = 2048;

    /// Appends a field. A name may be repeated.
    ///
    /// # Errors
    /// [`NotInherited`].
    pub fn push(&mut self, name: &str, value: &str) -> Result<(), NotInherited> {
        Self::check_name(name)?;
        if value.contains(|letter: char| letter.is_control() && letter != '\t') {
            return Err(NotInherited::Value);
        }
        let len: usize = self
            .iter()
            .chain([(name, value)])
            .map(|(name, value)| name.len() + value.len())
            .sum();
        if self.0.len() >= Self::MAX_FIELDS || len > Self::MAX_LEN {
            return Err(NotInherited::TooLarge);
        }
        self.0.push((name.into(), value.into()));
        Ok(())
    }

    /// Checks that a field with this name may be inherited.
    ///
    /// # Errors
    /// [`NotInherited::Name`] or [`NotInherited::Protected`].
    pub fn check_name(name: &str) -> Result<(), NotInherited> {
        if name.is_empty() || !is_token(name) {
            return Err(NotInherited::Name);
        }
        // Single letters are the compact forms of standard fields (RFC 3261 §7.3.3).
        if name.len() == 1
            || has_protected_prefix(name)
            || PROTECTED.iter().any(|one| one.eq_ignore_ascii_case(name))
        {
            return Err(NotInherited::Protected);
        }
        Ok(())
    }

    /// Whether a field has this name, in any case.
    #[must_use]
    pub fn has(&self, name: &str) -> bool {
        self.iter().any(|(own, _)| own.eq_ignore_ascii_case(name))
    }

    /// The names and values.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (&**name, &**value))
    }
}

/// Joins the values of each repeated name with commas, which means the same (RFC 3261 §7.3.1). The headers of a trunk or a
/// request hold one value for a name.
#[must_use]
pub fn combine_fields(
    fields: impl IntoIterator<Item = (Box<str>, Box<str>)>,
) -> Vec<(Box<str>, Box<str>)> {
    let mut combined: Vec<(Box<str>, Box<str>)> = Vec::new();
    for (name, value) in fields {
        match combined
            .iter_mut()
            .find(|(own, _)| own.eq_ignore_ascii_case(&name))
        {
            Some((_, values)) => *values = format!("{values},{value}").into(),
            None => combined.push((name, value)),
        }
    }
    combined
}

fn patterns(list: &str) -> Result<Vec<Box<str>>, String> {
    let patterns: Vec<Box<str>> = list.split(',').map(|one| one.trim().into()).collect();
    if patterns.len() > MAX_PATTERNS {
        return Err(format!("write at most {MAX_PATTERNS} names"));
    }
    for (index, pattern) in patterns.iter().enumerate() {
        check_pattern(pattern).map_err(|error| format!("in name {}, {error}", index + 1))?;
    }
    Ok(patterns)
}

fn check_pattern(pattern: &str) -> Result<(), NotInherited> {
    match pattern.strip_suffix('*') {
        None => InheritedFields::check_name(pattern),
        Some(prefix) if !is_token(prefix) => Err(NotInherited::Name),
        Some(prefix) if has_protected_prefix(prefix) => Err(NotInherited::Protected),
        Some(_) => Ok(()),
    }
}

/// A token of SIP may also have `*`, which here would look like a wildcard.
fn is_token(text: &str) -> bool {
    text.bytes()
        .all(|octet| octet.is_ascii_alphanumeric() || b"-.!%_+`'~".contains(&octet))
}

fn has_protected_prefix(name: &str) -> bool {
    PROTECTED_PREFIXES
        .iter()
        .any(|prefix| has_prefix(name, prefix))
}

fn has_prefix(name: &str, prefix: &str) -> bool {
    name.get(..prefix.len())
        .is_some_and(|start| start.eq_ignore_ascii_case(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn policy(name: &str, value: &str) -> Result<HeaderPolicy, String> {
        HeaderPolicy::of(&[(name.into(), value.into())].into())
            .map(Option::unwrap_or_default)
            .map_err(|error| error.to_string())
    }

    #[test]
    fn names_match_in_any_case_and_by_prefix() {
        let policy = policy(attribute::HEADERS_PASS, "User-to-User, X-*").expect("valid");
        let ranks = ["user-to-user", "x-case", "User-to-User2", "Xylophone"];
        assert_eq!(
            ranks.map(|name| policy.rank(name)),
            [Some(0), Some(1), None, None]
        );
    }

    #[test]
    fn wildcard_passes_no_protected_field() {
        let policy = policy(attribute::HEADERS_PASS, "*").expect("valid");
        assert_eq!(policy.rank("Subject"), Some(0));
        for name in [
            "Route",
            "Proxy-Authorization",
            "P-Asserted-Identity",
            "DIVERSION",
            "y",
            "Call-Info",
        ] {
            assert_eq!(policy.rank(name), None, "{name}");
        }
    }

    #[test]
    fn wrong_settings_have_a_remedy() {
        let long = "a".repeat(InheritedFields::MAX_LEN);
        for (name, value, remedy) in [
            ("pass", "X-A,Route", "in name 2, headers of routing"),
            ("pass", "P-*", "never passed on"),
            ("pass", "X-*-Id", "write a header name"),
            ("pass", "X-A X-B", "write a header name"),
            ("add.From", "<sip:a@b>", "never passed on"),
            ("add.X-A", "1\r\nRoute: <sip:a>", "in one line"),
            ("add.X-A", &long, "2048 bytes"),
        ] {
            let error = policy(&format!("tandem.headers.{name}"), value).expect_err(name);
            assert!(error.contains(remedy), "{error}");
        }
    }

    #[test]
    fn number_of_fields_is_bounded() {
        let mut fields = InheritedFields::default();
        let accepted = (0..40).filter(|_| fields.push("X-A", "1").is_ok());
        assert_eq!(accepted.count(), InheritedFields::MAX_FIELDS);
    }
}
