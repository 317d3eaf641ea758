//! Types, their unification and their printing.
//!
//! Types are stored in an arena and identified by [`TyId`]. A solved variable links to its
//! solution, so that expressions keep their ids and need no second pass. Products are pairs nested
//! to the right, as the language defines them; printing flattens them.

mod records;
mod show;
mod unify;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smol_str::SmolStr;

pub use records::{NamedRecord, Record};

/// The id of a type in a [`Types`] arena.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TyId(u32);

impl TyId {
    /// A placeholder id, for trees that must be compared without regard to their types.
    pub const ERASED: Self = Self(u32::MAX);

    /// Returns the index in the arena, which is less than the arena's [size](Types::len).
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The id of a generalised type variable, unique in its arena.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GenericId(u32);

/// The id of a declared type: its index in `Hir::type_defs`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TypeDefId(pub u32);

/// Type constructors.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Con {
    /// Integers.
    Int,
    /// Booleans.
    Bool,
    /// The type of `()`.
    Unit,
    /// Strings.
    String,
    /// Tokens; `Atom` is the same type.
    Tok,
    /// Locations.
    Loc,
    /// Messages.
    Msg,
    /// Natural numbers; accepted where integers are.
    Nat,
    /// Real numbers.
    Real,
    /// Events; only in propositions.
    Event,
    /// Propositions.
    Prop,
    /// The type of `::T`, a type passed as an argument.
    Type,
    /// The universal type.
    Top,
    /// Lists of the argument.
    List,
    /// Bags of the argument.
    Bag,
    /// Event classes of the argument.
    Class,
    /// Deciders of equality on the argument.
    Deq,
    /// Implementations of sets of the argument, as `[set]` parameters take them.
    SetSig,
    /// Implementations of maps from the first argument to the second.
    MapSig,
    /// A type that is declared, with its name.
    Named(TypeDefId, SmolStr),
    /// Pairs of the two arguments.
    Product,
    /// Records with these fields in this order; the arguments are their types.
    Record(Arc<[SmolStr]>),
    /// Disjoint unions of the two arguments.
    Sum,
    /// Functions from the first argument to the second.
    Arrow,
}

impl Con {
    /// Returns the constructor's name in the language, or `None` if it has a special notation such
    /// as `->`.
    pub fn name(&self) -> Option<&str> {
        Some(match self {
            Self::Int => "Int",
            Self::Bool => "Bool",
            Self::Unit => "Unit",
            Self::String => "String",
            Self::Tok => "Tok",
            Self::Loc => "Loc",
            Self::Msg => "Msg",
            Self::Nat => "Nat",
            Self::Real => "Real",
            Self::Event => "Event",
            Self::Prop => "Prop",
            Self::Type => "Type",
            Self::Top => "Top",
            Self::List => "List",
            Self::Bag => "Bag",
            Self::Class => "Class",
            Self::Deq => "Deq",
            Self::SetSig => "set-sig",
            Self::MapSig => "map-sig",
            Self::Named(_, name) => name,
            Self::Product | Self::Record(_) | Self::Sum | Self::Arrow => return None,
        })
    }

    /// Returns the built-in constructor called `name` and its arity.
    pub fn from_name(name: &str) -> Option<(Self, usize)> {
        BUILT_IN
            .iter()
            .find(|(known, ..)| *known == name)
            .map(|(_, con, arity)| (con.clone(), *arity))
    }

    /// The names of the built-in constructors.
    pub fn built_in_names() -> impl Iterator<Item = &'static str> {
        BUILT_IN.iter().map(|(name, ..)| *name)
    }
}

/// The built-in constructors by name, each with the number of its arguments.
const BUILT_IN: &[(&str, Con, usize)] = &[
    ("Int", Con::Int, 0),
    ("Bool", Con::Bool, 0),
    ("Unit", Con::Unit, 0),
    ("String", Con::String, 0),
    ("Tok", Con::Tok, 0),
    ("Atom", Con::Tok, 0),
    ("Loc", Con::Loc, 0),
    ("Msg", Con::Msg, 0),
    ("Nat", Con::Nat, 0),
    ("Real", Con::Real, 0),
    ("Event", Con::Event, 0),
    ("Prop", Con::Prop, 0),
    ("Type", Con::Type, 0),
    ("Top", Con::Top, 0),
    ("List", Con::List, 1),
    ("Bag", Con::Bag, 1),
    ("Class", Con::Class, 1),
    ("Deq", Con::Deq, 1),
    ("set-sig", Con::SetSig, 1),
    ("map-sig", Con::MapSig, 2),
];

/// The arguments of a constructor: a range of the arena's list of arguments.
#[derive(Clone, Copy, Debug)]
struct Args {
    start: u32,
    count: u32,
}

/// A node of the arena.
#[derive(Clone, Debug)]
enum Node {
    /// An unsolved variable. `level` is the depth of the binding that introduced it.
    Var { level: u32 },
    /// An explicit variable of the binding at depth `level`. It stands for every type: unification
    /// does not solve it, and its binding is generalised over it. An enclosing binding may contain
    /// the same variable, `outer`; the two are identified if necessary.
    Rigid { level: u32, generic: GenericId, outer: Option<TyId> },
    /// A variable that was solved with the type `to` at the moment `since`.
    Link { to: TyId, since: Moment },
    /// A variable over which its binding is generalised.
    Generic(GenericId),
    /// A constructor with its arguments.
    Con(ConId, Args),
}

/// Identifies a constructor in an arena, so that nodes are small and cheap to compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ConId(u32);

/// A type constructor that is interned in an arena.
#[derive(Clone, Debug)]
struct Known {
    con: Con,
    /// The shared node for this constructor without arguments, once it has been created.
    atom: Option<TyId>,
}

/// A point in the order in which variables are solved. A view at that point ignores later
/// solutions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment(u32);

/// The moment after all others, at which every solution is visible.
const FOREVER: Moment = Moment(u32::MAX);

/// The form of a type, after following links.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum View<'a> {
    /// An unsolved variable.
    Var,
    /// A variable of a generalised binding, or an explicit one, which stands for every type.
    Generic(GenericId),
    /// A constructor with its arguments.
    Con(&'a Con, &'a [TyId]),
}

/// A type with its generic variables.
#[derive(Clone, Debug)]
pub struct Scheme {
    /// The variables, in order of first appearance.
    pub generics: Vec<GenericId>,
    /// The type.
    pub ty: TyId,
}

/// Why two types cannot be unified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clash {
    /// The types have different constructors. Contains the first pair of parts that differ.
    Mismatch(TyId, TyId),
    /// One type contains the other (the occurs check failed).
    Infinite,
    /// An explicit variable would escape its binding.
    Escape(TyId),
    /// They are too large.
    TooLarge,
}

/// The arena that stores all types.
#[derive(Clone, Debug, Default)]
pub struct Types {
    nodes: Vec<Node>,
    /// The arguments of all constructors. The arguments of each constructor are contiguous.
    args: Vec<TyId>,
    /// The interned constructors. `con_ids` maps each constructor to its index here.
    cons: Vec<Known>,
    con_ids: BTreeMap<Con, ConId>,
    /// The number of solved variables.
    solved: u32,
    generics: u32,
    /// The names of the explicit variables.
    names: BTreeMap<GenericId, SmolStr>,
    /// The type variables that require equality.
    equality: BTreeSet<GenericId>,
    /// The record types that have names, in the order of their declarations.
    named_records: Vec<NamedRecord>,
    /// The overwritten nodes of the current unification, restored if it fails.
    trail: Vec<(TyId, Node)>,
    /// The number of nodes that all unifications have visited. `steps_before` is its value at the
    /// start of the current unification.
    steps: usize,
    steps_before: usize,
}

impl Types {
    /// How many types the arena holds.
    pub fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Whether the arena holds no types.
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    fn push_node(&mut self, node: Node) -> TyId {
        let id = TyId(self.nodes.len() as u32);
        self.nodes.push(node);
        id
    }

    fn node(&self, id: TyId) -> &Node {
        self.nodes.get(id.0 as usize).expect("a type id comes from its own arena")
    }

    fn replace_node(&mut self, id: TyId, node: Node) -> Node {
        let place = self.nodes.get_mut(id.0 as usize).expect("a type id comes from its own arena");
        std::mem::replace(place, node)
    }

    fn args(&self, args: Args) -> &[TyId] {
        let start = args.start as usize;
        self.args.get(start..start + args.count as usize).expect("arguments are never removed")
    }

    /// Returns argument `at` of a constructor. A traversal that changes the arena uses this to
    /// avoid copying the arguments.
    fn arg(&self, args: Args, at: u32) -> TyId {
        *self.args.get((args.start + at) as usize).expect("arguments are never removed")
    }

    /// Creates an unsolved variable at the binding depth `level`.
    pub fn fresh_variable(&mut self, level: u32) -> TyId {
        self.push_node(Node::Var { level })
    }

    fn next_generic_id(&mut self) -> GenericId {
        let generic = GenericId(self.generics);
        self.generics += 1;
        generic
    }

    /// Creates the explicit type variable `name` for the binding at depth `level`. A name with two
    /// quotes requires equality. `outer` is the variable of that name in an enclosing binding.
    pub fn new_rigid_variable(
        &mut self,
        level: u32,
        name: SmolStr,
        outer: Option<TyId>,
    ) -> (TyId, GenericId) {
        let generic = self.next_generic_id();
        if name.starts_with("''") {
            self.equality.insert(generic);
        }
        self.names.insert(generic, name);
        (self.push_node(Node::Rigid { level, generic, outer }), generic)
    }

    /// Creates a generic variable for a declared type, such as `'a` in `type 'a T = …`.
    pub fn new_generic_variable(&mut self) -> (TyId, GenericId) {
        let generic = self.next_generic_id();
        (self.push_node(Node::Generic(generic)), generic)
    }

    /// The name of an explicit variable, with its quotes.
    pub fn explicit_name(&self, generic: GenericId) -> Option<&SmolStr> {
        self.names.get(&generic)
    }

    /// Whether a variable requires equality.
    pub fn needs_equality(&self, generic: GenericId) -> bool {
        self.equality.contains(&generic)
    }

    /// Restricts the variable `generic` to types with equality.
    pub fn require_equality(&mut self, generic: GenericId) {
        self.equality.insert(generic);
    }

    /// If `ty` is an unsolved variable that is not generalised, returns the depth of the binding
    /// that introduced it.
    pub fn variable_level(&self, ty: TyId) -> Option<u32> {
        match self.node(self.follow_links(ty)) {
            Node::Var { level } => Some(*level),
            _ => None,
        }
    }

    /// Returns the type that applies the constructor `con` to `args`.
    pub fn con(&mut self, con: Con, args: impl AsRef<[TyId]>) -> TyId {
        let con = self.intern_constructor(con);
        self.apply_constructor(con, args.as_ref())
    }

    /// Returns the type of the constructor `con` without arguments, such as `Int`.
    pub fn atom(&mut self, con: Con) -> TyId {
        self.con(con, [])
    }

    /// Adds the node that applies `con` to `args`. A constructor without arguments has only one
    /// node, which is reused.
    fn apply_constructor(&mut self, con: ConId, args: &[TyId]) -> TyId {
        if let Some(atom) = self.constructor_entry(con).atom
            && args.is_empty()
        {
            return atom;
        }
        let start = self.args.len() as u32;
        self.args.extend_from_slice(args);
        let id = self.push_node(Node::Con(con, Args { start, count: args.len() as u32 }));
        if let (Some(known), []) = (self.cons.get_mut(con.0 as usize), args) {
            known.atom = Some(id);
        }
        id
    }

    /// Returns the id of `con`, and adds it to the arena if it is new.
    fn intern_constructor(&mut self, con: Con) -> ConId {
        if let Some(id) = self.con_ids.get(&con) {
            return *id;
        }
        let id = ConId(self.cons.len() as u32);
        self.cons.push(Known { con: con.clone(), atom: None });
        self.con_ids.insert(con, id);
        id
    }

    /// Returns the node of the declared type `id`, which takes no arguments, if the arena has that
    /// node.
    fn declared_type_node(&self, id: TypeDefId) -> Option<TyId> {
        let is_own = |con: &Con| matches!(con, Con::Named(other, _) if *other == id);
        self.cons.iter().find(|known| is_own(&known.con)).and_then(|known| known.atom)
    }

    /// Replaces the declared type `id`, which takes no arguments, by `ty` everywhere. `ty` must not
    /// contain the declared type.
    pub fn replace_declared_type(&mut self, id: TypeDefId, ty: TyId) {
        let declared = self.declared_type_node(id);
        if let Some(declared) =
            declared.filter(|declared| self.follow_links(*declared) != self.follow_links(ty))
        {
            self.solved += 1;
            self.replace_node(declared, Node::Link { to: ty, since: Moment(self.solved) });
        }
    }

    /// Returns whether `replace_declared_type` has replaced the declared type `id`.
    pub fn is_replaced(&self, id: TypeDefId) -> bool {
        self.declared_type_node(id).is_some_and(|declared| self.follow_links(declared) != declared)
    }

    fn constructor_entry(&self, con: ConId) -> &Known {
        self.cons.get(con.0 as usize).expect("a constructor comes from its own arena")
    }

    /// Returns the function type `from -> to`.
    pub fn arrow(&mut self, from: TyId, to: TyId) -> TyId {
        self.con(Con::Arrow, [from, to])
    }

    /// Returns the product of `components`, nested to the right. A single component is returned
    /// unchanged.
    ///
    /// # Panics
    /// If there are no components.
    pub fn product(&mut self, components: &[TyId]) -> TyId {
        let (last, rest) = components.split_last().expect("a product has components");
        rest.iter().rev().fold(*last, |tail, head| self.con(Con::Product, [*head, tail]))
    }

    /// Returns `Interface`, the type of a send instruction, which is `Int * Loc * Msg`.
    pub fn interface_type(&mut self) -> TyId {
        let components = [self.atom(Con::Int), self.atom(Con::Loc), self.atom(Con::Msg)];
        self.product(&components)
    }

    /// Returns the current moment, so that a type can later be viewed as it is now.
    pub fn current_moment(&self) -> Moment {
        Moment(self.solved)
    }

    /// Follows the links of solved variables from `id`, and returns the first node that is not a
    /// link.
    pub fn follow_links(&self, id: TyId) -> TyId {
        self.follow_links_at(id, FOREVER)
    }

    /// Follows the links from `id` that already existed at `moment`.
    fn follow_links_at(&self, mut id: TyId, moment: Moment) -> TyId {
        while let Node::Link { to, since } = self.node(id)
            && *since <= moment
        {
            id = *to;
        }
        id
    }

    /// Returns the outermost constructor or variable of the type `id`.
    pub fn view(&self, id: TyId) -> View<'_> {
        self.view_at(id, FOREVER)
    }

    /// Returns the outermost constructor or variable that the type `id` had at `moment`.
    fn view_at(&self, id: TyId, moment: Moment) -> View<'_> {
        match self.node(self.follow_links_at(id, moment)) {
            Node::Var { .. } | Node::Link { .. } => View::Var,
            Node::Generic(generic) | Node::Rigid { generic, .. } => View::Generic(*generic),
            Node::Con(con, args) => View::Con(&self.constructor_entry(*con).con, self.args(*args)),
        }
    }

    /// Flattens a product along its right spine: `A * (B * C)` gives `[A, B, C]`. Any other type is
    /// its own single component.
    pub fn product_components(&self, id: TyId) -> Vec<TyId> {
        self.product_components_at(id, FOREVER)
    }

    /// Like `product_components`, but for the type as it was at `moment`.
    fn product_components_at(&self, id: TyId, moment: Moment) -> Vec<TyId> {
        let mut components = Vec::new();
        let mut rest = id;
        while let View::Con(Con::Product, [head, tail]) = self.view_at(rest, moment) {
            components.push(*head);
            rest = *tail;
        }
        components.push(rest);
        components
    }

    /// Returns whether `ty` or a type nested in it satisfies `predicate`.
    pub fn any_part(&self, ty: TyId, predicate: &dyn Fn(View<'_>) -> bool) -> bool {
        let view = self.view(ty);
        predicate(view)
            || match view {
                View::Con(_, args) => args.iter().any(|arg| self.any_part(*arg, predicate)),
                View::Var | View::Generic(_) => false,
            }
    }

    /// Whether two types have the same outermost constructor.
    pub fn has_same_constructor(&self, one: TyId, other: TyId) -> bool {
        match (self.view(one), self.view(other)) {
            (View::Con(c, _), View::Con(d, _)) => c == d,
            _ => false,
        }
    }

    /// Whether a type is `Interface`.
    pub fn is_interface(&self, ty: TyId) -> bool {
        self.is_interface_at(ty, FOREVER)
    }

    /// Returns whether `ty` was `Interface` at `moment`.
    fn is_interface_at(&self, ty: TyId, moment: Moment) -> bool {
        let view = |ty: &TyId| self.view_at(*ty, moment);
        let View::Con(Con::Product, [delay, rest]) = view(&ty) else { return false };
        let View::Con(Con::Product, [destination, message]) = view(rest) else { return false };
        matches!(
            (view(delay), view(destination), view(message)),
            (View::Con(Con::Int, _), View::Con(Con::Loc, _), View::Con(Con::Msg, _))
        )
    }
}
