//! The description of a method. The dispatcher decides by this alone, and never by the method's name.

use serde_json::Value;

use super::route::Route;
use crate::Code;
use crate::request::{MethodName, Request};
use crate::timeouts::TimeLimit;

/// The node that serves a method.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServedBy {
    /// The node that the client has asked. The handler may ask other nodes by itself.
    AnyNode,
    /// The node that has the call or room. Elsewhere the handler must fail with
    /// [`unknown_call`](crate::forward::other_nodes::unknown_call) before it changes anything.
    Host,
    /// The leader, which decides all writes.
    Leader,
    /// The node that another node has asked. For clients, the method does not exist.
    Internal,
}

/// The kind of state that a method changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Effect {
    /// It changes nothing.
    Reads,
    /// It changes the calls, rooms or recordings that its request names. Its row must list these targets.
    ChangesCalls,
    /// It changes other state outside the log, such as a drain, stored records or undelivered webhooks.
    ChangesNodes,
    /// It writes to the log, which a key with `deny_changes` must not do.
    ChangesCatalog,
    /// Like [`Self::ChangesCatalog`], but it has a dry run. So the key is checked only when a command is submitted.
    MayChangeCatalog,
}

impl Effect {
    /// Keeps a row from compiling if it would escape the limit `own_calls_only`.
    ///
    /// # Panics
    /// For [`Self::ChangesCalls`] without a list of targets.
    #[must_use]
    pub const fn checked(self, target_lists: &[&str]) -> Self {
        assert!(
            !matches!(self, Self::ChangesCalls) || !target_lists.is_empty(),
            "a row with ChangesCalls needs its targets, such as [Room(room_name)], or [] if its request names none"
        );
        self
    }
}

/// A method of any API.
#[derive(Clone, Debug)]
pub struct Method {
    /// The full name of the service, and the name of the method in metrics and spans.
    pub name: MethodName<'static>,
    /// The HTTP method and path of a REST endpoint; `None` for Twirp and gRPC.
    pub route: Option<Route>,
    pub served_by: ServedBy,
    pub effect: Effect,
    pub time_limit: TimeLimit,
    /// Whether it is refused while an external LiveKit server has the rooms.
    pub needs_own_rooms: bool,
    /// Rewrites a JSON body of Twirp before it is decoded.
    pub amend_json: fn(Value) -> Value,
    /// The code of a conflict with another object, for Admin over gRPC.
    pub conflict_code: Code,
    /// Reads the id or `Call-ID` of the call that a request is about. The operator then acts in the project of that call.
    pub call_id: fn(&Request) -> Option<String>,
}

impl Method {
    /// A method with the usual time limit, which needs nothing special.
    #[must_use]
    pub fn new(name: MethodName<'static>, served_by: ServedBy, effect: Effect) -> Self {
        Self {
            name,
            route: None,
            served_by,
            effect,
            time_limit: TimeLimit::Usual,
            needs_own_rooms: false,
            amend_json: |value| value,
            conflict_code: Code::AlreadyExists,
            call_id: |_| None,
        }
    }

    /// Whether a request with this name is for this method.
    pub(super) fn answers_to(&self, name: MethodName<'_>) -> bool {
        match &self.route {
            Some(route) => self.name.0 == name.0 && route.matches(name.1.into()),
            None => self.name == name,
        }
    }
}
