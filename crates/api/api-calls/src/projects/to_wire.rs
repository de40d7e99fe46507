//! Shows projects and their changes.

use serde_json::{Map, Value};
use tandem_api_base::messages::to_wire::timestamp;
use tandem_catalog::ProjectEvent;
use tandem_model::{OwnTrunks, Project, ProjectLimits, ServerAccess, with_project_limits};
use tandem_wire::admin as wire;

/// The limits that release 0.2.0 had already. Events have these even with their defaults.
const FIRST_LIMITS: [&str; 8] = [
    "concurrent_calls",
    "calls_per_second",
    "calls_per_day",
    "minutes_per_day",
    "requests_per_second",
    "rooms",
    "workers",
    "objects",
];

/// A project with all its settings.
#[must_use]
pub fn project(project: &Project) -> wire::Project {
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

macro_rules! limits_to_wire {
    ($($name:ident ($($path:ident).+) $details:tt)+) => {
        fn limits(limits: &ProjectLimits) -> wire::ProjectLimits {
            wire::ProjectLimits { $($name: Some(limits.$($path).+)),+ }
        }
    };
}

with_project_limits!(limits_to_wire);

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
            FIRST_LIMITS.contains(&name.as_str()) || *value != defaults[name]
        });
    }
    settings
}

/// An event with all settings after the change. The hashes of an exported history cover this form, so it must not change.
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
                in_project: None,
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
