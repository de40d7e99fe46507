//! The grants that methods require and tokens claim, and the roles that bound them.
//!
//! A *grant* is a permission in a token. The holder of an API key signs its own tokens and can claim any grant, so the
//! key's *role* (viewer, application, editor or admin) limits which grants count.

use serde::Deserialize;
use tandem_model::Role;

use crate::{ApiError, Code};

/// LiveKit's text for a request without the grant that its method needs.
pub const MISSING_GRANT: &str = "permissions denied";
/// The entry of [`ApiError::meta`] that names the role which a refused request needs.
pub const REQUIRED_ROLE: &str = "required_role";

/// The grant that a method requires.
#[derive(Clone, Copy, Debug)]
pub enum Grant<'a> {
    /// Manage keys, members and the vault, take backups, and erase calls. Tokens claim it as `sip.admin`.
    Operate,
    /// Change and read trunks and rules.
    SipAdmin,
    /// End any call. Tokens claim it as `sip.admin`.
    CallAdmin,
    /// Read calls, trunks, rules, their history and the cluster's state, without secrets.
    SipRead,
    /// Place and transfer calls.
    SipCall,
    /// Create and delete rooms.
    RoomCreate,
    /// List rooms.
    RoomList,
    /// Start, stop and read the recordings of all rooms.
    RoomRecord,
    /// List the participants, dispatches and streams of this room. Tokens claim it as `roomAdmin`.
    RoomRead(&'a str),
    /// Manage this room.
    RoomAdmin(&'a str),
    /// Move participants of one room to another.
    MoveTo {
        /// The room that they leave.
        from: &'a str,
        /// The room that they enter.
        to: &'a str,
    },
}

impl Grant<'_> {
    /// The lowest role whose tokens can have the grant.
    #[must_use]
    pub fn least_role(self) -> Role {
        match self {
            Self::SipRead | Self::RoomList | Self::RoomRead(_) => Role::Viewer,
            Self::CallAdmin
            | Self::SipCall
            | Self::RoomCreate
            | Self::RoomRecord
            | Self::RoomAdmin(_)
            | Self::MoveTo { .. } => Role::Application,
            Self::SipAdmin => Role::Editor,
            Self::Operate => Role::Admin,
        }
    }
}

/// Checks that a caller's `role` includes the `required` one.
///
/// # Errors
/// `permission_denied`, with both roles. It is not `unauthenticated`, because no other token of the key would pass.
pub fn check_role(role: Role, required: Role) -> Result<(), ApiError> {
    if role >= required {
        return Ok(());
    }
    let text = format!(
        "this needs the role {required}, and yours is {role}: ask an admin for a key or group with that role"
    );
    Err(ApiError::new(Code::PermissionDenied, text)
        .with(REQUIRED_ROLE, required.name())
        .with("role", role.name()))
}

/// Room grants in a token.
#[derive(Clone, PartialEq, Eq, Default, Debug, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct VideoGrant {
    pub(super) room_create: bool,
    pub(super) room_list: bool,
    pub(super) room_admin: bool,
    pub(super) room_record: bool,
    pub(super) room: String,
    pub(super) destination_room: String,
    /// Extends `room_admin` to every room. No token can claim it.
    #[serde(skip)]
    pub(super) all_rooms: bool,
}

impl VideoGrant {
    pub(super) fn administers(&self, room: &str) -> bool {
        self.room_admin && (self.all_rooms || self.room == room)
    }

    pub(super) fn may_move(&self, from: &str, to: &str) -> bool {
        self.administers(from) && (self.all_rooms || self.destination_room == to)
    }
}

/// SIP grants in a token.
#[derive(Clone, PartialEq, Eq, Default, Debug, Deserialize)]
#[serde(default)]
pub(super) struct SipGrant {
    pub(super) admin: bool,
    pub(super) call: bool,
    /// Tandem's own; `admin` implies it.
    pub(super) read: bool,
    /// Tandem's own: limits `call` to the trunks with these ids. An empty list allows no call.
    pub(super) trunks: Option<Vec<String>>,
    /// Tandem's own: limits `call` to these destinations. An empty list allows no call.
    pub(super) destinations: Option<Vec<String>>,
}

impl SipGrant {
    pub(super) fn may_call(&self) -> bool {
        // An absent list allows everything, and an empty one nothing.
        let allows_nothing = |list: &Option<Vec<String>>| list.as_ref().is_some_and(Vec::is_empty);
        self.call && !allows_nothing(&self.trunks) && !allows_nothing(&self.destinations)
    }
}
