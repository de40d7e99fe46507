//! Chooses the node and the API key: options first, then a named context, the environment, and the current context.

use clap::Args;

use super::ClientError;
use super::contexts::{Context, Contexts, variable};

/// The address of `tandem dev`.
pub(crate) const DEFAULT_URL: &str = "http://127.0.0.1:7880";

/// The node to connect to, and the API key.
#[derive(Clone, Default, Debug, Args)]
pub struct Connection {
    /// Named cluster; see `tandem context` [env: TANDEM_CONTEXT]
    #[arg(long, value_name = "NAME", help_heading = "Connection")]
    context: Option<String>,
    /// URL of a node [env: LIVEKIT_URL] [default: 127.0.0.1:7880]
    #[arg(long, help_heading = "Connection")]
    url: Option<String>,
    /// API key [env: LIVEKIT_API_KEY]
    #[arg(long, value_name = "KEY", help_heading = "Connection")]
    api_key: Option<String>,
    /// Secret of the API key [env: LIVEKIT_API_SECRET, or a file in LIVEKIT_API_SECRET_FILE]
    #[arg(long, value_name = "SECRET", help_heading = "Connection")]
    api_secret: Option<String>,
    /// Act in the project of this name or id, with a key for all projects or with a role there [env: TANDEM_PROJECT]
    // Hidden, because a cluster with one project has no use for it.
    #[arg(long, value_name = "PROJECT", help_heading = "Connection", hide = true)]
    project: Option<String>,
}

impl Connection {
    /// A connection that depends on neither the environment nor a context.
    pub fn new(
        url: impl Into<String>,
        api_key: impl Into<String>,
        api_secret: impl Into<String>,
    ) -> Self {
        Self {
            context: None,
            project: None,
            url: Some(url.into()),
            api_key: Some(api_key.into()),
            api_secret: Some(api_secret.into()),
        }
    }

    /// The project that requests select; `None` for that of the API key.
    pub(crate) fn project(&self) -> Option<String> {
        self.project.clone().or_else(|| variable("TANDEM_PROJECT"))
    }

    /// The same API key at another node.
    pub(crate) fn at(&self, url: &str) -> Self {
        Self {
            url: Some(url.to_owned()),
            ..self.clone()
        }
    }

    /// Fails if the context is unknown, or if there is neither an API key nor a session.
    pub(crate) fn resolve(&self) -> Result<Context, ClientError> {
        let is_complete = self.url.is_some() && self.api_key.is_some() && self.api_secret.is_some();
        let context = match self.context.clone().or_else(|| variable("TANDEM_CONTEXT")) {
            // The options say everything, so an unknown context or a broken file of contexts must not matter.
            _ if is_complete => None,
            Some(name) => Some(Contexts::load()?.get(&name)?.clone()),
            // A context never mixes with the variables: a token for one cluster must not go to another.
            None if variable("LIVEKIT_API_KEY").is_some() => None,
            None if overriding_variable().is_some() => session_at_variable_url(),
            None => Contexts::load()?.into_current(),
        };
        self.complete_from(context)
    }

    /// Takes the missing options from a context, or without one from the environment.
    pub(crate) fn complete_from(&self, context: Option<Context>) -> Result<Context, ClientError> {
        let defaults = match context {
            Some(context) => context,
            None => Context {
                url: variable("LIVEKIT_URL").unwrap_or_else(|| DEFAULT_URL.to_owned()),
                api_key: variable("LIVEKIT_API_KEY").unwrap_or_default(),
                api_secret: self.secret_outside_contexts()?,
                ..Context::default()
            },
        };
        let context = Context {
            name: defaults.name,
            session: defaults.session.filter(|_| self.api_key.is_none()),
            url: self.url.clone().unwrap_or(defaults.url),
            api_key: self.api_key.clone().unwrap_or(defaults.api_key),
            api_secret: self.api_secret.clone().unwrap_or(defaults.api_secret),
        };
        if context.session.is_none() && !context.has_api_key() {
            return Err(ClientError::NoApiKey);
        }
        Ok(context)
    }

    /// Empty if neither an option nor the environment has one.
    fn secret_outside_contexts(&self) -> Result<String, ClientError> {
        if let Some(secret) = self
            .api_secret
            .clone()
            .or_else(|| variable("LIVEKIT_API_SECRET"))
        {
            return Ok(secret);
        }
        let Some(path) = variable("LIVEKIT_API_SECRET_FILE") else {
            return Ok(String::new());
        };
        let text = tandem_user_files::read_text_file(&path).map_err(|error| {
            ClientError::Connection(format!(
                "LIVEKIT_API_SECRET_FILE {path}: {error}; use --api-key and --api-secret, or in the Helm chart a pod that votes"
            ))
        })?;
        Ok(text.trim_end_matches(['\r', '\n']).to_owned())
    }
}

/// The context of a person who has signed in at `LIVEKIT_URL`.
fn session_at_variable_url() -> Option<Context> {
    // Without a usable file, the variables still work.
    let current = Contexts::load().ok()?.into_current();
    current.filter(|context| context.session.is_some() && context.fits_variables())
}

/// A variable that is set and takes the place of the current context.
pub(crate) fn overriding_variable() -> Option<&'static str> {
    ["TANDEM_CONTEXT", "LIVEKIT_URL", "LIVEKIT_API_KEY"]
        .into_iter()
        .find(|name| variable(name).is_some())
}
