//! The credentials that the peers of a trunk must prove.

use tandem_model::{Auth, DigestOffer, InboundTrunk, TrunkId};
use tandem_outbound::Dial;
use tandem_sip_proto::digest::Algorithm;

/// The password of a trunk, and the algorithms for it.
pub(crate) struct TrunkCredentials {
    pub(super) auth: Auth,
    /// `None` for a trunk inside a request.
    pub(super) trunk: Option<TrunkId>,
    digests: DigestOffer,
}

impl TrunkCredentials {
    pub(crate) fn of_inbound(trunk: &InboundTrunk) -> Self {
        let options = trunk.spec.options.as_ref();
        Self {
            auth: trunk.spec.auth.clone(),
            trunk: Some(trunk.id.clone()),
            digests: options.and_then(|one| one.digests).unwrap_or_default(),
        }
    }

    pub(crate) fn of_outbound(dial: &Dial) -> Self {
        Self {
            auth: dial.trunk.auth.clone(),
            trunk: dial.trunk_id.clone(),
            digests: DigestOffer::default(),
        }
    }

    pub(crate) fn has_password(&self) -> bool {
        self.auth.password.is_some()
    }

    /// The algorithms of a challenge, in their order.
    pub(super) fn offered(&self) -> &'static [Algorithm] {
        match self.digests {
            DigestOffer::Md5 => &[Algorithm::Md5],
            DigestOffer::Md5First => &[Algorithm::Md5, Algorithm::Sha256],
            DigestOffer::Sha256First => &[Algorithm::Sha256, Algorithm::Md5],
            DigestOffer::Sha256 => &[Algorithm::Sha256],
        }
    }
}
