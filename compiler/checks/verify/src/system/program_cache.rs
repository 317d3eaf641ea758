//! The caches that several searches for one verdict share.
//!
//! With Byzantine nodes, a search is repeated with the values that they have learned. Most steps of
//! processes are then the same as before.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_interp::Program;
use evc_ir::System;
use evc_runtime::Loc;

use crate::error::Outcome;
use crate::system::process::DifferentialProcess;
use crate::system::step_log::StepLog;

/// The initial processes of a program at each location.
pub(crate) type Nodes = Vec<(Loc, Option<DifferentialProcess>)>;

/// Compiled specifications with their processes, which memoize their steps. All of this depends on
/// the values of parameters, so it is valid for only one deployment.
#[derive(Default)]
pub struct ProgramCache {
    programs: Mutex<Vec<Compiled>>,
}

struct Compiled {
    system: System,
    program: Program,
    /// The steps of the program in all searches. A memoized step takes no branch again.
    step_log: Arc<StepLog>,
    nodes: Option<Nodes>,
}

impl ProgramCache {
    /// Returns the cached program and step log for `system`, calling `compile` if there are none
    /// yet.
    pub(crate) fn get_or_compile(
        &self,
        system: &System,
        compile: impl FnOnce() -> Outcome<(Program, Arc<StepLog>)>,
    ) -> Outcome<(Program, Arc<StepLog>)> {
        let mut programs = lock(&self.programs);
        if let Some(known) = programs.iter().find(|known| known.system == *system) {
            return Ok((known.program.clone(), Arc::clone(&known.step_log)));
        }
        let (program, step_log) = compile()?;
        programs.push(Compiled {
            system: system.clone(),
            program: program.clone(),
            step_log: Arc::clone(&step_log),
            nodes: None,
        });
        Ok((program, step_log))
    }

    /// Returns the initial processes of `program`, made by `create`. If the program is in this
    /// cache, they are created only once.
    pub(crate) fn get_or_create_nodes(
        &self,
        program: &Program,
        create: impl FnOnce() -> Outcome<Nodes>,
    ) -> Outcome<Nodes> {
        let mut programs = lock(&self.programs);
        let Some(known) = programs.iter_mut().find(|known| known.program.is_same_program(program))
        else {
            return create();
        };
        if known.nodes.is_none() {
            known.nodes = Some(create()?);
        }
        Ok(known.nodes.clone().expect("they were created"))
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
