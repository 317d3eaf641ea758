//! Random values for the bodies of messages.

use std::collections::BTreeMap;

use evc_hir::TypeDefKind;
use evc_ir::{Ty, TypeDef, TypeKind};
use evc_lower::closed_type;
use evc_runtime::record::Fields;
use evc_runtime::rng::Rng;
use evc_runtime::{Loc, Tok, Value};
use evc_spec::Configuration;

/// The number of different integers, strings and tokens. With few values, equal ones occur often.
/// None is negative, because the IR represents a `Nat` as an integer.
const ATOMS: u64 = 5;

/// The maximum number of elements of a collection.
const ELEMENTS_MAX: u64 = 3;

/// The maximum depth of a value. Data types may be recursive.
const DEPTH_MAX: u32 = 6;

/// The types that a configuration gives to type parameters.
pub(super) struct Given {
    parameters: BTreeMap<String, Ty>,
    /// The data types that the parameters can refer to. A system declares only the data types that
    /// it uses itself.
    data: Vec<TypeDef>,
}

impl Given {
    pub(super) fn new(configuration: &Configuration) -> Self {
        let hir = &configuration.hir;
        let mut parameters = BTreeMap::new();
        for (id, ty) in &configuration.types {
            parameters.insert(hir[*id].name.to_string(), closed_type(hir, *ty));
        }
        let mut data = Vec::new();
        for def in &hir.type_defs {
            if let TypeDefKind::Data(constructors) = &def.kind {
                let closed =
                    constructors.iter().map(|it| (it.name.clone(), closed_type(hir, it.ty)));
                data.push(TypeDef {
                    name: def.name.clone(),
                    kind: TypeKind::Data(closed.collect()),
                });
            }
        }
        Self { parameters, data }
    }
}

/// The values that a specification can receive in a configuration.
#[derive(Clone, Copy)]
pub(super) struct Values<'a> {
    pub(super) types: &'a [TypeDef],
    pub(super) given: &'a Given,
    pub(super) locs: &'a [Loc],
}

impl Values<'_> {
    /// Generates a random value of type `ty`. Returns `None` if it would need a part that only a
    /// node can create.
    pub(super) fn random_value(self, ty: &Ty, rng: &mut Rng) -> Option<Value> {
        self.random_value_to_depth(ty, DEPTH_MAX, rng)
    }

    /// Generates a random value of type `ty` that is nested at most `depth` levels deep.
    fn random_value_to_depth(self, ty: &Ty, depth: u32, rng: &mut Rng) -> Option<Value> {
        let inner =
            |ty: &Ty, rng: &mut Rng| self.random_value_to_depth(ty, depth.checked_sub(1)?, rng);
        let elements = |ty: &Ty, rng: &mut Rng| -> Vec<Value> {
            (0..rng.within(0, ELEMENTS_MAX)).filter_map(|_| inner(ty, rng)).collect()
        };
        Some(match ty {
            Ty::Unit => Value::Unit,
            Ty::Bool => Value::Bool(rng.below(2) == 1),
            Ty::Int => Value::Int(rng.below(ATOMS).cast_signed()),
            Ty::Real => Value::Real(format!("{}.5", rng.below(ATOMS)).into()),
            Ty::Str => Value::Str(format!("s{}", rng.below(ATOMS)).into()),
            Ty::Tok => Value::Tok(Tok::new(&format!("t{}", rng.below(ATOMS)))),
            Ty::Loc => Value::Loc(*pick_random(self.locs, rng)?),
            Ty::Tuple(types) | Ty::Record(_, types) => {
                let parts: Option<Vec<_>> = types.iter().map(|ty| inner(ty, rng)).collect();
                Value::product(ty.field_names().map(Fields::new).as_ref(), parts?)
            }
            Ty::List(element) => Value::list(elements(element, rng)),
            Ty::Bag(element) => Value::bag(elements(element, rng)),
            Ty::Map(key, value) => {
                let keys = elements(key, rng).into_iter();
                Value::Map(keys.filter_map(|key| Some((key, inner(value, rng)?))).collect())
            }
            Ty::Sum(left, _) if rng.below(2) == 0 => Value::Inl(inner(left, rng)?.into()),
            Ty::Sum(_, right) => Value::Inr(inner(right, rng)?.into()),
            Ty::Named(name) => {
                // A configuration may also name types that have no values here, such as `Digest`.
                match &self.types.iter().find(|declared| declared.name == *name)?.kind {
                    TypeKind::Data(constructors) => {
                        let (name, argument) = pick_random(constructors, rng)?;
                        Value::Data(Tok::new(name), inner(argument, rng)?.into())
                    }
                    TypeKind::Parameter => {
                        let given = self.given.parameters.get(name.as_str())?;
                        Self { types: &self.given.data, ..self }.random_value(given, rng)?
                    }
                    TypeKind::Abstract(_) => return None,
                }
            }
            Ty::Msg | Ty::Digest | Ty::Signed(_) | Ty::Function(..) => return None,
        })
    }
}

/// Returns a random element of `all`, or `None` if it is empty.
pub(super) fn pick_random<'a, T>(all: &'a [T], rng: &mut Rng) -> Option<&'a T> {
    (!all.is_empty()).then(|| &all[rng.below(all.len() as u64) as usize])
}
