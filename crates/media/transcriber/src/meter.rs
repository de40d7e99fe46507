use std::time::Duration;

use tandem_model::ReasonCode;

/// Limits and counts the use of the recogniser by one call.
pub trait TranscriptionMeter: Send + Sync {
    /// Checks that the call may send a request.
    ///
    /// # Errors
    /// The notice for the call's record.
    fn check(&self) -> Result<(), ReasonCode>;

    /// Counts audio that the recogniser has transcribed, also if the caller has hung up meanwhile.
    fn count(&self, audio: Duration);
}
