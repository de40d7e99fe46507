//! Turns a user's bytes into text.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

pub(crate) const BYTE_ORDER_MARK: char = '\u{feff}';

/// The bytes are in another encoding, or are no text.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("line {line} is not text in UTF-8: save it as UTF-8")]
pub struct NotUtf8 {
    /// The line of the first wrong byte, from 1.
    pub line: usize,
}

/// Reads strict UTF-8, and drops a leading byte order mark. No other encoding is detected, because a wrong guess would
/// change a name or a secret silently.
///
/// # Errors
/// [`NotUtf8`], also for a NUL: ASCII in UTF-16 without a mark is valid UTF-8, with a NUL beside each letter.
pub fn decode(bytes: &[u8]) -> Result<&str, NotUtf8> {
    let valid = bytes.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let text = valid.split_once('\0').map_or(valid, |(before, _)| before);
    if text.len() < bytes.len() {
        let line = text.matches('\n').count() + 1;
        return Err(NotUtf8 { line });
    }
    Ok(text.trim_start_matches(BYTE_ORDER_MARK))
}

/// Reads a stream to its end, as [`decode`] does.
///
/// # Errors
/// Those of the stream, and [`NotUtf8`] with the kind [`io::ErrorKind::InvalidData`].
pub fn read_text(mut source: impl Read) -> io::Result<String> {
    let mut bytes = Vec::new();
    source.read_to_end(&mut bytes)?;
    decode(&bytes)
        .map(str::to_owned)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Reads a whole file, as [`decode`] does.
///
/// # Errors
/// As [`read_text`]. They do not name the file.
pub fn read_text_file(path: impl AsRef<Path>) -> io::Result<String> {
    read_text(File::open(path)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leading_mark_is_dropped() {
        assert_eq!(decode(b"\xef\xbb\xbf0123\r\n"), Ok("0123\r\n"));
        assert_eq!(decode("Köln".as_bytes()), Ok("Köln"));
        assert_eq!(decode(b""), Ok(""));
    }

    #[test]
    fn other_encodings_are_refused() {
        for (bytes, line) in [
            (&b"a\r\nK\xf6ln"[..], 2),
            (b"\xff\xfea\0b\0", 1),
            (b"\xfe\xff\0a\0b", 1),
            (b"a\0\n\0", 1),
            (b"\0a\0\n", 1),
            (b"a\n\ncut \xc3", 3),
        ] {
            assert_eq!(decode(bytes), Err(NotUtf8 { line }), "{bytes:?}");
            let error = read_text(bytes).expect_err("not UTF-8");
            assert!(error.to_string().ends_with("save it as UTF-8"));
        }
    }
}
