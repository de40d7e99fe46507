use tandem_coordination::outbound::OutboundRequest;
use tandem_sip_io::Resolver;
use tandem_sip_proto::Dialog;
use tracing::Span;

use super::{Outbound, Stage};
use crate::originate::Requester;
use crate::redirect::Redirects;

impl Outbound {
    /// The state of an answered call that another process has placed.
    pub(crate) fn resumed(request: OutboundRequest, dialog: Dialog, resolver: Resolver) -> Self {
        Self {
            request,
            requester: Requester::none(Span::none()),
            resolver,
            redirects: Redirects::new(Default::default()),
            referrer: None,
            addresses: Vec::new(),
            sip_call_id: dialog.call_id().into(),
            stage: Stage::Talking(Box::new(dialog)),
            updated: None,
            failure: None,
        }
    }
}
