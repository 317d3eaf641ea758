//! The operator, who does what the manual says: replaces and moves members, and makes backups.

use std::path::Path;
use std::sync::Arc;

use evc_log::{ChangeError, Config, Log, Start, StateMachine};
use evc_net::directory::machine_name;
use evc_store::fs;
use tokio::time::{sleep, timeout};

use crate::judge::List;
use crate::servers::{Cluster, End, Mishap, POLL, Server};
use crate::world::OFFICE;

/// Adds each server that has a new disk or a new address.
pub async fn keep_members(cluster: Arc<Cluster>) {
    loop {
        sleep(POLL).await;
        for server in &cluster.servers {
            if server.log().is_some_and(|log| log.status().is_removed) {
                // Peers exclude a member whose node has an older file.
                let is_expected = server.state().is_irreparable;
                cluster.judge.require(is_expected, format_args!("{} is excluded", server.name));
                server.state().mishap = Some(Mishap::LostDisk);
                cluster.end(server, End::Stop);
            }
            let helper = cluster.world.dice.pick(&cluster.servers);
            if server.state().awaits_operator && helper.name != server.name {
                let is_added = add(&cluster, server, &helper).await.is_some();
                server.state().awaits_operator = !is_added;
            }
        }
    }
}

/// Removes the earlier members of a server, and adds its current one; `None` if a call fails.
async fn add(cluster: &Cluster, server: &Server, helper: &Server) -> Option<String> {
    let name = server.log()?.status().name;
    let log = helper.log()?;
    log.read(|_| ()).await.ok()?;
    // A status follows a commit after a fraction of a second.
    sleep(5 * POLL).await;
    for member in log.status().members {
        if machine_name(&member.name) == server.name && member.name != name {
            cluster.world.dice.may_cancel(log.remove(&member.name)).await?.ok()?;
        }
    }
    let added = cluster.world.dice.may_cancel(log.add(server.name, &server.address())).await?;
    if let Err(ChangeError::Outdated { required, .. }) = added {
        server.state().upgrade(required);
        cluster.end(server, End::Stop);
    }
    added.ok()
}

/// Makes backups, and restores each one. Each overlaps with another call, which may be cancelled.
pub async fn keep_backups(cluster: Arc<Cluster>) {
    let Cluster { world, judge, .. } = &*cluster;
    let file = Path::new(OFFICE).join("backup");
    let text = format!("tls = false\n[locations]\n{OFFICE} = \"{OFFICE}:1\"\n");
    let config = Config::parse("office.toml", &text).expect("the configuration is right");
    loop {
        sleep(world.dice.millis(8000)).await;
        let Some(log) = world.dice.pick(&cluster.servers).log() else { continue };
        world.disks.of(OFFICE).erase();
        fs::create_dir_all(Path::new(OFFICE)).expect("the disk of the office works");
        let least = judge.seen();
        if log.read(|_| ()).await.is_err() {
            continue;
        }
        world.disks.of(OFFICE).sync_millis = 20;
        let rival = timeout(world.dice.millis(30), log.local_backup(&file));
        if let (Err(failure), _) | (_, Ok(Err(failure))) =
            tokio::join!(log.local_backup(&file), rival)
        {
            let is_excused = cluster.servers.iter().any(|server| server.state().is_forged)
                || timeout(600 * POLL, log.stopped()).await.is_ok();
            judge.require(is_excused, format_args!("a backup fails: {failure}"));
            continue;
        }
        let list = List::new(judge, &Arc::default()).with_version(u32::MAX);
        match Log::open(&config, OFFICE, OFFICE, Start::Restore(file.clone()), list.clone()).await {
            Ok(restored) => judge.require(restored.stop().await.is_ok(), "a restored member fails"),
            Err(failure) => judge.require(false, format_args!("a backup is refused: {failure}")),
        }
        judge.saw("a backup", list.applied(), least);
        judge.count("backups restored");
    }
}
