//! Files as people and other programs save them: other encodings, line ends and upper-case
//! extensions must not change the result.

use std::fs;
use std::path::Path;

use expect_test::expect;

use crate::command::{Ended, SPEC, evc_reading, folder, root, run};

/// The bytes of a text in all supported encodings and line ends.
fn forms(text: &str) -> Vec<(&'static str, Vec<u8>)> {
    let marked = format!("\u{feff}{text}");
    let utf16 =
        |text: &str, bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect();
    vec![
        ("with a mark", marked.clone().into()),
        ("in UTF-16", utf16(&marked, u16::to_le_bytes)),
        ("in UTF-16, big-endian", utf16(&marked, u16::to_be_bytes)),
        ("for Windows", text.replace('\n', "\r\n").into()),
        ("for Windows in UTF-16", utf16(&marked.replace('\n', "\r\n"), u16::to_le_bytes)),
    ]
}

/// Runs the command with each form of a file instead of `{}`. The result must be the same.
#[track_caller]
fn check(file: &Path, arguments: &[&str]) {
    let name = file.file_name().and_then(|name| name.to_str()).expect("it is a file");
    let folder = folder(&format!("saved-{name}"));
    let copy = folder.join(name);
    let copy = copy.to_str().expect("a path is text");
    let arguments: Vec<&str> =
        arguments.iter().map(|part| if *part == "{}" { copy } else { part }).collect();
    let text = fs::read_to_string(root().join(file)).expect("it is there");
    fs::write(copy, &text).expect("a new folder");
    let Ended { status, out: wanted, err } = run(&arguments);
    assert_eq!(status, Some(0), "{err}");
    for (form, bytes) in forms(&text) {
        fs::write(copy, bytes).expect("a new folder");
        let Ended { status, out, err } = run(&arguments);
        assert_eq!((status, out.as_str()), (Some(0), wanted.as_str()), "{name} {form}: {err}");
    }
}

#[test]
fn specifications_and_configurations_are_read_in_every_form() {
    check(Path::new(SPEC), &["check", "--types", "{}"]);
    check(Path::new(crate::CONFIG), &["sim", SPEC, "--config", "{}"]);
    let ping_pong = "examples/ping-pong/ping-pong.evml";
    check(Path::new("examples/ping-pong/two.emlc"), &["sim", ping_pong, "--config", "{}"]);
}

#[test]
fn network_files_and_traces_are_read_in_every_form() {
    let folder = folder("saved");
    let network = folder.join("network.toml");
    fs::write(&network, "# später\n[network]\ndelay = 7\nduplicate = 0.5\n").unwrap();
    let sim = ["sim", SPEC, "--config", crate::CONFIG];
    check(&network, &[&sim[..], &["--network", "{}"]].concat());
    let trace = folder.join("trace.jsonl");
    let written = run(&[&sim[..], &["--trace", trace.to_str().unwrap()]].concat());
    assert_eq!(written.status, Some(0), "{}", written.err);
    check(&trace, &[&sim[..], &["--replay", "{}"]].concat());
}

/// The trace of two nodes, reformatted with sorted keys and blanks.
const LIVE: &str = r#"{"live": {"run": 48, "time": 1000, "version": 1}}
{"from": null, "header": ["evc", "boot"], "loc": "a", "sends": [], "text": "()", "time": 29, "value": null}
{"from": null, "header": ["play"], "loc": "a", "sends": [{"delay": 0, "header": ["ping_pong", "ping"], "to": "b", "value": 1}], "text": "1", "time": 29, "value": 1}
{"from": null, "header": ["evc", "boot"], "loc": "b", "sends": [], "text": "()", "time": 29, "value": null}
{"from": "a", "header": ["ping_pong", "ping"], "loc": "b", "number": 0, "run": 48, "sends": [{"delay": 0, "header": ["ping_pong", "pong"], "to": "a", "value": 1}], "time": 30, "value": 1}
"#;

#[test]
fn live_traces_are_read_in_every_form_and_order() {
    let folder = folder("saved-live");
    let trace = folder.join("live.jsonl");
    fs::write(&trace, LIVE).unwrap();
    let config = folder.join("one.toml");
    let text = fs::read_to_string(root().join("examples/ping-pong/two.toml")).unwrap();
    fs::write(&config, text.replace("value = \"3\"", "value = \"1\"")).unwrap();
    let spec = "examples/ping-pong/ping-pong.evml";
    let config = config.to_str().unwrap();
    check(&trace, &["sim", spec, "--config", config, "--json", "--replay", "{}"]);
}

/// Two programs of version 0.1.0 wrote these traces. One was killed and started again.
#[test]
fn live_traces_of_a_released_version_are_replayed() {
    let file = |name: &str| format!("compiler/cli/tests/released/{name}");
    let [spec, config, n1, n2] = ["sum.evml", "sum.toml", "n1.jsonl", "n2.jsonl"].map(file);
    let ended = run(&["sim", &spec, "--config", &config, "--replay", &n1, &n2]);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    let totals =
        "12 events, 12 outputs, 0 messages pending, 0 run-time errors, 1 crash, 1 recovery";
    assert_eq!(ended.out.lines().last(), Some(totals));
}

/// Nodes have written this folder with the first version of the format: they were stopped, started
/// again, and killed.
#[test]
fn data_folders_of_the_first_version_are_read() {
    let file = |name: &str| format!("compiler/cli/tests/released/{name}");
    let [data, spec, config] = ["data", "sum.evml", "sum.toml"].map(file);
    let ended = run(&["log", &data, &spec, "--config", &config]);
    assert_eq!((ended.status, &*ended.err), (Some(0), ""));
    expect![[r#"
        n1: the log is intact; it holds a snapshot after 4 events (43 bytes) and 2 batches of events (25 bytes)
            3754 ms  add 4  (from client)
                     -> n2  sum copy 4
                     -> n2  sum late 4 after 20 ms
                     -> client  total 10
        n2: the log is intact; it holds a snapshot after 7 events (35 bytes) and 2 batches of events (35 bytes)
            3525 ms  sum copy 4  (from n1)
                     -> client  total 16
            3544 ms  sum late 4  (from n1)
                     -> client  total 20
    "#]]
    .assert_eq(&ended.out);
}

/// Reformats JSON like other programs do: with sorted keys and blanks.
fn sorted(json: &serde_json::Value) -> String {
    use serde_json::Value;
    match json {
        Value::Object(members) => {
            let mut members: Vec<_> = members
                .iter()
                .map(|(name, value)| format!("\"{name}\": {}", sorted(value)))
                .collect();
            members.sort();
            format!("{{{}}}", members.join(", "))
        }
        Value::Array(elements) => {
            format!("[{}]", elements.iter().map(sorted).collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}

#[test]
fn the_order_of_members_in_a_trace_means_nothing() {
    let folder = folder("sorted");
    let path = folder.join("trace.jsonl");
    let path = path.to_str().unwrap();
    let sim = ["sim", SPEC, "--config", crate::CONFIG, "--drop-rate", "0.1", "--json"];
    let written = run(&[&sim[..], &["--trace", path]].concat());
    let lines = fs::read_to_string(path).unwrap();
    let lines = lines.lines().map(|line| sorted(&serde_json::from_str(line).unwrap()) + "\n");
    let text: String = lines.collect();
    assert!(text.contains("\"message\": 0, \"sends\": "), "{text}");
    fs::write(path, text).unwrap();
    let again = run(&["sim", SPEC, "--config", crate::CONFIG, "--json", "--replay", path]);
    assert_eq!((again.status, again.out), (written.status, written.out), "{}", again.err);
}

#[test]
fn endings_may_have_capitals() {
    let folder = folder("capitals");
    let path = |name: &str| folder.join(name).to_str().unwrap().to_owned();
    let example = |name: &str, to: &str| {
        fs::copy(root().join("examples/ping-pong").join(name), path(to)).unwrap();
    };
    example("ping-pong.evml", "GAME.EVML");
    example("two.emlc", "TWO.EMLC");
    let spec = path("GAME.EVML");
    let config = path("TWO.EMLC");
    let chart = path("CHART.SVG");
    let ended = run(&["sim", &spec, "--config", &config, "--chart", &chart]);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    assert!(fs::read_to_string(chart).unwrap().starts_with("<svg"));
    fs::write(path("outer.evml"), "include GAME where alice = alice\nparameter alice : Loc\n")
        .unwrap();
    let missing = run(&["check", &path("outer.evml")]);
    assert!(!missing.err.contains("EV0110"), "it is found: {}", missing.err);
    let text = fs::read_to_string(root().join("examples/ping-pong/two.toml")).unwrap();
    fs::write(path("Two.Toml"), format!("{text}[verify]\n")).unwrap();
    fs::remove_file(path("outer.evml")).unwrap();
    let verified = run(&["verify", &path("")]);
    assert!(verified.out.contains("GAME.EVML") || verified.status == Some(0), "{}", verified.err);
}

#[test]
fn an_old_encoding_is_named_with_its_place() {
    let folder = folder("code-page");
    let path = |name: &str| folder.join(name).to_str().unwrap().to_owned();
    let refused = |arguments: &[&str], file: &str, place: &str| {
        let Ended { status, out, err } = run(arguments);
        let wanted =
            format!("error: cannot read `{file}`: {place} is not UTF-8; save the file as UTF-8\n");
        assert_eq!((status, out.as_str(), err), (Some(2), "", wanted));
    };
    // `größer` and `(* größer *)` in the code page 1252.
    let spec = path("old.evml");
    let config = path("old.toml");
    fs::write(&spec, b"let a = 1 ;;\r\n(* gr\xf6\xdfer *)\r\n").unwrap();
    fs::write(&config, b"# gr\xf6\xdfer\n").unwrap();
    refused(&["check", &spec], &spec, "line 2, column 6");
    refused(&["fmt", &spec], &spec, "line 2, column 6");
    let sim = ["sim", SPEC, "--config"];
    refused(&[&sim[..], &[&config]].concat(), &config, "line 1, column 5");
    refused(
        &[&sim[..], &[crate::CONFIG, "--network", &config]].concat(),
        &config,
        "line 1, column 5",
    );
    refused(
        &[&sim[..], &[crate::CONFIG, "--replay", &config]].concat(),
        &config,
        "line 1, column 5",
    );
}

#[test]
fn wide_characters_that_are_damaged_or_have_no_known_mark_are_refused() {
    let path = folder("wide characters").join("a.evml");
    let path = path.to_str().unwrap();
    let files: [(&[u8], &str); 6] = [
        (b"l\0e\0", "line 1, column 2 has a zero byte"),
        (b"\0l\0e", "line 1, column 1 has a zero byte"),
        (b"\n\0l\0", "line 2, column 1 has a zero byte"),
        (b"\xff\xfe\0\0l\0\0\0", "line 1, column 1 has a zero byte"),
        (b"\xff\xfel\0\0\xd8e\0", "line 1, column 2 is not UTF-16LE"),
        (b"\xfe\xff\0l\0e\0", "line 1, column 3 is not UTF-16BE"),
    ];
    for (bytes, why) in files {
        fs::write(path, bytes).unwrap();
        let wanted = format!("error: cannot read `{path}`: {why}; save the file as UTF-8\n");
        for command in ["check", "fmt"] {
            let Ended { status, err, .. } = run(&[command, path]);
            assert_eq!((status, &err), (Some(2), &wanted));
        }
        assert_eq!(fs::read(path).unwrap(), bytes);
    }
}

#[test]
fn places_count_what_an_editor_shows() {
    let folder = folder("places");
    let path = folder.join("a.evml");
    let path = path.to_str().unwrap();
    let text = "(* größe *) let a = nothing ;;\nlet b = nowhere ;;\n";
    for (form, bytes) in forms(text) {
        fs::write(path, bytes).unwrap();
        let found = run(&["check", path, "--message-format", "short"]).err;
        let places: Vec<_> = found.lines().filter_map(|line| line.strip_prefix(path)).collect();
        let at = |at: usize| places[at].split(' ').next().unwrap();
        assert_eq!((at(0), at(places.len() - 1)), (":1:21:", ":2:9:"), "{form}: {found}");
    }
}

#[test]
fn formatting_keeps_line_ends_and_writes_utf_8() {
    let folder = folder("formatted line ends");
    let path = folder.join("a.evml");
    let path = path.to_str().unwrap();
    let text = "let  a=1;;\n(* größer *)\nlet  b = 2;;\n";
    let wanted = "let a = 1 ;;\n(* größer *)\nlet b = 2 ;;\n";
    for (form, bytes) in forms(text) {
        let wanted = wanted.replace('\n', if form.contains("Windows") { "\r\n" } else { "\n" });
        fs::write(path, &bytes).unwrap();
        let unformatted = run(&["fmt", "--check", path]);
        assert_eq!((unformatted.status, unformatted.out), (Some(1), format!("{path}\n")), "{form}");
        assert_eq!(run(&["fmt", path]).status, Some(0));
        assert_eq!(fs::read_to_string(path).unwrap(), wanted, "{form}");
        let formatted = run(&["fmt", "--check", path]);
        assert_eq!((formatted.status, formatted.out), (Some(0), String::new()), "{form}");
    }
    let windows = evc_reading(b"let  a=1;;\r\n", &["fmt", "-"]);
    assert_eq!(windows.out, "let a = 1 ;;\r\n");
}

#[test]
fn scripts_are_read_in_every_form() {
    for (form, bytes) in forms("20 + 3\n\"größer\"\n") {
        let Ended { status, out, err } = evc_reading(&bytes, &["repl"]);
        let answers = "23 : Int\n\"größer\" : String\n";
        assert_eq!((status, out.as_str()), (Some(0), answers), "{form}: {err}");
    }
    let old = evc_reading(b"20 + 3\n\"gr\xf6\xdfer\"\n", &["repl"]);
    let wanted = "error: line 2 of standard input is not UTF-8; save the script as UTF-8\n";
    assert_eq!((old.status, old.err.as_str()), (Some(2), wanted));
}

const DEEP: &str = "specification deep
parameter n : Loc
parameter client : Loc
data Peano = Zero of Unit | Succ of Peano
input go : Int
input give : Peano
output done : Peano
letrec build k = if k = 0 then Zero () else Succ (build (k - 1)) ;;
class Go = (\\slf. \\k. {done'send client (build k)}) o (go'base) ;;
class Give = (\\slf. \\p. {done'send client p}) o (give'base) ;;
main (Go || Give) @ {n}
";

/// Data of any depth that a specification creates can be written and read.
#[test]
#[ignore = "slow"]
fn data_may_be_nested_as_deep_as_specifications_make_it() {
    let folder = folder("deep");
    let path = |name: &str| folder.join(name).to_str().unwrap().to_owned();
    let spec = path("deep.evml");
    let config = path("deep.toml");
    let trace = path("trace.jsonl");
    fs::write(&spec, DEEP).unwrap();
    for levels in [140, 9_999] {
        let value = format!("{}Zero (){}", "Succ (".repeat(levels), ")".repeat(levels));
        let text = format!(
            "boot = false\n[locations]\nn = \"h:1\"\nc = \"h:2\"\n[groups]\nexternal = [\"c\"]\n\
             [parameters]\nn = \"n\"\nclient = \"c\"\n[[messages]]\nto = \"n\"\nheader = \"go\"\n\
             value = \"{levels}\"\n[[messages]]\nto = \"n\"\nheader = \"give\"\nvalue = \"{value}\"\n"
        );
        fs::write(&config, text).unwrap();
        let sim = ["sim", &spec, "--config", &config, "--json"];
        let made = run(&[&sim[..], &["--engine", "all", "--trace", &trace]].concat());
        assert_eq!(made.status, Some(0), "{levels}: {:.300}", made.err);
        assert_eq!(made.out.matches("{\"Succ\":").count(), 3 * levels, "received once, sent twice");
        let again = run(&[&sim[..], &["--replay", &trace]].concat());
        assert!(again.status == Some(0) && again.out == made.out, "{levels}: {:.300}", again.err);
        let many = run(&["sim", &spec, "--config", &config, "--runs", "3"]);
        assert_eq!(many.status, Some(0), "{levels}: {:.300}", many.err);
    }
}
