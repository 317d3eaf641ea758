//! Name resolution and type checking for the intrinsics that read a spawned machine or a refined
//! specification, such as `variable-at "M.v"`. They use the names and types of the IR.

use evc_base::{Diagnostic, Span, codes, unknown_name_hint};
use evc_ir::{FunctionId, Machine, MachineId, System, Ty};

use crate::claim::InstanceAspect;
use crate::logic::context::{Context, InstanceSet, Interpretation};
use crate::logic::term::{Term, variable_names};
use crate::logic::value::{Form, Scope, Value};
use crate::symbolic::instances::{self, Instances, Key};

/// The built-in fields of the record of an instance. A variable of the machine hides a field with
/// the same name.
const OWN_FIELDS: [(&str, Field); 3] =
    [("at", Field::Location), ("copy", Field::Copy), ("halted", Field::Halted)];

/// An intrinsic that is applied to the name of a machine, as in `was-spawned "M"`.
pub(crate) struct InstanceAccessor {
    pub(crate) machine: MachineId,
    subject: Subject,
}

enum Subject {
    /// All instances, as records with these fields.
    All(Vec<Field>),
    /// One field of the instance with this copy number. The proof passes the instance's arguments
    /// as one value of the type `arguments`.
    One { field: Field, copy: i64, arguments: Ty },
}

/// A field of an instance that a proof can read.
#[derive(Clone, Copy)]
enum Field {
    Location,
    Copy,
    Spawned,
    Halted,
    /// The argument or state variable with this index.
    Variable(usize),
}

impl Field {
    fn ty(self, machine: &Machine) -> &Ty {
        match self {
            Self::Location => &Ty::Loc,
            Self::Copy => &Ty::Int,
            Self::Spawned | Self::Halted => &Ty::Bool,
            Self::Variable(index) => &machine.vars[index].ty,
        }
    }

    /// Returns the term for this field of one spawned machine. `instance` identifies the machine by
    /// its location, its arguments and its copy number.
    fn value_in_instance(self, instances: &Instances, instance: &[Term]) -> Term {
        let [loc, arguments @ .., copy] = instance else { panic!("an instance has a key") };
        match self {
            Self::Location => loc.clone(),
            Self::Copy => copy.clone(),
            Self::Spawned => Term::apply(&instances.spawned, instance),
            Self::Halted => Term::apply(&instances.halted, instance),
            Self::Variable(index) => match index.checked_sub(arguments.len()) {
                Some(later) => Term::apply(&instances.variables[later], instance),
                None => arguments[index].clone(),
            },
        }
    }
}

impl InstanceAccessor {
    /// Finds the machine called `name`, and checks the type that the proof gives to the intrinsic.
    pub(crate) fn resolve(
        system: &System,
        name: &str,
        aspect: &InstanceAspect,
        ty: &Ty,
        span: Span,
    ) -> Result<Self, Box<Diagnostic>> {
        if !instances::can_model_instances(system) {
            let message = "a proof cannot name machines if the specification uses `Local`";
            let help = "state the lemma with `was-sent` or `was-observed` instead";
            return Err(Diagnostic::error(codes::NOT_YET, span, message).help(help).into());
        }
        let spawned = (0..system.machines.len() as u32).map(MachineId);
        let spawned: Vec<MachineId> = spawned.filter(|id| *id != system.root).collect();
        let known = spawned.iter().map(|id| system[*id].name.as_str());
        let id = spawned[resolve_name("spawned machine", name, &known.collect::<Vec<_>>(), span)?];
        let machine = &system[id];
        let count = machine.argument_count();
        let variables: Vec<&str> = machine.vars.iter().map(|it| it.name.as_str()).collect();
        let (field, copy) = match aspect {
            InstanceAspect::All => {
                return Ok(Self {
                    machine: id,
                    subject: Subject::All(resolve_record_fields(machine, ty, span)?),
                });
            }
            InstanceAspect::Spawned => (Field::Spawned, 0),
            InstanceAspect::SpawnedTwice => (Field::Spawned, 1),
            InstanceAspect::Halted => (Field::Halted, 0),
            InstanceAspect::Variable(wanted) => (
                Field::Variable(
                    count + resolve_name("variable", wanted, &variables[count..], span)?,
                ),
                0,
            ),
        };

        let Ty::Function(_, rest) = ty else { panic!("each intrinsic takes a location") };
        let Ty::Function(given, read) = &**rest else { panic!("each intrinsic takes arguments") };
        let types: Vec<Ty> = machine.vars[..count].iter().map(|it| it.ty.clone()).collect();
        // An abstract type at the end of a tuple is not flattened into the tuple.
        let is_nested = types.len() > 1 && given.components() == Some(&types);
        let expected = if types.is_empty() { Ty::Unit } else { Ty::product(types) };
        if **given != expected && !is_nested {
            return Err(type_mismatch_error(machine, "the arguments", &expected, given, span));
        }
        if **read != *field.ty(machine) {
            return Err(type_mismatch_error(machine, "the value", field.ty(machine), read, span));
        }
        Ok(Self {
            machine: id,
            subject: Subject::One { field, copy, arguments: (**given).clone() },
        })
    }

    /// Defines the SMT symbols that interpret this accessor in the global state that `instances`
    /// belongs to.
    pub(crate) fn interpretation(
        &self,
        context: &mut Context<'_>,
        instances: &Instances,
    ) -> Interpretation {
        let machine = &context.system[self.machine];
        let loc = context.fresh_variable("loc", &Ty::Loc);
        match &self.subject {
            Subject::All(fields) => {
                let params = Key::new(context, machine).variables_with_location(&loc);
                let instance: Vec<Term> = variable_names(&params).cloned().collect();
                let symbol = |field: &Field| {
                    let value = field.value_in_instance(instances, &instance);
                    context.define_function("field", &params, field.ty(machine), &value)
                };
                Interpretation::Instances(InstanceSet {
                    fields: fields.iter().map(symbol).collect(),
                    key: params.into_iter().map(|param| param.ty).collect(),
                    spawned: instances.spawned.clone(),
                })
            }
            Subject::One { field, copy, arguments } => {
                let params = [loc, context.fresh_variable("arguments", arguments)];
                let mut scope = Scope { context, bound: params.to_vec() };
                let whole = Value::from_term(arguments, params[1].name.clone());
                let values = match &machine.vars[..machine.argument_count()] {
                    [] => Vec::new(),
                    [_] => vec![whole],
                    [leading @ .., last] => {
                        let mut values = scope.components(&whole).to_vec();
                        if values.len() > leading.len() + 1 {
                            let form = Form::Tuple(values.split_off(leading.len()).into());
                            values.push(Value { ty: last.ty.clone(), form });
                        }
                        values
                    }
                };
                let mut instance = vec![params[0].name.clone()];
                instance.extend(values.iter().map(|value| scope.term_of(value)));
                instance.push(Term::int(*copy));
                let value = field.value_in_instance(instances, &instance);
                let symbol = context.define_function("mention", &params, field.ty(machine), &value);
                Interpretation::StateDependent { symbol, arity: 2 }
            }
        }
    }
}

/// Resolves the record fields that a proof declares for the elements of `instances "M"`, and checks
/// their types against `machine`. `bag` is the declared type of the whole bag.
fn resolve_record_fields(
    machine: &Machine,
    bag: &Ty,
    span: Span,
) -> Result<Vec<Field>, Box<Diagnostic>> {
    let record = bag.element_type().expect("`instances` is a bag");
    let Ty::Record(names, types) = record else {
        let message = format!("expected a record for an instance, found `{record}`");
        let help =
            format!("annotate the bag with a record of some variables of `{}`", machine.name);
        return Err(Diagnostic::error(codes::TYPE_MISMATCH, span, message).help(help).into());
    };
    let variables = machine.vars.iter().enumerate();
    let variables =
        variables.map(|(index, variable)| (variable.name.as_str(), Field::Variable(index)));
    let (known, fields): (Vec<&str>, Vec<Field>) = variables.chain(OWN_FIELDS).unzip();
    let field =
        |(name, ty): (&str, &Ty)| match fields[resolve_name("variable", name, &known, span)?] {
            field if field.ty(machine) == ty => Ok(field),
            field => {
                Err(type_mismatch_error(machine, &format!("`{name}`"), field.ty(machine), ty, span))
            }
        };
    names.iter().map(|name| name.as_str()).zip(types.iter()).map(field).collect()
}

/// Builds the diagnostic for a proof that gives `part` of `machine` the wrong type.
fn type_mismatch_error(
    machine: &Machine,
    part: &str,
    expected: &Ty,
    found: &Ty,
    span: Span,
) -> Box<Diagnostic> {
    let message = format!("expected `{expected}` for {part}, found `{found}`");
    let help = format!("`evc dump --phase ir` shows the machine `{}`", machine.name);
    Diagnostic::error(codes::TYPE_MISMATCH, span, message).help(help).into()
}

/// A part of the refined specification that a proof names.
#[derive(Clone, Copy)]
pub(crate) enum RefinedPart {
    /// The state variable with this index.
    Variable(usize),
    Function(FunctionId),
}

impl RefinedPart {
    /// Finds the variable or function called `name`, and checks the type that the proof gives to
    /// it.
    pub(crate) fn resolve(
        system: Option<&System>,
        name: &str,
        ty: &Ty,
        span: Span,
    ) -> Result<Self, Box<Diagnostic>> {
        let Some(system) = system else {
            let message = "`refined` needs a claim `refines` that proofs support";
            let help = "run `evc prove` without the lemmas that use it, to see why no `refines` \
                        is supported";
            return Err(Diagnostic::error(codes::UNKNOWN_NAME, span, message).help(help).into());
        };
        let variables = system[system.root].vars.iter().enumerate().map(|(index, variable)| {
            (
                variable.name.as_str(),
                (Self::Variable(index), Ty::curried_function([Ty::Loc], variable.ty.clone())),
            )
        });
        let functions = system
            .functions
            .iter()
            .zip(0..)
            .filter(|(function, _)| function.params > 0 && function.body.ty.is_data());
        let functions = functions.map(|(function, id)| {
            let params = function.locals[..function.params].iter().map(|local| local.ty.clone());
            (
                function.name.as_str(),
                (
                    Self::Function(FunctionId(id)),
                    Ty::curried_function(params, function.body.ty.clone()),
                ),
            )
        });
        let (known, parts): (Vec<&str>, Vec<(Self, Ty)>) = variables.chain(functions).unzip();
        let (part, expected) = &parts[resolve_name("part", name, &known, span)?];
        if expected != ty {
            let message = format!("expected `{expected}` for `{name}`, found `{ty}`");
            let help = "`evc dump --phase ir` shows the variables and functions of the refined \
                        specification";
            return Err(Diagnostic::error(codes::TYPE_MISMATCH, span, message).help(help).into());
        }
        Ok(*part)
    }
}

/// Returns the index of `name` in `known`, or an "unknown `kind`" diagnostic that lists the
/// alternatives.
fn resolve_name(
    kind: &str,
    name: &str,
    known: &[&str],
    span: Span,
) -> Result<usize, Box<Diagnostic>> {
    known.iter().position(|other| *other == name).ok_or_else(|| {
        let help = unknown_name_hint(name, kind, &format!("{kind}s"), known);
        let message = format!("unknown {kind} `{name}`");
        Diagnostic::error(codes::UNKNOWN_NAME, span, message).help(help).into()
    })
}
