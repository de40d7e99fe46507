//! Finds the cause in an error response.

use serde_json::Value;

/// The most bytes of a body that are read. Longer ones are pages, not messages.
const MAX_BODY_LEN: usize = 8 << 10;
/// The places of the message: OpenAI's, a plain `error`, FastAPI's, and those of other servers.
const MESSAGE_POINTERS: [&str; 5] = [
    "/error/message",
    "/error",
    "/detail/message",
    "/detail",
    "/message",
];
/// A message with one of these words names the model only in passing, as in "the model has no such voice".
const OTHER_CAUSES: [&str; 4] = ["voice", "language", "format", "memory"];

/// Whether a response with this status and body says that the server does not offer `model`.
///
/// Only this verdict may be passed on, because the body may quote a caller or an API key.
#[must_use]
pub fn rejects_model(status: u16, body: &[u8], model: &str) -> bool {
    // OpenAI sends 403 for a model that the project may not use, and some local servers send 500 for an unknown one.
    if !matches!(status, 400 | 403 | 404 | 410 | 422 | 500) || body.len() > MAX_BODY_LEN {
        return false;
    }
    let Ok(json) = serde_json::from_slice::<Value>(body) else {
        return blames_model(&String::from_utf8_lossy(body), status, model);
    };
    let text_at = |pointer: &str| json.pointer(pointer)?.as_str();
    if text_at("/error/code") == Some("model_not_found") {
        return true;
    }
    // FastAPI locates an invalid field as `["body", "model"]`.
    if let Some(field) = text_at("/error/param")
        .or_else(|| text_at("/detail/0/loc/1"))
        .filter(|field| !field.is_empty())
    {
        return field == "model";
    }
    MESSAGE_POINTERS
        .into_iter()
        .find_map(text_at)
        .is_some_and(|message| blames_model(message, status, model))
}

fn blames_model(message: &str, status: u16, model: &str) -> bool {
    let is_named = !model.is_empty() && message.contains(model);
    // The name itself may have one of the words, as in `rhasspy/piper-voices`.
    let rest = message.replace(model, "").to_lowercase();
    (is_named || (status != 500 && rest.contains("model")))
        && !OTHER_CAUSES.iter().any(|cause| rest.contains(cause))
}

#[cfg(test)]
mod tests {
    use super::*;

    const MODEL: &str = "piper-voices";

    #[test]
    fn forms_of_a_rejected_model() {
        for (status, body) in [
            (404, r#"{"error":{"code":"model_not_found","param":null}}"#),
            (403, r#"{"error":{"code":"model_not_found"}}"#),
            (400, r#"{"error":{"message":"Invalid","param":"model"}}"#),
            (410, r#"{"error":{"message":"piper-voices has ended"}}"#),
            (404, r#"{"detail":"Model 'piper-voices' is missing"}"#),
            (400, r#"{"detail":{"error":"x","message":"Bad model"}}"#),
            (422, r#"{"detail":[{"loc":["body","model"]}]}"#),
            (500, r#"{"error":"cannot load piper-voices"}"#),
            (400, "Unknown model"),
        ] {
            assert!(rejects_model(status, body.as_bytes(), MODEL), "{body}");
        }
    }

    #[test]
    fn other_causes_do_not_blame_the_model() {
        for (status, body) in [
            (404, ""),
            (404, r#"{"detail":"Not Found"}"#),
            (400, r#"{"error":{"message":"Bad model","param":"speed"}}"#),
            (400, "The model piper-voices has no voice 'eva'"),
            (422, r#"{"detail":[{"loc":["body","x"],"input":"model"}]}"#),
            (429, "Too many requests for the model piper-voices"),
            (401, "This key cannot use the model"),
            (500, "The model has crashed"),
        ] {
            assert!(!rejects_model(status, body.as_bytes(), MODEL), "{body}");
        }
    }
}
