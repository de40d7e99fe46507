//! Merges a partial change into a stored object.
//!
//! *Terms* are the settings that LiveKit's API does not have. An *idle* trunk or rule has no numbers and matches no
//! call, whereas an empty list of numbers otherwise matches every number.

use tandem_model::{
    AllowedAddress, Attributes, Auth, MediaConfig, MediaEncryption, PhoneNumber, Sealed, TrunkId,
    TrunkOptions,
};

use crate::{ListChange, Refusal, TrunkOptionsUpdate, texts};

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

/// Overwrites a field if the change sets it.
pub(crate) fn set<T: Clone>(field: &mut T, change: Option<&T>) {
    if let Some(change) = change {
        field.clone_from(change);
    }
}

/// Changes credentials. Removing the username also removes the password, unless the change sets one.
pub(crate) fn change_auth(
    auth: &mut Auth,
    username: Option<&str>,
    password: Option<&Option<Sealed>>,
) {
    if let Some(username) = username {
        auth.username = username.into();
    }
    if auth.username.is_empty() {
        auth.password = None;
    }
    set(&mut auth.password, password);
}

/// Keeps the stored password when a replace has a username without a password, as API answers contain no passwords.
pub(crate) fn keep_password(auth: &mut Auth, stored: &Auth) {
    if !auth.username.is_empty() && auth.password.is_none() {
        auth.password.clone_from(&stored.password);
    }
}

/// Changes the options. A trunk with numbers is not idle.
pub(crate) fn change_options(
    stored: &mut Option<Box<TrunkOptions>>,
    numbers: &[PhoneNumber],
    change: &TrunkOptionsUpdate,
) {
    let mut options = stored.take().map(|options| *options).unwrap_or_default();
    set(
        &mut options.allowed_callers,
        change.allowed_callers.as_ref(),
    );
    set(&mut options.geo_region, change.geo_region.as_ref());
    set(&mut options.tags, change.tags.as_ref());
    set(&mut options.recording, change.recording.as_ref());
    set(&mut options.dtmf, change.dtmf.as_ref());
    set(
        &mut options.noise_suppression,
        change.noise_suppression.as_ref(),
    );
    set(
        &mut options.health_interval,
        change.health_interval.as_ref(),
    );
    set(&mut options.registration, change.registration.as_ref());
    set(&mut options.refer_trunk, change.refer_trunk.as_ref());
    set(
        &mut options.advertised_host,
        change.advertised_host.as_ref(),
    );
    set(
        &mut options.international_prefix,
        change.international_prefix.as_ref(),
    );
    set(&mut options.limits, change.limits.as_ref());
    options.is_idle &= numbers.is_empty();
    *stored = options.boxed();
}

/// Merges attributes by key; an empty value removes the key.
pub(crate) fn merge_attributes(attributes: &mut Attributes, change: &Attributes) {
    for (key, value) in change {
        if value.is_empty() {
            attributes.remove(key);
        } else {
            attributes.insert(key.clone(), value.clone());
        }
    }
}

/// Gives both fields for the encryption the same value, as an update does: an unset `media.encryption` takes the value
/// of the deprecated field, which then follows.
pub(crate) fn sync_encryption(media: &mut Option<MediaConfig>, deprecated: &mut MediaEncryption) {
    lift_encryption(media, *deprecated);
    *deprecated = media
        .as_ref()
        .and_then(|media| media.encryption)
        .unwrap_or_default();
}

/// Copies the deprecated field to `media.encryption` if that is unset.
pub(crate) fn lift_encryption(media: &mut Option<MediaConfig>, deprecated: MediaEncryption) {
    let is_unset = media
        .as_ref()
        .is_none_or(|media| media.encryption.is_none());
    if is_unset && deprecated != MediaEncryption::Disable {
        media.get_or_insert_default().encryption = Some(deprecated);
    }
}
