//! Lets `tandem-failover-io` hand the calls of this gateway to others, and pass theirs to this one.
//!
//! In a *hand-over*, a running gateway gives its live calls to other gateways, as at shutdown. `freeze` prepares a call
//! for that. `let_go` follows if another gateway has taken the call, and `keep` if none has. `receive` is the other
//! side: it rebuilds an offered call from its saved state.

use futures::FutureExt as _;
use futures::future::{BoxFuture, try_join_all};
use tandem_failover_io::{LocalCall, MovableCalls, MovedAudio, OfferOutcome, Orphan};
use tandem_model::{CallId, ReasonCode};
use tandem_sip_io::{CommandSender, Locals};
use tokio::sync::oneshot;

use crate::command::{GatewayCommand, HandOverOrder, Order, Restoration};
use crate::saved_call::from_wire;

/// Passes the steps of a hand-over to the SIP threads. The `HandOver` of `tandem-failover-io` owns this value, so a
/// reference back to it would be a cycle.
pub struct Mover {
    command_sender: CommandSender<GatewayCommand>,
    locals: Locals,
}

impl Mover {
    /// The gateway must have received [`GatewayCommand::Resolver`].
    #[must_use]
    pub fn new(command_sender: CommandSender<GatewayCommand>, locals: Locals) -> Self {
        Self {
            command_sender,
            locals,
        }
    }

    fn post_for(&self, call: &CallId, order: HandOverOrder) {
        post(&self.command_sender.to_thread_of(call.as_str()), order);
    }
}

/// An order that finds no call, or no room in the queue, is dropped with its sender.
impl MovableCalls for Mover {
    fn list(&self) -> BoxFuture<'static, Option<Vec<LocalCall>>> {
        let parts = self.command_sender.to_each().map(|thread| {
            let (requester, part) = oneshot::channel();
            post(&thread, HandOverOrder::List(requester));
            part
        });
        let parts = try_join_all(parts);
        async move { parts.await.ok().map(|parts| parts.concat()) }.boxed()
    }

    fn freeze(&self, call: &CallId) -> BoxFuture<'static, bool> {
        let (requester, is_frozen) = oneshot::channel();
        self.post_for(call, HandOverOrder::Freeze(call.clone(), requester));
        is_frozen.map(Result::unwrap_or_default).boxed()
    }

    fn resume_audio(&self, call: &CallId) {
        self.post_for(call, HandOverOrder::ResumeAudio(call.clone()));
    }

    fn keep(&self, call: &CallId) {
        self.post_for(call, HandOverOrder::Keep(call.clone()));
    }

    fn let_go(&self, call: &CallId) -> BoxFuture<'static, Option<ReasonCode>> {
        let (requester, end) = oneshot::channel();
        self.post_for(call, HandOverOrder::LetGo(call.clone(), requester));
        end.map(Result::unwrap_or_default).boxed()
    }

    fn receive(&self, orphan: Orphan) -> Option<oneshot::Receiver<OfferOutcome>> {
        let mut saved = from_wire::call(&orphan.id, orphan.state, orphan.clock)?;
        if !saved.can_leave(orphan.floating_ip, &self.locals) {
            tracing::debug!(call = %orphan.id, "a call is declined, because its peer cannot reach this node's own address");
            return None;
        }
        saved.skip_take_overs(orphan.take_overs);
        let flow = saved.flow_to_peer(None, &self.locals)?;
        let (requester, outcome) = oneshot::channel();
        let order = Order::Restore(Box::new(saved), flow, Restoration::HandOver(requester));
        let thread = self.command_sender.to_thread_of(orphan.id.as_str());
        order.post(&thread).then_some(outcome)
    }

    fn moved_audio(&self, call: &CallId) -> BoxFuture<'static, Option<MovedAudio>> {
        let (requester, audio) = oneshot::channel();
        self.post_for(call, HandOverOrder::CheckAudio(call.clone(), requester));
        audio.map(Result::ok).boxed()
    }
}

fn post(thread: &CommandSender<GatewayCommand>, order: HandOverOrder) {
    if !Order::HandOver(order).post(thread) {
        tracing::error!("the gateway is too busy for a step of a hand-over");
    }
}
