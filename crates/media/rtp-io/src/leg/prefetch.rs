//! Loads the state of calls (*legs*) into the processor's cache before it is needed, for many at once, so that the
//! waits for memory overlap.

use tandem_rtp_proto::prefetch;

use super::Leg;

/// The work that legs are loaded into the cache for.
#[derive(Clone, Copy)]
pub(crate) enum Work {
    Receive,
    Send,
}

/// Loads the state of legs into the cache. Each pass follows the pointers that the one before has loaded.
pub(crate) fn prefetch_legs(legs: &[&Leg], work: Work) {
    legs.iter().copied().for_each(prefetch);
    for leg in legs {
        if let Some(sockets) = leg.sockets() {
            prefetch(sockets.rtp().as_ref());
        }
        leg.reception.as_deref().into_iter().for_each(prefetch);
        if let Work::Send = work {
            leg.transcoder.prefetch_history();
        }
    }
    for leg in legs {
        let Some(reception) = &leg.reception else {
            continue;
        };
        match work {
            Work::Receive => reception.jitter.prefetch_push(),
            Work::Send => {
                reception.jitter.prefetch_pop();
                leg.transcoder.prefetch_frame();
            }
        }
    }
}
