//! The cases in the folder `tests/cases` of this package.

use evc_corpus::Case;

use super::{emlc, errors, errors_after, errors_instead};

/// The output of the check that the kind of a case selects.
fn output(case: &Case) -> String {
    let text = case.text();
    match case.kind() {
        "toml" => errors(text),
        "toml added" => errors_after(text),
        "toml replaced" => errors_instead(case.argument("instead of"), text),
        "emlc" => emlc::contents(text),
        "emlc replaced" => emlc::contents_instead(case.argument("instead of"), text),
        "emlc value" => emlc::value(case.argument("type"), text),
        "emlc types" => emlc::types(text),
        "emlc messages" => emlc::messages(text),
        other => panic!("there is no check `{other}`"),
    }
}

#[test]
fn cases() {
    evc_corpus::check("tests/cases", output);
}
