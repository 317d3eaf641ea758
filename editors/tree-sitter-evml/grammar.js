/**
 * The shape of evml for editors: declarations with their names, brackets, local definitions.
 *
 * It is looser than the language on purpose: inside a declaration it tells words, names, literals
 * and operators apart and leaves their grouping to evc. So a text that is being written keeps its
 * colours, and what evc accepts is never an error here.
 *
 * @file evml grammar for tree-sitter
 */

/// <reference types="tree-sitter-cli/dsl" />
// @ts-check

const COMPONENT = /'?'(base|verify|send|broadcast|sign|bsign)/;

module.exports = grammar({
  name: "evml",

  word: ($) => $.name,

  // Comments nest, which no regular expression can say.
  externals: ($) => [$.comment, $.documentation],

  extras: ($) => [/[\s\uFEFF]+/, $.comment, $.documentation],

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
        $.type_definition,
        $.data_definition,
        $.abstract_type,
        $.variable,
        $.import,
        $.list,
        $.include,
        $.fixity,
        $.definition,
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
        choice("input", "internal", "output", seq(optional("fair"), "action")),
        field("name", $._bound),
        optional(seq(",", choice($.token, $.token_list, $.name, $._group))),
        ":",
        $._type,
      ),

    enabling: ($) =>
      seq(
        "enable",
        field("name", $._bound),
        optional(seq("after", $._operand)),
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

    constructor: ($) => seq(field("name", $.name), "of", $._type),

    abstract_type: ($) =>
      seq("abstype", field("name", $.name), "=", $._type, "with", $._bindings, ";;"),

    _bindings: ($) => prec.right(seq($.binding, repeat(seq("and", $.binding)))),

    variable: ($) => seq("variable", repeat1($.name), ":", $._type),

    import: ($) => seq("import", optional("type"), repeat1($._bound)),

    list: ($) => seq(choice("export", "assume", "guarantee", "options"), repeat1($._bound)),

    include: ($) =>
      prec.right(
        seq("include", field("name", $.name), optional(seq("where", $.argument, repeat(seq("and", $.argument))))),
      ),

    argument: ($) =>
      choice(
        seq(field("name", $._bound), "=", $._operand),
        seq("type", field("name", $.name), "=", $._type),
        seq("interface", field("name", $.name), "=", $._operand),
      ),

    fixity: ($) => prec(1, seq(choice("infix", "infixr"), optional($.integer), $._bound)),

    definition: ($) => seq(choice("let", "letrec", "class", "class*", "classrec"), $.binding, ";;"),

    binding: ($) =>
      seq(
        choice(
          seq(field("name", $._bound), repeat($._pattern)),
          seq(choice($._group, $.bag), repeat($._pattern)),
          seq($.fixity, $._pattern, $._pattern),
        ),
        optional(seq(":", $._type)),
        "=",
        $._expression,
      ),

    property: ($) =>
      prec.right(
        seq(
          choice("invariant", "ordering", "consistency", "convergence", "progress", "memory"),
          field("name", $.name),
          "on",
          $._expression,
          repeat(seq("in", $._expression)),
        ),
      ),

    main: ($) => prec.right(seq("main", $._expression)),

    // ---- expressions and patterns: words, operands and operators in a row

    _expression: ($) => prec.right(repeat1(choice($._operand, $.operator, $.keyword, $.local, $.type_argument))),

    local: ($) =>
      prec.right(seq(choice("let", "letrec", "class"), $.binding, "in", $._expression)),

    type_argument: ($) =>
      seq("::", choice($.name, $.type_variable, $.arguments, $.subset)),

    keyword: () =>
      choice(
        "if", "then", "else", "case", "of", "where", "with", "and", "on", "or", "op",
        "forall", "exists", "observes", "condition", "fn", "o", "O", "oo", "typeof", "struct", "overload",
        "State", "Memory", "Once", "Prior", "Output", "OnLoc", "Skip", "Local", "Null", "self",
        "any", "wait", "MSG",
      ),

    operator: () =>
      choice(
        ".", ":", "=", "==", "*", "+", "|", "\\", ",",
        /[:+@!%&$#\/<=?\\~^|>*\-]+/,
      ),

    _operand: ($) =>
      choice(
        $.name, $.component, $.type_variable, $.integer, $.real, $.string, $.token, $.token_list,
        "input", "output", "internal", "action", "fair", "enable", "refines", "carry",
        $.bag, $.sequence, $.group, "_",
      ),

    _pattern: ($) => choice($.name, $.integer, $.string, $.token, $.token_list, $.sequence, $.group, "_"),

    _group: ($) => $.group,

    group: ($) => seq("(", repeat(choice($._expression, ";")), ")"),
    sequence: ($) => seq("[", repeat(choice($._expression, ";")), "]"),
    bag: ($) => seq("{", repeat(choice($._expression, ";")), "}"),

    // ---- types

    _type: ($) =>
      prec.right(
        repeat1(choice($.name, $.type_variable, $.arguments, $.subset, alias(choice("*", "+", "->", ":"), $.operator))),
      ),

    arguments: ($) => seq("(", repeat(choice($._type, $.arguments_of_argument, ",", ";")), ")"),

    arguments_of_argument: ($) => seq("[", repeat(choice($._type, ";")), "]"),

    subset: ($) => seq("{", repeat(choice($._expression, ";")), "}"),

    // ---- tokens

    _bound: ($) => choice($.name, alias($._symbol, $.operator)),

    _symbol: () => choice("=", "*", "+", ".", /[:+@!%&$#\/<=?\\~^|>*\-]+/),

    name: () => /[a-zA-Z][a-zA-Z0-9_'\-]*/,
    component: () => token(prec(1, seq(/[a-zA-Z][a-zA-Z0-9_\-]*/, choice(COMPONENT, /::(base|verify|send|broadcast|sign|bsign)/)))),
    type_variable: () => /'[a-zA-Z0-9_'\-]+/,
    integer: () => token(prec(1, /~?(0x[0-9a-fA-F]+|[0-9]+)/)),
    real: () => token(prec(1, /~?[0-9]+\.[0-9]+([eE][~+\-]?[0-9]+)?/)),
    string: () => /"([^"\\\n]|\\.)*"/,
    token: () => /`([^`\\\n]|\\.)+`/,
    token_list: () => /``([^`\\]|\\.)*``/,
  },
});
