//! Keeps an API key with the limit `own_calls_only` from the calls of others.
//!
//! A call belongs to the key that has placed it, or that its rule names in `options.api_key`. A room belongs to the owner of
//! its calls, and to everybody while it has none.

use serde_json::Value;
use tandem_call_log::{CallQuery, CallRecord, CallState, Direction};
use tandem_control_plane::ControlPlane;
use tandem_model::{ApiKeyId, CallId, DispatchRuleId, Role};
use tandem_wire::admin::{ListCallsRequest, ListCallsResponse};

use crate::auth::Caller;
use crate::context::Context;
use crate::error::{ApiError, Code};
use crate::forward::Forwarder;
use crate::keys::LimitsByKey;
use crate::request::{ADMIN_SERVICE, Request};

/// The fields by which the requests of all APIs name a room.
const ROOM_FIELDS: [&str; 5] = [
    "room",
    "room_name",
    "destination_room",
    "roomId",
    "destinationRoomId",
];
/// The same for a call.
const CALL_FIELDS: [&str; 3] = ["call_id", "callId", "sip_call_id"];
/// The most calls of a room that are looked at, at each node.
const MAX_CALLS: u32 = 1_000;

/// Checks the calls and rooms that a request names. Each check fails with `permission_denied`, or with `unavailable` if a
/// running node does not list its calls.
#[derive(Clone)]
pub struct CallScope {
    plane: ControlPlane,
    forwarder: Forwarder,
    limits: LimitsByKey,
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
    pub fn new(plane: ControlPlane, forwarder: Forwarder, limits: LimitsByKey) -> Self {
        Self {
            plane,
            forwarder,
            limits,
        }
    }

    /// Whether the caller's key has the limit.
    #[must_use]
    pub fn limits(&self, caller: &Caller) -> bool {
        caller.limits(&self.limits).own_calls_only
    }

    /// Checks the JSON form of a request whose key has the limit. It goes by the names of fields, and so covers new methods.
    pub async fn check_request(&self, context: &Context, request: &Value) -> Result<(), ApiError> {
        // The node that the client has asked has checked the rooms.
        if !context.is_forwarded {
            for field in ROOM_FIELDS {
                self.check_calls_in(
                    context.caller.key(),
                    request[field].as_str().unwrap_or_default(),
                )
                .await?;
            }
        }
        for field in CALL_FIELDS {
            self.check_call(&context.caller, request[field].as_str().unwrap_or_default())
                .await?;
        }
        Ok(())
    }

    /// Checks a call of this node. Other ids pass, because the call's own node checks them.
    pub async fn check_call(&self, caller: &Caller, id: &str) -> Result<(), ApiError> {
        let id = CallId::try_new(id).ok().filter(|_| self.limits(caller));
        let Some(record) = id.and_then(|id| self.plane_of(caller.key()).calls().get(&id)) else {
            return Ok(());
        };
        match (self.ownership_of(&record, caller.key()), &record.room) {
            (Ownership::Own, _) => Ok(()),
            (Ownership::Derived, Some(room)) => {
                self.check_calls_in(caller.key(), room.as_str()).await
            }
            (Ownership::Derived | Ownership::Foreign, _) => Err(denied(caller.key())),
        }
    }

    /// Checks a room, if the key has the limit.
    pub async fn check_room(&self, key: &str, room: &str) -> Result<(), ApiError> {
        if self.limits.of(key).own_calls_only {
            self.check_calls_in(key, room).await?;
        }
        Ok(())
    }

    async fn check_calls_in(&self, key: &str, room: &str) -> Result<(), ApiError> {
        if room.is_empty() {
            return Ok(());
        }
        let query = CallQuery {
            states: &[CallState::Ringing, CallState::Active],
            room,
            ..CallQuery::default()
        };
        let mut calls = self.calls_of_other_nodes(key, room).await?;
        let here = self
            .plane_of(key)
            .calls()
            .search(&query, None, MAX_CALLS as usize);
        calls.extend(here.iter().map(|record| self.ownership_of(record, key)));
        if calls.is_empty()
            || (calls.contains(&Ownership::Own) && !calls.contains(&Ownership::Foreign))
        {
            return Ok(());
        }
        Err(denied(key))
    }

    async fn calls_of_other_nodes(
        &self,
        key: &str,
        room: &str,
    ) -> Result<Vec<Ownership>, ApiError> {
        let context = Context {
            caller: Caller::of_video_sdk(key.to_owned(), Role::Viewer),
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
                    key,
                    &call.api_key,
                    rule.as_ref(),
                    call.direction == Direction::Outbound.name(),
                ));
            }
        }
        Ok(calls)
    }

    fn plane_of(&self, key: &str) -> ControlPlane {
        self.plane.of_project(ApiKeyId::project_of(key))
    }

    fn ownership_of(&self, record: &CallRecord, key: &str) -> Ownership {
        let placed_by = record.details.api_key.as_deref().unwrap_or_default();
        let rule = record
            .verdict
            .as_ref()
            .and_then(|verdict| verdict.rule.as_ref());
        self.ownership(
            key,
            placed_by,
            rule,
            record.direction == Direction::Outbound,
        )
    }

    fn ownership(
        &self,
        key: &str,
        placed_by: &str,
        rule: Option<&DispatchRuleId>,
        is_outbound: bool,
    ) -> Ownership {
        let catalog = self.plane_of(key).catalog();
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
