//! Knowledge of OpenAI's audio API that speech servers and recognisers share: the models of OpenAI's own service, and the
//! error responses of all servers that offer the API.

pub mod openai;
mod rejection;

pub use rejection::rejects_model;
