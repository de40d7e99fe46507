//! A test of round trips fails if it leaves a field out.

use tandem_round_trip::{RoundTrips, Sampler};
use tandem_wire::internal::{HeldReply, Rival};

fn send_rival_without_node(s: &mut Sampler) {
    let rival = Rival {
        room: s.any(),
        node: 0,
    };
    s.send(&HeldReply {
        rivals: vec![rival],
        ..HeldReply::default()
    });
}

#[test]
#[should_panic(expected = r#"left: ["Rival.node"]"#)]
fn field_that_is_never_set_is_named() {
    RoundTrips::new("internal", "Rival").run(send_rival_without_node);
}

#[test]
#[should_panic(expected = "no sample has set")]
fn needless_exception_is_refused() {
    RoundTrips::new("internal", "Rival")
        .except("Rival.node Rival.room")
        .run(send_rival_without_node);
}

#[test]
#[should_panic(expected = "fails with seed 0")]
fn failure_names_its_seed() {
    RoundTrips::without_messages().run(|s| assert!(s.any::<String>().is_empty()));
}
