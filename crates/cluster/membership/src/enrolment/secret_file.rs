//! A file with join secrets: one on each line, followed by the regions that it is limited to, if any.
//!
//! ```text
//! # A comment
//! 6f1c…9e
//! b27d…41 us,ap
//! ```

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use tandem_model::Region;

use super::join_secret::JoinSecret;

/// In bytes. It bounds the work for each proof, because a voter tries all its secrets.
const MAX_FILE_LEN: usize = 8 << 10;

/// One line of the file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct SecretLine {
    pub(super) secret: JoinSecret,
    /// Empty for all.
    pub(super) regions: Vec<Region>,
}

/// A file with join secrets. An operator may replace it while the node runs.
#[derive(Clone, Debug)]
pub struct SecretFile {
    /// The setting or option that names the file.
    setting: &'static str,
    path: PathBuf,
}

/// Why a file of join secrets is unusable. The text names the setting and the file, and never repeats its content.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub struct SecretFileError(String);

impl SecretFile {
    /// `setting` is the setting or option that names the file, for error messages.
    #[must_use]
    pub fn new(setting: &'static str, path: &Path) -> Self {
        Self {
            setting,
            path: path.to_owned(),
        }
    }

    /// The secret with which a new node joins. Blocks on the disk.
    ///
    /// # Errors
    /// The file cannot be read, has an invalid line, or has no secret.
    pub fn first_secret(&self) -> Result<JoinSecret, SecretFileError> {
        let first = self.read()?.into_iter().next();
        first
            .map(|line| line.secret)
            .ok_or_else(|| self.error("the file has no secret: copy one from the voters' file"))
    }

    pub(super) fn read(&self) -> Result<Vec<SecretLine>, SecretFileError> {
        let text = self.text().map_err(|error| self.error(error))?;
        parse(&text).map_err(|cause| self.error(cause))
    }

    fn text(&self) -> io::Result<String> {
        let mut bytes = Vec::new();
        let len = File::open(&self.path)?
            .take(MAX_FILE_LEN as u64 + 1)
            .read_to_end(&mut bytes)?;
        if len > MAX_FILE_LEN {
            let cause = format!("the file has more than {MAX_FILE_LEN} bytes: remove old secrets");
            return Err(io::Error::other(cause));
        }
        tandem_user_files::read_text(bytes.as_slice())
    }

    pub(super) fn error(&self, cause: impl std::fmt::Display) -> SecretFileError {
        SecretFileError(format!("{} {}: {cause}", self.setting, self.path.display()))
    }
}

fn parse(text: &str) -> Result<Vec<SecretLine>, String> {
    (1_usize..)
        .zip(text.lines().map(without_comment))
        .filter(|(_, line)| !line.is_empty())
        .map(|(number, line)| parse_line(line).map_err(|cause| format!("line {number}: {cause}")))
        .collect()
}

/// A `#` within a secret begins no comment.
fn without_comment(line: &str) -> &str {
    let line = line.trim();
    if line.starts_with('#') {
        return "";
    }
    line.split_once(" #").map_or(line, |(text, _)| text)
}

fn parse_line(line: &str) -> Result<SecretLine, String> {
    let (secret, regions) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let secret = secret
        .parse::<JoinSecret>()
        .map_err(|error| error.to_string())?;
    let regions = regions
        .split(',')
        .map(str::trim)
        .filter(|name| !name.is_empty())
        .map(parse_region)
        .collect::<Option<_>>()
        .ok_or("the text after the secret is no list of regions: write one such as us,ap, and put each secret on its own line")?;
    Ok(SecretLine { secret, regions })
}

/// A second secret on the line must not pass for a region, because the log has the regions in plain text.
fn parse_region(name: &str) -> Option<Region> {
    let is_secret = name.parse::<JoinSecret>().is_ok();
    Region::try_new(name).ok().filter(|_| !is_secret)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const SECRET: &str = "0123456789abcdef0123456789abcdef";

    #[test]
    fn secrets_with_regions_and_comments() {
        let lines = parse(&format!(
            "# old\r\n{SECRET}\r\n\n {SECRET}0\tus, ap # new\n"
        ))
        .expect("valid");
        let regions: Vec<Vec<_>> = lines
            .iter()
            .map(|line| line.regions.iter().map(Region::as_str).collect())
            .collect();
        assert_eq!(regions, [vec![], vec!["us", "ap"]]);
        assert_eq!(Ok(lines[0].secret.clone()), SECRET.parse());
    }

    #[test]
    fn errors_name_the_line_and_hide_it() {
        for line in [&SECRET[..20], &format!("{SECRET} {SECRET}")] {
            let error = parse(&format!("{SECRET}\n{line}")).expect_err("invalid");
            assert!(error.starts_with("line 2: "), "{error}");
            assert!(!error.contains(&SECRET[..20]), "{error}");
        }
    }

    proptest! {
        #[test]
        fn short_words_are_no_secrets(text in "([^\\s#]{1,31}[ \\n]){1,9}") {
            prop_assert!(parse(&text).is_err());
        }
    }
}
