//! Pings, and the budget for reading.

use std::time::Duration;

use tandem_stream_proto::{ProtocolError, Watchdog};

#[test]
fn ping_without_pong_ends_the_stream() {
    let mut watchdog = Watchdog::new(Duration::from_secs(3));
    assert_eq!(watchdog.handle_tick(), Ok(true));
    watchdog.handle_pong();
    let ticks = [(); 5].map(|()| watchdog.handle_tick());
    assert_eq!(
        ticks,
        [
            Ok(false),
            Ok(true),
            Ok(false),
            Ok(false),
            Err(ProtocolError::Stalled)
        ]
    );
}

#[test]
fn flood_waits_for_the_next_tick() {
    let mut watchdog = Watchdog::new(Duration::from_secs(3));
    for _ in 0..8_192 {
        assert!(watchdog.may_read());
        watchdog.count_message(0);
    }
    assert!(!watchdog.may_read());
    watchdog.handle_tick().expect("no ping is open");
    assert!(watchdog.may_read());
}
