//! The global flags that supply schemas for record keys and values.

use clap::{Args, Command};

/// The commands that decode no records.
const UNUSED_BY: [&str; 7] = ["layout", "schema", "apis", "error", "site", "completions", "man"];

/// Omits the flags from the help of those commands, which still accept them.
pub(super) fn hide_where_unused(root: Command) -> Command {
    let flags = ValueSchemaArgs::augment_args(Command::new(""));
    root.mut_subcommands(|command| {
        if UNUSED_BY.contains(&command.get_name()) {
            // A command's own argument takes the place of the global one with the same id.
            command.args(flags.get_arguments().map(|flag| flag.clone().hide(true)))
        } else {
            command
        }
    })
}

#[derive(Debug, Args)]
pub(in crate::cli) struct ValueSchemaArgs {
    /// Decode record values with a schema. Takes an .avsc or .proto file, or json, protobuf
    /// (without a schema) or bytes; may be given several times
    #[arg(long, global = true, value_name = "[TOPIC=]FILE[:MESSAGE]")]
    pub value_schema: Vec<String>,

    /// Like --value-schema, for record keys
    #[arg(long, global = true, value_name = "[TOPIC=]FILE[:MESSAGE]")]
    pub key_schema: Vec<String>,

    /// How values name their schema: auto, none, confluent, apicurio, glue or single-object; may
    /// be given several times [default: auto]
    #[arg(long, global = true, value_name = "[TOPIC=]FRAMING")]
    pub value_framing: Vec<String>,

    /// Like --value-framing, for record keys
    #[arg(long, global = true, value_name = "[TOPIC=]FRAMING")]
    pub key_framing: Vec<String>,

    /// Fetch the schemas of keys and values from this Schema Registry. Credentials go in the URL or
    /// in KAFSCOPE_SCHEMA_REGISTRY_AUTH, as USER:PASSWORD
    #[arg(long, global = true, value_name = "URL")]
    pub schema_registry: Option<String>,
}
