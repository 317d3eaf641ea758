//! Simulates many runs with different seeds, counts the verdicts, and selects a run to show.

use std::io::Write;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use evc_deployment::machines;
use evc_ir::System;
use evc_reference::Verdict;
use evc_runtime::stack;

use super::simulation::{Run, Simulation};
use super::verdicts::Claims;
use crate::failure::{Outcome, input};
use crate::terminal;

/// The interval between checks whether all runs are complete, and the number of checks between two
/// progress reports.
const WAIT: Duration = Duration::from_millis(5);
const WAITS: u32 = 100;

/// The verdicts on a claim: how many runs gave each of them.
#[derive(Clone, Copy, Default)]
struct Count {
    held: u64,
    violated: u64,
    vacuous: u64,
    not_evaluated: u64,
}

/// The results of all runs so far.
#[derive(Default)]
pub struct Survey {
    runs: u64,
    events: u64,
    /// The number of runs with faults.
    faulty: u64,
    /// The number of runs that a limit of steps or time has ended.
    cut: u64,
    names: Vec<String>,
    counts: Vec<Count>,
    /// The length in events and the seed of the shortest run with a violation.
    worst: Option<(u64, u64)>,
}

impl Survey {
    fn add(&mut self, seed: u64, run: &Run, verdicts: &[Verdict]) {
        let summary = run.trace.summary();
        self.cut += u64::from(run.is_cut);
        self.runs += 1;
        self.events += summary.events;
        self.faulty += u64::from(summary.faults > 0);
        self.counts.resize(verdicts.len(), Count::default());
        for (count, verdict) in self.counts.iter_mut().zip(verdicts) {
            let count = match verdict {
                Verdict::Held(_) => &mut count.held,
                Verdict::Violated(_) => &mut count.violated,
                Verdict::Vacuous(_) => &mut count.vacuous,
                Verdict::NotEvaluated(_) => &mut count.not_evaluated,
            };
            *count += 1;
        }
        if verdicts.iter().any(|verdict| matches!(verdict, Verdict::Violated(_))) {
            let own = (summary.events, seed);
            self.worst = Some(self.worst.map_or(own, |worst| worst.min(own)));
        }
    }

    /// The seed of the shortest run with a violation.
    pub fn worst(&self) -> Option<u64> {
        self.worst.map(|(_, seed)| seed)
    }

    /// Notes on the claims of which no run has shown anything, one per line.
    pub fn notes(&self) -> String {
        let all = self.names.iter().zip(&self.counts);
        let note = |(name, _)| {
            format!(
                "{name} applies to no event of any run. If it should, messages may come too early: \
                 give them a time in the configuration, such as `at = \"0..1000\"`\n"
            )
        };
        all.filter(|(_, count)| count.vacuous == self.runs).map(note).collect()
    }

    /// The results as text: one line for the runs, and one for each claim.
    pub fn text(&self) -> String {
        let mut text = format!("{} runs, {} events", self.runs, self.events);
        if self.faulty > 0 {
            text.push_str(&format!(", {} runs with faults", self.faulty));
        }
        if self.cut > 0 {
            text.push_str(&format!(", {} ended by a limit", self.cut));
        }
        text.push('\n');
        for (name, count) in self.names.iter().zip(&self.counts) {
            let all = [
                (count.violated, "violated"),
                (count.held, "held"),
                (count.vacuous, "vacuous"),
                (count.not_evaluated, "not evaluated"),
            ];
            let said = all.iter().filter(|(count, _)| *count > 0);
            let said: Vec<_> = said.map(|(count, what)| format!("{what} in {count}")).collect();
            text.push_str(&format!("{name}: {}\n", said.join(", ")));
        }
        if let Some((events, seed)) = self.worst {
            text.push_str(&format!(
                "the shortest run with a violation has {events} events: --seed {seed}\n"
            ));
        }
        text
    }
}

/// Distributes the numbers of the remaining runs.
struct Numbers {
    next: AtomicU64,
    runs: u64,
}

impl Numbers {
    /// The number of the next run; `None` if all have been started.
    fn take(&self) -> Option<u64> {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        (number < self.runs).then_some(number)
    }

    /// Prevents further runs from being started.
    fn stop(&self) {
        self.next.store(self.runs, Ordering::Relaxed);
    }
}

/// Simulates `runs` runs on all processors. The first seed is that of the arguments.
pub fn survey(simulation: &Simulation<'_>, system: &System, runs: u64) -> Outcome<Survey> {
    let numbers = Numbers { next: AtomicU64::new(0), runs };
    let survey = Mutex::new(Survey::default());
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        let work = || {
            let done = work(simulation, system, &numbers, &survey);
            if done.is_err() {
                numbers.stop();
            }
            done
        };
        // Starts as many threads as the system allows.
        let spawn =
            |_| std::thread::Builder::new().spawn_scoped(scope, move || stack::ample(work)).ok();
        let workers: Vec<_> = (0..threads).map_while(spawn).collect();
        if workers.is_empty() {
            return work();
        }
        tell_progress(runs, &survey, || {
            workers.iter().all(std::thread::ScopedJoinHandle::is_finished)
        });
        workers.into_iter().try_for_each(|worker| match worker.join() {
            Ok(done) => done,
            Err(panic) => std::panic::resume_unwind(panic),
        })
    })?;
    Ok(survey.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner))
}

/// Simulates runs until none are left.
fn work(
    simulation: &Simulation<'_>,
    system: &System,
    numbers: &Numbers,
    survey: &Mutex<Survey>,
) -> Outcome {
    let Simulation { arguments, deployment, .. } = simulation;
    let claims = Claims::of(deployment, &arguments.check, arguments.no_claims)?;
    let program = deployment.program(system)?;
    let nodes = machines(&program, simulation.places())?;
    let add = |seed, run: &Run, verdicts: &[Verdict]| -> Outcome {
        let mut survey = survey.lock().map_err(|_| input("another thread has panicked"))?;
        survey.add(seed, run, verdicts);
        if survey.names.is_empty() {
            survey.names = claims.iter().flat_map(Claims::names).collect();
        }
        Ok(())
    };
    while let Some(number) = numbers.take() {
        let seed = simulation.seed.wrapping_add(number);
        let simulation = Simulation { seed, ..simulation.clone() };
        let run = simulation.run(program.schema(), nodes.clone())?;
        let verdicts = claims.as_ref().map(|claims| claims.verdicts(&run)).transpose()?;
        add(seed, &run, &verdicts.unwrap_or_default())?;
    }
    Ok(())
}

/// Shows the progress on a terminal until all runs are complete.
fn tell_progress(runs: u64, survey: &Mutex<Survey>, is_done: impl Fn() -> bool) {
    let mut err = std::io::stderr();
    let mut waits = 0;
    let mut shown = false;
    while !is_done() {
        std::thread::sleep(WAIT);
        waits += 1;
        if waits % WAITS != 0 || !terminal::rewrites_lines() {
            continue;
        }
        let done = survey.lock().map_or(0, |survey| survey.runs);
        let percent = done * 100 / runs.max(1);
        // If standard error is closed, progress is not shown, but the runs continue.
        let _ = write!(err, "\r{done} of {runs} runs ({percent}%)\x1b[K");
        let _ = err.flush();
        shown = true;
    }
    if shown {
        let _ = write!(err, "\r\x1b[K");
    }
}
