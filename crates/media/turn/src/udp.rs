//! TURN over UDP: one task reads the port, and each allocation has a task of its own.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

use tandem_tasks::{CancellationToken, catch_panic};
use tokio::net::UdpSocket;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;
use tokio::task::JoinSet;
use tokio::time::sleep_until;

use crate::Refusal;
use crate::client::Client;
use crate::frame::MAX_MESSAGE_LEN;
use crate::shared::Shared;

/// The most datagrams that wait for the task of an allocation. The burst of a video key frame must fit.
const INBOX_BOUND: usize = 256;

struct Listener {
    socket: Arc<UdpSocket>,
    shared: Arc<Shared>,
    inboxes: HashMap<SocketAddr, mpsc::Sender<Vec<u8>>>,
    /// Each task returns the address of its client.
    tasks: JoinSet<SocketAddr>,
}

/// Serves the port until `stopping` is cancelled.
pub(crate) async fn listen(socket: UdpSocket, shared: Arc<Shared>, stopping: CancellationToken) {
    let mut listener = Listener {
        socket: Arc::new(socket),
        shared,
        inboxes: HashMap::new(),
        tasks: JoinSet::new(),
    };
    // Longer datagrams are truncated, and then fail to decode.
    let mut buffer = [0; MAX_MESSAGE_LEN];
    loop {
        tokio::select! {
            () = stopping.cancelled() => break,
            Some(ended) = listener.tasks.join_next() => match ended {
                Ok(address) => listener.remove_inbox(address),
                Err(error) => tracing::error!(%error, "the task of a TURN allocation failed"),
            },
            received = listener.socket.recv_from(&mut buffer) => match received {
                Ok((length, source)) => listener.receive(&buffer[..length], source).await,
                Err(error) => tracing::debug!(%error, "cannot read the TURN port"),
            },
        }
    }
    listener.tasks.shutdown().await;
}

impl Listener {
    async fn receive(&mut self, datagram: &[u8], source: SocketAddr) {
        let inbox = self.inboxes.get(&source);
        match inbox.map(|inbox| inbox.try_send(datagram.to_vec())) {
            Some(Ok(())) => {}
            Some(Err(TrySendError::Full(_))) => self.shared.refusals.add(Refusal::QueueFull),
            // A closed inbox belongs to an allocation that has just ended.
            Some(Err(TrySendError::Closed(_))) | None => {
                // The listener's own task parses this datagram, which any host may have sent.
                catch_panic("TURN request", self.receive_unallocated(datagram, source)).await;
            }
        }
    }

    /// Keeps state only if the datagram creates an allocation, so forged sources take no memory.
    async fn receive_unallocated(&mut self, datagram: &[u8], source: SocketAddr) {
        let mut client = Client::new(source, Arc::clone(&self.shared));
        if let Some(response) = client.receive(datagram).await {
            send(&self.socket, &response, source).await;
        }
        if client.expires_at().is_some() {
            let (sender, inbox) = mpsc::channel(INBOX_BOUND);
            self.inboxes.insert(source, sender);
            let socket = Arc::clone(&self.socket);
            self.tasks.spawn(serve(client, inbox, socket, source));
        }
    }

    fn remove_inbox(&mut self, address: SocketAddr) {
        // An open inbox belongs to a newer allocation of the same client.
        if self
            .inboxes
            .get(&address)
            .is_some_and(mpsc::Sender::is_closed)
        {
            self.inboxes.remove(&address);
        }
    }
}

/// Serves a client until its allocation is deleted, expires or is revoked.
async fn serve(
    mut client: Client,
    mut inbox: mpsc::Receiver<Vec<u8>>,
    socket: Arc<UdpSocket>,
    address: SocketAddr,
) -> SocketAddr {
    while let Some(expires_at) = client.expires_at() {
        let message = tokio::select! {
            () = sleep_until(expires_at) => break,
            Some(datagram) = inbox.recv() => client.receive(&datagram).await,
            message = client.next_relayed() => match message {
                Some(message) => Some(message),
                None => break,
            },
        };
        if client.expires_at().is_none() {
            // The client may allocate again as soon as it has the response. The listener must handle that request.
            inbox.close();
        }
        if let Some(message) = message {
            send(&socket, &message, address).await;
        }
    }
    address
}

async fn send(socket: &UdpSocket, message: &[u8], client: SocketAddr) {
    // A datagram that the kernel rejects is lost, like one on the way.
    let _ = socket.send_to(message, client).await;
}
