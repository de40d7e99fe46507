//! Confines a panic on a SIP or media thread to the call that has caused it.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The payload of a panic that [`contain_panic`] lets through.
struct Escalated;

/// Runs `work`, and returns `None` if it has panicked. The caller must then give up the state that `work` has changed.
///
/// # Panics
/// If `work` has panicked inside [`escalate_panic`].
pub fn contain_panic<T>(work: impl FnOnce() -> T) -> Option<T> {
    match catch_unwind(AssertUnwindSafe(work)) {
        Ok(output) => Some(output),
        Err(payload) if payload.is::<Escalated>() => resume_unwind(payload),
        Err(_) => None,
    }
}

/// Runs `work`, which changes state that all calls of a thread share. Its panic passes every enclosing [`contain_panic`],
/// and so ends the thread. Parts of `work` may still contain their own panics.
pub fn escalate_panic<T>(work: impl FnOnce() -> T) -> T {
    contain_panic(work).unwrap_or_else(|| resume_unwind(Box::new(Escalated)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fail() {
        panic!("on purpose");
    }

    #[test]
    fn innermost_caller_contains_a_panic() {
        let inner = || escalate_panic(|| contain_panic(fail));
        assert_eq!(contain_panic(inner), Some(None));
    }

    #[test]
    fn escalated_panic_passes_all_callers() {
        let nested = || contain_panic(|| contain_panic(|| escalate_panic(fail)));
        assert!(catch_unwind(nested).is_err());
    }
}
