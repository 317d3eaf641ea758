//! The states of processes in outputs for people.

use std::fs;

use expect_test::expect;

use crate::command::{Ended, evc_reading, folder};

/// Two roles, each of which has state variables that do not concern the other.
const SPEC: &str = "specification shop
import type Map
import map-empty map-put map-size
parameter till : Loc
parameter store : Loc
input sell : Int * Int
internal take : Int * Int

class Sold = State (\\slf. (0, 0), \\slf.\\(item, count).\\(sales, items). (sales + 1, items + count),
  sell'base) ;;
class Stock = State (\\slf. map-empty, \\slf.\\(item, count).\\stock. map-put item count stock, take'base) ;;
class First = Once(take'base) ;;

class Sell = (\\slf.\\order.\\_. {take'send store order}) o (sell'base, Sold) ;;
class Count = (\\slf.\\_.\\stock. if map-size stock > 9 then {take'send slf (0, 0)} else {}) o (First, Stock) ;;
main Sell @ {till} || Count @ {store}
";

const CONFIG: &str = "boot = false
[locations]
front = '127.0.0.1:7001'
back = '127.0.0.1:7002'
[parameters]
till = 'front'
store = 'back'
[[messages]]
to = 'front'
header = 'sell'
value = '(7, 2)'
";

#[test]
fn a_node_shows_the_state_that_is_its_own() {
    let folder = folder("states");
    let [spec, config] = ["shop.evml", "shop.toml"].map(|name| folder.join(name));
    fs::write(&spec, SPEC).expect("the folder can be written");
    fs::write(&config, CONFIG).expect("the folder can be written");
    let [spec, config] = [&spec, &config].map(|path| path.to_str().expect("a path is text"));
    let commands = b"states\nrun 2\nstates\nquit\n";
    let Ended { out, err, status } =
        evc_reading(commands, &["sim", spec, "--config", config, "--interactive"]);
    assert_eq!((status, err.as_str()), (Some(0), ""));
    expect![[r#"
        step 0 at 0 ms; messages in flight: 1
        `help` lists the commands
        front
          Sold.sales = 0
          Sold.items = 0
        back
          First.done = false
          Stock = {->}
        step 0: front receives 0: sell (7, 2)
          sends 1 to back: shop take (7, 2)
        step 1: back receives 1: shop take (7, 2)
        front
          Sold.sales = 1
          Sold.items = 2
        back (halted)
          First.done = true
          Stock = {7 -> 2}
        2 events, 0 outputs, 0 messages pending, 0 run-time errors
    "#]]
    .assert_eq(&out);
}
