//! Submissions: the catalog that they see, and their results.

use std::sync::Arc;

use tandem_catalog::{ClusterCatalog, Envelope, Event};
use tandem_consensus::{NotApplied, SubmitError};
use tandem_model::Revision;
use tempfile::tempdir;

use crate::support::{RecordingObserver, create_trunk, envelope, open, trunk};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_conflicts_are_refused() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let asked = (0..200).map(|number| consensus.submit(create_trunk(number % 20)));
    let answers = futures::future::join_all(asked).await;
    let (recorded, refused): (Vec<_>, Vec<_>) = answers.into_iter().partition(Result::is_ok);
    assert_eq!(recorded.len(), 20);
    let refusal = Err(SubmitError::Refused("there is one"));
    assert!(refused.iter().all(|answer| *answer == refusal));
    assert_eq!(consensus.catalog().revision(), Revision(20));
    drop(consensus);
    owner.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn decision_without_events_waits_for_its_base() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let look = |catalog: &ClusterCatalog| -> Result<Envelope, &'static str> {
        assert_eq!(catalog.default_project().inbound_trunks().count(), 1);
        Ok(envelope(Vec::new()))
    };
    let (created, looked) = tokio::join!(consensus.submit(create_trunk(1)), async {
        let looked = consensus.submit(look).await;
        (looked, consensus.catalog().revision())
    });
    assert_eq!(created.expect("recorded").revision, Revision(1));
    let (looked, applied) = looked;
    assert_eq!(looked.expect("answered").revision, Revision(1));
    assert_eq!(applied, Revision(1));
    assert!(
        consensus
            .journal(Revision(2), 1)
            .expect("readable")
            .is_empty()
    );
    drop(consensus);
    owner.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn observer_precedes_answer() {
    let dir = tempdir().expect("a directory");
    let seen = Arc::new(RecordingObserver::default());
    let (consensus, owner) = open(dir.path(), Arc::clone(&seen)).await.expect("opens");
    let asked = (1..=300).map(|number| {
        let (consensus, seen) = (consensus.clone(), Arc::clone(&seen));
        async move {
            let recorded = consensus
                .submit(create_trunk(number))
                .await
                .expect("recorded");
            assert!(seen.applied().contains(&recorded.revision));
            assert!(consensus.catalog().revision() >= recorded.revision);
        }
    });
    futures::future::join_all(asked).await;
    assert!(seen.applied().into_iter().eq((1..=300).map(Revision)));
    drop(consensus);
    owner.shutdown().await;
}

#[tokio::test]
async fn too_large_envelope_is_refused() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let huge = |_: &ClusterCatalog| -> Result<Envelope, &'static str> {
        let mut trunk = trunk(1);
        Arc::make_mut(&mut trunk).spec.metadata = "m".repeat(17 << 20).into();
        Ok(envelope(vec![Event::InboundTrunkCreated(trunk)]))
    };
    let answer = consensus.submit(huge).await;
    assert!(matches!(
        answer,
        Err(SubmitError::NotApplied(NotApplied::TooLarge { .. }))
    ));
    let recorded = consensus.submit(create_trunk(1)).await.expect("recorded");
    assert_eq!(recorded.revision, Revision(1));
    drop(consensus);
    owner.shutdown().await;
}

#[tokio::test]
async fn submission_after_shutdown_fails() {
    let dir = tempdir().expect("a directory");
    let (consensus, owner) = open(dir.path(), Arc::default()).await.expect("opens");
    let other = consensus.clone();
    let shut = tokio::spawn(owner.shutdown());
    let answer = loop {
        match other.submit(create_trunk(1)).await {
            Ok(_) | Err(SubmitError::Refused(_)) => {}
            Err(answer) => break answer,
        }
    };
    assert!(matches!(
        answer,
        SubmitError::NotApplied(_) | SubmitError::Unknown(_)
    ));
    drop((consensus, other));
    shut.await.expect("shut down");
}
