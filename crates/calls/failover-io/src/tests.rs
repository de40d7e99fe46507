use std::fs;
use std::path::Path;
use std::sync::Arc;

use tandem_control_plane::Vault;
use tandem_disk::{Durability, Journal, OnDamage};
use tandem_failover::{Batch, CallCopy, Config, FloatingPort, PortState, Process, Protocol};
use tandem_model::{AnchoredClock, Region, Residency, Timestamp};
use tandem_tasks::CancellationToken;
use tandem_wire::internal as wire;

use crate::journal::CallFile;
use crate::*;

const HOUR: Duration = Duration::from_secs(3_600);
/// The time of a call's clock, which is decades away from the wall clock.
const CALL_TIME: Timestamp = Timestamp {
    unix_nanos: 1 << 58,
};
/// More than a busy machine delays a test.
const MARGIN: Duration = Duration::from_secs(60);
const PRIMARY: Process = Process {
    node: 1,
    incarnation: 7,
};

fn id(number: usize) -> CallId {
    CallId::from_random(number as u128)
}

fn saved(residency: Residency) -> Saved {
    Saved {
        floating_port: None,
        clock: None,
        is_ringing: false,
        state: "an SRTP key".into(),
        residency,
        outline: "an outline".into(),
    }
}

#[test]
fn outline_survives_its_encoding() {
    let vault = Vault::from_key([1; 32]);
    let eu = Residency::within([Region::try_new("eu").expect("a region")]);
    let mut outlined = CallCopy {
        saved: saved(eu),
        ..CallCopy::default()
    };
    outlined.saved.state.clear();
    let batch = Batch {
        saved: vec![(id(1), outlined.clone())],
        ..Batch::default()
    };
    let sealed = to_wire::batch(batch, &vault, Instant::now());
    let read = from_wire::batch(sealed, &vault, Instant::now()).expect("a batch");
    assert!(read.saved[0].1.saved == outlined.saved);
}

fn with_clock(read_at: Instant) -> Saved {
    Saved {
        clock: Some(AnchoredClock::new(CALL_TIME, read_at)),
        ..saved(Residency::ANYWHERE)
    }
}

fn batch_with(saved: Saved) -> Batch {
    let copy = CallCopy {
        saved,
        ..CallCopy::default()
    };
    Batch {
        saved: vec![(id(1), copy)],
        ..Batch::default()
    }
}

/// How far the clock of a call has run from `CALL_TIME`.
fn age(copy: &CallCopy) -> Duration {
    let clock = copy.saved.clock.expect("a clock");
    clock.time_at(Instant::now()).abs_diff(CALL_TIME)
}

#[test]
fn clock_of_a_call_runs_on_at_the_receiver() {
    let saved_at = Instant::now();
    let message = to_wire::batch_message(batch_with(with_clock(saved_at)), saved_at + HOUR);
    // The monotonic clocks of two hosts are unrelated.
    let arrived_at = saved_at + 100 * HOUR;
    let batch = from_wire::batch_made_at(message, arrived_at).expect("a batch");
    let clock = batch.saved[0].1.saved.clock.expect("a clock");
    assert_eq!(
        clock.time_at(arrived_at + HOUR),
        CALL_TIME.saturating_add(2 * HOUR)
    );
}

fn set_file_back(path: &Path, time: Duration) {
    let file = fs::File::open(path).expect("opened");
    let modified = file.metadata().and_then(|file| file.modified());
    file.set_modified(modified.expect("a time") - time)
        .expect("set");
}

#[test]
fn setting_the_wall_clock_does_not_age_the_journal() {
    let dir = tempfile::tempdir().expect("a directory");
    let (path, vault) = (dir.path().join("calls"), Vault::from_key([1; 32]));
    let copies = CallCopies::new(PRIMARY);
    copies.save(&id(1), with_clock(Instant::now()));
    CallFile::new(path.clone(), vault.clone())
        .write(&copies, HOUR, Instant::now())
        .expect("written");
    set_file_back(&path, HOUR);

    let recovered = CallFile::read(&path, &vault).expect("read");
    assert!(recovered.age < MARGIN);
    assert!(age(&recovered.copies()[&id(1)]) < MARGIN);
}

#[test]
fn journal_of_another_boot_has_the_age_of_its_file() {
    let dir = tempfile::tempdir().expect("a directory");
    let (path, vault) = (dir.path().join("calls"), Vault::from_key([1; 32]));
    let now = Instant::now();
    let frame = |batch, uptime: Duration| {
        let written_at = wire::HostUptime {
            boot_id: "an earlier boot".to_owned(),
            nanos: u64::try_from(uptime.as_nanos()).expect("a short time"),
        };
        let message = wire::CopyBatch {
            written_at: Some(written_at),
            ..to_wire::batch_message(batch, now)
        };
        to_wire::seal(&message, &vault).to_vec()
    };
    // The call was saved two hours before the last write.
    let frames = [
        frame(batch_with(with_clock(now)), Duration::ZERO),
        frame(Batch::default(), 2 * HOUR),
    ];
    Journal::new(path.clone(), Durability::Unsynced)
        .replace(frames)
        .expect("written");
    set_file_back(&path, HOUR);

    let recovered = CallFile::read(&path, &vault).expect("read");
    assert!(recovered.age.abs_diff(HOUR) < MARGIN);
    assert!(age(&recovered.copies()[&id(1)]).abs_diff(3 * HOUR) < MARGIN);
}

#[test]
fn release_0_3_0_names_a_floating_address_by_its_private_side() {
    let mut copy = CallCopy::default();
    copy.saved.floating_port = Some(FloatingPort {
        address: ([203, 0, 113, 10], 10_000).into(),
        local_ip: [10, 0, 0, 100].into(),
        state: PortState::Active,
    });
    let mut message = to_wire::call_copy(copy.clone(), Instant::now());
    assert_eq!(from_wire::floating_port(&message), copy.saved.floating_port);
    assert_eq!(message.floating_port, "10.0.0.100:10000");

    message.floating_ip.clear();
    let port = from_wire::floating_port(&message).expect("a port");
    assert_eq!(port.address.to_string(), "10.0.0.100:10000");
}

#[test]
fn journal_is_encrypted_and_survives_torn_writes() {
    let dir = tempfile::tempdir().expect("a directory");
    let (path, vault) = (dir.path().join("calls"), Vault::from_key([1; 32]));
    let mut journal = CallFile::new(path.clone(), vault.clone());
    let copies = CallCopies::new(PRIMARY);
    let [first, mut whole] = [1, 2].map(|call| {
        copies.end(&id(call - 1));
        copies.save(&id(call), saved(Residency::ANYWHERE));
        journal
            .write(&copies, HOUR, Instant::now())
            .expect("written");
        fs::read(&path).expect("read")
    });
    let read = |octets: &[u8]| {
        fs::write(&path, octets).expect("written");
        CallFile::read(&path, &vault)
            .ok()
            .map(|recovered| recovered.copies().keys().cloned().collect())
    };
    assert!(!String::from_utf8_lossy(&whole).contains("SRTP"));
    assert_eq!(read(&whole), Some(vec![id(2)]));
    for length in first.len()..whole.len() {
        assert_eq!(read(&whole[..length]), Some(vec![id(1)]));
    }
    whole[first.len() + 20] ^= 1;
    assert_eq!(read(&whole), None);
}

/// The calls of which any frame of the file has a state.
fn written_calls(path: &Path, vault: &Vault) -> Vec<CallId> {
    let mut calls = Vec::new();
    Journal::read(path, OnDamage::Fail, |frame| {
        let batch = from_wire::batch(frame.into(), vault, Instant::now()).expect("a batch");
        calls.extend(batch.saved.into_iter().map(|(id, _)| id));
        Ok(())
    })
    .expect("read");
    calls
}

#[test]
fn ended_call_leaves_the_journal_by_age() {
    let dir = tempfile::tempdir().expect("a directory");
    let (path, vault) = (dir.path().join("calls"), Vault::from_key([1; 32]));
    let mut journal = CallFile::new(path.clone(), vault.clone());
    let copies = CallCopies::new(PRIMARY);
    let start = Instant::now();
    let mut write = |now| {
        journal.write(&copies, HOUR, now).expect("written");
        (written_calls(&path, &vault), journal.expiry(HOUR))
    };
    copies.save(&id(1), saved(Residency::ANYWHERE));
    assert_eq!(write(start), (vec![id(1)], None));
    copies.end(&id(1));

    assert_eq!(write(start), (vec![id(1)], Some(start + HOUR)));
    assert_eq!(write(start + HOUR), (vec![], None));
}

#[tokio::test]
async fn purge_leaves_only_live_calls() {
    let dir = tempfile::tempdir().expect("a directory");
    let (path, vault) = (dir.path().join("calls"), Vault::from_key([1; 32]));
    let journal = CallFile::new(path.clone(), vault.clone());
    let copies = Arc::new(CallCopies::new(PRIMARY));
    copies.enable(Protocol::new(PRIMARY, Config::default()), Config::default());
    for call in [1, 2] {
        copies.save(&id(call), saved(Residency::ANYWHERE));
    }
    let stopping = CancellationToken::new();
    let writer = std::thread::spawn({
        let copies = Arc::clone(&copies);
        let stopping = stopping.clone();
        move || writer::write_changes(&copies, journal, &stopping)
    });

    for (ended, left) in [(0, vec![id(1), id(2)]), (1, vec![id(2)]), (2, vec![])] {
        copies.end(&id(ended));
        assert_eq!(copies.purge().await, Ok(()));
        assert_eq!(written_calls(&path, &vault), left);
    }
    stopping.cancel();
    copies.wake_writer();
    writer.join().expect("no panic");
}
