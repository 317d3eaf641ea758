//! A machine under construction: its class graph, variables and groups.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_base::Span;
use evc_hir::Reset;
use evc_ir::hints::Hints;
use evc_ir::{self as ir, Expr, GroupId, PartName, Ty, VarId};
use smol_str::SmolStr;

use crate::classes::halting::Time;
use crate::classes::{Node, NodeId};
use crate::conditions::bool_literal;
use crate::names::Names;
use crate::program::key::NodeKey;
use crate::program::value::Env;

/// A variable of the machine.
#[derive(Clone, Debug)]
pub(crate) struct Slot {
    pub name: SmolStr,
    /// The names by which other versions of the specification identify it.
    pub parts: Vec<PartName>,
    /// The type of the value, or of the elements if it holds a bag.
    pub ty: Ty,
    /// Its initial value; an argument has none.
    pub init: Option<Expr>,
    /// Whether it holds a bag, because several transitions may fire together.
    pub is_bag: bool,
    /// Whether it is a state, whose initial value is computed only if its class exists.
    pub is_state: bool,
    /// The conditions under which the value is computed, if the variable is not a state.
    pub given: Vec<Expr>,
    pub doc: Option<String>,
    pub span: Span,
}

impl Slot {
    /// Creates a variable whose value `init` is computed when the machine is created.
    pub fn constant(name: &str, init: Expr) -> Self {
        let ty = init.ty.clone();
        let span = init.span;
        Self { is_state: false, ..Self::state(name.into(), ty, init, None, span) }
    }

    /// Creates a boolean variable that is initially false.
    pub fn flag(name: &str, span: Span) -> Self {
        Self::constant(name, bool_literal(false, span))
    }

    /// Creates a state variable with the initial value `init`.
    pub fn state(name: SmolStr, ty: Ty, init: Expr, doc: Option<String>, span: Span) -> Self {
        let init = Some(init);
        let given = Vec::new();
        Self { name, parts: Vec::new(), ty, init, is_bag: false, is_state: true, given, doc, span }
    }

    /// Creates a variable for an argument of the machine. Other versions identify it by the name
    /// `part`.
    pub fn argument(name: SmolStr, part: SmolStr, ty: Ty, span: Span) -> Self {
        let parts = vec![PartName { short: part.clone(), long: part }];
        let is_bag = false;
        let is_state = false;
        let given = Vec::new();
        Self { name, parts, ty, init: None, is_bag, is_state, given, doc: None, span }
    }
}

/// A value that is computed when the machine is created.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Computed {
    /// The value of a variable that never changes.
    Constant(VarId),
    /// The expression at an index of [`Scope::installation`].
    ForFaults(usize),
}

/// A use of a value that is computed when the machine is created.
#[derive(Clone, Debug)]
pub(crate) struct Demand {
    pub value: Computed,
    /// The conditions under which it is used.
    pub given: Vec<Expr>,
}

/// A node that equivalent classes can share.
#[derive(Debug)]
pub(crate) struct Known {
    pub node: NodeId,
    /// The conditions under which it is valid.
    pub needed: Vec<Expr>,
    /// The values that it uses, with only the conditions inside its class.
    pub demands: Vec<Demand>,
}

/// A machine under construction.
#[derive(Debug, Default)]
pub(crate) struct Scope<'a> {
    nodes: Vec<Rc<Node<'a>>>,
    /// The nodes by their keys.
    pub known: BTreeMap<NodeKey, Known>,
    /// The conditions under which the class under construction is selected.
    pub given: Vec<Expr>,
    /// The number of values that have been computed only under the conditions in `given`.
    pub conditional: usize,
    /// The uses of values that are not computed everywhere, in order.
    pub demands: Vec<Demand>,
    pub slots: Vec<Slot>,
    /// The volatile variables, each with its reset and the environment of its class.
    pub resets: BTreeMap<VarId, (&'a Reset, Env<'a>)>,
    pub groups: Vec<ir::Group>,
    group_names: Names,
    /// The classes that offer actions, in the order of their declarations.
    pub offers: Vec<NodeId>,
    /// The type of the values that it yields; `None` if it sends messages itself.
    pub yields: Option<Ty>,
    /// The type that each group yields.
    pub yielded: BTreeMap<GroupId, Option<Ty>>,
    /// Expressions that may fault and belong to no event. They are evaluated when the machine is
    /// installed, each under its conditions.
    pub installation: Vec<(Expr, Vec<Expr>)>,
    /// The components of constant values that some pattern destructures.
    pub components: Vec<(Expr, Vec<Expr>)>,
    /// The scratch variables, which hold bags within one event. The current action uses the first
    /// `scratch_used` of them.
    scratch: Vec<VarId>,
    pub scratch_used: usize,
    /// Whether a state turned out to have several values, so that all actions must be generated
    /// again.
    pub again: bool,
    /// For each region, the conditions under which the values of its shared classes are needed.
    pub asked: BTreeMap<Option<NodeId>, BTreeMap<NodeId, Expr>>,
    /// For each time, the computed conditions under which classes have halted.
    pub halted: BTreeMap<Time, BTreeMap<NodeId, Expr>>,
}

impl<'a> Scope<'a> {
    /// A machine with the arguments `slots`. It yields values of the type `yields`, or sends
    /// messages itself if that is `None`.
    pub fn new(slots: Vec<Slot>, yields: Option<Ty>) -> Self {
        Self { slots, yields, ..Self::default() }
    }

    pub fn add_node(&mut self, node: Node<'a>) -> NodeId {
        self.nodes.push(Rc::new(node));
        NodeId(self.nodes.len() as u32 - 1)
    }

    pub fn get(&self, id: NodeId) -> Rc<Node<'a>> {
        self.nodes.get(id.0 as usize).expect("a node comes from its own machine").clone()
    }

    pub fn add_slot(&mut self, slot: Slot) -> VarId {
        self.slots.push(slot);
        VarId(self.slots.len() as u32 - 1)
    }

    pub fn slot(&self, id: VarId) -> &Slot {
        self.slots.get(id.index()).expect("a variable comes from its own machine")
    }

    pub fn slot_mut(&mut self, id: VarId) -> &mut Slot {
        self.slots.get_mut(id.index()).expect("a variable comes from its own machine")
    }

    pub fn group_mut(&mut self, id: GroupId) -> &mut ir::Group {
        self.groups.get_mut(id.index()).expect("a group comes from its own machine")
    }

    /// Adds an empty group with a unique name based on `name`.
    pub fn add_group(&mut self, name: &str) -> GroupId {
        let name = self.group_names.reserve_unique(name.into());
        let hints = Hints::default();
        self.groups.push(ir::Group { name, parts: Vec::new(), machines: Vec::new(), hints });
        GroupId(self.groups.len() as u32 - 1)
    }

    /// Returns a scratch variable of the type of `init` that the current action does not use yet,
    /// and adds one if there is none. It holds a bag within one event.
    pub fn allocate_scratch(&mut self, init: Expr) -> VarId {
        let wanted = |var: &VarId| self.slots.get(var.index()).is_some_and(|s| s.ty == init.ty);
        let unused = self.scratch.iter().enumerate().skip(self.scratch_used);
        let found = unused.into_iter().find(|(_, var)| wanted(var)).map(|(place, _)| place);
        let place = found.unwrap_or_else(|| {
            let var = self.add_slot(Slot::constant("all", init));
            self.scratch.push(var);
            self.scratch.len() - 1
        });
        self.scratch.swap(self.scratch_used, place);
        self.scratch_used += 1;
        self.scratch.get(self.scratch_used - 1).copied().expect("the variable was put there")
    }
}
