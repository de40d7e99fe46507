//! The media streams of calls. A *media stream* connects the audio of a call or a room to a bot over a WebSocket.
//!
//! The streams of a call belong to its *script*, the TwiML that the gateway runs for it. So they are added and removed
//! by changing that script.

use std::sync::Arc;

use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::rooms::room_unreachable;
use tandem_api_base::{ApiError, Code, Handles};
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, RoomName, StreamSpec, attribute};
use tandem_outbound::{LocalGateway, ScriptRefusal, ScriptRequest};
use tandem_rooms::{Cluster, ParticipantKind};
use tandem_twiml::{ScriptChange, ScriptError};
use tandem_wire::admin::MediaStream;

use super::to_wire;

/// Reaches the scripts of this node's calls. For any other call, its methods fail with [`unknown_call`].
pub(super) struct CallScripts {
    plane: ControlPlane,
    rooms: Cluster,
    gateway: Arc<LocalGateway>,
    call_changes: CallChanges,
}

impl CallScripts {
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            rooms: handles.rooms.clone(),
            gateway: handles.outbound.gateway().clone(),
            call_changes: CallChanges::new(handles),
        }
    }

    /// The id of a room's call at any node; `None` if it has none.
    ///
    /// # Errors
    /// `invalid_argument` if it has several.
    pub(super) async fn only_call(&self, room: &RoomName) -> Result<Option<String>, ApiError> {
        let mut calls = self.calls_in(room).await?;
        if calls.len() > 1 {
            let text = format!(
                "call_id is empty, but the room has {} calls: name one",
                calls.len()
            );
            return Err(ApiError::invalid(text).with("field", "call_id"));
        }
        Ok(calls.pop())
    }

    pub(super) async fn add(
        &self,
        room: &RoomName,
        call: &str,
        spec: StreamSpec,
    ) -> Result<(), ApiError> {
        let change = ScriptChange::AddStream(spec);
        self.ask(room, call, Some(change)).await.map(drop)
    }

    /// Returns the removed stream.
    pub(super) async fn remove(
        &self,
        room: &RoomName,
        call: &str,
        name: &str,
    ) -> Result<StreamSpec, ApiError> {
        let streams = self.ask(room, call, None).await?;
        let stream = streams
            .into_iter()
            .find(|stream| *stream.name == *name)
            .ok_or_else(|| refused(ScriptError::UnknownStream.into()))?;
        let change = ScriptChange::RemoveStream(name.into());
        self.ask(room, call, Some(change)).await?;
        Ok(stream)
    }

    /// The streams of those calls of a room that this node has.
    pub(super) async fn list(&self, room: &RoomName) -> Result<Vec<MediaStream>, ApiError> {
        let mut listed = Vec::new();
        for call in self.calls_in(room).await? {
            match self.ask(room, &call, None).await {
                Ok(streams) => {
                    listed.extend(streams.iter().map(|spec| to_wire::stream(spec, &call)))
                }
                Err(error) if error.code == Code::NotFound => {}
                Err(error) => return Err(error),
            }
        }
        Ok(listed)
    }

    async fn calls_in(&self, room: &RoomName) -> Result<Vec<String>, ApiError> {
        let participants = self.rooms.list_participants(room).await;
        let participants = participants.map_err(room_unreachable)?;
        let callers = participants
            .iter()
            .filter(|participant| participant.kind == ParticipantKind::Sip);
        let ids = callers.filter_map(|caller| caller.attributes.get(attribute::CALL_ID));
        Ok(ids.map(ToString::to_string).collect())
    }

    /// Applies `change`, if there is one, to the script of a live call, and waits until the call's copies for failover
    /// have it. Returns the call's streams.
    async fn ask(
        &self,
        room: &RoomName,
        call: &str,
        change: Option<ScriptChange>,
    ) -> Result<Vec<StreamSpec>, ApiError> {
        let call = self.live_call(room, call);
        let call = call.ok_or_else(|| refused(ScriptRefusal::UnknownCall))?;
        let is_change = change.is_some();
        let request = ScriptRequest {
            call: call.clone(),
            change,
            owner: None,
        };
        let streams = self
            .gateway
            .change_script(request)
            .await
            .map_err(refused)?
            .streams;
        if is_change {
            self.call_changes.flush_saved_state(&call).await?;
        }
        Ok(streams)
    }

    /// The record must name the room, because the requester's grant is for that room alone.
    fn live_call(&self, room: &RoomName, call: &str) -> Option<CallId> {
        let calls = self.plane.calls();
        let id = CallId::try_new(call).ok().filter(|id| calls.has_live(id))?;
        (calls.get(&id)?.room.as_ref() == Some(room)).then_some(id)
    }
}

fn refused(refusal: ScriptRefusal) -> ApiError {
    let code = match refusal {
        ScriptRefusal::UnknownCall => {
            return unknown_call("call_id is not a live call of the room").with("field", "call_id");
        }
        ScriptRefusal::GatewayBusy => Code::Unavailable,
        ScriptRefusal::Script(
            ScriptError::NotInProgress
            | ScriptError::AlreadyRecorded
            | ScriptError::RecordingFailed
            | ScriptError::NoRoute
            | ScriptError::DialDenied(_),
        ) => Code::FailedPrecondition,
        ScriptRefusal::Script(ScriptError::NameTaken) => Code::AlreadyExists,
        ScriptRefusal::Script(ScriptError::UnknownStream) => Code::NotFound,
        ScriptRefusal::Script(ScriptError::TooManyStreams) => Code::ResourceExhausted,
    };
    ApiError::new(code, refusal.to_string())
}
