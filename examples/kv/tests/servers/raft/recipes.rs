//! The operator's recipes from the README and from the manual's page on the log. Each runs twice on
//! one cluster, under load.

use std::fs;

use super::backups::check;
use super::services::{PODS, ServiceFile, UNIT};
use super::site::load::{Load, count};
use super::site::{FOUNDERS, Site};
use crate::machines::until;

/// The hosts that the two rounds of a recipe add.
const NEW_HOSTS: [&str; 2] = ["s4", "s5"];

/// Stops and starts one server after the other, as an upgrade does. The first one leads when it
/// stops, and the others stay ready.
fn restart_in_turn(site: &mut Site) {
    let load = Load::start(site);
    site.ask::<()>("s1", "MEMBER LEAD s1").unwrap();
    for host in site.listed.clone() {
        site.stop(host);
        load.await_answers();
        for other in site.listed.clone().into_iter().filter(|other| *other != host) {
            site.await_ready(other);
        }
        site.start(host, "--join");
        site.await_ready(host);
    }
    load.assert_undisturbed(site);
}

fn move_the_leadership(site: &mut Site, host: &'static str) {
    let load = Load::start(site);
    site.ask::<()>("s1", &format!("MEMBER LEAD {host}")).unwrap();
    load.assert_undisturbed(site);
}

/// Removes the member on a host by the name that `MEMBER LIST` shows. The name of the host must
/// not pass for that of a member that has joined.
fn remove(site: &Site, host: &str, asked: &'static str) {
    let name = site.member_on(host, asked);
    if name != host {
        let refusal = site.ask::<()>(asked, &format!("MEMBER REMOVE {host}")).unwrap_err();
        assert!(refusal.to_string().contains(&name), "{refusal}");
    }
    site.ask::<()>(asked, &format!("MEMBER REMOVE {name}")).unwrap();
}

fn replace_a_lost_disk(site: &mut Site, host: &'static str) {
    let load = Load::start(site);
    site.kill(host);
    site.empty_folder(host);
    remove(site, host, "s1");
    site.start(host, "--join");
    site.add(host, "s1");
    assert_eq!(site.members("s1").len(), site.listed.len());
    load.assert_nothing_lost(site);
}

/// Replaces a server that has started on an empty disk, and was told to found a cluster.
fn replace_after_a_start_with_found(site: &mut Site, host: &'static str) {
    let load = Load::start(site);
    site.kill(host);
    site.empty_folder(host);
    site.start(host, "--found");
    until("it is refused", || {
        let page = site.page(host, "/ready");
        page.contains("lost state") || page.contains("retired")
    });
    remove(site, host, "s1");
    site.stop(host);
    site.start(host, "--join");
    assert!(site.await_refusal(host).contains("empty that folder"));
    site.empty_folder(host);
    site.start(host, "--join");
    site.add(host, "s1");
    load.assert_nothing_lost(site);
}

fn replace_a_diverged_member(site: &mut Site, host: &'static str) {
    let load = Load::start(site);
    site.stop(host);
    fs::write(site.data(host, host).join("diverged"), "s1\n").unwrap();
    site.start(host, "--join");
    assert!(site.await_refusal(host).contains("let it join with an empty folder"));
    remove(site, host, "s1");
    site.empty_folder(host);
    site.start(host, "--join");
    site.add(host, "s1");
    load.assert_undisturbed(site);
}

fn add_a_server(site: &mut Site, host: &'static str) {
    let load = Load::start(site);
    site.list(host);
    site.reload();
    site.start(host, "--join");
    site.add(host, "s2");
    load.assert_undisturbed(site);
}

/// Checks that each server has the time of its last contact with each other member, and with nobody
/// else.
fn assert_contacts_are_members(site: &Site) {
    for host in &site.listed {
        let others = site.listed.iter().filter(|other| *other != host);
        let expected: Vec<String> = others.map(|other| site.member_on(other, "s1")).collect();
        until(&format!("{host} has contacts with {expected:?}"), || {
            let page = site.page(host, "/metrics");
            let contacts = page.lines().filter(|line| line.starts_with("evc_last_contact_seconds"));
            contacts.map(|line| line.split('"').nth(3).unwrap()).eq(&expected)
        });
    }
}

fn remove_a_server(site: &mut Site, host: &'static str) {
    site.listed.retain(|listed| *listed != host);
    let load = Load::start(site);
    remove(site, host, "s1");
    site.stop(host);
    site.write_files();
    site.reload();
    load.assert_undisturbed(site);
}

/// Starts a server at a new address, which `announce` has to give to the others.
fn move_a_server(site: &mut Site, host: &'static str, announce: impl Fn(&mut Site)) {
    let load = Load::start(site);
    site.stop(host);
    site.readdress(host);
    site.start(host, "--join");
    site.await_listening(host);
    announce(site);
    site.await_ready(host);
    load.assert_undisturbed(site);
}

fn move_the_cluster(site: &mut Site) {
    let load = Load::start(site);
    for host in site.listed.clone() {
        site.kill(host);
        site.readdress(host);
    }
    site.start_all("--join");
    load.assert_nothing_lost(site);
}

fn change_the_password(site: &mut Site) {
    let load = Load::start(site);
    site.password.push('!');
    site.write_files();
    site.reload();
    load.assert_undisturbed(site);
}

/// Makes a backup at s2, checks it, and begins a new cluster from it.
fn restore(site: &mut Site, save: &str) {
    let load = Load::start(site);
    let least = load.await_answers();
    // `SAVE LOCAL` has only what the server has applied.
    site.ask::<()>("s2", "DBSIZE").unwrap();
    site.ask::<()>("s2", save).unwrap();
    load.assert_undisturbed(site);
    let most = count(site);
    let backup = site.data("s2", "s2.backup");
    assert!(check(&backup, 0).contains("is intact\nkeys:1\n"));

    site.stop_all();
    for host in FOUNDERS {
        site.empty_folder(host);
    }
    site.start_all(&format!("--restore={}", backup.display()));
    assert!((least..=most).contains(&count(site)));
}

fn run_each_recipe_twice(file: ServiceFile) {
    let site = &mut Site::found(file);
    restart_in_turn(site);
    for host in ["s3", "s3"] {
        replace_a_lost_disk(site, host);
    }
    for host in ["s2", "s2"] {
        replace_after_a_start_with_found(site, host);
    }
    for host in ["s2", "s3"] {
        move_the_leadership(site, host);
        replace_a_diverged_member(site, host);
    }
    for host in NEW_HOSTS {
        add_a_server(site, host);
    }
    assert_contacts_are_members(site);
    // This is the recipe for slow disks and links.
    site.options.extend(["--election-timeout=400".to_owned(), "--heartbeat=60".to_owned()]);
    restart_in_turn(site);
    assert_contacts_are_members(site);
    for host in NEW_HOSTS {
        remove_a_server(site, host);
    }
    for _ in 0..2 {
        move_a_server(site, "s3", |site| site.add("s3", "s1"));
        move_a_server(site, "s3", |site| site.reload());
        move_a_server(site, "s1", |site| site.reload());
        move_the_cluster(site);
        change_the_password(site);
    }
    for save in ["SAVE", "SAVE LOCAL"] {
        restore(site, save);
        replace_a_lost_disk(site, "s3");
    }
}

#[test]
fn each_recipe_works_twice_with_the_unit_of_systemd() {
    run_each_recipe_twice(UNIT);
}

#[test]
fn each_recipe_works_twice_with_the_pods_of_kubernetes() {
    run_each_recipe_twice(PODS);
}
