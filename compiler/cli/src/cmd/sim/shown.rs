//! Prints the results of a run.

use std::cell::LazyCell;

use evc_chart::sequence::{self, Chart, Scene, Violated};
use evc_ir::System;
use evc_runtime::Loc;

use super::arguments::Order;
use super::recording::PRINTED_EVENTS_MAX;
use super::simulation::{Run, Simulation};
use super::verdicts::Verdicts;
use super::{engine, network};
use crate::chart_file::ChartFile;
use crate::failure::{Outcome, write};
use crate::output::{print, print_with};
use crate::terminal;

/// The greatest number of events for which each step of a violating run is described.
const STEPS_EVENTS_MAX: usize = 40;

/// A finished run with its context.
pub struct Finished<'a> {
    /// The inputs of the run.
    pub simulation: &'a Simulation<'a>,
    /// The specification as message automata, if it was lowered.
    pub system: Option<&'a System>,
    /// The run.
    pub run: &'a Run,
    /// The verdicts on the properties, if there are any.
    pub verdicts: Option<&'a Verdicts>,
}

impl Finished<'_> {
    /// Writes the requested chart, and prints the run.
    pub fn show(&self) -> Outcome {
        let arguments = self.simulation.arguments;
        let violated = self.verdicts.and_then(Verdicts::violated);
        let chart = LazyCell::new(|| chart(self.simulation, self.run, violated.as_ref()));
        if let Some(path) = &arguments.chart {
            let file = ChartFile::of(path)?;
            write(path, &file.draw(&arguments.part(&chart, file.events_max())))?;
        }
        if arguments.json {
            print_with(|out| self.run.write_trace(out))?;
            return self.verdicts.map_or(Ok(()), |verdicts| print(&verdicts.json()));
        }
        // In an interactive run, the user has already seen each step.
        if !arguments.interactive {
            self.print_chart(&chart, violated.as_ref())?;
        }
        print(&summary(self.run))?;
        let palette = terminal::output_palette();
        self.verdicts.map_or(Ok(()), |verdicts| print(&verdicts.text(&palette)))
    }

    /// Prints the chart. For a short run with a violation, also prints the effect of each step.
    fn print_chart(&self, chart: &Chart, violated: Option<&Violated>) -> Outcome {
        let palette = terminal::output_palette();
        let part = self.simulation.arguments.part(chart, Some(PRINTED_EVENTS_MAX));
        print(&sequence::painted(&part, terminal::width(), &palette))?;
        let is_short = self.run.trace.records().len() <= STEPS_EVENTS_MAX;
        if let (true, Some(_), Some(system)) = (is_short, violated, self.system) {
            // Repeats the run to record its states.
            let simulation = Simulation { keeps_states: true, ..self.simulation.clone() };
            let run = engine::interpret(&simulation, system)?;
            let steps = sequence::steps(&self::chart(&simulation, &run, violated), &palette);
            print(&format!("\n{steps}\n"))?;
        }
        Ok(())
    }
}

/// The chart of a run.
fn chart(simulation: &Simulation<'_>, run: &Run, violated: Option<&Violated>) -> Chart {
    let Simulation { arguments, deployment, .. } = simulation;
    let nodes: Vec<Loc> = deployment.config.internal().collect();
    let external: Vec<Loc> = deployment.config.external().collect();
    let is_chosen =
        arguments.interactive || !arguments.replay.is_empty() || arguments.attack.is_some();
    let has_seed = !is_chosen && arguments.schedule != Order::Fifo;
    let mut incidents = network::partitions(&run.network, &run.trace);
    incidents.extend(deployment.incidents(&run.trace));
    incidents.sort_by_key(|incident| incident.step);
    let scene = Scene {
        spec: &deployment.name(),
        schedule: match arguments.schedule {
            _ if arguments.interactive => "interactive",
            _ if arguments.attack.is_some() => "adversarial",
            _ if is_chosen => "recorded",
            Order::Timed => "timed",
            Order::Random => "random",
            Order::Fifo => "fifo",
        },
        seed: has_seed.then_some(arguments.seed),
        nodes: &nodes,
        external: &external,
        incidents: Some(&incidents),
        journal: run.journal.as_ref(),
        headers: &deployment.headers(),
        violated,
    };
    Chart::new(&run.trace, &scene)
}

/// One line of statistics, and one for each fault.
fn summary(run: &Run) -> String {
    let summary = run.trace.summary();
    let counted = |count, what| format!("{count} {what}{}", if count == 1 { "" } else { "s" });
    let mut text = format!(
        "{}, {}, {} pending, {}",
        counted(summary.events, "event"),
        counted(summary.outputs, "output"),
        summary.pending,
        counted(summary.faults, "fault")
    );
    for (count, what) in [
        (summary.lost, "lost"),
        (summary.duplicated, "duplicated"),
        (summary.crashed, "crashed"),
        (summary.recovered, "recovered"),
    ] {
        if count > 0 {
            text.push_str(&format!(", {count} {what}"));
        }
    }
    text.push('\n');
    for record in run.trace.records() {
        if let Some(fault) = &record.fault {
            text.push_str(&format!("fault at {} in event {}: {fault}\n", record.loc, record.event));
        }
        if let Some(fault) = &record.offer_fault {
            let loc = record.loc;
            let event = record.event;
            text.push_str(&format!("fault at {loc} in its actions after event {event}: {fault}\n"));
        }
    }
    text
}
