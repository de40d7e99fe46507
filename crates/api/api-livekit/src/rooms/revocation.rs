//! `revoke_token_ts` of `RemoveParticipant`.
//!
//! A revocation goes through the log, because a guest may return at any node, and after its room has ended. Unlike other
//! writes, it needs no more than the grant to administer the room.

use std::time::Duration;

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_api_base::revoked_tokens::participant_hash;
use tandem_api_base::timeouts::TimeLimit;
use tandem_api_base::{Answer, ApiError, Handles, Outcome};
use tandem_catalog::{Command, TokenRevocation};
use tandem_control_plane::ControlPlane;
use tandem_wire::livekit as wire;

/// How far `revoke_token_ts` may be from now, in seconds, as in LiveKit's server.
const MAX_SKEW_S: u64 = 60;

/// Revokes the tokens of participants.
#[derive(Clone)]
pub(crate) struct TokenRevoker {
    plane: ControlPlane,
    forwarder: Forwarder,
}

impl TokenRevoker {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            forwarder: handles.forwarder.clone(),
        }
    }

    /// Has the leader record the revocation of a request, and waits until this node has it.
    pub(super) async fn revoke(
        &self,
        context: &Context,
        request: &wire::RoomParticipantIdentity,
    ) -> Result<(), ApiError> {
        let here = |_| async {
            let answer = self.revoke_tokens(context, request.clone()).await?;
            Ok(Reply::empty(answer.revision))
        };
        let asked = Request::protobuf(context, request);
        self.forwarder
            .serve(
                (ADMIN_SERVICE, "RevokeTokens"),
                TimeLimit::Usual,
                asked,
                here,
            )
            .await
            .map(drop)
    }

    /// Records a revocation, if this node leads.
    pub(crate) async fn revoke_tokens(
        &self,
        context: &Context,
        request: wire::RoomParticipantIdentity,
    ) -> Outcome<wire::RemoveParticipantResponse> {
        context.caller.check(Grant::RoomAdmin(&request.room))?;
        let room = context.room_name("room", &request.room)?;
        let revocation = TokenRevocation {
            participant: participant_hash(&room, &request.identity),
            cutoff: cutoff(request.revoke_token_ts)?,
            key: context.caller.key().into(),
        };
        let confirmed_now = self.plane.peers().clock().confirmed_now().ok();
        let request = tandem_control_plane::Request {
            actor: context.actor(),
            command: Command::RevokeTokens(revocation, confirmed_now),
            comment: context.comment.clone(),
            expected_revision: None,
            guard: None,
            event_id: None,
        };
        let revision = self.plane.request(request).await?.revision;
        Ok(Answer::at(revision, wire::RemoveParticipantResponse {}))
    }
}

fn cutoff(seconds: i64) -> Result<u64, ApiError> {
    let now = Duration::from_nanos(tandem_telemetry::now().unix_nanos).as_secs();
    let cutoff = u64::try_from(seconds)
        .ok()
        .filter(|cutoff| cutoff.abs_diff(now) <= MAX_SKEW_S);
    cutoff.ok_or_else(|| {
        let text = format!("revoke_token_ts is {seconds}: write a Unix time in seconds within {MAX_SKEW_S} s of now, which is {now}");
        ApiError::invalid(text).with("field", "revoke_token_ts")
    })
}
