//! Generated Rust: the package of `evc build` compiles, its nodes hold elections and behave like
//! interpreted ones, and `evc sim` can run it.
//!
//! Compiling is slow, so all packages share one build cache, which is kept between runs, and are
//! built one at a time. Except for those of `ring`, these tests run nightly.

mod ring;
mod service;
#[cfg(unix)]
mod variants;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, PoisonError};

use crate::cluster::{NODES, Node, Ring, free_port, wait_for};
use crate::command::{QUICK, SPEC, end_of, evc, folder, root, run_in};

/// Locked by the test that writes to the folder of the packages.
static WRITER: Mutex<()> = Mutex::new(());

/// The folder in which `evc sim` is started when it writes a package.
fn workplace() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("native specifications")
}

/// Cargo's target folder for the packages that a test compiles without evc.
fn compiled_in() -> PathBuf {
    workplace().join("target/evc/.target")
}

/// Builds the example's node program and returns its path. Works offline if the dependencies have
/// already been downloaded.
fn built() -> PathBuf {
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    let folder = workplace().join("target/evc/simulated");
    let path = folder.to_str().expect("a path is text");
    let build = |offline: &str| {
        let mut command = evc(&["build", SPEC, "--tls", "--out", path]);
        command.env("CARGO_NET_OFFLINE", offline).env_remove("CARGO_TARGET_DIR");
        end_of(&mut command, b"")
    };
    let mut ended = build("true");
    if ended.status != Some(0) {
        ended = build("false");
    }
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    assert!(!ended.err.contains("generated"), "rustc warns: {}", ended.err);
    let program = PathBuf::from(ended.out.trim_end());
    assert!(program.starts_with(&folder) && program.exists(), "{}", program.display());
    program
}

/// The program has a help text, returns the documented exit statuses, and stops cleanly on request.
fn is_well_behaved(program: &Path) {
    let run = |arguments: &[&str]| end_of(Command::new(program).args(arguments), b"");
    let help = run(&["--help"]);
    assert_eq!((help.status, help.err.as_str()), (Some(0), ""));
    for option in ["--config", "--node", "--until", "--metrics", "--trace", "--log", "--quiet"] {
        assert!(help.out.contains(option), "{option} is not in\n{}", help.out);
    }
    assert!(help.out.contains("Exit status: 0 fine; 1 the configuration is wrong; 2 usage"));
    assert_eq!(run(&["--config", "nowhere.toml"]).status, Some(2));
    assert_eq!(run(&["--what"]).status, Some(2));
    let ring = Ring::new("native signal");
    let wrong = ring.calm().with_file_name("wrong.toml");
    std::fs::write(&wrong, "[locations]\nn1 = 1").expect("a file can be written");
    assert_eq!(run(&["--config", wrong.to_str().expect("a path is text")]).status, Some(1));
    #[cfg(unix)]
    {
        let mut node = ring.start(program, &[], "n1");
        node.signal("TERM");
        assert_eq!(node.end(), Some(0), "{}", node.log());
        assert!(node.log().contains("stopping: terminated"), "{}", node.log());
    }
}

#[test]
#[ignore = "long"]
fn native_nodes_elect_among_themselves_and_with_interpreted_ones() {
    let program = built();
    is_well_behaved(&program);
    let mut ring = Ring::new("native ring");
    let nodes = NODES.map(|node| ring.start(&program, &[], node));
    ring.elect();
    #[cfg(unix)]
    {
        ring.relocate();
        for node in nodes.iter() {
            node.signal("HUP");
        }
    }
    ring.next_epoch();
    ring.elect();
    drop(nodes);

    let interpreter = Path::new(env!("CARGO_BIN_EXE_evc"));
    for native in NODES {
        let mut ring = Ring::new("mixed ring");
        if native == "n1" {
            ring.certify();
        }
        let _nodes = NODES.map(|node| {
            if node == native {
                ring.start(&program, &[], node)
            } else {
                ring.start(interpreter, &["run", SPEC], node)
            }
        });
        ring.elect();
        // Each node has followed the specification.
        ring.retold();
    }
}

#[test]
#[ignore = "long"]
fn a_program_for_deployment_elects_with_precompiled_nodes() {
    let out = folder("for deployment");
    let build = |name: &str, options: &[&str]| {
        let mut command = evc(&["build", SPEC, "--tls", "--out"]);
        command.arg(out.join(name)).args(options).env_remove("CARGO_TARGET_DIR");
        let ended = end_of(&mut command, b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        PathBuf::from(ended.out.trim_end())
    };
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    let release = build("release", &["--release"]);
    let precompiled = build("precompiled", &[]);
    let mut ring = Ring::new("both forms of the node");
    let program = |node| if node == "n2" { &release } else { &precompiled };
    let _nodes = NODES.map(|node| ring.start(program(node), &[], node));
    ring.elect();
    ring.retold();
}

#[test]
#[ignore = "long"]
fn the_gateway_of_a_native_node_gives_values_their_types() {
    built();
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    crate::gateway::values_get_their_types("native", &workplace());
}

/// The packages that cargo has compiled, according to its output.
fn compiled(said: &str) -> Vec<&str> {
    let lines = said.lines().filter_map(|line| line.trim_start().strip_prefix("Compiling "));
    lines.filter_map(|line| line.split(' ').next()).collect()
}

#[test]
#[ignore = "long"]
fn only_what_changed_is_compiled() {
    built();
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    let changed = folder("changed ring").join("leader-ring.evml");
    let text = std::fs::read_to_string(root().join(SPEC)).expect("the example is there");
    let other = text.replace("Epochs count from 1", "Epochs\ncount from 1");
    assert_ne!(text, other);
    std::fs::write(&changed, other).expect("a new folder");
    let out = workplace().join("target/evc/simulated");
    let build = |spec: &str| {
        let mut command = evc(&["build", spec, "--out", out.to_str().expect("a path is text")]);
        command.env("CARGO_NET_OFFLINE", "true").env_remove("CARGO_TARGET_DIR");
        let ended = end_of(&mut command, b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        ended.err
    };
    // Another test may have left a different package there.
    build(SPEC);
    assert_eq!(compiled(&build(SPEC)), [""; 0]);
    // The program contains places in the specification, so it is rebuilt.
    assert_eq!(compiled(&build(changed.to_str().expect("a path is text"))), ["leader-ring"]);
}

/// Runs cargo in a project, with this evc on the `PATH`.
fn cargo_in(project: &Path) -> Command {
    let programs = Path::new(env!("CARGO_BIN_EXE_evc")).parent().expect("a folder").to_owned();
    let paths = std::env::var_os("PATH").unwrap_or_default();
    let paths = std::iter::once(programs).chain(std::env::split_paths(&paths));
    let paths = std::env::join_paths(paths).expect("folders whose names can be listed");
    let mut command = Command::new(env!("CARGO"));
    command.current_dir(project).env("PATH", paths);
    command.env("CARGO_TARGET_DIR", compiled_in()).env(QUICK.0, QUICK.1);
    command
}

#[test]
#[ignore = "long"]
fn a_new_project_builds_and_follows_its_specification() {
    built();
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    let folder = folder("new project");
    let ended = run_in(&folder, &["new", "hello"]);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    let cargo = |arguments: &[&str]| {
        let mut command = cargo_in(&folder.join("hello"));
        // Clippy also compiles the project, so that no second build is necessary for its lints.
        end_of(command.args(arguments).env("RUSTC_WORKSPACE_WRAPPER", "clippy-driver"), b"")
    };
    let test = || cargo(&["test", "--workspace", "--release", "--offline"]);
    let tested = test();
    assert_eq!(tested.status, Some(0), "{}{}", tested.out, tested.err);
    assert!(tested.out.contains("a_node_shares_what_it_adds ... ok"), "{}", tested.out);
    assert!(!tested.err.contains("warning"), "{}", tested.err);

    let spec = folder.join("hello/hello.evml");
    let text = std::fs::read_to_string(&spec).expect("the project has one");
    let write = |text: &str| std::fs::write(&spec, text).expect("the project can be changed");
    write(&text.replace("sum + n", "sum + m"));
    let wrong = test();
    assert!(wrong.err.contains("EV0101") && wrong.err.contains("`m`"), "{}", wrong.err);
    write(&text.replace("sum + n", "sum - n"));
    let failed = test();
    assert!(failed.out.contains("Total(-2)"), "{}{}", failed.out, failed.err);
    let again = test();
    assert!(!again.err.contains("Compiling"), "one change, one compilation: {}", again.err);

    // The generated program supports new types, and headers that a parameter determines.
    let given = "data Way = Up of Unit | Down of Unit\n\nparameter way : Way\n\n\
                 parameter word : Tok List\n\ninput add, word : Int";
    let ways = "case way of Up _ => sum + n of Down _ => sum - n";
    write(&text.replace("input add : Int", given).replace("sum + n", ways));
    let config = folder.join("hello/hello.toml");
    let mut text = std::fs::read_to_string(&config).expect("the project has one");
    for port in ["7200", "7201", "7202"] {
        text = text.replace(port, &free_port().to_string());
    }
    let values = "[parameters]\nway = \"Up ()\"\nword = \"``add``\"";
    std::fs::write(&config, text.replace("[parameters]", values)).expect("it can be written");
    let told = cargo(&["run", "--release", "--offline", "--", "--until", "total"]);
    assert_eq!(told.status, Some(0), "{}", told.err);
    assert!(told.out.contains(" -> client  total "), "{}{}", told.out, told.err);
    assert!(!told.err.contains("warning"), "{}", told.err);
}

/// Simulates `simulated.evml` in the workplace, and returns the output.
fn simulate(config: &Path, options: &[&str]) -> String {
    let config = config.to_str().expect("a path is text");
    let arguments = [&["sim", "simulated.evml", "--config", config][..], options].concat();
    let mut command = evc(&arguments);
    // All dependencies were downloaded when the example was built.
    command.current_dir(workplace()).env("CARGO_NET_OFFLINE", "true");
    // `--interactive` reads these commands. After only a few steps, the claims of 2/3-consensus
    // would have no values for their variables, and the status would be 3.
    let ended = end_of(&mut command, b"run 20\nstates");
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    ended.out
}

#[test]
#[ignore = "long"]
fn a_simulated_world_runs_native_processes_as_interpreted_ones() {
    built();
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    // The second specification spawns sub-processes.
    let specs =
        [(SPEC, "three.toml", "n2"), ("tests/specs/two_thirds.evml", "two_thirds.toml", "r2")];
    for (spec, config, node) in specs {
        let spec = root().join(spec);
        let config = spec.with_file_name(config);
        std::fs::copy(&spec, workplace().join("simulated.evml")).expect("a file can be written");
        let crash = format!("{node}@7+20");
        let harsh = |more: &[&'static str]| {
            let harsh =
                ["--seed", "3", "--drop-rate", "0.1", "--dup-rate", "0.3", "--crash-at", &crash];
            [&harsh, more].concat()
        };
        let trace = simulate(&config, &harsh(&["--json", "--trace", "run.jsonl"]));
        assert!(trace.contains("\"recovered\":\"") && trace.contains("\"lost\":"), "{trace}");
        let runs = [
            harsh(&["--json"]),
            harsh(&["--chart", "run.html"]),
            harsh(&["--interactive"]),
            vec!["--replay", "run.jsonl"],
        ];
        for options in runs {
            let page = || std::fs::read_to_string(workplace().join("run.html")).ok();
            let expected = (simulate(&config, &options), page());
            let native = simulate(&config, &[&options[..], &["--engine", "native"]].concat());
            assert_eq!((native, page()), expected, "{options:?}");
        }
    }
}

/// A monitor selects a service. Only messages that it has signed are accepted.
const SWITCH: &str = "specification switch
parameter nodes : Loc Bag
input swap : Loc * Int
internal chosen : Loc * Int
output serves : Int
let pass slf choice = chosen'bsign nodes choice ;;
let tell slf (client, n) = {serves'send client n} ;;
main ((pass o (swap'verify)) || (tell o (chosen'verify))) @ nodes
";

/// Creates keys for some locations, and adds them to the configuration in the folder.
fn make_keys(config: &Path, names: &[&str]) {
    let path = config.to_str().expect("a path is text");
    let made = end_of(&mut evc(&[&["keys", "--config", path], names].concat()), b"");
    assert_eq!(made.status, Some(0), "{}", made.err);
    let (_, table) = made.out.split_once("\n[signers]\n").expect("it prints the table");
    let text = std::fs::read_to_string(config).expect("it is there");
    std::fs::write(config, format!("{text}\n[signers]\n{table}")).expect("it can be written");
}

#[test]
#[ignore = "long"]
fn only_what_the_monitor_has_signed_counts_for_both_kinds_of_nodes() {
    built();
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    let spec = workplace().join("simulated.evml");
    std::fs::write(&spec, SWITCH).expect("a file can be written");
    let [n1, n2, monitor] = [(); 3].map(|()| free_port());
    let text = format!(
        "boot = false\n[locations]\nn1 = '127.0.0.1:{n1}'\nn2 = '127.0.0.1:{n2}'\n\
         monitor = '127.0.0.1:{monitor}'\n[groups]\nexternal = ['monitor']\n\
         [parameters]\nnodes = '{{n1; n2}}'\n"
    );
    // The attacker has a key, but not that of the monitor.
    let [config, forged] = ["signatures", "forged signatures"].map(|name| {
        let config = folder(name).join("switch.toml");
        std::fs::write(&config, &text).expect("a new folder");
        make_keys(&config, if name == "signatures" { &[] } else { &["monitor"] });
        config
    });

    // The simulator trusts the configuration.
    let signed =
        "[[messages]]\nto = 'n1'\nheader = 'swap'\nvalue = '(monitor, 4)'\nsigned = true\n";
    let begun = config.with_file_name("begun.toml");
    std::fs::write(&begun, format!("{text}{signed}")).expect("a file can be written");
    let expected = simulate(&begun, &["--json", "--engine", "all"]);
    assert_eq!(expected.matches("\"header\":[\"serves\"],\"value\":4").count(), 2, "{expected}");
    assert_eq!(simulate(&begun, &["--json", "--engine", "native"]), expected);

    let program = workplace().join("target/evc/simulated/target/release/simulated");
    let interpreter = Path::new(env!("CARGO_BIN_EXE_evc"));
    let spec = spec.to_str().expect("a path is text");
    let trace = |node: &str| config.with_file_name(format!("{node}.jsonl"));
    let start = |program: &Path, first: &[&str], node: &str| {
        let mut command = Command::new(program);
        command.args(first).arg("--config").arg(&config).args(["--node", node]);
        command.arg("--trace").arg(trace(node));
        Node::start(&mut command, &config.with_file_name(""), node)
    };
    let nodes = [start(interpreter, &["run", spec], "n1"), start(&program, &[], "n2")];
    let send = |config: &Path, to: &str, n: u32, more: &[&str]| {
        let config = config.to_str().expect("a path is text");
        let body = format!("(monitor, {n})");
        let send = ["send", spec, "--config", config, "--to", to, "swap", &body, "--timeout", "60"];
        end_of(&mut evc(&[&send[..], more].concat()), b"")
    };
    for (n, node) in (1..).zip(&nodes) {
        let refused = send(&forged, &node.name, 10 * n, &["--sign"]);
        assert_eq!(refused.status, Some(2), "{}", refused.err);
        assert!(refused.err.contains("its log says why"), "{}", refused.err);
        wait_for("a line in the log about the signature", || {
            node.log().contains("an invalid signature: `monitor` did not sign it").then_some(())
        });
        assert_eq!(send(&config, &node.name, 10 * n + 1, &[]).status, Some(0));
        let taken = send(&config, &node.name, n, &["--sign"]);
        assert_eq!(taken.status, Some(0), "{}", taken.err);
        for node in &nodes {
            let line = format!("{} -> monitor  serves {n}\n", node.name);
            let told = || node.out().ends_with(&line).then_some(());
            wait_for("what the monitor wants", told);
            // No other message had an effect.
            assert_eq!(node.out().lines().count(), n as usize, "{}", node.out());
        }
    }
    drop(nodes);
    let [one, other] = ["n1", "n2"].map(|node| trace(node).display().to_string());
    simulate(&config, &["--engine", "all", "--replay", &one, &other]);
}

/// Nodes that add the numbers they receive, and send each other messages while the sum is small.
const ADDERS: &str = "specification adders
parameter nodes : Loc Bag
parameter other : Loc -> Loc
input add : Int
internal tell : Int
let sum slf n total = if n = 7 then total / 0 else total + n ;;
class Total = State (\\slf. 0, sum, add'base, sum, tell'base) ;;
let tell slf n total = if total < 9 then {tell'send (other slf) n} else {} ;;
class Tell = tell o (add'base, Total) ;;
invariant small on n in Total == n < LIMIT ;;
main Tell @ nodes
";

const ADDED: &str = "boot = false
[locations]
a = '127.0.0.1:7001'
b = '127.0.0.1:7002'
[parameters]
nodes = '{a; b}'
other = '\\l. if l = a then b else a'
[[messages]]
to = 'a'
header = 'add'
value = '1'
[[messages]]
to = 'b'
header = 'add'
value = '2'
[[messages]]
to = 'b'
header = 'add'
value = '7'
";

/// Verifies the adders in the workplace, which shares its package with the other tests.
fn verify(more: &[&str], cargo: Option<&Path>) -> crate::command::Ended {
    let begin = ["verify", "simulated.evml", "--config", "adders.toml"];
    let mut command = evc(&[&begin, more].concat());
    command.current_dir(workplace()).env("CARGO_NET_OFFLINE", "true");
    command.envs(cargo.map(|cargo| ("CARGO", cargo)));
    end_of(&mut command, b"")
}

#[test]
#[ignore = "long"]
fn generated_rust_is_verified_compared_and_tested() {
    built();
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    let write = |path: &str, text: &str| {
        std::fs::write(workplace().join(path), text).expect("a file can be written");
    };
    write("adders.toml", ADDED);
    write("simulated.evml", &ADDERS.replace("LIMIT", "3"));

    // The verdict, the number of states and steps, and the run are the same.
    let allow = ["--allow-faults", "--trace", "run.jsonl"];
    let trace = || std::fs::read_to_string(workplace().join("run.jsonl")).expect("it is written");
    let expected = (verify(&allow, None).out, trace());
    assert!(expected.0.ends_with("violated\n"), "{}", expected.0);
    let native = verify(&[&allow[..], &["--engine", "native"]].concat(), None);
    assert_eq!((native.out, trace()), expected, "{}", native.err);

    let same = verify(&["--agree", "--dup", "1", "--crashes", "1"], None);
    assert_eq!(same.status, Some(0), "{}{}", same.out, same.err);
    assert!(
        same.out.contains("the interpreter agree on all ") && same.out.ends_with("identical\n")
    );

    // The run as a test of the package fails until the specification is corrected.
    let tests = workplace().join("target/evc/simulated/tests");
    std::fs::create_dir_all(&tests).expect("the package is there");
    let test = tests.join("emitted.rs");
    let options = ["--allow-faults", "--dup", "1", "--emit-test"];
    let path = test.to_str().expect("a path is text");
    assert_eq!(verify(&[&options[..], &[path]].concat(), None).status, Some(1));
    // A second test, for a network in which messages are delivered in order.
    let options = ["--allow-faults", "--links", "fifo", "--delays", "timed", "--emit-test"];
    let path = tests.join("in_turn.rs");
    let path = path.to_str().expect("a path is text");
    assert_eq!(verify(&[&options[..], &[path]].concat(), None).status, Some(1));
    // A third and a fourth, which need a message that stays in flight, and a request of a client.
    let (places, _) = ADDED.split_once("[[messages]]").expect("it has messages");
    let request = "to = 'a'\nheader = 'add'";
    for (name, more) in [
        ("stays.rs", format!("[[messages]]\n{request}\nvalue = '2'\n[verify]\ndup = 'any'")),
        ("asked.rs", format!("[[clients]]\n{request}\nvalues = ['2']")),
    ] {
        write("adders.toml", &format!("{places}{more}"));
        let path = tests.join(name);
        assert_eq!(
            verify(&["--emit-test", path.to_str().expect("it is text")], None).status,
            Some(1)
        );
    }
    let cargo = |arguments: &[&str]| {
        let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        cargo.args(arguments).arg("--manifest-path").arg(tests.with_file_name("Cargo.toml"));
        cargo.args(["--release", "--tests", "--no-fail-fast"]).env("CARGO_NET_OFFLINE", "true");
        end_of(cargo.env("CARGO_TARGET_DIR", compiled_in()).env(QUICK.0, QUICK.1), b"")
    };
    let failed = cargo(&["test"]);
    let complaints = failed.out.matches("adders violates the invariant `small`").count();
    assert_eq!(complaints, 4, "{}", failed.err);
    assert!(!failed.err.contains("warning"), "{}", failed.err);
    write("simulated.evml", &ADDERS.replace("LIMIT", "3").replace("total < 9", "total < 2"));
    let build = ["build", "simulated.evml", "--no-compile"];
    assert_eq!(end_of(evc(&build).current_dir(workplace()), b"").status, Some(0));
    let passed = cargo(&["test"]);
    std::fs::remove_dir_all(&tests).expect("it is there");
    assert_eq!(passed.status, Some(0), "{}{}", passed.out, passed.err);
}

#[cfg(unix)]
#[test]
#[ignore = "long"]
fn generated_rust_that_does_otherwise_is_found() {
    use std::os::unix::fs::PermissionsExt;

    built();
    let _writer = WRITER.lock().unwrap_or_else(PoisonError::into_inner);
    std::fs::write(workplace().join("adders.toml"), ADDED).expect("a file can be written");
    let spec = ADDERS.replace("LIMIT", "100");
    std::fs::write(workplace().join("simulated.evml"), spec).expect("a file can be written");
    // Simulates a faulty compiler: nodes send nothing from 3 on. The third argument is the
    // manifest.
    let cargo = workplace().join("cargo.sh");
    let real = std::env::var("CARGO").unwrap_or_else(|_| "cargo".to_owned());
    let script = format!(
        "#!/bin/sh\nsed -i 's/ < 9/ < 3/' \"${{3%/*}}/src/spec.rs\"\nexec '{real}' \"$@\"\n"
    );
    std::fs::write(&cargo, script).expect("a file can be written");
    let allowed = std::fs::Permissions::from_mode(0o755);
    std::fs::set_permissions(&cargo, allowed).expect("it is ours");

    let different = verify(&["--agree"], Some(&cargo));
    assert_eq!(different.status, Some(1), "{}{}", different.out, different.err);
    let words = "generated Rust sends nothing, but the interpreter sends `adders tell ";
    assert!(different.out.contains(words), "{}", different.out);
    assert!(different.out.contains("adders: shortest schedule, 3 events"), "{}", different.out);
    let refused = verify(&["--allow-faults", "--engine", "native"], Some(&cargo));
    assert_eq!((refused.status, refused.out.as_str()), (Some(1), ""));
    assert!(refused.err.contains(words) && refused.err.contains("--agree"), "{}", refused.err);
}
