//! Checks a law for many seeds, each in a folder of its own.

use std::fmt::Debug;
use std::fs;
use std::path::Path;

/// Calls `check` with each seed, a temporary folder and a tally, which it then returns. A seed that
/// fails keeps its folder, and fails the test after all seeds have run.
pub fn check_each_seed<Tally: Debug + Default>(
    seeds: impl Iterator<Item = u64>,
    name: &str,
    check: impl Fn(u64, &Path, &mut Tally) -> Result<(), String>,
) -> Tally {
    let mut tally = Tally::default();
    let mut wrong = Vec::new();
    for seed in seeds {
        let folder = std::env::temp_dir().join(format!("evc-{name}-{}-{seed}", std::process::id()));
        match check(seed, &folder, &mut tally) {
            Ok(()) => fs::remove_dir_all(folder).expect("its files are there"),
            Err(difference) => {
                println!("seed {seed}: {difference}\n");
                wrong.push(seed);
            }
        }
    }
    println!("{tally:?}");
    assert!(wrong.is_empty(), "see above for the seeds {wrong:?}");
    tally
}
