//! The host of all members of a run.

use std::io;
use std::pin::Pin;
use std::sync::Arc;

use evc_disk::Disks;
use evc_net::directory::machine_name;
use evc_net::host::{self, Connecting, Host, Incoming};
use evc_runtime::Loc;
use evc_store::fs;

use crate::dice::Dice;
use crate::network::Network;
use crate::threads;

/// The machines that can have members.
pub const MACHINES: [&str; 5] = ["s1", "s2", "s3", "s4", "s5"];

/// The machine of the operator, which keeps and restores backups.
pub const OFFICE: &str = "office";

/// The disks and links of a run. Clones share them.
#[derive(Clone)]
pub struct World {
    pub dice: Dice,
    pub disks: Disks,
    pub network: Network,
}

impl World {
    pub fn new(seed: u64) -> Self {
        let dice = Dice::new(seed);
        let disks = Disks::new(&[&MACHINES[..], &[OFFICE]].concat(), dice.clone());
        Self { disks, network: Network::new(dice.clone()), dice }
    }

    /// Makes it the host of this thread.
    pub fn enter(&self) {
        host::simulate(Some(Arc::new(self.clone())));
        fs::simulate(Some(Arc::new(self.disks.clone())));
    }

    /// Separates the program on a machine from its disk and from the network, or boots it again.
    pub fn set_off(&self, machine: &str, is_off: bool) {
        self.disks.of(machine).is_off = is_off;
        self.network.links().set_off(machine, is_off);
    }
}

impl Host for World {
    fn random(&self) -> u64 {
        self.dice.bits()
    }

    fn spawn(&self, work: Box<dyn FnOnce() + Send>) {
        let world = self.clone();
        threads::spawn(move || {
            world.enter();
            work();
        });
    }

    fn block_on(&self, future: Pin<&mut dyn Future<Output = ()>>) {
        threads::block_on(future);
    }

    fn listen(&self, address: &str) -> io::Result<Incoming> {
        self.network.listen(address)
    }

    fn connect(&self, from: Loc, address: &str) -> Connecting {
        let from = machine_name(from.name()).to_owned();
        Box::pin(self.network.clone().connect(from, address.to_owned()))
    }
}
