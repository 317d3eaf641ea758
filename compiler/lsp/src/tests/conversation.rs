//! The session: diagnostics, encodings, and invalid messages.

use lsp_server::{Connection, Message, Notification, Request, RequestId};
use serde_json::{Value, json};

use super::kit::{Editor, URI, error_code, range};
use crate::LspError;
use crate::lines::{Encoding, Lines, Place};
use crate::serve::serve;

/// `unknown` follows two characters whose lengths differ between encodings.
const BROKEN: &str = "specification s\n\
    input ping : Int\n\
    output pong : Int\n\
    let f slf n = (* \u{e9}\u{1d11e} *) {pong'send slf unknown} ;;\n\
    main (f o (ping'base)) @ {}\n";

/// A text without diagnostics.
const MENDED: &str = "specification s\n\
    input ping : Loc * Int\n\
    output pong : Int\n\
    let f slf (who, n) = {pong'send who n} ;;\n\
    main f o (ping'base)\n";

#[test]
fn findings_are_shown_until_they_are_mended() {
    let editor = Editor::ready(&["utf-16"]);
    let shown = editor.open(BROKEN);
    assert_eq!(shown["uri"], URI);
    assert_eq!(shown["version"], 1);
    let found = shown["diagnostics"].as_array().unwrap();
    assert_eq!(found.len(), 1, "{shown}");
    assert_eq!(found[0]["range"], range(3, 39, 46));
    assert_eq!(found[0]["severity"], 1);
    assert_eq!(found[0]["source"], "evc");
    assert!(found[0]["code"].as_str().unwrap().starts_with("EV"), "{shown}");
    assert!(found[0]["message"].as_str().unwrap().contains("`unknown`"), "{shown}");

    editor.change(2, MENDED);
    let shown = editor.told("textDocument/publishDiagnostics");
    assert_eq!(shown, json!({ "uri": URI, "version": 2, "diagnostics": [] }));

    editor.change(3, &MENDED.replace("output", "parameter limit : Int\noutput"));
    let shown = editor.told("textDocument/publishDiagnostics");
    assert_eq!(shown["diagnostics"][0]["code"], "EV0302", "{shown}");
    assert_eq!(shown["diagnostics"][0]["severity"], 2, "a warning");
    editor.leave();
}

#[test]
fn columns_count_bytes_for_an_editor_that_prefers_them() {
    let mut editor = Editor::new();
    let general = json!({ "positionEncodings": ["utf-32", "utf-8", "utf-16"] });
    let answer = editor.ask("initialize", json!({ "capabilities": { "general": general } }));
    let abilities = answer.response_result.unwrap();
    assert_eq!(abilities["capabilities"]["positionEncoding"], "utf-8");
    let shown = editor.open(BROKEN);
    assert_eq!(shown["diagnostics"][0]["range"], range(3, 42, 49));
    editor.leave();
}

#[test]
fn an_editor_that_offers_nothing_gets_what_all_know() {
    let mut editor = Editor::new();
    let answer = editor.ask("initialize", json!({ "capabilities": {} }));
    let abilities = answer.response_result.unwrap();
    assert_eq!(abilities["capabilities"]["positionEncoding"], "utf-16");
    let sync = json!({ "openClose": true, "change": 2 });
    assert_eq!(abilities["capabilities"]["textDocumentSync"], sync);
    editor.leave();
}

#[test]
fn other_places_and_help_come_along() {
    let editor = Editor::ready(&["utf-16"]);
    let shown = editor.open("specification s\ninput ping : Int\ninput ping : Bool\n");
    let found = &shown["diagnostics"][0];
    assert_eq!(found["range"]["start"]["line"], 2, "{shown}");
    let related = &found["relatedInformation"][0];
    assert_eq!(related["location"]["uri"], URI, "{shown}");
    assert_eq!(related["location"]["range"]["start"]["line"], 1, "{shown}");
    let shown = editor.open(&BROKEN.replace("unknown", "slff"));
    let message = shown["diagnostics"][0]["message"].as_str().unwrap();
    assert!(message.contains("\nhelp: "), "{message}");
    editor.leave();
}

#[test]
fn closing_a_text_takes_its_findings_back() {
    let editor = Editor::ready(&["utf-16"]);
    editor.open(BROKEN);
    let closed = json!({ "textDocument": { "uri": URI } });
    editor.tell("textDocument/didClose", closed.clone());
    let shown = editor.told("textDocument/publishDiagnostics");
    assert_eq!(shown["diagnostics"], json!([]));
    editor.tell("textDocument/didClose", closed);
    assert_eq!(editor.told("window/logMessage")["type"], 1);
    editor.change(2, BROKEN);
    assert_eq!(editor.told("window/logMessage")["type"], 1);
    editor.leave();
}

#[test]
fn garbage_is_answered_and_the_server_lives_on() {
    let mut editor = Editor::new();
    assert_eq!(error_code(&editor.ask("textDocument/hover", json!({}))), -32002);
    assert_eq!(error_code(&editor.ask("initialize", json!({ "capabilities": 7 }))), -32602);
    editor.ask("initialize", json!({ "capabilities": {} }));
    assert_eq!(error_code(&editor.ask("initialize", json!({ "capabilities": {} }))), -32600);
    assert_eq!(error_code(&editor.ask("evml/dance", json!([1, "two"]))), -32601);
    for params in [json!(null), json!([]), json!({ "textDocument": { "uri": 3 } })] {
        editor.tell("textDocument/didOpen", params);
        assert_eq!(editor.told("window/logMessage")["type"], 1);
    }
    editor.tell("$/whatever", json!({ "a": 1 }));
    assert_eq!(editor.open(BROKEN)["diagnostics"].as_array().unwrap().len(), 1);
    editor.leave();
}

#[test]
fn parting_without_the_due_words_is_an_error() {
    let editor = Editor::ready(&["utf-16"]);
    editor.tell("exit", Value::Null);
    assert!(matches!(editor.server.join().unwrap(), Err(LspError::ExitWithoutShutdown)));

    let editor = Editor::ready(&["utf-16"]);
    drop(editor.connection);
    assert!(matches!(editor.server.join().unwrap(), Err(LspError::Closed)));

    let mut editor = Editor::ready(&["utf-16"]);
    editor.ask("shutdown", Value::Null);
    assert_eq!(error_code(&editor.ask("shutdown", Value::Null)), -32600);
    drop(editor.connection);
    assert!(editor.server.join().unwrap().is_ok());
}

#[test]
fn lines_end_as_editors_end_them() {
    let lines = Lines::new("a\rb\r\nc\u{1d11e}d\n");
    let place = |offset, encoding| {
        let Place { line, column } = lines.position_of(offset, encoding);
        (line, column)
    };
    assert_eq!(place(0, Encoding::Utf16), (0, 0));
    assert_eq!(place(2, Encoding::Utf16), (1, 0));
    assert_eq!(place(5, Encoding::Utf16), (2, 0));
    assert_eq!(place(10, Encoding::Utf16), (2, 3));
    assert_eq!(place(10, Encoding::Utf8), (2, 5));
    // A position inside a character means its start.
    assert_eq!(place(8, Encoding::Utf16), (2, 1));
    assert_eq!(place(12, Encoding::Utf16), (3, 0));
    assert_eq!(place(999, Encoding::Utf16), (3, 0));
    assert_eq!(Lines::new("").position_of(0, Encoding::Utf8), Place { line: 0, column: 0 });
}

#[test]
fn offsets_are_found_again() {
    let text = "a\rb\r\nc\u{1d11e}d\n";
    let lines = Lines::new(text);
    for encoding in [Encoding::Utf8, Encoding::Utf16] {
        for (at, _) in text.char_indices() {
            let place = lines.position_of(at as u32, encoding);
            // There is no position between the two characters of a line end.
            let expected = if at == 4 { 3 } else { at as u32 };
            assert_eq!(lines.offset_of(place, encoding), expected);
        }
        let beyond = |line, column| lines.offset_of(Place { line, column }, encoding);
        assert_eq!((beyond(1, 99), beyond(9, 0)), (3, text.len() as u32));
    }
    assert_eq!(
        lines.offset_of(Place { line: 2, column: 2 }, Encoding::Utf16),
        6,
        "inside a character"
    );
}

#[test]
fn parts_of_a_text_are_changed_one_after_the_other() {
    let editor = Editor::ready(&["utf-16"]);
    let found = editor.open(BROKEN);
    // In UTF-16 code units: replaces `unknown`, and then its replacement.
    let changes = json!([
        { "range": found["diagnostics"][0]["range"], "text": "\u{1d11e}" },
        { "range": range(3, 39, 41), "text": "1" },
    ]);
    editor.edit(2, changes);
    let shown = editor.told("textDocument/publishDiagnostics");
    assert_eq!(shown["version"], 2);
    let left: Vec<_> = shown["diagnostics"].as_array().unwrap().iter().collect();
    assert!(left.iter().all(|found| found["severity"] != 1), "{shown}");
    editor.leave();
}

#[test]
fn what_is_taken_back_in_time_is_not_done() {
    let (ours, theirs) = Connection::memory();
    let say = |message: Message| ours.sender.send(message).unwrap();
    let ask = |id: i32, method: &str, params| {
        say(Request::new(RequestId::from(id), method.to_owned(), params).into());
    };
    let tell = |method: &str, params| say(Notification::new(method.to_owned(), params).into());
    ask(1, "initialize", json!({ "capabilities": {} }));
    ask(2, "workspace/symbol", json!({ "query": "" }));
    tell("$/cancelRequest", json!({ "id": 2 }));
    ask(3, "shutdown", Value::Null);
    tell("exit", Value::Null);
    serve(&theirs).unwrap();
    let mut codes = std::collections::BTreeMap::new();
    for message in ours.receiver.try_iter() {
        let Message::Response(response) = message else { panic!("{message:?}") };
        codes.insert(response.id.to_string(), response.response_result.err().map(|e| e.code));
    }
    let expected = [("1", None), ("2", Some(-32800)), ("3", None)];
    assert_eq!(codes, expected.map(|(id, code)| (id.to_owned(), code)).into());
}

/// Diagnostics of lowering are shown after those of the front end.
#[test]
fn what_only_lowering_finds_is_shown_later() {
    let editor = Editor::ready(&["utf-8"]);
    let text = "parameter requests : (Loc * Int) Class\noutput answer : Int\n\
                let reply slf (client, n) = {answer'send client n} ;;\nmain reply o (requests)\n";
    assert_eq!(editor.open(text)["diagnostics"], json!([]));
    let shown = editor.told("textDocument/publishDiagnostics");
    assert_eq!(
        (&shown["version"], &shown["diagnostics"][0]["code"]),
        (&json!(1), &json!("EV0090"))
    );
    editor.leave();
}
