use std::future::{pending, ready};
use std::net::TcpListener;

use rustls::{ClientConfig, RootCertStore};
use tandem_http_client::Networks;
use tandem_model::{ProjectId, ReasonCode, Region, WebhookUrl};
use tandem_tasks::TaskGroup;

use super::*;

const TIMEOUT: Duration = Duration::from_secs(10);
const MAX_REQUESTS: usize = 8;

/// A transcriber whose recogniser is in the region `us`, and never responds.
struct Bench {
    transcriber: Transcriber,
    _server: TcpListener,
    _tasks: TaskGroup,
}

struct NeverBilled;

impl TranscriptionMeter for NeverBilled {
    fn check(&self) -> Result<(), ReasonCode> {
        Ok(())
    }

    fn count(&self, _: Duration) {
        panic!("a failed request was counted");
    }
}

fn meter() -> Arc<dyn TranscriptionMeter> {
    Arc::new(NeverBilled)
}

impl Bench {
    fn new() -> Self {
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}/", server.local_addr().unwrap());
        let recogniser = Recogniser {
            url: WebhookUrl::try_new(&url).unwrap(),
            model: String::new(),
            api_key: None,
            location: Region::try_new("us").ok(),
            reports_confidence: false,
            timeout: TIMEOUT,
            max_requests: MAX_REQUESTS,
            project_requests: 2,
        };
        let tls =
            ClientConfig::builder_with_provider(rustls::crypto::ring::default_provider().into())
                .with_safe_default_protocol_versions()
                .unwrap()
                .with_root_certificates(RootCertStore::empty())
                .with_no_client_auth();
        let http = HttpClient::new(Networks::public_and(Vec::new()), Arc::new(tls));
        let tasks = TaskGroup::current();
        Self {
            transcriber: Transcriber::new(Arc::new(http), Some(recogniser), &tasks),
            _tasks: tasks,
            _server: server,
        }
    }

    async fn failure(&self, owner: &PoolOwner, region: &str) -> ReasonCode {
        let request = TranscriptionRequest {
            samples: &[0; 160],
            sample_rate: 8_000,
            language: "",
            hints: "",
            owner,
            residency: &within(region),
            meter: &meter(),
        };
        self.transcriber
            .transcribe(request)
            .await
            .unwrap_err()
            .reason()
    }

    fn message(&self) -> PendingMessage {
        self.transcriber
            .accept_message(operator(), &Residency::ANYWHERE, meter())
            .unwrap()
    }

    /// Starts a message that keeps its request for minutes.
    fn spawn_message(&self) -> tokio::task::JoinHandle<Outcome> {
        let message = self.message();
        tokio::spawn(async move {
            message
                .transcribe(pending(), MAX_MESSAGE_LENGTH, &within("us"))
                .await
        })
    }
}

fn operator() -> PoolOwner {
    ProjectId::DEFAULT.pool_owner("key")
}

fn within(region: &str) -> Residency {
    Residency::within([Region::try_new(region).unwrap()])
}

#[tokio::test(start_paused = true)]
async fn audio_stays_in_its_regions() {
    let bench = Bench::new();
    let outside = ReasonCode::TranscriptionOutsideRegions;
    assert_eq!(bench.failure(&operator(), "eu").await, outside);
    let bound_later = bench
        .message()
        .transcribe(ready(None), TIMEOUT, &within("eu"))
        .await;
    assert_eq!(bound_later.unwrap_err().reason(), outside);
}

#[tokio::test(start_paused = true)]
async fn busy_project_leaves_requests_for_others() {
    let bench = Bench::new();
    let greedy = ProjectId::from_random(1).pool_owner("key");
    let requests = &bench.transcriber.shared().unwrap().requests;
    let _held: Vec<_> = std::iter::from_fn(|| requests.try_acquire(&greedy)).collect();
    let began = Instant::now();

    assert_eq!(
        bench.failure(&greedy, "us").await,
        ReasonCode::TranscriptionBusy
    );
    assert_eq!(
        bench.failure(&operator(), "us").await,
        ReasonCode::TranscriptionTimeout
    );
    assert_eq!(began.elapsed().as_secs(), 2 * TIMEOUT.as_secs());
}

#[tokio::test(start_paused = true)]
async fn messages_of_a_customer_take_one_request() {
    let bench = Bench::new();
    let customer = ProjectId::from_random(1).pool_owner("key");
    let send = async |wav: std::pin::Pin<Box<dyn Future<Output = Option<Bytes>>>>| {
        let message = bench
            .transcriber
            .accept_message(customer.clone(), &Residency::ANYWHERE, meter())
            .unwrap();
        message
            .transcribe(wav, MAX_MESSAGE_LENGTH, &within("us"))
            .await
            .unwrap_err()
            .reason()
    };

    let (_, second) = tokio::join!(biased; send(Box::pin(pending())), send(Box::pin(ready(None))));

    assert_eq!(second, ReasonCode::TranscriptionBusy);
}

#[tokio::test(start_paused = true)]
async fn messages_leave_requests_for_callers() {
    let bench = Bench::new();
    let _messages: Vec<_> = (0..MAX_REQUESTS).map(|_| bench.spawn_message()).collect();
    tokio::time::sleep(TIMEOUT).await;

    assert_eq!(
        bench.failure(&operator(), "us").await,
        ReasonCode::TranscriptionTimeout
    );
}

#[tokio::test(start_paused = true)]
async fn shutdown_waits_only_for_messages() {
    let began = Instant::now();
    Bench::new().transcriber.shutdown(TIMEOUT).await;
    assert_eq!(began.elapsed(), Duration::ZERO);

    let bench = Bench::new();
    let message = bench.spawn_message();
    bench.transcriber.shutdown(TIMEOUT).await;
    assert!(matches!(
        message.await.unwrap(),
        Err(TranscriptionError::Stopping)
    ));
    assert_eq!(began.elapsed(), TIMEOUT);
}
