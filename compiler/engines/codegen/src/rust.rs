//! The Rust back end: assembles the sections of a module.
//!
//! `items` generates declarations, `expressions` the code that computes values, and `updates` the
//! code that changes the state or rolls it back. The other modules have the analyses, names and
//! printing that all three share.

mod docs;
mod expressions;
mod facts;
mod items;
mod lints;
mod machine_context;
mod names;
mod options;
mod order;
mod print;
mod refusal;
mod slices;
mod types;
mod updates;

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use evc_base::{Diagnostic, SourceMap, Span};
use evc_ir::storage::Storage;
use evc_ir::{System, Ty, validated};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use docs::{emit_declaration_doc, emit_doc_lines, sanitise_comment_text};
use facts::Facts;
use names::Names;
use updates::copies::Copies;
use updates::saves::Saves;

/// The input, analysis results and options that are needed to generate any section of the module.
struct Context<'a> {
    system: &'a System,
    sources: &'a SourceMap,
    facts: Facts,
    names: Names,
    saves: Saves,
    storage: Storage,
    /// Whether the optional passes have removed the code that lints would report.
    is_simplified: bool,
    used: Used,
}

/// The auxiliary items to which the code generated so far refers.
#[derive(Default)]
struct Used {
    site: Cell<bool>,
    aliases: RefCell<BTreeSet<Ident>>,
    constants: RefCell<BTreeSet<usize>>,
    copies: Copies,
}

/// The source code of a generated module, with notes about the collections that it copies.
pub struct NotedModule {
    /// The source code of the module, as a complete file.
    pub text: String,
    /// A note for each source location at which an event copies a whole list or bag of the state.
    pub copies: Vec<Diagnostic>,
}

/// A system that [`generate`] has accepted, ready to be printed as Rust.
pub struct Rust<'a> {
    /// The context of the system as it was passed to `generate`. It determines the public types.
    usual: Context<'a>,
    in_place: Option<Box<Transform<'a>>>,
}

/// A function that turns a system into a variant in which the specification's functions are kept
/// rather than inlined.
type Transform<'a> = dyn Fn(&System) -> System + 'a;

/// Checks that `system` can be expressed in Rust, and returns a generator for it. `sources` are the
/// files to which its source locations refer.
///
/// # Errors
/// Returns a diagnostic for each construct that Rust cannot express yet. The interpreter can run
/// these constructs.
pub fn generate<'a>(
    system: &'a System,
    sources: &'a SourceMap,
) -> Result<Rust<'a>, Vec<Diagnostic>> {
    let refusals = refusal::find_unsupported_constructs(system);
    if refusals.is_empty() {
        Ok(Rust { usual: Context::new(system, sources, None), in_place: None })
    } else {
        Err(refusals)
    }
}

impl<'a> Rust<'a> {
    /// Makes the generated code keep the specification's functions, and [update in
    /// place](evc_ir::in_place). The caller supplies `transform` because it needs the
    /// specification, which this crate does not have. It runs when code is printed.
    #[must_use]
    pub fn in_place(self, transform: impl Fn(&System) -> System + 'a) -> Self {
        Self { in_place: Some(Box::new(transform)), ..self }
    }

    /// Calls `write` with the context from which code is generated: that of the in-place variant if
    /// one was requested and the system is simplified, and otherwise the original context.
    fn with_context<T>(&self, write: impl FnOnce(&Context<'_>) -> T) -> T {
        let usual = &self.usual;
        let system = match &self.in_place {
            Some(transform) if usual.is_simplified => transform(usual.system),
            _ => return write(usual),
        };
        // A function that is kept may contain code that Rust cannot express, but that is dead
        // wherever the function is inlined. In that case, fall back to the original system.
        let system = if refusal::find_unsupported_constructs(&system).is_empty() {
            system
        } else {
            usual.system.clone()
        };
        let system = &validated::updating_in_place(&validated::normalised(system));
        write(&Context::new(system, usual.sources, Some(usual)))
    }

    /// Makes the module allow the lints about unused code. Use this for a system that was lowered
    /// without the optional passes.
    #[must_use]
    pub fn unsimplified(self) -> Self {
        Self { usual: Context { is_simplified: false, ..self.usual }, ..self }
    }

    /// Returns the source code of the module, as a complete file.
    pub fn module(&self) -> String {
        self.with_context(|context| context.print_module_file())
    }

    /// Returns the source code of the module, with a note for each place where an event copies a
    /// collection of the state.
    pub fn noted_module(&self) -> NotedModule {
        self.with_context(|context| {
            let text = context.print_module_file();
            NotedModule { text, copies: context.copy_notes() }
        })
    }

    /// Returns the source code of the module's items, for use with `include!`.
    pub fn items(&self) -> String {
        self.with_context(|context| {
            let mut module = context.emit_module();
            lints::allow_on_items(context.allowed_lints(), &mut module);
            format!("{}\n{}", context.header_comment("//"), context.print_items(module))
        })
    }

    /// The module's items as tokens, for macros.
    pub fn tokens(&self) -> TokenStream {
        self.items().parse().expect("the text is Rust")
    }
}

impl<'a> Context<'a> {
    /// Analyses `system` and names its items. If `system` is a variant, `usual` is the context of
    /// the original, whose types and stored form of states are kept.
    fn new(system: &'a System, sources: &'a SourceMap, usual: Option<&Context<'_>>) -> Self {
        let original = usual.map_or(system, |usual| usual.system);
        let storage = Storage::describe(original, sources).for_variant(original, system);
        let usual = usual.map(|usual| &usual.facts);
        let facts = Facts::new(system, sources, &storage.carries, usual);
        let names = Names::new(system, &facts, original, usual.unwrap_or(&facts));
        let mut context = Self {
            system,
            sources,
            facts,
            names,
            saves: Saves::of_system(system),
            storage,
            is_simplified: true,
            used: Used::default(),
        };
        let machines = context.reachable_machines().into_iter();
        context.names.merged = machines.map(|it| (it.id, it.name_merged_methods())).collect();
        context
    }

    /// Returns the source file of the module: header comment, lint attribute and items.
    fn print_module_file(&self) -> String {
        let allowance = lints::allow_attribute_text(self.allowed_lints());
        let items = self.print_items(self.emit_module());
        format!("{}\n#![{allowance}]\n\n{items}", self.header_comment("//!"))
    }

    /// Returns the comment at the top of the file, with `sign` (`//` or `//!`) before each line.
    /// The result is plain text, because comments are not tokens.
    fn header_comment(&self, sign: &str) -> String {
        let name = sanitise_comment_text(&self.system.name);
        let file = sanitise_comment_text(&self.system.file);
        format!(
            "{sign} The specification `{name}` as a state machine without I/O.\n{sign}\n\
             {sign} Generated by evc from `{file}`: change that file, not this one.\n"
        )
    }

    /// Returns the comma-separated list of lints that the module must allow.
    fn allowed_lints(&self) -> &'static str {
        if self.has_entry_places() {
            lints::INDEXING
        } else if self.is_simplified {
            lints::USUAL
        } else {
            lints::UNSIMPLIFIED
        }
    }

    /// Formats `module` as source code, with one line for each row of the parameter and schema
    /// tables.
    fn print_items(&self, module: syn::File) -> String {
        print::format_module(
            module,
            &[("params", self.params_table()), ("schema", self.schema_table())],
        )
    }

    /// Generates all items of the module as a syntax tree.
    fn emit_module(&self) -> syn::File {
        let machines = self.reachable_machines();
        let root = self.root_machine();
        let spawned = machines.iter().filter(|machine| !machine.is_root());
        let mut known = BTreeSet::new();
        let state_types = machines.iter().map(|machine| machine.emit_state_structs(&mut known));
        let state_types: Vec<_> = state_types.collect();
        let declarations = machines.iter().map(|machine| {
            let declaration = machine.emit_struct();
            let groups = machine.emit_group_enums();
            quote!(#declaration #groups)
        });
        let spawned = spawned.map(|machine| {
            let actions = machine.emit_action_methods();
            let spawned = machine.emit_spawned_impl();
            let load = machine.emit_spawned_restore();
            quote!(#actions #load #spawned)
        });
        let sections = [
            quote!(#(#state_types)*),
            quote!(#(#declarations)*),
            root.emit_undo_log(),
            root.emit_state_accessors(),
            root.emit_action_methods(),
            root.emit_process_impl(),
            root.emit_at_function(),
            self.emit_type_parameter_trait(),
            quote!(#(#spawned)*),
            self.emit_event_struct().unwrap_or_default(),
            self.emit_functions(),
            self.emit_payload_getters(),
        ];
        let given = [self.emit_params_struct(), self.emit_data_types(), self.emit_record_structs()];
        let messages = [self.emit_msg_enum(), self.emit_schema()];
        let aliases = self.emit_type_aliases();
        let constants = self.emit_constants();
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
        // The specification's types can shadow the names of a glob import.
        print::parse_items(quote! {
            use evc_runtime::*;

            #site #constants #(#given)* #aliases #(#messages)* #(#sections)*
        })
    }

    /// Generates the trait `ForTypeParameters`, through which `program!` finds the module's types
    /// for a tuple of type arguments. Each of these types takes only the arguments that it needs.
    /// Generates nothing if there are no type parameters.
    fn emit_type_parameter_trait(&self) -> TokenStream {
        let all = self.generics();
        let types = &all.0;
        if types.is_empty() {
            return TokenStream::new();
        }
        let bounds = all.with_bounds();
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

    /// Generates the `Site` that a run-time error at `span` reports, such as `site(12, 5)`. The
    /// file is named only if it is not the specification's own. A site in the library is left
    /// unknown, because the caller of the library function fills in the site of the call.
    fn emit_site(&self, span: Span) -> TokenStream {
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

    /// Returns the name of the file that contains `span`, without directories.
    fn file_name(&self, span: Span) -> &str {
        let name = &self.sources.source(span.file).name;
        name.rsplit(['/', '\\']).next().unwrap_or(name)
    }

    /// Formats `span` as `file:line` in backticks, for use in generated documentation.
    fn cite_location(&self, span: Span) -> String {
        format!(
            "`{}:{}`",
            sanitise_comment_text(self.file_name(span)),
            self.sources.position(span).line
        )
    }
}
