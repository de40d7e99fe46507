//! Recordings: those of LiveKit's `Egress` service, under VideoSDK's names.

use serde_json::{Value, json};
use tandem_model::Timestamp;
use tandem_wire::livekit as wire;

use super::answer::time;
use super::fields::{Fields, object};
use super::request::{Outcome, RestRequest};
use super::service::VideoSdk;
use crate::{ApiError, Code};

/// Fields that are accepted without effect.
const IGNORED: [&str; 5] = [
    "config",
    "templateUrl",
    "webhookUrl",
    "transcription",
    "preSignedUrl",
];
/// The most recordings that one request reads to find its page.
const MOST_LISTED: usize = 50_000;

impl VideoSdk {
    /// Records the mix of a room as Ogg/Opus.
    pub(super) async fn start_recording(&self, request: &RestRequest<'_>) -> Outcome {
        let body = object(request.body)?;
        let fields = Fields::new(&body);
        let file = wire::EncodedFileOutput {
            filepath: format!("{}/", fields.text("awsDirPath")?.unwrap_or_default()),
            ..Default::default()
        };
        let start = wire::RoomCompositeEgressRequest {
            room_name: fields.required_text("roomId")?.to_owned(),
            audio_only: true,
            file_outputs: vec![file],
            ..Default::default()
        };
        let mut shown = recording(
            self.api
                .start_room_composite_egress(&request.context, start)
                .await?
                .message,
        );
        let ignored = IGNORED.iter().filter(|name| body.contains_key(**name));
        shown["warnings"] = ignored
            .map(|name| format!("{name} has no effect"))
            .collect();
        Ok((shown, None))
    }

    /// Ends the recording `id` of a room, or all of its recordings.
    pub(super) async fn end_recording(&self, request: &RestRequest<'_>) -> Outcome {
        let body = object(request.body)?;
        let fields = Fields::new(&body);
        let (room, id) = (fields.required_text("roomId")?, fields.text("id")?);
        let list = wire::ListEgressRequest {
            room_name: room.to_owned(),
            active: true,
            ..Default::default()
        };
        let mut active = self
            .api
            .list_egress(&request.context, list)
            .await?
            .message
            .items;
        active.retain(|one| {
            one.room_name == room && one.ended_at == 0 && id.is_none_or(|id| one.egress_id == id)
        });
        if active.is_empty() {
            return Err(ApiError::new(
                Code::NotFound,
                "No such recording is in progress",
            ));
        }
        for wire::EgressInfo { egress_id, .. } in active {
            self.api
                .stop_egress(&request.context, wire::StopEgressRequest { egress_id })
                .await?;
        }
        Ok((json!({"message": "Recording stopped"}), None))
    }

    /// Reads only until it knows whether another page follows, so `total` may be too low before the last page.
    pub(super) async fn list_recordings(&self, request: &RestRequest<'_>) -> Outcome {
        let (query, page) = (&request.query, request.query.page()?);
        let room = query
            .get("roomId")
            .or(query.get("query"))
            .unwrap_or_default();
        let session = query.get("sessionId");
        let mut list = wire::ListEgressRequest {
            room_name: room.to_owned(),
            ..Default::default()
        };
        let (mut all, mut read) = (Vec::new(), 0);
        loop {
            let more = self
                .api
                .list_egress(&request.context, list.clone())
                .await?
                .message;
            read += more.items.len();
            all.extend(
                more.items
                    .into_iter()
                    .filter(|one| session.is_none_or(|id| one.room_id == id)),
            );
            list.page_token = more.next_page_token;
            if list.page_token.is_none() || all.len() > page.end() || read >= MOST_LISTED {
                return Ok((page.select(all.into_iter(), recording), None));
            }
        }
    }

    pub(super) async fn get_recording(&self, request: &RestRequest<'_>) -> Outcome {
        Ok((
            recording(self.api.get_egress(&request.context, request.id).await?),
            None,
        ))
    }

    pub(super) async fn delete_recording(&self, request: &RestRequest<'_>) -> Outcome {
        let delete = wire::DeleteEgressRequest {
            egress_id: request.id.to_owned(),
        };
        self.api.delete_egress(&request.context, delete).await?;
        Ok((json!({"message": "Recording deleted"}), None))
    }
}

fn recording(info: wire::EgressInfo) -> Value {
    let at = |nanos: i64| {
        (nanos > 0).then(|| {
            time(Timestamp {
                unix_nanos: nanos.cast_unsigned(),
            })
        })
    };
    let text = |text: String| Some(text).filter(|text| !text.is_empty());
    let mut shown = json!({
        "id": info.egress_id,
        "roomId": info.room_name,
        "sessionId": info.room_id,
        "callId": text(info.sip_call_id),
        "start": at(info.started_at),
        "end": at(info.ended_at),
        "createdAt": at(info.started_at),
        "updatedAt": at(info.updated_at),
        "error": text(info.error),
    });
    if let Some((file, url)) = info.file.zip(text(info.download_url)) {
        shown["file"] = json!({
            "type": "audio",
            "fileUrl": url,
            "filePath": file.filename,
            "size": file.size,
            "meta": {"duration": file.duration as f64 / 1e9},
        });
    }
    shown
}
