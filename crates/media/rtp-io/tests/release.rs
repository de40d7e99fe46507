//! The only test of this file, so that no other test opens file descriptors in its process.

mod support;

use std::time::Duration;

use support::{HOST, ToneLeg, engine, talk};
use tandem_rtp_io::{MediaEvent, MixId};
use tandem_rtp_proto::Codec;
use tandem_test_kit::wait_until;

fn descriptors() -> usize {
    std::fs::read_dir("/proc/self/fd").expect("Linux").count()
}

#[test]
fn closed_legs_release_sockets_and_quarantine_ports() {
    let (media, owner, events) = engine(|config| {
        config.quarantine = Duration::from_secs(3600);
    });
    let before = descriptors();
    let mut phones: Vec<ToneLeg> = (0..10)
        .map(|cookie| ToneLeg::call(&media, Codec::Pcmu, 440.0, cookie))
        .collect();
    for (phone, mix) in phones.iter().zip([1, 1, 2, 2, 3, 3, 4, 5, 5, 5]) {
        media.join(phone.leg, MixId(mix));
    }
    talk(&mut phones, Duration::from_millis(200));
    wait_until("two descriptors a leg, and one a phone", || {
        descriptors() == before + 10 * 3
    });
    assert_eq!(media.ports_in_use(), 10);
    for phone in &phones {
        media.close(phone.leg);
    }
    for phone in 0..10 {
        events.wait(|(cookie, event)| *cookie == phone && matches!(event, MediaEvent::Closed(_)));
    }
    let used: Vec<_> = phones.iter().map(|phone| phone.engine).collect();
    drop(phones);
    assert_eq!(media.ports_in_use(), 0);
    wait_until("every descriptor is closed", || descriptors() == before);
    let fresh: Vec<_> = (0..40)
        .map(|_| media.reserve(*HOST, *HOST).expect("a port"))
        .collect();
    assert!(
        fresh.iter().all(|port| !used.contains(&port.address())),
        "quarantine"
    );
    assert!(
        media.reserve(*HOST, *HOST).is_err(),
        "the other ten are in quarantine"
    );
    drop(fresh);
    owner.shutdown();
    wait_until("the engine's own descriptors are closed", || {
        descriptors() < before
    });
}
