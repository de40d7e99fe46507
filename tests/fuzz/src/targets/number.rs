//! A number or an entry of a list that a user has written.

use tandem_model::{AllowedDestinations, CountryCode, PhoneNumber, ReceivedFormat};

pub(super) fn run(octets: &[u8]) {
    let text = String::from_utf8_lossy(octets);
    if let Ok(list) = AllowedDestinations::try_new(&[&text]) {
        assert_eq!(AllowedDestinations::try_new(&list.to_texts()), Ok(list));
    }
    let Ok(entry) = PhoneNumber::read_entry(&text) else {
        return;
    };
    // The log stores the text, and reads it with the tolerant reader.
    assert_eq!(PhoneNumber::new(entry.as_str()), entry);
    let format = ReceivedFormat {
        international_prefix: "011",
        country: CountryCode::try_new("DE").ok(),
    };
    if let Some(rewritten) = format.entry_in_e164(&entry) {
        assert!(rewritten.as_str().starts_with('+'));
    }
}
