//! Global invariants against the variables of the machines, which a test in Rust reads. That side
//! has no claims, no observations, no reductions, and not the definition of the language.

use std::ops::ControlFlow;

use evc_random::stateful::{self, Stateful};
use evc_runtime::rng::Rng;
use evc_runtime::{Loc, Process, Value};
use evc_search::{Invariant, Options, State, Verdict};
use evc_verify::{DifferentialProcess, Setup, Unhandled};

use super::case::{Case, Compared};
use super::laws::pick;
use super::relations::{VERIFIED, VIOLATED, verdict};
use super::verification::Verification;

/// Checks that each form of an invariant has the true verdict in some order of search, and that an
/// invariant and its twin about events have the same. Returns the verdicts.
pub fn compare(case: &Case) -> Compared<Vec<String>> {
    let rng = &mut Rng::new(case.seed);
    let truth = truth(case, stateful::protocol(rng))?;
    let mut search = |name: &str| -> Compared<_> {
        let order = pick(&["breadth", "breadth", "depth", "swarm"], rng);
        // The random runs compare the verdict with the judge of single runs, which `evc sim` uses.
        let options =
            ["--search", order, "--max-states", "100000", "--memory", "256", "--runs", "3"];
        let verification = Verification::new(case, &options)?;
        let claim = verification.reference.claim(name).expect("the text has this claim");
        Ok((verdict(&verification.search(&[claim])?), order))
    };
    for name in ["on_state", "on_memory", "on_map"] {
        let (found, order) = search(name)?;
        if found != truth {
            return Err(format!(
                "{name} is {found} with `--search {order}`, but should be {truth}"
            ));
        }
    }
    let mut words = vec![truth.to_owned()];
    if case.input.option("--crashes").is_none() {
        let invariant = search("one_marked")?;
        let guarantee = search("one_ever")?;
        if invariant.0 != guarantee.0 {
            return Err(format!("one_marked is {invariant:?}, but its twin is {guarantee:?}"));
        }
        words.push(format!("twins: {}", invariant.0));
    }
    Ok(words)
}

/// The verdict of a plain search that reads the variable `P` of the machines.
fn truth(case: &Case, Stateful { nodes, forbidden, .. }: Stateful) -> Compared<&'static str> {
    let verification = Verification::new(case, &[])?;
    let setup = Setup {
        deployment: &verification.scope.deployment,
        program: &verification.program()?,
        network: verification.scope.bounds.network,
        unhandled: Unhandled::Dropped,
        lies: None,
        program_cache: None,
        upgrade: None,
    };
    let (system, _) = setup.build_system(None).map_err(|error| error.to_string())?;
    let holds = move |state: &State<DifferentialProcess>| {
        let value = |node: &str| {
            let variables = state.process(Loc::new(node)).expect("it has a process").state();
            match variables.into_iter().find(|(name, _)| name == "P").expect("it has one").1 {
                // The compiler does not know that the boot is no other event.
                Value::Bag(states) => states.iter().next().expect("it has a state").clone(),
                state => state,
            }
        };
        let clash =
            |one, other| one != other && [one, other].map(value) == forbidden.map(Value::Int);
        !nodes.iter().any(|one| nodes.iter().any(|other| clash(*one, *other)))
    };
    let invariants = [Invariant::new("forbidden", holds)];
    let goes_on = &mut |_: &_| ControlFlow::Continue(());
    let report = evc_search::explore(&system, &invariants, &Options::SAFE, goes_on);
    match report.map_err(|error| error.to_string())?.verdict {
        Verdict::Verified => Ok(VERIFIED),
        Verdict::Violated(_) => Ok(VIOLATED),
        other => Err(format!("the plain search has ended with {other:?}")),
    }
}
