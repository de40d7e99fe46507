//! The task that gives the journal exactly the revisions that the cluster keeps: it fetches missing ones
//! (`backfill.rs`), and drops those before the catalog's cut (`compaction/`). One task does both, because both replace
//! the journal's older files.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::Compaction;
use tokio::time::{Instant, sleep};

use crate::compaction::{BaseDownload, build_base};
use crate::context::NodeContext;
use crate::store::{Gap, blocking, lacks_room};
use crate::{backfill, repair};

/// The pause before the next try when a step has achieved nothing.
const PAUSE: Duration = Duration::from_secs(1);

/// The longest pause between two tries to build a base. The pause doubles, because each try replays the journal.
const MAX_BUILD_PAUSE: Duration = Duration::from_secs(30);

pub(crate) struct JournalUpkeep {
    context: Arc<NodeContext>,
    download: BaseDownload,
    next_build: Instant,
    build_pause: Duration,
}

impl JournalUpkeep {
    pub(crate) fn new(context: Arc<NodeContext>) -> Self {
        Self {
            context,
            download: BaseDownload::default(),
            next_build: Instant::now(),
            build_pause: PAUSE,
        }
    }

    /// Runs until it is aborted.
    pub(crate) async fn run(mut self) {
        let mut gaps = self.context.journal.gaps();
        let mut cuts = self.context.published.cut.subscribe();
        loop {
            let gap = gaps.borrow_and_update().first();
            let cut = *cuts.borrow_and_update();
            let must_compact = cut.is_after(self.context.journal.cut());
            if must_compact && self.compact(gap).await {
                self.report_compaction().await;
                continue;
            }
            // Revisions before the cut are only fetched here, when no member has offered their base. Each member may
            // have another part of them.
            if let Some(gap) = gap
                && backfill::fill_from_any(&self.context, gap).await
            {
                continue;
            }
            // Neither channel closes, because the context has their senders.
            tokio::select! {
                _ = gaps.changed() => {}
                _ = cuts.changed() => {}
                () = sleep(PAUSE), if must_compact || gap.is_some() => {}
            }
        }
    }

    /// Returns whether the journal has got a later base.
    async fn compact(&mut self, first_gap: Option<Gap>) -> bool {
        let before = self.context.journal.cut();
        let compaction = self.context.published.catalog.load().compaction().clone();
        let last = compaction.cut.revision.0;
        match first_gap.filter(|gap| gap.first <= last) {
            // The base of an earlier cut helps too. One of a later cut must wait until this node has applied that cut.
            Some(gap) => self.fetch(gap.first..=last).await,
            None => self.build(compaction).await,
        }
        self.context.journal.cut().is_after(before)
    }

    async fn build(&mut self, compaction: Compaction) {
        if Instant::now() < self.next_build {
            return;
        }
        let revision = compaction.cut.revision.0;
        // Building overwrites a base that was partly fetched.
        self.download = BaseDownload::default();
        let Err(error) = build_base(&self.context.journal, compaction).await else {
            self.build_pause = PAUSE;
            return;
        };
        tracing::error!(%error, revision, "the journal could not be compacted; this node tries again");
        self.next_build = Instant::now() + self.build_pause;
        self.build_pause = MAX_BUILD_PAUSE.min(2 * self.build_pause);
        if !lacks_room(&error) {
            // Another member's base also replaces files that have rotted.
            self.fetch(revision..=revision).await;
        }
    }

    async fn fetch(&mut self, revisions: RangeInclusive<u64>) {
        let context = &self.context;
        // The operator chooses between two histories, so a base must not replace one of them.
        if context.findings.journal_differs(context.id.node) && !context.hashes.is_unreadable() {
            return;
        }
        for peer in backfill::peers(context) {
            match self
                .download
                .fetch(&context.journal, &*peer, revisions.clone())
                .await
            {
                Ok(true) => return,
                Ok(false) => {}
                Err(error) => tracing::debug!(%error, "the base could not be fetched from a node"),
            }
        }
    }

    async fn report_compaction(&self) {
        let revision = self.context.journal.cut().revision.0;
        tracing::info!(revision, "the journal is compacted");
        let dir = self.context.own.dir().to_owned();
        let copies = blocking(move || repair::saved_copies(&dir)).await;
        for path in copies.unwrap_or_default() {
            tracing::warn!(
                path = %path.display(),
                "a copy from before a repair may still hold the dropped history: delete it"
            );
        }
    }
}
