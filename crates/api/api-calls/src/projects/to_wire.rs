//! Shows projects and their changes.

use serde_json::{Map, Value};
use tandem_api_base::messages::to_wire::timestamp;
use tandem_catalog::ProjectEvent;
use tandem_model::{OwnTrunks, Project, ProjectLimits, ServerAccess};
use tandem_wire::admin as wire;

/// The limits that release 0.2.0 did not have.
const LATER_LIMITS: [&str; 9] = [
    "object_megabytes",
    "log_megabytes_per_day",
    "rule_work",
    "webhook_megabytes",
    "metadata_megabytes",
    "concurrent_recordings",
    "recording_megabytes",
    "transcription_minutes_per_day",
    "speech_characters_per_day",
];

pub(super) fn project(project: &Project) -> wire::Project {
    let spec = &project.spec;
    wire::Project {
        id: project.id.to_string(),
        name: spec.name.to_string(),
        state: spec.state.name().to_owned(),
        domain: spec.domain.to_string(),
        numbers: spec
            .numbers
            .iter()
            .map(|number| number.as_str().to_owned())
            .collect(),
        carriers: spec.carriers.iter().map(ToString::to_string).collect(),
        own_trunks: spec.own_trunks.name().to_owned(),
        transcription: spec.limits.speech.transcription.name().to_owned(),
        speech_server: spec.limits.speech.speech_server.name().to_owned(),
        regions: spec.residency.names(),
        limits: Some(limits(&spec.limits)),
        first_key: project.first_key.to_string(),
        created_at: Some(timestamp(project.stamps.created_at)),
        updated_at: Some(timestamp(project.stamps.updated_at)),
    }
}

fn limits(limits: &ProjectLimits) -> wire::ProjectLimits {
    wire::ProjectLimits {
        calls_per_day: Some(limits.quota.calls_per_day),
        minutes_per_day: Some(limits.quota.minutes_per_day),
        concurrent_calls: Some(limits.quota.concurrent_calls),
        calls_per_second: Some(limits.quota.calls_per_second),
        requests_per_second: Some(limits.requests_per_second),
        rooms: Some(limits.rooms),
        workers: Some(limits.workers),
        objects: Some(limits.objects),
        object_megabytes: Some(limits.object_megabytes),
        log_megabytes_per_day: Some(limits.log_megabytes_per_day),
        rule_work: Some(limits.rule_work),
        webhook_megabytes: Some(limits.webhook_megabytes),
        metadata_megabytes: Some(limits.metadata_megabytes),
        concurrent_recordings: Some(limits.concurrent_recordings),
        recording_megabytes: Some(limits.recording_megabytes),
        transcription_minutes_per_day: Some(limits.speech.transcription_minutes_per_day),
        speech_characters_per_day: Some(limits.speech.speech_characters_per_day),
    }
}

/// A project as its event has recorded it. Settings that 0.2.0 lacked are absent while they have their defaults, so that an
/// upgrade does not rewrite the history.
fn recorded_settings(changed: &Project) -> Map<String, Value> {
    let Ok(Value::Object(mut settings)) = serde_json::to_value(project(changed)) else {
        return Map::new();
    };
    if changed.spec.own_trunks == OwnTrunks::default() {
        settings.remove("own_trunks");
    }
    settings.retain(|name, value| {
        !matches!(name.as_str(), "transcription" | "speech_server")
            || *value != ServerAccess::default().name()
    });
    let defaults = serde_json::to_value(limits(&ProjectLimits::default())).unwrap_or_default();
    if let Some(Value::Object(shown)) = settings.get_mut("limits") {
        shown.retain(|name, value| {
            !LATER_LIMITS.contains(&name.as_str()) || *value != defaults[name]
        });
    }
    settings
}

/// The entry of the history. It has all settings after the change, because the event does not have the former ones.
pub fn change(event: &ProjectEvent) -> wire::ObjectChange {
    match event {
        ProjectEvent::Set(changed) => {
            let is_new = changed.stamps.created_at == changed.stamps.updated_at;
            let shown = recorded_settings(changed);
            let settings = [
                "state",
                "domain",
                "numbers",
                "carriers",
                "own_trunks",
                "transcription",
                "speech_server",
                "regions",
                "limits",
            ];
            wire::ObjectChange {
                action: if is_new { "create" } else { "update" }.to_owned(),
                kind: "project".to_owned(),
                id: changed.id.to_string(),
                name: changed.spec.name.to_string(),
                fields: settings
                    .into_iter()
                    .filter_map(|path| Some(field(path, shown.get(path)?)))
                    .collect(),
            }
        }
        ProjectEvent::ReservationsRequired(is_required) => wire::ObjectChange {
            action: "update".to_owned(),
            kind: "projects".to_owned(),
            fields: vec![field("reservations_required", &Value::Bool(*is_required))],
            ..wire::ObjectChange::default()
        },
    }
}

fn field(path: &str, after: &Value) -> wire::FieldChange {
    wire::FieldChange {
        path: path.to_owned(),
        before: String::new(),
        after: after.to_string(),
    }
}
