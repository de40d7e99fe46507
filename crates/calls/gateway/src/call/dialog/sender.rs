//! Checks the sender of a request inside a dialog. Every message contains Call-ID and tags, so they prove nothing: the
//! sender also needs a known address or the password. A REFER needs more, see `authority.rs`.

use std::net::IpAddr;

use tandem_model::{CallId, ReasonCode};
use tandem_sip_proto::Method;

use crate::auth::CredentialCheck;
use crate::call::authority::Claimant;
use crate::call::options::CallProfile;
use crate::call::peer::CallPeer;
use crate::call::{CallContext, Side, authority};
use crate::services::Services;
use crate::sip::request::{IncomingRequest, Refused};

/// The sender of a request that has the tags of a call.
pub(super) struct Sender<'a> {
    request: IncomingRequest<'a>,
    /// Whether it has an address of the dialog or of the outbound trunk.
    has_known_address: bool,
}

impl<'a> Sender<'a> {
    pub(super) fn of(request: IncomingRequest<'a>, side: &mut Side, peer: &CallPeer) -> Self {
        let source = request.flow.peer.ip();
        let is_target = match side {
            Side::Inbound(_) => false,
            Side::Outbound(outbound) => outbound.addresses().contains(&source.to_canonical()),
        };
        let has_known_address = is_target
            || peer.has_address(source)
            || side
                .dialog_of(request.message)
                .is_some_and(|dialog| dialog.knows(source));
        Self {
            request,
            has_known_address,
        }
    }

    /// Whether it has an address that the call knows, or one that the trunk lists.
    pub(super) fn is_peer(&self, call: CallProfile<'_>, services: &Services) -> bool {
        self.has_known_address || authority::is_listed(call, self.request.flow.peer.ip(), services)
    }

    /// Whether it may send this request for the call. Other senders get a challenge if the trunk has a password, else
    /// 403. `peer_addresses` are those of the host names in the dialog.
    pub(super) fn verify_or_refuse(
        &self,
        call: CallProfile<'_>,
        peer_addresses: &[IpAddr],
        cx: &mut CallContext<'_>,
    ) -> bool {
        let request = self.request;
        let relay = &cx.services.sip_relay;
        if request
            .flow
            .relay()
            .is_some_and(|node| !relay.may_carry(node, &call.info.residency))
        {
            refuse_foreign(call.id, request, cx);
            return false;
        }
        // A REFER hands the call to somebody else, so an address that the dialog merely knows is not enough for it.
        let has_authority = if request.message.method() == Method::Refer {
            Claimant::in_dialog(cx.services, request.flow).controls(call, peer_addresses)
        } else {
            self.is_peer(call, cx.services)
        };
        has_authority || self.authenticate_or_refuse(call, cx)
    }

    fn authenticate_or_refuse(&self, call: CallProfile<'_>, cx: &mut CallContext<'_>) -> bool {
        let request = self.request;
        tracing::debug!(call = %call.id, "the sender of a request needs the call's password");
        if let Some(account) = &call.info.account {
            return cx.auth.verify_account_or_refuse(
                account,
                request,
                cx.edge,
                cx.endpoint,
                cx.now,
            );
        }
        let Some(expected) = authority::credentials(call, cx.services) else {
            refuse_foreign(call.id, request, cx);
            return false;
        };
        let source = request.flow.peer.ip();
        match cx.auth.check_credentials(
            call.id.project(),
            request.message,
            &expected,
            source,
            cx.edge,
        ) {
            CredentialCheck::Valid => return true,
            CredentialCheck::Missing => authority::challenge(request, None, &expected, false, cx),
            CredentialCheck::Stale => authority::challenge(request, None, &expected, true, cx),
            CredentialCheck::Wrong => refuse_foreign(call.id, request, cx),
        }
        false
    }
}

fn refuse_foreign(call: &CallId, request: IncomingRequest<'_>, cx: &mut CallContext<'_>) {
    cx.services.notice(call, ReasonCode::ForeignRequest);
    let refused = Refused::new(403, ReasonCode::ForeignRequest);
    request.refuse_in_call(call, &refused, cx.endpoint, cx.now);
}
