//! Amounts of money: `€20.50` is "20 euros and 50 cents".

use regex_lite::Captures;

use super::numbers::{counted, grouped};
use super::rule::{Rule, group};

/// A singular and its plural.
type Noun = [&'static str; 2];

const CENT: Option<Noun> = Some(["cent", "cents"]);
const CURRENCIES: &[Currency] = &[
    Currency::new("$", ["dollar", "dollars"], CENT),
    Currency::new("US$ USD", ["US dollar", "US dollars"], CENT),
    Currency::new("CA$ C$ CAD", ["Canadian dollar", "Canadian dollars"], CENT),
    Currency::new(
        "AU$ A$ AUD",
        ["Australian dollar", "Australian dollars"],
        CENT,
    ),
    Currency::new("€ EUR", ["euro", "euros"], CENT),
    Currency::new("£ GBP", ["pound", "pounds"], Some(["penny", "pence"])),
    Currency::new(
        "₹ INR Rs. Rs",
        ["rupee", "rupees"],
        Some(["paisa", "paise"]),
    ),
    Currency::new("CHF", ["Swiss franc", "Swiss francs"], None),
    Currency::new("R$ BRL", ["real", "reais"], None),
    Currency::new("¥ JPY", ["yen", "yen"], None),
    Currency::new("CNY", ["yuan", "yuan"], None),
    Currency::new("₩ KRW", ["won", "won"], None),
    Currency::new("₽ RUB", ["ruble", "rubles"], None),
    Currency::new("₱ MXN", ["peso", "pesos"], None),
    Currency::new("₪ ILS", ["shekel", "shekels"], None),
    Currency::new("₺", ["lira", "lira"], None),
    Currency::new("₦ NGN", ["naira", "naira"], None),
    Currency::new("¢", ["cent", "cents"], None),
];
const AMOUNT: &str = r"(?<amount>(?:\b\d{1,3}(?: \d{3})+\b|\d+)(?:[.,]\d+)*|\B\.\d+)(?:(?<scale> thousand| million| billion| trillion|bn|[kKmMB])\b)?";

struct Currency {
    /// Its signs and codes, with blanks between them.
    symbols: &'static str,
    unit: Noun,
    hundredth: Option<Noun>,
}

impl Currency {
    const fn new(symbols: &'static str, unit: Noun, hundredth: Option<Noun>) -> Self {
        Self {
            symbols,
            unit,
            hundredth,
        }
    }

    fn find(symbol: &str) -> Option<&'static Self> {
        CURRENCIES
            .iter()
            .find(|currency| currency.symbols.split(' ').any(|own| own == symbol))
    }

    fn reading(&self, whole: u64, decimals: &str) -> String {
        let [singular, plural] = self.unit;
        let units = counted(&grouped(whole), singular, plural);
        if decimals.bytes().all(|digit| digit == b'0') {
            return units;
        }
        let Some([cent, cents]) = self.hundredth.filter(|_| decimals.len() <= 2) else {
            return format!("{}.{decimals} {plural}", grouped(whole));
        };
        let hundredths = counted(
            format!("{decimals:0<2}").trim_start_matches('0'),
            cent,
            cents,
        );
        if whole == 0 {
            hundredths
        } else {
            format!("{units} and {hundredths}")
        }
    }
}

pub(super) fn rules() -> Vec<Rule> {
    let symbols = CURRENCIES
        .iter()
        .flat_map(|currency| currency.symbols.split(' '))
        .map(regex_lite::escape);
    let (codes, signs): (Vec<_>, Vec<_>) =
        symbols.partition(|symbol| symbol.starts_with(char::is_alphabetic));
    let codes = codes.join("|");
    let signs = signs.join("|");
    let rule = |pattern: &str| Rule::new(pattern, |found, _| amount(found));
    vec![
        // In `$10-20`, the currency belongs to both amounts.
        Rule::from_template(
            &format!(r"({signs})(\d[\d.,]*[kKmM]?)[-–](?:{signs})?(\d)"),
            "${1}${2} to ${1}${3}",
        ),
        Rule::from_template(&format!(r"({signs})-(\d)"), "minus ${1}${2}"),
        // A sign between two numbers belongs to the one that it touches, or else to the first.
        rule(&format!(r"(?<symbol>\b(?:{codes})|{signs}){AMOUNT}")),
        Rule::new(
            &format!(r"(?<earlier>\d ?)?(?<symbol>\b(?:{codes})|{signs}) {AMOUNT}"),
            |found, _| amount(found).filter(|_| group(found, "earlier").is_none()),
        ),
        rule(&format!(r"{AMOUNT} ?(?<symbol>(?:{codes})\b|{signs})")),
    ]
}

/// The name of a currency whose sign stands without an amount.
pub(super) fn currency_name(sign: char) -> Option<&'static str> {
    let [_, plural] = Currency::find(&sign.to_string())?.unit;
    Some(plural)
}

fn amount(found: &Captures<'_>) -> Option<String> {
    let currency = Currency::find(group(found, "symbol")?)?;
    let amount = group(found, "amount")?;
    if let Some(scale) = group(found, "scale") {
        let [_, plural] = currency.unit;
        return Some(format!("{amount} {} {plural}", scale_name(scale)));
    }
    let (whole, decimals) = split_decimals(amount);
    let whole = format!("0{whole}")
        .replace(['.', ',', ' '], "")
        .parse()
        .ok()?;
    Some(currency.reading(whole, decimals))
}

fn scale_name(scale: &str) -> &str {
    match scale {
        "k" | "K" => "thousand",
        "m" | "M" => "million",
        "bn" | "B" => "billion",
        word => word.trim(),
    }
}

/// Understands `1,234.50` and `1.234,50`.
fn split_decimals(amount: &str) -> (&str, &str) {
    let at_comma = amount
        .rsplit_once(',')
        .filter(|(_, decimals)| decimals.len() <= 2);
    let at_point = amount
        .split_once('.')
        .filter(|(_, decimals)| !decimals.contains(['.', ',']));
    at_comma.or(at_point).unwrap_or((amount, ""))
}
