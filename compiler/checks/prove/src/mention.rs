//! The mentions of spawned machines in a proof. They have the names and types of the IR.

use evc_base::{Diagnostic, Span, alternatives, codes};
use evc_ir::{MachineId, System, Ty};

use crate::claim::InstanceAspect;
use crate::instances::{self, Instances};
use crate::script::Script;
use crate::term::Term;
use crate::value::{Form, Scope, Value};

/// A word of a proof, applied to the name of a machine.
pub(crate) struct Mention {
    pub(crate) machine: MachineId,
    subject: Subject,
    /// The type of the value that holds the arguments.
    arguments: Ty,
    result: Ty,
}

enum Subject {
    /// Whether the instance with this copy number was spawned.
    Spawned(i64),
    Halted,
    /// The state variable with this index after the arguments.
    Variable(usize),
}

impl Mention {
    /// Finds the machine with a name, and checks the type that the proof gives to the word.
    pub(crate) fn resolve(
        system: &System,
        name: &str,
        aspect: &InstanceAspect,
        ty: &Ty,
        span: Span,
    ) -> Result<Self, Box<Diagnostic>> {
        if !instances::are_followed(system) {
            let message = "a proof cannot name machines if the specification uses `Local`";
            let help = "state the lemma with `was-sent` or `was-observed` instead";
            return Err(Diagnostic::error(codes::NOT_YET, span, message).help(help).into());
        }
        let spawned = (0..system.machines.len() as u32).map(MachineId);
        let spawned: Vec<MachineId> = spawned.filter(|id| *id != system.root).collect();
        let known = spawned.iter().map(|id| system[*id].name.as_str());
        let machine = spawned[position("spawned machine", name, &known.collect::<Vec<_>>(), span)?];
        let (arguments, variables) = system[machine].vars.split_at(system[machine].arguments());
        let (subject, result) = match aspect {
            InstanceAspect::Spawned => (Subject::Spawned(0), &Ty::Bool),
            InstanceAspect::SpawnedTwice => (Subject::Spawned(1), &Ty::Bool),
            InstanceAspect::Halted => (Subject::Halted, &Ty::Bool),
            InstanceAspect::Variable(wanted) => {
                let known: Vec<&str> =
                    variables.iter().map(|variable| variable.name.as_str()).collect();
                let index = position("variable", wanted, &known, span)?;
                (Subject::Variable(index), &variables[index].ty)
            }
        };

        let Ty::Function(_, rest) = ty else { panic!("each word takes a location") };
        let Ty::Function(given, read) = &**rest else { panic!("each word takes arguments") };
        let types: Vec<Ty> = arguments.iter().map(|argument| argument.ty.clone()).collect();
        // An abstract type at the end of a tuple is not flattened into the tuple.
        let is_nested = types.len() > 1 && given.components() == Some(&types);
        let expected = if types.is_empty() { Ty::Unit } else { Ty::product(types) };
        let mismatch = |part: &str, expected: &Ty, found: &Ty| {
            let message = format!("expected `{expected}` for the {part}, found `{found}`");
            let help = format!("`evc dump --phase ir` shows the machine `{name}`");
            Err(Diagnostic::error(codes::TYPE_MISMATCH, span, message).help(help).into())
        };
        if **given != expected && !is_nested {
            return mismatch("arguments", &expected, given);
        }
        if **read != *result {
            return mismatch("value", result, read);
        }
        Ok(Self { machine, subject, arguments: (**given).clone(), result: result.clone() })
    }

    /// The symbol that the mention stands for at a moment: a function of a location and the
    /// arguments.
    pub(crate) fn symbol(&self, script: &mut Script<'_>, instances: &Instances) -> String {
        let machine = &script.system[self.machine];
        let params =
            [script.variable("loc", &Ty::Loc), script.variable("arguments", &self.arguments)];
        let mut scope = Scope { script, bound: params.to_vec() };
        let whole = Value::term(&self.arguments, params[1].name.clone());
        let values = match &machine.vars[..machine.arguments()] {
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
        let mut terms = vec![params[0].name.clone()];
        terms.extend(values.iter().map(|value| scope.term(value)));
        let (symbol, copy) = match self.subject {
            Subject::Spawned(copy) => (&instances.spawned, copy),
            Subject::Halted => (&instances.halted, 0),
            Subject::Variable(index) => (&instances.variables[index], 0),
        };
        terms.push(Term::int(copy));
        script.define("mention", &params, &self.result, &Term::apply(symbol, &terms))
    }
}

/// The index of a name among the known ones of a kind.
fn position(kind: &str, name: &str, known: &[&str], span: Span) -> Result<usize, Box<Diagnostic>> {
    known.iter().position(|other| *other == name).ok_or_else(|| {
        let help = alternatives(name, kind, &format!("{kind}s"), known);
        let message = format!("unknown {kind} `{name}`");
        Diagnostic::error(codes::UNKNOWN_NAME, span, message).help(help).into()
    })
}
