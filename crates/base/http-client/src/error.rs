use std::io;

/// Why a request failed. The texts contain nothing of a response, so API clients may see them.
#[derive(Debug, thiserror::Error)]
pub enum RequestError {
    /// All addresses of the server are in networks that are not allowed. A repetition cannot succeed.
    #[error("its address is in a forbidden network: add the network to webhooks.allowed_networks")]
    Forbidden,
    /// The server cannot be found or reached, or it closed the connection.
    #[error("it cannot be reached: {0}")]
    Io(#[from] io::Error),
    /// The response is not valid HTTP.
    #[error("its answer is not valid HTTP: {0}")]
    Http(#[from] hyper::Error),
    /// The body of a successful response is incomplete, or longer than the requester accepts.
    #[error("its answer is incomplete or too long")]
    Body,
}
