//! The reductions that the rounds for one question share.

use std::rc::Rc;

use evc_interp::Messages;
use evc_search::{Ample, Bisimulation, Orders, Reduction, Saturation, Symmetry, System};

use crate::analysis::symmetry_report;
use crate::plan::findings::Remarks;
use crate::plan::round::Method;
use crate::scope::bounds::{Bounds, ReductionKind};
use crate::system::occurring::{Gathered, Occurring};
use crate::system::process::DifferentialProcess;

/// The reductions that are enabled and sound for a system and its claims.
#[derive(Default)]
pub(crate) struct Reductions {
    pub(crate) quotient: Option<Rc<Bisimulation<DifferentialProcess>>>,
    pub(crate) ample: Option<Ample<DifferentialProcess>>,
    pub(crate) symmetry: Option<Symmetry<DifferentialProcess>>,
    saturation: Option<Saturation>,
    /// The method of the last search.
    method: Option<Method>,
    /// The values of the local analysis from which they come, if the task needs all values.
    pub(crate) analysed: Option<Occurring>,
}

impl Reductions {
    /// Adds saturation, if it is enabled and sound.
    pub(crate) fn saturate(&mut self, bounds: &Bounds, system: &System<DifferentialProcess>) {
        let is_wanted = bounds.reductions.contains(&ReductionKind::Saturation);
        let states_min = bounds.thresholds.saturation_states;
        self.saturation =
            Saturation::new(system, bounds.depth_max, states_min).filter(|_| is_wanted);
    }

    /// Those that a search with that method uses.
    pub(crate) fn of(&mut self, method: Method) -> Reduction<'_, DifferentialProcess> {
        self.method = Some(method);
        let orders = match method {
            Method::Reduced
                if self.ample.is_none()
                    && let Some(saturation) = &mut self.saturation =>
            {
                Orders::Saturated(saturation)
            }
            Method::Reduced | Method::Strategy(..) => Orders::Reduced(self.ample.as_mut()),
            Method::AllOrders => Orders::All,
            Method::Transactions => Orders::Transactions,
        };
        let has_symmetry = matches!(method, Method::Reduced | Method::AllOrders);
        let symmetry = self.symmetry.as_mut().filter(|_| has_symmetry);
        Reduction { quotient: self.quotient.as_deref(), symmetry, orders }
    }

    /// The values of a search with these reductions. Merged processes and other orders can have
    /// further values.
    pub(crate) fn gather(&self, seen: Occurring) -> Gathered {
        if self.quotient.is_none() && self.ample.is_none() {
            return Gathered::exact(seen);
        }
        Gathered::reduced(seen, self.analysed.as_ref())
    }

    /// The remarks on them after a search that has visited so many states.
    pub(crate) fn remarks(&self, schema: &Messages, states: u64) -> Remarks {
        let describe = |symmetry| match self.method {
            Some(Method::Transactions) => Some(symmetry_report::TRANSACTIONS.to_owned()),
            _ => symmetry_report::describe(symmetry, schema, states),
        };
        Remarks {
            symmetry: self.symmetry.as_ref().and_then(describe),
            is_saturated: self.saturation.as_ref().is_some_and(Saturation::is_used),
            ..Remarks::default()
        }
    }
}
