//! Request metadata, the same over HTTP and gRPC.

use std::net::IpAddr;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use percent_encoding::percent_decode_str;
use ring::digest::{SHA256, digest};
use tandem_catalog::{Actor, Guard, GuardVerdict, Origin, Projects};
use tandem_control_plane::once;
use tandem_membership::enrolment::Secret;
use tandem_model::{EventId, ProjectId, Revision, RoomName};
use tandem_settings::read_room_name;

use crate::ApiError;
use crate::auth::Caller;
use crate::missing_nodes::MissingNodes;
use crate::warnings::PendingWarnings;

/// The part of a client's timeout that is reserved for sending the response.
const RESPONSE_RESERVE: Duration = Duration::from_millis(500);
/// The longest idempotency key, in bytes.
const MAX_KEY_LEN: usize = 255;
/// Begins an idempotency key that its client keeps as secret as the result, which a repeat may therefore show again.
const SECRET_KEY_PREFIX: &str = "secret-";
/// The fewest bytes after that prefix: 128 bits in hexadecimal digits.
const MIN_SECRET_KEY_LEN: usize = 32;

/// The longest comment, in bytes. The journal keeps it for ever.
const MAX_COMMENT_LEN: usize = 4_096;

/// Replaces a header value that is not text, so that the header does not count as absent.
pub const NO_TEXT: &str = "\u{fffd}";

const EXPECTED: &str = "tandem-expected-revision";
const IF_MATCH: &str = "if-match";
const WAIT: &str = "tandem-wait-revision";
pub(crate) const COMMENT: &str = "tandem-comment";
const KEY: &str = "idempotency-key";
/// The header by which the operator, or a key for all projects, acts in another project.
pub const PROJECT: &str = "tandem-project";
/// The header that asks for a guard of this duration. In a response, it has the guarded revision.
pub const GUARD: &str = "tandem-guard";

/// Request metadata.
#[derive(Clone, Debug, Default)]
pub struct Context {
    pub caller: Caller,
    /// The client, for the history. `None` for requests of a node.
    pub origin: Option<Origin>,
    /// The reason for a write, for the history; may be empty.
    pub comment: Box<str>,
    /// Refuse a write unless the catalog is at this revision.
    pub expected_revision: Option<Revision>,
    /// How long a guard is to watch the write.
    pub guard: Option<Duration>,
    /// The revision whose guard the write has started. Clones share it.
    pub guarded_revision: Arc<OnceLock<Revision>>,
    /// For the undo by a guard: the guarded revision, and the verdict that is recorded with the undo.
    pub ended_guard: Option<Arc<(Revision, GuardVerdict)>>,
    /// Respond only after this node has applied this revision.
    pub wait_revision: Option<Revision>,
    /// The ID of the event that a write records. A repeat with the same ID is not recorded again.
    pub event_id: Option<EventId>,
    /// Whether the ID comes from the client's idempotency key, so that the request may be a repeat.
    pub has_idempotency_key: bool,
    /// Derived from an idempotency key that the client keeps secret. Only with one does a repeat get the secret of its result.
    pub request_secret: Option<Secret>,
    /// A hash of the body of a write with an idempotency key, at the node that serves it. Clones share it.
    pub digest: Arc<OnceLock<String>>,
    /// When the client stops waiting.
    pub deadline: Option<Instant>,
    /// Whether another node has forwarded the request. Then it is not forwarded again.
    pub is_forwarded: bool,
    /// Whether the other nodes were asked, and none that has answered has the request's call or room.
    pub has_no_host: bool,
    /// Whether a follower serves the write, only to learn whether its leader could read it.
    pub is_trial: bool,
    /// Whether the log has recorded or refused a command of this request. Clones share it.
    pub is_decided: Arc<AtomicBool>,
    /// The nodes whose part of the answer is missing.
    pub missing_nodes: MissingNodes,
    /// The warnings about the request's writes, which the dispatcher adds to the response.
    pub warnings: PendingWarnings,
    /// The most bytes of the items in a page; `None` if the client's protocol has no limit.
    pub max_page_len: Option<usize>,
}

impl Context {
    /// The requester, as the history names it. A guard acts with its author's rights, but under its own name.
    #[must_use]
    pub fn actor(&self) -> Actor {
        let key = match self.ended_guard {
            Some(_) => Guard::ACTOR,
            None => self.caller.key(),
        };
        Actor {
            key: key.into(),
            origin: self.origin.clone(),
            project: self.project(),
        }
    }

    /// The project that the request acts in.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        self.caller.project()
    }

    /// Reads the name of a room in the request's project.
    ///
    /// # Errors
    /// `invalid_argument` for an empty or too long name.
    pub fn room_name(&self, field: &str, text: &str) -> Result<RoomName, ApiError> {
        Ok(read_room_name(field, text)?.in_project(self.project()))
    }

    /// Sets the time at which the client stops waiting, from now.
    pub fn with_timeout(self, timeout: Duration) -> Self {
        Self {
            deadline: Some(Instant::now() + timeout),
            ..self
        }
    }

    /// Sets the comment from the body of a request. An empty one keeps that of the header.
    ///
    /// # Errors
    /// `invalid_argument` for more than 4,096 bytes.
    pub fn with_comment(&self, comment: &str) -> Result<Self, ApiError> {
        let mut context = self.clone();
        if !comment.is_empty() {
            context.comment = bounded_comment("comment", comment)?;
        }
        Ok(context)
    }

    /// Whether the client may be repeating a request with a key that others could know or guess.
    #[must_use]
    pub fn may_be_replayed(&self) -> bool {
        self.has_idempotency_key && self.request_secret.is_none()
    }

    /// The time left for the work, without the reserve for the response but never less than it. `None` if the client sets no
    /// timeout.
    pub fn time_left(&self) -> Option<Duration> {
        let left = self.deadline?.saturating_duration_since(Instant::now());
        Some(left.saturating_sub(RESPONSE_RESERVE).max(RESPONSE_RESERVE))
    }

    /// Reads headers or gRPC metadata; `header` returns an empty text for an absent one.
    ///
    /// # Errors
    /// An unreadable value: ignoring it would make a write unconditional, or a read too early.
    pub fn read<'a>(
        caller: Caller,
        projects: &Projects,
        client: Option<IpAddr>,
        method: &str,
        header: impl Fn(&'static str) -> &'a str,
    ) -> Result<Self, ApiError> {
        let caller = caller.in_named_project(header(PROJECT), projects)?;
        let expected = revision(EXPECTED, header(EXPECTED))?;
        let matched = if_match(header(IF_MATCH))?;
        if let (Some(expected), Some(matched)) = (expected, matched)
            && expected != matched
        {
            let text = format!(
                "{IF_MATCH} has revision {matched}, but {EXPECTED} has {expected}: send one of them"
            );
            return Err(ApiError::invalid(text).with("field", IF_MATCH));
        }
        let key = header(KEY);
        if key.len() > MAX_KEY_LEN {
            let text = format!(
                "{KEY} has {} bytes, and the maximum is {MAX_KEY_LEN}: send a shorter key",
                key.len()
            );
            return Err(ApiError::invalid(text).with("field", KEY));
        }
        let event_id = match key {
            // Every request gets an ID, so that its retries between nodes are recorded only once.
            "" => EventId::from_random(rand::random()),
            // Derived, so that every node finds the same ID. The API key and the method keep the keys of different
            // clients and methods apart.
            key => once::event_id(&[&caller.project().qualify(caller.key()), method, key]),
        };
        let origin = |client| Origin::new(client, &caller.identity, header("user-agent"));
        Ok(Self {
            origin: client.map(origin),
            comment: comment(header(COMMENT))?,
            caller,
            expected_revision: expected.or(matched),
            guard: guard_duration(header(GUARD))?,
            guarded_revision: Arc::default(),
            ended_guard: None,
            wait_revision: revision(WAIT, header(WAIT))?,
            request_secret: request_secret(&event_id, key),
            event_id: Some(event_id),
            has_idempotency_key: !key.is_empty(),
            digest: Arc::default(),
            deadline: None,
            is_forwarded: false,
            has_no_host: false,
            is_trial: false,
            is_decided: Arc::default(),
            missing_nodes: MissingNodes::default(),
            warnings: PendingWarnings::default(),
            max_page_len: None,
        })
    }
}

/// The log has only the event ID, from which the key cannot be computed.
fn request_secret(event_id: &EventId, key: &str) -> Option<Secret> {
    let random = key
        .strip_prefix(SECRET_KEY_PREFIX)
        .filter(|random| random.len() >= MIN_SECRET_KEY_LEN)?;
    Secret::from_bytes(digest(&SHA256, format!("{event_id} {random}").as_bytes()).as_ref())
}

/// Reads the header, which is percent-encoded, because browsers and gRPC only send ASCII.
fn comment(text: &str) -> Result<Box<str>, ApiError> {
    if text == NO_TEXT {
        let text = format!("{COMMENT} is not ASCII: percent-encode it as UTF-8");
        return Err(ApiError::invalid(text).with("field", COMMENT));
    }
    bounded_comment(COMMENT, &percent_decode_str(text).decode_utf8_lossy())
}

fn bounded_comment(field: &'static str, comment: &str) -> Result<Box<str>, ApiError> {
    let length = comment.len();
    if length > MAX_COMMENT_LEN {
        let text =
            format!("{field} has {length} bytes, and the maximum is {MAX_COMMENT_LEN}: shorten it");
        return Err(ApiError::invalid(text).with("field", field));
    }
    Ok(comment.into())
}

/// Reads [`GUARD`], in whole seconds.
pub(crate) fn guard_duration(text: &str) -> Result<Option<Duration>, ApiError> {
    if text.is_empty() {
        return Ok(None);
    }
    let duration = humantime::parse_duration(text)
        .ok()
        .filter(|duration| Guard::DURATIONS.contains(duration))
        .ok_or_else(|| {
            let [min, max] = [Guard::DURATIONS.start(), Guard::DURATIONS.end()]
                .map(|limit| humantime::format_duration(*limit));
            let text = format!(
                "{GUARD}: {text:?} is not a duration from {min} to {max}: send one such as 10m"
            );
            ApiError::invalid(text).with("field", GUARD)
        })?;
    Ok(Some(Duration::from_secs(duration.as_secs())))
}

fn revision(name: &'static str, text: &str) -> Result<Option<Revision>, ApiError> {
    if text.is_empty() {
        return Ok(None);
    }
    text.parse()
        .map(|number| Some(Revision(number)))
        .map_err(|_| {
            ApiError::invalid(format!(
                "{name}: {text:?} is not a revision: send the number from a Tandem-Revision header"
            ))
            .with("field", name)
        })
}

/// Reads `If-Match` (RFC 9110 §13.1.1): `*` or one strong entity tag, which is a revision. Others are refused.
fn if_match(text: &str) -> Result<Option<Revision>, ApiError> {
    match text.trim() {
        "" | "*" => Ok(None),
        tag => {
            let quoted = tag.strip_prefix('"').and_then(|tag| tag.strip_suffix('"'));
            revision(IF_MATCH, quoted.unwrap_or(tag))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Code;

    fn read(headers: &[(&str, &'static str)]) -> Result<Context, ApiError> {
        Context::read(
            Caller::default(),
            &Projects::default(),
            None,
            "livekit.SIP/DeleteSIPTrunk",
            |name| {
                let found = headers.iter().find(|(header, _)| *header == name);
                found.map_or("", |(_, value)| value)
            },
        )
    }

    #[test]
    fn condition_from_either_header() {
        for (headers, expected) in [
            (&[][..], None),
            (&[(EXPECTED, "7")], Some(7)),
            (&[(IF_MATCH, "\"7\"")], Some(7)),
            (&[(IF_MATCH, " 7 ")], Some(7)),
            (&[(IF_MATCH, "*")], None),
            (&[(IF_MATCH, "*"), (EXPECTED, "7")], Some(7)),
            (&[(IF_MATCH, "\"7\""), (EXPECTED, "7")], Some(7)),
        ] {
            let context = read(headers).expect("readable");
            assert_eq!(
                context.expected_revision,
                expected.map(Revision),
                "{headers:?}"
            );
        }
    }

    #[test]
    fn unreadable_headers() {
        let long = "k".repeat(MAX_KEY_LEN + 1).leak();
        for (headers, field) in [
            (&[(EXPECTED, "-1")][..], EXPECTED),
            (&[(EXPECTED, "\u{fffd}")], EXPECTED),
            (&[(IF_MATCH, "\"x\"")], IF_MATCH),
            (&[(IF_MATCH, "W/\"7\"")], IF_MATCH),
            (&[(IF_MATCH, "\"7\", \"8\"")], IF_MATCH),
            (&[(IF_MATCH, "\"8\""), (EXPECTED, "7")], IF_MATCH),
            (&[(WAIT, "soon")], WAIT),
            (&[(GUARD, "600")], GUARD),
            (&[(GUARD, "9s")], GUARD),
            (&[(GUARD, "10M")], GUARD),
            (&[(GUARD, NO_TEXT)], GUARD),
            (&[(KEY, long)], KEY),
            (&[(COMMENT, NO_TEXT)], COMMENT),
        ] {
            let error = read(headers).expect_err(field);
            assert_eq!(error.code, Code::InvalidArgument);
            assert_eq!(error.meta.get("field").map(String::as_str), Some(field));
        }
    }

    #[test]
    fn only_a_long_marked_key_is_secret() {
        let secret = |key| read(&[(KEY, key)]).expect("readable").request_secret;
        let key = "secret-0123456789abcdef0123456789abcdef";
        assert!(secret(key).is_some_and(|first| secret(key) == Some(first)));
        assert_ne!(
            secret(key),
            secret("secret-1123456789abcdef0123456789abcdef")
        );
        assert_eq!(secret("secret-1"), None);
        assert_eq!(secret("0123456789abcdef0123456789abcdef0123456789"), None);
    }

    #[test]
    fn event_ids_from_idempotency_keys() {
        let id = |headers| read(headers).expect("readable").event_id;
        assert_eq!(id(&[(KEY, "k")]), id(&[(KEY, "k")]));
        assert_ne!(id(&[(KEY, "k")]), id(&[(KEY, "l")]));
        assert_ne!(id(&[]), id(&[]));
    }
}
