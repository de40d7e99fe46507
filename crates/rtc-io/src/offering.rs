//! Offers to clients that expect them: those with a second connection for the tracks that they receive.

use std::time::Instant;

use rtc::peer_connection::configuration::RTCOfferOptions;
use rtc::peer_connection::sdp::{RTCSdpType, RTCSessionDescription};
use rtc::rtp_transceiver::RTCRtpTransceiverDirection;
use rtc::shared::error::Error;

use crate::answering::mid_of;
use crate::channels::create_channels;
use crate::connection::codec;
use crate::ice::Credentials;
use crate::peer::Peer;
use crate::subscription::SentTrack;
use crate::{Description, Offer};

/// The offers of a connection. The next one follows when the client has answered.
#[derive(Default)]
pub(crate) struct Offers {
    last_id: u32,
    is_pending: bool,
    restarts_ice: bool,
}

impl Peer {
    /// Makes this the side that offers, with the data channels that the client expects.
    pub(crate) fn begin_offering(&mut self) -> Result<(), Error> {
        create_channels(&mut self.connection)?;
        self.offers = Some(Offers::default());
        self.needs_offer = true;
        Ok(())
    }

    /// Whether something has changed that the client does not know, and it can take an offer.
    pub(crate) fn can_offer(&self) -> bool {
        let offers = self.offers.as_ref();
        self.needs_offer && offers.is_some_and(|offers| !offers.is_pending)
    }

    /// Offers all tracks that the client shall receive.
    pub(crate) fn offer(&mut self, now: Instant) -> Result<Offer, Error> {
        let ending = self.ending_tracks();
        for subscription in &mut self.subscriptions {
            if subscription.sent.is_none() && !ending.contains(&subscription.track) {
                let ssrc = rand::random();
                let sender = self.connection.add_track(subscription.media_track(ssrc))?;
                subscription.sent = Some(SentTrack {
                    sender,
                    mid: String::new(),
                    ssrc,
                    payload_type: codec(subscription.kind).payload_type,
                });
            }
        }
        // Ended tracks are removed last, so that no new track reuses their media section in the same offer.
        for ended in self.subscriptions.extract_if(.., |one| one.is_ended) {
            if let Some(sent) = ended.sent {
                self.connection.remove_track(sent.sender)?;
            }
        }
        self.needs_offer = self.subscriptions.iter().any(|one| one.sent.is_none());
        self.receive_nothing();
        // Media sections without a track become inactive.
        self.rest_unused_sections();
        let offers = self.offers.get_or_insert_default();
        offers.last_id += 1;
        offers.is_pending = true;
        let options = RTCOfferOptions {
            ice_restart: std::mem::take(&mut offers.restarts_ice),
        };
        let id = offers.last_id;
        let offer = self.connection.create_offer(Some(options))?;
        let sdp = offer.sdp.clone();
        self.connection.set_local_description(now, offer)?;
        for sent in self
            .subscriptions
            .iter_mut()
            .filter_map(|one| one.sent.as_mut())
        {
            sent.mid = mid_of(&mut self.connection, sent.sender).unwrap_or_default();
        }
        self.ice.local = Credentials::of(&sdp);
        let track_by_mid = self.track_by_mid();
        Ok(Offer {
            id,
            sdp,
            track_by_mid,
        })
    }

    /// The client publishes on its other connection.
    fn receive_nothing(&mut self) {
        let all: Vec<_> = self.connection.get_transceivers().collect();
        for id in all {
            if let Some(mut section) = self.connection.rtp_transceiver(id)
                && section.direction() == RTCRtpTransceiverDirection::Sendrecv
            {
                section.set_direction(RTCRtpTransceiverDirection::Sendonly);
            }
        }
    }

    /// Takes the answer to the last offer. Others are ignored.
    pub(crate) fn take_answer(
        &mut self,
        id: u32,
        sdp: &Description,
        now: Instant,
    ) -> Result<(), Error> {
        let Some(offers) = &mut self.offers else {
            return Ok(());
        };
        // Older clients do not number their answers.
        if offers.is_pending && (id == 0 || id == offers.last_id) {
            offers.is_pending = false;
            let answer = sdp.to_library(RTCSdpType::Answer);
            self.ice.remote = Credentials::of(sdp.as_str());
            self.connection.set_remote_description(now, answer)?;
        }
        Ok(())
    }

    /// Lets the client repeat its connectivity checks, after its network has changed.
    pub(crate) fn restart_ice(&mut self, now: Instant) -> Result<(), Error> {
        let Some(offers) = &mut self.offers else {
            return Ok(());
        };
        offers.restarts_ice = true;
        self.needs_offer = true;
        // The client has never seen an offer that is still pending, or its answer is lost.
        if std::mem::take(&mut offers.is_pending) {
            let rollback = RTCSessionDescription::rollback(None)?;
            self.connection.set_local_description(now, rollback)?;
        }
        Ok(())
    }
}
