//! Faults in a TwiML application and a bot. A project's key is enough to learn the cause of each.

use std::net::TcpListener;

use axum::Router;
use axum::http::StatusCode;
use axum::routing::any;
use serde_json::{Value, json};
use tandem_test_kit::{Bot, Phone, free_port, until};

use super::customer::{ADMIN, Customer, SIP, text};
use super::{any_number, calls, list_number};
use crate::commands::User;
use crate::support::Node;
use crate::twiml::{Application, rule};

struct Developer {
    user: User,
    customer: Customer,
}

impl Developer {
    fn new() -> Self {
        let user = User::new();
        let customer = Customer::create(user.node.http, "mark-of-ann", &json!({}));
        let mut trunk = any_number();
        trunk["numbers"] = json!(["+155501*"]);
        assert_eq!(list_number(&customer, &trunk).0, 200);
        Self { user, customer }
    }

    /// Calls a new rule with these attributes.
    fn call(&self, attributes: &Value) -> Phone {
        let number = format!("+155501{:02}", calls(&self.customer).len());
        self.customer
            .call(SIP, "CreateSIPDispatchRule", &rule(&number, attributes));
        let mut phone = self
            .customer
            .caller(self.user.node.sip, "caller", &number, 440.0);
        phone.call();
        phone
    }

    /// Runs a command with the project's key, and returns its output.
    fn run(&self, line: &str) -> String {
        let output = self
            .user
            .command(line)
            .env("LIVEKIT_API_KEY", &self.customer.key)
            .env("LIVEKIT_API_SECRET", &self.customer.secret)
            .output()
            .expect("it runs");
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).expect("text")
    }

    /// Expects all the words both in the call's explanation and in its timeline. Returns the timeline.
    fn expect_named(&self, phone: &Phone, words: &[&str]) -> String {
        let request = json!({"call_id": phone.call_id()});
        let explanation = until(words[0], || {
            let (_, explanation) = self.customer.ask(ADMIN, "Explain", &request);
            let texts = format!("{} {}", explanation["cause"], explanation["notices"]);
            words
                .iter()
                .all(|word| texts.contains(word))
                .then_some(explanation)
        });
        assert!(
            !explanation.to_string().contains("gateway's log"),
            "{explanation}"
        );

        let trace = self.run(&format!("call trace {}", text(&explanation["call_id"])));
        let timeline = trace
            .split("\n\n")
            .find(|part| part.starts_with("Application"))
            .expect(&trace);
        for word in words {
            assert!(timeline.contains(word), "{word}: {timeline}");
        }
        timeline.to_owned()
    }
}

fn application() -> Application {
    let pages = [
        ("/menu", "<Redirect>/choice</Redirect>"),
        ("/music", "<Play>/gone.wav</Play>"),
        (
            "/broken",
            "\n<Gather>\n<Say>Sales & service</Say>\n</Gather>",
        ),
        ("/unknown", "<Speak>Hello</Speak>"),
        ("/loop", "<Redirect>/loop</Redirect>"),
        ("/start", "<Redirect>/loop</Redirect>"),
        ("/last", "<Redirect>/blank</Redirect>"),
        ("/bye", "<Hangup/>"),
    ];
    let routes = Router::new()
        .route("/private", any(async || StatusCode::FORBIDDEN))
        .route("/gone.wav", any(async || StatusCode::NOT_FOUND))
        .route("/blank", any(async || ""))
        .route("/home", any(async || "<html>Welcome</html>"));
    Application::with_routes(&pages, routes)
}

#[test]
fn failed_page_is_named() {
    let developer = Developer::new();
    let application = application();
    for (path, words) in [
        ("/private", &["/private", "403 Forbidden"][..]),
        ("/menu", &["/choice", "500 Internal"]),
        ("/music", &["/gone.wav", "404 Not Found"]),
        ("/broken", &["/broken", "line 3", "<Say>"]),
        ("/home", &["/home", "line 1", "<html>"]),
        ("/unknown", &["<Speak>", "line 1"]),
        ("/start", &["/loop"]),
        ("/last", &["/blank"]),
    ] {
        let phone = developer.call(&json!({"tandem.voice.url": application.url(path)}));
        developer.expect_named(&phone, words);
    }
}

#[test]
fn failed_connection_is_named() {
    let developer = Developer::new();
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port");
    let slow = silent.local_addr().expect("an address");
    // Any TLS server with a certificate of an unknown CA will do, because no request follows the handshake.
    let folder = crate::secure::signed();
    let server = Node::serve(&crate::secure::write_config(folder.path(), None));
    let untrusted = server.listener("TLS", true);
    let dead = free_port();
    for (attribute, url, error) in [
        (
            "tandem.voice.url",
            format!("https://{untrusted}/app"),
            "certificate",
        ),
        (
            "tandem.stream.url",
            format!("wss://{untrusted}/app"),
            "certificate",
        ),
        (
            "tandem.voice.url",
            format!("http://127.0.0.1:{dead}/app"),
            "refused",
        ),
        (
            "tandem.voice.url",
            format!("http://{slow}/app#rt=100&rc=0"),
            "within",
        ),
    ] {
        let phone = developer.call(&json!({attribute: url}));
        developer.expect_named(&phone, &[error, "/app"]);
    }
}

#[test]
fn failure_is_named_although_the_call_went_on() {
    let developer = Developer::new();
    let application = application();
    let [good, bad] = ["/bye", "/private"].map(|path| application.url(path));
    for attributes in [
        json!({"tandem.voice.url": bad, "tandem.voice.fallback_url": good}),
        json!({"tandem.voice.url": good, "tandem.voice.status_url": bad}),
    ] {
        let phone = developer.call(&attributes);
        phone.answer_ok(&phone.expect("a BYE", tandem_sip_proto::Message::is_request));
        let timeline = developer.expect_named(&phone, &["/private", "403 Forbidden"]);
        assert!(
            timeline.contains("<Response><Hangup/></Response>"),
            "{timeline}"
        );
    }
}

#[test]
fn page_is_named_before_its_failed_fallback() {
    let developer = Developer::new();
    let application = application();
    let [page, fallback] = ["/broken", "/private"].map(|path| application.url(path));
    let phone =
        developer.call(&json!({"tandem.voice.url": page, "tandem.voice.fallback_url": fallback}));
    phone.answer_ok(&phone.expect("a BYE", tandem_sip_proto::Message::is_request));
    until("the call ends", || {
        calls(&developer.customer)
            .pop()
            .filter(|call| call["state"] == "ended")
    });
    let request = json!({"call_id": phone.call_id()});
    let cause = text(&developer.customer.call(ADMIN, "Explain", &request)["cause"]);
    let (before, _) = cause.split_once(&fallback).expect(&cause);
    assert!(before.contains(&page), "{cause}");
}

#[test]
fn failed_bot_is_named() {
    let developer = Developer::new();
    let application = application();
    let private = application.url("/private").replace("http:", "ws:");
    let phone = developer.call(&json!({"tandem.stream.url": private}));
    developer.expect_named(&phone, &["/private", "status 403"]);

    let bot = Bot::start();
    let attributes = json!({"tandem.stream.url": bot.url()});
    let phone = developer.call(&attributes);
    let crashing = bot.stream();
    crashing.close(1011);
    developer.expect_named(&phone, &["code 1011"]);

    let phone = developer.call(&attributes);
    let babbling = bot.stream();
    (0..10).for_each(|_| babbling.send_text("{'event': 'media'}"));
    developer.expect_named(&phone, &["JSON"]);
}
