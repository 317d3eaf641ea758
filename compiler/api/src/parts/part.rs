//! A part of a search, and the line with its results.

use std::ops::Range;
use std::str::FromStr;

use evc_deployment::Deployment;
use serde::{Deserialize, Serialize};

/// The prefix of the JSON line that contains a part's report.
pub const REPORT_START: &str = r#"{"evc-part":"#;

/// The version of the format of reports.
pub const FORMAT: u32 = 1;

/// One of the parts of a search.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
pub struct Part {
    /// The index of this part, starting at 0.
    pub index: u32,
    /// The total number of parts.
    pub count: u32,
}

impl FromStr for Part {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let read = |(index, count): (&str, &str)| {
            Some(Self { index: index.parse().ok()?, count: count.parse().ok()? })
        };
        let part = text.split_once('/').and_then(read).filter(|part| part.index < part.count);
        part.ok_or("expected the index of a part (from 0) and the number of parts, as in `0/8`")
    }
}

impl Part {
    /// Returns this part's subrange of `0..total`. The sizes of the subranges differ by at most
    /// one.
    pub fn share(self, total: u64) -> Range<u64> {
        let bound =
            |index: u32| (u128::from(total) * u128::from(index) / u128::from(self.count)) as u64;
        bound(self.index)..bound(self.index + 1)
    }

    /// Derives the seed of this part's random search from the `seed` of the whole search.
    ///
    /// The parts of one search get consecutive seeds, so that their mixed runs do not overlap.
    /// Fibonacci hashing puts the seeds of different searches far apart, and maps 0 to 0. The hash
    /// has 52 bits, so that every JSON parser reads the number exactly.
    pub fn seed(self, seed: u64) -> u64 {
        (seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 12) + u64::from(self.index)
    }

    /// Returns the JSON line that reports this part's `results`: a [`Survey`](crate::sim::Survey),
    /// a [`Tally`](crate::verify::Tally) or a [`MixedTally`](super::MixedTally). The search has
    /// also read the [`further_texts`](crate::verify::Report::additional_input_texts).
    pub fn line(
        self,
        origin: Origin<'_>,
        further_texts: &[String],
        results: &impl Serialize,
    ) -> String {
        let search = Search::from_origin(origin, further_texts);
        let report = Report { format: FORMAT, part: self, search, results };
        serde_json::to_string(&report).expect("a report has only texts as keys") + "\n"
    }
}

/// The search to which a part belongs.
pub struct Origin<'a> {
    /// The specification with its configuration.
    pub deployment: &'a Deployment,
    /// The arguments of `evc`, with or without `--part`.
    pub arguments: Vec<String>,
    /// A description of the network file, if there is one.
    pub network: Option<&'a str>,
}

/// The results of a part.
#[derive(Deserialize, Serialize)]
pub struct Report<T> {
    /// The format version. It is the first field, so that the line can be recognised in a log.
    #[serde(rename = "evc-part")]
    pub format: u32,
    /// The part.
    pub part: Part,
    /// The search to which the part belongs.
    pub search: Search,
    /// What the part found.
    pub results: T,
}

/// What all parts of a search have in common.
#[derive(Deserialize, Serialize)]
pub struct Search {
    /// The arguments of `evc`, without `--part`.
    pub arguments: Vec<String>,
    /// A digest of evc's version and of the files that the search reads.
    pub texts: String,
    /// Whether a random search used [`Part::seed`]. Versions up to 0.1.1 added the part's index to
    /// `--seed` instead.
    #[serde(default)]
    pub hashes_seed: bool,
}

impl Search {
    /// Builds the identity of a search: its arguments without `--part`, and a digest of its inputs.
    fn from_origin(
        Origin { deployment, arguments, network }: Origin<'_>,
        further_texts: &[String],
    ) -> Self {
        let mut given = arguments.into_iter();
        let mut arguments = Vec::new();
        while let Some(argument) = given.next() {
            if argument == "--part" {
                given.next();
            } else if !argument.starts_with("--part=") {
                arguments.push(argument);
            }
        }
        let configuration = deployment.configuration.fingerprint();
        let texts = (deployment.analysis.sources.own_texts())
            .chain(configuration.iter().chain(further_texts).map(String::as_str))
            .chain([env!("CARGO_PKG_VERSION")])
            .chain(network);
        let digest = evc_base::digest(texts);
        Self { arguments, texts: format!("{digest:032x}"), hashes_seed: true }
    }
}
