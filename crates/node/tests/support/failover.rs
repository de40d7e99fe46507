//! What a test waits for before and after it ends a gateway.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};

use tandem_test_kit::{Phone, talk_until, until};

pub(crate) fn copies(http: SocketAddr, holder: &str) -> Option<usize> {
    let (mut stream, mut page) = (TcpStream::connect(http).ok()?, String::new());
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").ok()?;
    stream.read_to_string(&mut page).ok()?;
    let name = format!("tandem_failover_copies{{holder=\"{holder}\"}} ");
    page.lines()
        .find_map(|line| line.strip_prefix(&name)?.parse().ok())
}

pub(crate) fn expect_copies(http: SocketAddr, holder: &str, count: usize) {
    until("the calls are copied", || {
        copies(http, holder).filter(|found| *found == count)
    });
}

pub(crate) fn expect_echo(phone: &mut Phone) {
    talk_until("the echo", &mut [phone], |phones| {
        phones[0].power(440.0) > 1e6
    });
}
