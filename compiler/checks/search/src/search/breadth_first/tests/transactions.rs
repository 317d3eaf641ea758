//! The work inside transactions is bounded.

use evc_runtime::{Effects, Fault, Value};

use super::*;
use crate::search::late::{LateBudget, LateRules};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Action {
    Append,
    Share(u32),
}

/// The number of entries that a leader appends at once.
const BATCH: u32 = 20;

/// A leader that can always append to its log, and send each entry to a node without a process.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Leader {
    loc: Loc,
    log_length: u32,
}

impl Process for Leader {
    type Msg = Action;

    fn step(&mut self, action: Action, fx: &mut Effects<Action>) -> Result<(), Fault> {
        match action {
            Action::Append => self.log_length += BATCH,
            Action::Share(_) => fx.send(Loc::new("follower"), action),
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Action>) -> Result<(), Fault> {
        fx.send(self.loc, Action::Append);
        for entry in 0..self.log_length {
            fx.send(self.loc, Action::Share(entry));
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

#[test]
fn transactions_are_given_up_early_if_each_internal_step_enables_more_actions() {
    let leader = |loc| (loc, Some(Leader { loc, log_length: 0 }));
    let model = Model {
        nodes: vec![leader(Loc::new("a")), leader(Loc::new("b"))],
        initial: Vec::new(),
        boot: None,
        network: Network::RELIABLE,
    };
    let system = System::new(model).unwrap();
    let wanted = LateRules { saturation: true, idle_messages: true, transactions: true };
    let budget = LateBudget { states_min: 0, discarded_percent: 400 };
    let mut late = LateReductions::new(&system, &Options::SAFE, wanted, budget).unwrap();
    let reduction = Reduction { orders: Orders::Late(&mut late), ..Reduction::NONE };
    let mut steps = 0;
    let mut counter = Blind::new(|_, _, _| steps += 1);
    let goes_on = &mut |_: &Progress| ControlFlow::Continue(());
    let report = explore_with_observer(&system, &mut counter, reduction, &Options::SAFE, goes_on);

    assert!((1..10_000).contains(&steps), "the search has computed {steps} steps");
    assert_eq!(report.unwrap().verdict, Verdict::Incomplete(Limit::Misled));
    assert_eq!(late.active_rules(), LateRules { transactions: false, ..wanted });
}
