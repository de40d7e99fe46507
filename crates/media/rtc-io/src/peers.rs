//! Finds the connection (*peer*) of each datagram on the port that all clients share. An ICE connectivity *check* names
//! its connection by our username fragment (*ufrag*). An authentic check assigns its *route*, the client's address and
//! transport, to that connection, and all other datagrams are found by their route.

use std::collections::{BTreeSet, HashMap};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Instant;

use ahash::RandomState;
use tandem_model::TrackId;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::dropped::DropReason;
use crate::peer::{Peer, Received};
use crate::port::{Listing, Port, ROUTE_HOLD, Route};
use crate::stun::{is_media, is_response, is_rtcp, is_stun, receiver_ufrag};
use crate::{PeerEvent, PeerEvents, PeerId};

/// The most routes of one client. It has one for each of its addresses and transports.
const MAX_ROUTES: usize = 16;

/// The connections of a thread, and how their datagrams are recognised.
#[derive(Default)]
pub(crate) struct Peers {
    entries: HashMap<PeerId, Entry, RandomState>,
    id_by_ufrag: HashMap<String, PeerId, RandomState>,
    /// Routes on which an authentic check has arrived, and their last use.
    id_by_route: HashMap<Route, (PeerId, Instant), RandomState>,
    /// The `wakes_at` of all entries, so that a round takes no time for connections that have nothing to do.
    timers: BTreeSet<(Instant, PeerId)>,
    /// A copy of the ufrags and routes for the thread that reads the sockets, if there are several WebRTC threads.
    listing: Listing,
    /// Connections that may have something to send or report.
    busy: Vec<PeerId>,
    /// Media and feedback that wait to be forwarded.
    received: Vec<(PeerId, Received)>,
}

struct Entry {
    /// Boxed, so that the spare capacity of the table takes little memory.
    peer: Box<Peer>,
    events: Arc<dyn PeerEvents>,
    ufrag: String,
    /// The least recently checked first.
    routes: Vec<Route>,
    wakes_at: Option<Instant>,
    is_busy: bool,
    has_panicked: bool,
}

impl Peers {
    pub(crate) fn new(listing: Listing) -> Self {
        Self {
            listing,
            ..Self::default()
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn ids(&self) -> Vec<PeerId> {
        self.entries.keys().copied().collect()
    }

    pub(crate) fn get(&self, id: PeerId) -> Option<&Peer> {
        Some(&self.entries.get(&id)?.peer)
    }

    pub(crate) fn insert(&mut self, id: PeerId, peer: Peer, events: Arc<dyn PeerEvents>) {
        let ufrag = peer.transport.local.ufrag.clone();
        self.id_by_ufrag.insert(ufrag.clone(), id);
        self.listing.add_ufrag(&ufrag);
        let entry = Entry {
            peer: Box::new(peer),
            events,
            ufrag,
            routes: Vec::new(),
            wakes_at: None,
            is_busy: true,
            has_panicked: false,
        };
        self.entries.insert(id, entry);
        self.busy.push(id);
    }

    /// Changes a connection, whose output leaves with the next [`Self::flush`]. `None` if it has ended.
    pub(crate) fn with<T>(&mut self, id: PeerId, change: impl FnOnce(&mut Peer) -> T) -> Option<T> {
        let entry = self.entries.get_mut(&id)?;
        // The flag keeps a connection from being listed, and flushed, twice.
        if !std::mem::replace(&mut entry.is_busy, true) {
            self.busy.push(id);
        }
        entry.guarded(|peer, _| change(peer))
    }

    pub(crate) fn notify(&self, id: PeerId, event: PeerEvent) {
        if let Some(entry) = self.entries.get(&id) {
            entry.events.peer_event(event);
        }
    }

    /// Gives a datagram to its connection, and returns whether it has one. Checks name it; others follow their route.
    pub(crate) fn receive(&mut self, datagram: &[u8], route: Route, now: Instant) -> bool {
        if is_stun(datagram) && !is_response(datagram) {
            return self
                .receive_check(datagram, route, now)
                .inspect_err(|reason| reason.log())
                .is_ok();
        }
        let Some((id, used_at)) = self.id_by_route.get_mut(&route) else {
            return false;
        };
        *used_at = now;
        let id = *id;
        let Some(entry) = self.entries.get_mut(&id) else {
            return true;
        };
        entry.guarded(|peer, _| {
            peer.receive(datagram, route, |one| self.received.push((id, one)), now)
        });
        // The empty change marks the connection for the next flush. Most RTP needs none.
        if !is_media(datagram) || is_rtcp(datagram) || entry.peer.needs_flush() {
            self.with(id, |_| ());
        }
        true
    }

    fn receive_check(
        &mut self,
        datagram: &[u8],
        route: Route,
        now: Instant,
    ) -> Result<(), DropReason> {
        let id = *receiver_ufrag(datagram)
            .and_then(|ufrag| self.id_by_ufrag.get(ufrag))
            .ok_or(DropReason::UnknownConnection)?;
        let holder = self.id_by_route.get(&route).copied();
        let is_taken =
            holder.is_some_and(|(holder, used_at)| holder != id && now < used_at + ROUTE_HOLD);
        if is_taken || self.listing.is_taken(route, now) {
            return Err(DropReason::RouteTaken);
        }
        self.with(id, |peer| peer.receive_check(datagram, route, now))
            .ok_or(DropReason::UnknownConnection)??;
        // The route changes hands only now, after the check has proved to be authentic.
        if let Some(holder) = holder.and_then(|(holder, _)| self.entries.get_mut(&holder)) {
            holder.routes.retain(|other| *other != route);
        }
        if holder.is_none_or(|(holder, _)| holder != id) {
            let is_tcp = matches!(route, Route::Tcp(_));
            tracing::debug!(
                peer = id.0,
                is_tcp,
                "a WebRTC client has checked a new route"
            );
        }
        self.id_by_route.insert(route, (id, now));
        self.listing.add_route(route, now);
        let routes = &mut self
            .entries
            .get_mut(&id)
            .ok_or(DropReason::UnknownConnection)?
            .routes;
        routes.push(route);
        if routes.len() > MAX_ROUTES {
            let oldest = routes.remove(0);
            self.id_by_route.remove(&oldest);
            self.listing.remove_route(oldest);
        }
        Ok(())
    }

    pub(crate) fn handle_timeouts(&mut self, now: Instant) {
        let due = self.timers.iter().take_while(|(at, _)| *at <= now);
        for id in due.map(|(_, id)| *id).collect::<Vec<_>>() {
            self.with(id, |peer| peer.handle_timeout(now));
        }
    }

    /// Takes the media and feedback that clients have sent.
    pub(crate) fn take_received(&mut self) -> Vec<(PeerId, Received)> {
        std::mem::take(&mut self.received)
    }

    /// Lets a connection write RTP, which goes straight to the port.
    pub(crate) fn send_media(
        &mut self,
        id: PeerId,
        port: &mut Port,
        write: impl FnOnce(&mut Peer),
    ) {
        if let Some(entry) = self.entries.get_mut(&id) {
            entry.guarded(|peer, _| {
                write(peer);
                send_datagrams(peer, port);
            });
        }
    }

    /// The time of the earliest timer.
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.timers.first().map(|(at, _)| *at)
    }

    /// Sends and reports everything that is due.
    pub(crate) fn flush(&mut self, port: &mut Port, now: Instant) {
        for id in self.busy.drain(..) {
            let Some(entry) = self.entries.get_mut(&id) else {
                continue;
            };
            let flushed = entry.guarded(|peer, events| {
                while let Some(event) = peer.poll_event(now) {
                    event.log(id);
                    events.peer_event(event);
                }
                peer.transmit(now);
                send_datagrams(peer, port);
                peer.poll_timeout(now)
            });
            let wakes_at = flushed.flatten();
            if let Some(former) = std::mem::replace(&mut entry.wakes_at, wakes_at) {
                self.timers.remove(&(former, id));
            }
            self.timers.extend(wakes_at.map(|at| (at, id)));
            entry.is_busy = false;
            // Each ICE restart changes the fragment.
            let ufrag = &entry.peer.transport.local.ufrag;
            if entry.ufrag != *ufrag {
                self.id_by_ufrag.remove(&entry.ufrag);
                self.id_by_ufrag.insert(ufrag.clone(), id);
                self.listing.remove_ufrag(&entry.ufrag);
                self.listing.add_ufrag(ufrag);
                entry.ufrag.clone_from(ufrag);
            }
        }
        port.flush();
    }

    /// Closes a connection. Returns the tracks that it has published or received.
    pub(crate) fn close(&mut self, id: PeerId, port: &mut Port, now: Instant) -> Vec<TrackId> {
        let Some(mut entry) = self.entries.remove(&id) else {
            return Vec::new();
        };
        entry.guarded(|peer, _| {
            peer.close(now);
            send_datagrams(peer, port);
        });
        if let Some(wakes_at) = entry.wakes_at {
            self.timers.remove(&(wakes_at, id));
        }
        self.id_by_ufrag.remove(&entry.ufrag);
        self.listing.remove_ufrag(&entry.ufrag);
        for route in &entry.routes {
            self.listing.remove_route(*route);
            self.id_by_route.remove(route);
        }
        entry.peer.tracks().cloned().collect()
    }
}

impl Entry {
    /// Confines a panic to its connection. The libraries parse five protocols, and one client must not end all calls.
    fn guarded<T>(&mut self, work: impl FnOnce(&mut Peer, &dyn PeerEvents) -> T) -> Option<T> {
        if self.has_panicked {
            return None;
        }
        let result = catch_unwind(AssertUnwindSafe(|| work(&mut self.peer, &*self.events)));
        if result.is_err() {
            tracing::error!("a WebRTC connection panicked: its client must join again");
            webrtc_limited(WebrtcLimit::Panic);
            self.has_panicked = true;
            self.events.peer_event(PeerEvent::Failed);
        }
        result.ok()
    }
}

fn send_datagrams(peer: &mut Peer, port: &mut Port) {
    while let Some((datagram, route)) = peer.transport.poll_datagram() {
        port.send(&datagram, route);
    }
}
