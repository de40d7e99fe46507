use std::time::{Duration, Instant};

use tandem_model::ProjectId;
use tandem_sip_proto::{Dialog, Endpoint, EndpointConfig, ServerTx};

use super::*;
use crate::notifier::MAX_OF_SUBSCRIBER;
use crate::{AccountDialog, DialogRole, DialogState, Notifier, Subscription};

struct Rig {
    notifier: Notifier,
    endpoint: Endpoint,
    now: Instant,
}

impl Rig {
    fn new() -> Self {
        Self {
            notifier: Notifier::default(),
            endpoint: Endpoint::new(EndpointConfig::default()),
            now: Instant::now(),
        }
    }

    fn subscribe(&mut self, tag: &str) {
        let message = request("SUBSCRIBE", 1, "", "Event: dialog");
        let flow = udp("192.0.2.7:5060");
        let dialog = Dialog::uas(&message, tag, flow).unwrap();
        let subscription =
            Subscription::new(&message, flow, dialog, tag.to_owned(), &ann(), Some(&ann()))
                .unwrap();
        self.notifier
            .subscribe(
                ProjectId::DEFAULT,
                subscription,
                &message,
                ServerTx(0),
                &mut self.endpoint,
                self.now,
            )
            .unwrap();
    }

    fn refresh(&mut self, tag: &str, source: &str) -> Result<(), Refusal> {
        let message = request("SUBSCRIBE", 2, &format!(";tag={tag}"), "o: dialog");
        self.notifier.refresh(
            &message,
            ServerTx(0),
            udp(source),
            &mut self.endpoint,
            self.now,
        )
    }

    /// The NOTIFY for this state of a call; empty if none is sent.
    fn notify(&mut self, state: Option<DialogState>) -> String {
        let dialog = state.map(|state| AccountDialog {
            id: 1,
            process: 1,
            role: DialogRole::Recipient,
            state,
            updated_at: at(0),
            expires_at: at(1),
        });
        let presence = Presence {
            dialogs: Vec::from_iter(dialog),
            ..Presence::default()
        };
        self.notifier.handle_change(&ann().id);
        self.notifier
            .notify(0, |_| Ok(presence.clone()), &mut self.endpoint, self.now);
        let sent = self
            .endpoint
            .poll_transmit()
            .map(|transmit| transmit.bytes.to_vec());
        String::from_utf8(sent.unwrap_or_default()).unwrap()
    }
}

#[test]
fn busy_lamp() {
    let mut rig = Rig::new();
    rig.subscribe("t");
    assert!(
        rig.notify(None)
            .contains("version=\"0\" state=\"full\" entity=\"sip:ann@pbx\"")
    );
    assert_eq!(
        rig.notify(Some(DialogState::Early)),
        "",
        "the first is not answered"
    );
    for (state, text) in [
        (Some(DialogState::Early), ">early<"),
        (Some(DialogState::Confirmed), ">confirmed<"),
        (None, ">terminated<"),
    ] {
        rig.notifier.handle_response(1, 200);
        assert!(rig.notify(state).contains(text));
    }
    rig.notifier.handle_response(1, 200);
    assert_eq!(rig.notify(None), "");
    rig.now += Duration::from_secs(600);
    let last = rig.notify(None);
    assert!(last.contains("terminated;reason=timeout") && last.contains("version=\"4\""));
    assert_eq!(rig.notifier.count(), 0);
}

#[test]
fn only_live_subscriptions_are_refreshed() {
    let mut rig = Rig::new();
    (1..=MAX_OF_SUBSCRIBER + 1).for_each(|id| rig.subscribe(&id.to_string()));
    rig.notifier.handle_response(2, 481);
    for (tag, source) in [
        ("1", "192.0.2.7:5060"),
        ("2", "192.0.2.7:5060"),
        ("3", "192.0.2.8:5060"),
    ] {
        assert_eq!(rig.refresh(tag, source), Err(Refusal::NO_SUBSCRIPTION));
    }
    assert_eq!(rig.refresh("3", "192.0.2.7:5060"), Ok(()));
}
