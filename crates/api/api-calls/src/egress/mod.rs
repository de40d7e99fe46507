//! Recordings: LiveKit's `Egress` service, and those that rules and rooms request. `tandem-recorder` makes them.
//!
//! A request about a recording tries this node's recorder first, and then the other nodes. If none has the recording,
//! listing, reading and deleting look for an *orphan*: a recording in a bucket whose node is away or has lost its disk.
//! The node that the client has asked serves an orphan itself.

mod automatic;
pub(crate) mod config;
mod copies;
mod events;
mod file_name;
mod from_wire;
pub(crate) mod index;
mod links;
pub(crate) mod local;
mod refused_methods;
mod requested;
mod requesters;
mod start_request;
mod subjects;
mod to_wire;

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use prost::Message;
use tandem_api_base::audit::Audit;
use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::call_scope::CallScope;
use tandem_api_base::context::Context;
use tandem_api_base::endpoints::Endpoints;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::forward::other_nodes::NODE_TIMEOUT;
use tandem_api_base::request::Request;
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_call_store::CallStore;
use tandem_catalog::AuditedAction;
use tandem_model::{PhoneNumber, ProjectId, Timestamp};
use tandem_recorder::{FilePart, Filter, Recorder, Recording, RecordingError, RecordingId, Status};
use tandem_rooms::{ChangedCalls, Cluster};
use tandem_tasks::Spawner;
use tandem_wire::livekit as wire;
use tokio::sync::watch;

use config::RecordingsConfig;
use index::{ClusterIndex, MissedDeletions, Orphans};
use links::Links;
use local::LocalRecorder;
use requested::StartRequest;
use requesters::Requesters;
use to_wire::{egress_info, recording_failed};

const SERVICE: &str = "livekit.Egress";
/// The most recordings in one page of the list.
const PAGE_LENGTH: usize = 500;
/// How long a request waits for the deletions that this node has missed. Other nodes wait 2 s for its answer.
const CATCH_UP_TIMEOUT: Duration = Duration::from_millis(1_500);
/// The beginning of the warning of a list that lacks recordings. The command line looks for it.
const MISSING_RECORDINGS: &str = "partial answer: recordings are missing: ";

type Outcome<T = wire::EgressInfo> = Result<Answer<T>, ApiError>;

/// The methods of `livekit.Egress`. A recording is made by the node of its room. Without a bucket, a second node gets a copy.
#[derive(Clone)]
pub struct EgressService {
    audit: Audit,
    rooms: Cluster,
    call_changes: CallChanges,
    forwarder: Forwarder,
    endpoints: Endpoints,
    recorder: Recorder,
    links: Arc<Links>,
    index: ClusterIndex,
    orphans: Orphans,
    /// Whether this node has applied the deletions that it may have missed.
    is_current: watch::Receiver<bool>,
    requesters: Requesters,
    scope: CallScope,
}

impl EgressService {
    /// Serves the recordings of `local` and of all other nodes, and looks after orphans until `tasks` stop.
    #[must_use]
    pub fn start(
        handles: &Handles,
        config: &RecordingsConfig,
        local: LocalRecorder,
        store: CallStore,
        tasks: &Spawner,
    ) -> Self {
        let LocalRecorder {
            recorder,
            links,
            requesters,
            is_current,
            ..
        } = local;
        let index = ClusterIndex::new(handles, recorder.clone(), store);
        let orphans = Orphans::new(index.clone());
        let deletions = MissedDeletions {
            index: index.clone(),
            nodes: Arc::clone(&handles.membership.nodes),
            is_current: is_current.clone(),
        };
        let retention = config.recorder.retention;
        let clock = handles.plane.peers().clock().clone();
        tasks.spawn("orphaned recordings", {
            let orphans = orphans.clone();
            async move {
                tokio::join!(orphans.expire(retention, clock), deletions.follow());
            }
        });
        Self {
            audit: handles.audit.clone(),
            rooms: handles.rooms.clone(),
            call_changes: CallChanges::new(handles),
            forwarder: handles.forwarder.clone(),
            endpoints: handles.endpoints.clone(),
            recorder,
            links,
            index,
            orphans,
            is_current: is_current.subscribe(),
            requesters,
            scope: handles.call_scope.clone(),
        }
    }

    /// The index of the recordings of all nodes.
    #[must_use]
    pub fn index(&self) -> &ClusterIndex {
        &self.index
    }

    /// The beginning of the URLs under which clients download recordings, without a final slash.
    #[must_use]
    pub fn base_url(&self) -> &str {
        self.links.base()
    }

    /// Notes the API key that has asked a gateway of this node for a recording, so that its revocation can end that.
    pub fn add_requester(&self, id: &str, key: &str) {
        if let Some(id) = RecordingId::parse(id) {
            self.requesters.add(id, key);
        }
    }

    /// The key or person that a link to a recording was issued to; empty if it names none. `None` if the signature is not
    /// valid at `now`, in seconds since 1970.
    #[must_use]
    pub fn verify_link(&self, id: &str, signature: &str, now: u64) -> Option<String> {
        self.links.verify(id, signature, now)
    }

    /// `StartEgress`: records a room, or chosen participants or tracks of it.
    pub async fn start_egress(
        &self,
        context: &Context,
        request: wire::StartEgressRequest,
    ) -> Outcome {
        self.start_recording(context, &request).await
    }

    /// `StartRoomCompositeEgress`: records the audio of a whole room.
    pub async fn start_room_composite_egress(
        &self,
        context: &Context,
        request: wire::RoomCompositeEgressRequest,
    ) -> Outcome {
        self.start_recording(context, &request).await
    }

    /// `StartParticipantEgress`: records all audio tracks of one participant.
    pub async fn start_participant_egress(
        &self,
        context: &Context,
        request: wire::ParticipantEgressRequest,
    ) -> Outcome {
        self.start_recording(context, &request).await
    }

    /// `StartTrackEgress`: records one audio track, or streams it to a WebSocket.
    pub async fn start_track_egress(
        &self,
        context: &Context,
        request: wire::TrackEgressRequest,
    ) -> Outcome {
        self.start_recording(context, &request).await
    }

    /// `StopEgress`: ends a recording of any node.
    pub async fn stop_egress(
        &self,
        context: &Context,
        request: wire::StopEgressRequest,
    ) -> Outcome {
        let stopped = self
            .recorder
            .stop(self.permitted_id(context, &request.egress_id).await?)
            .await;
        let stopped = self.flushed(context, stopped).await?;
        self.or_other_node(context, "StopEgress", &request, stopped)
            .await
    }

    /// `PauseEgress`: pauses or resumes a recording of any node.
    pub async fn pause_egress(
        &self,
        context: &Context,
        request: wire::PauseEgressRequest,
    ) -> Outcome {
        let id = self.permitted_id(context, &request.egress_id).await?;
        let paused = self.recorder.set_paused(id, !request.resume).await;
        let paused = self.flushed(context, paused).await?;
        self.or_other_node(context, "PauseEgress", &request, paused)
            .await
    }

    /// The outcome of a pause or a stop at this node, once a take-over cannot undo it. The outer error means that the
    /// copies of the room's calls did not get the change. The inner error is the recorder's, for `or_other_node`.
    async fn flushed(
        &self,
        context: &Context,
        halted: Result<(Recording, ChangedCalls), RecordingError>,
    ) -> Result<Result<wire::EgressInfo, RecordingError>, ApiError> {
        let (recording, calls) = match halted {
            Ok(halted) => halted,
            Err(error) => return Ok(Err(error)),
        };
        self.call_changes.flush(calls).await?;
        Ok(Ok(self.shown(context, &recording)))
    }

    /// `DeleteEgress`: deletes a recording that has ended.
    pub async fn delete_egress(
        &self,
        context: &Context,
        request: wire::DeleteEgressRequest,
    ) -> Outcome {
        let id = self.permitted_id(context, &request.egress_id).await?;
        // A recording outlives the record that says whose call it was.
        if self.scope.limits(&context.caller) {
            let text = "own_calls_only is set for this API key: delete recordings with another one";
            return Err(ApiError::new(Code::PermissionDenied, text));
        }
        // The node that the client has asked makes the audit entry.
        if !context.is_forwarded && has_ended(&self.get_egress(context, &request.egress_id).await?)
        {
            let action = AuditedAction::RecordingDeleted(id.to_string().into());
            self.audit.record(context.actor(), action).await?;
        }
        let error = match self.delete_at_node(context, &request).await {
            Ok(answer) => {
                // A former holder of the entry would report a gap. A deletion must work on a full disk too.
                if !context.is_forwarded {
                    let _ = self.index.forget(vec![id]).await;
                }
                return Ok(answer);
            }
            Err(error) => error,
        };
        let orphan = self.orphans.find(context, id, error).await?;
        self.orphans.delete(&orphan).await?;
        Ok(self.shown(context, &orphan).into())
    }

    /// Deletes a recording at the running nodes that have it in their own index, and fails if one of them cannot. A node that
    /// does not answer deletes its copy when it finds the tombstone.
    async fn delete_at_node(
        &self,
        context: &Context,
        request: &wire::DeleteEgressRequest,
    ) -> Outcome {
        let id = self.permitted_id(context, &request.egress_id).await?;
        let deleted = self.recorder.delete(id).await;
        if let Ok(recording) = &deleted {
            self.index.note_deletion(recording).await;
        }
        let deleted = deleted.map(|one| self.shown(context, &one));
        let answer = self
            .or_other_node(context, "DeleteEgress", request, deleted)
            .await?;
        if !context.is_forwarded {
            let asked = Request::protobuf(context, request);
            let mut deletions = Vec::new();
            for (node, is_running) in self.forwarder.other_members() {
                if is_running {
                    deletions.push(self.delete_copy(node, &asked));
                } else {
                    context.missing_nodes.add([node]);
                }
            }
            for deleted in join_all(deletions).await {
                deleted?;
            }
        }
        Ok(answer)
    }

    async fn delete_copy(&self, node: u64, asked: &Request) -> Result<(), ApiError> {
        let deleted = self
            .forwarder
            .to_node(node, (SERVICE, "DeleteEgress"), asked);
        match tokio::time::timeout(NODE_TIMEOUT, deleted).await {
            Ok(Ok(_)) => {}
            Ok(Err(error)) if error.code == Code::NotFound => {}
            // The error of a request that has not reached its node says whether it may have been applied.
            Ok(Err(error)) if !error.meta.contains_key("applied") => return Err(error),
            Ok(Err(_)) | Err(_) => asked.context.missing_nodes.add([node]),
        }
        Ok(())
    }

    /// Keeps a node that has just come back from serving a recording that was deleted meanwhile.
    async fn catch_up(&self) {
        let mut is_current = self.is_current.clone();
        // Serving most recordings is better than serving none.
        let _ = tokio::time::timeout(CATCH_UP_TIMEOUT, is_current.wait_for(|is| *is)).await;
    }

    /// `ReadEgress`: one part of a recording's file, and the position of the next.
    pub async fn read_egress(
        &self,
        context: &Context,
        request: wire::ReadEgressRequest,
    ) -> Outcome<wire::ReadEgressResponse> {
        let id = self.permitted_id(context, &request.egress_id).await?;
        let part = self.read_part(context, request).await?;
        // A read at any position is audited, because a client need not begin with the first part.
        if !context.is_forwarded {
            let action = AuditedAction::RecordingDownloaded(id.to_string().into());
            self.audit.record(context.actor(), action).await?;
        }
        Ok(part)
    }

    /// Like `ReadEgress`, but the audit entry is left to the calling code.
    pub async fn read_part(
        &self,
        context: &Context,
        request: wire::ReadEgressRequest,
    ) -> Outcome<wire::ReadEgressResponse> {
        let id = self.permitted_id(context, &request.egress_id).await?;
        self.catch_up().await;
        let part = match self.recorder.read(id, request.position).await {
            // The other copy may still have its file.
            Err(RecordingError::Storage(_)) if self.has_replica(id).await => {
                Err(RecordingError::Unknown)
            }
            part => part.map(part_to_wire),
        };
        let error = match self
            .or_other_node(context, "ReadEgress", &request, part)
            .await
        {
            Ok(answer) => return Ok(answer),
            Err(error) => error,
        };
        let orphan = self.orphans.find(context, id, error).await?;
        let part = self.orphans.read(&orphan, request.position).await?;
        Ok(part_to_wire(part).into())
    }

    async fn has_replica(&self, id: RecordingId) -> bool {
        let recording = self.recorder.get(id).await;
        recording.is_ok_and(|recording| recording.replication.replica.is_some())
    }

    /// `ListEgress`: the recordings of all nodes that answer and those in buckets, the latest first.
    pub async fn list_egress(
        &self,
        context: &Context,
        request: wire::ListEgressRequest,
    ) -> Outcome<wire::ListEgressResponse> {
        context.caller.check(Grant::RoomRecord)?;
        if !request.active {
            self.catch_up().await;
        }
        if !request.egress_id.is_empty() && !request.phone_number.is_empty() {
            let text = "phone_number cannot be combined with egress_id: leave one out";
            return Err(ApiError::invalid(text).with("field", "phone_number"));
        }
        if !request.egress_id.is_empty() {
            return self.list_one(context, &request).await;
        }
        let filter = filter(context.project(), &request)?;
        let (mut items, unlisted) = if request.phone_number.is_empty() {
            let (listed, orphans) = tokio::join!(
                self.list_at_nodes(context, &request, filter.clone()),
                self.orphans.list(context, filter)
            );
            (listed?, orphans)
        } else {
            let number = PhoneNumber::new(&request.phone_number);
            let found = self.orphans.list_of_number(context, &number, &filter);
            (Vec::new(), found.await)
        };
        items.extend(
            unlisted
                .recordings
                .iter()
                .map(|one| self.shown(context, one)),
        );
        let page = page(items);
        if !context.is_forwarded && !request.active {
            let last = page.items.get(PAGE_LENGTH - 1);
            let since = Timestamp {
                unix_nanos: last.map_or(0, |last| last.started_at.cast_unsigned()),
            };
            let absent = context.missing_nodes.ids();
            for gap in self.index.gaps(&absent, unlisted, since).await {
                context
                    .warnings
                    .add(&[format!("{MISSING_RECORDINGS}{gap}")]);
            }
        }
        Ok(page.into())
    }

    async fn list_at_nodes(
        &self,
        context: &Context,
        request: &wire::ListEgressRequest,
        filter: Filter,
    ) -> Result<Vec<wire::EgressInfo>, ApiError> {
        let asked = Request::protobuf(context, request);
        let (own, replies) = tokio::join!(
            self.recorder.list(filter, PAGE_LENGTH),
            self.forwarder
                .ask_other_nodes((SERVICE, "ListEgress"), &asked)
        );
        let mut items: Vec<_> = own.iter().map(|one| self.shown(context, one)).collect();
        for reply in replies {
            items.extend(reply.read::<wire::ListEgressResponse>()?.items);
        }
        Ok(items)
    }

    async fn list_one(
        &self,
        context: &Context,
        request: &wire::ListEgressRequest,
    ) -> Outcome<wire::ListEgressResponse> {
        let id = self.permitted_id(context, &request.egress_id).await?;
        let page_of = |one: Recording| {
            let passes = (request.room_name.is_empty() || request.room_name == one.room)
                && !(request.active && one.status.is_final());
            page(Vec::from_iter(passes.then(|| self.shown(context, &one))))
        };
        let own = self.recorder.get(id).await.map(page_of);
        match self
            .or_other_node(context, "ListEgress", request, own)
            .await
        {
            Ok(answer) => Ok(answer),
            Err(error) => Ok(page_of(self.orphans.find(context, id, error).await?).into()),
        }
    }

    /// One recording of any node.
    pub async fn get_egress(
        &self,
        context: &Context,
        id: &str,
    ) -> Result<wire::EgressInfo, ApiError> {
        let request = wire::ListEgressRequest {
            egress_id: self.permitted_id(context, id).await?.to_string(),
            ..Default::default()
        };
        self.list_egress(context, request)
            .await?
            .message
            .items
            .pop()
            .ok_or_else(|| recording_failed(RecordingError::Unknown))
    }

    /// Starts a recording on the node of its room. The answer waits until the file exists, or the WebSocket is open.
    async fn start_recording<R: StartRequest>(&self, context: &Context, request: &R) -> Outcome {
        context.caller.check(Grant::RoomRecord)?;
        let name = context.room_name("room_name", request.room_name())?;
        let Some(room) = self.rooms.here().snapshot(&name) else {
            return self
                .forwarder
                .to_room_node(context, (SERVICE, R::METHOD), request)
                .await;
        };
        let kept = request.to_kept(context.caller.key());
        let request = request.plan(&room)?.strict()?;
        self.endpoints.check_request(&request).await?;
        let id = self
            .recorder
            .start(request, Some(kept))
            .map_err(recording_failed)?;
        self.requesters.add(id, context.caller.key());
        // Missing copies are no error here, because the client would start a second recording.
        let copied = self
            .call_changes
            .flush(self.rooms.here().calls(&name, None));
        let (recording, _) = tokio::join!(self.recorder.get(id), copied);
        let recording = recording.map_err(recording_failed)?;
        if recording.status == Status::Failed {
            return Err(ApiError::new(
                Code::Unavailable,
                recording.error.unwrap_or_default(),
            ));
        }
        Ok(self.shown(context, &recording).into())
    }

    /// This node's result, unless another node has the recording.
    async fn or_other_node<T: Message + Default>(
        &self,
        context: &Context,
        method: &str,
        request: &impl Message,
        own: Result<T, RecordingError>,
    ) -> Outcome<T> {
        let Err(unknown @ RecordingError::Unknown) = own else {
            return own.map(Answer::from).map_err(recording_failed);
        };
        let asked = Request::protobuf(context, request);
        let reply =
            self.forwarder
                .to_call_node((SERVICE, method), &asked, recording_failed(unknown));
        Ok(reply.await?.read::<T>()?.into())
    }

    /// Checks the grant, and reads the id. Every request that names a recording passes here, at each node that it reaches,
    /// so a recording of another project is unknown.
    async fn permitted_id(&self, context: &Context, id: &str) -> Result<RecordingId, ApiError> {
        context.caller.check(Grant::RoomRecord)?;
        let unknown = || recording_failed(RecordingError::Unknown);
        let id = RecordingId::parse(id).ok_or_else(unknown)?;
        match self.recorder.get(id).await {
            Ok(recording) if recording.project() != context.project() => Err(unknown()),
            Ok(_) | Err(_) => Ok(id),
        }
    }

    fn shown(&self, context: &Context, recording: &Recording) -> wire::EgressInfo {
        egress_info(recording, &self.links, context.caller.key())
    }
}

/// Only a recording that has ended can be deleted.
fn has_ended(info: &wire::EgressInfo) -> bool {
    use wire::EgressStatus::{EgressComplete, EgressFailed};
    matches!(info.status(), EgressComplete | EgressFailed)
}

fn part_to_wire(part: FilePart) -> wire::ReadEgressResponse {
    wire::ReadEgressResponse {
        data: part.data,
        next_position: part.next.unwrap_or_default(),
    }
}

fn filter(project: ProjectId, request: &wire::ListEgressRequest) -> Result<Filter, ApiError> {
    let token = request.page_token.as_ref().map_or("", |page| &page.token);
    let before = RecordingId::parse(token);
    if before.is_none() && !token.is_empty() {
        let text =
            format!("page_token: {token:?} is unknown: send next_page_token of the previous page");
        return Err(ApiError::invalid(text).with("field", "page_token"));
    }
    Ok(Filter {
        project,
        room: Some(request.room_name.clone()).filter(|name| !name.is_empty()),
        only_open: request.active,
        before,
    })
}

/// The latest of these recordings. Ids sort by the time of the start.
fn page(mut items: Vec<wire::EgressInfo>) -> wire::ListEgressResponse {
    items.sort_by(|one, other| other.egress_id.cmp(&one.egress_id));
    // Two nodes list a copied recording. And a slow node may have answered one request and not the other, so that its
    // recordings also count as orphans.
    items.dedup_by(|one, other| one.egress_id == other.egress_id);
    items.truncate(PAGE_LENGTH);
    // Every full page gets a token, so the last page may be empty.
    let next_page_token = items
        .get(PAGE_LENGTH - 1)
        .map(|last| wire::TokenPagination {
            token: last.egress_id.clone(),
        });
    wire::ListEgressResponse {
        items,
        next_page_token,
    }
}
