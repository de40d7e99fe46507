//! The voices of `<Say>`. The core of `tandem-ssml` tests wordings and the choice of a voice; these follow requests and notices.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, sync_channel};
use std::time::Duration;

use axum::http::StatusCode;
use axum::routing::post;
use axum::{Json, Router};
use serde_json::{Value, json};
use tandem_http_client::Networks;
use tandem_model::{ProjectId, ReasonCode, Residency};
use tandem_prompts::{Prompts, Speech, SpeechRequester, Unmetered};
use tandem_rtp_proto::Codec;
use tandem_ssml::SpokenText;
use tandem_tasks::TaskGroup;
use tandem_test_kit::{Phone, Recogniser, until};
use tokio::net::TcpListener;

use crate::commands::User;
use crate::support::{Node, write_node_config};
use crate::twiml::rule;
use crate::waiting::expect_notice;

/// 16 bits at 8 kHz, for 4,096 bytes of samples.
pub(crate) const WAV_HEADER: &[u8] = b"RIFF\x24\x10\0\0WAVEfmt \x10\0\0\0\x01\0\x01\0\x40\x1f\0\0\x80\x3e\0\0\x02\0\x10\0data\0\x10\0\0";
const WAV_LENGTH: Duration = Duration::from_millis(256);

/// Prompts with a speech server whose Russian voice fails.
struct Speaker {
    prompts: Prompts,
    requests: Receiver<Value>,
    _tasks: TaskGroup,
}

impl Speaker {
    async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("bound");
        let (sender, requests) = sync_channel(16);
        let respond = move |Json(request): Json<Value>| async move {
            if request["voice"] == "broken" {
                return Err(StatusCode::BAD_REQUEST);
            }
            sender.send(request).expect("the test runs");
            Ok([WAV_HEADER, &[16; 4_096]].concat())
        };
        tokio::spawn(axum::serve(listener, Router::new().route("/", post(respond))).into_future());

        let settings = format!(
            "speech.url = 'http://{address}/'
             speech.voices = [{{ language = 'de', voice = 'eva' }}, {{ language = 'ru', voice = 'broken' }}]"
        );
        let config = tandem_node::config::parse(&settings).expect("valid");
        let http = tandem_http_client::HttpClient::trusting(
            Networks::public_and(Vec::new()),
            &tandem_tls::TrustedCas::none(),
        );
        let tasks = TaskGroup::current();
        let prompts = Prompts::new(
            Arc::new(http),
            config.voices(),
            config.speech.project_requests,
            &tasks,
        );
        Self {
            prompts,
            requests,
            _tasks: tasks,
        }
    }

    async fn speak(&self, markup: &str, project: ProjectId) -> Speech {
        let text = SpokenText::from_markup(markup, None, None);
        let requester = SpeechRequester {
            owner: project.pool_owner(""),
            residency: Residency::ANYWHERE,
            meter: Arc::new(Unmetered),
        };
        self.prompts.speak(&text, &requester).await.expect("spoken")
    }
}

#[tokio::test]
async fn phrases_are_cached_by_voice_and_project() {
    let speaker = Speaker::start().await;
    let [ann, bob] = [1, 2].map(ProjectId::from_random);

    speaker.speak("Hotel", ann).await;
    let both = speaker
        .speak(
            "Hotel<break time='2s'/><lang xml:lang='de-DE'>Hotel</lang>",
            ann,
        )
        .await;
    speaker.speak("Hotel", bob).await;

    let voices = Vec::from_iter(
        speaker
            .requests
            .try_iter()
            .map(|request| request["voice"].clone()),
    );
    assert_eq!(voices, ["alloy", "eva", "alloy"]);
    assert_eq!(
        both.sound.sound().duration(),
        WAV_LENGTH * 2 + Duration::from_secs(2)
    );
    assert!(both.notices.is_empty());
}

#[tokio::test]
async fn fallback_names_its_own_losses() {
    let speaker = Speaker::start().await;

    let speech = speaker
        .speak("<lang xml:lang='ru'>Привет</lang>", ProjectId::DEFAULT)
        .await;

    assert_eq!(
        speech.notices,
        [ReasonCode::SpeechFailed, ReasonCode::TextNotSpoken]
    );
}

#[test]
fn rejected_models_are_named_with_their_settings() {
    const REJECTION: &str = r#"{"error": {"message": "swordfish", "code": "model_not_found"}}"#;
    let [speaker, recogniser] = [Recogniser::start(), Recogniser::start()];
    let folder = tempfile::tempdir().expect("a folder");
    let settings = format!(
        "[transcription]\nurl = '{}'\n[speech]\nurl = '{}'\nvoices = [{{ language = 'de', voice = 'eva', model = 'gone' }}]\n",
        recogniser.url(),
        speaker.url()
    );
    let node = Node::serve(&write_node_config(folder.path(), "", &settings));
    let twiml = r#"<Response><Say language="de-DE">Ja</Say><Say>Yes</Say><Gather input="speech" speechTimeout="auto" timeout="30"/></Response>"#;
    node.sip_api(
        "CreateSIPDispatchRule",
        &rule("100", &json!({"tandem.voice.twiml": twiml})),
    );
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    let user = User { folder, node };

    phone.call();
    speaker.request().respond(404, REJECTION);
    speaker.request().respond(404, REJECTION);
    recogniser.hear(&mut phone).respond(404, REJECTION);

    for command in ["status", "doctor --no-call"] {
        let printed = until("the recogniser's problem", || {
            let output = user.command(command).output().expect("it runs");
            let words = Vec::from_iter(str::from_utf8(&output.stdout).ok()?.split_whitespace());
            Some(words.join(" ")).filter(|text| text.contains("transcription.model"))
        });
        for (model, setting) in [
            ("gone", "speech.voices[0].model"),
            ("tts-1", "speech.model"),
            ("whisper-1", "transcription.model"),
        ] {
            let problem = format!("rejected the model {model:?} with 404 Not Found: see {setting}");
            assert!(printed.contains(&problem), "{command}: {printed}");
        }
        assert!(!printed.contains("swordfish"), "{command}: {printed}");
    }
}

#[test]
fn missing_voice_is_explained_and_recorded() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let twiml =
        r#"<Response><Say voice="Polly.Tatyana">Привет</Say><Pause length="60"/></Response>"#;
    node.sip_api(
        "CreateSIPDispatchRule",
        &rule("100", &json!({"tandem.voice.twiml": twiml})),
    );

    let call = json!({"from": "anna", "to": "100", "source": "127.0.0.1"});
    let (_, dry_run) = node.post("/twirp/tandem.admin.v1.Admin/Explain", &call);
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();

    assert_eq!(dry_run["remedy"], ReasonCode::VoiceMissing.remedy());
    expect_notice(node.http, "voice-missing");
}
