use prost::Message as _;
use tempfile::tempdir;
use tokio::sync::mpsc;

use super::*;
use crate::generated::raft::{BaseHead, SnapshotHead};
use crate::store::record_file::Writer;

fn open(dir: &Path) -> Journal {
    let (open, _) = mpsc::channel(1);
    Journal::open(dir, open).expect("opens")
}

fn envelopes(count: usize, bytes: usize) -> Vec<Bytes> {
    let envelopes = (0..count).map(|number| vec![number as u8; bytes].into());
    envelopes.collect()
}

#[test]
fn read_across_files() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    let written = envelopes(60, 1 << 19);
    for (index, envelope) in written.iter().enumerate() {
        let revision = Revision(index as u64 + 1);
        journal
            .append(revision, std::slice::from_ref(envelope))
            .expect("appended");
    }
    assert!(files_of(dir.path()).expect("readable").len() > 3);
    drop(journal);

    let journal = open(dir.path());
    assert_eq!(journal.last(), Revision(60));
    for (from, limit) in [
        (1, 60),
        (0, 3),
        (17, 2),
        (18, 30),
        (60, 9),
        (61, 9),
        (40, 0),
    ] {
        let found = journal.read(Revision(from), limit).expect("readable");
        let start = (from.max(1) as usize - 1).min(60);
        let expected = &written[start..(start + limit).min(60)];
        assert!(
            found.iter().map(|(_, bytes)| bytes).eq(expected),
            "from {from}"
        );
        assert!(
            found
                .iter()
                .map(|(revision, _)| revision.0)
                .eq((from.max(1)..).take(expected.len()))
        );
    }
}

#[test]
fn incomplete_end_is_removed() {
    let dir = tempdir().expect("a directory");
    let written = envelopes(3, 20);
    open(dir.path())
        .append(Revision(1), &written)
        .expect("appended");
    let path = path_of(dir.path(), 1);
    let whole = fs::read(&path).expect("readable");
    for length in 0..whole.len() {
        fs::write(&path, &whole[..length]).expect("torn");
        let journal = open(dir.path());
        let kept = (length / (HEAD_BYTES + 20)) as u64;
        assert_eq!(journal.last(), Revision(kept));
        journal.append(Revision(1), &written).expect("appended");
        journal.flush().expect("written");
        assert_eq!(fs::read(&path).expect("readable"), whole);
    }
}

#[test]
fn gaps_survive_restart_until_filled() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    let written = envelopes(20, 20);
    journal
        .append(Revision(1), &written[..4])
        .expect("appended");
    journal.begin_after(Revision(12)).expect("begun");
    journal
        .append(Revision(13), &written[12..])
        .expect("appended");
    let revisions = |journal: &Journal, from| -> Vec<u64> {
        let found = journal.read(Revision(from), 100).expect("readable");
        found.iter().map(|(revision, _)| revision.0).collect()
    };
    assert_eq!(revisions(&journal, 2), [2, 3, 4]);
    assert_eq!(revisions(&journal, 5), [0; 0]);
    assert_eq!(revisions(&journal, 12), [0; 0]);
    assert!(revisions(&journal, 13).into_iter().eq(13..=20));
    assert!(journal.fill(6, &written[5..6]).is_err(), "not the first");
    assert!(journal.fill(5, &written[4..13]).is_err(), "too many");
    journal.fill(5, &written[4..8]).expect("filled");
    assert_eq!(
        journal.gaps().borrow().first(),
        Some(Gap { first: 9, last: 12 })
    );
    drop(journal);

    let journal = open(dir.path());
    assert_eq!(journal.last(), Revision(20));
    assert!(revisions(&journal, 1).into_iter().eq(1..=8));
    journal.fill(9, &written[8..12]).expect("filled");
    assert_eq!(journal.gaps().borrow().first(), None);
    let found = journal.read(Revision(1), 100).expect("readable");
    assert!(found.iter().map(|(_, bytes)| bytes).eq(&written));
    let few = Cursor::at(Revision(3)).read(&journal, 100, 50);
    let few = few.expect("readable");
    assert_eq!(few.len(), 3, "the one that reaches the bound is the last");
}

#[test]
fn appends_are_buffered() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    let file_bytes = || fs::metadata(path_of(dir.path(), 1)).expect("a file").len();
    let half_buffer = envelopes(16, PENDING_BYTES / 32);
    journal.append(Revision(1), &half_buffer).expect("appended");
    assert_eq!((journal.last(), file_bytes()), (Revision(16), 0));
    journal
        .append(Revision(17), &half_buffer)
        .expect("appended");
    assert!(file_bytes() > PENDING_BYTES as u64);
    let one = &half_buffer[..1];
    journal.append(Revision(33), one).expect("appended");
    let found = journal.read(Revision(33), 9).expect("readable");
    assert_eq!(found, [(Revision(33), one[0].clone())]);
    journal.append(Revision(34), one).expect("appended");
    drop(journal);
    assert_eq!(open(dir.path()).last(), Revision(34));
}

#[test]
fn large_envelope_is_written_at_once() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    let large = envelopes(1, UNBUFFERED_ENVELOPE_BYTES);
    journal.append(Revision(1), &large).expect("appended");
    let file = fs::metadata(path_of(dir.path(), 1)).expect("a file");
    assert_eq!(file.len(), (HEAD_BYTES + UNBUFFERED_ENVELOPE_BYTES) as u64);
}

#[test]
fn consecutive_snapshots_leave_no_empty_file() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    let files = || files_of(dir.path()).expect("readable");
    journal.begin_after(Revision(4)).expect("begun");
    assert_eq!(files(), [5]);
    journal.begin_after(Revision(9)).expect("begun");
    assert_eq!(files(), [10]);
    let written = envelopes(12, 20);
    journal
        .append(Revision(10), &written[9..])
        .expect("appended");
    journal.begin_after(Revision(20)).expect("begun");
    assert_eq!(files(), [10, 21]);
    drop(journal);

    let journal = open(dir.path());
    assert_eq!(journal.last(), Revision(20));
    journal.fill(1, &written[..9]).expect("filled");
    let found = journal.read(Revision(1), 100).expect("readable");
    assert!(found.iter().map(|(_, bytes)| bytes).eq(&written));
    assert_eq!(
        journal.gaps().borrow().first(),
        Some(Gap {
            first: 13,
            last: 20
        })
    );
}

#[test]
fn corruption_and_gaps_are_detected() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    journal
        .append(Revision(1), &envelopes(3, 20))
        .expect("appended");
    journal.flush().expect("written");
    assert!(journal.append(Revision(5), &envelopes(1, 20)).is_err());

    let path = path_of(dir.path(), 1);
    let mut bytes = fs::read(&path).expect("readable");
    bytes[HEAD_BYTES + 3] ^= 1;
    fs::write(&path, bytes).expect("written");
    assert!(journal.read(Revision(1), 3).is_err());
}

/// Writes an incoming base without objects. An empty envelope means that the cut drops it.
fn offer_base(journal: &Journal, revision: u64, envelope: &'static str) {
    let head = SnapshotHead {
        revision,
        base: Some(BaseHead {
            envelope: envelope.into(),
            ..BaseHead::default()
        }),
        ..SnapshotHead::default()
    };
    let mut writer = Writer::create(&journal.incoming_base_path()).expect("created");
    writer.record(&head.encode_to_vec()).expect("written");
    writer.finish().expect("written");
}

fn append_letters(journal: &Journal, letters: &str) {
    let envelopes: Vec<Bytes> = letters.bytes().map(|letter| vec![letter].into()).collect();
    journal.append(Revision(1), &envelopes).expect("appended");
}

/// The envelopes in all files but the base, each of which must be a file of the journal.
fn stored_letters(journal: &Journal) -> String {
    journal.flush().expect("written");
    let files = files_of(journal.dir()).expect("readable");
    let count = fs::read_dir(journal.dir()).expect("readable").count();
    assert_eq!(count, files.len() + usize::from(journal.base().is_some()));
    let mut letters = String::new();
    for first in files {
        let mut records = Records::open(journal.dir(), first).expect("opens");
        while let Some((_, envelope)) = records.next().expect("readable") {
            letters.push(envelope[0].into());
        }
    }
    letters
}

#[test]
fn each_cut_leaves_only_later_envelopes() {
    let dir = tempdir().expect("a directory");
    for (revision, envelope, left) in [
        (1, "A", "Abcde"),
        (3, "C", "Cde"),
        (3, "", "de"),
        (4, "D", "De"),
        (5, "", ""),
    ] {
        let journal = open(dir.path());
        // Each start replays the log from before the cut.
        append_letters(&journal, "abcde");
        fs::write(path_of(dir.path(), revision).with_extension("versions"), "").expect("written");
        offer_base(&journal, revision, envelope);
        let base = journal.adopt_base().expect("adopted");
        assert_eq!(stored_letters(&journal), left);
        assert_eq!(
            journal.read(base.first(), 9).expect("readable").len(),
            left.len()
        );
    }
}

#[test]
fn crash_leaves_a_cut_whole_or_undone() {
    for (is_committed, left) in [(false, "abcde"), (true, "Bcde")] {
        let dir = tempdir().expect("a directory");
        let journal = open(dir.path());
        append_letters(&journal, "abcd");
        offer_base(&journal, 2, "B");
        journal.stage_cut(journal.last()).expect("staged");
        append_letters(&journal, "abcde");
        if is_committed {
            Base::commit(dir.path()).expect("committed");
        }
        drop(journal);
        assert_eq!(stored_letters(&open(dir.path())), left);
    }
}

#[test]
fn cursor_continues_after_a_cut_but_not_before_it() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    append_letters(&journal, "abcde");
    let cursors = [1, 2, 3].map(|from| {
        let mut cursor = Cursor::at(Revision(from));
        cursor.read(&journal, 1, 99).expect("readable");
        cursor
    });
    offer_base(&journal, 3, "C");
    journal.adopt_base().expect("adopted");
    append_letters(&journal, "abcdef");
    let counts = cursors.map(|mut cursor| {
        cursor
            .read_after_base(&journal, 9, 99)
            .expect("readable")
            .len()
    });
    assert_eq!(counts, [0, 0, 3]);
}

#[test]
fn base_shortens_a_gap() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    append_letters(&journal, "ab");
    journal.begin_after(Revision(7)).expect("begun");
    offer_base(&journal, 5, "E");
    journal.adopt_fetched_base().expect("adopted");
    drop(journal);

    let journal = open(dir.path());
    journal.fill(6, &envelopes(2, 1)).expect("filled");
    assert_eq!(files_of(dir.path()).expect("readable"), [5, 6, 8]);
    assert_eq!(journal.read(Revision(5), 9).expect("readable").len(), 3);
}

#[test]
fn base_outside_the_journal_is_rejected() {
    let dir = tempdir().expect("a directory");
    let journal = open(dir.path());
    append_letters(&journal, "abc");
    offer_base(&journal, 2, "");
    journal.adopt_base().expect("adopted");
    for revision in [0, 1, 2, 4, u64::MAX] {
        offer_base(&journal, revision, "X");
        assert!(journal.adopt_fetched_base().is_err(), "{revision}");
        assert_eq!(stored_letters(&journal), "c");
    }
}
