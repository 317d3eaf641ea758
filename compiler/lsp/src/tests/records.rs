//! Fields: their completion, and their renaming.

use serde_json::json;

use super::kit::{CURSOR, Editor, URI, cursor, edited};

const HEAD: &str = "specification s
type Server = {term : Int; leader : Loc}
input vote : {round : Int; voter : Loc}
variable s : Server
";

fn proposed(editor: &mut Editor, text: &str) -> Vec<String> {
    let found = editor.at_cursor("textDocument/completion", &format!("{HEAD}{text}"));
    let found = found.as_array().unwrap();
    found.iter().map(|item| item["label"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn the_fields_of_a_record_follow_its_dot() {
    let mut editor = Editor::ready(&["utf-8"]);
    assert_eq!(proposed(&mut editor, "let f s = s.te$0 + 1 ;;"), ["term", "leader"]);
    // The declaration is not complete, but an earlier one has the name.
    assert_eq!(proposed(&mut editor, "let g s = s ;;\nlet f s = (s.$0"), ["term", "leader"]);
    assert_eq!(proposed(&mut editor, "let f m = (m.$0"), ["leader", "round", "term", "voter"]);
    for other in ["let f = \\x.$0", "let f x = x .$0"] {
        assert!(proposed(&mut editor, other).contains(&"if".to_owned()), "{other}");
    }
    editor.leave();
}

#[test]
fn a_name_in_the_short_form_is_a_field_and_a_variable() {
    let mut editor = Editor::ready(&["utf-8"]);
    let mut renamed = |marked: &str| {
        let marked = format!("{HEAD}{marked}");
        let text = marked.replace(CURSOR, "");
        editor.open(&text);
        let position = cursor(&marked);
        let params =
            json!({ "textDocument": { "uri": URI }, "position": position, "newName": "t" });
        edited(&text, &editor.answer("textDocument/rename", params)["changes"][URI])
    };
    assert_eq!(
        renamed("let f s term = {s with term} ;;\nlet g {term; leader} s = term + s.ter$0m ;;"),
        HEAD.replace("term", "t")
            + "let f s term = {s with t := term} ;;\nlet g {t := term; leader} s = term + s.t ;;"
    );
    assert_eq!(
        renamed("let f s ter$0m = {s with term} ;;"),
        format!("{HEAD}let f s t = {{s with term := t}} ;;")
    );
    editor.leave();
}
