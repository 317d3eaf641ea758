//! The domains of messages that never occur, which are derived from their types.

use evc_hir::Hir;
use evc_hir::ty::{Con, TyId, View};
use evc_ir::{Ty, TypeKind};
use evc_runtime::record::Fields;
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Tok, Value};

use super::{Common, Domain, Signatures};

/// The depth to which a recursive type is unfolded.
const DEPTH_MAX: usize = 6;

/// The number of values that are generated for a type parameter. With two, Byzantine nodes can
/// contradict themselves.
const OPAQUE_VALUES: usize = 2;

/// The sources of values for a type that occurs in no message.
#[derive(Default)]
pub(crate) struct Supply<'a> {
    /// The locations of the configuration.
    pub(crate) locations: Vec<Loc>,
    /// The values of the parameters of the system, in order.
    pub(crate) parameters: &'a [Value],
    /// The type parameters by name, each with the type that the configuration gives it.
    pub(crate) types: Vec<(&'a str, Ty)>,
}

impl Domain {
    /// Builds a domain for the type `ty`, whose values occur nowhere. Its atoms are taken from
    /// other positions if possible, and are otherwise small values. `around` lists the enclosing
    /// types.
    pub(crate) fn of_type(
        ty: &Ty,
        common: &mut Common<'_>,
        supply: &Supply<'_>,
        around: &[&Ty],
    ) -> Self {
        let mut domain = Self::unfold_type(ty, common, supply, around);
        // Each further value would multiply the variants of the whole signed value.
        if is_in_signed_collection(around) {
            domain.atoms.truncate(1);
        }
        domain
    }

    /// Builds a domain that contains every form of `ty`. Recursive types are unfolded to a limited
    /// depth.
    fn unfold_type(ty: &Ty, common: &mut Common<'_>, supply: &Supply<'_>, around: &[&Ty]) -> Self {
        let mut domain = Self::default();
        if around.len() > DEPTH_MAX && around.contains(&ty) {
            return domain;
        }
        let around = [around, &[ty]].concat();
        let system = common.system;
        let mut inner = |ty: &Ty| Self::of_type(ty, common, supply, &around);
        match ty {
            Ty::Unit => domain.atoms = vec![Value::Unit],
            Ty::Bool => domain.atoms = [false, true].map(Value::Bool).into(),
            Ty::Int => return common.known_atoms_or(ty, [0, 1].map(Value::Int)),
            Ty::Real => {
                return common.known_atoms_or(ty, ["0.0", "1.0"].map(|it| Value::Real(it.into())));
            }
            Ty::Str => return common.known_atoms_or(ty, ["", "a"].map(|it| Value::Str(it.into()))),
            Ty::Tok => {
                return common.known_atoms_or(ty, ["a", "b"].map(|it| Value::Tok(Tok::new(it))));
            }
            Ty::Loc => {
                return common.known_atoms_or(ty, supply.locations.iter().copied().map(Value::Loc));
            }
            Ty::Digest => {
                let digests = [0, 1].into_iter().filter_map(|number| Value::Int(number).digest());
                return common.known_atoms_or(ty, digests.map(Value::Digest));
            }
            Ty::Msg => {
                let boot = Msg { header: Header::boot(), body: Value::Unit, authentic: false };
                return common.known_atoms_or(ty, [Value::Msg(boot.into())]);
            }
            Ty::Tuple(parts) | Ty::Record(_, parts) => {
                let form = (parts.len(), ty.field_names().map(Fields::new));
                domain.tuples.insert(form, parts.iter().map(inner).collect());
            }
            Ty::List(ty) => domain.lists = Some((inner(ty).into(), 1)),
            Ty::Bag(ty) => domain.bags = Some((inner(ty).into(), 1)),
            Ty::Map(key, value) => domain.maps = Some(([inner(key), inner(value)].into(), 1)),
            Ty::Sum(left, right) => {
                domain.left = Some(inner(left).into());
                domain.right = Some(inner(right).into());
            }
            // Certificates of certificates would be too many, so a collection stays empty there.
            Ty::Signed(_) if is_in_signed_collection(&around) => {}
            Ty::Signed(ty) => {
                domain.signed = Some((**ty).clone());
                if !common.signed.contains_key(ty) {
                    // The entry ends the recursion if the contents have such a signed part.
                    common.signed.insert((**ty).clone(), Signatures::default());
                    let contents = Self::of_type(ty, common, supply, &around);
                    common.signatures_entry(ty).contents = Some(contents);
                }
            }
            Ty::Named(name) => {
                let def = system.types.iter().find(|def| def.name == *name);
                match &def.expect("a system declares its types").kind {
                    TypeKind::Data(constructors) => {
                        for (name, ty) in constructors {
                            domain.data.insert(Tok::new(name), inner(ty));
                        }
                    }
                    TypeKind::Abstract(ty) => return inner(ty),
                    TypeKind::Parameter => {
                        let values = supply.values_of_type_parameter(name, common);
                        return common.known_atoms_or(ty, values);
                    }
                }
            }
            Ty::Function(..) => domain.is_opaque = true,
        }
        domain
    }
}

/// Returns whether a value is inside a collection that is part of a signed value. `around` lists
/// the enclosing types, outermost first.
fn is_in_signed_collection(around: &[&Ty]) -> bool {
    let mut inside = around.iter().skip_while(|ty| !matches!(ty, Ty::Signed(_)));
    inside.any(|ty| matches!(ty, Ty::List(_) | Ty::Bag(_) | Ty::Map(..)))
}

impl Common<'_> {
    /// Returns a domain with the occurring atoms of type `ty`, or with the values in `small` if
    /// none occurs.
    fn known_atoms_or(&self, ty: &Ty, small: impl IntoIterator<Item = Value>) -> Domain {
        let atoms = self.atoms.get(ty).cloned().unwrap_or_else(|| small.into_iter().collect());
        Domain { is_opaque: atoms.is_empty(), atoms, ..Domain::default() }
    }
}

impl Supply<'_> {
    /// Returns some values for the type parameter `name`: the values of system parameters of that
    /// type, or else small values of the configured type.
    fn values_of_type_parameter(&self, name: &str, common: &mut Common<'_>) -> Vec<Value> {
        let parameters = common.system.params.iter().zip(self.parameters);
        let own = parameters.filter(|(parameter, _)| parameter.ty == Ty::Named(name.into()));
        let own: Vec<Value> = own.map(|(_, value)| value.clone()).collect();
        match self.types.iter().find(|(other, _)| *other == name) {
            Some((_, ty)) if own.is_empty() => {
                let values = Domain::of_type(ty, common, self, &[]).values(common, OPAQUE_VALUES);
                // Small values are only a selection anyway, so it does not matter that the list is
                // incomplete.
                let (values, _) = values.items_and_gap();
                values.to_vec()
            }
            _ => own,
        }
    }
}

/// Returns whether small values can be generated for `ty`, a type that a configuration assigns to a
/// type parameter.
pub(crate) fn has_small_values(hir: &Hir, ty: TyId) -> bool {
    use Con::{Bag, Bool, Int, List, Loc, Product, Real, Record, String, Sum, Tok, Unit};
    let is_atom = |con: &Con| matches!(con, Unit | Bool | Int | Real | String | Tok | Loc);
    let is_compound = |con: &Con| matches!(con, List | Bag | Sum | Product | Record(_));
    !hir.types.any_part(
        ty,
        &|view| !matches!(view, View::Con(con, _) if is_atom(con) || is_compound(con)),
    )
}
