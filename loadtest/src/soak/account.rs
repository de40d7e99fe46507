use anyhow::Context as _;
use md5::{Digest as _, Md5};

/// The password of all accounts.
pub(super) const PASSWORD: &str = "correct-horse-battery";

/// The users of the caller and the callee in the calls of the phone with this index.
pub(super) fn users(index: usize) -> [String; 2] {
    ["caller", "callee"].map(|role| format!("{role}{index}"))
}

/// The header line that answers a challenge (RFC 3261 §22.4).
pub(super) fn authorization(
    challenge: &str,
    user: &str,
    method: &str,
    uri: &str,
) -> anyhow::Result<String> {
    let parameter = |name: &str| {
        let value = challenge
            .split_once(&format!("{name}=\""))
            .and_then(|(_, rest)| rest.split('"').next());
        value.with_context(|| format!("the challenge has no {name}"))
    };
    let realm = parameter("realm")?;
    let nonce = parameter("nonce")?;
    let hash = |parts: &[&str]| format!("{:x}", Md5::digest(parts.join(":")));
    let response = hash(&[
        &hash(&[user, realm, PASSWORD]),
        nonce,
        "00000001",
        "soak",
        "auth",
        &hash(&[method, uri]),
    ]);
    Ok(format!(
        "Authorization: Digest username=\"{user}\", realm=\"{realm}\", nonce=\"{nonce}\", uri=\"{uri}\", \
         response=\"{response}\", qop=auth, nc=00000001, cnonce=\"soak\"\r\n"
    ))
}
