//! Places, changes, reads and lists calls.
//!
//! A `sid` is Twilio's name for the id of a call. `context.caller` is the API client, not a party of the phone call.

use std::sync::Arc;

use serde_json::{Value, json};
use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::keys::LimitsByKey;
use tandem_api_base::{ApiError, Code, Handles};
use tandem_api_calls::{CallFinder, CallService, is_page_token};
use tandem_call_log::{CallRecord, CallState};
use tandem_control_plane::ControlPlane;
use tandem_model::{
    ACCOUNTS_TRUNK, IdSuffix, OutboundTrunk, PhoneNumber, ReasonCode, RoomName, SipTransport,
    TrunkId,
};
use tandem_outbound::{LocalGateway, ScriptRefusal, ScriptRequest, ScriptState};
use tandem_rooms::Cluster;
use tandem_twiml::{Address, ScriptChange, ScriptError, is_same_server};

use crate::call_filter::CallFilter;
use crate::error::TwilioCode;
use crate::form::{Form, wrong};
use crate::from_wire::{self, Update};
use crate::page::{Paging, SHORT_PAGE};
use crate::to_wire::{CallResource, call_sid};

/// The beginning of the name of a new call's room.
const ROOM_PREFIX: &str = "call-";

/// The handlers of `Calls`. A change of a call that is not live at this node fails with [`unknown_call`].
pub(crate) struct Calls {
    plane: ControlPlane,
    rooms: Cluster,
    call_changes: CallChanges,
    finder: CallFinder,
    gateway: Arc<LocalGateway>,
    service: CallService,
    key_limits: LimitsByKey,
}

impl Calls {
    pub(crate) fn new(handles: &Handles, finder: CallFinder) -> Self {
        Self {
            plane: handles.plane.clone(),
            rooms: handles.rooms.clone(),
            call_changes: CallChanges::new(handles),
            finder,
            gateway: handles.outbound.gateway().clone(),
            service: CallService::new(handles),
            key_limits: handles.key_limits.clone(),
        }
    }

    /// Places an outbound call in a new room. Returns when the INVITE is sent, without waiting for the answer.
    pub(crate) async fn create(
        &self,
        context: &Context,
        form: &mut Form,
    ) -> Result<CallResource, ApiError> {
        context.caller.check(Grant::SipCall)?;
        let key = context.caller.key();
        let mut request = from_wire::new_call(form)?;
        let from = request.sip_number.clone();
        let to = request.sip_call_to.clone();
        let shown = PhoneNumber::from_checked(&from);
        match from_wire::callee(&to)? {
            Address::Number(_) => request.sip_trunk_id = self.trunk_of(&shown, key)?.to_string(),
            Address::Account(user) => {
                request.sip_trunk_id = ACCOUNTS_TRUNK.to_owned();
                request.sip_call_to = user.into();
            }
            Address::Sip {
                user,
                server,
                needs_tls,
                headers,
            } => {
                let trunk = self.trunk_at(&server, needs_tls, &shown, key)?;
                // Twilio takes any name for a call to an address, so applications need not send a number.
                if !self.may_show(&trunk.id, &shown) {
                    form.add_warning(
                        "From is ignored, because the outbound trunk does not list it".to_owned(),
                    );
                    request.sip_number.clear();
                }
                request.sip_trunk_id = trunk.id.to_string();
                request.sip_call_to = user.as_str().to_owned();
                // The operator's fields win, as for `<Sip>`.
                let own = &trunk.spec.headers.literal;
                request.headers = headers
                    .into_iter()
                    .filter(|(name, _)| !own.keys().any(|one| one.eq_ignore_ascii_case(name)))
                    .map(|(name, value)| (name.into(), value.into()))
                    .collect();
            }
        }
        request.room_name = self.new_room_name();
        let placed = self.service.place_by(context, request, None).await?;
        Ok(CallResource::queued(
            &placed.message.sip_call_id,
            key,
            &from,
            &to,
        ))
    }

    pub(crate) async fn fetch(
        &self,
        context: &Context,
        sid: &str,
    ) -> Result<CallResource, ApiError> {
        let call = self.finder.find(context, sid).await?;
        Ok(CallResource::new(&call, context.caller.key()))
    }

    /// The live and ended calls of all nodes, the latest first.
    pub(crate) async fn list(
        &self,
        context: &Context,
        paging: &Paging,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        let filter = CallFilter::take(form)?;
        let mut request = filter.to_request();
        request.page_token = paging
            .position(|token| is_page_token(token).then(|| token.to_owned()))?
            .unwrap_or_default();
        let scan = self
            .finder
            .scan(
                context,
                request,
                filter.to_extra(),
                paging.wanted(),
                &|call| filter.passes(call),
            )
            .await?;
        let calls: Vec<_> = scan
            .calls
            .iter()
            .skip(paging.skipped())
            .map(|call| CallResource::new(call, context.caller.key()))
            .collect();
        if scan.next_token.is_some() && scan.calls.len() < paging.wanted() {
            // The token would continue at an earlier page than the requested one.
            if scan.calls.len() < paging.skipped() {
                return Err(ApiError::invalid(
                    "the search has stopped before this Page: follow next_page_uri from the first page",
                ));
            }
            form.add_warning(SHORT_PAGE.to_owned());
        }
        for warning in scan.warnings {
            form.add_warning(warning);
        }
        Ok(paging.to_json("calls", &calls, scan.next_token.as_deref()))
    }

    /// Ends a live call, or replaces the TwiML verbs that it runs.
    pub(crate) async fn update(
        &self,
        context: &Context,
        sid: &str,
        form: &mut Form,
    ) -> Result<CallResource, ApiError> {
        context.caller.check(Grant::SipCall)?;
        let update = from_wire::update(form)?;
        let mut record = self.live(sid)?;
        match update {
            // `Status=canceled` only ends a call that is not answered yet. An answered one goes on, and the request
            // succeeds.
            Update::Cancel if record.state == CallState::Active => {}
            Update::Cancel | Update::Complete => self.hang_up(&mut record).await?,
            Update::Replace(document) => {
                self.change_script(context, sid, Some(ScriptChange::Replace(document)))
                    .await?;
            }
        }
        Ok(CallResource::new(
            &self.finder.view(context, &record),
            context.caller.key(),
        ))
    }

    /// Ends the call. `record` is a copy from before, and is changed as the gateway changes the original, so that the
    /// response shows the end.
    async fn hang_up(&self, record: &mut CallRecord) -> Result<(), ApiError> {
        self.call_changes.hang_up(&record.id).await?;
        record.state = CallState::Ended;
        record.reason = Some(ReasonCode::Removed);
        record.times.ended = Some(record.time_at(tandem_telemetry::now()));
        Ok(())
    }

    /// Ends a stream that runs beside the verbs, by its name or its sid.
    pub(crate) async fn stop_stream(
        &self,
        context: &Context,
        call: &str,
        name: &str,
        form: &mut Form,
    ) -> Result<Value, ApiError> {
        let status = form.take("Status").unwrap_or_default();
        if status != "stopped" {
            return Err(wrong("Status", &status, "write stopped"));
        }
        self.change_script(context, call, Some(ScriptChange::RemoveStream(name.into())))
            .await?;
        Ok(
            json!({"sid": name, "name": name, "call_sid": call_sid(call), "account_sid": context.caller.key(), "status": status}),
        )
    }

    /// Changes the script of a live call. `None` only reads its state.
    pub(crate) async fn change_script(
        &self,
        context: &Context,
        sid: &str,
        change: Option<ScriptChange>,
    ) -> Result<ScriptState, ApiError> {
        context.caller.check(Grant::SipCall)?;
        let call = &self.live(sid)?.id;
        // The owner carries the API key's limits. The iterator is for the names of the request's own SIP headers, and
        // Twilio's form has none.
        let owner = self
            .service
            .call_owner(&context.caller, std::iter::empty())?;
        let changed = self.gateway.change_script(ScriptRequest {
            call: call.clone(),
            change,
            owner: Some(owner),
        });
        let state = changed.await.map_err(|refusal| match refusal {
            ScriptRefusal::UnknownCall => not_found(),
            ScriptRefusal::GatewayBusy => ApiError::new(Code::Unavailable, refusal.to_string()),
            ScriptRefusal::Script(ScriptError::NotInProgress) => {
                TwilioCode::NotInProgress.with_text(refusal.to_string())
            }
            ScriptRefusal::Script(ScriptError::DialDenied(reason)) => TwilioCode::CallNotAllowed
                .with_text(refusal.to_string())
                .with("reason", reason.code()),
            ScriptRefusal::Script(_) => TwilioCode::InvalidParameter.with_text(refusal.to_string()),
        })?;
        // Waits until the call's copies at other nodes have the new script, so that a take-over cannot undo the change.
        self.call_changes.flush_saved_state(call).await?;
        Ok(state)
    }

    /// The first outbound trunk or lent route set that has the number `from`, preferring the trunks that the API key is limited to.
    fn trunk_of(&self, from: &PhoneNumber, key: &str) -> Result<TrunkId, ApiError> {
        let allowed = self.key_limits.of(key).trunks;
        let is_unlisted = |id: &&TrunkId| !allowed.iter().any(|one| one == id.as_str());
        let catalog = self.plane.catalog();
        let trunks = catalog.outbound_targets_of_number(from);
        let is_paused = |id| {
            catalog
                .outbound_trunk(id)
                .is_some_and(|trunk| trunk.spec.is_paused())
        };
        // `false` sorts before `true`, so this is the first trunk on the key's list, or else the first of all.
        let chosen = trunks.min_by_key(|id| (is_unlisted(id), is_paused(*id)));
        chosen.cloned().ok_or_else(|| {
            let text = format!(
                "From is {:.40?}, which no outbound trunk lists: add it to the numbers of one",
                from.as_str()
            );
            TwilioCode::UnknownFrom.with_text(text)
        })
    }

    /// The outbound trunk with this address. No other server is called, so that the limits against fraud hold. Among several,
    /// those that the API key is limited to come first, and then those that have the number `from`.
    fn trunk_at(
        &self,
        server: &str,
        needs_tls: bool,
        from: &PhoneNumber,
        key: &str,
    ) -> Result<Arc<OutboundTrunk>, ApiError> {
        let allowed = self.key_limits.of(key).trunks;
        let catalog = self.plane.catalog();
        let chosen = catalog
            .outbound_trunks()
            .chain(catalog.lent_trunks())
            .filter(|trunk| is_same_server(server, &trunk.spec.address))
            .filter(|trunk| !needs_tls || trunk.spec.transport == SipTransport::Tls)
            .min_by_key(|trunk| {
                let is_listed = allowed.iter().any(|one| one == trunk.id.as_str());
                (
                    !is_listed,
                    !self.may_show(&trunk.id, from),
                    trunk.spec.is_paused(),
                )
            });
        chosen.cloned().ok_or_else(|| {
            let tls = if needs_tls { " with TLS" } else { "" };
            TwilioCode::CallNotAllowed
                .with_text(format!("To has the server {server:.80?}, which is the address of no outbound trunk{tls}: create a trunk with that address"))
                .with("reason", ReasonCode::NoOutboundTrunk.code())
        })
    }

    fn may_show(&self, trunk: &TrunkId, from: &PhoneNumber) -> bool {
        let catalog = self.plane.catalog();
        catalog
            .outbound_targets_of_number(from)
            .any(|id| id == trunk)
    }

    /// A random name. Names are hashed to nodes, and `draw_local` repeats the draw until it has a name that no other
    /// region need be asked or told about.
    fn new_room_name(&self) -> String {
        let draw = || [ROOM_PREFIX, IdSuffix::from_random(rand::random()).as_str()].concat();
        self.rooms
            .draw_local(draw, |name| RoomName::try_new(name).ok())
    }

    fn live(&self, sid: &str) -> Result<CallRecord, ApiError> {
        self.finder.live(sid).ok_or_else(not_found)
    }
}

/// The error that makes the dispatcher ask the other nodes for the call.
fn not_found() -> ApiError {
    unknown_call("the call has ended, or does not exist")
}
