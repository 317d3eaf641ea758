//! Reads the geometry of an SVG picture of a graph or a machine, and finds what covers what.

/// The advance of a character of the usual fixed-width fonts, and the parts of a line above and
/// below its baseline, relative to the size of the font.
const ADVANCE: f64 = 0.61;
const ASCENT: f64 = 0.8;
const DESCENT: f64 = 0.25;

/// A rectangle.
#[derive(Clone, Copy, Debug)]
struct Area {
    left: f64,
    top: f64,
    right: f64,
    bottom: f64,
}

impl Area {
    fn around([x, y]: [f64; 2], radius: f64) -> Self {
        Self { left: x - radius, top: y - radius, right: x + radius, bottom: y + radius }
    }

    fn meets(self, other: Self) -> bool {
        self.left < other.right
            && other.left < self.right
            && self.top < other.bottom
            && other.top < self.bottom
    }

    fn contains(self, other: Self) -> bool {
        self.left <= other.left
            && other.right <= self.right
            && self.top <= other.top
            && other.bottom <= self.bottom
    }
}

/// A text, a box or a dot.
struct Shape<'a> {
    /// Its element.
    source: &'a str,
    /// The number of groups that begin before it.
    group: usize,
    area: Area,
}

/// The value of an attribute of an element.
fn attribute<'a>(element: &'a str, name: &str) -> Option<&'a str> {
    let (tag, _) = element.split_once('>')?;
    tag.split_once(&format!(" {name}=\""))?.1.split('"').next()
}

fn number(element: &str, name: &str) -> f64 {
    let value = attribute(element, name).and_then(|value| value.parse().ok());
    value.unwrap_or_else(|| panic!("no number `{name}` in <{element}"))
}

fn has_class(element: &str, class: &str) -> bool {
    attribute(element, "class").is_some_and(|all| all.split(' ').any(|own| own == class))
}

/// The size of the font in the first rule of a style sheet with this beginning.
fn font_size(svg: &str, rule: &str) -> Option<f64> {
    svg.split_once(rule)?.1.split_once("px")?.0.parse().ok()
}

fn text_area(svg: &str, element: &str) -> Area {
    let class = attribute(element, "class").unwrap_or("");
    let size = font_size(svg, &format!(".{class}{{font-size:"));
    let size = size.or_else(|| font_size(svg, "text{font:")).expect("the picture has a font");
    let (_, text) = element.split_once('>').expect("a tag ends");
    let escapes = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&amp;", "&")];
    let text = escapes.iter().fold(text.to_owned(), |text, (from, to)| text.replace(from, to));
    let width = evc_deployment::columns::columns(&text) as f64 * size * ADVANCE;
    let is_centred = matches!(class, "name" | "goal") || element.contains("anchor=\"middle\"");
    let before = match has_class(element, "left") {
        true => width,
        false if is_centred => width / 2.0,
        false => 0.0,
    };
    let left = number(element, "x") - before;
    let y = number(element, "y");
    Area { left, top: y - size * ASCENT, right: left + width, bottom: y + size * DESCENT }
}

/// Points on a path, at most some three pixels apart.
fn points(data: &str) -> Vec<[f64; 2]> {
    let mut points: Vec<[f64; 2]> = Vec::new();
    let commands = data.matches(char::is_alphabetic);
    for (command, numbers) in commands.zip(data.split(char::is_alphabetic).skip(1)) {
        let numbers = numbers.split(' ').map(|it| it.parse().expect("a path has numbers"));
        let numbers: Vec<f64> = numbers.collect();
        let start = points.last().copied().unwrap_or_default();
        let controls = match (command, &numbers[..]) {
            ("M", &[x, y]) => vec![[x, y]],
            ("L", &[x, y]) => vec![start, [x, y]],
            ("h", &[by]) => vec![start, [start[0] + by, start[1]]],
            ("C", &[a, b, c, d, x, y]) => vec![start, [a, b], [c, d], [x, y]],
            _ => panic!("an unknown part of the path {data}"),
        };
        let legs = controls.iter().zip(controls.iter().skip(1));
        let length: f64 = legs.map(|([x, y], [to_x, to_y])| (to_x - x).hypot(to_y - y)).sum();
        let steps = length as u32 + 1;
        points
            .extend((0..=steps).map(|step| bezier(&controls, f64::from(step) / f64::from(steps))));
    }
    points
}

/// A point of a Bézier curve, by de Casteljau's algorithm.
fn bezier(controls: &[[f64; 2]], at: f64) -> [f64; 2] {
    if let [point] = controls {
        return *point;
    }
    let between =
        |([x, y], [to_x, to_y]): (&[f64; 2], &[f64; 2])| [x + at * (to_x - x), y + at * (to_y - y)];
    bezier(&controls.iter().zip(controls.iter().skip(1)).map(between).collect::<Vec<_>>(), at)
}

/// The parts of a picture.
#[derive(Default)]
pub struct Picture<'a> {
    paper: Option<Area>,
    texts: Vec<Shape<'a>>,
    boxes: Vec<Shape<'a>>,
    dots: Vec<Shape<'a>>,
    /// The arrows, each with its element and its points.
    arrows: Vec<(&'a str, Vec<[f64; 2]>)>,
}

impl<'a> Picture<'a> {
    /// Reads a picture.
    pub fn read(svg: &'a str) -> Self {
        let mut picture = Self::default();
        let mut group = 0;
        for source in svg.split('<') {
            let shape = |area| Shape { source, group, area };
            let value = |name| number(source, name);
            match source.split(' ').next() {
                Some("svg") => {
                    let [right, bottom] = ["width", "height"].map(value);
                    picture.paper = Some(Area { left: 0.0, top: 0.0, right, bottom });
                }
                Some("g") => group += 1,
                Some("text") => picture.texts.push(shape(text_area(svg, source))),
                Some("rect") if has_class(source, "box") => {
                    let [left, top, width, height] = ["x", "y", "width", "height"].map(value);
                    let area = Area { left, top, right: left + width, bottom: top + height };
                    picture.boxes.push(shape(area));
                }
                Some("circle") => {
                    // The square inside the circle.
                    let half = value("r") * std::f64::consts::FRAC_1_SQRT_2;
                    picture.dots.push(shape(Area::around(["cx", "cy"].map(value), half)));
                }
                Some("path") if has_class(source, "way") => {
                    let data = attribute(source, "d").expect("a path has data");
                    picture.arrows.push((source, points(data)));
                }
                _ => {}
            }
        }
        picture
    }

    /// The number of arrows.
    pub fn arrows(&self) -> usize {
        self.arrows.len()
    }

    /// All parts that cover each other or leave the paper, in words.
    pub fn faults(&self) -> Vec<String> {
        let paper = self.paper.expect("the text is a picture");
        let mut faults = Vec::new();
        let shapes: Vec<_> = self.boxes.iter().chain(&self.texts).chain(&self.dots).collect();
        for (at, shape) in shapes.iter().enumerate() {
            if !paper.contains(shape.area) {
                faults.push(format!("<{} leaves the paper", shape.source));
            }
            for other in shapes.iter().skip(at + 1).filter(|it| it.area.meets(shape.area)) {
                let is_box = at < self.boxes.len();
                if !(is_box && shape.group == other.group && shape.area.contains(other.area)) {
                    faults.push(format!("<{} meets <{}", shape.source, other.source));
                }
            }
        }
        for (source, points) in &self.arrows {
            if !points.iter().all(|point| paper.contains(Area::around(*point, 1.0))) {
                faults.push(format!("<{source} leaves the paper"));
            }
            let head = if source.contains("marker-end") { points.last() } else { None };
            let head = head.map(|end| Area::around(*end, 9.0));
            let crosses = |shape: &&Shape<'_>, radius| {
                points.iter().any(|point| Area::around(*point, radius).meets(shape.area))
            };
            let is_hit = |text: &&Shape<'_>| {
                let is_label = has_class(text.source, "label");
                crosses(text, 0.7) || is_label && head.is_some_and(|head| head.meets(text.area))
            };
            // An arrow begins and ends on the edge of a box.
            let boxes = self.boxes.iter().filter(|own| crosses(own, -0.5));
            for shape in self.texts.iter().filter(is_hit).chain(boxes) {
                faults.push(format!("<{source} crosses <{}", shape.source));
            }
        }
        faults
    }
}
