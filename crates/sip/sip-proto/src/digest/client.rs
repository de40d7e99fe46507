use std::fmt;

use super::{Algorithm, HeaderError, Parts, escaped_octets};
use crate::{HeaderName, Message, Method, OutgoingRequest};

/// A user name and password.
#[derive(Clone, PartialEq, Eq)]
pub struct Login {
    pub username: String,
    pub password: String,
}

impl fmt::Debug for Login {
    /// Hides the credentials.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Login")
    }
}

/// Why a challenge cannot be answered.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum DigestRefusal {
    /// No credentials are configured: add them to the trunk.
    #[error("the peer requires credentials, and the trunk has none")]
    NoLogin,
    /// The 401 or 407 contains no challenge.
    #[error("the peer requires credentials without a challenge")]
    NoChallenge,
    /// The scheme, algorithm or `qop` is not supported.
    #[error("the peer requires an unsupported kind of credentials")]
    Unknown,
    /// The peer rejected the credentials: check user name and password.
    #[error("the peer rejected the credentials")]
    Rejected,
    /// More than [`DigestClient::ROUNDS`] challenges.
    #[error("the peer challenged the request too often")]
    TooManyRounds,
}

/// Answers digest challenges (RFC 3261 §22, RFC 7616, RFC 8760) from the peer and from proxies. Each realm has its own
/// state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DigestClient {
    login: Login,
    realms: Vec<Realm>,
    /// The challenges since a request was last accepted.
    rounds: usize,
}

/// The state of one realm.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Realm {
    is_proxy: bool,
    challenge: Challenge,
    cnonce: Box<str>,
    /// How often the nonce has been used (`nc`).
    count: u32,
    /// How often the peer has rejected our credentials.
    tries: usize,
}

#[derive(Clone, PartialEq, Eq, Debug)]
struct Challenge {
    /// The octets between the quotes, as for `nonce` and `opaque`: they are sent back unchanged.
    realm: Vec<u8>,
    nonce: Vec<u8>,
    opaque: Option<Vec<u8>>,
    algorithm: Algorithm,
    /// Whether the challenge has an `algorithm` parameter. Servers that omit it may not understand it.
    names_algorithm: bool,
    /// Whether the algorithm is a `-sess` variant, such as `MD5-sess`.
    is_session: bool,
    has_qop: bool,
    is_stale: bool,
}

impl Challenge {
    fn parse(value: &[u8]) -> Result<Self, HeaderError> {
        let parts = Parts::parse(value)?;
        let need = |name, missing| parts.between_quotes(name).ok_or(HeaderError(missing));
        let named = parts.get("algorithm");
        let (name, is_session) = match &named {
            None => (&b"MD5"[..], false),
            Some(name) => {
                let stem = name.len().saturating_sub(b"-sess".len());
                let is_session = name[stem..].eq_ignore_ascii_case(b"-sess");
                (if is_session { &name[..stem] } else { name }, is_session)
            }
        };
        let algorithm =
            Algorithm::of(name).ok_or(HeaderError("the digest algorithm is unknown"))?;
        let qop_options = parts.get("qop");
        let takes_auth = |qop: &[u8]| {
            qop.split(|octet| *octet == b',')
                .any(|one| one.trim_ascii().eq_ignore_ascii_case(b"auth"))
        };
        if qop_options.as_deref().is_some_and(|qop| !takes_auth(qop)) {
            return Err(HeaderError("the digest quality is unknown"));
        }
        let is_stale = parts
            .get("stale")
            .is_some_and(|stale| stale.eq_ignore_ascii_case(b"true"));
        Ok(Self {
            realm: need("realm", "the challenge has no realm")?,
            nonce: need("nonce", "the challenge has no nonce")?,
            opaque: parts.between_quotes("opaque"),
            algorithm,
            names_algorithm: named.is_some(),
            is_session,
            has_qop: qop_options.is_some(),
            is_stale,
        })
    }
}

impl DigestClient {
    /// The most challenges that are answered for one request. LiveKit has the same limit.
    pub const ROUNDS: usize = 4;
    /// How often a peer may reject our credentials for one realm. The second attempt is for nonces that expired without
    /// `stale=true`. Further ones could lock the account.
    const TRIES: usize = 2;
    /// The most realms that are remembered.
    const MAX_REALMS: usize = 4;

    #[must_use]
    pub fn new(login: Login) -> Self {
        Self {
            login,
            realms: Vec::new(),
            rounds: 0,
        }
    }

    /// Reads the challenges of a 401 or 407. Then send the request again with [`Self::fields`]. `cnonce` must be
    /// random.
    ///
    /// If a realm offers several algorithms, the strongest is used (RFC 8760 §2.4 leaves the choice to the client).
    ///
    /// # Errors
    /// [`DigestRefusal`].
    pub fn take_challenge(&mut self, response: &Message, cnonce: u64) -> Result<(), DigestRefusal> {
        if self.rounds >= Self::ROUNDS {
            return Err(DigestRefusal::TooManyRounds);
        }
        self.rounds += 1;
        let is_proxy = response.status() == 407;
        let name = if is_proxy {
            HeaderName::ProxyAuthenticate
        } else {
            HeaderName::WwwAuthenticate
        };
        let mut is_asked = false;
        let mut best: Vec<Challenge> = Vec::new();
        for value in response.headers(name) {
            is_asked = true;
            // A peer may offer several algorithms, so an unknown one is no error yet.
            let Ok(challenge) = Challenge::parse(value) else {
                continue;
            };
            match best.iter().position(|one| one.realm == challenge.realm) {
                Some(at) if strength(&challenge) > strength(&best[at]) => best[at] = challenge,
                None if best.len() < Self::MAX_REALMS => best.push(challenge),
                Some(_) | None => {}
            }
        }
        if best.is_empty() {
            return Err(if is_asked {
                DigestRefusal::Unknown
            } else {
                DigestRefusal::NoChallenge
            });
        }
        for challenge in best {
            self.store_challenge(is_proxy, challenge, cnonce)?;
        }
        Ok(())
    }

    fn store_challenge(
        &mut self,
        is_proxy: bool,
        challenge: Challenge,
        cnonce: u64,
    ) -> Result<(), DigestRefusal> {
        let known = self.realms.iter().position(|realm| {
            realm.is_proxy == is_proxy && realm.challenge.realm == challenge.realm
        });
        let tries = match known.map(|index| self.realms.remove(index)) {
            // A count of 0 means that no credentials were sent yet, as another proxy's challenge came first.
            Some(old) if old.count > 0 && !challenge.is_stale => old.tries + 1,
            Some(old) => old.tries,
            None => 0,
        };
        if tries >= Self::TRIES {
            return Err(DigestRefusal::Rejected);
        }
        if self.realms.len() >= Self::MAX_REALMS {
            self.realms.remove(0);
        }
        self.realms.push(Realm {
            is_proxy,
            challenge,
            cnonce: format!("{cnonce:016x}").into(),
            count: 0,
            tries,
        });
        Ok(())
    }

    /// Resets the limits after a request was accepted.
    pub fn accepted(&mut self) {
        self.rounds = 0;
        for realm in &mut self.realms {
            realm.tries = 0;
        }
    }

    /// The authorization fields for a request; empty before the first challenge. Increases the nonce count of each
    /// realm.
    /// Not for ACK and CANCEL, which cannot be challenged (RFC 3261 §22.1).
    pub fn fields(&mut self, method: Method<'_>, uri: &[u8]) -> Vec<(&'static str, Vec<u8>)> {
        let login = &self.login;
        let fields = self.realms.iter_mut().map(|realm| {
            let name = if realm.is_proxy {
                "Proxy-Authorization"
            } else {
                "Authorization"
            };
            (name, realm.authorization(login, method, uri))
        });
        fields.collect()
    }
}

/// Adds authorization fields to a request if a challenge is known.
pub(crate) fn add_credentials(
    digest: Option<&mut DigestClient>,
    request: &mut OutgoingRequest,
    uri: &[u8],
) {
    let fields = digest.map_or_else(Vec::new, |digest| digest.fields(request.method, uri));
    let fields = fields
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value));
    request.headers.extend(fields);
}

fn strength(challenge: &Challenge) -> (bool, bool) {
    (challenge.algorithm == Algorithm::Sha256, challenge.has_qop)
}

impl Realm {
    fn authorization(&mut self, login: &Login, method: Method<'_>, uri: &[u8]) -> Vec<u8> {
        self.count += 1;
        let challenge = &self.challenge;
        let hash = |parts: &[&[u8]]| challenge.algorithm.hash(parts);
        let nonce = &challenge.nonce[..];
        let cnonce = self.cnonce.as_bytes();
        let count = format!("{:08x}", self.count);
        let mut secret = hash(&[
            login.username.as_bytes(),
            &challenge.realm,
            login.password.as_bytes(),
        ]);
        // RFC 7616 §3.4.2.
        if challenge.is_session {
            secret = hash(&[secret.as_bytes(), nonce, cnonce]);
        }
        let request = hash(&[method.as_bytes(), uri]);
        let secret = secret.as_bytes();
        let request = request.as_bytes();
        let response = if challenge.has_qop {
            hash(&[secret, nonce, count.as_bytes(), cnonce, b"auth", request])
        } else {
            hash(&[secret, nonce, request])
        };
        let username: Vec<u8> = login
            .username
            .bytes()
            .filter(|octet| !octet.is_ascii_control())
            .collect();
        let mut text = [
            b"Digest username=\"",
            &escaped_octets(&username)[..],
            b"\", realm=\"",
            &challenge.realm,
            b"\", nonce=\"",
            nonce,
            b"\", uri=\"",
            &escaped_octets(uri),
            b"\", response=\"",
            response.as_bytes(),
            b"\"",
        ]
        .concat();
        if challenge.names_algorithm {
            let session = if challenge.is_session { "-sess" } else { "" };
            text.extend(format!(", algorithm={}{session}", challenge.algorithm.as_str()).bytes());
        }
        if challenge.has_qop {
            text.extend(format!(", qop=auth, nc={count}").bytes());
        }
        // A `-sess` algorithm hashes the cnonce even without `qop`, so the peer needs it.
        if challenge.has_qop || challenge.is_session {
            text.extend(format!(", cnonce=\"{}\"", self.cnonce).bytes());
        }
        if let Some(opaque) = &challenge.opaque {
            text.extend([b", opaque=\"", &opaque[..], b"\""].concat());
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::super::Credentials;
    use super::*;
    use crate::Limits;

    fn client() -> DigestClient {
        DigestClient::new(Login {
            username: "Mufasa".to_owned(),
            password: "Circle Of Life".to_owned(),
        })
    }

    fn response(status: u16, challenges: &[&str]) -> Message {
        let name = if status == 407 { "Proxy" } else { "WWW" };
        let lines: String = challenges
            .iter()
            .map(|challenge| format!("{name}-Authenticate: {challenge}\r\n"))
            .collect();
        let text = format!(
            "SIP/2.0 {status} No\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
             To: <sip:b@b>;tag=2\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\n{lines}Content-Length: 0\r\n\r\n"
        );
        Message::parse(Bytes::from(text), &Limits::default()).expect("a response")
    }

    /// The only authorization field, as text and as parsed by our server side.
    fn authorization(client: &mut DigestClient) -> (String, Credentials) {
        let fields = client.fields(Method::Invite, b"sip:b@b");
        let [(_, value)] = &fields[..] else {
            panic!("{} fields in place of one", fields.len())
        };
        let read = Credentials::parse(value);
        let text = String::from_utf8_lossy(value).into_owned();
        (text, read.expect("the server parses the digest response"))
    }

    #[test]
    fn server_accepts_client_credentials() {
        for challenge in [
            r#"Digest realm="r\"1", nonce="n""#,
            r#"Digest realm="r\"1", nonce="n", algorithm=md5, qop="auth-int,auth""#,
            r#"Digest realm="r\"1", nonce="n", algorithm=SHA-256, qop="auth", opaque="o""#,
        ] {
            let mut client = client();
            let taken = client.take_challenge(&response(401, &[challenge]), 7);
            assert_eq!(taken, Ok(()));
            for count in 1..=11 {
                let (text, read) = authorization(&mut client);
                let is_verified = read.prove("Mufasa", "r\"1", "Circle Of Life", b"INVITE");
                assert!(is_verified, "{text}");
                assert_eq!(read.count().unwrap_or(count), count);
                assert_eq!(text.contains("opaque=\"o\""), challenge.contains("opaque"));
            }
        }
    }

    #[test]
    fn md5_sess() {
        let mut client = client();
        let challenge = r#"Digest realm="r", nonce="n", algorithm=MD5-sess, qop="auth""#;
        let taken = client.take_challenge(&response(401, &[challenge]), 1);
        assert_eq!(taken, Ok(()));
        let fields = client.fields(Method::Invite, b"sip:b@b");
        let md5 = |parts: &[&[u8]]| Algorithm::Md5.hash(parts);
        let cnonce = b"0000000000000001";
        let base = md5(&[b"Mufasa", b"r", b"Circle Of Life"]);
        let secret = md5(&[base.as_bytes(), b"n", cnonce]);
        let request = md5(&[b"INVITE", b"sip:b@b"]);
        let expected = md5(&[
            secret.as_bytes(),
            b"n",
            b"00000001",
            cnonce,
            b"auth",
            request.as_bytes(),
        ]);
        let text = String::from_utf8_lossy(&fields[0].1);
        assert!(text.contains(&expected));
    }

    #[test]
    fn strongest_algorithm_per_realm() {
        let mut client = client();
        let challenges = [
            r#"Basic realm="x""#,
            r#"Digest realm="a", nonce="1", algorithm=MD5, qop="auth""#,
            r#"Digest realm="a", nonce="2", algorithm=SHA-256, qop="auth""#,
            r#"Digest realm="a", nonce="3", algorithm=SHA-512-256, qop="auth""#,
            r#"Digest realm="b", nonce="4", qop="auth""#,
        ];
        let taken = client.take_challenge(&response(407, &challenges), 7);
        assert_eq!(taken, Ok(()));
        let fields = client.fields(Method::Invite, b"sip:b@b");
        assert_eq!(fields.len(), 2);
        assert!(
            fields
                .iter()
                .all(|(name, _)| *name == "Proxy-Authorization")
        );
        let text = |index: usize| String::from_utf8_lossy(&fields[index].1).into_owned();
        assert!(text(0).contains("nonce=\"2\"") && text(1).contains("nonce=\"4\""));
    }

    #[test]
    fn limits_of_repeated_challenges() {
        let challenge = |nonce, stale| {
            let text = format!(r#"Digest realm="r", nonce="{nonce}", qop="auth", stale={stale}"#);
            response(401, &[&text])
        };
        let mut client = client();
        let mut outcomes = Vec::new();
        for nonce in 0..4 {
            outcomes.push(client.take_challenge(&challenge(nonce, "false"), 7));
            client.fields(Method::Invite, b"sip:b@b");
        }
        let rejected = Err(DigestRefusal::Rejected);
        assert_eq!(outcomes[..3], [Ok(()), Ok(()), rejected]);
        let mut patient = self::client();
        for nonce in 0..4 {
            let taken = patient.take_challenge(&challenge(nonce, "TRUE"), 7);
            assert_eq!(taken, Ok(()));
            patient.fields(Method::Invite, b"sip:b@b");
        }
        let taken = patient.take_challenge(&challenge(9, "true"), 7);
        assert_eq!(taken, Err(DigestRefusal::TooManyRounds));
    }

    #[test]
    fn unsupported_challenges() {
        for (challenges, refusal) in [
            (&[][..], DigestRefusal::NoChallenge),
            (&[r#"Basic realm="x""#], DigestRefusal::Unknown),
            (&[r#"Digest realm="r""#], DigestRefusal::Unknown),
            (
                &[r#"Digest realm="r", nonce="n", qop="auth-int""#],
                DigestRefusal::Unknown,
            ),
            (
                &[r#"Digest realm="r", nonce="n", algorithm=SHA-512"#],
                DigestRefusal::Unknown,
            ),
        ] {
            let taken = client().take_challenge(&response(401, challenges), 7);
            assert_eq!(taken, Err(refusal), "{challenges:?}");
        }
    }
}
