//! Decides which problems a requester may see.

use tandem_api_base::ApiError;
use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::projects::read_scope;
use tandem_health::{Check, Problem, Severity};
use tandem_model::{ProjectId, ProjectScope};
use tandem_wire::admin as wire;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Audience {
    /// An admin of the default project.
    Operator,
    /// A key of a lower role that acts in all projects.
    AllProjects,
    /// Any other role in the default project, such as the key of a monitoring script.
    Staff,
    Customer(ProjectId),
}

impl Audience {
    pub(super) fn new(caller: &Caller, all_projects: bool) -> Result<Self, ApiError> {
        read_scope(caller, all_projects)?;
        Ok(if !caller.project().is_default() {
            Self::Customer(caller.project())
        } else if caller.check(Grant::Operate).is_ok() {
            Self::Operator
        } else if caller.acts_in_all_projects() {
            Self::AllProjects
        } else {
            Self::Staff
        })
    }

    pub(super) fn project(self) -> ProjectId {
        match self {
            Self::Operator | Self::AllProjects | Self::Staff => ProjectId::DEFAULT,
            Self::Customer(project) => project,
        }
    }

    /// The projects whose settings are checked.
    pub(super) fn projects(self) -> ProjectScope {
        match self {
            Self::Operator | Self::AllProjects => ProjectScope::All,
            Self::Staff | Self::Customer(_) => ProjectScope::One(self.project()),
        }
    }

    /// The problem as this audience sees it; `None` if it may not.
    pub(super) fn view_of(self, problem: Problem) -> Option<Problem> {
        match self {
            Self::Operator => Some(problem),
            // The name of a key with a weak secret would help a viewer to become an admin.
            _ if problem.check == Check::Keys => None,
            Self::AllProjects => Some(problem),
            _ if problem.project == self.project() => Some(problem),
            // A node that loses the calls of a customer is not well, whoever asks.
            Self::Staff if problem.check.severity() == Severity::Critical => Some(Problem {
                source: String::new(),
                ..problem.in_project(ProjectId::DEFAULT)
            }),
            Self::Staff | Self::Customer(_) => None,
        }
    }

    /// Customers do not see the cluster.
    pub(super) fn without_hidden_nodes(
        self,
        mut response: wire::GetHealthResponse,
    ) -> wire::GetHealthResponse {
        if let Self::Customer(_) = self {
            response.node_id = 0;
            response.unreachable_node_ids.clear();
            for problem in &mut response.problems {
                problem.node_ids.clear();
            }
        }
        response
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_audience_sees_its_own_problems() {
        let default = ProjectId::DEFAULT;
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let audiences = [
            Audience::Operator,
            Audience::Staff,
            Audience::Customer(ann),
            Audience::Customer(bob),
        ];
        for (check, project, seen_in) in [
            (
                Check::MemberAway,
                default,
                [Some(default), Some(default), None, None],
            ),
            (Check::Keys, default, [Some(default), None, None, None]),
            (
                Check::ApplicationFailing,
                ann,
                [Some(ann), None, Some(ann), None],
            ),
            (
                Check::CallsLost,
                ann,
                [Some(ann), Some(default), Some(ann), None],
            ),
        ] {
            let problem = Problem::new(check, "").in_project(project);
            let seen = audiences.map(|audience| Some(audience.view_of(problem.clone())?.project));
            assert_eq!(seen, seen_in, "{check:?}");
        }
    }
}
