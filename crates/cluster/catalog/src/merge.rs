//! Merges a partial change into a stored object.

use tandem_model::{
    Attributes, Auth, MediaConfig, MediaEncryption, PhoneNumber, Sealed, TrunkOptions,
    TrunkOptionsUpdate,
};

/// Overwrites a field if the change sets it.
pub(crate) fn set<T: Clone>(field: &mut T, change: Option<&T>) {
    if let Some(change) = change {
        field.clone_from(change);
    }
}

/// Clears `is_idle` if the trunk has numbers. That flag is set when a trunk loses its last number, so that its empty
/// list does not match every call.
pub(crate) fn clear_idle(options: &mut Option<Box<TrunkOptions>>, numbers: &[PhoneNumber]) {
    if !numbers.is_empty() {
        TrunkOptionsUpdate {
            is_idle: Some(false),
            ..TrunkOptionsUpdate::default()
        }
        .apply_to(options);
    }
}

/// Changes credentials. `None` keeps a field, and `Some(None)` removes the password. Removing the username also removes
/// the password, unless the change sets one.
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
