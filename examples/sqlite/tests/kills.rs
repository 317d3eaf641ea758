//! No acknowledged row is lost while the table moves and real processes are killed.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use evc_cluster::{Addresses, Server};
use evc_net::Config;
use sqlite_table::messages::{Fallible, Rows};
use sqlite_table::store::Store;
use sqlite_table::user::User;

const NODES: [&str; 3] = ["ctl", "a", "b"];
const MOVES: usize = 6;
const ROWS_FOR_MOVE: usize = 5;

/// The time after which the test takes the cluster for stuck.
const DEADLINE: Duration = Duration::from_secs(240);

fn start(name: &str, folder: &Path) -> Fallible<Server> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_table"));
    command.args(["table.toml", "node", name, "data"]).current_dir(folder);
    Ok(Server::start(name, &command, folder)?)
}

/// Moves the table back and forth while rows are written. One node is killed during each move.
async fn move_with_kills(folder: &Path) -> Fallible<BTreeSet<String>> {
    let mut servers: Vec<Server> =
        NODES.iter().map(|name| start(name, folder)).collect::<Fallible<_>>()?;
    let user = User::connect(&Config::read(&folder.join("table.toml"))?).await?;
    let mut keys = BTreeSet::new();
    for round in 0..MOVES {
        let writing = async {
            for number in 0..ROWS_FOR_MOVE {
                let key = format!("{round}-{number}");
                user.put(&(key.clone(), "value".to_owned())).await?;
                keys.insert(key);
            }
            Ok(())
        };
        let killing = async {
            // The kills fall into different phases of their moves.
            tokio::time::sleep(Duration::from_millis(4 * round as u64)).await;
            let server = servers.get_mut(round % NODES.len()).ok_or("there is no such node")?;
            server.kill()?;
            *server = start(server.name(), folder)?;
            Ok(())
        };
        let target = if round % 2 == 0 { "b" } else { "a" };
        tokio::try_join!(writing, user.relocate(target), killing)?;
    }
    Ok(keys)
}

#[tokio::test]
async fn no_acknowledged_row_is_lost() -> Fallible {
    let folder = tempfile::tempdir()?;
    let addresses = Addresses::fresh(include_str!("../table.toml"))?;
    std::fs::write(folder.path().join("table.toml"), addresses.text())?;
    let acknowledged = tokio::time::timeout(DEADLINE, move_with_kills(folder.path())).await??;

    // After an even number of moves, the table is at `a` again.
    let file = Store::open(&folder.path().join("data/a.sqlite"))?.to_json()?;
    let file: serde_json::Value = serde_json::from_str(&file)?;
    let rows: Rows = serde_json::from_value(file["rows"].clone())?;
    assert_eq!(rows.into_iter().map(|(key, _)| key).collect::<BTreeSet<_>>(), acknowledged);
    assert_eq!(file["epoch"], MOVES);
    Ok(())
}
