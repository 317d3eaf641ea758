//! Tests how a command finds a specification in a Rust file, and what it means there.

use evc_base::codes;

use super::{Address, Located, locate};
use crate::render::{Format, render};
use crate::{Analysis, Memory, analyse, dump, lower, proof_path, snapshot, specification_of_proof};

const ECHO: &str = "specification echo
input say : Int
process Echo = \\slf. 0 on say slf n last = n ;;
main Echo
";

/// Makes a package in the folder `p`, with `src/main.rs` and two files to include.
fn package(rust: &str) -> Memory {
    let nameless = ECHO.replace("specification echo", "").replace("say", "tell");
    let files = [
        ("p/Cargo.toml", "[package]"),
        ("p/echo.evml", ECHO),
        ("p/two-thirds.evml", &nameless),
        ("p/src/echo.evml", "The macro does not look here."),
        ("p/src/main.rs", rust),
    ];
    files.into_iter().collect()
}

fn errors(analysis: &Analysis) -> String {
    let errors: Vec<_> = analysis.diagnostics.iter().filter(|it| it.is_error()).cloned().collect();
    render(&analysis.sources, &errors, Format::Short, false)
}

/// Returns the IR without its first line, which names the file.
#[track_caller]
fn ir(analysis: &Analysis) -> String {
    assert_eq!(errors(analysis), "");
    dump::ir(&lower(analysis).unwrap()).split_once('\n').unwrap().1.to_owned()
}

#[test]
fn the_macro_accepts_what_a_file_accepts() {
    let sending = |value: &str| {
        format!(
            "input go : Int output told : Int main (fn slf => fn n => {{told::send slf ({value})}}) o go::base"
        )
    };
    let values = [
        "-1",
        "n * -1 - -0x10 + (n -1)",
        "-9223372036854775808",
        "~9223372036854775808 + ~1",
        "hd [-1;-2]",
        "fst (if n > 0 then -1 else -2, [~1.5; 1.5E3])",
        "let set = 7 in hd [ set ]",
        "(fn map => length [ map ]) 1",
        "let refines = (fn x => x) in let a = 1 in refines a -n",
    ];
    let declarations = [
        "include echo main (fn slf => fn n => {}) o echo_Echo::state",
        "include echo as e main (fn slf => fn n => {}) o (e_Echo::memory)",
        "include two-thirds as t type state = Int main (fn slf => fn n => {}) o t_Echo::state",
        "specification leader-ring main Null",
        "let infix 5 +++ a b = a;; let f = op +++ ::Int;; main Null",
    ];
    for rust in values.map(sending).into_iter().chain(declarations.map(str::to_owned)) {
        let mut files = package(&format!("event_class! {{ {rust} }}"));
        files.insert(
            "p/main.evml",
            rust.replace("::state", "'state").replace("::memory", "'memory"),
        );
        let of_file = analyse(&files, "p/main.evml").unwrap();
        let of_macro = analyse(&files, "p/src/main.rs").unwrap();
        assert_eq!(errors(&of_file) + &errors(&of_macro), "", "{rust}");
        assert_eq!(ir(&of_macro), ir(&of_file), "{rust}");
    }
}

#[test]
fn includes_are_found_from_the_nearest_package() {
    let included = |manifests: &[(&str, &str)], path: &str| {
        let mut files: Memory = manifests.iter().copied().collect();
        files.insert(path, "event_class! { include std/link include echo }");
        for folder in ["", "a/", "a/b/", "../", "/", "/a/"] {
            files.insert(format!("{folder}echo.evml"), ECHO);
        }
        analyse(&files, path).unwrap().file_paths().nth(1).map(str::to_owned)
    };
    let nested = [("Cargo.toml", "[package]"), ("a/Cargo.toml", "package.name = 'a'")];
    assert_eq!(included(&nested, "a/b/c.rs").unwrap(), "a/echo.evml");
    assert_eq!(included(&nested, "./a/../src/c.rs").unwrap(), "echo.evml");
    let workspace = [("Cargo.toml", "[package]"), ("a/Cargo.toml", "[workspace]")];
    assert_eq!(included(&workspace, "a/c.rs").unwrap(), "echo.evml");
    assert_eq!(included(&[("../Cargo.toml", "[package]")], "c.rs").unwrap(), "../echo.evml");
    assert_eq!(included(&[("/Cargo.toml", "[package]")], "/a/c.rs").unwrap(), "/echo.evml");
    assert_eq!(included(&[], "a/c.rs"), None);
    assert_eq!(included(&[], "/a/c.rs"), None);
}

const SEVERAL: &str = r#"
use evc_macros::event_class as spec;
// event_class! { specification comment }
const TEXT: &str = "event_class! { specification text }";
mod old { evc_macros::event_class! { specification lock main Null } }
mod new { spec!("specification lock main Null"); }
mod ring { fn f() { event_class![specification election main Null]; } }
mod named { event_class!(file = "echo.evml",); }
macro_rules! template { () => { mod inner { event_class! { main Null } } } }
"#;

#[test]
fn a_name_chooses_a_specification_or_its_module() {
    let files = package(SEVERAL);
    let path = |name: &str| {
        let analysis = analyse(&files, &format!("p/src/main.rs{name}")).unwrap();
        match analysis.diagnostics.iter().find(|found| found.is_error()) {
            Some(error) => Err(error.code),
            None => Ok(analysis.sources.source(analysis.file).path().to_owned()),
        }
    };
    assert_eq!(path(":old").unwrap(), "p/src/main.rs:old");
    assert_eq!(path(":new").unwrap(), "p/src/main.rs:new");
    assert_eq!(path(":ring").unwrap(), "p/src/main.rs:election");
    assert_eq!(path(":election").unwrap(), "p/src/main.rs:election");
    assert_eq!(path(":echo").unwrap(), "p/echo.evml");
    assert_eq!(path(":inner"), Err(codes::BAD_MACRO_CALL));
    for name in ["", ":", ":lock", ":comment", ":text"] {
        assert_eq!(path(name), Err(codes::NOT_ONE_SPECIFICATION), "{name}");
    }
    let address = Address::parse("p/src/main.rs:named").unwrap();
    assert_eq!(locate(&files, address).unwrap(), Located::File("p/echo.evml".to_owned()));
}

#[test]
fn only_the_ending_of_rust_makes_an_address() {
    let file = r"C:\p\main.rs";
    assert_eq!(Address::parse(file), Some(Address { file, choice: None }));
    assert_eq!(Address::parse(r"C:\p\main.rs:a"), Some(Address { file, choice: Some("a") }));
    for other in ["a.evml", "a.evml:b", "a.rs:b.evml", "a.rs:b/c", "-"] {
        assert_eq!(Address::parse(other), None, "{other}");
    }
}

#[test]
fn a_proof_leads_back_to_its_specification() {
    let mut files = package(SEVERAL);
    files.insert("p/src/one.rs", "event_class! { specification lock }");
    files.insert("p/src/echo.rs", "event_class! { specification lock }");
    for path in ["p/src/one.rs", "p/src/main.rs:old", "p/src/echo.evml", "p/none.evml"] {
        assert_eq!(specification_of_proof(&files, &proof_path(path)).unwrap(), path);
    }
    assert_eq!(proof_path("p/src/main.rs:old"), "p/src/main.old.proof");
    // `evc prove` would not read this file, so it must not seem to.
    let unused = specification_of_proof(&files, "p/src/one.lock.proof");
    assert_eq!(unused.unwrap(), "p/src/one.lock.evml");
}

#[test]
fn a_snapshot_repeats_the_analysis() {
    let rust = "event_class! { specification a } event_class! { specification b include echo main echo_main }";
    let analysis = analyse(&package(rust), "p/src/main.rs:b").unwrap();
    let texts = snapshot::capture_files(&analysis);
    let again = analyse(&snapshot::loader_from_files(&texts), &texts[0].0).unwrap();
    assert_eq!(ir(&again), ir(&analysis));
}

#[test]
fn an_error_has_its_place_in_the_rust_file() {
    for rust in [
        "/* é */ event_class! {\n\t let a =   (tok!(\"é\"),  wrong);; }",
        "event_class! {\r\n  /// One\r\n  /** two\r\n */ let a = -1 + wrong;;\r\n}",
        "event_class!(r#\"let a = \"é\"\n  ;; let b = wrong ;;\"#);",
        "event_class!(\"let a = \\\"\\u{e9}\\\" ;;\\n let b = \\\n   wrong ;;\");",
    ] {
        let analysis = analyse(&package(rust), "p/src/main.rs").unwrap();
        let (before, _) = rust.split_once("wrong").unwrap();
        let line = before.lines().count();
        let column = before.lines().last().unwrap().chars().count() + 1;
        let expected =
            format!("p/src/main.rs:{line}:{column}: error[EV0101]: unknown name `wrong`\n");
        assert_eq!(errors(&analysis), expected, "{rust}");
        let error = analysis.diagnostics.iter().find(|found| found.is_error()).unwrap();
        assert_eq!(analysis.sources.quote(error.primary.span), "wrong");
    }
}

#[test]
fn no_part_of_a_file_makes_the_analysis_or_the_rendering_panic() {
    let rust =
        "mod m { event_class! { /// é\n let a = (tok!(\"é\"), ~1.5, evml!(\"\"), m::'send).x; } }";
    let offsets: Vec<usize> = rust.char_indices().map(|(offset, _)| offset).collect();
    for [start, end] in offsets.array_windows() {
        for text in [rust[..*start].to_owned(), [&rust[..*start], &rust[*end..]].concat()] {
            let analysis = analyse(&package(&text), "p/src/main.rs").unwrap();
            let shown = render(&analysis.sources, &analysis.diagnostics, Format::Human, false);
            assert!(shown.contains("┌─ p/src/main.rs:"), "{text}: {shown}");
        }
    }
}
