//! A command reads from a Rust file what the macro gets from rustc.
//!
//! The macro shows its IR only as the module that it generates from it. That module also has the
//! position of each fault, and a digest of the whole text with its claims. So the tests let rustc
//! print its expansion, and compare it with the module from the IR of the command.

use std::path::{Path, PathBuf};

use evc_driver::render::{Format, render};
use evc_driver::{Analysis, Disk};
use proc_macro2::{Delimiter, TokenStream, TokenTree};

use crate::rustc;

/// Each file with calls of the macro is listed with their modules.
const USES: [(&str, &[&str]); 3] = [
    ("expands.rs", &["ring", "ping", "tally"]),
    ("expands/forms.rs", &["expressions", "classes"]),
    ("expands/spellings.rs", &["signs"]),
];

fn analyse(path: &str) -> Analysis {
    evc_driver::analyse(&Disk, path).expect("the file is there")
}

/// Returns the items of the module that the macro would generate from an analysis.
fn items(analysis: &Analysis) -> String {
    let system = evc_driver::lower(analysis).expect("the specification compiles");
    let rust = evc_codegen::generate(&system, &analysis.sources).expect("it has a module");
    rust.in_place(|usual| evc_driver::lower_keeping_functions(analysis, usual)).tokens().to_string()
}

/// Returns a crate with all macros expanded, as its tokens without white space.
fn expansion(name: &str, text: &str) -> String {
    let root = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&root, text).expect("the folder for tests can be written");
    let mut command = rustc::command(Path::new("."));
    command.env("RUSTC_BOOTSTRAP", "1").args(["-Zunpretty=expanded", "--crate-type=lib"]);
    let ended = command.arg(root).output().expect("rustc can be started");
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
    let text = String::from_utf8(ended.stdout).expect("rustc writes text");
    flatten(text.parse().expect("rustc writes Rust"))
}

/// Joins tokens. A string counts by its value, because rustc prints documentation in two ways.
fn flatten(tokens: TokenStream) -> String {
    let text = |tree| match tree {
        // rustc prints a comma behind the last field only if the fields take several lines.
        TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
            format!("Brace<{}>", flatten(group.stream()).trim_end_matches(','))
        }
        TokenTree::Group(group) => format!("{:?}<{}>", group.delimiter(), flatten(group.stream())),
        TokenTree::Literal(literal) => match syn::Lit::new(literal.clone()) {
            syn::Lit::Str(string) => format!("{:?}", string.value()),
            _ => literal.to_string(),
        },
        other => other.to_string(),
    };
    tokens.into_iter().map(text).collect()
}

#[test]
fn the_macro_and_a_command_give_the_same_ir() {
    let folder = std::path::absolute("tests/uses").expect("there is a current folder");
    let of_macro =
        expansion("of_macro.rs", &format!("#[path = {folder:?}] mod uses {{ mod expands; }}"));
    let mut modules = String::new();
    for (file, names) in USES {
        let path = format!("tests/uses/{file}");
        let mut all = evc_driver::rust::specification_names(&Disk, &path);
        all.retain(|name| name != "inserted");
        assert_eq!(all.len(), names.len(), "{path} has {all:?}");
        for name in names {
            let items = evc_runtime::stack::ample(|| items(&analyse(&format!("{path}:{name}"))));
            modules += &format!("mod begin_{name} {{ {items} }}\n");
        }
    }
    let of_commands = expansion("of_commands.rs", &modules);
    let modules: Vec<&str> = of_commands.split("modbegin_").skip(1).collect();
    assert_eq!(modules.len(), USES.iter().map(|(_, names)| names.len()).sum::<usize>());
    for module in modules {
        let (name, items) = module.split_once("Brace<").expect("a module has items");
        assert!(of_macro.contains(items), "the modules `{name}` differ");
    }
}

#[test]
fn the_macro_and_a_command_give_the_same_errors() {
    let grammar = ["without_separator", "without_main", "words_of_rust", "nothing", "path"];
    for (file, names) in
        [("grammar", &grammar[..]), ("meaning", &["counter"]), ("text", &["counter"])]
    {
        let of_macro = std::fs::read_to_string(format!("tests/refused/{file}.stderr"));
        let of_macro = of_macro.expect("the test of the refusals has written it");
        let mut count = 0;
        for name in names {
            let analysis = analyse(&format!("tests/refused/{file}.rs:{name}"));
            let mut errors = evc_driver::lower(&analysis).expect_err("the macro refuses it");
            errors.retain(|found| found.is_error());
            for error in errors {
                let line =
                    render(&analysis.sources, std::slice::from_ref(&error), Format::Short, false);
                let (_, message) = line.trim_end().split_once("]: ").expect("it has a code");
                let at = analysis.sources.position(error.primary.span);
                // The macro shows a missing token at the one before, and a whole call at its path.
                let is_exact =
                    error.primary.span.start < error.primary.span.end && *name != "nothing";
                let column = if is_exact { at.column.to_string() } else { String::new() };
                let place = format!("{file}.rs:{}:{column}", at.line);
                let is_same = |said: &str| said.contains(message) && said.contains(&place);
                assert!(of_macro.split("\n\n").any(is_same), "{line}");
                count += 1;
            }
        }
        assert_eq!(count, of_macro.split("\n\n").count(), "{file}");
    }
}
