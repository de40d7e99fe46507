use tandem_rtp_io::Media;

use crate::LiveKitConfig;
use crate::server::Server;

/// The parts that all calls use.
pub(crate) struct Shared {
    pub(crate) config: LiveKitConfig,
    pub(crate) server: Server,
    pub(crate) media: Media,
}
