//! The table of endpoints. Routing, the calls of the handlers and the OpenAPI description all come from it.

mod description;
mod operation;

use self::description::{Schemas, Signature, list_parameters};
use self::operation::Operation;
use futures::future::BoxFuture;
use percent_encoding::percent_decode_str;
use tandem_api_base::request::Reply;
use tandem_api_base::{Answer, ApiError, Handles};
use tandem_api_calls::EgressService;

use crate::accounts::{Account, AccountChange, Accounts, MessageCounts, NewAccount, Presence};
use crate::answer::{Message, encode};
use crate::auth::VideoSdkKeys;
use crate::body::{Body, JsonObject, With};
use crate::calls::from_wire::{CallName, CallSettings, CallTransfer, NewCall, RoomSwitch};
use crate::calls::to_wire::{Call, CallAnswer, PlacedCallAnswer};
use crate::calls::{CallFilter, Calls};
use crate::gateways::from_wire::{
    GatewaySettings, InboundGatewayChange, NewInboundGateway, NewOutboundGateway,
    OutboundGatewayChange,
};
use crate::gateways::to_wire::Gateway;
use crate::gateways::{GatewayFilter, Gateways};
use crate::numbers::PhoneNumbers;
use crate::numbers::from_wire::{NewPhoneNumbers, NumberGatewayChange, PhoneNumberName};
use crate::numbers::to_wire::{
    ChangedGateway, CreatedNumbers, DetachedNumber, NumberEntry, ReleasedNumber,
};
use crate::page::{Page, Search};
use crate::recordings::{NewRecording, Recording, RecordingFilter, RecordingName, Recordings};
use crate::request::RestRequest;
use crate::rooms::{NewRoom, Room, RoomFilter, RoomId, Rooms};
use crate::rules::from_wire::{NewRoutingRule, RoutingRuleChange, RuleSettings};
use crate::rules::legacy::{LegacyRule, LegacyRuleChange, LegacyRules, NewLegacyRule};
use crate::rules::to_wire::RoutingRule;
use crate::rules::{RuleFilter, Rules};
use crate::webhooks::{PublicKey, Webhook, WebhookSettings, Webhooks};

/// Builds [`ENDPOINTS`]. A line reads `METHOD "path" Operation: resource.handler(Body) [Filter] -> Response;`.
///
/// The handler must take that body and return that response, so the description cannot name other types.
macro_rules! endpoints {
    (
        $($method:ident $path:literal $operation:ident:
            $resource:ident.$handler:ident($($body:ty)?) $([$filter:ty])? -> $answer:ty;)+
        @public
        $($public_method:ident $public_path:literal $public_operation:ident:
            $public_handler:ident() -> $public_answer:ty;)+
    ) => {
        /// All endpoints. Aliases come after the endpoints that replace them.
        static ENDPOINTS: &[Endpoint] = &[
            $(Endpoint {
                method: stringify!($method),
                path: $path,
                operation: Operation::$operation,
                handler: Handler::Authenticated(|resources, request| Box::pin(async move {
                    let resource = &resources.$resource;
                    let answer = resource.$handler(request $(, Body::<$body>::new(request.body))?);
                    answer.await.map(encode::<$answer>)
                })),
                signature: |schemas| Signature {
                    query: None$(.or(Some(list_parameters::<$filter>())))?.unwrap_or_default(),
                    body: None$(.or(Some(schemas.content::<$body>())))?,
                    answer: schemas.content::<$answer>(),
                },
            },)+
            $(Endpoint {
                method: stringify!($public_method),
                path: $public_path,
                operation: Operation::$public_operation,
                handler: Handler::Public(Resources::$public_handler),
                signature: |schemas| Signature {
                    query: Vec::new(),
                    body: None,
                    answer: schemas.content::<$public_answer>(),
                },
            },)+
        ];
    };
}

endpoints! {
    POST "sip/routing-rule" CreateRule: rules.create(With<NewRoutingRule, RuleSettings>) -> RoutingRule;
    GET "sip/routing-rule" ListRules: rules.list() [RuleFilter<'_>] -> Page<RoutingRule>;
    GET "sip/routing-rule/{id}" GetRule: rules.get() -> RoutingRule;
    PATCH "sip/routing-rule/{id}" UpdateRule: rules.update(With<RoutingRuleChange, RuleSettings>) -> RoutingRule;
    DELETE "sip/routing-rule/{id}" DeleteRule: rules.delete() -> Message;

    POST "sip/routing-rules" CreateRule: legacy_rules.create(With<NewLegacyRule, RuleSettings>) -> LegacyRule;
    GET "sip/routing-rules" ListRules: legacy_rules.list() [RuleFilter<'_>] -> Page<LegacyRule>;
    GET "sip/routing-rules/{id}" GetRule: legacy_rules.get() -> LegacyRule;
    PUT "sip/routing-rules/{id}" UpdateRule: legacy_rules.update(With<LegacyRuleChange, RuleSettings>) -> LegacyRule;
    PATCH "sip/routing-rules/{id}" UpdateRule: legacy_rules.update(With<LegacyRuleChange, RuleSettings>) -> LegacyRule;
    DELETE "sip/routing-rules/{id}" DeleteRule: rules.delete() -> Message;

    POST "sip/inbound-gateways" CreateInboundGateway:
        gateways.create_inbound(With<NewInboundGateway, GatewaySettings>) -> Gateway;
    GET "sip/inbound-gateways" ListInboundGateways: gateways.list_inbound() [GatewayFilter<'_>] -> Page<Gateway>;
    GET "sip/inbound-gateways/{id}" GetInboundGateway: gateways.get_inbound() -> Gateway;
    PATCH "sip/inbound-gateways/{id}" UpdateInboundGateway:
        gateways.update_inbound(With<InboundGatewayChange, GatewaySettings>) -> Gateway;
    DELETE "sip/inbound-gateways/{id}" DeleteInboundGateway: gateways.delete_inbound() -> Message;

    POST "sip/outbound-gateways" CreateOutboundGateway:
        gateways.create_outbound(With<NewOutboundGateway, GatewaySettings>) -> Gateway;
    GET "sip/outbound-gateways" ListOutboundGateways: gateways.list_outbound() [GatewayFilter<'_>] -> Page<Gateway>;
    GET "sip/outbound-gateways/{id}" GetOutboundGateway: gateways.get_outbound() -> Gateway;
    PATCH "sip/outbound-gateways/{id}" UpdateOutboundGateway:
        gateways.update_outbound(With<OutboundGatewayChange, GatewaySettings>) -> Gateway;
    PUT "sip/outbound-gateways/{id}" UpdateOutboundGateway:
        gateways.update_outbound(With<OutboundGatewayChange, GatewaySettings>) -> Gateway;
    DELETE "sip/outbound-gateways/{id}" DeleteOutboundGateway: gateways.delete_outbound() -> Message;

    POST "sip/phone-numbers" CreateNumbers: numbers.create(NewPhoneNumbers) -> CreatedNumbers;
    GET "sip/phone-numbers" ListNumbers: numbers.list() [Search] -> Page<NumberEntry>;
    POST "sip/phone-numbers/detach" DetachNumber: numbers.detach(PhoneNumberName) -> DetachedNumber;
    PATCH "sip/phone-numbers/gateways/{id}" UpdateNumberGateway:
        numbers.update_gateway(NumberGatewayChange) -> ChangedGateway;
    GET "sip/phone-numbers/{id}" GetNumber: numbers.get() -> NumberEntry;
    POST "sip/phone-numbers/{id}/release" ReleaseNumber: numbers.release() -> ReleasedNumber;

    POST "sip/call" PlaceCall: calls.place(With<NewCall, CallSettings>) -> PlacedCallAnswer;
    GET "sip/call" ListCalls: calls.list() [CallFilter<'_>] -> Page<Call>;
    GET "sip/call/{id}" GetCall: calls.get() -> CallAnswer;
    POST "sip/call/transfer" TransferCall: calls.transfer(With<CallTransfer, CallName>) -> CallAnswer;
    POST "sip/call/end" EndCall: calls.end(CallName) -> CallAnswer;
    POST "sip/call/switch-room" SwitchRoom: calls.switch_room(With<RoomSwitch, CallName>) -> CallAnswer;

    POST "sip/webhooks" CreateWebhook: webhooks.create(WebhookSettings) -> Webhook;
    GET "sip/webhooks" ListWebhooks: webhooks.list() [Search] -> Page<Webhook>;
    GET "sip/webhooks/{id}" GetWebhook: webhooks.get() -> Webhook;
    PATCH "sip/webhooks/{id}" UpdateWebhook: webhooks.update(WebhookSettings) -> Webhook;
    DELETE "sip/webhooks/{id}" DeleteWebhook: webhooks.delete() -> Message;

    POST "sip/accounts" CreateAccount: accounts.create(With<NewAccount, AccountChange>) -> Account;
    GET "sip/accounts" ListAccounts: accounts.list() [Search] -> Page<Account>;
    GET "sip/accounts/{id}" GetAccount: accounts.get() -> Account;
    PATCH "sip/accounts/{id}" UpdateAccount: accounts.update(AccountChange) -> Account;
    DELETE "sip/accounts/{id}" DeleteAccount: accounts.delete() -> Message;
    GET "sip/accounts/{id}/presence" GetPresence: accounts.presence() -> Presence;
    PUT "sip/accounts/{id}/messages" SetMessages: accounts.set_messages(MessageCounts) -> Presence;

    POST "rooms" CreateRoom: rooms.create(NewRoom) -> Room;
    GET "rooms" ListRooms: rooms.list() [RoomFilter<'_>] -> Page<Room>;
    POST "rooms/deactivate" EndRoom: rooms.end(RoomId) -> Room;
    GET "rooms/{id}" GetRoom: rooms.get() -> Room;
    GET "rooms/validate/{id}" GetRoom: rooms.get() -> Room;

    POST "recordings/start" StartRecording: recordings.start(NewRecording) -> Recording;
    POST "recordings/end" EndRecording: recordings.end(RecordingName) -> Message;
    GET "recordings" ListRecordings: recordings.list() [RecordingFilter<'_>] -> Page<Recording>;
    GET "recordings/{id}" GetRecording: recordings.get() -> Recording;
    DELETE "recordings/{id}" DeleteRecording: recordings.delete() -> Message;

    @public
    GET "public/rsa-public-key" PublicKey: public_key() -> PublicKey;
    GET "openapi.json" Describe: describe() -> JsonObject;
}

/// A method and a path under `/v2/`; `{id}` stands for one segment.
pub(super) struct Endpoint {
    method: &'static str,
    path: &'static str,
    pub(super) operation: Operation,
    pub(super) handler: Handler,
    signature: fn(&mut Schemas) -> Signature,
}

/// The function that serves an endpoint.
#[derive(Clone, Copy)]
pub(crate) enum Handler {
    /// Needs no token.
    Public(fn(&Resources) -> Result<Reply, ApiError>),
    Authenticated(for<'a> fn(&'a Resources, &'a RestRequest<'a>) -> PendingReply<'a>),
}

type PendingReply<'a> = BoxFuture<'a, Result<Reply, ApiError>>;

/// The types that have the handlers, one for each resource.
pub(crate) struct Resources {
    rules: Rules,
    legacy_rules: LegacyRules,
    gateways: Gateways,
    numbers: PhoneNumbers,
    calls: Calls,
    webhooks: Webhooks,
    accounts: Accounts,
    rooms: Rooms,
    recordings: Recordings,
}

impl Resources {
    pub(super) fn new(handles: &Handles, egress: EgressService, keys: &VideoSdkKeys) -> Self {
        let rules = Rules::new(handles, keys.clone());
        Self {
            legacy_rules: LegacyRules::new(rules.clone()),
            rules,
            gateways: Gateways::new(handles),
            numbers: PhoneNumbers::new(handles),
            calls: Calls::new(handles),
            webhooks: Webhooks::new(handles),
            accounts: Accounts::new(handles),
            rooms: Rooms::new(handles),
            recordings: Recordings::new(egress),
        }
    }

    fn public_key(&self) -> Result<Reply, ApiError> {
        self.webhooks.public_key().map(encode)
    }

    fn describe(&self) -> Result<Reply, ApiError> {
        Ok(encode(Answer::from(description::description())))
    }
}

/// The endpoint of a request, and the path segment in place of `{id}`.
pub(crate) struct Route {
    pub(super) endpoint: &'static Endpoint,
    pub(super) id: String,
}

/// Why no endpoint matches a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum NoRoute {
    /// The path does not exist.
    Path,
    /// The path exists, but not with this method.
    Method,
}

/// Finds the endpoint of a method and a path under `/v2/`.
pub(crate) fn find(method: &str, path: &str) -> Result<Route, NoRoute> {
    let mut fault = NoRoute::Path;
    for endpoint in ENDPOINTS {
        if let Some(id) = matched(endpoint.path, path) {
            if endpoint.method == method {
                return Ok(Route { endpoint, id });
            }
            // The search goes on, because a later line may have the same path with the right method.
            fault = NoRoute::Method;
        }
    }
    Err(fault)
}

/// The segment in place of `{id}`, if the path matches the template.
fn matched(template: &str, path: &str) -> Option<String> {
    let mut id = String::new();
    let mut segments = path.trim_end_matches('/').split('/');
    for wanted in template.split('/') {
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
        let route = |operation, id: &str| Ok((operation, id.to_owned()));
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
            let found = find(method, path).map(|route| (route.endpoint.operation, route.id));
            assert_eq!(found, expected, "{method} {path}");
        }
    }
}
