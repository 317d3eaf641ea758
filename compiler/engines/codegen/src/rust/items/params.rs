//! Generates `Params`: the values that a configuration sets.

use evc_ir::{Constraint, Param, ParamId, Ty};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use super::generics::Generics;
use crate::rust::expressions::scope::Scope;
use crate::rust::{Context, emit_declaration_doc, emit_doc_lines, facts, print};

impl Context<'_> {
    /// Returns the parameters that a configuration sets, with their Rust names. Unread parameters
    /// for the implementation of maps and sets are left out, because lowering has replaced their
    /// uses by the library's implementation.
    fn configured_params(&self) -> Vec<(ParamId, &Param, &Ident)> {
        let params = self.system.params.iter().zip(&self.names.params).enumerate();
        let params = params.map(|(index, (param, name))| (ParamId(index as u32), param, name));
        let is_implementation = |ty: &Ty| match ty {
            Ty::Tuple(parts) => parts.len() > 6 && matches!(parts.first(), Some(Ty::Function(..))),
            _ => false,
        };
        params
            .filter(|(id, it, _)| self.facts.is_param_read(*id) || !is_implementation(&it.ty))
            .collect()
    }

    /// The type parameters of `Params`.
    pub(crate) fn params_generics(&self) -> Generics<'_> {
        self.generics_of(self.configured_params().into_iter().map(|(_, param, _)| &param.ty))
    }

    /// Generates the struct `Params`, with the `params!` invocation that builds it from a
    /// configuration.
    pub(crate) fn emit_params_struct(&self) -> TokenStream {
        let params = self.configured_params();
        let fields = params.iter().map(|(_, param, name)| {
            let otherwise = format!("The parameter `{}`.", param.name);
            let doc = emit_declaration_doc(
                param.doc.as_deref(),
                &otherwise,
                &self.cite_location(param.span),
            );
            let ty = self.emit_type(&param.ty);
            quote! { #doc pub #name: #ty }
        });
        let doc = emit_doc_lines(["What a configuration gives to the specification."]);
        let table = parse_table(&self.params_table());
        let generics = self.params_generics().with_bounds_and_defaults();
        let constructors = self.emit_constructor_list();
        quote! {
            #doc
            #[derive(Clone, Debug)]
            pub struct Params #generics { #(#fields),* }

            evc_runtime::params! { #table }

            #constructors
        }
    }

    /// Generates the constant `Params::CONSTRUCTORS`, which lists the constructors that values in a
    /// configuration may use.
    fn emit_constructor_list(&self) -> TokenStream {
        let names = facts::all_constructors(self.system);
        let generics = self.params_generics();
        let bounds = generics.with_bounds();
        quote! {
            impl #bounds Params #generics {
                /// The constructors of data types, which a configuration may name.
                pub const CONSTRUCTORS: &'static [&'static str] = &[#(#names),*];
            }
        }
    }

    /// Returns the lines of the `params!` invocation, which builds the struct from values: the
    /// struct's name, each constraint, and each field with the type of its parameter.
    pub(crate) fn params_table(&self) -> Vec<String> {
        let params = self.configured_params();
        let open = self.params_generics().to_argument_text();
        let rows = params.iter().map(|(_, param, field)| {
            let ty = param.ty.to_string();
            format!("{}: {ty:?},", field_with_source_name(field, &param.name))
        });
        let constraints = self.system.constraints.iter().map(|Constraint { what, holds, span }| {
            let what = format!("{what} ({})", self.cite_location(*span));
            let holds = print::format_expression(Scope::of_header(self, holds).emit_value(holds));
            format!("    where {what:?} {{ {holds} }}")
        });
        let given = if self.system.constraints.is_empty() { "" } else { " with params" };
        let mut head: Vec<_> =
            [format!("Params{open}{given}")].into_iter().chain(constraints).collect();
        head.last_mut().expect("it has the name").push(';');
        head.into_iter().chain(rows).collect()
    }
}

/// Formats `field` for a macro table, as `field as "name"` if its `name` in the specification
/// differs.
pub fn field_with_source_name(field: &Ident, name: &str) -> String {
    if *field == name { field.to_string() } else { format!("{field} as {name:?}") }
}

/// Parses the `rows` of a macro table as tokens.
pub fn parse_table(rows: &[String]) -> TokenStream {
    rows.join("\n").parse().expect("a table is made of names and literals")
}
