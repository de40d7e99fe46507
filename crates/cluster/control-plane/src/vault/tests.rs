use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use super::*;

#[test]
fn secrets_need_their_key_and_purpose() {
    let vault = Vault::from_key([7; 32]);
    let sealed = vault.seal("pass word");
    assert_eq!(vault.open(&sealed).as_deref(), Ok("pass word"));
    assert_ne!(vault.seal("pass word"), sealed);
    let nonce_key = |key| Vault::from_key(key).key().digest_nonce_key();
    assert_eq!(vault.key().digest_nonce_key(), nonce_key([7; 32]));
    assert_ne!(vault.key().digest_nonce_key(), nonce_key([8; 32]));
    assert_eq!(Vault::from_key([8; 32]).open(&sealed), Err(Unopened));
    let as_pin = SealedPin {
        tag: vault.pin_tag("pass word"),
        sealed: sealed.clone(),
    };
    assert_eq!(vault.open_pin(&as_pin), Err(Unopened));
    assert_eq!(vault.open_signing_key(&sealed), Err(Unopened));
    let key = vault.seal_signing_key("key");
    assert_eq!(vault.open_signing_key(&key).as_deref(), Ok("key"));
    for index in 0..sealed.0.len() {
        let mut changed = sealed.0.to_vec();
        changed[index] ^= 1;
        assert_eq!(vault.open(&Sealed(changed.into())), Err(Unopened));
    }
    assert_eq!(vault.open(&Sealed::new(&sealed.0[..5])), Err(Unopened));
}

#[test]
fn equal_pins_have_equal_tags() {
    let vault = Vault::from_key([7; 32]);
    let pin = Pin::new("1234").expect("a pin");
    let one = vault.seal_pin(&pin);
    let other = vault.seal_pin(&pin);
    assert_eq!(one.tag, other.tag);
    assert_ne!(one.sealed, other.sealed);
    assert_eq!(vault.open_pin(&one).as_deref(), Ok("1234"));
    assert_ne!(vault.pin_tag("1235"), one.tag);
    assert_ne!(Vault::from_key([8; 32]).pin_tag("1234"), one.tag);
}

#[test]
fn equal_urls_have_equal_ciphertexts() {
    let vault = Vault::from_key([7; 32]);
    let sealed = vault.seal_webhook_url("http://a/?b");
    assert_eq!(vault.seal_webhook_url("http://a/?b"), sealed);
    assert_ne!(vault.seal_webhook_url("http://a/?c"), sealed);
    assert_eq!(
        vault.open_webhook_url(&sealed).as_deref(),
        Ok("http://a/?b")
    );
    assert_eq!(vault.open_room_egress(&sealed), Err(Unopened));
    let egress = vault.seal_room_egress(&[0xFF, 0]);
    assert_eq!(vault.open_room_egress(&egress), Ok(vec![0xFF, 0]));
}

#[test]
fn key_file_is_private_and_made_once() {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("vault.key");
    let sealed = Vault::open_or_create(&path).expect("made").seal("secret");
    let again = Vault::open_or_create(&path).expect("read");
    assert_eq!(again.open(&sealed).as_deref(), Ok("secret"));
    let mode = fs::metadata(&path).expect("a file").permissions().mode();
    assert_eq!(mode & 0o777, 0o600);

    fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).expect("changed");
    assert!(Vault::open_or_create(&path).is_err());
}

#[test]
fn keys_in_hexadecimal_are_checked() {
    let digits = "0f".repeat(32);
    let vault = Vault::from_hex(&format!("{digits}\n")).expect("a key");
    let sealed = vault.seal("secret");
    assert!(Vault::from_key([15; 32]).open(&sealed).is_ok());
    for wrong in [
        "",
        "0f",
        &"0g".repeat(32),
        &"0f".repeat(33),
        &"+1".repeat(32),
    ] {
        assert!(Vault::from_hex(wrong).is_err(), "{wrong}");
    }
}

#[test]
fn gateway_key_opens_no_admin_secret() {
    let former = VaultKey::random_for_voters();
    let voter = Vault::from_hex(&former.reveal()).unwrap();
    let gateway = Vault::from_hex(&former.for_gateway().reveal()).unwrap();
    for role in Role::ALL {
        let sealed = voter.seal_api_secret("secret", role);
        assert_eq!(voter.open_api_secret(&sealed).unwrap(), "secret");
        assert_eq!(
            gateway.open_api_secret(&sealed).is_ok(),
            role < Role::Editor
        );
    }

    // A rotation puts the former key into the log, and seals each secret again.
    let next = VaultKey::random_for_voters();
    let in_log = next.seal_key(&former);
    assert_eq!(
        next.open_key(&in_log).unwrap().reveal(),
        voter.key().reveal()
    );
    assert_eq!(
        next.for_gateway().open_key(&in_log).unwrap().reveal(),
        gateway.key().reveal()
    );
    let resealed = next
        .reseal(
            &former,
            Purpose::ApiSecret,
            &voter.seal_api_secret("secret", Role::Admin),
        )
        .unwrap();
    assert!(next.open(Purpose::ApiSecret, &resealed).is_some());
    assert!(
        next.for_gateway()
            .open(Purpose::ApiSecret, &resealed)
            .is_none()
    );
}
