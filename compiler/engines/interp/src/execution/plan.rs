//! The actions of a machine, divided into parts (slices), most of which have one effect.

use evc_ir::Pat;
use evc_ir::slices::Effect;
use evc_runtime::dynamic::Message;

use super::layout::Layout;

/// The maximum number of variables that a short part of an action reads.
pub(crate) const SHORT_MAX: usize = 4;

/// The actions of a machine, divided into parts.
pub(crate) struct Plan {
    /// The action for each declared message.
    pub actions: Vec<Option<Sliced>>,
    /// The action for any other message.
    pub other: Option<Sliced>,
    /// The code that offers actions between events.
    pub offers: Option<Sliced>,
    /// How the machine's variables are divided into parts.
    pub stored: Layout,
    /// The same parts, grouped by the [variables](evc_ir::slices::Scattered) that the actions use.
    pub layout: Layout,
    /// Whether its code can run with [open](super::open) parts of the state.
    pub opens: bool,
}

/// An action that is divided into parts.
pub(crate) struct Sliced {
    pub pattern: Pat,
    /// The number of its locals.
    pub locals: usize,
    pub guard: Option<Part>,
    /// The factors: intermediate values that the parts read besides variables. Each sets one extra
    /// variable.
    pub factors: Vec<Part>,
    pub parts: Vec<Part>,
}

/// A part of an action.
pub(crate) struct Part {
    /// Its number among the parts of all actions.
    pub number: u32,
    /// The variables and factors that it reads.
    pub reads: Vec<usize>,
    /// Whether it reads at most `SHORT_MAX` variables and factors, each of which is a single part
    /// of the state.
    pub is_short: bool,
    pub code: Code,
}

/// The code of a part.
pub(crate) enum Code {
    /// The guard, which returns whether the action happens.
    Test(super::Code<bool>),
    /// Code that performs these effects of the action.
    Effects(Vec<Effect>, super::Code<()>),
}

impl Plan {
    /// Returns the action that handles `message`: its own action if there is one, and otherwise the
    /// action for any other message.
    pub fn action_for(&self, message: &Message) -> Option<&Sliced> {
        let action = message.index.and_then(|index| self.actions.get(index as usize)?.as_ref());
        action.or(self.other.as_ref())
    }
}
