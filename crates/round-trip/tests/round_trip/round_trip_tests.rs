//! The saved forms of cores. Those are default members, and so cannot use this crate in their own tests.

use tandem_round_trip::RoundTrips;
use tandem_twiml::{Cookies, Verb, parse_saved, write_saved};

#[test]
fn saved_script() {
    RoundTrips::without_messages().run(|s| {
        let verbs: Vec<Verb> = s.any();
        assert_eq!(parse_saved(&write_saved(&verbs)), Some(verbs));
        let cookies: Cookies = s.any();
        assert!(Cookies::resumed(&cookies.save()) == cookies);
    });
}
