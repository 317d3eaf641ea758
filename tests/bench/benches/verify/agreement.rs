//! The claim that the checker judges in the comparison: all outputs of a run are equal. In the
//! ring, this means one leader, and in Paxos, one decision.

use std::collections::BTreeSet;

use evc_runtime::{Loc, Process, Send};
use evc_search::{BadTransition, LabelId, Monitor, MonitorState, Observer};

/// The maximum number of different outputs in all runs together.
const OUTPUTS_MAX: usize = 8;

/// An observer with a label and a mark for each different output.
pub struct Agreement<M> {
    external: BTreeSet<Loc>,
    outputs: Vec<M>,
    monitor: Monitor,
}

impl<M> Agreement<M> {
    /// The observer of the messages to these locations.
    pub fn new(external: BTreeSet<Loc>) -> Self {
        let label = |output: usize| LabelId::new(output as u32);
        let mark = |output| MonitorState::new(None, [label(output)].into(), BTreeSet::new());
        let mut monitor = Monitor::new((0..OUTPUTS_MAX).map(mark).collect());
        for earlier in 0..OUTPUTS_MAX {
            for later in (0..OUTPUTS_MAX).filter(|later| *later != earlier) {
                monitor
                    .add_bad_transition(BadTransition { after: Some(earlier), at: label(later) });
            }
        }
        Self { external, outputs: Vec::new(), monitor }
    }

    /// Whether some run has an output. Otherwise the claim is vacuous.
    pub fn applies(&self) -> bool {
        !self.outputs.is_empty()
    }
}

impl<P: Process> Observer<P> for Agreement<P::Msg> {
    fn label_step(&mut self, _: Loc, _: &P::Msg, sends: &mut Vec<Send<P::Msg>>) -> Vec<LabelId> {
        let mut outputs = sends.iter().filter(|send| self.external.contains(&send.to));
        let Some(Send { msg, .. }) = outputs.next() else { return Vec::new() };
        assert!(outputs.next().is_none(), "a step has at most one output");
        let number = self.outputs.iter().position(|known| known == msg).unwrap_or_else(|| {
            self.outputs.push(msg.clone());
            self.outputs.len() - 1
        });
        assert!(number < OUTPUTS_MAX, "there is a mark for each output");
        vec![LabelId::new(number as u32)]
    }

    fn rules(&self) -> &Monitor {
        &self.monitor
    }
}
