use metrics::{describe_gauge, gauge};

const LOAD: &str = "tandem_thread_load";

pub(super) fn describe() {
    describe_gauge!(
        LOAD,
        "Share of its available time that a media or WebRTC thread works, from 0 to 1; `all` is their share of all cores"
    );
}

/// Sets the load of a thread, from 0 to 1.
pub fn thread_load(thread: &str, load: f64) {
    gauge!(LOAD, "thread" => thread.to_owned()).set(load);
}
