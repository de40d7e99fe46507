//! LiveKit's templates for file names.

/// The longest value of a placeholder, in bytes. File systems allow 255 for a whole name.
const MAX_VALUE_LEN: usize = 80;

/// Replaces placeholders such as `{room_name}`, and returns a path that stays below its directory. Phone callers can
/// influence the values, so slashes and other unusual characters in a value become `_`.
pub(super) fn expand(template: &str, values: &[(&str, &str)]) -> String {
    let mut path = template.replace(char::is_control, "_");
    for (name, value) in values {
        let value = &value[..value.floor_char_boundary(MAX_VALUE_LEN)];
        let is_unusual =
            |character: char| !character.is_alphanumeric() && !"+-.@".contains(character);
        path = path.replace(&format!("{{{name}}}"), &value.replace(is_unusual, "_"));
    }
    let segments = path
        .split('/')
        .filter(|segment| !matches!(*segment, "" | "." | ".."));
    segments.collect::<Vec<_>>().join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_stay_below_the_directory() {
        for (template, room, path) in [
            (
                "calls/{room_name}-1",
                "call-_+4930_x",
                "calls/call-_+4930_x-1",
            ),
            ("/out//./{room_name}", "a/b {c}", "out/a_b__c_"),
            ("../{room_name}/a\n", "..", "a_"),
            ("{room_name}", &"ä".repeat(100), &"ä".repeat(40)),
        ] {
            assert_eq!(expand(template, &[("room_name", room)]), path);
        }
    }
}
