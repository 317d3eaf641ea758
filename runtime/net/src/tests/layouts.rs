//! One version takes over from itself if its state has another layout, as with another compiler.

use evc_runtime::saved::{self, Storage};
use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Effects, Fault, Loc, Process, Value};

use super::data::Folder;
use super::kit::{Messages, Msg, config, msg};
use crate::Directory;
use crate::journal::entry::Entry;
use crate::journal::restore::Restorer;
use crate::journal::{self, Reopened};

/// A process that counts its restarts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Lives {
    shape: &'static str,
    restarts: i64,
}

impl Process for Lives {
    type Msg = Msg;

    fn step(&mut self, received: Msg, _: &mut Effects<Msg>) -> Result<(), Fault> {
        self.restarts += i64::from(received == msg("evc restarted", 0));
        Ok(())
    }

    fn storage(&self) -> Storage {
        let lines = ["version 7", "machine main", "  state Restarts : Int"];
        Storage::new(1, &[self.shape]).described(&lines, &[])
    }

    fn save(&self, out: &mut Vec<u8>) {
        // It has begun, and has not halted.
        saved::save([&true, &false, &self.restarts], out);
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        assert_eq!([input.take_bool()?, input.take_bool()?], [true, false]);
        self.restarts = saved::load(input)?;
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![("restarts".into(), Value::Int(self.restarts))]
    }
}

#[tokio::test]
async fn a_killed_node_restarts_once_before_its_state_gets_another_layout() {
    let folder = Folder::new("layouts");
    let schema = &Messages::with_restarts();
    let config = &config();
    let open = |shape| {
        let process = Lives { shape, restarts: 0 };
        let restorer = Restorer { at: Loc::new("a"), config, schema, process, predecessor: None };
        journal::open_and_recover(
            &folder.0,
            restorer,
            super::kit::opening(&Directory::from_config(config)),
        )
        .unwrap()
    };
    let Reopened { mut journal, snapshot, .. } = open("first : Int");
    let state = snapshot.to_bytes(schema);
    journal.save_snapshot(None, |_| state);
    while journal.is_saving() {
        journal.changed().await;
    }
    journal.record(schema, &Entry::Action(&msg("act", 1)));
    drop(journal.close().await.unwrap());
    for shape in ["second : Int", "third : Int"] {
        let Reopened { journal, snapshot, has_taken_over, .. } = open(shape);
        assert_eq!((has_taken_over, snapshot.process.restarts), (true, 1));
        journal.discard().await.unwrap();
    }
}
