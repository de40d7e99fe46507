//! Signs the tokens of jobs with the API key of their worker.
//!
//! The node of a job may lack that key, if it is only in the configuration of the worker's node. It then leaves the
//! signature to that node. So does a gateway for the key of an editor or admin, which a voter then signs for.
//!
//! The token of a job is the JWT with which the job's agent joins its room. An unsigned one has the form `.CLAIMS.`.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use prost::Message as _;
use serde::Serialize;
use serde_json::Value;
use tandem_api_base::auth::{Keys, unverified};
use tandem_wire::livekit_rtc::ServerMessage;
use tandem_wire::livekit_rtc::server_message::Message;

use super::to_wire;

/// Signs a token. If this node lacks the key, the token has neither header nor signature, so no node accepts it.
pub(super) fn sign(keys: &Keys, claims: &impl Serialize) -> String {
    keys.sign(claims).unwrap_or_else(|| {
        let json = serde_json::to_vec(claims).expect("claims have a JSON form");
        format!(".{}.", URL_SAFE_NO_PAD.encode(json))
    })
}

/// On the worker's node: signs the unsigned token in an encoded assignment, and returns the new message. `None` for any
/// other message, and for a token that is signed already.
pub(super) async fn complete(keys: &Keys, message: &[u8], key: &str) -> Option<Bytes> {
    let Message::Assignment(mut assignment) = ServerMessage::decode(message).ok()?.message? else {
        return None;
    };
    if !assignment.token.starts_with('.') {
        return None;
    }
    let claims: Value = unverified(&assignment.token).ok()?;
    if claims.get("iss")? != key {
        return None;
    }
    assignment.token = keys.sign_anywhere(&claims).await?;
    Some(to_wire::encoded(Message::Assignment(assignment)))
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use tandem_wire::livekit_rtc::JobAssignment;

    use super::*;

    #[tokio::test]
    async fn node_of_the_worker_signs() {
        let claims = json!({"iss": "a", "exp": 4_000_000_000_u64});
        let keys = Keys::new(["a", "b"].map(|key| (key.to_owned(), format!("secret-{key}"))));
        let assignment = |token| {
            to_wire::encoded(Message::Assignment(JobAssignment {
                token,
                ..JobAssignment::default()
            }))
        };
        let unsigned = sign(&Keys::new([]), &claims);

        assert!(keys.caller("", &unsigned).is_err());
        let sent = assignment(unsigned);
        assert_eq!(
            complete(&keys, &sent, "a").await,
            Some(assignment(sign(&keys, &claims)))
        );
        assert_eq!(complete(&keys, &sent, "b").await, None);
    }

    #[tokio::test]
    async fn job_of_a_gateway_gets_no_admin_token() {
        let claims = json!({"iss": "a", "exp": 4_000_000_000_u64, "sip": {"admin": true}});
        let keys = Keys::new([("a".to_owned(), "secret-a".to_owned())]);
        let sent = to_wire::encoded(Message::Assignment(JobAssignment {
            token: sign(&Keys::new([]), &claims),
            ..JobAssignment::default()
        }));
        assert_eq!(complete(&keys, &sent, "a").await, None);
    }
}
