//! Records: a struct for each type, and the expressions that make them and read their fields.

use evc_ir::{Expr, ExprKind, LocalId, Pat, Ty, Unary, VarId, visit};
use proc_macro2::{Delimiter, Group, Ident, TokenStream};
use quote::{ToTokens, quote};

use super::exprs::{Level, signed};
use super::params::{named, tokens};
use super::scope::Scope;
use super::{Context, docs, printable, types};

impl Context<'_> {
    /// The structs of all records that are needed.
    pub(super) fn records(&self) -> TokenStream {
        let structs = self.names.records.keys().map(|ty| self.record(ty));
        quote!(#(#structs)*)
    }

    fn record(&self, ty: &Ty) -> TokenStream {
        let Ty::Record(labels, types) = ty else { panic!("`{ty}` is no record") };
        let names = self.names.record(ty);
        let name = &names.ty;
        let fields = names.fields.iter().zip(types.iter()).map(|(name, ty)| {
            let ty = self.ty(ty);
            quote!(pub #name: #ty)
        });
        let has_functions = self.system.any_type(ty, &mut |part| matches!(part, Ty::Function(..)));
        let generics = self.generics_of([ty]);
        let declared = generics.declared();
        let copy = types::is_copy(ty).then(|| quote!(Copy,));
        let compared = (!has_functions).then(|| quote!(, PartialEq, Eq, PartialOrd, Ord, Hash));
        let rows = names.fields.iter().zip(labels.iter()).map(|(field, label)| named(field, label));
        let rows = tokens(&[rows.collect::<Vec<_>>().join(", ")]);
        let conversions = if self.is_datum(ty) {
            Some(quote!(evc_runtime::record!(#name #generics { #rows });))
        } else {
            let is_given = self.facts.is_given_record(ty);
            is_given.then(|| quote!(evc_runtime::record!(parameter #name #generics { #rows });))
        };
        let doc = match self.system.records.get(ty) {
            Some(declared) => format!("The record `{}`.", printable(declared)),
            None => "A record.".to_owned(),
        };
        let doc = docs([doc.as_str()]);
        quote! {
            #doc
            #[derive(Clone, #copy Debug #compared)]
            pub struct #name #declared { #(#fields),* }

            #conversions
        }
    }
}

impl Scope<'_> {
    /// A record with these values. It is in an invisible group, so that it can be parsed in a
    /// condition. The formatter adds the parentheses that Rust needs there.
    /// If it `is_fitted`, its context determines its type arguments.
    pub fn record(&self, record: &Expr, values: &[Expr], is_fitted: bool) -> TokenStream {
        let names = self.context.names.record(&record.ty);
        let base = self.base(&record.ty, values);
        let outer = self.suffixed.replace(false);
        let fields = names.fields.iter().zip(values).enumerate();
        let fields = fields.filter(|(at, (_, value))| {
            base.is_none_or(|base| !copied(*at, value).is_some_and(|from| from.is_same(base)))
        });
        let fields = fields.map(|(_, (field, value))| member(field, self.fitted(value)));
        let fields: Vec<_> = fields.collect();
        self.suffixed.set(outer);
        let name = &names.ty;
        let generics = self.type_arguments(&record.ty, values).filter(|_| !is_fitted);
        let base = base.map(|base| self.place(base)).into_iter();
        let literal = quote!(#name #generics { #(#fields,)* #(..#base)* });
        Group::new(Delimiter::None, literal).into_token_stream()
    }

    /// The local that has the type of a record and supplies several of its fields, if none of these
    /// fields is cloned.
    fn base<'e>(&self, ty: &Ty, values: &'e [Expr]) -> Option<&'e Expr> {
        let copies = || {
            let all = values.iter().enumerate();
            all.filter_map(|(at, value)| Some((copied(at, value)?, value)))
        };
        let (base, _) = copies().find(|(from, _)| from.ty == *ty)?;
        let ExprKind::Local(id) = base.kind else { return None };
        let shared: Vec<_> = copies().filter(|(from, _)| from.is_same(base)).collect();
        let is_free = |value: &Expr| types::is_copy(&value.ty) || self.is_last(value);
        let is_base = shared.len() > 1
            && shared.iter().all(|(_, value)| is_free(value))
            && !values.iter().any(|value| self.moves_whole(id, value))
            && !self.borrows.is_reference(id)
            && !self.is_lazy(id);
        is_base.then_some(base)
    }

    /// Whether an expression moves all of a local. Rust reads the base of a record after its other
    /// fields.
    fn moves_whole(&self, id: LocalId, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(read) => *read == id && !types::is_copy(&expr.ty) && self.is_last(expr),
            _ => visit::parts(expr).into_iter().any(|part| self.moves_whole(id, part)),
        }
    }

    /// The field of a record at a place. A signed record dereferences to its content.
    pub fn field(&self, record: &Expr, at: u32) -> TokenStream {
        if let Some(variable) = self.own_struct(record) {
            let field = self.machine().member(variable, at);
            let place = self.var(variable, matches!(record.kind, ExprKind::After(_)));
            return quote!(#place.#field);
        }
        let field = self.context.member(&record.ty, at);
        let whole = signed(record).filter(|_| self.context.has_shorthands).unwrap_or(record);
        let record = self.typed(whole, Level::Postfix, true);
        quote!(#record.#field)
    }

    /// Returns the variable that an expression reads, if that is a tuple with a struct of its own.
    pub fn own_struct(&self, expr: &Expr) -> Option<VarId> {
        let (ExprKind::When(id) | ExprKind::After(id)) = expr.kind else { return None };
        self.machine().has_own_struct(id).then_some(id)
    }

    /// Like [`Self::pat`], for a value of a type that may be a record.
    pub fn pat_of(&self, pat: &Pat, ty: &Ty) -> TokenStream {
        let (Pat::Tuple(pats), Ty::Record(..)) = (pat, ty) else { return self.pat(pat) };
        let names = self.context.names.record(ty);
        let read = names.fields.iter().zip(pats).filter(|(_, pat)| self.reads_any(pat));
        let read: Vec<_> = read.map(|(field, pat)| member(field, self.pat(pat))).collect();
        let rest = (read.len() < pats.len()).then(|| quote!(..));
        let name = &names.ty;
        quote!(#name { #(#read,)* #rest })
    }
}

/// If a value is the field at index `at` of a record, returns the record.
fn copied(at: usize, value: &Expr) -> Option<&Expr> {
    match &value.kind {
        ExprKind::Unary(Unary::Field(index), record) if *index as usize == at => Some(record),
        _ => None,
    }
}

/// A field with its value or pattern, in the short form if the value or pattern is just the field's
/// name.
pub fn member(field: &Ident, value: TokenStream) -> TokenStream {
    let is_field = syn::parse2(value.clone()).is_ok_and(|name: Ident| name == *field);
    if is_field { value } else { quote!(#field: #value) }
}
