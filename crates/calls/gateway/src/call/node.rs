//! `LocalNode`: the settings and services in a `CallContext`, for code that needs no more of that context.

use tandem_model::{CallId, ProjectId};
use tandem_rooms::Cluster;
use tandem_sip_io::{CommandSender, Resolver};

use crate::command::GatewayCommand;
use crate::config::GatewayConfig;
use crate::residency::Location;
use crate::services::Services;

/// The settings and handles of the node that a call runs on.
///
/// It has neither the SIP endpoint nor the tables of the thread. So a function that takes it sends no SIP message and
/// reaches no other call.
#[derive(Clone, Copy)]
pub(super) struct LocalNode<'a> {
    pub(super) config: &'a GatewayConfig,
    pub(super) services: &'a Services,
    pub(super) cluster: &'a Cluster,
    /// The mailbox of the call's thread, for results that arrive later.
    pub(super) command_sender: &'a CommandSender<GatewayCommand>,
    /// Absent for a moment at the start of the node.
    pub(super) resolver: Option<&'a Resolver>,
    pub(super) is_draining: bool,
}

impl<'a> LocalNode<'a> {
    pub(super) fn location(self) -> Location<'a> {
        Location::new(self.services, self.cluster)
    }

    /// The id of a new call of this thread.
    pub(super) fn new_call_id(self, project: ProjectId) -> CallId {
        // Ids are drawn until one maps to this thread, so that requests find the call without a shared table.
        self.command_sender
            .draw_tag(|| CallId::from_random(rand::random()).in_project(project))
    }
}
