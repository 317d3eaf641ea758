//! The SMT context of a system: sorts for the types of its IR, and symbols for its operations.
//!
//! Different values of a type are different elements of its sort, so an uninterpreted function can
//! stand for any operation. A type whose structure the solver cannot state has an uninterpreted
//! sort.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_ir::recursion::Recursion;
use evc_ir::{FunctionId, Message, MessageId, ParamId, System, Ty, TypeKind};
use smol_str::SmolStr;

use crate::symbols::{AxiomGroup, Description, Symbols};
use crate::term::{Term, Variable, names};

/// The size from which a term gets a name, so that its uses do not repeat it.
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

    pub(crate) fn test(&self, value: &Term) -> Term {
        value.is_built_by(&self.symbol)
    }

    pub(crate) fn field(&self, at: usize, value: &Term) -> Term {
        Term::apply(format_args!("{}.{at}", self.symbol), [value])
    }
}

/// The interpretation of an intrinsic in one state.
#[derive(Clone)]
pub(crate) enum Interpretation {
    /// Equality.
    Decider,
    /// A symbol with `arity` arguments. Another state may have another symbol.
    StateDependent { symbol: String, arity: usize },
    /// A symbol with one argument, the same in all states.
    Rigid(String),
    /// `instances`, for some machine.
    Instances(InstanceSet),
    /// This function of the refined system.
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

/// The set of the instances of a machine in one state, as `instances` gives it to a proof.
#[derive(Clone)]
pub(crate) struct InstanceSet {
    /// The types of the values that identify an instance. The symbols take such values.
    pub(crate) key: Vec<Ty>,
    /// The predicate that an instance was spawned.
    pub(crate) spawned: String,
    /// The function for each field of its record.
    pub(crate) fields: Vec<String>,
}

/// A contract: `facts` become axioms once `condition` is proved for all values of `constants`.
pub(crate) struct Contract {
    pub(crate) constants: Vec<Variable>,
    pub(crate) condition: Term,
    /// The facts, each with the symbol whose axiom it becomes.
    pub(crate) facts: Vec<(String, Term)>,
}

/// A recursive function of the theory.
#[derive(Clone)]
pub(crate) struct Recursive {
    pub(crate) name: SmolStr,
    pub(crate) symbol: String,
    pub(crate) params: Vec<Variable>,
    pub(crate) result: Ty,
    /// Its body, in which the symbol `inner` stands for the recursive calls. Only contracts
    /// constrain that symbol, so no other axiom can contradict their induction hypothesis.
    pub(crate) body: Term,
    pub(crate) inner: String,
    /// Its defining equation for these parameters, if the theory has one.
    pub(crate) equation: Option<Term>,
    /// The value that stands for the result of a call that does not terminate: the first argument
    /// of the result's type, or else an empty value.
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
    /// For each generator of its list: the variables, the condition that there is an element, and
    /// the state after the step for this element.
    pub(crate) steps: Vec<(Vec<Variable>, Term, Term)>,
}

/// A fold over a list, as a function of the free variables of its step, its start and the list.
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

    /// Its result for a start and a list.
    pub(crate) fn of(&self, start: &Term, list: &Term) -> Term {
        Term::apply(&self.symbol, names(&self.free).chain([start, list]))
    }
}

/// A cardinality.
pub(crate) struct Count {
    /// The variables that it depends on.
    pub(crate) params: Vec<Variable>,
    pub(crate) size: Term,
}

/// The system of a refinement that is not being evaluated at present, with its recursive functions.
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
    /// The lists whose `member` has its axioms.
    axiomatised: BTreeSet<Ty>,
    /// The strings and tokens. Each is the integer of its index.
    pub(crate) texts: Vec<String>,
    pub(crate) interpretations: Interpretations,
    /// The number of uses of state-dependent intrinsics so far.
    pub(crate) state_reads: usize,
    /// For each predicate made from a conclusion, the types of its parameters.
    pub(crate) conclusion_types: Vec<Vec<Ty>>,
    /// The unknown folds whose states contain values of such types, inner folds first.
    pub(crate) loops: Vec<Loop>,
    /// The unknown folds over lists.
    pub(crate) list_folds: Vec<ListFold>,
    /// Whether all code of the system has been evaluated. Only claims call a function that is first
    /// seen after that.
    pub(crate) has_all_code: bool,
    /// The contracts that are proposed, and not yet established.
    pub(crate) contracts: Vec<Contract>,
    pub(crate) recursion: Recursion,
    /// The recursive functions so far that are the same in each state.
    pub(crate) recursive: BTreeMap<FunctionId, Recursive>,
    /// The groups: the parameters that are bags or lists of locations.
    pub(crate) groups: BTreeSet<Term>,
    /// The parameters that are other bags or lists.
    pub(crate) collections: BTreeSet<Term>,
    /// The cardinalities so far.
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
            recursion: Recursion::of(&system.functions),
            recursive: BTreeMap::new(),
            groups: BTreeSet::new(),
            counts: Vec::new(),
            has_counted: false,
            incremented: BTreeSet::new(),
        }
    }

    /// Adds the system that the current one refines. They have the same parameters.
    pub(crate) fn add_refined(&mut self, system: &'a System) {
        let recursion = Recursion::of(&system.functions);
        self.suspended = Some(Suspended { system, recursion, recursive: BTreeMap::new() });
    }

    pub(crate) fn has_refinement(&self) -> bool {
        self.suspended.is_some()
    }

    /// A valid atom about `number`, which is the trigger of quantifiers over ranges. Asserting it
    /// makes the solver instantiate them with that number. Only a refinement needs this, to compare
    /// the guards of two specifications.
    pub(crate) fn trigger_term(&mut self, number: &Term) -> Term {
        if !self.has_refinement() {
            return Term::new(true);
        }
        let any = self.variable("number", &Ty::Int);
        let symbol = self.symbols.share(&Description::new("offered", &[]), |symbols| {
            let symbol = symbols.function("offered", [&any.sort], &Term::new("Bool"));
            let atom = Term::apply(&symbol, [&any.name]);
            symbols.axiom(&symbol, Term::triggered(std::slice::from_ref(&any), &[&atom], &atom));
            // Ranges usually begin at one of these numbers.
            for start in [-1, 0] {
                symbols.axiom(&symbol, Term::apply(&symbol, [&Term::int(start)]));
            }
            symbol
        });
        Term::apply(symbol, [number])
    }

    /// Makes the other system of the refinement the current one.
    pub(crate) fn exchange_systems(&mut self) {
        let other = self.suspended.as_mut().expect("there is a refinement");
        std::mem::swap(&mut self.system, &mut other.system);
        std::mem::swap(&mut self.recursion, &mut other.recursion);
        std::mem::swap(&mut self.recursive, &mut other.recursive);
    }

    pub(crate) fn variable(&mut self, hint: &str, ty: &Ty) -> Variable {
        Variable { name: self.symbols.variable(hint), sort: self.sort(ty), ty: ty.clone() }
    }

    /// A new uninterpreted function.
    pub(crate) fn function(&mut self, hint: &str, params: &[&Ty], result: &Ty) -> String {
        let params: Vec<Term> = params.iter().map(|ty| self.sort(ty)).collect();
        let result = self.sort(result);
        self.symbols.function(hint, &params, &result)
    }

    /// An uninterpreted function. Equal names and types give the same one.
    pub(crate) fn operation(&mut self, name: &str, params: &[&Ty], result: &Ty) -> String {
        let key = (name.to_owned(), params.iter().copied().chain([result]).cloned().collect());
        if let Some(known) = self.operations.get(&key) {
            return known.clone();
        }
        let symbol = self.function(name, params, result);
        self.operations.insert(key, symbol.clone());
        symbol
    }

    /// A new Skolem function: an uninterpreted function of the variables in scope.
    pub(crate) fn skolem(&mut self, hint: &str, bound: &[Variable], ty: &Ty) -> String {
        self.function(hint, &bound.iter().map(|variable| &variable.ty).collect::<Vec<_>>(), ty)
    }

    /// A new unknown value, which may depend on the variables in scope.
    pub(crate) fn unknown(&mut self, bound: &[Variable], ty: &Ty) -> Term {
        Term::apply(self.skolem("unknown", bound, ty), names(bound))
    }

    /// The term itself if it is small. Otherwise an application of a symbol that is defined as the
    /// term.
    pub(crate) fn named(&mut self, bound: &[Variable], ty: &Ty, term: Term) -> Term {
        if term.size() < SHORT && !term.has_quantifier() || term.is_flat() {
            return term;
        }
        let params = term.occurring(bound);
        Term::apply(self.define("value", &params, ty, &term), names(&params))
    }

    /// The symbol of the function that is defined by `body`.
    pub(crate) fn define(
        &mut self,
        hint: &str,
        params: &[Variable],
        ty: &Ty,
        body: &Term,
    ) -> String {
        let sort = self.sort(ty);
        self.symbols.define(hint, params, &sort, body)
    }

    /// A formula that constrains nothing, but makes an atom relevant to the solver. The solver does
    /// not match triggers against irrelevant atoms, so it would never unfold their definitions.
    pub(crate) fn keep_relevant(&mut self, atom: &Term) -> Term {
        Term::apply(self.operation("noticed", &[&Ty::Bool], &Ty::Bool), [atom])
    }

    /// Makes `sort` the sort of an opaque type.
    pub(crate) fn assign(&mut self, ty: &Ty, sort: Term) {
        assert!(self.sorts.insert(ty.clone(), sort).is_none(), "`{ty}` has one sort");
    }

    /// The constructor and the sorts of its fields, if `sort` is a datatype with one constructor.
    pub(crate) fn tuple(&self, sort: &str) -> Option<(String, Vec<Term>)> {
        let Constructor { symbol, fields, .. } = self.tuples.get(sort)?;
        Some((symbol.clone(), fields.iter().map(|ty| self.sorts[ty].clone()).collect()))
    }

    /// Whether a symbol is the only constructor of its datatype.
    pub(crate) fn is_tuple(&self, symbol: &str) -> bool {
        symbol.strip_suffix(".c0").is_some_and(|sort| self.tuples.contains_key(sort))
    }

    /// The default value of a type: 0, `false`, an empty collection, or a constructor applied to
    /// defaults.
    pub(crate) fn empty(&mut self, ty: &Ty) -> Term {
        let constructors = self.constructors(ty);
        let constructor =
            if ty.element().is_some() { constructors.first() } else { constructors.last() };
        match (ty, constructor) {
            (Ty::Int, _) => Term::int(0),
            (Ty::Bool, _) => Term::new(false),
            (Ty::Map(key, value), _) if self.equality_is_identity(key) => {
                Term::constant_array(&self.sort(ty), &self.empty(&entry(value)))
            }
            (_, Some(constructor)) => constructor
                .build(&constructor.fields.iter().map(|ty| self.empty(ty)).collect::<Vec<_>>()),
            _ => self.unknown(&[], ty),
        }
    }

    /// Whether a type contains the types of all parameters of some predicate made from a
    /// conclusion.
    pub(crate) fn contains_conclusion_types(&self, ty: &Ty) -> bool {
        fn has(whole: &Ty, part: &Ty) -> bool {
            whole == part || whole.parts().into_iter().any(|inner| has(inner, part))
        }
        self.conclusion_types
            .iter()
            .any(|types| !types.is_empty() && types.iter().all(|part| has(ty, part)))
    }

    /// The term of a string or token.
    pub(crate) fn text(&mut self, text: &str) -> Term {
        if !self.texts.iter().any(|known| known == text) {
            self.texts.push(text.to_owned());
        }
        Term::new(
            self.texts.iter().position(|known| known == text).expect("it has just been added"),
        )
    }

    /// Whether a list or bag has an element.
    pub(crate) fn member(&mut self, ty: &Ty, collection: &Term, element: &Term) -> Term {
        Term::apply(self.membership(ty), [collection, element])
    }

    /// The symbol of [`Self::member`].
    pub(crate) fn membership(&mut self, ty: &Ty) -> String {
        let element = ty.element().expect("only lists and bags have elements");
        self.operation("member", &[&listed(ty), element], &Ty::Bool)
    }

    /// The constructors `nil` and `cons` of a list or bag. `member` gets its axioms only when they
    /// are first used, because the solver finds models more often without these axioms.
    pub(crate) fn list(&mut self, ty: &Ty) -> [Constructor; 2] {
        let Ok([nil, cons]) = <[Constructor; 2]>::try_from(self.constructors(ty)) else {
            panic!("`{ty}` is no list");
        };
        if self.axiomatised.insert(listed(ty)) {
            let head = self.variable("head", &cons.fields[0]);
            let tail = self.variable("tail", ty);
            let sought = self.variable("sought", &cons.fields[0]);
            let in_nil = self.member(ty, &nil.build([]), &sought.name);
            let in_cons = self.member(ty, &cons.build([&head.name, &tail.name]), &sought.name);
            let in_parts =
                sought.name.equals(&head.name).or(&self.member(ty, &tail.name, &sought.name));
            let member = self.membership(ty);
            let of_nil = Term::triggered(std::slice::from_ref(&sought), &[&in_nil], &in_nil.not());
            self.symbols.axiom(&member, of_nil);
            let list = cons.build([&head.name, &tail.name]);
            let has_head = self.member(ty, &list, &head.name);
            let in_tail = self.member(ty, &tail.name, &sought.name);
            let parts = [head.clone(), tail.clone(), sought.clone()];
            let facts = [
                Term::triggered(&parts[..2], &[&list], &has_head),
                Term::triggered(&parts, &[&list, &in_tail], &in_tail.implies(&in_cons)),
            ];
            self.symbols.optional_axiom(&member, AxiomGroup::Membership, Term::all(facts));
            let of_cons = in_cons.equals(&in_parts);
            self.symbols
                .axiom(&member, Term::triggered(&[head, tail, sought], &[&in_cons], &of_cons));
        }
        [nil, cons]
    }

    /// The concatenation of two lists. The solver knows only its members, and whether it is empty.
    pub(crate) fn appended(&mut self, ty: &Ty, front: &Term, back: &Term) -> Term {
        let description = Description::new("append", &[&self.sort(ty)]);
        if let Some(symbol) = self.symbols.shared(&description) {
            return Term::apply(symbol, [front, back]);
        }
        let [nil, cons] = self.list(ty);
        let lists = ["front", "back"].map(|hint| self.variable(hint, ty));
        let sought = self.variable("sought", &cons.fields[0]);
        let symbol = self.skolem("append", &lists, ty);
        let whole = Term::apply(&symbol, names(&lists));
        let is_empty = Term::all(names(&lists).map(|list| nil.test(list)));
        let fact = nil.test(&whole).equals(&is_empty);
        self.symbols.axiom(&symbol, Term::triggered(&lists, &[&whole], &fact));
        let [in_whole, in_front, in_back] =
            [&whole, &lists[0].name, &lists[1].name].map(|it| self.member(ty, it, &sought.name));
        let fact = in_whole.equals(&in_front.or(&in_back));
        let variables = [&lists[..], &[sought]].concat();
        for trigger in [&[&in_whole][..], &[&whole, &in_front], &[&whole, &in_back]] {
            self.symbols.axiom(&symbol, Term::triggered(&variables, trigger, &fact));
        }
        Term::apply(self.symbols.share(&description, |_| symbol), [front, back])
    }

    /// The constructors of a type; none if its sort is no datatype.
    pub(crate) fn constructors(&mut self, ty: &Ty) -> Vec<Constructor> {
        self.sort(ty);
        self.declared(ty).to_vec()
    }

    /// The constructors of a type whose sort has been declared.
    pub(crate) fn declared(&self, ty: &Ty) -> &[Constructor] {
        self.constructors.get(&listed(ty)).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn sort(&mut self, ty: &Ty) -> Term {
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
                Term::apply("Array", [&self.sort(key), &self.sort(&entry(value))])
            }
            Ty::Unit => self.datatype(ty, vec![alternative("", &[])]),
            Ty::Tuple(_) | Ty::Record(..) => self.datatype(ty, vec![alternative("", &ty.parts())]),
            Ty::Sum(left, right) => {
                self.datatype(ty, vec![alternative("inl", &[left]), alternative("inr", &[right])])
            }
            Ty::Bag(_) => self.sort(&listed(ty)),
            Ty::List(element) => self
                .datatype(ty, vec![alternative("nil", &[]), alternative("cons", &[element, ty])]),
            Ty::Named(name) if let Some(data) = self.data(name) => {
                let alternatives = data.iter().map(|(label, ty)| alternative(label, &[ty]));
                self.datatype(ty, alternatives.collect())
            }
            // A message has a body and a signature. The last constructor is for all other messages.
            Ty::Msg => {
                let messages = self
                    .system
                    .messages
                    .iter()
                    .filter(|message| !self.may_have_messages(&message.ty));
                let known =
                    messages.map(|message| alternative(&message.name, &[&message.ty, &Ty::Int]));
                self.datatype(ty, known.chain([alternative("", &[&Ty::Int])]).collect())
            }
            Ty::Real
            | Ty::Loc
            | Ty::Digest
            | Ty::Signed(_)
            | Ty::Map(..)
            | Ty::Function(..)
            | Ty::Named(_) => self.symbols.sort(if *ty == Ty::Loc { "Loc" } else { "Opaque" }),
        };
        self.sorts.insert(ty.clone(), sort.clone());
        sort
    }

    /// The constructor for the message `id`; `None` if its body may contain messages.
    pub(crate) fn message(&mut self, id: MessageId) -> Option<Constructor> {
        let system = self.system;
        let has_constructor = |message: &&Message| !self.may_have_messages(&message.ty);
        let earlier = system.messages[..id.index()].iter().filter(has_constructor).count();
        has_constructor(&&system[id]).then(|| self.constructors(&Ty::Msg).swap_remove(earlier))
    }

    fn may_have_messages(&self, ty: &Ty) -> bool {
        match ty {
            Ty::Msg => true,
            Ty::Named(name) => {
                self.data(name).into_iter().flatten().any(|(_, ty)| self.may_have_messages(ty))
            }
            _ => ty.parts().into_iter().any(|part| self.may_have_messages(part)),
        }
    }

    fn datatype(&mut self, ty: &Ty, alternatives: Vec<(String, Vec<Ty>)>) -> Term {
        let sort = Term::new(self.symbols.reserve("Data"));
        // A list has a field of its own type.
        self.sorts.insert(ty.clone(), sort.clone());
        let mut constructors = Vec::new();
        let mut declarations = Vec::new();
        for (number, (label, fields)) in alternatives.into_iter().enumerate() {
            let symbol = format!("{sort}.c{number}");
            let selector = |(at, ty)| Term::apply(format_args!("{symbol}.{at}"), [&self.sort(ty)]);
            let selectors = fields.iter().enumerate().map(selector);
            declarations.push(Term::list([Term::new(&symbol)].into_iter().chain(selectors)));
            constructors.push(Constructor { label, symbol, fields });
        }
        let arities = Term::list([Term::list([sort.clone(), Term::int(0)])]);
        let datatypes = Term::list([Term::unspaced(declarations)]);
        self.symbols.declare(sort.text(), "declare-datatypes", &[&arities, &datatypes]);
        if let [only] = &constructors[..] {
            self.tuples.insert(sort.to_string(), only.clone());
        }
        self.constructors.insert(ty.clone(), constructors);
        sort
    }

    /// The constructors of a data type that does not contain itself.
    fn data(&self, name: &str) -> Option<&'a [(SmolStr, Ty)]> {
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

    /// Whether values of a type are equal only if they are identical. This is false for bags: they
    /// have an order, which their equality ignores.
    pub(crate) fn equality_is_identity(&self, ty: &Ty) -> bool {
        match ty {
            Ty::Bag(_) | Ty::Function(..) | Ty::Msg | Ty::Real => false,
            Ty::Named(name) => match self.data(name) {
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

/// The type of an entry of a map's array: an optional value.
pub(crate) fn entry(value: &Ty) -> Ty {
    Ty::Sum(value.clone().into(), Ty::Unit.into())
}

/// Replaces a bag type by the list type of its elements. Both types have the same sort.
fn listed(ty: &Ty) -> Ty {
    match ty {
        Ty::Bag(element) => Ty::List(element.clone()),
        other => other.clone(),
    }
}
