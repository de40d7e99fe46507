//! The files of the console. They hold no data, so they need no token. `web/` has their sources.

use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY, X_CONTENT_TYPE_OPTIONS,
};

/// The console shows text that any caller can choose, and holds an operator's token. Trusted Types without a policy
/// make the browser refuse every conversion of a string to markup. The images in `data:` are Bootstrap's icons, and the
/// media in `blob:` are recordings that the console has loaded.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; \
    img-src 'self' data:; media-src blob:; connect-src 'self'; base-uri 'none'; form-action 'none'; \
    frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

/// `GET /console`.
pub(super) async fn index() -> Response {
    static_file("text/html", include_bytes!("../../assets/console.html"))
}

/// `GET /assets/{name}`. The call page uses the same style, font and icon.
pub(super) async fn asset(Path(name): Path<String>) -> Response {
    match name.as_str() {
        "console.js" => static_file("text/javascript", include_bytes!("../../assets/console.js")),
        "style.css" => static_file("text/css", include_bytes!("../../assets/style.css")),
        "inter.woff2" => static_file("font/woff2", include_bytes!("../../assets/inter.woff2")),
        "icon.svg" => static_file("image/svg+xml", include_bytes!("../../assets/icon.svg")),
        "licences.txt" => static_file("text/plain", include_bytes!("../../assets/licences.txt")),
        _ => StatusCode::NOT_FOUND.into_response(),
    }
}

pub(super) fn static_file(content_type: &'static str, body: &'static [u8]) -> Response {
    let headers = [
        (CONTENT_TYPE, content_type),
        // A newer node has newer files under the same names.
        (CACHE_CONTROL, "no-cache"),
        (CONTENT_SECURITY_POLICY, POLICY),
        (REFERRER_POLICY, "no-referrer"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (headers, body).into_response()
}
