//! Generates assignable places, and the getters for the payloads of data types.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::place::{Projection, Selector};
use evc_ir::{Expr, ExprKind, Ty, Unary};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use crate::rust::expressions::Level;
use crate::rust::expressions::scope::Scope;
use crate::rust::names::Set;
use crate::rust::{Context, facts};

/// A place expression, or a reference to a place.
pub struct Lvalue {
    /// The code, which can be the receiver of a method call.
    pub code: TokenStream,
    pub is_reference: bool,
}

impl Lvalue {
    /// Generates the left side of an assignment to this place, with `*` if the code is a reference.
    pub fn emit_assignment_target(&self) -> TokenStream {
        let code = &self.code;
        if self.is_reference { quote!(*#code) } else { quote!(#code) }
    }

    /// Generates a mutable reference to this place.
    pub fn emit_mut_reference(&self) -> TokenStream {
        let code = &self.code;
        if self.is_reference { quote!(#code) } else { quote!(&mut #code) }
    }

    /// Returns the place of the `Vec` inside this list or bag of type `ty`: `bag.as_mut_vec()` for
    /// a bag, and the place itself for a list.
    pub fn into_vec_place(self, ty: &Ty) -> Self {
        let Ty::Bag(_) = ty else { return self };
        let bag = self.code;
        Self { code: quote!(#bag.as_mut_vec()), is_reference: true }
    }

    /// Returns the field, payload or map entry that `selector` selects in this place, whose type is
    /// `ty`. For a map entry, `key` is a reference to the key.
    pub fn project(
        self,
        context: &Context<'_>,
        ty: &Ty,
        selector: Selector,
        key: Option<TokenStream>,
    ) -> Self {
        let whole = self.code;
        match selector {
            Selector::Field(at) => {
                let field = context.emit_field_selector(ty, at);
                Self { code: quote!(#whole.#field), is_reference: false }
            }
            Selector::Payload(number) => {
                let [_, getter] = context.getter_names(ty, number);
                Self { code: quote!(#whole.#getter()), is_reference: true }
            }
            Selector::Entry => Self { code: quote!(#whole[#key]), is_reference: false },
        }
    }
}

impl Scope<'_> {
    /// Generates `place` for writing, with mutable getters for the payloads on its path.
    pub fn emit_lvalue(&self, place: &Expr) -> Lvalue {
        let Some(Projection { whole, selector, key }) = Projection::from_expr(place) else {
            let code = self.emit_operand(place, Level::Postfix);
            return Lvalue { code, is_reference: self.is_reference(place) };
        };
        if self.as_own_struct_variable(whole).is_some() {
            return Lvalue { code: self.emit_operand(place, Level::Postfix), is_reference: false };
        }
        self.emit_lvalue(whole).project(
            self.context,
            &whole.ty,
            selector,
            key.map(|it| self.emit_reference(it)),
        )
    }

    /// Generates a read of a payload or map entry that is known to exist, such as `x.get_leaf()` or
    /// `map[&key]`. A payload gives a shared reference, and an entry gives a place.
    pub fn emit_payload_or_entry(&self, place: &Expr) -> TokenStream {
        let Projection { whole, selector, key } =
            Projection::from_expr(place).expect("it is a place");
        let code = self.emit_operand(whole, Level::Postfix);
        if let Selector::Payload(number) = selector {
            let [getter, _] = self.context.getter_names(&whole.ty, number);
            return quote!(#code.#getter());
        }
        let key = key.map(|key| self.emit_reference(key));
        quote!(#code[#key])
    }
}

impl Context<'_> {
    /// Returns whether any expression uses a map entry as a place, so that the code contains
    /// `map[key]`.
    pub(crate) fn has_entry_places(&self) -> bool {
        let mut found = false;
        facts::each_expr(self.system, &mut |part| {
            found |= Projection::from_expr(part).is_some_and(|it| it.selector == Selector::Entry);
        });
        found
    }

    /// Returns the names of the shared and the mutable getter for the payload of constructor
    /// `number` of `ty`, such as `get_leaf` and `get_leaf_mut`.
    fn getter_names(&self, ty: &Ty, number: u32) -> [Ident; 2] {
        let suffixes = ["", "_mut"];
        let Ty::Named(name) = ty else {
            let side = if number == 0 { "outl" } else { "outr" };
            return suffixes.map(|suffix| format_ident!("{side}{suffix}"));
        };
        let mut taken = Set::default();
        let all = self.system.constructors(name).iter().map(|(constructor, _)| {
            suffixes.map(|suffix| taken.claim_snake_case(&format!("get_{constructor}{suffix}")))
        });
        Vec::from_iter(all).swap_remove(number as usize)
    }

    /// Generates the getters for all payloads of data types that the code uses as places.
    pub(crate) fn emit_payload_getters(&self) -> TokenStream {
        let mut payloads = BTreeMap::<&Ty, BTreeSet<u32>>::new();
        facts::each_expr(self.system, &mut |part| {
            if let ExprKind::Unary(Unary::Payload(number), whole) = &part.kind
                && let Ty::Named(_) = whole.ty
            {
                payloads.entry(&whole.ty).or_default().insert(*number);
            }
        });
        let blocks = payloads.into_iter().map(|(ty, numbers)| {
            let methods = numbers.into_iter().map(|number| self.emit_getter_pair(ty, number));
            let bounds = self.generics_of([ty]).with_bounds();
            let ty = self.emit_type(ty);
            quote! {
                /// The payloads that change in place. Each caller knows the constructor.
                impl #bounds #ty { #(#methods)* }
            }
        });
        blocks.collect()
    }

    /// Generates the shared and the mutable getter for the payload of constructor `number` of `ty`.
    /// They panic on any other variant.
    fn emit_getter_pair(&self, ty: &Ty, number: u32) -> TokenStream {
        let Ty::Named(name) = ty else { panic!("the runtime has those of disjoint unions") };
        let all = self.system.constructors(name);
        let (constructor, payload) = all.get(number as usize).expect("its type declares it");
        let (variant, _) = self.emit_variant_path(ty, constructor);
        let otherwise = (all.len() > 1).then(|| quote!(else { unreachable!() }));
        let body = quote!(let #variant(it) = self #otherwise; it);
        let [shared, mutable] = self.getter_names(ty, number);
        let payload = self.emit_type(payload);
        quote! {
            #[inline(always)]
            fn #shared(&self) -> &#payload { #body }

            #[inline(always)]
            fn #mutable(&mut self) -> &mut #payload { #body }
        }
    }
}
