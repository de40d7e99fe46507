//! Follows redirections of outbound calls within a policy (RFC 3261 §8.1.3.4).

use std::time::Instant;

use tandem_model::{OutboundTrunkSpec, SipTransport};
use tandem_sip_io::LookupResult;
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Contacts, Endpoint, Flow, ForkingUac, Message, Transport};

use super::Outbound;
use crate::call::node::LocalNode;
use crate::command::CallCommand;
use crate::config::RedirectPolicy;
use crate::sip::next_hop::{MAX_TARGETS, proxy};
use crate::slot::Slot;
use crate::toll;

/// The redirections of one call.
#[derive(Default)]
pub(crate) struct Redirects {
    /// The URIs that were called, or will be.
    visited: Vec<Box<[u8]>>,
    /// The 3xx response whose contacts are being tried, and its remaining contacts.
    open: Option<(Message, Contacts)>,
    /// Whether a contact with an Identity field was chosen.
    is_signed: bool,
    /// The server that is being looked up.
    hop: Option<Box<Destination>>,
}

impl Redirects {
    pub(super) fn new(first: &[u8]) -> Self {
        Self {
            visited: vec![first.into()],
            open: None,
            is_signed: false,
            hop: None,
        }
    }

    /// The next contact that is allowed and was not called yet, so that a redirection loop ends.
    fn next(
        &mut self,
        policy: &RedirectPolicy,
        trunk: &OutboundTrunkSpec,
    ) -> Option<(Box<[u8]>, Destination)> {
        let (message, contacts) = self.open.as_mut()?;
        while !contacts.0.is_empty() {
            let uri: Box<[u8]> = contacts.0.remove(0).into();
            let Some(mut hop) = allowed_hop(&uri, policy, trunk) else {
                continue;
            };
            // A signing service may return the Request-URI itself, which is no loop if the INVITE gets its signature.
            let signs = !self.is_signed && !Contacts::identities(message, &uri).is_empty();
            if self.visited.contains(&uri) && !signs {
                continue;
            }
            self.is_signed |= signs;
            // A redirection must not downgrade a call from TLS.
            if trunk.transport == SipTransport::Tls {
                hop.transport = Some(Transport::Tls);
                hop.is_secure = true;
            }
            self.visited.push(uri.clone());
            return Some((uri, proxy(trunk).unwrap_or(hop)));
        }
        None
    }

    /// The Identity fields for the INVITE to a contact of the open redirection.
    fn identities(&self, contact: &[u8]) -> Vec<Vec<u8>> {
        self.open
            .as_ref()
            .map(|(message, _)| Contacts::identities(message, contact))
            .unwrap_or_default()
    }
}

/// The host of a contact, or its `maddr`; `None` unless the policy allows it.
fn allowed_hop(
    uri: &[u8],
    policy: &RedirectPolicy,
    trunk: &OutboundTrunkSpec,
) -> Option<Destination> {
    let named = Destination::of_uri(uri).ok()?;
    // A proxy may follow either the host or the `maddr`, so both must be allowed.
    if proxy(trunk).is_some() && !policy.allows(&named.host, trunk) {
        return None;
    }
    let hop = named.with_maddr(uri).ok()?;
    policy.allows(&hop.host, trunk).then_some(hop)
}

impl Outbound {
    /// Handles a 3xx response: tries its contacts in order of preference.
    pub(super) fn handle_redirection(
        &mut self,
        message: Message,
        contacts: Contacts,
        slot: Slot,
        node: LocalNode<'_>,
    ) {
        tracing::debug!(
            call = %self.request.call,
            status = message.status(),
            "an outbound call is redirected"
        );
        self.redirects.open = Some((message, contacts));
        self.look_up_contact(slot, node);
    }

    /// Calls a contact that was looked up, or tries the next one. Returns `false` if the INVITE has ended meanwhile.
    pub(in crate::call) fn follow_redirection(
        &mut self,
        uri: &[u8],
        found: LookupResult,
        slot: Slot,
        node: LocalNode<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> bool {
        let mut targets = self.allowed_targets(&found.unwrap_or_default(), node);
        targets.truncate(MAX_TARGETS);
        let identities = self.redirects.identities(uri);
        let Some(uac) = self.invite().and_then(ForkingUac::redirected) else {
            return false;
        };
        if !targets.is_empty() {
            uac.add_identities(identities);
        }
        if !targets.is_empty() && uac.redirect(uri, targets, endpoint, now).is_ok() {
            self.redirects.open = None;
        } else {
            self.look_up_contact(slot, node);
        }
        true
    }

    /// The servers of a contact that the call's project may reach. A refusal becomes a notice in the call's record.
    fn allowed_targets(&mut self, found: &[Flow], node: LocalNode<'_>) -> Vec<Flow> {
        let Some(hop) = self.redirects.hop.take() else {
            return Vec::new();
        };
        node.services
            .guard
            .redirection_targets(&self.request, &hop, found)
            .inspect_err(|restriction| {
                node.services
                    .notice(&self.request.call, restriction.reason())
            })
            .unwrap_or_default()
    }

    /// Looks up the next contact. Without one, the call fails with the 3xx.
    fn look_up_contact(&mut self, slot: Slot, node: LocalNode<'_>) {
        let trunk = &self.request.dial.trunk;
        // The callee has chosen the contact, so its number is checked like a dialled one.
        let next = std::iter::from_fn(|| self.redirects.next(&node.config.redirects, trunk))
            .find(|(uri, _)| toll::may_redirect(node.services, &self.request, uri));
        let Some((uri, hop)) = next else {
            if let Some((message, _)) = self.redirects.open.take()
                && let Some(uac) = self.invite().and_then(ForkingUac::redirected)
            {
                uac.give_up(message);
            }
            return;
        };
        self.redirects.hop = Some(Box::new(hop.clone()));
        let command_sender = node.command_sender.clone();
        let resolver = self.resolver.with_source(self.request.source_ip());
        resolver.look_up(self.request.call.project(), hop, move |found| {
            CallCommand::Redirected(uri, found).post(slot, &command_sender);
        });
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use tandem_sip_proto::Limits;

    use super::*;

    fn moved() -> Message {
        let text = "SIP/2.0 302 Moved\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
                    To: <sip:b@b>;tag=2\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\nContent-Length: 0\r\n\r\n";
        Message::parse(Bytes::from_static(text.as_bytes()), &Limits::default()).expect("a response")
    }

    #[test]
    fn allowed_contacts_are_called_once() {
        let trunk = OutboundTrunkSpec {
            address: "sip.example.test:5070".into(),
            ..OutboundTrunkSpec::default()
        };
        let policy = RedirectPolicy {
            most: 5,
            hosts: vec![".friends.test".to_owned(), "192.0.2.7".to_owned()],
        };
        let mut redirects = Redirects::new(b"sip:a@sip.example.test");
        let uris = [
            "sip:a@sip.example.test",
            "sip:b@SIP.example.test;transport=tcp",
            "sip:c@friends.test",
            "sip:d@x.friends.test",
            "sip:e@evilfriends.test",
            "sip:f@192.0.2.7",
            "sip:g@192.0.2.8",
            "tel:+4930",
            "sip:h@elsewhere.test;maddr=192.0.2.7",
            "sip:i@192.0.2.7;maddr=192.0.2.8",
        ];
        let contacts = Contacts(uris.map(|uri| uri.as_bytes().to_vec()).into());
        redirects.open = Some((moved(), contacts.clone()));
        let mut called = Vec::new();
        while let Some((uri, _)) = redirects.next(&policy, &trunk) {
            called.push(uri);
        }
        assert_eq!(
            called.iter().map(|uri| &**uri).collect::<Vec<_>>(),
            [uris[1], uris[3], uris[5], uris[8]].map(str::as_bytes)
        );
        // The same contacts again are a loop.
        redirects.open = Some((moved(), contacts));
        assert!(redirects.next(&policy, &trunk).is_none());
    }

    #[test]
    fn tls_trunk_keeps_tls() {
        let trunk = OutboundTrunkSpec {
            address: "h.test".into(),
            transport: SipTransport::Tls,
            ..OutboundTrunkSpec::default()
        };
        let mut redirects = Redirects::new(b"sip:a@h.test");
        redirects.open = Some((
            moved(),
            Contacts(vec![b"sip:b@h.test;transport=udp".to_vec()]),
        ));
        let (_, hop) = redirects
            .next(&RedirectPolicy::default(), &trunk)
            .expect("allowed");
        assert_eq!((hop.transport, hop.is_secure), (Some(Transport::Tls), true));
    }
}
