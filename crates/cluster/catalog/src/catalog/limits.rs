//! Keeps a project within its limits for the number of objects and for their rule work.
//!
//! A project may be above a limit that the operator has lowered. It can then make the changes that add nothing.

use crate::rule_work::object_work;
use crate::{Event, ProjectCatalog, Refusal};

impl ProjectCatalog {
    /// Rejects events that would take the project beyond a limit.
    pub(crate) fn check_limits(&self, events: &[Event]) -> Result<(), Refusal> {
        let Some(project) = self.project() else {
            return Ok(());
        };
        let after = self.assuming(events);
        let limit = project.spec.limits.objects as usize;
        let count = after.object_count();
        if limit > 0 && count > limit && count > self.object_count() {
            let text = format!(
                "the project would have {count} objects, and its limit is {limit}: delete some, or ask the operator"
            );
            return Err(Refusal::invalid("objects", text));
        }
        self.check_rule_work(after.rule_work)
    }

    /// Rejects a change after which the project would have at least this much rule work.
    pub(crate) fn check_rule_work(&self, work: u64) -> Result<(), Refusal> {
        let limit = self
            .project()
            .map_or(0, |project| project.spec.limits.rule_work);
        if limit == 0 || work <= self.rule_work.max(u64::from(limit)) {
            return Ok(());
        }
        let text = format!(
            "the project's trunks and rules would have at least {work} combinations of trunks, callers and numbers, \
             and its limit rule_work is {limit}: shorten their lists, or ask the operator"
        );
        Err(Refusal::invalid("rule_work", text))
    }

    pub(crate) fn rule_work(&self) -> u64 {
        self.rule_work
    }

    /// Must run before the event is applied, while the catalog has the object that it replaces.
    pub(super) fn count_rule_work(&mut self, event: &Event) {
        if self.project.is_none() {
            return;
        }
        let replaced = event.object_id().and_then(|id| self.object(&id));
        self.rule_work = self
            .rule_work
            .saturating_sub(replaced.as_ref().map_or(0, object_work))
            .saturating_add(event.object().as_ref().map_or(0, object_work));
    }
}
