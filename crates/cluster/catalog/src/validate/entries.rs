//! Finds the entries of lists of numbers that miss the calls which they are meant for.
//!
//! Earlier releases stored such entries. So a write is only refused for one that the stored object lacks, and the others
//! become warnings. A rollback is not checked.

use std::cell::LazyCell;

use tandem_model::list_entry::{is_anonymous, is_withheld};
use tandem_model::{
    InboundTrunk, InvalidNumber, NumberBlock, PhoneNumber, Project, ReceivedFormat, missing_numbers,
};

use crate::stored_lists::{rule_format, rule_trunks};
use crate::{Object, ProjectCatalog, Refusal};

/// Fewer digits before a `*` may be a short code of a PBX.
const MIN_PREFIX_DIGITS: usize = 5;
/// Fewer digits may be a local number, which a carrier sends as it is.
const MIN_NATIONAL_DIGITS: usize = 9;

/// The meaning of a list's entries.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Callers,
    Called,
    /// Single numbers that calls are made from.
    CallerIds,
}

struct List<'a> {
    /// The path in the request.
    field: &'static str,
    role: Role,
    entries: &'a [PhoneNumber],
}

fn lists(object: &Object) -> Vec<List<'_>> {
    let list = |field, role, entries| List {
        field,
        role,
        entries,
    };
    match object {
        Object::InboundTrunk(trunk) => vec![
            list("trunk.numbers", Role::Called, &trunk.spec.numbers[..]),
            list(
                "trunk.allowed_numbers",
                Role::Callers,
                &trunk.spec.allowed_numbers,
            ),
        ],
        Object::DispatchRule(rule) => vec![
            list(
                "dispatch_rule.numbers",
                Role::Called,
                &rule.spec.scope.numbers[..],
            ),
            list(
                "dispatch_rule.inbound_numbers",
                Role::Callers,
                &rule.spec.scope.inbound_numbers,
            ),
        ],
        Object::OutboundTrunk(trunk) => vec![list(
            "trunk.numbers",
            Role::CallerIds,
            &trunk.spec.numbers[..],
        )],
        Object::Account(account) => vec![list(
            "number",
            Role::CallerIds,
            account.spec.number.as_slice(),
        )],
        Object::RouteSet(_) | Object::CountryRoute(_) | Object::Webhook(_) => Vec::new(),
    }
}

/// Checks the new entries of an object. `after` has the trunks that a rule will have.
pub(crate) fn check(
    before: &ProjectCatalog,
    after: &ProjectCatalog,
    object: &Object,
) -> Result<(), Refusal> {
    let stored = before.object(&object.id());
    let stored = stored.as_ref().map(lists).unwrap_or_default();
    let format = LazyCell::new(|| likely_format(after, object));
    for (index, list) in lists(object).iter().enumerate() {
        let former = stored.get(index).map_or(&[][..], |list| list.entries);
        for entry in missing_numbers(list.entries, former) {
            let is_national = list.role == Role::Callers
                && entry.may_be_national()
                && after.accounts().by_number(entry.as_str()).is_none();
            let fault = fault(list.role, entry).or_else(|| {
                if list.role == Role::Callers
                    && !entry.is_extension()
                    && entry.has_national_prefix()
                {
                    return Some(InvalidNumber::NationalPrefix.to_string());
                }
                national_fault(is_national.then(|| *format)?, entry)
            });
            if let Some(fault) = fault {
                return Err(Refusal::invalid(
                    list.field,
                    text(list.field, entry, &fault),
                ));
            }
        }
    }
    Ok(())
}

/// Names the first entry of each list of an object that no call can match. `catalog` is that of the object's project.
#[must_use]
pub fn number_warnings(object: &Object, catalog: &ProjectCatalog) -> Vec<String> {
    // The lists of a trunk are rewritten together with its country, but those of its rules are not.
    let format = LazyCell::new(|| match object {
        Object::DispatchRule(rule) => rule_format(catalog, &rule.spec),
        Object::InboundTrunk(_)
        | Object::OutboundTrunk(_)
        | Object::RouteSet(_)
        | Object::CountryRoute(_)
        | Object::Webhook(_)
        | Object::Account(_) => ReceivedFormat::default(),
    });
    let takes_phones =
        matches!(object, Object::DispatchRule(rule) if rule.spec.scope.trunk_ids.is_empty());
    let warning = |list: &List<'_>, entry: &PhoneNumber| {
        let is_national = entry.may_be_national() && !(takes_phones && list.role == Role::Called);
        let fault = fault(list.role, entry).or_else(|| {
            let number = international_form(is_national.then(|| *format)?, entry)?;
            Some(format!("calls have it as {}: write that", number.as_str()))
        })?;
        Some(text(
            list.field,
            entry,
            &format!("no call can match it, because {fault}"),
        ))
    };
    lists(object)
        .iter()
        .filter_map(|list| list.entries.iter().find_map(|entry| warning(list, entry)))
        .collect()
}

/// Checks the numbers that a project gets. They are compared with the calls of all trunks, so they have no national form.
pub(crate) fn check_reservations(added: &[&PhoneNumber]) -> Result<(), Refusal> {
    let text = added.iter().find_map(|entry| {
        let fault = fault(Role::Called, entry).or_else(|| {
            if is_anonymous(entry.as_str()) {
                return Some(
                    "it stands for callers who withhold their number: remove it".to_owned(),
                );
            }
            (entry.normalized().starts_with("+0") && !entry.is_extension())
                .then(|| "it is a national number: write + and its country code".to_owned())
        })?;
        Some(text("numbers", entry, &fault))
    });
    text.map_or(Ok(()), |text| Err(Refusal::invalid("numbers", text)))
}

/// Names the first reserved number of a project that no call can match.
#[must_use]
pub fn reservation_warning(project: &Project) -> Option<String> {
    project.spec.numbers.iter().find_map(|entry| {
        let fault = fault(Role::Called, entry)?;
        Some(text(
            "numbers",
            entry,
            &format!("no call can match it, because {fault}"),
        ))
    })
}

fn text(field: &str, entry: &PhoneNumber, fault: &str) -> String {
    format!("{field} has {:?}: {fault}", entry.as_str())
}

/// The fault that an entry has at any trunk.
fn fault(role: Role, entry: &PhoneNumber) -> Option<String> {
    let text = entry.as_str();
    if role == Role::CallerIds {
        // LiveKit's outbound trunks have `*` if each call names its own number.
        let fault = PhoneNumber::read(text).err().filter(|_| text != "*");
        return fault.map(|fault| fault.to_string());
    }
    if text == "*" {
        return Some("it is no wildcard: write any in its place".to_owned());
    }
    if let Err(fault) = PhoneNumber::read_entry(text) {
        return Some(fault.to_string());
    }
    if !text.contains('*') || NumberBlock::of(entry).is_some() {
        return None;
    }
    let is_meant_as_prefix = text.strip_suffix('*').is_some_and(|digits| {
        digits.bytes().all(|octet| octet.is_ascii_digit())
            && (digits.starts_with('0') || digits.len() >= MIN_PREFIX_DIGITS)
    });
    (role == Role::Callers || is_meant_as_prefix || text.starts_with('+')).then(|| {
        "a prefix has + and a country code, and one * at its end: write it like +1900*".to_owned()
    })
}

/// The fault of a caller that no trunk's country has given a `+`.
fn national_fault(format: ReceivedFormat<'_>, entry: &PhoneNumber) -> Option<String> {
    if let Some(number) = international_form(format, entry) {
        return Some(format!(
            "it is a national number, but the trunks have no common number_country: write {}, and set number_country if the carrier sends national numbers",
            number.as_str()
        ));
    }
    let text = entry.as_str();
    let is_unknown = format.country.is_some()
        && text.len() >= MIN_NATIONAL_DIGITS
        && text.bytes().all(|octet| octet.is_ascii_digit())
        && !is_withheld(text)
        && !entry.fits_numbering_plan();
    is_unknown.then(|| {
        "it is neither international nor a number of the trunks' country, and may have lost a leading 0: write it with + and its country code".to_owned()
    })
}

/// The entry in E.164, if that matches other calls than the entry itself.
fn international_form(format: ReceivedFormat<'_>, entry: &PhoneNumber) -> Option<PhoneNumber> {
    format
        .entry_in_e164(entry)
        .filter(|number| number.comparison_key() != entry.comparison_key())
}

/// The format in which a user probably writes national numbers: that of a trunk's country, or of its first number.
fn likely_format(catalog: &ProjectCatalog, object: &Object) -> ReceivedFormat<'static> {
    let country = |trunk: &InboundTrunk| {
        let of_number = || {
            trunk
                .spec
                .numbers
                .first()
                .filter(|number| !number.may_be_national())?
                .country()
        };
        ReceivedFormat::of(trunk.spec.options.as_deref())
            .country
            .or_else(of_number)
    };
    ReceivedFormat {
        international_prefix: "",
        country: match object {
            Object::InboundTrunk(trunk) => country(trunk),
            Object::DispatchRule(rule) => rule_trunks(catalog, &rule.spec)
                .into_iter()
                .find_map(country),
            Object::OutboundTrunk(_)
            | Object::RouteSet(_)
            | Object::CountryRoute(_)
            | Object::Webhook(_)
            | Object::Account(_) => None,
        },
    }
}
