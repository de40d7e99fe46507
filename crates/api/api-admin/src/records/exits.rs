//! Adds to the statistics of rules how their calls have left them.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use tandem_call_store::{ExitKey, Stats};
use tandem_control_plane::ControlPlane;
use tandem_model::{ProjectId, ProjectScope};
use tandem_wire::admin as wire;
use tandem_wire::internal::StatsRow;

use super::grouping::Grouping;

/// `rows` are those of `Dimension::Exit` in `projects`, and `groups` those of rules.
pub(super) fn add_exits(
    groups: &mut [wire::CallStatsGroup],
    rows: &[StatsRow],
    projects: ProjectScope,
    plane: &ControlPlane,
) {
    let mut by_key = BTreeMap::<&str, Stats>::new();
    for row in rows {
        by_key.entry(&row.key).or_default().add(row);
    }
    let mut by_rule = BTreeMap::<_, Vec<_>>::new();
    for (key, stats) in by_key {
        let (project, key) = match projects {
            ProjectScope::One(project) => (project, key),
            ProjectScope::All => ProjectId::split(key),
        };
        let calls = stats.sums().attempts();
        if let Some(key) = ExitKey::parse(key).filter(|_| calls > 0) {
            by_rule
                .entry((project, key.rule))
                .or_default()
                .push((key, calls));
        }
    }
    for group in groups {
        group.ended_here = group.stats.map_or(0, |stats| stats.attempts);
        let project = ProjectId::parse(&group.project).unwrap_or_default();
        let exits = by_rule.get(&(project, group.key.as_str())).cloned();
        for (key, calls) in exits.unwrap_or_default() {
            let Some(exit) = key.exit else {
                group.ended_here = group.ended_here.saturating_sub(calls);
                continue;
            };
            let name = Grouping::RULE.name(&plane.catalog_of(project), key.next_rule);
            group.exits.push(wire::RuleExitStats {
                exit: exit.to_string(),
                next_rule_id: key.next_rule.to_owned(),
                next_rule_name: name.unwrap_or_default(),
                calls,
            });
        }
        group.exits.sort_by_key(|exit| Reverse(exit.calls));
    }
}
