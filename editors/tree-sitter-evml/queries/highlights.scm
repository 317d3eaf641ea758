; Colours. Later patterns win where two fit.

(name) @variable

[
  "specification" "parameter" "constant" "[set]" "[map]" "input" "internal" "output" "type" "data"
  "abstype" "variable" "import" "export" "assume" "guarantee" "options" "include" "infix" "infixr"
  "let" "letrec" "class" "class*" "classrec" "main" "where" "and" "with" "in" "of" "on" "interface"
  "action" "fair" "strongly" "enable" "after" "within" "as" "from" "refines" "carry" "volatile" "process"
  "invariant" "ordering" "consistency" "convergence" "progress" "memory"
  "condition" "forall" "exists" "typeof"
] @keyword

(keyword) @keyword
(operator) @operator
["=" ":" "|" "::" ":="] @operator
(lambda ["\\" "."] @operator)
(quantifier "." @operator)
(property "." @operator)
["(" ")" "[" "]" "{" "}"] @punctuation.bracket
["," ";" ";;"] @punctuation.delimiter
(field_access "." @punctuation.delimiter)
(set "|" @punctuation.bracket)
(comprehension "{" . "|" @punctuation.bracket "|" @punctuation.bracket . "}")

(type_variable) @type
((name) @type.builtin
  (#match? @type.builtin "^(Bag|Bool|Class|Deq|Event|Int|Interface|List|Loc|Map|Msg|Nat|Prop|Real|Set|String|Tok|Type|Unit)$"))
((name) @constant.builtin (#match? @constant.builtin "^(true|false|nil)$"))

(specification name: (name) @module)
(include name: (name) @module)
(parameter name: (name) @variable.parameter)
(message name: (name) @function)
(enabling name: (name) @function)
(refinement name: (name) @module)
(type_definition name: (name) @type)
(data_definition name: (name) @type)
(abstract_type name: (name) @type)
(constructor name: (name) @constructor)
(property name: (name) @property)
(binding name: (name) @function)
(process name: (name) @function)
(handler event: (name) @function)
(field_name) @property

(component) @function.method
(integer) @number
(real) @number
(string) @string
(token) @string.special
(token_list) @string.special
(comment) @comment
(documentation) @comment
