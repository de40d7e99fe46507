//! Keeps libraries without a clear licence out of the binary.

use std::process::Command;

use super::root;

/// `audio-codec` has G.729 among its default features. `Cargo.lock` and `cargo metadata` name its library even while the
/// feature is off, so only `cargo tree` shows whether it is built.
#[test]
fn g729_is_not_built() {
    let tree = Command::new(env!("CARGO"))
        .args(["tree", "--workspace", "--all-features", "--offline"])
        .args(["--prefix", "none"])
        .current_dir(root())
        .output()
        .expect("cargo runs");
    let packages = String::from_utf8_lossy(&tree.stdout);
    let has = |name: &str| packages.lines().any(|line| line.starts_with(name));
    let errors = String::from_utf8_lossy(&tree.stderr);
    assert!(has("audio-codec "), "the tree is incomplete: {errors}");
    assert!(
        !has("g729-sys "),
        "g729-sys has no clear licence: keep default-features = false for audio-codec"
    );
}
