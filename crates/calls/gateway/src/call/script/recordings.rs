//! The recordings that a script asks for, and their status callbacks.
//!
//! They take the audio from the call's leg, and so are not in its room. They share their pause with the recordings there
//! through `sip.recordingPaused`, by the same rule: the pause of one pauses the call, and so all others.

use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_model::{CallId, CallbackUrl, ReasonCode, Residency, RoomName, Timestamp};
use tandem_recorder::{Labels, LegRecording, LegRequest, RecordingError, RecordingId};
use tandem_rooms::RecorderChange;
use tandem_rtp_io::LegId;
use tandem_twiml::{
    RecordingEvent, RecordingScope, RecordingSource, RecordingSpec, Script, rfc2822,
};

use super::application::Application;
use super::transcription::MessageTranscription;
use crate::call::node::LocalNode;
use crate::call::options::CallProfile;
use crate::callbacks::{Fields, field};
use crate::command::ScriptEvent;
use crate::services::{Recordings, Services};

/// The largest recording that `<Play>` reads, in bytes: as for any file.
const MAX_PLAYED_LEN: usize = 16 << 20;

/// The running recordings of one call.
#[derive(Default)]
pub(super) struct CallRecordings {
    running: Vec<RunningRecording>,
    /// The fields of the verb's recording that has just ended, for its `action`.
    result: Fields,
    /// The fields of the last recording beside the verbs, for the call's last status callback.
    result_of_call: Fields,
    /// Whether the pause of a recording has ended, and the call's participant has yet to learn that.
    has_resumed: bool,
    /// As the call has last told.
    is_call_paused: bool,
}

struct RunningRecording {
    scope: RecordingScope,
    leg: LegRecording,
    /// Whether it has a pause of its own, and does not just follow that of the call.
    is_paused: bool,
    url: String,
    began: Instant,
    transcription: Option<MessageTranscription>,
}

/// Sends the status callbacks of one recording.
struct Reporter {
    id: RecordingId,
    url: String,
    spec: RecordingSpec,
    started: Timestamp,
    application: Application,
}

impl CallRecordings {
    /// Returns the `RecordingUrl`, or `None` if the recording cannot begin. [`ScriptEvent::RecordingChanged`] follows at its end.
    pub(super) fn start(
        &mut self,
        scope: RecordingScope,
        spec: RecordingSpec,
        request: &LegRequest,
        application: Application,
        call: CallProfile<'_>,
        node: LocalNode<'_>,
    ) -> Option<String> {
        let Recordings { recorder, base_url } = node.services.recordings.as_ref()?;
        let leg = recorder
            .start_leg(request, &node.services.media)
            .inspect_err(|error| {
                if matches!(error, RecordingError::Limit(_)) {
                    node.services.notice(call.id, ReasonCode::RecordingLimit);
                } else {
                    tracing::warn!(call = %call.id, %error, "a recording was not started");
                }
            })
            .ok()?;
        // Only `<Record>` ends in silence, and is transcribed.
        if spec.source == RecordingSource::Record {
            leg.detect_speech();
        }
        let (sender, slot) = (node.command_sender.clone(), call.slot);
        leg.on_request(move || ScriptEvent::RecordingChanged.post(slot, &sender));
        let is_paused = spec.is_paused;
        let id = leg.id();
        let account = application.signer.name();
        let url = format!(
            "{base_url}/2010-04-01/Accounts/{account}/Recordings/{}",
            id.to_sid()
        );
        let reporter = Reporter {
            id,
            url: url.clone(),
            spec,
            started: tandem_telemetry::now(),
            application,
        };
        let recorder = recorder.clone();
        let sender = node.command_sender.clone();
        let task = async move {
            let ending = async {
                let ended = recorder.ended(id).await;
                ScriptEvent::RecordingChanged.post(slot, &sender);
                ended.ok()?.length()
            };
            let (length, ()) =
                tokio::join!(ending, reporter.report(RecordingEvent::InProgress, None));
            let event = length.map_or(RecordingEvent::Absent, |_| RecordingEvent::Completed);
            reporter.report(event, length).await;
        };
        node.services
            .callbacks
            .spawn("recording callbacks", task)
            .detach();
        let began = Instant::now();
        self.running.push(RunningRecording {
            scope,
            leg,
            is_paused,
            url: url.clone(),
            began,
            transcription: None,
        });
        Some(url)
    }

    /// Has the recording that has just begun transcribed at its end.
    pub(super) fn transcribe_latest(&mut self, transcription: MessageTranscription) {
        if let Some(latest) = self.running.last_mut() {
            latest.transcription = Some(transcription);
        }
    }

    pub(super) fn stop(&mut self, scope: RecordingScope) {
        for ended in self
            .running
            .extract_if(.., |recording| recording.scope == scope)
        {
            // A pause ends with a stop on request, but outlasts a verb, as when the caller is transferred.
            let is_stopped = scope == RecordingScope::Call || ended.leg.has_ended();
            self.has_resumed |= ended.is_paused && is_stopped;
            let result = match scope {
                RecordingScope::Verb => &mut self.result,
                RecordingScope::Call => &mut self.result_of_call,
            };
            *result = vec![
                field("RecordingSid", ended.leg.id().to_sid()),
                field("RecordingUrl", &ended.url),
                field("RecordingDuration", seconds(ended.began.elapsed())),
            ];
            if let Some(transcription) = ended.transcription {
                transcription.start(&ended.leg, result.clone());
            }
        }
    }

    /// The fields of the verb's recording, once. Empty if it has had none.
    pub(super) fn take_result(&mut self) -> Fields {
        std::mem::take(&mut self.result)
    }

    pub(super) fn take_result_of_call(&mut self) -> Fields {
        std::mem::take(&mut self.result_of_call)
    }

    pub(super) fn id_of(&self, scope: RecordingScope) -> Option<RecordingId> {
        let recording = self
            .running
            .iter()
            .find(|recording| recording.scope == scope)?;
        Some(recording.leg.id())
    }

    pub(super) fn handle_key(&self, key: char) {
        for recording in &self.running {
            recording.leg.handle_key(key);
        }
    }

    pub(super) fn bind_to(&mut self, residency: &Residency) {
        for recording in &mut self.running {
            recording.leg.bind_to(residency);
            if let Some(transcription) = &mut recording.transcription {
                transcription.bind_to(residency);
            }
        }
    }

    pub(super) fn follow_room(&self, room: &RoomName) {
        for recording in &self.running {
            recording.leg.follow_room(room);
        }
    }

    /// Whether a recording has a pause of its own.
    pub(super) fn has_pause(&mut self) -> bool {
        self.take_changes();
        self.running.iter().any(|recording| recording.is_paused)
    }

    fn take_changes(&mut self) {
        for recording in &mut self.running {
            if let Some(change) = recording.leg.take_change() {
                recording.is_paused = change == RecorderChange::Pause;
                self.has_resumed |= !recording.is_paused;
            }
        }
    }

    /// Whether these recordings and the call have a pause to agree on.
    pub(super) fn shares_pause(&self) -> bool {
        !self.running.is_empty() || self.has_resumed
    }

    /// Whether the call must be paused for these recordings, or may be resumed. `None` if they just follow it.
    pub(super) fn poll_pause(&mut self) -> Option<bool> {
        let has_pause = self.has_pause();
        let has_resumed = std::mem::take(&mut self.has_resumed);
        (has_pause || has_resumed).then_some(has_pause)
    }

    pub(super) fn is_call_paused(&self) -> bool {
        self.is_call_paused
    }

    pub(super) fn follow_call(&mut self, is_paused: bool) {
        self.is_call_paused = is_paused;
        for recording in &self.running {
            recording.leg.set_paused(is_paused || recording.is_paused);
        }
    }

    /// Tells the script of speech, pauses and ends, which happen on other threads.
    pub(super) fn update(&mut self, script: &mut Script, now: Instant) {
        self.take_changes();
        let mut ended = Vec::new();
        for RunningRecording {
            scope,
            leg,
            is_paused,
            ..
        } in &self.running
        {
            script.handle_recording_pause(*scope, *is_paused);
            if let (RecordingScope::Verb, Some(at)) = (scope, leg.last_speech_at()) {
                script.handle_speech(at);
            }
            ended.extend(leg.has_ended().then_some(*scope));
        }
        for scope in ended {
            self.stop(scope);
            script.handle_recording_end(scope, now);
        }
    }
}

/// The nearest number, so that a recording that `maxLength` has ended is not longer than that.
fn seconds(length: Duration) -> f64 {
    length.as_secs_f64().round()
}

/// `None` if the call has no room under which the recording could be listed.
pub(super) fn leg_request(
    spec: &RecordingSpec,
    leg: LegId,
    codec_rate: Option<u32>,
    is_continuation: bool,
    call: CallProfile<'_>,
    services: &Services,
) -> Option<LegRequest> {
    let record = services.plane.calls().get(call.id)?;
    let number = Some(call.peer_number()).filter(|_| !call.hides_number());
    Some(LegRequest {
        call: call.id.clone(),
        leg,
        codec_rate,
        room: record.room?,
        residency: call.residency(),
        sides: spec.sides,
        is_dual: spec.is_dual,
        is_paused: spec.is_paused,
        is_continuation,
        labels: Labels {
            call: call.id.to_string(),
            // An erasure finds a hidden number by its pseudonym in the identity, which a conference extends.
            identity: record
                .identity?
                .trim_end_matches(&format!("_{}", call.id))
                .to_owned(),
            number: number.unwrap_or_default().to_owned(),
            ..Labels::default()
        },
    })
}

impl Reporter {
    async fn report(&self, event: RecordingEvent, length: Option<Duration>) {
        let Some(status) = self
            .spec
            .status
            .as_ref()
            .filter(|status| status.events.contains(&event))
        else {
            return;
        };
        let mut fields = vec![
            field("RecordingSid", self.id.to_sid()),
            field("RecordingUrl", &self.url),
            field("RecordingStatus", event.as_str()),
            field("RecordingChannels", 1 + u8::from(self.spec.is_dual)),
            field("RecordingSource", self.spec.source.as_str()),
            field("RecordingStartTime", rfc2822(self.started)),
        ];
        fields.extend(length.map(|length| field("RecordingDuration", seconds(length))));
        let request = self.application.request(status.target.clone(), fields);
        Box::pin(request.notify(&self.application.callbacks)).await;
    }
}

/// Whether the caller must hear the node's announcement of recordings. A voicemail has its beep, and the caller of a recording that goes on
/// after a take-over hears it again.
pub(super) fn is_announced(spec: &RecordingSpec) -> bool {
    spec.source != RecordingSource::Record && !spec.is_paused
}

/// The file of a `RecordingUrl` of this call. A request for it would need an API key, and may not reach this node's network.
pub(super) async fn read_own(
    url: &CallbackUrl,
    call: &CallId,
    services: &Services,
) -> Option<Bytes> {
    let Recordings { recorder, base_url } = services.recordings.as_ref()?;
    let (_, name) = url
        .endpoint()
        .as_str()
        .strip_prefix(&**base_url)?
        .rsplit_once("/Recordings/")?;
    let id = RecordingId::parse(name.split('.').next()?)?;
    recorder
        .get(id)
        .await
        .ok()
        .filter(|recording| recording.labels.call == call.as_str())?;
    recorder
        .read_up_to(id, MAX_PLAYED_LEN)
        .await
        .ok()
        .map(Bytes::from)
}
