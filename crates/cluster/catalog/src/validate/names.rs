//! Keeps a new name from making two objects ambiguous.

use crate::{NamedKind, Object, ProjectCatalog, Refusal};

/// Refuses to rename an object to the name that another of its kind has in `after`. Objects that already share a name stay
/// editable, because LiveKit's API creates such objects.
pub(crate) fn check_rename(
    before: &ProjectCatalog,
    after: &ProjectCatalog,
    object: &Object,
) -> Result<(), Refusal> {
    let id = object.id();
    let name = object.name();
    let is_renamed = before.object(&id).is_some_and(|old| old.name() != name);
    let kind = id.kind().parse::<NamedKind>().ok().filter(|_| is_renamed);
    let Some(other) = kind.and_then(|kind| after.named(kind, name).find(|other| other.id() != id))
    else {
        return Ok(());
    };
    let text = format!(
        "name is {name:.80?}, which another {} has ({}): choose a different name",
        id.kind().replace('_', " "),
        other.id().as_str()
    );
    Err(Refusal::invalid("name", text))
}
