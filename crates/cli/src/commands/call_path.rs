//! Shows the path of a call through rules, and the links that calls can take from a rule.

use std::collections::HashSet;

use tandem_wire::admin::{RuleDestination, RuleHop, RuleLink};

use super::rule::with_callback;
use crate::output::table::{Cell, Column, rows};

const HOPS: &[Column<RuleHop>] = &[
    ("LEFT RULE", |hop| {
        Cell::text(name_or_id(&hop.rule_name, &hop.rule_id))
    }),
    ("BECAUSE", |hop| Cell::text(&hop.cause)),
    ("FOR", |hop| Cell::text(&hop.target)),
];
/// Only the hops of a recorded call have times.
const TIME: Column<RuleHop> = ("AT", |hop| Cell::text(&hop.time));

const BRANCHES: &[Column<Branch>] = &[
    ("CAN GO ON", |branch| Cell::text(&branch.calls)),
    ("RULE", |branch| Cell::text(&branch.rule)),
    ("DESTINATION", |branch| Cell::text(&branch.destination)),
];

/// A link as a line of a tree.
pub(super) struct Branch {
    /// The lines that lead to the link, and its condition.
    pub(super) calls: String,
    /// The next rule; a dash for other targets.
    pub(super) rule: String,
    pub(super) destination: String,
}

/// Draws links as a tree. A rule to which several of them lead has its branches under the first.
struct Tree<'a> {
    links: &'a [RuleLink],
    /// The ids of the rules whose links are drawn.
    drawn: HashSet<&'a str>,
    branches: Vec<Branch>,
}

impl<'a> Tree<'a> {
    fn add_links_of(&mut self, rule_id: &'a str, indent: &str) {
        if !self.drawn.insert(rule_id) {
            return;
        }
        let links = self.links;
        let mut own = links
            .iter()
            .filter(|link| link.rule_id == rule_id)
            .peekable();
        while let Some(link) = own.next() {
            let is_last = own.peek().is_none();
            let corner = if is_last { '└' } else { '├' };
            let state = if link.is_closed_now { "now: " } else { "" };
            let next = name_or_id(&link.next_rule_name, &link.next_rule_id);
            self.branches.push(Branch {
                calls: format!("{indent}{corner} {state}{}", link.condition),
                rule: name_or_id(next, "-").to_owned(),
                destination: destination(link.destination.as_ref()),
            });
            let stem = if is_last { ' ' } else { '│' };
            self.add_links_of(&link.next_rule_id, &format!("{indent}{stem} "));
        }
    }
}

/// The links from the rule of the first one on, depth first.
pub(super) fn branches(links: &[RuleLink]) -> Vec<Branch> {
    let mut tree = Tree {
        links,
        drawn: HashSet::new(),
        branches: Vec::new(),
    };
    if let Some(first) = links.first() {
        tree.add_links_of(&first.rule_id, "");
    }
    tree.branches
}

/// A table after an empty line; empty for a call that has stayed at its rule.
pub(super) fn hop_table(path: &[RuleHop]) -> String {
    let Some(first) = path.first() else {
        return String::new();
    };
    let mut columns = HOPS.to_vec();
    columns.extend(first.time.map(|_| TIME));
    format!("\n{}", rows(&columns, path))
}

/// A table after an empty line; empty without links.
pub(super) fn link_table(links: &[RuleLink]) -> String {
    if links.is_empty() {
        return String::new();
    }
    format!("\n{}", rows(BRANCHES, &branches(links)))
}

/// The targets of a path in one line, such as `rule:menu, agent:support`.
pub(super) fn targets(path: &[RuleHop]) -> String {
    Vec::from_iter(path.iter().map(|hop| hop.target.as_str())).join(", ")
}

pub(super) fn destination(destination: Option<&RuleDestination>) -> String {
    destination
        .map(|to| with_callback(format!("{} {}", to.kind, to.target), &to.callback_url))
        .unwrap_or_default()
}

fn name_or_id<'a>(name: &'a str, id: &'a str) -> &'a str {
    if name.is_empty() { id } else { name }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_in_a_loop_are_drawn_once() {
        let links = [
            ("menu", "key 1", "sales"),
            ("menu", "key 2", ""),
            ("sales", "after 1m", "menu"),
        ]
        .map(|(rule, condition, next)| RuleLink {
            rule_id: rule.to_owned(),
            condition: condition.to_owned(),
            next_rule_id: next.to_owned(),
            ..RuleLink::default()
        });
        let lines: Vec<_> = branches(&links)
            .iter()
            .map(|branch| format!("{} {}", branch.calls, branch.rule))
            .collect();
        assert_eq!(lines, ["├ key 1 sales", "│ └ after 1m menu", "└ key 2 -"]);
    }
}
