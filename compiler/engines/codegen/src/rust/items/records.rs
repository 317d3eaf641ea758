//! Generates a struct for each record type, and the expressions that build records and read their
//! fields.

use evc_ir::{Expr, ExprKind, LocalId, Pat, Ty, Unary, VarId, visit};
use proc_macro2::{Delimiter, Group, Ident, TokenStream};
use quote::{ToTokens, quote};

use super::params::{field_with_source_name, parse_table};
use crate::rust::expressions::scope::Scope;
use crate::rust::expressions::{Level, signed_operand};
use crate::rust::{Context, emit_doc_lines, sanitise_comment_text, types};

impl Context<'_> {
    /// Generates a struct for each record type that is needed.
    pub(crate) fn emit_record_structs(&self) -> TokenStream {
        let structs = self.names.records.keys().map(|ty| self.emit_record_struct(ty));
        quote!(#(#structs)*)
    }

    /// Generates the struct for the record type `ty`, with its conversions if it can have any.
    fn emit_record_struct(&self, ty: &Ty) -> TokenStream {
        let Ty::Record(labels, types) = ty else { panic!("`{ty}` is no record") };
        let names = self.names.record_names(ty);
        let name = &names.ty;
        let fields = names.fields.iter().zip(types.iter()).map(|(name, ty)| {
            let ty = self.emit_type(ty);
            quote!(pub #name: #ty)
        });
        let has_functions =
            self.system.any_nested_type(ty, &mut |part| matches!(part, Ty::Function(..)));
        let generics = self.generics_of([ty]);
        let declared = generics.with_bounds_and_defaults();
        let copy = types::is_copy(ty).then(|| quote!(Copy,));
        let compared = (!has_functions).then(|| quote!(, PartialEq, Eq, PartialOrd, Ord, Hash));
        let rows = names
            .fields
            .iter()
            .zip(labels.iter())
            .map(|(field, label)| field_with_source_name(field, label));
        let rows = parse_table(&[rows.collect::<Vec<_>>().join(", ")]);
        let conversions = if self.implements_datum(ty) {
            Some(quote!(evc_runtime::record!(#name #generics { #rows });))
        } else {
            let is_given = self.facts.is_configured_record(ty);
            is_given.then(|| quote!(evc_runtime::record!(parameter #name #generics { #rows });))
        };
        let doc = match self.system.records.get(ty) {
            Some(declared) => format!("The record `{}`.", sanitise_comment_text(declared)),
            None => "A record.".to_owned(),
        };
        let doc = emit_doc_lines([doc.as_str()]);
        quote! {
            #doc
            #[derive(Clone, #copy Debug #compared)]
            pub struct #name #declared { #(#fields),* }

            #conversions
        }
    }
}

impl Scope<'_> {
    /// Generates a struct literal for `record` with the field `values`. If `is_fitted`, the context
    /// determines the type arguments, so they are left out. The literal is wrapped in an invisible
    /// group, so that it parses in a condition, where the formatter adds the parentheses that Rust
    /// needs.
    pub fn emit_record_literal(
        &self,
        record: &Expr,
        values: &[Expr],
        is_fitted: bool,
    ) -> TokenStream {
        let names = self.context.names.record_names(&record.ty);
        let base = self.struct_update_base(&record.ty, values);
        let outer = self.suffixed.replace(false);
        let fields = names.fields.iter().zip(values).enumerate();
        let fields = fields.filter(|(at, (_, value))| {
            base.is_none_or(|base| {
                !record_of_field(*at, value).is_some_and(|from| from.is_same(base))
            })
        });
        let fields = fields
            .map(|(_, (field, value))| emit_field_entry(field, self.emit_inferred_value(value)));
        let fields: Vec<_> = fields.collect();
        self.suffixed.set(outer);
        let name = &names.ty;
        let generics = if is_fitted { None } else { self.emit_type_arguments(&record.ty, values) };
        let base = base.map(|base| self.emit_without_clone(base)).into_iter();
        let literal = quote!(#name #generics { #(#fields,)* #(..#base)* });
        Group::new(Delimiter::None, literal).into_token_stream()
    }

    /// Returns the local that can be the `..base` of a struct literal with these `values`. It must
    /// have the type `ty` and supply several fields, none of which needs a clone.
    fn struct_update_base<'e>(&self, ty: &Ty, values: &'e [Expr]) -> Option<&'e Expr> {
        let copies = || {
            let all = values.iter().enumerate();
            all.filter_map(|(at, value)| Some((record_of_field(at, value)?, value)))
        };
        let (base, _) = copies().find(|(from, _)| from.ty == *ty)?;
        let ExprKind::Local(id) = base.kind else { return None };
        let shared: Vec<_> = copies().filter(|(from, _)| from.is_same(base)).collect();
        let is_free = |value: &Expr| types::is_copy(&value.ty) || self.is_last_read(value);
        let is_base = shared.len() > 1
            && shared.iter().all(|(_, value)| is_free(value))
            && !values.iter().any(|value| self.moves_whole_local(id, value))
            && !self.borrows.is_reference(id)
            && !self.is_lazy(id);
        is_base.then_some(base)
    }

    /// Returns whether `expr` moves the whole local `id`. Such a local cannot be a `..base`, which
    /// Rust reads after the other fields.
    fn moves_whole_local(&self, id: LocalId, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(read) => {
                *read == id && !types::is_copy(&expr.ty) && self.is_last_read(expr)
            }
            _ => visit::parts(expr).into_iter().any(|part| self.moves_whole_local(id, part)),
        }
    }

    /// Generates `record.field` for the field with index `at`. A signed record dereferences to its
    /// content.
    pub fn emit_field_access(&self, record: &Expr, at: u32) -> TokenStream {
        if let Some(variable) = self.as_own_struct_variable(record) {
            let field = self.machine().emit_field_selector(variable, at);
            let place =
                self.emit_variable_place(variable, matches!(record.kind, ExprKind::After(_)));
            return quote!(#place.#field);
        }
        let field = self.context.emit_field_selector(&record.ty, at);
        let whole = signed_operand(record).unwrap_or(record);
        let record = self.emit_typed_operand(whole, Level::Postfix, true);
        quote!(#record.#field)
    }

    /// If `expr` reads a state variable that is a tuple with its own struct, returns that variable.
    pub fn as_own_struct_variable(&self, expr: &Expr) -> Option<VarId> {
        let (ExprKind::When(id) | ExprKind::After(id)) = expr.kind else { return None };
        self.machine().has_own_struct(id).then_some(id)
    }

    /// Generates a pattern like [`Self::emit_pattern`], but uses a struct pattern such as
    /// `Ring { epoch, .. }` if `ty` is a record.
    pub fn emit_pattern_for_type(&self, pat: &Pat, ty: &Ty) -> TokenStream {
        let (Pat::Tuple(pats), Ty::Record(..)) = (pat, ty) else { return self.emit_pattern(pat) };
        let names = self.context.names.record_names(ty);
        let read = names.fields.iter().zip(pats).filter(|(_, pat)| self.is_pattern_read(pat));
        let read: Vec<_> =
            read.map(|(field, pat)| emit_field_entry(field, self.emit_pattern(pat))).collect();
        let rest = (read.len() < pats.len()).then(|| quote!(..));
        let name = &names.ty;
        quote!(#name { #(#read,)* #rest })
    }
}

/// If `value` is `r.f` and `f` is the field with index `at`, returns `r`.
fn record_of_field(at: usize, value: &Expr) -> Option<&Expr> {
    match &value.kind {
        ExprKind::Unary(Unary::Field(index), record) if *index as usize == at => Some(record),
        _ => None,
    }
}

/// Generates `field: value` for a struct literal or pattern, or just `field` if `value` is that
/// same name.
pub fn emit_field_entry(field: &Ident, value: TokenStream) -> TokenStream {
    let is_field = syn::parse2(value.clone()).is_ok_and(|name: Ident| name == *field);
    if is_field { value } else { quote!(#field: #value) }
}
