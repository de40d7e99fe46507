//! Reads the fields that the requests for past revisions share.

use tandem_api_base::{ApiError, Code};
use tandem_control_plane::JournalError;
use tandem_control_plane::history::{Filter, History, ObjectKey, ObjectKind, Order};
use tandem_model::{Revision, Timestamp, parse_time};

const DEFAULT_LIMIT: usize = 100;
const MAX_LIMIT: usize = 1_000;

pub(super) fn limit(limit: u32) -> usize {
    match limit {
        0 => DEFAULT_LIMIT,
        limit => MAX_LIMIT.min(limit as usize),
    }
}

/// Refuses an id that no object ever had, so that a typing error does not look like an object without changes.
pub(super) fn filter(history: &History, kind: &str, id: &str) -> Result<Filter, ApiError> {
    let filter = Filter {
        kinds: kinds(kind)?,
        id: (!id.is_empty()).then(|| id.to_owned()),
    };
    if id.is_empty() || history.had_object(&filter)? {
        return Ok(filter);
    }
    let kind = if kind.is_empty() { "object" } else { kind };
    let text = match history.cut().revision {
        Revision::ZERO => format!("no {kind} has ever had the id {id:?}"),
        oldest => format!(
            "no {kind} has had the id {id:?} since revision {oldest}, before which the history was compacted"
        ),
    };
    Err(ApiError::new(Code::NotFound, text)
        .with("field", "id")
        .with(
            "remedy",
            "find the id with `tandem history get` or `tandem history`",
        ))
}

/// The last revision that changed a selected object.
pub(super) fn last_change(
    history: &History,
    filter: &Filter,
) -> Result<Option<Revision>, ApiError> {
    Ok(history
        .revisions(
            filter,
            Revision::ZERO,
            history.revision(),
            Order::LatestFirst,
            1,
        )?
        .pop())
}

fn kinds(kind: &str) -> Result<&'static [ObjectKind], ApiError> {
    Ok(match kind {
        "" => &[],
        "trunk" => &[ObjectKind::InboundTrunk, ObjectKind::OutboundTrunk],
        "inbound_trunk" => &[ObjectKind::InboundTrunk],
        "outbound_trunk" => &[ObjectKind::OutboundTrunk],
        "route_set" => &[ObjectKind::RouteSet],
        "dispatch_rule" => &[ObjectKind::DispatchRule],
        "country_route" => &[ObjectKind::CountryRoute],
        "webhook" => &[ObjectKind::Webhook],
        "account" => &[ObjectKind::Account],
        "project" => &[ObjectKind::Project],
        _ => {
            let remedy = "write trunk, inbound_trunk, outbound_trunk, route_set, dispatch_rule, account, country_route, webhook or project";
            return Err(invalid("kind", kind, remedy));
        }
    })
}

/// Reads a revision or a time. An empty text is the present revision.
pub(super) fn point(
    history: &History,
    field: &'static str,
    text: &str,
) -> Result<Revision, ApiError> {
    if text.is_empty() {
        return Ok(history.revision());
    }
    if let Ok(number) = text.parse() {
        return revision(history, field, number);
    }
    Ok(history.revision_at(time(field, text)?)?)
}

/// Reads a point that is not a revision.
pub(super) fn time(field: &'static str, text: &str) -> Result<Timestamp, ApiError> {
    let remedy = "write a revision such as 42, or a time such as 2026-03-01T14:00:00Z";
    let time = parse_time(text).ok_or_else(|| invalid(field, text, remedy))?;
    // Times outside the range of a timestamp are clamped: they lie before or after all revisions.
    Ok(Timestamp::clamped(time))
}

/// Fails if a compaction has dropped the entry of this revision, so that a list never has a silent gap.
pub(super) fn check_listed(history: &History, revision: Revision) -> Result<(), JournalError> {
    let oldest = history.cut().first_envelope();
    // Revision 0 never had an entry.
    if (1..oldest.0).contains(&revision.0) {
        return Err(JournalError::Compacted { oldest });
    }
    Ok(())
}

pub(crate) fn revision(
    history: &History,
    field: &'static str,
    number: u64,
) -> Result<Revision, ApiError> {
    let present = history.revision();
    if number <= present.0 {
        return Ok(Revision(number));
    }
    let text = format!("{field} is {number}, but the latest revision on this node is {present}");
    Err(ApiError::new(Code::OutOfRange, text)
        .with("field", field)
        .with("revision", present.to_string())
        .with("remedy", "choose a revision that `tandem history` lists"))
}

/// The first object of a page.
pub(crate) fn start(page_token: &str) -> Result<ObjectKey, ApiError> {
    match page_token {
        "" => Ok(ObjectKey::default()),
        token => ObjectKey::parse(token).ok_or_else(|| invalid_token(token)),
    }
}

pub(super) fn invalid_token(token: &str) -> ApiError {
    invalid(
        "page_token",
        token,
        "send next_page_token of the previous page",
    )
}

fn invalid(field: &'static str, value: &str, remedy: &str) -> ApiError {
    ApiError::invalid(format!("{field} is {value:?}: {remedy}")).with("field", field)
}
