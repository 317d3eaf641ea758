//! Requests about the names of a text.

use serde_json::{Value, json};

use super::kit::{CURSOR, Editor, URI, cursor, edited, error_code, range};

const TEXT: &str = "specification ring

import bag-map

(** The processes of the ring. *)
parameter nodes : Loc Bag

(** Asks for the next number. *)
input ask : Loc * Int

output answer : Int

data Colour = Red of Int | Green of Unit

let next n = n + 1 ;;

let shade c = case c of Red n => n of Green () => next 0 ;;

class Counter = State (\\slf. 0, \\slf.\\(who, n).\\total. next (total + n), ask'base) ;;

class Reply =
  let reply slf (who, n) total = {answer'send who (next total + shade (Red n))}
  in reply o (ask'base, Counter) ;;

invariant grows on total in Counter == total >= 0 ;;

main Reply @ nodes
";

/// The text with the cursor after the first occurrence of `place`.
fn behind(place: &str) -> String {
    assert!(TEXT.contains(place), "{place}");
    TEXT.replacen(place, &format!("{place}{CURSOR}"), 1)
}

#[test]
fn the_text_of_these_tests_is_sound() {
    let editor = Editor::ready(&["utf-8"]);
    let found = editor.open(TEXT);
    let errors = found["diagnostics"].as_array().unwrap().iter();
    assert_eq!(errors.filter(|found| found["severity"] == 1).count(), 0, "{found}");
    editor.leave();
}

#[test]
fn hovers_tell_type_documentation_header_and_statement() {
    let mut editor = Editor::ready(&["utf-8"]);
    let mut hover = |place: &str| {
        let found = editor.at_cursor("textDocument/hover", &behind(place));
        found["contents"]["value"].as_str().unwrap_or_else(|| panic!("{place}")).to_owned()
    };
    for (place, parts) in [
        ("main Reply @ no", &["parameter nodes : Loc Bag", "The processes of the ring."][..]),
        (
            "input as",
            &["input ask : Loc * Int", "``ask``", "received", "Asks for the next number."],
        ),
        ("in reply o (ask'b", &["ask'base : (Loc * Int) Class", "class of its bodies", "``ask``"]),
        ("{answer'se", &["answer'send : Loc -> Int -> ", "instruction"]),
        ("let shade c = case c of Re", &["Red", "data Colour ="]),
        ("of Green () => ne", &["let next : Int -> Int"]),
        ("(next to", &["total : Int"]),
        ("class Re", &["class Reply : Interface Class"]),
        ("import bag-m", &["bag-map", "->"]),
        ("invariant gr", &["It states", "observes", "total >= 0"]),
    ] {
        let found = hover(place);
        for part in parts {
            assert!(found.contains(part), "{place}: {part}: {found}");
        }
    }
    assert_eq!(
        editor.at_cursor("textDocument/hover", &behind("main Reply @ nodes\n")),
        Value::Null
    );
    editor.leave();
}

#[test]
fn definitions_are_found_here_and_in_the_library() {
    let mut editor = Editor::ready(&["utf-8"]);
    let found = editor.at_cursor("textDocument/definition", &behind("of Green () => ne"));
    assert_eq!(found, json!({ "uri": URI, "range": range(14, 4, 8) }));
    let found = editor.at_cursor("textDocument/definition", &behind("{answer'se"));
    assert_eq!(found["range"], range(10, 7, 13));
    let found = editor.at_cursor("textDocument/definition", &behind("main Reply"));
    assert_eq!(found["range"]["start"]["line"], 20, "{found}");
    // The library's text is returned as a file, with the name at the returned place.
    let found = editor.at_cursor("textDocument/definition", &behind("import bag-m"));
    let path = crate::address::uri_to_path(found["uri"].as_str().unwrap()).unwrap();
    let text = std::fs::read_to_string(&path).unwrap();
    let start = &found["range"]["start"];
    let line = text.lines().nth(start["line"].as_u64().unwrap() as usize).unwrap();
    let column = start["character"].as_u64().unwrap() as usize;
    assert!(line[column..].starts_with("bag-map"), "{line}");
    // Nothing is reported in it, although its declarations would be errors in other texts.
    editor.open_at(found["uri"].as_str().unwrap(), &text);
    assert_eq!(editor.told("textDocument/publishDiagnostics")["diagnostics"], json!([]));
    editor.leave();
}

#[test]
fn references_and_highlights_are_all_uses() {
    let mut editor = Editor::ready(&["utf-8"]);
    let mut count = |place: &str, is_declared: bool| {
        let context = json!({ "context": { "includeDeclaration": is_declared } });
        let method = "textDocument/references";
        let found = editor.at_cursor_with(method, &behind(place), context);
        found.as_array().unwrap().len()
    };
    assert_eq!(count("let ne", true), 4);
    assert_eq!(count("let ne", false), 3);
    assert_eq!(count("input as", true), 3, "the message and its components");
    assert_eq!(count("data Colour = Re", true), 3, "a pattern and a value");
    assert_eq!(count("\\total. next (to", true), 2, "a local variable");
    let found = editor.at_cursor("textDocument/documentHighlight", &behind("of Green () => ne"));
    assert_eq!(found.as_array().unwrap().len(), 4);
    editor.leave();
}

#[test]
fn renaming_changes_every_use_and_no_meaning() {
    let mut editor = Editor::ready(&["utf-8"]);
    let mut rename = |place: &str, name: &str| {
        editor.open(TEXT);
        let position = cursor(&behind(place));
        let params =
            json!({ "textDocument": { "uri": URI }, "position": position, "newName": name });
        editor.ask("textDocument/rename", params)
    };
    for (place, old, new) in [
        ("of Green () => ne", "next", "after"),
        ("ask'b", "ask", "question"),
        ("data Colour = Re", "Red", "Scarlet"),
        ("(who, n) tot", "total", "sum"),
    ] {
        let answer = rename(place, new).response_result.unwrap();
        let changed = edited(TEXT, &answer["changes"][URI]);
        let all = answer["changes"][URI].as_array().unwrap().len();
        assert!(all > 1 && changed.matches(new).count() >= all, "{old}: {changed}");
        let found = editor_finds(&changed);
        assert_eq!(found, 0, "{changed}");
    }
    for name in ["let", "two words", "", "+", "1st", "who"] {
        let answer = rename("  let reply slf (who, n) tot", name);
        assert_eq!(error_code(&answer), -32803, "{name}");
    }
    // At this place, `next` would refer to another declaration.
    assert_eq!(error_code(&rename("let sha", "next")), -32803);
    assert_eq!(error_code(&rename("import bag-m", "other")), -32803, "the library's");
    editor.leave();
}

/// The number of diagnostics of a text.
fn editor_finds(text: &str) -> usize {
    let editor = Editor::ready(&["utf-8"]);
    let found = editor.open(text);
    editor.leave();
    let found = found["diagnostics"].as_array().unwrap();
    found.iter().filter(|found| found["severity"] == 1).count()
}

#[test]
fn what_can_be_renamed_is_shown_before() {
    let mut editor = Editor::ready(&["utf-8"]);
    let found = editor.at_cursor("textDocument/prepareRename", &behind("{answer'se"));
    assert_eq!(found["placeholder"], "answer");
    let start = found["range"]["start"]["character"].as_u64().unwrap();
    assert_eq!(found["range"]["end"]["character"].as_u64().unwrap(), start + 6);
    editor.leave();
}

#[test]
fn names_are_coloured_by_what_they_mean() {
    let mut editor = Editor::ready(&["utf-8"]);
    editor.open(TEXT);
    let whole = json!({ "textDocument": { "uri": URI } });
    let found = editor.answer("textDocument/semanticTokens/full", whole);
    let mut line = 0;
    let mut column = 0;
    let mut coloured = Vec::new();
    let data: Vec<usize> =
        found["data"].as_array().unwrap().iter().map(|n| n.as_u64().unwrap() as usize).collect();
    for token in data.chunks(5) {
        column = if token[0] == 0 { column + token[1] } else { token[1] };
        line += token[0];
        let text = &TEXT.lines().nth(line).unwrap()[column..column + token[2]];
        coloured.push((text, crate::colours::KINDS[token[3]], token[4]));
    }
    for expected in [
        ("nodes", "parameter", 1),
        ("nodes", "parameter", 0),
        ("ask", "event", 1),
        ("ask'base", "event", 0),
        ("Colour", "type", 1),
        ("Red", "enumMember", 0),
        ("next", "function", 1),
        ("Counter", "class", 0),
        ("bag-map", "function", 2),
        ("grows", "property", 1),
    ] {
        assert!(coloured.contains(&expected), "{expected:?}: {coloured:?}");
    }
    let part = json!({ "textDocument": { "uri": URI }, "range": range(14, 0, 20) });
    let found = editor.answer("textDocument/semanticTokens/range", part);
    assert_eq!(found["data"].as_array().unwrap().len() / 5, 3, "{found}");
    editor.leave();
}

#[test]
fn types_that_are_left_out_are_shown() {
    let mut editor = Editor::ready(&["utf-8"]);
    editor.open(TEXT);
    let end = json!({ "line": 99, "character": 0 });
    let all = json!({ "start": { "line": 0, "character": 0 }, "end": end });
    let params = json!({ "textDocument": { "uri": URI }, "range": all });
    let found = editor.answer("textDocument/inlayHint", params);
    let shown: Vec<_> = found
        .as_array()
        .unwrap()
        .iter()
        .map(|hint| (hint["position"]["line"].as_u64().unwrap(), hint["label"].as_str().unwrap()))
        .collect();
    assert!(shown.contains(&(14, ": Int")), "{shown:?}");
    assert!(shown.contains(&(18, ": Int Class")), "{shown:?}");
    assert!(shown.contains(&(21, ": Interface Bag")), "{shown:?}");
    editor.leave();
}
