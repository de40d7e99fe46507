//! Drafts: requests that store and delete many objects in one revision, as `tandem apply` does. An *object* is a trunk,
//! route set, dispatch rule, country route, webhook or account.

use std::cell::LazyCell;
use std::sync::Arc;

use tandem_model::{WebhookKey, international_prefix};

use crate::home_country::limit_to_home;
use crate::numbers::replace_prefix;
use crate::stored_lists::{normalize_rule, normalize_trunk};
use crate::{Event, Object, ObjectId, ProjectCatalog};

/// The wanted state of some objects. [`crate::plan()`] finds the events that lead there.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Draft {
    /// Objects to store under their ids, with exactly these settings. Their times are ignored.
    pub put: Vec<Object>,
    /// Objects to remove. Deleting a missing object succeeds.
    pub delete: Vec<ObjectId>,
    /// The signing keys for the first webhook; ignored if the catalog has some.
    pub webhook_key: Option<Box<WebhookKey>>,
}

impl Draft {
    /// Gives objects that a person wrote the form in which other commands store them: numbers are in
    /// E.164, rules have media options, and accounts that dial out have allowed destinations.
    pub fn normalize(&mut self, catalog: &ProjectCatalog) {
        let trunks: Vec<_> = self.put.iter_mut().filter_map(normalized_trunk).collect();
        let with_trunks = LazyCell::new(|| catalog.assuming(&trunks));
        for object in &mut self.put {
            if let Object::DispatchRule(rule) = object {
                let spec = &mut Arc::make_mut(rule).spec;
                normalize_rule(spec, || &*with_trunks);
                spec.media.get_or_insert_default();
            }
        }
        self.limit_accounts(catalog);
    }

    fn limit_accounts(&mut self, catalog: &ProjectCatalog) {
        if self.put.iter().all(|object| object.as_account().is_none()) {
            return;
        }
        let carriers = self
            .put
            .iter()
            .filter(|object| matches!(object, Object::OutboundTrunk(_) | Object::RouteSet(_)));
        let with_carriers =
            catalog.assuming(&Vec::from_iter(carriers.cloned().map(Event::created)));
        for object in &mut self.put {
            if let Object::Account(account) = object {
                let stored = catalog.accounts().by_id(account.id.as_str());
                let stored = stored.map(|stored| &stored.spec);
                limit_to_home(&mut Arc::make_mut(account).spec, stored, &with_carriers);
            }
        }
    }

    /// Whether the draft has the catalog's first webhook, and still lacks [`Self::webhook_key`].
    #[must_use]
    pub fn needs_webhook_key(&self, catalog: &ProjectCatalog) -> bool {
        self.webhook_key.is_none()
            && catalog.webhook_key().is_none()
            && self.put.iter().any(|one| matches!(one, Object::Webhook(_)))
    }
}

/// Normalizes a trunk, and returns the event that would store it; `None` for other objects.
fn normalized_trunk(object: &mut Object) -> Option<Event> {
    match object {
        Object::InboundTrunk(trunk) => normalize_trunk(&mut Arc::make_mut(trunk).spec),
        Object::OutboundTrunk(trunk) => {
            let spec = &mut Arc::make_mut(trunk).spec;
            replace_prefix(
                &mut spec.numbers,
                international_prefix(spec.options.as_deref()),
            );
        }
        Object::DispatchRule(_)
        | Object::RouteSet(_)
        | Object::CountryRoute(_)
        | Object::Webhook(_)
        | Object::Account(_) => return None,
    }
    Some(Event::created(object.clone()))
}
