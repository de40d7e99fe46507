//! Answers to offers of the client, which places tracks in the sections that it has for them.

use std::collections::HashSet;
use std::time::Instant;

use rtc::peer_connection::RTCPeerConnection;
use rtc::peer_connection::sdp::RTCSdpType;
use rtc::rtp_transceiver::rtp_sender::{RTCRtpCodecParameters, RtpCodecKind};
use rtc::rtp_transceiver::{RTCRtpSenderId, RTCRtpTransceiverDirection};
use rtc::shared::error::Error;

use crate::connection::codec;
use crate::ice::Credentials;
use crate::offer::{Section, sections};
use crate::peer::Peer;
use crate::subscription::{SentTrack, Subscription};
use crate::{Answer, Description, OfferedTrack, PeerEvent};

impl Peer {
    /// Answers an offer, and places as many tracks as it has sections for.
    pub(crate) fn answer(
        &mut self,
        id: u32,
        offer: &Description,
        now: Instant,
    ) -> Result<Answer, Error> {
        let remote = offer.to_library(RTCSdpType::Offer);
        self.connection.set_remote_description(now, remote)?;
        let offer = offer.as_str();
        let sdp = self.answer_sections(sections(offer), now)?;
        self.ice.local = Credentials::of(&sdp);
        self.ice.remote = Credentials::of(offer);
        self.needs_offer = self.subscriptions.iter().any(|one| one.sent.is_none());
        self.requested = (0, 0);
        let published = self.sections.iter().flatten().filter_map(|section| {
            Some(OfferedTrack {
                client_id: section.published()?.to_owned(),
                is_video: section.kind == RtpCodecKind::Video,
            })
        });
        Ok(Answer {
            id,
            sdp,
            track_by_mid: self.track_by_mid(),
            published: published.collect(),
        })
    }

    fn answer_sections(&mut self, sections: Vec<Section>, now: Instant) -> Result<String, Error> {
        // Sections whose track has ended rest until the next offer, so that clients notice the end.
        let (mut resting, ending) = (HashSet::new(), self.ending_tracks());
        for ended in self.subscriptions.extract_if(.., |one| one.is_ended) {
            if let Some(sent) = ended.sent {
                self.connection.remove_track(sent.sender)?;
                resting.insert(sent.mid);
            }
        }
        let used = self
            .subscriptions
            .iter()
            .filter_map(|one| one.sent.as_ref());
        resting.extend(used.map(|sent| sent.mid.clone()));
        for kind in [RtpCodecKind::Audio, RtpCodecKind::Video] {
            let free = sections.iter();
            let free = free.filter(|one| one.receives(kind) && !resting.contains(&one.mid));
            let mut free: HashSet<String> = free.map(|section| section.mid.clone()).collect();
            let waiting = self
                .subscriptions
                .iter_mut()
                .filter(|one| !ending.contains(&one.track));
            for subscription in waiting.filter(|one| one.sent.is_none() && one.kind == kind) {
                if free.is_empty() {
                    break;
                }
                subscription.sent = place(&mut self.connection, subscription, &free)?;
                if let Some(sent) = &subscription.sent {
                    free.remove(&sent.mid);
                }
            }
        }
        self.rest_unused_sections();
        let answer = self.connection.create_answer(None)?;
        let sdp = answer.sdp.clone();
        self.connection.set_local_description(now, answer)?;
        self.sections = Some(sections);
        self.learn_payload_types();
        Ok(sdp)
    }

    /// Makes sections without a track inactive. Otherwise they would announce one without a name.
    pub(crate) fn rest_unused_sections(&mut self) {
        let all: Vec<_> = self.connection.get_transceivers().collect();
        for id in all {
            if let Some(mut section) = self.connection.rtp_transceiver(id)
                && section.sender().is_none()
                && section.direction() == RTCRtpTransceiverDirection::Sendonly
            {
                section.set_direction(RTCRtpTransceiverDirection::Inactive);
            }
        }
    }

    /// The client chooses the payload types (RFC 3264 §6.1).
    fn learn_payload_types(&mut self) {
        for subscription in &mut self.subscriptions {
            if let Some(sent) = &mut subscription.sent
                && let Some(mut sender) = self.connection.rtp_sender(sent.sender)
            {
                let wanted = codec(subscription.kind).rtp_codec.mime_type;
                let is_wanted = |codec: &&RTCRtpCodecParameters| {
                    codec.rtp_codec.mime_type.eq_ignore_ascii_case(&wanted)
                };
                let codecs = &sender.get_parameters().rtp_parameters.codecs;
                if let Some(codec) = codecs.iter().find(is_wanted) {
                    sent.payload_type = codec.payload_type;
                }
            }
        }
    }

    /// Asks for an offer if a subscription has changed. Returns `None` before the first offer, which comes anyway.
    pub(crate) fn missing_sections(&mut self) -> Option<PeerEvent> {
        if self.sections.is_none() || !std::mem::take(&mut self.needs_offer) {
            return None;
        }
        // Clients add sections for each request, so earlier requests are subtracted.
        let audio = self
            .missing(RtpCodecKind::Audio)
            .saturating_sub(self.requested.0);
        let video = self
            .missing(RtpCodecKind::Video)
            .saturating_sub(self.requested.1);
        self.requested = (self.requested.0 + audio, self.requested.1 + video);
        Some(PeerEvent::SectionsNeeded { audio, video })
    }

    /// How many more sections of a kind the client must offer.
    fn missing(&self, kind: RtpCodecKind) -> u32 {
        let subscriptions = self.subscriptions.iter();
        let wanted = subscriptions.filter(|one| one.sent.is_none() && one.kind == kind);
        let used = self
            .subscriptions
            .iter()
            .filter_map(|one| one.sent.as_ref());
        let used: HashSet<&str> = used.map(|sent| sent.mid.as_str()).collect();
        let free = self.sections.iter().flatten();
        let free = free.filter(|one| one.receives(kind) && !used.contains(&*one.mid));
        let missing = wanted.count().saturating_sub(free.count());
        u32::try_from(missing).unwrap_or(u32::MAX)
    }
}

/// Sends a track in one of the `free` sections.
fn place(
    connection: &mut RTCPeerConnection,
    subscription: &Subscription,
    free: &HashSet<String>,
) -> Result<Option<SentTrack>, Error> {
    let ssrc = rand::random();
    let track = subscription.media_track(ssrc);
    // The library takes the first section without a sender, even if the client publishes there. No call names one, so
    // misplaced tracks are removed once the right section has been found.
    let mut misplaced = Vec::new();
    let placed = loop {
        let sender = connection.add_track(track.clone())?;
        match mid_of(connection, sender) {
            Some(mid) if free.contains(&mid) => {
                break Some(SentTrack {
                    sender,
                    mid,
                    ssrc,
                    payload_type: codec(subscription.kind).payload_type,
                });
            }
            Some(_) => misplaced.push(sender),
            None => {
                misplaced.push(sender);
                break None;
            }
        }
    };
    for sender in misplaced {
        connection.remove_track(sender)?;
    }
    Ok(placed)
}

/// The section of a sender. One that has not been offered yet has none.
pub(crate) fn mid_of(connection: &mut RTCPeerConnection, sender: RTCRtpSenderId) -> Option<String> {
    let all: Vec<_> = connection.get_transceivers().collect();
    all.into_iter().find_map(|id| {
        let section = connection.rtp_transceiver(id)?;
        (section.sender() == Some(sender)).then(|| section.mid().clone())?
    })
}
