use imbl::OrdMap;
use imbl::ordmap::DiffItem;

use crate::{Event, Object, ObjectId};

/// Two states of one object.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Change {
    /// The object's kind and id.
    pub id: ObjectId,
    /// `None` if the change creates the object.
    pub before: Option<Object>,
    /// `None` if the change deletes the object.
    pub after: Option<Object>,
}

impl Change {
    /// `None` if the object exists in neither state.
    #[must_use]
    pub fn new(before: Option<Object>, after: Option<Object>) -> Option<Self> {
        let id = before.as_ref().or(after.as_ref())?.id();
        Some(Self { id, before, after })
    }

    /// The event that leads to [`Self::after`].
    #[must_use]
    pub fn event(&self) -> Event {
        match (&self.before, self.after.clone()) {
            (None, Some(after)) => Event::created(after),
            (Some(_), Some(after)) => Event::updated(after),
            (_, None) => Event::deleted(self.id.clone()),
        }
    }
}

/// The keys whose values differ. Skips the parts that the maps share.
pub(crate) fn changed_keys<'a, K: Ord, V: PartialEq>(
    one: &'a OrdMap<K, V>,
    other: &'a OrdMap<K, V>,
) -> impl Iterator<Item = &'a K> {
    one.diff(other).map(|item| match item {
        DiffItem::Add(key, _)
        | DiffItem::Remove(key, _)
        | DiffItem::Update { new: (key, _), .. } => key,
    })
}
