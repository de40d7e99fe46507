//! Starts and stops the threads of the store.

use std::io;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crossbeam_channel::{Sender, bounded};
use tandem_call_log::CallLog;
use tandem_membership::nodes::Backlog;
use tandem_peers::ClockCheck;
use tandem_sip_trace::Capture;
use tandem_wire::internal as wire;
use tokio::runtime::Handle;
use tokio::sync::{oneshot, watch};
use tokio::task::spawn_blocking;

use crate::applier::{Applier, Target};
use crate::database::build_room_index;
use crate::entries::{Author, Entries};
use crate::intake::Intake;
use crate::local::LocalFile;
use crate::outbox::OutboxFile;
use crate::progress::{Progress, State};
use crate::reader::Databases;
use crate::replay::Replayer;
use crate::spool::Spool;
use crate::sql::{PostgresHosts, Server, random_id};
use crate::writer::{Command, Writer};
use crate::{CallStore, Copies, StoreConfig};

/// The most requests that wait for the writer.
const MAX_COMMANDS: usize = 1_024;

/// The node whose records are stored.
pub struct StoreNode {
    /// The node's id.
    pub id: u64,
    /// The node's region.
    pub region: String,
    /// Whether a task sends the entries to a second node, through [`StoreOwner::copies`].
    pub is_copied: bool,
    /// The source of the records.
    pub calls: CallLog,
    /// The source of their traces.
    pub capture: Capture,
    /// Nothing is deleted by age while it has a doubt. The store adds the clock of PostgreSQL to it.
    pub clock: ClockCheck,
}

/// Owns the writers of the spool and of the outbox, and a thread for each database.
pub struct StoreOwner {
    store: CallStore,
    outbox: OutboxFile,
    writer: JoinHandle<()>,
    spooler: JoinHandle<()>,
    wake_spool: Sender<()>,
    backlogs: [Arc<Backlog>; 2],
    appliers: Vec<JoinHandle<()>>,
    running: watch::Sender<()>,
}

impl StoreOwner {
    /// Opens the store. A database that cannot be used is reported and tried again, because calls must not depend on it.
    ///
    /// # Errors
    /// If a thread cannot be started.
    pub async fn open(config: StoreConfig, node: StoreNode) -> io::Result<Self> {
        let runtime = Handle::current();
        spawn_blocking(move || Self::start(&config, node, runtime)).await?
    }

    fn start(config: &StoreConfig, node: StoreNode, runtime: Handle) -> io::Result<Self> {
        let running = watch::Sender::new(());
        let file = LocalFile::in_dir(&config.dir);
        let outbox = OutboxFile::in_dir(&config.dir);
        let origin = file.origin().unwrap_or_else(random_id);
        let author = Author {
            writer: wire::RecordWriter {
                node_id: node.id,
                region: node.region,
                origin,
                process: random_id(),
            },
            postgres: config
                .postgres
                .as_ref()
                .map(|postgres| postgres.location.clone()),
        };
        let server = config.postgres.as_ref().map(|postgres| Server {
            hosts: Arc::new(PostgresHosts::new(postgres.url.clone())),
            runtime,
            running: running.subscribe(),
        });
        if server.is_some() {
            node.clock.expect_database();
        }
        let progress = Arc::new(Progress::new(server.is_some(), node.is_copied));
        let (commands, queued_commands) = bounded(MAX_COMMANDS);
        let commands = Arc::new(commands);
        let (wake_local, local_woken) = bounded(1);
        let (wake_postgres, postgres_woken) = bounded(1);
        let (wake_spool, spool_woken) = bounded(1);
        let spool = Arc::new(Spool::new(&config.dir, author.clone()));

        // Weak, because the writer has an intake too, and stops when the last sender of its commands is dropped.
        let to_writer = Arc::downgrade(&commands);
        let intake = Intake::new(Arc::clone(&spool), wake_spool.clone(), move || {
            if let Some(commands) = to_writer.upgrade() {
                // If too many commands wait, the regular flush writes the end.
                let _ = commands.try_send(Command::FlushEnd);
            }
        });
        node.calls.store_in(Box::new(intake.clone()));
        let backlogs = intake.backlogs();
        let entries = Entries::new(author.clone(), node.capture, config.retention);
        let writer = Writer::new(
            intake,
            entries,
            outbox.clone(),
            Arc::clone(&progress),
            wake_postgres.clone(),
        );
        let writer = spawn("records", move || writer.run(&queued_commands))?;
        let is_running = running.subscribe();
        let spooler = spawn("records-spool", move || {
            spool.run(&spool_woken, &is_running)
        })?;

        let applier = |target| {
            Applier::new(
                target,
                outbox.clone(),
                config.retention,
                node.clock.clone(),
                Arc::clone(&progress),
            )
        };
        let mut local = applier(Target::Local {
            file: file.clone(),
            origin,
            region: author.writer.region.clone(),
            is_only_database: server.is_none(),
        });
        local.prepare();
        let is_running = running.subscribe();
        let mut appliers = vec![spawn("records-sqlite", move || {
            local.run(&local_woken, &is_running)
        })?];
        if let Some(server) = &server {
            let replayer = Replayer::new(
                &config.dir,
                config.retention,
                node.clock.clone(),
                Arc::clone(&progress),
            );
            let postgres = applier(Target::Postgres {
                server: Box::new(server.clone()),
                replayer: Box::new(replayer),
                origin,
            });
            let is_running = running.subscribe();
            appliers.push(spawn("records-pg", move || {
                postgres.run(&postgres_woken, &is_running)
            })?);
            let server = server.clone();
            appliers.push(spawn("records-index", move || build_room_index(&server))?);
        } else {
            Replayer::discard_log(&config.dir);
        }

        let databases = Databases::new(
            node.id,
            config.retention,
            Arc::clone(&progress),
            file,
            server,
        );
        let store = CallStore {
            project: tandem_model::ProjectId::DEFAULT,
            author: Arc::new(author),
            commands,
            appliers: [wake_local, wake_postgres],
            progress,
            databases: Arc::new(databases),
            opened_at: tandem_telemetry::now(),
            clock: node.clock,
        };
        Ok(Self {
            store,
            outbox,
            writer,
            spooler,
            wake_spool,
            backlogs,
            appliers,
            running,
        })
    }

    /// The handle for requests.
    #[must_use]
    pub fn store(&self) -> &CallStore {
        &self.store
    }

    pub(crate) fn backlogs(&self) -> &[Arc<Backlog>] {
        &self.backlogs
    }

    /// The handle for the exchange with other nodes.
    #[must_use]
    pub fn copies(&self) -> Copies {
        Copies::new(self.store.clone(), self.outbox.clone())
    }

    /// Writes all records and traces to the outbox. The databases and the sender of copies then get `limit` to take them.
    /// Returns whether the databases and the replica were done in time, as far as they work.
    pub async fn drain(&self, limit: Duration) -> bool {
        let (done, drained) = oneshot::channel();
        self.tell_writer(Command::Drain(done)).await;
        // These waits fail only if a thread has panicked, which it has reported itself.
        let _ = drained.await;
        self.store.wake_appliers();
        self.store.progress.wait(limit, State::is_drained).await
    }

    /// Stops the threads after a [`Self::drain`], and returns its result. The rest waits for the next start.
    pub async fn shutdown(self, limit: Duration) -> bool {
        let is_drained = self.drain(limit).await;
        self.tell_writer(Command::Stop).await;
        drop(self.running);
        self.store.wake_appliers();
        // A full queue means that it is woken already.
        let _ = self.wake_spool.try_send(());
        let threads = self.appliers.into_iter().chain([self.writer, self.spooler]);
        let _ = spawn_blocking(move || threads.map(JoinHandle::join).count()).await;
        is_drained
    }

    async fn tell_writer(&self, command: Command) {
        let commands = Arc::clone(&self.store.commands);
        let _ = spawn_blocking(move || commands.send(command).is_ok()).await;
    }
}

fn spawn(name: &str, work: impl FnOnce() + Send + 'static) -> io::Result<JoinHandle<()>> {
    thread::Builder::new().name(name.to_owned()).spawn(work)
}
