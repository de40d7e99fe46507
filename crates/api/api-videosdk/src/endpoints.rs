//! The table of endpoints. Routing, the calls of the handlers and the OpenAPI description all come from it.

mod description;

use std::sync::LazyLock;

use http::StatusCode;
use serde_json::Value;
use tandem_api_base::Handles;
use tandem_api_base::call_scope::Target;
use tandem_api_base::methods::route::Route;
use tandem_api_base::methods::{Effect, Invocation, Method, Row, ServedBy, Services};
use tandem_api_base::timeouts::TimeLimit::UntilAnswer;
use tandem_api_calls::{CallFinder, EgressService};
use utoipa::openapi::path::Parameter;

use self::description::{Schemas, Signature, list_parameters};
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
use crate::request::{Outcome, RestRequest};
use crate::rooms::{NewRoom, Room, RoomFilter, RoomId, Rooms};
use crate::rules::from_wire::{NewRoutingRule, RoutingRuleChange, RuleSettings};
use crate::rules::legacy::{LegacyRule, LegacyRuleChange, LegacyRules, NewLegacyRule};
use crate::rules::to_wire::RoutingRule;
use crate::rules::{RuleFilter, Rules};
use crate::webhooks::{PublicKey, Webhook, WebhookSettings, Webhooks};

/// The service name of these requests in metrics, and between nodes.
pub(crate) const SERVICE: &str = "videosdk.v2";

/// Builds the rows, and their signatures in the same order:
///
/// ```text
/// METHOD "path" { fields of Route } Operation, ServedBy Effect [Target(field)] { fields of Method }
///     => resource.handler(Body) [Filter] -> Response;
/// ```
///
/// The handler must take that body and return that response, so the description cannot name other types. A list accepts
/// the query parameters of its filter and of its pages, and no others.
macro_rules! endpoints {
    ($(
        $verb:ident $path:literal $({$($route_option:ident: $route_value:expr),+})? $operation:ident,
        $node:ident $effect:ident $([$($target:ident($field:ident)),*])? $({$($option:ident: $value:expr),+})?
        => $($handler:ident).+($($body:ty)?) $([$filter:ty])? -> $answer:ty;
    )+) => {
        static ROWS: LazyLock<Vec<Row<VideoSdkMethods>>> = LazyLock::new(|| vec![$(Row {
            method: Method {
                route: Some(Route {
                    $($($route_option: $route_value,)+)?
                    ..Route::new(stringify!($verb), $path, parameter_names(&[$(list_parameters::<$filter>())?]))
                }),
                $($($option: $value,)+)?
                ..Method::new(
                    (SERVICE, stringify!($operation)),
                    ServedBy::$node,
                    const { Effect::$effect.checked(&[$(stringify!($($field)*))?]) },
                )
            },
            handler: |resources, invocation| Box::pin(async move {
                $(
                    let targets = || vec![$(Target::$target(field_text(invocation, stringify!($field)))),*];
                    invocation.check_targets(&targets).await?;
                )?
                let request = RestRequest::new(invocation);
                let answer = resources.$($handler).+(&request $(, Body::<$body>::new(invocation.body()))?);
                answer.await.map(encode::<$answer>)
            }),
        }),+]);

        static SIGNATURES: &[fn(&mut Schemas) -> Signature] = &[$(|schemas| Signature {
            query: None$(.or(Some(list_parameters::<$filter>())))?.unwrap_or_default(),
            body: None$(.or(Some(schemas.content::<$body>())))?,
            answer: schemas.content::<$answer>(),
        }),+];
    };
}

// Aliases share an operation, and come after the endpoints that replace them.
endpoints! {
    POST "sip/routing-rule" { status: StatusCode::CREATED } CreateRule, Leader ChangesCatalog
        => rules.create(With<NewRoutingRule, RuleSettings>) -> RoutingRule;
    GET "sip/routing-rule" ListRules, AnyNode Reads
        => rules.list() [RuleFilter<'_>] -> Page<RoutingRule>;
    GET "sip/routing-rule/{id}" GetRule, AnyNode Reads
        => rules.get() -> RoutingRule;
    PATCH "sip/routing-rule/{id}" UpdateRule, Leader ChangesCatalog
        => rules.update(With<RoutingRuleChange, RuleSettings>) -> RoutingRule;
    DELETE "sip/routing-rule/{id}" DeleteRule, Leader ChangesCatalog
        => rules.delete() -> Message;

    POST "sip/routing-rules" { status: StatusCode::CREATED } CreateRule, Leader ChangesCatalog
        => legacy_rules.create(With<NewLegacyRule, RuleSettings>) -> LegacyRule;
    GET "sip/routing-rules" ListRules, AnyNode Reads
        => legacy_rules.list() [RuleFilter<'_>] -> Page<LegacyRule>;
    GET "sip/routing-rules/{id}" GetRule, AnyNode Reads
        => legacy_rules.get() -> LegacyRule;
    PUT "sip/routing-rules/{id}" UpdateRule, Leader ChangesCatalog
        => legacy_rules.update(With<LegacyRuleChange, RuleSettings>) -> LegacyRule;
    PATCH "sip/routing-rules/{id}" UpdateRule, Leader ChangesCatalog
        => legacy_rules.update(With<LegacyRuleChange, RuleSettings>) -> LegacyRule;
    DELETE "sip/routing-rules/{id}" DeleteRule, Leader ChangesCatalog
        => rules.delete() -> Message;

    POST "sip/inbound-gateways" CreateInboundGateway, Leader ChangesCatalog
        => gateways.create_inbound(With<NewInboundGateway, GatewaySettings>) -> Gateway;
    GET "sip/inbound-gateways" ListInboundGateways, AnyNode Reads
        => gateways.list_inbound() [GatewayFilter<'_>] -> Page<Gateway>;
    GET "sip/inbound-gateways/{id}" GetInboundGateway, AnyNode Reads
        => gateways.get_inbound() -> Gateway;
    PATCH "sip/inbound-gateways/{id}" UpdateInboundGateway, Leader ChangesCatalog
        => gateways.update_inbound(With<InboundGatewayChange, GatewaySettings>) -> Gateway;
    DELETE "sip/inbound-gateways/{id}" DeleteInboundGateway, Leader ChangesCatalog
        => gateways.delete_inbound() -> Message;
    POST "sip/outbound-gateways" CreateOutboundGateway, Leader ChangesCatalog
        => gateways.create_outbound(With<NewOutboundGateway, GatewaySettings>) -> Gateway;
    GET "sip/outbound-gateways" ListOutboundGateways, AnyNode Reads
        => gateways.list_outbound() [GatewayFilter<'_>] -> Page<Gateway>;
    GET "sip/outbound-gateways/{id}" GetOutboundGateway, AnyNode Reads
        => gateways.get_outbound() -> Gateway;
    PATCH "sip/outbound-gateways/{id}" UpdateOutboundGateway, Leader ChangesCatalog
        => gateways.update_outbound(With<OutboundGatewayChange, GatewaySettings>) -> Gateway;
    PUT "sip/outbound-gateways/{id}" UpdateOutboundGateway, Leader ChangesCatalog
        => gateways.update_outbound(With<OutboundGatewayChange, GatewaySettings>) -> Gateway;
    DELETE "sip/outbound-gateways/{id}" DeleteOutboundGateway, Leader ChangesCatalog
        => gateways.delete_outbound() -> Message;

    POST "sip/phone-numbers" CreateNumbers, Leader ChangesCatalog
        => numbers.create(NewPhoneNumbers) -> CreatedNumbers;
    GET "sip/phone-numbers" ListNumbers, AnyNode Reads
        => numbers.list() [Search] -> Page<NumberEntry>;
    POST "sip/phone-numbers/detach" { is_strict: true } DetachNumber, Leader ChangesCatalog
        => numbers.detach(PhoneNumberName) -> DetachedNumber;
    PATCH "sip/phone-numbers/gateways/{id}" UpdateNumberGateway, Leader ChangesCatalog
        => numbers.update_gateway(NumberGatewayChange) -> ChangedGateway;
    GET "sip/phone-numbers/{id}" GetNumber, AnyNode Reads
        => numbers.get() -> NumberEntry;
    POST "sip/phone-numbers/{id}/release" { is_strict: true } ReleaseNumber, Leader ChangesCatalog
        => numbers.release() -> ReleasedNumber;

    POST "sip/call" PlaceCall, AnyNode ChangesCalls [Room(destinationRoomId)] { time_limit: UntilAnswer }
        => calls.place(With<NewCall, CallSettings>) -> PlacedCallAnswer;
    GET "sip/call" ListCalls, AnyNode Reads
        => calls.list() [CallFilter<'_>] -> Page<Call>;
    GET "sip/call/{id}" GetCall, AnyNode Reads
        => calls.get() -> CallAnswer;
    POST "sip/call/transfer" TransferCall, Host ChangesCalls [Call(callId)] { time_limit: UntilAnswer }
        => calls.transfer(With<CallTransfer, CallName>) -> CallAnswer;
    POST "sip/call/end" EndCall, Host ChangesCalls [Call(callId)]
        => calls.end(CallName) -> CallAnswer;
    POST "sip/call/switch-room" SwitchRoom, Host ChangesCalls [Call(callId), Room(roomId)]
        => calls.switch_room(With<RoomSwitch, CallName>) -> CallAnswer;

    POST "sip/webhooks" CreateWebhook, Leader ChangesCatalog
        => webhooks.create(WebhookSettings) -> Webhook;
    GET "sip/webhooks" ListWebhooks, AnyNode Reads
        => webhooks.list() [Search] -> Page<Webhook>;
    GET "sip/webhooks/{id}" GetWebhook, AnyNode Reads
        => webhooks.get() -> Webhook;
    PATCH "sip/webhooks/{id}" UpdateWebhook, Leader ChangesCatalog
        => webhooks.update(WebhookSettings) -> Webhook;
    DELETE "sip/webhooks/{id}" DeleteWebhook, Leader ChangesCatalog
        => webhooks.delete() -> Message;

    POST "sip/accounts" CreateAccount, Leader ChangesCatalog
        => accounts.create(With<NewAccount, AccountChange>) -> Account;
    GET "sip/accounts" ListAccounts, AnyNode Reads
        => accounts.list() [Search] -> Page<Account>;
    GET "sip/accounts/{id}" GetAccount, AnyNode Reads
        => accounts.get() -> Account;
    PATCH "sip/accounts/{id}" UpdateAccount, Leader ChangesCatalog
        => accounts.update(AccountChange) -> Account;
    DELETE "sip/accounts/{id}" DeleteAccount, Leader ChangesCatalog
        => accounts.delete() -> Message;
    GET "sip/accounts/{id}/presence" { is_strict: false } GetPresence, AnyNode Reads
        => accounts.presence() -> Presence;
    PUT "sip/accounts/{id}/messages" SetMessages, AnyNode ChangesNodes
        => accounts.set_messages(MessageCounts) -> Presence;

    POST "rooms" CreateRoom, AnyNode ChangesCalls [Room(customRoomId)] { needs_own_rooms: true }
        => rooms.create(NewRoom) -> Room;
    GET "rooms" ListRooms, AnyNode Reads { needs_own_rooms: true }
        => rooms.list() [RoomFilter<'_>] -> Page<Room>;
    POST "rooms/deactivate" { is_strict: true } EndRoom, AnyNode ChangesCalls [Room(roomId)] { needs_own_rooms: true }
        => rooms.end(RoomId) -> Room;
    GET "rooms/{id}" GetRoom, AnyNode Reads { needs_own_rooms: true }
        => rooms.get() -> Room;
    GET "rooms/validate/{id}" GetRoom, AnyNode Reads { needs_own_rooms: true }
        => rooms.get() -> Room;

    POST "recordings/start" StartRecording, AnyNode ChangesCalls [Room(roomId)]
        => recordings.start(NewRecording) -> Recording;
    POST "recordings/end" { is_strict: true } EndRecording, AnyNode ChangesCalls [Room(roomId)]
        => recordings.end(RecordingName) -> Message;
    GET "recordings" ListRecordings, AnyNode Reads
        => recordings.list() [RecordingFilter<'_>] -> Page<Recording>;
    GET "recordings/{id}" GetRecording, AnyNode Reads
        => recordings.get() -> Recording;
    DELETE "recordings/{id}" DeleteRecording, AnyNode ChangesCalls [Recording(id)]
        => recordings.delete() -> Message;

    GET "public/rsa-public-key" { is_public: true, is_strict: false } PublicKey, AnyNode Reads
        => public_key() -> PublicKey;
    GET "openapi.json" { is_public: true, is_strict: false } Describe, AnyNode Reads
        => openapi() -> JsonObject;
}

/// The types that have the handlers, one for each resource.
pub struct VideoSdkMethods {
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

impl VideoSdkMethods {
    /// The handlers of the project that `handles` and `finder` belong to.
    #[must_use]
    pub fn new(
        handles: &Handles,
        finder: CallFinder,
        egress: EgressService,
        keys: &VideoSdkKeys,
    ) -> Self {
        let rules = Rules::new(handles, keys.clone());
        Self {
            legacy_rules: LegacyRules::new(rules.clone()),
            rules,
            gateways: Gateways::new(handles),
            numbers: PhoneNumbers::new(handles),
            calls: Calls::new(handles, finder),
            webhooks: Webhooks::new(handles),
            accounts: Accounts::new(handles),
            rooms: Rooms::new(handles),
            recordings: Recordings::new(egress),
        }
    }

    async fn public_key(&self, _: &RestRequest<'_>) -> Outcome<PublicKey> {
        self.webhooks.public_key()
    }

    async fn openapi(&self, _: &RestRequest<'_>) -> Outcome<JsonObject> {
        let json =
            serde_json::to_value(description::description()).expect("the description is JSON");
        Ok(JsonObject::try_from(json)
            .expect("the description is an object")
            .into())
    }
}

impl Services for VideoSdkMethods {
    fn rows() -> &'static [Row<Self>] {
        &ROWS
    }
}

/// The operation and the route of each row.
pub(crate) fn routes() -> impl Iterator<Item = (&'static str, &'static Route)> {
    ROWS.iter()
        .filter_map(|row| Some((row.method.name.1, row.method.route.as_ref()?)))
}

fn parameter_names(lists: &[Vec<Parameter>]) -> Vec<String> {
    lists
        .iter()
        .flatten()
        .map(|parameter| parameter.name.clone())
        .collect()
}

/// The text of a placeholder in the path, or else of a field in the body. It is empty for a wrong body, which the handler
/// reports after a missing grant.
fn field_text(invocation: Invocation<'_>, name: &str) -> String {
    if let Some(text) = invocation.capture(name) {
        return text.into_owned();
    }
    let body: Value = serde_json::from_slice(invocation.body()).unwrap_or_default();
    body[name].as_str().unwrap_or_default().to_owned()
}
