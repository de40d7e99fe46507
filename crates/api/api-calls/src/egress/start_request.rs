//! Reads the request of `StartEgress`, which has one form for all sources.
//!
//! A *route* selects audio by track, participant or kind of participant, and sends it to the left channel, the right,
//! both or neither. A `Plan` is the recording that Tandem makes for the request.

use tandem_api_base::ApiError;
use tandem_recorder::{Channels, Layout, Route, Voices};
use tandem_rooms::{ParticipantKind, RoomSnapshot, Subject};
use tandem_wire::livekit as wire;
use wire::audio_route::Match;
use wire::media_source::Video;
use wire::start_egress_request::Source;

use super::from_wire::{Plan, ROOM_FILE_NAME};
use super::subjects::{find_audio_track, find_participant};

/// The most routes of one recording. Media threads search them for every frame of every voice.
const MAX_ROUTES: usize = 64;

pub(super) fn plan(
    room: &RoomSnapshot,
    request: &wire::StartEgressRequest,
) -> Result<Plan, ApiError> {
    let mut plan = match &request.source {
        Some(Source::Template(template)) => of_template(room, template),
        Some(Source::Media(media)) => of_media(room, media)?,
        Some(Source::Web(_)) => {
            return Err(refused(
                "web",
                "web pages are not recorded: set template or media",
            ));
        }
        None => return Err(refused("source", "it is missing: set template or media")),
    };
    let [output] = request.outputs.as_slice() else {
        let count = request.outputs.len();
        let text = format!(
            "there are {count}, and a recording has one file: send one output in each request"
        );
        return Err(refused("outputs", &text));
    };
    if !matches!(output.config, Some(wire::output::Config::File(_))) {
        return Err(refused("outputs", "only files are written: request a file"));
    }
    Destination::from(request).apply(&mut plan);
    Ok(plan)
}

/// The plan for `room_egress` of a room's settings. Its sources may not have joined yet, and a refusal would lose audio. So the
/// whole room is recorded unless the request can be followed.
pub(super) fn automatic_plan(room: &RoomSnapshot, request: &wire::StartEgressRequest) -> Plan {
    plan(room, request).unwrap_or_else(|error| {
        let mut plan = Plan::new(&room.info, Subject::Room, Layout::Mix, ROOM_FILE_NAME);
        plan.request.labels.notices.push(error.message);
        Destination::from(request).apply(&mut plan);
        plan
    })
}

/// Where and how a recording is written: the fields that `StartEgress` shares with the automatic recordings of a room.
pub(super) struct Destination<'a> {
    outputs: &'a [wire::Output],
    storage: Option<&'a wire::StorageConfig>,
    encoding: Option<&'a wire::EncodingOptions>,
    webhooks: &'a [wire::WebhookConfig],
}

impl Destination<'_> {
    /// Reads the first file. Other outputs become notices.
    pub(super) fn apply(&self, plan: &mut Plan) {
        let file = self.outputs.iter().find_map(|output| match &output.config {
            Some(wire::output::Config::File(file)) => Some((file, output.storage.as_ref())),
            Some(_) | None => None,
        });
        if self.outputs.len() > usize::from(file.is_some()) {
            plan.request
                .labels
                .notices
                .push("outputs: only one file is written".to_owned());
        }
        if let Some((file, _)) = file {
            plan.read_file(&wire::EncodedFileOutput {
                file_type: file.file_type,
                filepath: file.filepath.clone(),
                ..Default::default()
            });
        }
        let storage = file.and_then(|(_, storage)| storage).or(self.storage);
        match storage.and_then(|storage| storage.provider.as_ref()) {
            Some(wire::storage_config::Provider::S3(s3)) => plan.read_bucket(s3),
            Some(_) => plan.refuse_store("storage"),
            None => {}
        }
        if let Some(options) = self.encoding {
            plan.read_encoding(options);
        }
        plan.note_webhooks(self.webhooks);
    }
}

/// The three messages have the same fields, each with an enum of its own for the encoding.
macro_rules! destination_from {
    ($message:ident, $module:ident) => {
        impl<'a> From<&'a wire::$message> for Destination<'a> {
            fn from(message: &'a wire::$message) -> Self {
                Self {
                    outputs: &message.outputs,
                    storage: message.storage.as_ref(),
                    encoding: match &message.encoding {
                        Some(wire::$module::Encoding::Advanced(options)) => Some(options),
                        Some(wire::$module::Encoding::Preset(_)) | None => None,
                    },
                    webhooks: &message.webhooks,
                }
            }
        }
    };
}

destination_from!(StartEgressRequest, start_egress_request);
destination_from!(ParticipantEgressConfig, participant_egress_config);
destination_from!(TrackEgressConfig, track_egress_config);

fn of_template(room: &RoomSnapshot, template: &wire::TemplateSource) -> Plan {
    let request = wire::RoomCompositeEgressRequest {
        layout: template.layout.clone(),
        audio_only: template.audio_only,
        video_only: template.video_only,
        ..Default::default()
    };
    Plan::of_room(&room.info, &request)
}

fn of_media(room: &RoomSnapshot, media: &wire::MediaSource) -> Result<Plan, ApiError> {
    if let Some(video) = &media.video {
        let field = match video {
            Video::VideoTrackId(_) => "media.video_track_id",
            Video::ParticipantVideo(_) => "media.participant_video",
            Video::Videos(_) => "media.videos",
        };
        return Err(refused(field, "only audio is recorded: leave it out"));
    }
    if media.data.is_some() {
        return Err(refused(
            "media.data",
            "only audio is recorded: leave it out",
        ));
    }
    let audio = media.audio.clone().unwrap_or_default();
    let routes = routes(room, &audio)?;
    // A recording of one track or one participant ends with its subject, as with the older methods.
    if let [
        Route {
            channels: Channels::Both,
            ..
        },
    ] = routes.as_slice()
    {
        match audio
            .routes
            .first()
            .and_then(|route| route.r#match.as_ref())
        {
            Some(Match::TrackId(id)) => {
                let track = find_audio_track(room, id)?;
                let request = wire::TrackEgressRequest::default();
                return Ok(Plan::of_track(
                    &room.info,
                    track.publisher,
                    track.id,
                    &request,
                ));
            }
            Some(Match::ParticipantIdentity(identity)) => {
                let participant = find_participant(room, identity)?;
                let request = wire::ParticipantEgressRequest::default();
                return Ok(Plan::of_participant(&room.info, participant, &request));
            }
            Some(Match::ParticipantKind(_)) | None => {}
        }
    }
    Ok(Plan::new(
        &room.info,
        Subject::Room,
        Layout::Routed(routes),
        ROOM_FILE_NAME,
    ))
}

/// The routes in the order of their priority.
fn routes(room: &RoomSnapshot, audio: &wire::AudioConfig) -> Result<Vec<Route>, ApiError> {
    let count = audio.routes.len();
    if count > MAX_ROUTES {
        let text = format!(
            "there are {count}, and the maximum is {MAX_ROUTES}: use capture_all or participant_kind"
        );
        return Err(refused("media.audio.routes", &text));
    }
    let mut routes = audio
        .routes
        .iter()
        .map(|other| route(room, other))
        .collect::<Result<Vec<_>, _>>()?;
    // Exclusions override all other routes. The sort is stable, so the others keep their order.
    routes.sort_by_key(|route| route.channels != Channels::Neither);
    if audio.capture_all {
        routes.push(Route {
            voices: Voices::All,
            channels: Channels::Both,
        });
    }
    if routes
        .iter()
        .all(|route| route.channels == Channels::Neither)
    {
        return Err(refused(
            "media.audio",
            "it selects no track: set capture_all, or add a route",
        ));
    }
    Ok(routes)
}

fn route(room: &RoomSnapshot, route: &wire::AudioRoute) -> Result<Route, ApiError> {
    if !route.track_name.is_empty() {
        let text = format!("{:?} cannot be matched: use track_id", route.track_name);
        return Err(refused("media.audio.routes.track_name", &text));
    }
    let voices = match &route.r#match {
        Some(Match::TrackId(id)) => Voices::Track(find_audio_track(room, id)?.id.clone()),
        // The recorder knows participants by their sid, so it would record an excluded participant that joins again.
        Some(Match::ParticipantIdentity(identity)) if route.exclude => {
            let text = format!(
                "{identity:?} cannot be excluded by identity: add routes for the other participants"
            );
            return Err(refused("media.audio.routes.exclude", &text));
        }
        Some(Match::ParticipantIdentity(identity)) => {
            Voices::Participant(find_participant(room, identity)?.sid.clone())
        }
        Some(Match::ParticipantKind(number)) => Voices::Kind(participant_kind(*number)?),
        None => {
            let text =
                "a route matches nothing: set track_id, participant_identity or participant_kind";
            return Err(refused("media.audio.routes", text));
        }
    };
    let channels = match route.channel() {
        _ if route.exclude => Channels::Neither,
        wire::AudioChannel::Both => Channels::Both,
        wire::AudioChannel::Left => Channels::Left,
        wire::AudioChannel::Right => Channels::Right,
    };
    Ok(Route { voices, channels })
}

fn participant_kind(number: i32) -> Result<ParticipantKind, ApiError> {
    use wire::participant_info::Kind;
    let name = match Kind::try_from(number) {
        Ok(Kind::Standard) => return Ok(ParticipantKind::Standard),
        Ok(Kind::Sip) => return Ok(ParticipantKind::Sip),
        Ok(Kind::Agent) => return Ok(ParticipantKind::Agent),
        Ok(Kind::Egress) => return Ok(ParticipantKind::Egress),
        Ok(Kind::Connector) => return Ok(ParticipantKind::Stream),
        Ok(other @ (Kind::Ingress | Kind::Bridge)) => other.as_str_name().to_owned(),
        Err(_) => number.to_string(),
    };
    let text = format!("no participant has the kind {name}: use STANDARD, SIP, AGENT or CONNECTOR");
    Err(refused("media.audio.routes.participant_kind", &text))
}

fn refused(field: &'static str, text: &str) -> ApiError {
    ApiError::invalid(format!("{field}: {text}")).with("field", field)
}
