//! Phones in a browser: SIP over WebSocket, with WebRTC media.

use std::process::Command;

use tandem_test_kit::{free_ports, require};

use crate::agents::ROOT;
use crate::secure;
use crate::support::{Node, rtp_ports};

#[test]
#[ignore = "needs baresip, Chromium, Node.js and SIPp"]
fn jssip_and_sip_js() {
    ["node", "chromium", "sipp", "baresip"]
        .into_iter()
        .for_each(require);
    let folder = secure::signed();
    let file = secure::write_config(folder.path(), None);
    let config = std::fs::read_to_string(&file).expect("readable");
    let ports = rtp_ports(folder.path());
    let (first_port, _) = ports.split_once('-').expect("a range");
    let mut config = config.replace(
        "[rtp]\n",
        &format!("[rtp]\nshared_port = {first_port}\nadvertised_ip = \"127.0.0.9\"\n"),
    );
    for transport in ["ws", "wss"] {
        config +=
            &format!("[[sip.listeners]]\ntransport = \"{transport}\"\naddress = \"127.0.0.1:0\"\n");
    }
    std::fs::write(&file, config).expect("written");
    let node = Node::serve(&file);
    let output = Command::new("node")
        .arg(format!("{ROOT}/tests/browsers/websocket.mjs"))
        .current_dir(folder.path())
        .env("SDK", format!("{ROOT}/target/tools/node"))
        .env("LIVEKIT_URL", format!("ws://{}", node.http))
        .envs([
            ("LIVEKIT_API_KEY", "devkey"),
            ("LIVEKIT_API_SECRET", "secret"),
        ])
        .envs(
            ["UDP", "WS", "WSS"]
                .map(|name| (format!("SIP_{name}"), node.listener(name, true).to_string())),
        )
        .env("FREE_PORTS", free_ports(8).to_string())
        .output()
        .expect("Node.js runs");
    let log = [output.stdout, output.stderr].concat();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&log));
}
