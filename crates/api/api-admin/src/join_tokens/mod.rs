//! Tokens with which nodes join the cluster.
//!
//! A token has an id, a secret and the fingerprint of the cluster's certificate authority. Only the response that
//! creates it has the secret; the log stores a hash. A token is *superseded*, and admits no node, once another
//! authority signs.

pub(crate) mod to_wire;

use std::time::Duration;

use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_catalog::joining::{JoinCommand, JoinEvent, JoinRole, JoinToken, TokenSpec};
use tandem_catalog::trust::Fingerprint;
use tandem_catalog::{Command, Event};
use tandem_membership::Membership;
use tandem_membership::enrolment::{Secret, Token};
use tandem_model::JoinTokenId;
use tandem_settings::{read_duration, read_region};
use tandem_wire::admin as wire;

const DEFAULT_TTL: Duration = Duration::from_hours(24);

/// The methods for join tokens.
#[derive(Clone)]
pub(crate) struct JoinTokenService {
    membership: Membership,
    commands: Commands,
}

impl JoinTokenService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            membership: handles.membership.clone(),
            commands: handles.commands.clone(),
        }
    }

    pub(crate) async fn create_join_token(
        &self,
        context: &Context,
        request: wire::CreateJoinTokenRequest,
    ) -> Outcome<wire::CreateJoinTokenResponse> {
        self.commands.check_operator(&context.caller)?;
        let authority = self.authority().ok_or_else(|| self.no_authority())?;
        // The log has only a hash, so a repeat can get its token only by deriving the same secret.
        let secret = context
            .request_secret
            .clone()
            .unwrap_or_else(Secret::random);
        let spec = TokenSpec {
            role: role(&request.role)?,
            ttl: read_duration("ttl", request.ttl)?.unwrap_or(DEFAULT_TTL),
            uses: request.uses.unwrap_or(1),
            description: request.description.into(),
            secret: secret.hash(),
            authority: authority.0,
            regions: request
                .regions
                .iter()
                .map(|name| read_region(name))
                .collect::<Result<_, _>>()?,
            created_by: self
                .membership
                .nodes
                .plane()
                .stored_keys()
                .get(context.caller.key())
                .map(|key| key.id.clone()),
        };
        let command = Command::Joining(JoinCommand::CreateToken(Box::new(spec)));
        let receipt = self.commands.execute(context, command).await?;
        let Some(Event::Joining(JoinEvent::TokenCreated(created))) =
            receipt.envelope.events.first()
        else {
            return Err(ApiError::new(Code::Internal, "no join token was recorded"));
        };
        let token = Token {
            id: created.id.clone(),
            authority,
            secret,
        };
        let message = wire::CreateJoinTokenResponse {
            token: token.reveal(),
            info: Some(self.info(created)),
        };
        Ok(Answer::at(receipt.revision, message))
    }

    pub(crate) async fn list_join_tokens(
        &self,
        context: &Context,
        request: wire::ListJoinTokensRequest,
    ) -> Outcome<wire::ListJoinTokensResponse> {
        context.caller.check(Grant::Operate)?;
        let catalog = self.membership.nodes.plane().cluster_catalog();
        let size = PageSize::WHOLE.of(request.limit);
        let paging = Paging::read(context, size, &request.page_token)?;
        let tokens = catalog.joining().tokens().map(|token| self.info(token));
        let page = paging.select(tokens, |token| token.id.clone());
        let message = wire::ListJoinTokensResponse {
            items: page.items,
            next_page_token: page.next_token,
        };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn revoke_join_token(
        &self,
        context: &Context,
        request: wire::RevokeJoinTokenRequest,
    ) -> Outcome<wire::JoinTokenInfo> {
        self.commands.check_operator(&context.caller)?;
        let id = JoinTokenId::try_new(&request.id)
            .map_err(|error| ApiError::invalid(format!("id: {error}")).with("field", "id"))?;
        let command = Command::Joining(JoinCommand::RevokeToken(id.clone()));
        let receipt = self.commands.execute(context, command).await?;
        let catalog = self.membership.nodes.plane().cluster_catalog();
        let token = catalog.joining().token(&id).map(|token| self.info(token));
        Ok(Answer::at(receipt.revision, token.unwrap_or_default()))
    }

    fn info(&self, token: &JoinToken) -> wire::JoinTokenInfo {
        let is_superseded = tandem_membership::enrolment::is_superseded(token, self.authority());
        let keys = self.membership.nodes.plane().stored_keys().all();
        to_wire::info(token, &keys, tandem_telemetry::now(), is_superseded)
    }

    fn authority(&self) -> Option<Fingerprint> {
        self.membership.certificates.as_ref()?.authority()
    }

    fn no_authority(&self) -> ApiError {
        let text = if self.membership.nodes.plane().cluster().is_some() {
            "this cluster has no CA of its own, which a join token pins: create one with `tandem cluster authority rotate`"
        } else {
            "this node is not part of a cluster: start the first node of one with `tandem serve --init`"
        };
        ApiError::new(Code::FailedPrecondition, text)
    }
}

fn role(name: &str) -> Result<JoinRole, ApiError> {
    match name {
        "" | "gateway" => Ok(JoinRole::Gateway),
        "voter" => Ok(JoinRole::Voter),
        other => {
            let text = format!("role is {other:?}: write \"gateway\" or \"voter\"");
            Err(ApiError::invalid(text).with("field", "role"))
        }
    }
}
