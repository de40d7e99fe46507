//! Tests of gateways with real sockets.

mod cluster;
mod dialogs;
mod services;
