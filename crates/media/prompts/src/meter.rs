use tandem_model::ReasonCode;

/// Limits and counts the use of speech servers by one call.
pub trait SpeechMeter: Send + Sync {
    /// Checks that the call may send a text.
    ///
    /// # Errors
    /// The notice for the call's record.
    fn check(&self) -> Result<(), ReasonCode>;

    /// Counts characters that a server has spoken, also if the caller has hung up meanwhile.
    fn count(&self, characters: usize);
}

/// The meter of texts that belong to no call.
pub struct Unmetered;

impl SpeechMeter for Unmetered {
    fn check(&self) -> Result<(), ReasonCode> {
        Ok(())
    }

    fn count(&self, _: usize) {}
}
