use std::collections::BTreeSet;

use tandem_model::list_entry::NONE;
use tandem_model::{AllowedAddress, PhoneNumber, Region, Residency, TrunkId};

use crate::{Refusal, texts};

/// A change of a list. LiveKit's API allows contradictory combinations of these fields; they are refused when the
/// command is decided, with the error texts of LiveKit's server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ListChange<T> {
    /// Replaces the list.
    pub set: Vec<T>,
    /// Appends the values that the list does not have.
    pub add: Vec<T>,
    /// Removes values, before `add`.
    pub remove: Vec<T>,
    /// Empties the list.
    pub clear: bool,
}

impl<T> ListChange<T> {
    /// The change that empties a list.
    #[must_use]
    pub fn clearing() -> Self {
        Self {
            set: Vec::new(),
            add: Vec::new(),
            remove: Vec::new(),
            clear: true,
        }
    }
}

/// An element of a [`ListChange`].
pub(crate) trait ListElement: Clone {
    /// The element as it was written.
    fn text(&self) -> &str;
    /// The form in which elements are compared.
    fn key(&self) -> &str {
        self.text()
    }
}

/// Refuses changes that are empty or contradictory.
pub(crate) fn check_list<T: ListElement>(
    field: &'static str,
    change: Option<&ListChange<T>>,
) -> Result<(), Refusal> {
    let fault = change.and_then(fault_of);
    fault.map_or(Ok(()), |text| Err(Refusal::invalid(field, text)))
}

fn fault_of<T: ListElement>(change: &ListChange<T>) -> Option<&'static str> {
    let changes = !change.add.is_empty() || !change.remove.is_empty();
    let sets = !change.set.is_empty();
    if !change.clear && !changes && !sets {
        return Some(texts::LIST_UNSUPPORTED);
    }
    if change.clear && (changes || sets) {
        return Some(texts::LIST_CLEAR_AND_CHANGE);
    }
    if sets && changes {
        return Some(texts::LIST_SET_AND_CHANGE);
    }
    let mut all = change.set.iter().chain(&change.add).chain(&change.remove);
    all.any(|element| element.text().is_empty())
        .then_some(texts::LIST_EMPTY_ELEMENT)
}

/// Applies a change that has passed [`check_list`]. The remaining elements keep their order.
pub(crate) fn change_list<T: ListElement>(list: &mut Vec<T>, change: Option<&ListChange<T>>) {
    let Some(change) = change else {
        return;
    };
    if change.clear || !change.set.is_empty() {
        list.clone_from(&change.set);
        return;
    }
    // The sets have only the few elements of the change, so that those of a long list are compared and not hashed.
    let removed: BTreeSet<_> = change.remove.iter().map(ListElement::key).collect();
    list.retain(|value| !removed.contains(value.key()));
    let mut missing: BTreeSet<_> = change.add.iter().map(ListElement::key).collect();
    for value in &*list {
        missing.remove(value.key());
    }
    for value in &change.add {
        if missing.remove(value.key()) {
            list.push(value.clone());
        }
    }
}

/// An element of a *filter*: a list that matches everything while it is empty.
pub(crate) trait FilterElement: ListElement {
    /// The element [`NONE`].
    fn none() -> Self;
}

/// Like [`change_list`], for a filter. One that loses its last element gets [`NONE`], unless the change clears it.
pub(crate) fn change_filter<T: FilterElement>(list: &mut Vec<T>, change: Option<&ListChange<T>>) {
    let Some(change) = change else {
        return;
    };
    let had_elements = !list.is_empty();
    change_list(list, Some(change));
    if list.is_empty() && had_elements && !change.clear {
        list.push(T::none());
    }
    drop_needless_none(list);
}

/// A client that has read an emptied filter may append to it.
pub(crate) fn drop_needless_none<T: FilterElement>(list: &mut Vec<T>) {
    if list.len() > 1 {
        list.retain(|element| element.text() != NONE);
        if list.is_empty() {
            list.push(T::none());
        }
    }
}

/// Like [`change_list`], for the regions of a trunk or rule. Without any region left, calls may be anywhere.
pub(crate) fn change_regions(residency: &mut Residency, change: Option<&ListChange<Region>>) {
    let mut regions = residency.regions().to_vec();
    change_list(&mut regions, change);
    *residency = Residency::within(regions);
}

impl ListElement for Region {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl ListElement for PhoneNumber {
    fn text(&self) -> &str {
        self.as_str()
    }

    fn key(&self) -> &str {
        self.comparison_key()
    }
}

impl ListElement for AllowedAddress {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl ListElement for String {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl ListElement for TrunkId {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl FilterElement for PhoneNumber {
    fn none() -> Self {
        Self::new(NONE)
    }
}

impl FilterElement for AllowedAddress {
    fn none() -> Self {
        Self::none()
    }
}

impl FilterElement for String {
    fn none() -> Self {
        NONE.to_owned()
    }
}

impl FilterElement for TrunkId {
    fn none() -> Self {
        Self::try_new(NONE).expect("a word is a valid id")
    }
}
