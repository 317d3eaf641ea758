//! Texts that include each other.

use std::path::PathBuf;

use lsp_server::{Message, Response};
use serde_json::{Value, json};

use super::kit::{Editor, able, cursor, edited};
use crate::address::Address;

const ECHO: &str = "specification echo
parameter client : Loc
input ask : Int
output told : Int
let reply slf n = {told'send client n} ;;
main reply o (ask'base)
";

const BOTH: &str = "specification both
parameter nodes : Loc Bag
parameter user : Loc
include echo where client = user
main echo_main @ nodes
";

/// A folder with texts, which is deleted after the test.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str, files: &[(&str, &str)]) -> Self {
        let path = std::env::temp_dir().join(format!("evc-lsp-{name}-{}", std::process::id()));
        std::fs::create_dir_all(&path).unwrap();
        for (file, text) in files {
            std::fs::write(path.join(file), text).unwrap();
        }
        Self(path)
    }

    fn uri(&self, file: &str) -> String {
        Address::from_path(&self.0.join(file)).as_str().to_owned()
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

fn errors(found: &Value) -> usize {
    let found = found["diagnostics"].as_array().unwrap();
    found.iter().filter(|found| found["severity"] == 1).count()
}

#[test]
fn texts_follow_what_they_include() {
    let folder = Folder::new("follow", &[("both.evml", BOTH)]);
    let editor = Editor::ready(&["utf-8"]);
    let both = folder.uri("both.evml");
    let echo = folder.uri("echo.evml");
    editor.open_at(&both, BOTH);
    assert!(errors(&editor.told("textDocument/publishDiagnostics")) > 0, "there is no `echo`");
    // The included text is opened in the editor, changed there, and closed again.
    editor.open_at(&echo, ECHO);
    let next = || {
        let shown = [0, 1].map(|_| editor.told("textDocument/publishDiagnostics"));
        assert_eq!(shown[0]["uri"], echo, "where somebody types is looked first");
        let of = |uri: &str| errors(shown.iter().find(|shown| shown["uri"] == uri).unwrap());
        (of(&both), of(&echo))
    };
    assert_eq!(next(), (0, 0));
    let text = ECHO.replace("client : Loc", "client : Int");
    let changes = json!([{ "text": text }]);
    let document = json!({ "uri": echo, "version": 2 });
    let params = json!({ "textDocument": document, "contentChanges": changes });
    editor.tell("textDocument/didChange", params);
    let (of_both, of_echo) = next();
    assert!(of_both > 0 && of_echo > 0);
    editor.tell("textDocument/didClose", json!({ "textDocument": { "uri": echo } }));
    assert_eq!(editor.told("textDocument/publishDiagnostics")["uri"], echo);
    assert!(errors(&editor.told("textDocument/publishDiagnostics")) > 0, "not on the disk");
    std::fs::write(folder.0.join("echo.evml"), ECHO).unwrap();
    let changes = json!({ "changes": [{ "uri": echo, "type": 1 }] });
    editor.tell("workspace/didChangeWatchedFiles", changes);
    assert_eq!(errors(&editor.told("textDocument/publishDiagnostics")), 0, "on the disk");
    editor.leave();
}

#[test]
fn a_proof_has_the_names_of_its_specification() {
    let folder = Folder::new("proof", &[("echo.evml", ECHO)]);
    for (claim, expected) in [
        ("was-sent ask'base client n", 0),
        ("was-sent asked'base client n", 1),
        ("was-sent ask'base n client", 1),
    ] {
        let editor = Editor::ready(&["utf-8"]);
        let proof = format!("let asked = forall n : Int. {claim} ;;\nguarantee asked\n");
        editor.open_at(&folder.uri("echo.proof"), &proof);
        let shown = editor.told("textDocument/publishDiagnostics");
        assert_eq!(errors(&shown).min(1), expected, "{claim}: {shown}");
        editor.leave();
    }
}

#[test]
fn a_proof_is_formatted_and_completed_with_its_specification() {
    let specification = ECHO.replace("main", "type Point = {across : Int; down : Int}\nmain");
    let folder = Folder::new("edited proof", &[("echo.evml", &specification)]);
    let mut editor = Editor::ready(&["utf-8"]);
    let uri = folder.uri("echo.proof");
    let proof = "let  left p = p.across ;;\nlet it = left ;;\n";
    editor.open_at(&uri, proof);
    let options = json!({ "tabSize": 2, "insertSpaces": true });
    let params = json!({ "textDocument": { "uri": uri }, "options": options });
    let edits = editor.answer("textDocument/formatting", params);
    assert!(edited(proof, &edits).starts_with("let left p = p.across ;;\n"), "{edits}");
    let position = json!({ "line": 1, "character": 9 });
    let params = json!({ "textDocument": { "uri": uri }, "position": position });
    let proposals = editor.answer("textDocument/completion", params).to_string();
    for name in ["left", "reply", "ask'base", "ghost", "was-sent"] {
        assert!(proposals.contains(&format!("\"label\":\"{name}\"")), "{name}");
    }
    editor.leave();
}

#[test]
fn names_are_followed_through_all_texts() {
    let files = [("both.evml", BOTH), ("echo.evml", ECHO)];
    let folder = Folder::new("names", &files);
    let mut editor = Editor::in_folder(&["utf-8"], folder.uri("").trim_end_matches('/').into());
    let both = folder.uri("both.evml");
    let echo = folder.uri("echo.evml");
    editor.open_at(&both, BOTH);
    let at = |uri: &str, text: &str, place: &str| {
        let position = cursor(&text.replacen(place, &format!("{place}$0"), 1));
        json!({ "textDocument": { "uri": uri }, "position": position })
    };
    let found = editor.answer("textDocument/definition", at(&both, BOTH, "where cli"));
    assert_eq!((&found["uri"], &found["range"]["start"]["line"]), (&json!(echo), &json!(1)));
    let found = editor.answer("textDocument/definition", at(&both, BOTH, "include ec"));
    assert_eq!(found["uri"], echo);
    // The text that sets this parameter is unknown to the included one.
    let mut params = at(&echo, ECHO, "parameter cli");
    params["newName"] = "reader".into();
    let answer = editor.answer("textDocument/rename", params);
    let changed = edited(BOTH, &answer["changes"][&both]);
    assert!(changed.contains("where reader = user"), "{answer}");
    let changed = edited(ECHO, &answer["changes"][&echo]);
    assert!(changed.contains("parameter reader") && changed.contains("told'send reader"));
    // Symbols are found in texts that are not open, and parameters are proposed.
    let found = editor.answer("workspace/symbol", json!({ "query": "RPL" }));
    assert_eq!(found[0]["location"]["uri"], echo, "{found}");
    let found = editor.answer("textDocument/completion", at(&both, BOTH, "where "));
    assert_eq!(found[0]["label"], "client", "{found}");
    assert_eq!(found.as_array().unwrap().len(), 1);
    editor.leave();
}

const VOTING: &str = "specification voting
parameter acceptors : Loc Bag
(** One vote. *)
action vote : Int
enable vote from Prior(vote'base) ? (\\slf. {1}) ;;
main Null @ acceptors
";

const PAXOS: &str = "specification paxos
parameter nodes : Loc Bag
input accept : Int
refines voting where acceptors = nodes with vote from accept'base ;;
";

#[test]
fn a_refinement_knows_the_actions_of_the_other_text() {
    let folder = Folder::new("refines", &[("paxos.evml", PAXOS), ("voting.evml", VOTING)]);
    let mut editor = Editor::in_folder(&["utf-8"], folder.uri("").trim_end_matches('/').into());
    let paxos = folder.uri("paxos.evml");
    let voting = folder.uri("voting.evml");
    editor.open_at(&paxos, PAXOS);
    assert_eq!(errors(&editor.told("textDocument/publishDiagnostics")), 0);
    let at = |uri: &str, text: &str, place: &str| {
        let position = cursor(&text.replacen(place, &format!("{place}$0"), 1));
        json!({ "textDocument": { "uri": uri }, "position": position })
    };
    let found = editor.answer("textDocument/definition", at(&paxos, PAXOS, "with vo"));
    assert_eq!((&found["uri"], &found["range"]["start"]["line"]), (&json!(voting), &json!(3)));
    let found = editor.answer("textDocument/definition", at(&paxos, PAXOS, "refines vo"));
    assert_eq!(found["uri"], voting);
    let found = editor.answer("textDocument/hover", at(&paxos, PAXOS, "with vo")).to_string();
    assert!(found.contains("action vote : Int") && found.contains("One vote."), "{found}");
    let found = editor.answer("textDocument/hover", at(&paxos, PAXOS, "refines vo")).to_string();
    assert!(found.contains("refines voting"), "{found}");
    let found = editor.answer("textDocument/completion", at(&paxos, PAXOS, "where "));
    assert_eq!(found[0]["label"], "acceptors", "{found}");
    let mut params = at(&voting, VOTING, "enable vo");
    params["newName"] = "cast".into();
    let answer = editor.answer("textDocument/rename", params);
    let changed = edited(PAXOS, &answer["changes"][&paxos]);
    assert!(changed.contains("with cast from accept'base"), "{answer}");
    let changed = edited(VOTING, &answer["changes"][&voting]);
    assert!(changed.contains("action cast : Int\nenable cast from Prior(cast'base)"), "{changed}");
    editor.leave();
}

/// Ways in which editors encode the URI of a folder: with more or fewer escapes, in either case.
fn spellings(uri: &str) -> [String; 3] {
    let small = uri.replace("%C3%B6%C3%9F", "%c3%b6%c3%9f").replace("%2B", "%2b");
    [uri.replace("%2B", "+"), uri.to_owned(), small]
}

/// Editors differ in which characters of a path they encode, and some encode folders and texts
/// differently.
#[test]
fn a_name_changes_in_texts_that_are_not_open() {
    let folder = Folder::new("gr\u{f6}\u{df}e c++", &[("both.evml", BOTH), ("echo.evml", ECHO)]);
    for root in spellings(folder.uri("").trim_end_matches('/')) {
        for echo in spellings(&folder.uri("echo.evml")) {
            let mut editor = Editor::in_folder(&["utf-8"], root.as_str().into());
            editor.open_at(&echo, ECHO);
            assert_eq!(editor.told("textDocument/publishDiagnostics")["uri"], echo);
            let position = cursor(&ECHO.replacen("cli", "cli$0", 1));
            let document = json!({ "uri": echo });
            let place = json!({ "textDocument": document, "position": position, "newName": "you" });
            let answer = editor.answer("textDocument/rename", place);
            let both = format!("{root}/both.evml");
            assert!(
                edited(BOTH, &answer["changes"][&both]).contains("where you = user"),
                "{answer}"
            );
            assert!(edited(ECHO, &answer["changes"][&echo]).contains("parameter you"), "{answer}");
            editor.leave();
        }
    }
}

/// An included text may be in a sibling folder, so its path contains `..`.
#[test]
fn an_included_text_is_the_one_that_the_editor_holds() {
    let folder = Folder::new("beside", &[]);
    let both = folder.uri("both/both.evml");
    let echo = folder.uri("echo/echo.evml");
    let editor = Editor::ready(&["utf-8"]);
    editor.open_at(&echo, ECHO);
    assert_eq!(errors(&editor.told("textDocument/publishDiagnostics")), 0);
    editor.open_at(&both, BOTH);
    let shown = editor.told("textDocument/publishDiagnostics");
    assert_eq!((&shown["uri"], errors(&shown)), (&json!(both), 0), "{shown}");
    editor.leave();
}

#[test]
fn a_folder_that_is_closed_is_forgotten() {
    let folder = Folder::new("c++ closed", &[("echo.evml", ECHO)]);
    let [plain, encoded, _] = spellings(folder.uri("").trim_end_matches('/'));
    let mut editor = Editor::in_folder(&["utf-8"], plain.into());
    let symbols = |editor: &mut Editor| {
        let found = editor.answer("workspace/symbol", json!({ "query": "reply" }));
        found.as_array().unwrap().len()
    };
    assert_eq!(symbols(&mut editor), 1);
    let removed = json!([{ "uri": encoded, "name": "c++" }]);
    let event = json!({ "event": { "added": [], "removed": removed } });
    editor.tell("workspace/didChangeWorkspaceFolders", event);
    assert_eq!(symbols(&mut editor), 0);
    editor.leave();
}

#[test]
fn an_editor_that_watches_files_is_asked_to() {
    let folder = Folder::new("watched", &[("echo.evml", ECHO)]);
    let mut capabilities = able(&["utf-8"]);
    capabilities["workspace"] = json!({ "didChangeWatchedFiles": { "dynamicRegistration": true } });
    let mut editor = Editor::able(capabilities, folder.uri("").into());
    let Message::Request(asked) = editor.next() else { panic!("it asks") };
    assert_eq!(asked.method, "client/registerCapability");
    let registration = &asked.params["registrations"][0];
    assert_eq!(registration["method"], "workspace/didChangeWatchedFiles");
    let pattern = registration["registerOptions"]["watchers"][0]["globPattern"].as_str().unwrap();
    assert!(pattern.starts_with("**/*.{evml,"), "{pattern}");
    let answer = Response::new_ok(asked.id, Value::Null);
    editor.connection.sender.send(answer.into()).unwrap();
    assert_eq!(editor.answer("workspace/symbol", json!({ "query": "reply" }))[0]["name"], "reply");
    editor.leave();
}

/// Some editors do not report changed files, such as Neovim on Linux. Then the server checks
/// itself.
#[test]
fn changes_on_the_disk_are_noticed_without_the_editor() {
    let folder = Folder::new("unwatched", &[("both.evml", BOTH)]);
    let editor = Editor::ready(&["utf-8"]);
    editor.open_at(&folder.uri("both.evml"), BOTH);
    assert!(errors(&editor.told("textDocument/publishDiagnostics")) > 0, "there is no `echo`");
    std::fs::write(folder.0.join("echo.evml"), ECHO).unwrap();
    assert_eq!(errors(&editor.told("textDocument/publishDiagnostics")), 0);
    std::fs::write(folder.0.join("echo.evml"), ECHO.replace("client : Loc", "client : Int"))
        .unwrap();
    // The server may have read the file while it was being written.
    while errors(&editor.told("textDocument/publishDiagnostics")) == 0 {}
    editor.leave();
}
