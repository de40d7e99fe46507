/// The thread's nice value.
const NICE: i32 = -15;

/// Raises the thread's priority, because peers hear every delay. Without the privilege it keeps the normal one.
pub(crate) fn raise_priority() {
    if let Err(error) = rustix::process::setpriority_process(None, NICE) {
        tracing::debug!(%error, "the priority of the media thread could not be raised");
    }
}
