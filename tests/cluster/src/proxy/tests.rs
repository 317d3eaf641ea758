//! A link to somebody who repeats what he hears.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::time::Duration;

use super::Proxy;
use crate::history::now;

fn echo() -> String {
    let socket = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = socket.local_addr().unwrap().to_string();
    std::thread::spawn(move || {
        for stream in socket.incoming() {
            let mut stream = stream.unwrap();
            let mut answers = stream.try_clone().unwrap();
            std::thread::spawn(move || drop(std::io::copy(&mut stream, &mut answers)));
        }
    });
    address
}

fn ask(stream: &mut TcpStream) -> std::io::Result<[u8; 2]> {
    let mut answer = [0; 2];
    stream.write_all(b"hi")?;
    stream.read_exact(&mut answer)?;
    Ok(answer)
}

#[test]
fn a_link_is_cut_and_mended() {
    let proxy = Proxy::start(&echo()).unwrap();
    let mut stream = TcpStream::connect(proxy.address()).unwrap();
    assert_eq!(ask(&mut stream).unwrap(), *b"hi");
    proxy.cut();
    assert!(ask(&mut stream).is_err());
    assert!(TcpStream::connect(proxy.address()).and_then(|mut stream| ask(&mut stream)).is_err());
    proxy.mend();
    let mut stream = TcpStream::connect(proxy.address()).unwrap();
    assert_eq!(ask(&mut stream).unwrap(), *b"hi");
    drop(proxy);
    assert!(ask(&mut stream).is_err());
}

#[test]
fn a_link_is_cut_after_some_bytes() {
    let proxy = Proxy::start(&echo()).unwrap();
    let mut stream = TcpStream::connect(proxy.address()).unwrap();
    proxy.cut_after(5);
    assert_eq!(ask(&mut stream).unwrap(), *b"hi");
    assert!(!proxy.is_cut());
    assert!(ask(&mut stream).is_err() && proxy.is_cut());
}

#[test]
fn a_link_is_delayed_in_both_directions() {
    let proxy = Proxy::start(&echo()).unwrap();
    proxy.delay(Duration::from_millis(30));
    let mut stream = TcpStream::connect(proxy.address()).unwrap();
    let begin = now();
    assert_eq!(ask(&mut stream).unwrap(), *b"hi");
    assert!(begin.elapsed() >= Duration::from_millis(60));
}
