//! Applications of functions, chosen by their signatures.

use super::mixture::{Mixture, parameters};
use super::{Direction, LOOPS_MAX, Old, Writer};
use crate::signatures::{Function, SIGNATURES, Source};
use crate::types::{Substitution, Ty};

/// The size of the largest type that a type variable stands for.
const TYPE_MAX: usize = 7;

/// A function with types for its variables.
struct Instance {
    function: Function,
    substitution: Substitution,
}

/// The weight of a function for a purpose; 0 if it does not fit. It binds type variables.
type Fit<'f> = &'f dyn Fn(&Function, &mut Substitution) -> usize;

impl Writer<'_> {
    /// An application with a result of a type.
    pub fn call(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        let instance = self.instance(&|function, found| match &function.result {
            result if !result.matches(ty, found) => 0,
            Ty::Variable(_) => 1,
            _ => 4,
        })?;
        Some(self.application(&instance, None, depth))
    }

    /// An application of any function, and its type.
    pub fn any_call(&mut self, depth: u32) -> Option<(String, Ty)> {
        let instance =
            self.instance(&|function, _| usize::from(!matches!(function.result, Ty::Class(_))))?;
        let ty = instance.function.result.instance(&instance.substitution);
        Some((self.application(&instance, None, depth), ty))
    }

    /// An application of a function of the specification, or of one in scope.
    pub fn helper_call(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        let gives = |own: &Ty| matches!(own, Ty::Function(_, result) if **result == *ty);
        let mut functions = self.helpers.clone();
        functions.retain(|helper| helper.result == *ty);
        // A parameter that is a function may fault.
        if let Some(known) = self.known(&|known| gives(&known.ty))
            && (known.text != "f" || self.risks(1))
        {
            let (params, result) = known.ty.uncurried();
            functions.push(Function {
                name: known.text,
                params,
                result,
                is_partial: false,
                source: Source::Random,
            });
        }
        let function = self.any_of(&functions)?;
        let instance = Instance { function, substitution: Substitution::new() };
        Some(self.application(&instance, None, depth))
    }

    /// A function with only some of its arguments.
    pub fn partial_call(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        let missing = ty.uncurried().0.len();
        let mut instance = self.instance(&|function, found| {
            let Some(given) = function.params.len().checked_sub(missing) else { return 0 };
            let rest = function.params[given..].iter().rev();
            let rest = rest.fold(function.result.clone(), |result, param| param.clone().to(result));
            usize::from(!has_precondition(function) && rest.matches(ty, found))
        })?;
        let function = &mut instance.function;
        function.params.truncate(function.params.len() - missing);
        if function.is_operator() {
            function.name = format!("(op {} )", function.name);
        }
        let arguments = self.arguments(&instance, None, depth);
        Some(format!("({} {} : {ty})", instance.function.name, arguments.join(" ")))
    }

    /// An application that passes a value on with a change, as `map-put` and `filter` do: the
    /// function has a parameter with the type of its result.
    pub fn changing_call(&mut self, old: &Old, depth: u32) -> Option<String> {
        let instance = self.instance(&|function, found| match &function.result {
            result if !result.matches(&old.ty, found) || function.passed_on().is_empty() => 0,
            Ty::Variable(_) => 1,
            // States grow by these, and compilers update them in place.
            _ if function.params.iter().all(Ty::is_data) && function.params.len() > 1 => 12,
            _ => 3,
        })?;
        Some(self.application(&instance, Some(old), depth))
    }

    /// Several nested applications of one function, each of which changes a collection. Their other
    /// arguments are small.
    pub fn repeated_call(&mut self, old: &Old) -> Option<String> {
        old.ty.element()?;
        let instance = self.instance(&|function, found| {
            let Function { params, result, .. } = function;
            let changes =
                params.len() > 1 && result.element().is_some() && !function.passed_on().is_empty();
            let weight = if function.source == Source::Primitive { 6 } else { 1 };
            weight * usize::from(changes && result.matches(&old.ty, found))
        })?;
        let mut old = Old { parts: Vec::new(), ..old.clone() };
        for _ in 0..self.one_of(&[2, 2, 3]) {
            old.text = self.application(&instance, Some(&old), 0);
        }
        Some(old.text)
    }

    /// The concatenation of two collections of one type, by a function with that signature.
    pub fn joined(&mut self, ty: &Ty, depth: u32) -> Option<String> {
        ty.element()?;
        let instance = self.instance(&|function, found| {
            let Function { params, result, .. } = function;
            let joins = params.len() == 2 && params.iter().all(|param| param == result);
            usize::from(joins && result.matches(ty, found))
        })?;
        Some(self.application(&instance, None, depth))
    }

    /// A random function that fits, with types for all its variables.
    fn instance(&mut self, fit: Fit<'_>) -> Option<Instance> {
        let helpers = self.helpers.clone();
        let functions: Vec<&Function> = SIGNATURES.functions.iter().chain(&helpers).collect();
        let preferences = self.mixture.functions.iter().chain(helpers.iter().map(|_| &12));
        let weight = |(function, preference): (&&Function, &usize)| {
            let safety =
                if function.is_partial { self.mixture.faults } else { Mixture::FAULTS_MAX };
            let is_loop = || function.params.iter().any(|param| matches!(param, Ty::Function(..)));
            match fit(function, &mut Substitution::new()) {
                _ if self.loops >= LOOPS_MAX && is_loop() => 0,
                weight => weight * preference * safety,
            }
        };
        let mut weights: Vec<usize> = functions.iter().zip(preferences).map(weight).collect();
        loop {
            let index = self.weighted(&weights)?;
            let function = functions[index];
            let mut substitution = Substitution::new();
            fit(function, &mut substitution);
            self.complete(function, &mut substitution);
            if self.admits(function, &substitution) {
                return Some(Instance { function: function.clone(), substitution });
            }
            weights[index] = 0;
        }
    }

    /// Chooses types for the remaining variables. It prefers those of values in scope, and for
    /// classes those of messages.
    fn complete(&mut self, function: &Function, substitution: &mut Substitution) {
        for param in &function.params {
            let fits = |ty: &Ty| param.matches(ty, &mut substitution.clone());
            let ground = match param {
                Ty::Variable(_) | Ty::Function(..) => None,
                Ty::Class(_) => {
                    let mut messages = self.messages.clone();
                    messages.retain(|message| message.direction != Direction::Output);
                    Some(Ty::Class(self.one_of(&messages).ty.into())).filter(fits)
                }
                _ => self.known(&|known| known.ty.is_data() && fits(&known.ty)).map(|it| it.ty),
            };
            if let Some(ground) = ground {
                param.matches(&ground, substitution);
            }
        }
        let types = function.params.iter().chain([&function.result]);
        for variable in types.flat_map(Ty::variables) {
            substitution.entry(variable).or_insert_with(|| self.element_type());
        }
    }

    /// Whether expressions of all types of an instance can be written.
    fn admits(&self, function: &Function, substitution: &Substitution) -> bool {
        let is_value = |ty: &Ty| {
            !ty.has(&mut |part| matches!(part, Ty::Class(_) | Ty::Deq(_) | Ty::Type))
                && !matches!(ty, Ty::Function(..))
        };
        let is_refused = |ty: &Ty| match ty {
            Ty::Map(key, _) => !self.mixture.is_key(key),
            Ty::Deq(of) => !of.has_equality(),
            Ty::Signed(_) => parameters().iter().all(|(_, own)| own != ty),
            _ => false,
        };
        let mut types = function.params.iter().chain([&function.result]);
        let is_class = matches!(function.result, Ty::Class(_));
        let mut variables = substitution.iter();
        variables.all(|(variable, ty)| {
            is_value(ty)
                && ty.size() <= TYPE_MAX
                && (ty.has_equality() || !variable.needs_equality)
                && (ty.is_data() || !is_class && function.name != "identical")
                // A function may build a map with such keys, although its signature has none.
                && (self.mixture.is_key(ty) || !variable.needs_equality || function.name == "digest")
        }) && types.all(|ty| !ty.instance(substitution).has(&mut |part| is_refused(part)))
            && (function.name != "sign" || self.has_location())
    }

    /// The text of an application. With `old`, one argument is a change of that value.
    fn application(&mut self, instance: &Instance, old: Option<&Old>, depth: u32) -> String {
        let Instance { function, substitution } = instance;
        let name = &function.name;
        let result = function.result.instance(substitution);
        if has_precondition(function) {
            return self.checked_application(name, &result, depth);
        }
        let arguments = self.arguments(instance, old, depth);
        let text = match &arguments[..] {
            [left, right] if function.is_operator() => format!("{left} {name} {right}"),
            [first, second] if self.one_in(12) => {
                let part = self.fresh();
                return format!("(let {part} = {name} {first} in {part} {second} : {result})");
            }
            _ => format!("{name} {}", arguments.join(" ")),
        };
        let given: Vec<_> = function.params.iter().flat_map(Ty::variables).collect();
        if function.result.variables().iter().all(|variable| given.contains(variable)) {
            format!("({text})")
        } else {
            format!("({text} : {result})")
        }
    }

    /// An application of a function that [has a precondition](has_precondition).
    fn checked_application(&mut self, name: &str, result: &Ty, depth: u32) -> String {
        match (name, result) {
            // A range between the short ones and those that fault would only take time.
            ("from-upto", _) if self.risks(4) => {
                let condition = self.atom();
                let from = self.one_of(&["0", "(~1)", "(~9223372036854775807)"]);
                format!("(from-upto (if {condition} then {from} else 10000000) 10000002)")
            }
            ("from-upto", _) => {
                let from = self.expr(&Ty::Int, depth);
                format!("(from-upto (imax (~1) {from}) (imin 4 {}))", self.expr(&Ty::Int, depth))
            }
            ("mk-deq", Ty::Deq(of)) => format!("(mk-deq (\\(x : {of}). \\y. x = y))"),
            ("sign", _) => self.literal(result, &|this, content| this.expr(content, depth)),
            ("fault", _) => {
                let condition = self.atom();
                format!("(if {condition} then fault \"failed\" else {})", self.expr(result, depth))
            }
            _ => panic!("`{name}` has no precondition"),
        }
    }

    fn arguments(&mut self, instance: &Instance, old: Option<&Old>, depth: u32) -> Vec<String> {
        let Instance { function, substitution } = instance;
        let changed = self.any_of(&function.passed_on());
        let is_class = matches!(function.result, Ty::Class(_));
        let mut arguments = Vec::new();
        for (place, param) in function.params.iter().enumerate() {
            let ty = param.instance(substitution);
            arguments.push(match old {
                Some(old) if changed == Some(place) => self.changed(old, depth),
                _ if is_class && matches!(param, Ty::Function(..)) || state(param).is_some() => {
                    self.step(param, &ty, is_class, depth)
                }
                Some(_) if self.reads_whole() => {
                    self.reading(&ty).unwrap_or_else(|| self.leaf(&ty))
                }
                _ => self.expr(&ty, depth),
            });
        }
        arguments
    }

    /// A function for a parameter of the type `declared`, whose instance is `ty`. If it gives a
    /// value of a type variable that it also takes, it is the step of a loop, and changes that
    /// value.
    fn step(&mut self, declared: &Ty, ty: &Ty, is_of_class: bool, depth: u32) -> String {
        let (declared_params, _) = declared.uncurried();
        let (params, result) = ty.uncurried();
        let state = state(declared);
        self.looped(|this| {
            let mut text = String::new();
            let mut old = None;
            for (declared, param) in declared_params.iter().zip(&params) {
                let parameter = if Some(declared) == state.as_ref() {
                    format!("({} : {param})", old.insert(this.bind_accumulator(param)).text)
                } else if is_of_class && text.is_empty() && *declared == Ty::Loc {
                    this.bind_location();
                    "slf".to_owned()
                } else {
                    this.parameter(param)
                };
                text.push_str(&format!("\\{parameter}. "));
            }
            let body = match old {
                Some(old) if !this.one_in(8) => this.transition(&old, &result, depth.max(1)),
                _ => this.expr(&result, depth),
            };
            format!("({text}{body})")
        })
    }
}

/// Whether some arguments of the right types are wrong for a function, or would fill the memory.
fn has_precondition(function: &Function) -> bool {
    ["from-upto", "mk-deq", "sign", "fault"].contains(&function.name.as_str())
}

/// The type variable that a function takes and gives, alone or as the first part of a pair.
fn state(function: &Ty) -> Option<Ty> {
    let (params, result) = function.uncurried();
    let first = if let Ty::Pair(first, _) = &result { first } else { &result };
    (matches!(first, Ty::Variable(_)) && params.contains(first)).then(|| first.clone())
}
