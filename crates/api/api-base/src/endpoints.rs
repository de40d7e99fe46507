//! Refuses S3 buckets and WebSockets for recordings whose URLs lead into forbidden networks, while the requester can
//! still correct them. The recorder's HTTP client is the actual guard: it also stops host names that later resolve to
//! an inner network.
//!
//! Inner networks are forbidden unless `webhooks.allowed_networks` lists them, so that API clients cannot make a node
//! reach hosts that they cannot reach themselves.

use prost::Message as _;
use tandem_catalog::{Command, Object, ProjectCatalog};
use tandem_control_plane::Vault;
use tandem_http_client::Networks;
use tandem_model::{DispatchRuleId, DispatchRuleSpec, Sealed, SocketUrl};
use tandem_recorder::Request;
use tandem_wire::livekit as wire;
use wire::room_composite_egress_request::Output as RoomOutput;

use crate::ApiError;

/// Checks the endpoints of the buckets that API clients name.
#[derive(Clone)]
pub struct Endpoints {
    /// `None` if the rooms are at an external LiveKit server, which uploads from its own network.
    networks: Option<Networks>,
    vault: Vault,
}

impl Endpoints {
    /// `networks` is `None` if an external server has the rooms.
    #[must_use]
    pub fn new(networks: Option<Networks>, vault: Vault) -> Self {
        Self { networks, vault }
    }

    /// Checks the request of the `Egress` service.
    pub async fn check_request(&self, request: &Request) -> Result<(), ApiError> {
        if let Some(url) = &request.socket {
            return self.check_socket(url).await;
        }
        match &request.bucket {
            Some(bucket) => self.check_with_dns(&bucket.endpoint).await,
            None => Ok(()),
        }
    }

    /// Checks the settings of a new room.
    pub async fn check_room(&self, egress: &wire::RoomEgress) -> Result<(), ApiError> {
        for bucket in buckets(egress) {
            self.check_with_dns(&bucket.endpoint).await?;
        }
        Ok(())
    }

    /// Checks the rules that a command would store. The DNS is not asked, because other nodes may get other answers.
    pub(crate) fn check_command(
        &self,
        command: &Command,
        catalog: &ProjectCatalog,
    ) -> Result<(), ApiError> {
        if let Command::All(commands) = command {
            return commands
                .iter()
                .try_for_each(|one| self.check_command(one, catalog));
        }
        if let Command::CreateDispatchRule(spec) = command {
            return self.check_rule(spec);
        }
        if let Command::ReplaceDispatchRule(id, spec) = command {
            return self.check_changed_rule(id, spec, catalog);
        }
        if let Command::Apply(draft) = command {
            for object in &draft.put {
                if let Object::DispatchRule(rule) = object {
                    self.check_changed_rule(&rule.id, &rule.spec, catalog)?;
                }
            }
        }
        Ok(())
    }

    /// Moves a recording that a token or an earlier rule requests to the node's store, because a refusal would lose its audio.
    pub fn replace_forbidden(&self, request: &mut Request) {
        if let Some(bucket) = request
            .bucket
            .take_if(|bucket| self.is_forbidden(&bucket.endpoint))
        {
            tracing::debug!("a bucket is in a forbidden network: the node's store is used");
            request.labels.notices.push(remedy(&bucket.endpoint));
        }
    }

    /// Stored settings pass, so that a rule that was stored under other network settings does not block all other changes of a file.
    fn check_changed_rule(
        &self,
        id: &DispatchRuleId,
        spec: &DispatchRuleSpec,
        catalog: &ProjectCatalog,
    ) -> Result<(), ApiError> {
        let stored = catalog
            .dispatch_rule(id)
            .and_then(|rule| sealed_egress(&rule.spec));
        if stored == sealed_egress(spec) {
            return Ok(());
        }
        self.check_rule(spec)
    }

    fn check_rule(&self, spec: &DispatchRuleSpec) -> Result<(), ApiError> {
        let egress = sealed_egress(spec)
            .and_then(|sealed| self.vault.open_room_egress(sealed).ok())
            .and_then(|octets| wire::RoomEgress::decode(&*octets).ok())
            .unwrap_or_default();
        let forbidden = buckets(&egress)
            .into_iter()
            .find(|one| self.is_forbidden(&one.endpoint));
        forbidden.map_or(Ok(()), |bucket| Err(refusal(&bucket.endpoint)))
    }

    async fn check_with_dns(&self, endpoint: &str) -> Result<(), ApiError> {
        match &self.networks {
            Some(networks) if networks.forbids(endpoint).await => Err(refusal(endpoint)),
            Some(_) | None => Ok(()),
        }
    }

    async fn check_socket(&self, url: &SocketUrl) -> Result<(), ApiError> {
        match &self.networks {
            Some(networks) if networks.forbids(url.as_str()).await => {
                tracing::debug!("a request is refused: its WebSocket is in a forbidden network");
                let text = format!(
                    "websocket_url is {url:?}, which is in a forbidden network: use a public server, or add the network to webhooks.allowed_networks"
                );
                Err(ApiError::invalid(text).with("field", "websocket_url"))
            }
            Some(_) | None => Ok(()),
        }
    }

    fn is_forbidden(&self, endpoint: &str) -> bool {
        self.networks
            .as_ref()
            .is_some_and(|networks| networks.forbids_literal(endpoint))
    }
}

fn sealed_egress(spec: &DispatchRuleSpec) -> Option<&Sealed> {
    spec.room.config.as_ref()?.egress.as_ref()
}

/// The buckets that would get files. A recording has one file, so only the first of each list counts.
fn buckets(egress: &wire::RoomEgress) -> Vec<&wire::S3Upload> {
    let of_room = egress.room.as_ref().and_then(|room| match &room.output {
        Some(RoomOutput::File(file)) if room.file_outputs.is_empty() => Some(file),
        Some(_) | None => room.file_outputs.first(),
    });
    let of_participants = egress
        .participant
        .as_ref()
        .and_then(|one| one.file_outputs.first());
    let mut buckets = Vec::new();
    for file in of_room.into_iter().chain(of_participants) {
        if let Some(wire::encoded_file_output::Output::S3(bucket)) = &file.output {
            buckets.push(bucket);
        }
    }
    if let Some(tracks) = &egress.tracks
        && let Some(wire::auto_track_egress::Output::S3(bucket)) = &tracks.output
    {
        buckets.push(bucket);
    }
    let destinations = [
        egress
            .room_egress
            .as_ref()
            .map(|one| (&one.outputs, &one.storage)),
        egress
            .participant_egress
            .as_ref()
            .map(|one| (&one.outputs, &one.storage)),
        egress
            .track_egress
            .as_ref()
            .map(|one| (&one.outputs, &one.storage)),
    ];
    for (outputs, default) in destinations.into_iter().flatten() {
        let storages = outputs
            .iter()
            .map(|output| &output.storage)
            .chain([default]);
        for storage in storages.flatten() {
            if let Some(wire::storage_config::Provider::S3(bucket)) = &storage.provider {
                buckets.push(bucket);
            }
        }
    }
    buckets
}

fn refusal(endpoint: &str) -> ApiError {
    tracing::debug!("a request is refused: its bucket is in a forbidden network");
    ApiError::invalid(remedy(endpoint)).with("field", "s3.endpoint")
}

fn remedy(endpoint: &str) -> String {
    format!(
        "s3.endpoint is {endpoint:?}, which is in a forbidden network: use a public store, or add the network to webhooks.allowed_networks"
    )
}
