//! Files for service managers: nodes run with the command lines in them.

use std::fs;
use std::net::TcpStream;
use std::path::{Path, PathBuf};

use expect_test::{expect, expect_file};

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{self, Ended, SPEC, end_of, evc, folder, root, run, run_in};

/// The configuration of the ring of three, relative to the repository's root.
const RING: &str = "examples/leader-ring/three.toml";

/// Copies the configuration of the ring into `home`, with the line that lets pods do without TLS.
fn ring_without_tls(home: &Path) -> String {
    let text = fs::read_to_string(root().join(RING)).expect("the example is there");
    command::file(home, "ring.toml", &format!("tls = false\n{text}"))
}

/// Writes the files for a service manager, and returns the name and the text of each.
fn files(out: &Path, more: &[&str]) -> Vec<(String, String)> {
    let config = ring_without_tls(out);
    let out = out.to_str().expect("a path is text");
    let made = run(&[&["service", SPEC, "--config", &config, "--out", out], more].concat());
    assert_eq!(made.status, Some(0), "{}", made.err);
    let file = |path: &str| {
        let text = fs::read_to_string(path).expect("the command has written it");
        (path.rsplit('/').next().expect("a path has a last part").to_owned(), text)
    };
    made.out.lines().map(file).collect()
}

/// Splits an option into its name and its value, which is empty for a flag.
fn split_option(option: &str) -> (&str, &str) {
    option.split_once([' ', '=']).unwrap_or((option, ""))
}

/// Runs a node with the options of a service, in which the paths and addresses of the service are
/// replaced by those of the test, and waits until it is ready.
fn start(options: &[(&str, &str)], home: &Path, config: PathBuf) -> Node {
    let config = config.to_str().expect("a path is text").to_owned();
    let data = home.join("data").to_str().expect("a path is text").to_owned();
    let metrics = format!("127.0.0.1:{}", free_port());
    let mut arguments = vec!["run".to_owned(), SPEC.to_owned()];
    for (name, value) in options {
        arguments.push((*name).to_owned());
        arguments.push(match *name {
            "--no-outputs" => continue,
            "--config" => config.clone(),
            "--data" => data.clone(),
            "--metrics" => metrics.clone(),
            "--listen" => format!("127.0.0.1:{}", free_port()),
            _ => (*value).to_owned(),
        });
    }
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let node = Node::start(&mut evc(&arguments), home, "node");
    wait_for("the node's listening", || {
        assert!(!node.log().lines().any(|line| line.starts_with("error")), "{}", node.log());
        node.log().contains("listening at").then_some(())
    });
    TcpStream::connect(&metrics).expect("it serves its metrics before it listens");
    node
}

#[test]
fn a_unit_of_systemd_runs_its_node() {
    let home = folder("systemd");
    let units = files(&home, &[]);
    let names: Vec<&str> = units.iter().map(|(name, _)| name.as_str()).collect();
    assert_eq!(
        names,
        ["leader-ring-n1.service", "leader-ring-n2.service", "leader-ring-n3.service"]
    );
    let unit = &units[1].1;
    expect_file!["services/leader-ring-n2.service"].assert_eq(unit);
    let (_, command) = unit.split_once("ExecStart=").expect("a unit has a command");
    let (command, _) = command.split_once("\n#").expect("a comment follows");
    let lines = command.lines().skip(1).map(|line| line.trim().trim_end_matches(" \\"));
    let options = lines.map(|line| split_option(line.trim_matches('"')));
    let options: Vec<_> = options.map(|(name, value)| (name, value.trim_matches('"'))).collect();
    assert_eq!(options[1], ("--node", "n2"));
    let ring = fs::read_to_string(root().join(RING)).expect("the example is there");
    let config = home.join("ring.toml");
    let moved = (7101..=7103).fold(ring, |text, port| {
        text.replace(&format!(":{port}\""), &format!(":{}\"", free_port()))
    });
    fs::write(&config, moved).expect("a new folder");
    let node = start(&options, &home, config);
    assert!(node.log().contains("n2: listening at"), "{}", node.log());
}

#[test]
fn a_unit_lets_its_node_create_a_unix_socket() {
    let home = folder("systemd sockets");
    let ring = fs::read_to_string(root().join(RING)).expect("the example is there");
    let sockets = ring
        .replace("127.0.0.1:7101", "unix:/run/ring/n1")
        .replace("127.0.0.1:7102", "unix:/srv/$100%/n2");
    let config = home.join("ring.toml");
    fs::write(&config, sockets).expect("a new folder");
    let config = config.to_str().expect("text");
    let out = home.to_str().expect("text");
    let made = run(&["service", SPEC, "--config", config, "--out", out]);
    assert_eq!(made.status, Some(0), "{}", made.err);
    let folders = ["n1", "n2", "n3"].map(|node| {
        let unit = fs::read_to_string(home.join(format!("leader-ring-{node}.service")));
        let unit = unit.expect("the command has written it");
        let (_, rest) = unit.split_once("StateDirectoryMode=").expect("it has a folder");
        let lines = rest.lines().skip(1).take_while(|line| !line.starts_with("Restart="));
        lines.map(str::to_owned).collect::<Vec<_>>()
    });
    let [n1, n2, n3] = &folders;
    assert_eq!(n1[..], ["RuntimeDirectory=\"ring\"", "RuntimeDirectoryPreserve=yes"]);
    assert_eq!(n2[..], ["ReadWritePaths=\"/srv/$100%%/\""]);
    assert_eq!(n3[..], [""; 0]);
}

#[test]
fn a_pod_runs_the_node_with_its_number() {
    let home = folder("kubernetes");
    let missing = run(&["service", SPEC, "--config", RING, "--for", "kubernetes"]);
    assert!(missing.status == Some(2) && missing.err.contains("--image"), "{}", missing.err);
    let all = files(&home, &["--for", "kubernetes", "--image", "registry.example/ring:1"]);
    let [(_, text)] = &all[..] else { panic!("{all:?}") };
    expect_file!["services/leader-ring.yaml"].assert_eq(text);
    let (_, settings) = text.split_once("leader-ring.toml: |\n").expect("it has the configuration");
    let (settings, rest) = settings.split_once("---\n").expect("another object follows");
    let settings: Vec<&str> =
        settings.lines().map(|line| line.strip_prefix("    ").unwrap_or(line)).collect();
    let config = home.join("ring.toml");
    fs::write(&config, settings.join("\n")).expect("a new folder");
    let (_, arguments) = rest.split_once("args:\n").expect("a pod has arguments");
    let arguments = arguments.lines().map_while(|line| line.trim().strip_prefix("- "));
    let options = arguments.map(split_option);
    let number = |value| if value == "$(NUMBER)" { "1" } else { value };
    let options: Vec<_> = options.map(|(name, value)| (name, number(value))).collect();
    assert_eq!(options[1], ("--node-number", "1"));
    let node = start(&options, &home, config);
    assert!(node.log().contains("n2: listening at 127.0.0.1"), "{}", node.log());
}

#[test]
fn existing_files_are_kept_unless_told_otherwise() {
    let home = folder("kept");
    let out = home.to_str().expect("a path is text");
    let service =
        |more: &[&str]| run(&[&["service", SPEC, "--config", RING, "--out", out], more].concat());
    assert_eq!(service(&[]).status, Some(0));
    let again = service(&[]);
    assert!(again.status == Some(2) && again.err.contains("add `--force`"), "{}", again.err);
    assert_eq!(service(&["--force"]).status, Some(0));
}

/// Runs `evc service` in a new folder, for the ring with a changed configuration.
fn service_of(home: &Path, change: impl Fn(&str) -> String, more: &[&str]) -> Ended {
    let ring = fs::read_to_string(root().join(RING)).expect("the example is there");
    fs::write(home.join("ring.toml"), change(&ring)).expect("a new folder");
    let mut command = evc(&["service", "--config", "ring.toml", "--force"]);
    end_of(command.arg(root().join(SPEC)).args(more).current_dir(home), b"")
}

#[test]
fn sockets_that_a_unit_hides_are_refused() {
    let home = folder("hidden sockets");
    for (port, path, why) in [
        (7101, "/tmp/n1", "the units hide `/tmp`"),
        (7101, "/home/me/ring/n1", "the units hide `/home`"),
        (7101, "/run/n1", "only root can create files in `/run`"),
        (7101, "/var/run//n1", "only root can create files in `/var/run`"),
        (7100, "/var/tmp/client", "the units hide `/var/tmp`"),
    ] {
        let change =
            |ring: &str| ring.replace(&format!("127.0.0.1:{port}"), &format!("unix:{path}"));
        let ended = service_of(&home, change, &[]);
        assert!(ended.status == Some(1) && ended.err.contains(why), "{}", ended.err);
        assert_eq!(fs::read_dir(&home).expect("it is there").count(), 1);
    }
}

#[test]
fn metrics_avoid_the_ports_of_locations() {
    let home = folder("metrics ports");
    assert_eq!(service_of(&home, |ring| ring.replace(":7103", ":9102"), &[]).status, Some(0));
    let unit = fs::read_to_string(home.join("leader-ring-n2.service")).expect("it is written");
    assert!(unit.contains("--metrics 127.0.0.1:9103\n"), "{unit}");
}

#[test]
fn services_run_the_program_of_evc_build_as_a_user_with_a_valid_name() {
    let home = folder("service names");
    let name = "a_ring_whose_name_is_longer_than_that_of_a_user";
    let text = fs::read_to_string(root().join(SPEC)).expect("the example is there");
    let spec = format!("{name}.evml");
    fs::write(
        home.join(&spec),
        text.replace("specification leader_ring", &format!("specification {name}")),
    )
    .expect("a new folder");
    ring_without_tls(&home);
    let inside = |arguments: &[&str]| run_in(&home, arguments).out;
    assert_eq!(inside(&["build", &spec, "--no-compile"]), format!("target/evc/{name}\n"));
    let first = |more: &[&str]| {
        let paths = inside(&[&["service", &spec, "--config", "ring.toml"], more].concat());
        let path = paths.lines().next().expect("it writes a file");
        fs::read_to_string(home.join(path)).expect("it is written")
    };
    let unit = first(&[]);
    assert!(unit.contains(&format!("ExecStart=/usr/local/bin/{name} ")), "{unit}");
    assert!(unit.contains("\nUser=a-ring-whose-name-is-longer-than\n"), "{unit}");
    let pods = first(&["--for", "kubernetes", "--image", "ring:1"]);
    assert!(pods.contains(&format!("command: [/usr/local/bin/{name}]")), "{pods}");
}

/// The test plays the part of Kubernetes: it fills the volume from the files in the command, and
/// runs the second node with nothing but its folder.
#[test]
fn a_pod_has_the_keys_that_its_node_needs_and_no_others() {
    let home = folder("secrets").join("ring");
    fs::create_dir(&home).expect("a new folder");
    let tls = "\n[tls]\nauthority = 'authority.pem'\ncertificate = '../{name}.pem'\n\
               key = 'my keys/{name}.key'\n";
    let ring = fs::read_to_string(root().join(RING)).expect("the example is there") + tls;
    fs::write(home.join("ring.toml"), &ring).expect("a new folder");
    let inside = |arguments: &[&str]| run_in(&home, arguments);
    assert_eq!(inside(&["certs", "--config", "ring.toml"]).status, Some(0));
    let ring = ring + &inside(&["keys", "n2", "client", "--config", "ring.toml"]).out;
    let made = service_of(&home, |_| ring.clone(), &["--for", "kubernetes", "--image", "ring:1"]);
    expect![[r#"
        # The pods need this secret:
        kubectl create secret generic leader-ring-keys \
          --from-file=authority=authority.pem \
          --from-file=0.certificate=../n1.pem \
          --from-file=1.certificate=../n2.pem \
          --from-file=2.certificate=../n3.pem \
          '--from-file=0.tls-key=my keys/n1.key' \
          '--from-file=1.tls-key=my keys/n2.key' \
          '--from-file=2.tls-key=my keys/n3.key' \
          --from-file=1.signing-key=keys/n2.key
    "#]]
    .assert_eq(&made.err);

    let text = fs::read_to_string(home.join("leader-ring.yaml")).expect("it is written");
    assert!(
        text.contains("mountPath: /etc/leader-ring-keys\n              subPathExpr: $(NUMBER)")
    );
    let mounted = home.join("mounted");
    let mut keys = Vec::new();
    for item in text.split("- key: ").skip(1) {
        let (key, rest) = item.split_once('\n').expect("a path follows");
        let path = rest.split('"').nth(1).expect("it is quoted");
        let Some(path) = path.strip_prefix("1/") else { continue };
        let (_, source) = made.err.split_once(&format!("={key}=")).expect("the command has it");
        let source = source.lines().next().expect("a path").trim_end_matches([' ', '\\', '\'']);
        let path = mounted.join(path);
        fs::create_dir_all(path.with_file_name("")).expect("a new folder");
        fs::copy(home.join(source), path).expect("the command names files that exist");
        keys.push(key);
    }
    assert_eq!(keys, ["authority", "1.certificate", "1.tls-key", "1.signing-key"]);
    let (_, settings) = text.split_once("leader-ring.toml: |\n").expect("it has the configuration");
    let (settings, _) = settings.split_once("---\n").expect("another object follows");
    let config = mounted.join("ring.toml");
    fs::write(&config, settings.replace("/etc/leader-ring-keys/", "")).expect("a new folder");
    let options = [("--config", ""), ("--node-number", "1"), ("--listen", ""), ("--metrics", "")];
    assert!(start(&options, &mounted, config).log().contains("n2: listening at"));
}

/// Runs `evc service` for seven nodes of Paxos, with a folder for its files.
fn paxos(home: &Path, more: &[&str]) -> Ended {
    let mut command = evc(&["service", "examples/paxos/paxos.evml", "--force"]);
    command.args(["--config", "examples/paxos/five.toml", "--out"]).arg(home);
    end_of(command.args(more), b"")
}

/// The program of each unit, and the commands that build them.
fn placement(home: &Path, more: &[&str]) -> String {
    let made = paxos(home, more);
    assert_eq!(made.status, Some(0), "{}", made.err);
    let line = |path: &str| {
        let unit = fs::read_to_string(path).expect("the command has written it");
        let program = unit.lines().find_map(|line| line.strip_prefix("ExecStart="));
        let program = program.expect("a unit has a command").trim_end_matches(" \\");
        format!("{}: {program}\n", path.rsplit('/').next().expect("a path has a last part"))
    };
    made.out.lines().map(line).collect::<String>() + &made.err
}

#[test]
fn units_run_as_few_variants_as_the_limit_allows() {
    let home = folder("systemd variants");
    expect![[r#"
        paxos-r1.service: /usr/local/bin/paxos
        paxos-r2.service: /usr/local/bin/paxos-no-passes
        paxos-l1.service: /usr/local/bin/paxos-unoptimised
        paxos-l2.service: /usr/local/bin/paxos-interpreted
        paxos-a1.service: /usr/local/bin/paxos
        paxos-a2.service: /usr/local/bin/paxos-no-passes
        paxos-a3.service: /usr/local/bin/paxos-unoptimised
        # The nodes need these programs:
        evc build examples/paxos/paxos.evml --release --variant default  # r1, a1
        evc build examples/paxos/paxos.evml --release --variant no-passes  # r2, a2
        evc build examples/paxos/paxos.evml --release --variant unoptimised  # l1, a3
        evc build examples/paxos/paxos.evml --variant interpreted  # l2
    "#]]
    .assert_eq(&placement(&home, &["--max-alike", "2"]));
    expect![[r#"
        paxos-r1.service: /usr/local/bin/paxos
        paxos-r2.service: /usr/local/bin/paxos
        paxos-l1.service: /usr/local/bin/paxos
        paxos-l2.service: /usr/local/bin/paxos
        paxos-a1.service: /usr/local/bin/paxos
        paxos-a2.service: /usr/local/bin/paxos-no-passes
        paxos-a3.service: /usr/local/bin/paxos-unoptimised
        # The nodes need these programs:
        evc build examples/paxos/paxos.evml --release --variant default  # r1, r2, l1, l2, a1
        evc build examples/paxos/paxos.evml --release --variant no-passes  # a2
        evc build examples/paxos/paxos.evml --release --variant unoptimised  # a3
    "#]]
    .assert_eq(&placement(&home, &["--max-alike", "1", "--among", "a3,a1,a2,a1"]));
}

#[test]
fn a_placement_that_cannot_be_made_writes_nothing() {
    let home = folder("refused variants");
    let lines = [
        &["--max-alike", "1"][..],
        &["--max-alike", "1", "--among", "a1,client"],
        &["--max-alike", "1", "--among", "a1,a4"],
    ];
    let errors = lines.map(|more| {
        let ended = paxos(&home, more);
        assert_eq!(ended.status, Some(1), "{}", ended.err);
        ended.err
    });
    expect![[r#"
        error: 7 nodes are too many: with `--max-alike 1`, the 4 variants cover at most 4 nodes
          help: use `--among` to name only the voting nodes, or use `--max-alike 2` if the protocol tolerates that many Byzantine nodes
        error: expected a node, found the external location `client`
          help: remove it from `--among`
        error: examples/paxos/five.toml: no location is named `a4`: did you mean `a1`?
    "#]]
    .assert_eq(&errors.concat());
    for usage in [["--max-alike", "0"], ["--among", "a1"]] {
        assert_eq!(paxos(&home, &usage).status, Some(2));
    }
    assert_eq!(fs::read_dir(&home).expect("it is there").count(), 0);
}

/// The test plays the part of Kubernetes, with programs that print their command lines.
#[cfg(unix)]
#[test]
fn a_pod_runs_the_variant_of_its_number() {
    let home = folder("kubernetes variants");
    let all = files(&home, &["--for", "kubernetes", "--image", "ring:1", "--max-alike", "1"]);
    let [(_, text)] = &all[..] else { panic!("{all:?}") };
    let (_, command) = text.split_once("command:\n").expect("a pod has a command");
    let (command, _) = command.split_once("          args:\n").expect("its arguments follow");
    expect![[r#"
        command:
                    - /bin/sh
                    - -c
                    - |
                      case $NUMBER in
                        0) exec /usr/local/bin/leader-ring "$@" ;;
                        1) exec /usr/local/bin/leader-ring-no-passes "$@" ;;
                        2) exec /usr/local/bin/leader-ring-unoptimised "$@" ;;
                        *) echo "there is no node $NUMBER" >&2; exit 1 ;;
                      esac
                    - node
    "#]]
    .assert_eq(&format!("command:\n{command}"));
    let (_, script) = command.split_once("- |\n").expect("it has a script");
    let (script, name) = script.rsplit_once("- ").expect("the name of the script follows");
    let script = script.replace("/usr/local/bin/", "echo ");
    let pod = |number| {
        let mut shell = std::process::Command::new("/bin/sh");
        end_of(
            shell.args(["-c", &script, name.trim(), "--a=1", "--b=2"]).env("NUMBER", number),
            b"",
        )
    };
    assert_eq!(pod("0").out, "leader-ring --a=1 --b=2\n");
    assert_eq!(pod("2").out, "leader-ring-unoptimised --a=1 --b=2\n");
    assert_eq!(pod("3").status, Some(1));
}

#[test]
fn the_name_of_a_unit_is_short_enough_for_a_file() {
    let home = folder("long unit names");
    let long = "A".repeat(119);
    let nodes = format!("[locations]\n{long}A = '127.0.0.1:7108'\n{long}B = '127.0.0.1:7109'");
    let made = service_of(&home, |ring| ring.replace("[locations]", &nodes), &[]);
    expect![[r#"
        ./leader-ring-x-fnv-fd05fb54a8c10042f571cdc1e3aece64.service
        ./leader-ring-x-fnv-fd05fb5bcac10042f571cdc1e3b30a6f.service
        ./leader-ring-n1.service
        ./leader-ring-n2.service
        ./leader-ring-n3.service
    "#]]
    .assert_eq(&(made.out + &made.err));
}

/// Runs `evc service` for a specification called `no`, whose parameter is a string of TOML.
fn greeter(home: &Path, greeting: &str, more: &[&str]) -> Ended {
    let specification = "specification no\nparameter greeting : String\ninput ask : Loc\n\
                         output told : String\n\
                         main (\\slf. \\to. {told'send to greeting}) o ask'base\n";
    let config = format!(
        "tls = false\n[locations]\nn = '127.0.0.1:7001'\n[parameters]\ngreeting = \"\\\"{greeting}\\\"\"\n"
    );
    fs::write(home.join("no.evml"), specification).expect("a new folder");
    fs::write(home.join("no.toml"), config).expect("a new folder");
    let mut command = evc(&["service", "no.evml", "--config", "no.toml", "--force"]);
    end_of(command.args(more).current_dir(home), b"")
}

const KUBERNETES: [&str; 4] = ["--for", "kubernetes", "--image", "i\u{2028}"];

#[test]
fn names_and_texts_stay_strings_in_yaml() {
    let home = folder("yaml strings");
    let search = [&KUBERNETES[..], &["--parts", "2", "--", "sim", "--runs", "2"]].concat();
    for strange in ['\u{85}', '\u{9f}', '\u{2028}', '\u{2029}', '\u{feff}', '\u{ffff}'] {
        let greeting = format!("a{strange}  b: c");
        for (more, file, key) in
            [(&KUBERNETES[..], "no.yaml", "no.toml: "), (&search, "no-search.yaml", "text-1: ")]
        {
            let made = greeter(&home, &greeting, more);
            assert_eq!((made.status, made.err.as_str()), (Some(0), ""));
            let text = fs::read_to_string(home.join(file)).expect("it is written");
            assert!(text.is_ascii() && !text.contains(": no\n"), "{text}");
            let value = text.lines().find_map(|line| line.trim_start().strip_prefix(key));
            let config: String = serde_json::from_str(value.expect("it is there")).expect("JSON");
            assert!(config.contains(&greeting), "{config}");
        }
    }
}

#[test]
fn options_set_the_resources_of_pods() {
    let home = folder("resources");
    let options = ["--cpu", "1.5", "--memory", "3Gi", "--storage", "20G"];
    assert_eq!(greeter(&home, "", &[&KUBERNETES[..], &options].concat()).status, Some(0));
    let text = fs::read_to_string(home.join("no.yaml")).expect("it is written");
    for line in ["cpu: \"1.5\"", "memory: \"3Gi\"", "storage: \"20G\""] {
        assert!(text.contains(line), "{text}");
    }
    let search = ["--memory", "8Gi", "--parts", "2", "--", "sim", "--runs", "2"];
    assert_eq!(greeter(&home, "", &[&KUBERNETES[..], &search].concat()).status, Some(0));
    let text = fs::read_to_string(home.join("no-search.yaml")).expect("it is written");
    assert_eq!(text.matches("memory: \"8Gi\"").count(), 2, "{text}");
    assert!(text.contains("\n  backoffLimitPerIndex: 3\n"), "{text}");
}

#[test]
#[ignore = "slow"]
fn the_limits_of_clusters_are_checked() {
    let home = folder("limits of clusters");
    let mut text = String::new();
    let mut add = |greeting: &str, line: &str| {
        let Ended { status, err, .. } =
            greeter(&home, greeting, &line.split(' ').collect::<Vec<_>>());
        let first = err.lines().next().unwrap_or("nothing");
        text += &format!("{line}\n  {}: {first}\n", status.expect("no signal ends it"));
    };
    let pods = "--for kubernetes --image i";
    for parts in [1001, 1002, 4_000_002] {
        add("", &format!("--for slurm --parts {parts} -- sim --runs 2"));
    }
    add("", &format!("{pods} --parts 100001 -- sim --runs 2"));
    for option in ["--memory 512", "--memory 1m", "--cpu 0", "--storage 1.2.3Gi"] {
        add("", &format!("{pods} {option}"));
    }
    add("", "--storage 1Gi");
    // In the copy that `kubectl apply` makes, `<` takes six bytes.
    for greeting in ["a".repeat(250_000), "<".repeat(50_000), "a".repeat(1 << 20)] {
        add(&greeting, pods);
    }
    add(&"<".repeat(50_000), &format!("{pods} --parts 2 -- sim --runs 2"));
    expect![[r#"
        --for slurm --parts 1001 -- sim --runs 2
          0: nothing
        --for slurm --parts 1002 -- sim --runs 2
          0: note: the cluster needs a `MaxArraySize` of 1002; Slurm's default is 1001
        --for slurm --parts 4000002 -- sim --runs 2
          2: error: expected at most 4000001 parts for Slurm, found 4000002
        --for kubernetes --image i --parts 100001 -- sim --runs 2
          2: error: expected at most 100000 parts for Kubernetes, found 100001
        --for kubernetes --image i --memory 512
          2: error: invalid value '512' for '--memory <SIZE>': expected a size with its unit, as in `512Mi` or `10Gi`
        --for kubernetes --image i --memory 1m
          2: error: invalid value '1m' for '--memory <SIZE>': expected a size with its unit, as in `512Mi` or `10Gi`
        --for kubernetes --image i --cpu 0
          2: error: invalid value '0' for '--cpu <N>': expected a number of processors, as in `2` or `500m`
        --for kubernetes --image i --storage 1.2.3Gi
          2: error: invalid value '1.2.3Gi' for '--storage <SIZE>': expected a size with its unit, as in `512Mi` or `10Gi`
        --storage 1Gi
          2: error: `--storage` is only for pods
        --for kubernetes --image i
          0: nothing
        --for kubernetes --image i
          0: note: the ConfigMap is too large for a plain `kubectl apply` (256 KiB); use `kubectl apply --server-side`
        --for kubernetes --image i
          2: error: the input files exceed the 1 MiB that a ConfigMap holds
        --for kubernetes --image i --parts 2 -- sim --runs 2
          0: note: the ConfigMap is too large for a plain `kubectl apply` (256 KiB); use `kubectl apply --server-side`
    "#]].assert_eq(&text);
}
