//! Keeps an API key with the limit `own_calls_only` from the calls of others.
//!
//! A call belongs to the key that has placed it, or that its rule names in `options.api_key`. A room belongs to the owner of
//! its calls, and to everybody while it has none.

use tandem_call_log::{CallQuery, CallRecord, CallState, Direction};
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, DispatchRuleId, Role};
use tandem_recorder::{Recorder, RecordingId};
use tandem_wire::admin::{ListCallsRequest, ListCallsResponse};

use crate::auth::Caller;
use crate::context::Context;
use crate::error::{ApiError, Code};
use crate::forward::Forwarder;
use crate::keys::LimitsByKey;
use crate::request::{ADMIN_SERVICE, Request};

/// The most calls of a room that are looked at, at each node.
const MAX_CALLS: u32 = 1_000;

/// Something that a request acts on, by the name or id that the client has sent. An empty text names nothing.
#[derive(Debug)]
pub enum Target {
    Room(String),
    Call(String),
    /// A recording belongs to the owner of its room.
    Recording(String),
}

/// Checks the targets of a request. Each check fails with `permission_denied`, or with `unavailable` if a
/// running node does not list its calls.
#[derive(Clone)]
pub struct CallScope {
    plane: ControlPlane,
    forwarder: Forwarder,
    limits: LimitsByKey,
    recorder: Recorder,
}

/// The relation of a call to a key.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ownership {
    Own,
    Foreign,
    /// An outbound call without a key. Another call of its room has caused it.
    Derived,
}

impl CallScope {
    #[must_use]
    pub fn new(
        plane: ControlPlane,
        forwarder: Forwarder,
        limits: LimitsByKey,
        recorder: Recorder,
    ) -> Self {
        Self {
            plane,
            forwarder,
            limits,
            recorder,
        }
    }

    /// Whether the caller's key has the limit.
    #[must_use]
    pub fn limits(&self, caller: &Caller) -> bool {
        caller.limits(&self.limits).own_calls_only
    }

    /// Checks a target of a request whose key has the limit. Calls and recordings of other nodes pass, because the request
    /// is checked again at the node that has them.
    pub(crate) async fn check(&self, context: &Context, target: &Target) -> Result<(), ApiError> {
        let caller = &context.caller;
        match target {
            // The node that the client has asked has checked the room's calls at all nodes.
            Target::Room(_) if context.is_forwarded => Ok(()),
            Target::Room(room) => self.check_calls_in(caller, room).await,
            Target::Call(id) => self.check_call(caller, id).await,
            Target::Recording(id) => self.check_recording(caller, id).await,
        }
    }

    async fn check_recording(&self, caller: &Caller, id: &str) -> Result<(), ApiError> {
        if let Some(id) = RecordingId::parse(id)
            && let Ok(recording) = self.recorder.get(id).await
            && recording.project() == caller.project()
        {
            self.check_calls_in(caller, &recording.room).await?;
        }
        Ok(())
    }

    async fn check_call(&self, caller: &Caller, id: &str) -> Result<(), ApiError> {
        let id = CallId::try_new(id).ok();
        let Some(record) = id.and_then(|id| self.plane_of(caller).calls().get(&id)) else {
            return Ok(());
        };
        match (self.ownership_of(&record, caller), &record.room) {
            (Ownership::Own, _) => Ok(()),
            (Ownership::Derived, Some(room)) => self.check_calls_in(caller, room.as_str()).await,
            (Ownership::Derived | Ownership::Foreign, _) => Err(denied(caller.key())),
        }
    }

    /// Checks a room of the key's own project, if the key has the limit.
    pub async fn check_room(&self, key: &str, room: &str) -> Result<(), ApiError> {
        if self.limits.of(key).own_calls_only {
            let caller = Caller::of_video_sdk(key.to_owned(), Role::Viewer);
            self.check_calls_in(&caller, room).await?;
        }
        Ok(())
    }

    async fn check_calls_in(&self, caller: &Caller, room: &str) -> Result<(), ApiError> {
        if room.is_empty() {
            return Ok(());
        }
        let query = CallQuery {
            states: &[CallState::Ringing, CallState::Active],
            room,
            ..CallQuery::default()
        };
        let mut calls = self.calls_of_other_nodes(caller, room).await?;
        let here = self
            .plane_of(caller)
            .calls()
            .search(&query, None, MAX_CALLS as usize);
        calls.extend(here.iter().map(|record| self.ownership_of(record, caller)));
        if calls.is_empty()
            || (calls.contains(&Ownership::Own) && !calls.contains(&Ownership::Foreign))
        {
            return Ok(());
        }
        Err(denied(caller.key()))
    }

    async fn calls_of_other_nodes(
        &self,
        caller: &Caller,
        room: &str,
    ) -> Result<Vec<Ownership>, ApiError> {
        let context = Context {
            caller: caller.as_viewer(),
            ..Context::default()
        };
        let request = ListCallsRequest {
            which: "live".to_owned(),
            room_name: room.to_owned(),
            limit: MAX_CALLS,
            ..ListCallsRequest::default()
        };
        let replies = self
            .forwarder
            .ask_other_nodes(
                (ADMIN_SERVICE, "ListCalls"),
                &Request::protobuf(&context, &request),
            )
            .await;
        let running = self
            .forwarder
            .other_members()
            .into_values()
            .filter(|runs| *runs)
            .count();
        if replies.len() < running {
            let text = "a node has not said whose calls the room has: try again";
            return Err(ApiError::new(Code::Unavailable, text));
        }
        let mut calls = Vec::new();
        for reply in replies {
            for call in reply.read::<ListCallsResponse>()?.calls {
                let rule = DispatchRuleId::try_new(&call.rule_id).ok();
                calls.push(self.ownership(
                    caller,
                    &call.api_key,
                    rule.as_ref(),
                    call.direction == Direction::Outbound.name(),
                ));
            }
        }
        Ok(calls)
    }

    fn plane_of(&self, caller: &Caller) -> ControlPlane {
        self.plane.of_project(caller.project())
    }

    fn ownership_of(&self, record: &CallRecord, caller: &Caller) -> Ownership {
        let placed_by = record.details.api_key.as_deref().unwrap_or_default();
        let rule = record
            .verdict
            .as_ref()
            .and_then(|verdict| verdict.rule.as_ref());
        self.ownership(
            caller,
            placed_by,
            rule,
            record.direction == Direction::Outbound,
        )
    }

    fn ownership(
        &self,
        caller: &Caller,
        placed_by: &str,
        rule: Option<&DispatchRuleId>,
        is_outbound: bool,
    ) -> Ownership {
        let key = caller.key();
        let catalog = self.plane_of(caller).catalog();
        let options = rule.and_then(|id| catalog.dispatch_rule(id)?.spec.options.as_ref());
        if placed_by == key || options.is_some_and(|options| *options.api_key == *key) {
            Ownership::Own
        } else if is_outbound && placed_by.is_empty() {
            Ownership::Derived
        } else {
            Ownership::Foreign
        }
    }
}

fn denied(key: &str) -> ApiError {
    let text = format!(
        "own_calls_only is set for the API key {key}, and this call is another's: name the key in options.api_key of the call's rule, or use another key"
    );
    ApiError::new(Code::PermissionDenied, text).with("reason", "not-own-call")
}
