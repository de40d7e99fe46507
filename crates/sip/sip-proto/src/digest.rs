//! Digest authentication, server side (RFC 2617, 7616, 8760). The client side is [`DigestClient`].

mod client;

use std::borrow::Cow;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::net::IpAddr;

use md5::Md5;
use sha2::Sha256;
use sha2::digest::Output;
use smallvec::SmallVec;
use strum::IntoStaticStr;

pub(crate) use client::add_credentials;
pub use client::{DigestClient, DigestRefusal, Login};

use crate::cursor::{Cursor, HeaderError, trim, unquoted};

/// A hash algorithm for digests.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "UPPERCASE")]
pub enum Algorithm {
    /// Weak, but the only algorithm that most phones support.
    Md5,
    /// RFC 8760.
    #[strum(serialize = "SHA-256")]
    Sha256,
}

impl Algorithm {
    /// The name in header fields.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Parses a name, ignoring case.
    #[must_use]
    pub fn of(text: &[u8]) -> Option<Self> {
        [Self::Md5, Self::Sha256]
            .into_iter()
            .find(|one| text.eq_ignore_ascii_case(one.as_str().as_bytes()))
    }

    fn hash(self, parts: &[&[u8]]) -> String {
        match self {
            Self::Md5 => hex(&joined::<Md5>(parts)),
            Self::Sha256 => hex(&joined::<Sha256>(parts)),
        }
    }
}

fn joined<D: sha2::Digest>(parts: &[&[u8]]) -> Output<D> {
    let mut digest = D::new();
    for (index, part) in parts.iter().enumerate() {
        if index > 0 {
            digest.update(b":");
        }
        digest.update(part);
    }
    digest.finalize()
}

fn hex(octets: &[u8]) -> String {
    // `write!` would take longer than the hash.
    let digit = |value: u8| b"0123456789abcdef"[usize::from(value)];
    let pairs: Vec<_> = octets
        .iter()
        .map(|octet| [digit(octet >> 4), digit(octet & 15)])
        .collect();
    String::from_utf8(pairs.into_flattened()).expect("digits are ASCII")
}

/// The value of a `Proxy-Authenticate` or `WWW-Authenticate` field.
#[must_use]
pub fn challenge(realm: &str, nonce: &str, algorithm: Algorithm, stale: bool) -> String {
    let realm: String = realm
        .chars()
        .filter(|letter| !letter.is_control())
        .flat_map(escaped)
        .collect();
    let stale = if stale { ", stale=true" } else { "" };
    let algorithm = algorithm.as_str();
    // Allocates once, unlike `format!`. Every registration needs a challenge.
    [
        r#"Digest realm=""#,
        &realm,
        r#"", nonce=""#,
        nonce,
        r#"", algorithm="#,
        algorithm,
        r#", qop="auth""#,
        stale,
    ]
    .concat()
}

fn escaped(letter: char) -> impl Iterator<Item = char> {
    let escape = matches!(letter, '"' | '\\').then_some('\\');
    escape.into_iter().chain(std::iter::once(letter))
}

/// The digest credentials of a peer.
#[derive(Clone, PartialEq, Eq)]
pub struct Credentials {
    username: Vec<u8>,
    realm: Vec<u8>,
    nonce: Vec<u8>,
    uri: Vec<u8>,
    response: Vec<u8>,
    algorithm: Algorithm,
    /// The parsed `nc`, the `nc` as written, and the `cnonce`; present with `qop=auth`.
    qop_auth: Option<(u32, Vec<u8>, Vec<u8>)>,
}

impl Credentials {
    /// Parses the value of an `Authorization` or `Proxy-Authorization` field.
    ///
    /// # Errors
    /// [`HeaderError`] if the scheme is not Digest, a parameter is missing, or the algorithm or `qop` is unknown.
    pub fn parse(value: &[u8]) -> Result<Self, HeaderError> {
        Self::of_parts(&Parts::parse(value)?)
    }

    fn of_parts(parts: &Parts<'_>) -> Result<Self, HeaderError> {
        let part = |name| parts.get(name);
        let need = |name, missing| part(name).map(Cow::into_owned).ok_or(HeaderError(missing));
        let algorithm = match part("algorithm") {
            // MD5 is the default (RFC 2617 §3.2.1).
            None => Algorithm::Md5,
            Some(name) => {
                Algorithm::of(&name).ok_or(HeaderError("the digest algorithm is unknown"))?
            }
        };
        let qop_auth = match part("qop") {
            None => None,
            Some(qop) if qop.eq_ignore_ascii_case(b"auth") => {
                let nc = need("nc", "qop without nc")?;
                let count = std::str::from_utf8(&nc).ok().filter(|text| text.len() == 8);
                let count = count.and_then(|text| u32::from_str_radix(text, 16).ok());
                let count = count.ok_or(HeaderError("nc is not eight hexadecimal digits"))?;
                Some((count, nc, need("cnonce", "qop without cnonce")?))
            }
            Some(_) => return Err(HeaderError("the digest quality is unknown")),
        };
        Ok(Self {
            username: need("username", "the digest has no username")?,
            realm: need("realm", "the digest has no realm")?,
            nonce: need("nonce", "the digest has no nonce")?,
            uri: need("uri", "the digest has no uri")?,
            response: need("response", "the digest has no response")?,
            algorithm,
            qop_auth,
        })
    }

    /// The username that the client claims; [`Self::prove`] verifies it.
    #[must_use]
    pub fn username(&self) -> &[u8] {
        &self.username
    }

    #[must_use]
    pub fn realm(&self) -> &[u8] {
        &self.realm
    }

    #[must_use]
    pub fn algorithm(&self) -> Algorithm {
        self.algorithm
    }

    #[must_use]
    pub fn nonce(&self) -> &[u8] {
        &self.nonce
    }

    /// The URI that the credentials are for. The caller must compare it with the Request-URI (RFC 7616 §3.4.6).
    #[must_use]
    pub fn uri(&self) -> &[u8] {
        &self.uri
    }

    /// The nonce count (`nc`); `None` without `qop`.
    #[must_use]
    pub fn count(&self) -> Option<u32> {
        self.qop_auth.as_ref().map(|(count, _, _)| *count)
    }

    /// Whether the credentials match this password. A mismatch takes as long as a match.
    #[must_use]
    pub fn prove(&self, username: &str, realm: &str, password: &str, method: &[u8]) -> bool {
        // `&` and `|` evaluate both sides. With `&&`, the time would tell whether the user exists.
        let names = constant_time_eq(&self.username, username.as_bytes())
            & constant_time_eq(&self.realm, realm.as_bytes());
        // RFC 2617 §3.2.2.2 hashes the text between the quotes. Some clients include the escapes, some do not.
        let written = |text: &str| -> String { text.chars().flat_map(escaped).collect() };
        let has_escapes = [username, realm]
            .iter()
            .any(|text| text.contains(['"', '\\']));
        names
            & (self.is_response(username, realm, password, method)
                | (has_escapes
                    && self.is_response(&written(username), &written(realm), password, method)))
    }

    fn is_response(&self, username: &str, realm: &str, password: &str, method: &[u8]) -> bool {
        let hash = |parts: &[&[u8]]| self.algorithm.hash(parts);
        let secret = hash(&[username.as_bytes(), realm.as_bytes(), password.as_bytes()]);
        let request = hash(&[method, &self.uri]);
        let expected = match &self.qop_auth {
            // Without `qop`, the response has the form of RFC 2069 (RFC 2617 §3.2.2.1).
            None => hash(&[secret.as_bytes(), &self.nonce, request.as_bytes()]),
            Some((_, count, cnonce)) => hash(&[
                secret.as_bytes(),
                &self.nonce,
                count,
                cnonce,
                b"auth",
                request.as_bytes(),
            ]),
        };
        constant_time_eq(&self.response.to_ascii_lowercase(), expected.as_bytes())
    }
}

/// The parameters after `Digest`. Values are as written, with their quotes.
struct Parts<'a>(SmallVec<[(&'a [u8], &'a [u8]); 12]>);

impl<'a> Parts<'a> {
    fn parse(value: &'a [u8]) -> Result<Self, HeaderError> {
        let mut cursor = Cursor::new(trim(value));
        if !cursor.token()?.eq_ignore_ascii_case(b"Digest") {
            return Err(HeaderError("the scheme is not Digest"));
        }
        let mut parts = SmallVec::new();
        loop {
            while cursor.take_spaced(b',') {}
            cursor.skip_space();
            if cursor.is_at_end() {
                return Ok(Self(parts));
            }
            let name = cursor.token()?;
            if !cursor.take_spaced(b'=') {
                return Err(HeaderError("a digest parameter has no value"));
            }
            let value = if cursor.peek() == Some(b'"') {
                cursor.quoted()?
            } else {
                cursor.take_while(|octet| !b" \t,\"".contains(&octet))
            };
            parts.push((name, value));
        }
    }

    fn written(&self, name: &str) -> Option<&'a [u8]> {
        let found = self
            .0
            .iter()
            .find(|(other, _)| other.eq_ignore_ascii_case(name.as_bytes()));
        found.map(|(_, value)| *value)
    }

    /// The value without quotes and escapes.
    fn get(&self, name: &str) -> Option<Cow<'a, [u8]>> {
        self.written(name).map(unquoted)
    }

    /// The octets between the quotes, with their escapes, so that they can be sent back unchanged.
    fn between_quotes(&self, name: &str) -> Option<Vec<u8>> {
        let value = self.written(name)?;
        let inner = value
            .strip_prefix(b"\"")
            .and_then(|rest| rest.strip_suffix(b"\""));
        Some(inner.map_or_else(|| escaped_octets(value), <[u8]>::to_vec))
    }
}

fn escaped_octets(text: &[u8]) -> Vec<u8> {
    let mut octets = Vec::with_capacity(text.len());
    for octet in text {
        if matches!(octet, b'"' | b'\\') {
            octets.push(b'\\');
        }
        octets.push(*octet);
    }
    octets
}

/// Compares in constant time, so that an attacker cannot measure where the strings differ.
fn constant_time_eq(one: &[u8], other: &[u8]) -> bool {
    let difference = one
        .iter()
        .zip(other)
        .fold(0, |sum, (one, other)| sum | (one ^ other));
    one.len() == other.len() && difference == 0
}

/// Issues nonces that can be verified without being stored, and remembers the used ones, so that no credentials are
/// accepted twice.
pub struct NonceKeeper {
    key: [u8; 32],
    /// Replaced keys with the time of their replacement, the newest first.
    former_keys: Vec<([u8; 32], u64)>,
    /// The serial number of the last nonce, which makes each nonce unique.
    issued: Cell<u64>,
    /// The highest `nc` accepted for each nonce, by the number of the nonce.
    used: BTreeMap<u64, u32>,
    /// Nonces up to this number have been removed from `used`, and count as used.
    forgotten: u64,
}

/// The result of checking a nonce.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Nonce {
    /// Issued here, not expired, and its `nc` is new.
    Fresh,
    /// Issued here, but expired or used before: challenge again with `stale=true`.
    Stale,
    /// Not issued here, or issued to another address.
    Foreign,
}

impl NonceKeeper {
    /// Lifetime of a nonce in seconds.
    pub const LIFETIME_S: u64 = 300;
    /// How many used nonces are remembered: enough for 330 calls a second over [`Self::LIFETIME_S`]. Beyond that, the
    /// oldest ones count as used, and their callers are challenged again.
    pub const REMEMBERED: usize = 100_000;

    /// How many replaced keys are remembered, so that a challenge survives rotations in quick succession.
    const FORMER_KEYS: usize = 4;

    /// `key` must be secret.
    #[must_use]
    pub fn new(key: [u8; 32]) -> Self {
        Self {
            key,
            former_keys: Vec::new(),
            issued: Cell::new(0),
            used: BTreeMap::new(),
            forgotten: 0,
        }
    }

    /// Issues nonces with this key from now on. Those of the former key stay valid for their lifetime.
    pub fn set_key(&mut self, key: [u8; 32], unix_s: u64) {
        if key != self.key {
            self.former_keys.insert(0, (self.key, unix_s));
            self.former_keys.truncate(Self::FORMER_KEYS);
            self.key = key;
        }
    }

    /// Issues a unique nonce that is valid for this address. It consists of the time, a serial number and a keyed hash
    /// (the *seal*), in hexadecimal.
    #[must_use]
    pub fn issue(&self, source: IpAddr, unix_s: u64) -> String {
        let number = self.issued.get() + 1;
        self.issued.set(number);
        // Five octets of the time last for 30,000 years.
        hex(&[
            &unix_s.to_be_bytes()[3..],
            &number.to_be_bytes(),
            &Self::seal(&self.key, source, unix_s, number),
        ]
        .concat())
    }

    /// Checks the nonce of credentials, and marks its count as used.
    pub fn accept(&mut self, credentials: &Credentials, source: IpAddr, unix_s: u64) -> Nonce {
        match self.find(credentials, source, unix_s) {
            Err(refused) => refused,
            Ok((number, count)) => {
                self.used.insert(number, count);
                if self.used.len() > Self::REMEMBERED
                    && let Some((oldest, _)) = self.used.pop_first()
                {
                    self.forgotten = oldest;
                }
                Nonce::Fresh
            }
        }
    }

    /// Checks the nonce like [`Self::accept`], but does not mark its count as used: credentials with a wrong password
    /// must not use up the count of the right ones.
    #[must_use]
    pub fn check(&self, credentials: &Credentials, source: IpAddr, unix_s: u64) -> Nonce {
        match self.find(credentials, source, unix_s) {
            Ok(_) => Nonce::Fresh,
            Err(refused) => refused,
        }
    }

    /// The serial number of a valid nonce, and the `nc` of the credentials.
    fn find(
        &self,
        credentials: &Credentials,
        source: IpAddr,
        unix_s: u64,
    ) -> Result<(u64, u32), Nonce> {
        let text = std::str::from_utf8(&credentials.nonce).unwrap_or_default();
        let part = |range| {
            text.get(range)
                .and_then(|text| u64::from_str_radix(text, 16).ok())
        };
        let (Some(issued), Some(number), Some(seal)) = (part(0..10), part(10..26), text.get(26..))
        else {
            return Err(Nonce::Foreign);
        };
        // The seal is checked first: the time and the number of a forged nonce mean nothing.
        let is_sealed_by = |key| {
            let expected = hex(&Self::seal(key, source, issued, number));
            constant_time_eq(seal.as_bytes(), expected.as_bytes())
        };
        let issued = if is_sealed_by(&self.key) {
            issued
        } else {
            let former = self.former_keys.iter().find(|(key, _)| is_sealed_by(key));
            // A former key may have leaked, so its nonces count as no younger than its replacement.
            issued.min(former.ok_or(Nonce::Foreign)?.1)
        };
        if unix_s.saturating_sub(issued) > Self::LIFETIME_S || number <= self.forgotten {
            return Err(Nonce::Stale);
        }
        // Credentials without `qop` have no count, so their nonce is accepted only once.
        let count = credentials.count().unwrap_or(1);
        if self.used.get(&number).is_some_and(|last| count <= *last) {
            return Err(Nonce::Stale);
        }
        Ok((number, count))
    }

    /// The keyed hash that authenticates a nonce. The key is hashed before and after the message, which prevents length
    /// extension attacks.
    fn seal(key: &[u8; 32], source: IpAddr, unix_s: u64, number: u64) -> [u8; 16] {
        let source = match source {
            IpAddr::V4(ip) => ip.to_ipv6_mapped(),
            IpAddr::V6(ip) => ip,
        };
        let sum = joined::<Sha256>(&[
            key,
            &source.octets(),
            &unix_s.to_be_bytes(),
            &number.to_be_bytes(),
            key,
        ]);
        std::array::from_fn(|index| sum[index])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn credentials(text: &str) -> Result<Credentials, HeaderError> {
        Credentials::parse(text.as_bytes())
    }

    #[test]
    fn examples_of_rfc_2617_and_7616() {
        let md5 = r#"Digest username="Mufasa", realm="testrealm@host.com", nonce="dcd98b7102dd2f0e8b11d0f600bfb0c093",
            uri="/dir/index.html", qop=auth, nc=00000001, cnonce="0a4f113b", response="6629fae49393a05397450978507c4ef1""#
            .replace('\n', " ");
        let md5 = credentials(&md5).expect("credentials");
        assert!(md5.prove("Mufasa", "testrealm@host.com", "Circle Of Life", b"GET"));
        assert!(!md5.prove("Mufasa", "testrealm@host.com", "Circle of Life", b"GET"));
        assert!(!md5.prove("mufasa", "testrealm@host.com", "Circle Of Life", b"GET"));
        let sha = r#"Digest username="Mufasa", realm="http-auth@example.org", uri="/dir/index.html", algorithm=SHA-256,
            nonce="7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v", nc=00000001, cnonce="f2/wE4q74E6zIJEtWaHKaf5wv/H5QzzpXusqGemxURZJ",
            qop=auth, response="753927fa0e85d155564e2e272a28d1802ca10daf4496794697cf8db5856cb6c1""#
            .replace('\n', " ");
        let sha = credentials(&sha).expect("credentials");
        assert!(sha.prove("Mufasa", "http-auth@example.org", "Circle of Life", b"GET"));
    }

    fn used(nonce: &str, count: &str) -> Credentials {
        let text = format!(
            r#"Digest username="u", realm="r", nonce="{nonce}", uri="sip:x", qop=auth, nc={count}, cnonce="c", response="00""#
        );
        credentials(&text).expect("credentials")
    }

    #[test]
    fn check_leaves_nonce_unused() {
        let mut keeper = NonceKeeper::new([7; 32]);
        let source = IpAddr::from([192, 0, 2, 1]);
        let first = used(&keeper.issue(source, 1000), "00000001");
        assert_eq!(keeper.check(&first, source, 1000), Nonce::Fresh);
        assert_eq!(keeper.accept(&first, source, 1000), Nonce::Fresh);
        assert_eq!(keeper.check(&first, source, 1000), Nonce::Stale);
    }

    #[test]
    fn nonce_counts() {
        assert_eq!(used("n", "0000000a").count(), Some(10));
        assert_eq!(used("n", "00000100").count(), Some(256));
        let mut keeper = NonceKeeper::new([7; 32]);
        let source = IpAddr::from([192, 0, 2, 1]);
        let nonce = keeper.issue(source, 1000);
        assert_eq!(
            keeper.accept(&used(&nonce, "00000001"), source, 1001),
            Nonce::Fresh
        );
        assert_eq!(
            keeper.accept(&used(&nonce, "00000001"), source, 1001),
            Nonce::Stale
        );
        assert_eq!(
            keeper.accept(&used(&nonce, "0000000a"), source, 1002),
            Nonce::Fresh
        );
    }

    #[test]
    fn nonce_of_former_key_lasts_one_lifetime() {
        let source = IpAddr::from([192, 0, 2, 1]);
        let mut keeper = NonceKeeper::new([7; 32]);
        let issued = used(&keeper.issue(source, 1000), "00000001");
        keeper.set_key([8; 32], 1001);
        keeper.set_key([9; 32], 1002);
        assert_eq!(keeper.check(&issued, source, 1003), Nonce::Fresh);
        let forged = used(&NonceKeeper::new([7; 32]).issue(source, 2000), "00000001");
        assert_eq!(keeper.check(&forged, source, 2000), Nonce::Stale);
    }

    #[test]
    fn nonces_of_one_second_differ() {
        let mut keeper = NonceKeeper::new([7; 32]);
        let source = IpAddr::from([192, 0, 2, 1]);
        let nonces = [keeper.issue(source, 1000), keeper.issue(source, 1000)];
        for nonce in nonces {
            let authorization = used(&nonce, "00000001");
            assert_eq!(keeper.accept(&authorization, source, 1000), Nonce::Fresh);
        }
    }

    #[test]
    fn forgotten_nonce_counts_as_used() {
        let mut keeper = NonceKeeper::new([7; 32]);
        let source = IpAddr::from([192, 0, 2, 1]);
        let first = used(&keeper.issue(source, 1000), "00000001");
        assert_eq!(keeper.accept(&first, source, 1000), Nonce::Fresh);
        for _ in 0..NonceKeeper::REMEMBERED {
            let next = used(&keeper.issue(source, 1000), "00000001");
            assert_eq!(keeper.accept(&next, source, 1000), Nonce::Fresh);
        }
        assert_eq!(keeper.used.len(), NonceKeeper::REMEMBERED);
        assert_eq!(keeper.accept(&first, source, 1000), Nonce::Stale);
    }

    #[test]
    fn nonce_valid_for_address_key_and_time() {
        let mut keeper = NonceKeeper::new([7; 32]);
        let source = IpAddr::from([192, 0, 2, 1]);
        let other = IpAddr::from([192, 0, 2, 2]);
        let nonce = keeper.issue(source, 1000);
        let authorization = used(&nonce, "00000001");
        assert_eq!(keeper.accept(&authorization, other, 1000), Nonce::Foreign);
        assert_eq!(
            NonceKeeper::new([8; 32]).accept(&authorization, source, 1000),
            Nonce::Foreign
        );
        assert_eq!(keeper.accept(&authorization, source, 1301), Nonce::Stale);
        assert_eq!(
            keeper.accept(&used("junk", "00000001"), source, 1000),
            Nonce::Foreign
        );
        assert_eq!(
            keeper.accept(&used("ééééé", "00000001"), source, 1000),
            Nonce::Foreign
        );
    }

    #[test]
    fn malformed_credentials() {
        for text in [
            "Basic abc",
            "Digest",
            "Digest username",
            r#"Digest username="u"#,
            "Digest a=b",
        ] {
            assert!(credentials(text).is_err(), "{text}");
        }
        let qop = r#"Digest username="u", realm="r", nonce="n", uri="x", qop=auth, nc=1, cnonce="c", response="0""#;
        assert!(credentials(qop).is_err());
    }

    #[test]
    fn realm_is_escaped() {
        let value = challenge("a\"b\r\nX: y", "n", Algorithm::Sha256, true);
        assert!(value.starts_with(r#"Digest realm="a\"bX: y", "#), "{value}");
        assert!(value.ends_with("stale=true"));
    }
}
