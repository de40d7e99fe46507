//! Attempts that start one after the other, and then run side by side (RFC 8305 §5).

use std::collections::BTreeMap;
use std::time::Duration;

use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use tokio::time::sleep;

/// The result of the first attempt that succeeds; the others are then dropped. The next attempt starts after `delay`, or
/// as soon as one fails. Each attempt needs a time limit of its own.
///
/// # Errors
/// The errors of all attempts, in the order of the attempts.
pub async fn first_success<T, E>(
    attempts: Vec<impl Future<Output = Result<T, E>>>,
    delay: Duration,
) -> Result<T, Vec<E>> {
    let mut waiting = attempts.into_iter().enumerate();
    let mut running = FuturesUnordered::new();
    let mut errors = BTreeMap::new();
    loop {
        if let Some((index, attempt)) = waiting.next() {
            running.push(attempt.map(move |result| (index, result)));
        }
        tokio::select! {
            biased;
            ended = running.next() => match ended {
                Some((_, Ok(value))) => return Ok(value),
                Some((index, Err(error))) => drop(errors.insert(index, error)),
                None => return Err(errors.into_values().collect()),
            },
            () = sleep(delay), if waiting.len() > 0 => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn next_attempt_starts_after_delay_or_failure() {
        let attempt = async |(millis, result): (u64, Result<u8, u8>)| {
            sleep(Duration::from_millis(millis)).await;
            result
        };
        for (attempts, expected, millis) in [
            (vec![(10, Ok(1)), (1, Ok(2))], Ok(1), 10),
            (vec![(10, Err(1)), (1, Ok(2))], Ok(2), 11),
            (vec![(9000, Err(1)), (9000, Err(2)), (1, Ok(3))], Ok(3), 501),
            (vec![(400, Ok(1)), (9000, Err(2))], Ok(1), 400),
            (vec![(9000, Err(1)), (1, Err(2))], Err(vec![1, 2]), 9000),
            (vec![], Err(vec![]), 0),
        ] {
            let began = Instant::now();
            let attempts = attempts.into_iter().map(attempt).collect();
            let result = first_success(attempts, Duration::from_millis(250)).await;
            assert_eq!((result, began.elapsed().as_millis()), (expected, millis));
        }
    }
}
