//! Finds the trunks that a key is limited to. Calls are compared by id, so a name must not be stored.

use tandem_api_base::ApiError;
use tandem_api_base::messages::from_wire::lists::clear_any;
use tandem_catalog::{NamedKind, ProjectCatalog};
use tandem_model::list_entry::NONE;
use tandem_model::{ACCOUNTS_TRUNK, RouteSet, TrunkId};

const FIELD: &str = "limits.allowed_trunks";
const KINDS: [NamedKind; 2] = [NamedKind::OutboundTrunk, NamedKind::RouteSet];

/// Replaces names by ids.
pub(super) fn resolve(catalog: &ProjectCatalog, texts: &mut Vec<String>) -> Result<(), ApiError> {
    clear_any(texts);
    for text in texts.iter_mut().filter(|text| !is_id(catalog, text)) {
        *text = id_of_name(catalog, text)?;
    }
    Ok(())
}

/// A generated id passes without its trunk, so that a key stays editable after that is deleted.
fn is_id(catalog: &ProjectCatalog, text: &str) -> bool {
    let exists =
        |id: TrunkId| catalog.is_outbound_target(&id) || catalog.inbound_trunk(&id).is_some();
    let looks_generated =
        text.starts_with(TrunkId::PREFIX) || text.starts_with(RouteSet::ID_PREFIX);
    [ACCOUNTS_TRUNK, NONE].contains(&text)
        || TrunkId::try_new(text).is_ok_and(exists)
        || (looks_generated && named(catalog, text).is_empty())
}

fn id_of_name(catalog: &ProjectCatalog, name: &str) -> Result<String, ApiError> {
    let cause = match &named(catalog, name)[..] {
        [id] => return Ok(id.clone()),
        [] => "no outbound trunk or route set has that name or id: create it first, or correct the name".to_owned(),
        [one, other, ..] => format!("both {one} and {other} have that name: write the id"),
    };
    Err(ApiError::invalid(format!("{FIELD} has {name:.80?}, but {cause}")).with("field", FIELD))
}

/// The ids of the project's own carriers with this name, or else those of the lent ones.
fn named(catalog: &ProjectCatalog, name: &str) -> Vec<String> {
    let mut found: Vec<_> = KINDS
        .into_iter()
        .flat_map(|kind| catalog.named(kind, name))
        .collect();
    if found.is_empty() {
        found.extend(catalog.lent_objects().filter(|lent| {
            !name.is_empty()
                && lent.name() == name
                && KINDS.iter().any(|kind| kind.as_str() == lent.id().kind())
        }));
    }
    found
        .iter()
        .map(|carrier| carrier.id().as_str().to_owned())
        .collect()
}
