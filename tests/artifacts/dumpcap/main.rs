//! Stands in for dumpcap under Wine: writes the file that `-i` names, and waits to be ended.

use std::io::{self, Write};
use std::{env, fs, thread, time::Duration};

fn main() -> io::Result<()> {
    let file = env::args().skip_while(|it| it != "-i").nth(1);
    io::stdout().write_all(&fs::read(file.unwrap_or_default())?)?;
    io::stdout().flush()?;
    thread::sleep(Duration::from_secs(300));
    Ok(())
}
