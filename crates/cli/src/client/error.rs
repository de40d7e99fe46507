//! Failures of requests, and their remedies.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::contexts::ContextError;

const CHECK_URL: &str = "check that the node is running, and that --url, LIVEKIT_URL or the context names its HTTP port";
const COMPARE_RELEASES: &str = "compare the releases of command and nodes with `tandem version`";
/// The most characters of the refusal of a token, which a proxy may have replaced by a whole page.
const MAX_REFUSAL_CHARS: usize = 800;

/// Why a request failed.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// The URL or the API key is unusable.
    #[error("{0}")]
    Connection(String),
    /// No option, variable or context has an API key with its secret.
    #[error("no API key: LIVEKIT_API_KEY or LIVEKIT_API_SECRET is not set")]
    NoApiKey,
    /// The session of a person has ended.
    #[error("{0}")]
    SignedOut(String),
    /// The named cluster is unusable.
    #[error(transparent)]
    Context(#[from] ContextError),
    /// The node did not answer.
    #[error("{url} does not answer: {reason}")]
    Unreachable {
        /// The URL of the request.
        url: String,
        /// The cause.
        reason: String,
    },
    /// The node refused the request.
    #[error("{message} ({code})")]
    Refused {
        /// The Twirp code.
        code: String,
        /// The node's message.
        message: String,
        /// Whether the request conflicts with another object or a later revision.
        is_conflict: bool,
        /// Details for programs, such as `field`, `reason` and `remedy`.
        meta: BTreeMap<String, String>,
    },
    /// The request exceeds the limit of the node, or of a proxy before it.
    #[error("the input is too large for one request, whose limit is http.max_body_bytes")]
    TooLarge,
    /// The downloaded data cannot be written.
    #[error("the downloaded data cannot be written: {0}")]
    Write(std::io::Error),
    /// The response is JSON, but not the method's message.
    #[error("the node's answer is unreadable: {0}")]
    Unreadable(serde_json::Error),
    /// The response is not in Twirp's format.
    #[error("{url} answered {status}, but it is not a node's API; the answer begins with: {start}")]
    NotTwirp {
        /// The URL of the request.
        url: String,
        /// The HTTP status.
        status: u16,
        /// The first 200 characters of the response.
        start: String,
    },
}

impl ClientError {
    /// Whether a read may succeed later, as after the restart of a node or its proxy.
    pub(crate) fn is_transient(&self) -> bool {
        // A proxy answers 502 to 504 while the node behind it is away.
        matches!(
            self,
            Self::Unreachable { .. }
                | Self::NotTwirp {
                    status: 502..=504,
                    ..
                }
        ) || matches!(self, Self::Refused { code, .. } if code == "unavailable" || code == "deadline_exceeded")
    }

    /// The next step for the user of a command such as `tandem rule get`.
    pub(crate) fn remedy(&self, command: &str) -> Option<String> {
        let text = match self {
            // The message itself says what to change.
            Self::Connection(_) => return None,
            Self::NoApiKey => {
                "set both, as `source admin.env` does, use --api-key and --api-secret, or run `tandem login` or `tandem context add` (`tandem dev` has devkey and secret)"
            }
            Self::SignedOut(_) => "run `tandem login`",
            Self::Context(error) => &error.remedy,
            Self::Unreachable { url, reason } => connection_remedy(url, reason),
            Self::NotTwirp {
                status: 300..=399, ..
            } => "the server redirects, probably to HTTPS: write https:// in the URL",
            Self::NotTwirp { url, .. } if url.contains("/console/") => {
                "remove /console from the URL"
            }
            Self::NotTwirp { .. } => CHECK_URL,
            Self::TooLarge => {
                "send the files or the list in parts, or raise http.max_body_bytes of all nodes, and the limit of any proxy"
            }
            Self::Unreadable(_) => COMPARE_RELEASES,
            Self::Write(_) => "check the free space on the disk",
            Self::Refused { meta, .. } if meta.contains_key("remedy") => &meta["remedy"],
            // Only `not_found` has this key.
            Self::Refused { meta, .. } if meta.contains_key("unreachable_nodes") => {
                let nodes = &meta["unreachable_nodes"];
                return Some(format!(
                    "a node that did not answer may have it (unreachable: {nodes}): see `tandem cluster status`"
                ));
            }
            Self::Refused { meta, .. } if meta.contains_key("sip_status_code") => {
                "find the call with `tandem call list`; `tandem call trace ID` shows the peer's answer"
            }
            Self::Refused { message, .. } if message.starts_with("Conflicting inbound SIP") => {
                "remove the number from one trunk, or give both allowed addresses that do not overlap"
            }
            Self::Refused {
                is_conflict: true, ..
            } => "look at the conflicting object or change, adjust it or yours, and try again",
            // LiveKit's text, which names no remedy.
            Self::Refused { message, .. } if message == "missing rule" => {
                "choose the room with --direct, --individual or --callee, or set `rule` in the file"
            }
            Self::Refused { message, .. } if message == "no trunk numbers specified" => {
                "add the number that calls show as their caller, with --numbers"
            }
            // Any command can get this, for its --project.
            Self::Refused { message, .. } if message.starts_with("there is no project") => {
                "correct the name or id of the project"
            }
            Self::Refused { code, .. } => return remedy_for_code(code, command),
        };
        Some(text.to_owned())
    }

    /// Whether the request conflicts with another object or a later revision.
    #[must_use]
    pub fn is_conflict(&self) -> bool {
        matches!(
            self,
            Self::Refused {
                is_conflict: true,
                ..
            }
        )
    }
}

/// The remedy for a failed connection. `reason` is the innermost cause, as rustls, hyper or the system words it.
fn connection_remedy(url: &str, reason: &str) -> &'static str {
    let says = |phrases: &[&str]| phrases.iter().any(|phrase| reason.contains(phrase));
    let is_other_protocol = says(&[
        "corrupt message",
        "handshake eof",
        "invalid HTTP",
        "connection closed",
        "reset by peer",
    ]);
    if let Some(remedy) = certificate_remedy(reason) {
        remedy
    } else if says(&["lookup address"]) {
        "the name is not in DNS: correct the URL, or create an A record with the node's public address"
    } else if is_other_protocol && url.starts_with("https:") {
        "this port has no HTTPS: write http:// in the URL, or use the port of http.listen, which is 443 with --domain"
    } else if is_other_protocol {
        "this port has no plain HTTP: write https:// if the node has TLS, and use the port of http.listen (7880 or 443), \
         not that of gRPC or SIP"
    } else if says(&["no answer in", "timed out"]) {
        "check that the URL names the node's address and HTTP port, and open that port in the firewall; on the node \
         itself, use --url http://127.0.0.1:7880"
    } else if url.starts_with("https:") && url.contains(":7880/") {
        "check that the node is running; with --domain, its URL has no port"
    } else {
        CHECK_URL
    }
}

/// The remedy for an error of rustls about the server's certificate; `None` for other errors.
pub(crate) fn certificate_remedy(error: &str) -> Option<&'static str> {
    let (_, cause) = error.split_once("invalid peer certificate")?;
    Some(if cause.contains("not valid for name") {
        "use the name that the certificate has, or give the node one for this name"
    } else if cause.contains("expired") {
        "renew the certificate. A node with --domain shows an expired one until it gets its first: \
         `tandem doctor --url http://127.0.0.1:7880` on its machine says why"
    } else if cause.contains("not valid yet") {
        "correct this machine's clock"
    } else if cause.contains("CaUsedAsEndEntity") {
        "the node shows a CA's own certificate: give it one with basicConstraints=CA:FALSE, and name its issuer in SSL_CERT_FILE"
    } else {
        "for a private or staging CA, name its root certificate in SSL_CERT_FILE; otherwise give sip.tls.cert the whole chain"
    })
}

/// The remedy for a refusal that brings none.
fn remedy_for_code(code: &str, command: &str) -> Option<String> {
    let text = match code {
        "not_found" => {
            let words: Vec<_> = command.split(' ').skip(1).collect();
            let list = match words[..] {
                ["trunk", "in", ..] => "tandem trunk in list",
                ["trunk", ..] | ["call", "create"] => "tandem trunk out list",
                ["participant", "list"] | ["recording", "start"] | ["room", ..] => {
                    "tandem room list"
                }
                ["participant", ..] => "tandem participant list ROOM",
                ["webhook", ..] => "tandem webhook receivers",
                ["cluster", "token", ..] => "tandem cluster token list",
                ["cluster", ..] => "tandem cluster status",
                ["region", "explain"] => "tandem history get",
                ["region", ..] => "tandem region route list",
                ["route-set", ..] => "tandem route-set list",
                ["rule", ..] => "tandem rule list",
                ["call", ..] => "tandem call list",
                ["recording", ..] => "tandem recording list",
                ["key", ..] => "tandem key list",
                ["project", ..] => "tandem project list",
                _ => return None,
            };
            return Some(format!("look up the name or id with `{list}`"));
        }
        // Tokens carry `nbf` and `exp`, so a wrong clock also makes them invalid.
        "unauthenticated" => {
            "use an active API key with its secret, and check this machine's clock; people run `tandem login`"
        }
        "unavailable" | "resource_exhausted" => {
            "try again shortly; `tandem cluster status` shows the state of the nodes"
        }
        "deadline_exceeded" => "check whether the request took effect before you repeat it",
        "bad_route" | "unimplemented" => COMPARE_RELEASES,
        "internal" => "look for the cause in the node's log",
        _ => return None,
    };
    Some(text.to_owned())
}

/// Converts an error response.
pub(super) fn refusal(url: String, status: u16, answer: &[u8]) -> ClientError {
    let start: String = String::from_utf8_lossy(answer).chars().take(200).collect();
    match serde_json::from_slice(answer) {
        Ok(value) if value_text(&value, "code").is_some() => refused(&value),
        // Like LiveKit's server, a node refuses an invalid token in plain text.
        Ok(_) | Err(_) if status == 401 => {
            let text = String::from_utf8_lossy(answer);
            let text: String = text.trim().chars().take(MAX_REFUSAL_CHARS).collect();
            refused(&json!({"code": "unauthenticated", "msg": text}))
        }
        Ok(_) | Err(_) if status == 413 => ClientError::TooLarge,
        Ok(_) | Err(_) => ClientError::NotTwirp { url, status, start },
    }
}

fn refused(answer: &Value) -> ClientError {
    let code = value_text(answer, "code").unwrap_or_default();
    let message = value_text(answer, "msg").unwrap_or_default();
    let reason = answer
        .get("meta")
        .and_then(|meta| value_text(meta, "reason"));
    let is_conflict = reason == Some("conflict")
        || matches!(code, "already_exists" | "aborted")
        // LiveKit's server reports these conflicts under a general code.
        || message.starts_with("Conflicting inbound SIP Trunks")
        || message.starts_with("Dispatch rule for the same trunk");
    ClientError::Refused {
        code: code.to_owned(),
        message: message.to_owned(),
        is_conflict,
        meta: serde_json::from_value(answer["meta"].clone()).unwrap_or_default(),
    }
}

fn value_text<'a>(value: &'a Value, key: &str) -> Option<&'a str> {
    value.get(key).and_then(Value::as_str)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn not_found_names_the_nodes_that_did_not_answer() {
        let answer =
            json!({"code": "not_found", "msg": "x", "meta": {"unreachable_nodes": "2, 3"}});
        let remedy = refused(&answer)
            .remedy("tandem call show")
            .expect("a remedy");
        assert!(remedy.contains("unreachable: 2, 3"), "{remedy}");
    }

    #[test]
    fn conflict_detection() {
        let cases = [
            (
                json!({"code": "invalid_argument", "msg": "missing trunk"}),
                false,
            ),
            (
                json!({"code": "invalid_argument", "msg": "x", "meta": {"reason": "conflict"}}),
                true,
            ),
            (
                json!({"code": "aborted", "msg": "the catalog is at revision 3, not 2"}),
                true,
            ),
            (
                json!({"code": "invalid_argument", "msg": "Conflicting inbound SIP Trunks: \"<new>\" and"}),
                true,
            ),
        ];
        for (answer, expected) in cases {
            assert_eq!(refused(&answer).is_conflict(), expected, "{answer}");
        }
    }
}
