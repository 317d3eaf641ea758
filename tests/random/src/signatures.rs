//! The functions that random expressions apply, with the signatures that the type checker finds.
//!
//! These are the functions of the library, of the prelude and of the language itself. So random
//! specifications use a new function of the library without a change here.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use evc_driver::Memory;
use evc_hir::ty::{Con, GenericId, Scheme, TyId, View};
use evc_hir::{Builtin, DataFunction, Expr, ExprKind, Hir, LibraryType};

use crate::prelude::PRELUDE;
use crate::types::{Declared, Ty, Variable};

/// The predefined functions that can run, but for `=` and `<>`, which have no signature.
const PREDEFINED: [&str; 7] = ["fst", "snd", "inl", "inr", "isl", "eqof", "nil"];
const OPERATORS: [&str; 10] = ["+", "-", "*", "/", "<", "<=", ">", ">=", ".", "++"];

/// All signatures.
pub static SIGNATURES: LazyLock<Signatures> = LazyLock::new(Signatures::read);

/// The functions that every specification can use.
pub struct Signatures {
    /// Those whose types [`Ty`] can express.
    pub functions: Vec<Function>,
    /// The names of all values of the library.
    pub library: BTreeSet<String>,
}

/// A function, or a constant if it has no parameters.
#[derive(Clone, Debug)]
pub struct Function {
    pub name: String,
    pub params: Vec<Ty>,
    pub result: Ty,
    /// Whether its own text contains an operation that may fault.
    pub is_partial: bool,
    pub source: Source,
}

/// The place where a function is defined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The engines.
    Primitive,
    /// The library or the prelude.
    Shared,
    /// The random text.
    Random,
}

impl Function {
    /// The places of the parameters that it passes on to its result without multiplying their size.
    /// A random function promises that only for the last one.
    pub fn passed_on(&self) -> Vec<usize> {
        let count = self.params.len();
        let first = if self.source == Source::Random { count.saturating_sub(1) } else { 0 };
        (first..count).filter(|place| self.params[*place] == self.result).collect()
    }

    pub fn is_operator(&self) -> bool {
        OPERATORS.contains(&self.name.as_str())
    }
}

impl Signatures {
    fn read() -> Self {
        let library = library();
        let declared = PRELUDE.iter().flat_map(|(names, _)| names.iter().copied());
        let is_value = |name: &&str| Declared::ALL.iter().all(|ty| ty.name() != *name);
        let names = library.iter().map(String::as_str).chain(declared.filter(is_value));
        let names: Vec<&str> = names.chain(PREDEFINED).chain(OPERATORS).collect();

        // The type checker gives each name's type to a definition that is only this name.
        let imports: Vec<&str> = library.iter().map(String::as_str).collect();
        let mut text = format!("specification signatures\nimport {}\n", imports.join(" "));
        text.extend(PRELUDE.iter().map(|(_, declaration)| format!("{declaration}\n")));
        for (number, name) in names.iter().enumerate() {
            let prefix = if OPERATORS.contains(name) { "op " } else { "" };
            text.push_str(&format!("let copy{number} = ({prefix}{name} ) ;;\n"));
        }
        let hir = analyse(&text);
        let copies = &hir.defs[hir.defs.len() - names.len()..];
        let functions = names.iter().zip(copies).filter_map(|(name, copy)| {
            let (params, result) = signature(&hir, &copy.scheme)?.uncurried();
            let is_partial = is_partial(&hir, &copy.body);
            let is_primitive = hir.definitions_used_by([&copy.body]).is_empty();
            let source = if is_primitive { Source::Primitive } else { Source::Shared };
            Some(Function { name: (*name).to_owned(), params, result, is_partial, source })
        });
        Self { functions: functions.collect(), library }
    }
}

/// The names of the values of the library.
fn library() -> BTreeSet<String> {
    let hir = analyse("specification empty\n");
    let constants = hir.constants.iter().map(|constant| &constant.name);
    constants.chain(hir.defs.iter().map(|def| &def.name)).map(ToString::to_string).collect()
}

fn analyse(text: &str) -> Hir {
    let mut memory = Memory::default();
    memory.insert("signatures.evml", text);
    let analysis = evc_driver::analyse_with_whole_library(&memory, "signatures.evml");
    let analysis = analysis.expect("the text is there");
    let errors: Vec<_> = analysis.diagnostics.iter().filter(|found| found.is_error()).collect();
    assert!(errors.is_empty(), "{errors:#?}\n{text}");
    analysis.hir
}

/// Whether an expression, or a definition that it uses, has an operation that may fault.
fn is_partial(hir: &Hir, expr: &Expr) -> bool {
    use Builtin::{Add, Divide, Multiply, Negate, Subtract};
    let mut found = false;
    let definitions = hir.definitions_used_by([expr]);
    for body in definitions.into_iter().map(|id| &hir[id].body).chain([expr]) {
        body.for_each_subexpr(&mut |part| {
            found |= match &part.kind {
                ExprKind::Constant(id, _) => hir[*id].name == "fault",
                ExprKind::Builtin(Add | Subtract | Multiply | Divide | Negate)
                | ExprKind::Data(_, _, DataFunction::Get) => true,
                _ => false,
            };
        });
    }
    found
}

fn signature(hir: &Hir, scheme: &Scheme) -> Option<Ty> {
    convert(hir, &scheme.generics, scheme.ty)
}

/// A type of the type checker. `None` if random expressions cannot have it, as for propositions.
fn convert(hir: &Hir, generics: &[GenericId], ty: TyId) -> Option<Ty> {
    let (con, args) = match hir.types.view(ty) {
        View::Con(con, args) => (con, args),
        View::Generic(generic) => {
            let number = generics.iter().position(|own| *own == generic);
            let number = number.expect("a scheme lists its variables");
            let needs_equality = hir.types.needs_equality(generic);
            return Some(Ty::Variable(Variable { number, needs_equality }));
        }
        View::Var => panic!("the type of a definition has an unsolved variable"),
    };
    let arg = |index: usize| convert(hir, generics, args[index]);
    Some(match con {
        Con::Int => Ty::Int,
        Con::Bool => Ty::Bool,
        Con::Unit => Ty::Unit,
        Con::String => Ty::Str,
        Con::Tok => Ty::Tok,
        Con::Loc => Ty::Loc,
        Con::Msg => Ty::Msg,
        Con::Real => Ty::Real,
        Con::Type => Ty::Type,
        Con::List => arg(0)?.list(),
        Con::Bag => arg(0)?.bag(),
        Con::Class => Ty::Class(arg(0)?.into()),
        Con::Deq => Ty::Deq(arg(0)?.into()),
        Con::Product => arg(0)?.and(arg(1)?),
        Con::Sum => arg(0)?.or(arg(1)?),
        Con::Arrow => arg(0)?.to(arg(1)?),
        Con::Named(_, name) => match hir.library_type(ty) {
            Some((LibraryType::Map, _)) => arg(0)?.map(arg(1)?),
            Some((LibraryType::Signed, _)) => arg(0)?.signed(),
            Some((LibraryType::Digest, _)) => Ty::Digest,
            None => Ty::Declared(Declared::ALL.into_iter().find(|own| own.name() == name)?),
        },
        Con::Nat
        | Con::Event
        | Con::Prop
        | Con::Top
        | Con::SetSig
        | Con::MapSig
        | Con::Record(_) => return None,
    })
}
