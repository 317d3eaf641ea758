//! The specification of `kv` is linearizable, unless replicas answer reads by themselves.

use crate::command::run;

#[test]
#[ignore = "slow"]
fn a_read_without_a_broadcast_is_not_linearizable() {
    let verdict = |command: &str, config: &str, more: &[&str]| {
        let config = format!("examples/kv/{config}.toml");
        let ended = run(&[&[command, "examples/kv/kv.evml", "--config", &config], more].concat());
        let line = ended.out.lines().rfind(|line| line.starts_with("guarantee atomic"));
        line.unwrap_or_else(|| panic!("{}", ended.err)).to_owned()
    };
    let runs = ["--schedule", "random", "--runs", "50"];
    assert_eq!(verdict("verify", "kv", &[]), "guarantee atomic: held");
    assert_eq!(verdict("verify", "kv-stale", &[]), "guarantee atomic: violated");
    assert_eq!(verdict("sim", "kv", &runs), "guarantee atomic: held in 50");
    assert_eq!(verdict("sim", "kv-stale", &runs), "guarantee atomic: violated");
}
