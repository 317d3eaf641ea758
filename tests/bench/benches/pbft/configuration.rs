//! Four replicas, and a proxy for each client, which signs what that asks for.

use std::fmt::Write;
use std::net::TcpListener;
use std::path::Path;

use ed25519_dalek::SigningKey;
use ed25519_dalek::pkcs8::spki::der::pem::LineEnding;
use ed25519_dalek::pkcs8::{EncodePrivateKey, KeypairBytes};
use evc_net::config::PublicKey;

/// Where the replicas are.
pub const REPLICAS: [&str; 4] = ["r1", "r2", "r3", "r4"];

/// How many clients there are.
pub const CLIENTS: u8 = 64;

/// In how many groups they are, each of which has a thread and an external location.
pub const GROUPS: usize = 2;

/// Where the proxies of the clients are.
pub fn proxies() -> Vec<String> {
    (1..=CLIENTS).map(|number| format!("p{number}")).collect()
}

/// How the programs reach each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sockets {
    Tcp,
    Unix,
}

/// A configuration of this machine, with a key for each location in a new folder.
pub fn text(sockets: Sockets) -> String {
    let folder = std::env::temp_dir().join(format!("evc-pbft-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("the system has a folder for such files");
    let external: Vec<String> = (0..GROUPS).map(|group| format!("client{group}")).collect();
    let replicas = REPLICAS.into_iter().map(str::to_owned);
    let names: Vec<String> = replicas.chain(external.clone()).chain(proxies()).collect();
    let addresses = match sockets {
        Sockets::Tcp => free_ports(names.len()),
        Sockets::Unix => {
            names.iter().map(|name| format!("unix:{}/{name}", folder.display())).collect()
        }
    };
    let mut locations = String::new();
    let mut signers = String::new();
    for ((name, address), number) in names.iter().zip(addresses).zip(1..) {
        writeln!(locations, "{name} = '{address}'").expect("a string takes any text");
        let public = make_key(number, &folder.join(format!("{name}.key")));
        writeln!(signers, "{name} = '{public}'").expect("a string takes any text");
    }
    format!(
        "boot = false\nkeys = '{}/{{name}}.key'\n[groups]\nexternal = {external:?}\n\
         [locations]\n{locations}[signers]\n{signers}",
        folder.display()
    )
}

fn free_ports(count: usize) -> Vec<String> {
    // All are bound at once, so they are different.
    let bind = |_| TcpListener::bind("127.0.0.1:0").expect("there are free ports");
    let sockets: Vec<TcpListener> = (0..count).map(bind).collect();
    let address = |socket: &TcpListener| socket.local_addr().expect("it is bound").to_string();
    sockets.iter().map(address).collect()
}

/// Writes the private key with a number to a file. Returns the public key.
fn make_key(number: u8, path: &Path) -> String {
    let key = KeypairBytes { secret_key: [number; 32], public_key: None };
    let text = key.to_pkcs8_pem(LineEnding::LF).expect("a key has this form");
    std::fs::write(path, text).expect("the folder is new");
    PublicKey::write(&SigningKey::from_bytes(&key.secret_key).verifying_key().to_bytes())
}
