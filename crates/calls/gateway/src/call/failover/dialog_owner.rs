//! Keeps two processes from acting in one dialog.
//!
//! A call moves in two ways. It is *offered* to another gateway, which sends the peer a re-INVITE. Or a stopping process
//! has *left* it to a later process. The new primary continues from the call's saved state, its *copy*, so the call must
//! not change here meanwhile.

use std::time::Instant;

use tandem_model::{CallId, ReasonCode};
use tandem_sip_proto::{Dialog, Endpoint, Method};

use crate::saved_call::SKIPPED_REQUESTS;
use crate::sip::request::{IncomingRequest, Refused};

/// Which process may act in the dialog of a call.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum DialogOwner {
    #[default]
    Own,
    /// Another gateway is sending its re-INVITE.
    Offered,
    /// This process is stopping, and another one will continue the call from its copy.
    Left,
}

impl DialogOwner {
    /// Goes on with a call that was offered. `LiveCall::drive` must follow.
    pub(super) fn reclaim(&mut self, dialog: Option<&mut Dialog>) {
        if *self != Self::Offered {
            return;
        }
        *self = Self::Own;
        // Even a peer that has refused the re-INVITE has seen its CSeq, and takes lower ones for out of order (RFC 3261
        // §12.2.2). A re-INVITE that is still on its way becomes out of order itself. The other gateway has skipped
        // `SKIPPED_REQUESTS` numbers, so twice as many lead beyond its re-INVITE.
        if let Some(dialog) = dialog {
            dialog.skip(2 * SKIPPED_REQUESTS);
        }
    }

    /// Keeps a request of the peer from changing a call whose last state is already elsewhere. Returns whether the
    /// request was dealt with.
    pub(super) fn intercept(
        self,
        call: &CallId,
        request: IncomingRequest<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let changes_call = matches!(
            request.message.method(),
            Method::Invite | Method::Update | Method::Refer
        );
        match self {
            // The peer repeats the request after a moment, at the gateway that has the call then (RFC 3261 §14.1).
            Self::Offered if changes_call => {
                let refused = Refused::new(491, ReasonCode::RequestPending);
                request.refuse_in_call(call, &refused, endpoint, now);
                true
            }
            // Without a response the peer retransmits the request, and the next process may get it.
            Self::Left => {
                endpoint.abandon(request.tx);
                true
            }
            Self::Own | Self::Offered => false,
        }
    }
}
