//! Sends the requests of the protocol to other nodes.

use std::time::Duration;

use tandem_consensus::NodeId;
use tandem_control_plane::ControlPlane;
use tandem_failover::{Report, Request, Survey};
use tandem_wire::internal::standby_client::StandbyClient;
use tokio::time::timeout;
use tonic::Status;
use tonic::transport::Channel;

use super::{from_wire, to_wire};

/// The first request after a pause may find its connection closed. Only a survey is repeated, because it changes nothing.
const SURVEY_ATTEMPTS: usize = 3;

/// Sends a request, and waits for its reply.
///
/// # Errors
/// Also if the node is no member, or does not answer within `time_limit`.
pub(super) async fn send(
    plane: &ControlPlane,
    node: NodeId,
    request: Request,
    time_limit: Duration,
) -> Result<Report, Status> {
    let channel = plane.channel_to(node);
    let channel = channel.ok_or_else(|| Status::not_found("the node is no member"))?;
    let exchange = exchange(plane, StandbyClient::new(channel), request);
    let reply = timeout(time_limit, exchange).await;
    reply.map_err(|_| Status::deadline_exceeded("no answer"))?
}

async fn exchange(
    plane: &ControlPlane,
    mut client: StandbyClient<Channel>,
    request: Request,
) -> Result<Report, Status> {
    match request {
        Request::Survey(survey) => return fetch_report(plane, client, &survey).await,
        Request::Store {
            term,
            refresh_interval,
            batch,
        } => {
            let message = to_wire::store(term, refresh_interval, batch, plane.vault());
            client.store(plane.to_node(message)).await?;
        }
        Request::Release { owner, term } => {
            client
                .release(plane.to_node(to_wire::source(owner, term)))
                .await?;
        }
        Request::Tell { from, notices } => {
            client
                .tell(plane.to_node(to_wire::notices(from, notices)))
                .await?;
        }
    }
    Ok(Report::default())
}

async fn fetch_report(
    plane: &ControlPlane,
    mut client: StandbyClient<Channel>,
    survey: &Survey,
) -> Result<Report, Status> {
    let mut attempts = 1;
    loop {
        match client.survey(plane.to_node(to_wire::survey(survey))).await {
            Ok(reply) => return Ok(from_wire::report(reply.into_inner())),
            Err(status) if attempts == SURVEY_ATTEMPTS => return Err(status),
            Err(_) => attempts += 1,
        }
    }
}
