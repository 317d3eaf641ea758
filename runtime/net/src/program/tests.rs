//! Command lines, and a complete program.

mod hostile;

use std::ffi::OsString;
use std::path::PathBuf;

use evc_runtime::Header;

use tracing::level_filters::LevelFilter;

use super::{Command, Log, Request, help_text, parse_command_line, run_nodes, should_use_colours};
use crate::generated::Generated;
use crate::tests::{Players, config_with};

fn command(line: &str) -> Result<Command, String> {
    let words = std::iter::once("players").chain(line.split(' ').filter(|word| !word.is_empty()));
    parse_command_line(words.map(OsString::from), None).map_err(|error| error.to_string())
}

#[test]
fn command_lines() {
    let request = Request {
        config: PathBuf::from("c.toml"),
        nodes: vec!["a".into(), "b".into()],
        number: Some(2),
        until: Some(Header::new(["done"])),
        log: Log { time: true, ..Log::new(LevelFilter::ERROR) },
        listen: Some("[::]:7000".into()),
        metrics: Some("[::]:9000".into()),
        inspect: None,
        trace: Some("a.jsonl".into()),
        data: Some("kept".into()),
        keeps_history: true,
        gateways: vec!["c=[::1]:7200".into(), "d=[::1]:7201".into()],
        only_inputs: true,
        secret_file: Some("secret".into()),
        is_open: false,
        prints_outputs: false,
        without_peers: true,
        changing: vec!["size".into()],
    };
    let line = "--config c.toml --node a --node=b -n a --until done -q --metrics [::]:9000 \
                --trace a.jsonl --data kept --history --log-time --node-number 2 --listen [::]:7000 \
                --gateway c=[::1]:7200 --gateway=d=[::1]:7201 --only-inputs \
                --secret-file secret --no-outputs --without-peers --change size";
    assert_eq!(command(line), Ok(Command::Run(request.into())));
    let stepped = Ok(Command::Step(PathBuf::from("c.toml")));
    assert_eq!(command("--stepped --config c.toml"), stepped);
    assert!(command("--stepped --config c.toml --node a").unwrap_err().contains("`--node`"));
    assert_eq!(command("--version --what"), Ok(Command::Version));
    assert_eq!(command("-h"), Ok(Command::Help));
    assert_eq!(command("").unwrap_err(), "the option `--config FILE` is needed");
    assert_eq!(command("--what").unwrap_err(), "invalid option '--what'");
    assert!(command("--log loud").unwrap_err().starts_with("`--log` is one of off, error,"));
    assert!(command("c.toml").is_err());
    assert!(command("--config").is_err());
    assert_eq!(command("--until=").unwrap_err(), "`--until` needs a header");
}

#[test]
fn a_program_may_have_a_usual_configuration() {
    let parsed = |line: &str, usual| {
        let words = line.split(' ').map(OsString::from);
        match parse_command_line(words, Some(usual)).map_err(|error| error.to_string())? {
            Command::Run(request) => Ok(request.config),
            other => panic!("{other:?}"),
        }
    };
    // The tests of a package run in its folder.
    assert_eq!(parsed("players", "Cargo.toml"), Ok(PathBuf::from("Cargo.toml")));
    assert_eq!(parsed("players -c other.toml", "Cargo.toml"), Ok(PathBuf::from("other.toml")));
    let missing = "there is no `none.toml` here, so the option `--config FILE` is needed";
    assert_eq!(parsed("players", "none.toml"), Err(missing.to_owned()));
    assert!(help_text("players", Some("a.toml")).contains("[default: a.toml]"));
}

/// Runs the program with a configuration that sets these parameters.
fn run(name: &str, parameters: &str, nodes: &[&str]) -> Result<(), (u8, String)> {
    let rest = format!(
        "[parameters]\n{parameters}\n[[messages]]\nto = 'a'\nheader = 'start'\nvalue = '1'\n"
    );
    let config = config_with(&rest, "boot = true");
    let mut text = String::from("[locations]\n");
    for place in &config.places {
        text += &format!("{} = '{}'\n", place.loc, place.address);
    }
    text += &format!("[groups]\nexternal = ['client']\n{rest}");
    let path = std::env::temp_dir().join(format!("evc-net-{}-{name}.toml", std::process::id()));
    std::fs::write(&path, text).unwrap();
    let request = Request {
        config: path.clone(),
        nodes: nodes.iter().map(|node| (*node).into()).collect(),
        number: None,
        listen: None,
        until: Some(Header::new(["done"])),
        log: Log::new(LevelFilter::OFF),
        metrics: None,
        inspect: None,
        trace: None,
        data: None,
        keeps_history: false,
        gateways: Vec::new(),
        only_inputs: false,
        secret_file: None,
        is_open: false,
        prints_outputs: true,
        without_peers: false,
        changing: Vec::new(),
    };
    let result = run_nodes(&Generated::<Players>::MODULE, &request, &|_| None);
    std::fs::remove_file(path).unwrap();
    result.map_err(|error| (error.exit_code(), error.to_string()))
}

#[test]
fn a_program_runs_until_its_output() {
    assert_eq!(run("whole", "first = '1'", &[]), Ok(()));
}

#[test]
fn exit_codes_tell_who_is_wrong() {
    let (code, text) = run("missing", "", &[]).unwrap_err();
    assert!(code == 1 && text.contains("no value for the parameter `first`"), "{code} {text}");
    let (code, text) = run("type", "first = 'true'", &[]).unwrap_err();
    assert!(
        code == 1 && text.ends_with(".toml: the value of the parameter `first` is not of type Int"),
        "{code} {text}"
    );
    let (code, text) = run("node", "first = '1'", &["c"]).unwrap_err();
    assert!(code == 2 && text.ends_with("no location is named `c`"), "{code} {text}");
    let (code, text) = run("external", "first = '1'", &["client"]).unwrap_err();
    assert!(code == 2 && text.starts_with("`client` is external"), "{code} {text}");
}

#[test]
fn logs_have_colours_where_they_are_wanted() {
    let cases = [
        (&[("TERM", "xterm")][..], true, true),
        (&[("TERM", "xterm")], false, false),
        (&[("TERM", "dumb")], true, false),
        (&[], true, true),
        (&[("NO_COLOR", "1")], true, false),
        (&[("CLICOLOR_FORCE", "1")], false, true),
        (&[("CLICOLOR_FORCE", "0")], false, false),
        (&[("CLICOLOR_FORCE", "1"), ("NO_COLOR", "1")], true, false),
    ];
    for (variables, is_terminal, wanted) in cases {
        let variable = |name: &str| {
            let (_, value) = variables.iter().find(|(own, _)| *own == name)?;
            Some(OsString::from(value))
        };
        assert_eq!(
            should_use_colours(variable, is_terminal),
            wanted,
            "{variables:?} {is_terminal}"
        );
    }
}
