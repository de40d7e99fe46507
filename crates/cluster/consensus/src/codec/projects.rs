//! Encodes and decodes the events of projects.

use std::sync::Arc;

use tandem_catalog::ProjectEvent;
use tandem_model::{
    ApiKeyId, OwnTrunks, PhoneNumber, Project, ProjectId, ProjectLimits, ProjectSpec, ProjectState,
    Quota, Residency, ServerAccess, SpeechLimits,
};

use super::fields::{Parsed, decode_stamps, encode_stamps, invalid, required, trunk_id};
use crate::generated::events::{self as wire, project_event::Kind};

pub(super) fn encode(event: &ProjectEvent) -> wire::ProjectEvent {
    let kind = match event {
        ProjectEvent::Set(project) => Kind::Set(encode_project(project)),
        ProjectEvent::ReservationsRequired(is_required) => Kind::ReservationsRequired(*is_required),
    };
    wire::ProjectEvent { kind: Some(kind) }
}

pub(super) fn decode(event: wire::ProjectEvent) -> Parsed<ProjectEvent> {
    Ok(match required(event.kind, "project.kind")? {
        Kind::Set(project) => ProjectEvent::Set(Arc::new(decode_project(project)?)),
        Kind::ReservationsRequired(is_required) => ProjectEvent::ReservationsRequired(is_required),
    })
}

fn encode_project(project: &Project) -> wire::Project {
    let spec = &project.spec;
    let limits = spec.limits;
    // Release 0.2.0 lacks some limits, and can still read a project that leaves them at their defaults.
    let unless_default = |limit: fn(ProjectLimits) -> u32| {
        Some(limit(limits)).filter(|value| *value != limit(ProjectLimits::default()))
    };
    wire::Project {
        id: project.id.to_string(),
        stamps: Some(encode_stamps(project.stamps)),
        first_key: project.first_key.to_string(),
        name: spec.name.to_string(),
        state: spec.state.name().to_owned(),
        domain: spec.domain.to_string(),
        numbers: spec
            .numbers
            .iter()
            .map(|number| number.as_str().to_owned())
            .collect(),
        carriers: spec.carriers.iter().map(ToString::to_string).collect(),
        own_trunks: (spec.own_trunks != OwnTrunks::Allowed)
            .then(|| spec.own_trunks.name().to_owned()),
        regions: spec.residency.names(),
        calls_per_day: limits.quota.calls_per_day,
        minutes_per_day: limits.quota.minutes_per_day,
        concurrent_calls: limits.quota.concurrent_calls,
        calls_per_second: limits.quota.calls_per_second,
        requests_per_second: limits.requests_per_second,
        rooms: limits.rooms,
        workers: limits.workers,
        objects: limits.objects,
        object_megabytes: unless_default(|limits| limits.object_megabytes),
        log_megabytes_per_day: unless_default(|limits| limits.log_megabytes_per_day),
        rule_work: unless_default(|limits| limits.rule_work),
        webhook_megabytes: unless_default(|limits| limits.webhook_megabytes),
        metadata_megabytes: unless_default(|limits| limits.metadata_megabytes),
        concurrent_recordings: unless_default(|limits| limits.concurrent_recordings),
        recording_megabytes: unless_default(|limits| limits.recording_megabytes),
        transcription_minutes_per_day: unless_default(|limits| {
            limits.speech.transcription_minutes_per_day
        }),
        speech_characters_per_day: unless_default(|limits| limits.speech.speech_characters_per_day),
        transcription: encode_access(limits.speech.transcription),
        speech_server: encode_access(limits.speech.speech_server),
    }
}

fn decode_project(project: wire::Project) -> Parsed<Project> {
    let defaults = ProjectLimits::default();
    let limits = ProjectLimits {
        quota: Quota {
            calls_per_day: project.calls_per_day,
            minutes_per_day: project.minutes_per_day,
            concurrent_calls: project.concurrent_calls,
            calls_per_second: project.calls_per_second,
        },
        requests_per_second: project.requests_per_second,
        rooms: project.rooms,
        workers: project.workers,
        objects: project.objects,
        object_megabytes: project
            .object_megabytes
            .unwrap_or(defaults.object_megabytes),
        log_megabytes_per_day: project
            .log_megabytes_per_day
            .unwrap_or(defaults.log_megabytes_per_day),
        rule_work: project.rule_work.unwrap_or(defaults.rule_work),
        webhook_megabytes: project
            .webhook_megabytes
            .unwrap_or(defaults.webhook_megabytes),
        metadata_megabytes: project
            .metadata_megabytes
            .unwrap_or(defaults.metadata_megabytes),
        concurrent_recordings: project
            .concurrent_recordings
            .unwrap_or(defaults.concurrent_recordings),
        recording_megabytes: project
            .recording_megabytes
            .unwrap_or(defaults.recording_megabytes),
        speech: decode_speech_limits(&project)?,
    };
    let spec = ProjectSpec {
        name: project.name.into(),
        state: required(ProjectState::of_name(&project.state), "project.state")?,
        domain: project.domain.into(),
        numbers: project
            .numbers
            .iter()
            .map(|number| PhoneNumber::new(number))
            .collect(),
        carriers: project
            .carriers
            .into_iter()
            .map(trunk_id)
            .collect::<Parsed<_>>()?,
        own_trunks: match &project.own_trunks {
            Some(name) => required(OwnTrunks::from_name(name), "project.own_trunks")?,
            None => OwnTrunks::Allowed,
        },
        residency: Residency::from_names(&project.regions)
            .map_err(|_| invalid("project.regions"))?,
        limits,
    };
    Ok(Project {
        id: required(ProjectId::parse(&project.id), "project.id")?,
        stamps: decode_stamps(required(project.stamps, "project.stamps")?),
        first_key: ApiKeyId::try_new(project.first_key)
            .map_err(|_| invalid("project.first_key"))?,
        spec,
    })
}

fn encode_access(access: ServerAccess) -> Option<String> {
    (access != ServerAccess::default()).then(|| access.name().to_owned())
}

fn decode_speech_limits(project: &wire::Project) -> Parsed<SpeechLimits> {
    let access =
        |name: Option<&str>| name.map_or(Some(ServerAccess::default()), ServerAccess::from_name);
    Ok(SpeechLimits {
        transcription: required(
            access(project.transcription.as_deref()),
            "project.transcription",
        )?,
        transcription_minutes_per_day: project.transcription_minutes_per_day.unwrap_or_default(),
        speech_server: required(
            access(project.speech_server.as_deref()),
            "project.speech_server",
        )?,
        speech_characters_per_day: project.speech_characters_per_day.unwrap_or_default(),
    })
}
