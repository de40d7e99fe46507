//! API keys, and the rule that an admin remains.

use tandem_catalog::{
    Actor, ApiKeys, ClusterCatalog, Command, Event, KeyCommand, KeyLimitsUpdate, KeyUpdate,
    OperatorKey, Refusal, RunningCalls, decide,
};
use tandem_model::{ApiKeyId, ApiKeySpec, KeyLimits, Role, Timestamp};

use crate::support::{facts, sealed};

const NO_OPERATOR: OperatorKey = OperatorKey::Unknown { lost: Vec::new() };
const LATER: Timestamp = Timestamp {
    unix_nanos: 1 << 40,
};

#[derive(Default)]
struct Log {
    catalog: ClusterCatalog,
}

impl Log {
    fn run_as(&mut self, actor: &str, command: KeyCommand) -> Result<Vec<Event>, Refusal> {
        let mut facts = facts(self.catalog.revision().0 + 1);
        facts.actor = Actor::new(actor);
        let envelope = decide(&self.catalog, &Command::ApiKey(command), facts)?;
        self.catalog.apply(&envelope);
        Ok(envelope.events)
    }

    fn try_create(&mut self, spec: ApiKeySpec) -> Result<ApiKeyId, Refusal> {
        let events = self.run_as(
            "operator",
            KeyCommand::Create(
                Box::new(spec),
                sealed("secret"),
                tandem_model::ApiKeyForm::LiveKit,
            ),
        )?;
        let [Event::ApiKey(created)] = &events[..] else {
            panic!("{events:?}");
        };
        Ok(created.key().id.clone())
    }

    fn create(&mut self, spec: ApiKeySpec) -> ApiKeyId {
        self.try_create(spec).expect("accepted")
    }

    /// The reason of the refusal, or `accepted`.
    fn outcome(&mut self, actor: &ApiKeyId, command: KeyCommand) -> &'static str {
        match self.run_as(actor.as_str(), command) {
            Ok(_) => "accepted",
            Err(Refusal::ApiKeys { reason, .. }) => reason,
            Err(other) => panic!("{other}"),
        }
    }
}

fn admin() -> ApiKeySpec {
    ApiKeySpec::new(Role::Admin, "")
}

fn revoke(id: &ApiKeyId) -> KeyCommand {
    KeyCommand::Revoke(id.clone(), RunningCalls::Keep, NO_OPERATOR)
}

fn update(id: &ApiKeyId, change: impl FnOnce(&mut KeyUpdate)) -> KeyCommand {
    let mut update = KeyUpdate::default();
    change(&mut update);
    KeyCommand::Update(id.clone(), Box::new(update), NO_OPERATOR)
}

fn ways_to_lose(id: &ApiKeyId) -> [KeyCommand; 4] {
    let denied = KeyLimitsUpdate {
        denies_changes: Some(true),
        ..KeyLimitsUpdate::default()
    };
    [
        revoke(id),
        update(id, |key| key.role = Some(Role::Editor)),
        update(id, |key| key.expires_at = Some(Some(LATER))),
        update(id, |key| key.limits = denied),
    ]
}

#[test]
fn last_admin_stays() {
    let mut log = Log::default();
    let last = log.create(admin());
    // None of these can take its place.
    log.create(ApiKeySpec::new(Role::Editor, ""));
    log.create(ApiKeySpec {
        expires_at: Some(LATER),
        ..admin()
    });
    let mut denied = admin();
    denied.limits.denies_changes = true;
    log.create(denied);

    for command in ways_to_lose(&last) {
        assert_eq!(log.outcome(&last, command), "last-admin");
    }
    let renamed = update(&last, |key| key.description = Some("root".into()));
    assert_eq!(log.outcome(&last, renamed), "accepted");
    assert_eq!(
        log.outcome(
            &last,
            KeyCommand::Revoke(last.clone(), RunningCalls::Keep, OperatorKey::Exists)
        ),
        "accepted"
    );
}

#[test]
fn two_admins_cannot_both_go() {
    for way in 0..4 {
        let mut log = Log::default();
        let first = log.create(admin());
        let second = log.create(admin());

        assert_eq!(
            log.outcome(&first, ways_to_lose(&first)[way].clone()),
            "accepted"
        );
        assert_eq!(
            log.outcome(&second, ways_to_lose(&second)[way].clone()),
            "last-admin"
        );
    }
}

#[test]
fn revoked_key_neither_returns_nor_makes_another() {
    let mut log = Log::default();
    let owner = log.create(admin());
    let stolen = log.create(admin());
    assert_eq!(log.outcome(&owner, revoke(&stolen)), "accepted");

    let another = KeyCommand::Create(
        Box::new(admin()),
        sealed("secret"),
        tandem_model::ApiKeyForm::LiveKit,
    );
    assert_eq!(log.outcome(&stolen, another), "no-longer-admin");
    assert_eq!(
        log.outcome(&owner, update(&stolen, |key| key.expires_at = Some(None))),
        "key-revoked"
    );
    assert_eq!(log.run_as(owner.as_str(), revoke(&stolen)), Ok(Vec::new()));
}

#[test]
fn invalid_settings_name_their_field() {
    let refused_field = |change: fn(&mut ApiKeySpec)| {
        let mut spec = admin();
        change(&mut spec);
        match Log::default().try_create(spec) {
            Err(Refusal::Invalid { field, .. }) => field,
            other => panic!("{other:?}"),
        }
    };
    assert_eq!(
        refused_field(|key| key.description = "a".repeat(257).into()),
        "description"
    );
    assert_eq!(
        refused_field(|key| key.description = "\x1b[2J".into()),
        "description"
    );
    assert_eq!(
        refused_field(|key| key.expires_at = Some(Timestamp::default())),
        "expires_at"
    );
    assert_eq!(
        refused_field(|key| key.limits.trunks = vec![String::new()]),
        "limits.allowed_trunks"
    );
    assert_eq!(
        refused_field(|key| key.limits.connections = KeyLimits::MAX + 1),
        "limits.connections"
    );
}

#[test]
fn number_of_keys_is_bounded() {
    let mut log = Log::default();
    let viewer = || ApiKeySpec::new(Role::Viewer, "");
    let mut ids: Vec<_> = (0..ApiKeys::MAX).map(|_| log.create(viewer())).collect();
    assert!(log.try_create(viewer()).is_err());

    for id in &ids {
        log.run_as("operator", revoke(id)).expect("accepted");
    }
    ids.push(log.create(viewer()));
    log.run_as("operator", revoke(&ids[ApiKeys::MAX]))
        .expect("accepted");

    let keys = log.catalog.api_keys();
    assert_eq!(keys.iter().count(), ApiKeys::MAX_REVOKED);
    assert!(keys.get(ids[0].as_str()).is_none());
}
