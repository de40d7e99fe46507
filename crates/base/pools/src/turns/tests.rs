use tandem_model::ProjectId;
use tandem_tasks::TaskGroup;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::*;

const TIMEOUT: Duration = Duration::from_secs(5);
const SLOW: Duration = Duration::from_secs(2);
const QUICK: Duration = Duration::from_millis(100);

/// A server with a queue, which also finishes the requests that were cancelled.
#[derive(Clone)]
struct Server {
    turns: Turns,
    workers: Arc<Semaphore>,
}

impl Server {
    fn new(workers: usize, tasks: &Spawner) -> Self {
        Self {
            turns: Turns::new(2, TIMEOUT, tasks.clone()),
            workers: Arc::new(Semaphore::new(workers)),
        }
    }

    /// Returns whether the response has come in time.
    async fn ask(self, project: ProjectId, work: Duration) -> bool {
        let Self { turns, workers } = self;
        let serve = async move {
            let _worker = workers.acquire().await;
            sleep(work).await;
        };
        let request = async {
            let turn = turns.acquire(&project.pool_owner("key")).await;
            turn.run(async { tokio::spawn(serve).await }).await
        };
        matches!(timeout(TIMEOUT, request).await, Ok(Some(Ok(()))))
    }

    /// The server must be idle.
    fn keep_one_worker(&self) {
        let surplus = self.workers.available_permits() - 1;
        assert_eq!(self.workers.forget_permits(surplus), surplus);
    }

    fn burst(&self, project: ProjectId, requests: usize, work: Duration) -> JoinSet<bool> {
        (0..requests)
            .map(|_| self.clone().ask(project, work))
            .collect()
    }
}

fn ann() -> ProjectId {
    ProjectId::from_random(1)
}

fn bob() -> ProjectId {
    ProjectId::from_random(2)
}

async fn served(requests: JoinSet<bool>) -> usize {
    requests
        .join_all()
        .await
        .into_iter()
        .filter(|is_served| *is_served)
        .count()
}

#[tokio::test(start_paused = true)]
async fn flood_leaves_turns_for_another_project() {
    for flooder in [bob(), ProjectId::DEFAULT] {
        let tasks = TaskGroup::current();
        let server = Server::new(1, &tasks);
        assert!(server.clone().ask(ann(), QUICK).await);

        for round in 0..10 {
            server.burst(flooder, 12, SLOW).detach_all();
            sleep(QUICK * (1 + 3 * round)).await;
            assert!(server.clone().ask(ann(), QUICK).await, "round {round}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn cancelled_requests_keep_their_turns() {
    let tasks = TaskGroup::current();
    let server = Server::new(1, &tasks);
    for _ in 0..12 {
        let _cancelled = server.burst(bob(), 1, SLOW);
        sleep(QUICK).await;
    }

    assert!(server.ask(ann(), QUICK).await);
}

#[tokio::test(start_paused = true)]
async fn one_project_can_fill_a_large_server() {
    let tasks = TaskGroup::current();
    let server = Server::new(64, &tasks);
    for _ in 0..3 {
        served(server.burst(bob(), 60, SLOW)).await;
    }
    sleep(TIMEOUT).await;

    assert_eq!(served(server.burst(bob(), 60, SLOW)).await, 60);
}

#[tokio::test(start_paused = true)]
async fn quick_requests_earn_no_room_for_slow_ones() {
    // Instant responses look as if the server had many workers.
    for (workers, work) in [(1, QUICK), (64, QUICK / 10)] {
        let tasks = TaskGroup::current();
        let server = Server::new(workers, &tasks);
        assert_eq!(served(server.burst(bob(), 20, work)).await, 20);
        server.keep_one_worker();

        let _flood = server.burst(bob(), 20, SLOW);
        sleep(QUICK).await;

        assert!(server.ask(ann(), QUICK).await, "after {work:?} each");
    }
}

#[tokio::test(start_paused = true)]
async fn window_shrinks_when_the_server_slows_down() {
    let tasks = TaskGroup::current();
    let server = Server::new(64, &tasks);
    served(server.burst(bob(), 20, SLOW)).await;
    sleep(TIMEOUT).await;
    server.keep_one_worker();
    served(server.burst(bob(), 20, SLOW)).await;
    sleep(20 * SLOW).await;

    let _flood = server.burst(bob(), 20, SLOW);
    sleep(QUICK).await;

    assert!(server.ask(ann(), QUICK).await);
}

#[tokio::test(start_paused = true)]
async fn default_project_alone_never_waits() {
    let tasks = TaskGroup::current();
    let server = Server::new(64, &tasks);
    assert!(server.clone().ask(ann(), QUICK).await);
    sleep(MAX_IDLE_TIME).await;

    assert_eq!(served(server.burst(ProjectId::DEFAULT, 60, SLOW)).await, 60);
    assert_eq!(lock(&server.turns.0.owners).entries.len(), 1);
}
