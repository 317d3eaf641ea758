//! The model with which a log is compared: the specification with its configuration.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::unknown_name_hint;
use evc_interp::{Machine, Message, Messages};
use evc_ir::{Direction, MessageId, System, Ty, TypeKind};
use evc_runtime::text::Spelling;
use evc_runtime::{Header, Loc, Schema, upgrade};

use crate::probes::Probes;
use crate::summary::Summary;

/// The parts of a configuration that the search needs.
#[derive(Clone, Debug, Default)]
pub struct Setting {
    /// The nodes with their processes, before the first event.
    pub nodes: Vec<(Loc, Option<Machine>)>,
    /// The external locations.
    pub external: Vec<Loc>,
    /// Whether nodes begin with a boot event.
    pub boot: bool,
    /// The messages that are in flight at the start, with their destinations.
    pub initial: Vec<(Loc, Message)>,
    /// The messages that clients may send at any time.
    pub requests: Vec<(Loc, Message)>,
    /// The type that each type parameter is instantiated with.
    pub types: BTreeMap<String, Ty>,
}

/// The kind of a message: the index of its declaration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Kind(pub(crate) u32);

impl Kind {
    /// Returns the kind of `message`, or `None` for the boot message.
    pub(crate) fn of(message: &Message) -> Option<Self> {
        message.index.map(Self)
    }
}

/// The declaration of a message.
pub(crate) struct Declaration {
    pub name: String,
    pub header: Header,
    pub direction: Direction,
    pub ty: Ty,
    /// The possible effects of its handler.
    pub summary: Summary,
}

/// The definition of a named type.
pub(crate) enum TypeDefinition<'m> {
    /// Another type.
    Alias(&'m Ty),
    /// A data type with its constructors.
    Data(&'m [(String, Ty)]),
    /// A type without a known definition.
    Opaque,
}

/// A specification with a configuration.
pub struct Model {
    pub(crate) schema: Messages,
    pub(crate) setting: Setting,
    pub(crate) messages: Vec<Declaration>,
    /// The state variables of a node, with their types.
    pub(crate) variables: Vec<(String, Ty)>,
    data: BTreeMap<String, Vec<(String, Ty)>>,
    pub(crate) probes: Probes,
    /// The kinds of the sends that may be logged after later events.
    pub(crate) late: BTreeSet<Kind>,
    /// How to print a value whose type is unknown.
    spelling: Spelling,
}

impl Model {
    /// Creates the model of `system`. `probes` and `schema` are the probes and the message
    /// declarations of its interpreted program.
    pub fn new(system: &System, probes: Probes, schema: Messages, setting: Setting) -> Self {
        let root = &system[system.root];
        let declared = system.messages.iter().zip(schema.headers()).zip(0..);
        let messages = declared.map(|((message, header), index)| Declaration {
            name: message.name.to_string(),
            header: header.clone(),
            direction: message.direction,
            ty: message.ty.clone(),
            summary: Summary::from_handler(root.action_for_message(MessageId(index))),
        });
        let data = system.types.iter().filter_map(|def| {
            let TypeKind::Data(constructors) = &def.kind else { return None };
            let constructors = constructors.iter().map(|(name, ty)| (name.to_string(), ty.clone()));
            Some((def.name.to_string(), constructors.collect()))
        });
        let mut model = Self {
            messages: messages.collect(),
            variables: root.vars.iter().map(|var| (var.name.to_string(), var.ty.clone())).collect(),
            data: data.collect(),
            probes,
            late: BTreeSet::new(),
            spelling: Spelling::default(),
            schema,
            setting,
        };
        let constructors = model.data.values().flatten();
        let constructors = constructors.map(|(name, ty)| (name.clone(), model.type_shape(ty)));
        model.spelling = Spelling::new(constructors.collect(), model.has_only_options());
        model
    }

    /// Allows sends of the given `kinds` to be logged after later events of the sending node.
    pub fn allow_late_sends(&mut self, kinds: &[Kind]) {
        self.late.extend(kinds);
    }

    /// Allows each message in `requests` to arrive at its node at any time, like a client request.
    pub fn allow_requests(&mut self, requests: impl IntoIterator<Item = (Loc, Message)>) {
        self.setting.requests.extend(requests);
    }

    /// Returns the kind of the message whose name or header is `name`.
    ///
    /// # Errors
    /// If there is no such message. The error is a hint with the existing names.
    pub fn kind(&self, name: &str) -> Result<Kind, String> {
        let has_header = |message: &Declaration| {
            message.header.tokens().iter().map(|token| token.as_str()).eq(name.split_whitespace())
        };
        let find = |is_it: &dyn Fn(&Declaration) -> bool| {
            self.kinds().find(|it| is_it(self.declaration(*it)))
        };
        find(&|message| message.name == name).or_else(|| find(&has_header)).ok_or_else(|| {
            let names: Vec<_> = self.messages.iter().map(|message| &message.name).collect();
            unknown_name_hint(name, "message", "messages", &names)
        })
    }

    /// Returns the message kinds that `name`, an element of `omits`, denotes: one kind, or all
    /// kinds for `*`.
    ///
    /// # Errors
    /// As [`Self::kind`].
    pub fn omitted(&self, name: &str) -> Result<Vec<Kind>, String> {
        if name == "*" { Ok(self.kinds().collect()) } else { Ok(vec![self.kind(name)?]) }
    }

    /// The header of a kind of message.
    pub fn header(&self, kind: Kind) -> &Header {
        &self.declaration(kind).header
    }

    /// The header of a message.
    pub(crate) fn header_of<'m>(&'m self, message: &'m Message) -> &'m Header {
        self.schema.header(message)
    }

    /// Returns the message that a node handles when it restarts with its state kept, or `None` if
    /// the specification does not observe such restarts.
    pub fn restart_message(&self) -> Option<Message> {
        evc_runtime::schema::restart(&self.schema)
    }

    /// Whether a message is an action.
    pub fn is_action(&self, message: &Message) -> bool {
        self.schema.is_action(message)
    }

    pub(crate) fn kinds(&self) -> impl Iterator<Item = Kind> {
        (0..self.messages.len() as u32).map(Kind)
    }

    pub(crate) fn declaration(&self, kind: Kind) -> &Declaration {
        self.messages.get(kind.0 as usize).expect("a kind comes from the list of messages")
    }

    pub(crate) fn nodes(&self) -> impl Iterator<Item = Loc> {
        self.setting.nodes.iter().map(|(node, _)| *node)
    }

    /// Returns the node or external location called `name`. The error is a hint that lists the
    /// existing locations.
    pub(crate) fn find_location(&self, name: &str) -> Result<Loc, String> {
        let all = || self.nodes().chain(self.setting.external.iter().copied());
        all().find(|loc| loc.name() == name).ok_or_else(|| {
            unknown_name_hint(
                name,
                "location",
                "locations",
                &all().map(Loc::name).collect::<Vec<_>>(),
            )
        })
    }

    /// Returns the node called `name`.
    ///
    /// # Errors
    /// If there is no such node. The error lists the existing ones.
    pub fn node(&self, name: &str) -> Result<Loc, String> {
        self.nodes().find(|node| node.name() == name).ok_or_else(|| {
            let names: Vec<_> = self.nodes().map(Loc::name).collect();
            format!("`{name}` is not a node: {}", unknown_name_hint(name, "node", "nodes", &names))
        })
    }

    /// Returns the index and the type of the state variable `name`. The error is a hint that lists
    /// the existing variables.
    pub(crate) fn find_variable(&self, name: &str) -> Result<(usize, &Ty), String> {
        let found = self.variables.iter().enumerate().find(|(_, (known, _))| known == name);
        found.map(|(index, (_, ty))| (index, ty)).ok_or_else(|| {
            let names: Vec<_> = self.variables.iter().map(|(name, _)| name).collect();
            unknown_name_hint(name, "state", "states", &names)
        })
    }

    /// Returns the definition of the type parameter or data type `name`.
    pub(crate) fn type_definition(&self, name: &str) -> TypeDefinition<'_> {
        match (self.setting.types.get(name), self.data.get(name)) {
            (Some(ty), _) => TypeDefinition::Alias(ty),
            (None, Some(constructors)) => TypeDefinition::Data(constructors),
            (None, None) => TypeDefinition::Opaque,
        }
    }

    /// Resolves a type parameter to its type in the configuration. Other types are unchanged.
    pub(crate) fn resolve_type<'t>(&'t self, ty: &'t Ty) -> &'t Ty {
        match ty {
            Ty::Named(name) if let TypeDefinition::Alias(ty) = self.type_definition(name) => {
                self.resolve_type(ty)
            }
            _ => ty,
        }
    }

    /// Returns how to print the values of type `ty`, or those of an unknown type.
    pub(crate) fn spelling_of(&self, ty: Option<&Ty>) -> Spelling {
        ty.map_or_else(|| self.spelling.clone(), |ty| self.spelling.of_type(self.type_shape(ty)))
    }

    /// Converts `ty` to the runtime's form of types, and resolves its type parameters.
    fn type_shape(&self, ty: &Ty) -> upgrade::Ty {
        let part = |ty: &Ty| Box::new(self.type_shape(ty));
        let parts = |types: &[Ty]| types.iter().map(|ty| self.type_shape(ty)).collect();
        match self.resolve_type(ty) {
            Ty::Tuple(types) => upgrade::Ty::Tuple(parts(types)),
            Ty::Record(fields, types) => {
                upgrade::Ty::Record(fields.iter().map(ToString::to_string).collect(), parts(types))
            }
            Ty::List(element) => upgrade::Ty::List(part(element)),
            Ty::Bag(element) => upgrade::Ty::Bag(part(element)),
            Ty::Signed(content) => upgrade::Ty::Signed(part(content)),
            Ty::Map(key, value) => upgrade::Ty::Map(part(key), part(value)),
            Ty::Sum(left, right) => upgrade::Ty::Sum(part(left), part(right)),
            other => upgrade::Ty::Named(other.to_string()),
        }
    }

    /// Whether every sum type in messages and states is an option, `T + Unit`.
    fn has_only_options(&self) -> bool {
        /// Returns whether every sum type within `ty` is an option.
        fn are_all_sums_options(ty: &Ty) -> bool {
            !matches!(ty, Ty::Sum(_, right) if **right != Ty::Unit)
                && ty.parts().into_iter().all(are_all_sums_options)
        }
        let named = self.variables.iter().chain(self.data.values().flatten()).map(|(_, ty)| ty);
        let messages = self.messages.iter().map(|message| &message.ty);
        named.chain(messages).chain(self.setting.types.values()).all(are_all_sums_options)
    }

    /// The name of a message.
    pub fn name_of(&self, message: &Message) -> &str {
        Kind::of(message).map_or("evc boot", |kind| &self.declaration(kind).name)
    }
}
