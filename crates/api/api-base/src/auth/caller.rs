//! The sender of a request, and what it may do.
//!
//! A *caller* here is a client of the API, not a party of a phone call. Its token claims *grants*, such as `sip.admin`,
//! and its API key has a *role*. A request needs both the grant and a role that allows it.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use jsonwebtoken::get_current_timestamp;
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use tandem_catalog::{ProjectCatalog, Projects};
use tandem_model::{ApiKeyId, KeyLimits, PERSON_PREFIX, ProjectId, Role};
use tandem_wire::internal as wire;

use super::grant::{Grant, MISSING_GRANT, SipGrant, VideoGrant, check_role};
use crate::jwt::LEEWAY_S;
use crate::keys::{KeyRing, LimitsByKey};
use crate::{ApiError, Code, project_name};

/// The claims of a LiveKit token that the methods of the API read.
#[derive(Deserialize)]
pub(super) struct TokenClaims {
    /// Unix seconds, which may have a fraction (RFC 7519 §2). Validation requires this claim.
    #[serde(default)]
    exp: f64,
    sub: Option<String>,
    #[serde(default)]
    video: VideoGrant,
    #[serde(default)]
    sip: SipGrant,
}

/// An authenticated caller and its grants. The default is an anonymous caller without grants.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Caller {
    key: Option<String>,
    /// The project that its requests act in: that of its key, unless it has selected another.
    project: ProjectId,
    /// The roles of a person. Empty for a key, and at the nodes that a request is forwarded to.
    role_by_project: Arc<BTreeMap<ProjectId, Role>>,
    /// Whether its key acts in every project. Each node reads this from its own catalog, so no node can only state it.
    all_projects: bool,
    /// The subject of the token. Other nodes receive it in the origin of a request.
    pub identity: String,
    /// Bounds `video` and `sip`, which are as the token claims them.
    role: Role,
    video: VideoGrant,
    sip: SipGrant,
    /// The token's expiry in Unix seconds, where this node has verified it.
    pub(super) expires: Option<u64>,
    /// The limits of the key in the configuration of the node that has forwarded the request.
    pub(crate) forwarded_limits: Option<Arc<KeyLimits>>,
    token: ClientToken,
}

/// The token of an editor or admin, which a gateway shows to a voter. `Debug` hides it.
#[derive(Clone, PartialEq, Eq, Default)]
struct ClientToken(Option<Arc<str>>);

impl fmt::Debug for ClientToken {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[token]")
    }
}

impl Caller {
    /// The caller of a verified LiveKit token.
    pub(super) fn of_token(key: String, role: Role, claims: TokenClaims) -> Self {
        Self {
            role_by_project: Arc::default(),
            all_projects: false,
            project: ApiKeyId::project_of(&key),
            key: Some(key),
            identity: claims.sub.unwrap_or_default(),
            role,
            video: claims.video,
            sip: claims.sip,
            expires: Some(claims.exp as u64),
            forwarded_limits: None,
            token: ClientToken::default(),
        }
    }

    /// A caller that has sent the secret of its key, as Twilio's clients do. It may place calls.
    pub(super) fn of_secret(key: String, role: Role) -> Self {
        let mut caller = Self::without_grants(key, role);
        caller.sip.call = true;
        // For the numbers and the recordings of Twilio's API. The role still limits them.
        caller.sip.read = true;
        caller.sip.admin = true;
        caller.video.room_record = true;
        caller
    }

    /// The caller of a VideoSDK token, which grants all SIP methods, and to create, list and record rooms.
    pub fn of_video_sdk(key: String, role: Role) -> Self {
        let mut caller = Self::without_grants(key, role);
        caller.sip.admin = true;
        caller.sip.call = true;
        caller.sip.read = true;
        caller.video.room_create = true;
        caller.video.room_list = true;
        caller.video.room_record = true;
        caller
    }

    /// A caller that only its role bounds, in all rooms. `expires` is in Unix seconds.
    pub fn with_all_grants(name: String, role: Role, expires: u64) -> Self {
        let mut caller = Self::of_video_sdk(name, role);
        caller.video.room_admin = true;
        caller.video.all_rooms = true;
        caller.expires = Some(expires);
        caller
    }

    /// A person whose ID token is verified, in the first project where they have a role. `expires` is in Unix seconds.
    pub fn of_person(
        name: &str,
        subject: String,
        role_by_project: BTreeMap<ProjectId, Role>,
        expires: u64,
    ) -> Self {
        let (&project, &role) = role_by_project
            .first_key_value()
            .unwrap_or((&ProjectId::DEFAULT, &Role::Viewer));
        let mut caller = Self::with_all_grants(format!("{PERSON_PREFIX}{name}"), role, expires);
        caller.identity = subject;
        caller.project = project;
        caller.role_by_project = Arc::new(role_by_project);
        caller
    }

    /// The holder of a verified link to a recording.
    pub fn of_recording_link(project: ProjectId) -> Self {
        let mut caller = Self {
            project,
            role: Grant::RoomRecord.least_role(),
            ..Self::default()
        };
        caller.video.room_record = true;
        caller
    }

    fn without_grants(key: String, role: Role) -> Self {
        Self {
            project: ApiKeyId::project_of(&key),
            key: Some(key),
            role,
            ..Self::default()
        }
    }

    /// Keeps the verified token, if the caller's role is one that a gateway must prove.
    pub fn with_token(mut self, token: &str) -> Self {
        self.token = ClientToken((self.role >= Role::Editor).then(|| token.into()));
        self
    }

    /// Adds the projects that its key has by now.
    pub fn with_projects_of(mut self, ring: &KeyRing) -> Self {
        self.all_projects = ring.acts_in_all_projects(self.key());
        self
    }

    pub(crate) fn token(&self) -> Option<&str> {
        self.token.0.as_deref()
    }

    /// The same key in the same project, as a viewer with the grants to read.
    pub(crate) fn as_viewer(&self) -> Self {
        Self {
            project: self.project,
            ..Self::of_video_sdk(self.key().to_owned(), Role::Viewer)
        }
    }

    /// Lowers the role to at most `role`.
    pub fn limit_role(&mut self, role: Role) {
        self.role = self.role.min(role);
    }

    /// Lowers the rights that a gateway has stated to those of the client's own token. Without one, the caller is at most an
    /// application, whose secrets the gateway has anyway.
    pub fn limit_to(&mut self, verified: Option<&Self>) {
        let verified = verified
            .and_then(|verified| verified.clone().in_project(&self.project.to_string()).ok());
        match verified.filter(|verified| verified.key == self.key) {
            Some(verified) => {
                self.limit_role(verified.role);
                // An admin's key also signs tokens that only join a room.
                self.sip.admin &= verified.sip.admin;
            }
            None => self.limit_role(Role::Application),
        }
    }

    /// Adds the grant to manage this room.
    pub fn with_room_admin(mut self, room: &str) -> Self {
        self.video.room_admin = true;
        room.clone_into(&mut self.video.room);
        self
    }

    /// Adds the grant to move participants from one room to another.
    pub fn with_move_grant(self, from: &str, to: &str) -> Self {
        let mut caller = self.with_room_admin(from);
        to.clone_into(&mut caller.video.destination_room);
        caller
    }

    /// The project that its requests act in.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        self.project
    }

    /// The projects in which a person has a role; none for a key.
    pub fn projects(&self) -> impl Iterator<Item = ProjectId> {
        self.role_by_project.keys().copied()
    }

    /// Whether it is an admin of the default project, who may act in every project.
    #[must_use]
    pub fn is_operator(&self) -> bool {
        let home = self.role_by_project.first_key_value();
        let is_of_default = home.is_none_or(|home| home == (&ProjectId::DEFAULT, &Role::Admin));
        is_of_default
            && ApiKeyId::project_of(self.key()).is_default()
            && self.check(Grant::Operate).is_ok()
    }

    /// Whether it may act in every project with its role: as the operator, or with a key for all projects.
    #[must_use]
    pub fn acts_in_all_projects(&self) -> bool {
        // Such a key also signs the tokens of guests, which must stay in its own project.
        (self.all_projects && self.check(Grant::SipRead).is_ok()) || self.is_operator()
    }

    /// Checks that it may create and change projects: as an admin, or as an editor of all projects. The request must also
    /// act in the default project.
    ///
    /// # Errors
    /// As [`Self::check`].
    pub fn check_manages_projects(&self) -> Result<(), ApiError> {
        if self.all_projects {
            return self.check(Grant::SipAdmin);
        }
        self.check(Grant::Operate)
    }

    /// Acts in the project of this id; an empty id keeps the caller's own.
    ///
    /// # Errors
    /// `not_found` for another project, whether or not it exists, unless the caller acts in all projects or has a role there.
    pub fn in_project(mut self, id: &str) -> Result<Self, ApiError> {
        if id.is_empty() {
            return Ok(self);
        }
        let project = ProjectId::parse(id).ok_or_else(ApiError::unknown_project)?;
        if project != self.project && !self.acts_in_all_projects() {
            self.role = *self
                .role_by_project
                .get(&project)
                .ok_or_else(ApiError::unknown_project)?;
        }
        self.project = project;
        Ok(self)
    }

    /// Like [`Self::in_project`], for the value of `Tandem-Project`: an id, or a name that may be percent-encoded.
    ///
    /// # Errors
    /// Also `invalid_argument` if several of the caller's projects have the name.
    pub fn in_named_project(self, header: &str, projects: &Projects) -> Result<Self, ApiError> {
        // The search for a name reads all projects, which a client without a token must not cause.
        if header.is_empty() || !self.is_known() {
            return self.in_project(header);
        }
        let text = percent_decode_str(header).decode_utf8_lossy();
        let is_visible = |id: ProjectId| {
            id == self.project
                || self.role_by_project.contains_key(&id)
                || self.acts_in_all_projects()
        };
        let id = project_name::resolve(projects, &text, is_visible)?;
        self.in_project(&id.to_string())
    }

    /// Whether the request had a token.
    pub fn is_known(&self) -> bool {
        self.key.is_some()
    }

    /// The name of a person who has signed in; `None` for an API key.
    pub fn person(&self) -> Option<&str> {
        self.key().strip_prefix(PERSON_PREFIX)
    }

    /// Whether the caller has signed in at the identity provider, and so has no API key.
    pub fn is_person(&self) -> bool {
        self.person().is_some()
    }

    /// The time until the token ends; `None` if that is unknown. An expired token that was accepted within `LEEWAY_S`
    /// keeps the rest of that leeway.
    pub fn time_left(&self) -> Option<Duration> {
        let now = get_current_timestamp();
        let expires = self.expires?;
        let is_tolerated = expires <= now && !self.is_person();
        let leeway = if is_tolerated { LEEWAY_S } else { 0 };
        Some(Duration::from_secs(
            expires.saturating_add(leeway).saturating_sub(now),
        ))
    }

    /// The API key, or [`PERSON_PREFIX`] and the name of a person; empty for an anonymous caller.
    #[must_use]
    pub fn key(&self) -> &str {
        self.key.as_deref().unwrap_or_default()
    }

    /// The limits of its key. If this node does not know the key, those of the node that has forwarded the request apply.
    #[must_use]
    pub fn limits(&self, known: &LimitsByKey) -> KeyLimits {
        known
            .read(self.key(), Clone::clone)
            .or_else(|| self.forwarded_limits.as_deref().cloned())
            .unwrap_or_default()
    }

    /// The trunks that the token limits calls to; empty if it names none.
    pub fn trunks(&self) -> &[String] {
        self.sip.trunks.as_deref().unwrap_or_default()
    }

    /// The destinations that the token limits calls to; empty if it names none.
    pub fn destinations(&self) -> &[String] {
        self.sip.destinations.as_deref().unwrap_or_default()
    }

    /// The role that bounds the caller's grants; the lowest for an anonymous caller.
    #[must_use]
    pub fn role(&self) -> Role {
        self.role
    }

    /// Checks that it may list, create and revoke keys: as an admin, or with the first key of the catalog's project.
    ///
    /// # Errors
    /// As [`Self::check`].
    pub fn check_manages_keys(&self, catalog: &ProjectCatalog) -> Result<(), ApiError> {
        if catalog.is_first_key(self.key()) {
            return self.check(Grant::SipAdmin);
        }
        self.check(Grant::Operate)
    }

    /// Checks that the token has a grant, and that the role allows it.
    ///
    /// # Errors
    /// `unauthenticated` if the token lacks the grant, as LiveKit answers. `permission_denied` if the role is too low.
    pub fn check(&self, grant: Grant<'_>) -> Result<(), ApiError> {
        self.check_claim(grant)?;
        check_role(self.role, grant.least_role())
    }

    /// Like [`Self::check`], but whatever the role.
    pub(crate) fn check_claim(&self, grant: Grant<'_>) -> Result<(), ApiError> {
        let is_claimed = match grant {
            Grant::Operate | Grant::SipAdmin | Grant::CallAdmin => self.sip.admin,
            Grant::SipRead => self.sip.admin || self.sip.read,
            Grant::SipCall => self.sip.may_call(),
            Grant::RoomCreate => self.video.room_create,
            Grant::RoomList => self.video.room_list,
            Grant::RoomRecord => self.video.room_record,
            Grant::RoomRead(room) | Grant::RoomAdmin(room) => self.video.administers(room),
            Grant::MoveTo { from, to } => self.video.may_move(from, to),
        };
        if is_claimed {
            Ok(())
        } else {
            Err(ApiError::new(Code::Unauthenticated, MISSING_GRANT))
        }
    }

    /// The claims for another node.
    pub fn to_wire(&self) -> wire::Claims {
        wire::Claims {
            key: self.key().to_owned(),
            role: self.role.name().to_owned(),
            sip_admin: self.sip.admin,
            sip_read: self.sip.read,
            // The message cannot tell an empty list, which allows no call, from an absent one. So the grant itself is
            // withheld.
            sip_call: self.sip.may_call(),
            sip_trunks: self.trunks().to_vec(),
            sip_destinations: self.destinations().to_vec(),
            room_create: self.video.room_create,
            room_list: self.video.room_list,
            room_record: self.video.room_record,
            room_admin: self.video.room_admin,
            room: self.video.room.clone(),
            destination_room: self.video.destination_room.clone(),
            all_rooms: self.video.all_rooms,
            project: self.project.to_field(),
        }
    }

    /// The caller of a forwarded request, whose token another node has verified.
    pub(crate) fn from_wire(claims: wire::Claims) -> Self {
        // A later release may send a role that this one does not know.
        let role = claims.role.parse().unwrap_or(Role::Viewer);
        // The key of a project acts in no other, whatever a node states.
        let of_key =
            Some(ApiKeyId::project_of(&claims.key)).filter(|project| !project.is_default());
        Self {
            role_by_project: Arc::default(),
            all_projects: false,
            project: of_key
                .or(ProjectId::from_field(&claims.project))
                .unwrap_or_default(),
            key: Some(claims.key).filter(|key| !key.is_empty()),
            expires: None,
            forwarded_limits: None,
            token: ClientToken::default(),
            identity: String::new(),
            role,
            video: VideoGrant {
                room_create: claims.room_create,
                room_list: claims.room_list,
                room_record: claims.room_record,
                room_admin: claims.room_admin,
                room: claims.room,
                destination_room: claims.destination_room,
                all_rooms: claims.all_rooms,
            },
            sip: SipGrant {
                admin: claims.sip_admin,
                call: claims.sip_call,
                read: claims.sip_read,
                // Here an empty list means no limit: `to_wire` has withheld `call` from a token with an empty list.
                trunks: Some(claims.sip_trunks).filter(|list| !list.is_empty()),
                destinations: Some(claims.sip_destinations).filter(|list| !list.is_empty()),
            },
        }
    }
}

#[cfg(test)]
mod round_trip_tests;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forwarded_claims_keep_their_role() {
        for role in Role::ALL {
            let mut claims = Caller::with_all_grants("ann".to_owned(), role, 0).to_wire();
            let caller = Caller::from_wire(claims.clone());
            assert_eq!(caller.role(), role);
            assert_eq!(caller.check(Grant::Operate).is_ok(), role == Role::Admin);

            claims.role.clear();
            assert_eq!(Caller::from_wire(claims).role(), Role::Viewer);
        }
    }

    #[test]
    fn stated_role_needs_its_token() {
        let admin = |key: &str| Caller::with_all_grants(key.to_owned(), Role::Admin, 0);
        let may_change = |verified: Option<Caller>| {
            let mut stated = admin("key");
            stated.limit_to(verified.as_ref());
            stated.check(Grant::SipAdmin).is_ok()
        };
        assert!(may_change(Some(admin("key"))));
        assert!(!may_change(None));
        assert!(!may_change(Some(admin("other"))));
        assert!(!may_change(Some(Caller::without_grants(
            "key".to_owned(),
            Role::Admin
        ))));
        assert!(!may_change(Some(Caller::of_video_sdk(
            "key".to_owned(),
            Role::Application
        ))));
    }
}
