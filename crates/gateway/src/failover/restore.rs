//! Rebuilds a call from its saved facts.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_call::{Call, InboundCall, Input, Liveness, OutboundCall, Resumption};
use tandem_coordination::phones::DialogState;
use tandem_dispatch::BuiltInRule;
use tandem_model::{DispatchRule, DispatchRuleId, ReasonCode};
use tandem_rtp_io::Reservation;
use tandem_rtp_proto::sdp;
use tandem_sip_proto::{DialogClient, Endpoint, Flow};
use tandem_telemetry::instruments;
use tracing::Span;

use super::resumer::abandon;
use super::{CallFailover, Reinvite, SavedCall};
use crate::announcement::Announcement;
use crate::call_spans::CallSpans;
use crate::dtmf::DtmfFilter;
use crate::gateway::Gateway;
use crate::hold::CallHold;
use crate::live::{CallMedia, Inbound, LiveCall, Side};
use crate::login::outbound_login;
use crate::outgoing::{Outbound, owner};
use crate::session::Session;

impl Gateway {
    /// Adds the call, and sends its re-INVITE.
    pub(super) fn restore(
        &mut self,
        mut saved: SavedCall,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let id = saved.record.id.clone();
        if let Some(&stale) = self.slot_by_id.get(&id) {
            // The call returns before this node has learned that it was away. The copy is that of the new epoch.
            self.calls[stale].failover.has_copy = false;
            self.drop_call(stale, ReasonCode::TakenOver, endpoint, now);
        }
        let Some(side) = self.restore_side(&saved, flow, endpoint) else {
            return abandon(&self.services.coordination, &id, Some(saved.record));
        };
        let account = saved
            .record
            .verdict
            .as_ref()
            .and_then(|verdict| verdict.account.as_ref());
        saved.facts.account = account.and_then(|id| {
            self.services
                .plane
                .catalog()
                .accounts()
                .by_id(id.as_str())
                .cloned()
        });
        let is_account_deleted = account.is_some() && saved.facts.account.is_none();
        let request = saved.request.as_ref().filter(|_| saved.has_login);
        let login = request
            .and_then(|request| outbound_login(request, self.services.plane.vault()).ok()?);
        self.services.plane.calls().resume(saved.record.clone());
        instruments::call_began();
        let call = self.restore_call(saved, side, flow, now);
        let slot = self.calls.insert(Box::new(call));
        let call = &mut self.calls[slot];
        call.requests = DialogClient::new(owner(slot), None, rand::random());
        call.pin_dialog_of_phone();
        if let Some(login) = login {
            call.requests.log_in(login);
        }
        self.services.capture_begun(call);
        self.services.report_dialog(call, DialogState::Confirmed);
        self.slot_by_id.insert(id, slot);
        self.shared.add_call();
        // The responses of the peer must not queue behind a flood.
        self.verify_source(flow.peer.ip(), now);
        self.open_leg(slot);
        self.drive(slot, endpoint, now);
        self.revocations.reset();
        if is_account_deleted {
            let input = Input::HangupRequested(ReasonCode::AccountDisabled);
            self.feed(slot, input, endpoint, now);
        }
    }

    fn restore_side(&self, saved: &SavedCall, flow: Flow, endpoint: &Endpoint) -> Option<Side> {
        let dialog = saved
            .dialog
            .clone()
            .resume(flow)
            .with_refused_networks(endpoint.refused_networks());
        if let Some(request) = saved.request.clone() {
            let host = self
                .config
                .host_name(request.dial.trunk.options.as_deref(), flow);
            let outbound =
                Outbound::resumed(request, dialog.with_host_name(host), self.resolver.clone()?);
            return Some(Side::Outbound(Box::new(outbound)));
        }
        let (catalog, verdict) = (
            self.services.plane.catalog(),
            saved.record.verdict.as_ref()?,
        );
        let trunk = verdict
            .trunk
            .as_ref()
            .and_then(|id| catalog.inbound_trunk(id));
        let rule = verdict.rule.as_ref().and_then(|id| {
            catalog
                .dispatch_rule(id)
                .or_else(|| Some(BuiltInRule::of(id.as_str())?.rule()))
        });
        let terms = trunk.and_then(|trunk| trunk.spec.options.as_deref());
        Some(Side::Inbound(Box::new(Inbound {
            dialog: dialog.with_host_name(self.config.host_name(terms, flow)),
            invite: None,
            reliable: None,
            trunk: trunk.cloned(),
            rule: rule.cloned().unwrap_or_else(blank_rule),
            pending_join: None,
        })))
    }

    fn restore_call(&self, saved: SavedCall, side: Side, flow: Flow, now: Instant) -> LiveCall {
        let age = tandem_telemetry::now()
            .unix_nanos
            .saturating_sub(saved.record.times.started.unix_nanos);
        let began = now.checked_sub(Duration::from_nanos(age)).unwrap_or(now);
        let ends_at = began + saved.max_duration;
        let (state_machine, direction) = match &side {
            Side::Inbound(_) => (
                Call::Inbound(InboundCall::resumed(
                    self.call_config(None, false, flow),
                    ends_at,
                )),
                "inbound",
            ),
            Side::Outbound(_) => (Call::Outbound(OutboundCall::resumed(ends_at)), "outbound"),
        };
        let media = self.restore_media(&saved, flow);
        let reinvite = Reinvite {
            attempts: Resumption::new(
                self.services
                    .coordination
                    .replication()
                    .is_contested(&saved.record.id),
                now,
            ),
            session: saved.session,
            session_expires: saved.session_expires,
        };
        LiveCall {
            spans: CallSpans::new(&saved.record.id, direction, &Span::none()),
            id: saved.record.id,
            state_machine,
            side,
            // Replaced when the call has its slot.
            requests: DialogClient::new(0, None, 0),
            flow,
            facts: saved.facts,
            media,
            peer_addresses: saved.peer_addresses,
            has_sought_peer: false,
            dtmf: DtmfFilter::default(),
            session: Session::default(),
            participant: None,
            hold: CallHold::default(),
            announcement: Announcement::default(),
            requested_fields: None,
            transfer: None,
            referral: None,
            began,
            deadline: None,
            final_status: 200,
            closing: None,
            failover: CallFailover {
                has_copy: true,
                has_moved: saved.has_moved,
                reinvite: Some(Box::new(reinvite)),
                entry: saved.entry.map(Box::new),
                ..CallFailover::default()
            },
        }
    }

    /// A full gateway reserves no port. The call then ends with a BYE.
    fn restore_media(&self, saved: &SavedCall, flow: Flow) -> CallMedia {
        let (bind, advertised) = self.config.media_ips(flow);
        let has_room = self.shared.calls() < self.config.max_calls;
        let reservation = has_room
            .then(|| self.services.media.reserve(bind, advertised).ok())
            .flatten();
        CallMedia {
            session: sdp::Session::new(saved.session.policy.clone(), saved.session.seed.clone()),
            stream: None,
            offer: None,
            local: reservation
                .as_ref()
                .map_or(flow.local, Reservation::address),
            reservation,
            trust: saved.trust,
            host: None,
            leg: None,
            liveness: Liveness::default(),
        }
    }
}

/// Stands in for a rule that was deleted during the call. Room, participant and codecs come from the saved facts.
fn blank_rule() -> Arc<DispatchRule> {
    // A built-in rule has no settings, and only its id gives it a meaning.
    let mut rule = DispatchRule::clone(BuiltInRule::Account.rule());
    rule.id = DispatchRuleId::from_random(0);
    rule.spec.hide_phone_number = true;
    Arc::new(rule)
}
