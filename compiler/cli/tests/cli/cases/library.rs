//! Answers a command line with the library alone, as a page in a browser would: the files are in
//! memory, and the host has one thread and no clock.

use std::io;
use std::path::Path;
use std::sync::Mutex;

use evc::{Call, Function};
use evc_api::discovery::{self, Pair};
use evc_api::prove::Learned;
use evc_api::{Answer, Deployment, Diagnostics, Host, Memory, Result, Solver, Specification};

/// What the command would print, and its exit status.
#[derive(Default)]
pub struct Answered {
    /// The text of the reports.
    pub out: String,
    /// The warnings, the notes and the error.
    pub err: String,
    /// The output with `--json`.
    pub json: String,
    pub status: u8,
    /// The proof that the command would write.
    pub learned: Option<Learned>,
}

/// A host with a solver, which keeps what it is told.
#[derive(Default)]
struct Listener(Mutex<String>);

impl Listener {
    fn hear(&self, text: &str) {
        self.0.lock().expect("no thread has panicked").push_str(text);
    }
}

impl Host for Listener {
    fn solver(&self) -> io::Result<Solver> {
        Solver::on_path(None)
    }

    fn warn(&self, warnings: &Diagnostics) {
        self.hear(&warnings.to_string());
    }

    fn note(&self, note: &str) {
        self.hear(&format!("note: {note}\n"));
    }
}

/// Makes a call with some files.
pub fn answer(call: &Call, files: &Memory) -> Answered {
    let host = Listener::default();
    let mut answered = Answered::default();
    answered.status = match ask(call, files, &host, &mut answered) {
        Ok(answer) => answer.exit_status(),
        Err(error) => {
            host.hear(&error.to_string());
            error.exit_status()
        }
    };
    Answered { err: host.0.into_inner().expect("no thread has panicked"), ..answered }
}

fn ask(call: &Call, files: &Memory, host: &Listener, answered: &mut Answered) -> Result<Answer> {
    let named = call.configuration.as_deref();
    let load = |path: &str| {
        Specification::load(files.clone(), path).inspect(|loaded| host.warn(loaded.warnings()))
    };
    let deploy = |Pair { specification, configuration }| -> Result<Deployment> {
        load(&specification)?.configure(configuration).inspect(|it| host.warn(it.warnings()))
    };
    let usual = || deploy(discovery::usual(files, &call.path, named)?);
    match &call.function {
        Function::Simulate(settings) => {
            let report = evc_api::simulate(&usual()?, settings, host)?;
            let mut json = Vec::new();
            report.write_json(&mut json).expect("the trace is in memory");
            answered.json = String::from_utf8(json).expect("JSON is text");
            answered.out = report.to_string();
            Ok(report.answer())
        }
        Function::Verify(settings) => {
            let mut worst = Answer::Yes;
            for pair in discovery::to_verify(files, &call.path, named)? {
                if named.is_none() {
                    let gap = if answered.out.is_empty() { "" } else { "\n" };
                    let name = pair.configuration.file_name().map(Path::new).expect("it has one");
                    answered.out += &format!("{gap}configuration: {}\n", name.display());
                }
                let report = evc_api::verify(&deploy(pair)?, settings, host)?;
                answered.out += &report.to_string();
                answered.json += &report.json();
                worst = worst.max(report.answer());
            }
            Ok(worst)
        }
        Function::Prove(settings) => {
            let path = discovery::specification(files, &call.path)?;
            let specification = load(&path.to_string_lossy())?;
            let style = &evc_api::Style::PLAIN;
            // An error may follow the first sections.
            let report =
                evc_api::prove::prove_each(&specification, settings, host, |report, it| {
                    answered.out += &report.section(it, style);
                    Ok(())
                })?;
            assert!(report.to_string().starts_with(&answered.out), "the sections are the text");
            answered.out = report.to_string();
            answered.json = report.json();
            answered.learned.clone_from(&report.learned);
            Ok(report.answer())
        }
        Function::Conform(settings) => {
            let report = evc_api::conform(&usual()?, settings, host)?;
            answered.out = report.to_string();
            answered.json = report.json();
            Ok(report.answer())
        }
    }
}
