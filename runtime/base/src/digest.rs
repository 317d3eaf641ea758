//! Digests that distinguish the versions of a source text. They do not protect against forgery.

/// Computes the 128-bit FNV-1a hash of `words`, with a space after each word. Data directories
/// store the result, so the algorithm must never change.
pub fn digest<'w>(words: impl IntoIterator<Item = &'w str>) -> u128 {
    let bytes = words.into_iter().flat_map(|word| word.bytes().chain([b' ']));
    bytes.fold(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d, |hash, byte| {
        (hash ^ u128::from(byte)).wrapping_mul(0x0000_0000_0100_0000_0000_0000_0000_013b)
    })
}
