//! The files to which `evc conform` and `evc drive` write a run.

use std::path::PathBuf;

use evc_api::conform::Replay;
use evc_api::{ChartFormat, Result};
use evc_driver::Analysis;

use crate::frontend::Frontend;
use crate::loading::inputs;

/// The files to which a run is written.
#[derive(Clone, Debug, clap::Args)]
pub struct RunFiles {
    /// Write the run as a trace, for `evc sim --replay`
    #[arg(long, value_name = "OUT")]
    trace: Option<PathBuf>,
    /// Write a sequence chart of the run to a .html, .svg or .txt file
    #[arg(long, value_name = "OUT")]
    chart: Option<PathBuf>,
}

impl RunFiles {
    /// Whether a trace is asked for.
    pub(crate) fn has_trace(&self) -> bool {
        self.trace.is_some()
    }

    /// Whether the chart shows the states of processes.
    pub fn show_states(&self) -> bool {
        matches!(self.chart.as_deref().map(ChartFormat::of), Some(Ok(ChartFormat::Html)))
    }

    /// Checks the names of the files.
    ///
    /// # Errors
    /// If the chart has no known format, or a file is the specification or another input.
    pub fn check<'a>(
        &self,
        analysis: &Analysis,
        other_inputs: impl IntoIterator<Item = &'a PathBuf>,
        frontend: &impl Frontend,
    ) -> Result {
        self.chart.as_deref().map(ChartFormat::of).transpose()?;
        if let Some(program) = frontend.program() {
            let outputs: Vec<_> = self.trace.iter().chain(&self.chart).collect();
            program.protect(&inputs(analysis, other_inputs), &outputs)?;
        }
        Ok(())
    }

    /// Writes the files.
    ///
    /// # Errors
    /// If a file cannot be written.
    pub fn write(&self, run: &Replay, frontend: &impl Frontend) -> Result {
        if let Some(path) = &self.trace {
            frontend.write(path, &run.trace().to_json_lines())?;
        }
        match &self.chart {
            Some(path) => frontend.write(path, &run.picture(ChartFormat::of(path)?)),
            None => Ok(()),
        }
    }
}
