//! The JSON form of diagnostics.

use evc_base::codes;
use expect_test::expect;

use super::*;

#[test]
fn every_field_is_written() {
    let mut sources = SourceMap::new();
    let file = sources.add("dir/a.evml", "let é = 1 ;;\n\nlet b = é\n  + true ;;\n");
    let found = Diagnostic::error(codes::TYPE_MISMATCH, Span::new(file, 30, 34), "mismatch")
        .here("this is `Bool`")
        .label(Span::new(file, 4, 6), "declared here")
        .expected("`Int`", "`Bool`")
        .help("write a number");
    expect![[r#"
        {"code":"EV0201","file":"dir/a.evml","help":"write a number","labels":[{"file":"dir/a.evml","message":"this is `Bool`","span":{"end":{"column":9,"line":4},"start":{"column":5,"line":4}}},{"file":"dir/a.evml","message":"declared here","span":{"end":{"column":6,"line":1},"start":{"column":5,"line":1}}}],"message":"mismatch","notes":["expected `Int`","   found `Bool`"],"severity":"error","span":{"end":{"column":9,"line":4},"start":{"column":5,"line":4}}}
    "#]]
    .assert_eq(&diagnostics_to_lines(&sources, &[found]));
}

#[test]
fn a_diagnostic_has_one_line_whatever_its_texts_are() {
    let mut sources = SourceMap::new();
    let file = sources.add("a \"b\"\n.evml", "é");
    let found = Diagnostic::error(codes::SYNTAX, Span::new(file, 1, 2), "`\"`, \\, \n and é");
    let text = diagnostics_to_lines(&sources, &[found.clone(), found]);
    assert_eq!(text.lines().count(), 2);
    let value: Value = serde_json::from_str(text.lines().next().unwrap()).unwrap();
    assert_eq!(value["file"], "a \"b\"\n.evml");
    assert_eq!(value["message"], "`\"`, \\, \n and é");
    assert_eq!(value["help"], Value::Null);
    assert_eq!(value["span"]["start"]["column"], 1);
}
