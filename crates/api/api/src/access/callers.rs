//! Finds the caller of a request, by the token of an API key or the ID token of a person.

use tandem_api_base::auth::{Caller, Keys};
use tandem_oidc::{Provider, is_id_token};

/// The refusal of a node without a provider.
pub(crate) const NO_PROVIDER: &str =
    "this node has no identity provider: add [oidc] to its configuration, or use an API key";

/// Authenticates the requests of Twirp, gRPC, watches and downloads. A token comes as for [`Keys::caller`].
#[derive(Clone)]
pub(crate) struct Callers {
    keys: Keys,
    provider: Option<Provider>,
}

impl Callers {
    pub(crate) fn new(keys: Keys, provider: Option<Provider>) -> Self {
        Self { keys, provider }
    }

    pub(crate) fn provider(&self) -> Option<&Provider> {
        self.provider.as_ref()
    }

    /// The error is the text of the 401 response.
    pub(crate) fn caller(&self, authorization: &str, access_token: &str) -> Result<Caller, String> {
        // Keys come first, so that the requests of programs pay nothing for people.
        self.keys
            .caller(authorization, access_token)
            .or_else(|text| self.person(id_token(authorization, access_token).ok_or(text)?))
    }

    /// Whether a refused token is authentic all the same, such as an expired one. Such tokens do not count towards a
    /// lock-out.
    pub(super) fn is_genuine(&self, authorization: &str, access_token: &str) -> bool {
        match (&self.provider, id_token(authorization, access_token)) {
            (Some(provider), Some(token)) => !provider
                .verify(token)
                .is_err_and(|refusal| refusal.may_be_forged()),
            _ => self.keys.has_signed(authorization, access_token),
        }
    }

    /// Waits for the provider's keys if a refused ID token may have a new one. Returns whether the token is worth
    /// another check.
    pub(crate) async fn fetch_key_of(&self, authorization: &str, access_token: &str) -> bool {
        let (Some(provider), Some(token)) = (&self.provider, id_token(authorization, access_token))
        else {
            return false;
        };
        provider.fetch_key_of(token).await
    }

    fn person(&self, token: &str) -> Result<Caller, String> {
        let provider = self.provider.as_ref().ok_or(NO_PROVIDER)?;
        let person = provider
            .verify(token)
            .map_err(|refusal| refusal.to_string())?;
        Ok(Caller::of_person(
            &person.name,
            person.subject,
            person.role_by_project,
            person.expires,
        )
        .with_token(token))
    }
}

fn id_token<'a>(authorization: &'a str, access_token: &'a str) -> Option<&'a str> {
    let token = match authorization {
        "" => access_token,
        value => value.strip_prefix("Bearer ")?,
    };
    is_id_token(token).then_some(token)
}
