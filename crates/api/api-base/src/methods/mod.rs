//! The table of methods, by which Twirp, gRPC, the REST APIs and other nodes reach their handlers.
//!
//! A [`Row`] describes one method, and has its handler. Each crate with services declares its rows, for Twirp and gRPC by
//! [`method_table!`](crate::method_table). The code that decodes and encodes is generic, so it is compiled in that crate.
//! The [`dispatcher::Dispatcher`] sees only boxed futures.

pub mod dispatcher;
mod invocation;
mod json;
mod method;
pub mod rest;
pub mod route;
mod rule_headers;
mod shares;

use futures::future::BoxFuture;

pub use self::invocation::Invocation;
pub use self::json::wrap_trunk;
pub use self::method::{Effect, Method, ServedBy};
pub use self::rule_headers::headers_as_attributes;
use crate::ApiError;
use crate::request::Reply;

/// The work on one request.
pub type Serving<'a> = BoxFuture<'a, Result<Reply, ApiError>>;

/// A method, and its handler among the services `S`.
pub struct Row<S> {
    pub method: Method,
    /// Decodes the request, has its targets checked, serves it, and encodes the answer.
    pub handler: for<'a> fn(&'a S, Invocation<'a>) -> Serving<'a>,
}

/// A type that has the handlers for a part of the table.
pub trait Services: Send + Sync + Sized + 'static {
    /// Its rows. Of two REST routes that fit a request, the earlier one serves it.
    fn rows() -> &'static [Row<Self>];

    /// The methods of its rows, in the same order.
    #[must_use]
    fn methods() -> Vec<&'static Method> {
        Self::rows().iter().map(|row| &row.method).collect()
    }
}

/// [`Services`] of any type.
pub trait MethodTable: Send + Sync {
    /// As [`Services::methods`].
    fn describe(&self) -> Vec<&'static Method>;

    /// Runs the handler of the row at this position.
    fn serve<'a>(&'a self, row: usize, invocation: Invocation<'a>) -> Serving<'a>;
}

impl<S: Services> MethodTable for S {
    fn describe(&self) -> Vec<&'static Method> {
        S::methods()
    }

    fn serve<'a>(&'a self, row: usize, invocation: Invocation<'a>) -> Serving<'a> {
        (S::rows()[row].handler)(self, invocation)
    }
}

/// Implements [`Services`] for a type, with one row for each method of Twirp and gRPC:
///
/// ```text
/// "TransferSIPParticipant" => calls.transfer_sip_participant,
///     AnyNode ChangesCalls [Room(room_name)] { time_limit: UntilAnswer };
/// ```
///
/// After the arrow comes the path from the type to an `async fn(&self, &Context, Request) -> Outcome<Response>`, and then
/// the [`ServedBy`] and the [`Effect`]. The brackets have each [`Target`](crate::call_scope::Target) with the field of the
/// request that names it. The braces have the fields of [`Method`] that differ from [`Method::new`].
#[macro_export]
macro_rules! method_table {
    ($table:ty; $($service:literal {$(
        $name:literal => $($function:ident).+, $node:ident $effect:ident
        $([$($target:ident($field:ident)),*])? $({$($option:ident: $value:expr),+})?;
    )+})+) => {
        impl $crate::methods::Services for $table {
            fn rows() -> &'static [$crate::methods::Row<Self>] {
                use std::sync::LazyLock;

                use $crate::methods::{Effect, Method, Row, ServedBy};

                static ROWS: LazyLock<Vec<Row<$table>>> = LazyLock::new(|| vec![$($(Row {
                    method: Method {
                        $($($option: $value,)+)?
                        ..Method::new(
                            ($service, $name),
                            ServedBy::$node,
                            const { Effect::$effect.checked(&[$(stringify!($($field)*))?]) },
                        )
                    },
                    handler: |services, invocation| Box::pin(async move {
                        let handler = |request| services.$($function).+(invocation.context(), request);
                        let request = invocation.decode(handler)?;
                        $(
                            let targets = || vec![$($crate::call_scope::Target::$target(request.$field.clone())),*];
                            invocation.check_targets(&targets).await?;
                        )?
                        invocation.encode(&handler(request).await?)
                    }),
                }),+),+]);
                &ROWS
            }
        }
    };
}
