//! The statistics of the rules on a call's path: one row for each rule, and one for each way by which the call has left one.

use std::fmt;

use tandem_call_log::CallRecord;
use tandem_model::{DispatchRuleId, ReasonCode, RuleExit};

use crate::stats::{Dimension, Group, Sums};

/// Stands in the place of the exit in the row that has all calls which ended beyond a rule.
const ANY_EXIT: &str = "any";

/// The key of a row in [`Dimension::Exit`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ExitKey<'a> {
    /// The id of the rule that the calls have left.
    pub rule: &'a str,
    /// `None` for the calls that have not ended at the rule. Exits cannot be added up to them, because a call may return.
    pub exit: Option<RuleExit>,
    /// Empty for a target that is not a rule.
    pub next_rule: &'a str,
}

impl<'a> ExitKey<'a> {
    /// Reads the form of [`fmt::Display`]. `None` for an exit of a later release.
    #[must_use]
    pub fn parse(text: &'a str) -> Option<Self> {
        let (exit, rest) = text.split_once(' ')?;
        let (length, ids) = rest.split_once(' ')?;
        let (rule, next_rule) = ids.split_at_checked(length.parse().ok()?)?;
        let exit = match exit {
            ANY_EXIT => None,
            code => Some(RuleExit::parse(code)?),
        };
        Some(Self {
            rule,
            exit,
            next_rule,
        })
    }
}

impl fmt::Display for ExitKey<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.exit {
            Some(exit) => write!(formatter, "{exit}"),
            None => formatter.write_str(ANY_EXIT),
        }?;
        // An id may have any character, so its length separates the two.
        write!(
            formatter,
            " {} {}{}",
            self.rule.len(),
            self.rule,
            self.next_rule
        )
    }
}

/// The rows of a call in [`Dimension::Rule`] and [`Dimension::Exit`], given its sums. Empty for a call that has stayed at
/// its first rule, which counts there as in any other dimension.
pub(crate) fn rows_of_path(record: &CallRecord, sums: Sums) -> Vec<(Group<'_>, Sums)> {
    let mut rows = Vec::new();
    if record.details.path.is_empty() && !record.notices.contains(&ReasonCode::WaitTimeout) {
        return rows;
    }
    let exit_row = |key: ExitKey<'_>| {
        let group = Group::with_key(Dimension::Exit, record, key.to_string().into());
        (group, Sums::of_attempt())
    };
    for visit in record.rule_visits() {
        let rule = visit.rule.as_str();
        let group = Group::with_key(Dimension::Rule, record, rule.into());
        rows.push((group, sums.with_blame(visit.blame)));
        if visit.has_left {
            rows.push(exit_row(ExitKey {
                rule,
                exit: None,
                next_rule: "",
            }));
        }
    }
    rows.extend(record.taken_exits().into_iter().map(|taken| {
        exit_row(ExitKey {
            rule: taken.rule.as_str(),
            exit: Some(taken.exit),
            next_rule: taken.next_rule.map_or("", DispatchRuleId::as_str),
        })
    }));
    rows
}
