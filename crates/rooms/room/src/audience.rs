use tandem_model::TrackId;

use crate::Profile;

/// The participants that a publisher allows to receive its tracks: LiveKit's `SubscriptionPermission`.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub enum Audience {
    #[default]
    All,
    Only(Vec<TrackPermission>),
}

/// Allows one participant to receive tracks.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TrackPermission {
    pub identity: Box<str>,
    /// `None` for all tracks of the publisher, later ones included.
    pub tracks: Option<Vec<TrackId>>,
}

impl Audience {
    pub(crate) fn allows(&self, subscriber: &Profile, track: &TrackId) -> bool {
        let Self::Only(permissions) = self else {
            return true;
        };
        permissions.iter().any(|permission| {
            let tracks = permission.tracks.as_ref();
            permission.identity == subscriber.identity
                && tracks.is_none_or(|tracks| tracks.contains(track))
        })
    }
}
