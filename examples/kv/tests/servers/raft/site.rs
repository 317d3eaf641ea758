//! The machines of an operator. They share one configuration, and run the command line of a
//! service file.

pub mod load;

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use evc_cluster::{Addresses, Server};
use redis::{Connection, FromRedisValue, RedisResult, cmd};
use tempfile::TempDir;

use super::services::{PORTS, ServiceFile};
use crate::machines::{page, until};
use crate::store::connect;

pub const FOUNDERS: [&str; 3] = ["s1", "s2", "s3"];

const PEER_PORT: &str = "7000";

/// The hosts with their servers.
pub struct Site {
    file: ServiceFile,
    /// Options that the operator has added to the service file.
    pub options: Vec<String>,
    pub password: String,
    /// The hosts in the configuration.
    pub listed: Vec<&'static str>,
    /// The local address for each host and each port of the service file.
    addresses: BTreeMap<(&'static str, &'static str), String>,
    servers: BTreeMap<&'static str, Server>,
    folder: TempDir,
}

fn free_address() -> String {
    Addresses::fresh("x = \"127.0.0.1:1\"").unwrap().of("x").unwrap().to_owned()
}

/// Connects to a server, and gives it the password.
pub fn log_in(port: u16, password: &str) -> RedisResult<Connection> {
    let mut connection = connect(port)?;
    // Only a broken server takes so long.
    connection.set_read_timeout(Some(Duration::from_secs(120)))?;
    cmd("AUTH").arg(password).exec(&mut connection)?;
    Ok(connection)
}

impl Site {
    /// Founds a cluster of three servers, and waits until they are ready.
    pub fn found(file: ServiceFile) -> Self {
        let mut site = Self {
            file,
            // No call of a test may end because the machine is slow.
            options: vec!["--timeout=120000".to_owned()],
            password: "secret".to_owned(),
            listed: Vec::new(),
            addresses: BTreeMap::new(),
            servers: BTreeMap::new(),
            folder: tempfile::tempdir().unwrap(),
        };
        for host in FOUNDERS {
            site.list(host);
        }
        site.start_all("--found");
        site
    }

    /// Adds a host to the configuration.
    pub fn list(&mut self, host: &'static str) {
        for port in PORTS {
            self.addresses.insert((host, port), free_address());
        }
        self.listed.push(host);
        self.write_files();
    }

    /// Gives a host another address in the configuration.
    pub fn readdress(&mut self, host: &'static str) {
        self.addresses.insert((host, PEER_PORT), free_address());
        self.write_files();
    }

    /// Writes the configuration and the password to each listed host.
    pub fn write_files(&self) {
        let line = |host: &&'static str| format!("{host} = \"{}\"\n", self.peer_address(host));
        let config = format!("[locations]\n{}", self.listed.iter().map(line).collect::<String>());
        for host in &self.listed {
            let folder = self.folder.path().join(host).join("etc/kv");
            fs::create_dir_all(&folder).unwrap();
            fs::write(folder.join("raft.toml"), &config).unwrap();
            fs::write(folder.join("password"), &self.password).unwrap();
        }
    }

    pub fn peer_address(&self, host: &'static str) -> &str {
        &self.addresses[&(host, PEER_PORT)]
    }

    pub fn client_port(&self, host: &'static str) -> u16 {
        self.addresses[&(host, "7381")].rsplit_once(':').unwrap().1.parse().unwrap()
    }

    /// Returns the path of a file in the `--data` of a host.
    pub fn data(&self, host: &str, name: &str) -> PathBuf {
        self.folder.path().join(host).join("var/lib/kv").join(name)
    }

    /// Starts the service of a host, with `mode` in place of `--await-start`.
    pub fn start(&mut self, host: &'static str, mode: &str) {
        let machine = self.folder.path().join(host);
        let address = |port: &str| self.addresses[&(host, port)].clone();
        let mut command = self.file.command(host, mode, &machine, address);
        command.args(&self.options);
        let server = Server::start(host, &command, &machine).unwrap();
        assert!(self.servers.insert(host, server).is_none(), "{host} runs already");
    }

    /// Starts all listed hosts, and waits until they are ready.
    pub fn start_all(&mut self, mode: &str) {
        for host in self.listed.clone() {
            self.start(host, mode);
        }
        for host in self.listed.clone() {
            self.await_ready(host);
        }
    }

    pub fn stop(&mut self, host: &str) {
        let mut server = self.servers.remove(host).unwrap();
        assert!(server.stop().unwrap().success(), "{}", server.log().unwrap());
    }

    pub fn stop_all(&mut self) {
        for host in self.listed.clone() {
            self.stop(host);
        }
    }

    pub fn kill(&mut self, host: &str) {
        self.servers.remove(host).unwrap().kill().unwrap();
    }

    /// Waits until a server has ended with the status of a permanent failure, and returns its log.
    pub fn await_refusal(&mut self, host: &str) -> String {
        let server = self.servers.get_mut(host).unwrap();
        until("the server has ended", || !server.is_running().unwrap());
        assert_eq!(server.wait().unwrap().code(), Some(3));
        self.servers.remove(host).unwrap().log().unwrap()
    }

    /// Removes the folder of the member on a host.
    pub fn empty_folder(&self, host: &str) {
        fs::remove_dir_all(self.data(host, host)).unwrap();
    }

    /// Sends SIGHUP to all servers, and waits until they have read their files.
    pub fn reload(&self) {
        for server in self.servers.values() {
            let reloads = || server.log().unwrap().matches("is read again").count();
            let before = reloads();
            server.hang_up().unwrap();
            until("the files are read again", || reloads() > before);
        }
    }

    pub fn page(&self, host: &'static str, path: &str) -> String {
        page(&self.addresses[&(host, "9101")], path).unwrap_or_default()
    }

    /// Waits until a server answers clients, even if it has no quorum.
    pub fn await_listening(&self, host: &'static str) {
        until(&format!("{host} listens"), || self.ask::<()>(host, "PING").is_ok());
    }

    pub fn await_ready(&mut self, host: &'static str) {
        until(&format!("{host} is ready"), || {
            assert!(self.servers.get_mut(host).unwrap().is_running().unwrap(), "{host} has ended");
            self.page(host, "/ready").contains("accept messages")
                && self.ask::<()>(host, "DBSIZE").is_ok()
        });
    }

    /// Sends a server one command, whose words are separated by blanks.
    pub fn ask<T: FromRedisValue>(&self, host: &'static str, line: &str) -> RedisResult<T> {
        let mut words = line.split(' ');
        let mut command = cmd(words.next().unwrap());
        command.arg(words.collect::<Vec<_>>());
        command.query(&mut log_in(self.client_port(host), &self.password)?)
    }

    /// Returns the lines of `MEMBER LIST`.
    pub fn members(&self, asked: &'static str) -> Vec<String> {
        self.ask(asked, "MEMBER LIST").unwrap()
    }

    /// Returns the full name of the only member on a host, from `MEMBER LIST`.
    pub fn member_on(&self, host: &str, asked: &'static str) -> String {
        let members = self.members(asked);
        let names = members.iter().map(|line| line.split(' ').next().unwrap());
        let names: Vec<&str> = names.filter(|name| name.starts_with(host)).collect();
        assert_eq!(names.len(), 1, "{members:?}");
        names[0].to_owned()
    }

    /// Sends `MEMBER ADD` as soon as the server on `host` listens, and waits until it votes.
    pub fn add(&mut self, host: &'static str, asked: &'static str) {
        self.await_listening(host);
        let addition = format!("MEMBER ADD {host} {}", self.peer_address(host));
        let name: String = self.ask(asked, &addition).unwrap();
        let is_voter = |line: &String| line.starts_with(&name) && !line.contains("learner");
        until("it votes", || self.members(asked).iter().any(is_voter));
        self.await_ready(host);
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for (host, server) in &self.servers {
                println!("---- {host}\n{}", server.log().unwrap_or_default());
            }
        }
    }
}
