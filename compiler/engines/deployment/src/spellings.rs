//! Determines the syntax in which the messages and states of a configured specification are
//! printed.

use evc_hir::Hir;
use evc_hir::ty::TyId;
use evc_ir::{StateVar, Ty};
use evc_reference::spelling::{type_shape, untyped};
use evc_runtime::text::Spellings;
use evc_runtime::{Header, upgrade};
use evc_spec::Configuration;

/// Returns how to print the body of each message and the value of each state variable. `headers`
/// are the messages' headers in declaration order, and `variables` pairs each variable with its
/// printed name.
pub(crate) fn for_configuration<'v>(
    configuration: &Configuration,
    headers: Vec<Header>,
    variables: impl Iterator<Item = (&'v str, &'v StateVar)>,
) -> Spellings {
    let hir = &configuration.hir;
    let mut spellings = Spellings::default();
    spellings.other = untyped(hir);
    for (header, message) in headers.into_iter().zip(&hir.messages) {
        spellings.bodies.insert(header, spellings.other.of_type(type_shape(hir, message.ty)));
    }
    let given: Vec<_> = configuration.types.iter().map(|(id, ty)| (&*hir[*id].name, *ty)).collect();
    for (name, var) in variables {
        let fields = var.ty.field_names().unwrap_or(&var.fields).iter().zip(var.ty.parts());
        let fields = fields.map(|(field, ty)| (format!("{name}.{field}"), ty));
        let whole = [name, &var.name].map(|name| (name.to_owned(), &var.ty));
        for (name, ty) in fields.chain(whole) {
            let spelling = spellings.other.of_type(instantiate_type(ty, hir, &given));
            spellings.variables.insert(name, spelling);
        }
    }
    spellings
}

/// Converts the IR type `ty` to a structural type, and replaces its type parameters by the `given`
/// types.
fn instantiate_type(ty: &Ty, hir: &Hir, given: &[(&str, TyId)]) -> upgrade::Ty {
    let part = |ty: &Ty| Box::new(instantiate_type(ty, hir, given));
    let parts = || ty.parts().into_iter().map(|ty| instantiate_type(ty, hir, given)).collect();
    match ty {
        Ty::Tuple(_) => upgrade::Ty::Tuple(parts()),
        Ty::Record(fields, _) => {
            upgrade::Ty::Record(fields.iter().map(ToString::to_string).collect(), parts())
        }
        Ty::List(element) => upgrade::Ty::List(part(element)),
        Ty::Bag(element) => upgrade::Ty::Bag(part(element)),
        Ty::Signed(content) => upgrade::Ty::Signed(part(content)),
        Ty::Map(key, value) => upgrade::Ty::Map(part(key), part(value)),
        Ty::Sum(left, right) => upgrade::Ty::Sum(part(left), part(right)),
        Ty::Named(name) if let Some((_, ty)) = given.iter().find(|(own, _)| own == name) => {
            type_shape(hir, *ty)
        }
        _ => upgrade::Ty::Named(ty.to_string()),
    }
}
