use std::net::IpAddr;

use tandem_model::{DispatchRuleId, TrunkId};

use crate::Outcome;
use crate::considered::Recorder;

/// Which calls without an inbound trunk may enter through a rule without trunks.
///
/// No trunk checks the credentials, the source address or the numbers of such calls.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum CallsWithoutTrunk {
    /// Refuse all calls without a trunk.
    #[default]
    Refuse,
    /// Accept calls from the loopback, for trials on one machine.
    FromLoopback,
    /// Accept all calls.
    Accept,
    /// The setting of `tandem dev`, which no file can choose: a call from the loopback is accepted, and may play a carrier.
    Dev {
        /// Whether calls from other addresses are accepted too, as a container needs for those of its host.
        admits_all: bool,
    },
}

impl CallsWithoutTrunk {
    /// Whether a call from this address may enter.
    pub(crate) fn admits(self, source: IpAddr) -> bool {
        match self {
            Self::Refuse => false,
            // A socket of both families reports IPv4 peers as ::ffff:127.0.0.1.
            Self::FromLoopback | Self::Dev { admits_all: false } => {
                source.to_canonical().is_loopback()
            }
            Self::Accept | Self::Dev { admits_all: true } => true,
        }
    }

    /// Whether a call from this address is believed like a carrier's. Behind a proxy on the node's own host, every caller
    /// is on the loopback, so only `tandem dev` does that.
    pub(crate) fn believes(self, source: IpAddr) -> bool {
        matches!(self, Self::Dev { .. }) && source.to_canonical().is_loopback()
    }
}

/// Reports each rule as [`Outcome::TrunkRequired`]: it would take the call if the call had a trunk.
///
/// The wrapped `Recorder` collects the trunks and rules that the matcher considered, for `tandem explain`.
pub(crate) struct WithoutTrunk<'a, R>(pub(crate) &'a mut R);

impl<R: Recorder> Recorder for WithoutTrunk<'_, R> {
    const IS_RECORDING: bool = R::IS_RECORDING;

    fn trunk(&mut self, id: &TrunkId, outcome: Outcome) {
        self.0.trunk(id, outcome);
    }

    fn rule(&mut self, id: &DispatchRuleId, _: Outcome) {
        self.0.rule(id, Outcome::TrunkRequired);
    }

    fn others(&mut self, count: usize) {
        self.0.others(count);
    }
}
