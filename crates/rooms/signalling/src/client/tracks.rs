//! Matches the tracks that a client announces (`AddTrack`) with the media sections of its offers.

use std::collections::HashMap;

use tandem_model::TrackId;
use tandem_rooms::{MAX_TRACKS, OfferedTrack, TrackInfo, TrackKind};

/// The tracks of a client, by the ids that the client gives them.
///
/// A track is published once it is both announced and offered, which may happen in either order.
#[derive(Default)]
pub(super) struct Tracks {
    /// Announced, but not yet offered; the oldest first.
    pending: Vec<(String, TrackInfo)>,
    published: HashMap<String, TrackId>,
    /// The tracks of the last offer.
    offered: Vec<OfferedTrack>,
    forbids_dtx: bool,
}

impl Tracks {
    pub(super) fn is_full(&self) -> bool {
        self.pending.len() + self.published.len() >= MAX_TRACKS
    }

    /// Notes a track that must be sent without pauses, such as music. All audio of a connection has the same setting.
    pub(super) fn forbid_dtx(&mut self) {
        self.forbids_dtx = true;
    }

    pub(super) fn allows_dtx(&self) -> bool {
        !self.forbids_dtx
    }

    pub(super) fn announce(&mut self, client_id: String, track: TrackInfo) {
        self.pending.retain(|(other, _)| *other != client_id);
        self.pending.push((client_id, track));
    }

    /// Takes the tracks of a new offer, and returns the published ones that it no longer has.
    pub(super) fn offer(&mut self, offered: Vec<OfferedTrack>) -> Vec<TrackId> {
        let is_offered = |id: &String| offered.iter().any(|one| one.client_id == *id);
        // Firefox offers a track under another id than it has announced, so the oldest announcement of its kind counts.
        for new in offered.iter().filter(|one| !self.offered.contains(one)) {
            let is_announced = self.pending.iter().any(|(id, _)| *id == new.client_id);
            let mut pending = self.pending.iter_mut();
            if !is_announced
                && let Some((id, _)) =
                    pending.find(|(id, track)| !is_offered(id) && has_kind(new, track))
            {
                id.clone_from(&new.client_id);
            }
        }
        let ended = self.published.extract_if(|id, _| !is_offered(id));
        let ended = ended.map(|(_, track)| track).collect();
        self.offered = offered;
        ended
    }

    /// The next track to publish. One with the id of a published track waits until that has ended.
    pub(super) fn poll_ready(&mut self) -> Option<(String, TrackInfo)> {
        let ready = self.pending.iter().position(|(id, track)| {
            self.offered
                .iter()
                .find(|one| one.client_id == *id)
                .is_some_and(|one| has_kind(one, track))
                && !self.published.contains_key(id)
        })?;
        let (id, track) = self.pending.remove(ready);
        self.published.insert(id.clone(), track.id.clone());
        Some((id, track))
    }

    /// A track that is announced, but not yet published.
    pub(super) fn pending(&mut self, id: &str) -> Option<&mut TrackInfo> {
        self.pending
            .iter_mut()
            .map(|(_, track)| track)
            .find(|track| track.id.as_str() == id)
    }

    pub(super) fn forget(&mut self, track: &TrackId) {
        self.published.retain(|_, other| other != track);
    }
}

fn has_kind(offered: &OfferedTrack, track: &TrackInfo) -> bool {
    offered.is_video == (track.kind == TrackKind::Video)
}

#[cfg(test)]
mod tests {
    use tandem_rooms::{TrackFeatures, TrackSource};

    use super::*;

    fn announced(tracks: &mut Tracks, client_id: &str) -> TrackInfo {
        let track = TrackInfo {
            id: TrackId::from_random(rand::random()),
            name: "".into(),
            kind: TrackKind::Audio,
            source: TrackSource::Microphone,
            is_muted: false,
            width: 0,
            height: 0,
            features: TrackFeatures::default(),
        };
        tracks.announce(client_id.to_owned(), track.clone());
        track
    }

    fn offer(client_id: &str, is_video: bool) -> Vec<OfferedTrack> {
        vec![OfferedTrack {
            client_id: client_id.to_owned(),
            is_video,
        }]
    }

    #[test]
    fn offer_before_announcement() {
        let mut tracks = Tracks::default();
        tracks.offer(offer("a", false));
        let track = announced(&mut tracks, "a");
        assert_eq!(tracks.poll_ready(), Some(("a".to_owned(), track.clone())));
        assert_eq!(tracks.offer(Vec::new()), [track.id]);
    }

    #[test]
    fn offer_with_another_id() {
        let mut tracks = Tracks::default();
        let track = announced(&mut tracks, "a");
        assert_eq!(tracks.poll_ready(), None);
        tracks.offer(offer("b", false));
        assert_eq!(tracks.poll_ready(), Some(("b".to_owned(), track)));
    }

    #[test]
    fn video_is_not_published_as_a_microphone() {
        let mut tracks = Tracks::default();
        announced(&mut tracks, "a");
        tracks.offer(offer("a", true));
        assert_eq!(tracks.poll_ready(), None);
    }
}
