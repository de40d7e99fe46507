//! The round trip of the caller of a forwarded request.

use std::sync::Arc;

use tandem_model::ApiKeyId;
use tandem_round_trip::{RoundTrips, fill, samples};

use super::{Caller, ClientToken, SipGrant, VideoGrant};

samples! { s,
    type Caller = {
        let key: Option<ApiKeyId> = s.any();
        // Only a key of the default project may act in another one.
        let of_key = key.as_ref().map(ApiKeyId::project).filter(|project| !project.is_default());
        fill!(s, Caller {
            key: key.map(|key| key.to_string()), project: of_key.unwrap_or_else(|| s.any()), role, video, sip,
            // The first node has chosen the project, and watches the expiry. The request's origin has the identity.
            role_by_project: Arc::default(), expires: None, identity: String::new(),
            // Each node looks this up.
            all_projects: false,
            // These travel beside the claims.
            forwarded_limits: None, token: ClientToken::default(),
        })
    };
    struct VideoGrant { room_create, room_list, room_admin, room_record, room, destination_room, all_rooms }
    // An empty list allows nothing, and travels as `call: false`.
    struct SipGrant { admin, call, read, trunks: s.maybe(|s| vec![s.any()]), destinations: s.maybe(|s| vec![s.any()]) }
}

#[test]
fn claims() {
    RoundTrips::new("internal", "Claims").run(|s| {
        let caller: Caller = s.any();
        assert_eq!(Caller::from_wire(s.send(&caller.to_wire())), caller);
    });
}
