//! Injects panics and other faults for tests. Only builds with debug assertions can do that, so a release build has none of this code.

use std::fmt::Display;
#[cfg(debug_assertions)]
use std::path::PathBuf;
#[cfg(debug_assertions)]
use std::sync::OnceLock;

#[cfg(debug_assertions)]
static FOLDER: OnceLock<PathBuf> = OnceLock::new();

/// Makes each [`fail_point`] of this process look for its file in `folder`. Only the first call counts.
#[cfg(debug_assertions)]
pub fn enable_fail_points(folder: PathBuf) {
    FOLDER.get_or_init(|| folder);
}

/// Panics while fail points are enabled, and their folder has a file with the name `POINT.KEY`. The key selects a call.
#[cfg(debug_assertions)]
#[track_caller]
pub fn fail_point(point: &str, key: impl Display) {
    if let Some(folder) = FOLDER.get() {
        let is_armed = folder.join(format!("{point}.{key}")).exists();
        assert!(!is_armed, "a test has injected a panic at {point}");
    }
}

/// Does nothing in a build without debug assertions.
#[cfg(not(debug_assertions))]
#[inline(always)]
pub fn fail_point(_point: &str, _key: impl Display) {}

/// Whether the folder of [`fail_point`] has a file with the name `POINT.KEY`. Removes the file, so that the caller
/// injects its fault once.
#[cfg(debug_assertions)]
pub fn take_fail_point(point: &str, key: impl Display) -> bool {
    FOLDER
        .get()
        .is_some_and(|folder| std::fs::remove_file(folder.join(format!("{point}.{key}"))).is_ok())
}

/// Always false in a build without debug assertions.
#[cfg(not(debug_assertions))]
#[inline(always)]
pub fn take_fail_point(_point: &str, _key: impl Display) -> bool {
    false
}
