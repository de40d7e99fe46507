//! A model of the gateway: it carries calls, sends re-INVITEs, and follows the outputs of the protocol.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_failover::{Advice, End, Orphan, Process, Protocol, Saved, Standing};
use tandem_model::{CallId, Residency};

use crate::calls::Calls;
use crate::network::{Network, region_name, region_of};

const SKIPPED_REQUESTS: u32 = 1_000;
/// How long a re-INVITE is repeated.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);
const MEDIA_TIMEOUT: Duration = Duration::from_secs(15);

pub(crate) struct Gateway {
    process: Process,
    calls: BTreeMap<CallId, LiveCall>,
    lease: Instant,
}

struct LiveCall {
    sequence: u32,
    /// When the re-INVITE is given up; `None` once the peer has accepted it.
    tries_until: Option<Instant>,
    heard_at: Instant,
}

/// The world around a gateway.
pub(crate) struct Context<'a> {
    pub(crate) protocol: &'a mut Protocol,
    pub(crate) calls: &'a mut Calls,
    pub(crate) network: &'a Network,
    pub(crate) now: Instant,
}

fn saved(sequence: u32, residency: &Residency) -> Saved {
    Saved {
        facts: sequence.to_be_bytes().to_vec().into(),
        residency: residency.clone(),
        outline: "outline".into(),
    }
}

impl Gateway {
    pub(crate) fn new(process: Process, now: Instant) -> Self {
        Self {
            process,
            calls: BTreeMap::new(),
            lease: now,
        }
    }

    pub(crate) fn has(&self, id: &CallId) -> bool {
        self.calls.contains_key(id)
    }

    /// Whether the peer of a call has accepted this gateway.
    pub(crate) fn carries(&self, id: &CallId) -> bool {
        let call = self.calls.get(id);
        call.is_some_and(|call| call.tries_until.is_none())
    }

    pub(crate) fn answer(&mut self, id: &CallId, cx: &mut Context<'_>) {
        self.add(id, 1, None, cx);
        cx.protocol.save(id, saved(1, &cx.calls.get(id).residency));
    }

    pub(crate) fn resume(&mut self, orphan: &Orphan, cx: &mut Context<'_>) {
        let saved = u32::from_be_bytes(orphan.facts[..].try_into().expect("facts"));
        let sequence = saved + SKIPPED_REQUESTS * orphan.take_overs;
        self.add(&orphan.id, sequence, Some(cx.now + ATTEMPT_TIMEOUT), cx);
    }

    pub(crate) fn advise(&mut self, id: &CallId, advice: Advice, cx: &mut Context<'_>) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        match advice {
            Advice::Withdraw => call.tries_until = call.tries_until.map(|_| cx.now),
            Advice::Uncontested => {}
            Advice::Skip(epochs) => {
                call.sequence += SKIPPED_REQUESTS * epochs;
                cx.protocol
                    .save(id, saved(call.sequence, &cx.calls.get(id).residency));
            }
        }
    }

    pub(crate) fn fence(&mut self, superseded: &[CallId], lease: Instant, cx: &mut Context<'_>) {
        self.lease = lease;
        for id in superseded {
            self.calls.remove(id);
            cx.protocol.end(id);
        }
    }

    /// The peer's BYE has arrived.
    pub(crate) fn handle_bye(&mut self, id: &CallId, cx: &mut Context<'_>) {
        if self.has(id) {
            cx.protocol.confirm(id);
            self.end(id, cx);
        }
    }

    /// Sends the re-INVITEs, and ends the calls whose peers have fallen silent.
    pub(crate) fn advance(&mut self, cx: &mut Context<'_>) {
        if cx.now > self.lease {
            return;
        }
        for id in self.calls.keys().cloned().collect::<Vec<_>>() {
            if self.calls[&id].tries_until.is_some() {
                self.try_call(&id, cx);
            } else {
                self.listen(&id, cx);
            }
        }
    }

    fn add(
        &mut self,
        id: &CallId,
        sequence: u32,
        tries_until: Option<Instant>,
        cx: &mut Context<'_>,
    ) {
        let peer = cx.calls.get(id);
        let region = region_name(region_of(self.process.node));
        assert!(
            peer.residency.allows(Some(&region)),
            "{id} is at {:?}",
            self.process
        );
        let call = LiveCall {
            sequence,
            tries_until,
            heard_at: cx.now,
        };
        self.calls.insert(id.clone(), call);
    }

    fn try_call(&mut self, id: &CallId, cx: &mut Context<'_>) {
        let call = self.calls.get_mut(id).expect("a call");
        let peer = cx.calls.get(id);
        if call.tries_until > Some(cx.now) {
            let is_reached = cx.network.connects(self.process.node, peer.host);
            match is_reached
                .then(|| peer.reinvite(self.process, call.sequence))
                .flatten()
            {
                None => return,
                Some(false) => cx.protocol.note_refusal(id),
                Some(true) => {
                    call.tries_until = None;
                    call.heard_at = cx.now;
                    cx.protocol.confirm(id);
                    cx.protocol.save(id, saved(call.sequence, &peer.residency));
                    return;
                }
            }
        }
        if cx.protocol.is_contested(id) {
            cx.protocol.give_back(id);
            self.calls.remove(id);
        } else {
            self.hang_up(id, cx);
        }
    }

    fn listen(&mut self, id: &CallId, cx: &mut Context<'_>) {
        let call = self.calls.get_mut(id).expect("a call");
        let peer = cx.calls.get(id);
        if !peer.is_over
            && peer.follows == self.process
            && cx.network.connects(self.process.node, peer.host)
        {
            call.heard_at = cx.now;
        }
        if cx.now >= call.heard_at + MEDIA_TIMEOUT && cx.protocol.standing(id) == Standing::Certain
        {
            self.hang_up(id, cx);
        }
    }

    fn hang_up(&mut self, id: &CallId, cx: &mut Context<'_>) {
        let peer = cx.calls.get(id);
        if cx.network.connects(self.process.node, peer.host) {
            peer.bye(self.calls[id].sequence + 1);
        }
        self.end(id, cx);
    }

    fn end(&mut self, id: &CallId, cx: &mut Context<'_>) {
        self.calls.remove(id);
        if cx.protocol.end(id) == End::Report {
            cx.calls.get(id).reporters.push(self.process);
        }
    }
}
