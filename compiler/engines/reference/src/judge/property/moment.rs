//! Checks a claim about states on a single global state, for a search that knows nothing else about
//! the run.

use evc_runtime::value::Msg;
use evc_runtime::{Loc, Value};

use super::convergence::class_element_type;
use crate::boundary::import_value;
use crate::judge::{Claim, Judge, Obstacle, Verdict, WORK_MAX};
use crate::meaning::Bag;
use crate::run::Run;
use crate::traffic::Addressed;
use crate::{Reference, stack};

/// The values at one node, for each state binder of a claim. A binder that does not cover this node
/// has no values.
pub type NodeValues = Vec<Vec<Value>>;

/// The values that a claim reads in one global state.
#[derive(Clone)]
pub(in crate::judge) struct Moment {
    /// The nodes, each with its values for each binder that is about states.
    pub(super) nodes: Vec<(Loc, Vec<Bag>)>,
    pub(super) undelivered: Vec<Addressed>,
}

impl Moment {
    /// Returns the values at each node, for a claim that has one class.
    pub(super) fn values_of_only_class(&self) -> Vec<(Loc, Bag)> {
        let values = |(node, bags): &(Loc, Vec<Bag>)| match &bags[..] {
            [bag] => (*node, bag.clone()),
            _ => panic!("the claim has one class"),
        };
        self.nodes.iter().map(values).collect()
    }
}

impl Reference {
    /// Checks a convergence property or a global invariant on one global state, as if it never
    /// changed again. Quantifiers over infinite types try the values that occur in the state or in
    /// `messages`. `undelivered` must be sorted, and contain at least the messages that the claim's
    /// head names.
    ///
    /// Must run inside [`Reference::at_ease`].
    ///
    /// # Panics
    /// If the claim is about events, or a node lacks the values of a binder.
    pub fn judge_moment(
        &self,
        claim: Claim,
        nodes: &[(Loc, NodeValues)],
        undelivered: &[Addressed],
        messages: &[Msg],
    ) -> Verdict {
        let is_about_states = self.is_convergence(claim) || self.is_global_invariant(claim);
        assert!(is_about_states, "other claims are about events");
        let Claim::Property(id) = claim else { unreachable!("it is a property") };
        let property = &self.program.hir[id];
        stack::set_work_limit(WORK_MAX);
        let as_message = |Addressed { header, body, .. }: &Addressed| Msg {
            header: header.clone(),
            body: body.clone(),
            authentic: false,
        };
        let occurring: Vec<Msg> =
            messages.iter().cloned().chain(undelivered.iter().map(as_message)).collect();
        let run = Run::excerpt(nodes.iter().map(|(node, _)| (*node, None)), &occurring);
        let mut judge = Judge::new(self, &run);
        let types: Vec<_> =
            property.state_binders().map(|it| class_element_type(&judge, it.class)).collect();
        let mut moment = Moment { nodes: Vec::new(), undelivered: undelivered.to_vec() };
        for (node, values) in nodes {
            assert_eq!(values.len(), types.len(), "a node has values for each binder");
            let bag = |(values, ty): (&Vec<Value>, &_)| -> Option<Bag> {
                values.iter().map(|value| import_value(self, value, *ty)).collect()
            };
            let Some(bags) = values.iter().zip(&types).map(bag).collect() else {
                return Verdict::NotEvaluated(Obstacle::Unknown);
            };
            moment.nodes.push((*node, bags));
        }
        judge.states = Some(moment);
        judge.is_excerpt = true;
        judge.judge_claim(claim)
    }
}
