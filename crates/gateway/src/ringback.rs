use tandem_audio::{Ringback, Signal};
use tandem_model::Dialtone;

/// The signal that the media engine plays for the tone of a request.
pub(crate) fn ringback(tone: Dialtone) -> Signal {
    Signal::Ringback(match tone {
        Dialtone::Etsi => Ringback::Etsi,
        Dialtone::Us => Ringback::Us,
        Dialtone::Uk => Ringback::Uk,
        Dialtone::Jp => Ringback::Jp,
        Dialtone::Au => Ringback::Au,
    })
}
