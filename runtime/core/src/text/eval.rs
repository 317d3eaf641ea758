//! Evaluates expressions.

use std::cell::Cell;
use std::cmp::Ordering;
use std::sync::Arc;

use super::parser::{Expr, Lambda, Operator, Pattern};
use super::{CONFIGURATION, Position, TextError};
use crate::fault::{Fault, FaultKind, Site};
use crate::function::Function;
use crate::map::Map;
use crate::stack;
use crate::value::Value;

/// The recursion limits of evaluation, on an ordinary stack and on an ample stack. A well-typed
/// expression of sensible size stays far below them; `(\x. x x) (\x. x x)` does not.
const DEPTH_MAX: (u32, u32) = (200, 24_000);

/// How many characters of a value an error shows.
const SHOWN: usize = 60;

thread_local! {
    /// The current evaluation depth of this thread. It is thread-local because higher-order
    /// functions call each other through [`Function`], which cannot pass a counter.
    static DEPTH: Cell<u32> = const { Cell::new(0) };
}

/// An evaluation error, with its position and its message.
struct Problem {
    fault: Fault,
    message: String,
}

impl Problem {
    fn new(position: Position, kind: FaultKind, message: String) -> Box<Self> {
        let site = Site::new(CONFIGURATION, position.line, position.column);
        Box::new(Self { fault: Fault::new(kind, site), message })
    }

    /// Creates the type error "expected …, found …" for `value`, which is shortened if it is long.
    fn type_mismatch(position: Position, expected: &str, value: &Value) -> Box<Self> {
        let mut shown: String = value.to_string().chars().take(SHOWN + 1).collect();
        if shown.chars().count() > SHOWN {
            shown.pop();
            shown.push('…');
        }
        let message = format!("expected {expected}, found `{shown}`");
        Self::new(position, FaultKind::IllTyped, message)
    }

    /// Wraps the run-time error of a function call, which has a kind but no message. A type error
    /// is reworded, because its standard message is meant for users of the specification.
    fn from_fault(fault: Fault) -> Box<Self> {
        let message = match &fault.kind {
            FaultKind::IllTyped => "the types do not fit here".to_owned(),
            kind => kind.to_string(),
        };
        Box::new(Self { fault, message })
    }
}

type Evaluated<T> = Result<T, Box<Problem>>;

/// Evaluates the closed expression `expr`.
pub(super) fn evaluate(expr: &Expr) -> Result<Value, TextError> {
    eval(expr, &mut Vec::new()).map_err(|problem| TextError {
        line: problem.fault.site.line,
        column: problem.fault.site.column,
        message: problem.message,
    })
}

/// Returns `value` as a function, if it can be applied. Expressions have no types, so a constructor
/// without an argument is parsed as `C ()`. Where a function is needed, such a value acts as the
/// constructor `C`.
pub fn function(value: &Value) -> Option<Function<Value, Value>> {
    match value {
        Value::Function(function) => Some(function.clone()),
        Value::Data(name, content) if **content == Value::Unit => {
            let name = name.clone();
            Some(Function::new(move |argument| Ok(Value::Data(name.clone(), Arc::new(argument)))))
        }
        _ => None,
    }
}

/// Returns the Boolean function `!`, which reports type errors at `position`.
fn not_function(position: Position) -> Value {
    Value::Function(Function::new(move |value| {
        expect_bool(&value, position)
            .map(|truth| Value::Bool(!truth))
            .map_err(|problem| problem.fault)
    }))
}

/// Evaluates `expr`, given the values of the local `variables` in scope. The recursive cases are
/// separate functions, to keep this stack frame small.
fn eval(expr: &Expr, variables: &mut Vec<Value>) -> Evaluated<Value> {
    match expr {
        Expr::Constant(value) => Ok(value.clone()),
        Expr::Local(number) => {
            let value = variables.get(*number).expect("the parser numbered what it has bound");
            Ok(value.clone())
        }
        Expr::Tuple(components, position) => {
            eval_all(components, variables, *position).map(flattened_tuple)
        }
        Expr::Record(fields, values, position) => {
            eval_all(values, variables, *position).map(|values| fields.with(values))
        }
        Expr::Access(record, path) => eval_field_access(record, path, variables),
        Expr::List(elements, position) => eval_all(elements, variables, *position).map(Value::list),
        Expr::Bag(elements, position) => eval_all(elements, variables, *position).map(Value::bag),
        Expr::Map(entries, position) => eval_map(entries, variables, *position),
        Expr::Lambda(lambda) => Ok(make_closure(lambda, variables)),
        Expr::Apply(function, arguments, position) => {
            eval_application(function, arguments, variables, *position)
        }
        Expr::If(cases, otherwise, position) => eval_if(cases, otherwise, variables, *position),
        Expr::Let(parts, position) => {
            let (pattern, value, body) = &**parts;
            eval_let(pattern, value, body, variables, *position)
        }
        Expr::And(operands, position) => {
            any_evaluates_to(operands, false, variables, *position).map(|found| Value::Bool(!found))
        }
        Expr::Or(operands, position) => {
            any_evaluates_to(operands, true, variables, *position).map(Value::Bool)
        }
        Expr::Not(position) => Ok(not_function(*position)),
        Expr::Negate(operand, position) => eval_negation(operand, variables, *position),
        Expr::Chain(first, rest) => eval_operator_chain(first, rest, variables),
    }
}

/// Evaluates the subexpression `expr`, or fails if the recursion limit is reached.
fn eval_nested(expr: &Expr, variables: &mut Vec<Value>, position: Position) -> Evaluated<Value> {
    let depth = DEPTH.get();
    if depth >= stack::limit(DEPTH_MAX.0, DEPTH_MAX.1) {
        let message = "this recurses too deeply".to_owned();
        return Err(Problem::new(position, FaultKind::IllTyped, message));
    }
    DEPTH.set(depth + 1);
    let result = eval(expr, variables);
    DEPTH.set(depth);
    result
}

/// Evaluates a chain of field accesses, such as `record.f.g`.
fn eval_field_access(
    record: &Expr,
    path: &[(String, Position)],
    variables: &mut Vec<Value>,
) -> Evaluated<Value> {
    let (_, start) = path.first().expect("an access has a field");
    let record = eval_nested(record, variables, *start)?;
    path.iter()
        .try_fold(&record, |value, (name, position)| record_field(value, name, *position))
        .cloned()
}

/// Returns the field `name` of `value`, which must be a record or a signed record.
fn record_field<'v>(value: &'v Value, name: &str, position: Position) -> Evaluated<&'v Value> {
    let content = if let Value::Signed(signed) = value { signed.content() } else { value };
    let found = if let Value::Record(record) = content { record.get(name) } else { None };
    found.ok_or_else(|| {
        Problem::type_mismatch(position, &format!("a record with a field `{name}`"), value)
    })
}

/// Evaluates a map literal. If a key occurs several times, the last entry wins.
fn eval_map(
    entries: &[(Expr, Expr)],
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<Value> {
    let mut map = Map::EMPTY;
    for (key, value) in entries {
        let key = eval_nested(key, variables, position)?;
        map.insert(key, eval_nested(value, variables, position)?);
    }
    Ok(Value::Map(map))
}

/// Evaluates `function`, and applies it to each of the `arguments` in turn.
fn eval_application(
    function: &Expr,
    arguments: &[Expr],
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<Value> {
    let mut value = eval_nested(function, variables, position)?;
    for argument in arguments {
        let Some(function) = self::function(&value) else {
            return Err(Problem::type_mismatch(position, "a function", &value));
        };
        let argument = eval_nested(argument, variables, position)?;
        let site = Site::new(CONFIGURATION, position.line, position.column);
        value = function.call_at(argument, site).map_err(Problem::from_fault)?;
    }
    Ok(value)
}

/// Evaluates the branch of the first of the `cases` whose condition is true, or else `otherwise`.
fn eval_if(
    cases: &[(Expr, Expr)],
    otherwise: &Expr,
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<Value> {
    for (condition, result) in cases {
        if eval_condition(condition, variables, position)? {
            return eval_nested(result, variables, position);
        }
    }
    eval_nested(otherwise, variables, position)
}

/// Evaluates `let pattern = value in body`.
fn eval_let(
    pattern: &Pattern,
    value: &Expr,
    body: &Expr,
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<Value> {
    let value = eval_nested(value, variables, position)?;
    let outside = variables.len();
    bind_pattern(pattern, value, variables, position)?;
    let result = eval_nested(body, variables, position);
    variables.truncate(outside);
    result
}

fn eval_negation(
    operand: &Expr,
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<Value> {
    let value = eval_nested(operand, variables, position)?;
    let integer = expect_int(&value, position)?;
    int_or_error(integer.checked_neg(), FaultKind::Overflow, position)
}

/// Evaluates a chain of infix operators, such as `a + b - c`, from left to right.
fn eval_operator_chain(
    first: &Expr,
    rest: &[(Operator, Position, Expr)],
    variables: &mut Vec<Value>,
) -> Evaluated<Value> {
    let start = rest.first().map_or(Position { line: 1, column: 1 }, |(_, at, _)| *at);
    let mut value = eval_nested(first, variables, start)?;
    for (operator, position, operand) in rest {
        let operand = eval_nested(operand, variables, *position)?;
        value = apply_operator(*operator, &value, &operand, *position)?;
    }
    Ok(value)
}

fn eval_all(
    exprs: &[Expr],
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<Vec<Value>> {
    exprs.iter().map(|expr| eval_nested(expr, variables, position)).collect()
}

/// Builds a tuple from `components`, and flattens a tuple in the last position: `(a, (b, c))`
/// becomes `(a, b, c)`.
fn flattened_tuple(mut components: Vec<Value>) -> Value {
    if let Some(Value::Tuple(last)) = components.pop_if(|last| matches!(last, Value::Tuple(_))) {
        components.extend(last.iter().cloned());
    }
    Value::tuple(components)
}

/// Builds the function value for `lambda`, which captures the current `variables`.
fn make_closure(lambda: &Arc<Lambda>, variables: &[Value]) -> Value {
    let lambda = Arc::clone(lambda);
    let captured = variables.to_vec();
    Value::Function(Function::new(move |argument| {
        let mut variables = captured.clone();
        bind_pattern(&lambda.pattern, argument, &mut variables, lambda.position)
            .and_then(|()| eval_nested(&lambda.body, &mut variables, lambda.position))
            .map_err(|problem| problem.fault)
    }))
}

/// Matches `value` against `pattern`, and pushes the values of the pattern's variables onto
/// `variables`.
fn bind_pattern(
    pattern: &Pattern,
    value: Value,
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<()> {
    match (pattern, value) {
        (Pattern::Any, _) | (Pattern::Unit, Value::Unit) => Ok(()),
        (Pattern::Variable, value) => {
            variables.push(value);
            Ok(())
        }
        (Pattern::Tuple(patterns), Value::Tuple(components))
            if components.len() >= patterns.len() =>
        {
            // The last pattern takes all remaining components, because products nest to the right.
            let last = patterns.len() - 1;
            let rest = match components.get(last..) {
                Some([only]) => only.clone(),
                rest => Value::tuple(rest.unwrap_or_default().iter().cloned()),
            };
            let values = components.iter().take(last).cloned().chain([rest]);
            patterns
                .iter()
                .zip(values)
                .try_for_each(|(pattern, value)| bind_pattern(pattern, value, variables, position))
        }
        (Pattern::Record(fields), value) => fields.iter().try_for_each(|(name, pattern)| {
            bind_pattern(
                pattern,
                record_field(&value, name, position)?.clone(),
                variables,
                position,
            )
        }),
        (Pattern::Unit, value) => Err(Problem::type_mismatch(position, "`()`", &value)),
        (Pattern::Tuple(patterns), value) => {
            let expected = format!("a tuple of {}", patterns.len());
            Err(Problem::type_mismatch(position, &expected, &value))
        }
    }
}

/// Returns whether any of the Boolean `operands` evaluates to `wanted`. Stops at the first that
/// does.
fn any_evaluates_to(
    operands: &[Expr],
    wanted: bool,
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<bool> {
    for operand in operands {
        if eval_condition(operand, variables, position)? == wanted {
            return Ok(true);
        }
    }
    Ok(false)
}

fn eval_condition(
    condition: &Expr,
    variables: &mut Vec<Value>,
    position: Position,
) -> Evaluated<bool> {
    expect_bool(&eval_nested(condition, variables, position)?, position)
}

/// Applies the comparison or arithmetic `operator` to `left` and `right`.
fn apply_operator(
    operator: Operator,
    left: &Value,
    right: &Value,
    position: Position,
) -> Evaluated<Value> {
    let equal = || {
        let comparable = "a value that can be compared";
        left.equals(right).ok_or_else(|| Problem::type_mismatch(position, comparable, left))
    };
    let integers =
        || Ok::<_, Box<Problem>>((expect_int(left, position)?, expect_int(right, position)?));
    let compared = |wanted: fn(Ordering) -> bool| {
        integers().map(|(left, right)| Value::Bool(wanted(left.cmp(&right))))
    };
    let computed = |compute: fn(i64, i64) -> Option<i64>| {
        let (left, right) = integers()?;
        let divides = operator == Operator::Divide && right == 0;
        let kind = if divides { FaultKind::DivisionByZero } else { FaultKind::Overflow };
        int_or_error(compute(left, right), kind, position)
    };
    match operator {
        Operator::Equal => equal().map(Value::Bool),
        Operator::Unequal => equal().map(|equal| Value::Bool(!equal)),
        Operator::Less => compared(Ordering::is_lt),
        Operator::LessEqual => compared(Ordering::is_le),
        Operator::Greater => compared(Ordering::is_gt),
        Operator::GreaterEqual => compared(Ordering::is_ge),
        Operator::Add => computed(i64::checked_add),
        Operator::Subtract => computed(i64::checked_sub),
        Operator::Multiply => computed(i64::checked_mul),
        Operator::Divide => computed(i64::checked_div),
    }
}

/// Converts the `result` of a checked integer operation to a value, or to an error of kind
/// `otherwise`.
fn int_or_error(result: Option<i64>, otherwise: FaultKind, position: Position) -> Evaluated<Value> {
    result.map(Value::Int).ok_or_else(|| {
        let message = otherwise.to_string();
        Problem::new(position, otherwise, message)
    })
}

fn expect_bool(value: &Value, position: Position) -> Evaluated<bool> {
    if let Value::Bool(truth) = value {
        Ok(*truth)
    } else {
        Err(Problem::type_mismatch(position, "`true` or `false`", value))
    }
}

fn expect_int(value: &Value, position: Position) -> Evaluated<i64> {
    if let Value::Int(integer) = value {
        Ok(*integer)
    } else {
        Err(Problem::type_mismatch(position, "an integer", value))
    }
}
