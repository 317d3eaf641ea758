//! Generates the code with which a node writes its state to disk and reads it back. The format is
//! that of [`evc_ir::storage`], so interpreted and generated nodes can open each other's data
//! directories.

use evc_ir::storage::Storage;
use evc_ir::{GroupId, LocalId};
use proc_macro2::{Literal, TokenStream};
use quote::quote;

use crate::rust::machine_context::MachineContext;

impl MachineContext<'_> {
    /// Generates the root machine's methods `storage`, `save`, `restore` and `carry`, as far as the
    /// state can be stored.
    pub fn emit_storage_methods(self) -> TokenStream {
        let storage = &self.context.storage;
        let behaviour: Literal = format!("0x{:032x}", storage.behaviour)
            .parse()
            .expect("a hexadecimal number is a literal");
        let described = self.emit_described_call(storage);
        let parts = match &storage.shape {
            Ok(parts) => parts,
            Err(why) => {
                return quote! {
                    fn storage(&self) -> saved::Storage {
                        saved::Storage::none(#behaviour, #why) #described
                    }
                };
            }
        };
        let types: Vec<_> = self.context.type_params().map(|(_, name)| name).collect();
        let constructor = match &types[..] {
            [] => quote!(new),
            types => quote!(typed::<(#(#types,)*)>),
        };
        // If a machine has no field for a flag, a constant is stored instead.
        let (begun, first) = if self.tests_first_event() {
            (quote!(&self.begun), quote!(begun: saved::load(input)?,))
        } else {
            (quote!(&true), TokenStream::new())
        };
        let (halted, stop) = if self.may_halt() {
            (quote!(&self.halted), quote!(halted: saved::load(input)?,))
        } else {
            (quote!(&false), TokenStream::new())
        };
        let skipped = |is_there: bool| (!is_there).then(|| quote!(input.take_bool()?;));
        let no_first = skipped(self.tests_first_event());
        let no_stop = skipped(self.may_halt());
        let written = self.emit_fields_to_save();
        let read = self.emit_field_loads();
        let spec = self.context.spec_field_name();
        let shared = (!self.group_fields().is_empty()).then(|| quote!(let #spec = &self.#spec;));
        // A flag without a field can be skipped only before the fields are read.
        let begins = match (&no_first, &no_stop) {
            (None, Some(_)) => quote!(let begun = saved::load(input)?; #no_stop),
            _ => quote!(#no_first #no_stop),
        };
        let first = if no_first.is_none() && no_stop.is_some() { quote!(begun,) } else { first };
        let carry = self.emit_carry_method(storage);
        quote! {
            fn storage(&self) -> saved::Storage {
                saved::Storage::#constructor(#behaviour, &[#(#parts),*]) #described
            }

            fn save(&self, out: &mut Vec<u8>) {
                saved::save([#begun, #halted, #(#written),*], out);
            }

            fn restore(&mut self, input: &mut wire::Reader<'_>) -> Result<(), wire::WireError> {
                #shared
                #begins
                *self = Self { #first #stop #(#read,)* ..self.clone() };
                Ok(())
            }

            #carry
        }
    }

    /// Generates the call `.described(…)`, which describes the stored state for upgrades.
    fn emit_described_call(self, storage: &Storage) -> TokenStream {
        let lines = &storage.description;
        let codecs = self.context.type_params().map(|(parameter, rust)| {
            let parameter = parameter.as_str();
            quote!(upgrade::Codec::of::<#rust>(#parameter))
        });
        quote!(.described(&[#(#lines),*], &[#(#codecs),*]))
    }

    /// Generates the method `carry`, which calls the functions that convert old values in an
    /// upgrade. Returns `None` if there are no such functions.
    fn emit_carry_method(self, storage: &Storage) -> Option<TokenStream> {
        let context = self.context;
        let arms = storage.carries.iter().enumerate().map(|(number, id)| {
            let number = Literal::usize_unsuffixed(number);
            let known = context.facts.function(*id);
            let name = context.names.functions.get(id.index());
            let receiver = known.is_method.then(|| quote!(self.spec.));
            let is_slice = context.facts.slices(*id).is_slice(LocalId(1));
            let is_lent = is_slice || context.facts.borrowed_params_of(*id).contains(&LocalId(1));
            let borrows = is_lent.then(|| quote!(&));
            let faults = known.faults.then(|| quote!(?));
            let function = &context.system[*id];
            let old =
                context.emit_type(&function.locals.get(1).expect("it takes the old value").ty);
            let new = context.emit_type(&function.body.ty);
            let call = quote!(#receiver #name(self.loc, #borrows upgrade::argument::<#old>(old)));
            quote!(#number => Ok(<#new as Datum>::to_value(&#call #faults)),)
        });
        (!storage.carries.is_empty()).then(|| {
            quote! {
                fn carry(&self, number: usize, old: &Value) -> Result<Value, Fault> {
                    match number {
                        #(#arms)*
                        _ => unreachable!("the description has no other `carry`"),
                    }
                }
            }
        })
    }

    /// Generates the method `save` of a spawned machine, if its state is stored.
    pub fn emit_spawned_save(self) -> Option<TokenStream> {
        let number = self.storage_tag()?;
        let written = self.emit_fields_to_save();
        Some(quote! {
            fn save(&self, out: &mut Vec<u8>) {
                wire::put_variant(#number, out);
                saved::save([&self.loc, #(#written),*], out);
            }
        })
    }

    /// Generates the function `restored`, which reads a spawned machine from a stored state, if its
    /// state is stored.
    pub fn emit_spawned_restore(self) -> Option<TokenStream> {
        self.storage_tag()?;
        let bounds = self.context.generics().with_bounds();
        let ty = self.emit_type();
        let read = self.emit_field_loads();
        let halted = self.may_halt().then(|| quote!(halted: false,));
        let begun = self.tests_first_event().then(|| quote!(begun: true,));
        let spec = self.context.spec_field_name();
        let spec_type = self.context.emit_spec_type();
        Some(quote! {
            impl #bounds #ty {
                fn restored(
                    #spec: &#spec_type,
                    input: &mut wire::Reader<'_>,
                ) -> Result<Self, wire::WireError> {
                    let loc = input.take_loc()?;
                    Ok(Self { loc, #spec: #spec.clone(), #halted #begun #(#read,)* })
                }
            }
        })
    }

    /// Returns the tag that identifies this kind of machine in stored states, or `None` if it is
    /// not stored.
    fn storage_tag(self) -> Option<Literal> {
        let storage = Some(&self.context.storage).filter(|storage| storage.shape.is_ok())?;
        storage.kinds.iter().position(|id| *id == self.id).map(Literal::usize_unsuffixed)
    }

    /// Generates a reference to each variable and group, as the list of values to save.
    fn emit_fields_to_save(self) -> Vec<TokenStream> {
        let fields = self.names.vars.iter().chain(self.group_fields());
        fields.map(|name| quote!(&self.#name)).collect()
    }

    /// Generates a field initialiser for each variable and group that reads its stored value from
    /// `input`.
    fn emit_field_loads(self) -> Vec<TokenStream> {
        let vars = self.names.vars.iter().map(|name| quote!(#name: saved::load(input)?));
        let groups = self.groups().filter_map(|(id, name)| Some((name?, self.emit_group_load(id))));
        vars.chain(groups.map(|(name, read)| quote!(#name: #read))).collect()
    }

    /// Generates the expression that reads the machines of the group `id` from `input`.
    fn emit_group_load(self, id: GroupId) -> TokenStream {
        let kinds = self.spawned_kinds(id);
        let spec = self.context.spec_field_name();
        let arms = kinds.iter().filter_map(|kind| {
            let machine = self.context.machine(*kind);
            let number = machine.storage_tag()?;
            let name = &machine.names.ty;
            let variant = self.emit_group_variant(id, *kind).map(|variant| quote!(.map(#variant)));
            Some(quote!(#number => #name::restored(#spec, input) #variant,))
        });
        quote! {
            Group::load(input, |kind, input| match kind {
                #(#arms)*
                other => Err(wire::WireError::UnknownVariant(other)),
            })?
        }
    }
}
