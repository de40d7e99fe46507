//! Lets another process send the final response to an INVITE, after the process that had received it has ended.

use std::time::Instant;

use crate::build::Builder;
use crate::{Endpoint, HeaderName, Message, Method, PendingInvite, Reply, ServerTx};

impl Endpoint {
    /// An INVITE, for [`Self::refuse_inherited`] in another process. `None` after its final response.
    #[must_use]
    pub fn received_invite(&self, invite: ServerTx) -> Option<PendingInvite> {
        let server = self.servers.get(&invite.0)?;
        let request = server.request.as_ref()?;
        let mut head = Builder::request(Method::Invite, request.request_uri());
        head.copy_all(request, HeaderName::Via);
        for name in [
            HeaderName::From,
            HeaderName::To,
            HeaderName::CallId,
            HeaderName::CSeq,
        ] {
            head.copy(request, name);
        }
        Some(PendingInvite {
            head: head.finish(None),
            flow: server.flow,
            early: Vec::new(),
        })
    }

    /// Refuses an INVITE that another process has received, and repeats the response as for any other. Does nothing
    /// if the head is malformed.
    pub fn refuse_inherited(
        &mut self,
        received: &PendingInvite,
        refusal: &Reply<'_>,
        now: Instant,
    ) {
        let Ok(invite) = Message::parse(received.head.clone(), &self.config.limits) else {
            return;
        };
        let Some(key) = self.keys.server(&invite, false) else {
            return;
        };
        // A caller without a provisional response repeats its INVITE, which is then a new call of this process.
        if !self.server_by_key.contains_key(&key) {
            let owner = self.shares.request_owner(&invite, received.flow);
            let tx = self.begin(invite, key, None, owner, received.flow, now);
            self.respond(tx, refusal, now);
        }
    }
}
