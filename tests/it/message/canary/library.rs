//! Searches everything that the documented library returns.

use std::fs;

use kafscope::{DecodeOptions, Field, Message, OpenOptions, Trace, Value, decode_text};

use super::planting::{Damage, plant, plant_damaged};
use super::ways_in::{Input, NOTATIONS, Way, capture, paste};
use super::{Leaks, search::Search};

fn returned(input: &Input, show_secrets: bool) -> Vec<u8> {
    let (path, mut output) = (&input.args[0], Vec::new());
    if input.way == Way::Paste {
        let options = DecodeOptions::new().show_secrets(show_secrets);
        let paste = decode_text(&fs::read_to_string(path).unwrap(), &options).unwrap();
        output.extend(format!("{paste:?}").bytes());
        paste.messages.iter().for_each(|message| push_message(&mut output, message));
        return output;
    }
    let trace = Trace::open([path], &OpenOptions::new().show_secrets(show_secrets)).unwrap();
    output.extend(trace.warnings().concat().bytes());
    for it in trace.exchanges() {
        output.extend(format!("{:?}", (&it, it.client_id(), it.topics(), it.errors())).bytes());
        let messages = [it.request(), it.response()];
        messages.iter().flatten().for_each(|message| push_message(&mut output, message));
    }
    output
}

fn push_message(output: &mut Vec<u8>, it: &Message) {
    output.extend(format!("{} {:?}", it.to_json(), (it, it.problems(), it.readings())).bytes());
    output.extend_from_slice(&it.bytes());
    it.fields().chain(it.recovered_fields()).for_each(|field| push_field(output, &field));
}

fn push_field(output: &mut Vec<u8>, field: &Field<'_>) {
    output.extend(format!("{field:?} {:?}", field.value()).bytes());
    if let Some(Value::Bytes(bytes)) = field.value() {
        output.extend_from_slice(bytes);
    }
    field.children().for_each(|child| push_field(output, &child));
}

#[test]
#[ignore = "slow"]
fn the_library_masks_every_secret() {
    let (whole, mut leaks) = (plant(Damage::None), Leaks::default());
    for input in [capture(&whole), capture(&plant_damaged()), paste(&whole, NOTATIONS[0])] {
        let search = Search::new(&input.canaries);
        assert_eq!(search.find(&returned(&input, true)).len(), input.canaries.len());
        leaks.note(search.find(&returned(&input, false)), &input.name);
    }
    leaks.assert_none();
}
