//! Hosts with several addresses, in virtual time, and the options of sockets.

use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::time::Duration;

use socket2::SockRef;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, sleep};

use super::{
    ATTEMPT_DELAY, CONNECT_TIME_MAX, PEER_TIMEOUT, bind, bind_without_listening, check_address,
    connect, connect_to_first, set_socket_options,
};

/// An address whose port determines how it answers: after this number of milliseconds, and with a
/// refusal if the number is even.
async fn answer(address: SocketAddr) -> io::Result<u16> {
    let port = address.port();
    sleep(Duration::from_millis(u64::from(port))).await;
    if port.is_multiple_of(2) { Err(ErrorKind::ConnectionRefused.into()) } else { Ok(port) }
}

/// The port that was connected to, and the elapsed milliseconds.
async fn try_all(ports: &[u16]) -> (Result<u16, String>, u128) {
    let begin = Instant::now();
    let addresses = ports.iter().map(|port| SocketAddr::from(([127, 0, 0, 1], *port)));
    let answered = connect_to_first(addresses.collect(), answer).await;
    (answered.map_err(|error| error.to_string()), begin.elapsed().as_millis())
}

#[tokio::test(start_paused = true)]
async fn every_address_of_a_host_is_tried() {
    const DEAD: u16 = 59_999;
    let head_start = ATTEMPT_DELAY.as_millis();
    // The first address does not answer, or refuses, or there are several of both kinds.
    assert_eq!(try_all(&[DEAD, 11]).await, (Ok(11), head_start + 11));
    assert_eq!(try_all(&[10, 11]).await, (Ok(11), 21));
    assert_eq!(try_all(&[DEAD, 10, DEAD, 11]).await, (Ok(11), 2 * head_start + 21));
    // A slow address has its full time, whatever addresses follow.
    assert_eq!(try_all(&[4001, 10, DEAD]).await, (Ok(4001), 4001));
    assert_eq!(try_all(&[1, 3]).await, (Ok(1), 1));
    // If no address answers, the error names all of them.
    let time = CONNECT_TIME_MAX.as_millis();
    assert_eq!(try_all(&[DEAD]).await, (Err("timed out".to_owned()), time));
    let both = "127.0.0.1:10: connection refused; 127.0.0.1:59999: timed out".to_owned();
    assert_eq!(try_all(&[DEAD, 10]).await, (Err(both), time));
    assert_eq!(try_all(&[]).await, (Err("the host has no address".to_owned()), 0));
}

#[tokio::test]
async fn the_system_misses_a_machine_that_is_gone() {
    let socket = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let dialled = connect(&socket.local_addr().unwrap().to_string()).await.unwrap();
    let (accepted, _) = socket.accept().await.unwrap();
    set_socket_options(&accepted).unwrap();
    let check = |stream: &TcpStream| {
        let socket = SockRef::from(stream);
        assert!(socket.keepalive().unwrap());
        #[cfg(target_os = "linux")]
        assert_eq!(socket.tcp_user_timeout().unwrap(), Some(PEER_TIMEOUT));
    };
    check(&dialled);
    check(&accepted);
}

#[tokio::test]
async fn the_unspecified_address_of_ipv6_includes_ipv4() {
    let listener = bind("[::]:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    let stream = connect(&format!("127.0.0.1:{port}")).await.unwrap();
    assert_eq!(listener.accept().await.unwrap().1.port(), stream.local_addr().unwrap().port());
}

#[tokio::test]
async fn the_socket_that_checks_an_address_refuses_connections() {
    for address in ["127.0.0.1:0", "0.0.0.0:0", "[::]:0"] {
        let socket = bind_without_listening(address).await.unwrap();
        let port = socket.local_addr().unwrap().port();
        let error = connect(&format!("127.0.0.1:{port}")).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::ConnectionRefused, "{address}");
    }
}

#[tokio::test]
async fn the_check_of_an_address_notices_another_listener() {
    for host in ["127.0.0.1", "0.0.0.0", "[::]"] {
        let listener = bind(&format!("{host}:0")).await.unwrap();
        let address = format!("{host}:{}", listener.local_addr().unwrap().port());
        assert_eq!(check_address(&address).await.unwrap_err().kind(), ErrorKind::AddrInUse);
    }
}
