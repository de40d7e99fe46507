//! A URL with several hosts of PostgreSQL.

use std::sync::Arc;
use std::time::Duration;

use tandem_call_store::PostgresConfig;
use tandem_test_kit::{PostgresServer, until_async};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::records::call;
use crate::support::Node;

fn address(server: &PostgresServer) -> String {
    server.url().split(['@', '/']).nth(3).unwrap().to_owned()
}

async fn with_hosts(node: Node, hosts: &[String]) -> Node {
    let url = format!("postgres://tandem@{}/postgres", hosts.join(","));
    let postgres = PostgresConfig::new(&url, None).unwrap();
    node.restart_after(|config| config.postgres = Some(postgres))
        .await
}

async fn await_calls(node: &Node, count: &str) {
    let server = node.postgres.as_ref().unwrap();
    until_async("the primary has the records", async || {
        let has_table = server.query("SELECT to_regclass('calls')") == "calls";
        (has_table && server.query("SELECT count(*) FROM calls") == count).then_some(())
    })
    .await;
}

/// Forwards connections until `freeze`. From then on, only its kernel responds to clients.
async fn proxy(listener: TcpListener, server: String, freeze: Arc<Notify>) {
    let mut connections = JoinSet::new();
    let mut held = Vec::new();
    loop {
        let (client, _) = tokio::select! {
            accepted = listener.accept() => accepted.unwrap(),
            () = freeze.notified() => break,
        };
        let client = client.into_std().unwrap();
        held.push(client.try_clone().unwrap());
        let mut client = TcpStream::from_std(client).unwrap();
        let mut server = TcpStream::connect(&server).await.unwrap();
        connections.spawn(async move { copy_bidirectional(&mut client, &mut server).await });
    }
    connections.shutdown().await;
    std::future::pending::<()>().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn silent_and_read_only_hosts_hide_no_primary() {
    let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut read_only = PostgresServer::start();
    let _ = read_only.query("ALTER SYSTEM SET default_transaction_read_only = on");
    read_only.stop();
    read_only.resume();
    let node = Node::start(Some(PostgresServer::start())).await;
    let hosts = [
        silent.local_addr().unwrap().to_string(),
        address(&read_only),
        address(node.postgres.as_ref().unwrap()),
    ];
    let node = with_hosts(node, &hosts).await;
    node.end(&call(1));
    await_calls(&node, "1").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn open_connection_to_frozen_host_is_given_up() {
    let node = Node::start(Some(PostgresServer::start())).await;
    let server = address(node.postgres.as_ref().unwrap());
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let hosts = [listener.local_addr().unwrap().to_string(), server.clone()];
    let freeze = Arc::new(Notify::new());
    let _proxy = JoinSet::from_iter([proxy(listener, server, Arc::clone(&freeze))]);
    let node = with_hosts(node, &hosts).await;
    node.end(&call(1));
    assert_eq!(node.all().await, [1]);

    freeze.notify_one();
    node.end(&call(2));
    let before_statement_timeout = Duration::from_secs(28);
    timeout(before_statement_timeout, await_calls(&node, "2"))
        .await
        .unwrap();
    // The reader's idle connection leads to the frozen host too.
    assert_eq!(node.all().await, [2, 1]);
}
