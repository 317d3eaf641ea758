//! The SMT context of a system: sorts for the types of its IR, and symbols for its operations.
//!
//! Different values of a type are different elements of its sort, so an uninterpreted function can
//! represent any operation. A type whose structure cannot be expressed in SMT gets an uninterpreted
//! sort.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_ir::recursion::Recursion;
use evc_ir::{FunctionId, Message, MessageId, ParamId, System, Ty, TypeKind};
use smol_str::SmolStr;

use crate::logic::symbols::{AxiomGroup, Description, Symbols};
use crate::logic::term::{Term, Variable, variable_names};

/// Terms of at least this size get a name, so that their uses do not repeat them.
const SHORT: usize = 5;

/// A constructor of a datatype.
#[derive(Clone)]
pub(crate) struct Constructor {
    /// Its name in evml; empty for tuples and records.
    pub(crate) label: String,
    pub(crate) symbol: String,
    pub(crate) fields: Vec<Ty>,
}

impl Constructor {
    pub(crate) fn build<'t>(&self, fields: impl IntoIterator<Item = &'t Term>) -> Term {
        Term::apply(&self.symbol, fields)
    }

    /// Returns the formula that `value` was built by this constructor.
    pub(crate) fn test_term(&self, value: &Term) -> Term {
        value.is_built_by(&self.symbol)
    }

    /// Returns the term that selects field `at` of `value`.
    pub(crate) fn select_field(&self, at: usize, value: &Term) -> Term {
        Term::apply(format_args!("{}.{at}", self.symbol), [value])
    }
}

/// The interpretation of an intrinsic in one state.
#[derive(Clone)]
pub(crate) enum Interpretation {
    /// Equality.
    Decider,
    /// A symbol with `arity` arguments. The symbol may differ from state to state.
    StateDependent { symbol: String, arity: usize },
    /// A symbol with one argument, the same in all states.
    Rigid(String),
    /// `instances`, for some machine.
    Instances(InstanceSet),
    /// The function with this ID in the refined system.
    Refined(FunctionId),
    /// `subset-size`.
    SubsetSize,
    /// `subset-has`.
    SubsetHas,
    /// `is-subset`.
    IsSubset,
}

/// The interpretations of the intrinsics in one state, by their parameters.
pub(crate) type Interpretations = Rc<BTreeMap<ParamId, Interpretation>>;

/// The instances of one machine in one state, as the intrinsic `instances` presents them to a
/// proof.
#[derive(Clone)]
pub(crate) struct InstanceSet {
    /// The types of the values that identify an instance. They are the argument types of `spawned`
    /// and `fields`.
    pub(crate) key: Vec<Ty>,
    /// The predicate that an instance was spawned.
    pub(crate) spawned: String,
    /// The SMT function for each field of an instance's record.
    pub(crate) fields: Vec<String>,
}

/// A contract: `facts` become axioms once `condition` is proved for all values of `constants`.
pub(crate) struct Contract {
    pub(crate) constants: Vec<Variable>,
    pub(crate) condition: Term,
    /// The facts, each paired with the symbol that it becomes an axiom of.
    pub(crate) facts: Vec<(String, Term)>,
}

/// A recursive function of the theory.
#[derive(Clone)]
pub(crate) struct Recursive {
    pub(crate) name: SmolStr,
    pub(crate) symbol: String,
    pub(crate) params: Vec<Variable>,
    pub(crate) result: Ty,
    /// The function's body, with the symbol `inner` in place of the recursive calls. Only contracts
    /// constrain that symbol, so no other axiom can contradict their induction hypothesis.
    pub(crate) body: Term,
    pub(crate) inner: String,
    /// Its defining equation for these parameters, if the theory has one.
    pub(crate) equation: Option<Term>,
    /// The result that is used for a call that does not terminate: the first argument that has the
    /// result's type, or else an empty value.
    pub(crate) default: Term,
}

/// A fold whose result is not known.
#[derive(Clone)]
pub(crate) struct Loop {
    /// The symbol of its result, a function of the variables in scope.
    pub(crate) symbol: String,
    pub(crate) outer: Vec<Variable>,
    pub(crate) start: Term,
    /// The state before a step.
    pub(crate) state: Variable,
    /// One entry for each generator of the folded list: its variables, the condition that it yields
    /// an element, and the state after folding in that element.
    pub(crate) steps: Vec<(Vec<Variable>, Term, Term)>,
}

/// A fold over a list, as an SMT function. Its arguments are the free variables of the step
/// function, the initial state and the list.
#[derive(Clone)]
pub(crate) struct ListFold {
    pub(crate) symbol: String,
    pub(crate) free: Vec<Variable>,
    pub(crate) state: Variable,
    pub(crate) list: Variable,
    pub(crate) element: Variable,
    /// The state after the step for the element.
    pub(crate) next: Term,
}

impl ListFold {
    pub(crate) fn params(&self) -> Vec<Variable> {
        self.free.iter().chain([&self.state, &self.list]).cloned().collect()
    }

    /// Returns the term for the result of folding `list` from the initial state `start`.
    pub(crate) fn result_term(&self, start: &Term, list: &Term) -> Term {
        Term::apply(&self.symbol, variable_names(&self.free).chain([start, list]))
    }
}

/// A cardinality term: the number of elements of some set.
pub(crate) struct Count {
    /// The variables that it depends on.
    pub(crate) params: Vec<Variable>,
    pub(crate) size: Term,
}

/// The system of a refinement that is currently not being evaluated, together with its recursive
/// functions.
struct Suspended<'a> {
    system: &'a System,
    recursion: Recursion,
    recursive: BTreeMap<FunctionId, Recursive>,
}

/// The sorts and symbols declared so far, and what the evaluation has recorded about them.
pub(crate) struct Context<'a> {
    pub(crate) system: &'a System,
    /// The other system of a refinement.
    suspended: Option<Suspended<'a>>,
    pub(crate) symbols: Symbols,
    sorts: BTreeMap<Ty, Term>,
    /// The constructors of the types that are datatypes.
    constructors: BTreeMap<Ty, Vec<Constructor>>,
    /// The datatypes with one constructor, by their sorts.
    tuples: BTreeMap<String, Constructor>,
    /// The symbols of operations, by their names and types.
    operations: BTreeMap<(String, Vec<Ty>), String>,
    /// The list types for which the axioms of `member` have been added.
    axiomatised: BTreeSet<Ty>,
    /// The interned strings and tokens. Each is encoded in SMT as its index in this list.
    pub(crate) texts: Vec<String>,
    pub(crate) interpretations: Interpretations,
    /// The number of uses of state-dependent intrinsics so far.
    pub(crate) state_reads: usize,
    /// For each predicate made from a conclusion, the types of its parameters.
    pub(crate) conclusion_types: Vec<Vec<Ty>>,
    /// The unknown folds whose states contain values of the `conclusion_types`, inner folds first.
    pub(crate) loops: Vec<Loop>,
    /// The unknown folds over lists.
    pub(crate) list_folds: Vec<ListFold>,
    /// Whether all code of the system has been evaluated. A function that is first seen after that
    /// point is called only by claims.
    pub(crate) has_all_code: bool,
    /// The contracts that are proposed, and not yet established.
    pub(crate) contracts: Vec<Contract>,
    pub(crate) recursion: Recursion,
    /// The recursive functions encoded so far that do not depend on the state.
    pub(crate) recursive: BTreeMap<FunctionId, Recursive>,
    /// The groups: the parameters that are bags or lists of locations.
    pub(crate) groups: BTreeSet<Term>,
    /// The parameters that are bags or lists of anything other than locations.
    pub(crate) collections: BTreeSet<Term>,
    /// The cardinality terms built so far.
    pub(crate) counts: Vec<Count>,
    /// Whether locations were counted. The proof then assumes that no group has a location twice.
    pub(crate) has_counted: bool,
    /// The key types of the maps `m` for which the current step computes `map-size m + …`.
    pub(crate) incremented: BTreeSet<Ty>,
}

impl<'a> Context<'a> {
    pub(crate) fn new(system: &'a System) -> Self {
        Self {
            system,
            suspended: None,
            collections: BTreeSet::new(),
            symbols: Symbols::default(),
            sorts: BTreeMap::new(),
            constructors: BTreeMap::new(),
            tuples: BTreeMap::new(),
            operations: BTreeMap::new(),
            axiomatised: BTreeSet::new(),
            texts: Vec::new(),
            interpretations: Interpretations::default(),
            state_reads: 0,
            conclusion_types: Vec::new(),
            loops: Vec::new(),
            list_folds: Vec::new(),
            has_all_code: false,
            contracts: Vec::new(),
            recursion: Recursion::analyse(&system.functions),
            recursive: BTreeMap::new(),
            groups: BTreeSet::new(),
            counts: Vec::new(),
            has_counted: false,
            incremented: BTreeSet::new(),
        }
    }

    /// Registers `system` as the system that the current system refines. Both have the same
    /// parameters.
    pub(crate) fn add_refined(&mut self, system: &'a System) {
        let recursion = Recursion::analyse(&system.functions);
        self.suspended = Some(Suspended { system, recursion, recursive: BTreeMap::new() });
    }

    pub(crate) fn has_refinement(&self) -> bool {
        self.suspended.is_some()
    }

    /// Returns an always-true atom about `number` that serves as the trigger of quantifiers over
    /// ranges. Asserting it makes the solver instantiate them with `number`. Only a refinement
    /// needs this, to compare the guards of two specifications; otherwise the result is `true`.
    pub(crate) fn trigger_term(&mut self, number: &Term) -> Term {
        if !self.has_refinement() {
            return Term::new(true);
        }
        let any = self.fresh_variable("number", &Ty::Int);
        let symbol = self.symbols.get_or_declare(&Description::new("offered", &[]), |symbols| {
            let symbol = symbols.declare_function("offered", [&any.sort], &Term::new("Bool"));
            let atom = Term::apply(&symbol, [&any.name]);
            symbols.add_axiom(
                &symbol,
                Term::forall_with_trigger(std::slice::from_ref(&any), &[&atom], &atom),
            );
            // Ranges usually begin at one of these numbers.
            for start in [-1, 0] {
                symbols.add_axiom(&symbol, Term::apply(&symbol, [&Term::int(start)]));
            }
            symbol
        });
        Term::apply(symbol, [number])
    }

    /// Swaps the current system with the other system of the refinement.
    pub(crate) fn exchange_systems(&mut self) {
        let other = self.suspended.as_mut().expect("there is a refinement");
        std::mem::swap(&mut self.system, &mut other.system);
        std::mem::swap(&mut self.recursion, &mut other.recursion);
        std::mem::swap(&mut self.recursive, &mut other.recursive);
    }

    pub(crate) fn fresh_variable(&mut self, hint: &str, ty: &Ty) -> Variable {
        Variable {
            name: self.symbols.fresh_variable_name(hint),
            sort: self.sort_of(ty),
            ty: ty.clone(),
        }
    }

    /// Declares a new uninterpreted function, and returns its symbol.
    pub(crate) fn declare_function(&mut self, hint: &str, params: &[&Ty], result: &Ty) -> String {
        let params: Vec<Term> = params.iter().map(|ty| self.sort_of(ty)).collect();
        let result = self.sort_of(result);
        self.symbols.declare_function(hint, &params, &result)
    }

    /// Returns the symbol of the uninterpreted function with this name and these types, declaring
    /// it on first use.
    pub(crate) fn operation_symbol(&mut self, name: &str, params: &[&Ty], result: &Ty) -> String {
        let key = (name.to_owned(), params.iter().copied().chain([result]).cloned().collect());
        if let Some(known) = self.operations.get(&key) {
            return known.clone();
        }
        let symbol = self.declare_function(name, params, result);
        self.operations.insert(key, symbol.clone());
        symbol
    }

    /// Declares a new Skolem function, an uninterpreted function of the variables `bound`, and
    /// returns its symbol.
    pub(crate) fn declare_skolem(&mut self, hint: &str, bound: &[Variable], ty: &Ty) -> String {
        self.declare_function(
            hint,
            &bound.iter().map(|variable| &variable.ty).collect::<Vec<_>>(),
            ty,
        )
    }

    /// Returns a new unconstrained value of type `ty`, which may depend on the variables `bound`.
    pub(crate) fn fresh_unknown(&mut self, bound: &[Variable], ty: &Ty) -> Term {
        Term::apply(self.declare_skolem("unknown", bound, ty), variable_names(bound))
    }

    /// Returns `term` itself if it is small. Otherwise defines a symbol as `term`, and returns an
    /// application of that symbol.
    pub(crate) fn name_if_large(&mut self, bound: &[Variable], ty: &Ty, term: Term) -> Term {
        if term.size() < SHORT && !term.has_quantifier() || term.is_flat() {
            return term;
        }
        let params = term.occurring_variables(bound);
        Term::apply(self.define_function("value", &params, ty, &term), variable_names(&params))
    }

    /// Defines a function with the parameters `params` and the body `body`, and returns its symbol.
    pub(crate) fn define_function(
        &mut self,
        hint: &str,
        params: &[Variable],
        ty: &Ty,
        body: &Term,
    ) -> String {
        let sort = self.sort_of(ty);
        self.symbols.define_function(hint, params, &sort, body)
    }

    /// Returns a formula that constrains nothing, but makes `atom` relevant to the solver. The
    /// solver does not match triggers against irrelevant atoms, so it would never unfold their
    /// definitions.
    pub(crate) fn keep_relevant(&mut self, atom: &Term) -> Term {
        Term::apply(self.operation_symbol("noticed", &[&Ty::Bool], &Ty::Bool), [atom])
    }

    /// Makes `sort` the sort of an opaque type.
    pub(crate) fn assign_sort(&mut self, ty: &Ty, sort: Term) {
        assert!(self.sorts.insert(ty.clone(), sort).is_none(), "`{ty}` has one sort");
    }

    /// Returns the constructor symbol and the field sorts of `sort`, if it is a datatype with one
    /// constructor.
    pub(crate) fn tuple_constructor(&self, sort: &str) -> Option<(String, Vec<Term>)> {
        let Constructor { symbol, fields, .. } = self.tuples.get(sort)?;
        Some((symbol.clone(), fields.iter().map(|ty| self.sorts[ty].clone()).collect()))
    }

    /// Whether a symbol is the only constructor of its datatype.
    pub(crate) fn is_tuple_constructor(&self, symbol: &str) -> bool {
        symbol.strip_suffix(".c0").is_some_and(|sort| self.tuples.contains_key(sort))
    }

    /// Returns the default value of `ty`: 0, `false`, an empty collection, or a constructor applied
    /// to defaults. Any other type gets an unknown value.
    pub(crate) fn default_value(&mut self, ty: &Ty) -> Term {
        let constructors = self.constructors(ty);
        let constructor =
            if ty.element_type().is_some() { constructors.first() } else { constructors.last() };
        match (ty, constructor) {
            (Ty::Int, _) => Term::int(0),
            (Ty::Bool, _) => Term::new(false),
            (Ty::Map(key, value), _) if self.equality_is_identity(key) => {
                Term::constant_array(&self.sort_of(ty), &self.default_value(&map_entry_type(value)))
            }
            (_, Some(constructor)) => constructor.build(
                &constructor.fields.iter().map(|ty| self.default_value(ty)).collect::<Vec<_>>(),
            ),
            _ => self.fresh_unknown(&[], ty),
        }
    }

    /// Returns whether `ty` contains all the parameter types of some predicate that was derived
    /// from a conclusion.
    pub(crate) fn contains_conclusion_types(&self, ty: &Ty) -> bool {
        fn contains_type(whole: &Ty, part: &Ty) -> bool {
            whole == part || whole.parts().into_iter().any(|inner| contains_type(inner, part))
        }
        self.conclusion_types
            .iter()
            .any(|types| !types.is_empty() && types.iter().all(|part| contains_type(ty, part)))
    }

    /// Interns a string or token, and returns the integer term that encodes it.
    pub(crate) fn intern_text(&mut self, text: &str) -> Term {
        if !self.texts.iter().any(|known| known == text) {
            self.texts.push(text.to_owned());
        }
        Term::new(
            self.texts.iter().position(|known| known == text).expect("it has just been added"),
        )
    }

    /// Returns the formula that the list or bag `collection`, of type `ty`, contains `element`.
    pub(crate) fn member_term(&mut self, ty: &Ty, collection: &Term, element: &Term) -> Term {
        Term::apply(self.member_symbol(ty), [collection, element])
    }

    /// Returns the SMT symbol that [`Self::member_term`] applies for collections of type `ty`.
    pub(crate) fn member_symbol(&mut self, ty: &Ty) -> String {
        let element = ty.element_type().expect("only lists and bags have elements");
        self.operation_symbol("member", &[&bag_as_list_type(ty), element], &Ty::Bool)
    }

    /// Returns the constructors `nil` and `cons` of the list or bag type `ty`. The first call also
    /// adds the axioms of `member`. They are added this late because the solver finds models more
    /// often without them.
    pub(crate) fn list_constructors(&mut self, ty: &Ty) -> [Constructor; 2] {
        let Ok([nil, cons]) = <[Constructor; 2]>::try_from(self.constructors(ty)) else {
            panic!("`{ty}` is no list");
        };
        if self.axiomatised.insert(bag_as_list_type(ty)) {
            let head = self.fresh_variable("head", &cons.fields[0]);
            let tail = self.fresh_variable("tail", ty);
            let sought = self.fresh_variable("sought", &cons.fields[0]);
            let in_nil = self.member_term(ty, &nil.build([]), &sought.name);
            let in_cons = self.member_term(ty, &cons.build([&head.name, &tail.name]), &sought.name);
            let in_parts =
                sought.name.equals(&head.name).or(&self.member_term(ty, &tail.name, &sought.name));
            let member = self.member_symbol(ty);
            let of_nil =
                Term::forall_with_trigger(std::slice::from_ref(&sought), &[&in_nil], &in_nil.not());
            self.symbols.add_axiom(&member, of_nil);
            let list = cons.build([&head.name, &tail.name]);
            let has_head = self.member_term(ty, &list, &head.name);
            let in_tail = self.member_term(ty, &tail.name, &sought.name);
            let parts = [head.clone(), tail.clone(), sought.clone()];
            let facts = [
                Term::forall_with_trigger(&parts[..2], &[&list], &has_head),
                Term::forall_with_trigger(&parts, &[&list, &in_tail], &in_tail.implies(&in_cons)),
            ];
            self.symbols.add_optional_axiom(&member, AxiomGroup::Membership, Term::all(facts));
            let of_cons = in_cons.equals(&in_parts);
            self.symbols.add_axiom(
                &member,
                Term::forall_with_trigger(&[head, tail, sought], &[&in_cons], &of_cons),
            );
        }
        [nil, cons]
    }

    /// Returns the term for the concatenation of the lists `front` and `back`. Its axioms state
    /// only which elements it has and whether it is empty.
    pub(crate) fn append_term(&mut self, ty: &Ty, front: &Term, back: &Term) -> Term {
        let description = Description::new("append", &[&self.sort_of(ty)]);
        if let Some(symbol) = self.symbols.find_shared(&description) {
            return Term::apply(symbol, [front, back]);
        }
        let [nil, cons] = self.list_constructors(ty);
        let lists = ["front", "back"].map(|hint| self.fresh_variable(hint, ty));
        let sought = self.fresh_variable("sought", &cons.fields[0]);
        let symbol = self.declare_skolem("append", &lists, ty);
        let whole = Term::apply(&symbol, variable_names(&lists));
        let is_empty = Term::all(variable_names(&lists).map(|list| nil.test_term(list)));
        let fact = nil.test_term(&whole).equals(&is_empty);
        self.symbols.add_axiom(&symbol, Term::forall_with_trigger(&lists, &[&whole], &fact));
        let [in_whole, in_front, in_back] = [&whole, &lists[0].name, &lists[1].name]
            .map(|it| self.member_term(ty, it, &sought.name));
        let fact = in_whole.equals(&in_front.or(&in_back));
        let variables = [&lists[..], &[sought]].concat();
        for trigger in [&[&in_whole][..], &[&whole, &in_front], &[&whole, &in_back]] {
            self.symbols.add_axiom(&symbol, Term::forall_with_trigger(&variables, trigger, &fact));
        }
        Term::apply(self.symbols.get_or_declare(&description, |_| symbol), [front, back])
    }

    /// Returns the constructors of `ty`, declaring its sort if necessary. The list is empty if the
    /// sort is not a datatype.
    pub(crate) fn constructors(&mut self, ty: &Ty) -> Vec<Constructor> {
        self.sort_of(ty);
        self.declared_constructors(ty).to_vec()
    }

    /// Returns the constructors of `ty`, whose sort must already be declared.
    pub(crate) fn declared_constructors(&self, ty: &Ty) -> &[Constructor] {
        self.constructors.get(&bag_as_list_type(ty)).map_or(&[], Vec::as_slice)
    }

    /// Returns the SMT sort of `ty`, declaring it on first use.
    pub(crate) fn sort_of(&mut self, ty: &Ty) -> Term {
        if let Some(known) = self.sorts.get(ty) {
            return known.clone();
        }
        let alternative = |label: &str, fields: &[&Ty]| {
            (label.to_owned(), fields.iter().copied().cloned().collect::<Vec<_>>())
        };
        let sort = match ty {
            Ty::Bool => Term::new("Bool"),
            Ty::Int | Ty::Str | Ty::Tok => Term::new("Int"),
            Ty::Map(key, value) if self.equality_is_identity(key) => {
                Term::apply("Array", [&self.sort_of(key), &self.sort_of(&map_entry_type(value))])
            }
            Ty::Unit => self.declare_datatype(ty, vec![alternative("", &[])]),
            Ty::Tuple(_) | Ty::Record(..) => {
                self.declare_datatype(ty, vec![alternative("", &ty.parts())])
            }
            Ty::Sum(left, right) => self.declare_datatype(
                ty,
                vec![alternative("inl", &[left]), alternative("inr", &[right])],
            ),
            Ty::Bag(_) => self.sort_of(&bag_as_list_type(ty)),
            Ty::List(element) => self.declare_datatype(
                ty,
                vec![alternative("nil", &[]), alternative("cons", &[element, ty])],
            ),
            Ty::Named(name) if let Some(data) = self.non_recursive_variants(name) => {
                let alternatives = data.iter().map(|(label, ty)| alternative(label, &[ty]));
                self.declare_datatype(ty, alternatives.collect())
            }
            // A message has a body and a signature. The last constructor is for all other messages.
            Ty::Msg => {
                let messages = self
                    .system
                    .messages
                    .iter()
                    .filter(|message| !self.may_contain_messages(&message.ty));
                let known =
                    messages.map(|message| alternative(&message.name, &[&message.ty, &Ty::Int]));
                self.declare_datatype(ty, known.chain([alternative("", &[&Ty::Int])]).collect())
            }
            Ty::Real
            | Ty::Loc
            | Ty::Digest
            | Ty::Signed(_)
            | Ty::Map(..)
            | Ty::Function(..)
            | Ty::Named(_) => {
                self.symbols.declare_sort(if *ty == Ty::Loc { "Loc" } else { "Opaque" })
            }
        };
        self.sorts.insert(ty.clone(), sort.clone());
        sort
    }

    /// Returns the `Msg` constructor for the message `id`, or `None` if the message's body may
    /// contain messages.
    pub(crate) fn message_constructor(&mut self, id: MessageId) -> Option<Constructor> {
        let system = self.system;
        let has_constructor = |message: &&Message| !self.may_contain_messages(&message.ty);
        let earlier = system.messages[..id.index()].iter().filter(has_constructor).count();
        has_constructor(&&system[id]).then(|| self.constructors(&Ty::Msg).swap_remove(earlier))
    }

    fn may_contain_messages(&self, ty: &Ty) -> bool {
        match ty {
            Ty::Msg => true,
            Ty::Named(name) => self
                .non_recursive_variants(name)
                .into_iter()
                .flatten()
                .any(|(_, ty)| self.may_contain_messages(ty)),
            _ => ty.parts().into_iter().any(|part| self.may_contain_messages(part)),
        }
    }

    /// Declares an SMT datatype for `ty` with one constructor for each of `alternatives`, and
    /// returns its sort.
    fn declare_datatype(&mut self, ty: &Ty, alternatives: Vec<(String, Vec<Ty>)>) -> Term {
        let sort = Term::new(self.symbols.reserve_symbol("Data"));
        // Record the sort first, because a list has a field of its own type.
        self.sorts.insert(ty.clone(), sort.clone());
        let mut constructors = Vec::new();
        let mut declarations = Vec::new();
        for (number, (label, fields)) in alternatives.into_iter().enumerate() {
            let symbol = format!("{sort}.c{number}");
            let selector =
                |(at, ty)| Term::apply(format_args!("{symbol}.{at}"), [&self.sort_of(ty)]);
            let selectors = fields.iter().enumerate().map(selector);
            declarations.push(Term::list([Term::new(&symbol)].into_iter().chain(selectors)));
            constructors.push(Constructor { label, symbol, fields });
        }
        let arities = Term::list([Term::list([sort.clone(), Term::int(0)])]);
        let datatypes = Term::list([Term::unspaced_list(declarations)]);
        self.symbols.set_declaration(sort.text(), "declare-datatypes", &[&arities, &datatypes]);
        if let [only] = &constructors[..] {
            self.tuples.insert(sort.to_string(), only.clone());
        }
        self.constructors.insert(ty.clone(), constructors);
        sort
    }

    /// Returns the constructors of the data type called `name`, or `None` if it is recursive or not
    /// a data type.
    fn non_recursive_variants(&self, name: &str) -> Option<&'a [(SmolStr, Ty)]> {
        let constructors = |name: &str| match &self
            .system
            .types
            .iter()
            .find(|declared| declared.name == name)?
            .kind
        {
            TypeKind::Data(constructors) => Some(&constructors[..]),
            TypeKind::Parameter | TypeKind::Abstract(_) => None,
        };
        let variants = constructors(name)?;
        let mut seen = BTreeSet::new();
        let mut left: Vec<&Ty> = variants.iter().map(|(_, ty)| ty).collect();
        while let Some(ty) = left.pop() {
            left.extend(ty.parts());
            if let Ty::Named(inner) = ty
                && seen.insert(inner.as_str())
            {
                left.extend(constructors(inner).into_iter().flatten().map(|(_, ty)| ty));
            }
        }
        (!seen.contains(name)).then_some(variants)
    }

    /// Returns whether values of `ty` are equal only if they are identical. This is false for bags:
    /// their representation has an order, which their equality ignores.
    pub(crate) fn equality_is_identity(&self, ty: &Ty) -> bool {
        match ty {
            Ty::Bag(_) | Ty::Function(..) | Ty::Msg | Ty::Real => false,
            Ty::Named(name) => match self.non_recursive_variants(name) {
                Some(data) => data.iter().all(|(_, ty)| self.equality_is_identity(ty)),
                None => {
                    let mut types = self.system.types.iter();
                    types.any(|declared| {
                        declared.name == *name && declared.kind == TypeKind::Parameter
                    })
                }
            },
            _ => ty.parts().into_iter().all(|part| self.equality_is_identity(part)),
        }
    }
}

/// Returns the element type of the SMT array that encodes a map: an optional `value`.
pub(crate) fn map_entry_type(value: &Ty) -> Ty {
    Ty::Sum(value.clone().into(), Ty::Unit.into())
}

/// Replaces a bag type by the list type of its elements. Both types have the same sort.
fn bag_as_list_type(ty: &Ty) -> Ty {
    match ty {
        Ty::Bag(element) => Ty::List(element.clone()),
        other => other.clone(),
    }
}
