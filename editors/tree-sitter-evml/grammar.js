/**
 * The shape of evml for editors: declarations with their names, brackets, records, and the forms
 * that bind names.
 *
 * It is looser than the language on purpose: inside a declaration it tells words, names, literals
 * and operators apart and leaves their grouping to evc. So a text that is being written keeps its
 * colours, and what evc accepts is never an error here.
 *
 * @file evml grammar for tree-sitter
 */

/// <reference types="tree-sitter-cli/dsl" />
// @ts-check

const COMPONENT = /'?'(base|verify|send|broadcast|sign|bsign)|'undelivered/;
const SYMBOL = /[:+@!%&$#\/<=?\\~^|>*\-]+/;

/**
 * Items between separators. Any of them may be missing, as in a text that is being written.
 *
 * @param {RuleOrLiteral} separator
 * @param {RuleOrLiteral} item
 */
const separated = (separator, item) => seq(optional(item), repeat(seq(separator, optional(item))));

module.exports = grammar({
  name: "evml",

  word: ($) => $.name,

  // Comments nest, and the dot before a field depends on what follows it. No token can say that.
  externals: ($) => [$.comment, $.documentation, $._field_dot],

  extras: ($) => [/[\s\uFEFF]+/, $.comment, $.documentation],

  // Behind a type or a list of names, only the rest tells whether `process` begins a declaration.
  // The same holds for `condition` behind a property.
  conflicts: ($) => [[$._type], [$.import], [$.list], [$.property]],

  rules: {
    source_file: ($) => repeat(choice($._declaration, ";;")),

    _declaration: ($) =>
      choice(
        $.specification,
        $.parameter,
        $.message,
        $.enabling,
        $.refinement,
        $.carry,
        $.volatile,
        $.type_definition,
        $.data_definition,
        $.abstract_type,
        $.variable,
        $.import,
        $.list,
        $.include,
        $.fixity,
        $.type_query,
        $.definition,
        $.process,
        $.property,
        $.main,
      ),

    specification: ($) => seq("specification", field("name", $.name)),

    parameter: ($) =>
      seq(
        choice("parameter", "constant", "[set]", "[map]"),
        repeat(choice($.type_variable, $.arguments)),
        field("name", $._bound),
        optional(seq(",", $._bound)),
        optional($.arguments),
        ":",
        $._type,
        optional(choice(seq(",", $._type), seq("|", $._group), seq("with", $._choices))),
      ),

    _choices: ($) => seq(choice($.type_variable, $.arguments), "in", $.bag),

    message: ($) =>
      seq(
        choice("input", "internal", "output", seq(optional(seq(optional("strongly"), "fair")), "action")),
        field("name", $._bound),
        optional(seq(",", choice($.token, $.token_list, $.name, $._group))),
        ":",
        $._type,
      ),

    enabling: ($) =>
      seq(
        "enable",
        field("name", $._bound),
        optional(
          choice(
            seq("after", $._operand, optional(seq("..", $._operand))),
            seq("within", $._operand),
          ),
        ),
        "from",
        $._expression,
        ";;",
      ),

    // The actions after the first belong to its expression.
    refinement: ($) =>
      seq(
        "refines",
        field("name", $.name),
        optional(seq("where", $.argument, repeat(seq("and", $.argument)))),
        "with",
        $._bound,
        "from",
        $._expression,
        ";;",
      ),

    // `by` and its function belong to the expression.
    carry: ($) => seq("carry", repeat1($._operand), "from", $._expression, ";;"),

    volatile: ($) => seq("volatile", $._selectable, repeat(seq(",", $._selectable)), ";;"),

    type_definition: ($) =>
      seq(
        "type",
        optional(choice($.type_variable, $.arguments)),
        field("name", $.name),
        "=",
        $._type,
      ),

    data_definition: ($) =>
      seq("data", field("name", $.name), "=", $.constructor, repeat(seq("|", $.constructor))),

    constructor: ($) => seq(field("name", $.name), optional(seq("of", $._type))),

    abstract_type: ($) =>
      seq("abstype", field("name", $.name), "=", $._type, "with", $._bindings, ";;"),

    _bindings: ($) => prec.right(seq($.binding, repeat(seq("and", $.binding)))),

    variable: ($) => seq("variable", repeat1($.name), ":", $._type),

    import: ($) => seq("import", optional("type"), repeat1($._listed)),

    list: ($) => seq(choice("export", "assume", "guarantee", "options"), repeat1($._listed)),

    _listed: ($) => choice($._bound, alias("process", $.name)),

    include: ($) =>
      prec.right(
        seq(
          "include",
          choice(seq(optional(seq($.name, "/")), field("name", $.name)), field("path", $.string)),
          optional(seq("as", field("alias", $.name))),
          optional(seq("where", $.argument, repeat(seq("and", $.argument)))),
        ),
      ),

    argument: ($) =>
      choice(
        seq(field("name", $._bound), "=", $._operand),
        seq("type", field("name", $.name), "=", $._type),
        seq("interface", field("name", $.name), "=", $._operand),
      ),

    fixity: ($) => prec(1, seq(choice("infix", "infixr"), optional($.integer), $._bound)),

    type_query: ($) => seq("typeof", "(", field("name", $._bound), ")"),

    definition: ($) => seq(choice("let", "letrec", "class", "class*", "classrec"), $.binding, ";;"),

    process: ($) =>
      prec.dynamic(
        1,
        seq(
          "process",
          field("name", $._bound),
          repeat($._pattern),
          "=",
          $._expression,
          repeat1($.handler),
          ";;",
        ),
      ),

    handler: ($) =>
      seq(
        "on",
        field("event", choice($.name, $.component, $.group)),
        repeat($._pattern),
        "=",
        $._expression,
      ),

    binding: ($) =>
      seq(
        choice(
          seq(field("name", $._bound), repeat($._pattern)),
          seq(choice($._group, $.record_pattern), repeat($._pattern)),
          seq($.fixity, $._pattern, $._pattern),
        ),
        optional(seq(":", $._type)),
        "=",
        $._expression,
      ),

    property: ($) =>
      seq(
        choice("invariant", "ordering", "consistency", "convergence", "condition", "progress", "memory"),
        field("name", $.name),
        "on",
        $._expression,
        repeat(seq(choice("in", "with", seq("condition", $.group, ".")), $._expression)),
      ),

    main: ($) => prec.right(seq("main", $._expression)),

    // ---- expressions and patterns: words, operands and operators in a row

    _expression: ($) =>
      prec.right(
        repeat1(choice($._part, alias(":", $.operator), $.local, $.lambda, $.quantifier)),
      ),

    // What can stand before the colon of a quantifier.
    _run: ($) => repeat1($._part),

    _part: ($) => choice($._operand, $.operator, $.keyword, $.type_argument),

    local: ($) =>
      prec.right(seq(choice("let", "letrec", "class"), $.binding, "in", $._expression)),

    // This and a quantifier end where their bodies begin. Their dots select no field.
    lambda: ($) => seq("\\", $._pattern, optional(seq(":", $._type)), "."),

    quantifier: ($) =>
      seq(
        choice("forall", "exists"),
        choice(
          seq(repeat1($.name), ":", $._type, "."),
          seq(
            alias($._first_range, $.generator),
            repeat(seq(",", choice(alias($._range, $.generator), alias($._run, $.condition)))),
            ":",
          ),
        ),
      ),

    _first_range: ($) => seq($._pattern, "in", $._run),
    _range: ($) => seq($._run, "in", $._run),

    type_argument: ($) =>
      seq("::", choice($.name, $.type_variable, $.arguments, $.subset, $.record_type)),

    keyword: () =>
      choice(
        "if", "then", "else", "case", "of", "where", "and", "or", "op",
        "observes", "fn", "o", "O", "oo", "struct", "overload",
        "State", "Memory", "Once", "Prior", "Output", "OnLoc", "Skip", "Local", "Null", "self",
        "any", "wait", "MSG",
      ),

    // A text may define `:=` as an operator.
    operator: () => choice(".", "=", "==", "*", "+", ":=", SYMBOL),

    _operand: ($) =>
      choice(
        $._selectable, $.component, $.type_variable,
        $.integer, $.real, $.string, $.token, $.token_list,
        "input", "output", "internal", "action", "fair", "strongly", "enable", "refines", "carry",
        "volatile",
        $.bag, $.set, $.sequence, $.comprehension, "_",
      ),

    _selectable: ($) =>
      choice($.name, alias("process", $.name), $.group, $.record, $.record_update, $.field_access),

    _pattern: ($) =>
      choice(
        $.name, $.integer, $.real, $.string, $.token, $.token_list,
        $.sequence, $.group, $.record_pattern, "_",
      ),

    _group: ($) => $.group,

    group: ($) => seq("(", separated(choice(",", ";"), $._expression), ")"),
    sequence: ($) => seq("[", separated(choice(",", ";"), $._expression), "]"),
    bag: ($) => seq("{", repeat($._element), optional($._expression), "}"),
    set: ($) => seq("{", "|", repeat($._element), optional($._expression), "|", "}"),

    _element: ($) => seq(optional($._expression), choice(",", ";")),

    // ---- comprehensions

    comprehension: ($) =>
      choice(
        seq("[", $._expression, "|", separated(",", $._clause), "]"),
        seq("{", $._expression, "|", separated(",", $._clause), "}"),
        seq("{", "|", $._expression, "|", $._clause, repeat(seq(",", $._clause)), "|", "}"),
      ),

    _clause: ($) => choice($.generator, $.condition),
    generator: ($) => seq($._expression, "in", $._expression),
    condition: ($) => $._expression,

    // ---- records

    // The first `:=` tells a record from a bag.
    record: ($) =>
      seq(
        "{",
        repeat($._element),
        alias($._assignment, $.field),
        repeat(seq(";", optional(choice($.field, $._expression)))),
        "}",
      ),

    record_update: ($) => seq("{", $._expression, "with", separated(";", $.field), "}"),

    record_pattern: ($) => seq("{", separated(";", $.field), "}"),

    field: ($) => prec(1, seq($._field_name, optional(seq(":=", $._expression)))),
    _assignment: ($) => seq($._field_name, ":=", $._expression),

    // `x.xs` is a cons if no field has that name, which only evc knows.
    field_access: ($) => seq($._selectable, alias($._field_dot, "."), $._field_name),

    _field_name: ($) => prec(1, field("name", alias(choice($.name, "process"), $.field_name))),

    // ---- types

    _type: ($) => seq($._type_part, optional($._type)),

    _type_part: ($) =>
      choice(
        $.name, alias("process", $.name), $.type_variable, $.arguments, $.subset, $.record_type,
        alias(choice("*", "+", "->", ":"), $.operator),
      ),

    arguments: ($) =>
      seq("(", repeat(choice($._type_part, $.arguments_of_argument, ",", ";")), ")"),

    arguments_of_argument: ($) => seq("[", repeat(choice($._type_part, ";")), "]"),

    subset: ($) => seq("{", $.name, ":", $._type, "|", $._expression, "}"),

    record_type: ($) => seq("{", separated(";", $.field_declaration), "}"),

    field_declaration: ($) => seq(field("name", alias($.name, $.field_name)), ":", $._type),

    // ---- tokens

    _bound: ($) => choice($.name, alias($._symbol, $.operator)),

    _symbol: () => choice("=", "*", "+", ".", SYMBOL),

    name: () => /[a-zA-Z][a-zA-Z0-9_'\-]*/,
    component: () =>
      token(
        prec(
          1,
          seq(
            /[a-zA-Z][a-zA-Z0-9_\-]*/,
            choice(COMPONENT, /::(base|verify|send|broadcast|sign|bsign)/),
          ),
        ),
      ),
    type_variable: () => /'[a-zA-Z0-9_'\-]+/,
    integer: () => token(prec(1, /~?(0x[0-9a-fA-F]+|[0-9]+)/)),
    real: () => token(prec(1, /~?[0-9]+\.[0-9]+([eE][~+\-]?[0-9]+)?/)),
    string: () => /"([^"\\\n]|\\.)*"/,
    token: () => /`([^`\\\n]|\\.)+`/,
    token_list: () => /``([^`\\]|\\.)*``/,
  },
});
