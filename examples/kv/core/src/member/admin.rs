//! The commands for operators: members, status and backups.

use evc_log::{ChangeError, Status};

use super::Member;
use crate::order::Failure;
use crate::resp::Reply;

const USAGE: &str = "ERR expected MEMBER LIST, MEMBER ADD name address, MEMBER REMOVE name or \
                     MEMBER LEAD name";

/// Converts the error of a membership change to an error reply.
fn change_error_reply(error: ChangeError) -> Reply<'static> {
    Reply::Error(match error {
        ChangeError::Call(error) => Failure::from(error).to_string(),
        ChangeError::Unknown => format!("UNKNOWN {error}"),
        error => format!("ERR {error}"),
    })
}

/// Returns the reply to `MEMBER LIST`: one line per member with its name, address and role, and its
/// lag if this server leads. For example, `s2 127.0.0.1:7002 voter lag=0`.
fn member_list_reply(status: &Status) -> Reply<'static> {
    let line = |member: &evc_log::Member| {
        let role = match member.votes {
            _ if status.leader.as_ref() == Some(&member.name) => "leader",
            true => "voter",
            false => "learner",
        };
        let lag = member.lag.map(|lag| format!(" lag={lag}")).unwrap_or_default();
        let address = member.address.as_deref().unwrap_or("?");
        Reply::Text(format!("{} {address} {role}{lag}", member.name))
    };
    Reply::Array(status.members.iter().map(line).collect())
}

impl Member {
    /// Executes `MEMBER LIST`, `ADD`, `REMOVE` or `LEAD` with `arguments`, and returns the reply.
    pub async fn administer(&self, arguments: &[&[u8]]) -> Reply<'static> {
        let words: Vec<_> = arguments.iter().map(|word| String::from_utf8_lossy(word)).collect();
        let Some((verb, words)) = words.split_first() else {
            return Reply::Error(USAGE.to_owned());
        };
        let done = match (&*verb.to_lowercase(), words) {
            ("list", []) => return member_list_reply(&self.log.status()),
            ("add", [name, address]) => {
                return match self.log.add(name, address).await {
                    Ok(name) | Err(ChangeError::CatchingUp(name)) => Reply::Text(name),
                    Err(error) => change_error_reply(error),
                };
            }
            ("remove", [name]) => self.log.remove(name).await,
            ("lead", [name]) => self.log.transfer(name).await,
            _ => return Reply::Error(USAGE.to_owned()),
        };
        done.map_or_else(change_error_reply, |()| Reply::Done("OK"))
    }

    /// Returns the `# Raft` section of the reply to `INFO`.
    pub fn info(&self) -> String {
        let Status { name, term, leader, applied, command_version, .. } = self.log.status();
        let leader = leader.unwrap_or_default();
        format!(
            "# Raft\r\nname:{name}\r\nleader:{leader}\r\nterm:{term}\r\napplied:{applied}\r\n\
             command_version:{command_version}\r\n"
        )
    }

    /// Executes `SAVE`, which writes a backup with all acknowledged writes, and returns the reply.
    /// `SAVE LOCAL` writes only what this server has applied, and needs no quorum.
    pub async fn save(&self, arguments: &[&[u8]]) -> Reply<'static> {
        let confirmed = match arguments {
            [] => self.log.read(|_| ()).await,
            [local] if local.eq_ignore_ascii_case(b"local") => Ok(()),
            _ => return Reply::Error("ERR expected SAVE or SAVE LOCAL".to_owned()),
        };
        if let Err(error) = confirmed {
            return Reply::Error(Failure::from(error).to_string());
        }
        let path = self.backup.lock().await;
        match self.log.local_backup(&*path).await {
            Ok(_) => Reply::Done("OK"),
            Err(error) => Reply::Error(format!("ERR {error}")),
        }
    }
}
