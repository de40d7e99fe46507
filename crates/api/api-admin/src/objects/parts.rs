//! Sorts the content of a draft by project.

use std::collections::{BTreeMap, HashMap};

use tandem_api_base::project_name;
use tandem_catalog::Projects;
use tandem_model::ProjectId;
use tandem_wire::admin as wire;
use tandem_wire::admin::object::Kind;

/// The objects and deletions of a draft in one project, each with its position in the request.
#[derive(Default)]
pub(crate) struct DraftPart {
    pub(super) objects: Vec<(usize, wire::Object)>,
    pub(super) delete: Vec<(usize, wire::Deletion)>,
    pub(super) prune: bool,
}

/// The content of a draft beyond the project of its request.
#[derive(Default)]
pub(crate) struct ForeignParts {
    /// With their positions in the request.
    pub(super) projects: Vec<(usize, wire::Project)>,
    pub(super) numbers: Vec<wire::ProjectNumbers>,
    /// By the text that names the project, which the same draft may create.
    pub(super) parts: BTreeMap<String, DraftPart>,
}

impl DraftPart {
    pub(crate) fn has_deletions(&self) -> bool {
        !self.delete.is_empty()
    }
}

impl ForeignParts {
    pub(crate) fn is_empty(&self) -> bool {
        self.projects.is_empty() && self.numbers.is_empty() && self.parts.is_empty()
    }
}

/// Whether a draft has content that release 0.4.0 would drop, or take for that of the request's project.
pub(crate) fn needs_upgrade(draft: &wire::Draft) -> bool {
    !draft.delete.is_empty()
        || !draft.project_numbers.is_empty()
        || draft.objects.iter().any(|object| {
            object.in_project.is_some() || matches!(object.kind, Some(Kind::Project(_)))
        })
}

/// The part in the project `own`, and the rest.
pub(crate) fn split(
    draft: wire::Draft,
    own: ProjectId,
    projects: &Projects,
) -> (DraftPart, ForeignParts) {
    // The search for a name reads all projects.
    let mut known = HashMap::new();
    let mut is_own = |text: &str| {
        text.is_empty()
            || *known.entry(text.to_owned()).or_insert_with(|| {
                project_name::resolve(projects, text, |id| id == own).is_ok_and(|id| id == own)
            })
    };
    let mut part = DraftPart {
        prune: draft.prune,
        ..DraftPart::default()
    };
    let mut foreign = ForeignParts {
        numbers: draft.project_numbers,
        ..ForeignParts::default()
    };
    for (index, mut object) in draft.objects.into_iter().enumerate() {
        let project = object.in_project.take().unwrap_or_default();
        if !is_own(&project) {
            let other = foreign.parts.entry(project).or_default();
            other.objects.push((index, object));
        } else if let Some(Kind::Project(settings)) = object.kind {
            foreign.projects.push((index, settings));
        } else {
            part.objects.push((index, object));
        }
    }
    for (index, deletion) in draft.delete.into_iter().enumerate() {
        let target = if is_own(&deletion.project) {
            &mut part
        } else {
            foreign.parts.entry(deletion.project.clone()).or_default()
        };
        target.delete.push((index, deletion));
    }
    (part, foreign)
}
