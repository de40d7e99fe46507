//! The content types of the data that a call exchanges with its peer in INFO requests (RFC 6086).

use std::fmt;

const DEFAULT_TYPE: &str = "application/json";
/// The setting that accepts no data.
const NONE: &str = "none";
/// The bodies with DTMF digits, which always count as keys.
const DTMF_TYPES: [&str; 2] = ["application/dtmf-relay", "application/dtmf"];
/// All types must fit into the Accept field of a 415.
const MAX_TYPES: usize = 8;
/// The longest name of a type or a subtype (RFC 6838 §4.2).
const MAX_NAME_LEN: usize = 127;

/// The content types that a trunk or a rule accepts in INFO, in both directions. The default is `application/json`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InfoTypes(Vec<Box<str>>);

impl Default for InfoTypes {
    fn default() -> Self {
        Self(vec![DEFAULT_TYPE.into()])
    }
}

impl InfoTypes {
    /// Reads up to 8 types without parameters, separated by commas, or `none`.
    ///
    /// # Errors
    /// A text that tells the user what to write.
    pub fn try_new(text: &str) -> Result<Self, String> {
        let text = text.trim().to_ascii_lowercase();
        if text == NONE {
            return Ok(Self(Vec::new()));
        }
        let types: Vec<Box<str>> = text.split(',').map(|one| one.trim().into()).collect();
        if types.len() > MAX_TYPES || !types.iter().all(|one| is_media_type(one)) {
            return Err(format!(
                "write 1 to {MAX_TYPES} content types without wildcards and parameters, such as {DEFAULT_TYPE},text/plain, or {NONE}"
            ));
        }
        if types.iter().any(|one| DTMF_TYPES.contains(&&**one)) {
            return Err("leave out the types of DTMF, which are always read as keys".to_owned());
        }
        Ok(Self(types))
    }

    /// Whether the value of a Content-Type field has one of these types. Case and parameters do not count.
    #[must_use]
    pub fn accepts(&self, content_type: &str) -> bool {
        let name = content_type.split(';').next().unwrap_or_default().trim();
        self.names().any(|one| one.eq_ignore_ascii_case(name))
    }

    /// The types, in lower case.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|one| &**one)
    }
}

/// The form that [`InfoTypes::try_new`] reads.
impl fmt::Display for InfoTypes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() {
            return formatter.write_str(NONE);
        }
        formatter.write_str(&self.0.join(","))
    }
}

fn is_media_type(text: &str) -> bool {
    let is_allowed = |octet: u8| octet.is_ascii_alphanumeric() || b"!#$&-^_.+".contains(&octet);
    let is_name =
        |name: &str| (1..=MAX_NAME_LEN).contains(&name.len()) && name.bytes().all(is_allowed);
    text.split_once('/')
        .is_some_and(|(kind, subtype)| is_name(kind) && is_name(subtype))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_and_parameters_do_not_count() {
        let types = InfoTypes::try_new("Application/MSML+xml, text/plain").expect("valid");
        assert_eq!(types.to_string(), "application/msml+xml,text/plain");
        assert!(types.accepts("TEXT/plain ; charset=utf-8"));
        assert!(!types.accepts("text/plainer"));
        assert!(!types.accepts("application/json"));
    }

    #[test]
    fn none_accepts_nothing() {
        let types = InfoTypes::try_new("none").expect("valid");
        assert_eq!(types.to_string(), "none");
        assert!(!types.accepts("application/json") && !types.accepts(""));
    }

    #[test]
    fn errors_name_the_remedy() {
        for (text, remedy) in [
            ("json", "such as"),
            ("text/*", "wildcards"),
            ("text/plain;charset=utf-8", "parameters"),
            ("text/plain\r\nX-Evil: 1", "such as"),
            ("text/plain,", "such as"),
            (&["a/b"; 9].join(","), "1 to 8"),
            ("application/dtmf-relay", "keys"),
        ] {
            let error = InfoTypes::try_new(text).expect_err(text);
            assert!(error.contains(remedy), "{error}");
        }
    }
}
