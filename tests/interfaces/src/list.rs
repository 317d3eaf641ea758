//! Collects the facts about all exposed items.

use rustdoc_types::{
    Attribute, Function, Generics, Id, Impl, Item, ItemEnum, StructKind, Trait, Type, VariantKind,
};

use crate::crates::{Crates, ItemId, Origin};
use crate::listing::{Declaration, Kind, Listing};
use crate::names::{Export, Names, exports};
use crate::signature::{Printer, number_lifetimes};

/// The crate as which a generated module is described. Its aliases are expanded, because a later
/// evc may write one where an earlier one has spelled out the type.
const GENERATED: &str = "generated";

/// The traits that rustdoc lists although stable Rust cannot name them.
const UNSTABLE_TRAITS: &[&str] = &["Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"];

/// The listing of the `promised` crates. An item that is also in the `released` listing has the
/// same name as there.
///
/// # Errors
/// If a promised crate is not among the crates.
pub fn list(crates: &Crates, promised: &[&str], released: &Listing) -> Result<Listing, String> {
    let mut roots = Vec::new();
    for name in promised {
        let root = crates.roots().find(|root| root.krate == *name);
        roots.push(root.ok_or_else(|| format!("rustdoc has written no {name}.json"))?);
    }
    let names = Names::new(crates, &roots, released);
    let mut lister = Lister { crates, names, listing: Listing::default() };
    for export in roots.iter().flat_map(|root| exports(crates, *root)) {
        lister.export(&export);
    }
    // An implementation counts once its type and its trait are exposed. It may then expose more.
    let mut waiting = implementations(crates);
    while !lister.names.pending.is_empty() {
        while let Some(item) = lister.names.pending.pop() {
            lister.item(item);
        }
        let is_exposed = |it: &mut Implementation<'_>| {
            it.header_items.iter().all(|item| lister.names.is_exposed(*item))
        };
        for implementation in waiting.extract_if(.., is_exposed).collect::<Vec<_>>() {
            lister.implementation(implementation.id, implementation.block);
        }
    }
    Ok(lister.listing)
}

/// An `impl` block, or the implementation of an auto trait.
struct Implementation<'c> {
    id: ItemId<'c>,
    block: &'c Impl,
    /// The described items in its type and its trait.
    header_items: Vec<ItemId<'c>>,
}

/// The implementations in all crates, except those that follow from a blanket implementation.
fn implementations(crates: &Crates) -> Vec<Implementation<'_>> {
    let mut found = Vec::new();
    for id in crates.items() {
        let ItemEnum::Impl(block) = &crates.item(id).inner else { continue };
        if block.is_negative || block.blanket_impl.is_some() {
            continue;
        }
        let mut header_items = Vec::new();
        let mut is_usable = true;
        let mut note = |reference| {
            match crates.origin(id.with(reference)) {
                Origin::Described(item) => header_items.push(item),
                Origin::Foreign([.., name]) if !UNSTABLE_TRAITS.contains(&name.as_str()) => {}
                Origin::Foreign(_) | Origin::Private => is_usable = false,
            }
            String::new()
        };
        header(&mut Printer::new(&mut note, &[], None), block);
        if is_usable {
            found.push(Implementation { id, block, header_items });
        }
    }
    found
}

/// `Type: Trait`, or only the type.
fn header(printer: &mut Printer<'_>, block: &Impl) -> String {
    let of_trait = block.trait_.as_ref().map(|path| format!(": {}", printer.path(path)));
    number_lifetimes(&format!("{}{}", printer.ty(&block.for_), of_trait.unwrap_or_default()))
}

/// What the types in an item can refer to.
#[derive(Clone)]
struct Scope<'c> {
    /// An item in the same JSON.
    owner: ItemId<'c>,
    generics: Vec<&'c Generics>,
    self_type: Option<&'c Type>,
}

impl<'c> Scope<'c> {
    fn new(owner: ItemId<'c>) -> Self {
        Self { owner, generics: Vec::new(), self_type: None }
    }

    fn with(&self, generics: &'c Generics) -> Self {
        Self { generics: [&self.generics[..], &[generics]].concat(), ..self.clone() }
    }
}

/// The fields of a struct or a variant.
struct Fields {
    brackets: &'static str,
    public: Vec<Id>,
    has_private: bool,
}

impl Fields {
    fn unit() -> Self {
        Self { brackets: "", public: Vec::new(), has_private: false }
    }

    fn tuple(fields: &[Option<Id>]) -> Self {
        let public = fields.iter().flatten().copied().collect();
        Self { brackets: "(..)", public, has_private: fields.contains(&None) }
    }

    fn named(public: &[Id], has_private: bool) -> Self {
        Self { brackets: "{..}", public: public.to_vec(), has_private }
    }
}

struct Lister<'c> {
    crates: &'c Crates,
    names: Names<'c>,
    listing: Listing,
}

impl<'c> Lister<'c> {
    fn export(&mut self, Export { path, item }: &Export<'c>) {
        if let Origin::Described(item) = self.crates.origin(*item)
            && let ItemEnum::Module(_) = self.crates.item(item).inner
        {
            return self.fact(Kind::Module, path, "");
        }
        let name = self.names.expose(*item);
        self.fact(Kind::Path, path, if name == *path { "" } else { &name });
    }

    /// Describes an item of a module.
    fn item(&mut self, id: ItemId<'c>) {
        let name = self.names.expose(id);
        let item = self.crates.item(id);
        let scope = Scope::new(id);
        match &item.inner {
            ItemEnum::Struct(it) => {
                let scope = scope.with(&it.generics);
                self.declare(Kind::Struct, &name, &scope, |p| p.parameters(&it.generics, true));
                let fields = match &it.kind {
                    StructKind::Unit => Fields::unit(),
                    StructKind::Tuple(fields) => Fields::tuple(fields),
                    StructKind::Plain { fields, has_stripped_fields } => {
                        Fields::named(fields, *has_stripped_fields)
                    }
                };
                self.fields(&name, item, &fields, &scope);
            }
            ItemEnum::Enum(it) => {
                let scope = scope.with(&it.generics);
                self.declare(Kind::Enum, &name, &scope, |p| p.parameters(&it.generics, true));
                if !item.attrs.contains(&Attribute::NonExhaustive) {
                    self.fact(Kind::Exhaustive, &name, "");
                }
                for variant in &it.variants {
                    self.variant(&name, *variant, &scope);
                }
            }
            ItemEnum::Trait(it) => self.trait_(&name, it, &scope.with(&it.generics)),
            ItemEnum::TypeAlias(it) => {
                self.declare(Kind::Type, &name, &scope.with(&it.generics), |p| {
                    let text = format!("{} {}", p.parameters(&it.generics, true), p.ty(&it.type_));
                    text.trim_start().to_owned()
                });
            }
            ItemEnum::Function(it) => self.function(Kind::Function, &name, it, &scope),
            ItemEnum::Constant { type_, .. } => {
                self.declare(Kind::Constant, &name, &scope, |p| p.ty(type_));
            }
            ItemEnum::Static(it) => self.declare(Kind::Static, &name, &scope, |p| p.ty(&it.type_)),
            // A macro has only the line of its path.
            ItemEnum::Macro(_) | ItemEnum::ProcMacro(_) => {}
            other => panic!("a listing cannot describe `{name}`: {other:?}"),
        }
    }

    fn variant(&mut self, parent: &str, id: Id, scope: &Scope<'c>) {
        let (name, item) = self.member(parent, id, scope);
        let ItemEnum::Variant(variant) = &item.inner else { panic!("`{name}` is not a variant") };
        self.fact(Kind::Variant, &name, "");
        let fields = match &variant.kind {
            VariantKind::Plain => Fields::unit(),
            VariantKind::Tuple(fields) => Fields::tuple(fields),
            VariantKind::Struct { fields, has_stripped_fields } => {
                Fields::named(fields, *has_stripped_fields)
            }
        };
        self.fields(&name, item, &fields, scope);
    }

    fn fields(&mut self, parent: &str, item: &Item, fields: &Fields, scope: &Scope<'c>) {
        if !fields.has_private && !item.attrs.contains(&Attribute::NonExhaustive) {
            self.fact(Kind::Exhaustive, parent, fields.brackets);
        }
        for id in &fields.public {
            let (name, field) = self.member(parent, *id, scope);
            let ItemEnum::StructField(ty) = &field.inner else { panic!("`{name}` is not a field") };
            let ty = self.print(scope, |printer| printer.ty(ty));
            self.fact(Kind::Field, &name, &number_lifetimes(&ty));
        }
    }

    fn trait_(&mut self, name: &str, it: &'c Trait, scope: &Scope<'c>) {
        self.declare(Kind::Trait, name, scope, |p| {
            let text = format!("{} {}", p.parameters(&it.generics, true), p.bounds(&it.bounds));
            text.trim().to_owned()
        });
        if it.is_dyn_compatible {
            self.fact(Kind::DynCompatible, name, "");
        }
        for id in &it.items {
            let (name, item) = self.member(name, *id, scope);
            let has_default = match &item.inner {
                ItemEnum::Function(function) => {
                    self.function(Kind::TraitFunction, &name, function, scope);
                    function.has_body
                }
                ItemEnum::AssocConst { type_, value } => {
                    self.declare(Kind::Constant, &name, scope, |p| p.ty(type_));
                    value.is_some()
                }
                ItemEnum::AssocType { generics, bounds, type_ } => {
                    self.declare(Kind::Type, &name, &scope.with(generics), |p| {
                        let text = format!("{} {}", p.parameters(generics, true), p.bounds(bounds));
                        text.trim().to_owned()
                    });
                    type_.is_some()
                }
                other => panic!("a listing cannot describe `{name}`: {other:?}"),
            };
            if !has_default {
                self.fact(Kind::Required, &name, "");
            }
        }
    }

    fn implementation(&mut self, id: ItemId<'c>, block: &'c Impl) {
        let scope = Scope { self_type: Some(&block.for_), ..Scope::new(id).with(&block.generics) };
        let subject = self.print(&scope, |printer| header(printer, block));
        let mut associated_types = Vec::new();
        for member in &block.items {
            let (name, item) = self.member(&subject, *member, &scope);
            match &item.inner {
                ItemEnum::AssocType { type_: Some(ty), generics, .. } => {
                    let ty = self.print(&scope.with(generics), |printer| printer.ty(ty));
                    associated_types.push(format!("{}={ty}", own_name(item)));
                }
                // The lines of the trait describe its other items.
                _ if block.trait_.is_some() => {}
                ItemEnum::Function(it) => self.function(Kind::Function, &name, it, &scope),
                ItemEnum::AssocConst { type_, .. } => {
                    self.declare(Kind::Constant, &name, &scope, |p| p.ty(type_));
                }
                other => panic!("a listing cannot describe `{name}`: {other:?}"),
            }
        }
        if block.trait_.is_some() {
            associated_types.sort();
            self.declare(Kind::Impl, &subject, &scope, |_| associated_types.join(", "));
        }
    }

    fn function(&mut self, kind: Kind, name: &str, it: &'c Function, scope: &Scope<'c>) {
        self.declare(kind, name, &scope.with(&it.generics), |p| {
            let parameters = p.parameters(&it.generics, false);
            format!("{parameters} {}", p.function(&it.header, &it.sig)).trim_start().to_owned()
        });
        if it.header.is_const {
            self.fact(Kind::ConstFunction, name, "");
        }
    }

    /// A field, a variant or an associated item, with its full name.
    fn member(&self, parent: &str, id: Id, scope: &Scope<'c>) -> (String, &'c Item) {
        let item = self.crates.item(scope.owner.with(id));
        (format!("{parent}::{}", own_name(item)), item)
    }

    /// Adds a line without bounds.
    fn fact(&mut self, kind: Kind, subject: &str, signature: &str) {
        self.listing.add(kind, subject, Declaration::parse(signature));
    }

    /// Adds a line with the bounds of a scope.
    fn declare(
        &mut self,
        kind: Kind,
        subject: &str,
        scope: &Scope<'c>,
        signature: impl FnOnce(&mut Printer<'_>) -> String,
    ) {
        let declaration = self.print(scope, |printer| {
            let signature = signature(printer);
            printer.declaration(signature)
        });
        self.listing.add(kind, subject, declaration);
    }

    /// Prints something, and exposes the items that occur in it.
    fn print<T>(&mut self, scope: &Scope<'c>, print: impl FnOnce(&mut Printer<'_>) -> T) -> T {
        let crates = self.crates;
        let alias = |id| match crates.origin(scope.owner.with(id)) {
            Origin::Described(item) if item.krate == GENERATED => match &crates.item(item).inner {
                ItemEnum::TypeAlias(alias) => Some(alias.clone()),
                _ => None,
            },
            _ => None,
        };
        let mut name = |id| self.names.expose(scope.owner.with(id));
        print(&mut Printer::new(&mut name, &scope.generics, scope.self_type).expanding(&alias))
    }
}

fn own_name(item: &Item) -> &str {
    item.name.as_deref().expect("a member has a name")
}
