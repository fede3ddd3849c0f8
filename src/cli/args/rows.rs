//! `--sort` and `--limit`, shared by the commands that write rows. Each of them declares its own
//! `--columns`, whose help lists the columns.

/// The order and number of rows.
#[derive(Debug, Default, clap::Args)]
pub(in crate::cli) struct RowArgs {
    /// Sort the rows by a column; use -COLUMN or COLUMN:desc for descending order. For a pipe,
    /// nothing is printed until it ends
    #[arg(long, value_name = "COLUMN", allow_hyphen_values = true)]
    pub sort: Option<String>,

    /// Output at most N rows, after filtering and sorting
    #[arg(long, value_name = "N", value_parser = parse_limit, allow_negative_numbers = true)]
    pub limit: Option<usize>,
}

fn parse_limit(text: &str) -> Result<usize, String> {
    let expected = || "expected a maximum number of rows, 0 or more".to_owned();
    text.parse().map_err(|_| expected())
}
