//! Round trips of rooms, of their participants, and of the search for a room's node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tandem_model::{CallId, OtherParty, SpeechEvent};
use tandem_round_trip::{RoundTrips, assert_same_fields, fill, samples, variant};
use tandem_wire::internal::{self as wire, room_notice::Notice};
use tokio::sync::mpsc;

use super::locator::{Answer, Goal, Location, Purpose, Query, Receipt, Report};
use super::relayed::Entry;
use super::{from_wire, speech, to_wire};
use crate::hosted_room::MovingRoom;
use crate::instance::Instance;
use crate::{
    ChangedCall, ChangedCalls, Checkpoint, Departure, Join, ParticipantKind, ParticipantSink,
    Redispatch, RemovalReason, Replaces, RoomEvent, RoomInfo,
};

samples! { s,
    struct Query { from, room, claims, ignored }
    struct Answer { host, claimant, is_claiming }
    // No other node is asked to place a room for a look-up.
    struct Goal { room, purpose: s.pick(&[Purpose::Open, Purpose::OpenGenerated]), residency, avoided }
    struct Report { from, open, ended }
    // A node compares only the limit of its own instance.
    struct Instance { created_at, residency, entry_nodes, participants, max_participants: 0 }
    struct Receipt { superseded, rivals, lease: Duration::from_secs(s.any::<u32>().into()) }

    struct MovingRoom { name, saved, participants, has_been_entered, is_recorded }
    // The notice `moved` has the destination.
    struct Checkpoint { room, saved, participant, restrictions, destination: None }
    struct Redispatch { attributes: Vec::from_iter(s.any::<BTreeMap<_, _>>()), metadata, agents, at }
    enum Replaces { Anybody, Nobody, OwnCall, SameOrigin(s.any()) }
}

struct NoSink;

impl ParticipantSink for NoSink {
    fn room_event(&self, _: RoomEvent) {}
}

#[test]
fn search() {
    RoundTrips::new(
        "internal",
        "FindRequest FindReply PlaceRoomRequest PlaceRoomReply HeldRequest RoomOccupancy HeldReply Rival",
    )
    .run(|s| {
        let (query, answer, goal): (Query, Answer, Goal) = s.any();
        let read = from_wire::query(query.from, s.send(&to_wire::query(&query)));
        assert_eq!(read.expect("valid"), query);
        assert_eq!(from_wire::answer(s.send(&to_wire::answer(answer))), answer);
        let read = from_wire::goal(s.send(&to_wire::goal(&goal)));
        assert_eq!(read.expect("valid"), goal);
        let node = s.any();
        for (location, expected) in [
            (Location::Here, Location::Elsewhere(1)),
            (Location::Elsewhere(node), Location::Elsewhere(node)),
            (Location::Outside(node), Location::Outside(node)),
        ] {
            let reply = to_wire::location(1, location).expect("a host");
            assert_eq!(from_wire::location(s.send(&reply)), expected);
        }

        let (report, receipt): (Report, Receipt) = s.any();
        let read = from_wire::report(report.from, s.send(&to_wire::report(&report)));
        assert_eq!(read.expect("valid"), report);
        let read = from_wire::receipt(s.send(&to_wire::receipt(&receipt)));
        assert_eq!(read.expect("valid"), receipt);
    });
}

#[test]
fn rooms() {
    RoundTrips::new(
        "internal",
        "AdoptRequest RecordingState RoomState RoomSettings AgentSettings DispatchState JobState AssignmentState
         Checkpoint Restrictions ParticipantInfo PermissionInfo TrackInfo RoomInfo",
    )
    .run(|s| {
        let (room, checkpoint, info): (MovingRoom, Checkpoint, RoomInfo) = s.any();
        let read = from_wire::checkpoint(&checkpoint.room, s.send(&to_wire::checkpoint(&checkpoint)));
        assert_eq!(read, Some(checkpoint));

        let read = from_wire::moving_room(s.send(&to_wire::moving_room(&room))).expect("valid");
        assert_same_fields!(read, room, MovingRoom { name, saved, participants, has_been_entered, is_recorded });

        let read = from_wire::room(s.send(&to_wire::room(&info)));
        assert_eq!(read.expect("valid"), info);
    });
}

#[test]
fn entry() {
    RoundTrips::new("internal", "EnterRequest")
        // The task of the join adds these, and the room's node reads them as they are.
        .except(
            "EnterRequest.session EnterRequest.relay_address EnterRequest.codec EnterRequest.suppresses_noise
             EnterRequest.former EnterRequest.follows_move",
        )
        .run(|s| {
            let join = fill!(s, Join {
                room, identity, name, metadata, attributes, room_config, former_room, restrictions, replaces, residency, at,
                // WebRTC clients enter through signalling, and the room's node has a leg and a sink of its own.
                kind: s.pick(&[ParticipantKind::Sip, ParticipantKind::Stream]), client: None, leg: None,
                sink: Arc::new(NoSink),
            });
            let entry = Entry {
                gateway: s.any(),
                request: s.send(&to_wire::enter(&join)),
                notices: mpsc::channel(1).0,
            };
            let read = entry.join(Arc::new(NoSink)).expect("valid");
            assert_same_fields!(read, join, Join {
                room, identity, name, metadata, attributes, kind, room_config, former_room, restrictions, replaces,
                residency, at; client, leg, sink
            });
        });
}

#[test]
fn changes() {
    RoundTrips::new("internal", "RedispatchRequest RemovedCalls Removed Speech").run(|s| {
        let (session, change): (u64, Redispatch) = s.any();
        let message = s.send(&to_wire::redispatch(session, change.clone()));
        assert_eq!(message.session, session);
        assert_eq!(from_wire::redispatch(message), change);

        // A removed participant has no version.
        let calls = s.any::<BTreeMap<CallId, u64>>().into_iter().map(|(id, node)| ChangedCall {
            id,
            gateway: Some(node),
            version: None,
        });
        let calls = ChangedCalls(calls.collect());
        assert_eq!(from_wire::removed_calls(s.send(&to_wire::removed_calls(&calls, 1))), calls);

        let event: SpeechEvent = s.any();
        assert_eq!(speech::from_wire(s.send(&speech::to_wire(event)), Duration::ZERO), event);

        let (why, state): (RemovalReason, OtherParty) = s.any();
        for (notice, event) in [
            (Notice::Removed(to_wire::removed(why)), RoomEvent::Removed(why)),
            (Notice::OtherParty(to_wire::other_party(state).into()), RoomEvent::OtherParty(state)),
        ] {
            let notice = Some(notice);
            assert_eq!(from_wire::event(s.send(&wire::RoomNotice { notice })), Some(event));
        }

        let sent = variant!(s, Departure {
            Left, Rejoining, Rejected, Unavailable, TrunkFailed, Removed(s.any()), Lost, AgentError, Shutdown,
        });
        // A gateway never gives these reasons: the room's node finds them by itself.
        let is_of_room = matches!(sent, Departure::Removed(_) | Departure::Lost | Departure::AgentError | Departure::Shutdown);
        let expected = if is_of_room { Departure::Left } else { sent };
        assert_eq!(from_wire::departure(to_wire::departure(sent)), expected);
    });
}
