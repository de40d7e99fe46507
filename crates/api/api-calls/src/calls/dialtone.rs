//! The ringback tone of a call or a transfer.

use tandem_model::{CountryCode, Dialtone, PhoneNumber};
use tandem_wire::livekit::SipDialtone;

/// The fields of a request that ask for a ringback tone.
#[derive(Clone, Copy)]
pub(super) struct WantedDialtone {
    /// The number of a [`SipDialtone`].
    pub(super) dialtone: i32,
    /// The older field, which counts only if `dialtone` is unset.
    pub(super) play_dialtone: bool,
}

impl WantedDialtone {
    /// The tone for a call to this number, or `None` for silence. `home` is the country of national numbers.
    pub(super) fn choose(
        self,
        called: &PhoneNumber,
        home: Option<CountryCode>,
    ) -> Option<Dialtone> {
        match SipDialtone::try_from(self.dialtone) {
            Ok(SipDialtone::Disabled) => self.play_dialtone.then_some(Dialtone::Etsi),
            Ok(SipDialtone::Auto) => Some(Dialtone::of_number(called, home)),
            // A newer client may name a tone that this release does not have, and still wants one.
            Ok(SipDialtone::Etsi) | Err(_) => Some(Dialtone::Etsi),
            Ok(SipDialtone::Us) => Some(Dialtone::Us),
            Ok(SipDialtone::Uk) => Some(Dialtone::Uk),
            Ok(SipDialtone::Jp) => Some(Dialtone::Jp),
            Ok(SipDialtone::Au) => Some(Dialtone::Au),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dialtone_has_priority_over_play_dialtone() {
        let called = PhoneNumber::new("+81312345678");
        for (dialtone, play_dialtone, expected) in [
            (SipDialtone::Disabled.into(), false, None),
            (SipDialtone::Disabled.into(), true, Some(Dialtone::Etsi)),
            (SipDialtone::Uk.into(), true, Some(Dialtone::Uk)),
            (SipDialtone::Auto.into(), false, Some(Dialtone::Jp)),
            (99, false, Some(Dialtone::Etsi)),
        ] {
            let wanted = WantedDialtone {
                dialtone,
                play_dialtone,
            };
            assert_eq!(wanted.choose(&called, None), expected, "{dialtone}");
        }
    }
}
