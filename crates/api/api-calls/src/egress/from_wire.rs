//! Reads requests for recordings.
//!
//! Reading never fails. It builds a `Plan`, and collects the parts that Tandem cannot serve. `Plan::strict` then
//! refuses a plan with such parts, and `Plan::lenient` records anyway. A *notice* is a remark that clients see in the
//! recording's `details`.

use tandem_api_base::ApiError;
use tandem_model::{SocketUrl, TrackId, attribute};
use tandem_recorder::{Bucket, Format, Labels, Layout, Request, SampleRate};
use tandem_rooms::{ParticipantInfo, ParticipantKind, RoomInfo, Subject};
use tandem_wire::livekit as wire;
use wire::room_composite_egress_request as composite;

use super::file_name::expand;

/// The value of `layout` that puts callers on the left channel and all others on the right.
const CALLERS_LEFT: &str = "callers-left";
/// The default name of the file of a room.
pub(super) const ROOM_FILE_NAME: &str = "{room_name}-{time}";
/// Extensions of formats that LiveKit writes and Tandem does not.
const OTHER_EXTENSIONS: [&str; 3] = ["mp4", "mp3", "webm"];

/// The nearest recording that Tandem can make for a request.
pub(super) struct Plan {
    pub(super) request: Request,
    /// The parts of the request that cannot be served: the field, and a text with the remedy.
    unsupported: Vec<(&'static str, String)>,
}

impl Plan {
    /// An Ogg/Opus file in the node's store. `template` is its name.
    pub(super) fn new(room: &RoomInfo, subject: Subject, layout: Layout, template: &str) -> Self {
        let request = Request {
            room: room.name.clone(),
            subject,
            layout,
            format: Format::Ogg,
            sample_rate: SampleRate::FULLBAND,
            stem: template.to_owned(),
            is_continuation: false,
            bucket: None,
            socket: None,
            labels: Labels {
                room_sid: room.sid.to_string(),
                ..Labels::default()
            },
        };
        Self {
            request,
            unsupported: Vec::new(),
        }
    }

    /// Names the participant that the recording is about.
    pub(super) fn about(mut self, participant: &ParticipantInfo) -> Self {
        let call = participant
            .attributes
            .get(attribute::CALL_ID)
            .filter(|_| participant.kind == ParticipantKind::Sip);
        self.request.labels.identity = participant.identity.to_string();
        self.request.labels.call = call.map(ToString::to_string).unwrap_or_default();
        let number = call.and(participant.attributes.get(attribute::PHONE_NUMBER));
        self.request.labels.number = number.map(ToString::to_string).unwrap_or_default();
        self
    }

    pub(super) fn of_room(room: &RoomInfo, request: &wire::RoomCompositeEgressRequest) -> Self {
        let layout = match request.audio_mixing() {
            _ if request.layout == CALLERS_LEFT => Layout::KindLeft(ParticipantKind::Sip),
            wire::AudioMixing::DefaultMixing => Layout::Mix,
            wire::AudioMixing::DualChannelAgent => Layout::KindLeft(ParticipantKind::Agent),
            wire::AudioMixing::DualChannelAlternate => Layout::Alternate,
        };
        let mut plan = Self::new(room, Subject::Room, layout, ROOM_FILE_NAME);
        if request.video_only {
            plan.mark_unsupported("video_only", "only audio is recorded: set audio_only");
        } else if !request.audio_only {
            plan.notice("only audio is recorded");
        }
        plan.refuse_outputs("stream_outputs", &request.stream_outputs);
        plan.refuse_outputs("segment_outputs", &request.segment_outputs);
        plan.refuse_outputs("image_outputs", &request.image_outputs);
        match &request.output {
            Some(composite::Output::File(file)) if request.file_outputs.is_empty() => {
                plan.read_file(file)
            }
            Some(composite::Output::File(_)) | None => plan.read_files(&request.file_outputs),
            Some(other) => plan.refuse_outputs("output", &[other]),
        }
        if let Some(composite::Options::Advanced(options)) = &request.options {
            plan.read_encoding(options);
        }
        plan.note_webhooks(&request.webhooks);
        plan
    }

    pub(super) fn of_participant(
        room: &RoomInfo,
        participant: &ParticipantInfo,
        request: &wire::ParticipantEgressRequest,
    ) -> Self {
        let sid = || participant.sid.clone();
        let mut plan = Self::new(
            room,
            Subject::Participant(sid()),
            Layout::Participant(sid()),
            "{publisher_identity}-{time}",
        )
        .about(participant);
        plan.refuse_outputs("stream_outputs", &request.stream_outputs);
        plan.refuse_outputs("segment_outputs", &request.segment_outputs);
        plan.refuse_outputs("image_outputs", &request.image_outputs);
        plan.read_files(&request.file_outputs);
        if let Some(wire::participant_egress_request::Options::Advanced(options)) = &request.options
        {
            plan.read_encoding(options);
        }
        plan.note_webhooks(&request.webhooks);
        plan
    }

    pub(super) fn of_track(
        room: &RoomInfo,
        publisher: &ParticipantInfo,
        track: &TrackId,
        request: &wire::TrackEgressRequest,
    ) -> Self {
        use wire::track_egress_request::Output;
        let subject = Subject::Track(publisher.sid.clone(), track.clone());
        let mut plan = Self::new(
            room,
            subject,
            Layout::Track(track.clone()),
            "{track_id}-{time}",
        )
        .about(publisher);
        plan.request.labels.track = track.to_string();
        match &request.output {
            Some(Output::File(file)) => {
                plan.read_path(&file.filepath);
                match &file.output {
                    Some(wire::auto_track_egress::Output::S3(s3)) => plan.read_bucket(s3),
                    Some(_) => plan.refuse_store("output"),
                    None => {}
                }
            }
            Some(Output::WebsocketUrl(url)) => plan.read_socket(url),
            None => {}
        }
        plan.note_webhooks(&request.webhooks);
        plan
    }

    /// Finishes the plan for an API client, which can correct its request after a refusal.
    ///
    /// # Errors
    /// `invalid_argument` for the first part that cannot be served.
    pub(super) fn strict(self) -> Result<Request, ApiError> {
        match self.unsupported.first() {
            Some((field, text)) => Err(ApiError::invalid(text.clone()).with("field", *field)),
            None => Ok(self.lenient()),
        }
    }

    /// Finishes the plan for an automatic recording, whose audio would be lost by a refusal. Unsupported parts become
    /// notices, and the placeholders of the file name are filled in.
    pub(super) fn lenient(self) -> Request {
        let Self {
            mut request,
            unsupported,
        } = self;
        let labels = &mut request.labels;
        labels
            .notices
            .extend(unsupported.into_iter().map(|(_, text)| text));
        let now = tandem_telemetry::now().instant();
        let values = [
            ("room_name", request.room.as_str()),
            ("room_id", &labels.room_sid),
            ("publisher_identity", &labels.identity),
            ("track_id", &labels.track),
            ("track_type", "audio"),
            ("track_source", "microphone"),
            ("call_id", &labels.call),
            ("date", &now.strftime("%Y-%m-%d").to_string()),
            ("time", &now.strftime("%Y-%m-%dT%H%M%S").to_string()),
            ("utc", &now.strftime("%Y%m%d%H%M%S%3f").to_string()),
        ];
        request.stem = expand(&request.stem, &values);
        request
    }

    pub(super) fn read_encoding(&mut self, options: &wire::EncodingOptions) {
        match SampleRate::new(options.audio_frequency.into()) {
            Some(rate) => self.request.sample_rate = rate,
            None if options.audio_frequency == 0 => {}
            None => self.notice("audio_frequency is not 8000, 16000 or 48000: 48000 is used"),
        }
        let codec = options.audio_codec();
        if !matches!(codec, wire::AudioCodec::DefaultAc | wire::AudioCodec::Opus) {
            let text = format!(
                "{} is not written: use OPUS, or leave it out",
                codec.as_str_name()
            );
            self.mark_unsupported("audio_codec", &text);
        }
    }

    fn read_files(&mut self, files: &[wire::EncodedFileOutput]) {
        if files.len() > 1 {
            self.mark_unsupported(
                "file_outputs",
                "a recording has one file: start one for each",
            );
        }
        if let Some(file) = files.first() {
            self.read_file(file);
        }
    }

    pub(super) fn read_file(&mut self, file: &wire::EncodedFileOutput) {
        self.read_path(&file.filepath);
        match file.file_type() {
            wire::EncodedFileType::DefaultFiletype => {}
            wire::EncodedFileType::Ogg => self.request.format = Format::Ogg,
            other @ (wire::EncodedFileType::Mp4
            | wire::EncodedFileType::Mp3
            | wire::EncodedFileType::Mcap) => {
                self.mark_unsupported(
                    "file_type",
                    &format!(
                        "{} is not written: use OGG, or no type and a filepath that ends in .wav",
                        other.as_str_name()
                    ),
                );
            }
        }
        match &file.output {
            Some(wire::encoded_file_output::Output::S3(s3)) => self.read_bucket(s3),
            Some(_) => self.refuse_store("output"),
            None => {}
        }
    }

    /// A path that is empty or ends in a slash gets the default name, as in LiveKit.
    fn read_path(&mut self, path: &str) {
        if path.split('/').any(|segment| segment == "..") {
            self.mark_unsupported(
                "filepath",
                &format!("{path:?} leaves the directory of recordings: remove `..`"),
            );
        }
        let (stem, extension) = path.rsplit_once('.').unwrap_or_default();
        let stem = if let Some(format) = Format::of_extension(extension) {
            self.request.format = format;
            stem
        } else if OTHER_EXTENSIONS.contains(&extension) {
            self.mark_unsupported(
                "filepath",
                &format!(".{extension} is not written: use .ogg or .wav"),
            );
            stem
        } else {
            path
        };
        if stem.is_empty() || stem.ends_with('/') {
            // The path is only a folder, and goes before the default name.
            self.request.stem.insert_str(0, stem);
        } else {
            stem.clone_into(&mut self.request.stem);
        }
    }

    pub(super) fn read_bucket(&mut self, s3: &wire::S3Upload) {
        let bucket = Bucket {
            name: s3.bucket.clone(),
            endpoint: s3.endpoint.clone(),
            region: s3.region.clone(),
            access_key: s3.access_key.clone(),
            secret: s3.secret.clone(),
            session_token: s3.session_token.clone(),
        };
        if !(s3.metadata.is_empty() && s3.tagging.is_empty() && s3.content_disposition.is_empty()) {
            self.notice("metadata, tagging and content_disposition have no effect");
        }
        match bucket.check() {
            Err(text) => self.mark_unsupported("s3", &text),
            // The credentials of the node's own role must not go to a store that a client names.
            Ok(()) if bucket.access_key.is_empty() => self.mark_unsupported(
                "s3",
                "access_key is missing: set it, or leave out s3 for the node's store",
            ),
            Ok(()) if s3.proxy.is_some() || !s3.assume_role_arn.is_empty() => self
                .mark_unsupported(
                    "s3",
                    "proxy and assume_role_arn are not supported: leave them out",
                ),
            Ok(()) => self.request.bucket = Some(bucket),
        }
    }

    fn read_socket(&mut self, url: &str) {
        match SocketUrl::try_new(url) {
            Ok(url) => self.request.socket = Some(url),
            Err(fault) => self.mark_unsupported("websocket_url", &format!("the URL {fault}")),
        }
    }

    pub(super) fn note_webhooks(&mut self, webhooks: &[wire::WebhookConfig]) {
        if !webhooks.is_empty() {
            self.notice("webhooks has no effect: events go to the webhooks of the node");
        }
    }

    pub(super) fn refuse_store(&mut self, field: &'static str) {
        self.mark_unsupported(
            field,
            "gcp, azure and aliOSS are not supported: use s3 with the endpoint of the store",
        );
    }

    fn refuse_outputs<T>(&mut self, field: &'static str, outputs: &[T]) {
        if !outputs.is_empty() {
            self.mark_unsupported(field, "only files are written: request a file");
        }
    }

    fn mark_unsupported(&mut self, field: &'static str, text: &str) {
        self.unsupported.push((field, format!("{field}: {text}")));
    }

    fn notice(&mut self, text: &str) {
        self.request.labels.notices.push(text.to_owned());
    }
}
