//! A process that writes to a log and reports acknowledged entries. It can be killed at any time.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::Arc;

use tandem_catalog::{ClusterCatalog, Event};
use tandem_consensus::{Consensus, ConsensusOwner, SubmitError};
use tandem_model::{InboundTrunk, Revision};

use super::{RecordingObserver, envelope, open, trunk};

/// Environment variable with the directory of the log. Without it, the process does nothing.
const DIR: &str = "TANDEM_TEST_LOG";

/// Environment variable with the number of the round, which determines the trunk numbers.
const ROUND: &str = "TANDEM_TEST_ROUND";

const WRITERS: u64 = 8;

/// Trunk numbers that are reserved for a writer in each round.
const NUMBERS: u64 = 1_000_000;

/// Number of acknowledged entries between two snapshots, each of which also purges the log.
const ENTRIES_A_SNAPSHOT: u64 = 700;

/// Runs in the child process: writes until the process is killed or its disk fails.
pub(crate) async fn write_until_killed() {
    let Ok(dir) = env::var(DIR) else {
        return;
    };
    let round: u64 = env::var(ROUND).expect("set").parse().expect("a number");
    let (consensus, owner) = open(Path::new(&dir), Arc::new(RecordingObserver::default()))
        .await
        .expect("opens");
    // The test harness has printed a line without a line break.
    writeln!(std::io::stdout()).expect("the parent listens");
    let writers = (0..WRITERS).map(|writer| {
        let first = (round * WRITERS + writer) * NUMBERS;
        write(&consensus, &owner, first)
    });
    futures::future::join_all(writers).await;
    let cause = owner.stopped().await;
    writeln!(std::io::stdout(), "stopped: {cause}").expect("the parent listens");
}

async fn write(consensus: &Consensus, owner: &ConsensusOwner, first: u64) {
    for number in first.. {
        let decide = move |_: &ClusterCatalog| -> Result<_, &'static str> {
            Ok(envelope(vec![Event::InboundTrunkCreated(sized_trunk(
                number,
            ))]))
        };
        match consensus.submit(decide).await {
            Ok(recorded) => {
                let mut out = std::io::stdout().lock();
                let written =
                    writeln!(out, "ack {} {number}", recorded.revision).and_then(|()| out.flush());
                written.expect("the parent listens");
                if recorded.revision.0.is_multiple_of(ENTRIES_A_SNAPSHOT) {
                    owner.snapshot().await;
                }
            }
            Err(SubmitError::NotApplied(_) | SubmitError::Unknown(_)) => return,
            Err(SubmitError::Refused(reason)) => panic!("{reason}"),
        }
    }
}

/// Every hundredth trunk is larger than a disk page.
fn sized_trunk(number: u64) -> Arc<InboundTrunk> {
    let mut trunk = trunk(number);
    if number % 100 == 99 {
        Arc::make_mut(&mut trunk).spec.metadata = "m".repeat(50_000).into();
    }
    trunk
}

/// A running child process, as seen by the parent.
pub(crate) struct Writer {
    child: Child,
    lines: BufReader<ChildStdout>,
    stopped: bool,
}

/// The acknowledged entries: trunk number by revision.
pub(crate) type Acknowledged = BTreeMap<u64, u64>;

impl Writer {
    /// Starts this test executable again as a writer.
    pub(crate) fn start(dir: &Path, round: u64) -> Self {
        let program = env::current_exe().expect("this executable");
        let mut child = Command::new(program)
            .args(["--exact", "writer_process", "--ignored", "--nocapture"])
            .env(DIR, dir)
            .env(ROUND, round.to_string())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("a process");
        let lines = BufReader::new(child.stdout.take().expect("piped"));
        Self {
            child,
            lines,
            stopped: false,
        }
    }

    /// Reads the given number of further acknowledgements, or until the writer ends.
    pub(crate) fn read(&mut self, count: usize, acknowledged: &mut Acknowledged) {
        let wanted = acknowledged.len() + count;
        let mut line = String::new();
        while acknowledged.len() < wanted {
            line.clear();
            if self.lines.read_line(&mut line).expect("readable") == 0 {
                return;
            }
            self.stopped |= line.starts_with("stopped: ");
            // A kill may cut off the last line, which then acknowledges nothing.
            let words = line
                .strip_suffix('\n')
                .and_then(|line| line.strip_prefix("ack "));
            let Some((revision, number)) = words.and_then(|words| words.split_once(' ')) else {
                continue;
            };
            let parse = |text: &str| text.parse().expect("a number");
            acknowledged.insert(parse(revision), parse(number));
        }
    }

    /// Reads the output until the writer stops because of its failed disk.
    pub(crate) fn stop(mut self, acknowledged: &mut Acknowledged) {
        self.read(usize::MAX / 2, acknowledged);
        assert!(self.stopped, "the status reports that the log has stopped");
        self.child.wait().expect("a child");
    }

    /// Kills the writer and reads the rest of its output.
    pub(crate) fn kill(mut self, acknowledged: &mut Acknowledged) {
        self.child.kill().expect("a child");
        self.read(usize::MAX / 2, acknowledged);
        self.child.wait().expect("a child");
    }
}

/// Opens the log of a writer that has ended, and checks it. Every acknowledged entry must be at its revision, and any
/// other entry must have been in progress. The journal must be complete and result in the catalog.
pub(crate) async fn verify(dir: &Path, acknowledged: &mut Acknowledged) {
    let (consensus, owner) = open(dir, Arc::new(RecordingObserver::default()))
        .await
        .expect("opens");
    let catalog = consensus.catalog();
    let journal = consensus
        .journal(Revision(1), usize::MAX)
        .expect("readable");
    let revisions = journal.iter().map(|(revision, _)| revision.0);
    assert!(
        revisions.eq(1..=catalog.revision().0),
        "the journal is whole"
    );
    let mut folded = ClusterCatalog::default();
    for (_, envelope) in &journal {
        folded.apply(envelope);
    }
    assert!(
        folded
            .default_project()
            .inbound_trunks()
            .eq(catalog.default_project().inbound_trunks()),
        "the journal is the catalog"
    );

    let stored: Acknowledged = journal
        .iter()
        .map(|(revision, envelope)| (revision.0, number(&envelope.events)))
        .collect();
    for (revision, number) in &*acknowledged {
        assert_eq!(
            stored.get(revision),
            Some(number),
            "revision {revision} was acknowledged"
        );
    }
    let unknown = stored.len() - acknowledged.len();
    let known: BTreeSet<u64> = acknowledged.values().copied().collect();
    let surplus = stored.values().filter(|number| !known.contains(number));
    for number in surplus {
        let first = number.is_multiple_of(NUMBERS);
        assert!(
            first || known.contains(&(number - 1)),
            "write {number} was still pending"
        );
    }
    assert!(
        unknown as u64 <= WRITERS,
        "{unknown} writes were still pending"
    );
    *acknowledged = stored;
    drop(consensus);
    owner.shutdown().await;
}

fn number(events: &[Event]) -> u64 {
    let [Event::InboundTrunkCreated(trunk)] = events else {
        panic!("a writer creates one trunk at a time");
    };
    assert_eq!(
        *trunk,
        sized_trunk(number_of(trunk)),
        "the trunk is unchanged"
    );
    number_of(trunk)
}

fn number_of(trunk: &InboundTrunk) -> u64 {
    trunk.id.as_str()["ST_".len()..].parse().expect("a number")
}
