//! Events for observers outside the room.

use tandem_model::RoomConfig;
use tandem_room::{Departure, EndReason, Lifecycle, RemovalReason, Room};

use crate::support::{Observed, TIMEOUTS, audio, phone, sid, web};

#[test]
fn client_joins_once_its_media_flows() {
    use Lifecycle::{Aborted, Finished, Joined, Left, Published, Started, Unpublished};
    let mut room = Observed::new("r", &RoomConfig::default());
    room.change(Room::observe);
    room.join(web(1), vec![audio(1)]).expect("joined");
    room.join(web(2), vec![audio(2)]).expect("joined");
    room.leave(&sid(2));
    room.change(|room| room.set_connected(&sid(1)));
    room.change(|room| room.set_connected(&sid(1)));
    room.leave(&sid(1));
    room.wait(TIMEOUTS.departure);
    let events = &room.lifecycle[..];
    let is_expected = matches!(
        events,
        [
            Started,
            Aborted(..),
            Joined(_),
            Published(..),
            Unpublished(..),
            Left(..),
            Finished(EndReason::Idle)
        ]
    );
    assert!(is_expected, "{events:?}");
}

#[test]
fn deletion_ends_tracks_and_participants_first() {
    use Lifecycle::{Finished, Left, Unpublished};
    let mut room = Observed::new("r", &RoomConfig::default());
    room.change(Room::observe);
    room.join(phone(1), vec![audio(1)]).expect("joined");
    room.lifecycle.clear();
    room.change(Room::delete);
    let [
        Unpublished(..),
        Left(_, reason),
        Finished(EndReason::Deleted),
    ] = room.lifecycle[..]
    else {
        panic!("{:?}", room.lifecycle);
    };
    assert_eq!(reason, Departure::Removed(RemovalReason::RoomDeleted));
}
