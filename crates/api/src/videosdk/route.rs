//! The endpoints of VideoSDK's API.

use percent_encoding::percent_decode_str;

/// The path of routing rules in their older form.
pub(crate) const LEGACY_RULES: &str = "sip/routing-rules";

/// The operation behind an endpoint.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Operation {
    CreateRule,
    ListRules,
    GetRule,
    UpdateRule,
    DeleteRule,
    CreateInboundGateway,
    ListInboundGateways,
    GetInboundGateway,
    UpdateInboundGateway,
    DeleteInboundGateway,
    CreateOutboundGateway,
    ListOutboundGateways,
    GetOutboundGateway,
    UpdateOutboundGateway,
    DeleteOutboundGateway,
    CreateNumbers,
    ListNumbers,
    GetNumber,
    DetachNumber,
    ReleaseNumber,
    UpdateNumberGateway,
    PlaceCall,
    ListCalls,
    GetCall,
    TransferCall,
    EndCall,
    SwitchRoom,
    CreateWebhook,
    ListWebhooks,
    GetWebhook,
    UpdateWebhook,
    DeleteWebhook,
    CreateAccount,
    ListAccounts,
    GetAccount,
    UpdateAccount,
    DeleteAccount,
    GetPresence,
    SetMessages,
    CreateRoom,
    ListRooms,
    GetRoom,
    EndRoom,
    StartRecording,
    EndRecording,
    ListRecordings,
    GetRecording,
    DeleteRecording,
    PublicKey,
    Describe,
}

/// A method and a path under `/v2/`; `{id}` stands for one segment.
pub(crate) struct Endpoint {
    pub(crate) method: &'static str,
    pub(crate) path: &'static str,
    pub(crate) operation: Operation,
}

/// The operation of a request, and the path segment in place of `{id}`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Route {
    pub(crate) operation: Operation,
    pub(crate) id: String,
}

/// Why no endpoint matches a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum NoRoute {
    /// The path does not exist.
    Path,
    /// The path exists, but not with this method.
    Method,
}

macro_rules! endpoints {
    ($($method:ident $path:literal $operation:ident;)+) => {
        /// All endpoints. Legacy ones come after those that replace them.
        pub(crate) const ENDPOINTS: &[Endpoint] = &[$(Endpoint {
            method: stringify!($method),
            path: $path,
            operation: Operation::$operation,
        }),+];
    };
}

endpoints! {
    POST "sip/routing-rule" CreateRule;
    GET "sip/routing-rule" ListRules;
    GET "sip/routing-rule/{id}" GetRule;
    PATCH "sip/routing-rule/{id}" UpdateRule;
    DELETE "sip/routing-rule/{id}" DeleteRule;
    POST "sip/routing-rules" CreateRule;
    GET "sip/routing-rules" ListRules;
    GET "sip/routing-rules/{id}" GetRule;
    PUT "sip/routing-rules/{id}" UpdateRule;
    PATCH "sip/routing-rules/{id}" UpdateRule;
    DELETE "sip/routing-rules/{id}" DeleteRule;
    POST "sip/inbound-gateways" CreateInboundGateway;
    GET "sip/inbound-gateways" ListInboundGateways;
    GET "sip/inbound-gateways/{id}" GetInboundGateway;
    PATCH "sip/inbound-gateways/{id}" UpdateInboundGateway;
    DELETE "sip/inbound-gateways/{id}" DeleteInboundGateway;
    POST "sip/outbound-gateways" CreateOutboundGateway;
    GET "sip/outbound-gateways" ListOutboundGateways;
    GET "sip/outbound-gateways/{id}" GetOutboundGateway;
    PATCH "sip/outbound-gateways/{id}" UpdateOutboundGateway;
    PUT "sip/outbound-gateways/{id}" UpdateOutboundGateway;
    DELETE "sip/outbound-gateways/{id}" DeleteOutboundGateway;
    POST "sip/phone-numbers" CreateNumbers;
    GET "sip/phone-numbers" ListNumbers;
    POST "sip/phone-numbers/detach" DetachNumber;
    PATCH "sip/phone-numbers/gateways/{id}" UpdateNumberGateway;
    GET "sip/phone-numbers/{id}" GetNumber;
    POST "sip/phone-numbers/{id}/release" ReleaseNumber;
    POST "sip/call" PlaceCall;
    GET "sip/call" ListCalls;
    GET "sip/call/{id}" GetCall;
    POST "sip/call/transfer" TransferCall;
    POST "sip/call/end" EndCall;
    POST "sip/call/switch-room" SwitchRoom;
    POST "sip/webhooks" CreateWebhook;
    GET "sip/webhooks" ListWebhooks;
    GET "sip/webhooks/{id}" GetWebhook;
    PATCH "sip/webhooks/{id}" UpdateWebhook;
    DELETE "sip/webhooks/{id}" DeleteWebhook;
    POST "sip/accounts" CreateAccount;
    GET "sip/accounts" ListAccounts;
    GET "sip/accounts/{id}" GetAccount;
    PATCH "sip/accounts/{id}" UpdateAccount;
    DELETE "sip/accounts/{id}" DeleteAccount;
    GET "sip/accounts/{id}/presence" GetPresence;
    PUT "sip/accounts/{id}/messages" SetMessages;
    POST "rooms" CreateRoom;
    GET "rooms" ListRooms;
    POST "rooms/deactivate" EndRoom;
    GET "rooms/{id}" GetRoom;
    GET "rooms/validate/{id}" GetRoom;
    POST "recordings/start" StartRecording;
    POST "recordings/end" EndRecording;
    GET "recordings" ListRecordings;
    GET "recordings/{id}" GetRecording;
    DELETE "recordings/{id}" DeleteRecording;
    GET "public/rsa-public-key" PublicKey;
    GET "openapi.json" Describe;
}

impl Operation {
    /// The HTTP status on success.
    pub(crate) fn status(self) -> u16 {
        if self == Self::CreateRule { 201 } else { 200 }
    }

    /// Whether the operation needs no token.
    pub(crate) fn is_public(self) -> bool {
        matches!(self, Self::Describe | Self::PublicKey)
    }

    /// Whether any node can carry it out: operations on calls, rooms, recordings and phones are not in the log.
    pub(crate) fn runs_on_any_node(self) -> bool {
        matches!(
            self,
            Self::PlaceCall
                | Self::TransferCall
                | Self::EndCall
                | Self::SwitchRoom
                | Self::CreateRoom
                | Self::EndRoom
                | Self::StartRecording
                | Self::EndRecording
                | Self::DeleteRecording
                | Self::SetMessages
        )
    }

    /// Whether a person has to answer the phone before the operation ends.
    pub(crate) fn waits_for_answer(self) -> bool {
        matches!(self, Self::PlaceCall | Self::TransferCall)
    }
}

/// Finds the endpoint of a method and a path under `/v2/`.
pub(crate) fn find(method: &str, path: &str) -> Result<Route, NoRoute> {
    let mut fault = NoRoute::Path;
    for endpoint in ENDPOINTS {
        if let Some(id) = matched(endpoint.path, path) {
            if endpoint.method == method {
                let operation = endpoint.operation;
                return Ok(Route { operation, id });
            }
            fault = NoRoute::Method;
        }
    }
    Err(fault)
}

/// The segment in place of `{id}`, if the path matches the template.
fn matched(form: &str, path: &str) -> Option<String> {
    let mut id = String::new();
    let mut segments = path.trim_end_matches('/').split('/');
    for wanted in form.split('/') {
        let segment = segments.next()?;
        if wanted == "{id}" && !segment.is_empty() {
            id = percent_decode_str(segment).decode_utf8().ok()?.into_owned();
        } else if wanted != segment {
            return None;
        }
    }
    segments.next().is_none().then_some(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_by_method_and_path() {
        let route = |operation, id: &str| {
            let id = id.to_owned();
            Ok(Route { operation, id })
        };
        for (method, path, expected) in [
            ("POST", "sip/routing-rule", route(Operation::CreateRule, "")),
            ("GET", "sip/routing-rule/", route(Operation::ListRules, "")),
            (
                "PATCH",
                "sip/routing-rule/a%2Bb",
                route(Operation::UpdateRule, "a+b"),
            ),
            (
                "PUT",
                "sip/routing-rules/a",
                route(Operation::UpdateRule, "a"),
            ),
            ("PUT", "sip/routing-rule/a", Err(NoRoute::Method)),
            ("GET", "sip/routing-rule/a/b", Err(NoRoute::Path)),
            ("GET", "sip", Err(NoRoute::Path)),
            ("GET", "", Err(NoRoute::Path)),
        ] {
            assert_eq!(find(method, path), expected, "{method} {path}");
        }
    }
}
