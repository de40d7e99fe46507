//! Sends the requests of the failover protocol to other nodes.

use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_control_plane::{ControlPlane, Vault};
use tandem_failover::{Report, Request};
use tandem_peers::PeerChannel;
use tandem_wire::internal::SurveyRequest;
use tandem_wire::internal::standby_client::StandbyClient;
use tonic::{Response, Status};

use crate::to_wire::StandbyRequest;
use crate::{from_wire, to_wire};

/// The first request after a pause may find its connection closed. Only a survey, the question what a node knows of
/// some calls, is repeated, because it changes nothing.
const SURVEY_ATTEMPTS: usize = 3;

/// Sends a request, and waits for its reply.
///
/// # Errors
/// Also if the node is no member, or does not answer within `time_limit`.
pub(crate) async fn send(
    plane: &ControlPlane,
    node: NodeId,
    request: Request,
    time_limit: Duration,
) -> Result<Report, Status> {
    let exchange = |channel| exchange(StandbyClient::new(channel), request, plane.vault());
    // The protocol's time limits allow for the distance, and decide how long a caller hears silence.
    plane.peers().call_within(node, time_limit, exchange).await
}

async fn exchange(
    mut client: StandbyClient<PeerChannel>,
    request: Request,
    vault: &Vault,
) -> Result<Response<Report>, Status> {
    let response = match to_wire::request(request, vault, Instant::now()) {
        StandbyRequest::Survey(survey) => return fetch_report(client, survey).await,
        StandbyRequest::Store(request) => client.store(request).await?,
        StandbyRequest::Release(request) => client.release(request).await?,
        StandbyRequest::Tell(request) => client.tell(request).await?,
    };
    Ok(response.map(from_wire::reply))
}

async fn fetch_report(
    mut client: StandbyClient<PeerChannel>,
    survey: SurveyRequest,
) -> Result<Response<Report>, Status> {
    let mut attempts = 1;
    loop {
        match client.survey(survey.clone()).await {
            Ok(response) => return Ok(response.map(from_wire::report)),
            Err(status) if attempts == SURVEY_ATTEMPTS => return Err(status),
            Err(_) => attempts += 1,
        }
    }
}
