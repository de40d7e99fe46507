//! The commands for tokens and enrolments, and their decisions.
//!
//! A *join token* lets new nodes join the cluster. An *enrolment* is the record of a node to which the cluster has
//! given an id. Its *stage* says how far the node has come; an *absent* node was removed because it stayed away, and
//! may return.

use std::sync::Arc;
use std::time::Duration;

use tandem_model::{JoinTokenId, Timestamp};

use super::enrol::Application;
use super::enrolment::{Enrolment, JoinStage};
use super::secret::SecretSpec;
use super::state::{JoinEvent, Joining};
use super::token::{JoinToken, TokenSpec, TokenState};
use crate::Refusal;

/// The most tokens in the catalog.
const MAX_TOKENS: usize = 1_000;
/// How long an expired token stays in the list, so that a node which shows it learns the cause.
const KEEP_EXPIRED: Duration = Duration::from_hours(30 * 24);
/// How long the entry of a join secret stays at least. Its first node enrols only after it was listed.
const KEEP_NEW_SECRET: Duration = Duration::from_hours(1);
/// The most absent nodes that can return. Gateways that an autoscaler has stopped never return, and must not fill the
/// catalog.
const MAX_ABSENT: usize = 1_000;

/// A request to change tokens or enrolments.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum JoinCommand {
    /// Adds a token, and drops those that expired 30 days ago.
    CreateToken(Box<TokenSpec>),
    /// Adds or updates the entry of a join secret, and drops the entries of older secrets whose nodes are all gone.
    ListSecret(Box<SecretSpec>),
    /// Ends a token. The nodes that have joined with it stay.
    RevokeToken(JoinTokenId),
    /// Admits a node that shows a token.
    Enrol(Box<Application>),
    /// Records the first node, which needs no token. After a restore, it replaces the lost node with the same id.
    Found(Box<Enrolment>),
    /// Sets the stage of a node. Changes nothing unless the node is at `from`, so that a late command undoes no newer
    /// one.
    Advance {
        /// The node.
        node: u64,
        /// Its stage when the requester looked.
        from: JoinStage,
        /// Its next stage.
        to: JoinStage,
    },
    /// Deletes the enrolment of a node that an operator has removed.
    Forget(u64),
    /// Deletes an enrolment whatever its stage, so that a node which is away or still joining cannot become a member.
    Exclude(u64),
    /// Keeps ids up to this one from being assigned.
    TakeNodeIds(u64),
}

impl JoinCommand {
    pub(crate) fn decide(
        &self,
        state: &Joining,
        random: u128,
        now: Timestamp,
    ) -> Result<Vec<JoinEvent>, Refusal> {
        Ok(match self {
            Self::CreateToken(spec) => create_token(state, spec, random, now)?,
            Self::ListSecret(spec) => list_secret(state, spec, now),
            Self::RevokeToken(id) => revoke_token(state, id)?,
            Self::Enrol(application) => state
                .enrol(application, now)
                .map_err(|refusal| Refusal::invalid("token", refusal.to_string()))?,
            Self::Found(first) if state.enrolment_with(first.secret).is_none() => {
                vec![JoinEvent::EnrolmentSet(Arc::new((**first).clone()))]
            }
            Self::Advance { node, from, to } => advance(state, *node, *from, *to),
            Self::Forget(node) if state.enrolment(*node).is_some_and(|one| one.has_joined()) => {
                vec![JoinEvent::EnrolmentDeleted(*node)]
            }
            Self::Exclude(node) if state.enrolment(*node).is_some() => {
                vec![JoinEvent::EnrolmentDeleted(*node)]
            }
            Self::TakeNodeIds(last) if *last > state.last_node_id() => {
                vec![JoinEvent::NodeIdsTaken(*last)]
            }
            Self::Found(_) | Self::Forget(_) | Self::Exclude(_) | Self::TakeNodeIds(_) => {
                Vec::new()
            }
        })
    }

    /// Whether this command may have made an envelope that begins with this event.
    ///
    /// Each attempt to create a token has another secret, so the repeat of such a request is never the same command.
    #[must_use]
    pub fn may_have_led_to(&self, first: &JoinEvent) -> bool {
        match (self, first) {
            (Self::CreateToken(spec), JoinEvent::TokenCreated(token)) => token.spec == **spec,
            (Self::RevokeToken(id), JoinEvent::TokenUpdated(token)) => token.id == *id,
            _ => false,
        }
    }
}

fn create_token(
    state: &Joining,
    spec: &TokenSpec,
    random: u128,
    now: Timestamp,
) -> Result<Vec<JoinEvent>, Refusal> {
    spec.check()?;
    let is_full = state.tokens().len() >= MAX_TOKENS;
    // A node needs its token to return after an absence.
    let is_needed = |token: &JoinToken| {
        let mut enrolments = state.enrolments();
        enrolments.any(|one| one.token.as_ref() == Some(&token.id))
    };
    // A secret is listed again by its next node, so only its revocation must stay.
    let is_dispensable = |token: &JoinToken| {
        if token.is_secret() {
            !token.is_revoked
        } else {
            token.state(now) != TokenState::Valid
        }
    };
    let is_dropped = |token: &&Arc<JoinToken>| {
        (token.expires_at() < now.saturating_sub(KEEP_EXPIRED) && !is_needed(token))
            || (is_full && is_dispensable(token))
    };
    let dropped = state.tokens().filter(is_dropped);
    let dropped: Vec<_> = dropped
        .map(|token| JoinEvent::TokenDeleted(token.id.clone()))
        .collect();
    if is_full && dropped.is_empty() {
        let text = format!("{MAX_TOKENS} join tokens are valid, which is the most: revoke some");
        return Err(Refusal::invalid("token", text));
    }
    let token = JoinToken {
        // The id has 70 random bits, so a collision with one of the other tokens, at most a thousand, is not checked
        // for.
        id: JoinTokenId::from_random(random),
        spec: spec.clone(),
        created_at: now,
        used: 0,
        is_revoked: false,
    };
    let mut events = vec![JoinEvent::TokenCreated(Arc::new(token))];
    events.extend(dropped);
    Ok(events)
}

fn list_secret(state: &Joining, spec: &SecretSpec, now: Timestamp) -> Vec<JoinEvent> {
    let former = state.token(&spec.id).map(Arc::as_ref);
    if former.is_some_and(|former| spec.is_listed_as(former)) {
        return Vec::new();
    }
    let has_nodes = |id: &JoinTokenId| {
        state
            .enrolments()
            .any(|one| one.stage != JoinStage::Absent && one.token.as_ref() == Some(id))
    };
    let unused = state
        .tokens()
        .filter(|other| other.is_secret() && other.id != spec.id)
        .filter(|other| other.created_at < now.saturating_sub(KEEP_NEW_SECRET))
        .filter(|other| !other.is_revoked && !has_nodes(&other.id))
        .map(|other| JoinEvent::TokenDeleted(other.id.clone()));
    let mut events = vec![JoinEvent::TokenCreated(Arc::new(spec.entry(former, now)))];
    events.extend(unused);
    events
}

fn revoke_token(state: &Joining, id: &JoinTokenId) -> Result<Vec<JoinEvent>, Refusal> {
    let token = state.token(id).ok_or(Refusal::NotFound {
        text: "no join token has this id: see `tandem cluster token list`",
    })?;
    if token.is_revoked {
        return Ok(Vec::new());
    }
    Ok(vec![JoinEvent::TokenUpdated(Arc::new(JoinToken {
        is_revoked: true,
        ..(**token).clone()
    }))])
}

fn advance(state: &Joining, node: u64, from: JoinStage, to: JoinStage) -> Vec<JoinEvent> {
    let Some(enrolment) = state.enrolment(node).filter(|one| one.stage == from) else {
        return Vec::new();
    };
    let mut events = vec![JoinEvent::EnrolmentSet(Arc::new(Enrolment {
        stage: to,
        ..(**enrolment).clone()
    }))];
    if to == JoinStage::Absent {
        let newest_first = state.enrolments().rev();
        let absent = newest_first.filter(|one| one.stage == JoinStage::Absent);
        let surplus = absent.skip(MAX_ABSENT - 1);
        events.extend(surplus.map(|one| JoinEvent::EnrolmentDeleted(one.node)));
    }
    events
}
