//! A file that a user has saved, read as PEM, as a sound, as a list and as a time.

use tandem_audio::Sound;
use tandem_model::parse_time;
use tandem_user_files::{Pem, decode};

use crate::list_text::split;

pub(super) fn run(octets: &[u8]) {
    let pem = Pem::new(octets);
    assert!(!pem.certificates().is_ok_and(|all| all.is_empty()));
    let _ = pem.private_key();
    if let Err(error) = Sound::check_header(octets, octets.len()) {
        assert_eq!(Sound::from_file(octets), Err(error));
    }
    let Ok(text) = decode(octets) else {
        return;
    };
    assert!(!text.contains('\0') && !text.starts_with('\u{feff}'));
    for entry in split(text).unwrap_or_default() {
        assert!(!entry.is_empty() && entry.trim() == entry);
    }
    if let Some(time) = parse_time(text) {
        assert_eq!(parse_time(&time.to_string()), Some(time));
    }
}
