//! The front end of the program: standard output, the disk, and the options that need a terminal, a
//! socket or a clock.

mod explore;
mod follow;
mod interactive;
mod tail;

use std::path::{Path, PathBuf};

use evc_api::{Deployment, Disk, Files, Host, Result, Style, conform, sim, verify};
use evc_options::frontend::{Contents, Frontend, Program, SearchOptions, TimeLimit};

use crate::failure::Failure;
use crate::files::{Readers, write, write_with};
use crate::host::{Deadline, Local, disk};
use crate::output::{print, print_with};
use crate::overwrite::Inputs;
use crate::{interruption, terminal};
use interactive::Person;

impl Frontend for Local {
    fn files(&self) -> impl Files + 'static {
        Disk
    }

    fn style(&self) -> Style {
        terminal::report_style()
    }

    fn print(&self, text: &str) -> Result {
        print(text).map_err(Failure::into_error)
    }

    fn write(&self, path: &Path, text: &str) -> Result {
        write(path, text).map_err(Failure::into_error)
    }

    fn installed_program(&self) -> Option<&dyn Program> {
        Some(self)
    }
}

impl Program for Local {
    fn arguments(&self) -> Vec<String> {
        terminal::arguments()
    }

    fn print_with(&self, contents: Contents<'_>) -> Result {
        print_with(contents).map_err(Failure::into_error)
    }

    fn write_with(&self, path: &Path, contents: Contents<'_>) -> Result {
        write_with(path, Readers::Usual, contents).map_err(Failure::into_error)
    }

    fn check_outputs(&self, inputs: &[PathBuf], outputs: &[&PathBuf]) -> Result {
        Inputs::default().with_files(inputs).check_outputs(outputs).map_err(Failure::into_error)
    }

    fn clear_progress(&self) {
        self.status.clear();
    }

    fn search_host(&self, options: SearchOptions<'_>) -> Result<Box<dyn Host>> {
        let SearchOptions { threads, disk, tells_progress, rest } = options;
        let disk = disk.map(disk::open).transpose().map_err(Failure::into_error)?;
        let rest = Some(rest);
        Ok(Box::new(Self { threads, disk, tells_progress, rest, ..Self::new(&self.output) }))
    }

    fn proof_host(&self, limit: Option<TimeLimit>, tells_progress: bool) -> Result<Box<dyn Host>> {
        let deadline = limit.map(|limit| Deadline::after(limit.seconds, limit.last_words));
        let deadline = deadline.transpose().map_err(Failure::into_error)?;
        Ok(Box::new(Self { deadline, tells_progress, ..Self::new(&self.output) }))
    }

    fn simulate_interactively(
        &self,
        deployment: &Deployment,
        settings: &sim::Settings,
        inputs: &[PathBuf],
    ) -> Result<sim::Report> {
        sim::play(
            deployment,
            settings,
            self,
            &Person { inputs: Inputs::default().with_files(inputs) },
        )
    }

    fn serve_explorer(&self, case: &verify::Case, port: u16) -> Result {
        interruption::end_on_signal();
        explore::explore(case, port).map_err(Failure::into_error)
    }

    fn follow_log(
        &self,
        deployment: &Deployment,
        settings: &conform::Settings,
        wait_ms: u64,
    ) -> Result<conform::Report> {
        conform::follow(deployment, settings, self, |log, search| {
            follow::follow(log, search, wait_ms, self)
        })
    }
}
