//! Follows redirections of outbound calls within a policy (RFC 3261 §8.1.3.4).

use tandem_model::{OutboundTrunkSpec, SipTransport};
use tandem_sip_io::LookupResult;
use tandem_sip_proto::locate::Destination;
use tandem_sip_proto::{Contacts, Flow, ForkingUac, Message, Transport};

use crate::call::{CallContext, LiveCall, Side};
use crate::command::GatewayCommand;
use crate::config::RedirectPolicy;
use crate::sip::next_hop::MAX_TARGETS;
use crate::toll;

/// The redirections of one call.
#[derive(Default)]
pub(crate) struct Redirects {
    /// The URIs that were called, or will be.
    visited: Vec<Box<[u8]>>,
    /// The 3xx response whose contacts are being tried, and its remaining contacts.
    open: Option<(Message, Contacts)>,
}

impl Redirects {
    pub(super) fn new(first: &[u8]) -> Self {
        Self {
            visited: vec![first.into()],
            open: None,
        }
    }

    /// The next contact that is allowed and was not called yet, so that a redirection loop ends.
    fn next(
        &mut self,
        policy: &RedirectPolicy,
        trunk: &OutboundTrunkSpec,
    ) -> Option<(Box<[u8]>, Destination)> {
        let (_, contacts) = self.open.as_mut()?;
        while !contacts.0.is_empty() {
            let uri: Box<[u8]> = contacts.0.remove(0).into();
            let Ok(mut hop) = Destination::of_uri(&uri) else {
                continue;
            };
            if self.visited.contains(&uri) || !policy.allows(&hop.host, trunk) {
                continue;
            }
            // A redirection must not downgrade a call from TLS.
            if trunk.transport == SipTransport::Tls {
                hop.transport = Some(Transport::Tls);
                hop.is_secure = true;
            }
            self.visited.push(uri.clone());
            return Some((uri, hop));
        }
        None
    }
}

/// Handles a 3xx response: tries its contacts in order of preference.
pub(super) fn redirected(
    call: &mut LiveCall,
    message: Message,
    contacts: Contacts,
    cx: &mut CallContext<'_>,
) {
    if let Side::Outbound(outbound) = &mut call.side {
        tracing::debug!(
            call = %call.id,
            status = message.status(),
            "an outbound call is redirected"
        );
        outbound.redirects.open = Some((message, contacts));
        look_up_redirect(call, cx);
    }
}

/// Looks up the next contact. Without one, the call fails with the 3xx.
fn look_up_redirect(call: &mut LiveCall, cx: &CallContext<'_>) {
    let policy = &cx.config.redirects;
    let Side::Outbound(outbound) = &mut call.side else {
        return;
    };
    let trunk = &outbound.request.dial.trunk;
    let next = std::iter::from_fn(|| outbound.redirects.next(policy, trunk))
        .find(|(uri, _)| toll::may_redirect(cx.services, &outbound.request, uri));
    match next {
        Some((uri, hop)) => {
            let slot = call.slot;
            let command_sender = cx.command_sender.clone();
            outbound.resolver.look_up(hop, move |found| {
                if command_sender
                    .post(GatewayCommand::Redirected(slot.number(), uri, found))
                    .is_err()
                {
                    tracing::error!("the target of a redirection was lost");
                }
            });
        }
        None => {
            let open = outbound.redirects.open.take();
            if let (Some((message, _)), Some(uac)) =
                (open, outbound.invite().and_then(ForkingUac::redirected))
            {
                uac.give_up(message);
            }
        }
    }
}

/// Calls a contact that was looked up, or tries the next one.
pub(crate) fn follow(
    call: &mut LiveCall,
    uri: &[u8],
    found: LookupResult,
    cx: &mut CallContext<'_>,
) {
    let mut targets: Vec<Flow> = found.unwrap_or_default();
    targets.truncate(MAX_TARGETS);
    let Side::Outbound(outbound) = &mut call.side else {
        return;
    };
    let Some(uac) = outbound.invite().and_then(ForkingUac::redirected) else {
        return;
    };
    let is_called = !targets.is_empty() && uac.redirect(uri, targets, cx.endpoint, cx.now).is_ok();
    if is_called {
        outbound.redirects.open = None
    } else {
        look_up_redirect(call, cx)
    }
    call.drive(cx);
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
        ];
        let contacts = Contacts(uris.map(|uri| uri.as_bytes().to_vec()).into());
        redirects.open = Some((moved(), contacts.clone()));
        let mut called = Vec::new();
        while let Some((uri, _)) = redirects.next(&policy, &trunk) {
            called.push(uri);
        }
        assert_eq!(
            called.iter().map(|uri| &**uri).collect::<Vec<_>>(),
            [uris[1], uris[3], uris[5]].map(str::as_bytes)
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
