use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use proptest::prelude::*;
use ring::hmac;
use ring::signature::{Ed25519KeyPair, KeyPair as _};
use serde_json::{Value, json};
use tandem_model::Role;

use super::*;

const ISSUER: &str = "https://id.example.com";
const NOW: i64 = 1_800_000_000;
const CLIENT_SECRET: &str = "sesame";

fn key(seed: u8) -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).expect("any seed is a key")
}

fn verifier(groups_claim: &str) -> Verifier {
    let roles = [
        ("support", Role::Viewer),
        ("voice", Role::Editor),
        ("erin@example.com", Role::Admin),
    ];
    let settings = Settings {
        max_session_age: std::time::Duration::MAX,
        issuer: ISSUER.parse().expect("an issuer"),
        client_id: "tandem".to_owned(),
        client_secret: Some(CLIENT_SECRET.to_owned()),
        is_secret_in_body: false,
        scopes: Vec::new(),
        parameters: [].into(),
        name_claim: "email".to_owned(),
        groups_claim: groups_claim.to_owned(),
        role_by_group_by_project: std::collections::BTreeMap::new(),
        role_by_group: roles.map(|(group, role)| (group.to_owned(), role)).into(),
        key_file: "unused".into(),
    };
    let public = URL_SAFE_NO_PAD.encode(key(1).public_key());
    let keys = json!({"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": "one", "x": public}]});
    let keys = serde_json::from_value(keys).expect("a key set");
    Verifier::new(Arc::new(settings), keys)
}

/// Header and claims of a valid token, after `changes`. Null removes a claim.
fn unsigned(header: &Value, changes: &Value) -> String {
    let mut claims = json!({
        "iss": ISSUER, "aud": "tandem", "sub": "u1", "iat": NOW, "exp": NOW + 300, "nonce": "n1",
        "email": "erin@example.com", "email_verified": true, "groups": ["support", "voice", "other"],
    });
    let fields = claims.as_object_mut().expect("an object");
    fields.extend(changes.as_object().expect("an object").clone());
    fields.retain(|_, value| !value.is_null());
    let parts = [header, &claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string()));
    parts.join(".")
}

fn signed(seed: u8, key_id: &str, changes: &Value) -> String {
    let text = unsigned(&json!({"alg": "EdDSA", "kid": key_id}), changes);
    let signature = URL_SAFE_NO_PAD.encode(key(seed).sign(text.as_bytes()));
    format!("{text}.{signature}")
}

fn at(seconds: i64) -> Timestamp {
    Timestamp::from_second(seconds).expect("a time")
}

fn verify(changes: &Value) -> Result<Person, Refusal> {
    verifier("groups").verify(&signed(1, "one", changes), None, at(NOW))
}

#[test]
fn highest_role_of_the_groups() {
    let person = verify(&json!({})).expect("valid");

    assert_eq!(person.role(), Role::Editor);
    assert_eq!(person.name, "erin@example.com");
}

#[test]
fn each_refusal_names_its_cause() {
    let cases = [
        (json!({"iss": "https://other.example.com"}), "oidc.issuer"),
        (json!({"aud": "wiki"}), "audience"),
        (json!({"aud": ["tandem", "wiki"]}), "audience"),
        (json!({"azp": "wiki"}), "audience"),
        (json!({"exp": NOW}), "has expired"),
        (json!({"exp": null}), "unreadable"),
        (json!({"iat": NOW + 61}), "correct the clock"),
        (json!({"nbf": NOW + 61}), "correct the clock"),
        (json!({"sub": ""}), "no subject"),
        (
            json!({"groups": ["other"]}),
            "[\"other\"] is in [oidc.roles]",
        ),
        (json!({"groups": null}), "not only into userinfo"),
        (
            json!({"groups": null, "_claim_names": {"groups": "src1"}}),
            "too many groups",
        ),
    ];
    for (changes, cause) in cases {
        let refusal = verify(&changes).expect_err(cause).to_string();
        assert!(refusal.contains(cause), "{changes}: {refusal}");
    }
}

#[test]
fn tolerated_variations() {
    for changes in [
        json!({"aud": ["tandem", "project"], "azp": "tandem"}),
        json!({"iat": NOW + 60}),
        json!({"groups": "voice"}),
        json!({"email_verified": "true"}),
    ] {
        assert_eq!(verify(&changes), verify(&json!({})), "{changes}");
    }
}

#[test]
fn only_the_providers_keys_sign() {
    let verify = |token: &str| verifier("groups").verify(token, None, at(NOW));
    let with_hmac = |secret: &[u8]| {
        let text = unsigned(&json!({"alg": "HS256", "kid": "one"}), &json!({}));
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), text.as_bytes());
        format!("{text}.{}", URL_SAFE_NO_PAD.encode(tag))
    };
    let without_signature = unsigned(&json!({"alg": "none"}), &json!({})) + ".";

    assert_eq!(
        verify(&signed(2, "one", &json!({}))),
        Err(Refusal::Signature)
    );
    assert_eq!(
        verify(&signed(2, "two", &json!({}))),
        Err(Refusal::UnknownKey)
    );
    for token in [
        without_signature,
        with_hmac(CLIENT_SECRET.as_bytes()),
        with_hmac(key(1).public_key().as_ref()),
    ] {
        assert_eq!(verify(&token), Err(Refusal::Algorithm));
    }
}

#[test]
fn unverified_email_is_neither_name_nor_group() {
    for claim in [json!(false), json!(null)] {
        let changes = json!({ "email_verified": claim });
        let as_group = verifier("email").verify(&signed(1, "one", &changes), None, at(NOW));

        assert_eq!(verify(&changes).expect("valid").name, "u1");
        assert!(matches!(as_group, Err(Refusal::UnverifiedEmail { .. })));
    }
}

#[test]
fn groups_at_a_path_or_url() {
    let changes =
        json!({"realm_access": {"roles": ["support"]}, "https://a.example/groups": ["support"]});
    for claim in ["realm_access.roles", "https://a.example/groups"] {
        let person = verifier(claim).verify(&signed(1, "one", &changes), None, at(NOW));
        assert_eq!(person.expect(claim).role(), Role::Viewer);
    }
}

#[test]
fn cache_skips_neither_expiry_nor_nonce() {
    let verifier = verifier("groups");
    let token = signed(1, "one", &json!({}));
    verifier.verify(&token, Some("n1"), at(NOW)).expect("valid");

    let late = verifier.verify(&token, None, at(NOW + 300));
    let replayed = verifier.verify(&token, Some("n2"), at(NOW));

    assert!(matches!(late, Err(Refusal::Expired { .. })));
    assert_eq!(replayed, Err(Refusal::Nonce));
}

proptest! {
    #[test]
    fn altered_token_is_refused(position: prop::sample::Index, text in ".{1,8}") {
        let mut token = signed(1, "one", &json!({}));
        token.insert_str(position.index(token.len()), &text);

        prop_assert!(verifier("groups").verify(&token, None, at(NOW)).is_err());
    }

    #[test]
    fn no_time_causes_a_panic(exp: i64, iat: i64, nbf: f64, shift in 0..40) {
        let _ = verify(&json!({"exp": exp >> shift, "iat": iat >> shift, "nbf": nbf}));
    }
}
