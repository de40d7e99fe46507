//! Keep-alives, and REGISTER and SUBSCRIBE of an authenticated phone.

use std::net::SocketAddr;
use std::time::Instant;

use tandem_model::{Account, AccountId, AccountSpec, ProjectId, Revision, Stamps, Timestamp};
use tandem_registrar::{LocationService, Notifier, Policy, Presence, Register, Subscription};
use tandem_sip_proto::{
    Dialog, Endpoint, EndpointConfig, Flow, KeepAlive, Limits, Message, NameAddr, RefusedNetworks,
    ServerTx, Transport,
};

pub(super) fn run(octets: &[u8]) {
    let address = |host| SocketAddr::from(([192, 0, 2, host], 5060));
    let flow = Flow::new(Transport::Udp, address(1), address(7));
    let _ = KeepAlive::of(octets).map(|keep_alive| keep_alive.response(flow.peer));
    let message = Message::parse(octets.to_vec().into(), &Limits::default());
    let Some(message) = message.ok().filter(|message| message.validate().is_ok()) else {
        return;
    };
    let time = Timestamp::default();
    let account = Account {
        id: AccountId::from_random(1),
        stamps: Stamps {
            created_at: time,
            updated_at: time,
        },
        spec: AccountSpec::default(),
    };
    if let Ok(request) = Register::parse(&message, flow, &Policy::default()) {
        let bindings = LocationService::new(1, 1)
            .register(
                &account,
                Revision(1),
                &request,
                &RefusedNetworks::default(),
                time,
            )
            .expect("the first request is in order");
        assert!(bindings.len() <= Policy::default().max_contacts);
        for (name, value) in request.response_headers(bindings, time) {
            assert!(!value.contains(['\r', '\n']));
            assert!(name != "Contact" || NameAddr::parse(value.as_bytes()).is_ok());
        }
    }
    if let Ok(dialog) = Dialog::uas(&message, "t", flow)
        && let Ok(subscription) =
            Subscription::new(&message, flow, dialog, "t".into(), &account, Some(&account))
    {
        let mut notifier = Notifier::default();
        let now = Instant::now();
        let mut endpoint = Endpoint::new(EndpointConfig::default());
        let _ = notifier.subscribe(
            ProjectId::DEFAULT,
            subscription,
            &message,
            ServerTx(0),
            &mut endpoint,
            now,
        );
        notifier.notify(0, |_| Ok(Presence::default()), &mut endpoint, now);
        assert!(endpoint.poll_transmit().is_some());
    }
}
