//! Offers and answers, which place the tracks for a client in media sections.
//!
//! Clients offer, and are asked for more sections when they have too few. Only older LiveKit clients have a second
//! connection, on which this side offers and adds the sections itself.

use std::collections::{BTreeMap, HashSet};
use std::time::Instant;

use tandem_model::TrackId;
use tandem_rtp_proto::sdp::DtlsRole;

use super::Peer;
use crate::description::{AnswerOptions, MAX_SECTIONS, Section};
use crate::encoding::PhoneCodecs;
use crate::local_description::{Candidates, LocalDescription};
use crate::media::MediaKind;
use crate::subscription::{SentTrack, Subscription};
use crate::{Answer, Description, Offer, OfferedTrack, PeerEvent};

/// The state of a connection's offers and answers.
pub(crate) struct Negotiation {
    candidates: Candidates,
    session_id: u32,
    /// Counts our descriptions.
    version: u64,
    /// The sections of the last offer; empty before the first.
    sections: Vec<Section>,
    /// A subscription has changed since the last offer, or since the client was asked for one.
    pub(crate) needs_offer: bool,
    offer_state: OfferState,
}

enum OfferState {
    /// The client offers. The fields count the sections that it has been asked for since its last offer.
    Client { audio: u32, video: u32 },
    /// This node offers. The next offer follows when the client has answered the last.
    Node { last_id: u32, is_pending: bool },
}

impl Negotiation {
    pub(crate) fn new(candidates: Candidates, is_offering: bool) -> Self {
        let (offer_state, sections) = if is_offering {
            (
                OfferState::Node {
                    last_id: 0,
                    is_pending: false,
                },
                vec![Section::for_data()],
            )
        } else {
            (OfferState::Client { audio: 0, video: 0 }, Vec::new())
        };
        Self {
            candidates,
            session_id: rand::random(),
            version: 0,
            sections,
            needs_offer: is_offering,
            offer_state,
        }
    }

    pub(crate) fn is_offering(&self) -> bool {
        matches!(self.offer_state, OfferState::Node { .. })
    }
}

impl Peer {
    /// Answers an offer, and places as many tracks as it has sections for.
    pub(crate) fn answer(&mut self, id: u32, offer: Description, now: Instant) -> Answer {
        // The answer to an ICE restart must have new credentials, too (RFC 8445 §9).
        if self.transport.set_remote(offer.peer, now) {
            self.transport.restart_ice();
        }
        self.rtp.set_sources(&offer.sections);
        self.negotiation.sections = offer.sections;
        self.negotiation.offer_state = OfferState::Client { audio: 0, video: 0 };
        self.place_tracks();
        let accepted = self.accepted_codecs(&self.negotiation.sections);
        self.codecs.set_accepted(accepted);
        let setup = match self.transport.role() {
            DtlsRole::Client => "active",
            DtlsRole::Server => "passive",
        };
        let sdp = self.describe(setup, offer.options);
        let published = self.published().filter_map(|media| {
            Some(OfferedTrack {
                client_id: media.published()?.to_owned(),
                is_video: media.kind == MediaKind::Video,
            })
        });
        Answer {
            id,
            sdp,
            track_by_mid: self.track_by_mid(),
            published: published.collect(),
        }
    }

    /// Takes the answer to the last offer. Others are ignored.
    pub(crate) fn take_answer(&mut self, id: u32, answer: Description, now: Instant) {
        // Older LiveKit clients do not number their answers.
        if let OfferState::Node {
            last_id,
            is_pending: is_pending @ true,
        } = &mut self.negotiation.offer_state
            && (id == 0 || id == *last_id)
        {
            *is_pending = false;
            self.codecs
                .set_accepted(self.accepted_codecs(&answer.sections));
            self.transport.set_remote(answer.peer, now);
            for sent in self
                .subscriptions
                .iter_mut()
                .flat_map(|subscription| &mut subscription.sent)
            {
                sent.awaits_answer = false;
            }
        }
    }

    /// The codecs of callers that are in every section of the client's description that has an audio track, or waits for one.
    fn accepted_codecs(&self, sections: &[Section]) -> PhoneCodecs {
        let used: HashSet<&str> = self.used_mids().collect();
        let receiving = sections.iter().filter_map(|section| {
            let media = section.media().filter(|one| one.kind == MediaKind::Audio)?;
            let receives = section.slot(MediaKind::Audio).is_some() || used.contains(&*section.mid);
            receives.then_some(media.phone_codecs)
        });
        receiving
            .reduce(PhoneCodecs::intersection)
            .unwrap_or_default()
    }

    /// Lets the client repeat its connectivity checks, after its network has changed.
    pub(crate) fn restart_ice(&mut self) {
        if let OfferState::Node { is_pending, .. } = &mut self.negotiation.offer_state {
            // The client has never seen an offer that is still pending, or its answer is lost.
            *is_pending = false;
            self.negotiation.needs_offer = true;
            self.transport.restart_ice();
        }
    }

    /// Offers, or asks for an offer, if a subscription has changed.
    pub(crate) fn poll_negotiation(&mut self) -> Option<PeerEvent> {
        // The client's first offer comes without a request.
        if !self.negotiation.needs_offer || self.negotiation.sections.is_empty() {
            return None;
        }
        match self.negotiation.offer_state {
            OfferState::Node {
                is_pending: true, ..
            } => None,
            OfferState::Node { last_id, .. } => Some(PeerEvent::Offered(self.offer(last_id + 1))),
            OfferState::Client { audio, video } => Some(self.request_sections(audio, video)),
        }
    }

    /// Clients add sections for each request, so those of earlier requests are subtracted.
    fn request_sections(&mut self, requested_audio: u32, requested_video: u32) -> PeerEvent {
        let audio = self
            .missing(MediaKind::Audio)
            .saturating_sub(requested_audio);
        let video = self
            .missing(MediaKind::Video)
            .saturating_sub(requested_video);
        self.negotiation.needs_offer = false;
        self.negotiation.offer_state = OfferState::Client {
            audio: requested_audio + audio,
            video: requested_video + video,
        };
        PeerEvent::SectionsNeeded { audio, video }
    }

    /// Offers all tracks that the client shall receive.
    fn offer(&mut self, id: u32) -> Offer {
        for kind in [MediaKind::Audio, MediaKind::Video] {
            let missing = self.missing(kind) as usize;
            let sections = &mut self.negotiation.sections;
            let indexes = (sections.len()..MAX_SECTIONS).take(missing);
            sections.extend(indexes.map(|index| Section::for_track(index, kind)));
        }
        let frees_sections = self
            .subscriptions
            .iter()
            .any(|subscription| subscription.is_ended);
        self.place_tracks();
        // Another offer helps only if this one frees sections. Otherwise the tracks without a section exceed
        // `MAX_SECTIONS`.
        self.negotiation.needs_offer &= frees_sections;
        self.negotiation.offer_state = OfferState::Node {
            last_id: id,
            is_pending: true,
        };
        Offer {
            id,
            sdp: self.describe("actpass", AnswerOptions::default()),
            track_by_mid: self.track_by_mid(),
        }
    }

    /// Removes ended tracks from their sections, and gives free sections to new tracks.
    ///
    /// A client must first see that a track has ended. So neither the section of an ended track, nor a new subscription
    /// to that track, is used before the next description.
    fn place_tracks(&mut self) {
        let mut used: HashSet<String> = self.used_mids().map(str::to_owned).collect();
        let sections = &self.negotiation.sections;
        for subscription in &mut self.subscriptions {
            let is_offered = |sent: &SentTrack| {
                let media = sections
                    .iter()
                    .find(|section| section.mid == sent.mid)
                    .and_then(Section::media);
                media.is_some_and(|media| media.receives && media.kind == subscription.kind)
            };
            if let Some(sent) = subscription
                .sent
                .take_if(|sent| subscription.is_ended || !is_offered(sent))
            {
                self.rtp.remove_sent(sent.ssrc, &mut self.transport);
            }
        }
        let ended = self.subscriptions.extract_if(.., |one| one.is_ended);
        let ended: Vec<_> = ended.map(|one| one.track).collect();
        let subscriptions = self.subscriptions.iter_mut();
        for waiting in subscriptions.filter(|one| one.sent.is_none() && !ended.contains(&one.track))
        {
            let mut free = sections
                .iter()
                .filter(|section| !used.contains(&section.mid));
            if let Some((mid, media)) =
                free.find_map(|one| Some((&one.mid, one.slot(waiting.kind)?)))
            {
                let ssrc = waiting.place(mid, media, self.negotiation.is_offering());
                self.rtp.add_sent(ssrc, media);
                used.insert(mid.clone());
            }
        }
        let needs_offer = self.unplaced().next().is_some();
        self.negotiation.needs_offer = needs_offer;
    }

    /// The subscriptions that wait for a section. Those whose codec the client lacks would wait for ever.
    fn unplaced(&self) -> impl Iterator<Item = &Subscription> {
        let is_refused = |kind| {
            self.negotiation
                .sections
                .iter()
                .any(|section| section.refuses(kind))
        };
        self.subscriptions.iter().filter(move |subscription| {
            subscription.sent.is_none() && !is_refused(subscription.kind)
        })
    }

    /// How many more sections of a kind the tracks need.
    fn missing(&self, kind: MediaKind) -> u32 {
        let wanted = self.unplaced().filter(|one| one.kind == kind);
        let used: HashSet<&str> = self.used_mids().collect();
        let free = self
            .negotiation
            .sections
            .iter()
            .filter(|section| section.slot(kind).is_some() && !used.contains(&*section.mid));
        u32::try_from(wanted.count().saturating_sub(free.count())).unwrap_or(u32::MAX)
    }

    fn used_mids(&self) -> impl Iterator<Item = &str> {
        self.subscriptions
            .iter()
            .filter_map(|subscription| Some(subscription.sent.as_ref()?.mid.as_str()))
    }

    /// The sections in which the client receives tracks.
    fn track_by_mid(&self) -> BTreeMap<String, TrackId> {
        let sent = self.subscriptions.iter().filter_map(|subscription| {
            let mid = subscription.sent.as_ref()?.mid.clone();
            Some((mid, subscription.track.clone()))
        });
        sent.collect()
    }

    fn describe(&mut self, setup: &'static str, options: AnswerOptions) -> String {
        let negotiation = &mut self.negotiation;
        negotiation.version += 1;
        let description = LocalDescription {
            session_id: negotiation.session_id,
            version: negotiation.version,
            candidates: negotiation.candidates,
            ice: &self.transport.local,
            setup,
            options,
            sections: &negotiation.sections,
            subscriptions: &self.subscriptions,
        };
        description.to_string()
    }
}
