//! Generates a struct for each machine, with the types of its variables and the code that
//! constructs it.

use std::collections::BTreeSet;

use evc_ir::{Expr, ExprKind, StateVar, Trigger, Ty, VarId, visit};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use super::records::emit_field_entry;
use crate::rust::expressions::scope::Scope;
use crate::rust::machine_context::MachineContext;
use crate::rust::{emit_declaration_doc, emit_doc_lines, sanitise_comment_text, types};

impl MachineContext<'_> {
    /// Generates the type of the state variable `var`. A tuple whose components have names gets its
    /// own struct.
    fn emit_variable_type(self, id: VarId, var: &StateVar) -> TokenStream {
        match self.names.structs.get(id.index()) {
            Some(name) if self.has_own_struct(id) => {
                let generics = self.context.generics_of([&var.ty]);
                quote!(#name #generics)
            }
            _ => self.context.emit_type(&var.ty),
        }
    }

    /// Generates a struct for each tuple variable whose components have names. Skips the structs in
    /// `known`, and adds the new names to it.
    pub fn emit_state_structs(self, known: &mut BTreeSet<Ident>) -> TokenStream {
        let context = self.context;
        let structs = self.vars().filter(|(id, _)| self.has_own_struct(*id));
        let structs =
            structs.filter_map(|(id, var)| Some((id, var, self.names.structs.get(id.index())?)));
        let structs = structs.filter(|(_, _, name)| known.insert((*name).clone()));
        let structs = structs.map(|(id, var, name)| {
            let visible = self.is_public_variable(var).then(|| quote!(pub));
            let all = self.struct_fields(id);
            let fields = all.iter().zip(types::components(&var.ty)).map(|(field, ty)| {
                let ty = context.emit_type(ty);
                quote!(#visible #field: #ty)
            });
            let otherwise = format!("The state `{}`.", var.name);
            let doc = emit_declaration_doc(
                var.doc.as_deref(),
                &otherwise,
                &context.cite_location(var.span),
            );
            let generics = context.generics_of([&var.ty]);
            let declared = generics.with_bounds_and_defaults();
            let copy = types::is_copy(&var.ty).then(|| quote!(Copy,));
            quote! {
                #doc
                #[derive(Clone, #copy Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
                #visible struct #name #declared { #(#fields),* }

                evc_runtime::tuple!(#name #generics { #(#all),* });
            }
        });
        quote! { #(#structs)* }
    }

    /// Returns whether programs can read `var`, which is the case if it holds a named state of the
    /// root machine.
    fn is_public_variable(self, var: &StateVar) -> bool {
        self.is_root() && !var.parts.is_empty()
    }

    /// Generates the public getters through which programs read the typed states of a node.
    pub fn emit_state_accessors(self) -> TokenStream {
        let shown = || self.vars().filter(|(_, var)| self.is_public_variable(var));
        if shown().next().is_none() {
            return TokenStream::new();
        }
        let methods = shown().map(|(id, var)| {
            let doc =
                emit_doc_lines([
                    format!("The state `{}`.", sanitise_comment_text(&var.name)).as_str()
                ]);
            let method = self.names.accessors.get(id.index()).expect("each state has a method");
            let field = self.names.vars.get(id.index()).expect("each state has a field");
            let ty = self.emit_variable_type(id, var);
            quote!(#doc pub fn #method(&self) -> &#ty { &self.#field })
        });
        let bounds = self.context.generics().with_bounds();
        let node = self.emit_type();
        quote!(impl #bounds #node { #(#methods)* })
    }

    /// Generates the struct for the machine, with fields for its location, parameters, variables,
    /// groups and flags.
    pub fn emit_struct(self) -> TokenStream {
        let fields = self.vars().zip(&self.names.vars).map(|((id, var), name)| {
            let ty = self.emit_variable_type(id, var);
            quote!(#name: #ty)
        });
        let groups = self.groups().filter_map(|(id, name)| {
            let name = name?;
            let ty = self.emit_group_element_type(id);
            let key = match &self.spawned_kinds(id)[..] {
                [only] => self.context.machine(*only).emit_key_type(),
                _ => None,
            };
            let key = key.map(|key| quote!(, #key));
            Some(quote!(#name: Group<#ty #key>))
        });
        let constants = self.cached_param_results().into_iter().map(|(id, name)| {
            match &self.context.system[id].ty {
                Ty::Function(_, to) => {
                    let ty = self.context.emit_type(to);
                    quote!(#name: Constant<#ty>,)
                }
                _ => quote!(#name: bool,),
            }
        });
        let memberships =
            self.cached_memberships().into_iter().map(|(_, name)| quote!(#name: bool,));
        let halted = self.may_halt().then(|| quote!(halted: bool,));
        let begun = self.tests_first_event().then(|| quote!(begun: bool,));
        let log = self.context.emit_undo_type();
        let undo = self.undo_field().map(|name| quote!(#name: #log,));
        let generics = self.context.generics().with_bounds_and_defaults();
        let spec = self.context.spec_field_name();
        let spec_type = self.context.emit_spec_type();
        let (doc, visible) = match self.is_root() {
            true => {
                let name = sanitise_comment_text(&self.context.system.name);
                (Some(format!("A process of `{name}` at a location.")), Some(quote!(pub)))
            }
            // The name needs no explanation.
            false if self.names.ty == self.machine.name.as_str() => (None, None),
            false => (
                Some(format!("The machine `{}`.", sanitise_comment_text(&self.machine.name))),
                None,
            ),
        };
        let doc = emit_doc_lines(doc.as_deref());
        let name = &self.names.ty;
        quote! {
            #doc
            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
            #visible struct #name #generics {
                loc: Loc,
                #spec: #spec_type,
                #(#constants)*
                #(#memberships)*
                #halted
                #begun
                #(#fields,)*
                #(#groups,)*
                #undo
            }
        }
    }

    /// Returns whether the initial value of any variable reads another variable.
    fn has_dependent_initialisers(self) -> bool {
        let reads = |kind: &ExprKind| matches!(kind, ExprKind::When(_));
        self.vars()
            .filter_map(|(_, var)| var.init.as_ref())
            .any(|init| visit::any_subexpr(init, &reads))
    }

    /// Returns whether the machine may be absent at some locations.
    pub fn is_optional(self) -> bool {
        self.machine.placement.kind != ExprKind::Bool(true)
    }

    /// Returns whether constructing the machine may fail at run time.
    pub fn construction_may_fault(self) -> bool {
        let starts = self.machine.vars.iter().filter_map(|var| var.init.as_ref());
        starts.chain([&self.machine.placement]).any(|start| self.context.facts.may_fault(start))
    }

    /// Generates the construction of the machine as a struct literal of type `ty`. Returns the
    /// statements that must precede it, and the literal. The statements return `none` if the
    /// machine is not placed at the location.
    fn emit_construction(self, ty: &TokenStream, none: &TokenStream) -> (TokenStream, TokenStream) {
        let scope = Scope::of_constructor(self);
        let spec = self.context.spec_field_name();
        let placement = &self.machine.placement;
        let guard = match &placement.kind {
            ExprKind::Bool(true) => TokenStream::new(),
            ExprKind::Let(..) => {
                let present = scope.emit_value(placement);
                quote! {
                    let present = #present;
                    if !present { return #none; }
                }
            }
            _ => {
                let negated = scope.emit_plain_not(placement);
                quote! { if #negated { return #none; } }
            }
        };
        let values = self.vars().map(|(id, var)| {
            let init = self.emit_state_value(id, &scope, var.init.as_ref()?);
            // A struct determines its own type, but not its type arguments.
            let is_open = !self.has_struct(id) || types::is_generic(self.context.system, &var.ty);
            let ty = is_open.then(|| self.emit_variable_type(id, var));
            Some((ty.map(|ty| quote!(: #ty)), init))
        });
        let values = self.names.vars.iter().zip(values);
        let memberships = self.cached_memberships();
        // If an initial value reads another variable, all are defined as locals first.
        let named = self.has_dependent_initialisers() || !memberships.is_empty();
        let (defined, fields): (Vec<_>, Vec<_>) = values
            .map(|(name, init)| match init {
                Some((ty, init)) if named => (quote!(let #name #ty = #init;), quote!(#name)),
                Some((_, init)) => (quote!(), quote!(#name: #init)),
                None => (quote!(), quote!(#name)),
            })
            .unzip();
        let groups = self.group_fields().into_iter().map(|name| quote!(#name: Group::new()));
        let halted = self.may_halt().then(|| quote!(halted: false,));
        let begun = self.tests_first_event().then(|| quote!(begun: false,));
        let constants = self.cached_param_results().into_iter().map(|(id, name)| {
            let param = self.context.names.params.get(id.index());
            match &self.context.system[id].ty {
                Ty::Function(..) => quote!(#name: Constant::new(#spec.#param.call(loc)),),
                _ => quote!(#name: #spec.#param.contains(&loc),),
            }
        });
        let memberships = memberships.into_iter().map(|(id, name)| {
            let var = self.names.vars.get(id.index());
            quote!(#name: #var.contains(&loc),)
        });
        let log = &self.context.names.undo;
        let undo = self.undo_field().map(|name| quote!(#name: #log::new(),));
        let made = quote! {
            #ty {
                loc,
                #spec: #spec.clone(),
                #(#constants)* #(#memberships)* #halted #begun #(#fields,)* #(#groups,)*
                #undo
            }
        };
        (quote!(#guard #(#defined)*), made)
    }

    /// Generates the public function `at`, which returns the process for a location.
    pub fn emit_at_function(self) -> TokenStream {
        let (before, made) = self.emit_construction(&quote!(Node), &quote!(Ok(None)));
        let offer = self.machine.action_with_trigger(Trigger::Offer);
        let doc = emit_doc_lines([
            "What to install at a location; `None` where the specification puts nothing.",
            "",
            "# Errors",
            match offer {
                None => "A fault while the placement or the initial state is computed.",
                Some(_) => "A fault in the placement, the initial state or the first offers.",
            },
        ]);
        let bounds = self.context.generics().with_bounds();
        let given = self.context.params_generics();
        let ty = self.emit_type();
        let spec = self.context.emit_spec_definition();
        let offer = offer.map(|_| quote!(node.offer(&mut Effects::new())?;));
        quote! {
            #doc
            pub fn at #bounds (
                params: &Fixed<Params #given>,
                loc: Loc,
            ) -> Result<Option<#ty>, Fault> {
                #spec
                #before
                let node = #made;
                #offer
                Ok(Some(node))
            }
        }
    }

    /// Generates the function `new` of a spawned machine. It returns an `Option` if the machine may
    /// be absent, and a `Result` if it may fail.
    pub fn emit_constructor(self) -> TokenStream {
        let optional = self.is_optional();
        let faults = self.construction_may_fault();
        let none = if faults { quote!(Ok(None)) } else { quote!(None) };
        let (before, made) = self.emit_construction(&quote!(Self), &none);
        let (ty, made) = match (optional, faults) {
            (true, true) => {
                let made = quote!(let machine = #made; Ok(Some(machine)));
                (quote!(Result<Option<Self>, Fault>), made)
            }
            (true, false) => (quote!(Option<Self>), quote!(let machine = #made; Some(machine))),
            (false, true) => {
                (quote!(Result<Self, Fault>), quote!(let machine = #made; Ok(machine)))
            }
            (false, false) => (quote!(Self), made),
        };
        let args = self.vars().zip(&self.names.vars).filter(|((_, var), _)| var.init.is_none());
        let args: Vec<_> = args
            .map(|((_, var), name)| {
                let ty = self.context.emit_type(&var.ty);
                quote!(#name: #ty)
            })
            .collect();
        let doc = optional.then_some("`None` where the specification puts nothing.");
        let doc = emit_doc_lines(doc);
        let spec = self.context.spec_field_name();
        let spec_type = self.context.emit_spec_type();
        quote! {
            #doc
            fn new(#spec: &#spec_type, loc: Loc, #(#args),*) -> #ty {
                #before
                #made
            }
        }
    }

    /// Generates `value` as the complete value of the state variable `id`. A tuple is converted to
    /// the variable's own struct, if it has one.
    pub fn emit_state_value(self, id: VarId, scope: &Scope<'_>, value: &Expr) -> TokenStream {
        if !self.has_own_struct(id) {
            return scope.emit_inferred_value(value);
        }
        let name = self.struct_name(id);
        let fields = self.struct_fields(id);
        match &value.kind {
            ExprKind::Tuple(parts) => {
                let fields = fields
                    .iter()
                    .zip(parts)
                    .map(|(field, part)| emit_field_entry(field, scope.emit_inferred_value(part)));
                quote!(#name { #(#fields),* })
            }
            _ => {
                let value = scope.emit_value(value);
                quote! {{
                    let (#(#fields),*) = #value;
                    #name { #(#fields),* }
                }}
            }
        }
    }

    /// Generates a reference to each variable and then to each group, for inspecting the state.
    pub fn emit_state_references(self) -> Vec<TokenStream> {
        let vars = self.names.vars.iter().map(|name| quote!(&self.#name));
        let groups = self.groups().map(|(_, name)| match name {
            Some(name) => quote!(&self.#name),
            None => quote!(&Value::list([])),
        });
        vars.chain(groups).collect()
    }

    /// Generates the method `state`, which returns each variable and group as a named `Value` for
    /// inspection.
    pub fn emit_state_method(self) -> TokenStream {
        let vars = self.machine.vars.iter().map(|var| var.name.as_str());
        let names = vars.chain(self.machine.groups.iter().map(|group| group.name.as_str()));
        let rows =
            names.zip(self.emit_state_references()).map(|(name, part)| quote!((#name, #part)));
        quote! {
            fn state(&self) -> Vec<(String, Value)> {
                shown::state([#(#rows),*])
            }
        }
    }
}
