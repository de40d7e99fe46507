use std::collections::VecDeque;
use std::net::SocketAddr;

use tandem_rtp_proto::sdp::{IceCredentials, WebRtcParameters};

use super::IceCheck;

/// The most checked addresses. Beyond that, the one with the oldest check is forgotten.
const MAX_PAIRS: usize = 16;

/// An ICE-lite agent with one candidate (RFC 8445 §2.5): answers checks, and learns the peer's choice from them.
pub(super) struct IceLite {
    local: IceCredentials,
    /// `None` while our offer has no answer. Checks are answered even then (RFC 8445 §7.3).
    remote: Option<IceCredentials>,
    pairs: VecDeque<Pair>,
    selected: Option<SocketAddr>,
}

/// The source of a valid check.
struct Pair {
    source: SocketAddr,
    remote_ufrag: String,
    is_nominated: bool,
}

impl IceLite {
    pub(super) fn new(local: IceCredentials) -> Self {
        Self {
            local,
            remote: None,
            pairs: VecDeque::new(),
            selected: None,
        }
    }

    /// Takes new credentials. Media keeps its path during a restart, until the peer nominates another (RFC 8445 §9).
    pub(super) fn update(&mut self, parameters: &WebRtcParameters) {
        self.local.clone_from(&parameters.ice);
        self.remote = parameters.peer.as_ref().map(|peer| peer.ice.clone());
    }

    pub(super) fn local(&self) -> &IceCredentials {
        &self.local
    }

    pub(super) fn remote(&self) -> Option<&IceCredentials> {
        self.remote.as_ref()
    }

    /// Forgets the addresses of a former peer, and of other forks that received our offer.
    pub(super) fn forget_other_peers(&mut self) {
        let ufrag = self.remote.as_ref().map(|remote| &remote.ufrag);
        self.pairs.retain(|pair| Some(&pair.remote_ufrag) == ufrag);
        self.selected = self
            .pairs
            .iter()
            .max_by_key(|pair| pair.is_nominated)
            .map(|pair| pair.source);
    }

    /// The address that was nominated last, or else the first with a valid check.
    pub(super) fn selected(&self) -> Option<SocketAddr> {
        self.selected
    }

    pub(super) fn has_checked(&self, source: SocketAddr) -> bool {
        self.selected == Some(source) || self.pairs.iter().any(|pair| pair.source == source)
    }

    /// The response to a connectivity check; `None` unless it is valid.
    pub(super) fn answer(&mut self, datagram: &[u8], source: SocketAddr) -> Option<Vec<u8>> {
        let remote_ufrag = self.remote.as_ref().map(|remote| &*remote.ufrag);
        let check = IceCheck::verify(datagram, source, &self.local, remote_ufrag)?;
        if check.is_nominated || self.selected.is_none() {
            self.selected = Some(source);
        }
        self.pairs.retain(|other| other.source != source);
        if self.pairs.len() == MAX_PAIRS {
            self.pairs.pop_front();
        }
        self.pairs.push_back(Pair {
            source,
            remote_ufrag: check.remote_ufrag,
            is_nominated: check.is_nominated,
        });
        Some(check.response)
    }
}
