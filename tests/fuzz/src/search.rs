//! libFuzzer's entry point for the target that `FUZZ_TARGET` names. The script `run` builds and starts it.

#![no_main]

use std::sync::LazyLock;

use tandem_fuzz::{TARGETS, Target};

static TARGET: LazyLock<Target> = LazyLock::new(|| {
    let wanted = std::env::var("FUZZ_TARGET").expect("FUZZ_TARGET is set");
    let found = TARGETS.iter().find(|(name, _)| *name == wanted);
    found.expect("FUZZ_TARGET names a target").1
});

libfuzzer_sys::fuzz_target!(|octets: &[u8]| TARGET(octets));
