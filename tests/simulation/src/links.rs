//! Runs of plain nodes, which test their reliable links.
//!
//! The nodes never repeat a message, and count each. After any faults, each node must have got all
//! that the others have sent it, once and in order. Some runs keep a node away beyond the limit of
//! its peers' links instead.

mod machine;

use std::time::Duration;

use evc_net::link::{PEER_TIMEOUT, QUEUE_BYTES_MAX};
use evc_store::fs;
use tokio::time::{Instant, sleep};
use tracing::info;

use self::machine::{Machine, NAMES, Tally};
use crate::judge::Judge;
use crate::servers::{End, POLL};
use crate::world::World;

/// The time in which nodes without faults have to deliver all that they have sent.
const DELIVERY_TIME: Duration = Duration::from_secs(120);

/// The padding of the messages to a node that is away.
const LONG_BYTES: usize = 1 << 20;

#[derive(Clone, Copy, Debug)]
enum Fault {
    /// The connections of a machine end, and lose their bytes.
    Reset,
    /// One direction of a link is cut.
    Cut,
    /// The disk of a machine hangs, which pauses its node.
    Pause,
    End(End),
    /// Two machines lose power at once.
    Blackout,
}

const FAULTS: [Fault; 7] = [
    Fault::Reset,
    Fault::Cut,
    Fault::Pause,
    Fault::End(End::Stop),
    Fault::End(End::Kill),
    Fault::End(End::PowerLoss),
    Fault::Blackout,
];

/// The machines of a run that are up.
struct Machines {
    world: World,
    judge: Judge,
    running: Vec<Machine>,
}

/// Runs three nodes with faults for `fault_time`, or for each 25th `seed` with one that stays away.
pub async fn live(world: World, judge: Judge, fault_time: Duration, seed: u64) {
    let dice = world.dice.clone();
    for name in NAMES {
        fs::create_dir_all(name.as_ref()).expect("a new disk works");
        world.disks.of(name).sync_millis = dice.pick(&[0, 2, 40]);
        for other in NAMES {
            world.network.links().link(name, other).delay = dice.millis(20);
        }
    }
    let mut machines = Machines { world, judge, running: Vec::new() };
    let lived = async {
        machines.start_missing().await?;
        machines.await_delivery().await?;
        if seed % 25 == 24 {
            return machines.outlast_absence().await;
        }
        let end = Instant::now() + fault_time;
        while Instant::now() < end {
            machines.suffer(dice.pick(&FAULTS)).await?;
        }
        machines.await_delivery().await
    };
    if let Err(violation) = lived.await {
        machines.judge.require(false, violation);
    }
    for machine in machines.running {
        let stopped = machine.end(&machines.world, End::Stop).await;
        machines
            .judge
            .require(stopped.is_ok(), format_args!("the last stop ends with {stopped:?}"));
    }
}

impl Machines {
    async fn start_missing(&mut self) -> Result<(), String> {
        for name in NAMES {
            if self.running.iter().all(|machine| machine.name != name) {
                let started = Machine::start(name).await;
                self.running
                    .push(started.map_err(|error| format!("{name} does not start: {error}"))?);
            }
        }
        Ok(())
    }

    async fn end(&mut self, name: &str, end: End) -> Result<(), String> {
        let position = self.running.iter().position(|machine| machine.name == name);
        let machine = self.running.remove(position.expect("the machine runs"));
        machine.end(&self.world, end).await.map_err(|error| format!("{name} fails: {error}"))
    }

    fn machine(&mut self, name: &str) -> &mut Machine {
        self.running.iter_mut().find(|machine| machine.name == name).expect("the machine runs")
    }

    /// Lets the running nodes send some bursts, and waits for a short time.
    async fn send_bursts(&mut self) {
        let dice = self.world.dice.clone();
        for machine in &mut self.running {
            let peer = dice.pick(&NAMES);
            if peer != machine.name {
                let count = dice.below(if dice.one_in(40) { 5000 } else { 30 });
                machine.order_burst(peer, count, dice.one_in(3), dice.pick(&[0, 0, 200]));
            }
        }
        sleep(dice.millis(dice.pick(&[1, 10, 100]))).await;
    }

    /// Causes `fault` while messages are under way, and mends it after more have been sent.
    async fn suffer(&mut self, fault: Fault) -> Result<(), String> {
        let world = self.world.clone();
        let [victim, other] = [(); 2].map(|()| world.dice.pick(&NAMES));
        self.send_bursts().await;
        info!("== {fault:?} at {victim} and {other}");
        self.judge.count("faults of plain nodes");
        match fault {
            Fault::Reset => world.network.links().reset(victim),
            Fault::Cut => world.network.links().link(victim, other).is_cut = true,
            Fault::Pause => world.disks.of(victim).is_hung = true,
            Fault::End(end) => self.end(victim, end).await?,
            Fault::Blackout => {
                let victims = || NAMES.into_iter().filter(|name| *name != other);
                victims().for_each(|name| world.set_off(name, true));
                for name in victims() {
                    self.end(name, End::PowerLoss).await?;
                }
            }
        }
        self.send_bursts().await;
        if world.dice.one_in(30) {
            sleep(2 * PEER_TIMEOUT).await;
        }
        world.network.links().link(victim, other).is_cut = false;
        world.disks.of(victim).is_hung = false;
        self.start_missing().await
    }

    /// Waits until `to` has received the last message of `from`, and returns its tally.
    async fn await_last(&mut self, from: &str, to: &str) -> Result<Tally, String> {
        let end = Instant::now() + DELIVERY_TIME;
        loop {
            let sender = self.machine(from).tally(to).await;
            let receiver = self.machine(to).tally(from).await;
            let (sender, receiver) = sender.zip(receiver).ok_or("a node does not answer")?;
            if sender.sent == receiver.received {
                return Ok(receiver);
            }
            if Instant::now() > end {
                return Err(format!("{from} has {sender:?} for {to}, which has {receiver:?}"));
            }
            sleep(POLL).await;
        }
    }

    /// Requires that each running node gets all messages of the others, once and in order.
    async fn await_delivery(&mut self) -> Result<(), String> {
        let names: Vec<&str> = self.running.iter().map(|machine| machine.name).collect();
        // The messages of the first round can cause echoes.
        for from in names.repeat(2) {
            for to in names.iter().filter(|to| **to != from) {
                let Tally { out_of_turn, .. } = self.await_last(from, to).await?;
                if out_of_turn > 0 {
                    return Err(format!("{out_of_turn} messages come to {to} out of turn"));
                }
            }
        }
        Ok(())
    }

    /// Sends a node that is away twice of what a link keeps. The others have to go on within the
    /// limits, and both sides have to count the loss.
    async fn outlast_absence(&mut self) -> Result<(), String> {
        let [sender, partner, absent] = NAMES;
        let kept = QUEUE_BYTES_MAX / LONG_BYTES;
        self.judge.count("long absences of plain nodes");
        self.end(absent, End::Kill).await?;
        for _ in 0..kept / 4 {
            self.machine(sender).order_burst(absent, 8, false, LONG_BYTES);
            self.machine(sender).order_burst(partner, 10, true, 0);
            sleep(PEER_TIMEOUT / 4).await;
            self.await_delivery().await?;
        }
        let dropped = self.machine(sender).counters.count("lost: peer away");
        let is_limited = (kept..=kept + 1).contains(&(dropped as usize));
        self.judge.require(is_limited, format_args!("{dropped} of {} are dropped", 2 * kept));
        self.end(sender, End::Stop).await?;
        let files = self.world.disks.of(sender).files();
        let stored: u64 = files.iter().map(|path| fs::length(path).expect("it is listed")).sum();
        let is_limited = stored < (QUEUE_BYTES_MAX + QUEUE_BYTES_MAX / 4) as u64;
        self.judge.require(is_limited, format_args!("{sender} stores {stored} bytes"));

        self.start_missing().await?;
        let Tally { out_of_turn, .. } = self.await_last(sender, absent).await?;
        let missed = self.machine(absent).counters.count("lost: missed");
        let report =
            format_args!("{missed} of {dropped} losses are noticed, in {out_of_turn} gaps");
        self.judge.require(missed == dropped && out_of_turn == 1, report);
        Ok(())
    }
}
