//! The limits and the bill of projects at the speech recogniser and the speech server. `tandem-pools` tests their turns.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use axum::Router;
use axum::routing::post;
use serde_json::{Value, json};
use tandem_test_kit::{Phone, Recogniser, until};
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

use super::customer::{ADMIN, Customer, SIP, operate};
use super::{ANNS_NUMBER, SECTIONS, calls, list_number};
use crate::support::{Node, write_node_config};
use crate::twiml::{Application, rule};
use crate::voices::WAV_HEADER;

/// A customer whose calls run one document.
struct Menu {
    ann: Customer,
    node: Node,
    recogniser: Recogniser,
    spoken_texts: Arc<AtomicUsize>,
    _speech_server: Runtime,
    _folder: TempDir,
}

impl Menu {
    fn start(verbs: &str, settings: &Value) -> Self {
        let runtime = Runtime::new().expect("a runtime");
        let listener = runtime
            .block_on(TcpListener::bind("127.0.0.1:0"))
            .expect("a port");
        let address = listener.local_addr().expect("bound");
        let spoken_texts = Arc::new(AtomicUsize::new(0));
        let count = Arc::clone(&spoken_texts);
        let speak = move || async move {
            count.fetch_add(1, Ordering::SeqCst);
            [WAV_HEADER, &[16; 4_096]].concat()
        };
        runtime.spawn(async { axum::serve(listener, Router::new().route("/", post(speak))).await });

        let recogniser = Recogniser::start();
        let folder = tempfile::tempdir().expect("a folder");
        let sections = format!(
            "{SECTIONS}[speech]\nurl = 'http://{address}/'\n[transcription]\nurl = '{}'\n",
            recogniser.url()
        );
        let node = Node::serve(&write_node_config(folder.path(), "", &sections));
        let ann = Customer::create(node.http, "mark-of-ann", settings);
        assert_eq!(list_number(&ann, &json!({"numbers": [ANNS_NUMBER]})).0, 200);
        let twiml = format!("<Response>{verbs}<Pause length='60'/></Response>");
        ann.call(
            SIP,
            "CreateSIPDispatchRule",
            &rule(ANNS_NUMBER, &json!({"tandem.voice.twiml": twiml})),
        );
        Self {
            ann,
            node,
            recogniser,
            spoken_texts,
            _speech_server: runtime,
            _folder: folder,
        }
    }

    fn call(&self) -> Phone {
        let mut phone = self.ann.caller(self.node.sip, "caller", ANNS_NUMBER, 440.0);
        phone.call();
        phone
    }

    fn expect_notice(&self, notice: &str) {
        until(notice, || {
            calls(&self.ann)
                .iter()
                .any(|call| call["notices"].to_string().contains(notice))
                .then_some(())
        });
    }

    /// Waits until this field of the project's usage is not 0.
    fn billed(&self, field: &str) -> Value {
        until(field, || {
            let mut usage = self.ann.call(ADMIN, "GetProjectUsage", &json!({}));
            Some(usage[field].take()).filter(|value| value != "0")
        })
    }
}

#[test]
fn forbidden_servers_get_no_request() {
    let settings = json!({"transcription": "forbidden", "speech_server": "forbidden"});
    let menu = Menu::start(
        "<Say>Hi</Say><Gather input='speech dtmf' timeout='60'/>",
        &settings,
    );

    let _phone = menu.call();

    menu.expect_notice("speech-forbidden");
    menu.expect_notice("transcription-forbidden");
    assert_eq!(menu.spoken_texts.load(Ordering::SeqCst), 0);
    menu.ann.change(&json!({"speech_server": "allowed"}));
    let project = operate(
        menu.node.http,
        "GetProject",
        &json!({"id": menu.ann.project}),
    );
    assert_eq!(
        [&project["transcription"], &project["speech_server"]],
        ["forbidden", "allowed"]
    );
}

#[test]
fn speech_is_billed_up_to_its_daily_limit() {
    let settings = json!({"limits": {"speech_characters_per_day": 5}});
    let menu = Menu::start(
        "<Say>Hello</Say><Pause length='1'/><Say>Again</Say>",
        &settings,
    );

    let phone = menu.call();
    menu.expect_notice("speech-limit");
    phone.bye();

    assert_eq!(menu.billed("speech_characters"), "5");
    assert_eq!(menu.spoken_texts.load(Ordering::SeqCst), 1);
}

#[test]
fn utterance_is_billed_after_the_hangup() {
    let application = Application::start(&[("/said", "")]);
    let question = format!(
        "<Gather input='speech' speechTimeout='auto' timeout='60' action='{}'/>",
        application.url("/said")
    );
    let menu = Menu::start(&question, &json!({}));
    let mut phone = menu.call();
    let request = menu.recogniser.hear(&mut phone);
    let seconds = request.duration().as_millis().div_ceil(1_000);

    phone.bye();
    until("the call has ended", || {
        let usage = menu.ann.call(ADMIN, "GetProjectUsage", &json!({}));
        (usage["inbound"]["calls"] == "1").then_some(())
    });
    request.answer("sales");

    assert_eq!(menu.billed("transcription_seconds"), seconds.to_string());
}
