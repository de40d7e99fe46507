//! Finds the objects that a draft deletes by name or id.

use std::collections::BTreeSet;

use tandem_api_base::ApiError;
use tandem_catalog::{NamedKind, ObjectId, ProjectCatalog};
use tandem_wire::admin as wire;
use tandem_wire::document::Section;

use super::problems::wrong;
use crate::regions::destination;

/// The deletions of a draft in one project.
#[derive(Default)]
pub(super) struct Deletions {
    pub(super) found: BTreeSet<ObjectId>,
    /// A warning for each object that does not exist. That is no error, so that a file can be applied twice.
    pub(super) missing: Vec<String>,
}

impl Deletions {
    /// Each deletion has its position in the request.
    pub(super) fn find(
        catalog: &ProjectCatalog,
        deletions: &[(usize, wire::Deletion)],
    ) -> Result<Self, ApiError> {
        let mut all = Self::default();
        for (index, deletion) in deletions {
            let found = stored(catalog, deletion).map_err(|error| {
                let field = format!("draft.delete[{index}]");
                wrong(&field, format!("{field}: {}", error.message))
            })?;
            match found {
                Some(id) => {
                    all.found.insert(id);
                }
                None => all.missing.push(format!(
                    "the project {} has no {} {:?}, so there is nothing to delete",
                    catalog.project_id(),
                    deletion.kind,
                    deletion.name
                )),
            }
        }
        Ok(all)
    }
}

fn stored(
    catalog: &ProjectCatalog,
    deletion: &wire::Deletion,
) -> Result<Option<ObjectId>, ApiError> {
    let wire::Deletion { kind, name, .. } = deletion;
    if name.is_empty() {
        return Err(ApiError::invalid(
            "name is empty: write the object's name or id",
        ));
    }
    if kind == Section::COUNTRY_ROUTES.kind {
        let id = ObjectId::CountryRoute(destination(name)?);
        return Ok(catalog.object(&id).map(|_| id));
    }
    if kind == Section::PROJECTS.kind {
        let text = "a draft never closes a project: use `tandem project close`";
        return Err(ApiError::invalid(text));
    }
    let kind: NamedKind = kind.parse().map_err(|_| {
        ApiError::invalid(format!(
            "kind is {kind:.40?}: write inbound_trunk, outbound_trunk, route_set, dispatch_rule, account, country_route or webhook"
        ))
    })?;
    let by_id = catalog
        .with_id(kind, name)
        .or_else(|| catalog.with_id(kind, &catalog.project_id().substitute_id(name)));
    if let Some(object) = by_id {
        return Ok(Some(object.id()));
    }
    let mut named = catalog.named(kind, name).map(|object| object.id());
    match (named.next(), named.next()) {
        (Some(one), Some(other)) => Err(ApiError::invalid(format!(
            "both {one} and {other} have the name {name:?}: write the id"
        ))),
        (only, _) => Ok(only),
    }
}
