//! JSON pointers (RFC 6901), which name the fields of documents.

/// Appends a key to a JSON pointer.
pub(crate) fn child(pointer: &str, key: &str) -> String {
    format!("{pointer}/{}", key.replace('~', "~0").replace('/', "~1"))
}

/// The JSON pointer of the field at `path` in an object.
pub(crate) fn field_pointer(object: &str, path: &str) -> String {
    path.split_terminator('.')
        .fold(object.to_owned(), |pointer, name| child(&pointer, name))
}

/// Converts `sipTrunkId` to `sip_trunk_id`.
pub(crate) fn snake(key: &str) -> String {
    let mut text = String::with_capacity(key.len() + 4);
    for letter in key.chars() {
        if letter.is_ascii_uppercase() {
            text.push('_');
        }
        text.push(letter.to_ascii_lowercase());
    }
    text
}
