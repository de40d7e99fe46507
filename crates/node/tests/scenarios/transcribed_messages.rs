//! `<Record transcribeCallback>`, and a node without a speech recogniser.

use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, Recogniser, until};
use tempfile::TempDir;

use crate::support::{Node, files_with, write_node_config};
use crate::twiml::{Application, id_of, rule};

struct Voicemail {
    node: Node,
    application: Application,
    folder: TempDir,
}

impl Voicemail {
    fn start(recogniser: Option<&Recogniser>) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let mut settings =
            "[webhooks]\nallowed_networks = ['127.0.0.0/8']\n[transcription]\napi_key = 'token'\n"
                .to_owned();
        settings.extend(recogniser.map(|recogniser| format!("url = '{}'\n", recogniser.url())));
        let node = Node::serve(&write_node_config(folder.path(), "", &settings));
        let application = Application::start(&[("/began", ""), ("/text", "")]);
        let twiml = format!(
            r#"<Response><Record playBeep="false" timeout="0" transcribe="true" transcribeCallback="{}"
                recordingStatusCallback="{}" recordingStatusCallbackEvent="in-progress"/></Response>"#,
            application.url("/text"),
            application.url("/began"),
        );
        node.sip_api(
            "CreateSIPDispatchRule",
            &rule("100", &json!({"tandem.voice.twiml": twiml})),
        );
        Self {
            node,
            application,
            folder,
        }
    }

    /// Returns when the recording has begun.
    fn call(&self) -> Phone {
        let mut phone = Phone::new(self.node.sip, "anna", "100", Codec::Pcmu, 440.0);
        phone.call();
        self.application.expect("/began");
        phone
    }

    fn leave_message(&self) {
        let mut phone = self.call();
        phone.speak();
        phone.bye();
    }

    fn explain(&self, request: &Value) -> Value {
        self.node
            .post("/twirp/tandem.admin.v1.Admin/Explain", request)
            .1
    }
}

#[test]
fn text_outlasts_hangup_overload_and_shutdown() {
    let recogniser = Recogniser::start();
    let voicemail = Voicemail::start(Some(&recogniser));
    voicemail.leave_message();

    recogniser.request().respond(503, "");
    voicemail.node.signal("TERM");
    let request = recogniser.request();
    assert_eq!(request.header("authorization"), Some("Bearer token"));
    assert_eq!(request.field("model"), Some("whisper-1"));
    assert!(request.duration() > Duration::from_millis(500));
    request.answer("swordfish");

    let form = voicemail.application.expect("/text");
    assert_eq!(form["TranscriptionStatus"], "completed");
    assert_eq!(form["TranscriptionText"], "swordfish");
    assert_eq!(form["CallStatus"], "completed");
    assert_eq!(form["From"], "anna");
    assert!(form["RecordingUrl"].ends_with(&form["RecordingSid"]));
    assert_eq!(voicemail.node.wait(), Some(0));
    assert!(files_with(voicemail.folder.path(), "swordfish").is_empty());
}

#[test]
fn failure_is_explained_without_its_body() {
    let recogniser = Recogniser::start();
    let voicemail = Voicemail::start(Some(&recogniser));
    voicemail.leave_message();

    recogniser.request().respond(400, "cannot spell swordfish");

    let form = voicemail.application.expect("/text");
    assert_eq!(form["TranscriptionStatus"], "failed");
    let request = json!({"call_id": id_of(&json!(form["CallSid"]))});
    let explained = until("the recogniser's status", || {
        Some(voicemail.explain(&request).to_string())
            .filter(|text| text.contains("400 Bad Request"))
    });
    assert!(explained.contains("transcription.model"), "{explained}");
    assert!(!explained.contains("swordfish"), "{explained}");
}

#[test]
fn silence_is_not_sent() {
    let recogniser = Recogniser::start();
    let voicemail = Voicemail::start(Some(&recogniser));

    voicemail.call().bye();

    assert_eq!(
        voicemail.application.expect("/text")["TranscriptionText"],
        ""
    );
    assert!(recogniser.try_request().is_none());
}

#[test]
fn missing_setting_is_named() {
    let voicemail = Voicemail::start(None);

    voicemail.call().bye();

    let form = voicemail.application.expect("/text");
    assert_eq!(form["TranscriptionStatus"], "failed");
    let recorded = voicemail.explain(&json!({"call_id": id_of(&json!(form["CallSid"]))}));
    assert!(
        recorded["notices"]
            .to_string()
            .contains("transcription-not-configured"),
        "{recorded}"
    );
    let dry_run = voicemail.explain(&json!({"from": "anna", "to": "100", "source": "127.0.0.1"}));
    for answer in [recorded, dry_run] {
        assert!(
            answer["remedy"].to_string().contains("transcription.url"),
            "{answer}"
        );
    }
}
