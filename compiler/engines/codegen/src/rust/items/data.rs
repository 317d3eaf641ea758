//! Generates the Rust type for each IR type, and an enum for each data type.

use std::collections::BTreeSet;

use evc_ir::{Expr, ExprKind, MessageId, Ty, TypeKind};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::generics::Generics;
use crate::rust::expressions::Level;
use crate::rust::expressions::literals;
use crate::rust::expressions::scope::Scope;
use crate::rust::{Context, emit_doc_lines, options, types};

impl Context<'_> {
    /// Generates the Rust type for `ty`, using its alias if it has one.
    pub(crate) fn emit_type(&self, ty: &Ty) -> TokenStream {
        self.try_emit_alias(ty).unwrap_or_else(|| self.emit_unaliased_type(ty))
    }

    /// Generates the type `Msg`, with its type arguments.
    pub(crate) fn emit_msg_type(&self) -> TokenStream {
        self.emit_unaliased_type(&Ty::Msg)
    }

    /// Generates the type `Effects<Msg>`, which collects the messages that an event sends.
    pub(crate) fn emit_effects_type(&self) -> TokenStream {
        let msg = self.emit_msg_type();
        quote!(Effects<#msg>)
    }

    /// Returns whether the Rust type for `ty` implements `Datum`. Functions never do, and messages
    /// do only if they are used as values.
    pub(crate) fn implements_datum(&self, ty: &Ty) -> bool {
        !self.system.any_nested_type(ty, &mut |part| {
            matches!(part, Ty::Function(..)) || (*part == Ty::Msg && !self.facts.has_messages)
        })
    }

    /// Generates the Rust type of `expr`, which is `Option<T>` if the expression is represented as
    /// an option.
    pub(crate) fn emit_type_of(&self, expr: &Expr) -> TokenStream {
        if self.facts.options.is_option(expr) {
            self.emit_option_type(&expr.ty)
        } else {
            self.emit_type(&expr.ty)
        }
    }

    /// Generates `Option<T>` for the type `T + Unit`.
    pub(crate) fn emit_option_type(&self, ty: &Ty) -> TokenStream {
        let content = self.emit_type(options::content_type(ty).expect("an option has a content"));
        quote!(Option<#content>)
    }

    /// Generates the Rust type for `ty` without replacing it by an alias. Its parts may still use
    /// aliases.
    pub(crate) fn emit_unaliased_type(&self, ty: &Ty) -> TokenStream {
        let parts = || ty.parts().into_iter().map(|part| self.emit_type(part));
        let of = |name: TokenStream| {
            let parts = parts();
            quote!(#name<#(#parts),*>)
        };
        let declared = |name: &Ident| {
            let generics = self.generics_of([ty]);
            quote!(#name #generics)
        };
        match ty {
            Ty::Unit => quote!(()),
            Ty::Bool => quote!(bool),
            Ty::Int => quote!(i64),
            Ty::Real => quote!(Real),
            Ty::Str => quote!(String),
            Ty::Tok => quote!(Tok),
            Ty::Loc => quote!(Loc),
            Ty::Msg => declared(&format_ident!("Msg")),
            Ty::Record(..) => declared(&self.names.record_names(ty).ty),
            Ty::Tuple(_) => {
                let parts = parts();
                quote!((#(#parts),*))
            }
            Ty::List(_) => of(quote!(Vec)),
            Ty::Bag(_) => of(quote!(Bag)),
            Ty::Map(element, _) if self.is_set(ty) => {
                let element = self.emit_type(element);
                quote!(Set<#element>)
            }
            Ty::Map(..) => of(quote!(Map)),
            Ty::Signed(_) => of(quote!(Signed)),
            Ty::Digest => quote!(Digest),
            Ty::Sum(..) => of(quote!(Sum)),
            Ty::Function(..) => of(quote!(Function)),
            Ty::Named(name) => match self.enum_names(name) {
                Some((name, _)) => declared(name),
                None => match self.type_params().find(|(param, _)| *param == name) {
                    Some((_, name)) => quote!(#name),
                    None => quote!(Value),
                },
            },
        }
    }

    /// Returns whether `ty` is a map with unit values that is generated as a `Set`.
    pub(crate) fn is_set(&self, ty: &Ty) -> bool {
        let has_units = matches!(ty, Ty::Map(_, value) if **value == Ty::Unit);
        has_units && !self.names.hides_set
    }

    /// Returns the names of the enum and its variants for the data type `name`. Returns `None` for
    /// other types, such as a type parameter.
    pub(crate) fn enum_names(&self, name: &str) -> Option<&(Ident, Vec<Ident>)> {
        let index = self.system.types.iter().position(|def| def.name == name)?;
        let is_data = matches!(self.system.types.get(index)?.kind, TypeKind::Data(_));
        if is_data { self.names.data.get(index) } else { None }
    }

    /// Generates the path `Enum::Variant` for `constructor` of the data type `ty`. Also returns
    /// whether its argument is boxed, or `None` if it has no argument.
    pub(crate) fn emit_variant_path(
        &self,
        ty: &Ty,
        constructor: &str,
    ) -> (TokenStream, Option<bool>) {
        self.emit_generic_variant_path(ty, None, constructor)
    }

    /// Generates the path `Enum::<…>::Variant` for `constructor`, with `generics` after the name of
    /// the enum. Also returns whether its argument is boxed, or `None` if it has no argument.
    fn emit_generic_variant_path(
        &self,
        ty: &Ty,
        generics: Option<TokenStream>,
        constructor: &str,
    ) -> (TokenStream, Option<bool>) {
        let Ty::Named(name) = ty else { panic!("only values of data types have constructors") };
        let all = self.system.constructors(name).iter().enumerate();
        let mut matching = all.filter(|(_, (name, _))| name == constructor);
        let (index, (_, argument)) =
            matching.next().expect("verified IR names constructors of the type");
        let (name, variants) = self.enum_names(name).expect("the type is a data type");
        let variant = variants.get(index).expect("every constructor has a variant");
        let boxed = (*argument != Ty::Unit).then(|| self.contains_directly(argument, ty));
        (quote!(#name #generics::#variant), boxed)
    }

    /// Returns whether a value of `ty` can contain a value of `other` directly, without a list or
    /// similar indirection in between.
    pub(crate) fn contains_directly(&self, ty: &Ty, other: &Ty) -> bool {
        let mut seen = BTreeSet::new();
        let mut left = vec![ty];
        while let Some(ty) = left.pop() {
            if ty == other {
                return true;
            }
            if !seen.insert(ty) {
                continue;
            }
            match ty {
                Ty::Tuple(_) | Ty::Record(..) | Ty::Sum(..) => left.extend(ty.parts()),
                Ty::Msg => left.extend(self.system.messages.iter().map(|message| &message.ty)),
                Ty::Named(name) => {
                    let constructors = self.system.constructors(name);
                    left.extend(constructors.iter().map(|(_, ty)| ty));
                }
                _ => {}
            }
        }
        false
    }

    /// Generates an enum, with its trait implementations, for each data type that is needed.
    pub(crate) fn emit_data_types(&self) -> TokenStream {
        let types = self.system.types.iter().filter(|def| self.facts.needs_type(&def.name));
        let types = types.filter_map(|def| {
            let (name, variants) = self.enum_names(&def.name)?;
            let constructors = self.system.constructors(&def.name);
            let whole = Ty::Named(def.name.clone());
            let rows: Vec<_> = constructors
                .iter()
                .zip(variants)
                .map(|((constructor, ty), variant)| Row {
                    constructor,
                    variant,
                    payload: (*ty != Ty::Unit).then(|| {
                        let rust = self.emit_type(ty);
                        let boxed = self.contains_directly(ty, &whole);
                        if boxed { quote!(Box<#rust>) } else { rust }
                    }),
                })
                .collect();
            let generics = self.generics_of([&whole]);
            let bounds = generics.with_bounds();
            let is_key = self.facts.is_key_type(&def.name);
            let declaration = emit_enum(&def.name, name, &generics, &rows, is_key);
            let datum =
                self.implements_datum(&whole).then(|| emit_datum_impl(name, &generics, &rows));
            let given = self.facts.is_configured_type(&def.name).then(|| {
                quote! {
                    impl #bounds Parameter for #name #generics {
                        fn from_value(value: &Value) -> Option<Self> {
                            Datum::from_value(value)
                        }

                        fn into_value(self) -> Value {
                            self.to_value()
                        }
                    }
                }
            });
            Some(quote!(#declaration #datum #given))
        });
        quote!(#(#types)*)
    }

    /// Describes `ty` as text, including the constructors of all data types in it. Nodes whose
    /// descriptions are equal can exchange values of the type. The interpreter produces the same
    /// text.
    pub(crate) fn type_description(&self, ty: &Ty) -> String {
        let mut text = ty.to_string();
        let mut seen = Vec::new();
        let mut next = vec![ty];
        while let Some(ty) = next.pop() {
            next.extend(ty.parts());
            if let Ty::Named(name) = ty
                && !seen.contains(&name)
                && self.enum_names(name).is_some()
            {
                seen.push(name);
                text.push_str(&format!("; {name} ="));
                for (constructor, ty) in self.system.constructors(name) {
                    text.push_str(&format!(" {constructor} of {ty}"));
                    next.push(ty);
                }
            }
        }
        text
    }
}

/// A constructor with its variant and the type of its argument.
struct Row<'a> {
    constructor: &'a str,
    variant: &'a Ident,
    payload: Option<TokenStream>,
}

/// Generates the enum for the data type named `spec`. If `is_key`, the variants are sorted by
/// constructor name, because map keys are ordered that way.
fn emit_enum(
    spec: &str,
    name: &Ident,
    generics: &Generics<'_>,
    rows: &[Row<'_>],
    is_key: bool,
) -> TokenStream {
    let mut ordered: Vec<_> = rows.iter().collect();
    if is_key {
        ordered.sort_by_key(|row| row.constructor);
    }
    let variants = ordered.into_iter().map(|Row { constructor, variant, payload }| {
        let doc = emit_doc_lines([format!("`{constructor}`").as_str()]);
        let payload = payload.as_ref().map(|ty| quote!((#ty)));
        quote!(#doc #variant #payload)
    });
    let doc = emit_doc_lines([format!("The type `{spec}`.").as_str()]);
    let generics = generics.with_bounds_and_defaults();
    quote! {
        #doc
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum #name #generics { #(#variants),* }
    }
}

/// Generates `impl Datum` for a data type, which converts it to and from `Value` and the wire
/// format.
fn emit_datum_impl(name: &Ident, generics: &Generics<'_>, rows: &[Row<'_>]) -> TokenStream {
    let values = rows.iter().map(|Row { constructor, variant, payload }| match payload {
        Some(_) => quote!(Self::#variant(part) => (#constructor, part.to_value())),
        None => quote!(Self::#variant => (#constructor, Value::Unit)),
    });
    let reads = rows.iter().map(|Row { constructor, variant, payload }| match payload {
        Some(_) => quote!(#constructor => Datum::from_value(part).map(Self::#variant)),
        None => quote!(#constructor => (**part == Value::Unit).then_some(Self::#variant)),
    });
    let numbered = || {
        rows.iter()
            .enumerate()
            .map(|(index, row)| (proc_macro2::Literal::usize_unsuffixed(index), row))
    };
    let encodes = numbered().map(|(index, Row { variant, payload, .. })| match payload {
        Some(_) => quote! {
            Self::#variant(part) => {
                wire::put_variant(#index, out);
                part.encode(out);
            }
        },
        None => quote!(Self::#variant => wire::put_variant(#index, out)),
    });
    let decodes = numbered().map(|(index, Row { variant, payload, .. })| match payload {
        Some(_) => quote!(#index => input.nested(Datum::decode).map(Self::#variant)),
        None => quote!(#index => Ok(Self::#variant)),
    });
    let bounds = generics.with_bounds();
    quote! {
        impl #bounds Datum for #name #generics {
            fn to_value(&self) -> Value {
                let (name, part) = match self { #(#values),* };
                Value::Data(Tok::new(name), part.into())
            }

            fn from_value(value: &Value) -> Option<Self> {
                let Value::Data(name, part) = value else { return None };
                match name.as_str() { #(#reads,)* _ => None }
            }

            fn encode(&self, out: &mut Vec<u8>) {
                match self { #(#encodes),* }
            }

            fn decode(input: &mut wire::Reader<'_>) -> Result<Self, wire::WireError> {
                match input.take_variant()? {
                    #(#decodes,)*
                    other => Err(wire::WireError::UnknownVariant(other)),
                }
            }
        }
    }
}

impl Scope<'_> {
    /// Generates `constructor` of the data type `ty` applied to `part`, as in `Tree::Leaf(x)`. The
    /// argument is boxed where the type is recursive.
    pub fn emit_constructor_call(&self, ty: &Ty, constructor: &str, part: &Expr) -> TokenStream {
        let generics = self.emit_type_arguments(ty, std::slice::from_ref(part));
        let (variant, boxed) = self.context.emit_generic_variant_path(ty, generics, constructor);
        match boxed {
            None if self.may_fault(part) => {
                let part = self.emit_value(part);
                quote!({ #part; #variant })
            }
            None => variant,
            Some(boxed) => {
                let part = self.emit_inferred_value(part);
                if boxed { quote!(#variant(Box::new(#part))) } else { quote!(#variant(#part)) }
            }
        }
    }

    /// Generates the turbofish for a new struct or enum value of type `ty`, unless its `parts`
    /// determine the type arguments. The type of such a value therefore never depends on its
    /// context.
    pub fn emit_type_arguments(&self, ty: &Ty, parts: &[Expr]) -> Option<TokenStream> {
        let needed = self.context.generics_of([ty]);
        let known = self.context.generics_of(parts.iter().flat_map(literals::inferable_types));
        if known == needed { None } else { needed.turbofish() }
    }

    /// Generates a message that is used as a value. It states its type arguments if necessary,
    /// because the context may not determine them.
    pub fn emit_message_value(&self, id: MessageId, body: &Expr, signed: bool) -> TokenStream {
        let variant = self.context.names.variants.get(id.index());
        let generics = self.emit_type_arguments(&Ty::Msg, std::slice::from_ref(body));
        self.emit_message_with_body(&quote!(Msg #generics::#variant), id, body, signed)
    }

    /// Generates the message of a send, such as `Msg::Ping(n)`.
    pub fn emit_sent_message(&self, id: MessageId, body: &Expr, signed: bool) -> TokenStream {
        let variant = self.context.names.variants.get(id.index());
        self.emit_message_with_body(&quote!(Msg::#variant), id, body, signed)
    }

    /// Generates `variant` applied to the components of `body`, and wraps it in `Msg::Signed` if it
    /// is `signed`.
    fn emit_message_with_body(
        &self,
        variant: &TokenStream,
        id: MessageId,
        body: &Expr,
        signed: bool,
    ) -> TokenStream {
        let context = self.context;
        let declared = &context.system[id];
        let boxed = |ty: &Ty, part: TokenStream| {
            if context.contains_directly(ty, &Ty::Msg) { quote!(Box::new(#part)) } else { part }
        };
        let msg = match (types::components(&declared.ty), &body.kind) {
            ([], ExprKind::Unit) => quote!(#variant),
            ([], _) if !self.may_fault(body) => quote!(#variant),
            ([], _) => {
                let body = self.emit_value(body);
                quote!({ #body; #variant })
            }
            ([only], _) => {
                let body = boxed(only, self.emit_inferred_value(body));
                quote!(#variant(#body))
            }
            (types, ExprKind::Tuple(parts)) => {
                let parts = parts
                    .iter()
                    .zip(types)
                    .map(|(part, ty)| boxed(ty, self.emit_inferred_value(part)));
                quote!(#variant(#(#parts),*))
            }
            (types, _) if let Some(place) = self.try_emit_local_place(body) => {
                let parts = types.iter().enumerate().map(|(index, ty)| {
                    if *ty == Ty::Unit {
                        return quote!(());
                    }
                    let index = proc_macro2::Literal::usize_unsuffixed(index);
                    let clone =
                        (!types::is_copy(ty) && !self.is_last_read(body)).then(|| quote!(.clone()));
                    boxed(ty, quote!(#place.#index #clone))
                });
                quote!(#variant(#(#parts),*))
            }
            (types, _) => {
                let names: Vec<_> = (1..=types.len()).map(|n| format_ident!("part{n}")).collect();
                let parts = names.iter().zip(types).map(|(name, ty)| boxed(ty, quote!(#name)));
                let body = self.emit_value(body);
                quote!({ let (#(#names),*) = #body; #variant(#(#parts),*) })
            }
        };
        if signed && context.facts.authenticates {
            quote!(Msg::Signed(Box::new(#msg)))
        } else {
            msg
        }
    }

    /// If `expr` is a local that holds a plain value, generates its place, from which tuple
    /// components can be read.
    fn try_emit_local_place(&self, expr: &Expr) -> Option<TokenStream> {
        let ExprKind::Local(id) = expr.kind else { return None };
        (!self.is_lazy(id)).then(|| self.emit_operand(expr, Level::Postfix))
    }
}
