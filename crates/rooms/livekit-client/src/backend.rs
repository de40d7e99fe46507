//! The entry point: the `Backend` of `tandem-rooms` that starts a task for each caller.

use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tandem_model::{Region, RoomName};
use tandem_rooms::{Backend, BackendError, Join, ParticipantInfo, RemoteParticipant};
use tandem_rtp_io::{Media, MixId};
use tandem_tasks::lock;
use tokio::runtime::Handle;
use tokio::task::JoinSet;
use tracing::Span;

use crate::caller::Caller;
use crate::error::none_if_not_found;
use crate::server::Server;
use crate::shared::Shared;
use crate::{LiveKitConfig, from_wire, to_wire};

/// The rooms of a LiveKit server. Owns a task for each call.
pub struct LiveKit {
    shared: Arc<Shared>,
    runtime: Handle,
    tasks: Mutex<JoinSet<()>>,
    /// The id of the next call's mix. Ids cannot collide, because a node with this backend hosts no rooms.
    next_mix: AtomicU64,
}

impl LiveKit {
    /// Checks the URL and the key in the background, and logs the result. Must be called within the Tokio runtime that
    /// is to run the calls.
    ///
    /// # Errors
    /// The secret cannot sign tokens.
    pub fn start(config: LiveKitConfig, media: Media) -> io::Result<Self> {
        let shared = Arc::new(Shared {
            server: Server::new(&config)?,
            config,
            media,
        });
        let mut tasks = JoinSet::new();
        tasks.spawn(check(Arc::clone(&shared)));
        Ok(Self {
            shared,
            runtime: Handle::current(),
            tasks: Mutex::new(tasks),
            next_mix: AtomicU64::new(1),
        })
    }

    fn tasks(&self) -> MutexGuard<'_, JoinSet<()>> {
        lock(&self.tasks)
    }
}

/// Tells the operator of a wrong setting before the first call fails.
async fn check(shared: Arc<Shared>) {
    let url = shared.config.url.as_str();
    // Any name will do: the request only tests the URL and the key.
    let room = RoomName::try_new("tandem").expect("a short name");
    match shared.server.room(&room).await {
        Ok(_) => tracing::info!(url, "calls join the rooms of a LiveKit server"),
        Err(error) => tracing::warn!(url, %error, "calls cannot join rooms now"),
    }
}

#[tonic::async_trait]
impl Backend for LiveKit {
    fn url(&self) -> &str {
        self.shared.config.url.as_str()
    }

    fn region(&self) -> Option<&Region> {
        self.shared.config.region.as_ref()
    }

    fn join(&self, join: Join) -> RemoteParticipant {
        let (participant, link) = RemoteParticipant::new(join.attributes.clone());
        let mix = MixId(self.next_mix.fetch_add(1, Ordering::Relaxed));
        let caller = Caller::new(Arc::clone(&self.shared), join, link, mix, Span::current());
        let mut tasks = self.tasks();
        // A `JoinSet` keeps finished tasks until they are joined.
        while tasks.try_join_next().is_some() {}
        tasks.spawn_on(caller.run(), &self.runtime);
        participant
    }

    async fn has_room(&self, room: &RoomName) -> Result<bool, BackendError> {
        Ok(self.shared.server.room(room).await?.is_some())
    }

    async fn participant(
        &self,
        room: &RoomName,
        identity: &str,
    ) -> Result<Option<ParticipantInfo>, BackendError> {
        let request = to_wire::identity(room, identity);
        let info = self
            .shared
            .server
            .call("RoomService/GetParticipant", room, &request)
            .await;
        Ok(none_if_not_found(info)?.and_then(from_wire::participant))
    }

    async fn participants(&self, room: &RoomName) -> Result<Vec<ParticipantInfo>, BackendError> {
        let listed = self.shared.server.participants(room).await?;
        Ok(listed
            .into_iter()
            .filter_map(from_wire::participant)
            .collect())
    }

    async fn remove_participant(
        &self,
        room: &RoomName,
        identity: &str,
    ) -> Result<(), BackendError> {
        Ok(self
            .shared
            .server
            .remove_participant(room, identity)
            .await?)
    }

    async fn shutdown(&self, timeout: Duration) {
        let mut tasks = std::mem::take(&mut *self.tasks());
        let all = async { while tasks.join_next().await.is_some() {} };
        if tokio::time::timeout(timeout, all).await.is_err() {
            tasks.shutdown().await;
        }
    }
}
