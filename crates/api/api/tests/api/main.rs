//! Tests of the servers over sockets, with tokens.

mod audit;
mod auth;
mod backup;
mod call_stream;
mod calls;
mod cluster;
mod conditions;
mod examples;
mod gateways;
mod grants;
mod grpc;
mod grpc_admin;
mod large_catalog;
mod outbound;
mod paging;
mod refusals;
mod regions;
mod rest_lists;
mod roles;
mod rooms;
mod support;
mod transport;
mod trunks;
mod updates;
mod videosdk;
mod watch;
