//! The errors of all protocols, and their conversions from those of the log.

pub mod status_details;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use serde::Serialize;
use tandem_catalog::{ApiKeys, Refusal};
use tandem_control_plane::{ExecuteError, JournalError, MembershipError, NotApplied};
use tandem_model::ReasonCode;
use tandem_settings::FieldError;

/// An error response, the same in Twirp and gRPC.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{message}")]
pub struct ApiError {
    pub code: Code,
    /// Text for people.
    pub message: String,
    /// Details for programs, such as `field` and `reason`.
    pub meta: BTreeMap<Cow<'static, str>, String>,
}

macro_rules! codes {
    ($($(#[$doc:meta])* $variant:ident = $name:literal, $status:literal, $grpc:ident;)+) => {
        /// Twirp's error codes.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum Code { $($(#[$doc])* $variant,)+ }

        impl Code {
            /// The name in a Twirp body.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)+ }
            }

            /// The code with this name.
            pub(crate) fn of_name(name: &str) -> Option<Self> {
                match name {
                    $($name => Some(Self::$variant),)+
                    _ => None,
                }
            }

            /// The HTTP status.
            #[must_use]
            pub fn status(self) -> StatusCode {
                let status: u16 = match self { $(Self::$variant => $status,)+ };
                StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR)
            }

            /// The gRPC code.
            #[must_use]
            pub fn grpc(self) -> tonic::Code {
                match self { $(Self::$variant => tonic::Code::$grpc,)+ }
            }
        }
    };
}

codes! {
    /// The request is wrong.
    InvalidArgument = "invalid_argument", 400, InvalidArgument;
    /// The request cannot be decoded.
    Malformed = "malformed", 400, InvalidArgument;
    /// The call was not answered, or the client has disconnected.
    Canceled = "canceled", 408, Cancelled;
    /// The time limit has passed; a write may have been applied.
    DeadlineExceeded = "deadline_exceeded", 408, DeadlineExceeded;
    /// The object does not exist.
    NotFound = "not_found", 404, NotFound;
    /// The method does not exist.
    BadRoute = "bad_route", 404, Unimplemented;
    /// The token is invalid or lacks a grant.
    Unauthenticated = "unauthenticated", 401, Unauthenticated;
    /// The peer refuses the call, or the token's claims forbid the request.
    PermissionDenied = "permission_denied", 403, PermissionDenied;
    /// The peer does not support a value, or the body is too long.
    OutOfRange = "out_of_range", 400, OutOfRange;
    /// An earlier request conflicts with this one.
    AlreadyExists = "already_exists", 409, AlreadyExists;
    /// The current state does not allow the request.
    FailedPrecondition = "failed_precondition", 412, FailedPrecondition;
    /// A limit is reached, or the client reads too slowly.
    ResourceExhausted = "resource_exhausted", 429, ResourceExhausted;
    /// Another change was faster, or the peer ended the request.
    Aborted = "aborted", 409, Aborted;
    /// Not implemented.
    Unimplemented = "unimplemented", 501, Unimplemented;
    /// The request can be retried later.
    Unavailable = "unavailable", 503, Unavailable;
    /// The peer answered with an unknown status.
    Unknown = "unknown", 500, Unknown;
    /// A fault of this server.
    Internal = "internal", 500, Internal;
}

impl ApiError {
    /// An error without meta.
    #[must_use]
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
            meta: BTreeMap::new(),
        }
    }

    /// An error about a wrong request.
    #[must_use]
    pub fn invalid(message: impl Into<String>) -> Self {
        Self::new(Code::InvalidArgument, message)
    }

    /// The error for a project that does not exist, or that the caller cannot see.
    #[must_use]
    pub fn unknown_project() -> Self {
        Self::new(
            Code::NotFound,
            "there is no project with this id or name: see `tandem project list`",
        )
    }

    /// Adds an entry to `meta`.
    #[must_use]
    pub fn with(mut self, key: impl Into<Cow<'static, str>>, value: impl Into<String>) -> Self {
        self.meta.insert(key.into(), value.into());
        self
    }
}

/// Whether an undecided write, which is not known to be recorded or refused by the leader, may have been applied.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Applied {
    /// The write was not applied.
    No,
    /// The write may have been applied.
    Unknown,
}

impl ApiError {
    /// A write that was not applied, and may be retried.
    #[must_use]
    pub fn not_applied(message: impl Into<String>) -> Self {
        Self::new(Code::Unavailable, message).with("applied", "no")
    }

    /// A write that may have happened.
    pub(crate) fn unknown(message: impl Into<String>) -> Self {
        Self::new(Code::DeadlineExceeded, message).with("applied", "unknown")
    }

    /// Whether another catalog might have led to another answer.
    pub(crate) fn may_depend_on_catalog(&self) -> bool {
        const CODES: [Code; 5] = [
            Code::NotFound,
            Code::AlreadyExists,
            Code::InvalidArgument,
            Code::FailedPrecondition,
            Code::Aborted,
        ];
        // These errors come from the log itself, and name the member that stands in the way.
        CODES.contains(&self.code) && !self.meta.contains_key("node_id")
    }

    /// Whether an undecided write may have been applied; `None` if it was decided. A retry needs the same event ID.
    pub(crate) fn undecided(&self) -> Option<Applied> {
        let applied = self.meta.get("applied").map(String::as_str);
        match (self.code, applied) {
            (Code::Unavailable, Some("no")) => Some(Applied::No),
            (Code::DeadlineExceeded, Some(_)) => Some(Applied::Unknown),
            _ => None,
        }
    }
}

impl From<FieldError> for ApiError {
    fn from(error: FieldError) -> Self {
        let invalid = Self::invalid(error.text);
        match error.field {
            Some(field) => invalid.with("field", field),
            None => invalid,
        }
    }
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> Self {
        let text = refusal.to_string();
        match refusal {
            Refusal::Invalid { field, .. } => Self::invalid(text).with("field", field),
            Refusal::NotFound { .. } => Self::new(Code::NotFound, text),
            // `invalid_argument` as in LiveKit. The metadata lets programs recognise a conflict without parsing the
            // text.
            Refusal::Conflict { other, .. } => Self::invalid(text)
                .with("reason", "conflict")
                .with("conflicts_with", other),
            Refusal::ApiKeys {
                reason: reason @ ApiKeys::ADMIN_ONLY,
                ..
            } => Self::new(Code::PermissionDenied, text).with("reason", reason),
            Refusal::ApiKeys { reason, .. } => {
                Self::new(Code::FailedPrecondition, text).with("reason", reason)
            }
            Refusal::LogBudget { .. } => {
                Self::new(Code::ResourceExhausted, text).with("field", "log_megabytes_per_day")
            }
            Refusal::PolicyTests { .. } => {
                let remedy = "correct the change, or change the tests with it: `tandem apply --require-tests`";
                Self::new(Code::FailedPrecondition, text)
                    .with("reason", "policy-tests")
                    .with("remedy", remedy)
            }
            Refusal::RevisionMismatch { actual, .. } => Self::new(Code::Aborted, text)
                .with("reason", "conflict")
                .with("revision", actual.to_string()),
        }
    }
}

/// The `reason` of a change that a member cannot read.
pub(crate) const UPGRADE_NEEDED: &str = "upgrade-needed";

impl From<ExecuteError> for ApiError {
    fn from(error: ExecuteError) -> Self {
        match error {
            ExecuteError::Refused(refusal) => refusal.into(),
            ExecuteError::NameTaken(revision) => Self::new(
                Code::AlreadyExists,
                "this idempotency key was used for another request: send a new key",
            )
            .with("reason", "idempotency-key-used")
            .with("revision", revision.to_string()),
            ExecuteError::ReceiptDropped(revision) => {
                Self::new(Code::AlreadyExists, error.to_string())
                    .with("reason", "idempotency-key-compacted")
                    .with("revision", revision.to_string())
            }
            ExecuteError::NotApplied(NotApplied::TooLarge { .. }) => {
                Self::invalid(error.to_string()).with("applied", "no")
            }
            ExecuteError::NotApplied(NotApplied::UpgradeNeeded { node, .. }) => {
                Self::new(Code::FailedPrecondition, error.to_string())
                    .with("reason", UPGRADE_NEEDED)
                    .with("node_id", node.to_string())
                    .with("applied", "no")
            }
            ExecuteError::NotApplied(NotApplied::JournalsDiffer { node }) => {
                Self::new(Code::FailedPrecondition, error.to_string())
                    .with("reason", "journals-differ")
                    .with("node_id", node.to_string())
            }
            ExecuteError::NotApplied(
                NotApplied::NotLeader { .. }
                | NotApplied::NoQuorum
                | NotApplied::Stopped
                | NotApplied::VaultKeyMissing { .. }
                | NotApplied::DiskFull
                | NotApplied::DiskStalled { .. },
            ) => Self::not_applied(error.to_string()),
            ExecuteError::Unknown(_) => Self::unknown(error.to_string()),
        }
    }
}

impl From<JournalError> for ApiError {
    fn from(error: JournalError) -> Self {
        let text = error.to_string();
        match error {
            JournalError::Missing { .. } | JournalError::Compacting => Self::new(
                Code::Unavailable,
                format!("{text}: try another node, or try again later"),
            )
            .with("reason", "journal-incomplete"),
            JournalError::Compacted { oldest } => Self::new(Code::OutOfRange, text)
                .with("reason", "compacted")
                .with("oldest_revision", oldest.to_string())
                .with(
                    "remedy",
                    format!("begin again with revision {oldest} or a later one"),
                ),
            JournalError::Disk(_) | JournalError::Decode { .. } => Self::new(Code::Internal, text),
        }
    }
}

impl From<MembershipError> for ApiError {
    fn from(error: MembershipError) -> Self {
        let text = error.to_string();
        match error {
            // Temporary states: a retry can succeed.
            MembershipError::NotLeader { .. }
            | MembershipError::InProgress
            | MembershipError::Behind { .. }
            | MembershipError::KeyMissing { .. }
            | MembershipError::NoQuorum
            | MembershipError::Stopped => Self::not_applied(text),
            MembershipError::Unknown => Self::unknown(text),
            MembershipError::NoMember(_) => Self::new(Code::NotFound, text),
            MembershipError::LastVoter(_)
            | MembershipError::NoVoter(_)
            | MembershipError::GatewayOnly(_)
            | MembershipError::NoCertificate(_)
            | MembershipError::NotAdmitted { .. }
            | MembershipError::NothingToRepair
            | MembershipError::CannotKeep { .. }
            | MembershipError::Initialized
            | MembershipError::NotNamed => Self::new(Code::FailedPrecondition, text),
        }
    }
}

/// The JSON form of a Twirp error.
#[derive(Serialize)]
struct TwirpError<'a> {
    code: &'static str,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    meta: &'a BTreeMap<Cow<'static, str>, String>,
    msg: &'a str,
}

impl ApiError {
    /// The body of a Twirp error, in JSON.
    #[must_use]
    pub fn body(&self) -> String {
        let body = TwirpError {
            code: self.code.name(),
            meta: &self.meta,
            msg: &self.message,
        };
        serde_json::to_string(&body).expect("texts have a JSON form")
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let body = self.body();
        let headers = [(http::header::CONTENT_TYPE, "application/json")];
        (self.code.status(), headers, body).into_response()
    }
}

/// `meta.repeat` is `no` if a repeat would do harm.
const REPEAT: &str = "repeat";

impl ApiError {
    /// Marks an error that occurs after the peer was called: a client that repeats the request calls the peer again.
    pub fn after_calling(self) -> Self {
        self.with(REPEAT, "no")
    }

    /// Whether a repeat of the request would call a peer again.
    pub fn comes_after_calling(&self) -> bool {
        self.meta.get(REPEAT).is_some_and(|word| word == "no")
    }
}

/// `meta.retry_after` has the whole seconds after which a repeat can succeed.
const RETRY_AFTER: &str = "retry_after";
/// The advised wait if the end of the cause is unknown. An election takes about as long.
pub const RETRY_DELAY: Duration = Duration::from_secs(1);

impl ApiError {
    /// Marks a limit that frees itself. The delay is rounded down, but is at least a second, as 0 would invite an immediate retry.
    pub fn retry_after(self, delay: Duration) -> Self {
        self.with(RETRY_AFTER, delay.as_secs().max(1).to_string())
    }

    /// The time after which the same request can succeed; `None` if a repeat is useless or harmful.
    pub(crate) fn retry_delay(&self) -> Option<Duration> {
        let stated = self
            .meta
            .get(RETRY_AFTER)
            .and_then(|text| text.parse().ok());
        let reason = self.meta.get("reason").map(String::as_str);
        let is_transient =
            self.code == Code::Unavailable || reason == Some(ReasonCode::CallsPerSecond.code());
        stated
            .map(Duration::from_secs)
            .or(is_transient.then_some(RETRY_DELAY))
            .filter(|_| !self.comes_after_calling())
    }
}
