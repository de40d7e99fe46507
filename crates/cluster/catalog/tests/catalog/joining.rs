//! Join tokens and the ids of nodes.

use std::time::Duration;

use tandem_catalog::joining::{
    Application, JoinCommand, JoinEvent, JoinRefusal, JoinRole, JoinStage, SecretHash, SecretSpec,
    TokenSpec,
};
use tandem_catalog::trust::{Fingerprint, Pin, TrustCommand};
use tandem_catalog::{ClusterCatalog, Command, Event};
use tandem_model::{JoinTokenId, Region, Timestamp};

use crate::support::Harness;

const SECRET: SecretHash = SecretHash([7; 32]);

fn spec(uses: u32) -> TokenSpec {
    TokenSpec {
        regions: Vec::new(),
        created_by: None,
        role: JoinRole::Gateway,
        ttl: Duration::from_secs(1),
        uses,
        description: "".into(),
        secret: SECRET,
        authority: [0; 32],
    }
}

fn create(spec: TokenSpec) -> Command {
    Command::Joining(JoinCommand::CreateToken(Box::new(spec)))
}

fn token(harness: &mut Harness, uses: u32) -> JoinTokenId {
    let events = harness.accepts(&create(spec(uses)));
    let Event::Joining(JoinEvent::TokenCreated(token)) = &events[0] else {
        panic!("{events:?}");
    };
    token.id.clone()
}

/// The application of the host with this number, to a cluster whose only member is node 1.
fn application(token: &JoinTokenId, host: u16) -> Application {
    let mut node_secret = [0; 32];
    node_secret[..2].copy_from_slice(&host.to_be_bytes());
    Application {
        region: Region::try_new("eu").expect("a region"),
        token: token.clone(),
        token_secret: SECRET,
        node_secret: SecretHash(node_secret),
        is_returning: false,
        needs_vote: false,
        schema_level: 0,
        last_member: 1,
    }
}

fn enrol(token: &JoinTokenId, host: u16) -> Command {
    Command::Joining(JoinCommand::Enrol(Box::new(application(token, host))))
}

fn advance(node: u64, to: JoinStage) -> Command {
    let from = JoinStage::Admitted;
    Command::Joining(JoinCommand::Advance { node, from, to })
}

fn ids(harness: &Harness) -> Vec<u64> {
    let enrolments = harness.catalog.joining().enrolments();
    enrolments.map(|enrolment| enrolment.node).collect()
}

#[test]
fn node_takes_one_use_however_often_it_asks() {
    let mut harness = Harness::default();
    let token = token(&mut harness, 1);
    harness.accepts(&enrol(&token, 1));
    assert_eq!(harness.accepts(&enrol(&token, 1)), []);
    assert!(harness.refuses(&enrol(&token, 2)).contains("used up"));

    harness.accepts(&advance(2, JoinStage::Absent));
    harness.accepts(&enrol(&token, 1));
    let joining = harness.catalog.joining();
    assert_eq!(
        joining.enrolment(2).expect("kept").stage,
        JoinStage::Admitted
    );
    assert_eq!(joining.token(&token).expect("kept").used, 1);
}

#[test]
fn expiry_also_stops_a_node_that_has_used_the_token() {
    let mut harness = Harness::default();
    let token = token(&mut harness, 1);
    harness.accepts(&enrol(&token, 1));
    let later = Timestamp {
        unix_nanos: u64::MAX,
    };
    let refused = harness
        .catalog
        .joining()
        .enrol(&application(&token, 1), later);
    assert_eq!(refused, Err(JoinRefusal::Expired(token)));
}

#[test]
fn absent_node_returns_with_its_expired_token() {
    let mut harness = Harness::default();
    let token = token(&mut harness, 1);
    harness.accepts(&enrol(&token, 1));
    harness.accepts(&advance(2, JoinStage::Absent));
    let returning = Application {
        is_returning: true,
        ..application(&token, 1)
    };
    let later = Timestamp {
        unix_nanos: u64::MAX,
    };
    assert!(harness.catalog.joining().enrol(&returning, later).is_ok());

    harness.accepts(&Command::Joining(JoinCommand::RevokeToken(token)));
    assert!(harness.catalog.joining().enrol(&returning, later).is_err());
}

#[test]
fn ids_are_not_reused_after_a_snapshot() {
    let mut harness = Harness::default();
    let token = token(&mut harness, 2);
    harness.accepts(&enrol(&token, 1));
    harness.accepts(&advance(2, JoinStage::Joined));
    harness.accepts(&Command::Joining(JoinCommand::Forget(2)));

    let events = harness.catalog.joining().events().map(Event::Joining);
    harness.catalog = ClusterCatalog::restored(harness.catalog.revision(), events);
    harness.accepts(&enrol(&token, 2));
    assert_eq!(ids(&harness), [3]);
}

#[test]
fn only_the_newest_absent_nodes_are_kept() {
    let mut harness = Harness::default();
    let token = token(&mut harness, 2_000);
    for host in 1..=1_001 {
        harness.accepts(&enrol(&token, host));
        harness.accepts(&advance(u64::from(host) + 1, JoinStage::Absent));
    }
    assert_eq!(ids(&harness), Vec::from_iter(3..=1_002));
}

#[test]
fn full_list_drops_tokens_that_admit_nobody() {
    let mut harness = Harness::default();
    let tokens: Vec<_> = (0..1_000).map(|_| token(&mut harness, 1)).collect();
    assert!(harness.refuses(&create(spec(1))).contains("revoke some"));
    harness.accepts(&enrol(&tokens[0], 1));
    token(&mut harness, 1);
    assert!(harness.catalog.joining().token(&tokens[0]).is_none());
}

#[test]
fn limits_of_a_token() {
    let mut harness = Harness::default();
    assert!(harness.refuses(&create(spec(0))).starts_with("uses is 0"));
    let ttl = Duration::ZERO;
    assert!(
        harness
            .refuses(&create(TokenSpec { ttl, ..spec(1) }))
            .starts_with("ttl is 0 s")
    );
}

fn secret(number: u128) -> SecretSpec {
    SecretSpec {
        id: SecretSpec::id_from(number),
        role: JoinRole::Gateway,
        regions: Vec::new(),
    }
}

fn list(secret: &SecretSpec) -> Command {
    Command::Joining(JoinCommand::ListSecret(Box::new(secret.clone())))
}

fn enrol_by_secret(secret: &SecretSpec, host: u16) -> Command {
    Command::Joining(JoinCommand::Enrol(Box::new(Application {
        token_secret: SecretSpec::HASH,
        ..application(&secret.id, host)
    })))
}

#[test]
fn revocation_of_a_secret_outlasts_changes_of_the_list() {
    let mut harness = Harness::default();
    let mut leaked = secret(1);
    harness.accepts(&list(&leaked));
    assert_eq!(harness.accepts(&list(&leaked)), []);
    let revoke = JoinCommand::RevokeToken(leaked.id.clone());
    harness.accepts(&Command::Joining(revoke));

    harness.wait(Duration::from_hours(2));
    harness.accepts(&list(&secret(2)));
    for _ in 0..999 {
        token(&mut harness, 1);
    }
    leaked.regions = vec![Region::try_new("eu").expect("a region")];
    harness.accepts(&list(&leaked));

    let refusal = harness.refuses(&enrol_by_secret(&leaked, 1));
    assert!(refusal.contains("is revoked"), "{refusal}");
}

#[test]
fn new_secret_drops_old_secrets_without_nodes() {
    let mut harness = Harness::default();
    let [used, unused, recent, new] = [1, 2, 3, 4].map(secret);
    harness.accepts(&list(&used));
    harness.accepts(&enrol_by_secret(&used, 1));
    harness.accepts(&list(&unused));
    harness.wait(Duration::from_hours(2));

    harness.accepts(&list(&recent));
    harness.accepts(&list(&new));

    let tokens = harness.catalog.joining().tokens();
    let listed: Vec<_> = tokens.map(|token| token.id.clone()).collect();
    assert_eq!(listed, [used.id, recent.id, new.id]);
}

#[test]
fn gateways_are_bounded_and_leave_room_for_voters() {
    let mut harness = Harness::default();
    let gateways = secret(1);
    harness.accepts(&list(&gateways));
    for host in 1..=1_000 {
        harness.accepts(&enrol_by_secret(&gateways, host));
    }
    let refusal = harness.refuses(&enrol_by_secret(&gateways, 1_001));
    assert!(refusal.contains("which is the most"), "{refusal}");

    let voters = SecretSpec {
        role: JoinRole::Voter,
        ..secret(2)
    };
    harness.accepts(&list(&voters));
    harness.accepts(&enrol_by_secret(&voters, 1_001));
}

#[test]
fn key_of_a_forgotten_node_is_unpinned() {
    let mut harness = Harness::default();
    let token = token(&mut harness, 1);
    harness.accepts(&enrol(&token, 1));
    harness.accepts(&Command::Trust(Box::new(TrustCommand::Pin {
        node: 2,
        pin: Pin {
            key: Fingerprint([1; 32]),
            former_key: None,
            may_vote: false,
            authority: None,
        },
        expected: None,
    })));
    assert!(harness.catalog.trust().pin(2).is_some());

    harness.accepts(&Command::Joining(JoinCommand::Exclude(2)));

    assert!(harness.catalog.trust().pin(2).is_none());
}
