//! The service by hand, message by message, and as a node with a client.

use std::net::TcpListener;
use std::time::Duration;

use evc_net::{Client, Cluster, Config, Program, block_on};
use evc_runtime::{Effects, Fixed, Header, Loc, Process, Value};

use crate::Lock;
use crate::lock::{Msg, Params, at};

/// What the keeper says to each of some messages.
fn answers(messages: &[Msg]) -> Vec<Vec<(Loc, Msg)>> {
    let keeper = Loc::new("keeper");
    let mut process = at(&Fixed::new(Params { keeper }), keeper).unwrap().unwrap();
    let answer = |message: &Msg| {
        let mut effects = Effects::new();
        process.step(message.clone(), &mut effects).unwrap();
        effects.drain().map(|send| (send.to, send.msg)).collect()
    };
    messages.iter().map(answer).collect()
}

#[test]
fn the_lock_is_given_to_one_after_the_other() {
    let [anna, ben, cleo] = ["anna", "ben", "cleo"].map(Loc::new);
    let granted = |to, number| vec![(to, Msg::Granted(number))];
    let (asked, expected): (Vec<_>, Vec<_>) = [
        (Msg::Acquire(anna), granted(anna, 1)),
        (Msg::Acquire(ben), vec![]),
        (Msg::Acquire(cleo), vec![]),
        // Who asks again is told again, or keeps its place.
        (Msg::Acquire(anna), granted(anna, 1)),
        (Msg::Acquire(ben), vec![]),
        (Msg::Release(anna), granted(ben, 2)),
        (Msg::Release(anna), vec![]),
        (Msg::Acquire(anna), vec![]),
        // Who waits no longer is passed over.
        (Msg::Release(cleo), vec![]),
        (Msg::Release(ben), granted(anna, 3)),
        (Msg::Release(anna), vec![]),
    ]
    .into_iter()
    .unzip();
    assert_eq!(answers(&asked), expected);
}

/// `office.toml` with addresses that are free now.
fn office() -> Config {
    let text = include_str!("../office.toml");
    // All are held until all are known, so that no two are the same.
    let held: Vec<_> = (0..3).map(|_| TcpListener::bind("127.0.0.1:0").unwrap()).collect();
    let free = held.iter().map(|socket| socket.local_addr().unwrap().to_string());
    let fixed = ["127.0.0.1:7110", "127.0.0.1:7111", "127.0.0.1:7112"];
    let text = fixed.iter().zip(free).fold(text.to_owned(), |text, (fixed, free)| {
        assert!(text.contains(fixed), "{text}");
        text.replace(fixed, &free)
    });
    Config::parse("office.toml", &text).unwrap()
}

#[test]
fn a_client_gets_the_lock_over_the_network() {
    let config = office();
    let program = Lock::new(config.values(Lock::PARAMETERS).unwrap()).unwrap();
    let nodes = config.internal().map(|loc| (loc, program.at(loc).unwrap()));
    let run = async {
        let ben = Loc::new("ben");
        let mut ben = Client::open(&config, ben, program.schema()).await.unwrap();
        let cluster =
            Cluster::builder(&config, program.schema()).nodes(nodes).bind().await.unwrap();
        let stopper = cluster.stopper();
        let running = tokio::spawn(cluster.run());
        let told = ben.receive(Duration::from_secs(60)).await;
        stopper.stop();
        running.await.unwrap().unwrap();
        told
    };
    // Anna had it first.
    let granted = (Loc::new("keeper"), Header::new(["granted"]), Value::Int(2));
    assert_eq!(block_on(run).unwrap(), Some(granted));
}
