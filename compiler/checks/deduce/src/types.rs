//! Translates the types of a specification into sorts.

use std::collections::BTreeMap;

use evc_hir::ty::{Con, GenericId, TyId, View};
use evc_hir::{Hir, LibraryType, TypeDefId, TypeDefKind};

use crate::sort::{Shape, Sort};

/// The sorts for the type variables of a generic definition.
pub(crate) type Generics = BTreeMap<GenericId, Sort>;

/// A sort, or the description of an unsupported type.
type Translated = Result<Sort, &'static str>;

/// Translates types into sorts, and caches the results.
pub(crate) struct Sorts<'h> {
    hir: &'h Hir,
    /// The sorts of types without variables.
    known: BTreeMap<TyId, Sort>,
    /// The declared types that are being translated, to detect recursive types.
    open: Vec<TypeDefId>,
    /// The number of type variables replaced so far. A result is cached only if its translation
    /// replaced none.
    replaced: usize,
}

impl<'h> Sorts<'h> {
    pub(crate) fn new(hir: &'h Hir) -> Self {
        Self { hir, known: BTreeMap::new(), open: Vec::new(), replaced: 0 }
    }

    /// Returns the sort of `ty`, with the sorts in `generics` for its type variables.
    pub(crate) fn translate_type(&mut self, ty: TyId, generics: &Generics) -> Translated {
        let ty = self.hir.types.follow_links(ty);
        if let Some(known) = self.known.get(&ty) {
            return Ok(known.clone());
        }
        let replaced = self.replaced;
        let sort = match self.hir.types.view(ty) {
            // No value constrains this type.
            View::Var => Sort::unit(),
            View::Generic(id) => {
                self.replaced += 1;
                generics.get(&id).cloned().ok_or("a generic type")?
            }
            View::Con(con, args) => self.translate_constructor(con, args, generics)?,
        };
        if replaced == self.replaced {
            self.known.insert(ty, sort.clone());
        }
        Ok(sort)
    }

    /// Returns the sort of the type constructor `con` applied to `args`.
    fn translate_constructor(
        &mut self,
        con: &Con,
        args: &[TyId],
        generics: &Generics,
    ) -> Translated {
        let mut arg = |at: usize| self.translate_type(args[at], generics);
        Ok(match con {
            Con::Int => Sort::int(),
            Con::Bool | Con::Prop => Sort::bool(),
            Con::Unit | Con::Type => Sort::unit(),
            Con::String => Sort::atom("String"),
            Con::Tok => Sort::atom("Tok"),
            Con::Loc => Sort::loc(),
            Con::Event => Sort::event(),
            Con::Msg => Sort::code("Msg"),
            Con::Arrow | Con::Deq | Con::Class => Sort::code("Function"),
            Con::Nat => return Err("the type `Nat`"),
            Con::Real => return Err("the type `Real`"),
            Con::Top => return Err("the type `Top`"),
            Con::SetSig | Con::MapSig => return Err("implementations of sets and maps"),
            Con::List => Sort::list(arg(0)?),
            Con::Bag => Sort::bag(arg(0)?),
            Con::Sum => Sort::sum("Sum", vec![("inl".into(), arg(0)?), ("inr".into(), arg(1)?)]),
            Con::Product => {
                let first = arg(0)?;
                let second = arg(1)?;
                let is_instruction = !second.is_data()
                    && first == Sort::int()
                    && second == Sort::pair(Sort::loc(), Sort::code("Msg"));
                if is_instruction { Sort::instruction() } else { Sort::pair(first, second) }
            }
            Con::Record(names) => {
                let fields =
                    names.iter().enumerate().map(|(at, name)| Ok((name.clone(), arg(at)?)));
                Sort::product(Shape::Record, fields.collect::<Result<_, _>>()?)
            }
            Con::Named(id, _) => self.translate_declared(*id, args, generics)?,
        })
    }

    /// Returns the sort of the declared type `id` applied to `args`.
    fn translate_declared(
        &mut self,
        id: TypeDefId,
        args: &[TyId],
        generics: &Generics,
    ) -> Translated {
        if self.open.contains(&id) {
            return Err("recursive types");
        }
        let def = &self.hir[id];
        let name = format!("{} {}", def.name, id.0);
        match &def.kind {
            TypeDefKind::Constant { library: Some(LibraryType::Map), .. } => {
                let key = self.translate_type(args[0], generics)?;
                if key.has_bag() {
                    return Err("keys that contain bags");
                }
                Ok(Sort::map(key, self.translate_type(args[1], generics)?))
            }
            TypeDefKind::Constant { library: Some(LibraryType::Signed), .. } => {
                Ok(Sort::signed(self.translate_type(args[0], generics)?))
            }
            TypeDefKind::Constant { library: Some(LibraryType::Digest), .. } => {
                Ok(Sort::atom("Digest"))
            }
            _ if !args.is_empty() => Err("declared types with arguments"),
            TypeDefKind::Parameter { .. } => Ok(Sort::atom(&name)),
            TypeDefKind::Abstract(ty) => {
                self.with_type_open(id, |this| this.translate_type(*ty, generics))
            }
            TypeDefKind::Data(constructors) => self.with_type_open(id, |this| {
                let variants = constructors
                    .iter()
                    .map(|it| Ok((it.name.clone(), this.translate_type(it.ty, generics)?)));
                Ok(Sort::sum(&name, variants.collect::<Result<_, _>>()?))
            }),
            TypeDefKind::Constant { library: None, .. } => Err("types that are constants"),
            TypeDefKind::Set { .. } | TypeDefKind::Map { .. } => {
                Err("implementations of sets and maps")
            }
            TypeDefKind::Unread => panic!("a tree without errors has only complete types"),
        }
    }

    /// Runs `body` with the declared type `id` marked as being translated, so that recursion is
    /// detected.
    fn with_type_open(
        &mut self,
        id: TypeDefId,
        body: impl FnOnce(&mut Self) -> Translated,
    ) -> Translated {
        self.open.push(id);
        let sort = body(self);
        self.open.pop();
        sort
    }
}
