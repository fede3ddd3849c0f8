//! Proposes corrections for an invalid filter condition, most likely first. They need not compile.

use super::{
    lexical::top_level,
    names::{Names, Subject},
    values::{bare, error_name, long_number, number, quoted, time_conditions},
    wireshark,
};
use crate::analysis::model::ERROR_WORDS;
use crate::analysis::query::{
    filter::{
        lint::{impossible_value, record_field},
        literal::{subnet_test, text_literal},
    },
    subnet::Subnet,
    types::Ty,
};
use crate::protocol::schema::{ApiKey, nearest};
use crate::source::session::TcpTrouble;

/// The comparison operators. Longer ones come first, so that `<=` is not read as `<`.
const COMPARISONS: [&str; 6] = ["==", "!=", "<=", ">=", "<", ">"];

const METHODS: [&str; 4] = ["contains", "startsWith", "endsWith", "matches"];

/// The variables with a fixed set of values. A filter that is only such a value is corrected to a
/// comparison with the variable.
const ENUMERATIONS: [&str; 4] = ["status", "kind", "direction", "outcome"];

/// The variables that hold an address.
const ENDPOINTS: [&str; 3] = ["client", "server", "proxied_client"];

/// Possible corrections of the condition `text`; `None` if it uses a record field in a filter of
/// exchanges, or a field of Wireshark that has no equivalent.
pub(super) fn candidates(text: &str, names: &Names) -> Option<Vec<String>> {
    let is_foreign = |name: &str| !names.has(name) && record_field(name).is_some();
    let Some((left, operator, right)) = split(text) else {
        if wireshark::is_field(text) && names.resolve(text).is_none() {
            return Some(vec![wireshark::presence(text)?]);
        }
        return (!is_foreign(text)).then(|| phrase(text, names));
    };
    let is_list = right.starts_with(['[', '(']);
    let (name, operator, value) = match operator {
        "in" if !is_list => (right, "contains", left),
        "not in" if !is_list => (right, "!=", left),
        "==" | "!=" if names.resolve(left).is_none() && names.has(right) => (right, operator, left),
        _ => (left, operator, right),
    };
    if is_foreign(name) {
        return None;
    }
    let name = wireshark::variable(name, operator, value, names).unwrap_or(name);
    if name == "port" || wireshark::is_field(name) && names.resolve(name).is_none() {
        return Some(vec![wireshark::comparison(name, operator, value)?]);
    }
    let subject = names.resolve(name).or_else(|| names.resolve_nearest(name));
    let Some(subject) = subject else {
        let values = [with_suffixes(value), quoted(value)];
        return Some(values.map(|value| applied(name, operator, &value)).to_vec());
    };
    // `x in list` asks for an element, and `list contains x` for a part of one.
    let is_membership =
        name == right && operator == "contains" && matches!(subject.ty, Ty::List(_));
    let operator = if is_membership { "==" } else { operator };
    let conditions = comparison(&subject, operator, value, names);
    Some(conditions.iter().map(|condition| subject.quantified(condition)).collect())
}

/// A value or a list, with the suffixes that its long integers need.
fn with_suffixes(value: &str) -> String {
    if value.contains(['"', '\'']) {
        return value.to_owned();
    }
    let items = value.split_inclusive(',').map(|item| {
        let digits = item.trim_matches(['[', ']', ',', ' ']);
        long_number(digits).map_or_else(|| item.to_owned(), |long| item.replace(digits, &long))
    });
    items.collect()
}

/// Splits `a == b`, `a contains b` or `a.contains(b)` into its operands and operator.
fn split(text: &str) -> Option<(&str, &'static str, &str)> {
    let masked = top_level(text).to_ascii_lowercase();
    let around = |pattern: String, operator: &'static str| {
        let at = masked.find(&pattern.to_ascii_lowercase())?;
        let left = text.get(..at)?;
        let right = text.get(at + pattern.len()..)?;
        Some((left.trim(), operator, right.trim()))
    };
    let mut words = ["not in", "in"].into_iter().chain(METHODS);
    let call = |method: &'static str| {
        let (left, method, right) = around(format!(".{method}("), method)?;
        Some((left, method, right.strip_suffix(')')?))
    };
    COMPARISONS
        .into_iter()
        .find_map(|operator| around(operator.to_owned(), operator))
        .or_else(|| words.find_map(|word| around(format!(" {word} "), word)))
        .or_else(|| METHODS.into_iter().find_map(call))
}

/// The condition `subject OPERATOR value` in CEL's syntax.
fn applied(subject: &str, operator: &str, value: &str) -> String {
    match operator {
        "not in" => format!("!({subject} in {value})"),
        _ if METHODS.contains(&operator) => format!("{subject}.{operator}({value})"),
        _ => format!("{subject} {operator} {value}"),
    }
}

/// The ways to compare `subject` with `value` that suit its type.
fn comparison(subject: &Subject, operator: &str, value: &str, names: &Names) -> Vec<String> {
    let name = subject.expr.as_str();
    let with = |subject: &str, value: &str| vec![applied(subject, operator, value)];
    let number = long_number(value).or_else(|| Some(number(name, value)?.to_string()));
    let is_equality = matches!(operator, "==" | "!=");
    let is_error = matches!(name, "error" | "errors");
    if let ("in" | "not in", Some(items)) = (operator, value.get(1..value.len().saturating_sub(1)))
    {
        let item = |item: &str| match subject.ty {
            Ty::Int | Ty::Double => item.trim().to_owned(),
            _ => quoted(item.trim()),
        };
        let items: Vec<String> = items.split(',').map(item).collect();
        let list = format!("[{}]", items.join(", "));
        return match (&subject.ty, operator) {
            (Ty::List(_), "in") => vec![format!("{name}.exists(x, x in {list})")],
            (Ty::List(_), _) => vec![format!("!{name}.exists(x, x in {list})")],
            _ => with(name, &list),
        };
    }
    if is_equality
        && ENDPOINTS.contains(&name)
        && let Some(subnet) = bare(value).filter(|it| Subnet::parse(it).is_some())
    {
        let negation = if operator == "!=" { "!" } else { "" };
        return vec![format!("{negation}{name}.{}", subnet_test(subnet))];
    }
    let error = error_name(value).filter(|_| is_error && (is_equality || number.is_none()));
    let text = error.map_or_else(|| quoted(value), text_literal);
    match (&subject.ty, number) {
        (Ty::Text | Ty::List(_), Some(count)) if is_error && error.is_none() => {
            match names.has("errors") {
                true => with("errors.size()", &count),
                false if count == "0" && operator == "==" => vec!["error == null".to_owned()],
                false if count == "0" => vec!["error != null".to_owned()],
                false => Vec::new(),
            }
        }
        (Ty::List(_), Some(count)) if !is_equality && COMPARISONS.contains(&operator) => {
            with(&format!("{name}.size()"), &count)
        }
        (Ty::List(element), number) => {
            let item = number.filter(|_| matches!(**element, Ty::Int));
            let item = item.unwrap_or(text);
            vec![match operator {
                "==" => format!("{item} in {name}"),
                "contains" if is_error || matches!(**element, Ty::Int) => {
                    format!("{item} in {name}")
                }
                "!=" => format!("!({item} in {name})"),
                _ => format!("{name}.exists(x, {})", applied("x", operator, &item)),
            }]
        }
        (Ty::Text, Some(key)) if name == "api" => with("api_key", &key),
        (Ty::Text, _) => with(name, &text),
        (Ty::Time, _) => time_conditions(name, operator, value),
        (Ty::Int, None) if name == "timestamp" => time_conditions("record_time", operator, value),
        (Ty::Int, None) if name == "api_key" => with("api", &text),
        (Ty::Int | Ty::Double | Ty::Any, Some(number)) => with(name, &number),
        (Ty::Bool, _) => with(name, &bare(value).unwrap_or(value).to_ascii_lowercase()),
        (Ty::Any, None) => with(name, &text),
        _ => with(name, value),
    }
}

/// The conditions that a name or value without an operator may stand for.
fn phrase(text: &str, names: &Names) -> Vec<String> {
    let Some(word) = bare(text) else {
        return Vec::new();
    };
    let literal = text_literal(word);
    let is_quoted = word != text;
    let apis = || ApiKey::all().filter_map(ApiKey::name);
    let api_is = |api: &str| vec![format!("api == \"{api}\"")];
    if let Some(api) = apis().find(|api| api.eq_ignore_ascii_case(word)) {
        return api_is(api);
    }
    if let Some(subject) = names.resolve(text) {
        return vec![presence(&subject, names)];
    }
    if let Some(trouble) = TcpTrouble::abbreviated(word).filter(|_| names.has("tcp_analysis")) {
        return vec![format!("\"{}\" in tcp_analysis", trouble.name())];
    }
    if word.parse::<u64>().is_ok() && !is_quoted {
        return vec![format!("n == {word}"), format!("offset == {word}")];
    }
    if let Some(error) = error_name(word) {
        return vec![format!("\"{error}\" in errors"), format!("error == \"{error}\"")];
    }
    let is_value_of = |name: &&str| names.has(name) && impossible_value(name, word).is_none();
    if let Some(name) = ENUMERATIONS.into_iter().find(is_value_of) {
        return vec![format!("{name} == {literal}")];
    }
    if ERROR_WORDS.contains(&word) && names.has("errors") {
        return vec![format!("error.contains({literal})")];
    }
    if !is_quoted {
        if let Some(subject) = names.resolve_nearest(word) {
            return vec![presence(&subject, names)];
        }
        if let Some(api) = nearest(word, apis()).filter(|_| word.len() > 3) {
            return api_is(api);
        }
        // Several words, or a misspelt path, are not taken for a value to search for.
        if word.contains(' ') || word.split('.').next().is_some_and(|root| names.has(root)) {
            return Vec::new();
        }
    }
    if Subnet::parse(word).is_some() {
        let test = subnet_test(word);
        return vec![format!("client.{test} || server.{test}")];
    }
    if word.contains(['.', ':']) && word.chars().all(|c| matches!(c, '0'..='9' | '.' | ':')) {
        return vec![format!("client.contains({literal}) || server.contains({literal})")];
    }
    vec![if names.has("topics") {
        format!("{literal} in topics || {literal} in [client_id, group]")
    } else {
        format!("key == {literal} || value.contains({literal})")
    }]
}

/// The condition that `subject` has a value other than nothing or zero.
fn presence(subject: &Subject, names: &Names) -> String {
    let name = &subject.expr;
    subject.quantified(&match subject.ty {
        Ty::Bool => name.clone(),
        Ty::List(_) => format!("{name}.size() > 0"),
        Ty::Int | Ty::Double => format!("{name} > 0"),
        // An exchange's `error` also has terms that are no error, such as `no response`.
        Ty::Text if name == "error" && names.has("errors") => "errors.size() > 0".to_owned(),
        _ => format!("{name} != null"),
    })
}
