//! Types: the Rust type for each type, and an enum for each data type.

use std::collections::BTreeSet;

use evc_ir::{Expr, ExprKind, MessageId, Ty, TypeKind};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::exprs::Level;
use super::generics::Generics;
use super::scope::Scope;
use super::{Context, docs, literals, options, types};

impl Context<'_> {
    /// The Rust type for a type.
    pub(super) fn ty(&self, ty: &Ty) -> TokenStream {
        self.alias(ty).unwrap_or_else(|| self.written(ty))
    }

    /// The type of messages.
    pub(super) fn msg(&self) -> TokenStream {
        self.written(&Ty::Msg)
    }

    /// The type that collects the messages which an event sends.
    pub(super) fn effects(&self) -> TokenStream {
        let msg = self.msg();
        quote!(Effects<#msg>)
    }

    /// Whether a type implements `Datum`. Messages do so only if that is necessary.
    pub(super) fn is_datum(&self, ty: &Ty) -> bool {
        !self.system.any_type(ty, &mut |part| {
            matches!(part, Ty::Function(..)) || (*part == Ty::Msg && !self.facts.has_messages)
        })
    }

    /// The Rust type of an expression.
    pub(super) fn ty_of(&self, expr: &Expr) -> TokenStream {
        if self.facts.options.has(expr) { self.option(&expr.ty) } else { self.ty(&expr.ty) }
    }

    /// The type `Option` for a type `T + Unit`.
    pub(super) fn option(&self, ty: &Ty) -> TokenStream {
        let content = self.ty(options::content(ty).expect("an option has a content"));
        quote!(Option<#content>)
    }

    /// The Rust type without an alias for the type itself.
    pub(super) fn written(&self, ty: &Ty) -> TokenStream {
        let parts = || ty.parts().into_iter().map(|part| self.ty(part));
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
            Ty::Record(..) => declared(&self.names.record(ty).ty),
            Ty::Tuple(_) => {
                let parts = parts();
                quote!((#(#parts),*))
            }
            Ty::List(_) => of(quote!(Vec)),
            Ty::Bag(_) => of(quote!(Bag)),
            Ty::Map(element, _) if self.is_set(ty) => {
                let element = self.ty(element);
                quote!(Set<#element>)
            }
            Ty::Map(..) => of(quote!(Map)),
            Ty::Signed(_) => of(self.cryptographic_type("Signed")),
            Ty::Digest => self.cryptographic_type("Digest"),
            Ty::Sum(..) => of(quote!(Sum)),
            Ty::Function(..) => of(quote!(Function)),
            Ty::Named(name) => match self.data(name) {
                Some((name, _)) => declared(name),
                None => match self.type_params().find(|(param, _)| *param == name) {
                    Some((_, name)) => quote!(#name),
                    None => quote!(Value),
                },
            },
        }
    }

    /// Whether a map is generated as a `Set`.
    pub(super) fn is_set(&self, ty: &Ty) -> bool {
        let has_units = matches!(ty, Ty::Map(_, value) if **value == Ty::Unit);
        has_units && self.has_shorthands && !self.names.hides_set
    }

    /// The enum of a data type with its variants; `None` for a type parameter.
    pub(super) fn data(&self, name: &str) -> Option<&(Ident, Vec<Ident>)> {
        let index = self.system.types.iter().position(|def| def.name == name)?;
        let is_data = matches!(self.system.types.get(index)?.kind, TypeKind::Data(_));
        self.names.data.get(index).filter(|_| is_data)
    }

    /// The variant of a constructor, and whether its argument is boxed (`None` if there is no
    /// argument).
    pub(super) fn variant(&self, ty: &Ty, constructor: &str) -> (TokenStream, Option<bool>) {
        self.variant_with(ty, None, constructor)
    }

    /// The same, with type arguments after the name of the enum.
    fn variant_with(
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
        let (name, variants) = self.data(name).expect("the type is a data type");
        let variant = variants.get(index).expect("every constructor has a variant");
        let boxed = (*argument != Ty::Unit).then(|| self.holds(argument, ty));
        (quote!(#name #generics::#variant), boxed)
    }

    /// Whether a value of a type can directly contain one of another type, without a list or
    /// similar in between.
    pub(super) fn holds(&self, ty: &Ty, other: &Ty) -> bool {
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

    /// The enums of all data types that are needed.
    pub(super) fn data_types(&self) -> TokenStream {
        let types = self.system.types.iter().filter(|def| self.facts.needs_type(&def.name));
        let types = types.filter_map(|def| {
            let (name, variants) = self.data(&def.name)?;
            let constructors = self.system.constructors(&def.name);
            let whole = Ty::Named(def.name.clone());
            let rows: Vec<_> = constructors
                .iter()
                .zip(variants)
                .map(|((constructor, ty), variant)| Row {
                    constructor,
                    variant,
                    payload: (*ty != Ty::Unit).then(|| {
                        let rust = self.ty(ty);
                        let boxed = self.holds(ty, &whole);
                        if boxed { quote!(Box<#rust>) } else { rust }
                    }),
                })
                .collect();
            let generics = self.generics_of([&whole]);
            let bounds = generics.bounded();
            let is_key = self.facts.is_key(&def.name);
            let declaration = declaration(&def.name, name, &generics, &rows, is_key);
            let datum = self.is_datum(&whole).then(|| datum(name, &generics, &rows));
            let given = self.facts.is_given(&def.name).then(|| {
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

    /// The text of a type, including the constructors of all data types in it. Nodes with equal
    /// texts can exchange values of the type. The interpreter uses the same text.
    pub(super) fn type_text(&self, ty: &Ty) -> String {
        let mut text = ty.to_string();
        let mut seen = Vec::new();
        let mut next = vec![ty];
        while let Some(ty) = next.pop() {
            next.extend(ty.parts());
            if let Ty::Named(name) = ty
                && !seen.contains(&name)
                && self.data(name).is_some()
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

/// The enum of a data type. Keys are ordered by the names of their constructors, so if `is_key`,
/// the variants have that order.
fn declaration(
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
        let doc = docs([format!("`{constructor}`").as_str()]);
        let payload = payload.as_ref().map(|ty| quote!((#ty)));
        quote!(#doc #variant #payload)
    });
    let doc = docs([format!("The type `{spec}`.").as_str()]);
    let generics = generics.declared();
    quote! {
        #doc
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum #name #generics { #(#variants),* }
    }
}

/// The conversions of a data type.
fn datum(name: &Ident, generics: &Generics<'_>, rows: &[Row<'_>]) -> TokenStream {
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
    let bounds = generics.bounded();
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
    /// A constructor applied to its argument.
    pub fn construction(&self, ty: &Ty, constructor: &str, part: &Expr) -> TokenStream {
        let generics = self.type_arguments(ty, std::slice::from_ref(part));
        let (variant, boxed) = self.context.variant_with(ty, generics, constructor);
        match boxed {
            None if self.may_fault(part) => {
                let part = self.value(part);
                quote!({ #part; #variant })
            }
            None => variant,
            Some(boxed) => {
                let part = self.fitted(part);
                if boxed { quote!(#variant(Box::new(#part))) } else { quote!(#variant(#part)) }
            }
        }
    }

    /// The type arguments that a new value of a struct or an enum states, unless its parts
    /// determine them. So the type of such a value never depends on its context.
    pub fn type_arguments(&self, ty: &Ty, parts: &[Expr]) -> Option<TokenStream> {
        let needed = self.context.generics_of([ty]);
        let known = self.context.generics_of(parts.iter().flat_map(literals::known_types));
        if known == needed { None } else { needed.turbofish() }
    }

    /// A message as a value, which may be where nothing determines its type.
    pub fn message_value(&self, id: MessageId, body: &Expr, signed: bool) -> TokenStream {
        let variant = self.context.names.variants.get(id.index());
        let generics = self.type_arguments(&Ty::Msg, std::slice::from_ref(body));
        self.with_body(&quote!(Msg #generics::#variant), id, body, signed)
    }

    /// A message that is sent.
    pub fn message(&self, id: MessageId, body: &Expr, signed: bool) -> TokenStream {
        let variant = self.context.names.variants.get(id.index());
        self.with_body(&quote!(Msg::#variant), id, body, signed)
    }

    /// The variant of a message, applied to its body.
    fn with_body(
        &self,
        variant: &TokenStream,
        id: MessageId,
        body: &Expr,
        signed: bool,
    ) -> TokenStream {
        let context = self.context;
        let declared = &context.system[id];
        let boxed = |ty: &Ty, part: TokenStream| match context.holds(ty, &Ty::Msg) {
            true => quote!(Box::new(#part)),
            false => part,
        };
        let msg = match (types::components(&declared.ty), &body.kind) {
            ([], ExprKind::Unit) => quote!(#variant),
            ([], _) if !self.may_fault(body) => quote!(#variant),
            ([], _) => {
                let body = self.value(body);
                quote!({ #body; #variant })
            }
            ([only], _) => {
                let body = boxed(only, self.fitted(body));
                quote!(#variant(#body))
            }
            (types, ExprKind::Tuple(parts)) => {
                let parts = parts.iter().zip(types).map(|(part, ty)| boxed(ty, self.fitted(part)));
                quote!(#variant(#(#parts),*))
            }
            (types, _) if let Some(place) = self.whole(body) => {
                let parts = types.iter().enumerate().map(|(index, ty)| {
                    if *ty == Ty::Unit {
                        return quote!(());
                    }
                    let index = proc_macro2::Literal::usize_unsuffixed(index);
                    let clone =
                        (!types::is_copy(ty) && !self.is_last(body)).then(|| quote!(.clone()));
                    boxed(ty, quote!(#place.#index #clone))
                });
                quote!(#variant(#(#parts),*))
            }
            (types, _) => {
                let names: Vec<_> = (1..=types.len()).map(|n| format_ident!("part{n}")).collect();
                let parts = names.iter().zip(types).map(|(name, ty)| boxed(ty, quote!(#name)));
                let body = self.value(body);
                quote!({ let (#(#names),*) = #body; #variant(#(#parts),*) })
            }
        };
        match signed && context.facts.authenticates {
            true => quote!(Msg::Signed(Box::new(#msg))),
            false => msg,
        }
    }

    /// The place expression of a tuple that is a local.
    fn whole(&self, expr: &Expr) -> Option<TokenStream> {
        let ExprKind::Local(id) = expr.kind else { return None };
        (!self.is_lazy(id)).then(|| self.at(expr, Level::Postfix))
    }
}
