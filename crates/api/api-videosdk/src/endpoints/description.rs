//! Assembles the OpenAPI 3.1 description from the table of endpoints and the schemas that their types derive.

use tandem_api_base::methods::route::Route;
use utoipa::openapi::path::{HttpMethod, OperationBuilder, Parameter, ParameterIn};
use utoipa::openapi::request_body::RequestBody;
use utoipa::openapi::security::{ApiKey, ApiKeyValue, SecurityRequirement, SecurityScheme};
use utoipa::openapi::{
    Components, Content, Deprecated, Info, OpenApi, Paths, Ref, RefOr, Required, Response, Schema,
};
use utoipa::{IntoParams, ToSchema};

use super::{SIGNATURES, routes};
use crate::answer::Failure;
use crate::page::Paging;
use crate::webhooks::payload::{CallWebhook, SignatureHeaders};

const JSON: &str = "application/json";
/// The name of the security scheme.
const TOKEN: &str = "token";
const FAILURE_STATUSES: [&str; 8] = ["400", "401", "403", "404", "409", "412", "422", "default"];

/// The named schemas to which the operations refer.
#[derive(Default)]
pub(super) struct Schemas(Vec<(String, RefOr<Schema>)>);

impl Schemas {
    /// Adds the schemas of a type and of its fields, and returns content of that type.
    pub(super) fn content<T: ToSchema>(&mut self) -> Content {
        self.0.push((T::name().into(), T::schema()));
        T::schemas(&mut self.0);
        Content::new(Some(Ref::from_schema_name(T::name())))
    }
}

/// The types of an endpoint.
pub(super) struct Signature {
    pub(super) query: Vec<Parameter>,
    pub(super) body: Option<Content>,
    pub(super) answer: Content,
}

/// The query parameters of a list with this filter.
pub(super) fn list_parameters<Filter: IntoParams>() -> Vec<Parameter> {
    let in_query = || Some(ParameterIn::Query);
    [Filter::into_params(in_query), Paging::into_params(in_query)].concat()
}

#[derive(IntoParams)]
#[expect(dead_code, reason = "only describes the path")]
struct PathId {
    #[param(min_length = 1)]
    id: String,
}

pub(super) fn description() -> OpenApi {
    let mut schemas = Schemas::default();
    let mut paths = Paths::new();
    for ((name, route), signature) in routes().zip(SIGNATURES) {
        let signature = signature(&mut schemas);
        let path = format!("/v2/{}", route.path);
        let methods = vec![http_method(route.verb)];
        paths.add_path_operation(
            path,
            methods,
            operation(name, route, signature, &mut schemas),
        );
    }
    let mut webhooks = Paths::new();
    webhooks.add_path_operation("call", vec![HttpMethod::Post], call_webhook(&mut schemas));
    let token = ApiKeyValue::with_description(
        "Authorization",
        "A JWT without prefix, signed by HS256 with the secret of its claim `apikey`.",
    );
    let components = Components::builder()
        .schemas_from_iter(schemas.0)
        .security_scheme(TOKEN, SecurityScheme::ApiKey(ApiKey::Header(token)));
    let info = Info::builder()
        .title("Tandem: VideoSDK's API")
        .version(env!("CARGO_PKG_VERSION"))
        .description(Some(
            "Routing rules, gateways, phone numbers, calls and rooms of a cluster.",
        ));
    OpenApi::builder()
        .info(info)
        .paths(paths)
        .webhooks(Some(webhooks))
        .components(Some(components.build()))
        .build()
}

fn operation(
    name: &str,
    route: &Route,
    signature: Signature,
    schemas: &mut Schemas,
) -> OperationBuilder {
    let mut parameters = signature.query;
    if route.path.contains("{id}") {
        parameters.extend(PathId::into_params(|| Some(ParameterIn::Path)));
    }
    let success = Response::builder()
        .description("The request succeeded.")
        .content(JSON, signature.answer);
    let failure = Response::builder()
        .description("The request failed; `message` contains the reason.")
        .content(JSON, schemas.content::<Failure>())
        .build();
    let mut operation = named(name, route)
        .parameters(Some(parameters))
        .request_body(signature.body.map(request_body))
        .response(route.status.as_str(), success);
    for status in FAILURE_STATUSES {
        operation = operation.response(status, failure.clone());
    }
    if route.is_public {
        return operation;
    }
    operation.security(SecurityRequirement::new(TOKEN, Vec::<String>::new()))
}

/// Names an endpoint after its operation. Ids must be unique, so the deprecated aliases get a suffix.
fn named(operation: &str, route: &Route) -> OperationBuilder {
    let Route { verb, path, .. } = route;
    let first = routes().find(|(other, _)| *other == operation);
    if first.is_some_and(|(_, first)| first.verb == *verb && first.path == *path) {
        return OperationBuilder::new().operation_id(Some(operation));
    }
    OperationBuilder::new()
        // The path's length tells apart two endpoints that have the same operation and method.
        .operation_id(Some(format!("{operation}By{verb}{}", path.len())))
        .deprecated(Some(Deprecated::True))
}

/// The request that webhooks receive.
fn call_webhook(schemas: &mut Schemas) -> OperationBuilder {
    let headers = SignatureHeaders::into_params(|| Some(ParameterIn::Header));
    let received =
        "The event was received. After other answers, the delivery is repeated or given up.";
    OperationBuilder::new()
        .operation_id(Some("CallWebhook"))
        .securities(Some([]))
        .parameters(Some(headers))
        .request_body(Some(request_body(schemas.content::<CallWebhook>())))
        .response("2XX", Response::new(received))
}

fn request_body(content: Content) -> RequestBody {
    RequestBody::builder()
        .required(Some(Required::True))
        .content(JSON, content)
        .build()
}

fn http_method(name: &str) -> HttpMethod {
    match name {
        "GET" => HttpMethod::Get,
        "POST" => HttpMethod::Post,
        "PUT" => HttpMethod::Put,
        "PATCH" => HttpMethod::Patch,
        "DELETE" => HttpMethod::Delete,
        _ => unreachable!("no endpoint has the method {name}"),
    }
}
