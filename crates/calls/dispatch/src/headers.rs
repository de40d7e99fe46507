use std::borrow::Cow;
use std::collections::BTreeMap;

use tandem_model::{
    Attributes, DispatchRule, HeaderRules, InboundTrunk, IncludeHeaders, attribute,
};

/// Headers of providers that always become attributes. All begin with `X-`.
const WELL_KNOWN: [(&str, &str); 10] = [
    ("X-Twilio-AccountSid", attribute::TWILIO_ACCOUNT_SID),
    ("X-Twilio-CallSid", attribute::TWILIO_CALL_SID),
    ("X-call_leg_id", attribute::TELNYX_CALL_LEG_ID),
    ("X-call_session_id", attribute::TELNYX_CALL_SESSION_ID),
    ("X-Amzn-ConnectContactId", attribute::AMAZON_CONTACT_ID),
    (
        "X-Amzn-ConnectInitialContactId",
        attribute::AMAZON_INITIAL_CONTACT_ID,
    ),
    ("X-Amzn-SourceAccount", attribute::AMAZON_SOURCE_ACCOUNT),
    ("X-Amzn-SourceArn", attribute::AMAZON_SOURCE_ARN),
    ("X-Amzn-TargetArn", attribute::AMAZON_TARGET_ARN),
    ("X-Lk-Test-Id", attribute::LKTEST_ID),
];

/// A digest lets its reader guess the password offline, so these never become attributes.
const CREDENTIALS: [&str; 2] = ["Authorization", "Proxy-Authorization"];

/// The maximum number of attributes from included headers; further headers are left out.
const MAX_ATTRIBUTES: usize = 128;

/// Turns the headers of an INVITE into attributes: the included headers, then the well-known ones, then the mapped
/// ones. Later ones overwrite earlier ones.
///
/// `fields` is called several times and returns names and values as they were sent. The values of a repeated header
/// are joined by commas, in their order (RFC 3261 §7.3.1).
#[must_use]
pub fn header_attributes<'a, I>(fields: impl Fn() -> I, rules: Option<&HeaderRules>) -> Attributes
where
    I: Iterator<Item = (&'a [u8], &'a [u8])>,
{
    let fields = || fields().filter(|(name, _)| !is_credential(name));
    let mut included = BTreeMap::<String, Vec<&[u8]>>::new();
    let is_included = |name: &[u8]| match rules.map_or(IncludeHeaders::None, |rules| rules.include)
    {
        IncludeHeaders::None => false,
        IncludeHeaders::X => is_extension(name),
        IncludeHeaders::All => true,
    };
    for (name, value) in fields().filter(|(name, _)| is_included(name)) {
        let name = format!("{}{}", attribute::HEADER, text(name).to_ascii_lowercase());
        if included.len() < MAX_ATTRIBUTES || included.contains_key(&name) {
            included.entry(name).or_default().push(value);
        }
    }
    let mut attributes: Attributes = included
        .into_iter()
        .map(|(name, values)| (name.into(), joined(&values)))
        .collect();
    let custom = rules
        .iter()
        .flat_map(|rules| &rules.to_attributes)
        .map(|(header, name)| (&**header, &**name));
    // The peer chooses the values of header fields, and must not tie its participant to another call or account.
    let custom = custom.filter(|(_, name)| !attribute::is_reserved(name));
    // All well-known fields begin with `X-`, so one pass over the fields can save ten.
    let well_known = if fields().any(|(name, _)| is_extension(name)) {
        &WELL_KNOWN[..]
    } else {
        &[]
    };
    for (header, name) in well_known.iter().copied().chain(custom) {
        let found = fields().filter(|(other, _)| other.eq_ignore_ascii_case(header.as_bytes()));
        let values: Vec<_> = found.map(|(_, value)| value).collect();
        if !values.is_empty() {
            attributes.insert(name.into(), joined(&values));
        }
    }
    attributes
}

/// The header rules of a call: the trunk's, overridden by the rule's own. Of the two `include` settings, the wider one
/// applies.
#[must_use]
pub fn header_rules<'a>(
    trunk: Option<&'a InboundTrunk>,
    rule: &DispatchRule,
) -> Option<Cow<'a, HeaderRules>> {
    let of_trunk = trunk.map(|trunk| &trunk.spec.headers);
    let Some(options) = &rule.spec.options else {
        return of_trunk.map(Cow::Borrowed);
    };
    let mut merged = of_trunk.cloned().unwrap_or_default();
    merged.include = merged.include.max(options.headers.include);
    let own = options.headers.to_attributes.iter();
    merged
        .to_attributes
        .extend(own.map(|(header, name)| (header.clone(), name.clone())));
    Some(Cow::Owned(merged))
}

fn is_credential(name: &[u8]) -> bool {
    CREDENTIALS
        .iter()
        .any(|other| name.eq_ignore_ascii_case(other.as_bytes()))
}

fn is_extension(name: &[u8]) -> bool {
    matches!(name, [b'x' | b'X', b'-', ..])
}

fn joined(values: &[&[u8]]) -> Box<str> {
    text(&values.join(&b", "[..]))
}

fn text(octets: &[u8]) -> Box<str> {
    String::from_utf8_lossy(octets).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIELDS: [(&[u8], &[u8]); 5] = [
        (b"proxy-authorization", b"Digest response=1"),
        (b"X-Account", b"7"),
        (b"x-twilio-callsid", b"CA1"),
        (b"Subject", b"lunch"),
        (b"X-Account", b"8"),
    ];

    fn made(include: IncludeHeaders, mapped: &[(&str, &str)]) -> Vec<(String, String)> {
        let rules = HeaderRules {
            include,
            to_attributes: mapped
                .iter()
                .map(|(header, name)| ((*header).into(), (*name).into()))
                .collect(),
            ..HeaderRules::default()
        };
        let attributes = header_attributes(|| FIELDS.into_iter(), Some(&rules));
        attributes
            .iter()
            .map(|(name, value)| (name.to_string(), value.to_string()))
            .collect()
    }

    fn expected(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
        pairs
            .iter()
            .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
            .collect()
    }

    #[test]
    fn no_field_becomes_a_reserved_attribute() {
        let names = attribute::ALL.iter().map(attribute::Definition::name);
        for name in names.filter(|name| attribute::is_reserved(name)) {
            let rules = HeaderRules {
                to_attributes: [("X-Id".into(), name.into())].into(),
                ..HeaderRules::default()
            };
            let fields = || [(&b"X-Id"[..], &b"other"[..])].into_iter();
            assert_eq!(header_attributes(fields, Some(&rules)), Attributes::new());
        }
    }

    #[test]
    fn included_and_mapped_headers() {
        let known = ("sip.twilio.callSid", "CA1");
        let x = [
            ("sip.h.x-account", "7, 8"),
            ("sip.h.x-twilio-callsid", "CA1"),
            known,
        ];
        let all = [("sip.h.subject", "lunch"), x[0], x[1], known];
        let mapped = [
            ("subject", "topic"),
            ("X-Missing", "nothing"),
            ("X-Account", "account"),
        ];
        let cases = [
            (made(IncludeHeaders::None, &[]), expected(&[known])),
            (made(IncludeHeaders::X, &[]), expected(&x)),
            (made(IncludeHeaders::All, &[]), expected(&all)),
            (
                made(IncludeHeaders::None, &mapped),
                expected(&[("account", "7, 8"), known, ("topic", "lunch")]),
            ),
        ];
        for (made, expected) in cases {
            assert_eq!(made, expected);
        }
    }
}
