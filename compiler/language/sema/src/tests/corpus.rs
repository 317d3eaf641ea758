//! The cases in the folder `tests/cases` of this package.

use evc_corpus::Case;

use super::{errors, errors_after_syntax, imports, includes, semantics, types, warnings};

/// The output of the check that the kind of a case selects.
fn output(case: &Case) -> String {
    let text = case.text();
    match case.kind() {
        "errors" => errors(text),
        "errors after syntax" => errors_after_syntax(text),
        "types" => types(text),
        "warnings" => warnings::warnings(text),
        "semantics" => semantics::stated(text),
        "with library" => imports::with_library(text),
        "includes" => {
            assert_eq!(
                text, "",
                "each text needs a line `---- file NAME`, the specification first"
            );
            let files = case.texts.iter().skip(1).map(|(name, text)| (&**name, text.trim_end()));
            includes::errors_and_types(&files.collect::<Vec<_>>())
        }
        other => panic!("there is no check `{other}`"),
    }
}

#[test]
fn cases() {
    evc_corpus::check("tests/cases", output);
}
