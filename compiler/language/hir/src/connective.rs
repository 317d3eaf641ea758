//! The binary connectives, of booleans and of propositions.

use evc_syntax::ast;

/// A binary connective.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Connective {
    /// Conjunction.
    And(Spelling),
    /// Disjunction.
    Or(Spelling),
    /// `=>`, of propositions.
    Implies,
    /// `<=>`, of propositions.
    Iff,
}

/// The syntax of a conjunction or disjunction. It determines the type, but not the truth value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Spelling {
    /// `&` and `or`, of type `Bool`. The second operand is evaluated only if the first one does not
    /// decide the result.
    Boolean,
    /// `/\` and `\/`, of type `Prop`.
    Logical,
}

impl Connective {
    /// `&`
    pub const BOOLEAN_AND: Self = Self::And(Spelling::Boolean);
    /// `or`
    pub const BOOLEAN_OR: Self = Self::Or(Spelling::Boolean);

    /// Returns whether the operands are booleans, so that the connective has a value at run time.
    pub fn is_boolean(self) -> bool {
        matches!(self, Self::BOOLEAN_AND | Self::BOOLEAN_OR)
    }
}

impl From<ast::Connective> for Connective {
    fn from(written: ast::Connective) -> Self {
        match written {
            ast::Connective::And => Self::And(Spelling::Boolean),
            ast::Connective::Or => Self::Or(Spelling::Boolean),
            ast::Connective::Conj => Self::And(Spelling::Logical),
            ast::Connective::Disj => Self::Or(Spelling::Logical),
            ast::Connective::Implies => Self::Implies,
            ast::Connective::Iff => Self::Iff,
        }
    }
}
