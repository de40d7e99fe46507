//! A connection to the leader, which has proved that it belongs to the cluster. A node with a join secret enrols at any voter
//! that knows the secret, and that voter asks the leader.

use std::time::Duration;

use bytes::Bytes;
use tandem_consensus::{Member, NodeId, SchemaLevel};
use tandem_trust::{
    ConnectError, Fingerprint, Issued, PublicKey, connect_pinned, connect_unverified,
};
use tandem_wire::internal as wire;
use tandem_wire::internal::enrolment_client::EnrolmentClient;
use tokio::time::timeout;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use crate::enrolment::error::JoinError;
use crate::enrolment::join_secret::{JoinSecret, Prover};
use crate::enrolment::leader::Announced;
use crate::enrolment::secret::Secret;
use crate::enrolment::token::Token;

/// The members that are asked for the leader in one attempt. More than two are needed only if the lead moves meanwhile.
const MAX_HOPS: usize = 3;
/// Longer than a change waits behind those of many other nodes, with voters in several regions.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// The most that this node's clock may differ from a member's. Certificates, API tokens and call records depend on it.
const MAX_CLOCK_SKEW: Duration = Duration::from_secs(60);

/// The leader's `Enrolment` service.
pub struct LeaderClient {
    client: EnrolmentClient<Channel>,
    /// The proof of a join secret on this connection; empty without one.
    secret_proof: Bytes,
}

/// The answer to a valid token.
pub struct Enrolled {
    /// The node's certificate, which names its cluster, id and roles.
    pub issued: Issued,
    /// The cluster's vault key, as 64 hexadecimal digits.
    pub vault_key: String,
}

impl LeaderClient {
    /// Connects to the leader of the member whose port between nodes is at `address`. Sends no secret.
    ///
    /// # Errors
    /// [`JoinError::Unavailable`] or [`JoinError::Untrusted`].
    pub async fn connect(address: &str, authorities: &[Fingerprint]) -> Result<Self, JoinError> {
        let mut address = address.to_owned();
        for _ in 0..MAX_HOPS {
            let connected = connect_pinned(&address, authorities).await;
            let (channel, server) = connected.map_err(|error| not_connected(&address, &error))?;
            let mut client = EnrolmentClient::new(channel);
            let found = find_leader(&mut client, &address).await?;
            check_clock(&address, found.time_unix_nanos)?;
            if !found.address.is_empty() {
                address = found.address;
                continue;
            }
            // Gateways face the internet. One that is taken over must not collect the tokens of voters.
            if !server.may_vote {
                let text = format!("{address} claims to lead, but its certificate allows no vote");
                return Err(JoinError::Untrusted(text));
            }
            return Ok(Self {
                client,
                secret_proof: Bytes::new(),
            });
        }
        Err(JoinError::unavailable("the members name different leaders"))
    }

    /// Connects to the member at `address`, or to its leader if the member has no join secrets. Both sides prove that they
    /// know `secret`, which is not sent. The connection serves only for [`Self::enrol`], without a token.
    ///
    /// # Errors
    /// [`JoinError::Unavailable`], or [`JoinError::Untrusted`] if either proof fails.
    pub async fn connect_with_secret(
        address: &str,
        secret: &JoinSecret,
    ) -> Result<Self, JoinError> {
        let mut address = address.to_owned();
        for hop in 0..MAX_HOPS {
            let connected = connect_unverified(&address).await;
            let (channel, binding) =
                connected.map_err(|error| not_connected(&address, &error.into()))?;
            let mut client = EnrolmentClient::new(channel);
            let found = find_leader(&mut client, &address).await?;
            let secret_proof = Bytes::from(secret.proof(Prover::Client, binding));
            let answer = match exchange_proofs(&mut client, &address, secret_proof.clone()).await {
                // The leader may be in a region with other secrets, and the next attempt may meet a voter of the right one.
                Err(JoinError::Untrusted(text)) if hop > 0 => Err(JoinError::Unavailable(text)),
                answer => answer,
            };
            match answer? {
                Some(theirs) if secret.verify(Prover::Server, binding, &theirs) => {
                    check_clock(&address, found.time_unix_nanos)?;
                    return Ok(Self {
                        client,
                        secret_proof,
                    });
                }
                Some(_) => {
                    return Err(JoinError::Untrusted(format!(
                        "{address} has not proved that it knows the join secret, so it is an impostor: check --join"
                    )));
                }
                None if found.address.is_empty() => break,
                None => address = found.address,
            }
        }
        // The operator may be giving the setting to one voter after the other.
        Err(JoinError::Unavailable(format!(
            "{address} has no join secret: check cluster.join_secret_file and its file on the voters, and give --join the address of one of them"
        )))
    }

    /// Shows a token or the connection's join secret, and has a key certified. With the same `node_secret`, a repeat gets
    /// the same id and takes no further use of the token.
    ///
    /// # Errors
    /// [`JoinError`].
    pub async fn enrol(
        &mut self,
        token: Option<&Token>,
        applicant: &Applicant<'_>,
    ) -> Result<Enrolled, JoinError> {
        let request = wire::EnrolRequest {
            token_id: token.map(|token| token.id.to_string()).unwrap_or_default(),
            token_secret: token
                .map(|token| Bytes::copy_from_slice(token.secret.reveal()))
                .unwrap_or_default(),
            region: applicant.region.to_owned(),
            node_secret: Bytes::copy_from_slice(applicant.secret.reveal()),
            public_key: Bytes::copy_from_slice(applicant.key.der()),
            is_returning: applicant.is_returning,
            needs_vote: applicant.needs_vote,
            schema_level: SchemaLevel::own().number(),
            secret_proof: self.secret_proof.clone(),
        };
        let reply = answer(self.client.enrol(request)).await?;
        Ok(Enrolled {
            issued: Issued::from_bytes(&reply.issued).map_err(JoinError::unavailable)?,
            vault_key: reply.vault_key,
        })
    }

    /// Asks to be a member with these addresses and roles. The node's port between nodes must be open.
    ///
    /// # Errors
    /// [`JoinError`].
    pub async fn announce(
        &mut self,
        node: NodeId,
        secret: &Secret,
        member: &Member,
    ) -> Result<Announced, JoinError> {
        let request = wire::AnnounceRequest {
            node,
            node_secret: Bytes::copy_from_slice(secret.reveal()),
            address: member.address.clone(),
            http: member.http.clone(),
            region: member.region.clone(),
            is_voter: member.roles.voter,
            is_gateway: member.roles.gateway,
            has_rooms: member.roles.rooms,
        };
        if answer(self.client.announce(request)).await?.needs_token {
            return Ok(Announced::NeedsToken);
        }
        Ok(Announced::Member)
    }

    /// Asks to be removed from the cluster. A repeat succeeds.
    ///
    /// # Errors
    /// [`JoinError`].
    pub async fn leave(&mut self, node: NodeId, secret: &Secret) -> Result<(), JoinError> {
        let request = wire::LeaveClusterRequest {
            node,
            node_secret: Bytes::copy_from_slice(secret.reveal()),
        };
        answer(self.client.leave(request)).await.map(drop)
    }
}

/// The node that shows a token.
pub struct Applicant<'a> {
    /// The secret in its data directory.
    pub secret: &'a Secret,
    /// The key that its certificate is for.
    pub key: PublicKey,
    /// Whether it has had an id.
    pub is_returning: bool,
    /// Whether its configuration has the role `voter`.
    pub needs_vote: bool,
    /// The node's region.
    pub region: &'a str,
}

async fn find_leader(
    client: &mut EnrolmentClient<Channel>,
    address: &str,
) -> Result<wire::FindLeaderReply, JoinError> {
    let found = answer(client.find_leader(wire::FindLeaderRequest {})).await;
    found.map_err(|error| JoinError::Unavailable(format!("{address}: {error}")))
}

/// Returns the server's proof; `None` if the server has no join secrets, or its release knows none.
async fn exchange_proofs(
    client: &mut EnrolmentClient<Channel>,
    address: &str,
    proof: Bytes,
) -> Result<Option<Bytes>, JoinError> {
    let status = match in_time(client.prove_secret(wire::ProveSecretRequest { proof })).await {
        Ok(reply) => return Ok(Some(reply.proof)),
        Err(status) => status,
    };
    if matches!(
        status.code(),
        Code::FailedPrecondition | Code::Unimplemented
    ) {
        return Ok(None);
    }
    if status.code() == Code::PermissionDenied {
        return Err(JoinError::Untrusted(format!(
            "{address} does not accept this join secret: copy one from that voter's cluster.join_secret_file, and check that \
             no proxy in between ends the TLS connection"
        )));
    }
    Err(JoinError::Unavailable(format!(
        "{address}: {}",
        status.message()
    )))
}

async fn answer<T>(
    call: impl Future<Output = Result<Response<T>, Status>>,
) -> Result<T, JoinError> {
    Ok(in_time(call).await?)
}

async fn in_time<T>(call: impl Future<Output = Result<Response<T>, Status>>) -> Result<T, Status> {
    let answered = timeout(REQUEST_TIMEOUT, call).await;
    let response = answered.map_err(|_| Status::unavailable("the cluster does not answer"))?;
    Ok(response?.into_inner())
}

fn not_connected(address: &str, error: &ConnectError) -> JoinError {
    match error {
        ConnectError::Unreachable(_) => JoinError::Unavailable(format!(
            "{address}: {error}; check that a member runs there, and that this is its port between nodes, usually 7883, \
             which the firewall must let through"
        )),
        ConnectError::Refused(_) => JoinError::Untrusted(format!(
            "{address}: {error}; no secret was sent: use a token of that cluster, and its port between nodes, usually 7883"
        )),
    }
}

fn check_clock(address: &str, theirs: u64) -> Result<(), JoinError> {
    let own = tandem_telemetry::host_time().unix_nanos;
    let skew = Duration::from_nanos(own.abs_diff(theirs));
    if skew <= MAX_CLOCK_SKEW {
        return Ok(());
    }
    let side = if own > theirs { "ahead of" } else { "behind" };
    Err(JoinError::Untrusted(format!(
        "this node's clock is {} s {side} that of {address}, and the most is {} s: set both clocks, for example by NTP",
        skew.as_secs(),
        MAX_CLOCK_SKEW.as_secs()
    )))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unreachable_member_has_a_remedy() {
        let cause = ConnectError::Unreachable(std::io::ErrorKind::TimedOut.into());
        let error = not_connected("a:7880", &cause);
        assert!(matches!(error, JoinError::Unavailable(text) if text.contains("7883")));
    }

    #[test]
    fn wrong_clock_is_named() {
        let now = tandem_telemetry::now().unix_nanos;
        let hour = 3_600_000_000_000;
        assert_eq!(check_clock("a:1", now), Ok(()));
        for (theirs, side) in [(now - hour, "ahead of"), (now + hour, "behind")] {
            let refused = check_clock("a:1", theirs);
            assert!(matches!(refused, Err(JoinError::Untrusted(text)) if text.contains(side)));
        }
    }
}
