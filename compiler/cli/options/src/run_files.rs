//! The files to which `evc conform` and `evc drive` write a run.

use std::path::PathBuf;

use evc_api::conform::Replay;
use evc_api::{ChartFormat, Result};
use evc_driver::Analysis;

use crate::frontend::Frontend;
use crate::loading::input_paths;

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
    /// Returns whether `--trace` is given.
    pub(crate) fn has_trace(&self) -> bool {
        self.trace.is_some()
    }

    /// Returns whether the chart shows the states of processes, which only an HTML chart does.
    pub fn chart_shows_states(&self) -> bool {
        matches!(self.chart.as_deref().map(ChartFormat::of), Some(Ok(ChartFormat::Html)))
    }

    /// Checks the paths of the trace and the chart before a run begins.
    ///
    /// # Errors
    /// If the chart has no known format, or a file is the specification or another input.
    pub fn check_paths<'a>(
        &self,
        analysis: &Analysis,
        other_inputs: impl IntoIterator<Item = &'a PathBuf>,
        frontend: &impl Frontend,
    ) -> Result {
        self.chart.as_deref().map(ChartFormat::of).transpose()?;
        if let Some(program) = frontend.installed_program() {
            let outputs: Vec<_> = self.trace.iter().chain(&self.chart).collect();
            program.check_outputs(&input_paths(analysis, other_inputs), &outputs)?;
        }
        Ok(())
    }

    /// Writes `run` to the trace file and the chart file, if they are requested.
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
