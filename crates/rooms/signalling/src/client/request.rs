//! Reads the query parameters with which clients connect, in the current and in the older form.

use std::collections::BTreeMap;

use base64::Engine as _;
use http::StatusCode;
use serde::Deserialize;
use tandem_wire::livekit::ClientInfo;
use tandem_wire::livekit::client_info::{Capability, Sdk};
use tandem_wire::livekit_rtc as wire;

use super::join::{BASE64, Refusal, join_request};

/// The request with which a client connects.
pub(crate) struct ClientRequest {
    pub(super) message: wire::JoinRequest,
    /// Older clients publish on one connection, and receive on another.
    pub(super) has_two_connections: bool,
}

impl ClientRequest {
    pub(super) fn is_go_sdk(&self) -> bool {
        self.message.client_info.as_ref().map(ClientInfo::sdk) == Some(Sdk::Go)
    }
}

/// The parameters of the request. Those after `join_request` are the older form of the same message, in which absent
/// ones have other defaults.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Parameters {
    pub(super) access_token: String,
    join_request: String,
    auto_subscribe: Option<String>,
    /// Base64 of a JSON object.
    attributes: String,
    sdk: String,
    protocol: String,
    client_protocol: String,
    /// Names of `Capability`, separated by commas.
    capabilities: String,
    reconnect: String,
    sid: String,
}

impl Parameters {
    /// The request that the parameter `join_request` contains.
    ///
    /// # Errors
    /// [`Refusal`].
    pub(super) fn request(&self) -> Result<ClientRequest, Refusal> {
        Ok(ClientRequest {
            message: join_request(&self.join_request)?,
            has_two_connections: false,
        })
    }

    /// The request of an older client. Some of them send `join_request`, and then have one connection.
    ///
    /// # Errors
    /// [`Refusal`].
    pub(super) fn older_request(&self) -> Result<ClientRequest, Refusal> {
        if !self.join_request.is_empty() {
            return self.request();
        }
        let is_set = |value: &str| matches!(value, "1" | "true");
        let capabilities = self
            .capabilities
            .split(',')
            .filter_map(Capability::from_str_name);
        let sdk = Sdk::from_str_name(&self.sdk.to_ascii_uppercase());
        let message = wire::JoinRequest {
            client_info: Some(ClientInfo {
                sdk: sdk.unwrap_or_default().into(),
                protocol: self.protocol.parse().unwrap_or_default(),
                client_protocol: self.client_protocol.parse().unwrap_or_default(),
                capabilities: capabilities.map(i32::from).collect(),
                ..ClientInfo::default()
            }),
            connection_settings: Some(wire::ConnectionSettings {
                auto_subscribe: self.auto_subscribe.as_deref().is_none_or(is_set),
            }),
            participant_attributes: attributes(&self.attributes)?,
            reconnect: is_set(&self.reconnect),
            participant_sid: self.sid.clone(),
            ..wire::JoinRequest::default()
        };
        Ok(ClientRequest {
            message,
            has_two_connections: true,
        })
    }
}

fn attributes(text: &str) -> Result<BTreeMap<String, String>, Refusal> {
    if text.is_empty() {
        return Ok(BTreeMap::new());
    }
    let object = BASE64.decode(text).ok();
    object
        .and_then(|object| serde_json::from_slice(&object).ok())
        .ok_or_else(|| {
            let text = "attributes: is not base64 of a JSON object with texts";
            (StatusCode::BAD_REQUEST, text.to_owned())
        })
}

#[cfg(test)]
mod tests {
    use axum::extract::Query;

    use super::*;

    fn parse(query: &str) -> Parameters {
        let uri = format!("/rtc?{query}").parse().expect("a URI");
        Query::try_from_uri(&uri).expect("parameters").0
    }

    #[test]
    fn parameters_of_older_clients() {
        let python = "sdk=python&protocol=17&client_protocol=2&auto_subscribe=0&adaptive_stream=0&version=1.1.21&\
            capabilities=CAP_PACKET_TRAILER,CAP_NEW,CAP_COMPRESSION_DEFLATE_RAW&attributes=eyJhIjoiYiJ9";
        let request = parse(python).older_request().expect("valid");
        assert!(request.has_two_connections);
        let message = request.message;
        let client = message.client_info.expect("a client");
        assert_eq!((client.protocol, client.client_protocol), (17, 2));
        assert_eq!(client.sdk(), Sdk::Python);
        assert_eq!(client.capabilities, [1, 2]);
        assert_eq!(message.participant_attributes["a"], "b");
        let auto_subscribe = |query: &str| {
            let message = parse(query).older_request().expect("valid").message;
            message.connection_settings.map(|one| one.auto_subscribe)
        };
        assert_eq!(auto_subscribe(python), Some(false));
        assert_eq!(auto_subscribe(""), Some(true));
    }

    #[test]
    fn returning_and_wrong_clients() {
        let message = parse("reconnect=1&sid=PA_1")
            .older_request()
            .expect("valid")
            .message;
        assert!(message.reconnect);
        assert_eq!(message.participant_sid, "PA_1");
        assert!(parse("attributes=e30").older_request().is_ok());
        assert!(parse("attributes=WzFd").older_request().is_err());
        assert!(parse("reconnect=1").request().is_err(), "no join_request");
        assert!(parse("join_request=AAAA").older_request().is_err());
    }
}
