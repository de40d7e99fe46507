//! Recordings: those of LiveKit's `Egress` service, under VideoSDK's names.

use serde::{Deserialize, Serialize};
use tandem_api_base::auth::Grant;
use tandem_api_base::methods::route::ignored;
use tandem_api_base::{Answer, ApiError, Code};
use tandem_api_calls::EgressService;
use tandem_model::Timestamp;
use tandem_wire::livekit as wire;
use utoipa::{IntoParams, ToSchema};

use crate::answer::{Message, Time, time};
use crate::body::Body;
use crate::page::{Page, Query};
use crate::request::{Outcome, RestRequest};
use crate::values::non_empty;

/// Fields that are accepted without effect.
const IGNORED: [&str; 5] = [
    "config",
    "templateUrl",
    "webhookUrl",
    "transcription",
    "preSignedUrl",
];
/// The most recordings that one request reads to find its page.
const MAX_LISTED: usize = 50_000;

/// The handlers of `recordings`. The methods of `Egress` check the grants.
pub(crate) struct Recordings {
    egress: EgressService,
}

impl Recordings {
    pub(super) fn new(egress: EgressService) -> Self {
        Self { egress }
    }

    /// Records the mix of a room as Ogg/Opus.
    pub(super) async fn start(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, NewRecording>,
    ) -> Outcome<Recording> {
        request.context.caller.check(Grant::RoomRecord)?;
        let object = body.object()?;
        let new: NewRecording = object.read()?;
        let file = wire::EncodedFileOutput {
            // With the final slash the path names a folder, and the recorder chooses the file's name.
            filepath: format!("{}/", new.aws_dir_path.unwrap_or_default()),
            ..Default::default()
        };
        let start = wire::RoomCompositeEgressRequest {
            room_name: new.room_id,
            audio_only: true,
            file_outputs: vec![file],
            ..Default::default()
        };
        let started = self
            .egress
            .start_room_composite_egress(request.context, start)
            .await?;
        let recording = Recording {
            warnings: Some(object.warn_without_effect(&IGNORED)),
            ..Recording::new(started.message)
        };
        Ok(recording.into())
    }

    /// Ends the recording `id` of a room, or all of its recordings.
    pub(super) async fn end(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, RecordingName>,
    ) -> Outcome<Message> {
        request.context.caller.check(Grant::RoomRecord)?;
        let object = body.object()?;
        let RecordingName { room_id, id } = object.read()?;
        // A misspelt `id` would end all recordings of the room.
        object.refuse_all_but(&["roomId", "id"])?;
        let list = wire::ListEgressRequest {
            room_name: room_id.clone(),
            active: true,
            ..Default::default()
        };
        let listed = self.egress.list_egress(request.context, list).await?;
        let mut active = listed.message.items;
        active.retain(|egress| {
            egress.room_name == room_id
                && egress.ended_at == 0
                && id.as_ref().is_none_or(|id| egress.egress_id == *id)
        });
        if active.is_empty() {
            return Err(ApiError::new(
                Code::NotFound,
                "No such recording is in progress",
            ));
        }
        for wire::EgressInfo { egress_id, .. } in active {
            let stop = wire::StopEgressRequest { egress_id };
            self.egress.stop_egress(request.context, stop).await?;
        }
        let message = "Recording stopped";
        Ok(Message { message }.into())
    }

    /// Reads only until it knows whether another page follows, so `total` may be too low before the last page.
    pub(super) async fn list(&self, request: &RestRequest<'_>) -> Outcome<Page<Recording>> {
        let page = request.query.page()?;
        let filter = RecordingFilter::read(&request.query);
        let mut list = wire::ListEgressRequest {
            room_name: filter
                .room_id
                .or(filter.query)
                .unwrap_or_default()
                .to_owned(),
            ..Default::default()
        };
        let mut found = Vec::new();
        let mut read = 0;
        loop {
            let listed = self
                .egress
                .list_egress(request.context, list.clone())
                .await?;
            let mut items = listed.message.items;
            read += items.len();
            items.retain(|egress| {
                filter.session_id.is_none_or(|id| egress.room_id == id)
                    && filter.query.is_none_or(|room| egress.room_name == room)
            });
            found.extend(items);
            list.page_token = listed.message.next_page_token;
            let is_done = list.page_token.is_none() || found.len() > page.end();
            if is_done || read >= MAX_LISTED {
                let mut answer = Answer::from(page.select(found.into_iter(), Recording::new));
                if !is_done {
                    answer.warnings.push("partial answer: the search has stopped before the oldest recordings: set roomId".to_owned());
                }
                if filter.with_transcription == Some("true") {
                    answer.warnings.push(ignored("withTranscription"));
                }
                return Ok(answer);
            }
        }
    }

    pub(super) async fn get(&self, request: &RestRequest<'_>) -> Outcome<Recording> {
        let info = self.egress.get_egress(request.context, &request.id).await?;
        Ok(Recording::new(info).into())
    }

    pub(super) async fn delete(&self, request: &RestRequest<'_>) -> Outcome<Message> {
        let delete = wire::DeleteEgressRequest {
            egress_id: request.id.to_string(),
        };
        self.egress.delete_egress(request.context, delete).await?;
        let message = "Recording deleted";
        Ok(Message { message }.into())
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NewRecording {
    /// The folder of the file.
    #[schema(nullable = false)]
    aws_dir_path: Option<String>,
    #[schema(min_length = 1)]
    room_id: String,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecordingName {
    #[schema(min_length = 1)]
    room_id: String,
    /// One recording of the room; all of them by default.
    #[schema(nullable = false)]
    id: Option<String>,
}

#[derive(IntoParams)]
#[into_params(parameter_in = Query, rename_all = "camelCase")]
pub(crate) struct RecordingFilter<'a> {
    room_id: Option<&'a str>,
    session_id: Option<&'a str>,
    /// Another name for `roomId`.
    query: Option<&'a str>,
    /// Has no effect, because recordings have no transcriptions.
    with_transcription: Option<&'a str>,
}

impl<'a> RecordingFilter<'a> {
    fn read(query: &'a Query) -> Self {
        Self {
            room_id: query.get("roomId"),
            session_id: query.get("sessionId"),
            query: query.get("query"),
            with_transcription: query.get("withTranscription"),
        }
    }
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Recording {
    id: String,
    room_id: String,
    /// The `id` of the room.
    session_id: String,
    call_id: Option<String>,
    #[schema(required, nullable = false)]
    start: Option<Time>,
    #[schema(required)]
    end: Option<Time>,
    #[schema(nullable = false)]
    created_at: Option<Time>,
    #[schema(nullable = false)]
    updated_at: Option<Time>,
    error: Option<String>,
    /// Only if the file can be downloaded.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    file: Option<RecordingFile>,
    /// Only when a recording is started.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    warnings: Option<Vec<String>>,
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct RecordingFile {
    #[serde(rename = "type")]
    kind: &'static str,
    file_url: String,
    file_path: String,
    /// In bytes.
    #[schema(minimum = 0)]
    size: i64,
    meta: RecordingMeta,
}

#[derive(Serialize, ToSchema)]
struct RecordingMeta {
    /// In seconds.
    duration: f64,
}

impl Recording {
    fn new(info: wire::EgressInfo) -> Self {
        let download = info.file.zip(non_empty(info.download_url));
        Self {
            id: info.egress_id,
            room_id: info.room_name,
            session_id: info.room_id,
            call_id: non_empty(info.sip_call_id),
            start: time_if_set(info.started_at),
            end: time_if_set(info.ended_at),
            created_at: time_if_set(info.started_at),
            updated_at: time_if_set(info.updated_at),
            error: non_empty(info.error),
            file: download.map(|(file, file_url)| RecordingFile {
                kind: "audio",
                file_url,
                file_path: file.filename,
                size: file.size,
                meta: RecordingMeta {
                    duration: file.duration as f64 / 1e9,
                },
            }),
            warnings: None,
        }
    }
}

/// Protobuf has 0 for a time that is not set.
fn time_if_set(unix_nanos: i64) -> Option<Time> {
    (unix_nanos > 0).then(|| {
        time(Timestamp {
            unix_nanos: unix_nanos.cast_unsigned(),
        })
    })
}
