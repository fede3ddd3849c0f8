//! `:set` changes one value, and what encloses it follows.

use kafscope::internals::{
    encode::{body, example, request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction, FieldPlan, Plan, StructPlan, TypePlan},
};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    payload::{hex, plan},
    random::{Random, api_plans},
    sweep,
    tui_tree::Tui,
};

const HEARTBEAT: &str = "0000001d000c0000000000010003617070000762696c6c696e670000000100016d";

/// The frame that the encoder makes of `values`.
fn frame(plan: &'static Plan, values: &Json) -> String {
    let (catalogue, api) = (Catalogue::current(), ApiKey(plan.api_key.unwrap()));
    let body = body(plan, values).unwrap();
    hex(&if plan.name.ends_with("Request") {
        request_frame(catalogue, api, plan.version, 7, Some("app"), &body)
    } else {
        response_frame(catalogue, api, plan.version, 7, &body)
    })
}

fn pasted(plan: &'static Plan, values: &Json) -> Tui {
    let heading = plan.name.replace("Request", " request").replace("Response", " response");
    let text =
        format!("# kafscope pastes 1\n# {heading} v{}\n{}", plan.version, frame(plan, values));
    let mut tui = Tui::pasted(&text, 120, 40);
    tui.press("s");
    tui
}

/// A field of a message: its path in the tree, its JSON pointer and its definition.
type Leaf = (String, String, &'static FieldPlan);

fn add_fields(plan: &'static StructPlan, values: &Json, at: (&str, &str), leaves: &mut Vec<Leaf>) {
    for field in plan.fields.iter().chain(plan.tagged.iter().map(|(_, field)| field)) {
        let name = field.node.name;
        let path = format!("{}.{name}", at.0).trim_start_matches('.').to_owned();
        if let Some(value) = values.get(name) {
            add_leaves((path, format!("{}/{name}", at.1), field), value, leaves);
        }
    }
}

fn add_leaves((path, pointer, field): Leaf, value: &Json, leaves: &mut Vec<Leaf>) {
    match &field.ty {
        TypePlan::Struct(plan) => add_fields(plan, value, (&path, &pointer), leaves),
        TypePlan::Array(element) => {
            for (idx, value) in value.as_array().into_iter().flatten().enumerate() {
                let leaf = (format!("{path}[{idx}]"), format!("{pointer}/{idx}"), &**element);
                add_leaves(leaf, value, leaves);
            }
        }
        TypePlan::Records => {}
        _ => leaves.push((path, pointer, field)),
    }
}

/// Another value for `field`, as it is typed and in JSON.
fn other_value(field: &FieldPlan, random: &mut Random) -> (String, Json) {
    // The longer one needs a second byte for a compact length.
    let len = [1, 200][random.below(2)];
    let value = match field.ty {
        _ if field.nullable && random.below(4) == 0 && field.field.tagged.is_none() => Json::Null,
        TypePlan::Bool => json!(true),
        TypePlan::Float64 => json!(2.5),
        TypePlan::Uuid => json!(uuid::Uuid::from_slice(&random.bytes(16)).unwrap().to_string()),
        TypePlan::String => json!(random.word().repeat(len)),
        TypePlan::Bytes => {
            let digits = hex(&random.bytes(len));
            return (format!("0x{digits}"), json!(digits));
        }
        _ => json!(11 + random.below(100)),
    };
    (value.as_str().map_or(value.to_string(), str::to_owned), value)
}

fn the_result_is_what_the_encoder_makes_of_the_value(n_plans: usize) {
    let mut random = Random(22);
    let plans = api_plans(Direction::Request).chain(api_plans(Direction::Response));
    for plan in sweep::sample(plans.collect(), n_plans, &mut random) {
        let (values, mut leaves) = (example(plan), Vec::new());
        add_fields(&plan.body, &values, ("", ""), &mut leaves);
        let mut tui = pasted(plan, &values);
        for (path, pointer, field) in sweep::sample(leaves, 2, &mut random) {
            let (mut changed, (typed, value)) = (values.clone(), other_value(field, &mut random));
            *changed.pointer_mut(&pointer).unwrap() = value;
            tui.run(&format!("path {path}")).press("$ <ctrl-u>").paste(&typed).press("<enter>");
            let what = format!("{} v{} {path} = {typed}\n{}", plan.name, plan.version, tui.text());
            assert_eq!(tui.copied("m"), frame(plan, &changed), "{what}");
            assert_eq!(tui.press("u").copied("m"), frame(plan, &values), "{what}");
        }
    }
}
sweep::property!(the_result_is_what_the_encoder_makes_of_the_value, quick: 8, slow: 1000);

#[test]
fn the_lengths_and_the_checksum_of_a_batch_follow_a_value() {
    let produce = plan("ProduceRequest", 9);
    let values = |value: &str| {
        let batch = Batch::new(0, 1_790_000_000_000).record(0, None, Some(value.as_bytes()), &[]);
        let records = hex(&batch.record(1, Some(b"k"), None, &[]).bytes());
        let partitions = json!([{"Index": 0, "Records": records}]);
        json!({"Acks": 1, "TopicData": [{"Name": "orders", "PartitionData": partitions}]})
    };
    let long = "a long value ".repeat(20);
    for (old, found, typed, new) in [
        ("short text", "short text", long.trim(), long.trim()),
        (r#"{"id":1,"state":"new"}"#, "new", "shipped", r#"{"id":1,"state":"shipped"}"#),
        (r#"{ "a" : [ 7, 1234 , 9 ] }"#, "1234", "5", r#"{ "a" : [ 7, 5 , 9 ] }"#),
    ] {
        let mut tui = pasted(produce, &values(old));
        tui.session.enter("/", found);
        tui.run(&format!("set {typed}"));
        assert_eq!(tui.copied("m"), frame(produce, &values(new)), "{}", tui.text());
    }
}

#[test]
fn setting_a_length_changes_nothing_else() {
    let mut tui = Tui::pasted(HEARTBEAT, 120, 40);
    assert_eq!(tui.run("0x0").run("set 30").copied("m"), HEARTBEAT.replace("001d", "001e"));
}

#[test]
fn a_value_that_does_not_fit_is_refused() {
    for (path, value, reason) in [
        ("GenerationId", "2147483648", "int32 takes a number from -2147483648 to 2147483647"),
        ("GenerationId", "one", "int32 takes a number"),
        ("GroupId", "null", "GroupId cannot be null"),
    ] {
        let mut tui = Tui::pasted(HEARTBEAT, 120, 40);
        tui.run(&format!("path {path}")).run(&format!("set {value}")).find(reason);
        assert_eq!(tui.press("<esc>").copied("m"), HEARTBEAT);
    }
}

#[test]
fn repair_corrects_the_lengths_around_deleted_and_inserted_bytes() {
    let mut tui = Tui::pasted(HEARTBEAT, 120, 40);
    let shorter = HEARTBEAT.replace("001d", "001b").replace("000762696c6c", "00056269");
    assert_eq!(tui.run("0x15").press("c x x <esc> !").copied("m"), shorter, "{}", tui.text());
    let longer = HEARTBEAT.replace("001d", "001c").replace("000762696c6c", "0006626973");
    assert_eq!(tui.run("0x15").press("c i 7 3 <esc> !").copied("m"), longer, "{}", tui.text());
}

#[test]
fn the_inspector_marks_the_types_as_wide_as_the_selection() {
    let mut tui = Tui::pasted(HEARTBEAT, 120, 50);
    tui.select_bytes(8, 4).press("i").find("▸int32     1 ");
    tui.lacks("▸int16");
}
