use imbl::ordmap::DiffItem;

use crate::{Catalog, Event};

impl Catalog {
    /// A copy at the same revision, with events that are not recorded yet.
    #[must_use]
    pub fn assuming(&self, events: &[Event]) -> Self {
        let mut catalog = self.clone();
        catalog.apply_events(events);
        catalog
    }

    /// The events that lead from these inbound trunks and rules to those of `other`.
    ///
    /// Shared parts of the maps are skipped: if one catalog was made from the other, the time depends only on the
    /// number of changes.
    #[must_use]
    pub fn inbound_changes_to(&self, other: &Self) -> Vec<Event> {
        let rules = self.dispatch_rules.diff(&other.dispatch_rules);
        let rules = rules.map(|item| match item {
            DiffItem::Add(_, rule) => Event::DispatchRuleCreated(rule.clone()),
            DiffItem::Update { new, .. } => Event::DispatchRuleUpdated(new.1.clone()),
            DiffItem::Remove(id, _) => Event::DispatchRuleDeleted(id.clone()),
        });
        let trunks = self.inbound_trunks.diff(&other.inbound_trunks);
        let trunks = trunks.map(|item| match item {
            DiffItem::Add(_, trunk) => Event::InboundTrunkCreated(trunk.clone()),
            DiffItem::Update { new, .. } => Event::InboundTrunkUpdated(new.1.clone()),
            DiffItem::Remove(id, _) => Event::InboundTrunkDeleted(id.clone()),
        });
        rules.chain(trunks).collect()
    }
}
