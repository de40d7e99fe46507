//! The order of offers and answers. Only one offer is open at a time (RFC 3264 §4).

use tandem_wire::livekit_rtc::SessionDescription;

use crate::connection::Connection;
use crate::error::ServerError;

#[derive(Default)]
pub(crate) struct Negotiation {
    last_offer_id: u32,
    pending_offer: Option<SessionDescription>,
    /// The sections that the next offer adds; `None` if no offer is needed.
    wanted_sections: Option<u32>,
}

impl Negotiation {
    /// The offer that waits for its answer.
    pub(crate) fn pending_offer(&self) -> Option<&SessionDescription> {
        self.pending_offer.as_ref()
    }

    /// Requests an offer with this many more `m=` sections for incoming audio. With 0, it only renegotiates.
    pub(crate) fn request_offer(&mut self, sections: u32) {
        self.wanted_sections = Some(sections.saturating_add(self.wanted_sections.unwrap_or(0)));
    }

    /// The requested offer, once the previous one has its answer.
    pub(crate) async fn poll_offer(
        &mut self,
        connection: &mut Connection,
    ) -> Result<Option<SessionDescription>, ServerError> {
        if self.pending_offer.is_some() {
            return Ok(None);
        }
        let Some(sections) = self.wanted_sections.take() else {
            return Ok(None);
        };
        connection.add_receivers(sections).await?;
        self.last_offer_id += 1;
        self.pending_offer = Some(SessionDescription {
            r#type: "offer".to_owned(),
            sdp: connection.offer().await?,
            id: self.last_offer_id,
            ..SessionDescription::default()
        });
        Ok(self.pending_offer.clone())
    }

    pub(crate) async fn take_answer(
        &mut self,
        answer: SessionDescription,
        connection: &mut Connection,
    ) -> Result<(), ServerError> {
        let answered = self
            .pending_offer
            .take_if(|offer| answer.id == offer.id || answer.id == 0);
        match answered {
            Some(_) => connection.take_answer(answer.sdp).await?,
            // A repeated offer is answered twice, and only the second answer may have a new track.
            None => self.request_offer(0),
        }
        Ok(())
    }
}
