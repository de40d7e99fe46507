//! Receives the calls of failed processes from `tandem-failover-io`.
//!
//! An *orphan* is such a call, and its *saved state* is the bytes that its process has saved last (see `saved_call`). An
//! answered call is rebuilt on its SIP thread and goes on. A call that was still ringing is ended. A call that no
//! process can continue is recorded as *lost*. `take_overs` counts the attempts to continue the call since it was
//! saved; each may have sent requests, so CSeq skips ahead.

use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use tandem_call_log::CallRecord;
use tandem_failover_io::{Advice, Approach, End, LostCall, Orphan, Resume, Saved};
use tandem_model::{CallId, ReasonCode};
use tandem_outbound::OutboundRequest;
use tandem_sip_io::{CommandSender, Locals, host};
use tandem_sip_proto::PendingInvite;
use tandem_telemetry::instruments;

use crate::command::{GatewayCommand, Order, Restoration};
use crate::saved_call::{
    RingingCall, SKIPPED_REQUESTS, SavedCall, from_wire, last_carried, outline,
};
use crate::services::Services;
use crate::stats::count_attempt;
use crate::status_callbacks::report_loss;

/// Passes the calls of failed processes to this node's gateway.
pub struct Resumer {
    services: Services,
    command_sender: CommandSender<GatewayCommand>,
    locals: Locals,
}

impl Resumer {
    /// The gateway must have received [`GatewayCommand::Resolver`].
    #[must_use]
    pub fn new(
        services: Services,
        command_sender: CommandSender<GatewayCommand>,
        locals: Locals,
    ) -> Self {
        Self {
            services,
            command_sender,
            locals,
        }
    }

    /// Ends a ringing call of another process, from the call's floating address if this node has that.
    fn end_ringing(&self, call: RingingCall, approach: Approach) {
        let record = call.record.clone();
        let request = call.request.clone();
        // The caller's ACK goes to the thread of our tag. Responses with the branch of another process go to the first.
        let thread = match call.request {
            None => Some(self.command_sender.to_thread_of(record.id.as_str())),
            Some(_) => self.command_sender.to_each().next(),
        };
        if !thread.is_some_and(|thread| Order::EndRinging(Box::new(call), approach).post(&thread)) {
            let id = record.id.clone();
            abandon(
                &self.services,
                &id,
                Some(record),
                request.as_ref(),
                Duration::ZERO,
            );
        }
    }

    /// Hangs up a lost caller that was sent 200. While its gateway was only silent, it could get no more than a 503.
    fn hang_up_unconfirmed(&self, call: &RingingCall, take_overs: u32) {
        // The early dialogs of a callee end with a CANCEL.
        if call.request.is_some() {
            return;
        }
        let id = &call.record.id;
        let thread = self.command_sender.to_thread_of(id.as_str());
        for mut invite in call.invites.iter().cloned() {
            skip_take_overs(&mut invite, take_overs);
            let is_posted = Order::HangUpUnconfirmed(id.clone(), Box::new(invite)).post(&thread);
            if !is_posted {
                tracing::debug!(call = %id, "the BYE of a lost caller is dropped, because its thread is busy");
            }
        }
    }

    /// Hangs up a call whose end another process has reported.
    fn send_bye(&self, id: &CallId, copy: Saved, source: Option<IpAddr>, take_overs: u32) {
        if let Some(ringing) =
            from_wire::ringing(id, copy.state.clone(), copy.clock, source, &self.locals)
        {
            return self.hang_up_unconfirmed(&ringing, take_overs);
        }
        let saved = from_wire::call(id, copy.state, copy.clock);
        if !saved
            .is_some_and(|saved| self.restore(saved, source, take_overs, Restoration::Reported))
        {
            tracing::debug!(call = %id, "the BYE of another process cannot be sent from here");
        }
    }

    /// Returns `false` if this node has no listener for the call's peer, or is too busy.
    fn restore(
        &self,
        mut saved: SavedCall,
        source: Option<IpAddr>,
        take_overs: u32,
        restoration: Restoration,
    ) -> bool {
        saved.skip_take_overs(take_overs);
        let thread = self.command_sender.to_thread_of(saved.record.id.as_str());
        saved
            .flow_to_peer(source, &self.locals)
            .is_some_and(|flow| Order::Restore(Box::new(saved), flow, restoration).post(&thread))
    }
}

impl Resume for Resumer {
    fn resume(&self, orphan: Orphan) {
        let Orphan {
            id,
            state,
            clock,
            take_overs,
            outage,
            approach,
            floating_ip,
        } = orphan;
        let source = match approach {
            Approach::AtAddress { ip, .. } => Some(ip),
            Approach::Reinvite | Approach::ProbeFirst => None,
        };
        let saved = from_wire::call(&id, state.clone(), clock);
        let mut unconfirmed = None;
        if let Some(mut call) = from_wire::ringing(&id, state, clock, source, &self.locals) {
            // The BYE follows the re-INVITEs of this attempt, if it makes any.
            let epochs = take_overs.saturating_add(saved.is_some().into());
            for invite in &mut call.invites {
                skip_take_overs(invite, epochs);
            }
            let is_in_reach = |saved: &SavedCall| {
                saved.flow_to_peer(source, &self.locals).is_some()
                    && (source.is_some() || saved.can_leave(floating_ip, &self.locals))
            };
            if !saved.as_ref().is_some_and(is_in_reach) {
                return self.end_ringing(call, approach);
            }
            unconfirmed = Some(Box::new(call));
        }
        let Some(saved) = saved else {
            tracing::error!(call = %id, "the copy of a call cannot be read: upgrade this node");
            return abandon(&self.services, &id, None, None, outage);
        };
        if source.is_none() && !saved.can_leave(floating_ip, &self.locals) {
            tracing::debug!(call = %id, "a call waits for its floating address, because its peer cannot reach this node's own");
            if self.services.replication.must_give_back(&id) {
                return self.services.replication.copies().give_back(&id);
            }
            return abandon(
                &self.services,
                &id,
                Some(saved.record),
                saved.request.as_ref(),
                outage,
            );
        }
        let record = saved.record.clone();
        let request = saved.request.clone();
        let restoration = Restoration::TakeOver {
            outage,
            approach,
            take_overs,
            unconfirmed,
        };
        if !self.restore(saved, source, take_overs, restoration) {
            abandon(&self.services, &id, Some(record), request.as_ref(), outage);
        }
    }

    fn report_lost(&self, call: LostCall) {
        let LostCall {
            id,
            saved,
            take_overs,
            outage,
            is_reported,
        } = call;
        let floating_ip = saved
            .floating_port
            .and_then(|port| self.locals.floating_ip(port.address.ip()));
        if is_reported {
            // Every standby repeats this BYE, so it leaves from the one that gets the address.
            return self.send_bye(&id, saved, floating_ip, take_overs);
        }
        let held_ip = floating_ip.filter(|ip| host::has_address(*ip));
        instruments::failover_call("lost");
        let lost = if saved.state.is_empty() {
            outline::record(&id, saved.outline, saved.clock).map(|record| (record, None))
        } else if let Some(ringing) =
            from_wire::ringing(&id, saved.state.clone(), saved.clock, held_ip, &self.locals)
        {
            self.hang_up_unconfirmed(&ringing, take_overs);
            Some((ringing.record, ringing.request))
        } else if let Some(saved) = from_wire::call(&id, saved.state, saved.clock) {
            let lost = (saved.record.clone(), saved.request.clone());
            if self.restore(saved, held_ip, take_overs, Restoration::Lost { outage }) {
                return;
            }
            Some(lost)
        } else {
            None
        };
        match lost {
            Some((record, request)) => {
                record_loss(&self.services, record, request.as_ref(), outage)
            }
            None => {
                tracing::error!(call = %id, "the copy of a lost call cannot be read: upgrade this node")
            }
        }
    }

    fn advise(&self, id: CallId, advice: Advice) {
        let sender = self.command_sender.to_thread_of(id.as_str());
        // If the queue is full, the attempt ends by its own timeout.
        Order::Advise(id, advice).post(&sender);
    }

    fn keep_ports_free(&self, ports: &[SocketAddr]) {
        let local = |port: &SocketAddr| {
            let ip = self.locals.floating_ip(port.ip())?;
            Some(SocketAddr::new(ip, port.port()))
        };
        let ports: Vec<_> = ports.iter().filter_map(local).collect();
        self.services.media.keep_free(&ports);
    }

    fn fence(&self, superseded: &[CallId], lease: Instant) {
        for sender in self.command_sender.to_each() {
            // If the queue is full, the next lease names the same calls.
            Order::Fence(superseded.to_vec(), lease).post(&sender);
        }
    }
}

fn skip_take_overs(invite: &mut PendingInvite, take_overs: u32) {
    for dialog in &mut invite.early {
        dialog.skip(SKIPPED_REQUESTS.saturating_mul(take_overs));
    }
}

/// Gives up a call whose peer this node cannot even address.
pub(crate) fn abandon(
    services: &Services,
    id: &CallId,
    record: Option<CallRecord>,
    request: Option<&OutboundRequest>,
    outage: Duration,
) {
    instruments::failover_call("failed");
    // If the former primary may still be carrying the call, `end` gives the call back to it, and no loss is recorded.
    if services.replication.copies().end(id) == End::Report
        && let Some(record) = record
    {
        record_loss(services, record, request, outage);
    }
}

fn record_loss(
    services: &Services,
    record: CallRecord,
    request: Option<&OutboundRequest>,
    outage: Duration,
) {
    let id = record.id.clone();
    let ended = last_carried(&record, outage);
    let calls = services.plane.calls();
    calls.resume(record);
    services.fail_open_transfers(&id);
    calls.end(&id, ended, |record| {
        record.reason = Some(ReasonCode::NodeLost);
        count_attempt(record);
        report_loss(record, request, services);
    });
}
