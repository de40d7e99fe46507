//! The last forwarding of a call, from Diversion (RFC 5806) or History-Info (RFC 7044).

use tandem_sip_proto::{NameAddr, Uri};

use super::{is_private, parameter};

/// The causes of History-Info, with the reasons of Diversion that mean the same (RFC 7544 §5).
const REASONS: [(&str, &str); 7] = [
    ("302", "unconditional"),
    ("404", "unknown"),
    ("408", "no-answer"),
    ("480", "deflection"),
    ("486", "user-busy"),
    ("487", "deflection"),
    ("503", "unavailable"),
];

/// The default stands for a call that was not forwarded.
#[derive(Default)]
pub(super) struct Forwarding<'a> {
    /// `None` if the forwarding party asks for privacy.
    pub(super) from: Option<Uri<'a>>,
    pub(super) reason: Option<String>,
}

impl<'a> Forwarding<'a> {
    /// The latest Diversion comes first.
    pub(super) fn of_diversions(diversions: &[NameAddr<'a>]) -> Option<Self> {
        let latest = diversions.first()?;
        Some(Self {
            from: (!is_private(latest)).then(|| latest.uri()),
            reason: parameter(latest, "reason"),
        })
    }

    /// The latest entry comes last. Proxies add entries too, so a forwarding is an entry with a cause (RFC 4458) or with
    /// `mp`, or else one with another user than the entry before it.
    pub(super) fn of_history(entries: &[NameAddr<'a>]) -> Option<Self> {
        let pairs = || entries.iter().zip(entries.iter().skip(1)).rev();
        let is_marked =
            |entry: &NameAddr<'_>| reason(entry).is_some() || entry.param(b"mp").is_some();
        // `rc` marks the Contact of a registered user, who is still the same party.
        let is_other_user = |before: &NameAddr<'_>, entry: &NameAddr<'_>| {
            entry.param(b"rc").is_none()
                && entry.uri().user_decoded() != before.uri().user_decoded()
        };
        let (before, target) = pairs()
            .find(|(_, entry)| is_marked(entry))
            .or_else(|| pairs().find(|(before, entry)| is_other_user(before, entry)))?;
        // After a fork, the entry before the target is a sibling. `mp` then names the party that was called.
        let parent = parameter(target, "mp").and_then(|index| {
            let has_index =
                |entry: &&NameAddr<'a>| parameter(entry, "index").as_ref() == Some(&index);
            entries.iter().find(has_index)
        });
        let from = parent.unwrap_or(before).uri();
        Some(Self {
            from: Some(from).filter(|from| !hides_history(*from)),
            reason: reason(target).map(str::to_owned),
        })
    }
}

fn reason(entry: &NameAddr<'_>) -> Option<&'static str> {
    let cause = entry.uri().param(b"cause")??;
    let known = REASONS.iter().find(|(known, _)| known.as_bytes() == cause);
    known.map(|(_, reason)| *reason)
}

/// Whether the URI of an entry has `Privacy=history` (RFC 7044 §10.1).
fn hides_history(uri: Uri<'_>) -> bool {
    let headers = String::from_utf8_lossy(uri.headers()).to_ascii_lowercase();
    let mut headers = headers.split(['?', '&']);
    headers.any(|header| header.starts_with("privacy=") && header.contains("history"))
}
