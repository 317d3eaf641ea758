//! The processes of a deployment: this program again, in another role.

use std::io::Read;
use std::net::TcpListener;
use std::process::{Child, Command, Stdio};

/// The first argument of a program that runs nodes. Behind it come the kind of nodes, the
/// configuration and the locations.
const ROLE: &str = "nodes";

/// A process of the system. It ends with this value, and with this program however that ends.
pub struct Nodes(Child);

impl Nodes {
    /// Starts nodes of that kind at `locs`, the names of locations of the configuration.
    pub fn start(kind: &str, config: &str, locs: &[&str]) -> Self {
        let own = std::env::current_exe().expect("a program knows where it is");
        Self::start_with(Command::new(own), kind, config, locs)
    }

    /// Does the same with a command that runs this program.
    pub fn start_with(mut command: Command, kind: &str, config: &str, locs: &[&str]) -> Self {
        command.args([ROLE, kind, config]).args(locs).stdin(Stdio::piped());
        Self(command.spawn().expect("this program can be started again"))
    }

    /// Lets it end by itself, and waits for that.
    #[allow(dead_code, reason = "only one of the programs needs it")]
    pub fn finish(mut self) {
        assert!(self.0.wait().expect("it was started").success(), "the nodes end without an error");
    }

    /// Its number in the system.
    #[allow(dead_code, reason = "only one of the programs asks for it")]
    pub fn id(&self) -> u32 {
        self.0.id()
    }
}

impl Drop for Nodes {
    fn drop(&mut self) {
        // It may have ended already, which a measurement has noticed then.
        drop(self.0.kill());
        drop(self.0.wait());
    }
}

/// What this program is to run, if it is one of the processes: the kind of nodes, the configuration
/// and the locations. It then ends as soon as whoever has started it does.
pub fn role() -> Option<(String, String, Vec<String>)> {
    let mut arguments = std::env::args().skip(1);
    if arguments.next()? != ROLE {
        return None;
    }
    std::thread::spawn(|| {
        // Nothing is ever written there; the end, or an error, says that the other program is gone.
        drop(std::io::stdin().read(&mut [0]));
        std::process::exit(0);
    });
    Some((arguments.next()?, arguments.next()?, arguments.collect()))
}

/// A configuration of those locations and the external location `client`, all at free ports of
/// this machine.
#[allow(dead_code, reason = "one of the programs writes its own")]
pub fn config(internal: &[&str]) -> String {
    let names: Vec<&str> = internal.iter().copied().chain(["client"]).collect();
    // All are bound at once, so they are different.
    let bind = |_| TcpListener::bind("127.0.0.1:0").expect("there are free ports");
    let sockets: Vec<TcpListener> = names.iter().map(bind).collect();
    let mut text = "[groups]\nexternal = ['client']\n[locations]\n".to_owned();
    for (name, socket) in names.iter().zip(&sockets) {
        let address = socket.local_addr().expect("it is bound");
        text.push_str(&format!("{name} = '{address}'\n"));
    }
    text
}
