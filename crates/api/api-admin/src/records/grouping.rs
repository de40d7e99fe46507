//! Decides to which group a row of statistics belongs, and names the groups.

use tandem_call_store::Dimension;
use tandem_catalog::ProjectCatalog;
use tandem_model::{DispatchRuleId, ProjectId, TrunkId};

/// The field `by` of a request.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Grouping {
    Project,
    Dimension(Dimension),
}

/// Identifies a group among those of all projects.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct GroupId {
    pub(super) key: String,
    /// `None` for a group that the projects share, such as a country.
    pub(super) project: Option<ProjectId>,
}

impl Grouping {
    pub(super) const TRUNK: Self = Self::Dimension(Dimension::Trunk);
    pub(super) const RULE: Self = Self::Dimension(Dimension::Rule);

    pub(super) fn parse(name: &str) -> Option<Self> {
        if name == "project" {
            return Some(Self::Project);
        }
        Dimension::of_name(name)
            .filter(|dimension| {
                !matches!(
                    dimension,
                    Dimension::All | Dimension::PeerKind | Dimension::Exit | Dimension::Routing
                )
            })
            .map(Self::Dimension)
    }

    /// The group of a project's row with this key. `catalog` is that of the request.
    pub(super) fn group_id(
        self,
        catalog: &ProjectCatalog,
        project: ProjectId,
        key: &str,
    ) -> GroupId {
        let Self::Dimension(dimension) = self else {
            return GroupId {
                key: project.to_string(),
                project: Some(project),
            };
        };
        let owner = match dimension {
            // For the operator, a lent trunk is one group with the calls of all projects.
            Dimension::Trunk if trunk_name(catalog, key).is_some() => Some(catalog.project_id()),
            Dimension::Trunk | Dimension::Rule | Dimension::Agent => Some(project),
            Dimension::All
            | Dimension::Country
            | Dimension::Region
            | Dimension::Reason
            | Dimension::PeerKind
            | Dimension::Exit
            | Dimension::Routing => None,
        };
        GroupId {
            key: key.to_owned(),
            project: owner,
        }
    }

    /// The name of a group's project, trunk or rule, if that still exists. `catalog` is that of the group's project.
    pub(super) fn name(self, catalog: &ProjectCatalog, key: &str) -> Option<String> {
        match self {
            Self::Project => Some(catalog.project()?.spec.name.to_string()),
            Self::Dimension(Dimension::Trunk) => trunk_name(catalog, key),
            Self::Dimension(Dimension::Rule) => {
                let rule = catalog.dispatch_rule(&DispatchRuleId::try_new(key).ok()?)?;
                Some(rule.spec.name.to_string())
            }
            Self::Dimension(_) => None,
        }
    }

    /// The present application of a group's rule. `None` for other groups.
    pub(super) fn application(self, catalog: &ProjectCatalog, key: &str) -> Option<String> {
        if self != Self::Dimension(Dimension::Rule) {
            return None;
        }
        let rule = catalog.dispatch_rule(&DispatchRuleId::try_new(key).ok()?)?;
        rule.spec.application_name()
    }
}

/// `None` if the catalog has no trunk with this id.
pub(crate) fn trunk_name(catalog: &ProjectCatalog, id: &str) -> Option<String> {
    let id = TrunkId::try_new(id).ok()?;
    catalog
        .inbound_trunk(&id)
        .map(|trunk| trunk.spec.name.to_string())
        .or_else(|| Some(catalog.outbound_trunk(&id)?.spec.name.to_string()))
}
