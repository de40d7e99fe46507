//! Encodes and decodes the events of projects.

use std::sync::Arc;

use tandem_catalog::ProjectEvent;
use tandem_model::{
    ApiKeyId, OwnTrunks, PhoneNumber, Project, ProjectId, ProjectLimits, ProjectSpec, ProjectState,
    Residency, ServerAccess, with_project_limits,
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
        transcription: encode_access(limits.speech.transcription),
        speech_server: encode_access(limits.speech.speech_server),
        ..encode_limits(&limits)
    }
}

fn decode_project(project: wire::Project) -> Parsed<Project> {
    let mut limits = decode_limits(&project);
    limits.speech.transcription =
        decode_access(project.transcription.as_deref(), "project.transcription")?;
    limits.speech.speech_server =
        decode_access(project.speech_server.as_deref(), "project.speech_server")?;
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

fn decode_access(name: Option<&str>, field: &'static str) -> Parsed<ServerAccess> {
    required(
        name.map_or(Some(ServerAccess::default()), ServerAccess::from_name),
        field,
    )
}

/// The field of a limit. An optional one is absent while the limit has its default, so that a new limit changes neither
/// the hashes of former events, nor what the former release can read.
trait StoredLimit {
    fn encode(limit: u32, default: u32) -> Self;
    fn decode(self, default: u32) -> u32;
}

impl StoredLimit for u32 {
    fn encode(limit: u32, _: u32) -> Self {
        limit
    }

    fn decode(self, _: u32) -> u32 {
        self
    }
}

impl StoredLimit for Option<u32> {
    fn encode(limit: u32, default: u32) -> Self {
        (limit != default).then_some(limit)
    }

    fn decode(self, default: u32) -> u32 {
        self.unwrap_or(default)
    }
}

macro_rules! limit_codec {
    ($($name:ident ($($path:ident).+) ($default:literal, $label:literal, $text:literal))+) => {
        fn encode_limits(limits: &ProjectLimits) -> wire::Project {
            wire::Project {
                $($name: StoredLimit::encode(limits.$($path).+, $default),)+
                ..wire::Project::default()
            }
        }

        fn decode_limits(project: &wire::Project) -> ProjectLimits {
            let mut limits = ProjectLimits::default();
            $(limits.$($path).+ = StoredLimit::decode(project.$name, $default);)+
            limits
        }
    };
}

with_project_limits!(limit_codec);
