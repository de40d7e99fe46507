//! Values that are derived from a project's catalog, and brought up to date when a request reads them.

use crate::{Change, ProjectCatalog};

/// A derived value, with the catalog that it was derived from.
///
/// The first read takes time in proportion to the catalog, and each later one in proportion to the changes since. A node at
/// which no request reads the value spends neither time nor memory on it.
#[derive(Default)]
pub struct Projection<T> {
    state: Option<(ProjectCatalog, T)>,
}

/// The step from the catalog of a projection to another revision, which may also be an earlier one.
pub struct Difference<'a> {
    /// The catalog that the value must describe afterwards.
    pub catalog: &'a ProjectCatalog,
    /// The project's own objects that differ.
    pub changes: Vec<Change>,
    /// Whether the value is new, and `changes` creates all objects. A value is made anew whenever the project's settings or
    /// its lent carriers change, so it needs to read those only then.
    pub is_first: bool,
}

impl<T: Default> Projection<T> {
    /// The value for `catalog`. `update` must be the same function at each call.
    pub fn follow(
        &mut self,
        catalog: &ProjectCatalog,
        update: impl FnOnce(&mut T, &Difference<'_>),
    ) -> &T {
        // Taken out, so that a panic cannot leave half an update behind.
        let state = self
            .state
            .take()
            .filter(|(known, _)| known.has_same_project(catalog));
        let is_first = state.is_none();
        let (known, mut value) = state.unwrap_or_default();
        let difference = Difference {
            catalog,
            changes: known.changes_to(catalog),
            is_first,
        };
        update(&mut value, &difference);
        &self.state.insert((catalog.clone(), value)).1
    }
}
