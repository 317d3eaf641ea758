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
const MOVES: usize = 10;
const ROWS_FOR_MOVE: usize = 5;

/// The time after which the test takes the cluster for stuck.
const DEADLINE: Duration = Duration::from_secs(240);

fn start(name: &str, folder: &Path) -> Fallible<Server> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_table"));
    command.args(["table.toml", "node", name, "data"]).current_dir(folder);
    Ok(Server::start(name, &command, folder)?)
}

/// Moves the table back and forth while rows are written. One node ends during each move.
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
            // A node that is stopped stores its state, and one that is killed does not.
            if round < NODES.len() {
                server.stop()?;
            } else {
                server.kill()?;
            }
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

    // The folders have the whole run, on which evc judges the invariant.
    let specification = concat!(env!("CARGO_MANIFEST_DIR"), "/table.evml");
    let log = ["log", "data", specification, "--config", "table.toml", "--trace", "run.jsonl"];
    assert!(output_of_evc(&log, folder.path())?.contains("a snapshot after"));
    let replay = ["sim", specification, "--config", "table.toml", "--replay", "run.jsonl"];
    let report = output_of_evc(&replay, folder.path())?;
    assert!(report.contains("invariant one_holder: held"), "{report}");
    Ok(())
}

/// Runs the evc of this repository in a folder, and returns its output.
fn output_of_evc(arguments: &[&str], folder: &Path) -> Fallible<String> {
    let name = format!("evc{}", std::env::consts::EXE_SUFFIX);
    let evc = Path::new(env!("CARGO_BIN_EXE_table")).with_file_name(name);
    let ended = Command::new(evc).args(arguments).current_dir(folder).output()?;
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
    Ok(String::from_utf8(ended.stdout)?)
}
