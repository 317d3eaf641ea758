//! Generates random values for the parameters of a specification, until they satisfy its
//! constraints.

use evc_hir::Expr;
use evc_reference::Reference;
use evc_runtime::rng::Rng;
use evc_runtime::{Map, Value};
use evc_spec::Analysis;

use crate::generator::{Generator, NODE_COUNT, client_locations, function_value, node_location};

/// The maximum total number of attempts to generate instances.
const ATTEMPTS_MAX: usize = 2_000;

/// Values for all parameters.
pub(crate) struct Instance {
    pub(crate) values: Vec<Value>,
    /// The reference interpreter that evaluates the probes with these parameter values.
    pub(crate) reference: Reference,
}

/// Generates up to `count` random instances. `probed` is the specification with its probes.
///
/// Small values may never satisfy a constraint, such as `timeout >= 100`. So an instance is
/// accepted if it violates no more constraints than the best instance found. Most lemmas hold
/// without such a constraint.
pub(crate) fn generate_instances(
    probed: &Analysis,
    generators: &[&Generator],
    count: usize,
    rng: &mut Rng,
) -> Vec<Instance> {
    let hir = &probed.hir;
    let locations: Vec<_> = (0..NODE_COUNT).map(node_location).chain(client_locations()).collect();
    let mut instances = Vec::new();
    let mut fewest = usize::MAX;
    for attempt in 0..ATTEMPTS_MAX {
        let group = random_group(rng);
        let values: Vec<Value> =
            generators.iter().map(|generator| random_parameter(generator, &group, rng)).collect();
        let Ok(reference) = Reference::new(hir, &probed.sources, &values) else { continue };
        let reference = reference.at(locations.iter().copied());
        let broken = reference.at_ease(count_broken_constraints);
        if broken < fewest {
            fewest = broken;
            instances.clear();
        }
        if broken == fewest && instances.len() < count {
            instances.push(Instance { values, reference });
        }
        if instances.len() == count && (fewest == 0 || attempt >= ATTEMPTS_MAX / 4) {
            break;
        }
    }
    instances
}

/// Counts the constraints and assumptions that are false. An assumption about events has no value
/// yet, and is not counted.
fn count_broken_constraints(reference: &Reference) -> usize {
    let hir = reference.hir();
    let is_false = |proposition: &&Expr| {
        let truth = reference.evaluate(proposition, []).ok();
        truth.and_then(|truth| truth.as_bool()) == Some(false)
    };
    let constraints = hir.params.iter().filter_map(|param| param.constraint.as_ref());
    constraints.chain(&hir.assumptions).filter(is_false).count()
}

/// Picks a random group of distinct nodes in a random order. The most likely size is three.
fn random_group(rng: &mut Rng) -> Vec<Value> {
    let size = [1, 2, 2, 2, 3, 3, 3, 3, 3, 4, 5, 5][rng.below(12) as usize];
    let mut group =
        shuffled((0..NODE_COUNT).map(|index| Value::Loc(node_location(index))).collect(), rng);
    group.truncate(size);
    group
}

fn shuffled(mut values: Vec<Value>, rng: &mut Rng) -> Vec<Value> {
    for last in (1..values.len()).rev() {
        values.swap(last, rng.below(last as u64 + 1) as usize);
    }
    values
}

/// Generates a random value for a parameter. Most values fit `group` in the ways that constraints
/// usually demand: they list its members, number them distinctly, or link them into a ring.
fn random_parameter(generator: &Generator, group: &[Value], rng: &mut Rng) -> Value {
    let is_usual = rng.below(4) > 0;
    let members = if is_usual { group.to_vec() } else { random_group(rng) };
    let any = generator.generate(rng.next_u64(), rng);
    let table = |results: Vec<Value>| {
        let table: Map<Value, Value> = group.iter().cloned().zip(results).collect();
        let Value::Function(others) = any.clone() else { panic!("it is a function") };
        function_value(move |argument| match table.get(&argument) {
            Some(result) => result.clone(),
            None => others.call(argument).expect("a drawn function has no faults"),
        })
    };
    match generator {
        Generator::Node if is_usual => members[rng.below(members.len() as u64) as usize].clone(),
        Generator::Bag(element) if matches!(**element, Generator::Node) => Value::bag(members),
        Generator::List(element) if matches!(**element, Generator::Node) => Value::list(members),
        Generator::Map(key, value)
            if matches!((&**key, &**value), (Generator::Node, Generator::Unit)) =>
        {
            Value::Map(members.into_iter().map(|member| (member, Value::Unit)).collect())
        }
        Generator::Function(result) if is_usual => match **result {
            Generator::Node => {
                table(group.iter().cycle().skip(1).take(group.len()).cloned().collect())
            }
            Generator::Number { .. } | Generator::Name(_) => {
                table(shuffled((0..NODE_COUNT as i64).map(Value::Int).collect(), rng))
            }
            _ => any,
        },
        _ => any,
    }
}
