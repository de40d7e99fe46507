use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::{Algorithm, EncodingKey, Header, encode};
use serde_json::{Value, json};

use super::*;
use crate::auth::Grant;

const NOW: u64 = 4_000_000_000;

fn token(algorithm: Algorithm, secret: &str, claims: &Value) -> String {
    encode(
        &Header::new(algorithm),
        claims,
        &EncodingKey::from_secret(secret.as_bytes()).expect("a secret"),
    )
    .expect("a token")
}

fn keys() -> Keys {
    Keys::new([("devkey".to_owned(), "secret".to_owned())])
}

#[test]
fn grants_from_token() {
    let claims = json!({"iss": "devkey", "exp": NOW, "sip": {"admin": true}, "video": {"roomAdmin": true, "room": "r"}, "x": 1});
    let bearer = format!("Bearer {}", token(Algorithm::HS256, "secret", &claims));
    let caller = keys().caller(&bearer, "").expect("a caller");
    assert!(caller.check(Grant::SipAdmin).is_ok());
    assert!(caller.check(Grant::SipCall).is_err(), "admin is not call");
    assert!(
        caller.check(Grant::RoomAdmin("r")).is_ok() && caller.check(Grant::RoomAdmin("s")).is_err()
    );
    let same = keys()
        .caller("", &token(Algorithm::HS256, "secret", &claims))
        .expect("a caller");
    assert_eq!(same, caller);
}

#[test]
fn invalid_tokens() {
    let good = json!({"iss": "devkey", "exp": NOW});
    let none = format!(
        "{}.{}.",
        URL_SAFE_NO_PAD.encode(r#"{"alg":"none"}"#),
        URL_SAFE_NO_PAD.encode(good.to_string())
    );
    let cases = [
        (
            "Basic x".to_owned(),
            "invalid authorization header. Must start with Bearer ",
        ),
        ("Bearer junk".to_owned(), "invalid authorization token"),
        (format!("Bearer {none}"), "invalid authorization token"),
        (
            format!("Bearer {}", token(Algorithm::HS512, "secret", &good)),
            "invalid authorization token",
        ),
        (
            format!("Bearer {}", token(Algorithm::HS256, "wrong", &good)),
            "invalid authorization token",
        ),
        (
            format!(
                "Bearer {}",
                token(Algorithm::HS256, "secret", &json!({"iss": "devkey"}))
            ),
            "invalid authorization token",
        ),
        (
            format!(
                "Bearer {}",
                token(
                    Algorithm::HS256,
                    "secret",
                    &json!({"iss": "devkey", "exp": 1})
                )
            ),
            "invalid authorization token",
        ),
        (
            format!(
                "Bearer {}",
                token(
                    Algorithm::HS256,
                    "secret",
                    &json!({"iss": "devkey", "exp": NOW, "nbf": NOW})
                )
            ),
            "invalid authorization token",
        ),
        (
            format!(
                "Bearer {}",
                token(
                    Algorithm::HS256,
                    "secret",
                    &json!({"iss": "other", "exp": NOW})
                )
            ),
            "invalid API key",
        ),
        (
            format!("Bearer a.{}.c", "b".repeat(20_000)),
            "invalid authorization token",
        ),
    ];
    for (header, text) in cases {
        let error = keys().caller(&header, "").expect_err(text);
        assert!(error.starts_with(text), "{error}");
    }
}

#[test]
fn critical_header_parameters() {
    let key = EncodingKey::from_secret(b"secret").expect("a secret");
    for crit in [json!(["exp"]), json!(["b64"]), json!([]), Value::Null] {
        let header = json!({"alg": "HS256", "typ": "JWT", "crit": crit, "b64": true});
        let claims = json!({"iss": "devkey", "exp": NOW});
        let parts = [header, claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string()));
        let signed = parts.join(".");
        let signature = jsonwebtoken::crypto::sign(signed.as_bytes(), &key, Algorithm::HS256);
        let token = format!("Bearer {signed}.{}", signature.expect("signed"));
        let error = keys().caller(&token, "").expect_err("unknown extension");
        assert!(error.contains("crit"), "{error}");
    }
}

#[test]
fn cached_token_expires() {
    let keys = keys();
    let now = get_current_timestamp();
    let bearer = |exp: u64| {
        let claims = json!({"iss": "devkey", "exp": exp, "sip": {"admin": true}});
        format!("Bearer {}", token(Algorithm::HS256, "secret", &claims))
    };
    let valid = bearer(now + 1_000);
    let first = keys.caller(&valid, "").expect("a caller");
    assert_eq!(keys.caller(&valid, ""), Ok(first));
    assert_eq!(keys.lock().len(), 1);
    for verified in keys.lock().values_mut() {
        verified.expires = Some(now - 2 * LEEWAY_S);
    }
    let token = valid.trim_start_matches("Bearer ");
    assert_eq!(keys.cached(token), None);
    for more in 0..=MAX_CACHED_TOKENS as u64 {
        let one = bearer(now + 2_000 + more);
        assert!(keys.caller(&one, "").is_ok());
    }
    assert!(keys.lock().len() <= MAX_CACHED_TOKENS);
}

#[test]
fn anonymous_caller_has_no_grants() {
    let nobody = keys().caller("", "").expect("nobody");
    let error = nobody
        .check(Grant::SipAdmin)
        .expect_err("nothing is granted");
    assert_eq!(
        (error.code.status().as_u16(), &*error.message),
        (401, "permissions denied")
    );
}
