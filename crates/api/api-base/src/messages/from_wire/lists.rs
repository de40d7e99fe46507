//! Reads the numbers and lists that a user has written in an object.
//!
//! The conversions of `settings` also read the log, and so accept any text. A request passes these functions first, which
//! write each entry in its stored spelling.

use tandem_catalog::ListChange;
use tandem_model::list_entry::{ANY, NONE};
use tandem_model::{
    AccountSpec, AllowedDestinations, CallerPattern, CountryCode, DispatchRuleSpec,
    InboundTrunkSpec, InvalidNumber, PhoneNumber, TrunkOptions, attribute,
};
use tandem_settings::FieldError;
use tandem_wire::{admin, livekit as wire};

/// Reads an entry of a list of numbers. A text that may be stored is left to the catalog, which refuses it only if it is new.
///
/// # Errors
/// The entry and its fault, with the name of the field.
pub fn read_entry(field: &str, text: &str) -> Result<PhoneNumber, FieldError> {
    if text == ANY {
        return Err(FieldError::about(
            field,
            "any must be the only entry of a whole list: remove it, or the other entries",
        ));
    }
    or_stored(field, text, PhoneNumber::read_entry(text))
}

/// Like [`read_entry`], for a single number.
pub(super) fn read_number(field: &str, text: &str) -> Result<PhoneNumber, FieldError> {
    or_stored(field, text, PhoneNumber::read(text))
}

fn or_stored(
    field: &str,
    text: &str,
    read: Result<PhoneNumber, InvalidNumber>,
) -> Result<PhoneNumber, FieldError> {
    read.or_else(|fault| {
        if PhoneNumber::is_stored_spelling(text) {
            return Ok(PhoneNumber::new(text));
        }
        let name = field.strip_prefix("update.").unwrap_or(field);
        Err(FieldError::new(
            field,
            format!("{name} has {text:?}: {fault}"),
        ))
    })
}

/// Whether a list is written to match everything.
#[must_use]
pub fn is_any(texts: &[String]) -> bool {
    matches!(texts, [only] if only == ANY)
}

/// Gives a list that is written as `any` its stored form.
pub fn clear_any(texts: &mut Vec<String>) {
    if is_any(texts) {
        texts.clear();
    }
}

pub(super) fn clean_numbers(field: &str, texts: &mut Vec<String>) -> Result<(), FieldError> {
    clear_any(texts);
    for text in texts {
        read_entry(field, text)?.as_str().clone_into(text);
    }
    Ok(())
}

/// Like [`list`], for a list that may be set to `any`.
pub(super) fn filter<T>(
    change: &wire::ListUpdate,
    read: impl Fn(&str) -> Result<T, FieldError>,
) -> Result<ListChange<T>, FieldError> {
    if is_any(&change.set) && change.add.is_empty() && change.remove.is_empty() {
        return Ok(ListChange::clearing());
    }
    list(change, read)
}

/// Checks the new patterns of `options.allowed_callers`.
///
/// # Errors
/// As [`read_entry`].
pub fn clean_patterns(texts: &mut Vec<String>, stored: &[CallerPattern]) -> Result<(), FieldError> {
    const FIELD: &str = "options.allowed_callers";
    check_not_emptied(FIELD, texts, stored)?;
    clear_any(texts);
    for text in texts {
        if stored.iter().all(|pattern| pattern.as_str() != text) {
            *text = read_pattern(text).map_err(|fault| {
                FieldError::new(FIELD, format!("{FIELD} has {text:?}: {fault}"))
            })?;
        }
    }
    Ok(())
}

/// Reads an entry of a list of callers in which `*` may stand anywhere.
///
/// # Errors
/// [`InvalidNumber`].
pub fn read_pattern(text: &str) -> Result<String, InvalidNumber> {
    match PhoneNumber::read_entry(text) {
        Err(InvalidNumber::Empty) if text.contains('*') => Ok(text.to_owned()),
        read => read.map(|number| number.as_str().to_owned()),
    }
}

/// Gives the prefixes of a route set their stored spelling. The catalog refuses those that cannot be read.
pub fn clean_prefixes(set: &mut admin::RouteSet) {
    for route in &mut set.routes {
        if let Some(digits) = PhoneNumber::read_prefix(&route.prefix) {
            route.prefix = format!("+{digits}");
        }
    }
}

/// Refuses a whole object whose list has lost all entries. Protobuf cannot tell that from a list that is left out, so the user
/// must say which is meant.
///
/// # Errors
/// The field, and both remedies.
pub fn check_not_emptied<T>(
    field: &str,
    written: &[String],
    stored: &[T],
) -> Result<(), FieldError> {
    if written.is_empty() && !stored.is_empty() {
        return Err(emptied(field));
    }
    Ok(())
}

fn emptied(field: &str) -> FieldError {
    let text = format!(
        "{field} has lost its last entry, and an empty list matches everything: write [\"{NONE}\"] to match nothing, or [\"{ANY}\"] to match everything"
    );
    FieldError::new(field, text)
}

/// [`check_not_emptied`] for an inbound trunk. `is_idle` says whether it stays closed without numbers.
///
/// # Errors
/// As [`check_not_emptied`].
pub fn check_trunk_lists(
    trunk: &wire::SipInboundTrunkInfo,
    stored: &InboundTrunkSpec,
    is_idle: bool,
) -> Result<(), FieldError> {
    let was_idle = stored
        .options
        .as_ref()
        .is_some_and(|options| options.is_idle);
    if trunk.numbers.is_empty() && !is_idle && (was_idle || !stored.numbers.is_empty()) {
        return Err(emptied("numbers"));
    }
    check_not_emptied(
        "allowed_numbers",
        &trunk.allowed_numbers,
        &stored.allowed_numbers,
    )?;
    check_not_emptied(
        "allowed_addresses",
        &trunk.allowed_addresses,
        &stored.allowed_addresses,
    )?;
    check_destinations(trunk.limits.as_ref(), stored.options.as_deref())
}

/// [`check_not_emptied`] for the destinations in the limits of a trunk, if it is written with limits.
///
/// # Errors
/// As [`check_not_emptied`].
pub fn check_destinations(
    limits: Option<&wire::SipUsageLimits>,
    stored: Option<&TrunkOptions>,
) -> Result<(), FieldError> {
    limits.zip(stored).map_or(Ok(()), |(limits, stored)| {
        let stored = stored.limits.destinations.to_texts();
        check_not_emptied(
            "limits.allowed_destinations",
            &limits.allowed_destinations,
            &stored,
        )
    })
}

/// Like [`check_destinations`], for a routing file, in which missing limits are removed.
///
/// # Errors
/// As [`check_not_emptied`].
pub fn check_written_destinations(
    limits: Option<&wire::SipUsageLimits>,
    stored: Option<&TrunkOptions>,
) -> Result<(), FieldError> {
    check_destinations(Some(&limits.cloned().unwrap_or_default()), stored)
}

/// Like [`check_trunk_lists`], for a rule.
///
/// # Errors
/// As [`check_not_emptied`].
pub fn check_rule_lists(
    rule: &wire::SipDispatchRuleInfo,
    stored: &DispatchRuleSpec,
    is_idle: bool,
) -> Result<(), FieldError> {
    // Such a rule matches no call, and must have no lists.
    if rule
        .attributes
        .get(attribute::TARGET_ONLY)
        .is_some_and(|value| value == "true")
    {
        return Ok(());
    }
    let was_idle = stored
        .options
        .as_ref()
        .is_some_and(|options| options.is_idle);
    if rule.numbers.is_empty() && !is_idle && (was_idle || !stored.scope.numbers.is_empty()) {
        return Err(emptied("numbers"));
    }
    check_not_emptied(
        "inbound_numbers",
        &rule.inbound_numbers,
        &stored.scope.inbound_numbers,
    )?;
    check_not_emptied("trunk_ids", &rule.trunk_ids, &stored.scope.trunk_ids)
}

pub(super) fn check_account_lists(
    account: &admin::SipAccountInfo,
    stored: &AccountSpec,
) -> Result<(), FieldError> {
    let options = stored.options();
    check_not_emptied(
        "allowed_addresses",
        &account.allowed_addresses,
        &options.allowed_addresses,
    )?;
    // An account that is written without destinations gets one country, and its file must apply again.
    let destinations = options.allowed_destinations.to_texts();
    let home = destinations
        .first()
        .and_then(|text| CountryCode::try_new(text).ok());
    if options.allowed_destinations == AllowedDestinations::from_country(home) {
        return Ok(());
    }
    check_not_emptied(
        "allowed_destinations",
        &account.allowed_destinations,
        &destinations,
    )
}

pub(super) fn list<T>(
    change: &wire::ListUpdate,
    read: impl Fn(&str) -> Result<T, FieldError>,
) -> Result<ListChange<T>, FieldError> {
    let all = |texts: &[String]| {
        texts
            .iter()
            .map(|text| read(text))
            .collect::<Result<Vec<T>, FieldError>>()
    };
    Ok(ListChange {
        set: all(&change.set)?,
        add: all(&change.add)?,
        remove: all(&change.remove)?,
        clear: change.clear,
    })
}
