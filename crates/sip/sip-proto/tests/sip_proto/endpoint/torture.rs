//! How the transaction layer handles the 49 messages of RFC 4475.

use std::time::Duration;

use tandem_sip_proto::Event;

use crate::endpoint::rig::{Rig, udp};

/// The outcome of a message.
#[derive(Clone, PartialEq, Eq, Debug)]
enum End {
    /// Answered by the endpoint with this status.
    Answered(u16),
    /// Reported to the user. The gateway then looks for a matching rule or dialog.
    User,
    /// Ignored.
    Silence,
}
use End::{Answered, Silence, User};

const EXPECTED: [(&str, End); 49] = [
    ("badaspec", User),
    ("badbranch", User),
    ("baddate", User),
    ("baddn", User),
    ("badinv01", Answered(400)),
    ("badvers", Answered(505)),
    ("bcast", Silence),
    ("bext01", Answered(420)),
    ("bigcode", Silence),
    ("clerr", Answered(400)),
    ("cparam01", User),
    ("cparam02", User),
    ("dblreq", User),
    ("esc01", User),
    ("esc02", Answered(501)),
    ("escnull", User),
    ("escruri", User),
    ("insuf", Answered(400)),
    ("intmeth", Answered(501)),
    ("inv2543", User),
    ("invut", Answered(415)),
    ("longreq", User),
    ("ltgtruri", User),
    ("lwsdisp", User),
    ("lwsruri", Answered(400)),
    ("lwsstart", User),
    ("mcl01", Answered(400)),
    ("mismatch01", Answered(400)),
    ("mismatch02", Answered(400)),
    ("mpart01", Answered(405)),
    ("multi01", Answered(400)),
    ("ncl", Answered(400)),
    ("noreason", Silence),
    ("novelsc", Answered(416)),
    ("quotbal", Answered(400)),
    ("regaut01", User),
    ("regbadct", User),
    ("regescrt", User),
    ("scalar02", Answered(400)),
    ("scalarlg", Silence),
    ("sdp01", Answered(406)),
    ("semiuri", User),
    ("transports", User),
    ("trws", User),
    ("unkscm", Answered(416)),
    ("unksm2", User),
    ("unreason", Silence),
    ("wsinv", User),
    ("zeromf", User),
];

fn end_of(name: &str) -> End {
    let path = format!("{}/tests/torture/{name}.dat", env!("CARGO_MANIFEST_DIR"));
    let octets = std::fs::read(path).expect("a message of the corpus");
    let mut rig = Rig::new();
    let sent = rig.receive_on(udp(), octets.into());
    match (&sent[..], &rig.events()[..]) {
        ([], []) => Silence,
        ([answer], []) => Answered(answer.status()),
        ([], [Event::Request { .. }]) => User,
        other => panic!("{name}: {other:?}"),
    }
}

#[test]
fn outcome_of_each_message() {
    let wrong: Vec<_> = EXPECTED
        .iter()
        .map(|(name, expected)| (name, expected, end_of(name)))
        .filter(|(_, expected, got)| *expected != got)
        .collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn no_state_remains() {
    let mut rig = Rig::new();
    for (name, _) in EXPECTED {
        let path = format!("{}/tests/torture/{name}.dat", env!("CARGO_MANIFEST_DIR"));
        let octets = std::fs::read(path).expect("a message of the corpus");
        rig.receive_on(udp(), octets.into());
        for event in rig.events() {
            if let Event::Request { tx, .. } = event {
                let reply = tandem_sip_proto::Reply::new(404).to_tag("b1");
                assert_eq!(rig.respond(tx, &reply).len(), 1, "{name}");
            }
        }
    }
    rig.advance(Duration::from_secs(33));
    rig.assert_empty();
}
