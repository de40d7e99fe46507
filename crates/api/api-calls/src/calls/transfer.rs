//! `TransferSIPParticipant`: checks the target, finds the participant's call, and asks the call's gateway to transfer
//! it. If another node has the call, the request is forwarded there.

use std::borrow::Cow;
use std::time::Duration;

use tandem_api_base::auth::Grant;
use tandem_api_base::bounds::{check_map, check_sip_text, read_limit};
use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::request::Request;
use tandem_api_base::rooms::participant_of;
use tandem_api_base::{ApiError, Code, Outcome};
use tandem_catalog::check_call;
use tandem_dispatch::placement::Unplaced;
use tandem_model::{ACCOUNTS_TRUNK, IdSuffix, InvalidNumber, PhoneNumber};
use tandem_outbound::{TransferError, TransferRequest, Transferred};
use tandem_settings::{read_map, write_duration};
use tandem_wire::livekit as wire;

use super::CallService;
use super::dialtone::WantedDialtone;
use super::participants::call_of;
use super::sip_failure::{PREFIX, code_of_status, not_placed, with_details, with_status};

/// The default time limit of a transfer.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);
/// The longest transfer target, in bytes.
const MAX_TARGET: usize = 1024;

const SERVICE: &str = "livekit.SIP";
const METHOD: &str = "TransferSIPParticipant";

type Response = wire::TransferSipParticipantResponse;

impl CallService {
    /// `TransferSIPParticipant`: waits until the transfer has succeeded or failed.
    pub async fn transfer_sip_participant(
        &self,
        context: &Context,
        request: wire::TransferSipParticipantRequest,
    ) -> Outcome<Response> {
        // LiveKit checks these two before the token, as they determine the room that the grant must name.
        for (value, text) in [
            (&request.room_name, "Missing room name"),
            (
                &request.participant_identity,
                "Missing participant identity",
            ),
        ] {
            if value.is_empty() {
                return Err(ApiError::invalid(format!("{PREFIX}{text}")));
            }
        }
        context.caller.check(Grant::SipCall)?;
        context.caller.check(Grant::RoomAdmin(&request.room_name))?;
        let room = context.room_name("room_name", &request.room_name)?;
        let to = match self.plane.catalog().accounts().named(&request.transfer_to) {
            // The gateway recognises this host, and rings the account itself.
            Some(account) => format!("<sip:{}@{ACCOUNTS_TRUNK}>", account.spec.user),
            None => target(&request.transfer_to)?,
        };
        check_map("headers", &request.headers)?;
        let headers = read_map(request.headers.clone());
        check_call(&headers, None)?;
        let wanted = WantedDialtone {
            dialtone: request.dialtone,
            play_dialtone: request.play_dialtone,
        };
        let dialtone = wanted.choose(&number_of(&to), None);
        let participant = participant_of(&self.rooms, &room, &request.participant_identity).await?;
        let call = call_of(&participant, &room, &self.plane)?;
        let ringing_timeout = read_limit("ringing_timeout", request.ringing_timeout)?;
        let timeout = transfer_timeout(context, ringing_timeout);
        let transfer = TransferRequest {
            call,
            to: to.into(),
            headers: headers.into_iter().collect(),
            timeout,
            dialtone,
            owner: self.call_owner(&context.caller, request.headers.keys())?,
        };
        match self.gateway.transfer_call(transfer).await {
            Ok(done) => Ok(response(done).into()),
            Err(TransferError::Abandoned) => Ok(abandoned().into()),
            // The call is at another gateway, which need not be the node of its room.
            Err(TransferError::UnknownCall) => {
                let unknown = failed(&TransferError::UnknownCall);
                // The other node does not know the client's deadline.
                let request = wire::TransferSipParticipantRequest {
                    ringing_timeout: Some(write_duration(timeout)),
                    ..request
                };
                let forwarded = Request::protobuf(context, &request);
                let reply = self
                    .forwarder
                    .to_call_node((SERVICE, METHOD), &forwarded, unknown);
                Ok(reply.await?.read::<Response>()?.into())
            }
            Err(error) => Err(failed(&error)),
        }
    }
}

fn transfer_timeout(context: &Context, wanted: Option<Duration>) -> Duration {
    let wanted = wanted.filter(|time| !time.is_zero());
    let wanted = wanted.unwrap_or(DEFAULT_TIMEOUT);
    // The transfer ends before the request does, so that the client learns its result.
    context.time_left().map_or(wanted, |left| left.min(wanted))
}

/// The value of `Refer-To`: SIP URIs in angle brackets, others without. Phone numbers lose their separators, and an
/// international number becomes a `tel` URI.
fn target(given: &str) -> Result<String, ApiError> {
    check_sip_text("transfer_to", given)?;
    if !given.contains([':', '@']) {
        match PhoneNumber::read(given) {
            Ok(number) if number.as_str().starts_with('+') => {
                return Ok(format!("tel:{}", number.as_str()));
            }
            // LiveKit's error for a text without a scheme follows.
            Ok(_) | Err(InvalidNumber::Character(..) | InvalidNumber::Empty) => {}
            Err(fault) => return Err(wrong_number(&fault)),
        }
    }
    // Pasted numbers may come with text direction marks and line ends.
    let given = given.trim_matches(|letter: char| !letter.is_ascii_graphic());
    let refused = |text: &str| Err(ApiError::invalid(text).with("field", "transfer_to"));
    if given.is_empty() {
        return refused("missing transfer to");
    }
    // A line break would inject headers into the REFER.
    if given.len() > MAX_TARGET || given.contains(|letter: char| letter.is_control()) {
        return refused(
            "transfer_to must not have line breaks, control characters or more than 1024 bytes",
        );
    }
    let bare = given
        .strip_prefix('<')
        .and_then(|rest| rest.strip_suffix('>'));
    let bare = &*with_plain_number(bare.unwrap_or(given))?;
    let has_scheme = |scheme: &str| {
        let start = bare.get(..scheme.len());
        start.is_some_and(|start| start.eq_ignore_ascii_case(scheme))
    };
    if bare.contains(['<', '>', ' ']) {
        return refused("transfer_to must be one URI without spaces and brackets inside");
    }
    if has_scheme("sip:") || has_scheme("sips:") {
        // Without brackets, the URI's parameters would count as parameters of the header (RFC 3261 §20).
        return Ok(format!("<{bare}>"));
    }
    if has_scheme("tel:") {
        return Ok(bare.to_owned());
    }
    refused("transfer_to must be a valid SIP(s) or TEL URI (sip:, sips: or tel:)")
}

/// The number or user in a value of [`target`].
fn number_of(target: &str) -> PhoneNumber {
    let (_scheme, rest) = target.split_once(':').unwrap_or_default();
    PhoneNumber::new(rest.split(['@', ';', '>']).next().unwrap_or_default())
}

/// Removes the separators from the phone number in a URI.
fn with_plain_number(uri: &str) -> Result<Cow<'_, str>, ApiError> {
    let Some((scheme, rest)) = uri.split_once(':') else {
        return Ok(uri.into());
    };
    let is_tel = scheme.eq_ignore_ascii_case("tel");
    let end = if is_tel {
        rest.find(';').or(Some(rest.len()))
    } else {
        rest.find('@')
    };
    let Some((user, tail)) = end.map(|end| rest.split_at(end)) else {
        return Ok(uri.into());
    };
    let number = match PhoneNumber::read(user) {
        Ok(number) => number,
        // The user of a SIP URI may have more characters and parameters than a number.
        Err(InvalidNumber::Character(..) | InvalidNumber::Empty | InvalidNumber::Several)
            if !is_tel && !user.contains(char::is_whitespace) =>
        {
            return Ok(uri.into());
        }
        Err(fault) => return Err(wrong_number(&fault)),
    };
    let is_plain = |octet: u8| octet.is_ascii_digit() || octet == b'+';
    if number.as_str().bytes().all(is_plain) {
        Ok(format!("{scheme}:{}{tail}", number.as_str()).into())
    } else {
        Ok(uri.into())
    }
}

fn wrong_number(fault: &InvalidNumber) -> ApiError {
    ApiError::invalid(format!("transfer_to: {fault}")).with("field", "transfer_to")
}

fn response(done: Transferred) -> Response {
    use wire::{SipTransferReason as Reason, SipTransferStatus as Status};
    let reason = match done {
        Transferred::Completed => Reason::StrCompleted,
        Transferred::CallEnded => Reason::StrCallEnded,
    };
    Response {
        transfer_id: transfer_id(),
        status: Status::StsTransferSuccessful.into(),
        reason: reason.into(),
        sip_status: None,
    }
}

/// A response and no error, as from LiveKit: the requester has made no mistake, and has no caller left to serve.
fn abandoned() -> Response {
    Response {
        status: wire::SipTransferStatus::StsTransferFailed.into(),
        ..response(Transferred::CallEnded)
    }
}

fn transfer_id() -> String {
    format!("STR{}", IdSuffix::from_random(rand::random()).as_str())
}

/// SDKs read `sip_transfer_reason` and the SIP status, if any, from the metadata or from `SIPTransferError`.
fn failed(error: &TransferError) -> ApiError {
    let (code, reason) = match error {
        TransferError::UnknownCall => return unknown_call(format!("{PREFIX}unknown call")),
        TransferError::Denied(denied) => {
            return not_placed(&Unplaced {
                reason: denied.reason,
                text: denied.text.clone(),
            });
        }
        TransferError::Elsewhere => (Code::InvalidArgument, None),
        TransferError::NotEstablished | TransferError::CallGone | TransferError::Abandoned => {
            (Code::FailedPrecondition, None)
        }
        TransferError::Status { status, .. } => (code_of_status(*status), Some("STR_REJECTED")),
        TransferError::Unsubscribed => (
            Code::FailedPrecondition,
            Some("STR_SUBSCRIPTION_TERMINATED"),
        ),
        TransferError::TimedOut => (Code::Canceled, Some("STR_RINGING_TIMEOUT")),
    };
    let failure = ApiError::new(code, format!("{PREFIX}{error}"));
    let Some(reason) = reason else {
        return failure;
    };
    let failure = failure
        .with("sip_transfer_reason", reason)
        .with("sip_transfer_id", transfer_id())
        .after_calling();
    if let TransferError::Status { status, phrase, .. } = error {
        return with_status(failure, *status, phrase);
    }
    with_details(failure)
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use prost::Message as _;
    use tandem_wire::google_rpc::Status;

    use super::*;

    /// Checks that Twirp and gRPC have the same detail, and returns it.
    fn transfer_detail(error: ApiError) -> wire::SipTransferError {
        let twirp = STANDARD
            .decode(&error.meta["error_details"])
            .expect("base64");
        let twirp = Status::decode(&*twirp).expect("a status");
        let grpc = Status::decode(tonic::Status::from(error).details()).expect("a status");
        let detail = &twirp.details[0];
        assert_eq!(detail, &grpc.details[0]);
        assert_eq!(
            detail.type_url,
            "type.googleapis.com/livekit.SIPTransferError"
        );
        wire::SipTransferError::decode(&*detail.value).expect("a transfer error")
    }

    #[test]
    fn refused_transfer_has_details() {
        let error = failed(&TransferError::Status {
            status: 486,
            phrase: "Busy Here".into(),
            was_accepted: true,
        });
        let expected = wire::SipTransferError {
            transfer_id: error.meta["sip_transfer_id"].clone(),
            reason: wire::SipTransferReason::StrRejected.into(),
            sip_status: Some(wire::SipStatus {
                code: 486,
                status: "Busy Here".to_owned(),
            }),
        };
        assert_eq!(transfer_detail(error), expected);
    }

    #[test]
    fn timeout_has_details_without_status() {
        let detail = transfer_detail(failed(&TransferError::TimedOut));
        assert_eq!(detail.reason(), wire::SipTransferReason::StrRingingTimeout);
        assert_eq!(detail.sip_status, None);
    }

    #[test]
    fn numbers_of_targets() {
        for target in [
            "tel:+4930333",
            "tel:+4930333;ext=1",
            "<sip:+4930333@b;user=phone>",
        ] {
            assert_eq!(number_of(target).as_str(), "+4930333");
        }
    }

    #[test]
    fn transfer_targets() {
        for (given, expected) in [
            ("tel:+4930333", "tel:+4930333"),
            ("<tel:+4930333>", "tel:+4930333"),
            ("sip:a@b;x=1?H=v", "<sip:a@b;x=1?H=v>"),
            ("<sips:a@b>", "<sips:a@b>"),
            ("\u{202a}tel:+49 (30)\u{a0}333\u{202c}", "tel:+4930333"),
            ("tel:+49-30-333;ext=1\r\n", "tel:+4930333;ext=1"),
            ("sip:+49 30 333@b;user=phone", "<sip:+4930333@b;user=phone>"),
            ("+49 (30) 333", "tel:+4930333"),
            ("\u{ff0b}\u{ff14}\u{ff19}30333", "tel:+4930333"),
        ] {
            assert_eq!(target(given).ok().as_deref(), Some(expected));
        }
        for wrong in [
            "",
            "4930333",
            "+493O333",
            "http://a",
            "sip:a@b\r\nX: 1",
            "<sip:a>, <sip:b>",
            "tel:+493O333",
            &format!("+{}", "1".repeat(4_096)),
        ] {
            let error = target(wrong).expect_err(wrong);
            assert_eq!(error.meta["field"], "transfer_to");
        }
    }
}
