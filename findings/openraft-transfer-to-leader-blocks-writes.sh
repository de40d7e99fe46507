#!/usr/bin/env bash
# The Rust crate openraft 0.10.0-alpha.37 accepts a transfer of the leadership to the node that already leads.
# That node then refuses writes, and names itself as the leader to forward them to.
# Expected: the transfer changes nothing.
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
use std::{collections::BTreeSet, future::Future, io::Cursor, sync::Arc, time::Duration};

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
    let raft = Raft::new(1, Arc::new(Config::default()), Nobody, log, state).await.expect("starts");
    raft.initialize(BTreeSet::from([1])).await.expect("initialized");
    raft.wait(None).applied_index_at_least(Some(1), "leads").await.expect("leads");
    raft.client_write(ClientRequest::make_request("client", 1)).await.expect("written");
    raft.trigger().transfer_leader(1).await.expect("accepted");
    // Ten election timeouts.
    tokio::time::sleep(Duration::from_secs(3)).await;
    let after = raft.client_write(ClientRequest::make_request("client", 2)).await;
    let error = after.err().expect("the behaviour has changed");
    println!("openraft 0.10.0-alpha.37 | 3 s after the transfer, node 1 answers a write with: {error}");
    assert_eq!(error.forward_to_leader().and_then(|forward| forward.leader_id), Some(1), "the behaviour has changed");
}
RUST
CARGO_TARGET_DIR=$folder/target cargo run --quiet --manifest-path "$folder/Cargo.toml"
