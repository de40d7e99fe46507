//! Routes a recorded call again with the settings before and after a change, to show whether the change would affect
//! it. A `Routing` is one such state of the catalog, with its matcher.

use tandem_call_log::{CallRecord, Direction};
use tandem_control_plane::Vault;
use tandem_dispatch::{
    Attempt, CallPath, CallPathInput, PinInput, Routed, Routing, Verdict, merged_media,
};
use tandem_model::{Auth, DestinationKind, InboundTrunk, ReasonCode, Region, RuleDestination};
use tandem_wire::admin as wire;

use super::evidence::Evidence;
use super::numbers::recorded_request;
use super::offer::Offer;
use super::{ExplainService, to_wire};

/// The result of routing a call with one state of the catalog.
pub(super) struct Replayed {
    pub(super) routing: wire::CallRouting,
    /// `None` if the call reaches no destination.
    parties: Option<Parties>,
}

/// All that serves a call at the end of its path. `CallRouting` has less, because it shortens long documents.
#[derive(PartialEq, Eq)]
struct Parties {
    /// `None` for a room, whose name is compared by itself.
    destination: Option<RuleDestination>,
    callback_url: Option<String>,
    /// These may join beside another destination.
    agents: Vec<String>,
}

impl Parties {
    fn from_path(path: &CallPath) -> Option<Self> {
        let spec = &path.last_rule().spec;
        Some(Self {
            destination: Some(path.destination()?)
                .filter(|destination| destination.kind() != DestinationKind::Room),
            callback_url: spec.callback_url().map(str::to_owned),
            agents: spec.room.agent_names(),
        })
    }
}

/// The matcher's input for a recorded inbound call.
pub(super) fn attempt<'a>(record: &'a CallRecord, vault: &Vault) -> Attempt<'a> {
    let verdict = record.verdict.as_ref();
    let pin = match verdict.map_or(PinInput::NotAsked, |verdict| verdict.pin) {
        // The vault key may have been rotated since the call.
        PinInput::Entered(tag) => PinInput::Entered(vault.retag(tag)),
        pin @ (PinInput::NotAsked | PinInput::Skipped) => pin,
    };
    Attempt {
        called: record.parties.to.as_str(),
        caller: record.parties.from.as_str(),
        source: record.parties.source.ip(),
        pin,
        authenticated: None,
        is_private: verdict.is_some_and(|verdict| verdict.is_private),
        account: verdict.and_then(|verdict| verdict.account.as_ref()),
    }
}

/// Names the differences. Another rule with the same effect is no difference.
pub(super) fn changes(before: &Replayed, after: &Replayed) -> Vec<String> {
    // A call that loses its destination, or gains one, has another outcome.
    let parties = before.parties.as_ref().zip(after.parties.as_ref());
    let before = &before.routing;
    let after = &after.routing;
    let all = [
        ("outcome", before.verdict != after.verdict),
        ("trunk", before.trunk_id != after.trunk_id),
        ("path", !steps(before).eq(steps(after))),
        ("room", before.room_name != after.room_name),
        (
            "destination",
            parties.is_some_and(|(one, other)| one != other),
        ),
    ];
    let changed = all.into_iter().filter(|(_, differs)| *differs);
    changed.map(|(name, _)| name.to_owned()).collect()
}

/// The exits and targets of a path. A rule counts by its id, so that a new name changes nothing.
fn steps(routing: &wire::CallRouting) -> impl Iterator<Item = [&str; 2]> {
    routing.path.iter().map(|hop| {
        let target = if hop.next_rule_id.is_empty() {
            &hop.target
        } else {
            &hop.next_rule_id
        };
        [hop.exit.as_str(), target.as_str()]
    })
}

impl ExplainService {
    /// The routing of a call before and after a change, if it arrives at the same time, and the peer behaves as it did.
    /// `region` is that of the call's gateway, and may be empty.
    pub(super) fn replay(
        &self,
        record: &CallRecord,
        region: &str,
        before: &Routing,
        after: &Routing,
    ) -> (Replayed, Replayed) {
        if record.direction == Direction::Outbound {
            return (outbound(record, before), outbound(record, after));
        }
        let call = attempt(record, self.plane.vault());
        let has_failed = record.reason == Some(ReasonCode::AuthFailed);
        // A change can give a trunk to the number in the Request-URI, or a country to a national number.
        let requested = recorded_request(record);
        let read_before = before.read_numbers(&call, &requested);
        let read_after = after.read_numbers(&call, &requested);
        let input = CallPathInput::from_record(record.times.started, &record.details.path)
            .with_call_id(record.id.clone())
            .in_region(Region::try_new(region).ok());
        let before = before.route(&read_before.of(&call), &input, |_| !has_failed);
        // Digests are not kept. The peer is assumed to have the credentials that it needs before the change.
        let known = before.trunk().map(|trunk| &trunk.spec.auth);
        let known = known.filter(|auth| auth.password.is_some());
        let after = after.route(&read_after.of(&call), &input, |trunk: &InboundTrunk| {
            !has_failed && known.is_some_and(|known| self.is_same_login(known, &trunk.spec.auth))
        });
        // The last rule has the media options of the first, and may require encryption in addition.
        let media = |routed: &Routed| {
            routed
                .last_rule()
                .map(|rule| merged_media(routed.trunk(), rule))
        };
        // Reading a trace costs more than all the rest, and most changes leave the media options alone.
        let offer =
            (media(&before) != media(&after) || record.final_status == Some(488)).then(|| {
                let sip_call_id = std::iter::once(&*record.sip_call_id);
                let traced = Evidence::of(
                    self.records
                        .capture()
                        .read_call(record.id.project(), sip_call_id),
                )
                .offer();
                traced.or_else(|| Offer::of_record(record))
            });
        let offer = offer.flatten();
        let outcome = |routed: &Routed| {
            let mut routing = to_wire::routing(routed);
            let rejection = if routed.decision.verdict == Verdict::Challenge {
                // A peer with credentials would answer the challenge, and fail. One without stops at the challenge.
                known.map(|_| ReasonCode::AuthFailed)
            } else {
                offer
                    .as_ref()
                    .and_then(|offer| offer.rejection(&media(routed)?))
            };
            if let Some(reason) = rejection {
                routing.verdict = reason.code().to_owned();
                routing.room_name.clear();
                routing.path.clear();
                routing.destination = None;
            }
            let path = routed.path().filter(|_| rejection.is_none());
            Replayed {
                routing,
                parties: path.and_then(Parties::from_path),
            }
        };
        (outcome(&before), outcome(&after))
    }

    fn is_same_login(&self, one: &Auth, other: &Auth) -> bool {
        // Each sealing of a password gives other bytes.
        let open = |auth: &Auth| self.plane.vault().open(auth.password.as_ref()?).ok();
        one.username == other.username
            && (one.password == other.password || open(one) == open(other))
    }
}

/// The request of an outbound call names its trunk and room, so only the loss of the trunk changes it.
fn outbound(record: &CallRecord, routing: &Routing) -> Replayed {
    let id = record
        .verdict
        .as_ref()
        .and_then(|verdict| verdict.trunk.as_ref());
    let trunk = id.and_then(|id| routing.catalog().outbound_trunk(id));
    let is_lost = id.is_some() && trunk.is_none();
    let routing = wire::CallRouting {
        verdict: if is_lost { "unknown-trunk" } else { "place" }.to_owned(),
        trunk_id: trunk.map(|trunk| trunk.id.to_string()).unwrap_or_default(),
        trunk_name: trunk
            .map(|trunk| trunk.spec.name.to_string())
            .unwrap_or_default(),
        ..wire::CallRouting::default()
    };
    Replayed {
        routing,
        parties: None,
    }
}
