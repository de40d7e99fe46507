//! Commands around a rotation of the vault key.

use std::sync::Arc;

use tandem_catalog::{
    Actor, Command, RESEALED_TOGETHER, Refusal, Rollback, Rotation, VaultCommand,
};
use tandem_control_plane::{
    CallsWithoutTrunk, Config, ControlPlane, ControlPlaneOwner, ExecuteError, Request, Vault,
    VaultKey, once,
};
use tandem_model::{
    AccountSpec, DispatchRuleSpec, MediaEncryption, Pin, RoomOptions, RuleAttributes, RuleKind,
    RuleScope,
};
use tempfile::TempDir;

const OLD_KEY: [u8; 32] = [7; 32];

async fn open() -> (ControlPlane, ControlPlaneOwner, TempDir) {
    let dir = tempfile::tempdir().expect("a directory");
    let config = Config {
        dir: dir.path().to_owned(),
        node_id: 1,
        ended_calls: 1,
        refused_calls: 1,
        calls_without_trunk: CallsWithoutTrunk::Refuse,
        metrics: Arc::new(()),
    };
    let opened = ControlPlane::open(config, Vault::from_key(OLD_KEY)).await;
    let (plane, owner) = opened.expect("opens");
    (plane, owner, dir)
}

async fn execute(plane: &ControlPlane, command: Command) -> Result<usize, ExecuteError> {
    let receipt = plane.execute(Actor::new("test"), command).await?;
    Ok(receipt.envelope.events.len())
}

fn rotation(vault: &Vault) -> Command {
    let key = VaultKey::random();
    vault.holder().stage(&key).expect("staged");
    Command::Vault(VaultCommand::Rotate(Rotation {
        key: key.id(),
        former: vault.key_id(),
        sealed_former: Some(key.seal_key(&vault.key())),
        at: tandem_telemetry::now(),
    }))
}

async fn rotate(plane: &ControlPlane) {
    execute(plane, rotation(plane.vault()))
        .await
        .expect("rotated");
}

fn account(vault: &Vault, number: usize) -> Command {
    Command::CreateAccount(Box::new(AccountSpec {
        user: format!("user{number}").into(),
        password: Some(vault.seal("correct horse")),
        ..AccountSpec::default()
    }))
}

fn rule(vault: &Vault) -> Command {
    Command::CreateDispatchRule(Box::new(DispatchRuleSpec {
        name: "".into(),
        metadata: "".into(),
        kind: RuleKind::Individual {
            room_prefix: "call".into(),
            no_randomness: false,
        },
        pin: Pin::new("1234").map(|pin| vault.seal_pin(&pin)),
        scope: RuleScope::default(),
        hide_phone_number: false,
        attributes: RuleAttributes::default(),
        room: RoomOptions::default(),
        krisp_enabled: false,
        media_encryption: MediaEncryption::Disable,
        media: None,
        options: None,
    }))
}

#[tokio::test]
async fn write_from_before_a_rotation_gets_the_new_key() {
    let (plane, owner, _dir) = open().await;
    let vault = plane.vault();
    let early = Command::All(vec![account(vault, 1), rule(vault)]);
    let same_pin = rule(vault);
    rotate(&plane).await;
    rotate(&plane).await;
    execute(&plane, early).await.expect("recorded");

    let catalog = plane.cluster_catalog();
    let old = Vault::from_key(OLD_KEY);
    assert_eq!(old.opens_any(&catalog), Some(false));
    let stored = catalog
        .default_project()
        .dispatch_rules()
        .find_map(|rule| rule.spec.pin.clone());
    let stored = stored.expect("a PIN");
    assert_eq!(vault.open_pin(&stored).as_deref(), Ok("1234"));
    assert_eq!(stored.tag, vault.pin_tag("1234"));
    assert_ne!(stored.tag, old.pin_tag("1234"));
    let refused = execute(&plane, same_pin).await;
    assert!(matches!(
        refused,
        Err(ExecuteError::Refused(Refusal::Conflict { .. }))
    ));
    owner.shutdown().await;
}

#[tokio::test]
async fn only_one_of_two_rotations_replaces_a_key() {
    let (plane, owner, _dir) = open().await;
    let second = rotation(plane.vault());
    rotate(&plane).await;
    let refused = execute(&plane, second).await;
    assert!(matches!(
        refused,
        Err(ExecuteError::Refused(Refusal::Conflict { .. }))
    ));
    owner.shutdown().await;
}

#[tokio::test]
async fn repeat_is_recognised_after_a_rotation() {
    let (plane, owner, _dir) = open().await;
    let request = || Request {
        actor: Actor::new("test"),
        command: rule(plane.vault()),
        comment: "".into(),
        expected_revision: None,
        guard: None,
        event_id: Some(once::event_id(&["once"])),
    };
    let first = plane.request(request()).await.expect("recorded");
    rotate(&plane).await;
    assert_eq!(plane.request(request()).await, Ok(first));
    owner.shutdown().await;
}

#[tokio::test]
async fn unfinished_rotation_changes_no_account() {
    let (plane, owner, _dir) = open().await;
    let accounts = (0..RESEALED_TOGETHER + 5).map(|number| account(plane.vault(), number));
    execute(&plane, Command::All(accounts.collect()))
        .await
        .expect("recorded");
    let hashes = || -> Vec<u64> {
        let catalog = plane.catalog();
        let accounts = catalog.accounts().iter();
        accounts
            .map(|account| account.spec.credentials_hash())
            .collect()
    };
    let before = hashes();
    let rollback = Command::Rollback(Rollback::Everything(plane.catalog().objects().collect()));
    rotate(&plane).await;
    rotate(&plane).await;
    let old = Vault::from_key(OLD_KEY);
    assert_eq!(old.opens_any(&plane.cluster_catalog()), Some(true));
    assert!(plane.cluster_catalog().rotations().is_resealing());
    assert_eq!(execute(&plane, rollback.clone()).await, Ok(0));

    let rest = VaultCommand::Reseal {
        key: plane.vault().key_id(),
        secrets: plane
            .cluster_catalog()
            .secret_ids()
            .skip(RESEALED_TOGETHER)
            .collect(),
        is_last: true,
    };
    execute(&plane, Command::Vault(rest))
        .await
        .expect("recorded");
    assert_eq!(old.opens_any(&plane.cluster_catalog()), Some(false));
    assert!(!plane.cluster_catalog().rotations().is_resealing());
    assert_eq!(execute(&plane, rollback).await, Ok(0));
    assert_eq!(hashes(), before);
    owner.shutdown().await;
}
