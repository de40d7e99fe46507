//! The feed of ended calls, as API clients read it. `call-store` merges the changes of all databases.

mod token;

use std::collections::BTreeSet;
use std::sync::Arc;

use prost::Message as _;
use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::paging::PageSize;
use tandem_api_base::projects::read_scope;
use tandem_api_base::time::rfc3339;
use tandem_api_base::{Handles, Outcome};
use tandem_call_store::{CallFeed, CallStore, FeedItem, MAX_FEED_PAGE, RecordPeers};
use tandem_control_plane::ControlPlane;
use tandem_model::{ProjectScope, Timestamp};
use tandem_wire::admin as wire;

use self::token::FeedToken;
use crate::call_view::listed;
use crate::losses::LossFinder;

const PAGE_SIZE: PageSize = PageSize {
    default: 500,
    max: MAX_FEED_PAGE,
};
const END_OF_TIME: Timestamp = Timestamp {
    unix_nanos: u64::MAX,
};

/// Serves the feed of one project, or the operator's feed of all.
pub struct FeedService {
    plane: ControlPlane,
    store: CallStore,
    feed: CallFeed,
    losses: LossFinder,
}

impl FeedService {
    /// `store` must be that of the project that `handles` belong to.
    #[must_use]
    pub fn new(handles: &Handles, store: CallStore) -> Self {
        Self {
            plane: handles.plane.clone(),
            feed: CallFeed::new(RecordPeers::new(
                store.clone(),
                Arc::clone(&handles.membership.nodes),
            )),
            losses: LossFinder::new(handles, store.clone()),
            store,
        }
    }

    /// `GetCallFeed`: the next page after the request's cursor. No node stores anything for a reader.
    ///
    /// # Errors
    /// `invalid_argument` for a cursor that is damaged, or was made for other projects.
    pub async fn get_call_feed(
        &self,
        context: &Context,
        request: wire::GetCallFeedRequest,
    ) -> Outcome<wire::GetCallFeedResponse> {
        context.caller.check(Grant::SipRead)?;
        let projects = read_scope(&context.caller, request.all_projects)?;
        let token = FeedToken::read(&request.cursor, projects)?;
        let max_len = context.max_page_len.unwrap_or(usize::MAX);
        let mut limit = PAGE_SIZE.of(request.limit);
        loop {
            // Boxed, because it has two requests to all nodes in flight.
            let page = Box::pin(self.page(context, projects, token.clone(), limit)).await;
            if limit == 1 || page.encoded_len() <= max_len {
                return Ok(page.into());
            }
            // A page that is too long for gRPC cannot be cut, because its cursor has passed all of its items.
            limit /= 2;
        }
    }

    async fn page(
        &self,
        context: &Context,
        projects: ProjectScope,
        mut token: FeedToken,
        limit: usize,
    ) -> wire::GetCallFeedResponse {
        let since = token.losses_since().max(self.oldest_possible_call());
        let (page, found) = tokio::join!(
            self.feed.page(projects, token.cursor().clone(), limit),
            self.losses.find(since..END_OF_TIME),
        );
        let mut losses = page.losses;
        losses.extend(token.advance(page.cursor, &found));
        context.missing_nodes.add(page.missing_nodes);
        context.missing_nodes.add(found.missing_nodes);
        let mut problems: BTreeSet<_> = page.problems.into_iter().chain(found.problems).collect();
        problems.extend(self.losses.gaps(&context.missing_nodes.ids()).await);
        wire::GetCallFeedResponse {
            items: page
                .items
                .iter()
                .map(|item| item_to_wire(item, &context.caller))
                .collect(),
            cursor: token.write(),
            has_more: page.has_more,
            unreachable_nodes: context.missing_nodes.count(),
            problems: problems.into_iter().collect(),
            losses,
        }
    }

    /// Earlier calls have expired, or precede the project, so their loss does not concern the reader.
    fn oldest_possible_call(&self) -> Timestamp {
        let expired = tandem_telemetry::now().saturating_sub(self.store.retention().calls);
        let catalog = self.plane.catalog();
        catalog
            .project()
            .map_or(expired, |project| project.stamps.created_at.max(expired))
    }
}

fn item_to_wire(item: &FeedItem, caller: &Caller) -> wire::CallFeedItem {
    match item {
        FeedItem::Ended { call, table } => wire::CallFeedItem {
            kind: "ended".to_owned(),
            call: Some(listed(call, *table, caller)),
        },
        FeedItem::Erased { call_id, started } => wire::CallFeedItem {
            kind: "erased".to_owned(),
            call: Some(wire::Call {
                call_id: call_id.to_string(),
                project: call_id.project().to_string(),
                // Tables and CSV files show only the call, and must not pass it off as one of 0 seconds.
                state: "erased".to_owned(),
                started_at: rfc3339(Some(*started)),
                start_time: Some(timestamp(*started)),
                ..wire::Call::default()
            }),
        },
    }
}
