//! Moves code that several actions of a machine share to methods.
//!
//! Methods with the same behaviour are merged by [`alike`](super::alike). Classes that observe
//! every event, such as one that does something at the first event, are generated in each action.
//! This section analyses the finished methods: if several of them contain the same conditional, and
//! that conditional depends only on the machine and the message, it moves to a new method that they
//! call.

use std::collections::{BTreeMap, BTreeSet};

use super::imports::{is, mentions};
use proc_macro2::{Delimiter, Ident, TokenStream, TokenTree};
use quote::{ToTokens, format_ident, quote};
use syn::visit_mut::{self, VisitMut};
use syn::{Block, Expr, File, FnArg, ImplItem, Item, ItemImpl, Pat, Stmt};

use super::alike;

/// The minimum number of occurrences for a shared method.
const SHARED: usize = 3;

/// The minimum number of tokens in shared code: replacing a few words by a call would save nothing.
const TOKENS_MIN: usize = 30;

/// The arguments that many methods have, in order.
const ARGS: [&str; 3] = ["msg", "fx", "out"];

/// Adds shared methods to the machines of a module.
pub fn factor(file: &mut File) {
    alike::merge(file);
    let functions = file.items.iter().filter_map(|item| match item {
        Item::Fn(function) => Some(function.sig.ident.to_string()),
        _ => None,
    });
    let functions = functions.chain(["site".to_owned()]).collect();
    for item in &mut file.items {
        if let Item::Impl(machine) = item
            && machine.trait_.is_none()
        {
            share(machine, &functions);
        }
    }
}

/// Adds shared methods to a machine. `functions` are those of the module.
fn share(machine: &mut ItemImpl, functions: &BTreeSet<String>) {
    let mut found = Conditionals { functions, counts: BTreeMap::new() };
    found.visit_item_impl_mut(machine);
    let shared: BTreeSet<String> = found
        .counts
        .into_iter()
        .filter(|(_, count)| *count >= SHARED)
        .map(|(text, _)| text)
        .collect();
    if shared.is_empty() {
        return;
    }
    let names = machine.items.iter().filter_map(|item| match item {
        ImplItem::Fn(method) => Some(method.sig.ident.to_string()),
        _ => None,
    });
    let mut calls = Calls {
        functions,
        shared,
        taken: names.collect(),
        methods: BTreeMap::new(),
        args: BTreeMap::new(),
    };
    calls.visit_item_impl_mut(machine);
    machine.items.extend(calls.methods.into_values().map(|(_, method)| method));
}

/// Counts the conditionals that could become methods.
struct Conditionals<'f> {
    functions: &'f BTreeSet<String>,
    counts: BTreeMap<String, usize>,
}

impl VisitMut for Conditionals<'_> {
    fn visit_stmt_mut(&mut self, stmt: &mut Stmt) {
        if let Some(text) = candidate(stmt, self.functions) {
            *self.counts.entry(text).or_default() += 1;
        }
        visit_mut::visit_stmt_mut(self, stmt);
    }

    fn visit_expr_mut(&mut self, expr: &mut Expr) {
        if !may_borrow(expr) {
            visit_mut::visit_expr_mut(self, expr);
        }
    }
}

/// Whether an expression is a loop or a match that may borrow a part of the machine. A method could
/// not borrow the machine meanwhile.
fn may_borrow(expr: &Expr) -> bool {
    let matched = match expr {
        Expr::ForLoop(_) => return true,
        Expr::Match(choice) => &*choice.expr,
        Expr::If(conditional) if let Expr::Let(binding) = &*conditional.cond => &*binding.expr,
        _ => return false,
    };
    let is_copy = matches!(matched, Expr::MethodCall(call) if call.method == "copied");
    !is_copy && mentions(&matched.to_token_stream(), "self")
}

/// The text of a conditional that depends only on the machine, the message and the output
/// arguments.
fn candidate(stmt: &Stmt, functions: &BTreeSet<String>) -> Option<String> {
    let Stmt::Expr(whole @ Expr::If(conditional), _) = stmt else { return None };
    if !is_statement(whole) {
        return None;
    }
    let tokens = conditional.to_token_stream();
    let mut words = Words::default();
    words.look(tokens.clone());
    // Any other function is a closure of the method.
    let is_closed = words.closed && words.called.is_subset(functions);
    (is_closed && words.count >= TOKENS_MIN).then(|| tokens.to_string())
}

/// Whether an expression surely has no value but `()`.
fn is_statement(expr: &Expr) -> bool {
    let ends = |block: &Block| match block.stmts.last() {
        Some(Stmt::Expr(last, None)) => is_statement(last),
        _ => true,
    };
    match expr {
        Expr::If(conditional) => conditional
            .else_branch
            .as_ref()
            .is_none_or(|(_, otherwise)| ends(&conditional.then_branch) && is_statement(otherwise)),
        Expr::Match(choice) => choice.arms.iter().all(|arm| is_statement(&arm.body)),
        Expr::Block(block) => ends(&block.block),
        Expr::Tuple(parts) => parts.elems.is_empty(),
        Expr::ForLoop(_) | Expr::Assign(_) => true,
        _ => false,
    }
}

/// Properties of some code.
struct Words {
    /// Whether it uses only its own variables and the common arguments, and contains no `return`.
    closed: bool,
    count: usize,
    /// The common arguments that it uses.
    args: BTreeSet<String>,
    /// The variables of the loops around the current token.
    loops: Vec<String>,
    /// The functions that it calls by a plain name.
    called: BTreeSet<String>,
}

impl Default for Words {
    fn default() -> Self {
        Self {
            closed: true,
            count: 0,
            args: BTreeSet::new(),
            loops: Vec::new(),
            called: BTreeSet::new(),
        }
    }
}

impl Words {
    fn look(&mut self, tokens: TokenStream) {
        let tokens: Vec<_> = tokens.into_iter().collect();
        // The source of a loop may read another variable with the name of its own.
        let mut declared = None;
        for (index, token) in tokens.iter().enumerate() {
            self.count += 1;
            let before = index.checked_sub(1).and_then(|index| tokens.get(index));
            match token {
                TokenTree::Group(group) => {
                    let outer = self.loops.len();
                    self.loops.extend(declared.take_if(|_| group.delimiter() == Delimiter::Brace));
                    self.look(group.stream());
                    self.loops.truncate(outer);
                }
                TokenTree::Ident(word) => {
                    let word = word.to_string();
                    let earlier = index.checked_sub(2).and_then(|index| tokens.get(index));
                    // A variable may follow `..` and the `:` of a field.
                    let follows =
                        is(before, '.') && !is(earlier, '.') || is(before, ':') && is(earlier, ':');
                    let called = matches!(tokens.get(index + 1), Some(TokenTree::Group(group))
                        if group.delimiter() == Delimiter::Parenthesis);
                    let path = matches!(tokens.get(index + 1), Some(TokenTree::Punct(sign))
                        if sign.as_char() == ':');
                    if ARGS.contains(&&*word) && !follows {
                        self.args.insert(word);
                        continue;
                    }
                    if matches!(before, Some(TokenTree::Ident(before)) if before == "for") {
                        declared = Some(word);
                        continue;
                    }
                    let known = ["self", "if", "else", "for", "in", "true", "false", "as", "i64"];
                    let is_known = known.contains(&&*word) || self.loops.contains(&word);
                    let free = word.starts_with(char::is_lowercase) && !is_known;
                    self.closed &= follows || called || path || !free;
                    if called && free && !follows {
                        self.called.insert(word);
                    }
                }
                TokenTree::Punct(_) | TokenTree::Literal(_) => {}
            }
        }
    }
}

/// Replaces shared code by calls, outermost first.
struct Calls<'f> {
    functions: &'f BTreeSet<String>,
    shared: BTreeSet<String>,
    taken: BTreeSet<String>,
    /// For each text, its call and its method.
    methods: BTreeMap<String, (Stmt, ImplItem)>,
    /// The arguments of the current method, with their types.
    args: BTreeMap<String, TokenStream>,
}

impl VisitMut for Calls<'_> {
    fn visit_impl_item_fn_mut(&mut self, method: &mut syn::ImplItemFn) {
        let args = method.sig.inputs.iter().filter_map(|arg| match arg {
            FnArg::Typed(arg) => match &*arg.pat {
                Pat::Ident(name) => Some((name.ident.to_string(), arg.ty.to_token_stream())),
                _ => None,
            },
            FnArg::Receiver(_) => None,
        });
        self.args = args.collect();
        visit_mut::visit_impl_item_fn_mut(self, method);
    }

    fn visit_block_mut(&mut self, block: &mut Block) {
        for stmt in &mut block.stmts {
            if let Some(text) =
                candidate(stmt, self.functions).filter(|text| self.shared.contains(text))
            {
                *stmt = self.call(text, stmt);
            }
        }
        visit_mut::visit_block_mut(self, block);
    }

    fn visit_expr_mut(&mut self, expr: &mut Expr) {
        if !may_borrow(expr) {
            visit_mut::visit_expr_mut(self, expr);
        }
    }
}

impl Calls<'_> {
    /// The call that replaces a statement.
    fn call(&mut self, text: String, stmt: &Stmt) -> Stmt {
        if let Some((call, _)) = self.methods.get(&text) {
            return call.clone();
        }
        // Parts that are shared with other code become methods first.
        let mut stmt = stmt.clone();
        visit_mut::visit_stmt_mut(self, &mut stmt);
        let mut words = Words::default();
        words.look(stmt.to_token_stream());
        let args = ARGS.into_iter().filter(|arg| words.args.contains(*arg));
        let names: Vec<_> = args.clone().map(|arg| format_ident!("{arg}")).collect();
        let types: Vec<_> = args.map(|arg| self.args.get(arg).cloned()).collect();
        let name = self.name(&stmt.to_token_stream().to_string());
        let faults = text.contains('?');
        let (result, question, end) = match faults {
            true => (quote!(-> Result<(), Fault>), quote!(?), quote!(Ok(()))),
            false => (quote!(), quote!(), quote!()),
        };
        let method = syn::parse_quote! {
            /// What several actions have in common.
            fn #name(&mut self, #(#names: #types),*) #result { #stmt #end }
        };
        let call: Stmt = syn::parse_quote!(self.#name(#(#names),*) #question;);
        self.methods.insert(text, (call.clone(), method));
        call
    }

    /// A name that describes the first effect: the machine that it spawns, the message that it
    /// sends, or the group that it steps.
    fn name(&mut self, text: &str) -> Ident {
        let after = |word: &str| {
            let rest = text.split_once(word)?.1.trim_start();
            let end = rest.find(|c: char| !c.is_alphanumeric())?;
            rest.get(..end).filter(|name| !name.is_empty()).map(str::to_lowercase)
        };
        let spawned = text.contains(". spawn").then(|| after(". spawn (")).flatten();
        let stepped = text.split_once(". step (").and_then(|(before, _)| {
            before.rsplit(['.', ' ']).find(|word| !word.is_empty()).map(str::to_owned)
        });
        let name = match (spawned, after("Msg ::"), stepped) {
            (Some(machine), ..) => format!("spawn_{machine}"),
            (None, Some(message), _) => format!("send_{message}"),
            (None, None, Some(group)) => format!("step_{group}"),
            (None, None, None) => "proceed".to_owned(),
        };
        let numbered = (2..).map(|n| format!("{name}{n}"));
        let mut names = std::iter::once(name.clone()).chain(numbered);
        let name = names.find(|name| !self.taken.contains(name)).unwrap_or(name);
        self.taken.insert(name.clone());
        format_ident!("{name}")
    }
}
