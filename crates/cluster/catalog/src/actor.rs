//! The requester of a change, as the history records it.

use std::net::IpAddr;

use tandem_model::ProjectId;

/// The requester of a change.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Actor {
    /// An API key, or the name of a part of Tandem.
    pub key: Box<str>,
    /// `None` for changes of Tandem itself.
    pub origin: Option<Origin>,
    /// The project in which its command is decided.
    pub project: ProjectId,
}

/// The client that sent a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Origin {
    address: IpAddr,
    identity: Box<str>,
    user_agent: Box<str>,
}

impl Actor {
    /// An actor of the default project, without an origin.
    #[must_use]
    pub fn new(key: &str) -> Self {
        Self {
            key: key.into(),
            origin: None,
            project: ProjectId::DEFAULT,
        }
    }
}

impl Origin {
    /// The limit of the identity and of the user agent: clients choose these texts, and the journal keeps them for
    /// ever.
    const MAX_CHARS: usize = 64;

    /// Keeps the first 64 characters of each text, without control characters.
    #[must_use]
    pub fn new(address: IpAddr, identity: &str, user_agent: &str) -> Self {
        let bounded = |text: &str| {
            let printable = text.chars().filter(|letter| !letter.is_control());
            printable.take(Self::MAX_CHARS).collect()
        };
        Self {
            address: address.to_canonical(),
            identity: bounded(identity),
            user_agent: bounded(user_agent),
        }
    }

    /// The peer of the connection, which may be a proxy.
    #[must_use]
    pub fn address(&self) -> IpAddr {
        self.address
    }

    /// The subject of the client's token; may be empty.
    #[must_use]
    pub fn identity(&self) -> &str {
        &self.identity
    }

    /// The name of the client's program; may be empty.
    #[must_use]
    pub fn user_agent(&self) -> &str {
        &self.user_agent
    }

    /// The form for other nodes: address, identity and user agent, separated by tabs.
    #[must_use]
    pub fn encode(&self) -> String {
        format!("{}\t{}\t{}", self.address, self.identity, self.user_agent)
    }

    /// Reads the output of [`Self::encode`].
    #[must_use]
    pub fn decode(text: &str) -> Option<Self> {
        let (address, rest) = text.split_once('\t')?;
        let (identity, user_agent) = rest.split_once('\t')?;
        Some(Self::new(address.parse().ok()?, identity, user_agent))
    }
}
