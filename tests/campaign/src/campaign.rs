//! A campaign: shares batches of seeds among the cores, and reports each failure.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use evc_base::FileId;
use evc_random::Size;
use evc_runtime::rng::Rng;

use crate::native::{self, Libraries};
use crate::verdict::{Failure, Tally, Verdict};
use crate::{shrinking, worker};

/// The engines that a campaign compares with the definition.
#[derive(Clone, Debug)]
pub enum Engines {
    /// The interpreter, on small specifications. Each fifth has near copies, and each twentieth
    /// threads a record.
    Interpreter,
    /// The interpreter and generated Rust, on large specifications. Each second threads a record,
    /// each tenth has a type parameter in its keys, and two of three have the names that generated
    /// Rust uses itself.
    Rust(Libraries),
}

/// The settings of a campaign.
#[derive(Clone, Debug)]
pub struct Campaign {
    /// The engines.
    pub engines: Engines,
    /// The folder for its temporary files, and for the texts that fail.
    pub folder: PathBuf,
}

/// The results so far.
#[derive(Default)]
struct Results {
    passed: u64,
    tally: Tally,
    /// The seeds that fail, by the kind of their failure.
    failed: BTreeMap<String, Vec<u64>>,
}

impl Campaign {
    /// Runs the specifications of some seeds, and prints the results. Returns whether all pass.
    pub fn run(&self, seeds: Range<u64>) -> bool {
        let batch = match self.engines {
            Engines::Interpreter => 100,
            Engines::Rust(_) => 25,
        };
        let batches = seeds.clone().step_by(batch as usize);
        let batches = Mutex::new(batches.map(|start| start..seeds.end.min(start + batch)));
        let next = || batches.lock().expect("no thread has panicked").next();
        let results = Mutex::new(Results::default());
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        std::thread::scope(|scope| {
            for _ in 0..cores {
                scope.spawn(|| std::iter::from_fn(next).for_each(|it| self.batch(it, &results)));
            }
        });
        let Results { passed, tally, failed } =
            results.into_inner().expect("no thread has panicked");
        let Tally { events, sends, faults } = tally;
        println!("{events} events, {sends} messages, {faults} faults");
        for (kind, seeds) in &failed {
            println!("{} times, {kind}", seeds.len());
        }
        // Runs without effects, or with faults only, compare little.
        let is_idle = passed >= 100 && (sends * 4 < events || faults * 4 > events);
        if is_idle {
            println!("test enough happens in the runs ... FAILED");
        }
        let failed = failed.values().map(Vec::len).sum::<usize>() + usize::from(is_idle);
        let result = if failed == 0 { "ok" } else { "FAILED" };
        println!("\ntest result: {result}. {passed} passed; {failed} failed; 0 ignored");
        failed == 0
    }

    /// Runs the specification in a file. If it fails, writes a smaller one that fails in the same
    /// way. Returns whether it passes.
    pub fn shrink(&self, file: &Path, attempts: usize) -> bool {
        let text = std::fs::read_to_string(file);
        let text = text.unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        let name = format!("{}-shrunk", worker::stem(file));
        let verdict = |text: &str| self.verdicts(&name, &[text.to_owned()]).remove(0);
        let Err(mut failure) = verdict(&text) else {
            println!("test {} ... ok", file.display());
            return true;
        };
        let mut fails = |text: &str| match verdict(text) {
            Err(found) if found.kind == failure.kind => {
                failure = found;
                true
            }
            _ => false,
        };
        let text = evc_runtime::stack::ample(|| shrinking::shrink(&text, attempts, &mut fails));
        let text = evc_syntax::format(FileId(0), &text).unwrap_or(text);
        self.report(&name, &text, &failure);
        false
    }

    fn batch(&self, seeds: Range<u64>, results: &Mutex<Results>) {
        let draw = |seed: u64, rng: &mut Rng| match self.engines {
            Engines::Interpreter if seed % 5 == 4 => evc_random::near_copies(rng),
            Engines::Interpreter if seed.is_multiple_of(20) => evc_random::threading(rng),
            Engines::Rust(_) if seed % 10 == 8 => evc_random::open_keys(rng),
            Engines::Rust(_) if seed % 2 == 1 => evc_random::threading(rng),
            Engines::Interpreter => evc_random::specification_of(Size::Small, rng),
            Engines::Rust(_) => evc_random::specification_of(Size::Large, rng),
        };
        let text = |seed| {
            let rng = &mut Rng::new(seed);
            let text = draw(seed, rng);
            let is_renamed = matches!(self.engines, Engines::Rust(_)) && seed % 3 != 0;
            worker::heading(seed) + &if is_renamed { evc_random::renamed(&text, rng) } else { text }
        };
        let texts: Vec<String> = seeds.clone().map(text).collect();
        let verdicts = self.verdicts(&seeds.start.to_string(), &texts);
        let mut results = results.lock().expect("no thread has panicked");
        for ((seed, text), verdict) in seeds.zip(&texts).zip(verdicts) {
            match verdict {
                Ok(tally) => {
                    results.passed += 1;
                    results.tally += tally;
                }
                Err(failure) => {
                    self.report(&format!("seed-{seed}"), text, &failure);
                    results.failed.entry(failure.kind).or_default().push(seed);
                }
            }
        }
    }

    /// The verdicts on some texts. `name` is that of their temporary folder.
    fn verdicts(&self, name: &str, texts: &[String]) -> Vec<Verdict> {
        let folder = self.folder.join(format!("batch-{name}"));
        std::fs::create_dir_all(&folder).expect("the folder is writable");
        let write = |(number, text)| {
            let file = folder.join(format!("text{number}.evml"));
            std::fs::write(&file, text).expect("the folder is writable");
            file
        };
        let files: Vec<PathBuf> = texts.iter().enumerate().map(write).collect();
        let verdicts = match &self.engines {
            Engines::Interpreter => {
                worker::verdicts(&std::env::current_exe().expect("the program has a path"), &files)
            }
            Engines::Rust(libraries) => native::verdicts(libraries, &folder, &files),
        };
        std::fs::remove_dir_all(&folder).expect("the folder is writable");
        verdicts
    }

    /// Prints a failure, and writes its text and its details.
    fn report(&self, name: &str, text: &str, Failure { kind, details }: &Failure) {
        let file = self.folder.join(format!("{name}.evml"));
        std::fs::write(&file, text).expect("the folder is writable");
        let details = format!("{kind}\n{details}\n");
        std::fs::write(file.with_extension("txt"), details).expect("the folder is writable");
        println!("test {} ... FAILED: {kind}", file.display());
    }
}
