//! Selects the objects of a history query by kind and id.

use std::ops::RangeInclusive;

use tandem_model::ProjectId;

use super::{ObjectKey, ObjectKind};

/// Selects objects. The default selects all.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Filter {
    /// Empty for all kinds.
    pub kinds: &'static [ObjectKind],
    /// `None` for all ids.
    pub id: Option<String>,
}

impl Filter {
    /// Whether the filter excludes nothing.
    #[must_use]
    pub fn selects_all(&self) -> bool {
        self.kinds.is_empty() && self.id.is_none()
    }

    pub(super) fn selects(&self, kind: ObjectKind, id: &[u8]) -> bool {
        self.selects_kinds(kind.bit()) && self.id.as_ref().is_none_or(|own| own.as_bytes() == id)
    }

    /// Whether one of the kinds in a set of [`ObjectKind::bit`] is selected.
    pub(super) fn selects_kinds(&self, bits: u8) -> bool {
        self.kinds.is_empty() || self.kinds.iter().any(|kind| bits & kind.bit() != 0)
    }

    /// The keys of the selected projects, in the history of `project`.
    pub(super) fn project_keys(&self, project: ProjectId) -> Option<RangeInclusive<ObjectKey>> {
        if !project.is_default() || !self.selects_kinds(ObjectKind::Project.bit()) {
            return None;
        }
        Some(match &self.id {
            Some(id) => {
                let key = ObjectKey::from_project(id.as_bytes());
                key..=key
            }
            None => ObjectKey::all_projects(),
        })
    }

    /// The keys of the selected objects, without projects.
    pub(super) fn keys(
        &self,
        project: ProjectId,
    ) -> impl Iterator<Item = RangeInclusive<ObjectKey>> {
        let kinds = ObjectKind::ALL.into_iter();
        let kinds = kinds.filter(|kind| self.selects_kinds(kind.bit()));
        kinds.map(move |kind| match &self.id {
            Some(id) => {
                let key = ObjectKey::new(project, kind, id.as_bytes());
                key..=key
            }
            None => ObjectKey::all_of(project, kind),
        })
    }
}
