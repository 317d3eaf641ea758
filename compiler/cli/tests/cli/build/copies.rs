//! The notes of `evc build` about the collections that events copy.

use std::fs;

use crate::command::{Ended, folder, run_in};

const DISCARDS_A_VERSION: &str = r"specification journal
input add : Int
process Journal = \slf. []
  on add slf n entries =
    let longer = entries ++ [n] in if length longer > 1000 then entries else longer ;;
output size : Int
main (\slf. \_. \entries. {size'send slf (length entries)}) o (add'base, Journal'state)
";

#[test]
fn a_copy_gets_a_note_that_leaves_the_status_alone() {
    let folder = folder("copy-note");
    fs::write(folder.join("journal.evml"), DISCARDS_A_VERSION).expect("the folder is writable");
    for product in [&["--emit", "rust"][..], &["--no-compile"]] {
        let arguments = [&["build", "journal.evml", "--message-format", "short"], product].concat();
        let Ended { status, err, .. } = run_in(&folder, &arguments);
        assert_eq!(status, Some(0), "{err}");
        let notes: Vec<_> = err.lines().filter(|line| line.contains("note[EV0323]")).collect();
        let expected = "journal.evml:5:18: note[EV0323]: each event that gets here copies a whole \
                        list or bag of `Journal`";
        assert_eq!(notes, [expected]);
    }
}
