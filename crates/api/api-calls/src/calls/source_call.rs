//! `sip_source_call_id`: an outbound call shows the number of a caller whose inbound call is live.

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{ApiError, Code, Outcome};
use tandem_call_log::{CallRecord, CallState, Direction};
use tandem_model::{CallId, PhoneNumber};
use tandem_sip_proto::Uri;
use tandem_wire::admin::{CallerNumber, GetCallRequest};
use tandem_wire::livekit as wire;

use super::CallService;

const FIELD: &str = "sip_source_call_id";

impl CallService {
    /// Replaces `sip_number` by the number of the source call's caller, if the request names a source call.
    ///
    /// # Errors
    /// As [`Self::get_caller_number`], and `invalid_argument` if `sip_from_header` names another user.
    pub(super) async fn apply_source_call(
        &self,
        context: &Context,
        request: &mut wire::CreateSipParticipantRequest,
    ) -> Result<(), ApiError> {
        if request.sip_source_call_id.is_empty() {
            return Ok(());
        }
        let call_id = request.sip_source_call_id.clone();
        let caller = self
            .get_caller_number(context, GetCallRequest { call_id })
            .await?;
        let number = caller.message.number;
        if let Some(user) = request.sip_from_header.as_ref().and_then(user_of)
            && PhoneNumber::new(&user).normalized() != PhoneNumber::new(&number).normalized()
        {
            let text = format!(
                "sip_from_header has the user {user:?}, which is not the caller of {FIELD}: write the caller's number, or leave out one of the two fields"
            );
            return Err(ApiError::invalid(text).with("field", "sip_from_header"));
        }
        request.sip_number = number;
        Ok(())
    }

    /// The number of the caller of a live inbound call at any node.
    ///
    /// # Errors
    /// `not_found` for any other call, and `failed_precondition` if the number is hidden or missing.
    pub async fn get_caller_number(
        &self,
        context: &Context,
        request: GetCallRequest,
    ) -> Outcome<CallerNumber> {
        context.caller.check(Grant::SipCall)?;
        let id = &request.call_id;
        // An ended record does not decide the question: another node may have taken the call over.
        let Some(record) = self.live_inbound_call(id) else {
            let text = format!(
                "{FIELD} is {id:?}, which is not a live inbound call: write the attribute sip.callID of a caller"
            );
            let unknown = unknown_call(text).with("field", FIELD);
            let asked = Request::protobuf(context, &request);
            let reply =
                self.forwarder
                    .to_call_node((ADMIN_SERVICE, "GetCallerNumber"), &asked, unknown);
            return Ok(reply.await?.read::<CallerNumber>()?.into());
        };
        let number = record.parties.from.as_str().to_owned();
        if number.is_empty() || self.hides_number(&record) {
            let text = format!(
                "{FIELD} is {id:?}, and the number of its caller is hidden or unknown: leave it out, and set sip_number"
            );
            return Err(ApiError::new(Code::FailedPrecondition, text).with("field", FIELD));
        }
        Ok(CallerNumber { number }.into())
    }

    fn live_inbound_call(&self, id: &str) -> Option<CallRecord> {
        let record = self.plane.calls().get(&CallId::try_new(id).ok()?)?;
        let is_live = record.state != CallState::Ended;
        (is_live && record.direction == Direction::Inbound).then_some(record)
    }

    /// Whether the caller has asked for privacy (RFC 3323), or the call's rule has `hide_phone_number`. The new call
    /// would reveal the number to its callee, and to its room as `sip.trunkPhoneNumber`.
    fn hides_number(&self, record: &CallRecord) -> bool {
        let Some(verdict) = &record.verdict else {
            return false;
        };
        let catalog = self.plane.catalog();
        let rule = verdict
            .rule
            .as_ref()
            .and_then(|id| catalog.dispatch_rule(id));
        verdict.is_private || rule.is_some_and(|rule| rule.spec.hide_phone_number)
    }
}

/// `None` for a header without a valid URI, which is refused later.
fn user_of(header: &wire::SipNamedDest) -> Option<String> {
    match header.uri.as_ref()? {
        wire::sip_named_dest::Uri::Raw(raw) => {
            let uri = Uri::parse(raw.as_bytes()).ok()?;
            Some(uri.user_decoded().to_string())
        }
        wire::sip_named_dest::Uri::Values(values) => Some(values.user.clone()),
    }
}
