use super::auth::VideoSdkKeys;
use crate::Api;

/// The state of VideoSDK's API.
#[derive(Clone)]
pub(crate) struct VideoSdk {
    pub(crate) api: Api,
    pub(super) keys: VideoSdkKeys,
}

impl VideoSdk {
    /// VideoSDK's API for tokens of these keys.
    pub(crate) fn new(api: Api, keys: VideoSdkKeys) -> Self {
        Self { api, keys }
    }
}
