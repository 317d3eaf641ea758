//! A law: if a passing suite is damaged in one way, `evc verify` does not succeed, or it names what
//! the damage has made it leave out. Only a damage that changes no search may go unmentioned.

mod command;
mod damage;
mod suite;

use evc_runtime::rng::Rng;

use super::campaign;
use crate::command::{folder, root, run_in};
use command::Command;
use damage::{DAMAGES, Damage};
use suite::{Suite, any};

/// Draws suites until the damage applies to one, and checks the law on that suite.
fn assert_is_noticed(damage: Damage, seed: u64) {
    let rng = &mut Rng::new(seed);
    let (intact, damaged, name) = loop {
        let suite = Suite::draw(rng);
        let intact = Command::of(&suite);
        let mut damaged = intact.clone();
        if let Some(applied) = damage.apply(&suite, &mut damaged, rng) {
            break (intact, damaged, applied.left_out);
        }
    };
    let before = intact.run();
    assert_eq!(before.status, 0, "seed {seed}: the suite fails\n{intact}\n{}", before.text);
    let after = damaged.run();
    let is_named = name.is_some_and(|name| after.names(&name) && !before.names(&name));
    assert!(
        after.status != 0 || is_named || after.coverage() == before.coverage(),
        "seed {seed}: {damage:?} goes unnoticed\n{damaged}\n{}",
        after.text
    );
}

#[test]
#[ignore = "slow"]
fn each_damage_to_a_suite_is_noticed() {
    for (seed, damage) in (0..).zip(DAMAGES) {
        assert_is_noticed(damage, seed);
    }
}

#[test]
#[ignore = "campaign"]
fn damaged_suites_for_long() {
    let mut count = 0;
    for seed in campaign::seeds(0) {
        assert_is_noticed(*any(&DAMAGES, &mut Rng::new(!seed)), seed);
        count += 1;
    }
    println!("{count} suites were damaged");
}

#[test]
fn a_configuration_two_folders_down_is_named() {
    let home = &folder("nested configuration");
    let case = root().join("tests/verdicts/quiet-omissions");
    std::fs::create_dir_all(home.join("more/deeper")).unwrap();
    for name in ["count.evml", "count.toml"] {
        std::fs::copy(case.join(name), home.join(name)).unwrap();
    }
    std::fs::copy(case.join("count.toml.big"), home.join("more/deeper/count.toml")).unwrap();
    let ended = run_in(home, &["verify", ".", "--only", "small"]);
    assert!(ended.out.contains("left out: the folder `more`"), "{}{}", ended.out, ended.err);
}
