//! Time for timed delays: it passes only in states where nothing else can happen.

use crate::ids::{ComponentId, IdVec, NodeId, SpanId};
use crate::space::interner::Interner;

/// For each component of each node, the time until a message becomes deliverable there.
pub(crate) struct Clock {
    /// The distinct durations in milliseconds; the first is 0.
    spans: Interner<SpanId, u64>,
    /// For each node and component, its duration.
    pauses: IdVec<NodeId, IdVec<ComponentId, SpanId>>,
}

impl Clock {
    /// A clock for `nodes` nodes, without components.
    pub(crate) fn new(nodes: usize) -> Self {
        let mut spans = Interner::new();
        let (now, _) = spans.number(0);
        assert_eq!(now, SpanId::NOW, "the first duration is 0");
        Self { spans, pauses: (0..nodes).map(|_| IdVec::default()).collect() }
    }

    /// Adds a component of a node, unless it is known.
    pub(crate) fn add(&mut self, node: NodeId, component: ComponentId, pause_ms: Option<u64>) {
        let pauses = &mut self.pauses[node];
        if pauses.get(component).is_none() {
            let number = pauses.push(pause_ms.map_or(SpanId::NEVER, |ms| self.spans.number(ms).0));
            assert_eq!(number, component, "components are added in the order of their numbers");
        }
    }

    /// The duration that passes in a state; `None` if something can happen now, or nothing will.
    pub(crate) fn span(&self, components: impl Iterator<Item = ComponentId>) -> Option<SpanId> {
        let pauses =
            self.pauses.iter().zip(components).map(|(pauses, component)| pauses[component]);
        let least = pauses.filter(|span| *span != SpanId::NEVER).min_by_key(|span| self.ms(*span));
        least.filter(|span| *span != SpanId::NOW)
    }

    /// The duration in milliseconds.
    pub(crate) fn ms(&self, span: SpanId) -> u64 {
        **self.spans.get(span)
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let pauses: usize = self.pauses.iter().map(IdVec::capacity).sum();
        self.spans.bytes() + (pauses * size_of::<SpanId>()) as u64
    }
}
