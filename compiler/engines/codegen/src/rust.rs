//! The Rust back end: assembles the sections of a module.

mod actions;
mod aliases;
mod alike;
mod changes;
mod choices;
mod comparisons;
mod constants;
mod copies;
mod data;
mod displaced;
mod docs;
mod event;
mod exprs;
mod facts;
mod functions;
mod generics;
mod handlers;
mod iterators;
mod library;
mod lints;
mod lists;
mod literals;
mod locals;
mod lvalue;
mod machine;
mod machine_context;
mod messages;
mod names;
mod node;
mod old_entries;
mod options;
mod order;
mod params;
mod parts;
mod print;
mod procedures;
mod records;
mod refusal;
mod rollback;
mod saves;
mod scope;
mod shared;
mod slices;
mod spawned;
mod spec;
mod step;
mod storage;
mod sublists;
mod types;
mod undo;
mod updates;
mod words;

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use evc_base::{Diagnostic, SourceMap, Span};
use evc_ir::in_place::Reach;
use evc_ir::storage::Storage;
use evc_ir::{System, Ty, validated};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use copies::Copies;
use displaced::Displaced;
use docs::{docs, documentation, printable};
use facts::Facts;
use names::Names;
use saves::Saves;

/// The data that every section needs.
struct Context<'a> {
    system: &'a System,
    sources: &'a SourceMap,
    facts: Facts,
    names: Names,
    saves: Saves,
    /// How states are stored; `None` for a runtime that has no data folders.
    storage: Option<Storage>,
    /// Whether the runtime lets other versions take over states.
    has_upgrades: bool,
    /// Whether the runtime's schemas can say what clients may send.
    has_inputs: bool,
    /// Whether the runtime's schemas can describe the values of type parameters.
    has_codecs: bool,
    /// Whether the runtime has the methods of options and sets, and dereferences signed values.
    has_shorthands: bool,
    /// Whether the runtime can cut lists, change bags in place, and compare the values of type
    /// parameters anywhere inside a key.
    has_revision_3: bool,
    /// Whether the optional passes have removed the code that lints would report.
    is_simplified: bool,
    /// The declared types that have taken their names back.
    reinstated: Vec<Displaced>,
    used: Used,
}

/// The auxiliary items to which the code generated so far refers.
#[derive(Default)]
struct Used {
    site: Cell<bool>,
    aliases: RefCell<BTreeSet<Ident>>,
    constants: RefCell<BTreeSet<usize>>,
    cryptographic_types: RefCell<BTreeSet<&'static str>>,
    copies: Copies,
}

/// The text of a module, with the notes about it.
pub struct NotedModule {
    /// The text of a file that is the module.
    pub text: String,
    /// A note for each place at which an event copies a whole list or bag of the state.
    pub copies: Vec<Diagnostic>,
}

/// A system that [`generate`] has accepted, ready to be printed as Rust.
pub struct Rust<'a> {
    /// The system that decides the public types.
    usual: Context<'a>,
    in_place: Option<Box<Transform<'a>>>,
}

/// A function from the usual system to one that keeps the functions of the text.
type Transform<'a> = dyn Fn(&System) -> System + 'a;

/// Checks that a system can be expressed in Rust. `sources` are the texts to which its source
/// locations refer.
///
/// # Errors
/// Everything that Rust cannot express yet, each with its source location. The interpreter can run
/// these constructs.
pub fn generate<'a>(
    system: &'a System,
    sources: &'a SourceMap,
) -> Result<Rust<'a>, Vec<Diagnostic>> {
    let refusals = refusal::refusals(system);
    if refusals.is_empty() {
        Ok(Rust { usual: Context::new(system, sources, None), in_place: None })
    } else {
        Err(refusals)
    }
}

impl<'a> Rust<'a> {
    /// Makes the code keep the functions of the text, and [update in place](evc_ir::in_place).
    /// `transform` needs the text, which this crate does not know. It runs when code is printed.
    #[must_use]
    pub fn in_place(self, transform: impl Fn(&System) -> System + 'a) -> Self {
        Self { in_place: Some(Box::new(transform)), ..self }
    }

    fn with_context<T>(&self, write: impl FnOnce(&Context<'_>) -> T) -> T {
        let usual = &self.usual;
        let system = match &self.in_place {
            Some(transform) if usual.is_simplified => transform(usual.system),
            _ => return write(usual),
        };
        // A kept function may have code that Rust cannot express, and that is dead wherever the
        // function is inlined.
        let system =
            if refusal::refusals(&system).is_empty() { system } else { usual.system.clone() };
        let reach = usual.reach();
        let system = &validated::in_place(&validated::normalised(system, reach), reach);
        let mut context = Context::new(system, usual.sources, Some(usual));
        context.reinstate(usual.reinstated.clone());
        let Context { facts, names, saves, storage, reinstated, used, .. } = context;
        let storage = usual.storage.as_ref().and(storage);
        write(&Context { system, facts, names, saves, storage, reinstated, used, ..*usual })
    }

    /// Gives each declared type its name, also if the body of a message would take it first. But
    /// programs know the names of an `existing` module, so they stay if it has such a body.
    #[must_use]
    pub fn with_declared_names(mut self, existing: &str) -> Self {
        let mut displaced = self.usual.displaced();
        displaced.retain(|Displaced { numbered, .. }| {
            let words = Vec::from_iter(existing.split([' ', '<', '\n']));
            let declares =
                |pair: &[&str]| matches!(pair, ["struct" | "enum", name] if numbered == name);
            !words.windows(2).any(declares)
        });
        self.usual.reinstate(displaced);
        self
    }

    /// A sentence about each declared type that has not got its name.
    pub fn name_warnings(&self) -> Vec<String> {
        let warning = |Displaced { declared, own, numbered }| {
            format!(
                "the type `{declared}` is `{numbered}` in Rust, because `{own}` is a record or a \
                 state without a declaration; declare that type with another name to free `{own}`"
            )
        };
        self.usual.displaced().into_iter().map(warning).collect()
    }

    /// Leaves out the methods that store states, which the oldest runtime does not know.
    #[must_use]
    pub fn without_storage(self) -> Self {
        Self { usual: Context { storage: None, ..self.usual }, ..self }
    }

    /// Leaves out the description of states, which older runtimes do not know. The specification
    /// must have no `carry`.
    #[must_use]
    pub fn without_upgrades(self) -> Self {
        Self { usual: Context { has_upgrades: false, ..self.usual }, ..self }
    }

    /// Leaves out what clients may send, which the schemas of older runtimes cannot say.
    #[must_use]
    pub fn without_inputs(self) -> Self {
        Self { usual: Context { has_inputs: false, ..self.usual }, ..self }
    }

    /// Leaves out the shorthands for options, sets and signed values, which came with revision 2 of
    /// the runtime.
    #[must_use]
    pub fn without_shorthands(self) -> Self {
        Self { usual: Context { has_shorthands: false, ..self.usual }, ..self }
    }

    /// Leaves out the functions that came with revision 3 of the runtime: those for sublists, for
    /// bags, and for keys with type parameters.
    #[must_use]
    pub fn without_revision_3(self) -> Self {
        Self { usual: Context { has_revision_3: false, ..self.usual }, ..self }
    }

    /// Leaves out the codecs of type parameters, which the schemas of older runtimes do not have.
    #[must_use]
    pub fn without_codecs(self) -> Self {
        Self { usual: Context { has_codecs: false, ..self.usual }, ..self }
    }

    /// Makes the text of the module allow the lints about needless code, for a system that was
    /// lowered without the optional passes.
    #[must_use]
    pub fn unsimplified(self) -> Self {
        Self { usual: Context { is_simplified: false, ..self.usual }, ..self }
    }

    /// The text of a file that is the module.
    pub fn module(&self) -> String {
        self.with_context(|context| context.module_file())
    }

    /// Returns the same text, with the copies of collections that its events make.
    pub fn noted_module(&self) -> NotedModule {
        self.with_context(|context| {
            let text = context.module_file();
            NotedModule { text, copies: context.copy_notes() }
        })
    }

    /// The text of the module's items, for `include!`.
    pub fn items(&self) -> String {
        self.with_context(|context| {
            let mut module = context.module();
            lints::allow_on_items(context.lints(), &mut module);
            format!("{}\n{}", context.preamble("//"), context.printed(module))
        })
    }

    /// The types of signatures and digests that the module uses. The oldest runtimes lack them.
    pub fn cryptographic_types(&self) -> BTreeSet<&'static str> {
        self.with_context(|context| {
            context.module();
            context.used.cryptographic_types.take()
        })
    }

    /// The module's items as tokens, for macros.
    pub fn tokens(&self) -> TokenStream {
        self.items().parse().expect("the text is Rust")
    }

    /// The declaration of the specification's program, for code in which the specification is the
    /// module `spec`.
    pub fn declaration(&self) -> String {
        node::declaration(
            self.usual.system,
            self.usual.has_computed_headers(),
            self.usual.type_params().next().is_some(),
        )
    }
}

impl<'a> Context<'a> {
    /// The context of a system. Its module has all types and the stored states of `usual`.
    fn new(system: &'a System, sources: &'a SourceMap, usual: Option<&Context<'_>>) -> Self {
        let original = usual.map_or(system, |usual| usual.system);
        let storage = Storage::of(original, sources).for_variant(original, system);
        let usual = usual.map(|usual| &usual.facts);
        let facts = Facts::new(system, sources, &storage.carries, usual);
        let names = Names::new(system, &facts, original, usual.unwrap_or(&facts));
        let mut context = Self {
            system,
            sources,
            facts,
            names,
            saves: Saves::of(system),
            storage: Some(storage),
            has_upgrades: true,
            has_inputs: true,
            has_codecs: true,
            has_shorthands: true,
            has_revision_3: true,
            is_simplified: true,
            reinstated: Vec::new(),
            used: Used::default(),
        };
        let machines = context.machines().into_iter();
        context.names.merged = machines.map(|it| (it.id, it.merged_methods())).collect();
        context
    }

    /// Returns the places and edits for which the runtime has methods.
    fn reach(&self) -> Reach {
        if !self.has_shorthands {
            Reach::DataTypes
        } else if self.has_revision_3 {
            Reach::All
        } else {
            Reach::Entries
        }
    }

    fn module_file(&self) -> String {
        let allowance = lints::allowance(self.lints());
        let items = self.printed(self.module());
        format!("{}\n#![{allowance}]\n\n{items}", self.preamble("//!"))
    }

    /// The comment at the beginning of the file. It is plain text, because comments are not tokens.
    fn preamble(&self, sign: &str) -> String {
        let name = printable(&self.system.name);
        let file = printable(&self.system.file);
        format!(
            "{sign} The specification `{name}` as a state machine without I/O.\n{sign}\n\
             {sign} Generated by evc from `{file}`: change that file, not this one.\n"
        )
    }

    fn lints(&self) -> &'static str {
        if self.has_entry_places() {
            lints::INDEXING
        } else if self.is_simplified {
            lints::USUAL
        } else {
            lints::UNSIMPLIFIED
        }
    }

    fn printed(&self, module: syn::File) -> String {
        print::module(module, &[("params", self.params_table()), ("schema", self.schema_table())])
    }

    /// The items of the module.
    fn module(&self) -> syn::File {
        let machines = self.machines();
        let root = self.root();
        let spawned = machines.iter().filter(|machine| !machine.is_root());
        let mut known = BTreeSet::new();
        let state_types = machines.iter().map(|machine| machine.state_types(&mut known));
        let state_types: Vec<_> = state_types.collect();
        let declarations = machines.iter().map(|machine| {
            let declaration = machine.declaration();
            let groups = machine.group_types();
            quote!(#declaration #groups)
        });
        let spawned = spawned.map(|machine| {
            let actions = machine.actions();
            let spawned = machine.spawned();
            let load = machine.spawned_load();
            quote!(#actions #load #spawned)
        });
        let sections = [
            quote!(#(#state_types)*),
            quote!(#(#declarations)*),
            root.undo_log(),
            root.accessors(),
            root.actions(),
            root.process(),
            root.generator(),
            self.instances(),
            quote!(#(#spawned)*),
            self.event().unwrap_or_default(),
            self.functions(),
            self.payload_getters(),
            self.old_entries(),
        ];
        let given = [self.params(), self.data_types(), self.records()];
        let messages = [self.messages(), self.schema()];
        let aliases = [self.aliases(), self.numbered_aliases()];
        let constants = self.constants();
        let file = self.system.file.as_str();
        let site = self.used.site.get().then(|| {
            quote! {
                /// A place in the specification, for faults.
                #[inline(always)]
                const fn site(line: u32, column: u32) -> Site {
                    Site::new(#file, line, column)
                }
            }
        });
        // The glob fits every version of the runtime, and the specification's types can hide it.
        print::items(quote! {
            use evc_runtime::*;

            #site #constants #(#given)* #(#aliases)* #(#messages)* #(#sections)*
        })
    }

    /// The trait through which `program!` finds the module's types for a tuple of type arguments.
    /// Each of these types takes only the arguments that it needs.
    fn instances(&self) -> TokenStream {
        let all = self.generics();
        let types = &all.0;
        if types.is_empty() {
            return TokenStream::new();
        }
        let bounds = all.bounded();
        let params = self.params_generics();
        let messages = self.generics_of([&Ty::Msg]);
        quote! {
            #[doc(hidden)]
            pub trait ForTypeParameters {
                type Params;
                type Messages;
                type Node;
            }

            impl #bounds ForTypeParameters for (#(#types,)*) {
                type Params = Params #params;
                type Messages = Messages #messages;
                type Node = Node #all;
            }
        }
    }

    /// The expression for a fault's `Site`; it names the file only if that is not the
    /// specification's. A site in the library is left unknown: the caller of the library function
    /// fills in the site of the call.
    fn site(&self, span: Span) -> TokenStream {
        let Some((file, position)) = self.sources.cited(span) else {
            return quote!(Site::UNKNOWN);
        };
        let line = proc_macro2::Literal::u32_unsuffixed(position.line);
        let column = proc_macro2::Literal::u32_unsuffixed(position.column);
        if file != self.system.file {
            return quote!(Site::new(#file, #line, #column));
        }
        self.used.site.set(true);
        quote!(site(#line, #column))
    }

    /// The runtime's type `Signed` or `Digest`, whose use is recorded.
    fn cryptographic_type(&self, name: &'static str) -> TokenStream {
        self.used.cryptographic_types.borrow_mut().insert(name);
        let name = quote::format_ident!("{name}");
        quote!(#name)
    }

    /// The name of the file that contains a source location, without directories.
    fn file(&self, span: Span) -> &str {
        let name = &self.sources.source(span.file).name;
        name.rsplit(['/', '\\']).next().unwrap_or(name)
    }

    /// `file:line` of a source location, for documentation.
    fn cite(&self, span: Span) -> String {
        format!("`{}:{}`", printable(self.file(span)), self.sources.position(span).line)
    }
}
