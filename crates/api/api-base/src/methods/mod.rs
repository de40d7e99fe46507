//! The table of methods, by which Twirp, gRPC and other nodes call the same functions.
//!
//! Each crate with services declares its part by [`method_table!`](crate::method_table). The code that decodes a request,
//! runs it and encodes the response is generic, so it is compiled in that crate. The [`dispatcher::Dispatcher`] sees only
//! boxed futures.

pub mod dispatcher;
mod json;

use bytes::Bytes;
use futures::future::BoxFuture;
use prost::Message;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::call_scope::CallScope;
use crate::commands::Commands;
use crate::context::Context;
use crate::request::{Encoding, MethodName, Reply, Request};
use crate::{Answer, ApiError, Code, Outcome};

/// The work on one request.
pub type Serving<'a> = BoxFuture<'a, Result<Reply, ApiError>>;

/// The node that serves a method.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ServedBy {
    /// The node that the client has asked.
    AnyNode,
    /// The leader, which decides all writes.
    Leader,
    /// The node that another node has asked. For clients, the method does not exist.
    Internal,
}

/// A row of the table.
#[derive(Clone, Copy, Debug)]
pub struct Method {
    /// The full name of the service, and the name of the method.
    pub name: MethodName<'static>,
    /// The node that serves it.
    pub served_by: ServedBy,
}

/// A part of the table, with the services that its rows call.
pub trait MethodTable: Send + Sync {
    /// The rows of this part.
    fn methods(&self) -> &'static [Method];

    /// Serves a request on this node; `None` if this part does not have the method.
    fn serve<'a>(
        &'a self,
        method: MethodName<'_>,
        invocation: Invocation<'a>,
    ) -> Option<Serving<'a>>;
}

/// Implements [`MethodTable`] for a type, with one row for each method: the [`ServedBy`], the name, and the path from
/// the type to an `async fn(&self, &Context, Request) -> Outcome<Response>`.
#[macro_export]
macro_rules! method_table {
    ($table:ty; $($service:literal { $($node:ident $name:literal => $($function:ident).+,)+ })+) => {
        impl $table {
            /// The rows of this part of the table.
            pub const METHODS: &[$crate::methods::Method] = &[$($($crate::methods::Method {
                name: ($service, $name),
                served_by: $crate::methods::ServedBy::$node,
            }),+),+];
        }

        impl $crate::methods::MethodTable for $table {
            fn methods(&self) -> &'static [$crate::methods::Method] {
                Self::METHODS
            }

            fn serve<'a>(
                &'a self,
                method: $crate::request::MethodName<'_>,
                invocation: $crate::methods::Invocation<'a>,
            ) -> Option<$crate::methods::Serving<'a>> {
                match method {
                    $($(($service, $name) => Some(Box::pin(invocation.run(
                        move |context, request| async move {
                            self.$($function).+(&context, request).await
                        },
                    ))),)+)+
                    _ => None,
                }
            }
        }
    };
}

/// An encoded request on its way to its method.
pub struct Invocation<'a> {
    call: Request,
    /// Rewrites a JSON body before it is decoded.
    amend: fn(Value) -> Value,
    commands: &'a Commands,
    /// `Some` if the request may concern only the calls of its own key.
    scope: Option<&'a CallScope>,
}

impl Invocation<'_> {
    /// Decodes the request, waits for the revision that it names, calls `method` and encodes the response.
    ///
    /// # Errors
    /// `malformed` for a request that cannot be decoded, and the errors of the wait and of the method.
    pub async fn run<Req, Res, Fut>(
        self,
        method: impl FnOnce(Context, Req) -> Fut,
    ) -> Result<Reply, ApiError>
    where
        Req: Message + Default + DeserializeOwned + Serialize,
        Res: Message + Serialize,
        Fut: Future<Output = Outcome<Res>>,
    {
        let Request {
            encoding,
            body,
            context,
        } = self.call;
        let encoding = encoding?;
        let request = encoding.read(body, self.amend)?;
        self.commands.wait_for_revision(&context).await?;
        if let Some(scope) = self.scope {
            let json = serde_json::to_value(&request)
                .map_err(|error| ApiError::invalid(error.to_string()))?;
            Box::pin(scope.check_request(&context, &json)).await?;
        }
        encoding.write(&method(context, request).await?)
    }
}

impl Encoding {
    fn read<T: Message + Default + DeserializeOwned>(
        self,
        body: Bytes,
        amend: fn(Value) -> Value,
    ) -> Result<T, ApiError> {
        let unreadable = |text| ApiError::new(Code::Malformed, text);
        match self {
            Self::Json => json::read(&body)
                .and_then(|value| serde_json::from_value(amend(value)))
                .map_err(|error| {
                    unreadable("the json request could not be decoded")
                        .with("cause", error.to_string())
                }),
            Self::Protobuf => {
                T::decode(body).map_err(|_| unreadable("the protobuf request could not be decoded"))
            }
        }
    }

    fn write<T: Message + Serialize>(self, answer: &Answer<T>) -> Result<Reply, ApiError> {
        let body = match self {
            Self::Json => serde_json::to_vec(&answer.message)
                .map_err(|error| ApiError::new(Code::Internal, error.to_string()))?,
            Self::Protobuf => answer.message.encode_to_vec(),
        };
        Ok(Reply {
            encoding: self,
            body: body.into(),
            revision: answer.revision,
            warnings: answer.warnings.clone(),
        })
    }
}
