//! The parts that `evc conform` and `evc drive` share: the model, and the files for a run.

use std::path::PathBuf;

use evc_chart::sequence::{Chart, Scene, Violated};
use evc_conform::{Certainty, Explanation, Model, Refusal, Setting};
use evc_deployment::machines;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Hir, LibraryType, TypeDefId, TypeDefKind};
use evc_ir::Ty;
use evc_runtime::Loc;
use evc_runtime::sim::Network;

use crate::answer::Answer;
use crate::chart_file::ChartFile;
use crate::cmd::sim::Run;
use crate::deployment::Session;
use crate::failure::{Outcome, write};
use crate::overwrite::Inputs;

/// The files to which a run is written.
#[derive(Clone, Debug, clap::Args)]
pub struct Files {
    /// Write the run as a trace, for `evc sim --replay`
    #[arg(long, value_name = "OUT")]
    trace: Option<PathBuf>,
    /// Write a sequence chart of the run to a .html, .svg or .txt file
    #[arg(long, value_name = "OUT")]
    chart: Option<PathBuf>,
}

/// The specification of a session with its configuration.
pub fn model(session: &Session) -> Outcome<Model> {
    let program = session.program()?;
    let schema = program.schema();
    let hir = &session.configuration.hir;
    let types = session.configuration.types.iter();
    let setting = Setting {
        nodes: machines(&program, session.config.internal())?,
        external: session.config.external().collect(),
        boot: session.config.boot,
        initial: session.messages(&schema)?,
        requests: session
            .clients(&schema)?
            .into_iter()
            .flat_map(|client| client.requests)
            .collect(),
        types: types.map(|(id, ty)| (hir[*id].name.to_string(), closed(hir, *ty))).collect(),
    };
    Ok(Model::new(&session.system, schema, setting))
}

/// The type that a configuration gives to a type parameter.
fn closed(hir: &Hir, ty: TyId) -> Ty {
    let View::Con(con, arguments) = hir.types.view(ty) else {
        panic!("the types of a configuration have no variables")
    };
    let parts: Vec<Ty> = arguments.iter().map(|part| closed(hir, *part)).collect();
    let library = |id: TypeDefId| match hir[id].kind {
        TypeDefKind::Constant { library, .. } => library,
        _ => None,
    };
    match (con, &parts[..]) {
        (Con::Int | Con::Nat, _) => Ty::Int,
        (Con::Bool, _) => Ty::Bool,
        (Con::Unit, _) => Ty::Unit,
        (Con::String, _) => Ty::Str,
        (Con::Tok, _) => Ty::Tok,
        (Con::Loc, _) => Ty::Loc,
        (Con::Real, _) => Ty::Real,
        (Con::List, [element]) => Ty::List(element.clone().into()),
        (Con::Bag, [element]) => Ty::Bag(element.clone().into()),
        (Con::Sum, [left, right]) => Ty::Sum(left.clone().into(), right.clone().into()),
        (Con::Product, _) => Ty::product(parts),
        (Con::Record(fields), _) => Ty::Record(fields.clone(), parts.into()),
        (Con::Named(id, _), [key, value]) if library(*id) == Some(LibraryType::Map) => {
            Ty::Map(key.clone().into(), value.clone().into())
        }
        (Con::Named(_, name), _) => Ty::Named(name.clone()),
        // Values of other types are compared in the form in which traces write them.
        _ => Ty::Named(hir.types.show(ty).into()),
    }
}

impl Files {
    /// Whether any file is asked for.
    pub fn are_wanted(&self) -> bool {
        self.trace.is_some() || self.chart.is_some()
    }

    /// Checks the names of the files, none of which may be an input.
    pub fn check(&self, inputs: &Inputs) -> Outcome {
        self.chart.as_deref().map(ChartFile::of).transpose()?;
        inputs.protect(self.trace.iter().chain(&self.chart))
    }

    /// Lets the simulator repeat a run. The program may go on after its log, so the run is cut.
    pub fn run(&self, session: &Session, model: &Model, explanation: &Explanation) -> Run {
        let has_states =
            matches!(self.chart.as_deref().map(ChartFile::of), Some(Ok(ChartFile::Html)));
        let (trace, journal) = explanation.trace(model, has_states.then(|| session.remembered()));
        let network = Network::PERFECT;
        Run { trace: trace.with_cut(true), spool: None, network, journal, notes: String::new() }
    }

    /// Writes the files. A picture of a long run shows its end.
    pub fn write(&self, session: &Session, run: &Run, marked: Option<&Violated>) -> Outcome {
        if let Some(path) = &self.trace {
            write(path, &run.trace.to_json_lines())?;
        }
        let Some(path) = &self.chart else { return Ok(()) };
        let file = ChartFile::of(path)?;
        let chart = chart(session, run, marked);
        let last = marked.and_then(|marked| marked.events.iter().map(|(event, _)| *event).max());
        let part = match (file.events_max(), last) {
            (Some(count), Some(last)) => chart.window(&(last.saturating_sub(count - 1)..=last)),
            (Some(count), None) => chart.folded(count),
            (None, _) => chart,
        };
        write(path, &file.draw(&part))
    }
}

/// Whether a program follows the specification, after a refusal.
pub fn answer(refusal: &Refusal) -> Answer {
    match refusal.certainty {
        Certainty::Certain => Answer::No,
        Certainty::Recent | Certainty::Limited | Certainty::Assumed(_) => Answer::Unknown,
    }
}

/// The mark for the latest event of the node that a refusal is about.
pub fn mark(run: &Run, refusal: &Refusal, place: &str) -> Violated {
    let latest = run.trace.records().iter().rev().find(|record| record.loc == refusal.node());
    let events = latest.map(|record| (record.event, "last".to_owned()));
    Violated { title: format!("does not explain {place}"), events: events.into_iter().collect() }
}

/// The chart of a run.
pub fn chart(session: &Session, run: &Run, marked: Option<&Violated>) -> Chart {
    let nodes: Vec<Loc> = session.config.internal().collect();
    let external: Vec<Loc> = session.config.external().collect();
    let scene = Scene {
        spec: &session.name(),
        schedule: "recorded",
        seed: None,
        nodes: &nodes,
        external: &external,
        incidents: Some(&session.incidents(&run.trace)),
        journal: run.journal.as_ref(),
        headers: &session.headers(),
        violated: marked,
    };
    Chart::new(&run.trace, &scene)
}
