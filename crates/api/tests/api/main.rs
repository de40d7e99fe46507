//! Tests of the servers over sockets, with tokens.

mod auth;
mod backup;
mod calls;
mod cluster;
mod conditions;
mod examples;
mod grants;
mod grpc;
mod grpc_admin;
mod outbound;
mod refusals;
mod regions;
mod rooms;
mod support;
mod transport;
mod trunks;
mod videosdk;
mod watch;
