//! Places: variables, and the fields, payloads and entries in them.
//!
//! A place in a payload or an entry is *partial*: it exists only while its container has that
//! constructor or that key.

use crate::expr::{Expr, ExprKind, Primitive, Unary};
use crate::ids::{LocalId, ParamId, VarId};

/// The variable that contains a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Root {
    /// A local variable.
    Local(LocalId),
    /// A parameter of the system.
    Param(ParamId),
    /// A state variable before the event.
    When(VarId),
    /// A state variable with its current value.
    After(VarId),
}

/// One step from a value to one of its direct parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Selector {
    /// The field with this index.
    Field(u32),
    /// The argument of the constructor with this index. `inl` is 0, and `inr` is 1.
    Payload(u32),
    /// The value of some key of a map. Any two keys may be equal, so all entries overlap.
    Entry,
}

impl Selector {
    /// Returns the index of the field, if this selector selects a field.
    pub fn field_index(&self) -> Option<u32> {
        if let Self::Field(at) = self { Some(*at) } else { None }
    }
}

/// An expression that reads a direct part of a value.
pub struct Projection<'e> {
    /// The value that contains the part.
    pub whole: &'e Expr,
    /// Which part is read.
    pub selector: Selector,
    /// The key, if the part is a map entry.
    pub key: Option<&'e Expr>,
}

impl<'e> Projection<'e> {
    /// Splits `expr` into a value and a selector, if it reads a field, a payload or a map entry of
    /// that value.
    pub fn from_expr(expr: &'e Expr) -> Option<Self> {
        let ExprKind::Unary(op, whole) = &expr.kind else { return None };
        let selector = match (op, &whole.kind) {
            (Unary::Payload(0), ExprKind::Primitive(Primitive::MapFind, args)) => {
                let [key, whole] = &args[..] else { return None };
                return Some(Self { whole, selector: Selector::Entry, key: Some(key) });
            }
            (Unary::Payload(number), _) => Selector::Payload(*number),
            (Unary::Field(at), _) => Selector::Field(*at),
            _ => return None,
        };
        Some(Self { whole, selector, key: None })
    }
}

/// Returns the keys of the map entries in the expression `place`, starting with the outermost map.
/// For example, `m[a].f[b]` gives `a` and `b`.
pub fn entry_keys(place: &Expr) -> Vec<&Expr> {
    let Some(Projection { whole, key, .. }) = Projection::from_expr(place) else {
        return Vec::new();
    };
    entry_keys(whole).into_iter().chain(key).collect()
}

/// A variable, or a field, payload or map entry that is nested in it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The variable.
    pub root: Root,
    /// The selectors that lead from the variable to the part.
    pub path: Vec<Selector>,
}

impl From<Root> for Place {
    fn from(root: Root) -> Self {
        Self { root, path: Vec::new() }
    }
}

impl Place {
    /// Returns the place that `expr` reads, if `expr` is a variable or a chain of selections from
    /// one, and so evaluates nothing but its [`entry_keys`].
    pub fn from_expr(expr: &Expr) -> Option<Self> {
        Some(match &expr.kind {
            ExprKind::Local(id) | ExprKind::Lazy(id) => Root::Local(*id).into(),
            ExprKind::Param(id) => Root::Param(*id).into(),
            ExprKind::When(id) => Root::When(*id).into(),
            ExprKind::After(id) => Root::After(*id).into(),
            _ => {
                let Projection { whole, selector, .. } = Projection::from_expr(expr)?;
                Self::from_expr(whole)?.join(&[selector])
            }
        })
    }

    /// Returns the local that contains this place, or `None` if its root is not a local.
    pub fn root_local(&self) -> Option<LocalId> {
        if let Root::Local(id) = self.root { Some(id) } else { None }
    }

    /// Returns the part of this place that the further selectors `path` lead to.
    #[must_use]
    pub fn join(&self, path: &[Selector]) -> Self {
        Self { root: self.root, path: [&self.path, path].concat() }
    }

    /// Returns whether this place lies in a payload or a map entry, and so may not exist.
    pub fn is_partial(&self) -> bool {
        self.path.iter().any(|selector| selector.field_index().is_none())
    }

    /// Returns the smallest enclosing place that does not lie in a payload or a map entry. A
    /// reference to this place borrows all of the returned place.
    #[must_use]
    pub fn enclosing_total_place(&self) -> Self {
        let fields = self.path.iter().take_while(|selector| selector.field_index().is_some());
        Self { root: self.root, path: fields.copied().collect() }
    }

    /// Returns the maps in whose entries this place lies, starting with the outermost.
    pub fn enclosing_maps(&self) -> impl Iterator<Item = Self> {
        let entries = self.path.iter().enumerate().filter(|(_, it)| **it == Selector::Entry);
        entries.map(|(at, _)| Self { root: self.root, path: self.path.split_at(at).0.to_vec() })
    }

    /// If this place is `whole` or a part of it, returns the selectors that lead from `whole` to
    /// this place.
    pub fn path_from(&self, whole: &Self) -> Option<&[Selector]> {
        if self.root == whole.root { self.path.strip_prefix(&whole.path[..]) } else { None }
    }

    /// Returns whether this place contains one of `others`, or is a part of one.
    pub fn overlaps<'p>(&self, others: impl IntoIterator<Item = &'p Self>) -> bool {
        others.into_iter().any(|other| self.path_from(other).or(other.path_from(self)).is_some())
    }
}
