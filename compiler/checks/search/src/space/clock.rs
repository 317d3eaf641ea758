//! Time for timed delays: it passes only in states where nothing else can happen.

use crate::ids::{ComponentId, IdVec, NodeId, SpanId};
use crate::space::interner::Interner;

/// For each component of each node, the time until a message becomes deliverable there.
pub(crate) struct Clock {
    /// The distinct durations in milliseconds; the first is 0.
    spans: Interner<SpanId, u64>,
    /// For each node and component, the time until something can happen there.
    pauses: IdVec<NodeId, IdVec<ComponentId, SpanId>>,
}

impl Clock {
    /// A clock for `nodes` nodes, without components.
    pub(crate) fn new(nodes: usize) -> Self {
        let mut spans = Interner::new();
        let (now, _) = spans.intern(0);
        assert_eq!(now, SpanId::NOW, "the first duration is 0");
        Self { spans, pauses: (0..nodes).map(|_| IdVec::default()).collect() }
    }

    /// Records that something can happen in `component` of `node` after `pause_ms`, or never if
    /// that is `None`. A known component is left unchanged.
    pub(crate) fn add_component(
        &mut self,
        node: NodeId,
        component: ComponentId,
        pause_ms: Option<u64>,
    ) {
        let pauses = &mut self.pauses[node];
        if pauses.get(component).is_none() {
            let number = pauses.push(pause_ms.map_or(SpanId::NEVER, |ms| self.spans.intern(ms).0));
            assert_eq!(number, component, "components are added in the order of their numbers");
        }
    }

    /// Returns the time that passes in the state with these `components` before anything can
    /// happen. Returns `None` if something can happen now, or nothing ever will.
    pub(crate) fn next_time_jump(
        &self,
        components: impl Iterator<Item = ComponentId>,
    ) -> Option<SpanId> {
        let pauses =
            self.pauses.iter().zip(components).map(|(pauses, component)| pauses[component]);
        let least =
            pauses.filter(|span| *span != SpanId::NEVER).min_by_key(|span| self.duration_ms(*span));
        least.filter(|span| *span != SpanId::NOW)
    }

    /// Returns the length of `span` in milliseconds.
    pub(crate) fn duration_ms(&self, span: SpanId) -> u64 {
        **self.spans.get(span)
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let pauses: usize = self.pauses.iter().map(IdVec::capacity).sum();
        self.spans.bytes() + (pauses * size_of::<SpanId>()) as u64
    }
}
