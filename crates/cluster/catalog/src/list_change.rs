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

/// An element of a [`ListChange`].
pub(crate) trait ListElement: Clone + PartialEq {
    /// Whether the element is an empty text.
    fn is_empty(&self) -> bool;
    /// Whether both elements are equal, if need be after normalization.
    fn is_same(&self, other: &Self) -> bool {
        self == other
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
    all.any(ListElement::is_empty)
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
    let has = |list: &[T], value: &T| list.iter().any(|other| other.is_same(value));
    list.retain(|value| !has(&change.remove, value));
    for value in &change.add {
        if !has(list, value) {
            list.push(value.clone());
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
    fn is_empty(&self) -> bool {
        self.as_str().is_empty()
    }
}

impl ListElement for PhoneNumber {
    fn is_empty(&self) -> bool {
        self.as_str().is_empty()
    }

    fn is_same(&self, other: &Self) -> bool {
        self.normalized() == other.normalized()
    }
}

impl ListElement for AllowedAddress {
    fn is_empty(&self) -> bool {
        self.as_str().is_empty()
    }
}

impl ListElement for String {
    fn is_empty(&self) -> bool {
        self.as_str().is_empty()
    }
}

impl ListElement for TrunkId {
    fn is_empty(&self) -> bool {
        self.as_str().is_empty()
    }
}
