//! The paths and query parameters of REST endpoints.

use std::borrow::Cow;

use http::StatusCode;
use percent_encoding::percent_decode_str;

use crate::ApiError;

/// The most warnings about the parameters of one request, each of which is a header.
pub const MAX_WARNINGS: usize = 8;

/// The parts of `METHOD path` or `METHOD path?query`. That text names a REST request between nodes.
#[derive(Clone, Copy, Debug)]
pub struct RequestLine<'a> {
    /// The HTTP method.
    pub verb: &'a str,
    /// Percent-encoded, and without the prefix of its API.
    pub path: &'a str,
    /// Percent-encoded; may be empty.
    pub query: &'a str,
}

impl<'a> From<&'a str> for RequestLine<'a> {
    fn from(name: &'a str) -> Self {
        let (verb, target) = name.split_once(' ').unwrap_or_default();
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        Self { verb, path, query }
    }
}

/// The HTTP side of a REST endpoint.
#[derive(Clone, Debug)]
pub struct Route {
    /// The HTTP method.
    pub verb: &'static str,
    /// The path after the prefix of its API. A segment may begin with a placeholder, as in `Calls/{call}.json`.
    pub path: &'static str,
    /// The status of a success; 200 by default.
    pub status: StatusCode,
    /// The names of the query parameters that the handler applies.
    pub parameters: Vec<String>,
    /// Whether any other parameter is an error, and not only a warning. By default that holds for every `DELETE`, and for
    /// every `GET` whose path does not end with an id: an ignored filter would make a client change or delete too much.
    pub is_strict: bool,
    /// Whether it is served without credentials.
    pub is_public: bool,
}

impl Route {
    /// A route that needs credentials.
    #[must_use]
    pub fn new(verb: &'static str, path: &'static str, parameters: Vec<String>) -> Self {
        let ends_with_id = path
            .rsplit('/')
            .next()
            .is_some_and(|last| last.starts_with('{'));
        Self {
            verb,
            path,
            status: StatusCode::OK,
            parameters,
            is_strict: verb == "DELETE" || (verb == "GET" && !ends_with_id),
            is_public: false,
        }
    }

    /// Whether a request has this method and path.
    #[must_use]
    pub fn matches(&self, line: RequestLine<'_>) -> bool {
        self.verb == line.verb && self.has_path(line.path)
    }

    /// Whether the path fits, with or without a final slash.
    #[must_use]
    pub fn has_path(&self, path: &str) -> bool {
        let mut template = self.path;
        let mut rest = path.trim_end_matches('/');
        while let Some((literal, placeholder)) = template.split_once('{') {
            let Some(from_value) = rest.strip_prefix(literal) else {
                return false;
            };
            let (wanted, after_wanted) = split_segment(placeholder);
            let (segment, after_segment) = split_segment(from_value);
            if !segment.ends_with(wanted.rsplit('}').next().unwrap_or_default()) {
                return false;
            }
            template = after_wanted;
            rest = after_segment;
        }
        template == rest
    }

    /// The decoded text in place of `{name}` in a path that fits; `None` if the route has no such placeholder.
    #[must_use]
    pub fn capture<'a>(&self, path: &'a str, name: &str) -> Option<Cow<'a, str>> {
        self.path
            .split('/')
            .zip(path.split('/'))
            .find_map(|(wanted, segment)| {
                let suffix = wanted
                    .strip_prefix('{')?
                    .strip_prefix(name)?
                    .strip_prefix('}')?;
                Some(percent_decode_str(segment.strip_suffix(suffix)?).decode_utf8_lossy())
            })
    }

    /// Returns a warning for each query parameter that has no effect.
    ///
    /// # Errors
    /// `invalid_argument` in place of the first warning, if the route is strict.
    pub(crate) fn check_query(&self, query: &str) -> Result<Vec<String>, ApiError> {
        // A name without a value counts too, because `DateCreated<2020-01-01` is read as one.
        let mut unknown = form_urlencoded::parse(query.as_bytes())
            .map(|(name, _)| name)
            .filter(|name| !self.parameters.iter().any(|known| known == name));
        if self.is_strict
            && let Some(name) = unknown.next()
        {
            let remedy = match &self.parameters[..] {
                [] => "send it without parameters".to_owned(),
                known => format!("use only {}", known.join(", ")),
            };
            let field = format!("{name:.80}");
            let text = format!("this request does not support the parameter {field:?}: {remedy}");
            return Err(ApiError::invalid(text).with("field", field));
        }
        Ok(unknown
            .take(MAX_WARNINGS)
            .map(|name| ignored(&name))
            .collect())
    }

    /// Refuses a list or deletion whose filters are in its body, where no handler reads them.
    pub(crate) fn check_body(&self, body: &[u8]) -> Result<(), ApiError> {
        // Some clients send an empty JSON value with every request.
        let is_empty = matches!(body.trim_ascii(), b"" | b"{}" | b"null");
        if is_empty || !self.is_strict || !matches!(self.verb, "GET" | "DELETE") {
            return Ok(());
        }
        let text = format!(
            "this {} request has a body: send its parameters in the query",
            self.verb
        );
        Err(ApiError::invalid(text))
    }
}

/// The warning about a part of a request that has no effect, in printable ASCII.
#[must_use]
pub fn ignored(part: &str) -> String {
    format!("{:.80} is ignored", part.escape_default().to_string())
}

/// Splits a path before its first slash.
fn split_segment(path: &str) -> (&str, &str) {
    path.split_at(path.find('/').unwrap_or(path.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_stand_for_one_segment() {
        let route = Route::new("GET", "Calls/{call}/Streams/{name}.json", Vec::new());
        let path = "Calls/CA1/Streams/a%2Fb.json";
        assert!(route.has_path(path));
        assert_eq!(route.capture(path, "call").as_deref(), Some("CA1"));
        assert_eq!(route.capture(path, "name").as_deref(), Some("a/b"));
        assert_eq!(route.capture(path, "sid"), None);
        for other in [
            "Calls/CA1",
            "Calls/CA1/Streams/a.wav",
            "Calls/CA1/Streams/a.json/b.json",
            "",
        ] {
            assert!(!route.has_path(other), "{other}");
        }
    }

    #[test]
    fn lists_and_deletions_are_strict_by_default() {
        let route = |verb, path| Route::new(verb, path, vec!["To".to_owned()]);
        for strict in [
            route("GET", "Calls/{call}/Events.json"),
            route("DELETE", "Calls/{call}.json"),
        ] {
            assert_eq!(strict.check_query("To=1&"), Ok(Vec::new()));
            for query in ["To=1&Age=1", "to=1", "Age<1"] {
                assert!(strict.check_query(query).is_err(), "{query}");
            }
            assert!(strict.check_body(b"To=1").is_err());
        }
        for lenient in [
            route("GET", "Calls/{call}.json"),
            route("POST", "Calls.json"),
        ] {
            assert_eq!(lenient.check_query("Age=1"), Ok(vec![ignored("Age")]));
        }
    }
}
