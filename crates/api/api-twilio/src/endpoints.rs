//! The rows of Twilio's API. The operations have the names of Twilio's OpenAPI description.

use std::sync::{Arc, LazyLock};

use http::StatusCode;
use serde::Serialize;
use tandem_api_base::Handles;
use tandem_api_base::call_scope::Target;
use tandem_api_base::methods::route::Route;
use tandem_api_base::methods::{Effect, Method, Row, ServedBy, Services};
use tandem_api_base::request::{Encoding, Reply};
use tandem_api_calls::{CallFinder, EgressService, ProjectService};
use tandem_call_store::CallStore;

use crate::accounts::Accounts;
use crate::calls::Calls;
use crate::form::Form;
use crate::numbers::Numbers;
use crate::page::{PAGE_PARAMETERS, Paging};
use crate::recordings::Recordings;

/// The service name of these requests in metrics, and between nodes.
pub(crate) const SERVICE: &str = "twilio.v2010";

/// Builds the rows:
///
/// ```text
/// METHOD "path" STATUS Operation, ServedBy Effect [Target(placeholder)]
///     => resource.handler(arguments) ["Filter"];
/// ```
///
/// A handler gets the context and its arguments: `form`, `paging`, or a placeholder of the path. A list accepts the query
/// parameters of its filters and of its pages, and no others.
macro_rules! endpoints {
    (@argument form, $invocation:ident, $form:ident) => { &mut $form };
    (@argument paging, $invocation:ident, $form:ident) => { &Paging::read($invocation.line().path, &mut $form)? };
    (@argument $name:ident, $invocation:ident, $form:ident) => { &$invocation.capture(stringify!($name)).unwrap_or_default() };
    ($(
        $verb:ident $path:literal $status:ident $operation:ident,
        $node:ident $effect:ident $([$($target:ident($name:ident)),*])?
        => $resource:ident.$handler:ident($($argument:ident),*) $([$($filter:literal),+])?;
    )+) => {
        static ROWS: LazyLock<Vec<Row<TwilioMethods>>> = LazyLock::new(|| vec![$(Row {
            method: Method {
                route: Some(Route {
                    status: StatusCode::$status,
                    ..Route::new(stringify!($verb), $path, names(&[$(&[$($filter),+], &PAGE_PARAMETERS)?]))
                }),
                ..Method::new(
                    (SERVICE, stringify!($operation)),
                    ServedBy::$node,
                    const { Effect::$effect.checked(&[$(stringify!($($name)*))?]) },
                )
            },
            handler: |resources, invocation| Box::pin(async move {
                let mut form = Form::decode(invocation.body())?;
                $(
                    let targets = || vec![$(Target::$target(endpoints!(@argument $name, invocation, form).to_string())),*];
                    invocation.check_targets(&targets).await?;
                )?
                let resource = resources
                    .$resource
                    .$handler(invocation.context(), $(endpoints!(@argument $argument, invocation, form)),*)
                    .await?;
                Ok(reply(StatusCode::$status, &resource, form.take_warnings()))
            }),
        }),+]);
    };
}

endpoints! {
    POST "Accounts/{account}/Calls.json" CREATED CreateCall, AnyNode ChangesCalls []
        => calls.create(form);
    GET "Accounts/{account}/Calls.json" OK ListCall, AnyNode Reads
        => calls.list(paging, form)
        ["To", "From", "Status", "StartTime", "StartTime<", "StartTime>", "EndTime", "EndTime<", "EndTime>"];
    GET "Accounts/{account}/Calls/{call}.json" OK FetchCall, AnyNode Reads
        => calls.fetch(call);
    POST "Accounts/{account}/Calls/{call}.json" OK UpdateCall, Host ChangesCalls [Call(call)]
        => calls.update(call, form);
    POST "Accounts/{account}/Calls/{call}/Streams/{stream}.json" OK UpdateStream, Host ChangesCalls [Call(call)]
        => calls.stop_stream(call, stream, form);

    POST "Accounts/{account}/Calls/{call}/Recordings.json" CREATED CreateCallRecording, Host ChangesCalls [Call(call)]
        => recordings.start(call, form);
    POST "Accounts/{account}/Calls/{call}/Recordings/Twilio.CURRENT.json" OK UpdateCallRecording,
        Host ChangesCalls [Call(call)]
        => recordings.update_current(call, form);
    POST "Accounts/{account}/Calls/{call}/Recordings/{recording}.json" OK UpdateCallRecording,
        AnyNode ChangesCalls [Recording(recording)]
        => recordings.update_of_call(call, recording, form);
    GET "Accounts/{account}/Calls/{call}/Recordings.json" OK ListRecording, AnyNode Reads
        => recordings.list_of_call(call, paging, form) ["DateCreated", "DateCreated<", "DateCreated>"];
    GET "Accounts/{account}/Calls/{call}/Recordings/{recording}.json" OK FetchRecording, AnyNode Reads
        => recordings.fetch_of_call(call, recording);
    DELETE "Accounts/{account}/Calls/{call}/Recordings/{recording}.json" NO_CONTENT DeleteRecording,
        AnyNode ChangesCalls [Recording(recording)]
        => recordings.delete_of_call(call, recording);
    GET "Accounts/{account}/Recordings.json" OK ListRecording, AnyNode Reads
        => recordings.list(paging, form) ["CallSid", "DateCreated", "DateCreated<", "DateCreated>", "IncludeSoftDeleted"];
    GET "Accounts/{account}/Recordings/{recording}.json" OK FetchRecording, AnyNode Reads
        => recordings.fetch(recording);
    DELETE "Accounts/{account}/Recordings/{recording}.json" NO_CONTENT DeleteRecording,
        AnyNode ChangesCalls [Recording(recording)]
        => recordings.delete(recording);

    GET "Accounts/{account}/IncomingPhoneNumbers.json" OK ListIncomingPhoneNumber, AnyNode Reads
        => numbers.list(paging, form) ["PhoneNumber", "FriendlyName"];
    GET "Accounts/{account}/IncomingPhoneNumbers/{number}.json" OK FetchIncomingPhoneNumber, AnyNode Reads
        => numbers.fetch(number);
    POST "Accounts/{account}/IncomingPhoneNumbers/{number}.json" OK UpdateIncomingPhoneNumber, Leader ChangesCatalog
        => numbers.update(number, form);

    POST "Accounts.json" CREATED CreateAccount, Leader ChangesCatalog
        => accounts.create(form);
    GET "Accounts.json" OK ListAccount, AnyNode Reads
        => accounts.list(paging, form) ["FriendlyName", "Status"];
    GET "Accounts/{sid}.json" OK FetchAccount, AnyNode Reads
        => accounts.fetch(sid);
    POST "Accounts/{sid}.json" OK UpdateAccount, Leader ChangesCatalog
        => accounts.update(sid, form);
    GET "Accounts/{account}/Usage/Records.json" OK ListUsageRecord, AnyNode Reads
        => accounts.usage(account, paging, form) ["Category", "StartDate", "EndDate", "IncludeSubaccounts"];
}

/// The types that have the handlers, one for each resource.
pub struct TwilioMethods {
    calls: Arc<Calls>,
    recordings: Recordings,
    numbers: Numbers,
    accounts: Accounts,
}

impl TwilioMethods {
    /// The handlers of the project that `handles` and `finder` belong to.
    #[must_use]
    pub fn new(
        handles: &Handles,
        finder: CallFinder,
        egress: EgressService,
        store: CallStore,
    ) -> Self {
        let calls = Arc::new(Calls::new(handles, finder.clone()));
        Self {
            recordings: Recordings::new(Arc::clone(&calls), finder, egress),
            numbers: Numbers::new(handles),
            accounts: Accounts::new(ProjectService::new(handles, store)),
            calls,
        }
    }
}

impl Services for TwilioMethods {
    fn rows() -> &'static [Row<Self>] {
        &ROWS
    }
}

fn names(lists: &[&[&str]]) -> Vec<String> {
    lists.concat().into_iter().map(str::to_owned).collect()
}

fn reply(status: StatusCode, resource: &impl Serialize, warnings: Vec<String>) -> Reply {
    let body = if status == StatusCode::NO_CONTENT {
        Vec::new()
    } else {
        serde_json::to_vec(resource).expect("texts have a JSON form")
    };
    Reply {
        guard: None,
        encoding: Encoding::Json,
        body: body.into(),
        revision: None,
        warnings,
    }
}
