//! The table of endpoints. Routing, the calls of the handlers and the OpenAPI description all come from it.

mod description;
mod operation;

use futures::future::BoxFuture;
use percent_encoding::percent_decode_str;

use self::description::{Schemas, Signature, list_parameters};
use self::operation::Operation;
use super::accounts::{Account, AccountChange, Accounts, MessageCounts, NewAccount, Presence};
use super::answer::{Message, encode};
use super::auth::VideoSdkKeys;
use super::body::{Body, JsonObject, With};
use super::calls::from_wire::{CallName, CallSettings, CallTransfer, NewCall, RoomSwitch};
use super::calls::to_wire::{Call, CallAnswer, PlacedCallAnswer};
use super::calls::{CallFilter, Calls};
use super::gateways::from_wire::{
    GatewaySettings, InboundGatewayChange, NewInboundGateway, NewOutboundGateway,
    OutboundGatewayChange,
};
use super::gateways::to_wire::Gateway;
use super::gateways::{GatewayFilter, Gateways};
use super::numbers::PhoneNumbers;
use super::numbers::from_wire::{NewPhoneNumbers, NumberGatewayChange, PhoneNumberName};
use super::numbers::to_wire::{
    ChangedGateway, CreatedNumbers, DetachedNumber, NumberEntry, ReleasedNumber,
};
use super::page::{Page, Search};
use super::recordings::{NewRecording, Recording, RecordingFilter, RecordingName, Recordings};
use super::request::RestRequest;
use super::rooms::{NewRoom, Room, RoomFilter, RoomId, Rooms};
use super::rules::from_wire::{NewRoutingRule, RoutingRuleChange, RuleSettings};
use super::rules::legacy::{LegacyRule, LegacyRuleChange, LegacyRules, NewLegacyRule};
use super::rules::to_wire::RoutingRule;
use super::rules::{RuleFilter, Rules};
use super::webhooks::{PublicKey, Webhook, WebhookSettings, Webhooks};
use crate::call::Reply;
use crate::{Answer, Api, ApiError};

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
pub(super) enum Handler {
    /// Needs no token.
    Public(fn(&Resources) -> Result<Reply, ApiError>),
    Authenticated(for<'a> fn(&'a Resources, &'a RestRequest<'a>) -> PendingReply<'a>),
}

type PendingReply<'a> = BoxFuture<'a, Result<Reply, ApiError>>;

/// The types that have the handlers, one for each resource.
pub(super) struct Resources {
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
    pub(super) fn new(api: &Api, keys: &VideoSdkKeys) -> Self {
        let rules = Rules::new(api.clone(), keys.clone());
        Self {
            legacy_rules: LegacyRules::new(rules.clone()),
            rules,
            gateways: Gateways::new(api.clone()),
            numbers: PhoneNumbers::new(api.clone()),
            calls: Calls::new(api.clone()),
            webhooks: Webhooks::new(api.clone()),
            accounts: Accounts::new(api.clone()),
            rooms: Rooms::new(api.clone()),
            recordings: Recordings::new(api.clone()),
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
pub(super) struct Route {
    pub(super) endpoint: &'static Endpoint,
    pub(super) id: String,
}

/// Why no endpoint matches a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum NoRoute {
    /// The path does not exist.
    Path,
    /// The path exists, but not with this method.
    Method,
}

/// Finds the endpoint of a method and a path under `/v2/`.
pub(super) fn find(method: &str, path: &str) -> Result<Route, NoRoute> {
    let mut fault = NoRoute::Path;
    for endpoint in ENDPOINTS {
        if let Some(id) = matched(endpoint.path, path) {
            if endpoint.method == method {
                return Ok(Route { endpoint, id });
            }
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
