#!/usr/bin/env bash
# With `enable_leader_restore` off, the Rust crate openraft 0.10.0-alpha.37 restarts a former leader as a follower.
# `Raft::as_leader` still succeeds there, because it reads the stored vote, while a write is refused.
# Expected: `as_leader` fails until the node has won an election.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mkdir "$folder/src"
cat >"$folder/Cargo.toml" <<'TOML'
[package]
name = "finding"
version = "0.0.0"
edition = "2021"
[dependencies]
openraft = "=0.10.0-alpha.37"
openraft-macros = "=0.10.0-alpha.37"
openraft-memstore = "=0.10.0-alpha.37"
tokio = { version = "1", features = ["macros", "rt", "time"] }
TOML
cat >"$folder/src/main.rs" <<'RUST'
use std::{collections::BTreeSet, future::Future, io::Cursor, sync::Arc};

use openraft::alias::{SnapshotOf, VoteOf};
use openraft::error::{RPCError, ReplicationClosed, StreamingError};
use openraft::{network::RPCOption, raft::*, Config, RaftNetworkFactory, RaftNetworkV2};
use openraft_memstore::{new_mem_store, ClientRequest, IntoMemClientRequest, TypeConfig as C};

/// A cluster of one sends no messages.
struct Nobody;

impl RaftNetworkFactory<C> for Nobody {
    type Network = Self;
    async fn new_client(&mut self, _: u64, _: &()) -> Self {
        Self
    }
}

impl RaftNetworkV2<C> for Nobody {
    type SnapshotData = Cursor<Vec<u8>>;
    async fn append_entries(&mut self, _: AppendEntriesRequest<C>, _: RPCOption) -> Result<AppendEntriesResponse<C>, RPCError<C>> {
        unreachable!()
    }
    async fn vote(&mut self, _: VoteRequest<C>, _: RPCOption) -> Result<VoteResponse<C>, RPCError<C>> {
        unreachable!()
    }
    async fn full_snapshot(
        &mut self,
        _: VoteOf<C>,
        _: SnapshotOf<C, Cursor<Vec<u8>>>,
        _: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<C>, StreamingError<C>> {
        unreachable!()
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let (log, state) = new_mem_store();
    let raft = Raft::new(1, Arc::new(Config::default()), Nobody, log.clone(), state.clone()).await.expect("starts");
    raft.initialize(BTreeSet::from([1])).await.expect("initialized");
    raft.wait(None).applied_index_at_least(Some(1), "leads").await.expect("leads");
    raft.shutdown().await.expect("stops");

    // Without elections, the node stays in the state that it has at its start.
    let config = Config { enable_leader_restore: Some(false), enable_elect: false, ..Config::default() };
    let raft = Raft::new(1, Arc::new(config), Nobody, log, state).await.expect("starts again");
    let role = raft.with_raft_state(|state| state.server_state).await.expect("runs");
    let leads = raft.as_leader().is_ok();
    let writes = raft.client_write(ClientRequest::make_request("client", 1)).await.is_ok();
    println!("openraft 0.10.0-alpha.37 | after the restart: {role:?}, as_leader succeeds: {leads}, a write succeeds: {writes}");
    assert!(role.is_follower() && leads && !writes, "the behaviour has changed");
}
RUST
CARGO_TARGET_DIR=$folder/target cargo run --quiet --manifest-path "$folder/Cargo.toml"
