//! The store takes each step of its stand-in, and a store with a mistake does not.

use std::path::{Path, PathBuf};

use evc_net::{Drive, DriveError};
use rusqlite::Connection;
use sqlite_table::messages::{self, Messages};
use sqlite_table::store::{Store, handle};

/// Returns the evc of this repository. In your project, `Drive` finds evc on the PATH.
fn evc() -> PathBuf {
    let name = format!("evc{}", std::env::consts::EXE_SUFFIX);
    Path::new(env!("CARGO_BIN_EXE_table")).with_file_name(name)
}

/// Opens a file that does not wait for the disk: the test restarts the store, not the machine.
fn connect(folder: &Path) -> rusqlite::Result<Connection> {
    let connection = Connection::open(folder.join("rows.sqlite"))?;
    connection.execute_batch("PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY")?;
    Ok(connection)
}

#[test]
fn the_store_takes_each_step_of_its_stand_in() -> Result<(), DriveError> {
    let report = Drive::new("model.evml", |folder| Store::new(connect(folder)?))
        .evc(evc())
        .nodes(["da", "db"])
        .state("Database", Store::to_json)
        .run(&Messages::new(), handle)?;
    assert!(!report.contains("left out"), "{report}");
    Ok(())
}

#[test]
fn an_error_of_the_store_names_its_question() {
    let drive = Drive::new("model.evml", |folder| Store::new(connect(folder)?));
    let failing = |_: &mut Store, _| Err::<Option<_>, _>("the disk is full");
    let error = drive.evc(evc()).nodes(["da"]).run(&Messages::new(), failing).unwrap_err();
    let text = error.to_string();
    assert!(text.starts_with(r#"there is no answer to {"receives":"#), "{text}");
    assert!(text.ends_with(": the disk is full"), "{text}");
}

#[test]
fn a_missing_evc_is_an_error() {
    let drive = Drive::new("model.evml", |folder| Store::new(connect(folder)?));
    let ended = drive.evc("no-such-evc").nodes(["da"]).run(&Messages::new(), handle);
    assert!(matches!(ended, Err(DriveError::NotStarted { .. })), "{ended:?}");
}

/// Declares a test for each copy of the store with a mistake, which `build.rs` has written.
macro_rules! mistakes_are_found {
    ($($name:ident),+ $(,)?) => {$(
        #[test]
        fn $name() {
            #[allow(dead_code, unreachable_pub, reason = "the test needs only a part of the store")]
            mod store {
                include!(concat!(env!("OUT_DIR"), "/", stringify!($name), ".rs"));
            }
            let new_drive = || {
                let open = |folder: &Path| store::Store::new(connect(folder)?);
                Drive::new("model.evml", open).evc(evc()).nodes(["da", "db"])
            };
            for drive in [new_drive(), new_drive().state("Database", store::Store::to_json)] {
                let error = drive.run(&Messages::new(), store::handle).unwrap_err().to_string();
                assert!(error.contains("the program differs from the specification"), "{error}");
            }
        }
    )+};
}

mistakes_are_found!(
    load_repeats,
    load_ignores_epoch,
    write_ignores_seal,
    dump_ignores_epoch,
    write_does_not_commit,
    restart_loses_seal,
    write_keeps_old_value,
    load_keeps_seal,
);

#[allow(dead_code, unreachable_pub, reason = "the test needs only a part of the store")]
mod forgetful {
    include!(concat!(env!("OUT_DIR"), "/dump_forgets_epoch.rs"));
}

/// In the model's runs, no later order depends on the epoch of a dump. So no reply shows its loss.
#[test]
fn a_mistake_that_changes_no_reply_is_found_in_the_state() -> Result<(), DriveError> {
    let new_drive = || {
        let open = |folder: &Path| forgetful::Store::new(connect(folder)?);
        Drive::new("model.evml", open).evc(evc()).nodes(["da", "db"])
    };
    let report = new_drive().run(&Messages::new(), forgetful::handle)?;
    assert!(report.contains("left out: the state `Database`"), "{report}");
    let with_state = new_drive().state("Database", forgetful::Store::to_json);
    let error = with_state.run(&Messages::new(), forgetful::handle).unwrap_err().to_string();
    assert!(error.contains("da has Database.epoch = 0"), "{error}");
    Ok(())
}
