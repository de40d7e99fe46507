//! Reads the requests for projects.

use jiff::civil::Date;
use tandem_api_base::ApiError;
use tandem_api_base::messages::from_wire::lists::read_entry;
use tandem_catalog::{NamedKind, ProjectCatalog, ProjectUpdate};
use tandem_model::list_entry::NONE;
use tandem_model::{
    LimitsUpdate, OwnTrunks, PhoneNumber, ProjectState, ReceivedFormat, ServerAccess, TrunkId,
    parse_day, with_project_limits,
};
use tandem_settings::read_residency;
use tandem_wire::admin as wire;

pub(super) fn update(
    settings: wire::ProjectSettings,
    operator: &ProjectCatalog,
) -> Result<ProjectUpdate, ApiError> {
    Ok(ProjectUpdate {
        name: settings.name.map(Into::into),
        state: settings.state.as_deref().map(state).transpose()?,
        domain: settings.domain.map(Into::into),
        numbers: settings
            .numbers
            .map(|list| numbers(&list.values))
            .transpose()?,
        removed_numbers: Vec::new(),
        added_numbers: Vec::new(),
        carriers: settings
            .carriers
            .map(|list| carriers(&list.values, operator))
            .transpose()?,
        own_trunks: settings.own_trunks.as_deref().map(own_trunks).transpose()?,
        residency: settings
            .regions
            .map(|list| read_residency(&list.values))
            .transpose()?,
        limits: limits(&settings.limits.unwrap_or_default()),
        transcription: access("transcription", settings.transcription.as_deref())?,
        speech_server: access("speech_server", settings.speech_server.as_deref())?,
    })
}

/// The update that gives a project exactly the settings of a message, except that an empty `state` keeps the stored one.
/// Otherwise each deployment of a file would end a suspension.
///
/// # Errors
/// `invalid_argument` with the field.
pub fn replacement(
    project: wire::Project,
    operator: &ProjectCatalog,
) -> Result<ProjectUpdate, ApiError> {
    let given = |text: String| Some(text).filter(|text| !text.is_empty());
    let list = |values| Some(wire::ProjectValues { values });
    let settings = wire::ProjectSettings {
        name: Some(project.name),
        state: given(project.state),
        domain: Some(project.domain),
        numbers: list(project.numbers),
        carriers: list(project.carriers),
        own_trunks: given(project.own_trunks),
        transcription: given(project.transcription),
        speech_server: given(project.speech_server),
        regions: list(project.regions),
        limits: Some(with_defaults(&project.limits.unwrap_or_default())),
    };
    let mut update = update(settings, operator)?;
    update.own_trunks.get_or_insert_default();
    update.transcription.get_or_insert_default();
    update.speech_server.get_or_insert_default();
    Ok(update)
}

/// The update that adds and removes numbers.
///
/// # Errors
/// `invalid_argument` if it has none, because a mistyped field of JSON would otherwise look like a success.
pub fn numbers_update(change: &wire::ProjectNumbers) -> Result<ProjectUpdate, ApiError> {
    if change.add.is_empty() && change.remove.is_empty() {
        let text = "the change of numbers is empty: set add or remove";
        return Err(ApiError::invalid(text).with("field", "add"));
    }
    Ok(ProjectUpdate {
        added_numbers: numbers(&change.add)?,
        removed_numbers: numbers(&change.remove)?,
        ..ProjectUpdate::default()
    })
}

/// Reservations have no trunk whose prefix could stand for `+`, so `00` does.
fn numbers(texts: &[String]) -> Result<Vec<PhoneNumber>, ApiError> {
    let abroad = ReceivedFormat {
        international_prefix: "00",
        country: None,
    };
    texts
        .iter()
        .filter(|text| *text != NONE)
        .map(|text| {
            let entry = read_entry("numbers", text)?;
            let number = abroad.entry_in_e164(&entry);
            Ok(number
                .filter(|number| !number.is_extension())
                .unwrap_or(entry))
        })
        .collect()
}

macro_rules! limits_from_wire {
    ($($name:ident $path:tt ($default:literal, $label:literal, $text:literal))+) => {
        fn with_defaults(limits: &wire::ProjectLimits) -> wire::ProjectLimits {
            wire::ProjectLimits { $($name: limits.$name.or(Some($default))),+ }
        }

        fn limits(limits: &wire::ProjectLimits) -> LimitsUpdate {
            LimitsUpdate { $($name: limits.$name),+ }
        }
    };
}

with_project_limits!(limits_from_wire);

fn state(name: &str) -> Result<ProjectState, ApiError> {
    ProjectState::of_name(name).ok_or_else(|| {
        ApiError::invalid(format!(
            "state is {name:.40?}: write active, suspended or closed"
        ))
        .with("field", "state")
    })
}

fn own_trunks(name: &str) -> Result<OwnTrunks, ApiError> {
    OwnTrunks::from_name(name).ok_or_else(|| {
        ApiError::invalid(format!(
            "own_trunks is {name:.40?}: write allowed, forbidden or operator-carriers"
        ))
        .with("field", "own_trunks")
    })
}

fn access(field: &'static str, name: Option<&str>) -> Result<Option<ServerAccess>, ApiError> {
    name.map(|name| {
        ServerAccess::from_name(name).ok_or_else(|| {
            ApiError::invalid(format!(
                "{field} is {name:.40?}: write allowed or forbidden"
            ))
            .with("field", field)
        })
    })
    .transpose()
}

fn carriers(texts: &[String], operator: &ProjectCatalog) -> Result<Vec<TrunkId>, ApiError> {
    texts
        .iter()
        .map(|text| carrier(text, operator).map_err(|error| error.with("field", "carriers")))
        .collect()
}

/// The id of the trunk or route set that has this id or name. The log's decision rejects an unknown one.
fn carrier(text: &str, operator: &ProjectCatalog) -> Result<TrunkId, ApiError> {
    let id =
        TrunkId::try_new(text).map_err(|error| ApiError::invalid(format!("carriers: {error}")))?;
    if operator.carrier(&id).is_some() {
        return Ok(id);
    }
    let mut named = [
        NamedKind::InboundTrunk,
        NamedKind::OutboundTrunk,
        NamedKind::RouteSet,
    ]
    .into_iter()
    .flat_map(|kind| operator.named(kind, text))
    .filter_map(|carrier| TrunkId::try_new(carrier.id().as_str()).ok());
    match (named.next(), named.next()) {
        (None, _) => Ok(id),
        (Some(only), None) => Ok(only),
        (Some(one), Some(other)) => Err(ApiError::invalid(format!(
            "carriers has {text:?}, which is the name of both {one} and {other}: write the ids of those to lend"
        ))),
    }
}

/// The first day of the month that a text names, or of the present one for an empty text.
pub(super) fn month(text: &str, today: Date) -> Result<Date, ApiError> {
    let first = match text {
        "" => Some(today.first_of_month()),
        text => parse_day(&format!("{text}-01")),
    };
    first
        .filter(|first| (1970..=9999).contains(&first.year()))
        .ok_or_else(|| {
            ApiError::invalid(format!(
                "month is {text:.40?}: write a year and a month, such as 2026-11"
            ))
            .with("field", "month")
        })
}
