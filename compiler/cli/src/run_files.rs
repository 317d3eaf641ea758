//! The files to which `evc conform` and `evc drive` write a run.

use std::path::PathBuf;

use evc_api::ChartFormat;
use evc_api::conform::Replay;

use crate::failure::{Outcome, write};
use crate::overwrite::Inputs;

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
    /// Whether any file is asked for.
    pub fn are_wanted(&self) -> bool {
        self.trace.is_some() || self.chart.is_some()
    }

    /// Whether a trace is asked for.
    pub fn has_trace(&self) -> bool {
        self.trace.is_some()
    }

    /// Whether the chart shows the states of processes.
    pub fn show_states(&self) -> bool {
        matches!(self.chart.as_deref().map(ChartFormat::of), Some(Ok(ChartFormat::Html)))
    }

    /// Checks the names of the files, none of which may be an input.
    pub fn check(&self, inputs: &Inputs) -> Outcome {
        self.chart.as_deref().map(ChartFormat::of).transpose()?;
        inputs.protect(self.trace.iter().chain(&self.chart))
    }

    /// Writes the files.
    pub fn write(&self, run: &Replay) -> Outcome {
        if let Some(path) = &self.trace {
            write(path, &run.trace().to_json_lines())?;
        }
        match &self.chart {
            Some(path) => write(path, &run.picture(ChartFormat::of(path)?)),
            None => Ok(()),
        }
    }
}
