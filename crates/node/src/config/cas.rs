//! The settings `ca` and `extra_ca`, which several sections have.

use std::path::Path;

use anyhow::{Context as _, Result};
use tandem_tls::TrustedCas;

/// Reads the CAs in `ca`, or else the public ones, and adds those in `extra_ca`. The error names the setting.
pub(super) fn trusted_cas(
    section: &str,
    ca: Option<&Path>,
    extra_ca: Option<&Path>,
) -> Result<TrustedCas> {
    TrustedCas::from_file_or_public(ca)
        .with_context(|| format!("{section}.ca"))?
        .with_file(extra_ca)
        .with_context(|| format!("{section}.extra_ca"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ca_replaces_the_public_ones_and_extra_ca_adds() {
        let dir = tempfile::tempdir().expect("a folder");
        let file = dir.path().join("ca.pem");
        let own = rcgen::generate_simple_self_signed(["a.test".to_owned()]).expect("signed");
        std::fs::write(&file, own.cert.pem()).expect("written");
        let count = |ca, extra_ca| {
            trusted_cas("oidc", ca, extra_ca)
                .expect("read")
                .roots()
                .len()
        };

        let public = count(None, None);
        assert!(public >= TrustedCas::built_in().roots().len());
        assert_eq!(count(None, Some(&file)), public + 1);
        assert_eq!(count(Some(&file), None), 1);
        assert_eq!(count(Some(&file), Some(&file)), 2);

        let error = trusted_cas("oidc", Some(&file), Some(dir.path())).expect_err("a folder");
        assert_eq!(error.to_string(), "oidc.extra_ca");
    }
}
