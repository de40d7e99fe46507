//! Keeps the parsed inline TwiML of dispatch rules, so that a rule's document is not parsed for each call.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use tandem_model::DispatchRuleId;
use tandem_tasks::lock;
use tandem_twiml::Document;

/// The most documents of a node, each from at most 64 KiB. The least recently used one gives way, and is parsed again for the
/// next call of its rule.
const MAX_DOCUMENTS: usize = 256;

/// A cache of one document for each rule. It has settings only, and never the document of a single call, which an erasure would
/// have to reach.
#[derive(Default)]
pub(crate) struct RuleDocuments(Mutex<VecDeque<Entry>>);

struct Entry {
    rule: DispatchRuleId,
    text: Box<str>,
    document: Arc<Document>,
}

impl RuleDocuments {
    /// `None` also if the rule had another text when it was last parsed.
    pub(crate) fn get(&self, rule: &DispatchRuleId, text: &str) -> Option<Arc<Document>> {
        let mut entries = lock(&self.0);
        let index = entries
            .iter()
            .position(|entry| entry.rule == *rule && *entry.text == *text)?;
        let entry = entries.remove(index)?;
        let document = Arc::clone(&entry.document);
        entries.push_front(entry);
        Some(document)
    }

    pub(crate) fn insert(&self, rule: DispatchRuleId, text: Box<str>, document: Document) {
        let mut entries = lock(&self.0);
        entries.retain(|entry| entry.rule != rule);
        entries.truncate(MAX_DOCUMENTS - 1);
        entries.push_front(Entry {
            rule,
            text,
            document: Arc::new(document),
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rule(number: usize) -> DispatchRuleId {
        DispatchRuleId::from_random(number as u128)
    }

    #[test]
    fn changed_rule_misses() {
        let documents = RuleDocuments::default();
        documents.insert(rule(1), "a".into(), Document::default());
        assert!(documents.get(&rule(1), "a").is_some());
        assert!(documents.get(&rule(1), "b").is_none());

        documents.insert(rule(1), "b".into(), Document::default());
        assert!(documents.get(&rule(1), "a").is_none());
    }

    #[test]
    fn least_recently_used_document_gives_way() {
        let documents = RuleDocuments::default();
        for number in 0..=MAX_DOCUMENTS {
            documents.insert(rule(number), "a".into(), Document::default());
            assert!(documents.get(&rule(0), "a").is_some());
        }
        assert!(documents.get(&rule(1), "a").is_none());
        assert!(documents.get(&rule(2), "a").is_some());
    }
}
