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

#[test]
fn a_copy_is_exempt_only_if_it_is_small_or_always_sent() {
    let has_note = |name: &str, handler: &str| {
        let text = format!(
            r"input add : Int
              input show : Unit
              output full : Int List
              type Journal = {{entries : Int List; kept : Int List}}
              process Journal = \slf. {{entries := []; kept := []}}
                on show slf () s = {{full'send slf s.kept}}
                on add slf n s = let longer = s.entries ++ [n] in {handler} ;;
              main Journal"
        );
        let folder = folder(&format!("copy-note-{name}"));
        fs::write(folder.join("journal.evml"), text).expect("the folder is writable");
        let Ended { status, err, .. } =
            run_in(&folder, &["build", "journal.evml", "--emit", "rust"]);
        assert_eq!(status, Some(0), "{err}");
        err.contains("note[EV0323]")
    };
    let rare_send =
        "if length longer > 99 then (s, {full'send slf longer}) else {s with entries := longer}";
    assert!(has_note("rare", rare_send));
    assert!(!has_note("always", "({s with entries := longer}, {full'send slf longer})"));
    assert!(has_note("many", "{entries := longer; kept := take 100000 longer}"));
    assert!(!has_note("first", "{entries := longer; kept := take 2 longer}"));
    assert!(!has_note("last", "{entries := longer; kept := drop (length longer - 2) longer}"));
}
