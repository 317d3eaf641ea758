//! Requests that editors send while the user types.

use serde_json::{Value, json};

use super::kit::{CURSOR, Editor, URI, cursor, edited, range};

const HEAD: &str = "specification s
parameter nodes : Loc Bag
(** A question. *)
input ask : Loc * Int
output answer : Int
let twice n = 2 * n ;;
";

/// The labels of the completion items at the cursor.
fn proposed(editor: &mut Editor, text: &str) -> Vec<String> {
    let found = editor.at_cursor("textDocument/completion", text);
    let found = found.as_array().unwrap();
    found.iter().map(|item| item["label"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn completion_knows_what_is_in_scope() {
    let mut editor = Editor::ready(&["utf-8"]);
    let text =
        format!("{HEAD}let f slf (who, n) = {{answer'send who (tw$0 n)}} ;;\nlet later = 1 ;;");
    let found = proposed(&mut editor, &text);
    for name in ["slf", "who", "n", "twice", "ask'base", "answer'send", "nodes", "if", "Int"] {
        assert!(found.iter().any(|own| own == name), "{name}: {found:?}");
    }
    for name in ["later", "f", "ask'send"] {
        assert!(found.iter().all(|own| own != name), "{name}");
    }
    let found = proposed(&mut editor, &format!("{HEAD}internal work : Int\nlet f = tw$0 ;;"));
    let undelivered: Vec<_> = found.iter().filter(|it| it.ends_with("'undelivered")).collect();
    assert_eq!(undelivered, ["work'undelivered"]);
    // This also works if the declaration cannot be parsed yet.
    let found = proposed(&mut editor, &format!("{HEAD}let f slf (who, n) = {{answer'send $0"));
    for name in ["slf", "who", "n", "twice", "answer'send"] {
        assert!(found.iter().any(|own| own == name), "{name}: {found:?}");
    }
    editor.leave();
}

#[test]
fn proposals_have_types_and_documentation_and_replace_what_is_written() {
    let mut editor = Editor::ready(&["utf-8"]);
    let text = format!("{HEAD}class C = (\\slf.\\x. {{x}}) o ask'b$0");
    let found = editor.at_cursor("textDocument/completion", &text);
    let all = found.as_array().unwrap();
    let item = |label: &str| all.iter().find(|item| item["label"] == label).unwrap();
    let base = item("ask'base");
    assert_eq!(base["detail"], "(Loc * Int) Class");
    assert!(base["documentation"]["value"].as_str().unwrap().contains("class of its bodies"));
    assert_eq!(base["textEdit"]["range"], range(6, 27, 32));
    assert_eq!(item("twice")["detail"], "Int -> Int");
    // A name of the library is inserted with its import.
    let import = &item("bag-map")["additionalTextEdits"];
    let text = text.replace(CURSOR, "");
    assert!(edited(&text, import).starts_with("specification s\n\nimport bag-map\n"), "{import}");
    editor.leave();
}

#[test]
fn completion_goes_by_what_stands_before() {
    let mut editor = Editor::ready(&["utf-8"]);
    let found = editor.at_cursor("textDocument/completion", "specification s\nimport length ba$0");
    let all = found.as_array().unwrap();
    let map = all.iter().find(|item| item["label"] == "bag-map").unwrap();
    assert!(map["documentation"]["value"].as_str().unwrap().len() > 10, "{map}");
    assert!(all.iter().all(|item| item["label"] != "let" && item["label"] != "Set"));
    let types = proposed(&mut editor, "specification s\nimport type $0");
    assert!(types.contains(&"Set".to_owned()) && !types.contains(&"bag-map".to_owned()));
    let actions = "specification s\naction vote : Int\ninput ask : Int\nenable v$0";
    assert_eq!(proposed(&mut editor, actions), ["vote"]);
    for text in ["let s = \"a$0\" ;;", "(* a$0 *)", "(** a$0 *) let x = 1"] {
        assert_eq!(proposed(&mut editor, text), [""; 0], "{text}");
    }
    editor.leave();
}

#[test]
fn signatures_follow_the_arguments() {
    let mut editor = Editor::ready(&["utf-8"]);
    for (text, active) in [
        ("{answer'send $0}", 0),
        ("{answer'send slf$0}", 0),
        ("{answer'send slf $0", 1),
        ("{answer'send (f (1, 2)) $0 }", 1),
    ] {
        let text = format!("{HEAD}let f slf = {text}");
        let found = editor.at_cursor("textDocument/signatureHelp", &text);
        let signature = &found["signatures"][0];
        let label = signature["label"].as_str().unwrap_or_else(|| panic!("{text}: {found}"));
        assert!(label.starts_with("answer'send : Loc -> Int -> "), "{label}");
        assert_eq!(signature["parameters"][0]["label"], json!([14, 17]));
        assert_eq!(found["activeParameter"], active, "{text}");
    }
    let found = editor.at_cursor("textDocument/signatureHelp", &format!("{HEAD}let f = nodes $0"));
    assert_eq!(found, Value::Null, "no function");
    editor.leave();
}

/// The text after applying the only fix of its first diagnostic, and the fix's title.
fn fixed(editor: &mut Editor, text: &str) -> (String, String) {
    fixed_at(editor, URI, text)
}

/// Like [`fixed`], for a text with another address.
fn fixed_at(editor: &mut Editor, uri: &str, text: &str) -> (String, String) {
    editor.open_at(uri, text);
    let found = editor.told("textDocument/publishDiagnostics");
    let range = found["diagnostics"][0]["range"].clone();
    let context = json!({ "diagnostics": [] });
    let params = json!({ "textDocument": { "uri": uri }, "range": range, "context": context });
    let actions = editor.answer("textDocument/codeAction", params);
    let action = &actions[0];
    let title = action["title"].as_str().unwrap_or_else(|| panic!("{text}: {found}")).to_owned();
    assert_eq!(action["diagnostics"][0]["code"], found["diagnostics"][0]["code"]);
    (edited(text, &action["edit"]["changes"][uri]), title)
}

#[test]
fn findings_with_one_way_out_are_mended() {
    let mut editor = Editor::ready(&["utf-8"]);
    for (wrong, right, title) in [
        ("let a = 1\nlet b = a ;;", "let a = 1 ;;\nlet b = a ;;", "Insert `;;`"),
        ("let abc = 1 ;;\nlet b = abd ;;", "let abc = 1 ;;\nlet b = abc ;;", "Replace with `abc`"),
        ("let f x = [x, 2] ;;", "let f x = [x; 2] ;;", "Replace with `;`"),
        ("let f x = x == 1 ;;", "let f x = x = 1 ;;", "Replace with `=`"),
        ("let f x = (x + 1 ;;", "let f x = (x + 1) ;;", "Insert `)`"),
        (
            "let f x = case x of inl a => a + 1 ;;",
            "let f x = case x of inl a => a + 1 of inr _ => any(()) ;;",
            "Insert `of inr _ => any(())`",
        ),
        (
            "input m : Int\nclass A = m'base ;;\nlet f slf x = {x} ;;\nclass B = A || f o m'base ;;",
            "input m : Int\nclass A = m'base ;;\nlet f slf x = {x} ;;\nclass B = A || (f o m'base) ;;",
            "Put the composition in parentheses, as in `A || (f o (X))`",
        ),
        (
            "input m : Int\nparameter l : Loc Bag\nlet f s x = {x} ;;\nclass B = f o (m'base) @ l ;;",
            "input m : Int\nparameter l : Loc Bag\nlet f s x = {x} ;;\nclass B = (f o (m'base)) @ l ;;",
            "Put the composition in parentheses: `(f o (X, Y)) @ …`",
        ),
        ("let rec f x = f x ;;", "letrec f x = f x ;;", "Replace with `letrec`"),
        ("paramter p : Int", "parameter p : Int", "Replace with `parameter`"),
        ("input a : Int\ninputt b : Int", "input a : Int\ninput b : Int", "Replace with `input`"),
        ("// one\r\nlet a = 1 ;;", "(* one *)\r\nlet a = 1 ;;", "Replace with `(* one *)`"),
        ("let a = 1 /* one */ ;;", "let a = 1 (* one *) ;;", "Replace with `(* one *)`"),
        ("let f a b = a \u{2264} b ;;", "let f a b = a <= b ;;", "Replace with `<=`"),
    ] {
        let (changed, did) = fixed(&mut editor, wrong);
        assert_eq!((changed.as_str(), did.as_str()), (right, title));
    }
    editor.leave();
}

#[test]
fn a_missing_import_is_added_to_a_file_of_eventml() {
    let mut editor = Editor::ready(&["utf-8"]);
    let uri = URI.replace(".evml", ".esh");
    for (head, right) in [
        ("", "import bag-map\n\n"),
        ("specification s\nimport length\n", "specification s\nimport length bag-map\n"),
    ] {
        let text = |head: &str| format!("{head}let f x = bag-map x ;;");
        let expected = (text(right), "Add `import bag-map`".to_owned());
        assert_eq!(fixed_at(&mut editor, &uri, &text(head)), expected);
    }
    editor.leave();
}

#[test]
fn what_is_unused_is_removed_whole() {
    let mut editor = Editor::ready(&["utf-8"]);
    let text = "specification s\n\n(** Unused. *)\nparameter p : Int\n\nparameter q : Loc Bag\n\
                input m : Int\noutput n : Int\nmain ((\\slf.\\x. {n'send slf x}) o (m'base)) @ q\n";
    let rest = text.replace("(** Unused. *)\nparameter p : Int\n\n", "");
    assert_eq!(fixed(&mut editor, text), (rest.clone(), "Remove `p`".to_owned()));
    let text = rest
        .replace("parameter q", "import length bag-map\nparameter q")
        .replace("{n'send slf x}", "bag-map (\\x. n'send slf x) {x}");
    let (changed, _) = fixed(&mut editor, &text);
    assert!(changed.contains("import bag-map\n"), "{changed}");
    editor.leave();
}

#[test]
fn formatting_changes_as_little_as_it_can() {
    let mut editor = Editor::ready(&["utf-8"]);
    let text = "specification  s\nlet a   = 1 ;;\n\nlet b = 2\n+ a ;;\n";
    let options = json!({ "tabSize": 2, "insertSpaces": true });
    let formatted = evc_syntax::format(evc_base::FileId(0), text).unwrap();
    editor.open(text);
    let document = json!({ "uri": URI });
    let params = json!({ "textDocument": document, "options": options });
    let edits = editor.answer("textDocument/formatting", params);
    assert_eq!(edited(text, &edits), formatted);
    assert_eq!(edits.as_array().unwrap().len(), 3, "{edits}");
    let params = json!({ "textDocument": document, "options": options, "range": range(1, 0, 3) });
    let edits = editor.answer("textDocument/rangeFormatting", params);
    assert_eq!(edited(text, &edits), text.replace("a   =", "a ="));
    let typed = text.replace("+ a ;;", "+ a ;;$0");
    let more = json!({ "options": options, "ch": ";" });
    let edits = editor.at_cursor_with("textDocument/onTypeFormatting", &typed, more);
    assert_eq!(edited(text, &edits), text.replace("2\n+ a", "2 + a"));
    let params = json!({ "textDocument": document, "options": options });
    // Formatting preserves line ends.
    let lines = text.replace('\n', "\r\n");
    editor.open(&lines);
    let edits = editor.answer("textDocument/formatting", params.clone());
    assert_eq!(edited(&lines, &edits), formatted.replace('\n', "\r\n"));
    assert_eq!(edits.as_array().unwrap().len(), 3, "{edits}");
    // Texts with errors are not formatted.
    editor.open("let a   = ;;");
    assert_eq!(editor.answer("textDocument/formatting", params), json!([]));
    editor.leave();
}

#[test]
fn selections_grow_and_parts_fold() {
    let mut editor = Editor::ready(&["utf-8"]);
    let text = "(* one\n   two *)\nimport length\nimport bag-map\n\nlet f x =\n  length\n    [x; 1$02] ;;\n";
    editor.open(&text.replace(CURSOR, ""));
    let positions = json!({ "textDocument": { "uri": URI }, "positions": [cursor(text)] });
    let found = editor.answer("textDocument/selectionRange", positions);
    let mut widths = Vec::new();
    let mut at = &found[0];
    while let Some(range) = at.get("range") {
        widths.push(range.clone());
        at = &at["parent"];
    }
    assert_eq!(widths[0], range(7, 8, 10), "the number");
    assert_eq!(widths[1], range(7, 4, 11), "the list");
    assert!(widths.len() >= 5, "{widths:?}");
    let folds =
        editor.answer("textDocument/foldingRange", json!({ "textDocument": { "uri": URI } }));
    assert_eq!(
        folds,
        json!([
            { "startLine": 0, "endLine": 1, "kind": "comment" },
            { "startLine": 2, "endLine": 3, "kind": "imports" },
            { "startLine": 5, "endLine": 7 },
        ])
    );
    editor.leave();
}

#[test]
fn lenses_stand_on_main_and_on_properties() {
    let mut editor = Editor::ready(&["utf-8"]);
    let text = format!(
        "{HEAD}class C = State (\\slf. 0, \\slf.\\x.\\n. n + 1, ask'base) ;;\n\
         invariant i on n in C == n >= 0 ;;\n\
         convergence c on n and m in C == n = m ;;\n\
         let p = forall e : Event. e = e ;;\n\
         let q = p ;;\n\
         guarantee p q\n\
         main (\\slf.\\n. {{answer'send slf n}}) o C @ nodes\n"
    );
    editor.open(&text);
    let lenses = editor.answer("textDocument/codeLens", json!({ "textDocument": { "uri": URI } }));
    let shown = lenses.as_array().unwrap().iter().map(|lens| {
        let command = &lens["command"];
        let line = &lens["range"]["start"]["line"];
        json!([line, command["title"], command["command"], command["arguments"]])
    });
    assert_eq!(
        shown.collect::<Value>(),
        json!([
            [12, "Simulate", "evml.simulate", [URI]],
            [12, "Verify", "evml.verify", [URI]],
            [12, "Prove", "evml.prove", [URI]],
            [7, "Verify", "evml.verify", [URI]],
            [7, "Prove", "evml.prove", [URI, "i"]],
            [8, "Verify", "evml.verify", [URI]],
            [11, "Verify", "evml.verify", [URI]],
            [11, "Prove", "evml.prove", [URI, "p", "q"]],
        ])
    );
    editor.leave();
}
