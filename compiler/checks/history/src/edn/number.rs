//! Normalises the notation of numbers. Integers, ratios, doubles and decimals are never equal to
//! each other.

/// The maximum number of zeros that a decimal is written with, instead of an exponent.
const ZEROS_MAX: u64 = 20;

/// Returns the canonical notation of `token`, if it is a number in Clojure or JSON. For example,
/// `0x10` and `16N` both become `16`.
pub fn normalise_number(token: &str) -> Option<String> {
    let unsigned = token.strip_prefix(['+', '-']).unwrap_or(token);
    let magnitude = if let Some(digits) = unsigned.strip_prefix("0x") {
        u128::from_str_radix(digits.strip_suffix('N').unwrap_or(digits), 16).ok()?.to_string()
    } else if let Some((radix, digits)) = unsigned.split_once('r') {
        let radix = radix.parse().ok().filter(|radix| (2..=36).contains(radix))?;
        u128::from_str_radix(digits, radix).ok()?.to_string()
    } else if let Some((numerator, denominator)) = unsigned.split_once('/') {
        format_reduced_ratio(numerator.parse().ok()?, denominator.parse().ok()?)?
    } else if let Some(digits) = unsigned.strip_suffix('M') {
        normalise_decimal(digits)?
    } else if unsigned.contains(['.', 'e', 'E']) {
        format!("{:?}", unsigned.parse::<f64>().ok().filter(|double| double.is_finite())?)
    } else {
        let digits = unsigned.strip_suffix('N').unwrap_or(unsigned);
        // `010` is 8 in Clojure, but is not a valid number in EDN or JSON.
        let is_octal = digits.len() > 1 && digits.starts_with('0');
        (are_digits(digits) && !is_octal).then(|| digits.to_owned())?
    };
    let is_negative = token.starts_with('-') && !["0", "0.0", "0M"].contains(&&*magnitude);
    Some(if is_negative { format!("-{magnitude}") } else { magnitude })
}

fn are_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Formats a ratio in lowest terms: 2 and 4 give `1/2`, and 4 and 2 give `2`. Returns `None` if
/// `denominator` is 0.
fn format_reduced_ratio(numerator: u128, denominator: u128) -> Option<String> {
    fn greatest_common_divisor(one: u128, other: u128) -> u128 {
        if other == 0 { one } else { greatest_common_divisor(other, one % other) }
    }
    if denominator == 0 {
        return None;
    }
    let divisor = greatest_common_divisor(numerator, denominator);
    Some(match denominator / divisor {
        1 => (numerator / divisor).to_string(),
        denominator => format!("{}/{denominator}", numerator / divisor),
    })
}

/// Returns the canonical notation of a decimal, with all its significant digits but no redundant
/// zeros. For example, `1.50` becomes `1.5M`.
fn normalise_decimal(text: &str) -> Option<String> {
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let exponent = i64::from(exponent.parse::<i32>().ok()?);
    let all = format!("{whole}{fraction}");
    if !are_digits(&all) {
        return None;
    }
    let significant = all.trim_end_matches('0');
    let exponent = exponent + whole.len() as i64 - significant.len() as i64;
    let digits = significant.trim_start_matches('0');
    let places = exponent.unsigned_abs() as usize;
    Some(if digits.is_empty() {
        "0M".to_owned()
    } else if exponent.unsigned_abs() > ZEROS_MAX {
        format!("{digits}E{exponent}M")
    } else if exponent >= 0 {
        format!("{digits}{}M", "0".repeat(places))
    } else {
        let padded = format!("{digits:0>width$}", width = places + 1);
        let (whole, fraction) = padded.split_at(padded.len() - places);
        format!("{whole}.{fraction}M")
    })
}
