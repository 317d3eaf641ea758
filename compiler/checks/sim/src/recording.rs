//! Records a run as it happens, in memory that does not grow with its length.
//!
//! The lines of a long run go to a temporary file, because the first line of a trace depends on all
//! others. Unless claims or a chart file need all steps, only an *excerpt* stays in memory: the
//! steps that a terminal shows, and those on which their rows depend.

use std::collections::BTreeSet;
use std::io::{self, Seek, Write};
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, PoisonError};

use evc_runtime::sim::{Step, World};
use evc_runtime::trace::{Cause, Happening, Trace, write_incident, write_record, write_summary};
use evc_runtime::{Process, Schema};
use evc_search::{Disk, File};

use crate::error::{Outcome, SimError};

/// The default limit for the events of a chart on a terminal.
pub const PRINTED_EVENTS_MAX: u64 = 200;

/// The minimum number of steps between two clearances, which may drop steps from memory. A shorter
/// run needs no temporary file.
const CLEARED_STEPS: usize = 1 << 13;

/// The number of bytes that are written together.
const BUFFER_BYTES: usize = 1 << 16;

/// The parts of a run that are needed after its end.
#[derive(Clone, Debug)]
pub struct Needs {
    /// Whether the text of the trace is needed.
    pub text: bool,
    /// The events that are needed besides the first and the last ones.
    pub events: RangeInclusive<u64>,
}

impl Needs {
    /// All steps in memory, and no file.
    pub const STEPS: Self = Self { text: false, events: 0..=u64::MAX };
}

/// The steps of a run so far.
pub struct Recording {
    needs: Needs,
    disk: Option<Arc<dyn Disk>>,
    steps: Vec<Step>,
    /// The number of `steps` that remained after the last clearance.
    cleared: usize,
    /// The temporary file with the trace lines of all steps up to the last clearance.
    spool: Option<Box<dyn File>>,
}

/// A temporary file with a line for each step of a run.
pub struct Spool(Mutex<Box<dyn File>>);

impl Recording {
    /// Creates an empty recording that keeps what `needs` requires. `disk` provides the temporary
    /// file.
    pub fn new(needs: Needs, disk: Option<Arc<dyn Disk>>) -> Self {
        Self { needs, disk, steps: Vec::new(), cleared: 0, spool: None }
    }

    /// Records the `step` that `world` has just taken. From time to time, writes the steps to the
    /// temporary file and drops unneeded steps from memory.
    pub fn push<P: Process, S: Schema<Msg = P::Msg>>(
        &mut self,
        step: Step,
        world: &World<P, S>,
    ) -> Outcome {
        self.steps.push(step);
        if self.steps.len() - self.cleared < self.cleared.max(CLEARED_STEPS) {
            return Ok(());
        }
        if self.needs.text && self.spool.is_none() {
            match self.disk.as_ref().map(|disk| disk.create()) {
                Some(Ok(file)) => self.spool = Some(file),
                // No step has been dropped yet, so the run can stay in memory instead of in a file.
                Some(Err(_)) | None => self.needs = Needs::STEPS,
            }
        }
        self.write_to_spool().map_err(SimError::Spool)?;
        if self.needs.events != Needs::STEPS.events {
            let in_flight = world.pending().into_iter().filter_map(|message| message.cause);
            self.keep_excerpt(world.summary().events, in_flight.collect());
        }
        self.cleared = self.steps.len();
        Ok(())
    }

    /// Ends the recording. Returns a trace of the steps in memory, and the temporary file with all
    /// steps if there is one.
    pub fn finish<P: Process, S: Schema<Msg = P::Msg>>(
        mut self,
        world: &World<P, S>,
    ) -> Outcome<(Trace, Option<Spool>)> {
        self.write_to_spool().map_err(SimError::Spool)?;
        let mut records = Vec::new();
        let mut incidents = Vec::new();
        for step in self.steps {
            match step {
                Step::Event(record) => records.push(*record),
                Step::Incident(incident) => incidents.push(incident),
            }
        }
        let trace = Trace::new(records, world.summary()).with_incidents(incidents);
        Ok((trace, self.spool.map(|file| Spool(Mutex::new(file)))))
    }

    /// Appends the trace lines of the steps since the last clearance to the temporary file, if
    /// there is one.
    fn write_to_spool(&mut self) -> io::Result<()> {
        let Some(file) = &mut self.spool else { return Ok(()) };
        let mut text = String::new();
        for step in self.steps.iter().skip(self.cleared) {
            match step {
                Step::Event(record) => write_record(record, &mut text),
                Step::Incident(incident) => write_incident(incident, &mut text),
            }
            text.push('\n');
            if text.len() >= BUFFER_BYTES {
                file.write_all(text.as_bytes())?;
                text.clear();
            }
        }
        file.write_all(text.as_bytes())
    }

    /// Drops the steps on which no output can depend, however the run continues. `sends` are the
    /// causes of the messages in flight.
    fn keep_excerpt(&mut self, events: u64, mut sends: BTreeSet<Cause>) {
        // The row for an omitted part names its first and its last event.
        let first = self.needs.events.start().saturating_sub(1);
        let last = self.needs.events.end().saturating_add(1);
        let is_shown = |event: u64| {
            let is_outer = event.min(events - event) <= 2 * PRINTED_EVENTS_MAX;
            is_outer || (first..=last).contains(&event)
        };
        sends.extend(self.steps.iter().filter_map(|step| match step {
            Step::Event(record) if is_shown(record.event) => record.cause,
            _ => None,
        }));
        let senders: BTreeSet<u64> = sends.iter().map(|cause| cause.event).collect();
        // The row of a message depends on what happens to its other copies.
        let is_drawn = |cause: Cause| is_shown(cause.event) || sends.contains(&cause);
        let mut has_action = false;
        self.steps.retain(|step| match step {
            Step::Event(record) => {
                // The version of a trace depends on whether it has an action.
                let is_action = record.action.is_some();
                let is_first_action = is_action && !std::mem::replace(&mut has_action, true);
                is_shown(record.event)
                    || senders.contains(&record.event)
                    || record.cause.map_or(!is_action, is_drawn)
                    || is_first_action
                    || record.fault.is_some()
                    || record.offer_fault.is_some()
            }
            Step::Incident(incident) => match incident.happening {
                Happening::Lost { cause, .. } | Happening::Duplicated { cause, .. } => {
                    cause.is_none_or(is_drawn)
                }
                Happening::Crashed(_) | Happening::Recovered(..) => true,
            },
        });
    }
}

impl Spool {
    /// Writes the whole trace to `out`: the preamble of `excerpt`, all steps from the temporary
    /// file, and the summary.
    pub fn write_full_trace(&self, excerpt: &Trace, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(excerpt.preamble().as_bytes())?;
        let mut file = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        file.rewind()?;
        io::copy(&mut io::BufReader::with_capacity(BUFFER_BYTES, &mut *file), out)?;
        let mut summary = String::new();
        write_summary(excerpt.summary(), &mut summary);
        writeln!(out, "{summary}")
    }
}
