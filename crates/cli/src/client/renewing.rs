//! A client for commands that may run for longer than a token lasts.

use std::time::{Duration, Instant};

use super::{Client, ClientError, Connection};

/// Half of the ten minutes that a client's token lasts.
const MAX_CLIENT_AGE: Duration = Duration::from_secs(300);

/// Replaces its client before that client's token expires.
pub(crate) struct RenewingClient<'a> {
    connection: &'a Connection,
    client: Client,
    signed_at: Instant,
}

impl<'a> RenewingClient<'a> {
    pub(crate) fn new(connection: &'a Connection) -> Result<Self, ClientError> {
        Ok(Self {
            connection,
            client: Client::new(connection)?,
            signed_at: Instant::now(),
        })
    }

    /// The client for the next request.
    pub(crate) fn current(&mut self) -> Result<&Client, ClientError> {
        if self.signed_at.elapsed() > MAX_CLIENT_AGE {
            *self = Self::new(self.connection)?;
        }
        Ok(&self.client)
    }
}
