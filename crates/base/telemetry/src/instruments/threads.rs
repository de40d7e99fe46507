use metrics::gauge;

use super::metric;

/// Sets the load of a thread, from 0 to 1.
pub fn thread_load(thread: &str, load: f64) {
    gauge!(metric::THREAD_LOAD, "thread" => thread.to_owned()).set(load);
}
