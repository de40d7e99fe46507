//! Sends the requests of the failover protocol to other nodes.

use std::time::Duration;

use tandem_consensus::NodeId;
use tandem_control_plane::{ControlPlane, Vault};
use tandem_failover::{Report, Request, Survey};
use tandem_peers::PeerChannel;
use tandem_wire::internal::standby_client::StandbyClient;
use tonic::{Response, Status};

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
    let response = match request {
        Request::Survey(survey) => return fetch_report(client, &survey).await,
        Request::Store {
            term,
            refresh_interval,
            batch,
        } => {
            client
                .store(to_wire::store(term, refresh_interval, batch, vault))
                .await?
        }
        Request::Release { primary, term } => {
            client.release(to_wire::source(primary, term)).await?
        }
        Request::Tell { notices, .. } => client.tell(to_wire::notices(notices)).await?,
    };
    Ok(response.map(|_| Report::default()))
}

async fn fetch_report(
    mut client: StandbyClient<PeerChannel>,
    survey: &Survey,
) -> Result<Response<Report>, Status> {
    let mut attempts = 1;
    loop {
        match client.survey(to_wire::survey(survey)).await {
            Ok(response) => return Ok(response.map(from_wire::report)),
            Err(status) if attempts == SURVEY_ATTEMPTS => return Err(status),
            Err(_) => attempts += 1,
        }
    }
}
