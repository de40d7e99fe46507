//! The server that has the rooms: livekit-server if `LIVEKIT_SERVER` names its program, or else a second node.

use std::net::SocketAddr;
use std::process::{Child, Command, Stdio};

use serde_json::{Value, json};
use tandem_test_kit::{free_port, until};
use tempfile::TempDir;
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;

use crate::support::{TANDEM, post};

const CONFIG: &str = include_str!("../../../../../tests/rooms/livekit.yaml");

/// Killed when it is dropped.
pub(super) struct Server {
    child: Child,
    pub(super) http: SocketAddr,
    _data: TempDir,
}

pub(super) fn free_address() -> SocketAddr {
    ([127, 0, 0, 1], free_port()).into()
}

impl Server {
    pub(super) fn start(http: SocketAddr) -> Self {
        let (data, port) = (
            tempfile::tempdir().expect("a folder"),
            http.port().to_string(),
        );
        let program = std::env::var("LIVEKIT_SERVER");
        let mut command = Command::new(program.as_deref().unwrap_or(TANDEM));
        match program {
            Ok(_) => command.args(["--config-body", &CONFIG.replace("PORT", &port)]),
            Err(_) => command.args([
                "dev",
                "--grpc-port=0",
                "--sip-port=0",
                "--webrtc-port=0",
                "--http-port",
                &port,
            ]),
        };
        let child = command
            .current_dir(&data)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn();
        let server = Self {
            child: child.expect("it runs"),
            http,
            _data: data,
        };
        until("the server answers", || post(http, "/", &json!({})).ok());
        server
    }

    /// Calls a method such as `RoomService/ListRooms`, which must succeed.
    pub(super) fn call(&self, method: &str, request: &Value) -> Value {
        let (status, answer) =
            post(self.http, &format!("/twirp/livekit.{method}"), request).expect("an answer");
        assert_eq!(status, 200, "{method}: {answer}");
        answer
    }

    pub(super) fn participant(&self, identity: &str) -> Option<Value> {
        let all = self.call("RoomService/ListParticipants", &json!({"room": "meeting"}));
        all["participants"]
            .as_array()?
            .iter()
            .find(|one| one["identity"] == identity)
            .cloned()
    }

    /// Waits until a caller has its track and this status.
    pub(super) fn await_status(&self, identity: &str, status: &str) -> Value {
        until(status, || {
            self.participant(identity).filter(|one| {
                one["attributes"]["sip.callStatus"] == status && one["tracks"][0].is_object()
            })
        })
    }

    /// Forwards TCP connections from `address` to the server, until the result is dropped.
    pub(super) fn proxy(&self, address: SocketAddr) -> Runtime {
        let (runtime, server) = (Runtime::new().expect("threads"), self.http);
        let listener = until("the port is free", || {
            runtime.block_on(TcpListener::bind(address)).ok()
        });
        runtime.spawn(async move {
            while let Ok((mut client, _)) = listener.accept().await {
                tokio::spawn(async move {
                    tokio::io::copy_bidirectional(
                        &mut client,
                        &mut TcpStream::connect(server).await?,
                    )
                    .await
                });
            }
        });
        runtime
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
