//! Decides the commands for SIP accounts: each function returns the events to record, or a refusal. There are no events
//! if nothing changes.

use std::sync::Arc;

use tandem_model::{Account, AccountId, AccountSpec, Timestamp, TrunkId};

use super::first_free;
use crate::home_country::limit_to_home;
use crate::object::stamps;
use crate::route_graph::in_use;
use crate::validate::check_account;
use crate::{AccountUpdate, Event, ProjectCatalog, Refusal, texts};

pub(super) fn create(
    catalog: &ProjectCatalog,
    spec: &AccountSpec,
    random: u128,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let is_free = |id: &AccountId| catalog.accounts().by_id(id.as_str()).is_none();
    let mut account = Account {
        id: first_free(random, AccountId::from_random, is_free),
        stamps: stamps(None, now),
        spec: spec.clone(),
    };
    limit_to_home(&mut account.spec, None, catalog);
    check_account(catalog.accounts(), &account)?;
    check_trunk(catalog, spec)?;
    Ok(vec![Event::AccountCreated(Arc::new(account))])
}

pub(super) fn replace(
    catalog: &ProjectCatalog,
    id: &AccountId,
    spec: &AccountSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let stored = find(catalog, id)?;
    let mut spec = spec.clone();
    spec.password = spec.password.or_else(|| stored.spec.password.clone());
    change(catalog, stored, spec, now)
}

pub(super) fn update(
    catalog: &ProjectCatalog,
    id: &AccountId,
    update: &AccountUpdate,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    let stored = find(catalog, id)?;
    change(
        catalog,
        stored,
        update.applied_to(stored.spec.clone())?,
        now,
    )
}

pub(super) fn delete(catalog: &ProjectCatalog, id: &AccountId) -> Result<Vec<Event>, Refusal> {
    Ok(vec![Event::AccountDeleted(find(catalog, id)?.id.clone())])
}

fn change(
    catalog: &ProjectCatalog,
    stored: &Account,
    mut spec: AccountSpec,
    now: Timestamp,
) -> Result<Vec<Event>, Refusal> {
    limit_to_home(&mut spec, Some(&stored.spec), catalog);
    if spec == stored.spec {
        return Ok(Vec::new());
    }
    // An account outlives its trunk, and must then still be able to get a new password.
    if spec.options().outbound_trunk != stored.spec.options().outbound_trunk {
        check_trunk(catalog, &spec)?;
    }
    let account = Account {
        id: stored.id.clone(),
        stamps: stamps(Some(stored.stamps), now),
        spec,
    };
    check_account(catalog.accounts(), &account)?;
    Ok(vec![Event::AccountUpdated(Arc::new(account))])
}

fn check_trunk(catalog: &ProjectCatalog, spec: &AccountSpec) -> Result<(), Refusal> {
    match &spec.options().outbound_trunk {
        Some(id) if !catalog.is_outbound_target(id) => {
            let text = format!("no outbound trunk has the id {id}: create the trunk first");
            Err(Refusal::invalid("outbound_trunk_id", text))
        }
        Some(_) | None => Ok(()),
    }
}

fn find<'a>(catalog: &'a ProjectCatalog, id: &AccountId) -> Result<&'a Arc<Account>, Refusal> {
    let text = texts::ACCOUNT_NOT_FOUND;
    catalog
        .accounts()
        .by_id(id.as_str())
        .ok_or(Refusal::NotFound { text })
}

/// Refuses to delete the outbound trunk of an account, whose emergency calls would then fail unnoticed.
pub(super) fn check_trunk_unused(catalog: &ProjectCatalog, id: &TrunkId) -> Result<(), Refusal> {
    let uses_trunk = |account: &Account| account.spec.options().outbound_trunk.as_ref() == Some(id);
    match catalog
        .users_of(id.as_str())
        .find(|user| user.as_account().is_some_and(uses_trunk))
    {
        Some(account) => Err(in_use(&account, id)),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::{AllowedDestinations, PhoneNumber, Sealed, Stamps, TrunkId};

    use super::*;
    use crate::{Draft, Object, plan};

    const NOW: Timestamp = Timestamp { unix_nanos: 1 };

    fn spec(user: &str, number: &str) -> AccountSpec {
        AccountSpec {
            user: user.into(),
            password: Some(Sealed(vec![1].into())),
            number: (!number.is_empty()).then(|| PhoneNumber::new(number)),
            ..AccountSpec::default()
        }
    }

    fn id(text: &str) -> AccountId {
        AccountId::try_new(text).unwrap()
    }

    fn account(text: &str, user: &str, number: &str) -> Object {
        let id = id(text);
        let stamps = Stamps::default();
        let spec = spec(user, number);
        Object::Account(Arc::new(Account { id, stamps, spec }))
    }

    fn catalog() -> ProjectCatalog {
        let stored = [account("a", "ann", "+1555"), account("b", "102", "")];
        ProjectCatalog::default().assuming(&stored.map(Event::created))
    }

    #[test]
    fn dialled_text_reaches_one_account() {
        for (user, number, owner) in [
            ("ann", "", "a"),
            ("eve", "1-555", "a"),
            ("1555", "", "a"),
            ("eve", "+102", "b"),
        ] {
            let refusal = create(&catalog(), &spec(user, number), 0, NOW).unwrap_err();
            assert!(matches!(refusal, Refusal::Conflict { other, .. } if other == owner));
        }
        assert!(replace(&catalog(), &id("b"), &spec("102", "102"), NOW).is_ok());
    }

    #[test]
    fn invalid_fields() {
        let none = AccountUpdate::default;
        for (expected, change) in [
            (
                "user",
                AccountUpdate {
                    user: Some("".into()),
                    ..none()
                },
            ),
            (
                "user",
                AccountUpdate {
                    user: Some("ann@example.com".into()),
                    ..none()
                },
            ),
            (
                "password",
                AccountUpdate {
                    password: Some(None),
                    ..none()
                },
            ),
            (
                "name",
                AccountUpdate {
                    name: Some("two\r\nlines".into()),
                    ..none()
                },
            ),
            (
                "number",
                AccountUpdate {
                    number: Some(Some(PhoneNumber::new("desk"))),
                    ..none()
                },
            ),
            (
                "outbound_trunk_id",
                AccountUpdate {
                    outbound_trunk: Some(Some(TrunkId::from_random(0))),
                    ..none()
                },
            ),
        ] {
            let refusal = update(&catalog(), &id("a"), &change, NOW).unwrap_err();
            assert!(matches!(refusal, Refusal::Invalid { field, .. } if field == expected));
        }
    }

    #[test]
    fn empty_destinations_become_the_country_of_the_trunk() {
        let trunk = TrunkId::from_random(1);
        let carrier = Object::OutboundTrunk(Arc::new(tandem_model::OutboundTrunk {
            id: trunk.clone(),
            is_guarded: false,
            stamps: Stamps::default(),
            spec: tandem_model::OutboundTrunkSpec {
                address: "sip.example.test".into(),
                numbers: vec![PhoneNumber::new("+4930111")],
                ..Default::default()
            },
        }));
        let dialling = |name: &str, destinations: &[&str]| {
            let mut spec = spec(name, "");
            let options = spec.options.get_or_insert_default();
            options.outbound_trunk = Some(trunk.clone());
            options.allowed_destinations = AllowedDestinations::try_new(destinations).unwrap();
            Object::Account(Arc::new(Account {
                id: id(name),
                stamps: Stamps::default(),
                spec,
            }))
        };
        let stored = [dialling("old", &[]), dialling("emptied", &["*"])];
        let before = catalog().assuming(&stored.map(Event::created));
        let names = ["new", "a", "emptied", "old"];
        let mut draft = Draft {
            put: Vec::from_iter(names.map(|name| dialling(name, &[]))),
            ..Draft::default()
        };
        draft
            .put
            .extend([dialling("open", &["*"]), carrier.clone()]);
        let written = draft.put.clone();

        draft.normalize(&before);

        let listed = |account: &Account| account.spec.options().allowed_destinations.to_texts();
        let accounts = draft.put.iter().filter_map(Object::as_account);
        let drafted = Vec::from_iter(accounts.map(|account| listed(account).concat()));
        assert_eq!(drafted, ["DE", "DE", "DE", "", "*"]);
        let before = before.assuming(&[Event::created(carrier)]);
        for (object, expected) in written.iter().filter_map(Object::as_account).zip(drafted) {
            let mut spec = object.spec.clone();
            spec.name = "changed".into();
            let events = replace(&before, &object.id, &spec, NOW)
                .or_else(|_| create(&before, &spec, 0, NOW))
                .unwrap();
            assert_eq!(listed(events[0].account().unwrap()).concat(), expected);
        }
    }

    #[test]
    fn replace_keeps_password() {
        let read_back = AccountSpec {
            password: None,
            ..spec("ann", "+1555")
        };
        assert_eq!(
            replace(&catalog(), &id("a"), &read_back, NOW),
            Ok(Vec::new())
        );
    }

    #[test]
    fn accounts_swap_users_and_numbers() {
        let put = vec![account("b", "ann", "+1555"), account("a", "102", "")];
        let events = plan(
            &catalog(),
            &Draft {
                put,
                ..Draft::default()
            },
            NOW,
        )
        .unwrap()
        .events;
        let swapped = catalog().assuming(&events);
        let owners = ["ann", "1555", "102"]
            .map(|text| swapped.accounts().dialled(text).unwrap().id.as_str());
        assert_eq!(owners, ["b", "b", "a"]);

        let emptied = swapped.assuming(&delete(&swapped, &id("b")).unwrap());
        assert!(create(&emptied, &spec("ann", "1555"), 0, NOW).is_ok());
    }
}
