//! Encodes and decodes the events of projects.

use std::sync::Arc;

use tandem_catalog::ProjectEvent;
use tandem_model::{
    ApiKeyId, PhoneNumber, Project, ProjectId, ProjectLimits, ProjectSpec, ProjectState, Quota,
    Residency,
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
        regions: spec.residency.names(),
        calls_per_day: limits.quota.calls_per_day,
        minutes_per_day: limits.quota.minutes_per_day,
        concurrent_calls: limits.quota.concurrent_calls,
        calls_per_second: limits.quota.calls_per_second,
        requests_per_second: limits.requests_per_second,
        rooms: limits.rooms,
        workers: limits.workers,
        objects: limits.objects,
    }
}

fn decode_project(project: wire::Project) -> Parsed<Project> {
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
