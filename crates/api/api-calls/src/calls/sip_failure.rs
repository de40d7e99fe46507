//! Converts SIP failures to API errors.

use tandem_api_base::error::status_details;
use tandem_api_base::{ApiError, Code};
use tandem_dispatch::placement::Unplaced;
use tandem_model::ReasonCode;
use tandem_outbound::{CallFailed, PlaceError};
use tandem_wire::livekit::SipStatusCode;

/// The prefix that SDKs show before the cause, in every error that is not about reading the request.
pub(crate) const PREFIX: &str = "twirp error unknown: ";

pub(super) fn not_placed(unplaced: &Unplaced) -> ApiError {
    let reason = unplaced.reason;
    let is = |reasons: &[ReasonCode]| reasons.contains(&reason);
    // SDKs retry after `unavailable`. That is safe here, because no INVITE has been sent.
    let code = if is(&[
        ReasonCode::GatewaysAway,
        ReasonCode::GatewaysDraining,
        ReasonCode::GatewaysFull,
        ReasonCode::SourceIpUnavailable,
        ReasonCode::LiveKitUnreachable,
    ]) {
        Code::Unavailable
    } else if is(&[
        ReasonCode::TrunkUnresolved,
        ReasonCode::AddressRefused,
        ReasonCode::ProtocolError,
    ]) {
        Code::InvalidArgument
    } else if is(&[
        ReasonCode::PremiumDestination,
        ReasonCode::DestinationNotAllowed,
        ReasonCode::TrunkNotAllowed,
        ReasonCode::KeyEnded,
    ]) {
        Code::PermissionDenied
    } else if is(&[
        ReasonCode::RoomFull,
        ReasonCode::MetadataLimit,
        ReasonCode::CallsPerDay,
        ReasonCode::MinutesPerDay,
        ReasonCode::CallsAtOnce,
        ReasonCode::CallsPerSecond,
        ReasonCode::PanicLimit,
    ]) {
        Code::ResourceExhausted
    } else if is(&[ReasonCode::IdentityTaken]) {
        Code::AlreadyExists
    } else if is(&[ReasonCode::Internal]) {
        Code::Internal
    } else {
        Code::FailedPrecondition
    };
    ApiError::new(code, format!("{PREFIX}{}", unplaced.text))
        .with("reason", unplaced.reason.code())
        .with("remedy", unplaced.reason.remedy())
}

/// A call that was placed but not answered.
fn failed_call(failed: &CallFailed) -> ApiError {
    let error = match failed.sip_status {
        Some(status) => refused(status, failed),
        None => ApiError::new(
            code_of(failed.reason),
            format!(
                "{PREFIX}{}",
                text(failed.tls_cause().unwrap_or(failed.reason))
            ),
        ),
    };
    error.with("reason", failed.reason.code()).after_calling()
}

fn refused(status: u16, failed: &CallFailed) -> ApiError {
    let phrase = &failed.sip_phrase;
    let said = match status {
        400 | 404 | 480 | 486 | 488 => "INVITE failed",
        _ => "unexpected status from INVITE response",
    };
    let code = if failed.reason == ReasonCode::TrunkAuthFailed && status != 403 {
        Code::FailedPrecondition
    } else {
        code_of_status(status)
    };
    with_status(
        ApiError::new(
            code,
            format!("{PREFIX}{said}: sip status: {status}: {phrase}"),
        ),
        status,
        phrase,
    )
}

/// Adds the metadata from which SDKs rebuild the SIP status.
pub(crate) fn with_status(error: ApiError, status: u16, phrase: &str) -> ApiError {
    let name = match (phrase, SipStatusCode::try_from(i32::from(status))) {
        ("", Ok(known)) => known.as_str_name(),
        (phrase, _) => phrase,
    };
    let error = error
        .with("sip_status_code", status.to_string())
        .with("sip_status", name);
    with_details(error)
}

/// Repeats the metadata about a SIP status or a transfer as protobuf messages. Metadata that is added later is left out.
pub fn with_details(error: ApiError) -> ApiError {
    let details = status_details::error_details(error.code.grpc(), &error);
    error.with("error_details", details)
}

/// Codes of errors without a SIP status. None is `unavailable` after an INVITE was sent: SDKs would send another one.
fn code_of(reason: ReasonCode) -> Code {
    let is_canceled = matches!(
        reason,
        ReasonCode::NoAnswer
            | ReasonCode::TrunkSilent
            | ReasonCode::Cancelled
            | ReasonCode::Removed
            | ReasonCode::RoomDeleted
            | ReasonCode::DuplicateIdentity
    );
    if is_canceled {
        Code::Canceled
    } else {
        Code::FailedPrecondition
    }
}

fn text(reason: ReasonCode) -> String {
    if reason == ReasonCode::NoAnswer {
        return "sip request timed out".to_owned();
    }
    if reason == ReasonCode::TrunkSilent {
        return "transaction failed to complete (0 intermediate responses)".to_owned();
    }
    format!("{} {}", reason.cause(), reason.remedy())
}

/// The code for the final status of an INVITE or REFER.
pub(crate) fn code_of_status(status: u16) -> Code {
    match status {
        301 | 302 | 404 | 410 | 481 | 604 => Code::NotFound,
        401 | 402 | 403 | 433 | 470 | 603 | 607 | 608 => Code::PermissionDenied,
        407 | 428 | 436..=438 | 494 => Code::Unauthenticated,
        408 | 504 => Code::DeadlineExceeded,
        416 => Code::OutOfRange,
        440 | 480 | 486 | 600 => Code::ResourceExhausted,
        487 | 491 => Code::Aborted,
        505 | 513 => Code::InvalidArgument,
        409 | 412 | 482 | 483 | 500..=599 => Code::FailedPrecondition,
        300..=499 | 600..=699 => Code::InvalidArgument,
        _ => Code::Unknown,
    }
}

/// The error of a call that was not placed or not answered.
pub(super) fn place_failed(error: PlaceError) -> ApiError {
    match error {
        PlaceError::Unplaced(unplaced) => not_placed(&unplaced),
        PlaceError::Failed(failed) => failed_call(&failed),
        PlaceError::Unknown { .. } => {
            // Not `unavailable`: SDKs would retry, and the callee's phone would ring twice.
            ApiError::new(Code::FailedPrecondition, error.to_string())
                .with("reason", "unknown-outcome")
                .after_calling()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failed(status: u16, phrase: &str, reason: ReasonCode) -> ApiError {
        failed_call(&CallFailed {
            sip_status: Some(status),
            sip_phrase: phrase.into(),
            ..CallFailed::without_status(reason)
        })
    }

    #[test]
    fn sip_status_metadata() {
        let busy = failed(486, "", ReasonCode::Busy);
        assert_eq!(busy.code, Code::ResourceExhausted);
        assert_eq!(busy.meta["sip_status_code"], "486");
        assert_eq!(busy.meta["sip_status"], "SIP_STATUS_BUSY_HERE");
        let declined = failed(603, "Not now", ReasonCode::Declined);
        assert_eq!(declined.code, Code::PermissionDenied);
        assert_eq!(declined.meta["sip_status"], "Not now");
        assert!(declined.message.ends_with("sip status: 603: Not now"));
        let details = &declined.meta["error_details"];
        assert!(!details.is_empty());
    }

    #[test]
    fn failed_trunk_auth_is_a_precondition() {
        let error = failed(
            407,
            "Proxy Authentication Required",
            ReasonCode::TrunkAuthFailed,
        );
        assert_eq!(error.code, Code::FailedPrecondition);
    }

    #[test]
    fn every_status_has_a_code() {
        let of = |status| code_of_status(status);
        assert_eq!(of(302), Code::NotFound);
        assert_eq!(of(488), Code::InvalidArgument);
        assert_eq!(of(503), Code::FailedPrecondition);
        assert_eq!(of(504), Code::DeadlineExceeded);
        assert_eq!(of(699), Code::InvalidArgument);
        assert_eq!(of(700), Code::Unknown);
    }
}
