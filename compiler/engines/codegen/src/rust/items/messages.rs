//! Generates `Msg`, and `Messages`, which implements headers, bodies and encoding.

use evc_ir::{Direction, Header, Message, Ty};
use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::generics::Generics;
use super::params::{field_with_source_name, parse_table};
use crate::rust::expressions::scope::Scope;
use crate::rust::{Context, emit_declaration_doc, print, types};

impl Context<'_> {
    /// Generates the enum `Msg`, with a variant for each message.
    pub(crate) fn emit_msg_enum(&self) -> TokenStream {
        let variants = self.system.messages.iter().zip(&self.names.variants).map(|(msg, name)| {
            let otherwise = format!("The message `{}`.", msg.name);
            let doc =
                emit_declaration_doc(msg.doc.as_deref(), &otherwise, &self.cite_location(msg.span));
            match types::components(&msg.ty) {
                [] => quote! { #doc #name },
                parts => {
                    let parts = parts.iter().map(|ty| {
                        let rust = self.emit_type(ty);
                        if self.contains_directly(ty, &Ty::Msg) { quote!(Box<#rust>) } else { rust }
                    });
                    quote! { #doc #name(#(#parts),*) }
                }
            }
        });
        let foreign = self.facts.has_foreign.then(|| {
            quote! {
                /// A message of no header that the specification declares, inside another one.
                Foreign(Box<evc_runtime::value::Msg>),
            }
        });
        let msg = self.emit_msg_type();
        let generics = self.generics_of([&Ty::Msg]);
        let declared = generics.with_bounds_and_defaults();
        let signed = self.facts.authenticates.then(|| {
            quote! {
                /// A message that a process has signed.
                Signed(Box<#msg>),
            }
        });
        let opened = self.facts.authenticates.then(|| emit_opened_method(&generics));
        let datum = self.facts.has_messages.then(|| self.emit_msg_datum_impl());
        quote! {
            /// The messages.
            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
            pub enum Msg #declared {
                /// What a node starts with, if its configuration says so.
                Boot,
                #foreign
                #signed
                #(#variants),*
            }

            #opened
            #datum
        }
    }

    /// Generates the expression that computes the header of `message` from parameters. Returns
    /// `None` if the header is a literal.
    fn emit_computed_header(&self, message: &Message) -> Option<TokenStream> {
        match &message.header {
            Header::Literal(_) => None,
            Header::Computed(expr) => Some(Scope::of_header(self, expr).emit_value(expr)),
        }
    }

    /// Generates `impl Datum for Msg`.
    fn emit_msg_datum_impl(&self) -> TokenStream {
        let foreign = if self.facts.has_foreign {
            quote!(.or_else(|| Some(Self::Foreign(Box::new((**msg).clone())))))
        } else {
            quote!()
        };
        let read = quote!(Schema::message(&Messages::new(), &msg.header, &msg.body).ok() #foreign);
        let (opened, read) = if self.facts.authenticates {
            (
                quote!(let (msg, authentic) = self.opened();),
                quote! {
                    let read = #read;
                    if msg.authentic { read.map(|msg| Self::Signed(Box::new(msg))) } else { read }
                },
            )
        } else {
            (quote!(let msg = self; let authentic = false;), read)
        };
        let generics = self.generics_of([&Ty::Msg]);
        let bounds = generics.with_bounds();
        quote! {
            impl #bounds Datum for Msg #generics {
                fn to_value(&self) -> Value {
                    #opened
                    schema::to_value(&Messages::new(), msg, authentic)
                }

                fn from_value(value: &Value) -> Option<Self> {
                    let Value::Msg(msg) = value else { return None };
                    #read
                }

                fn encode(&self, out: &mut Vec<u8>) {
                    self.to_value().encode(out);
                }

                fn decode(input: &mut wire::Reader<'_>) -> Result<Self, wire::WireError> {
                    // A decoded message is never authentic, even if its encoding claims so.
                    let value = schema::unsigned(Value::decode(input)?);
                    Datum::from_value(&value).ok_or(wire::WireError::UnknownVariant(0))
                }
            }
        }
    }

    /// Generates the `schema!` invocation that declares `Messages`.
    pub(crate) fn emit_schema(&self) -> TokenStream {
        let table = parse_table(&self.schema_table());
        quote!(evc_runtime::schema! { #table })
    }

    /// Returns the lines of the `schema!` invocation: the declaration of `Messages`, and then one
    /// line for each message.
    pub(crate) fn schema_table(&self) -> Vec<String> {
        let foreign = if self.facts.has_foreign { " foreign Foreign" } else { "" };
        let signed = if self.facts.authenticates { " signed Signed" } else { "" };
        let actions =
            self.variant_list_clause("actions", |message| message.direction == Direction::Action);
        let ranges = self.variant_list_clause("ranges", |message| message.has_range);
        let deadlines = self.variant_list_clause("deadlines", |message| message.is_deadline);
        let computed = self.has_computed_headers();
        let given = if computed {
            format!(" with params: Params{}", self.params_generics().to_argument_text())
        } else {
            String::new()
        };
        let open = self.generics_of([&Ty::Msg]).to_argument_text();
        let clauses = format!("{foreign}{signed}{actions}{ranges}{deadlines}");
        let head = format!("pub struct Messages{open} of Msg{clauses}");
        let mut rows = vec!["/// What the messages look like from outside.".to_owned()];
        rows.extend([head, format!("    {}{given};", self.client_clauses())]);
        let messages = self.system.messages.iter().zip(&self.names.variants);
        rows.extend(messages.zip(&self.names.methods).enumerate().map(|(index, row)| {
            let ((message, variant), field) = row;
            let header = match self.emit_computed_header(message) {
                None => {
                    let tokens = message.header.literal_tokens().into_iter().flatten();
                    let tokens = tokens.map(|it| format!("{:?}", it.as_str()));
                    format!("[{}]", tokens.collect::<Vec<_>>().join(", "))
                }
                Some(value) => format!("{{ {} }}", print::format_expression(value)),
            };
            // Errors name a message only if its header is computed.
            let field = if computed {
                field_with_source_name(field, &message.name)
            } else {
                field.to_string()
            };
            let parts = component_variables(types::components(&message.ty).len());
            let parts: Vec<_> = parts.iter().map(ToString::to_string).collect();
            let parts = match &parts[..] {
                [] => String::new(),
                parts => format!("({})", parts.join(", ")),
            };
            let ty = self.type_description(&message.ty);
            format!("{index} {field} {header} {ty:?} => {variant}{parts},")
        }));
        rows
    }

    /// Returns a schema clause such as ` actions(Tick, Retry)`, which lists the messages that
    /// satisfy `is_listed`. Returns an empty string if there are none.
    fn variant_list_clause(
        &self,
        word: &str,
        is_listed: impl Fn(&evc_ir::Message) -> bool,
    ) -> String {
        let messages = self.system.messages.iter().zip(&self.names.variants);
        let listed = messages.filter(|(message, _)| is_listed(message));
        let names: Vec<_> = listed.map(|(_, variant)| variant.to_string()).collect();
        match &names[..] {
            [] => String::new(),
            names => format!(" {word}({})", names.join(", ")),
        }
    }

    /// Returns the schema clauses `inputs`, `naturals` and `types`, which describe what clients may
    /// send.
    fn client_clauses(&self) -> String {
        let messages = self.system.messages.iter().zip(&self.names.methods);
        let inputs = messages.clone().filter(|(message, _)| message.is_input);
        let inputs: Vec<_> = inputs.map(|(_, field)| field.to_string()).collect();
        let naturals = messages.filter_map(|(message, field)| {
            Some(format!("{field} {:?}", message.naturals.as_ref()?))
        });
        let naturals: Vec<_> = naturals.collect();
        let open = self.generics_of([&Ty::Msg]).0;
        let types = self.type_params().filter(|(_, rust)| open.contains(rust));
        let types: Vec<_> = types.map(|(name, rust)| format!("{rust} {name:?}")).collect();
        let mut clauses = format!("inputs({})", inputs.join(", "));
        for (word, rows) in [("naturals", naturals), ("types", types)] {
            if !rows.is_empty() {
                clauses.push_str(&format!(" {word}({})", rows.join(", ")));
            }
        }
        clauses
    }

    /// Whether headers depend on parameters.
    fn has_computed_headers(&self) -> bool {
        self.system.messages.iter().any(|message| message.header.literal_tokens().is_none())
    }
}

/// Returns `count` variable names for the components of a message: `a`, `b`, `c` and so on.
pub fn component_variables(count: usize) -> Vec<Ident> {
    let letters = ('a'..='l').map(|letter| format_ident!("{letter}"));
    letters.chain((12..).map(|n| format_ident!("a{n}"))).take(count).collect()
}

/// Generates the method `Msg::opened`, which returns a message without its signature, and whether
/// it was signed.
fn emit_opened_method(generics: &Generics<'_>) -> TokenStream {
    let bounds = generics.with_bounds();
    quote! {
        impl #bounds Msg #generics {
            /// The message itself, and whether it is signed.
            fn opened(&self) -> (&Self, bool) {
                match self {
                    Self::Signed(msg) => (msg, true),
                    msg => (msg, false),
                }
            }
        }
    }
}
