//! The methods of `livekit.Egress` that need video or streams. Their errors name the alternative, which a missing route
//! could not do.

#![expect(
    clippy::unused_async,
    reason = "the table of methods awaits each of them"
)]

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::{Answer, ApiError, Code};
use tandem_wire::livekit as wire;

use super::EgressService;

type Outcome = Result<Answer<wire::EgressInfo>, ApiError>;

impl EgressService {
    /// `StartWebEgress`: always fails with `unimplemented`.
    pub async fn start_web_egress(
        &self,
        context: &Context,
        _request: wire::WebEgressRequest,
    ) -> Outcome {
        refuse(
            context,
            "StartWebEgress: web pages are not recorded: record a room with StartEgress",
        )
    }

    /// `StartTrackCompositeEgress`: always fails with `unimplemented`.
    pub async fn start_track_composite_egress(
        &self,
        context: &Context,
        _request: wire::TrackCompositeEgressRequest,
    ) -> Outcome {
        refuse(
            context,
            "StartTrackCompositeEgress: video is not recorded: record the audio track with StartTrackEgress",
        )
    }

    /// `UpdateLayout`: always fails with `unimplemented`.
    pub async fn update_layout(
        &self,
        context: &Context,
        _request: wire::UpdateLayoutRequest,
    ) -> Outcome {
        refuse(
            context,
            "UpdateLayout: a recording keeps its layout: stop it, and start another one",
        )
    }

    /// `UpdateStream`: always fails with `unimplemented`.
    pub async fn update_stream(
        &self,
        context: &Context,
        _request: wire::UpdateStreamRequest,
    ) -> Outcome {
        refuse(
            context,
            "UpdateStream: only files are written: record a file with StartEgress",
        )
    }
}

fn refuse(context: &Context, text: &str) -> Outcome {
    context.caller.check(Grant::RoomRecord)?;
    Err(ApiError::new(Code::Unimplemented, text))
}
