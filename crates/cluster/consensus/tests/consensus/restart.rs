//! Restarts: the restored state, and directories that are rejected.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use tandem_catalog::{AuditEntry, AuditedAction, ClusterCatalog, Event};
use tandem_consensus::{Consensus, ConsensusOwner, OpenError};
use tandem_model::{
    Account, AccountId, AccountSpec, CountryRoute, CountryRouteSpec, Destination, Expectation,
    PhoneNumber, PinInput, PinTag, PolicyTest, PrefixRoute, Region, Revision, RoutePolicy,
    RouteSet, RouteSetSpec, RouteTarget, Sealed, Stamps, Timestamp, Webhook, WebhookEvent,
    WebhookId, WebhookKey, WebhookSpec, WebhookUrl,
};
use tandem_test_kit::wait_until_async;
use tempfile::tempdir;

use crate::support::{self, RecordingObserver, envelope, open, record, record_event, set_numbers};

#[tokio::test]
async fn acknowledged_envelopes_survive_restart() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=100).await;
    let before = consensus.catalog();
    close(consensus, owner).await;

    let seen = Arc::new(RecordingObserver::default());
    let (consensus, owner) = open(dir.path(), Arc::clone(&seen)).await.expect("opens");
    let after = consensus.catalog();
    assert_eq!(after.revision(), Revision(100));
    assert!(
        after
            .default_project()
            .inbound_trunks()
            .eq(before.default_project().inbound_trunks())
    );
    assert_eq!(seen.installed(), 1);
    assert_eq!(
        consensus.journal(Revision(41), 3).expect("readable").len(),
        3
    );
    close(consensus, owner).await;
}

#[tokio::test]
async fn panic_in_a_decision_needs_no_restart() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let submitted = consensus.submit::<_, String>(|_| panic!("planted")).await;
    assert!(submitted.is_err());
    record(&consensus, 1..=1).await;
    assert_eq!(consensus.catalog().revision(), Revision(1));
    close(consensus, owner).await;
}

#[tokio::test]
async fn catalog_from_snapshot_and_log() {
    let dir = tempdir().expect("a directory");
    with_snapshot(dir.path()).await;
    for expected in [3_050, 3_051] {
        let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
        assert_eq!(consensus.catalog().revision(), Revision(expected));
        assert_eq!(
            consensus.catalog().default_project().object_count() as u64,
            expected
        );
        record(&consensus, expected + 1..=expected + 1).await;
        let journal = consensus
            .journal(Revision(1), usize::MAX)
            .expect("readable");
        assert_eq!(journal.len() as u64, expected + 1);
        close(consensus, owner).await;
    }
}

#[tokio::test]
async fn few_costly_changes_cause_a_snapshot() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=1).await;
    // The bytes of these changes alone are far below the limit.
    for first in (0..80_000).step_by(10_000) {
        record_event(&consensus, set_numbers(1, first..first + 10_000)).await;
    }
    let snapshot = dir.path().join("snapshot/catalog");
    wait_until_async("a snapshot is written", || snapshot.exists()).await;
    close(consensus, owner).await;
}

#[tokio::test]
async fn corrupt_snapshot_stops_node() {
    let dir = tempdir().expect("a directory");
    with_snapshot(dir.path()).await;
    let path = dir.path().join("snapshot/catalog");
    let whole = fs::read(&path).expect("a snapshot");
    let changed = |at: usize| {
        let mut changed = whole.clone();
        changed[at] ^= 1;
        changed
    };
    let broken = [
        changed(9),
        changed(whole.len() / 2),
        changed(whole.len() - 1),
        whole[..whole.len() - 1].to_vec(),
        whole[..whole.len() / 2].to_vec(),
        [&*whole, b"more"].concat(),
        Vec::new(),
    ];
    for bytes in broken {
        fs::write(&path, bytes).expect("written");
        let stopped = open(dir.path(), Arc::default()).await;
        assert!(matches!(
            stopped,
            Err(OpenError::Damaged {
                part: "the snapshot",
                ..
            })
        ));
    }
    fs::write(&path, whole).expect("written");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    close(consensus, owner).await;
}

#[tokio::test]
async fn lost_log_or_other_id_is_refused() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=3).await;
    close(consensus, owner).await;

    let other = support::open_as(dir.path(), 2, Arc::default()).await;
    assert!(matches!(
        other,
        Err(OpenError::OtherNode {
            found: 1,
            expected: 2
        })
    ));

    fs::remove_dir_all(dir.path().join("log")).expect("removed");
    for _ in 0..2 {
        let lost = open(dir.path(), Arc::default()).await;
        assert!(matches!(
            lost,
            Err(OpenError::Damaged {
                part: "the log",
                ..
            })
        ));
    }
}

#[tokio::test]
async fn flipped_bit_is_refused_and_journal_is_saved() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    for number in 1..=40 {
        record(&consensus, number..=number).await;
    }
    close(consensus, owner).await;
    let path = dir.path().join("log/db");
    let mut bytes = fs::read(&path).expect("readable");
    let name = bytes.windows(8).rposition(|window| window == b"trunk 30");
    bytes[name.expect("stored")] ^= 1;
    fs::write(&path, bytes).expect("written");

    // The second start has no watermark, so that only the journal shows the loss.
    for _ in 0..2 {
        let Err(OpenError::Damaged { saved, .. }) = open(dir.path(), Arc::default()).await else {
            panic!("the damage is not noticed");
        };
        let summary = tandem_consensus::verify(&saved.expect("saved").file);
        assert_eq!(summary.expect("a backup").revision, Revision(40));
        fs::remove_file(dir.path().join("watermark")).expect("removed");
    }
}

#[tokio::test]
async fn whole_log_without_watermark_opens() {
    let dir = tempdir().expect("a directory");
    with_snapshot(dir.path()).await;
    fs::remove_file(dir.path().join("watermark")).expect("removed");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    assert_eq!(consensus.catalog().revision(), Revision(3_050));
    close(consensus, owner).await;
}

/// sled leaves this file when it is opened on a full disk.
#[tokio::test]
async fn unfinished_snapshot_of_sled_is_ignored() {
    let dir = tempdir().expect("a directory");
    with_snapshot(dir.path()).await;
    fs::write(dir.path().join("log/snap.00000000FFFFFFFF.generating"), []).expect("written");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    assert_eq!(consensus.catalog().revision(), Revision(3_050));
    close(consensus, owner).await;
}

#[tokio::test]
async fn missing_journal_is_refused() {
    let dir = tempdir().expect("a directory");
    with_snapshot(dir.path()).await;
    fs::remove_dir_all(dir.path().join("journal")).expect("removed");
    let stopped = open(dir.path(), Arc::default()).await;
    let error = stopped.err().expect("an error").to_string();
    assert!(
        error.contains("the journal is damaged (it ends at revision 0"),
        "{error}"
    );
}

#[tokio::test]
async fn snapshot_has_country_routes_and_webhooks() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let route = Arc::new(CountryRoute {
        destination: Destination::try_new("DE").expect("a country"),
        stamps: Stamps::default(),
        spec: CountryRouteSpec {
            regions: vec![Region::try_new("eu-central").expect("a region")],
            policy: RoutePolicy::NeverLeave,
        },
    });
    let webhook = Arc::new(Webhook {
        id: WebhookId::from_random(1),
        stamps: Stamps::default(),
        spec: WebhookSpec {
            url: WebhookUrl::try_new("https://a.example").expect("a URL"),
            sealed_url: None,
            events: vec![WebhookEvent::CallHangup],
        },
    });
    let account = Arc::new(Account {
        id: AccountId::from_random(1),
        stamps: Stamps::default(),
        spec: AccountSpec::default(),
    });
    let set = route_set();
    let key = Arc::new(WebhookKey {
        public: "public".into(),
        private: Sealed(vec![1].into()),
        created_at: Timestamp { unix_nanos: 1 },
    });
    let tests = [
        PinInput::NotAsked,
        PinInput::Skipped,
        PinInput::Entered(PinTag([7; 16])),
    ]
    .map(policy_test);
    let events = vec![
        Event::PolicyTestsSet(tests[..].into()),
        Event::CountryRouteSet(Arc::clone(&route)),
        Event::WebhookKeySet(Arc::clone(&key)),
        Event::WebhookCreated(Arc::clone(&webhook)),
        Event::AccountCreated(Arc::clone(&account)),
        Event::RouteSetCreated(Arc::clone(&set)),
    ];
    let decide = |_: &ClusterCatalog| -> Result<_, &'static str> { Ok(envelope(events)) };
    consensus.submit(decide).await.expect("recorded");
    owner.snapshot().await;
    let path = dir.path().join("snapshot/catalog");
    while !path.exists() {
        tokio::task::yield_now().await;
    }
    close(consensus, owner).await;

    let seen = Arc::new(RecordingObserver::default());
    let (consensus, owner) = open(dir.path(), Arc::clone(&seen)).await.expect("opens");
    assert_eq!((seen.installed(), seen.applied()), (1, Vec::new()));
    let catalog = consensus.catalog();
    assert_eq!(
        catalog.default_project().country_route(route.destination),
        Some(&route)
    );
    assert_eq!(catalog.default_project().route_set(&set.id), Some(&set));
    assert_eq!(catalog.default_project().webhook_key(), Some(&key));
    assert_eq!(catalog.default_project().policy_tests()[..], tests[..]);
    assert_eq!(
        catalog.default_project().webhook(&webhook.id),
        Some(&webhook)
    );
    assert!(catalog.default_project().accounts().iter().eq([&account]));
    close(consensus, owner).await;
}

#[tokio::test]
async fn snapshot_keeps_the_count_of_trailing_audit_entries() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    record(&consensus, 1..=3).await;
    let entry = AuditEntry {
        action: AuditedAction::CallsErased(0),
        at: Timestamp { unix_nanos: 7 },
        node_id: 1,
    };
    let events = vec![Event::Audited(entry)];
    let decide = |_: &ClusterCatalog| -> Result<_, &'static str> { Ok(envelope(events)) };
    consensus.submit(decide).await.expect("recorded");
    owner.snapshot().await;
    while !dir.path().join("snapshot/catalog").exists() {
        tokio::task::yield_now().await;
    }
    close(consensus, owner).await;

    let seen = Arc::new(RecordingObserver::default());
    let (consensus, owner) = open(dir.path(), Arc::clone(&seen)).await.expect("opens");
    assert_eq!((seen.installed(), seen.applied()), (1, Vec::new()));
    assert_eq!(
        consensus
            .catalog()
            .default_project()
            .revisions_since_change(),
        1
    );
    close(consensus, owner).await;
}

fn policy_test(pin: PinInput) -> PolicyTest {
    PolicyTest {
        name: "sales".into(),
        from: PhoneNumber::new("+1"),
        to: PhoneNumber::new("+2"),
        source: [192, 0, 2, 1].into(),
        pin,
        is_authenticated: true,
        is_private: false,
        at: Some(Timestamp { unix_nanos: 7 }),
        keys: "1".into(),
        region: Region::try_new("eu").ok(),
        expect: Expectation {
            verdict: "enter".into(),
            status: Some(200),
            trunk: "carrier".into(),
            rule: "sales".into(),
            room: "shop_*".into(),
            target: "rule:sales".into(),
        },
    }
}

/// Creates a log of 3,050 envelopes. The snapshot contains 3,000 of them, and most of these are purged from the log.
async fn with_snapshot(dir: &Path) {
    let (consensus, owner) = open(dir, Arc::default()).await.expect("opens");
    record(&consensus, 1..=3_000).await;
    owner.snapshot().await;
    assert!(dir.join("snapshot/catalog").exists());
    record(&consensus, 3_001..=3_050).await;
    close(consensus, owner).await;
}

async fn close(consensus: Consensus, owner: ConsensusOwner) {
    drop(consensus);
    owner.shutdown().await;
}

/// A set in which every field differs from its default.
fn route_set() -> Arc<RouteSet> {
    let target = RouteTarget {
        id: RouteSet::id_from_random(2),
        priority: 3,
        weight: 4,
    };
    let route = PrefixRoute {
        prefix: "+49".into(),
        targets: vec![target],
    };
    Arc::new(RouteSet {
        id: RouteSet::id_from_random(1),
        stamps: Stamps::default(),
        spec: RouteSetSpec {
            name: "carriers".into(),
            metadata: "{}".into(),
            routes: vec![route],
            attempt_timeout: Some(std::time::Duration::from_millis(1_500)),
            failover: tandem_model::FailoverPolicy::try_new(&["404", "5xx"], true).expect("valid"),
        },
    })
}
