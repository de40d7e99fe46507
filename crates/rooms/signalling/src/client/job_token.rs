//! Decides whether an agent may join, by the job that its token names.
//!
//! A *job* is the work of one agent in one room. Each start of an agent for it is an *assignment*, and these are
//! numbered. The token names the job, the assignment and the sid of the room, so that an agent which has been replaced,
//! or whose room has ended, stays out. A renewed token also carries the saved job, from which a room that was opened
//! again after a crash can continue it.

use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use http::StatusCode;
use serde::Deserialize as _;
use serde_json::Value;
use tandem_model::RoomName;
use tandem_rooms::{Cluster, RoomNode, Rooms, SavedRoom, decode_room};
use tokio::time::{Instant, sleep};

use super::join::{BASE64, Joiner, Refusal};
use crate::agents::Agents;
use crate::claims::{JOB, JobClaim, ROOM_SIDS, SAVED_JOB};

/// How long the request of an agent waits for its room. LiveKit's SDKs give up an attempt after 5 s.
const ROOM_TIMEOUT: Duration = Duration::from_secs(3);
/// The pause between two searches for the room.
const SEARCH_PAUSE: Duration = Duration::from_millis(250);

/// The claims that bind an agent to one assignment of a job.
pub(super) struct JobToken<'a> {
    room: &'a RoomName,
    job: JobClaim<'a>,
    /// The sid of the room in which the job was assigned.
    assigned_in: &'a str,
    /// The claim [`SAVED_JOB`]. Only renewed tokens have it.
    saved: Option<&'a str>,
}

impl<'a> JobToken<'a> {
    /// `None` for other clients, and for an agent that an API client has moved out of the room of its job.
    pub(super) fn of(joiner: &'a Joiner) -> Option<Self> {
        let sids = joiner.claims.get(ROOM_SIDS)?;
        Some(Self {
            room: &joiner.room,
            // Only Tandem writes this claim. Any other value names no job.
            job: JobClaim::deserialize(joiner.claims.get(JOB)?).ok()?,
            assigned_in: sids.get(joiner.room.as_str())?.as_str()?,
            saved: joiner.claims.get(SAVED_JOB).and_then(Value::as_str),
        })
    }

    /// `None` also if the claim is malformed. The agent is then refused like any other whose room is lost.
    fn saved_job(&self) -> Option<Arc<SavedRoom>> {
        let octets = BASE64.decode(self.saved?).ok()?;
        decode_room(octets.into()).ok()
    }

    /// The other node that has the room. `None` if that is this node, or if none has opened it within [`ROOM_TIMEOUT`].
    ///
    /// After a crash, an agent is back before the callers or clients that open its room again. A refusal would cost it one of its
    /// ten attempts, and a pause that grows with each.
    pub(super) async fn find_host(&self, rooms: &Cluster) -> Option<RoomNode> {
        let deadline = Instant::now() + ROOM_TIMEOUT;
        while !rooms.here().has(self.room) {
            let host = rooms.host_of(self.room).await;
            if host.is_some() || Instant::now() >= deadline {
                return host;
            }
            sleep(SEARCH_PAUSE).await;
        }
        None
    }

    /// Checks the token at the node of the room. If the room does not admit the agent, it is first offered the saved
    /// job from the token, which it may inherit.
    ///
    /// # Errors
    /// [`Refusal`].
    pub(super) fn check(&self, rooms: &Rooms, agents: &Agents) -> Result<(), Refusal> {
        let JobClaim { id, assignment } = self.job;
        // An agent that comes too late must not displace its successor, which has the same identity.
        if agents.is_superseded(id, assignment) {
            let text = "another agent has taken over this job";
            return Err((StatusCode::UNAUTHORIZED, text.to_owned()));
        }
        let is_admitted = || rooms.admits_agent(self.room, id, assignment, self.assigned_in);
        if !is_admitted()
            && let Some(former) = self.saved_job()
        {
            rooms.inherit_from_agent(self.room, &former, tandem_telemetry::now());
        }
        if is_admitted() {
            return Ok(());
        }
        // Not 401: the agent should keep trying, as its room may yet continue on some node.
        let text = "the room of this agent's job has ended, or its node does not answer";
        Err((StatusCode::SERVICE_UNAVAILABLE, text.to_owned()))
    }
}
