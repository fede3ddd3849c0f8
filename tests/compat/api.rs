//! Every public item of every release, used with its released signature. This only has to compile.
//!
//! `generate_api.py` adds to this file; do not edit it.

#![allow(warnings, clippy::all, clippy::restriction)]

use kafscope as k;

macro_rules! implements {
    ($type:ty: $($bounds:tt)*) => {
        const _: fn() = || { fn check<T: ?Sized + $($bounds)*>() {} check::<$type>() };
    };
}

fn yields<T>(_: impl Iterator<Item = T>) {}

const _: () = { fn f(v: &k::capture::Annotation) { match v { k::capture::Annotation { packet: f0, interface: f1, section: f2, interface_name: f3 } => { let _: &std::vec::Vec<std::string::String> = f0; let _: &std::vec::Vec<std::string::String> = f1; let _: &std::vec::Vec<std::string::String> = f2; let _: &std::option::Option<std::string::String> = f3; } } } };
implements!(k::capture::Annotation: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: &str = k::capture::BOOKMARKS; } };
const _: () = { fn f(v: &k::capture::Capture) { match v { k::capture::Capture { .. } => { } } } };
implements!(k::capture::Capture: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug);
const _: () = { fn f(a0: &k::capture::Capture, a1: k::capture::Place) { std::mem::forget::<k::capture::Annotation>(<k::capture::Capture>::annotation(a0, a1)) } };
const _: () = { fn f(a0: impl std::convert::Into<k::capture::Found>) { std::mem::forget::<std::result::Result<k::capture::Capture, k::capture::Error>>(<k::capture::Capture>::open(a0)) } };
const _: () = { fn f(a0: k::capture::Finder) { std::mem::forget::<std::result::Result<k::capture::Capture, k::capture::Error>>(<k::capture::Capture>::follow(a0)) } };
const _: () = { fn f(a0: std::vec::Vec<std::vec::Vec<u8>>) { std::mem::forget::<std::result::Result<k::capture::Capture, k::capture::Error>>(<k::capture::Capture>::from_bytes(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { yields::<&str>(<k::capture::Capture>::names(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: k::capture::Place) { std::mem::forget::<&str>(<k::capture::Capture>::name(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<&[k::capture::Error]>(<k::capture::Capture>::left_out(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<std::vec::Vec<k::capture::Error>>(<k::capture::Capture>::outgrown(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: usize) { std::mem::forget::<std::option::Option<(k::capture::Format,std::option::Option<k::capture::Compression>,)>>(<k::capture::Capture>::format(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: k::capture::Place, a2: usize) { std::mem::forget::<&[u8]>(<k::capture::Capture>::bytes(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: &[u8]) { std::mem::forget::<std::io::Result<k::capture::Place>>(<k::capture::Capture>::keep(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<bool>(<k::capture::Capture>::bring_ahead(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<()>(<k::capture::Capture>::check_lengths(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<(u64,bool,)>(<k::capture::Capture>::size(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<bool>(<k::capture::Capture>::is_settled(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: std::time::Duration) { std::mem::forget::<()>(<k::capture::Capture>::settle(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<std::option::Option<u64>>(<k::capture::Capture>::settled_size(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<bool>(<k::capture::Capture>::is_live(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<bool>(<k::capture::Capture>::may_carry_secrets(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<bool>(<k::capture::Capture>::is_merged(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: std::time::Duration) { std::mem::forget::<()>(<k::capture::Capture>::wait(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: std::net::IpAddr) { std::mem::forget::<std::option::Option<std::string::String>>(<k::capture::Capture>::host(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<std::vec::Vec<k::capture::Secret>>(<k::capture::Capture>::secrets(a0)) } };
const _: () = { fn f(v: &k::capture::Compression) { match v { k::capture::Compression::Gzip => {} k::capture::Compression::Zstd => {} } } };
implements!(k::capture::Compression: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::capture::Compression) { std::mem::forget::<&'static str>(<k::capture::Compression>::name(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::capture::Compression>>(<k::capture::Compression>::detect(a0)) } };
const _: () = { fn f(v: &k::capture::Error) { match v { k::capture::Error::Open { name: f0, source: f1 } => { let _: &std::string::String = f0; let _: &std::io::Error = f1; } k::capture::Error::Read { name: f0, at: f1, source: f2 } => { let _: &std::string::String = f0; let _: &u64 = f1; let _: &std::io::Error = f2; } k::capture::Error::Spool { name: f0, source: f1 } => { let _: &std::string::String = f0; let _: &std::io::Error = f1; } k::capture::Error::Refused { name: f0, why: f1 } => { let _: &std::string::String = f0; let _: &&'static str = f1; } k::capture::Error::FollowCompressed { name: f0, kind: f1 } => { let _: &std::string::String = f0; let _: &&'static str = f1; } k::capture::Error::FollowStdin => {} k::capture::Error::Pattern { pattern: f0, at: f1, why: f2 } => { let _: &std::string::String = f0; let _: &usize = f1; let _: &&'static str = f2; } k::capture::Error::NothingFound { name: f0, n_others: f1 } => { let _: &std::string::String = f0; let _: &usize = f1; } k::capture::Error::Others { name: f0, n_others: f1 } => { let _: &std::string::String = f0; let _: &usize = f1; } k::capture::Error::Outgrown { name: f0, n_unread: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::capture::Error::Directory { name: f0 } => { let _: &std::string::String = f0; } k::capture::Error::Empty { name: f0 } => { let _: &std::string::String = f0; } k::capture::Error::NotCapture { name: f0, found: f1 } => { let _: &std::string::String = f0; let _: &_ = f1; } k::capture::Error::Decompress { name: f0, kind: f1, source: f2 } => { let _: &std::string::String = f0; let _: &&'static str = f1; let _: &std::io::Error = f2; } k::capture::Error::TooManyInputs { found: f0 } => { let _: &usize = f0; } } } };
implements!(k::capture::Error: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display);
const _: () = { fn f(a0: &k::capture::Error) { std::mem::forget::<std::string::String>(<k::capture::Error>::as_left_out(a0)) } };
const _: () = { fn f(v: &k::capture::Finder) { match v { k::capture::Finder { .. } => { } } } };
implements!(k::capture::Finder: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &[std::path::PathBuf]) { std::mem::forget::<k::capture::Finder>(<k::capture::Finder>::new(a0)) } };
const _: () = { fn f(a0: &k::capture::Finder) { std::mem::forget::<std::result::Result<k::capture::Found, k::capture::Error>>(<k::capture::Finder>::find(a0)) } };
const _: () = { fn f(v: &k::capture::Format) { match v { k::capture::Format::Pcap => {} k::capture::Format::Pcapng => {} } } };
implements!(k::capture::Format: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::capture::Format) { std::mem::forget::<&'static str>(<k::capture::Format>::name(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::capture::Format>>(<k::capture::Format>::detect(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<&'static str>>(<k::capture::Format>::refused(a0)) } };
const _: () = { fn f(v: &k::capture::Found) { match v { k::capture::Found { inputs: f0, left_out: f1 } => { let _: &std::vec::Vec<k::capture::Input> = f0; let _: &std::vec::Vec<k::capture::Error> = f1; } } } };
implements!(k::capture::Found: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + std::default::Default + std::convert::From<&'static [k::capture::Input]>);
const _: () = { fn f(v: &k::capture::Input) { match v { k::capture::Input::File { 0: f0 } => { let _: &std::path::PathBuf = f0; } k::capture::Input::Found { 0: f0 } => { let _: &std::path::PathBuf = f0; } k::capture::Input::Stdin => {} } } };
implements!(k::capture::Input: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: impl std::convert::Into<std::path::PathBuf>) { std::mem::forget::<k::capture::Input>(<k::capture::Input>::named(a0)) } };
const _: () = { fn f(v: &k::capture::LinkType) { match v { k::capture::LinkType { 0: f0 } => { let _: &u16 = f0; } } } };
implements!(k::capture::LinkType: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(v: &k::capture::Note) { match v { k::capture::Note { place: f0, packet: f1, trouble: f2 } => { let _: &k::capture::Place = f0; let _: &u64 = f1; let _: &k::capture::Trouble = f2; } } } };
implements!(k::capture::Note: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f<'a>(v: &k::capture::Packet<'a>) { match v { k::capture::Packet { number: f0, number_in_file: f1, time: f2, link: f3, bytes: f4, original_len: f5, record: f6, header: f7, place: f8 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &i64 = f2; let _: &k::capture::LinkType = f3; let _: &&'a [u8] = f4; let _: &u32 = f5; let _: &k::capture::Place = f6; let _: &k::capture::Place = f7; let _: &k::capture::Place = f8; } } } };
implements!(k::capture::Packet<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::capture::Piece) { match v { k::capture::Piece { place: f0, record: f1, len: f2, packet: f3, time: f4 } => { let _: &k::capture::Place = f0; let _: &k::capture::Place = f1; let _: &u32 = f2; let _: &u64 = f3; let _: &i64 = f4; } } } };
implements!(k::capture::Piece: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::capture::Piece, a1: u32) { std::mem::forget::<k::capture::Piece>(<k::capture::Piece>::skip(a0, a1)) } };
const _: () = { fn f(a0: k::capture::Piece, a1: u32) { std::mem::forget::<k::capture::Piece>(<k::capture::Piece>::take(a0, a1)) } };
const _: () = { fn f(v: &k::capture::Place) { match v { k::capture::Place { .. } => { } } } };
implements!(k::capture::Place: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash + bytemuck::Pod + bytemuck::Zeroable);
const _: () = { fn f(a0: usize, a1: u64) { std::mem::forget::<k::capture::Place>(<k::capture::Place>::new(a0, a1)) } };
const _: () = { fn f(a0: u64) { std::mem::forget::<k::capture::Place>(<k::capture::Place>::numbered(a0)) } };
const _: () = { fn f(a0: k::capture::Place) { std::mem::forget::<std::option::Option<u64>>(<k::capture::Place>::number(a0)) } };
const _: () = { fn f(a0: u64) { std::mem::forget::<k::capture::Place>(<k::capture::Place>::derived(a0)) } };
const _: () = { fn f(a0: k::capture::Place) { std::mem::forget::<bool>(<k::capture::Place>::is_derived(a0)) } };
const _: () = { fn f(a0: k::capture::Place) { std::mem::forget::<usize>(<k::capture::Place>::file(a0)) } };
const _: () = { fn f(a0: k::capture::Place) { std::mem::forget::<u64>(<k::capture::Place>::offset(a0)) } };
const _: () = { fn f(a0: k::capture::Place) { std::mem::forget::<u64>(<k::capture::Place>::to_bits(a0)) } };
const _: () = { fn f(a0: u64) { std::mem::forget::<k::capture::Place>(<k::capture::Place>::from_bits(a0)) } };
const _: () = { fn f(a0: k::capture::Place, a1: u64) { std::mem::forget::<k::capture::Place>(<k::capture::Place>::minus(a0, a1)) } };
const _: () = { fn f(a0: k::capture::Place, a1: u64) { std::mem::forget::<k::capture::Place>(<k::capture::Place>::plus(a0, a1)) } };
const _: () = { fn f(v: &k::capture::Plain) { match v { k::capture::Plain { .. } => { } } } };
implements!(k::capture::Plain: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &std::path::Path, a1: u64) { std::mem::forget::<std::io::Result<std::vec::Vec<u8>>>(<k::capture::Plain>::lead(a0, a1)) } };
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::result::Result<k::capture::Plain, k::capture::Error>>(<k::capture::Plain>::open(a0)) } };
const _: () = { fn f(a0: &k::capture::Plain) { std::mem::forget::<&[u8]>(<k::capture::Plain>::bytes(a0)) } };
const _: () = { fn f(a0: &k::capture::Plain, a1: usize, a2: usize) { std::mem::forget::<()>(<k::capture::Plain>::passed(a0, a1, a2)) } };
const _: () = { fn f(v: &k::capture::Secret) { match v { k::capture::Secret { kind: f0, place: f1, len: f2 } => { let _: &u32 = f0; let _: &k::capture::Place = f1; let _: &u32 = f2; } } } };
implements!(k::capture::Secret: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'a>(v: &k::capture::Step<'a>) { match v { k::capture::Step::Packet { 0: f0 } => { let _: &k::capture::Packet<'a> = f0; } k::capture::Step::Pending => {} k::capture::Step::End => {} } } };
implements!(k::capture::Step<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::capture::Survey) { match v { k::capture::Survey { .. } => { } } } };
implements!(k::capture::Survey: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::capture::Survey, a1: &k::capture::Packet<'_>) { std::mem::forget::<()>(<k::capture::Survey>::see(a0, a1)) } };
const _: () = { fn f(v: &k::capture::Trouble) { match v { k::capture::Trouble::Cut { needed: f0, found: f1 } => { let _: &u64 = f0; let _: &u64 = f1; } k::capture::Trouble::AbsurdLength { claimed: f0, limit: f1 } => { let _: &u64 = f0; let _: &u64 = f1; } k::capture::Trouble::BadBlock { block_type: f0, length: f1 } => { let _: &u32 = f0; let _: &u32 = f1; } k::capture::Trouble::TwoLengths { block_type: f0, length: f1 } => { let _: &u32 = f0; let _: &u32 = f1; } k::capture::Trouble::Skipped { len: f0 } => { let _: &u64 = f0; } k::capture::Trouble::Garbage { len: f0 } => { let _: &u64 = f0; } k::capture::Trouble::Comment { text: f0, is_last: f1 } => { let _: &std::string::String = f0; let _: &bool = f1; } k::capture::Trouble::UnknownInterface { interface: f0 } => { let _: &u32 = f0; } k::capture::Trouble::NoTime { is_first: f0 } => { let _: &bool = f0; } k::capture::Trouble::Decompression { message: f0 } => { let _: &std::string::String = f0; } k::capture::Trouble::Read { message: f0 } => { let _: &std::string::String = f0; } } } };
implements!(k::capture::Trouble: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::capture::Walk) { match v { k::capture::Walk { .. } => { } } } };
implements!(k::capture::Walk: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f() { std::mem::forget::<k::capture::Walk>(<k::capture::Walk>::new()) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: k::capture::Place, a2: u64, a3: i64) { std::mem::forget::<k::capture::Walk>(<k::capture::Walk>::at(a0, a1, a2, a3)) } };
const _: () = { fn f<'a>(a0: &mut k::capture::Walk, a1: &'a k::capture::Capture, a2: impl std::ops::FnMut(&k::capture::Packet<'a>, u64) -> bool) { std::mem::forget::<()>(<k::capture::Walk>::run(a0, a1, a2)) } };
const _: () = { fn f<'a>(a0: &mut k::capture::Walk, a1: &'a k::capture::Capture) { std::mem::forget::<k::capture::Step<'a>>(<k::capture::Walk>::next(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Walk, a1: &k::capture::Capture, a2: std::time::Duration) { std::mem::forget::<()>(<k::capture::Walk>::wait(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::capture::Walk) { std::mem::forget::<u64>(<k::capture::Walk>::done(a0)) } };
const _: () = { fn f(a0: &mut k::capture::Walk) { std::mem::forget::<std::vec::Vec<k::capture::Note>>(<k::capture::Walk>::take_notes(a0)) } };
const _: () = { fn f<W: >(v: &k::capture::Writer<W>) { match v { k::capture::Writer { .. } => { } } } };
const _: () = { fn f<W: std::io::Write>(a0: W, a1: k::capture::Survey, a2: &[(u32,&[u8],)]) { std::mem::forget::<std::io::Result<k::capture::Writer<W>>>(<k::capture::Writer<W>>::new(a0, a1, a2)) } };
const _: () = { fn f<W: std::io::Write>(a0: &mut k::capture::Writer<W>, a1: &k::capture::Packet<'_>) { std::mem::forget::<std::io::Result<()>>(<k::capture::Writer<W>>::packet(a0, a1)) } };
const _: () = { fn f<W: std::io::Write>(a0: k::capture::Writer<W>) { std::mem::forget::<std::io::Result<()>>(<k::capture::Writer<W>>::finish(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::capture::may_be_capture(a0)) } };
const _: () = { fn f(v: &k::check::Client) { match v { k::check::Client { client_id: f0, software: f1, address: f2 } => { let _: &std::option::Option<std::string::String> = f0; let _: &std::option::Option<k::stats::Software> = f1; let _: &std::option::Option<std::net::IpAddr> = f2; } } } };
implements!(k::check::Client: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(v: &k::check::Extent) { match v { k::check::Extent::First { 0: f0 } => { let _: &usize = f0; } k::check::Extent::All => {} } } };
implements!(k::check::Extent: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::check::Finding) { match v { k::check::Finding { severity: f0, kind: f1, subject: f2, detail: f3, count: f4, occurrences: f5, removed: f6 } => { let _: &k::check::Severity = f0; let _: &k::check::Kind = f1; let _: &std::string::String = f2; let _: &std::string::String = f3; let _: &u64 = f4; let _: &std::vec::Vec<k::check::Occurrence> = f5; let _: &std::option::Option<k::check::Removed> = f6; } } } };
implements!(k::check::Finding: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::check::Kind) { match v { k::check::Kind::Capture => {} k::check::Kind::Gap => {} k::check::Kind::SnapCut => {} k::check::Kind::Conflict => {} k::check::Kind::LostFraming => {} k::check::Kind::GivenUp => {} k::check::Kind::Unlisted => {} k::check::Kind::NotKafka => {} k::check::Kind::Proxied => {} k::check::Kind::Tls => {} k::check::Kind::Malformed => {} k::check::Kind::Checksum => {} k::check::Kind::Irregular => {} k::check::Kind::Incomplete => {} k::check::Kind::UnknownApi => {} k::check::Kind::UnknownVersion => {} k::check::Kind::RemovedVersion => {} k::check::Kind::Unanswered => {} k::check::Kind::UnexpectedResponse => {} k::check::Kind::Slow => {} k::check::Kind::ErrorResponse => {} k::check::Kind::OffsetOrder => {} k::check::Kind::OffsetGap => {} } } };
implements!(k::check::Kind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f(a0: k::check::Kind) { std::mem::forget::<&'static str>(<k::check::Kind>::name(a0)) } };
const _: () = { fn f(v: &k::check::Occurrence) { match v { k::check::Occurrence { n: f0, connection: f1, batch: f2, time: f3, detail: f4 } => { let _: &std::option::Option<u32> = f0; let _: &std::option::Option<u32> = f1; let _: &std::option::Option<u64> = f2; let _: &std::option::Option<i64> = f3; let _: &std::string::String = f4; } } } };
implements!(k::check::Occurrence: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::check::Options) { match v { k::check::Options { extent: f0, slow: f1 } => { let _: &k::check::Extent = f0; let _: &std::option::Option<i64> = f1; } } } };
implements!(k::check::Options: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f(v: &k::check::Removed) { match v { k::check::Removed { versions: f0, users: f1 } => { let _: &std::vec::Vec<(k::schema::ApiKey,i16,u64,)> = f0; let _: &std::vec::Vec<k::check::User> = f1; } } } };
implements!(k::check::Removed: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::check::Severity) { match v { k::check::Severity::Note => {} k::check::Severity::Warning => {} k::check::Severity::Error => {} } } };
implements!(k::check::Severity: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f(a0: k::check::Severity) { std::mem::forget::<&'static str>(<k::check::Severity>::name(a0)) } };
const _: () = { fn f(v: &k::check::User) { match v { k::check::User { client: f0, count: f1 } => { let _: &k::check::Client = f0; let _: &u64 = f1; } } } };
implements!(k::check::User: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::Keep<'_>, a3: k::check::Options) { std::mem::forget::<std::vec::Vec<k::check::Finding>>(k::check::check(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::capture::Plain, a1: k::check::Extent) { std::mem::forget::<(std::vec::Vec<k::check::Finding>,u64,)>(k::check::check_segment(a0, a1)) } };
const _: () = { fn f(a0: impl std::iter::IntoIterator<Item = std::ffi::OsString>) { std::mem::forget::<std::process::ExitCode>(k::cli::run(a0)) } };
const _: () = { fn f(v: &k::compare::Change) { match v { k::compare::Change { path: f0, was: f1, is: f2, about: f3 } => { let _: &std::string::String = f0; let _: &std::option::Option<k::compare::Spelled> = f1; let _: &std::option::Option<k::compare::Spelled> = f2; let _: &&'static str = f3; } } } };
implements!(k::compare::Change: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::compare::Difference) { match v { k::compare::Difference { from: f0, to: f1 } => { let _: &std::option::Option<k::tree::NodeId> = f0; let _: &std::option::Option<k::tree::NodeId> = f1; } } } };
implements!(k::compare::Difference: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::compare::Encoding) { match v { k::compare::Encoding { header: f0, flexible: f1 } => { let _: &std::option::Option<i16> = f0; let _: &bool = f1; } } } };
implements!(k::compare::Encoding: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::compare::Placed) { match v { k::compare::Placed { id: f0, path: f1, span: f2, section: f3 } => { let _: &k::tree::NodeId = f0; let _: &std::string::String = f1; let _: &k::wire::Span = f2; let _: &k::event::Section = f3; } } } };
implements!(k::compare::Placed: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::compare::PlacedPair) { match v { k::compare::PlacedPair { from: f0, to: f1 } => { let _: &std::option::Option<k::compare::Placed> = f0; let _: &std::option::Option<k::compare::Placed> = f1; } } } };
implements!(k::compare::PlacedPair: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::compare::PlacedPair) { std::mem::forget::<bool>(<k::compare::PlacedPair>::is_moved(a0)) } };
const _: () = { fn f(a0: &k::compare::PlacedPair) { std::mem::forget::<bool>(<k::compare::PlacedPair>::is_resized(a0)) } };
const _: () = { fn f(v: &k::compare::Spelled) { match v { k::compare::Spelled { ty: f0, nullable: f1, tag: f2 } => { let _: &&'static str = f0; let _: &bool = f1; let _: &std::option::Option<u32> = f2; } } } };
implements!(k::compare::Spelled: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f(a0: &'static k::schema::Plan, a1: &'static k::schema::Plan) { std::mem::forget::<std::vec::Vec<k::compare::Change>>(k::compare::changes(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: &k::tree::Tree) { std::mem::forget::<std::vec::Vec<k::compare::Difference>>(k::compare::differences(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: &k::tree::Tree) { std::mem::forget::<std::vec::Vec<k::compare::PlacedPair>>(k::compare::placed_pairs(a0, a1)) } };
const _: () = { fn f() { let _: (&str,&str,) = k::decode::CONTROL_KEY; } };
const _: () = { fn f(v: &k::decode::Candidate) { match v { k::decode::Candidate { api: f0, version: f1, .. } => { let _: &k::schema::ApiKey = f0; let _: &i16 = f1; } } } };
implements!(k::decode::Candidate: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::decode::Candidate) { std::mem::forget::<bool>(<k::decode::Candidate>::is_usual(a0)) } };
const _: () = { fn f(a0: k::decode::Candidate) { std::mem::forget::<bool>(<k::decode::Candidate>::is_likely(a0)) } };
const _: () = { fn f(v: &k::decode::Claim) { match v { k::decode::Claim::Requests => {} k::decode::Claim::Responses { api: f0, version: f1 } => { let _: &k::schema::ApiKey = f0; let _: &i16 = f1; } } } };
implements!(k::decode::Claim: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::decode::Decoded) { match v { k::decode::Decoded { direction: f0, api: f1, version: f2, header_version: f3, correlation_id: f4, client_id: f5, plan: f6 } => { let _: &k::schema::Direction = f0; let _: &k::schema::ApiKey = f1; let _: &i16 = f2; let _: &i16 = f3; let _: &std::option::Option<i32> = f4; let _: &std::option::Option<std::string::String> = f5; let _: &std::option::Option<&'static k::schema::Plan> = f6; } } } };
implements!(k::decode::Decoded: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f<'h>(v: &k::decode::Framing<'h>) { match v { k::decode::Framing::Sized => {} k::decode::Framing::Bare => {} k::decode::Framing::Cut { holes: f0 } => { let _: &&'h [std::ops::Range<usize>] = f0; } } } };
implements!(k::decode::Framing<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::decode::Known) { match v { k::decode::Known::Header => {} k::decode::Known::Paired => {} k::decode::Known::EmptyToken => {} k::decode::Known::Guessed { 0: f0 } => { let _: &std::vec::Vec<k::decode::Candidate> = f0; } } } };
implements!(k::decode::Known: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::decode::Lead) { match v { k::decode::Lead::None => {} k::decode::Lead::Int16 { name: f0, about: f1 } => { let _: &&'static str = f0; let _: &&'static str = f1; } k::decode::Lead::Framed => {} k::decode::Lead::TypeAndVersion => {} } } };
implements!(k::decode::Lead: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: k::decode::Lead = <k::decode::Lead>::VERSION; } };
const _: () = { fn f() { let _: k::decode::Lead = <k::decode::Lead>::TYPE; } };
const _: () = { fn f(v: &k::decode::Piece) { match v { k::decode::Piece { range: f0, framing: f1 } => { let _: &std::ops::Range<usize> = f0; let _: &k::decode::Framing<'static> = f1; } } } };
implements!(k::decode::Piece: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::decode::Repair) { match v { k::decode::Repair { span: f0, message: f1, .. } => { let _: &k::wire::Span = f0; let _: &std::string::String = f1; } } } };
implements!(k::decode::Repair: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::decode::Repair) { std::mem::forget::<bool>(<k::decode::Repair>::is_sure(a0)) } };
const _: () = { fn f(a0: &k::decode::Repair) { std::mem::forget::<k::event::Problem>(<k::decode::Repair>::problem(a0)) } };
const _: () = { fn f(v: &k::decode::StructureCandidate) { match v { k::decode::StructureCandidate { what: f0, spec: f1, plan: f2, lead: f3, .. } => { let _: &std::string::String = f0; let _: &std::string::String = f1; let _: &&'static k::schema::Plan = f2; let _: &k::decode::Lead = f3; } } } };
implements!(k::decode::StructureCandidate: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &k::decode::StructureCandidate) { std::mem::forget::<bool>(<k::decode::StructureCandidate>::is_likely(a0)) } };
const _: () = { fn f(v: &k::decode::Subject) { match v { k::decode::Subject::Message { 0: f0, 1: f1 } => { let _: &k::decode::Claim = f0; let _: &k::decode::Framing<'static> = f1; } k::decode::Subject::Structure { 0: f0 } => { let _: &&'static k::schema::Plan = f0; } } } };
implements!(k::decode::Subject: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f(v: &k::decode::Talk) { match v { k::decode::Talk { .. } => { } } } };
implements!(k::decode::Talk: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &'static k::schema::Catalogue) { std::mem::forget::<k::decode::Talk>(<k::decode::Talk>::new(a0)) } };
const _: () = { fn f(a0: &mut k::decode::Talk, a1: std::option::Option<(std::net::SocketAddr,std::net::SocketAddr,)>) { std::mem::forget::<()>(<k::decode::Talk>::came(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::Talk, a1: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::Turn>>(<k::decode::Talk>::turns(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::Talk, a1: &[u8]) { std::mem::forget::<bool>(<k::decode::Talk>::knows(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::Talk, a1: &[u8]) { std::mem::forget::<std::option::Option<usize>>(<k::decode::Talk>::resume(a0, a1)) } };
const _: () = { fn f(v: &k::decode::Turn) { match v { k::decode::Turn { range: f0, framing: f1, claim: f2, known: f3 } => { let _: &std::ops::Range<usize> = f0; let _: &k::decode::Framing<'static> = f1; let _: &k::decode::Claim = f2; let _: &k::decode::Known = f3; } } } };
implements!(k::decode::Turn: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: [&str; 7] = k::decode::VERSIONED; } };
const _: () = { fn f(a0: &k::schema::Plan, a1: &[u8]) { std::mem::forget::<bool>(k::decode::are_refused(a0, a1)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static str, a1: k::payload::Reading, a2: &[u8], a3: &mut S) { std::mem::forget::<()>(k::decode::content(a0, a1, a2, a3)) } };
const _: () = { fn f<S: k::event::Sink>(a0: k::schema::Direction, a1: &[u8], a2: &mut S) { std::mem::forget::<u32>(k::decode::count_records(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::schema::Plan, a1: k::wire::Pieces<'_>) { std::mem::forget::<std::option::Option<u32>>(k::decode::count_records_in_pieces(a0, a1)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::Subject, a2: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::Repair>>(k::decode::diagnose(a0, a1, a2)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static k::schema::Catalogue, a1: k::decode::Framing<'_>, a2: &[u8], a3: i16, a4: std::option::Option<(i16,i16,)>, a5: &mut S) { std::mem::forget::<k::decode::Decoded>(k::decode::envelope_response(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &[u8], a1: &mut S) { std::mem::forget::<()>(k::decode::log(a0, a1)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &[u8], a1: &mut S) { std::mem::forget::<()>(k::decode::metadata_log(a0, a1)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::Framing<'_>, a2: &[u8]) { std::mem::forget::<std::option::Option<(k::schema::ApiKey,i16,)>>(k::decode::only_response(a0, a1, a2)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::Claim, a2: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::Piece>>(k::decode::pieces(a0, a1, a2)) } };
const _: () = { fn f<S: k::event::Sink>(a0: k::schema::Direction, a1: &[u8], a2: &mut S) { std::mem::forget::<()>(k::decode::record_set(a0, a1, a2)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static k::schema::Catalogue, a1: k::decode::Framing<'_>, a2: &[u8], a3: &mut S) { std::mem::forget::<k::decode::Decoded>(k::decode::request(a0, a1, a2, a3)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static k::schema::Catalogue, a1: k::decode::Framing<'_>, a2: &[u8], a3: k::schema::ApiKey, a4: i16, a5: &mut S) { std::mem::forget::<k::decode::Decoded>(k::decode::request_as(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static k::schema::Catalogue, a1: k::decode::Framing<'_>, a2: &[u8], a3: k::schema::ApiKey, a4: i16, a5: &mut S) { std::mem::forget::<k::decode::Decoded>(k::decode::response(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::Framing<'_>, a2: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::Candidate>>(k::decode::response_candidates(a0, a1, a2)) } };
const _: () = { fn f<S: k::event::Sink>(a0: k::decode::Framing<'_>, a1: &[u8], a2: &mut S) { std::mem::forget::<()>(k::decode::sasl_token(a0, a1, a2)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static k::schema::Plan, a1: k::decode::Lead, a2: &[u8], a3: &mut S) { std::mem::forget::<()>(k::decode::structure(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::StructureCandidate>>(k::decode::structure_candidates(a0, a1)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static k::schema::Plan, a1: usize, a2: &[u8], a3: &mut S) { std::mem::forget::<()>(k::decode::structure_from(a0, a1, a2, a3)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static str, a1: &[u8], a2: &mut S) { std::mem::forget::<()>(k::decode::undecoded(a0, a1, a2)) } };
const _: () = { fn f(a0: &[k::decode::Repair]) { std::mem::forget::<std::vec::Vec<k::event::Problem>>(k::decode::verdict(a0)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::Framing<'_>, a2: &[u8]) { std::mem::forget::<std::option::Option<(i16,i16,)>>(k::decode::wrapped_request(a0, a1, a2)) } };
const _: () = { fn f(v: &k::encode::EncodeError) { match v { k::encode::EncodeError::UnknownField { path: f0, message: f1, version: f2, nearest: f3 } => { let _: &std::string::String = f0; let _: &&'static str = f1; let _: &i16 = f2; let _: &std::option::Option<&'static str> = f3; } k::encode::EncodeError::UnknownMember { path: f0, what: f1, nearest: f2 } => { let _: &std::string::String = f0; let _: &&'static str = f1; let _: &std::option::Option<&'static str> = f2; } k::encode::EncodeError::WrongValue { path: f0, expected: f1, found: f2 } => { let _: &std::string::String = f0; let _: &std::string::String = f1; let _: &std::string::String = f2; } k::encode::EncodeError::Undecoded { path: f0 } => { let _: &std::string::String = f0; } } } };
implements!(k::encode::EncodeError: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::error::Error + std::fmt::Display + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::encode::Writer) { match v { k::encode::Writer { .. } => { } } } };
implements!(k::encode::Writer: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: k::encode::Writer) { std::mem::forget::<std::vec::Vec<u8>>(<k::encode::Writer>::into_bytes(a0)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: &[u8]) { std::mem::forget::<()>(<k::encode::Writer>::raw(a0, a1)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: i8) { std::mem::forget::<()>(<k::encode::Writer>::i8(a0, a1)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: i16) { std::mem::forget::<()>(<k::encode::Writer>::i16(a0, a1)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: i32) { std::mem::forget::<()>(<k::encode::Writer>::i32(a0, a1)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: i64) { std::mem::forget::<()>(<k::encode::Writer>::i64(a0, a1)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: u64) { std::mem::forget::<()>(<k::encode::Writer>::uvarint(a0, a1)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: i64) { std::mem::forget::<()>(<k::encode::Writer>::varint(a0, a1)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: std::option::Option<&[u8]>) { std::mem::forget::<()>(<k::encode::Writer>::varint_bytes(a0, a1)) } };
const _: () = { fn f(a0: &mut k::encode::Writer, a1: std::option::Option<&[u8]>) { std::mem::forget::<()>(<k::encode::Writer>::int32_bytes(a0, a1)) } };
const _: () = { fn f(a0: &'static k::schema::Plan, a1: &serde_json::Value) { std::mem::forget::<std::result::Result<std::vec::Vec<u8>, k::encode::EncodeError>>(k::encode::body(a0, a1)) } };
const _: () = { fn f(a0: &'static k::schema::Plan) { std::mem::forget::<serde_json::Value>(k::encode::example(a0)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: &'static k::schema::Plan) { std::mem::forget::<std::option::Option<std::vec::Vec<u8>>>(k::encode::example_frame(a0, a1)) } };
const _: () = { fn f(a0: &serde_json::Value) { std::mem::forget::<std::result::Result<std::vec::Vec<u8>, k::encode::EncodeError>>(k::encode::records(a0)) } };
const _: () = { fn f(a0: &k::schema::Catalogue, a1: k::schema::ApiKey, a2: i16, a3: i32, a4: std::option::Option<&str>, a5: &[u8]) { std::mem::forget::<std::vec::Vec<u8>>(k::encode::request_frame(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &k::schema::Catalogue, a1: k::schema::ApiKey, a2: i16, a3: i32, a4: &[u8]) { std::mem::forget::<std::vec::Vec<u8>>(k::encode::response_frame(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::schema::Plan) { std::mem::forget::<std::vec::Vec<u8>>(k::encode::smallest(a0)) } };
const _: () = { fn f(v: &k::event::Assignor) { match v { k::event::Assignor::Unknown => {} k::event::Assignor::Sticky => {} k::event::Assignor::CooperativeSticky => {} k::event::Assignor::Streams => {} k::event::Assignor::Other => {} } } };
implements!(k::event::Assignor: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::event::Attributes) { match v { k::event::Attributes::Batch => {} k::event::Attributes::Message0 => {} k::event::Attributes::Message1 => {} } } };
implements!(k::event::Attributes: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::event::Code) { match v { k::event::Code::Short => {} k::event::Code::TrailingBytes => {} k::event::Code::LongVarint => {} k::event::Code::NegativeLength => {} k::event::Code::UnexpectedNull => {} k::event::Code::ImpossibleCount => {} k::event::Code::InvalidUtf8 => {} k::event::Code::InvalidByte => {} k::event::Code::TagOrder => {} k::event::Code::TagSize => {} k::event::Code::UnknownApi => {} k::event::Code::UnknownVersion => {} k::event::Code::FrameSize => {} k::event::Code::Gap => {} k::event::Code::VersionFallback => {} k::event::Code::Checksum => {} k::event::Code::Decompression => {} k::event::Code::Inconsistent => {} k::event::Code::Bound => {} k::event::Code::Orphan => {} k::event::Code::Diagnosis => {} k::event::Code::PartialBatch => {} k::event::Code::Preallocated => {} k::event::Code::Embedded => {} k::event::Code::ErrorVersion => {} } } };
implements!(k::event::Code: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(a0: k::event::Code) { std::mem::forget::<&'static str>(<k::event::Code>::name(a0)) } };
const _: () = { fn f(v: &k::event::Context) { match v { k::event::Context { topic: f0, group: f1, assignor: f2, codec: f3, records_format: f4, wrapped: f5, depth: f6 } => { let _: &k::event::Topic = f0; let _: &k::event::GroupType = f1; let _: &k::event::Assignor = f2; let _: &i8 = f3; let _: &std::option::Option<i8> = f4; let _: &std::option::Option<(i16,i16,)> = f5; let _: &u32 = f6; } } } };
implements!(k::event::Context: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::event::Descend) { match v { k::event::Descend::Into => {} k::event::Descend::Skip => {} } } };
implements!(k::event::Descend: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::event::GroupType) { match v { k::event::GroupType::Unknown => {} k::event::GroupType::Consumer => {} k::event::GroupType::Connect => {} k::event::GroupType::Other => {} } } };
implements!(k::event::GroupType: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::event::Meaning) { match v { k::event::Meaning::Plain => {} k::event::Meaning::Choice { 0: f0 } => { let _: &k::event::Names = f0; } k::event::Meaning::Bits { 0: f0 } => { let _: &k::event::Names = f0; } k::event::Meaning::Number { 0: f0 } => { let _: &k::event::Names = f0; } k::event::Meaning::Time { 0: f0 } => { let _: &k::event::Names = f0; } k::event::Meaning::Duration { 0: f0 } => { let _: &k::event::Names = f0; } k::event::Meaning::Size { 0: f0 } => { let _: &k::event::Names = f0; } k::event::Meaning::Directory => {} k::event::Meaning::Null { 0: f0 } => { let _: &k::event::Names = f0; } k::event::Meaning::Attributes { 0: f0 } => { let _: &k::event::Attributes = f0; } } } };
implements!(k::event::Meaning: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::event::Names) { match v { k::event::Names::Nothing => {} k::event::Names::AclOperation => {} k::event::Names::AclOperations => {} k::event::Names::AclPermission => {} k::event::Names::AclResource => {} k::event::Names::Acks => {} k::event::Names::AcquireMode => {} k::event::Names::AssignorError => {} k::event::Names::Codec => {} k::event::Names::ConfigOperation => {} k::event::Names::ConfigResource => {} k::event::Names::ConfigSource => {} k::event::Names::ConfigType => {} k::event::Names::ConnectError => {} k::event::Names::ConnectTask => {} k::event::Names::ControlRecord => {} k::event::Names::CoordinatorType => {} k::event::Names::DeliveryState => {} k::event::Names::Election => {} k::event::Names::Endpoint => {} k::event::Names::FencingChange => {} k::event::Names::GroupMemberState => {} k::event::Names::GroupMemberType => {} k::event::Names::IsolationLevel => {} k::event::Names::KRaftVersion => {} k::event::Names::LeaderRecovery => {} k::event::Names::PatternType => {} k::event::Names::QuotaMatch => {} k::event::Names::RemoteDeletion => {} k::event::Names::RemoteSegment => {} k::event::Names::RequestScope => {} k::event::Names::ScramMechanism => {} k::event::Names::SecurityProtocol => {} k::event::Names::ShareAcknowledge => {} k::event::Names::ShutdownChange => {} k::event::Names::StreamsMemberState => {} k::event::Names::StreamsStatus => {} k::event::Names::TransactionResult => {} k::event::Names::TransactionState => {} k::event::Names::Upgrade => {} k::event::Names::ZkMigration => {} k::event::Names::Absent => {} k::event::Names::NullAll => {} k::event::Names::NullAny => {} k::event::Names::NullAsker => {} k::event::Names::NullCancels => {} k::event::Names::NullDefaultEntity => {} k::event::Names::NullDynamic => {} k::event::Names::NullFirst => {} k::event::Names::NullIdempotent => {} k::event::Names::NullLast => {} k::event::Names::NullNoTransaction => {} k::event::Names::NullPlaced => {} k::event::Names::NullResets => {} k::event::Names::AbsentOrUnreported => {} k::event::Names::AtOnce => {} k::event::Names::BrokerDefault => {} k::event::Names::BrokerRetention => {} k::event::Names::CoordinatorSearch => {} k::event::Names::DecidedLater => {} k::event::Names::DefaultOrAssigned => {} k::event::Names::DeletedFeature => {} k::event::Names::DeletedUpTo => {} k::event::Names::FetchSession => {} k::event::Names::FetchSessionEpoch => {} k::event::Names::KeptAsStored => {} k::event::Names::LastLeader => {} k::event::Names::ListedTime => {} k::event::Names::MemberEpoch => {} k::event::Names::NewProducer => {} k::event::Names::NoLeader => {} k::event::Names::NoLimit => {} k::event::Names::NoReauthentication => {} k::event::Names::NotCommitted => {} k::event::Names::NotFollower => {} k::event::Names::NotFound => {} k::event::Names::NotInGroup => {} k::event::Names::NotInitialized => {} k::event::Names::NotMember => {} k::event::Names::NothingAppended => {} k::event::Names::NoTimeLimit => {} k::event::Names::OpenLeader => {} k::event::Names::OnError => {} k::event::Names::ReadHere => {} k::event::Names::ReceiveTime => {} k::event::Names::RecordTime => {} k::event::Names::ReplicaId => {} k::event::Names::SessionTimeout => {} k::event::Names::ShareSessionEpoch => {} k::event::Names::StreamsOffsetSum => {} k::event::Names::TokenLifetime => {} k::event::Names::Unchanged => {} k::event::Names::Unchecked => {} k::event::Names::Unclean => {} k::event::Names::Unknown => {} k::event::Names::UnknownZero => {} k::event::Names::Unset => {} k::event::Names::Unstarted => {} k::event::Names::Voted => {} k::event::Names::ZeroDefault => {} k::event::Names::ZeroFeature => {} k::event::Names::ZeroPartitions => {} } } };
implements!(k::event::Names: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::event::Node) { match v { k::event::Node { name: f0, index: f1, shape: f2, role: f3, meaning: f4, section: f5, about: f6 } => { let _: &&'static str = f0; let _: &std::option::Option<u32> = f1; let _: &k::event::Shape = f2; let _: &k::event::Role = f3; let _: &k::event::Meaning = f4; let _: &k::event::Section = f5; let _: &&'static str = f6; } } } };
implements!(k::event::Node: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
implements!(k::event::Place: std::convert::From<&'static k::event::Node>);
const _: () = { fn f(v: &k::event::Place) { match v { k::event::Place::Here => {} k::event::Place::Field { 0: f0 } => { let _: &&'static str = f0; } k::event::Place::Element { 0: f0 } => { let _: &u32 = f0; } } } };
implements!(k::event::Place: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::convert::From<&'static k::event::Node>);
const _: () = { fn f(v: &k::event::Prefix) { match v { k::event::Prefix::None => {} k::event::Prefix::Int16 => {} k::event::Prefix::Int32 => {} k::event::Prefix::Compact => {} k::event::Prefix::Varint => {} } } };
implements!(k::event::Prefix: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::event::Problem) { match v { k::event::Problem { severity: f0, code: f1, span: f2, place: f3, message: f4 } => { let _: &k::check::Severity = f0; let _: &k::event::Code = f1; let _: &k::wire::Span = f2; let _: &k::event::Place = f3; let _: &std::string::String = f4; } } } };
implements!(k::event::Problem: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::event::Role) { match v { k::event::Role::Plain => {} k::event::Role::FrameSize => {} k::event::Role::Length { count: f0 } => { let _: &u32 = f0; } k::event::Role::TaggedCount => {} k::event::Role::ApiKey => {} k::event::Role::ErrorCode => {} k::event::Role::TopicName => {} k::event::Role::TopicId => {} k::event::Role::Partition => {} k::event::Role::BrokerId => {} k::event::Role::Host => {} k::event::Role::Port => {} k::event::Role::Throttle => {} k::event::Role::GroupId => {} k::event::Role::TransactionalId => {} k::event::Role::Undecoded => {} k::event::Role::NotCaptured => {} k::event::Role::Encoding => {} k::event::Role::Size { bytes: f0 } => { let _: &u32 = f0; } k::event::Role::Records => {} k::event::Role::Batch => {} k::event::Role::Message => {} k::event::Role::Record => {} k::event::Role::RecordsCount => {} k::event::Role::Offset { absolute: f0 } => { let _: &i64 = f0; } k::event::Role::Timestamp { millis: f0 } => { let _: &i64 = f0; } k::event::Role::Checksum { computed: f0 } => { let _: &std::option::Option<u32> = f0; } k::event::Role::ControlType => {} k::event::Role::Payload => {} k::event::Role::Secret => {} k::event::Role::Compressed => {} } } };
implements!(k::event::Role: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::event::Section) { match v { k::event::Section::Frame => {} k::event::Section::Header => {} k::event::Section::Request => {} k::event::Section::Response => {} k::event::Section::RecordBatch => {} k::event::Section::Record => {} k::event::Section::TaggedFields => {} } } };
implements!(k::event::Section: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::cmp::PartialOrd + std::cmp::Ord);
const _: () = { fn f(a0: k::event::Section) { std::mem::forget::<&'static str>(<k::event::Section>::name(a0)) } };
use k::event::Severity as _;
const _: () = { fn f(v: &k::event::Shape) { match v { k::event::Shape::Message { version: f0 } => { let _: &i16 = f0; } k::event::Shape::Frame => {} k::event::Shape::Header { version: f0 } => { let _: &i16 = f0; } k::event::Shape::Body { version: f0 } => { let _: &i16 = f0; } k::event::Shape::Struct { ty: f0, present: f1 } => { let _: &&'static str = f0; let _: &bool = f1; } k::event::Shape::Array { of: f0, len: f1 } => { let _: &&'static str = f0; let _: &std::option::Option<u32> = f1; } k::event::Shape::TaggedFields { count: f0 } => { let _: &u32 = f0; } k::event::Shape::TaggedField { tag: f0, known: f1 } => { let _: &u32 = f0; let _: &bool = f1; } k::event::Shape::Content { ty: f0, len: f1 } => { let _: &&'static str = f0; let _: &usize = f1; } k::event::Shape::Leaf { ty: f0 } => { let _: &&'static str = f0; } } } };
implements!(k::event::Shape: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { #[derive(Debug)] struct T; impl k::event::Sink<> for T {
    fn enter(self: &mut Self, node: &k::event::Node, buffer: k::wire::BufferId, at: usize) -> k::event::Descend { loop {} }
    fn value(self: &mut Self, node: &k::event::Node, value: k::event::Value<'_>, span: k::wire::Span) { loop {} }
    fn leave(self: &mut Self, at: usize) { loop {} }
    fn problem(self: &mut Self, problem: k::event::Problem) { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::event::Sink<> for T {
    fn enter(self: &mut Self, node: &k::event::Node, buffer: k::wire::BufferId, at: usize) -> k::event::Descend { loop {} }
    fn value(self: &mut Self, node: &k::event::Node, value: k::event::Value<'_>, span: k::wire::Span) { loop {} }
    fn leave(self: &mut Self, at: usize) { loop {} }
    fn problem(self: &mut Self, problem: k::event::Problem) { loop {} }
    fn buffer(self: &mut Self, buffer: k::wire::BufferId, source: k::wire::Span, bytes: &std::sync::Arc<std::vec::Vec<u8>>) { loop {} }
    fn wants_content(self: &Self) -> bool { loop {} }
    fn topic_name(self: &Self, id: uuid::Uuid) -> std::option::Option<&str> { loop {} }
} };
const _: () = { fn f(v: &k::event::Stop) { match v { k::event::Stop => {} } } };
implements!(k::event::Stop: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::event::Topic) { match v { k::event::Topic::Ordinary => {} k::event::Topic::ConsumerOffsets => {} k::event::Topic::TransactionState => {} k::event::Topic::ShareGroupState => {} k::event::Topic::ClusterMetadata => {} k::event::Topic::RemoteLogMetadata => {} } } };
implements!(k::event::Topic: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f<'a>(v: &k::event::Value<'a>) { match v { k::event::Value::Bool { 0: f0 } => { let _: &bool = f0; } k::event::Value::Int8 { 0: f0 } => { let _: &i8 = f0; } k::event::Value::Int16 { 0: f0 } => { let _: &i16 = f0; } k::event::Value::Int32 { 0: f0 } => { let _: &i32 = f0; } k::event::Value::Int64 { 0: f0 } => { let _: &i64 = f0; } k::event::Value::Uint16 { 0: f0 } => { let _: &u16 = f0; } k::event::Value::Uint32 { 0: f0 } => { let _: &u32 = f0; } k::event::Value::Uvarint { 0: f0 } => { let _: &u32 = f0; } k::event::Value::Varint { 0: f0 } => { let _: &i32 = f0; } k::event::Value::Varlong { 0: f0 } => { let _: &i64 = f0; } k::event::Value::Float64 { 0: f0 } => { let _: &f64 = f0; } k::event::Value::Uuid { 0: f0 } => { let _: &uuid::Uuid = f0; } k::event::Value::String { 0: f0, 1: f1 } => { let _: &&'a [u8] = f0; let _: &k::event::Prefix = f1; } k::event::Value::Bytes { 0: f0, 1: f1 } => { let _: &&'a [u8] = f0; let _: &k::event::Prefix = f1; } k::event::Value::Null { 0: f0 } => { let _: &k::event::Prefix = f0; } } } };
implements!(k::event::Value<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f<'s, S: >(v: &k::event::Walker<'s, S>) { match v { k::event::Walker { .. } => { } } } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &'s mut S) { std::mem::forget::<k::event::Walker<'s, S>>(<k::event::Walker<'s, S>>::new(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>) { std::mem::forget::<k::event::Context>(<k::event::Walker<'s, S>>::context(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>) { std::mem::forget::<&mut k::event::Context>(<k::event::Walker<'s, S>>::context_mut(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink, T: >(a0: &mut k::event::Walker<'s, S>, a1: impl std::ops::FnOnce(&mut k::event::Walker<'s, S>) -> T) { std::mem::forget::<T>(<k::event::Walker<'s, S>>::inside(a0, a1)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>) { std::mem::forget::<_>(<k::event::Walker<'s, S>>::spent(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: k::wire::Span, a2: &std::sync::Arc<std::vec::Vec<u8>>) { std::mem::forget::<std::option::Option<k::wire::BufferId>>(<k::event::Walker<'s, S>>::open_buffer(a0, a1, a2)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>) { std::mem::forget::<bool>(<k::event::Walker<'s, S>>::is_quiet(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>) { std::mem::forget::<bool>(<k::event::Walker<'s, S>>::wants_content(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>, a1: uuid::Uuid) { std::mem::forget::<std::option::Option<&str>>(<k::event::Walker<'s, S>>::topic_name(a0, a1)) } };
const _: () = { fn f<'s, 'a, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: &k::event::Node, a2: &mut k::wire::Cursor<'a>, a3: impl std::ops::FnOnce(&mut k::event::Walker<'s, S>, &mut k::wire::Cursor<'a>) -> std::result::Result<(), k::event::Stop>) { std::mem::forget::<std::result::Result<(), k::event::Stop>>(<k::event::Walker<'s, S>>::compound(a0, a1, a2, a3)) } };
const _: () = { fn f<'s, 'a, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: &k::event::Node, a2: usize, a3: &mut k::wire::Cursor<'a>, a4: impl std::ops::FnOnce(&mut k::event::Walker<'s, S>, &mut k::wire::Cursor<'a>) -> std::result::Result<(), k::event::Stop>) { std::mem::forget::<std::result::Result<(), k::event::Stop>>(<k::event::Walker<'s, S>>::compound_from(a0, a1, a2, a3, a4)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: &k::event::Node, a2: k::event::Value<'_>, a3: k::wire::Span) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::value(a0, a1, a2, a3)) } };
const _: () = { fn f<'s, S: k::event::Sink, T: >(a0: &mut k::event::Walker<'s, S>, a1: k::event::Section, a2: impl std::ops::FnOnce(&mut k::event::Walker<'s, S>) -> T) { std::mem::forget::<T>(<k::event::Walker<'s, S>>::within(a0, a1, a2)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: &'static str, a2: &'static str, a3: k::event::Role, a4: k::event::Section, a5: k::event::Value<'_>, a6: k::wire::Span) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::encoding(a0, a1, a2, a3, a4, a5, a6)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: k::check::Severity, a2: k::event::Code, a3: impl std::convert::Into<k::event::Place>, a4: k::wire::Span, a5: std::string::String) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::problem(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: &[std::ops::Range<usize>]) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::cut(a0, a1)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::keep_remains_secret(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>, a1: &k::wire::Cursor<'_>) { std::mem::forget::<std::option::Option<std::ops::Range<usize>>>(<k::event::Walker<'s, S>>::hole(a0, a1)) } };
const _: () = { fn f<'s, 'a, S: k::event::Sink>(a0: &k::event::Walker<'s, S>, a1: &k::wire::Cursor<'a>) { std::mem::forget::<k::wire::Cursor<'a>>(<k::event::Walker<'s, S>>::captured(a0, a1)) } };
const _: () = { fn f<'s, 'a, S: k::event::Sink, T: >(a0: &mut k::event::Walker<'s, S>, a1: &mut k::wire::Cursor<'a>, a2: impl std::ops::FnOnce(&mut k::event::Walker<'s, S>, &mut k::wire::Cursor<'a>) -> T) { std::mem::forget::<T>(<k::event::Walker<'s, S>>::up_to_hole(a0, a1, a2)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>) { std::mem::forget::<bool>(<k::event::Walker<'s, S>>::is_cut(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: k::event::Code, a2: impl std::convert::Into<k::event::Place>, a3: k::wire::Span, a4: std::string::String) { std::mem::forget::<k::event::Stop>(<k::event::Walker<'s, S>>::error(a0, a1, a2, a3, a4)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: k::wire::Fault, a2: impl std::convert::Into<k::event::Place>, a3: &str, a4: &k::wire::Cursor<'_>) { std::mem::forget::<k::event::Stop>(<k::event::Walker<'s, S>>::fault(a0, a1, a2, a3, a4)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: &mut k::wire::Cursor<'_>, a2: k::event::Section) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::undecoded(a0, a1, a2)) } };
const _: () = { fn f(a0: usize) { std::mem::forget::<std::string::String>(k::event::bytes_are(a0)) } };
const _: () = { fn f(a0: usize) { std::mem::forget::<std::string::String>(k::event::n_are(a0)) } };
const _: () = { fn f(a0: u64) { std::mem::forget::<std::string::String>(k::event::n_bytes(a0)) } };
const _: () = { fn f(v: &k::explain::Address) { match v { k::explain::Address { host: f0, port: f1 } => { let _: &std::boxed::Box<str> = f0; let _: &u16 = f1; } } } };
implements!(k::explain::Address: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f(v: &k::explain::ApiFacts) { match v { k::explain::ApiFacts { api: f0, summary: f1, purpose: f2, callers: f3, since: f4, removed: f5, kips: f6, versions: f7, history: f8 } => { let _: &std::string::String = f0; let _: &std::string::String = f1; let _: &std::string::String = f2; let _: &std::vec::Vec<std::string::String> = f3; let _: &std::option::Option<std::string::String> = f4; let _: &std::option::Option<std::string::String> = f5; let _: &std::vec::Vec<k::explain::KipFact> = f6; let _: &std::vec::Vec<k::explain::VersionFact> = f7; let _: &std::option::Option<std::string::String> = f8; } } } };
implements!(k::explain::ApiFacts: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + serde::Deserialize<'static>);
const _: () = { fn f(v: &k::explain::Cluster) { match v { k::explain::Cluster { .. } => { } } } };
implements!(k::explain::Cluster: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &k::explain::Cluster, a1: uuid::Uuid) { std::mem::forget::<std::option::Option<&str>>(<k::explain::Cluster>::topic(a0, a1)) } };
const _: () = { fn f(a0: &k::explain::Cluster, a1: i32) { std::mem::forget::<&[k::explain::Address]>(<k::explain::Cluster>::addresses(a0, a1)) } };
const _: () = { fn f(a0: &k::explain::Cluster, a1: std::net::IpAddr, a2: u16) { std::mem::forget::<std::option::Option<i32>>(<k::explain::Cluster>::node(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::explain::Cluster, a1: k::explain::Fact<'_>) { std::mem::forget::<bool>(<k::explain::Cluster>::lacks(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::Cluster, a1: k::explain::Fact<'_>) { std::mem::forget::<()>(<k::explain::Cluster>::learn(a0, a1)) } };
const _: () = { fn f(v: &k::explain::ErrorCode) { match v { k::explain::ErrorCode { 0: f0 } => { let _: &i16 = f0; } } } };
implements!(k::explain::ErrorCode: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash + std::fmt::Display);
const _: () = { fn f() { let _: k::explain::ErrorCode = <k::explain::ErrorCode>::NONE; } };
const _: () = { fn f(a0: k::explain::ErrorCode) { std::mem::forget::<std::option::Option<&'static str>>(<k::explain::ErrorCode>::name(a0)) } };
const _: () = { fn f(a0: k::explain::ErrorCode) { std::mem::forget::<std::option::Option<bool>>(<k::explain::ErrorCode>::is_retriable(a0)) } };
const _: () = { fn f(a0: k::explain::ErrorCode) { std::mem::forget::<std::option::Option<&'static str>>(<k::explain::ErrorCode>::meaning(a0)) } };
const _: () = { fn f(a0: k::explain::ErrorCode) { std::mem::forget::<std::option::Option<&'static str>>(<k::explain::ErrorCode>::advice(a0)) } };
const _: () = { fn f(a0: k::explain::ErrorCode) { std::mem::forget::<std::option::Option<&'static str>>(<k::explain::ErrorCode>::since(a0)) } };
const _: () = { fn f(a0: k::explain::ErrorCode) { yields::<&'static str>(<k::explain::ErrorCode>::former_names(a0)) } };
const _: () = { fn f(a0: k::explain::ErrorCode) { yields::<k::schema::ApiKey>(<k::explain::ErrorCode>::apis(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::option::Option<k::explain::ErrorCode>>(<k::explain::ErrorCode>::parse(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::vec::Vec<&'static str>>(<k::explain::ErrorCode>::similar(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(<k::explain::ErrorCode>::unknown(a0)) } };
const _: () = { fn f() { yields::<k::explain::ErrorCode>(<k::explain::ErrorCode>::all()) } };
const _: () = { fn f<'a>(v: &k::explain::Fact<'a>) { match v { k::explain::Fact::Topic { id: f0, name: f1 } => { let _: &uuid::Uuid = f0; let _: &&'a str = f1; } k::explain::Fact::Node { node: f0, host: f1, port: f2 } => { let _: &i32 = f0; let _: &&'a str = f1; let _: &u16 = f2; } } } };
implements!(k::explain::Fact<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'a>(v: &k::explain::Field<'a>) { match v { k::explain::Field { message: f0, version: f1, name: f2, value: f3, around: f4 } => { let _: &&'a str = f0; let _: &i16 = f1; let _: &&'a str = f2; let _: &std::option::Option<k::explain::Seen<'a>> = f3; let _: &&'a dyn std::ops::Fn(&str) -> std::option::Option<k::explain::Seen<'a>> = f4; } } } };
implements!(k::explain::Field<'static>: std::marker::Unpin);
const _: () = { fn f(v: &k::explain::KipFact) { match v { k::explain::KipFact { kip: f0, what: f1 } => { let _: &u16 = f0; let _: &std::string::String = f1; } } } };
implements!(k::explain::KipFact: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + serde::Deserialize<'static>);
const _: () = { fn f<'a>(v: &k::explain::Known<'a>) { match v { k::explain::Known { here: f0, elsewhere: f1 } => { let _: &std::option::Option<&'a k::explain::Cluster> = f0; let _: &std::option::Option<&'a k::explain::Cluster> = f1; } } } };
implements!(k::explain::Known<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default);
const _: () = { fn f<'a>(a0: k::explain::Known<'a>, a1: uuid::Uuid) { std::mem::forget::<std::option::Option<&'a str>>(<k::explain::Known<'a>>::topic(a0, a1)) } };
const _: () = { fn f<'a>(a0: k::explain::Known<'a>, a1: i32) { std::mem::forget::<std::option::Option<std::string::String>>(<k::explain::Known<'a>>::address(a0, a1)) } };
const _: () = { fn f(v: &k::explain::Listener) { match v { k::explain::Listener { .. } => { } } } };
implements!(k::explain::Listener: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::explain::Listener) { std::mem::forget::<()>(<k::explain::Listener>::clear(a0)) } };
const _: () = { fn f(a0: &mut k::explain::Listener) { std::mem::forget::<()>(<k::explain::Listener>::boundary(a0)) } };
const _: () = { fn f(a0: &mut k::explain::Listener, a1: k::event::Role, a2: k::event::Value<'_>) { std::mem::forget::<std::option::Option<k::explain::Fact<'_>>>(<k::explain::Listener>::value(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::explain::Listener, a1: &str) { std::mem::forget::<std::option::Option<k::explain::Fact<'_>>>(<k::explain::Listener>::topic(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::Listener, a1: uuid::Uuid) { std::mem::forget::<std::option::Option<k::explain::Fact<'_>>>(<k::explain::Listener>::topic_id(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::Listener, a1: i32) { std::mem::forget::<()>(<k::explain::Listener>::node(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::Listener, a1: &str) { std::mem::forget::<std::option::Option<k::explain::Fact<'_>>>(<k::explain::Listener>::host(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::Listener, a1: i64) { std::mem::forget::<std::option::Option<k::explain::Fact<'_>>>(<k::explain::Listener>::port(a0, a1)) } };
const _: () = { fn f<'a>(v: &k::explain::Seen<'a>) { match v { k::explain::Seen::Number { 0: f0 } => { let _: &i64 = f0; } k::explain::Seen::Text { 0: f0 } => { let _: &&'a [u8] = f0; } k::explain::Seen::Null => {} } } };
implements!(k::explain::Seen<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: &str = k::explain::UNKNOWN_ERROR; } };
const _: () = { fn f(v: &k::explain::VersionFact) { match v { k::explain::VersionFact { version: f0, kafka: f1, kip: f2, what: f3 } => { let _: &i16 = f0; let _: &std::option::Option<std::string::String> = f1; let _: &std::option::Option<u16> = f2; let _: &std::string::String = f3; } } } };
implements!(k::explain::VersionFact: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + serde::Deserialize<'static>);
const _: () = { fn f(a0: &k::explain::VersionFact) { std::mem::forget::<std::string::String>(<k::explain::VersionFact>::source(a0)) } };
const _: () = { fn f(v: &k::explain::VersionNote) { match v { k::explain::VersionNote { api: f0, code: f1, since: f2, source: f3, stands_for: f4 } => { let _: &&'static str = f0; let _: &k::explain::ErrorCode = f1; let _: &i16 = f2; let _: &&'static str = f3; let _: &&'static str = f4; } } } };
implements!(k::explain::VersionNote: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f(a0: k::schema::ApiKey) { std::mem::forget::<std::option::Option<&'static k::explain::ApiFacts>>(k::explain::api_facts(a0)) } };
const _: () = { fn f(a0: uuid::Uuid) { std::mem::forget::<std::string::String>(k::explain::base64(a0)) } };
const _: () = { fn f(a0: k::schema::ApiKey) { yields::<k::explain::ErrorCode>(k::explain::errors_of(a0)) } };
const _: () = { fn f(a0: &str, a1: i16) { std::mem::forget::<bool>(k::explain::holds_back(a0, a1)) } };
const _: () = { fn f(a0: &k::event::Node, a1: &k::event::Value<'_>, a2: k::explain::Known<'_>) { std::mem::forget::<std::option::Option<std::borrow::Cow<'static, str>>>(k::explain::meaning(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::event::Node) { std::mem::forget::<std::option::Option<&'static str>>(k::explain::null_meaning(a0)) } };
const _: () = { fn f(a0: &k::explain::Field<'_>) { std::mem::forget::<std::option::Option<&'static str>>(k::explain::state_note(a0)) } };
const _: () = { fn f(a0: i64) { std::mem::forget::<std::option::Option<std::string::String>>(k::explain::time(a0)) } };
const _: () = { fn f(a0: &str, a1: i16, a2: k::explain::ErrorCode) { std::mem::forget::<std::option::Option<std::string::String>>(k::explain::version_note(a0, a1, a2)) } };
const _: () = { fn f(a0: k::explain::ErrorCode) { yields::<&'static k::explain::VersionNote>(k::explain::version_notes(a0)) } };
const _: () = { fn f(a0: k::schema::ApiKey) { yields::<&'static k::explain::VersionNote>(k::explain::version_notes_of(a0)) } };
const _: () = { fn f<T: >(v: &k::flow::Both<T>) { match v { k::flow::Both { a: f0, b: f1 } => { let _: &T = f0; let _: &T = f1; } } } };
const _: () = { fn f<T: >(a0: &k::flow::Both<T>, a1: k::flow::End) { std::mem::forget::<&T>(<k::flow::Both<T>>::of(a0, a1)) } };
const _: () = { fn f<T: >(a0: &mut k::flow::Both<T>, a1: k::flow::End) { std::mem::forget::<&mut T>(<k::flow::Both<T>>::of_mut(a0, a1)) } };
const _: () = { fn f(v: &k::flow::Close) { match v { k::flow::Close::Fin => {} k::flow::Close::Reset => {} } } };
implements!(k::flow::Close: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::flow::Counts) { match v { k::flow::Counts { packets: f0, bytes: f1, lost: f2, gaps: f3, retransmits: f4, conflicts: f5, close: f6 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &u32 = f3; let _: &u32 = f4; let _: &u32 = f5; let _: &std::option::Option<k::flow::Close> = f6; } } } };
implements!(k::flow::Counts: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::flow::End) { match v { k::flow::End::A => {} k::flow::End::B => {} } } };
implements!(k::flow::End: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(a0: k::flow::End) { std::mem::forget::<k::flow::End>(<k::flow::End>::other(a0)) } };
const _: () = { fn f(v: &k::flow::Endpoint) { match v { k::flow::Endpoint { addr: f0, port: f1 } => { let _: &std::net::IpAddr = f0; let _: &u16 = f1; } } } };
implements!(k::flow::Endpoint: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::cmp::PartialOrd + std::cmp::Ord + std::default::Default + std::fmt::Display);
implements!(std::net::SocketAddr: std::convert::From<k::flow::Endpoint>);
const _: () = { fn f(v: &k::flow::FlowId) { match v { k::flow::FlowId { 0: f0 } => { let _: &u32 = f0; } } } };
implements!(k::flow::FlowId: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f(a0: k::flow::FlowId) { std::mem::forget::<usize>(<k::flow::FlowId>::idx(a0)) } };
const _: () = { fn f(v: &k::flow::Flows) { match v { k::flow::Flows { .. } => { } } } };
implements!(k::flow::Flows: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f() { std::mem::forget::<k::flow::Flows>(<k::flow::Flows>::new()) } };
const _: () = { fn f(a0: &k::flow::Flows) { std::mem::forget::<usize>(<k::flow::Flows>::n_waiting(a0)) } };
const _: () = { fn f(a0: &mut k::flow::Flows, a1: &[k::net::Segment], a2: &[k::flow::Sender], a3: k::flow::Next, a4: &mut impl k::flow::Receiver) { std::mem::forget::<()>(<k::flow::Flows>::push_all(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut k::flow::Flows, a1: &mut impl k::flow::Receiver) { std::mem::forget::<()>(<k::flow::Flows>::pause(a0, a1)) } };
const _: () = { fn f(a0: &mut k::flow::Flows, a1: &mut impl k::flow::Receiver) { std::mem::forget::<()>(<k::flow::Flows>::finish_all(a0, a1)) } };
const _: () = { fn f(v: &k::flow::Lost) { match v { k::flow::Lost::Segment => {} k::flow::Lost::SnapLength => {} } } };
implements!(k::flow::Lost: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::flow::Nat) { match v { k::flow::Nat { .. } => { } } } };
implements!(k::flow::Nat: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &k::flow::Nat) { std::mem::forget::<bool>(<k::flow::Nat>::is_idle(a0)) } };
const _: () = { fn f(a0: &mut k::flow::Nat) { std::mem::forget::<std::vec::Vec<k::flow::Translation>>(<k::flow::Nat>::take_translations(a0)) } };
const _: () = { fn f(a0: &mut k::flow::Nat, a1: &mut k::net::Segment, a2: &mut k::flow::Sender, a3: std::option::Option<k::net::Hop>) { std::mem::forget::<std::option::Option<u64>>(<k::flow::Nat>::undo(a0, a1, a2, a3)) } };
const _: () = { fn f(v: &k::flow::Next) { match v { k::flow::Next::AtOnce => {} k::flow::Next::Unknown => {} } } };
implements!(k::flow::Next: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::flow::Pairs) { match v { k::flow::Pairs { .. } => { } } } };
implements!(k::flow::Pairs: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::flow::Pairs, a1: &[k::net::Segment]) { std::mem::forget::<std::vec::Vec<k::flow::Sender>>(<k::flow::Pairs>::senders(a0, a1)) } };
const _: () = { fn f(a0: &mut k::flow::Pairs, a1: &k::net::Segment) { std::mem::forget::<k::flow::Sender>(<k::flow::Pairs>::sender(a0, a1)) } };
use k::flow::Piece as _;
use k::flow::Place as _;
const _: () = { #[derive(Debug)] struct T; impl k::flow::Receiver<> for T {
    fn opened(self: &mut Self, flow: k::flow::FlowId, ends: k::flow::Both<k::flow::Endpoint>, initiator: std::option::Option<k::flow::End>) { loop {} }
    fn started(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, whole: bool) { loop {} }
    fn data(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, run: k::flow::Run) { loop {} }
    fn gap(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, len: u64, lost: k::flow::Lost) { loop {} }
    fn conflict(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, piece: k::capture::Piece) { loop {} }
    fn closed(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, close: k::flow::Close) { loop {} }
    fn finished(self: &mut Self, flow: k::flow::FlowId, counts: k::flow::Both<k::flow::Counts>) { loop {} }
    fn bytes(self: &Self, place: k::capture::Place, len: u32) -> &[u8] { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::flow::Receiver<> for T {
    fn opened(self: &mut Self, flow: k::flow::FlowId, ends: k::flow::Both<k::flow::Endpoint>, initiator: std::option::Option<k::flow::End>) { loop {} }
    fn started(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, whole: bool) { loop {} }
    fn data(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, run: k::flow::Run) { loop {} }
    fn gap(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, len: u64, lost: k::flow::Lost) { loop {} }
    fn conflict(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, piece: k::capture::Piece) { loop {} }
    fn closed(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, close: k::flow::Close) { loop {} }
    fn finished(self: &mut Self, flow: k::flow::FlowId, counts: k::flow::Both<k::flow::Counts>) { loop {} }
    fn expect_data(self: &Self, _piece: &k::capture::Piece) { loop {} }
    fn expect_flow(self: &mut Self, _flow: k::flow::FlowId) { loop {} }
    fn bytes(self: &Self, place: k::capture::Place, len: u32) -> &[u8] { loop {} }
} };
const _: () = { fn f(v: &k::flow::Run) { match v { k::flow::Run { piece: f0, seq: f1 } => { let _: &k::capture::Piece = f0; let _: &u32 = f1; } } } };
implements!(k::flow::Run: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::flow::Sender) { match v { k::flow::Sender { .. } => { } } } };
implements!(k::flow::Sender: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::flow::Translation) { match v { k::flow::Translation { packet: f0, alias: f1, original: f2 } => { let _: &u64 = f0; let _: &k::net::Ends = f1; let _: &k::net::Ends = f2; } } } };
implements!(k::flow::Translation: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::hextext::Candidate) { match v { k::hextext::Candidate { family: f0, notation: f1, confidence: f2, why: f3, parts: f4, remarks: f5 } => { let _: &k::hextext::Family = f0; let _: &&'static str = f1; let _: &u8 = f2; let _: &std::string::String = f3; let _: &std::vec::Vec<k::hextext::Part> = f4; let _: &std::vec::Vec<k::hextext::Remark> = f5; } } } };
implements!(k::hextext::Candidate: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::hextext::Candidate) { std::mem::forget::<std::vec::Vec<u8>>(<k::hextext::Candidate>::bytes(a0)) } };
const _: () = { fn f(v: &k::hextext::Family) { match v { k::hextext::Family::Dump => {} k::hextext::Family::Hex => {} k::hextext::Family::Binary => {} k::hextext::Family::List => {} k::hextext::Family::Escaped => {} k::hextext::Family::BitSyntax => {} k::hextext::Family::Base64 => {} } } };
implements!(k::hextext::Family: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::hextext::Hole) { match v { k::hextext::Hole { at: f0, len: f1, place: f2 } => { let _: &usize = f0; let _: &std::option::Option<u64> = f1; let _: &k::hextext::Place = f2; } } } };
implements!(k::hextext::Hole: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::hextext::LogNumber) { match v { k::hextext::LogNumber { value: f0, role: f1, bytes: f2, label: f3, place: f4 } => { let _: &i64 = f0; let _: &k::hextext::NumberRole = f1; let _: &std::vec::Vec<u8> = f2; let _: &std::string::String = f3; let _: &k::hextext::Place = f4; } } } };
implements!(k::hextext::LogNumber: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::hextext::NotText) { match v { k::hextext::NotText { at: f0, byte: f1 } => { let _: &usize = f0; let _: &u8 = f1; } } } };
implements!(k::hextext::NotText: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f(v: &k::hextext::Note) { match v { k::hextext::Note { at: f0, end: f1, text: f2, place: f3 } => { let _: &usize = f0; let _: &usize = f1; let _: &std::string::String = f2; let _: &k::hextext::Place = f3; } } } };
implements!(k::hextext::Note: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::hextext::NumberRole) { match v { k::hextext::NumberRole::Size => {} k::hextext::NumberRole::StringLength => {} k::hextext::NumberRole::Count => {} k::hextext::NumberRole::ApiKey => {} k::hextext::NumberRole::ApiVersion => {} k::hextext::NumberRole::CorrelationId => {} k::hextext::NumberRole::Limit => {} } } };
implements!(k::hextext::NumberRole: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::hextext::Part) { match v { k::hextext::Part { label: f0, way: f1, bytes: f2, places: f3, holes: f4, notes: f5 } => { let _: &std::option::Option<std::string::String> = f0; let _: &std::option::Option<(std::net::SocketAddr,std::net::SocketAddr,)> = f1; let _: &std::vec::Vec<u8> = f2; let _: &std::vec::Vec<k::hextext::Place> = f3; let _: &std::vec::Vec<k::hextext::Hole> = f4; let _: &std::vec::Vec<k::hextext::Note> = f5; } } } };
implements!(k::hextext::Part: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::hextext::Place) { match v { k::hextext::Place { line: f0, column: f1 } => { let _: &u32 = f0; let _: &u32 = f1; } } } };
implements!(k::hextext::Place: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(v: &k::hextext::Reading) { match v { k::hextext::Reading::Binary { 0: f0 } => { let _: &k::hextext::NotText = f0; } k::hextext::Reading::Bytes { 0: f0 } => { let _: &std::vec::Vec<k::hextext::Candidate> = f0; } k::hextext::Reading::Numbers { 0: f0 } => { let _: &std::vec::Vec<k::hextext::LogNumber> = f0; } k::hextext::Reading::Refused { 0: f0 } => { let _: &k::hextext::Refusal = f0; } } } };
implements!(k::hextext::Reading: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::hextext::Reading) { std::mem::forget::<std::option::Option<&k::hextext::Candidate>>(<k::hextext::Reading>::best(a0)) } };
const _: () = { fn f(v: &k::hextext::Refusal) { match v { k::hextext::Refusal { place: f0, found: f1, expected: f2 } => { let _: &k::hextext::Place = f0; let _: &std::string::String = f1; let _: &std::string::String = f2; } } } };
implements!(k::hextext::Refusal: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display + std::error::Error);
const _: () = { fn f(v: &k::hextext::Remark) { match v { k::hextext::Remark { place: f0, text: f1 } => { let _: &k::hextext::Place = f0; let _: &std::string::String = f1; } } } };
implements!(k::hextext::Remark: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<k::hextext::Reading>(k::hextext::read(a0)) } };
const _: () = { fn f(v: &k::kafka::Answers) { match v { k::kafka::Answers { ticket: f0, api_key: f1, request_version: f2, version: f3 } => { let _: &k::kafka::Ticket = f0; let _: &i16 = f1; let _: &i16 = f2; let _: &i16 = f3; } } } };
implements!(k::kafka::Answers: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::kafka::Conversation) { match v { k::kafka::Conversation { .. } => { } } } };
implements!(k::kafka::Conversation: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &'static k::schema::Catalogue) { std::mem::forget::<k::kafka::Conversation>(<k::kafka::Conversation>::new(a0)) } };
const _: () = { fn f(a0: &k::kafka::Conversation) { std::mem::forget::<std::option::Option<k::kafka::Side>>(<k::kafka::Conversation>::client(a0)) } };
const _: () = { fn f(a0: &k::kafka::Conversation) { std::mem::forget::<u8>(<k::kafka::Conversation>::confidence(a0)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::kafka::Side, a2: u64, a3: bool) { std::mem::forget::<()>(<k::kafka::Conversation>::start(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::kafka::Side, a2: u64, a3: bool) { std::mem::forget::<()>(<k::kafka::Conversation>::doubt(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::kafka::Conversation) { std::mem::forget::<()>(<k::kafka::Conversation>::prefetch_pending(a0)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::kafka::Side) { std::mem::forget::<()>(<k::kafka::Conversation>::close(a0, a1)) } };
const _: () = { fn f<W: k::kafka::Window>(a0: &mut k::kafka::Conversation, a1: &mut W, a2: &mut W, a3: k::kafka::Hints, a4: k::kafka::Ticket) { std::mem::forget::<std::option::Option<k::kafka::Found>>(<k::kafka::Conversation>::next(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::kafka::Side, a2: (u64,&[u8],), a3: u64, a4: k::kafka::Ticket, a5: impl std::ops::FnOnce(k::kafka::Found)) { std::mem::forget::<std::option::Option<u32>>(<k::kafka::Conversation>::first_in(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation) { std::mem::forget::<std::option::Option<k::kafka::Found>>(<k::kafka::Conversation>::finish(a0)) } };
const _: () = { fn f(a0: &k::kafka::Conversation) { yields::<k::kafka::Ticket>(<k::kafka::Conversation>::unheard(a0)) } };
const _: () = { fn f(v: &k::kafka::Found) { match v { k::kafka::Found::Request { frame: f0, head: f1, answered: f2 } => { let _: &k::kafka::Frame = f0; let _: &k::kafka::RequestHead = f1; let _: &bool = f2; } k::kafka::Found::Response { frame: f0, correlation_id: f1, answers: f2, standing: f3 } => { let _: &k::kafka::Frame = f0; let _: &i32 = f1; let _: &std::option::Option<k::kafka::Answers> = f2; let _: &k::kafka::Standing = f3; } k::kafka::Found::TokenFromClient { frame: f0, answered: f1 } => { let _: &k::kafka::Frame = f0; let _: &bool = f1; } k::kafka::Found::TokenFromServer { frame: f0, answers: f1 } => { let _: &k::kafka::Frame = f0; let _: &std::option::Option<k::kafka::Ticket> = f1; } k::kafka::Found::Client { side: f0 } => { let _: &k::kafka::Side = f0; } k::kafka::Found::Other { side: f0, protocol: f1, first: f2 } => { let _: &k::kafka::Side = f0; let _: &k::kafka::Protocol = f1; let _: &std::option::Option<i32> = f2; } k::kafka::Found::GivenUp { side: f0, len: f1 } => { let _: &k::kafka::Side = f0; let _: &u64 = f1; } k::kafka::Found::LostFraming { side: f0, at: f1 } => { let _: &k::kafka::Side = f0; let _: &u64 = f1; } } } };
implements!(k::kafka::Found: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::kafka::Frame) { match v { k::kafka::Frame { side: f0, at: f1, len: f2, had: f3 } => { let _: &k::kafka::Side = f0; let _: &u64 = f1; let _: &u32 = f2; let _: &u32 = f3; } } } };
implements!(k::kafka::Frame: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::kafka::Frame) { std::mem::forget::<u64>(<k::kafka::Frame>::end(a0)) } };
const _: () = { fn f(v: &k::kafka::Hints) { match v { k::kafka::Hints { initiator: f0, server: f1 } => { let _: &std::option::Option<k::kafka::Side> = f0; let _: &std::option::Option<k::kafka::Side> = f1; } } } };
implements!(k::kafka::Hints: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::kafka::Prelude) { match v { k::kafka::Prelude::Proxy { 0: f0 } => { let _: &usize = f0; } k::kafka::Prelude::ProxyCut => {} } } };
implements!(k::kafka::Prelude: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: usize = <k::kafka::Prelude>::MAX; } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::kafka::Prelude>>(<k::kafka::Prelude>::of(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<std::net::SocketAddr>>(<k::kafka::Prelude>::client(a0)) } };
const _: () = { fn f(v: &k::kafka::Protocol) { match v { k::kafka::Protocol::Http => {} k::kafka::Protocol::Http2 => {} k::kafka::Protocol::Tls => {} k::kafka::Protocol::TlsAlert => {} k::kafka::Protocol::ZooKeeper => {} k::kafka::Protocol::Redis => {} k::kafka::Protocol::Smpp => {} k::kafka::Protocol::Ssh => {} k::kafka::Protocol::Amqp => {} k::kafka::Protocol::Mqtt => {} k::kafka::Protocol::Postgres => {} k::kafka::Protocol::MySql => {} k::kafka::Protocol::Smtp => {} k::kafka::Protocol::Websocket => {} k::kafka::Protocol::Bgp => {} k::kafka::Protocol::Dns => {} k::kafka::Protocol::Memcached => {} k::kafka::Protocol::Unknown => {} } } };
implements!(k::kafka::Protocol: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::cmp::PartialOrd + std::cmp::Ord + std::fmt::Display);
const _: () = { fn f(a0: k::kafka::Protocol) { std::mem::forget::<&'static str>(<k::kafka::Protocol>::name(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::kafka::Protocol>>(<k::kafka::Protocol>::detect(a0)) } };
const _: () = { fn f(v: &k::kafka::RequestHead) { match v { k::kafka::RequestHead { api_key: f0, version: f1, correlation_id: f2, client_id: f3, body_at: f4 } => { let _: &i16 = f0; let _: &i16 = f1; let _: &i32 = f2; let _: &std::option::Option<(u32,u32,)> = f3; let _: &u32 = f4; } } } };
implements!(k::kafka::RequestHead: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::kafka::RequestHead, a1: &[u8]) { std::mem::forget::<std::option::Option<&[u8]>>(<k::kafka::RequestHead>::client_id(a0, a1)) } };
const _: () = { fn f(v: &k::kafka::Side) { match v { k::kafka::Side::A => {} k::kafka::Side::B => {} } } };
implements!(k::kafka::Side: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f() { let _: [k::kafka::Side; 2] = <k::kafka::Side>::BOTH; } };
const _: () = { fn f(a0: k::kafka::Side) { std::mem::forget::<k::kafka::Side>(<k::kafka::Side>::other(a0)) } };
const _: () = { fn f(v: &k::kafka::Standing) { match v { k::kafka::Standing::InTurn => {} k::kafka::Standing::Late => {} k::kafka::Standing::Duplicate => {} k::kafka::Standing::Unexpected => {} k::kafka::Standing::Unknown => {} } } };
implements!(k::kafka::Standing: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::kafka::Ticket) { match v { k::kafka::Ticket { 0: f0 } => { let _: &u32 = f0; } } } };
implements!(k::kafka::Ticket: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { #[derive(Debug)] struct T; impl k::kafka::Window<> for T {
    fn start(self: &Self) -> u64 { loop {} }
    fn end(self: &Self) -> u64 { loop {} }
    fn bytes(self: &mut Self, at: u64, len: usize) -> &[u8] { loop {} }
    fn segment(self: &Self, at: u64) -> &[u8] { loop {} }
    fn lost(self: &Self, range: std::ops::Range<u64>) -> std::option::Option<std::ops::Range<u64>> { loop {} }
    fn starts_segment(self: &Self, at: u64) -> bool { loop {} }
    fn next_segment(self: &Self, at: u64) -> std::option::Option<u64> { loop {} }
    fn met(self: &Self, at: u64) -> u64 { loop {} }
    fn release(self: &mut Self, to: u64) { loop {} }
} };
use k::net::Endpoint as _;
use k::net::Ends as _;
const _: () = { fn f(v: &k::net::Flags) { match v { k::net::Flags { 0: f0 } => { let _: &u8 = f0; } } } };
implements!(k::net::Flags: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: k::net::Flags = <k::net::Flags>::FIN; } };
const _: () = { fn f() { let _: k::net::Flags = <k::net::Flags>::SYN; } };
const _: () = { fn f() { let _: k::net::Flags = <k::net::Flags>::RST; } };
const _: () = { fn f() { let _: k::net::Flags = <k::net::Flags>::PSH; } };
const _: () = { fn f() { let _: k::net::Flags = <k::net::Flags>::ACK; } };
const _: () = { fn f(a0: k::net::Flags, a1: k::net::Flags) { std::mem::forget::<bool>(<k::net::Flags>::has(a0, a1)) } };
const _: () = { fn f(a0: k::net::Flags, a1: k::net::Flags) { std::mem::forget::<bool>(<k::net::Flags>::has_any(a0, a1)) } };
const _: () = { fn f(a0: k::net::Flags, a1: k::net::Flags) { std::mem::forget::<k::net::Flags>(<k::net::Flags>::with(a0, a1)) } };
const _: () = { fn f(v: &k::net::Hop) { match v { k::net::Hop { stage: f0, marks: f1 } => { let _: &k::net::Stage = f0; let _: &k::net::Marks = f1; } } } };
implements!(k::net::Hop: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::capture::Packet<'_>) { std::mem::forget::<std::option::Option<k::net::Hop>>(<k::net::Hop>::of(a0)) } };
const _: () = { fn f(v: &k::net::Marks) { match v { k::net::Marks { .. } => { } } } };
implements!(k::net::Marks: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
use k::net::Piece as _;
use k::net::Place as _;
const _: () = { fn f(v: &k::net::Reader) { match v { k::net::Reader { .. } => { } } } };
implements!(k::net::Reader: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f() { std::mem::forget::<k::net::Reader>(<k::net::Reader>::new()) } };
const _: () = { fn f(a0: &mut k::net::Reader, a1: &k::capture::Packet<'_>) { std::mem::forget::<std::option::Option<k::net::Segment>>(<k::net::Reader>::read(a0, a1)) } };
const _: () = { fn f(a0: &mut k::net::Reader) { std::mem::forget::<std::option::Option<k::net::Segment>>(<k::net::Reader>::released(a0)) } };
const _: () = { fn f(a0: &mut k::net::Reader) { std::mem::forget::<std::vec::Vec<k::net::Unread>>(<k::net::Reader>::take_unread(a0)) } };
const _: () = { fn f(v: &k::net::Segment) { match v { k::net::Segment { source: f0, destination: f1, seq: f2, ack: f3, flags: f4, payload: f5, missing: f6 } => { let _: &k::flow::Endpoint = f0; let _: &k::flow::Endpoint = f1; let _: &u32 = f2; let _: &u32 = f3; let _: &k::net::Flags = f4; let _: &k::capture::Piece = f5; let _: &u32 = f6; } } } };
implements!(k::net::Segment: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::net::Segment) { std::mem::forget::<k::net::Ends>(<k::net::Segment>::ends(a0)) } };
const _: () = { fn f(a0: &k::net::Segment, a1: &[u16]) { std::mem::forget::<bool>(<k::net::Segment>::is_at(a0, a1)) } };
const _: () = { fn f(v: &k::net::Stage) { match v { k::net::Stage::OtherHost => {} k::net::Stage::Host => {} k::net::Stage::Outgoing => {} } } };
implements!(k::net::Stage: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::net::Unread) { match v { k::net::Unread { link: f0, packet: f1 } => { let _: &k::capture::LinkType = f0; let _: &u64 = f1; } } } };
implements!(k::net::Unread: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::capture::Packet<'_>) { std::mem::forget::<std::option::Option<k::net::Segment>>(k::net::usual_segment(a0)) } };
const _: () = { fn f() { let _: u32 = k::payload::DEPTH; } };
use k::payload::Lead as _;
const _: () = { fn f() { let _: &str = k::payload::METRICS; } };
const _: () = { fn f(v: &k::payload::Reading) { match v { k::payload::Reading::Opaque => {} k::payload::Reading::Doubtful { 0: f0 } => { let _: &std::string::String = f0; } k::payload::Reading::Structure { 0: f0 } => { let _: &k::payload::Structure = f0; } k::payload::Reading::Sasl { 0: f0 } => { let _: &k::payload::Token = f0; } k::payload::Reading::Request => {} k::payload::Reading::Response => {} k::payload::Reading::Telemetry => {} } } };
implements!(k::payload::Reading: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f() { let _: usize = k::payload::SEARCHED; } };
const _: () = { fn f(v: &k::payload::Structure) { match v { k::payload::Structure { plan: f0, lead: f1, n_fields: f2, remark: f3 } => { let _: &&'static k::schema::Plan = f0; let _: &k::decode::Lead = f1; let _: &usize = f2; let _: &std::option::Option<std::string::String> = f3; } } } };
implements!(k::payload::Structure: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &'static k::schema::Plan, a1: k::decode::Lead) { std::mem::forget::<k::payload::Structure>(<k::payload::Structure>::whole(a0, a1)) } };
const _: () = { fn f(a0: &k::payload::Structure) { std::mem::forget::<bool>(<k::payload::Structure>::is_whole(a0)) } };
const _: () = { fn f(v: &k::payload::Token) { match v { k::payload::Token::Plain => {} k::payload::Token::ScramClientFirst => {} k::payload::Token::ScramServerFirst => {} k::payload::Token::ScramClientFinal => {} k::payload::Token::ScramServerFinal => {} k::payload::Token::Oauthbearer => {} k::payload::Token::OauthbearerError => {} k::payload::Token::Gssapi => {} k::payload::Token::GssapiWrap => {} } } };
implements!(k::payload::Token: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::payload::Token>>(<k::payload::Token>::of(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<bool>(<k::payload::Token>::is_name(a0)) } };
const _: () = { fn f(a0: k::payload::Token) { std::mem::forget::<&'static str>(<k::payload::Token>::name(a0)) } };
const _: () = { fn f<S: k::event::Sink>(a0: k::payload::Token, a1: &mut k::event::Walker<'_, S>, a2: &mut k::wire::Cursor<'_>) { std::mem::forget::<()>(<k::payload::Token>::read(a0, a1, a2)) } };
const _: () = { fn f() { let _: usize = k::payload::UNPACKED; } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::payload::are_metrics(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<std::string::String>>(k::payload::guess(a0)) } };
const _: () = { fn f(a0: k::event::Topic, a1: &[u8]) { std::mem::forget::<k::payload::Reading>(k::payload::key(a0, a1)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &mut k::event::Walker<'_, S>, a1: &mut k::wire::Cursor<'_>) { std::mem::forget::<()>(k::payload::metrics(a0, a1)) } };
const _: () = { fn f(a0: &str, a1: &[u8]) { std::mem::forget::<std::option::Option<k::payload::Reading>>(k::payload::named_content(a0, a1)) } };
const _: () = { fn f(a0: k::schema::Tells, a1: i8, a2: &mut k::event::Context) { std::mem::forget::<()>(k::payload::number_tells(a0, a1, a2)) } };
const _: () = { fn f(a0: k::schema::Inside, a1: k::event::Context, a2: &[u8]) { std::mem::forget::<k::payload::Reading>(k::payload::reading(a0, a1, a2)) } };
const _: () = { fn f(a0: k::schema::Tells, a1: std::option::Option<&[u8]>, a2: &mut k::event::Context) { std::mem::forget::<()>(k::payload::text_tells(a0, a1, a2)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<k::event::Topic>(k::payload::topic(a0)) } };
const _: () = { fn f(a0: k::schema::Tells, a1: uuid::Uuid, a2: std::option::Option<k::event::Topic>, a3: &mut k::event::Context) { std::mem::forget::<()>(k::payload::uuid_tells(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: k::event::Topic, a1: std::option::Option<&[u8]>, a2: &[u8]) { std::mem::forget::<k::payload::Reading>(k::payload::value(a0, a1, a2)) } };
const _: () = { fn f(v: &k::query::Column) { match v { k::query::Column { .. } => { } } } };
implements!(k::query::Column: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<k::query::Column, k::query::Mistake>>(<k::query::Column>::named(a0)) } };
const _: () = { fn f(a0: &k::query::Column) { std::mem::forget::<bool>(<k::query::Column>::is_number(a0)) } };
const _: () = { fn f(a0: &k::query::Column) { std::mem::forget::<std::option::Option<k::render::ExchangeField>>(<k::query::Column>::field(a0)) } };
const _: () = { fn f(v: &k::query::ColumnCells) { match v { k::query::ColumnCells { .. } => { } } } };
implements!(k::query::ColumnCells: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: std::option::Option<std::vec::Vec<k::query::Column>>) { std::mem::forget::<k::query::ColumnCells>(<k::query::ColumnCells>::new(a0)) } };
const _: () = { fn f(a0: &k::query::ColumnCells) { std::mem::forget::<std::vec::Vec<std::string::String>>(<k::query::ColumnCells>::heads(a0)) } };
const _: () = { fn f(a0: &k::query::ColumnCells, a1: &k::session::Session, a2: &k::session::Index, a3: &k::session::Exchange) { std::mem::forget::<std::vec::Vec<std::string::String>>(<k::query::ColumnCells>::cells(a0, a1, a2, a3)) } };
const _: () = { fn f(v: &k::query::ColumnCsv) { match v { k::query::ColumnCsv { .. } => { } } } };
implements!(k::query::ColumnCsv: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: std::option::Option<std::vec::Vec<k::query::Column>>) { std::mem::forget::<k::query::ColumnCsv>(<k::query::ColumnCsv>::new(a0)) } };
const _: () = { fn f(a0: &k::query::ColumnCsv) { std::mem::forget::<std::string::String>(<k::query::ColumnCsv>::head(a0)) } };
const _: () = { fn f(a0: &mut k::query::ColumnCsv, a1: &mut std::vec::Vec<u8>, a2: &k::session::Session, a3: &k::session::Index, a4: &k::session::Exchange) { std::mem::forget::<()>(<k::query::ColumnCsv>::line(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(v: &k::query::ColumnLine) { match v { k::query::ColumnLine { .. } => { } } } };
implements!(k::query::ColumnLine: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: std::vec::Vec<k::query::Column>) { std::mem::forget::<k::query::ColumnLine>(<k::query::ColumnLine>::new(a0)) } };
const _: () = { fn f(a0: &mut k::query::ColumnLine, a1: &mut std::vec::Vec<u8>, a2: &k::session::Session, a3: &k::session::Index, a4: &k::session::Exchange) { std::mem::forget::<()>(<k::query::ColumnLine>::line(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(v: &k::query::ColumnTable) { match v { k::query::ColumnTable { .. } => { } } } };
implements!(k::query::ColumnTable: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: std::option::Option<std::vec::Vec<k::query::Column>>, a1: std::option::Option<usize>) { std::mem::forget::<k::query::ColumnTable>(<k::query::ColumnTable>::new(a0, a1)) } };
const _: () = { fn f(a0: std::option::Option<usize>) { std::mem::forget::<k::query::ColumnTable>(<k::query::ColumnTable>::dated(a0)) } };
const _: () = { fn f(a0: &k::query::ColumnTable) { std::mem::forget::<&[std::string::String]>(<k::query::ColumnTable>::left_out(a0)) } };
const _: () = { fn f(a0: &k::query::ColumnTable) { std::mem::forget::<bool>(<k::query::ColumnTable>::shows_days(a0)) } };
const _: () = { fn f(a0: &mut k::query::ColumnTable, a1: &k::session::Session, a2: &k::session::Index, a3: usize, a4: impl std::ops::Fn(usize) -> std::option::Option<k::session::Exchange>) { std::mem::forget::<()>(<k::query::ColumnTable>::measure(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut k::query::ColumnTable, a1: &mut impl std::io::Write) { std::mem::forget::<std::io::Result<()>>(<k::query::ColumnTable>::head(a0, a1)) } };
const _: () = { fn f(a0: &mut k::query::ColumnTable, a1: &mut std::vec::Vec<u8>, a2: &k::session::Session, a3: &k::session::Index, a4: &k::session::Exchange) { std::mem::forget::<()>(<k::query::ColumnTable>::row(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(v: &k::query::Filter) { match v { k::query::Filter { .. } => { } } } };
implements!(k::query::Filter: std::marker::Send + std::marker::Sync + std::marker::Unpin);
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<k::query::Filter, k::query::Mistake>>(<k::query::Filter>::parse(a0)) } };
const _: () = { fn f(a0: &k::query::Filter) { std::mem::forget::<&[k::query::Mistake]>(<k::query::Filter>::doubts(a0)) } };
const _: () = { fn f(a0: &k::query::Filter, a1: &k::session::Session, a2: &k::session::Index, a3: &k::session::Exchange) { std::mem::forget::<bool>(<k::query::Filter>::takes(a0, a1, a2, a3)) } };
const _: () = { fn f(v: &k::query::Keyed) { match v { k::query::Keyed { .. } => { } } } };
implements!(k::query::Keyed: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(v: &k::query::Mistake) { match v { k::query::Mistake { .. } => { } } } };
implements!(k::query::Mistake: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display + std::error::Error);
const _: () = { fn f(a0: &k::query::Mistake) { std::mem::forget::<std::string::String>(<k::query::Mistake>::pointer(a0)) } };
const _: () = { fn f(v: &k::query::Occurrences) { match v { k::query::Occurrences { .. } => { } } } };
implements!(k::query::Occurrences: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::query::Occurrences, a1: &k::session::Index, a2: &k::session::Exchange) { std::mem::forget::<()>(<k::query::Occurrences>::add(a0, a1, a2)) } };
const _: () = { fn f(a0: k::query::Occurrences, a1: &k::session::Session, a2: &k::session::Index) { std::mem::forget::<k::query::Occurring>(<k::query::Occurrences>::finish(a0, a1, a2)) } };
const _: () = { fn f(v: &k::query::Occurring) { match v { k::query::Occurring { .. } => { } } } };
implements!(k::query::Occurring: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::query::Occurring, a1: &str) { std::mem::forget::<std::option::Option<&[std::string::String]>>(<k::query::Occurring>::of(a0, a1)) } };
const _: () = { fn f(v: &k::query::ParquetColumns) { match v { k::query::ParquetColumns { .. } => { } } } };
implements!(k::query::ParquetColumns: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: std::option::Option<&str>) { std::mem::forget::<std::result::Result<k::query::ParquetColumns, k::query::Mistake>>(<k::query::ParquetColumns>::new(a0)) } };
const _: () = { fn f(a0: &k::query::ParquetColumns) { std::mem::forget::<bool>(<k::query::ParquetColumns>::decodes(a0)) } };
const _: () = { fn f(a0: &k::query::ParquetColumns) { std::mem::forget::<k::query::ParquetRows>(<k::query::ParquetColumns>::rows(a0)) } };
const _: () = { fn f<W: std::io::Write + std::marker::Send>(v: &k::query::ParquetFile<W>) { match v { k::query::ParquetFile { .. } => { } } } };
const _: () = { fn f<W: std::io::Write + std::marker::Send>(a0: W, a1: &k::query::ParquetColumns) { std::mem::forget::<std::io::Result<k::query::ParquetFile<W>>>(<k::query::ParquetFile<W>>::new(a0, a1)) } };
const _: () = { fn f<W: std::io::Write + std::marker::Send>(a0: &mut k::query::ParquetFile<W>, a1: &mut k::query::ParquetRows) { std::mem::forget::<std::io::Result<()>>(<k::query::ParquetFile<W>>::append(a0, a1)) } };
const _: () = { fn f<W: std::io::Write + std::marker::Send>(a0: k::query::ParquetFile<W>) { std::mem::forget::<std::io::Result<()>>(<k::query::ParquetFile<W>>::finish(a0)) } };
const _: () = { fn f(v: &k::query::ParquetRows) { match v { k::query::ParquetRows { .. } => { } } } };
implements!(k::query::ParquetRows: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &mut k::query::ParquetRows, a1: &k::session::Session, a2: &k::session::Index, a3: &k::session::Exchange) { std::mem::forget::<()>(<k::query::ParquetRows>::push(a0, a1, a2, a3)) } };
const _: () = { fn f(v: &k::query::Selection) { match v { k::query::Selection { filter: f0, sort: f1, limit: f2 } => { let _: &std::option::Option<k::query::Filter> = f0; let _: &std::option::Option<k::query::Sort> = f1; let _: &std::option::Option<usize> = f2; } } } };
implements!(k::query::Selection: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::default::Default);
const _: () = { fn f(a0: &k::query::Selection) { std::mem::forget::<bool>(<k::query::Selection>::is_all(a0)) } };
const _: () = { fn f(a0: &k::query::Selection, a1: &k::session::Session, a2: &k::session::Index) { std::mem::forget::<std::vec::Vec<usize>>(<k::query::Selection>::numbers(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::query::Selection, a1: &k::session::Session, a2: &k::session::Index, a3: &[std::ops::RangeInclusive<usize>]) { std::mem::forget::<std::vec::Vec<usize>>(<k::query::Selection>::numbers_among(a0, a1, a2, a3)) } };
const _: () = { fn f(v: &k::query::Sort) { match v { k::query::Sort { .. } => { } } } };
implements!(k::query::Sort: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<k::query::Sort, k::query::Mistake>>(<k::query::Sort>::parse(a0)) } };
const _: () = { fn f(a0: &k::query::Sort, a1: &k::session::Session, a2: &k::session::Index, a3: &[usize], a4: &mut k::query::Keyed) { std::mem::forget::<()>(<k::query::Sort>::add(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::query::Sort, a1: k::query::Keyed) { std::mem::forget::<std::vec::Vec<usize>>(<k::query::Sort>::order(a0, a1)) } };
const _: () = { fn f(a0: &k::query::Sort) { std::mem::forget::<bool>(<k::query::Sort>::is_decoded(a0)) } };
const _: () = { fn f() { yields::<&'static str>(k::query::column_names()) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<std::vec::Vec<k::query::Column>, k::query::Mistake>>(k::query::columns(a0)) } };
const _: () = { fn f() { yields::<&'static str>(k::query::filter_names()) } };
const _: () = { fn f(a0: &str, a1: &str) { std::mem::forget::<std::string::String>(k::query::narrowed(a0, a1)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::vec::Vec<std::string::String>>(k::query::paths_from(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(k::query::text_literal(a0)) } };
const _: () = { fn f(a0: i64) { std::mem::forget::<std::string::String>(k::query::time_literal(a0)) } };
const _: () = { fn f(v: &k::records::Attributes) { match v { k::records::Attributes { 0: f0 } => { let _: &i16 = f0; } } } };
implements!(k::records::Attributes: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(a0: k::records::Attributes) { std::mem::forget::<i16>(<k::records::Attributes>::codec_number(a0)) } };
const _: () = { fn f(a0: k::records::Attributes) { std::mem::forget::<std::option::Option<k::records::Codec>>(<k::records::Attributes>::codec(a0)) } };
const _: () = { fn f(a0: k::records::Attributes) { std::mem::forget::<k::records::TimestampType>(<k::records::Attributes>::timestamp_type(a0)) } };
const _: () = { fn f(a0: k::records::Attributes) { std::mem::forget::<bool>(<k::records::Attributes>::is_transactional(a0)) } };
const _: () = { fn f(a0: k::records::Attributes) { std::mem::forget::<bool>(<k::records::Attributes>::is_control(a0)) } };
const _: () = { fn f(a0: k::records::Attributes) { std::mem::forget::<bool>(<k::records::Attributes>::has_delete_horizon(a0)) } };
const _: () = { fn f(a0: k::records::Attributes) { std::mem::forget::<i16>(<k::records::Attributes>::unknown(a0)) } };
const _: () = { fn f(v: &k::records::BatchOverview) { match v { k::records::BatchOverview { partition_leader_epoch: f0, producer_id: f1, producer_epoch: f2, base_sequence: f3, records_count: f4 } => { let _: &i32 = f0; let _: &i64 = f1; let _: &i16 = f2; let _: &i32 = f3; let _: &i32 = f4; } } } };
implements!(k::records::BatchOverview: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::records::Codec) { match v { k::records::Codec::Gzip => {} k::records::Codec::Snappy => {} k::records::Codec::Lz4 => {} k::records::Codec::Zstd => {} } } };
implements!(k::records::Codec: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(a0: k::records::Codec) { std::mem::forget::<&'static str>(<k::records::Codec>::name(a0)) } };
const _: () = { fn f(v: &k::records::ControlType) { match v { k::records::ControlType { 0: f0 } => { let _: &i16 = f0; } } } };
implements!(k::records::ControlType: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::records::ControlType>>(<k::records::ControlType>::of_key(a0)) } };
const _: () = { fn f(v: &k::records::Extent) { match v { k::records::Extent::Whole { 0: f0 } => { let _: &usize = f0; } k::records::Extent::Cut { 0: f0 } => { let _: &std::option::Option<usize> = f0; } k::records::Extent::Rest => {} } } };
implements!(k::records::Extent: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<k::records::Extent>(<k::records::Extent>::of(a0)) } };
const _: () = { fn f(v: &k::records::Holding) { match v { k::records::Holding::Bytes => {} k::records::Holding::Doubtful { 0: f0 } => { let _: &std::string::String = f0; } k::records::Holding::Structure { 0: f0 } => { let _: &&'static str = f0; } } } };
implements!(k::records::Holding: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { #[derive(Debug)] struct T; impl<S: > k::records::Interpreter<S> for T {
    fn claims(self: &Self, part: &k::records::Part<'_>) -> k::records::Holding { loop {} }
    fn read(self: &Self, part: &k::records::Part<'_>, walker: &mut k::event::Walker<'_, S>, cursor: &mut k::wire::Cursor<'_>) { loop {} }
} };
const _: () = { fn f() { let _: usize = k::records::LOG_OVERHEAD; } };
const _: () = { fn f() { let _: usize = k::records::MAGIC_AT; } };
const _: () = { fn f(v: &k::records::Opaque) { match v { k::records::Opaque => {} } } };
implements!(k::records::Opaque: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default);
const _: () = { fn f(v: &k::records::Overview) { match v { k::records::Overview { magic: f0, attributes: f1, base_offset: f2, last_offset: f3, base_timestamp: f4, max_timestamp: f5, batch: f6 } => { let _: &i8 = f0; let _: &k::records::Attributes = f1; let _: &std::option::Option<i64> = f2; let _: &i64 = f3; let _: &std::option::Option<i64> = f4; let _: &std::option::Option<i64> = f5; let _: &std::option::Option<k::records::BatchOverview> = f6; } } } };
implements!(k::records::Overview: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::records::Overview) { std::mem::forget::<std::option::Option<i32>>(<k::records::Overview>::count(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::records::Overview>>(<k::records::Overview>::of(a0)) } };
const _: () = { fn f<'a>(v: &k::records::Part<'a>) { match v { k::records::Part { payload: f0, is_control: f1, key: f2, bytes: f3 } => { let _: &k::records::Payload = f0; let _: &bool = f1; let _: &std::option::Option<&'a [u8]> = f2; let _: &&'a [u8] = f3; } } } };
implements!(k::records::Part<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f(a0: &k::records::Part<'_>) { std::mem::forget::<std::option::Option<k::records::ControlType>>(<k::records::Part<'_>>::control_type(a0)) } };
const _: () = { fn f(v: &k::records::Payload) { match v { k::records::Payload::Key => {} k::records::Payload::Value => {} } } };
implements!(k::records::Payload: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::records::Polynomial) { match v { k::records::Polynomial::Crc32c => {} k::records::Polynomial::Crc32 => {} } } };
implements!(k::records::Polynomial: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::records::Polynomial, a1: &[u8]) { std::mem::forget::<u32>(<k::records::Polynomial>::of(a0, a1)) } };
const _: () = { fn f<'i, S: >(v: &k::records::Reader<'i, S>) { match v { k::records::Reader { .. } => { } } } };
const _: () = { fn f<'i, S: k::event::Sink>(a0: k::records::Source, a1: &'i dyn k::records::Interpreter<S>) { std::mem::forget::<k::records::Reader<'i, S>>(<k::records::Reader<'i, S>>::new(a0, a1)) } };
const _: () = { fn f<'i, S: k::event::Sink>(a0: &k::records::Reader<'i, S>, a1: &mut k::event::Walker<'_, S>, a2: &mut k::wire::Cursor<'_>) { std::mem::forget::<()>(<k::records::Reader<'i, S>>::read(a0, a1, a2)) } };
const _: () = { fn f(v: &k::records::Source) { match v { k::records::Source::Fetch => {} k::records::Source::Produce => {} k::records::Source::Log => {} } } };
implements!(k::records::Source: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::records::TimestampType) { match v { k::records::TimestampType::CreateTime => {} k::records::TimestampType::LogAppendTime => {} } } };
implements!(k::records::TimestampType: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(a0: k::wire::Pieces<'_>) { std::mem::forget::<std::option::Option<(u32,usize,)>>(k::records::all_sound_batches(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::records::are_records(a0)) } };
const _: () = { fn f(a0: k::records::Codec, a1: &[u8]) { std::mem::forget::<std::io::Result<std::vec::Vec<u8>>>(k::records::compress(a0, a1)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &mut k::event::Walker<'_, S>, a1: k::records::Codec, a2: k::event::Node, a3: &mut k::wire::Cursor<'_>, a4: impl std::ops::FnOnce(&mut k::event::Walker<'_, S>, &mut k::wire::Cursor<'_>) -> std::result::Result<(), k::event::Stop>) { std::mem::forget::<()>(k::records::compressed(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: k::records::Codec, a1: &[u8], a2: usize) { std::mem::forget::<std::vec::Vec<u8>>(k::records::decompressed(a0, a1, a2)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::records::fits_checksum(a0)) } };
const _: () = { fn f(a0: i64) { std::mem::forget::<bool>(k::records::is_offset(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::records::is_preallocated(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<(u32,usize,)>(k::records::sound_batches(a0)) } };
const _: () = { fn f() { let _: usize = k::render::BYTES_PER_ROW; } };
const _: () = { fn f(v: &k::render::Columns) { match v { k::render::Columns { name: f0, ty: f1, value: f2, range: f3, meaning: f4 } => { let _: &std::string::String = f0; let _: &std::borrow::Cow<'static, str> = f1; let _: &std::option::Option<std::string::String> = f2; let _: &std::string::String = f3; let _: &std::string::String = f4; } } } };
implements!(k::render::Columns: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::render::Cut) { match v { k::render::Cut::Short => {} k::render::Cut::Fit { 0: f0 } => { let _: &usize = f0; } k::render::Cut::Wide => {} } } };
implements!(k::render::Cut: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::render::DecidedBy) { match v { k::render::DecidedBy::Kind => {} k::render::DecidedBy::Status => {} k::render::DecidedBy::Connection => {} k::render::DecidedBy::Api => {} k::render::DecidedBy::ClientId => {} k::render::DecidedBy::Topics => {} k::render::DecidedBy::Errors => {} k::render::DecidedBy::Day => {} k::render::DecidedBy::Exchange => {} } } };
implements!(k::render::DecidedBy: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f() { let _: [k::render::DecidedBy; 8] = <k::render::DecidedBy>::SHARED; } };
const _: () = { fn f() { let _: [&str; 11] = k::render::ERROR_WORDS; } };
const _: () = { fn f(v: &k::render::ErrorNote) { match v { k::render::ErrorNote { code: f0, node: f1, count: f2 } => { let _: &k::explain::ErrorCode = f0; let _: &k::tree::NodeId = f1; let _: &usize = f2; } } } };
implements!(k::render::ErrorNote: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::render::ExchangeField) { match v { k::render::ExchangeField::N => {} k::render::ExchangeField::Date => {} k::render::ExchangeField::Time => {} k::render::ExchangeField::Connection => {} k::render::ExchangeField::Client => {} k::render::ExchangeField::Server => {} k::render::ExchangeField::Kind => {} k::render::ExchangeField::ApiKey => {} k::render::ExchangeField::Api => {} k::render::ExchangeField::Version => {} k::render::ExchangeField::CorrelationId => {} k::render::ExchangeField::Status => {} k::render::ExchangeField::ClientId => {} k::render::ExchangeField::Topics => {} k::render::ExchangeField::TopicsCut => {} k::render::ExchangeField::Records => {} k::render::ExchangeField::Bytes => {} k::render::ExchangeField::Request => {} k::render::ExchangeField::RequestTime => {} k::render::ExchangeField::RequestPacket => {} k::render::ExchangeField::RequestSize => {} k::render::ExchangeField::Response => {} k::render::ExchangeField::ResponseTime => {} k::render::ExchangeField::ResponsePacket => {} k::render::ExchangeField::ResponseSize => {} k::render::ExchangeField::Packet => {} k::render::ExchangeField::LatencyMs => {} k::render::ExchangeField::LatencyLastMs => {} k::render::ExchangeField::ThrottleMs => {} k::render::ExchangeField::LatencyNetMs => {} k::render::ExchangeField::Errors => {} k::render::ExchangeField::Problems => {} k::render::ExchangeField::Tls => {} k::render::ExchangeField::TlsVersion => {} k::render::ExchangeField::TlsSuite => {} k::render::ExchangeField::ClientHost => {} k::render::ExchangeField::ServerHost => {} k::render::ExchangeField::ProxiedClient => {} k::render::ExchangeField::Type => {} } } };
implements!(k::render::ExchangeField: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f() { let _: &[k::render::ExchangeField] = <k::render::ExchangeField>::ALL; } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::option::Option<k::render::ExchangeField>>(<k::render::ExchangeField>::named(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<&'static str>(<k::render::ExchangeField>::name(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<&'static str>(<k::render::ExchangeField>::part(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<&'static str>(<k::render::ExchangeField>::short(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<&'static str>(<k::render::ExchangeField>::head(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<k::render::FieldType>(<k::render::ExchangeField>::ty(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<k::render::Standing>(<k::render::ExchangeField>::standing(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<k::render::DecidedBy>(<k::render::ExchangeField>::decided_by(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<bool>(<k::render::ExchangeField>::is_number(a0)) } };
const _: () = { fn f(v: &k::render::ExchangeJson) { match v { k::render::ExchangeJson { .. } => { } } } };
implements!(k::render::ExchangeJson: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::render::ExchangeJson, a1: &mut std::vec::Vec<u8>, a2: &k::session::Session, a3: &k::session::Index, a4: &k::session::Exchange) { std::mem::forget::<()>(<k::render::ExchangeJson>::line(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut k::render::ExchangeJson, a1: &mut std::vec::Vec<u8>, a2: k::render::ExchangeField, a3: &k::session::Session, a4: &k::session::Index, a5: &k::session::Exchange) { std::mem::forget::<()>(<k::render::ExchangeJson>::value(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(v: &k::render::ExchangeRow) { match v { k::render::ExchangeRow { tls: f0, has_request: f1, has_response: f2, .. } => { let _: &std::string::String = f0; let _: &bool = f1; let _: &bool = f2; } } } };
implements!(k::render::ExchangeRow: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::session::Index, a1: &k::session::Exchange) { std::mem::forget::<k::render::ExchangeRow>(<k::render::ExchangeRow>::new(a0, a1)) } };
const _: () = { fn f(a0: &mut k::render::ExchangeRow, a1: &k::session::Index, a2: &k::session::Exchange) { std::mem::forget::<()>(<k::render::ExchangeRow>::fill(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::render::ExchangeRow, a1: k::render::ExchangeField) { std::mem::forget::<&str>(<k::render::ExchangeRow>::text(a0, a1)) } };
const _: () = { fn f(a0: k::render::ExchangeRow, a1: k::render::ExchangeField, a2: &str) { std::mem::forget::<k::render::ExchangeRow>(<k::render::ExchangeRow>::with(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::render::ExchangeRow) { std::mem::forget::<std::string::String>(<k::render::ExchangeRow>::title(a0)) } };
const _: () = { fn f(v: &k::render::ExchangeTable) { match v { k::render::ExchangeTable { .. } => { } } } };
implements!(k::render::ExchangeTable: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f() { std::mem::forget::<k::render::ExchangeTable>(<k::render::ExchangeTable>::new()) } };
const _: () = { fn f(a0: &mut k::render::ExchangeTable, a1: &k::session::Index) { std::mem::forget::<()>(<k::render::ExchangeTable>::measure(a0, a1)) } };
const _: () = { fn f(a0: &mut k::render::ExchangeTable, a1: &k::session::Index, a2: usize, a3: impl std::ops::Fn(usize) -> std::option::Option<k::session::Exchange>) { std::mem::forget::<()>(<k::render::ExchangeTable>::measure_these(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::render::ExchangeTable, a1: &mut impl std::io::Write) { std::mem::forget::<std::io::Result<()>>(<k::render::ExchangeTable>::head(a0, a1)) } };
const _: () = { fn f(a0: &mut k::render::ExchangeTable, a1: &mut std::vec::Vec<u8>, a2: &k::session::Index, a3: usize) { std::mem::forget::<()>(<k::render::ExchangeTable>::row(a0, a1, a2, a3)) } };
const _: () = { fn f(v: &k::render::Extent) { match v { k::render::Extent::Top { 0: f0 } => { let _: &usize = f0; } k::render::Extent::All => {} } } };
implements!(k::render::Extent: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::render::Fact) { match v { k::render::Fact { name: f0, value: f1 } => { let _: &&'static str = f0; let _: &std::string::String = f1; } } } };
implements!(k::render::Fact: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &'static str, a1: impl std::fmt::Display) { std::mem::forget::<k::render::Fact>(<k::render::Fact>::new(a0, a1)) } };
const _: () = { fn f(v: &k::render::FieldType) { match v { k::render::FieldType::Bool => {} k::render::FieldType::Int => {} k::render::FieldType::Millis => {} k::render::FieldType::Span => {} k::render::FieldType::Time => {} k::render::FieldType::Text => {} k::render::FieldType::Texts => {} k::render::FieldType::Group { 0: f0 } => { let _: &&'static [k::render::ExchangeField] = f0; } k::render::FieldType::Message { 0: f0 } => { let _: &k::schema::Direction = f0; } k::render::FieldType::Problems => {} } } };
implements!(k::render::FieldType: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::render::FieldType) { std::mem::forget::<&'static [k::render::ExchangeField]>(<k::render::FieldType>::members(a0)) } };
const _: () = { fn f(a0: k::schema::Direction) { std::mem::forget::<&'static [k::render::ExchangeField]>(<k::render::FieldType>::message_members(a0)) } };
const _: () = { fn f<'a>(v: &k::render::FieldValue<'a>) { match v { k::render::FieldValue::Null => {} k::render::FieldValue::Bool { 0: f0 } => { let _: &bool = f0; } k::render::FieldValue::Int { 0: f0 } => { let _: &i64 = f0; } k::render::FieldValue::Millis { 0: f0 } => { let _: &i64 = f0; } k::render::FieldValue::Span { 0: f0 } => { let _: &i64 = f0; } k::render::FieldValue::Time { 0: f0 } => { let _: &i64 = f0; } k::render::FieldValue::Text { 0: f0 } => { let _: &std::borrow::Cow<'a, str> = f0; } k::render::FieldValue::Texts { 0: f0 } => { let _: &std::boxed::Box<dyn std::iter::Iterator<Item = std::borrow::Cow<'a, str>>> = f0; } k::render::FieldValue::Group { 0: f0 } => { let _: &&'static [k::render::ExchangeField] = f0; } k::render::FieldValue::Problems { 0: f0 } => { let _: &u32 = f0; } } } };
implements!(k::render::FieldValue<'static>: std::marker::Unpin);
const _: () = { fn f<'a>(v: &k::render::Fields<'a>) { match v { k::render::Fields { session: f0, index: f1, exchange: f2 } => { let _: &&'a k::session::Session = f0; let _: &&'a k::session::Index = f1; let _: &&'a k::session::Exchange = f2; } } } };
implements!(k::render::Fields<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f<'a>(a0: k::render::Fields<'a>, a1: k::render::ExchangeField) { std::mem::forget::<k::render::FieldValue<'a>>(<k::render::Fields<'a>>::value(a0, a1)) } };
const _: () = { fn f<'a>(v: &k::render::Head<'a>) { match v { k::render::Head::Message { 0: f0 } => { let _: &&'a k::decode::Decoded = f0; } k::render::Head::SaslToken => {} k::render::Head::Structure { 0: f0 } => { let _: &&'a k::schema::Plan = f0; } k::render::Head::Records => {} k::render::Head::Content { 0: f0 } => { let _: &&'static str = f0; } } } };
implements!(k::render::Head<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe);
const _: () = { fn f<'a>(v: &k::render::JsonLine<'a>) { match v { k::render::JsonLine { tree: f0, head: f1, places: f2, provenance: f3, comments: f4, shows_tree: f5 } => { let _: &&'a k::tree::Tree = f0; let _: &&'a k::render::Head<'a> = f1; let _: &std::option::Option<&'a [k::hextext::Place]> = f2; let _: &std::option::Option<serde_json::Value> = f3; let _: &std::option::Option<serde_json::Value> = f4; let _: &bool = f5; } } } };
implements!(k::render::JsonLine<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + serde::Serialize);
const _: () = { fn f<'a>(a0: &'a k::tree::Tree, a1: &'a k::render::Head<'a>) { std::mem::forget::<k::render::JsonLine<'a>>(<k::render::JsonLine<'a>>::new(a0, a1)) } };
const _: () = { fn f(v: &k::render::Kept) { match v { k::render::Kept { .. } => { } } } };
implements!(k::render::Kept: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::render::Kept, a1: &mut std::vec::Vec<u8>, a2: usize, a3: impl std::ops::FnOnce(&mut std::vec::Vec<u8>)) { std::mem::forget::<()>(<k::render::Kept>::push(a0, a1, a2, a3)) } };
const _: () = { fn f() { let _: [k::event::Section; 7] = k::render::LEGEND; } };
const _: () = { fn f() { let _: &str = k::render::LOST; } };
const _: () = { fn f(v: &k::render::Marks) { match v { k::render::Marks::Unicode => {} k::render::Marks::Ascii => {} } } };
implements!(k::render::Marks: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<T: >(v: &k::render::Markup<T>) { match v { k::render::Markup { 0: f0 } => { let _: &T = f0; } } } };
const _: () = { fn f() { let _: [(&str,k::render::FieldType,); 8] = k::render::PROBLEM; } };
const _: () = { fn f(v: &k::render::Palette) { match v { k::render::Palette::Plain => {} k::render::Palette::Ansi => {} } } };
implements!(k::render::Palette: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::render::Palette, a1: k::event::Section) { std::mem::forget::<anstyle::Style>(<k::render::Palette>::section(a0, a1)) } };
const _: () = { fn f(a0: k::render::Palette) { std::mem::forget::<anstyle::Style>(<k::render::Palette>::dim(a0)) } };
const _: () = { fn f(a0: k::render::Palette, a1: k::check::Severity) { std::mem::forget::<anstyle::Style>(<k::render::Palette>::severity(a0, a1)) } };
const _: () = { fn f(a0: k::render::Palette) { std::mem::forget::<anstyle::Style>(<k::render::Palette>::title(a0)) } };
const _: () = { fn f(v: &k::render::Parts) { match v { k::render::Parts::All => {} k::render::Parts::Tree => {} k::render::Parts::Grid => {} } } };
implements!(k::render::Parts: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::render::Room) { match v { k::render::Room::Free { 0: f0 } => { let _: &usize = f0; } k::render::Room::Bound { 0: f0 } => { let _: &usize = f0; } } } };
implements!(k::render::Room: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'a>(v: &k::render::Sheet<'a>) { match v { k::render::Sheet { tree: f0, title: f1, facts: f2, anchor: f3, wording: f4, cut: f5, places: f6 } => { let _: &&'a k::tree::Tree = f0; let _: &std::string::String = f1; let _: &std::vec::Vec<k::render::Fact> = f2; let _: &std::string::String = f3; let _: &k::render::Wording = f4; let _: &k::render::Cut = f5; let _: &std::option::Option<&'a [k::hextext::Place]> = f6; } } } };
implements!(k::render::Sheet<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe);
const _: () = { fn f<'a>(a0: &'a k::tree::Tree, a1: &k::render::Head<'_>, a2: k::render::Cut) { std::mem::forget::<k::render::Sheet<'a>>(<k::render::Sheet<'a>>::new(a0, a1, a2)) } };
const _: () = { fn f(v: &k::render::Sides) { match v { k::render::Sides { direction: f0, from: f1, to: f2 } => { let _: &std::option::Option<k::schema::Direction> = f0; let _: &&'static k::schema::Plan = f1; let _: &&'static k::schema::Plan = f2; } } } };
implements!(k::render::Sides: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe);
const _: () = { fn f(a0: &k::render::Sides) { std::mem::forget::<[k::compare::Encoding; 2]>(<k::render::Sides>::encodings(a0)) } };
const _: () = { fn f(a0: &k::render::Sides) { std::mem::forget::<std::option::Option<[k::tree::Tree; 2]>>(<k::render::Sides>::trees(a0)) } };
const _: () = { fn f(v: &k::render::Standing) { match v { k::render::Standing::Line => {} k::render::Standing::Sometimes => {} k::render::Standing::Inside => {} k::render::Standing::Asked => {} } } };
implements!(k::render::Standing: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'s>(v: &k::render::StatsLine<'s>) { match v { k::render::StatsLine { text: f0, subject: f1 } => { let _: &std::string::String = f0; let _: &std::option::Option<(&'s k::stats::Table,&'s k::stats::Row,)> = f1; } } } };
implements!(k::render::StatsLine<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f() { let _: [k::render::ExchangeField; 12] = k::render::USUAL_COLUMNS; } };
const _: () = { fn f(v: &k::render::VersionDiff) { match v { k::render::VersionDiff { .. } => { } } } };
implements!(k::render::VersionDiff: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe);
const _: () = { fn f(a0: std::string::String, a1: &[(std::option::Option<k::schema::Direction>,std::string::String,)], a2: i16, a3: i16) { std::mem::forget::<k::render::VersionDiff>(<k::render::VersionDiff>::new(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: k::schema::ApiKey, a1: i16, a2: i16) { std::mem::forget::<k::render::VersionDiff>(<k::render::VersionDiff>::of_api(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::render::VersionDiff) { std::mem::forget::<&[k::render::Sides]>(<k::render::VersionDiff>::sides(a0)) } };
const _: () = { fn f(a0: &k::render::VersionDiff, a1: &mut std::string::String, a2: std::option::Option<k::render::VersionDiffPart>, a3: k::render::Palette) { std::mem::forget::<std::fmt::Result>(<k::render::VersionDiff>::text(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::render::VersionDiff) { std::mem::forget::<std::vec::Vec<serde_json::Value>>(<k::render::VersionDiff>::json(a0)) } };
const _: () = { fn f(a0: &k::render::VersionDiff) { yields::<&'static k::explain::VersionFact>(<k::render::VersionDiff>::facts(a0)) } };
const _: () = { fn f(a0: &k::render::VersionDiff) { yields::<&'static k::explain::VersionNote>(<k::render::VersionDiff>::notes(a0)) } };
const _: () = { fn f(v: &k::render::VersionDiffPart) { match v { k::render::VersionDiffPart::Fields => {} k::render::VersionDiffPart::Facts => {} k::render::VersionDiffPart::Bytes => {} } } };
implements!(k::render::VersionDiffPart: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::render::WireDiagram) { match v { k::render::WireDiagram { groups: f0, remarks: f1 } => { let _: &std::vec::Vec<k::render::WireGroup> = f0; let _: &std::vec::Vec<std::string::String> = f1; } } } };
implements!(k::render::WireDiagram: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::schema::ApiKey, a2: k::schema::Direction, a3: i16) { std::mem::forget::<std::option::Option<k::render::WireDiagram>>(<k::render::WireDiagram>::of_message(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &'static k::schema::Plan) { std::mem::forget::<k::render::WireDiagram>(<k::render::WireDiagram>::of_structure(a0)) } };
const _: () = { fn f(v: &k::render::WireField) { match v { k::render::WireField { section: f0, name: f1, ty: f2 } => { let _: &k::event::Section = f0; let _: &std::string::String = f1; let _: &std::string::String = f2; } } } };
implements!(k::render::WireField: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::render::WireGroup) { match v { k::render::WireGroup { title: f0, name: f1, depth: f2, fields: f3 } => { let _: &std::option::Option<std::string::String> = f0; let _: &&'static str = f1; let _: &usize = f2; let _: &std::vec::Vec<k::render::WireField> = f3; } } } };
implements!(k::render::WireGroup: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::render::Wording) { match v { k::render::Wording::Counted => {} k::render::Wording::Sample => {} } } };
implements!(k::render::Wording: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: k::schema::ApiKey, a2: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::api_purpose(a0, a1, a2)) } };
const _: () = { fn f(a0: u8) { std::mem::forget::<char>(k::render::ascii(a0)) } };
const _: () = { fn f() { std::mem::forget::<std::string::String>(k::render::batch_head()) } };
const _: () = { fn f(a0: &str, a1: &k::session::Batch) { std::mem::forget::<serde_json::Map<std::string::String, serde_json::Value>>(k::render::batch_json(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Batch) { std::mem::forget::<std::string::String>(k::render::batch_row(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField, a1: &k::session::Index, a2: &k::session::Exchange) { std::mem::forget::<usize>(k::render::cell_number(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &[k::compare::Change], a2: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::changes_text(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId, a2: k::render::Wording, a3: k::render::Cut) { std::mem::forget::<std::option::Option<k::render::Columns>>(k::render::columns(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(k::render::csv_text(a0)) } };
const _: () = { fn f(a0: &str, a1: usize) { std::mem::forget::<std::string::String>(k::render::cut_to_width(a0, a1)) } };
const _: () = { fn f(a0: i64) { std::mem::forget::<std::string::String>(k::render::date(a0)) } };
const _: () = { fn f(a0: &serde_json::Map<std::string::String, serde_json::Value>) { std::mem::forget::<std::string::String>(k::render::definition_text(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: [&k::tree::Tree; 2], a2: &[k::compare::Difference], a3: k::render::Cut, a4: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::differences_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: k::compare::Encoding, a1: k::compare::Encoding) { std::mem::forget::<std::vec::Vec<std::string::String>>(k::render::encoding_changes(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: k::compare::Encoding, a2: k::compare::Encoding) { std::mem::forget::<std::fmt::Result>(k::render::encoding_text(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::stats::Encrypted) { std::mem::forget::<serde_json::Value>(k::render::encrypted_json(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &[k::stats::Encrypted], a2: k::render::Palette, a3: k::render::Marks, a4: k::render::Extent) { std::mem::forget::<std::fmt::Result>(k::render::encrypted_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<std::vec::Vec<k::render::ErrorNote>>(k::render::error_notes(a0)) } };
const _: () = { fn f(a0: &k::session::Index, a1: &k::session::Exchange) { std::mem::forget::<std::string::String>(k::render::error_text(a0, a1)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::string::String>(k::render::escape(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(k::render::escape_sentence(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(k::render::escape_str(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(k::render::escape_typed(a0)) } };
const _: () = { fn f(a0: &k::session::Index, a1: &k::session::Exchange) { std::mem::forget::<std::vec::Vec<k::render::Fact>>(k::render::exchange_facts(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Exchange) { std::mem::forget::<std::option::Option<serde_json::Value>>(k::render::exchange_problems(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index, a1: &k::session::Exchange) { std::mem::forget::<std::string::String>(k::render::exchange_title(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &[(std::string::String,std::string::String,)]) { std::mem::forget::<std::fmt::Result>(k::render::facts_text(a0, a1)) } };
const _: () = { fn f(a0: &k::check::Finding, a1: k::check::Extent) { std::mem::forget::<std::vec::Vec<serde_json::Value>>(k::render::finding_json(a0, a1)) } };
const _: () = { fn f(a0: &[k::check::Finding]) { std::mem::forget::<std::string::String>(k::render::findings_summary(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &[k::check::Finding], a2: k::render::Palette, a3: k::check::Extent) { std::mem::forget::<std::fmt::Result>(k::render::findings_text(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::schema::ApiKey, a2: k::schema::Direction, a3: i16, a4: std::vec::Vec<u8>) { std::mem::forget::<(k::tree::Tree,k::decode::Decoded,)>(k::render::framed_tree(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::tree::Tree, a2: k::wire::BufferId, a3: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::grid(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::stats::Group) { std::mem::forget::<std::vec::Vec<serde_json::Value>>(k::render::group_json(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::stats::Group, a2: k::render::Palette, a3: k::render::Marks, a4: k::render::Extent, a5: k::render::Cut) { std::mem::forget::<std::fmt::Result>(k::render::group_text(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<_>(k::render::hex(a0)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &str, a2: &str) { std::mem::forget::<std::fmt::Result>(k::render::html::code(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &[std::string::String], a2: &mut dyn std::iter::Iterator<Item = (usize,bool,std::vec::Vec<std::string::String>,)>) { std::mem::forget::<std::fmt::Result>(k::render::html::exchange_list(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: usize, a2: &str, a3: &[k::render::Fact]) { std::mem::forget::<std::fmt::Result>(k::render::html::exchange_open(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &[k::render::Fact]) { std::mem::forget::<std::fmt::Result>(k::render::html::facts(a0, a1)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &k::render::Sheet<'_>, a2: u8) { std::mem::forget::<std::fmt::Result>(k::render::html::message(a0, a1, a2)) } };
const _: () = { fn f(a0: &str, a1: k::tree::NodeId) { std::mem::forget::<std::string::String>(k::render::html::node_anchor(a0, a1)) } };
const _: () = { fn f(v: &k::render::html::page::Dress) { match v { k::render::html::page::Dress { .. } => { } } } };
implements!(k::render::html::page::Dress: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f() { let _: k::render::html::page::Dress = <k::render::html::page::Dress>::DOCUMENT; } };
const _: () = { fn f() { let _: k::render::html::page::Dress = <k::render::html::page::Dress>::REFERENCE; } };
const _: () = { fn f() { let _: k::render::html::page::Dress = <k::render::html::page::Dress>::LAYOUT; } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write) { std::mem::forget::<std::fmt::Result>(k::render::html::page::close(a0)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: k::render::html::page::Dress) { std::mem::forget::<std::fmt::Result>(k::render::html::page::foot(a0, a1)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: k::render::html::page::Dress, a2: &str) { std::mem::forget::<std::fmt::Result>(k::render::html::page::head(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &str, a2: &[k::render::Fact]) { std::mem::forget::<std::fmt::Result>(k::render::html::page::open(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &str) { std::mem::forget::<std::fmt::Result>(k::render::html::remark(a0, a1)) } };
const _: () = { fn f(a0: k::event::Section) { std::mem::forget::<&'static str>(k::render::html::section_class(a0)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &k::render::WireDiagram) { std::mem::forget::<std::fmt::Result>(k::render::html::wire(a0, a1)) } };
const _: () = { fn f(a0: &mut std::vec::Vec<u8>, a1: usize, a2: usize) { std::mem::forget::<()>(k::render::indent(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: &k::render::Head<'_>) { std::mem::forget::<serde_json::Map<std::string::String, serde_json::Value>>(k::render::json_message(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<serde_json::Value>(k::render::json_problems(a0)) } };
const _: () = { fn f(a0: usize) { std::mem::forget::<usize>(k::render::label_width(a0)) } };
const _: () = { fn f(a0: i64) { std::mem::forget::<std::string::String>(k::render::latency_text(a0)) } };
const _: () = { fn f(a0: &mut std::string::String, a1: k::schema::ApiKey, a2: i16, a3: &[k::schema::Direction], a4: k::render::Cut, a5: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::layout(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::schema::ApiKey, a2: i16) { std::mem::forget::<std::option::Option<[(&'static str,std::string::String,); 8]>>(k::render::layout_facts(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::schema::Definition, a1: i16) { std::mem::forget::<std::string::String>(k::render::layout_intro(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::BufferId, a2: k::render::Palette) { std::mem::forget::<std::string::String>(k::render::legend(a0, a1, a2)) } };
const _: () = { fn f() { let _: usize = k::render::markdown::ISSUE; } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &[std::string::String], a2: &mut dyn std::iter::Iterator<Item = std::vec::Vec<std::string::String>>) { std::mem::forget::<std::fmt::Result>(k::render::markdown::exchange_list(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: usize, a2: &str, a3: &[k::render::Fact]) { std::mem::forget::<std::fmt::Result>(k::render::markdown::heading(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &k::render::Sheet<'_>, a2: usize) { std::mem::forget::<std::fmt::Result>(k::render::markdown::sheet(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::tree::Tree, a2: k::render::Parts, a3: k::render::Cut, a4: k::render::Palette, a5: impl std::ops::Fn(&k::tree::Found) -> std::option::Option<std::string::String>) { std::mem::forget::<std::fmt::Result>(k::render::message(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &k::session::Message) { std::mem::forget::<std::vec::Vec<k::render::Fact>>(k::render::message_facts(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &'static k::schema::Plan, a2: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::notations(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::tree::Tree, a2: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::notes(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::tree::Tree, a2: k::render::Wording, a3: k::render::Cut, a4: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::object_tree(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::tree::Found, a1: std::option::Option<&[k::hextext::Place]>) { std::mem::forget::<std::option::Option<k::hextext::Place>>(k::render::place(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: [&k::tree::Tree; 2], a2: [&str; 2], a3: &[k::compare::PlacedPair], a4: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::places_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::tree::Tree, a2: k::render::Palette, a3: impl std::ops::Fn(&k::tree::Found) -> std::option::Option<std::string::String>) { std::mem::forget::<std::fmt::Result>(k::render::problems(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::session::Origin, a1: usize, a2: &str) { std::mem::forget::<std::string::String>(k::render::provenance::byte(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Gathered) { std::mem::forget::<std::option::Option<serde_json::Value>>(k::render::provenance::comments_json(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Gathered) { std::mem::forget::<serde_json::Value>(k::render::provenance::json(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::session::Session, a2: &k::session::Gathered) { std::mem::forget::<std::fmt::Result>(k::render::provenance::text(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut std::vec::Vec<u8>, a1: k::render::ExchangeField, a2: &k::session::Index, a3: &k::session::Exchange) { std::mem::forget::<()>(k::render::push_cell(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut std::vec::Vec<u8>, a1: &serde_json::Value) { std::mem::forget::<()>(k::render::push_json(a0, a1)) } };
const _: () = { fn f(a0: &mut std::vec::Vec<u8>, a1: &str) { std::mem::forget::<()>(k::render::push_name(a0, a1)) } };
const _: () = { fn f(a0: &mut std::vec::Vec<u8>, a1: usize) { std::mem::forget::<()>(k::render::push_spaces(a0, a1)) } };
const _: () = { fn f(a0: k::wire::Span) { std::mem::forget::<std::string::String>(k::render::range(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: k::schema::ApiKey, a2: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::related_errors(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::stats::Table, a1: &k::stats::Row) { std::mem::forget::<serde_json::Value>(k::render::row_json(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &'static k::schema::Plan) { std::mem::forget::<std::fmt::Result>(k::render::schema_notation(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::Catalogue, a1: &str) { std::mem::forget::<std::string::String>(k::render::schema_text(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::BufferId) { std::mem::forget::<std::vec::Vec<k::event::Section>>(k::render::sections(a0, a1)) } };
const _: () = { fn f(a0: &str, a1: &k::stats::SegmentStats) { std::mem::forget::<serde_json::Value>(k::render::segment_json(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::stats::SegmentStats, a2: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::segment_text(a0, a1, a2)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::schema::ApiKey, a2: k::schema::Direction, a3: i16) { std::mem::forget::<std::option::Option<std::vec::Vec<u8>>>(k::render::smallest_frame(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: std::option::Option<k::schema::Direction>, a1: &'static k::schema::Plan) { std::mem::forget::<std::option::Option<k::tree::Tree>>(k::render::smallest_tree(a0, a1)) } };
const _: () = { fn f(a0: &k::stats::Stats, a1: k::render::Palette, a2: k::render::Marks, a3: k::render::Extent, a4: k::render::Room) { std::mem::forget::<std::vec::Vec<k::render::StatsLine<'_>>>(k::render::stats_lines(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::stats::Stats, a2: k::render::Palette, a3: k::render::Marks, a4: k::render::Extent, a5: k::render::Room) { std::mem::forget::<std::fmt::Result>(k::render::stats_text(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(v: &k::render::svg::Picture) { match v { k::render::svg::Picture { .. } => { } } } };
implements!(k::render::svg::Picture: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::default::Default);
const _: () = { fn f(a0: &mut k::render::svg::Picture, a1: &str, a2: &[k::render::Fact]) { std::mem::forget::<()>(<k::render::svg::Picture>::title(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::render::svg::Picture, a1: &str, a2: &[k::render::Fact]) { std::mem::forget::<()>(<k::render::svg::Picture>::heading(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::render::svg::Picture, a1: &[std::string::String], a2: &mut dyn std::iter::Iterator<Item = std::vec::Vec<std::string::String>>) { std::mem::forget::<()>(<k::render::svg::Picture>::exchange_list(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::render::svg::Picture, a1: &str) { std::mem::forget::<()>(<k::render::svg::Picture>::remark(a0, a1)) } };
const _: () = { fn f(a0: &mut k::render::svg::Picture, a1: &k::render::Sheet<'_>) { std::mem::forget::<()>(<k::render::svg::Picture>::sheet(a0, a1)) } };
const _: () = { fn f(a0: k::render::svg::Picture, a1: &mut dyn std::fmt::Write) { std::mem::forget::<std::fmt::Result>(<k::render::svg::Picture>::close(a0, a1)) } };
const _: () = { fn f(a0: i64) { std::mem::forget::<std::string::String>(k::render::time_of_day(a0)) } };
const _: () = { fn f(a0: &k::stats::Stats) { std::mem::forget::<serde_json::Value>(k::render::total_json(a0)) } };
const _: () = { fn f(a0: &k::stats::Transactions) { std::mem::forget::<std::vec::Vec<serde_json::Value>>(k::render::transactions_json(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::stats::Transactions, a2: k::render::Palette, a3: k::render::Marks, a4: k::render::Extent) { std::mem::forget::<std::fmt::Result>(k::render::transactions_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &'static k::schema::Plan, a2: &serde_json::Value) { std::mem::forget::<std::fmt::Result>(k::render::value_notation(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::explain::VersionFact) { std::mem::forget::<std::string::String>(k::render::version_fact(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: k::schema::ApiKey, a2: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::version_history(a0, a1, a2)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<usize>(k::render::width_of(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &'static k::schema::Catalogue, a2: k::schema::ApiKey, a3: k::schema::Direction, a4: i16, a5: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::wire(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &str, a1: usize) { std::mem::forget::<std::vec::Vec<std::string::String>>(k::render::wrap(a0, a1)) } };
const _: () = { fn f(a0: impl std::io::Write, a1: &impl serde::Serialize) { std::mem::forget::<serde_json::Result<()>>(k::render::write_json(a0, a1)) } };
const _: () = { fn f(v: &k::schema::ApiKey) { match v { k::schema::ApiKey { 0: f0 } => { let _: &i16 = f0; } } } };
implements!(k::schema::ApiKey: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash + std::fmt::Display);
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::UNKNOWN; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::PRODUCE; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::FETCH; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::CONTROLLED_SHUTDOWN; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::HEARTBEAT; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::SYNC_GROUP; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::SASL_HANDSHAKE; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::API_VERSIONS; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::SASL_AUTHENTICATE; } };
const _: () = { fn f() { let _: k::schema::ApiKey = <k::schema::ApiKey>::ENVELOPE; } };
const _: () = { fn f() { yields::<k::schema::ApiKey>(<k::schema::ApiKey>::all()) } };
const _: () = { fn f(a0: k::schema::ApiKey) { std::mem::forget::<std::option::Option<&'static str>>(<k::schema::ApiKey>::name(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::option::Option<k::schema::ApiKey>>(<k::schema::ApiKey>::parse(a0)) } };
const _: () = { fn f(v: &k::schema::Catalogue) { match v { k::schema::Catalogue { .. } => { } } } };
implements!(k::schema::Catalogue: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f() { std::mem::forget::<&'static k::schema::Catalogue>(<k::schema::Catalogue>::current()) } };
const _: () = { fn f(a0: k::schema::Catalogue) { std::mem::forget::<bool>(<k::schema::Catalogue>::install(a0)) } };
const _: () = { fn f(a0: std::vec::Vec<k::schema::Released>) { std::mem::forget::<k::schema::Catalogue>(<k::schema::Catalogue>::with(a0)) } };
const _: () = { fn f(a0: &k::schema::Catalogue) { yields::<&str>(<k::schema::Catalogue>::names(a0)) } };
const _: () = { fn f(a0: &k::schema::Catalogue, a1: &str) { std::mem::forget::<std::option::Option<std::result::Result<&k::schema::Definition, &k::schema::LoadError>>>(<k::schema::Catalogue>::definition(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::Catalogue, a1: &str) { std::mem::forget::<std::option::Option<&str>>(<k::schema::Catalogue>::text(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::Catalogue, a1: &str, a2: i16) { std::mem::forget::<std::option::Option<&str>>(<k::schema::Catalogue>::text_with(a0, a1, a2)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: &str, a2: i16) { std::mem::forget::<std::option::Option<&'static k::schema::Plan>>(<k::schema::Catalogue>::plan(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::schema::Catalogue, a1: k::schema::ApiKey, a2: k::schema::Direction) { std::mem::forget::<std::option::Option<&k::schema::Definition>>(<k::schema::Catalogue>::api(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::schema::Catalogue, a1: k::schema::ApiKey, a2: k::schema::Direction) { std::mem::forget::<std::option::Option<&str>>(<k::schema::Catalogue>::api_text(a0, a1, a2)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::schema::ApiKey, a2: k::schema::Direction, a3: i16) { std::mem::forget::<std::option::Option<&'static k::schema::Plan>>(<k::schema::Catalogue>::api_plan(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue) { std::mem::forget::<&'static [k::schema::ResponseShape]>(<k::schema::Catalogue>::response_shapes(a0)) } };
const _: () = { fn f(v: &k::schema::Definition) { match v { k::schema::Definition { name: f0, kind: f1, api_key: f2, listeners: f3, valid: f4, ever: f5, flexible: f6, latest_version_unstable: f7, fields: f8, structs: f9 } => { let _: &std::string::String = f0; let _: &k::schema::Kind = f1; let _: &std::option::Option<i16> = f2; let _: &std::vec::Vec<std::string::String> = f3; let _: &k::schema::Versions = f4; let _: &k::schema::Versions = f5; let _: &k::schema::Versions = f6; let _: &bool = f7; let _: &std::vec::Vec<k::schema::Field> = f8; let _: &std::vec::Vec<k::schema::StructDefinition> = f9; } } } };
implements!(k::schema::Definition: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &k::schema::Definition, a1: &str) { std::mem::forget::<std::option::Option<&[k::schema::Field]>>(<k::schema::Definition>::struct_fields(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::Definition) { std::mem::forget::<i16>(<k::schema::Definition>::newest(a0)) } };
const _: () = { fn f(v: &k::schema::Direction) { match v { k::schema::Direction::Request => {} k::schema::Direction::Response => {} } } };
implements!(k::schema::Direction: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f(a0: k::schema::Direction) { std::mem::forget::<&'static str>(<k::schema::Direction>::suffix(a0)) } };
const _: () = { fn f(a0: k::schema::Direction) { std::mem::forget::<&'static str>(<k::schema::Direction>::name(a0)) } };
const _: () = { fn f(v: &k::schema::Field) { match v { k::schema::Field { name: f0, ty: f1, ty_name: f2, versions: f3, nullable: f4, tagged: f5, flexible: f6, default: f7, entity: f8, about: f9, fields: f10 } => { let _: &std::string::String = f0; let _: &k::schema::Type = f1; let _: &std::string::String = f2; let _: &k::schema::Versions = f3; let _: &k::schema::Versions = f4; let _: &std::option::Option<(k::schema::Versions,u32,)> = f5; let _: &std::option::Option<k::schema::Versions> = f6; let _: &std::option::Option<serde_json::Value> = f7; let _: &std::option::Option<std::string::String> = f8; let _: &std::string::String = f9; let _: &std::vec::Vec<k::schema::Field> = f10; } } } };
implements!(k::schema::Field: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::schema::FieldPlan) { match v { k::schema::FieldPlan { node: f0, ty: f1, compact: f2, nullable: f3, inside: f4, tells: f5, field: f6 } => { let _: &k::event::Node = f0; let _: &k::schema::TypePlan = f1; let _: &bool = f2; let _: &bool = f3; let _: &std::option::Option<k::schema::Inside> = f4; let _: &std::option::Option<k::schema::Tells> = f5; let _: &&'static k::schema::Field = f6; } } } };
implements!(k::schema::FieldPlan: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &k::schema::FieldPlan) { std::mem::forget::<bool>(<k::schema::FieldPlan>::takes_nothing(a0)) } };
const _: () = { fn f(v: &k::schema::Inside) { match v { k::schema::Inside::Subscription => {} k::schema::Inside::Assignment => {} k::schema::Inside::SubscriptionUserData => {} k::schema::Inside::AssignmentUserData => {} k::schema::Inside::Allocation => {} k::schema::Inside::Request => {} k::schema::Inside::Response => {} k::schema::Inside::Principal => {} k::schema::Inside::Sasl => {} k::schema::Inside::Telemetry => {} k::schema::Inside::MetadataLog => {} } } };
implements!(k::schema::Inside: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::schema::Kind) { match v { k::schema::Kind::Request => {} k::schema::Kind::Response => {} k::schema::Kind::Header => {} k::schema::Kind::Data => {} k::schema::Kind::CoordinatorKey => {} k::schema::Kind::CoordinatorValue => {} k::schema::Kind::Metadata => {} } } };
implements!(k::schema::Kind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::schema::Kind) { std::mem::forget::<&'static str>(<k::schema::Kind>::name(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::option::Option<k::schema::Kind>>(<k::schema::Kind>::from_name(a0)) } };
const _: () = { fn f(v: &k::schema::LoadError) { match v { k::schema::LoadError::Syntax { file: f0, line: f1, column: f2, message: f3 } => { let _: &std::string::String = f0; let _: &usize = f1; let _: &usize = f2; let _: &std::string::String = f3; } k::schema::LoadError::Rule { file: f0, place: f1, rule: f2 } => { let _: &std::string::String = f0; let _: &std::string::String = f1; let _: &std::string::String = f2; } } } };
implements!(k::schema::LoadError: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::error::Error + std::fmt::Display + std::cmp::PartialEq + std::cmp::Eq);
implements!(k::schema::ReleaseError: std::convert::From<k::schema::LoadError>);
const _: () = { fn f(v: &k::schema::Plan) { match v { k::schema::Plan { name: f0, kind: f1, api_key: f2, version: f3, body: f4, .. } => { let _: &&'static str = f0; let _: &k::schema::Kind = f1; let _: &std::option::Option<i16> = f2; let _: &i16 = f3; let _: &k::schema::StructPlan = f4; } } } };
implements!(k::schema::Plan: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &k::schema::Plan, a1: &[u8]) { std::mem::forget::<bool>(<k::schema::Plan>::fits(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::Plan, a1: &[u8], a2: usize) { std::mem::forget::<bool>(<k::schema::Plan>::begins(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::schema::Plan, a1: &mut k::wire::Cursor<'_>) { std::mem::forget::<std::option::Option<()>>(<k::schema::Plan>::measure(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::Plan) { std::mem::forget::<std::option::Option<k::schema::ApiKey>>(<k::schema::Plan>::api(a0)) } };
const _: () = { fn f(a0: &k::schema::Plan, a1: &[u8], a2: &mut impl k::schema::Surveyor) { std::mem::forget::<std::option::Option<()>>(<k::schema::Plan>::survey(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::schema::Plan, a1: k::wire::Pieces<'_>, a2: &mut impl k::schema::Surveyor) { std::mem::forget::<std::option::Option<()>>(<k::schema::Plan>::survey_in_pieces(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::schema::Plan) { std::mem::forget::<bool>(<k::schema::Plan>::describes_cluster(a0)) } };
const _: () = { fn f(v: &k::schema::ReleaseError) { match v { k::schema::ReleaseError::Io { place: f0, error: f1 } => { let _: &std::string::String = f0; let _: &std::io::Error = f1; } k::schema::ReleaseError::NoJar { place: f0, reason: f1 } => { let _: &std::string::String = f0; let _: &std::string::String = f1; } k::schema::ReleaseError::Empty { place: f0 } => { let _: &std::string::String = f0; } k::schema::ReleaseError::TooLong { place: f0, size: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::schema::ReleaseError::NoText { place: f0 } => { let _: &std::string::String = f0; } k::schema::ReleaseError::Twice { name: f0, first: f1, second: f2 } => { let _: &std::string::String = f0; let _: &std::string::String = f1; let _: &std::string::String = f2; } k::schema::ReleaseError::Load { 0: f0 } => { let _: &k::schema::LoadError = f0; } } } };
implements!(k::schema::ReleaseError: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display + std::convert::From<k::schema::LoadError>);
const _: () = { fn f(v: &k::schema::Released) { match v { k::schema::Released { definition: f0, text: f1 } => { let _: &k::schema::Definition = f0; let _: &std::string::String = f1; } } } };
implements!(k::schema::Released: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::schema::ResponseShape) { match v { k::schema::ResponseShape { header_version: f0, plan: f1, least: f2, apis: f3 } => { let _: &i16 = f0; let _: &&'static k::schema::Plan = f1; let _: &usize = f2; let _: &std::vec::Vec<k::schema::ApiKey> = f3; } } } };
implements!(k::schema::ResponseShape: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::schema::StructDefinition) { match v { k::schema::StructDefinition { name: f0, versions: f1, fields: f2 } => { let _: &std::string::String = f0; let _: &k::schema::Versions = f1; let _: &std::vec::Vec<k::schema::Field> = f2; } } } };
implements!(k::schema::StructDefinition: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::schema::StructPlan) { match v { k::schema::StructPlan { name: f0, fields: f1, tagged: f2, flexible: f3 } => { let _: &&'static str = f0; let _: &std::boxed::Box<[k::schema::FieldPlan]> = f1; let _: &std::boxed::Box<[(u32,k::schema::FieldPlan,)]> = f2; let _: &bool = f3; } } } };
implements!(k::schema::StructPlan: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &k::schema::StructPlan, a1: &mut k::wire::Cursor<'_>) { std::mem::forget::<std::option::Option<()>>(<k::schema::StructPlan>::measure(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::StructPlan, a1: &[u8]) { std::mem::forget::<std::option::Option<usize>>(<k::schema::StructPlan>::short(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::StructPlan) { std::mem::forget::<std::vec::Vec<(&k::schema::FieldPlan,std::option::Option<u32>,)>>(<k::schema::StructPlan>::in_order(a0)) } };
const _: () = { #[derive(Debug)] struct T; impl k::schema::Surveyor<> for T {
    fn boundary(self: &mut Self) { loop {} }
    fn topic(self: &mut Self, name: &[u8]) -> std::option::Option<()> { loop {} }
    fn topic_id(self: &mut Self, id: uuid::Uuid) { loop {} }
    fn node(self: &mut Self, node: i32) { loop {} }
    fn host(self: &mut Self, host: &str) { loop {} }
    fn port(self: &mut Self, port: i64) { loop {} }
    fn error(self: &mut Self, code: i16) { loop {} }
    fn throttle(self: &mut Self, ms: i32) { loop {} }
    fn records(self: &mut Self, bytes: &[u8]) { loop {} }
    fn records_in_pieces(self: &mut Self, pieces: k::wire::Pieces<'_>) -> std::option::Option<()> { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::schema::Surveyor<> for T {
    fn boundary(self: &mut Self) { loop {} }
    fn topic(self: &mut Self, name: &[u8]) -> std::option::Option<()> { loop {} }
    fn topic_id(self: &mut Self, id: uuid::Uuid) { loop {} }
    fn node(self: &mut Self, node: i32) { loop {} }
    fn host(self: &mut Self, host: &str) { loop {} }
    fn port(self: &mut Self, port: i64) { loop {} }
    fn error(self: &mut Self, code: i16) { loop {} }
    fn throttle(self: &mut Self, ms: i32) { loop {} }
    fn records(self: &mut Self, bytes: &[u8]) { loop {} }
    fn records_in_pieces(self: &mut Self, pieces: k::wire::Pieces<'_>) -> std::option::Option<()> { loop {} }
    fn cut_records(self: &mut Self, _front: &[u8], _len: usize) { loop {} }
    fn string(self: &mut Self, _bytes: &[u8]) { loop {} }
    fn unknown_tag(self: &mut Self, _len: usize) { loop {} }
} };
const _: () = { fn f(v: &k::schema::Tells) { match v { k::schema::Tells::Topic => {} k::schema::Tells::TopicId => {} k::schema::Tells::GroupType => {} k::schema::Tells::Assignor => {} k::schema::Tells::Codec => {} } } };
implements!(k::schema::Tells: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::schema::Type) { match v { k::schema::Type::Bool => {} k::schema::Type::Int8 => {} k::schema::Type::Int16 => {} k::schema::Type::Uint16 => {} k::schema::Type::Int32 => {} k::schema::Type::Uint32 => {} k::schema::Type::Int64 => {} k::schema::Type::Float64 => {} k::schema::Type::Uuid => {} k::schema::Type::String => {} k::schema::Type::Bytes => {} k::schema::Type::Records => {} k::schema::Type::Struct { 0: f0 } => { let _: &std::string::String = f0; } k::schema::Type::Array { 0: f0 } => { let _: &std::boxed::Box<k::schema::Type> = f0; } } } };
implements!(k::schema::Type: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &str) { std::mem::forget::<std::option::Option<k::schema::Type>>(<k::schema::Type>::parse(a0)) } };
const _: () = { fn f(a0: &k::schema::Type) { std::mem::forget::<bool>(<k::schema::Type>::can_be_null(a0)) } };
const _: () = { fn f(a0: &k::schema::Type) { std::mem::forget::<std::option::Option<&str>>(<k::schema::Type>::struct_name(a0)) } };
const _: () = { fn f(v: &k::schema::TypePlan) { match v { k::schema::TypePlan::Bool => {} k::schema::TypePlan::Int8 => {} k::schema::TypePlan::Int16 => {} k::schema::TypePlan::Uint16 => {} k::schema::TypePlan::Int32 => {} k::schema::TypePlan::Uint32 => {} k::schema::TypePlan::Int64 => {} k::schema::TypePlan::Float64 => {} k::schema::TypePlan::Uuid => {} k::schema::TypePlan::String => {} k::schema::TypePlan::Bytes => {} k::schema::TypePlan::Records => {} k::schema::TypePlan::Struct { 0: f0 } => { let _: &std::boxed::Box<k::schema::StructPlan> = f0; } k::schema::TypePlan::Array { 0: f0 } => { let _: &std::boxed::Box<k::schema::FieldPlan> = f0; } } } };
implements!(k::schema::TypePlan: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &k::schema::TypePlan) { std::mem::forget::<&'static str>(<k::schema::TypePlan>::name(a0)) } };
const _: () = { fn f(v: &k::schema::Versions) { match v { k::schema::Versions { min: f0, max: f1 } => { let _: &i16 = f0; let _: &i16 = f1; } } } };
implements!(k::schema::Versions: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f() { let _: k::schema::Versions = <k::schema::Versions>::NONE; } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::option::Option<k::schema::Versions>>(<k::schema::Versions>::parse(a0)) } };
const _: () = { fn f(a0: k::schema::Versions, a1: i16) { std::mem::forget::<bool>(<k::schema::Versions>::contains(a0, a1)) } };
const _: () = { fn f(a0: k::schema::Versions) { std::mem::forget::<bool>(<k::schema::Versions>::is_empty(a0)) } };
const _: () = { fn f(a0: k::schema::Versions, a1: k::schema::Versions) { std::mem::forget::<k::schema::Versions>(<k::schema::Versions>::and(a0, a1)) } };
const _: () = { fn f(a0: k::schema::Versions, a1: k::schema::Versions) { std::mem::forget::<k::schema::Versions>(<k::schema::Versions>::hull(a0, a1)) } };
const _: () = { fn f(a0: k::schema::Versions) { yields::<i16>(<k::schema::Versions>::iter(a0)) } };
const _: () = { fn f(a0: k::schema::ApiKey) { std::mem::forget::<std::option::Option<i16>>(k::schema::fallback_version(a0)) } };
const _: () = { fn f(a0: &str, a1: &str) { std::mem::forget::<std::result::Result<k::schema::Definition, k::schema::LoadError>>(k::schema::load(a0, a1)) } };
const _: () = { fn f(a0: &str, a1: &str, a2: i16) { std::mem::forget::<std::option::Option<serde_json::Value>>(k::schema::narrowed(a0, a1, a2)) } };
const _: () = { fn f<'a>(a0: &str, a1: impl std::iter::Iterator<Item = &'a str>) { std::mem::forget::<std::option::Option<&'a str>>(k::schema::nearest(a0, a1)) } };
const _: () = { fn f(a0: i16) { std::mem::forget::<bool>(k::schema::produce_starts_with_transactional_id(a0)) } };
const _: () = { fn f(a0: &k::schema::Plan) { std::mem::forget::<i8>(k::schema::record_format(a0)) } };
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::result::Result<std::vec::Vec<k::schema::Released>, k::schema::ReleaseError>>(k::schema::release(a0)) } };
const _: () = { fn f(a0: &k::schema::Definition, a1: i16) { std::mem::forget::<i16>(k::schema::request_header_version(a0, a1)) } };
const _: () = { fn f(a0: &k::schema::Definition, a1: i16) { std::mem::forget::<i16>(k::schema::response_header_version(a0, a1)) } };
const _: () = { fn f(v: &k::session::Alert) { match v { k::session::Alert { level: f0, description: f1 } => { let _: &u8 = f0; let _: &u8 = f1; } } } };
implements!(k::session::Alert: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::session::Alert>>(<k::session::Alert>::read(a0)) } };
const _: () = { fn f(a0: k::session::Alert) { std::mem::forget::<bool>(<k::session::Alert>::is_close(a0)) } };
const _: () = { fn f(a0: k::session::Alert) { std::mem::forget::<std::option::Option<&'static str>>(<k::session::Alert>::name(a0)) } };
use k::session::BOOKMARKS as _;
const _: () = { fn f(v: &k::session::Batch) { match v { k::session::Batch { n: f0, at: f1, len: f2, extent: f3, overview: f4, problems: f5, ending: f6 } => { let _: &u64 = f0; let _: &usize = f1; let _: &usize = f2; let _: &k::records::Extent = f3; let _: &std::option::Option<k::records::Overview> = f4; let _: &u32 = f5; let _: &std::option::Option<k::session::Ending> = f6; } } } };
implements!(k::session::Batch: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'f>(a0: &k::session::Batch, a1: &'f k::capture::Plain) { std::mem::forget::<&'f [u8]>(<k::session::Batch>::bytes(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Batch) { std::mem::forget::<bool>(<k::session::Batch>::is_cut(a0)) } };
const _: () = { fn f(a0: &k::session::Batch) { std::mem::forget::<bool>(<k::session::Batch>::is_batch(a0)) } };
const _: () = { fn f(a0: &k::session::Batch) { std::mem::forget::<bool>(<k::session::Batch>::is_damaged(a0)) } };
const _: () = { fn f(a0: &k::session::Batch, a1: &k::capture::Plain, a2: &mut impl k::event::Sink) { std::mem::forget::<()>(<k::session::Batch>::decode_into(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Batch, a1: &k::capture::Plain) { std::mem::forget::<k::tree::Tree>(<k::session::Batch>::open(a0, a1)) } };
use k::session::Capture as _;
const _: () = { fn f(v: &k::session::CarriedSecrets) { match v { k::session::CarriedSecrets::Keep => {} k::session::CarriedSecrets::LeaveOut => {} } } };
implements!(k::session::CarriedSecrets: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Connection) { match v { k::session::Connection { client: f0, server: f1, confidence: f2, protocol: f3, first: f4, tls: f5, from_start: f6, n_exchanges: f7, counts: f8, .. } => { let _: &k::flow::Endpoint = f0; let _: &k::flow::Endpoint = f1; let _: &u8 = f2; let _: &std::option::Option<k::kafka::Protocol> = f3; let _: &std::option::Option<k::session::First> = f4; let _: &std::option::Option<k::session::TlsFacts> = f5; let _: &bool = f6; let _: &u32 = f7; let _: &k::flow::Both<k::flow::Counts> = f8; } } } };
implements!(k::session::Connection: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::session::Connection) { std::mem::forget::<bool>(<k::session::Connection>::is_closed_by_server(a0)) } };
const _: () = { fn f(a0: &k::session::Connection) { std::mem::forget::<bool>(<k::session::Connection>::is_closed_by_client(a0)) } };
const _: () = { fn f(a0: &k::session::Connection) { std::mem::forget::<k::kafka::Side>(<k::session::Connection>::client_side(a0)) } };
use k::session::Counts as _;
const _: () = { fn f(v: &k::session::Digest) { match v { k::session::Digest { .. } => { } } } };
implements!(k::session::Digest: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + k::session::Summariser);
const _: () = { fn f(a0: &'static k::schema::Catalogue) { std::mem::forget::<k::session::Digest>(<k::session::Digest>::new(a0)) } };
use k::session::Direction as _;
const _: () = { fn f(v: &k::session::Disorder) { match v { k::session::Disorder { packet: f0 } => { let _: &u64 = f0; } } } };
implements!(k::session::Disorder: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Ended) { match v { k::session::Ended::Closed => {} k::session::Ended::Aborted => {} k::session::Ended::Refused => {} } } };
implements!(k::session::Ended: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Ending) { match v { k::session::Ending::Cut => {} k::session::Ending::Size { next: f0 } => { let _: &usize = f0; } k::session::Ending::NoBatch { next: f0 } => { let _: &std::option::Option<usize> = f0; } } } };
implements!(k::session::Ending: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::session::Endpoint as _;
use k::session::Error as _;
const _: () = { fn f<'s>(v: &k::session::Excerpt<'s>) { match v { k::session::Excerpt { .. } => { } } } };
implements!(k::session::Excerpt<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug);
const _: () = { fn f<'s>(a0: &'s k::session::Session, a1: impl std::iter::Iterator<Item = k::session::Exchange>) { std::mem::forget::<k::session::Excerpt<'s>>(<k::session::Excerpt<'s>>::new(a0, a1)) } };
const _: () = { fn f<'s>(a0: &k::session::Excerpt<'s>) { std::mem::forget::<usize>(<k::session::Excerpt<'s>>::len(a0)) } };
const _: () = { fn f<'s>(a0: &k::session::Excerpt<'s>) { std::mem::forget::<bool>(<k::session::Excerpt<'s>>::is_empty(a0)) } };
const _: () = { fn f<'s>(a0: &k::session::Excerpt<'s>) { std::mem::forget::<bool>(<k::session::Excerpt<'s>>::needs_secrets(a0)) } };
const _: () = { fn f<'s>(a0: &k::session::Excerpt<'s>, a1: impl std::io::Write, a2: k::session::CarriedSecrets) { std::mem::forget::<std::io::Result<()>>(<k::session::Excerpt<'s>>::write(a0, a1, a2)) } };
const _: () = { fn f(v: &k::session::Exchange) { match v { k::session::Exchange { n: f0, connection: f1, kind: f2, api: f3, response_version: f4, correlation_id: f5, client_id: f6, request: f7, response: f8, answered: f9, is_looked_into: f10, status: f11, topics: f12, topics_cut: f13, errors: f14, records: f15, problems: f16 } => { let _: &u32 = f0; let _: &u32 = f1; let _: &k::session::Kind = f2; let _: &std::option::Option<(i16,i16,)> = f3; let _: &std::option::Option<i16> = f4; let _: &i32 = f5; let _: &std::option::Option<k::session::NameId> = f6; let _: &std::option::Option<k::session::Message> = f7; let _: &std::option::Option<k::session::Message> = f8; let _: &bool = f9; let _: &bool = f10; let _: &k::session::Status = f11; let _: &k::session::ListId = f12; let _: &bool = f13; let _: &k::session::ListId = f14; let _: &u32 = f15; let _: &u32 = f16; } } } };
implements!(k::session::Exchange: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::session::Exchange, a1: k::schema::Direction) { std::mem::forget::<std::option::Option<&k::session::Message>>(<k::session::Exchange>::message(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Exchange) { std::mem::forget::<bool>(<k::session::Exchange>::is_complete(a0)) } };
const _: () = { fn f(a0: &k::session::Exchange) { std::mem::forget::<std::option::Option<i64>>(<k::session::Exchange>::latency(a0)) } };
const _: () = { fn f(a0: &k::session::Exchange) { std::mem::forget::<std::option::Option<i64>>(<k::session::Exchange>::latency_to_last(a0)) } };
const _: () = { fn f(a0: &k::session::Exchange) { std::mem::forget::<i64>(<k::session::Exchange>::time(a0)) } };
const _: () = { fn f(v: &k::session::Facts) { match v { k::session::Facts { records: f0, throttle_ms: f1, problems: f2, .. } => { let _: &u32 = f0; let _: &i32 = f1; let _: &u32 = f2; } } } };
implements!(k::session::Facts: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &mut k::session::Facts, a1: &[u8]) { std::mem::forget::<std::option::Option<()>>(<k::session::Facts>::topic(a0, a1)) } };
const _: () = { fn f(a0: &mut k::session::Facts, a1: i16) { std::mem::forget::<()>(<k::session::Facts>::error(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Facts) { yields::<&str>(<k::session::Facts>::topics(a0)) } };
const _: () = { fn f(a0: &k::session::Facts) { std::mem::forget::<bool>(<k::session::Facts>::topics_cut(a0)) } };
const _: () = { fn f(a0: &mut k::session::Facts, a1: k::explain::Fact<'_>) { std::mem::forget::<()>(<k::session::Facts>::name(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Facts) { yields::<k::explain::Fact<'_>>(<k::session::Facts>::names(a0)) } };
const _: () = { fn f(a0: &k::session::Facts) { std::mem::forget::<&[i16]>(<k::session::Facts>::errors(a0)) } };
use k::session::Finder as _;
const _: () = { fn f(v: &k::session::First) { match v { k::session::First { size: f0, is_clients: f1 } => { let _: &i32 = f0; let _: &bool = f1; } } } };
implements!(k::session::First: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::session::First, a1: &k::session::Connection) { std::mem::forget::<k::flow::Endpoint>(<k::session::First>::sender(a0, a1)) } };
const _: () = { fn f(v: &k::session::Fit) { match v { k::session::Fit::Nothing => {} k::session::Fit::Partly => {} k::session::Fit::Sound => {} } } };
implements!(k::session::Fit: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord);
const _: () = { fn f(a0: k::session::Fit) { std::mem::forget::<&'static str>(<k::session::Fit>::name(a0)) } };
const _: () = { fn f(a0: k::session::Fit) { std::mem::forget::<&'static str>(<k::session::Fit>::verdict(a0)) } };
use k::session::Found as _;
const _: () = { fn f(v: &k::session::Gathered) { match v { k::session::Gathered { bytes: f0, missing: f1, origins: f2 } => { let _: &std::vec::Vec<u8> = f0; let _: &std::vec::Vec<std::ops::Range<usize>> = f1; let _: &std::vec::Vec<k::session::Origin> = f2; } } } };
implements!(k::session::Gathered: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Index) { match v { k::session::Index { .. } => { } } } };
implements!(k::session::Index: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<usize>(<k::session::Index>::len(a0)) } };
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<bool>(<k::session::Index>::is_empty(a0)) } };
const _: () = { fn f(a0: &k::session::Index, a1: usize) { std::mem::forget::<std::option::Option<k::session::Exchange>>(<k::session::Index>::exchange(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index, a1: usize) { std::mem::forget::<std::option::Option<k::session::Exchange>>(<k::session::Index>::exchange_in_line(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index) { yields::<k::session::Exchange>(<k::session::Index>::exchanges(a0)) } };
const _: () = { fn f(a0: &k::session::Index) { yields::<k::session::Exchange>(<k::session::Index>::exchanges_by_time(a0)) } };
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<std::option::Option<(i64,i64,)>>(<k::session::Index>::times(a0)) } };
const _: () = { fn f(a0: &k::session::Index, a1: u32) { std::mem::forget::<std::option::Option<&k::session::Connection>>(<k::session::Index>::connection(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<&[k::session::Connection]>(<k::session::Index>::connections(a0)) } };
const _: () = { fn f(a0: &k::session::Index, a1: u32) { std::mem::forget::<std::option::Option<&str>>(<k::session::Index>::server_name(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index, a1: u32) { std::mem::forget::<std::option::Option<std::net::SocketAddr>>(<k::session::Index>::proxied_client(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index, a1: u32) { std::mem::forget::<std::option::Option<k::session::ProxyHeader>>(<k::session::Index>::proxy_header(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index, a1: k::session::NameId) { std::mem::forget::<&str>(<k::session::Index>::name(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index) { yields::<&str>(<k::session::Index>::names(a0)) } };
const _: () = { fn f(a0: &k::session::Index, a1: &k::session::Exchange) { yields::<&str>(<k::session::Index>::topics(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index, a1: &k::session::Exchange) { std::mem::forget::<&[i16]>(<k::session::Index>::errors(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<&[k::session::Note]>(<k::session::Index>::notes(a0)) } };
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<usize>(<k::session::Index>::n_more_notes(a0)) } };
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<u64>(<k::session::Index>::n_packets(a0)) } };
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<u64>(<k::session::Index>::revision(a0)) } };
const _: () = { fn f(a0: &k::session::Index, a1: &k::session::Exchange) { std::mem::forget::<std::option::Option<i32>>(<k::session::Index>::throttle_ms(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Index, a1: &k::session::Exchange) { std::mem::forget::<std::option::Option<i64>>(<k::session::Index>::latency_net(a0, a1)) } };
use k::session::Input as _;
const _: () = { fn f(v: &k::session::KeyLogError) { match v { k::session::KeyLogError::Read { name: f0, source: f1 } => { let _: &std::string::String = f0; let _: &std::io::Error = f1; } k::session::KeyLogError::Nothing { name: f0, n_lines: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::session::KeyLogError::Broken { name: f0, first: f1 } => { let _: &std::string::String = f0; let _: &k::tls::BadLine = f1; } } } };
implements!(k::session::KeyLogError: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display);
const _: () = { fn f(v: &k::session::KeyLogFile) { match v { k::session::KeyLogFile { .. } => { } } } };
implements!(k::session::KeyLogFile: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::result::Result<k::session::KeyLogFile, k::session::KeyLogError>>(<k::session::KeyLogFile>::open(a0)) } };
const _: () = { fn f(v: &k::session::Kind) { match v { k::session::Kind::Api => {} k::session::Kind::SaslToken => {} } } };
implements!(k::session::Kind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f() { let _: [k::session::Kind; 2] = <k::session::Kind>::ALL; } };
const _: () = { fn f(a0: k::session::Kind) { std::mem::forget::<&'static str>(<k::session::Kind>::name(a0)) } };
const _: () = { fn f(v: &k::session::ListId) { match v { k::session::ListId { .. } => { } } } };
implements!(k::session::ListId: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f(a0: k::session::ListId) { std::mem::forget::<usize>(<k::session::ListId>::idx(a0)) } };
use k::session::Lost as _;
const _: () = { fn f(v: &k::session::Message) { match v { k::session::Message { source: f0, destination: f1, time: f2, last_time: f3, packet: f4, size: f5, captured: f6, ended: f7, .. } => { let _: &k::flow::Endpoint = f0; let _: &k::flow::Endpoint = f1; let _: &i64 = f2; let _: &i64 = f3; let _: &u64 = f4; let _: &u32 = f5; let _: &u32 = f6; let _: &std::option::Option<k::session::Ended> = f7; } } } };
implements!(k::session::Message: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::session::Message, a1: &k::session::Message) { std::mem::forget::<bool>(<k::session::Message>::follows(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Message) { std::mem::forget::<bool>(<k::session::Message>::is_whole(a0)) } };
const _: () = { fn f(v: &k::session::NameId) { match v { k::session::NameId { .. } => { } } } };
implements!(k::session::NameId: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f(a0: k::session::NameId) { std::mem::forget::<usize>(<k::session::NameId>::idx(a0)) } };
const _: () = { fn f(v: &k::session::NoSummary) { match v { k::session::NoSummary => {} } } };
implements!(k::session::NoSummary: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + k::session::Summariser);
const _: () = { fn f(v: &k::session::Note) { match v { k::session::Note { connection: f0, subject: f1 } => { let _: &std::option::Option<u32> = f0; let _: &k::session::Subject = f1; } } } };
implements!(k::session::Note: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f(v: &k::session::Opened) { match v { k::session::Opened { tree: f0, decoded: f1, gathered: f2 } => { let _: &k::tree::Tree = f0; let _: &std::option::Option<k::decode::Decoded> = f1; let _: &k::session::Gathered = f2; } } } };
implements!(k::session::Opened: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::session::Options) { match v { k::session::Options { ports: f0, catalogue: f1, keylog: f2 } => { let _: &std::vec::Vec<u16> = f0; let _: &&'static k::schema::Catalogue = f1; let _: &std::option::Option<k::session::KeyLogFile> = f2; } } } };
implements!(k::session::Options: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(v: &k::session::Origin) { match v { k::session::Origin { range: f0, packet: f1, packet_in_file: f2, time: f3, file: f4, offset: f5, header: f6 } => { let _: &std::ops::Range<usize> = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &i64 = f3; let _: &usize = f4; let _: &u64 = f5; let _: &k::capture::Place = f6; } } } };
implements!(k::session::Origin: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
use k::session::Plain as _;
const _: () = { fn f(v: &k::session::Progress) { match v { k::session::Progress { done: f0, total: f1, finished: f2 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &bool = f2; } } } };
implements!(k::session::Progress: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::session::Protocol as _;
const _: () = { fn f(v: &k::session::ProxyHeader) { match v { k::session::ProxyHeader { client: f0, size: f1 } => { let _: &std::option::Option<std::net::SocketAddr> = f0; let _: &i32 = f1; } } } };
implements!(k::session::ProxyHeader: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Reading) { match v { k::session::Reading::Captured => {} k::session::Reading::Message { direction: f0, api: f1, version: f2 } => { let _: &k::schema::Direction = f0; let _: &k::schema::ApiKey = f1; let _: &i16 = f2; } k::session::Reading::Structure { name: f0, version: f1, at: f2 } => { let _: &std::string::String = f0; let _: &i16 = f1; let _: &usize = f2; } } } };
implements!(k::session::Reading: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Refusal) { match v { k::session::Refusal::NoClientHello => {} k::session::Refusal::NoServerHello => {} k::session::Refusal::LateHello => {} k::session::Refusal::NoSession => {} k::session::Refusal::NoSecret { label: f0 } => { let _: &k::tls::Label = f0; } k::session::Refusal::Version { 0: f0 } => { let _: &k::session::Version = f0; } k::session::Refusal::Suite { 0: f0 } => { let _: &k::session::Suite = f0; } k::session::Refusal::Compressed => {} k::session::Refusal::Unauthentic => {} k::session::Refusal::NotTls => {} } } };
implements!(k::session::Refusal: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::fmt::Display);
use k::session::RequestHead as _;
const _: () = { fn f(v: &k::session::Reread) { match v { k::session::Reread { tree: f0, decoded: f1 } => { let _: &k::tree::Tree = f0; let _: &std::option::Option<k::decode::Decoded> = f1; } } } };
implements!(k::session::Reread: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f<'f>(v: &k::session::Segment<'f>) { match v { k::session::Segment { .. } => { } } } };
implements!(k::session::Segment<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::iter::Iterator);
const _: () = { fn f<'f>(a0: &'f k::capture::Plain) { std::mem::forget::<k::session::Segment<'f>>(<k::session::Segment<'f>>::new(a0)) } };
const _: () = { fn f<'f>(a0: &[u8], a1: bool) { std::mem::forget::<bool>(<k::session::Segment<'f>>::is_one(a0, a1)) } };
const _: () = { fn f<'f>(a0: &[u8]) { std::mem::forget::<bool>(<k::session::Segment<'f>>::starts(a0)) } };
const _: () = { fn f<'f>(a0: &k::session::Segment<'f>) { std::mem::forget::<u64>(<k::session::Segment<'f>>::n(a0)) } };
const _: () = { fn f<'f>(a0: &k::session::Segment<'f>) { std::mem::forget::<usize>(<k::session::Segment<'f>>::at(a0)) } };
const _: () = { fn f<'f>(a0: &k::session::Segment<'f>) { std::mem::forget::<usize>(<k::session::Segment<'f>>::preallocated(a0)) } };
const _: () = { fn f<'f>(a0: &mut k::session::Segment<'f>) { std::mem::forget::<std::option::Option<k::session::Batch>>(<k::session::Segment<'f>>::step(a0)) } };
const _: () = { fn f(v: &k::session::Session) { match v { k::session::Session { .. } => { } } } };
implements!(k::session::Session: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug);
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<std::string::String>(<k::session::Session>::absence(a0)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &k::session::Session, a1: &'static k::schema::Catalogue, a2: &k::session::Exchange, a3: k::schema::Direction, a4: &mut S) { std::mem::forget::<std::option::Option<k::decode::Decoded>>(<k::session::Session>::decode_into(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: u64, a3: &dyn std::ops::Fn() -> bool) { std::mem::forget::<std::option::Option<(k::session::Exchange,k::schema::Direction,)>>(<k::session::Session>::message_in_packet(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: u64, a3: &dyn std::ops::Fn() -> bool) { std::mem::forget::<std::option::Option<(k::session::Exchange,k::session::Message,)>>(<k::session::Session>::nearest_message(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &'static k::schema::Catalogue, a2: &k::session::Exchange, a3: k::schema::Direction) { std::mem::forget::<std::option::Option<k::session::Opened>>(<k::session::Session>::open_message(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &'static k::schema::Catalogue, a2: &k::session::Exchange, a3: k::schema::Direction) { std::mem::forget::<std::option::Option<k::session::Opened>>(<k::session::Session>::decode_message(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &'static k::schema::Catalogue, a2: &k::session::Exchange, a3: k::schema::Direction, a4: &[u8], a5: &k::session::Reading) { std::mem::forget::<std::option::Option<k::session::Reread>>(<k::session::Session>::reread(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &[k::capture::Input], a1: k::session::Options) { std::mem::forget::<std::result::Result<k::session::Session, k::capture::Error>>(<k::session::Session>::open(a0, a1)) } };
const _: () = { fn f(a0: k::capture::Capture, a1: k::session::Options) { std::mem::forget::<k::session::Session>(<k::session::Session>::new(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &mut dyn k::session::Summariser) { std::mem::forget::<()>(<k::session::Session>::run(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<()>(<k::session::Session>::foresee(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<bool>(<k::session::Session>::is_settled(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<()>(<k::session::Session>::stop(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<()>(<k::session::Session>::leave(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<k::session::Progress>(<k::session::Session>::progress(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<std::sync::RwLockReadGuard<'_, k::session::Index>>(<k::session::Session>::index(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<std::sync::Arc<k::explain::Cluster>>(<k::session::Session>::cluster(a0)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Message) { std::mem::forget::<k::session::Gathered>(<k::session::Session>::bytes(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<&k::capture::Capture>(<k::session::Session>::capture(a0)) } };
use k::session::Side as _;
const _: () = { fn f(v: &k::session::Status) { match v { k::session::Status::Answered => {} k::session::Status::NoResponseExpected => {} k::session::Status::Unanswered => {} k::session::Status::ResponseNotCaptured => {} k::session::Status::Late => {} k::session::Status::Duplicate => {} k::session::Status::Unexpected => {} k::session::Status::RequestNotCaptured => {} } } };
implements!(k::session::Status: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f() { let _: [k::session::Status; 8] = <k::session::Status>::ALL; } };
const _: () = { fn f(a0: k::session::Status) { std::mem::forget::<&'static str>(<k::session::Status>::name(a0)) } };
const _: () = { fn f(v: &k::session::Subject) { match v { k::session::Subject::Capture { input: f0, note: f1 } => { let _: &std::string::String = f0; let _: &k::capture::Note = f1; } k::session::Subject::Gap { from: f0, len: f1, lost: f2 } => { let _: &std::string::String = f0; let _: &u64 = f1; let _: &k::flow::Lost = f2; } k::session::Subject::Conflict { from: f0, packet: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::session::Subject::GivenUp { from: f0, len: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::session::Subject::LostFraming { from: f0 } => { let _: &std::string::String = f0; } k::session::Subject::TlsAlert { from: f0, alert: f1 } => { let _: &std::string::String = f0; let _: &k::session::Alert = f1; } k::session::Subject::NotDecrypted { refusal: f0 } => { let _: &k::session::Refusal = f0; } k::session::Subject::NotInKeyLog { name: f0, n_unknown: f1, n_sessions: f2 } => { let _: &std::option::Option<std::string::String> = f0; let _: &u64 = f1; let _: &u64 = f2; } k::session::Subject::BadKeyLog { name: f0, line: f1, n_more: f2 } => { let _: &std::option::Option<std::string::String> = f0; let _: &k::tls::BadLine = f1; let _: &u64 = f2; } k::session::Subject::NotKept { message: f0 } => { let _: &std::string::String = f0; } k::session::Subject::Disorder { 0: f0 } => { let _: &k::session::Disorder = f0; } k::session::Subject::Unread { 0: f0 } => { let _: &k::net::Unread = f0; } k::session::Subject::Translated { 0: f0 } => { let _: &std::boxed::Box<k::flow::Translation> = f0; } } } };
implements!(k::session::Subject: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Suite) { match v { k::session::Suite { 0: f0 } => { let _: &u16 = f0; } } } };
implements!(k::session::Suite: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(a0: k::session::Suite) { std::mem::forget::<std::option::Option<&'static str>>(<k::session::Suite>::name(a0)) } };
const _: () = { #[derive(Debug)] struct T; impl k::session::Summariser<> for T {
    fn request(self: &mut Self, head: &k::kafka::RequestHead, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn response(self: &mut Self, api_key: i16, version: i16, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn orphan(self: &mut Self, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::session::Summariser<> for T {
    fn request(self: &mut Self, head: &k::kafka::RequestHead, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn response(self: &mut Self, api_key: i16, version: i16, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn orphan(self: &mut Self, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn with_holes(self: &mut Self, _: k::schema::Direction, _: (i16,i16,), _: &[u8], _: &[std::ops::Range<usize>], _: &mut k::session::Facts) { loop {} }
    fn request_in_pieces(self: &mut Self, _: &k::kafka::RequestHead, _: k::wire::Pieces<'_>, _: &mut k::session::Facts) -> bool { loop {} }
    fn response_in_pieces(self: &mut Self, _: i16, _: i16, _: k::wire::Pieces<'_>, _: &mut k::session::Facts) -> bool { loop {} }
} };
const _: () = { fn f(v: &k::session::TlsFacts) { match v { k::session::TlsFacts { chosen: f0, is_decrypted: f1, refusal: f2 } => { let _: &std::option::Option<(k::session::Version,k::session::Suite,)> = f0; let _: &bool = f1; let _: &std::option::Option<k::session::Refusal> = f2; } } } };
implements!(k::session::TlsFacts: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
use k::session::Trouble as _;
const _: () = { fn f(v: &k::session::Unpacked) { match v { k::session::Unpacked { parts: f0, n_packets: f1, n_empty: f2, n_repeated: f3, n_header_bytes: f4 } => { let _: &std::vec::Vec<k::hextext::Part> = f0; let _: &usize = f1; let _: &usize = f2; let _: &usize = f3; let _: &usize = f4; } } } };
implements!(k::session::Unpacked: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::session::Version) { match v { k::session::Version { 0: f0 } => { let _: &u16 = f0; } } } };
implements!(k::session::Version: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(a0: &[k::hextext::Part]) { std::mem::forget::<std::option::Option<std::string::String>>(k::session::capture_in(a0)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: &[k::hextext::Part], a2: bool, a3: impl std::ops::Fn(&[u8]) -> std::option::Option<std::string::String>) { std::mem::forget::<(k::session::Fit,std::option::Option<std::string::String>,)>(k::session::fit(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::session::is_log(a0)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: &[u8]) { std::mem::forget::<bool>(k::session::is_request(a0, a1)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::session::is_token(a0)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::Claim, a2: &[u8]) { std::mem::forget::<std::option::Option<std::string::String>>(k::session::message_problem(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::hextext::Part) { std::mem::forget::<std::option::Option<usize>>(k::session::owed(a0)) } };
const _: () = { fn f(a0: &k::hextext::Part) { std::mem::forget::<std::vec::Vec<k::hextext::Part>>(k::session::pieces(a0)) } };
const _: () = { fn f(a0: &mut std::vec::Vec<k::hextext::Part>) { std::mem::forget::<std::option::Option<k::hextext::Remark>>(k::session::prepare(a0)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: &[u8], a2: &k::session::Reading) { std::mem::forget::<std::option::Option<k::session::Reread>>(k::session::reread(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::hextext::Part, a1: usize) { std::mem::forget::<(k::hextext::Part,k::hextext::Part,)>(k::session::split(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<std::option::Option<std::string::String>>(k::session::tree_problem(a0)) } };
const _: () = { fn f(a0: &[k::hextext::Part]) { std::mem::forget::<std::option::Option<k::session::Unpacked>>(k::session::unpack(a0)) } };
const _: () = { fn f(v: &k::site::SiteError) { match v { k::site::SiteError::Make { path: f0, source: f1 } => { let _: &std::path::PathBuf = f0; let _: &std::io::Error = f1; } k::site::SiteError::Read { path: f0, source: f1 } => { let _: &std::path::PathBuf = f0; let _: &std::io::Error = f1; } k::site::SiteError::Write { path: f0, source: f1 } => { let _: &std::path::PathBuf = f0; let _: &std::io::Error = f1; } k::site::SiteError::Foreign { path: f0, found: f1 } => { let _: &std::path::PathBuf = f0; let _: &std::string::String = f1; } k::site::SiteError::Unwritten { page: f0 } => { let _: &std::string::String = f0; } } } };
implements!(k::site::SiteError: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display);
const _: () = { fn f(v: &k::site::Written) { match v { k::site::Written { n_pages: f0, n_bytes: f1 } => { let _: &usize = f0; let _: &usize = f1; } } } };
implements!(k::site::Written: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::result::Result<k::site::Written, k::site::SiteError>>(k::site::write_site(a0)) } };
const _: () = { fn f(v: &k::stats::Assigned) { match v { k::stats::Assigned { of: f0, partitions: f1 } => { let _: &k::stats::Share = f0; let _: &std::vec::Vec<i32> = f1; } } } };
implements!(k::stats::Assigned: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::By) { match v { k::stats::By::Api => {} k::stats::By::Client => {} k::stats::By::Topic => {} k::stats::By::Partition => {} k::stats::By::Connection => {} k::stats::By::Server => {} k::stats::By::Error => {} k::stats::By::Time => {} } } };
implements!(k::stats::By: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f() { let _: [k::stats::By; 8] = <k::stats::By>::ALL; } };
const _: () = { fn f(a0: k::stats::By) { std::mem::forget::<&'static str>(<k::stats::By>::name(a0)) } };
const _: () = { fn f(v: &k::stats::CodecShare) { match v { k::stats::CodecShare { batches: f0, records: f1, bytes: f2 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &u64 = f2; } } } };
implements!(k::stats::CodecShare: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::Coordinator) { match v { k::stats::Coordinator { endpoint: f0, node: f1 } => { let _: &k::flow::Endpoint = f0; let _: &std::option::Option<i32> = f1; } } } };
implements!(k::stats::Coordinator: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f() { let _: usize = k::stats::EXACT; } };
const _: () = { fn f(v: &k::stats::Encrypted) { match v { k::stats::Encrypted { connection: f0, client: f1, server: f2, chosen: f3, server_name: f4, client_bytes: f5, server_bytes: f6, refusal: f7 } => { let _: &u32 = f0; let _: &k::flow::Endpoint = f1; let _: &k::flow::Endpoint = f2; let _: &std::option::Option<(k::session::Version,k::session::Suite,)> = f3; let _: &std::option::Option<std::boxed::Box<str>> = f4; let _: &u64 = f5; let _: &u64 = f6; let _: &std::option::Option<k::session::Refusal> = f7; } } } };
implements!(k::stats::Encrypted: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::Epoch) { match v { k::stats::Epoch { number: f0, start: f1, n: f2, leader: f3, protocol: f4, members: f5, is_complete: f6, asked: f7, settled: f8, .. } => { let _: &i64 = f0; let _: &i64 = f1; let _: &u32 = f2; let _: &std::option::Option<usize> = f3; let _: &std::option::Option<std::boxed::Box<str>> = f4; let _: &std::vec::Vec<usize> = f5; let _: &bool = f6; let _: &std::option::Option<i64> = f7; let _: &std::option::Option<i64> = f8; } } } };
implements!(k::stats::Epoch: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(a0: &k::stats::Epoch) { std::mem::forget::<std::option::Option<i64>>(<k::stats::Epoch>::took(a0)) } };
const _: () = { fn f(v: &k::stats::Event) { match v { k::stats::Event { time: f0, n: f1, member: f2, what: f3 } => { let _: &i64 = f0; let _: &u32 = f1; let _: &std::option::Option<usize> = f2; let _: &k::stats::What = f3; } } } };
implements!(k::stats::Event: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::Failure) { match v { k::stats::Failure { api: f0, code: f1, count: f2, last: f3, last_time: f4 } => { let _: &i16 = f0; let _: &i16 = f1; let _: &u64 = f2; let _: &u32 = f3; let _: &i64 = f4; } } } };
implements!(k::stats::Failure: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::Fault) { match v { k::stats::Fault { time: f0, n: f1, epoch: f2, topic: f3, partition: f4, trouble: f5 } => { let _: &i64 = f0; let _: &u32 = f1; let _: &i64 = f2; let _: &std::boxed::Box<str> = f3; let _: &i32 = f4; let _: &k::stats::Trouble = f5; } } } };
implements!(k::stats::Fault: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::Group) { match v { k::stats::Group { id: f0, kind: f1, protocol_type: f2, coordinators: f3, members: f4, epochs: f5, events: f6, heartbeats: f7, commits: f8, offset_fetches: f9 } => { let _: &std::boxed::Box<str> = f0; let _: &std::option::Option<k::stats::GroupKind> = f1; let _: &std::option::Option<std::boxed::Box<str>> = f2; let _: &std::vec::Vec<k::stats::Coordinator> = f3; let _: &std::vec::Vec<k::stats::Member> = f4; let _: &std::vec::Vec<k::stats::Epoch> = f5; let _: &std::vec::Vec<k::stats::Event> = f6; let _: &u64 = f7; let _: &u64 = f8; let _: &u64 = f9; } } } };
implements!(k::stats::Group: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(a0: &k::stats::Group) { std::mem::forget::<i64>(<k::stats::Group>::rebalancing(a0)) } };
const _: () = { fn f(v: &k::stats::GroupKind) { match v { k::stats::GroupKind::Classic => {} k::stats::GroupKind::Consumer => {} k::stats::GroupKind::Share => {} k::stats::GroupKind::Streams => {} } } };
implements!(k::stats::GroupKind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::stats::GroupKind) { std::mem::forget::<&'static str>(<k::stats::GroupKind>::name(a0)) } };
use k::stats::Keep as _;
const _: () = { fn f(v: &k::stats::Key) { match v { k::stats::Key::Api { key: f0, version: f1 } => { let _: &i16 = f0; let _: &i16 = f1; } k::stats::Key::SaslToken => {} k::stats::Key::Orphan => {} k::stats::Key::Client { client_id: f0, software: f1 } => { let _: &std::option::Option<std::boxed::Box<str>> = f0; let _: &std::option::Option<k::stats::Software> = f1; } k::stats::Key::Topic { 0: f0 } => { let _: &std::boxed::Box<str> = f0; } k::stats::Key::Partition { 0: f0, 1: f1 } => { let _: &std::boxed::Box<str> = f0; let _: &i32 = f1; } k::stats::Key::Connection { 0: f0 } => { let _: &u32 = f0; } k::stats::Key::Server { 0: f0 } => { let _: &k::flow::Endpoint = f0; } k::stats::Key::Error { code: f0, api: f1 } => { let _: &i16 = f0; let _: &std::option::Option<i16> = f1; } k::stats::Key::Time { 0: f0 } => { let _: &i64 = f0; } } } };
implements!(k::stats::Key: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f(v: &k::stats::Latencies) { match v { k::stats::Latencies { .. } => { } } } };
implements!(k::stats::Latencies: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::stats::Latencies, a1: i64) { std::mem::forget::<()>(<k::stats::Latencies>::add(a0, a1)) } };
const _: () = { fn f(a0: &k::stats::Latencies) { std::mem::forget::<u64>(<k::stats::Latencies>::n_backwards(a0)) } };
const _: () = { fn f(a0: &k::stats::Latencies) { std::mem::forget::<std::option::Option<k::stats::Quantiles>>(<k::stats::Latencies>::quantiles(a0)) } };
const _: () = { fn f(v: &k::stats::Member) { match v { k::stats::Member { id: f0, client_id: f1, instance_id: f2, host: f3, session_timeout_ms: f4, topics: f5, first: f6, last: f7, left: f8, .. } => { let _: &std::boxed::Box<str> = f0; let _: &std::option::Option<std::boxed::Box<str>> = f1; let _: &std::option::Option<std::boxed::Box<str>> = f2; let _: &std::option::Option<std::net::IpAddr> = f3; let _: &std::option::Option<i64> = f4; let _: &std::vec::Vec<std::boxed::Box<str>> = f5; let _: &i64 = f6; let _: &i64 = f7; let _: &std::option::Option<i64> = f8; } } } };
implements!(k::stats::Member: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::Outcome) { match v { k::stats::Outcome::Open => {} k::stats::Outcome::Ending => {} k::stats::Outcome::Committed => {} k::stats::Outcome::Aborted => {} k::stats::Outcome::Fenced => {} k::stats::Outcome::Replaced => {} k::stats::Outcome::Unknown => {} } } };
implements!(k::stats::Outcome: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::stats::Outcome) { std::mem::forget::<&'static str>(<k::stats::Outcome>::name(a0)) } };
const _: () = { fn f(v: &k::stats::Producer) { match v { k::stats::Producer { producer_id: f0, transactional_id: f1, clients: f2, sequences: f3, faults: f4, markers: f5 } => { let _: &i64 = f0; let _: &std::option::Option<std::boxed::Box<str>> = f1; let _: &std::collections::BTreeSet<std::boxed::Box<str>> = f2; let _: &std::vec::Vec<k::stats::Sequence> = f3; let _: &std::vec::Vec<k::stats::Fault> = f4; let _: &u64 = f5; } } } };
implements!(k::stats::Producer: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::Quantiles) { match v { k::stats::Quantiles { count: f0, p50: f1, p90: f2, p99: f3, max: f4, exact: f5 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &u64 = f3; let _: &u64 = f4; let _: &bool = f5; } } } };
implements!(k::stats::Quantiles: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::Row) { match v { k::stats::Row { key: f0, tally: f1, record_bytes: f2, hosts: f3, ends: f4, node: f5 } => { let _: &k::stats::Key = f0; let _: &k::stats::Tally = f1; let _: &u64 = f2; let _: &std::collections::BTreeSet<std::net::IpAddr> = f3; let _: &std::option::Option<(k::flow::Endpoint,k::flow::Endpoint,)> = f4; let _: &std::option::Option<i32> = f5; } } } };
implements!(k::stats::Row: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::stats::SegmentStats) { match v { k::stats::SegmentStats { batches: f0, bytes: f1, records: f2, uncounted: f3, offsets: f4, missing: f5, times: f6, codecs: f7, magics: f8, control: f9, transactional: f10, producers: f11, malformed: f12, preallocated: f13 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &u64 = f3; let _: &std::option::Option<(i64,i64,)> = f4; let _: &u64 = f5; let _: &std::option::Option<(i64,i64,)> = f6; let _: &std::collections::BTreeMap<i16, k::stats::CodecShare> = f7; let _: &std::collections::BTreeSet<i8> = f8; let _: &u64 = f9; let _: &u64 = f10; let _: &std::collections::BTreeSet<i64> = f11; let _: &u64 = f12; let _: &u64 = f13; } } } };
implements!(k::stats::SegmentStats: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::Sequence) { match v { k::stats::Sequence { epoch: f0, topic: f1, partition: f2, first: f3, last: f4, batches: f5, records: f6 } => { let _: &i64 = f0; let _: &std::boxed::Box<str> = f1; let _: &i32 = f2; let _: &i32 = f3; let _: &i32 = f4; let _: &u64 = f5; let _: &u64 = f6; } } } };
implements!(k::stats::Sequence: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::Share) { match v { k::stats::Share::Topic { 0: f0 } => { let _: &std::boxed::Box<str> = f0; } k::stats::Share::Subtopology { id: f0, task: f1 } => { let _: &std::boxed::Box<str> = f0; let _: &k::stats::Task = f1; } } } };
implements!(k::stats::Share: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::Software) { match v { k::stats::Software { name: f0, version: f1 } => { let _: &std::boxed::Box<str> = f0; let _: &std::boxed::Box<str> = f1; } } } };
implements!(k::stats::Software: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f(v: &k::stats::Sort) { match v { k::stats::Sort::Exchanges => {} k::stats::Sort::Bytes => {} k::stats::Sort::Latency => {} k::stats::Sort::Errors => {} } } };
implements!(k::stats::Sort: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::Stats) { match v { k::stats::Stats { total: f0, span: f1, n_connections: f2, tables: f3 } => { let _: &k::stats::Tally = f0; let _: &std::option::Option<(i64,i64,)> = f1; let _: &usize = f2; let _: &std::vec::Vec<k::stats::Table> = f3; } } } };
implements!(k::stats::Stats: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::stats::Table) { match v { k::stats::Table { by: f0, rows: f1, width: f2 } => { let _: &k::stats::By = f0; let _: &std::vec::Vec<k::stats::Row> = f1; let _: &i64 = f2; } } } };
implements!(k::stats::Table: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::stats::Tally) { match v { k::stats::Tally { exchanges: f0, request_bytes: f1, response_bytes: f2, produced: f3, fetched: f4, unanswered: f5, errors: f6, malformed: f7, first: f8, last: f9, latency: f10 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &u64 = f3; let _: &u64 = f4; let _: &u64 = f5; let _: &u64 = f6; let _: &u64 = f7; let _: &u32 = f8; let _: &u32 = f9; let _: &k::stats::Latencies = f10; } } } };
implements!(k::stats::Tally: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &k::stats::Tally) { std::mem::forget::<u64>(<k::stats::Tally>::bytes(a0)) } };
const _: () = { fn f(v: &k::stats::Task) { match v { k::stats::Task::Active => {} k::stats::Task::Standby => {} k::stats::Task::Warmup => {} } } };
implements!(k::stats::Task: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::stats::Task) { std::mem::forget::<&'static str>(<k::stats::Task>::name(a0)) } };
const _: () = { fn f(v: &k::stats::Transaction) { match v { k::stats::Transaction { producer_id: f0, epoch: f1, begun: f2, ended: f3, first: f4, last: f5, partitions: f6, groups: f7, batches: f8, records: f9, outcome: f10 } => { let _: &i64 = f0; let _: &i64 = f1; let _: &std::option::Option<i64> = f2; let _: &std::option::Option<i64> = f3; let _: &u32 = f4; let _: &u32 = f5; let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f6; let _: &std::collections::BTreeSet<std::boxed::Box<str>> = f7; let _: &u64 = f8; let _: &u64 = f9; let _: &k::stats::Outcome = f10; } } } };
implements!(k::stats::Transaction: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(a0: &k::stats::Transaction) { std::mem::forget::<std::option::Option<i64>>(<k::stats::Transaction>::duration(a0)) } };
const _: () = { fn f(v: &k::stats::TransactionEvent) { match v { k::stats::TransactionEvent { time: f0, n: f1, transaction: f2, what: f3 } => { let _: &i64 = f0; let _: &u32 = f1; let _: &std::option::Option<usize> = f2; let _: &k::stats::TransactionWhat = f3; } } } };
implements!(k::stats::TransactionEvent: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::TransactionWhat) { match v { k::stats::TransactionWhat::Initialised { producer_id: f0, epoch: f1 } => { let _: &i64 = f0; let _: &i64 = f1; } k::stats::TransactionWhat::Partitions { 0: f0 } => { let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f0; } k::stats::TransactionWhat::Group { 0: f0 } => { let _: &std::boxed::Box<str> = f0; } k::stats::TransactionWhat::Offsets { group: f0, partitions: f1 } => { let _: &std::boxed::Box<str> = f0; let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f1; } k::stats::TransactionWhat::Produced { partitions: f0, batches: f1, records: f2, requests: f3, last_time: f4 } => { let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &u64 = f3; let _: &i64 = f4; } k::stats::TransactionWhat::Ended { commits: f0, is_answered: f1 } => { let _: &bool = f0; let _: &bool = f1; } k::stats::TransactionWhat::MarkersWritten { commits: f0, partitions: f1 } => { let _: &bool = f0; let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f1; } k::stats::TransactionWhat::MarkerFetched { commits: f0, topic: f1, partition: f2, offset: f3 } => { let _: &bool = f0; let _: &std::boxed::Box<str> = f1; let _: &i32 = f2; let _: &i64 = f3; } k::stats::TransactionWhat::Failed { 0: f0 } => { let _: &k::stats::Failure = f0; } } } };
implements!(k::stats::TransactionWhat: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::Transactional) { match v { k::stats::Transactional { id: f0, clients: f1, timeout_ms: f2, transactions: f3, events: f4, .. } => { let _: &std::boxed::Box<str> = f0; let _: &std::collections::BTreeSet<std::boxed::Box<str>> = f1; let _: &std::option::Option<i64> = f2; let _: &std::vec::Vec<k::stats::Transaction> = f3; let _: &std::vec::Vec<k::stats::TransactionEvent> = f4; } } } };
implements!(k::stats::Transactional: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::Transactions) { match v { k::stats::Transactions { ids: f0, producers: f1 } => { let _: &std::vec::Vec<k::stats::Transactional> = f0; let _: &std::vec::Vec<k::stats::Producer> = f1; } } } };
implements!(k::stats::Transactions: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(v: &k::stats::Trouble) { match v { k::stats::Trouble::Gap { expected: f0, found: f1 } => { let _: &i32 = f0; let _: &i32 = f1; } k::stats::Trouble::Again { first: f0, last: f1 } => { let _: &i32 = f0; let _: &i32 = f1; } k::stats::Trouble::Refused { code: f0 } => { let _: &i16 = f0; } } } };
implements!(k::stats::Trouble: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::What) { match v { k::stats::What::Named => {} k::stats::What::Asked { reason: f0 } => { let _: &std::option::Option<std::boxed::Box<str>> = f0; } k::stats::What::Waits => {} k::stats::What::Joined { epoch: f0, is_leader: f1, waited: f2, reason: f3, assignment: f4 } => { let _: &i64 = f0; let _: &bool = f1; let _: &i64 = f2; let _: &std::option::Option<std::boxed::Box<str>> = f3; let _: &std::option::Option<std::vec::Vec<k::stats::Assigned>> = f4; } k::stats::What::Began { epoch: f0 } => { let _: &usize = f0; } k::stats::What::Assigned { epoch: f0, assignment: f1 } => { let _: &i64 = f0; let _: &std::option::Option<std::vec::Vec<k::stats::Assigned>> = f1; } k::stats::What::AssignedNothing { epoch: f0 } => { let _: &i64 = f0; } k::stats::What::Moved { from: f0, to: f1, assignment: f2 } => { let _: &std::option::Option<i64> = f0; let _: &i64 = f1; let _: &std::option::Option<std::vec::Vec<k::stats::Assigned>> = f2; } k::stats::What::Left { reason: f0, comes_back: f1 } => { let _: &std::option::Option<std::boxed::Box<str>> = f0; let _: &bool = f1; } k::stats::What::Gone { since: f0, timeout_ms: f1 } => { let _: &i64 = f0; let _: &std::option::Option<i64> = f1; } k::stats::What::Failed { 0: f0 } => { let _: &k::stats::Failure = f0; } } } };
implements!(k::stats::What: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f(a0: &k::session::Index) { std::mem::forget::<std::vec::Vec<k::stats::Encrypted>>(k::stats::encrypted(a0)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::Keep<'_>) { std::mem::forget::<std::vec::Vec<k::stats::Group>>(k::stats::groups(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Exchange) { std::mem::forget::<bool>(k::stats::is_unanswered(a0)) } };
const _: () = { fn f(a0: &k::capture::Plain) { std::mem::forget::<k::stats::SegmentStats>(k::stats::segment_stats(a0)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::Keep<'_>) { std::mem::forget::<std::collections::HashMap<u32, k::stats::Software>>(k::stats::software(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::Keep<'_>, a3: &[k::stats::By], a4: k::stats::Sort, a5: usize) { std::mem::forget::<k::stats::Stats>(k::stats::stats(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &k::session::Index, a1: k::stats::Keep<'_>) { std::mem::forget::<std::option::Option<std::string::String>>(k::stats::timeline_caveat(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::Keep<'_>) { std::mem::forget::<k::stats::Transactions>(k::stats::transactions(a0, a1, a2)) } };
use k::tls::Alert as _;
const _: () = { fn f(v: &k::tls::BadLine) { match v { k::tls::BadLine { line: f0, fault: f1 } => { let _: &u64 = f0; let _: &k::tls::Fault = f1; } } } };
implements!(k::tls::BadLine: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tls::Event) { match v { k::tls::Event::Data { from: f0, record: f1, plain: f2 } => { let _: &k::tls::Peer = f0; let _: &std::ops::Range<u64> = f1; let _: &std::ops::Range<usize> = f2; } k::tls::Event::Lost { from: f0, len: f1 } => { let _: &k::tls::Peer = f0; let _: &std::option::Option<u64> = f1; } k::tls::Event::Alert { from: f0, alert: f1 } => { let _: &k::tls::Peer = f0; let _: &k::session::Alert = f1; } } } };
implements!(k::tls::Event: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tls::Fault) { match v { k::tls::Fault::Words { found: f0 } => { let _: &usize = f0; } k::tls::Fault::Random { found: f0 } => { let _: &usize = f0; } k::tls::Fault::Secret { label: f0, found: f1, expected: f2 } => { let _: &&'static str = f0; let _: &usize = f1; let _: &&'static str = f2; } k::tls::Fault::Digit { column: f0 } => { let _: &usize = f0; } } } };
implements!(k::tls::Fault: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f(v: &k::tls::KeyLog) { match v { k::tls::KeyLog { .. } => { } } } };
implements!(k::tls::KeyLog: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::default::Default + std::fmt::Debug);
const _: () = { fn f() { std::mem::forget::<k::tls::KeyLog>(<k::tls::KeyLog>::new()) } };
const _: () = { fn f(a0: &mut k::tls::KeyLog, a1: &[u8]) { std::mem::forget::<()>(<k::tls::KeyLog>::extend(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tls::KeyLog) { std::mem::forget::<()>(<k::tls::KeyLog>::end(a0)) } };
const _: () = { fn f(a0: &k::tls::KeyLog) { std::mem::forget::<usize>(<k::tls::KeyLog>::n_sessions(a0)) } };
const _: () = { fn f(a0: &k::tls::KeyLog) { std::mem::forget::<u64>(<k::tls::KeyLog>::n_lines(a0)) } };
const _: () = { fn f(a0: &k::tls::KeyLog) { std::mem::forget::<(&[k::tls::BadLine],u64,)>(<k::tls::KeyLog>::bad_lines(a0)) } };
const _: () = { fn f(a0: &k::tls::KeyLog, a1: &[u8; 32]) { std::mem::forget::<bool>(<k::tls::KeyLog>::has(a0, a1)) } };
const _: () = { fn f() { let _: usize = k::tls::LEAD; } };
const _: () = { fn f(v: &k::tls::Label) { match v { k::tls::Label::Master => {} k::tls::Label::ClientHandshake => {} k::tls::Label::ServerHandshake => {} k::tls::Label::ClientTraffic => {} k::tls::Label::ServerTraffic => {} } } };
implements!(k::tls::Label: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::tls::Output) { match v { k::tls::Output { events: f0, plain: f1 } => { let _: &std::vec::Vec<k::tls::Event> = f0; let _: &std::vec::Vec<u8> = f1; } } } };
implements!(k::tls::Output: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::tls::Output) { std::mem::forget::<()>(<k::tls::Output>::clear(a0)) } };
const _: () = { fn f(v: &k::tls::Peer) { match v { k::tls::Peer::Client => {} k::tls::Peer::Server => {} } } };
implements!(k::tls::Peer: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(a0: k::tls::Peer) { std::mem::forget::<k::tls::Peer>(<k::tls::Peer>::other(a0)) } };
use k::tls::Refusal as _;
const _: () = { fn f(v: &k::tls::Start) { match v { k::tls::Start::Hello { 0: f0 } => { let _: &k::tls::Peer = f0; } k::tls::Start::Cut => {} k::tls::Start::Other => {} } } };
implements!(k::tls::Start: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<k::tls::Start>(<k::tls::Start>::of(a0)) } };
use k::tls::Suite as _;
const _: () = { fn f(v: &k::tls::Tls) { match v { k::tls::Tls { .. } => { } } } };
implements!(k::tls::Tls: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::default::Default);
const _: () = { fn f() { std::mem::forget::<k::tls::Tls>(<k::tls::Tls>::new()) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<&[u8; 32]>>(<k::tls::Tls>::client_random(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<&str>>(<k::tls::Tls>::server_name(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<(k::session::Version,k::session::Suite,)>>(<k::tls::Tls>::chosen(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<(k::session::Version,k::session::Suite,)>>(<k::tls::Tls>::opened(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<k::session::Refusal>>(<k::tls::Tls>::refusal(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<u64>(<k::tls::Tls>::at(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<()>(<k::tls::Tls>::joined(a0, a1)) } };
const _: () = { fn f(a0: &k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<bool>(<k::tls::Tls>::waits(a0, a1)) } };
const _: () = { fn f(a0: &k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<bool>(<k::tls::Tls>::is_due(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tls::Tls, a1: k::tls::Peer, a2: bool, a3: &k::tls::KeyLog, a4: &mut k::tls::Output) { std::mem::forget::<()>(<k::tls::Tls>::resume(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<bool>(<k::tls::Tls>::is_untold(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tls::Tls, a1: k::tls::Peer, a2: &[u8], a3: &k::tls::KeyLog, a4: &mut k::tls::Output) { std::mem::forget::<()>(<k::tls::Tls>::push(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut k::tls::Tls, a1: k::tls::Peer, a2: u64, a3: &k::tls::KeyLog, a4: &mut k::tls::Output) { std::mem::forget::<()>(<k::tls::Tls>::lost(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut k::tls::Tls) { std::mem::forget::<()>(<k::tls::Tls>::finish(a0)) } };
use k::tls::Version as _;
const _: () = { fn f(v: &k::tree::Buffer) { match v { k::tree::Buffer { bytes: f0, source: f1, .. } => { let _: &std::sync::Arc<std::vec::Vec<u8>> = f0; let _: &std::option::Option<k::wire::Span> = f1; } } } };
implements!(k::tree::Buffer: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::tree::Builder) { match v { k::tree::Builder { .. } => { } } } };
implements!(k::tree::Builder: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + k::event::Sink);
const _: () = { fn f(a0: std::vec::Vec<u8>) { std::mem::forget::<k::tree::Builder>(<k::tree::Builder>::new(a0)) } };
const _: () = { fn f<T: >(a0: std::vec::Vec<u8>, a1: impl std::ops::FnOnce(&[u8], &mut k::tree::Builder) -> T) { std::mem::forget::<(k::tree::Tree,T,)>(<k::tree::Builder>::build(a0, a1)) } };
const _: () = { fn f(a0: std::sync::Arc<k::explain::Cluster>) { std::mem::forget::<k::tree::Builder>(<k::tree::Builder>::knowing(a0)) } };
const _: () = { fn f<T: >(a0: k::tree::Builder, a1: std::vec::Vec<u8>, a2: impl std::ops::FnOnce(&[u8], &mut k::tree::Builder) -> T) { std::mem::forget::<(k::tree::Tree,T,)>(<k::tree::Builder>::decode(a0, a1, a2)) } };
const _: () = { fn f(a0: k::tree::Builder) { std::mem::forget::<k::tree::Tree>(<k::tree::Builder>::finish(a0)) } };
const _: () = { fn f(v: &k::tree::Found) { match v { k::tree::Found { problem: f0, node: f1 } => { let _: &k::event::Problem = f0; let _: &k::tree::NodeId = f1; } } } };
implements!(k::tree::Found: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::tree::NodeId) { match v { k::tree::NodeId { .. } => { } } } };
implements!(k::tree::NodeId: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f() { let _: k::tree::NodeId = <k::tree::NodeId>::ROOT; } };
const _: () = { fn f(a0: k::tree::NodeId) { std::mem::forget::<usize>(<k::tree::NodeId>::idx(a0)) } };
const _: () = { fn f(v: &k::tree::Secrecy) { match v { k::tree::Secrecy::Hide => {} k::tree::Secrecy::Show => {} } } };
implements!(k::tree::Secrecy: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tree::Tree) { match v { k::tree::Tree { .. } => { } } } };
implements!(k::tree::Tree: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<std::string::String>(<k::tree::Tree>::path(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: &k::tree::Found) { std::mem::forget::<std::string::String>(<k::tree::Tree>::problem_path(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<usize>(<k::tree::Tree>::len(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<bool>(<k::tree::Tree>::is_empty(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { yields::<k::tree::NodeId>(<k::tree::Tree>::nodes(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::BufferId) { yields::<k::tree::NodeId>(<k::tree::Tree>::nodes_in(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<std::option::Option<&k::event::Node>>(<k::tree::Tree>::node(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<k::wire::Span>(<k::tree::Tree>::span(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<std::option::Option<k::event::Value<'_>>>(<k::tree::Tree>::value(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<std::option::Option<k::tree::NodeId>>(<k::tree::Tree>::parent(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { yields::<k::tree::NodeId>(<k::tree::Tree>::children(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<std::option::Option<k::tree::NodeId>>(<k::tree::Tree>::after(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<usize>(<k::tree::Tree>::depth(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::BufferId, a2: usize) { std::mem::forget::<std::option::Option<k::tree::NodeId>>(<k::tree::Tree>::at(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<&[k::tree::Buffer]>(<k::tree::Tree>::buffers(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::Span) { std::mem::forget::<&[u8]>(<k::tree::Tree>::bytes(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<&[u8]>(<k::tree::Tree>::content(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tree::Tree, a1: k::tree::Secrecy) { std::mem::forget::<()>(<k::tree::Tree>::set_secrecy(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<&[k::wire::Span]>(<k::tree::Tree>::hidden(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::BufferId, a2: usize) { std::mem::forget::<bool>(<k::tree::Tree>::hides(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId) { std::mem::forget::<bool>(<k::tree::Tree>::is_hidden(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::BufferId, a2: usize) { std::mem::forget::<std::option::Option<k::wire::Span>>(<k::tree::Tree>::hole_at(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::Span) { std::mem::forget::<bool>(<k::tree::Tree>::lacks(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<bool>(<k::tree::Tree>::has_holes(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<k::explain::Known<'_>>(<k::tree::Tree>::known(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<&[k::tree::Found]>(<k::tree::Tree>::problems(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<bool>(<k::tree::Tree>::has_errors(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<bool>(<k::tree::Tree>::is_doubtful(a0)) } };
const _: () = { fn f(a0: &mut k::tree::Tree, a1: k::event::Problem) { std::mem::forget::<()>(<k::tree::Tree>::add_problem(a0, a1)) } };
const _: () = { fn f(v: &k::tui::App) { match v { k::tui::App { .. } => { } } } };
implements!(k::tui::App: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: std::string::String, a1: u16, a2: u16, a3: bool) { std::mem::forget::<k::tui::App>(<k::tui::App>::new(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: k::tui::App, a1: k::tui::Config, a2: k::tui::Theme) { std::mem::forget::<k::tui::App>(<k::tui::App>::configured(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tui::App) { std::mem::forget::<bool>(<k::tui::App>::is_indexing(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::Bookmarks) { std::mem::forget::<()>(<k::tui::App>::remember(a0, a1)) } };
const _: () = { fn f(a0: &k::tui::App) { std::mem::forget::<&k::tui::Bookmarks>(<k::tui::App>::bookmarks(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::Memory) { std::mem::forget::<()>(<k::tui::App>::recall(a0, a1)) } };
const _: () = { fn f(a0: &k::tui::App) { std::mem::forget::<&k::tui::Memory>(<k::tui::App>::memory(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App) { std::mem::forget::<bool>(<k::tui::App>::has_typed(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: impl std::convert::Into<std::string::String>) { std::mem::forget::<()>(<k::tui::App>::say(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::View) { std::mem::forget::<k::tui::Effect>(<k::tui::App>::begin_with(a0, a1)) } };
const _: () = { fn f(a0: &k::tui::App) { std::mem::forget::<(usize,std::vec::Vec<usize>,)>(<k::tui::App>::wanted_rows(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: std::string::String, a2: usize) { std::mem::forget::<()>(<k::tui::App>::name_file(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::Msg) { std::mem::forget::<k::tui::Effect>(<k::tui::App>::update(a0, a1)) } };
const _: () = { fn f(v: &k::tui::Bare) { match v { k::tui::Bare => {} } } };
implements!(k::tui::Bare: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + k::tui::Exchanges);
const _: () = { fn f(v: &k::tui::Bookmarks) { match v { k::tui::Bookmarks { .. } => { } } } };
implements!(k::tui::Bookmarks: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::path::PathBuf>(<k::tui::Bookmarks>::file(a0)) } };
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::io::Result<k::tui::Bookmarks>>(<k::tui::Bookmarks>::read(a0)) } };
const _: () = { fn f(a0: &k::tui::Bookmarks, a1: &std::path::Path) { std::mem::forget::<std::io::Result<()>>(<k::tui::Bookmarks>::write(a0, a1)) } };
const _: () = { fn f(a0: &k::tui::Bookmarks, a1: usize) { std::mem::forget::<std::option::Option<&str>>(<k::tui::Bookmarks>::note(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tui::Bookmarks, a1: usize, a2: std::string::String) { std::mem::forget::<()>(<k::tui::Bookmarks>::set(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::tui::Bookmarks, a1: usize) { std::mem::forget::<bool>(<k::tui::Bookmarks>::remove(a0, a1)) } };
const _: () = { fn f(a0: &k::tui::Bookmarks) { yields::<usize>(<k::tui::Bookmarks>::all(a0)) } };
const _: () = { fn f(v: &k::tui::Chosen) { match v { k::tui::Chosen { members: f0, examined: f1, done: f2 } => { let _: &std::sync::Arc<std::vec::Vec<u32>> = f0; let _: &usize = f1; let _: &bool = f2; } } } };
implements!(k::tui::Chosen: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::Colours) { match v { k::tui::Colours::Wanted => {} k::tui::Colours::Unwanted => {} } } };
implements!(k::tui::Colours: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::Config) { match v { k::tui::Config { .. } => { } } } };
implements!(k::tui::Config: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f() { std::mem::forget::<k::tui::Config>(<k::tui::Config>::of_user()) } };
const _: () = { fn f(a0: &str, a1: &str) { std::mem::forget::<k::tui::Config>(<k::tui::Config>::read(a0, a1)) } };
const _: () = { fn f(v: &k::tui::Counted) { match v { k::tui::Counted { n_places: f0, is_cut: f1, exchanges: f2, examined: f3, done: f4 } => { let _: &usize = f0; let _: &bool = f1; let _: &std::vec::Vec<u32> = f2; let _: &usize = f3; let _: &bool = f4; } } } };
implements!(k::tui::Counted: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::Effect) { match v { k::tui::Effect::None => {} k::tui::Effect::Quit => {} k::tui::Effect::Open { idx: f0, side: f1 } => { let _: &usize = f0; let _: &k::tui::Side = f1; } k::tui::Effect::Seek { from: f0, target: f1, step: f2 } => { let _: &k::tui::From = f0; let _: &k::tui::Target = f1; let _: &k::tui::Step = f2; } k::tui::Effect::Search { from: f0, pattern: f1, step: f2 } => { let _: &k::tui::From = f0; let _: &k::tui::Pattern = f1; let _: &k::tui::Step = f2; } k::tui::Effect::SearchPasted { 0: f0 } => { let _: &k::tui::PastedSearch = f0; } k::tui::Effect::Count { pattern: f0, from: f1 } => { let _: &k::tui::Pattern = f0; let _: &usize = f1; } k::tui::Effect::Mark { idx: f0, side: f1, pattern: f2 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &k::tui::Pattern = f2; } k::tui::Effect::Stop { 0: f0 } => { let _: &k::tui::Work = f0; } k::tui::Effect::Choose { query: f0, so_far: f1 } => { let _: &k::tui::Query = f0; let _: &k::tui::Chosen = f1; } k::tui::Effect::Gather => {} k::tui::Effect::List { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Effect::Fill { names: f0, exchanges: f1 } => { let _: &std::vec::Vec<std::string::String> = f0; let _: &std::vec::Vec<usize> = f1; } k::tui::Effect::Show { view: f0, members: f1, width: f2 } => { let _: &k::tui::View = f0; let _: &std::option::Option<std::sync::Arc<std::vec::Vec<u32>>> = f1; let _: &usize = f2; } k::tui::Effect::Decode { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Effect::Keep => {} k::tui::Effect::Reread { idx: f0, side: f1, bytes: f2, reading: f3 } => { let _: &std::option::Option<usize> = f0; let _: &k::tui::Side = f1; let _: &std::sync::Arc<std::vec::Vec<u8>> = f2; let _: &k::session::Reading = f3; } k::tui::Effect::Copy { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Effect::Save { 0: f0 } => { let _: &k::tui::Saving = f0; } k::tui::Effect::Suspend => {} } } };
implements!(k::tui::Effect: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f(v: &k::tui::Ended) { match v { k::tui::Ended::Quit => {} k::tui::Ended::Signal { 0: f0 } => { let _: &i32 = f0; } } } };
implements!(k::tui::Ended: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { #[derive(Debug)] struct T; impl k::tui::Exchanges<> for T {
    fn status(self: &Self) -> k::tui::Status { loop {} }
    fn row(self: &Self, idx: usize) -> std::option::Option<k::tui::Row> { loop {} }
    fn reread(self: &Self, idx: std::option::Option<usize>, side: k::tui::Side, bytes: &[u8], reading: &k::session::Reading) -> std::option::Option<k::tui::Page> { loop {} }
    fn title(self: &Self) -> std::string::String { loop {} }
    fn view(self: &Self, view: &k::tui::View, members: std::option::Option<&std::vec::Vec<u32>>, width: usize, stop: &dyn std::ops::Fn() -> bool, looked: &mut dyn std::ops::FnMut(usize)) -> k::tui::Text { loop {} }
    fn pasted(self: &Self, text: &str) -> std::result::Result<std::vec::Vec<k::tui::Page>, std::string::String> { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::tui::Exchanges<> for T {
    fn status(self: &Self) -> k::tui::Status { loop {} }
    fn row(self: &Self, idx: usize) -> std::option::Option<k::tui::Row> { loop {} }
    fn message(self: &Self, _idx: usize, _side: k::tui::Side) -> std::option::Option<k::tui::Page> { loop {} }
    fn reread(self: &Self, idx: std::option::Option<usize>, side: k::tui::Side, bytes: &[u8], reading: &k::session::Reading) -> std::option::Option<k::tui::Page> { loop {} }
    fn title(self: &Self) -> std::string::String { loop {} }
    fn seek(self: &Self, _from: &k::tui::From, _target: k::tui::Target, _step: k::tui::Step, _stop: &dyn std::ops::Fn() -> bool) -> std::option::Option<(usize,k::tui::Side,)> { loop {} }
    fn absence(self: &Self, target: k::tui::Target, _stop: &dyn std::ops::Fn() -> bool) -> std::string::String { loop {} }
    fn search(self: &Self, _from: &k::tui::From, _pattern: &k::tui::Pattern, _step: k::tui::Step, _stop: &dyn std::ops::Fn() -> bool, _looked: &mut dyn std::ops::FnMut(usize)) -> std::option::Option<k::tui::Hit> { loop {} }
    fn places(self: &Self, _idx: usize, _side: k::tui::Side, _pattern: &k::tui::Pattern) -> std::vec::Vec<k::wire::Span> { loop {} }
    fn choose(self: &Self, _query: &k::tui::Query, _so_far: k::tui::Chosen, _stop: &dyn std::ops::Fn() -> bool, _found: &mut dyn std::ops::FnMut(k::tui::Chosen)) -> std::result::Result<(), k::query::Mistake> { loop {} }
    fn occurring(self: &Self, _stop: &dyn std::ops::Fn() -> bool) -> std::option::Option<k::query::Occurring> { loop {} }
    fn cells(self: &Self, _names: &[std::string::String], _exchanges: &[usize], _stop: &dyn std::ops::Fn() -> bool, _found: &mut dyn std::ops::FnMut(usize, std::vec::Vec<std::string::String>)) { loop {} }
    fn view(self: &Self, view: &k::tui::View, members: std::option::Option<&std::vec::Vec<u32>>, width: usize, stop: &dyn std::ops::Fn() -> bool, looked: &mut dyn std::ops::FnMut(usize)) -> k::tui::Text { loop {} }
    fn pasted(self: &Self, text: &str) -> std::result::Result<std::vec::Vec<k::tui::Page>, std::string::String> { loop {} }
} };
const _: () = { fn f(v: &k::tui::Existing) { match v { k::tui::Existing::Keep => {} k::tui::Existing::Replace => {} } } };
implements!(k::tui::Existing: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::From) { match v { k::tui::From { idx: f0, side: f1, byte: f2, buffer: f3, members: f4 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &usize = f2; let _: &u16 = f3; let _: &std::option::Option<std::sync::Arc<std::vec::Vec<u32>>> = f4; } } } };
implements!(k::tui::From: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::tui::From, a1: usize, a2: k::tui::Step) { std::mem::forget::<std::vec::Vec<usize>>(<k::tui::From>::around(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tui::From, a1: usize, a2: k::tui::Step) { std::mem::forget::<std::vec::Vec<usize>>(<k::tui::From>::others(a0, a1, a2)) } };
const _: () = { fn f(v: &k::tui::Hit) { match v { k::tui::Hit { idx: f0, side: f1, span: f2, nth: f3 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &k::wire::Span = f2; let _: &(usize,usize,) = f3; } } } };
implements!(k::tui::Hit: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::Link) { match v { k::tui::Link::Exchange { 0: f0 } => { let _: &usize = f0; } k::tui::Link::Trouble { 0: f0, 1: f1 } => { let _: &usize = f0; let _: &k::tui::Side = f1; } k::tui::Link::View { 0: f0 } => { let _: &k::tui::View = f0; } k::tui::Link::Filter { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Link::Narrow { 0: f0 } => { let _: &std::string::String = f0; } } } };
implements!(k::tui::Link: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'s>(v: &k::tui::Live<'s>) { match v { k::tui::Live { .. } => { } } } };
implements!(k::tui::Live<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + k::tui::Exchanges);
const _: () = { fn f<'s>(a0: &'s k::session::Session, a1: &'static k::schema::Catalogue) { std::mem::forget::<k::tui::Live<'s>>(<k::tui::Live<'s>>::new(a0, a1)) } };
const _: () = { fn f<'s>(a0: &k::tui::Live<'s>) { std::mem::forget::<()>(<k::tui::Live<'s>>::fail(a0)) } };
const _: () = { fn f(v: &k::tui::Memory) { match v { k::tui::Memory { .. } => { } } } };
implements!(k::tui::Memory: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + serde::Serialize + serde::Deserialize<'static>);
const _: () = { fn f() { std::mem::forget::<std::option::Option<std::path::PathBuf>>(<k::tui::Memory>::file()) } };
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<k::tui::Memory>(<k::tui::Memory>::read(a0)) } };
const _: () = { fn f(a0: &k::tui::Memory, a1: &std::path::Path) { std::mem::forget::<std::io::Result<()>>(<k::tui::Memory>::write(a0, a1)) } };
const _: () = { fn f(v: &k::tui::Msg) { match v { k::tui::Msg::Key { 0: f0 } => { let _: &crossterm::event::KeyEvent = f0; } k::tui::Msg::Mouse { 0: f0 } => { let _: &crossterm::event::MouseEvent = f0; } k::tui::Msg::Paste { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Msg::Resize { 0: f0, 1: f1 } => { let _: &u16 = f0; let _: &u16 = f1; } k::tui::Msg::Status { 0: f0 } => { let _: &k::tui::Status = f0; } k::tui::Msg::Opened { idx: f0, side: f1, page: f2 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &std::option::Option<std::boxed::Box<k::tui::Page>> = f2; } k::tui::Msg::Rows { first: f0, rows: f1 } => { let _: &usize = f0; let _: &std::vec::Vec<k::tui::Row> = f1; } k::tui::Msg::Sought { 0: f0, 1: f1 } => { let _: &k::tui::Target = f0; let _: &std::result::Result<(usize,k::tui::Side,), std::string::String> = f1; } k::tui::Msg::Searching { 0: f0 } => { let _: &usize = f0; } k::tui::Msg::Searched { 0: f0 } => { let _: &std::option::Option<k::tui::Hit> = f0; } k::tui::Msg::SearchedPasted { 0: f0 } => { let _: &std::option::Option<k::tui::PastedHit> = f0; } k::tui::Msg::Counted { 0: f0, 1: f1 } => { let _: &k::tui::Pattern = f0; let _: &k::tui::Counted = f1; } k::tui::Msg::Marked { idx: f0, side: f1, pattern: f2, places: f3 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &k::tui::Pattern = f2; let _: &std::vec::Vec<k::wire::Span> = f3; } k::tui::Msg::Chosen { query: f0, chosen: f1 } => { let _: &k::tui::Query = f0; let _: &k::tui::Chosen = f1; } k::tui::Msg::Occurring { 0: f0 } => { let _: &k::query::Occurring = f0; } k::tui::Msg::Listed { 0: f0, 1: f1 } => { let _: &std::string::String = f0; let _: &std::vec::Vec<std::string::String> = f1; } k::tui::Msg::Mistaken { 0: f0 } => { let _: &k::query::Mistake = f0; } k::tui::Msg::Filled { names: f0, cells: f1 } => { let _: &std::vec::Vec<std::string::String> = f0; let _: &std::vec::Vec<(usize,std::vec::Vec<std::string::String>,)> = f1; } k::tui::Msg::Showing { 0: f0, 1: f1 } => { let _: &k::tui::View = f0; let _: &usize = f1; } k::tui::Msg::Shown { 0: f0, 1: f1 } => { let _: &k::tui::View = f0; let _: &k::tui::Text = f1; } k::tui::Msg::Pasted { 0: f0 } => { let _: &std::result::Result<std::vec::Vec<k::tui::Page>, std::string::String> = f0; } k::tui::Msg::Reread { idx: f0, side: f1, bytes: f2, page: f3 } => { let _: &std::option::Option<usize> = f0; let _: &k::tui::Side = f1; let _: &std::sync::Arc<std::vec::Vec<u8>> = f2; let _: &std::option::Option<std::boxed::Box<k::tui::Page>> = f3; } k::tui::Msg::Saving { 0: f0 } => { let _: &usize = f0; } k::tui::Msg::Saved { name: f0, result: f1 } => { let _: &std::string::String = f0; let _: &std::io::Result<usize> = f1; } k::tui::Msg::Failed => {} } } };
implements!(k::tui::Msg: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug);
const _: () = { fn f(v: &k::tui::Page) { match v { k::tui::Page { tree: f0, decoded: f1, origins: f2, files: f3 } => { let _: &k::tree::Tree = f0; let _: &std::option::Option<k::decode::Decoded> = f1; let _: &std::vec::Vec<k::session::Origin> = f2; let _: &std::vec::Vec<std::string::String> = f3; } } } };
implements!(k::tui::Page: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::tui::Pane) { match v { k::tui::Pane::Exchanges => {} k::tui::Pane::Tree => {} k::tui::Pane::Grid => {} } } };
implements!(k::tui::Pane: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::tui::PastedHit) { match v { k::tui::PastedHit { .. } => { } } } };
implements!(k::tui::PastedHit: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::PastedSearch) { match v { k::tui::PastedSearch { .. } => { } } } };
implements!(k::tui::PastedSearch: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f(v: &k::tui::Pattern) { match v { k::tui::Pattern::Text { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Pattern::Bytes { 0: f0 } => { let _: &std::vec::Vec<std::option::Option<u8>> = f0; } k::tui::Pattern::Path { 0: f0 } => { let _: &std::string::String = f0; } } } };
implements!(k::tui::Pattern: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<k::tui::Pattern, std::string::String>>(<k::tui::Pattern>::parse(a0)) } };
const _: () = { fn f(a0: &k::tui::Pattern, a1: &k::tree::Tree) { std::mem::forget::<std::vec::Vec<k::wire::Span>>(<k::tui::Pattern>::places(a0, a1)) } };
const _: () = { fn f(v: &k::tui::Query) { match v { k::tui::Query { filter: f0, sort: f1 } => { let _: &std::string::String = f0; let _: &std::string::String = f1; } } } };
implements!(k::tui::Query: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::tui::Query) { std::mem::forget::<bool>(<k::tui::Query>::is_all(a0)) } };
use k::tui::Row as _;
const _: () = { fn f(v: &k::tui::Saving) { match v { k::tui::Saving { name: f0, existing: f1, .. } => { let _: &std::string::String = f0; let _: &k::tui::Existing = f1; } } } };
implements!(k::tui::Saving: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f(v: &k::tui::Setup) { match v { k::tui::Setup { colours: f0, config: f1, bookmarks: f2, memory: f3, view: f4, pasted: f5, file: f6 } => { let _: &k::tui::Colours = f0; let _: &k::tui::Config = f1; let _: &std::option::Option<std::path::PathBuf> = f2; let _: &std::option::Option<std::path::PathBuf> = f3; let _: &std::option::Option<k::tui::View> = f4; let _: &std::vec::Vec<k::tui::Page> = f5; let _: &std::option::Option<std::string::String> = f6; } } } };
implements!(k::tui::Setup: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(v: &k::tui::Side) { match v { k::tui::Side::Request => {} k::tui::Side::Response => {} } } };
implements!(k::tui::Side: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(a0: k::tui::Side) { std::mem::forget::<k::tui::Side>(<k::tui::Side>::other(a0)) } };
const _: () = { fn f(a0: k::tui::Side) { std::mem::forget::<&'static str>(<k::tui::Side>::name(a0)) } };
const _: () = { fn f(v: &k::tui::Status) { match v { k::tui::Status { len: f0, progress: f1, is_sized: f2, revision: f3, n_notes: f4, absence: f5, failure: f6 } => { let _: &usize = f0; let _: &f64 = f1; let _: &bool = f2; let _: &u64 = f3; let _: &usize = f4; let _: &std::option::Option<std::string::String> = f5; let _: &std::option::Option<std::string::String> = f6; } } } };
implements!(k::tui::Status: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq);
const _: () = { fn f(v: &k::tui::Step) { match v { k::tui::Step::Forward => {} k::tui::Step::Back => {} } } };
implements!(k::tui::Step: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::Target) { match v { k::tui::Target::Trouble => {} k::tui::Target::Error => {} k::tui::Target::Problem => {} k::tui::Target::Api => {} k::tui::Target::Connection => {} k::tui::Target::Client => {} k::tui::Target::Topic => {} k::tui::Target::CorrelationId => {} k::tui::Target::TimeOfDay { 0: f0 } => { let _: &i64 = f0; } k::tui::Target::Packet { 0: f0 } => { let _: &u64 = f0; } } } };
implements!(k::tui::Target: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::tui::Target) { std::mem::forget::<&'static str>(<k::tui::Target>::name(a0)) } };
const _: () = { fn f(v: &k::tui::Text) { match v { k::tui::Text { title: f0, lines: f1 } => { let _: &std::string::String = f0; let _: &std::vec::Vec<k::tui::TextLine> = f1; } } } };
implements!(k::tui::Text: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: impl std::convert::Into<std::string::String>, a1: &str) { std::mem::forget::<k::tui::Text>(<k::tui::Text>::new(a0, a1)) } };
const _: () = { fn f(v: &k::tui::TextLine) { match v { k::tui::TextLine { text: f0, link: f1 } => { let _: &std::string::String = f0; let _: &std::option::Option<k::tui::Link> = f1; } } } };
implements!(k::tui::TextLine: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &str) { std::mem::forget::<k::tui::TextLine>(<k::tui::TextLine>::of(a0)) } };
const _: () = { fn f(a0: impl std::convert::Into<std::string::String>, a1: k::tui::Link) { std::mem::forget::<k::tui::TextLine>(<k::tui::TextLine>::to(a0, a1)) } };
const _: () = { fn f(v: &k::tui::Theme) { match v { k::tui::Theme::Dark => {} k::tui::Theme::Light => {} k::tui::Theme::Sixteen => {} k::tui::Theme::Plain => {} } } };
implements!(k::tui::Theme: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::View) { match v { k::tui::View::Stats => {} k::tui::View::Groups => {} k::tui::View::Transactions => {} k::tui::View::Problems => {} k::tui::View::Occurrences { 0: f0, 1: f1, 2: f2 } => { let _: &k::check::Kind = f0; let _: &std::string::String = f1; let _: &std::string::String = f2; } k::tui::View::Connections => {} k::tui::View::Notes => {} k::tui::View::Apis => {} k::tui::View::Layout { 0: f0, 1: f1 } => { let _: &k::schema::ApiKey = f0; let _: &i16 = f1; } k::tui::View::Diff { 0: f0, 1: f1, 2: f2 } => { let _: &k::schema::ApiKey = f0; let _: &i16 = f1; let _: &i16 = f2; } k::tui::View::Errors => {} k::tui::View::Error { 0: f0 } => { let _: &i16 = f0; } } } };
implements!(k::tui::View: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(a0: &k::tui::View) { std::mem::forget::<bool>(<k::tui::View>::is_reference(a0)) } };
const _: () = { fn f(v: &k::tui::Work) { match v { k::tui::Work::Opening => {} k::tui::Work::Changing => {} k::tui::Work::Looking => {} k::tui::Work::Gathering => {} k::tui::Work::Listing => {} k::tui::Work::Filling => {} k::tui::Work::Marking => {} k::tui::Work::Counting => {} k::tui::Work::Saving => {} } } };
implements!(k::tui::Work: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::tui::App, a1: &mut ratatui::buffer::Buffer) { std::mem::forget::<()>(k::tui::draw(a0, a1)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: &[u8]) { std::mem::forget::<std::option::Option<std::vec::Vec<k::tui::Page>>>(k::tui::messages_in(a0, a1)) } };
const _: () = { fn f(a0: &dyn k::tui::Exchanges, a1: k::tui::Effect, a2: &dyn std::ops::Fn() -> bool, a3: &mut dyn std::ops::FnMut(k::tui::Msg)) { std::mem::forget::<()>(k::tui::perform(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &dyn k::tui::Exchanges, a1: &k::tui::Setup) { std::mem::forget::<std::io::Result<k::tui::Ended>>(k::tui::run(a0, a1)) } };
const _: () = { fn f(v: &k::wire::BufferId) { match v { k::wire::BufferId { 0: f0 } => { let _: &u16 = f0; } } } };
implements!(k::wire::BufferId: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash);
const _: () = { fn f() { let _: k::wire::BufferId = <k::wire::BufferId>::FRAME; } };
const _: () = { fn f<'a>(v: &k::wire::Cursor<'a>) { match v { k::wire::Cursor { .. } => { } } } };
implements!(k::wire::Cursor<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f<'a>(a0: &'a [u8], a1: k::wire::BufferId) { std::mem::forget::<k::wire::Cursor<'a>>(<k::wire::Cursor<'a>>::new(a0, a1)) } };
const _: () = { fn f<'a>(a0: &k::wire::Cursor<'a>) { std::mem::forget::<usize>(<k::wire::Cursor<'a>>::at(a0)) } };
const _: () = { fn f<'a>(a0: &k::wire::Cursor<'a>) { std::mem::forget::<usize>(<k::wire::Cursor<'a>>::end(a0)) } };
const _: () = { fn f<'a>(a0: &k::wire::Cursor<'a>) { std::mem::forget::<k::wire::BufferId>(<k::wire::Cursor<'a>>::buffer(a0)) } };
const _: () = { fn f<'a>(a0: &k::wire::Cursor<'a>) { std::mem::forget::<usize>(<k::wire::Cursor<'a>>::left(a0)) } };
const _: () = { fn f<'a>(a0: &k::wire::Cursor<'a>) { std::mem::forget::<&'a [u8]>(<k::wire::Cursor<'a>>::rest(a0)) } };
const _: () = { fn f<'a>(a0: &k::wire::Cursor<'a>, a1: usize) { std::mem::forget::<k::wire::Span>(<k::wire::Cursor<'a>>::since(a0, a1)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<()>(<k::wire::Cursor<'a>>::finish(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>, a1: usize) { std::mem::forget::<()>(<k::wire::Cursor<'a>>::back(a0, a1)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>, a1: usize) { std::mem::forget::<std::result::Result<k::wire::Cursor<'a>, k::wire::Fault>>(<k::wire::Cursor<'a>>::window(a0, a1)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>, a1: usize) { std::mem::forget::<std::result::Result<&'a [u8], k::wire::Fault>>(<k::wire::Cursor<'a>>::take(a0, a1)) } };
const _: () = { fn f<'a, const N: usize>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<[u8; N], k::wire::Fault>>(<k::wire::Cursor<'a>>::array(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<u8, k::wire::Fault>>(<k::wire::Cursor<'a>>::u8(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<i8, k::wire::Fault>>(<k::wire::Cursor<'a>>::i8(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<i16, k::wire::Fault>>(<k::wire::Cursor<'a>>::i16(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<u16, k::wire::Fault>>(<k::wire::Cursor<'a>>::u16(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<i32, k::wire::Fault>>(<k::wire::Cursor<'a>>::i32(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<u32, k::wire::Fault>>(<k::wire::Cursor<'a>>::u32(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<i64, k::wire::Fault>>(<k::wire::Cursor<'a>>::i64(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<f64, k::wire::Fault>>(<k::wire::Cursor<'a>>::f64(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<u32, k::wire::Fault>>(<k::wire::Cursor<'a>>::uvarint(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<u64, k::wire::Fault>>(<k::wire::Cursor<'a>>::uvarlong(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<i32, k::wire::Fault>>(<k::wire::Cursor<'a>>::varint(a0)) } };
const _: () = { fn f<'a>(a0: &mut k::wire::Cursor<'a>) { std::mem::forget::<std::result::Result<i64, k::wire::Fault>>(<k::wire::Cursor<'a>>::varlong(a0)) } };
const _: () = { fn f(v: &k::wire::Fault) { match v { k::wire::Fault::Short { needed: f0, found: f1 } => { let _: &u64 = f0; let _: &usize = f1; } k::wire::Fault::LongVarint { limit: f0 } => { let _: &usize = f0; } } } };
implements!(k::wire::Fault: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'p>(v: &k::wire::Pieces<'p>) { match v { k::wire::Pieces { .. } => { } } } };
implements!(k::wire::Pieces<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f<'p>(a0: &'p [&'p [u8]]) { std::mem::forget::<k::wire::Pieces<'p>>(<k::wire::Pieces<'p>>::new(a0)) } };
const _: () = { fn f<'p>(a0: &k::wire::Pieces<'p>) { std::mem::forget::<usize>(<k::wire::Pieces<'p>>::len(a0)) } };
const _: () = { fn f<'p>(a0: &k::wire::Pieces<'p>) { std::mem::forget::<bool>(<k::wire::Pieces<'p>>::is_empty(a0)) } };
const _: () = { fn f<'p>(a0: &mut k::wire::Pieces<'p>, a1: usize) { std::mem::forget::<std::option::Option<k::wire::Pieces<'p>>>(<k::wire::Pieces<'p>>::take(a0, a1)) } };
const _: () = { fn f<'p, const N: usize>(a0: &mut k::wire::Pieces<'p>) { std::mem::forget::<std::option::Option<[u8; N]>>(<k::wire::Pieces<'p>>::array(a0)) } };
const _: () = { fn f<'p>(a0: &mut k::wire::Pieces<'p>) { std::mem::forget::<std::option::Option<u32>>(<k::wire::Pieces<'p>>::uvarint(a0)) } };
const _: () = { fn f<'p>(a0: &k::wire::Pieces<'p>) { std::mem::forget::<std::option::Option<&'p [u8]>>(<k::wire::Pieces<'p>>::together(a0)) } };
const _: () = { fn f<'p>(a0: &k::wire::Pieces<'p>) { yields::<&'p [u8]>(<k::wire::Pieces<'p>>::slices(a0)) } };
const _: () = { fn f<'p>(a0: &k::wire::Pieces<'p>, a1: &mut [u8]) { std::mem::forget::<()>(<k::wire::Pieces<'p>>::copy_to(a0, a1)) } };
const _: () = { fn f(v: &k::wire::Span) { match v { k::wire::Span { buffer: f0, at: f1, len: f2 } => { let _: &k::wire::BufferId = f0; let _: &usize = f1; let _: &usize = f2; } } } };
implements!(k::wire::Span: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(a0: k::wire::BufferId, a1: usize, a2: usize) { std::mem::forget::<k::wire::Span>(<k::wire::Span>::new(a0, a1, a2)) } };
const _: () = { fn f(a0: k::wire::Span) { std::mem::forget::<usize>(<k::wire::Span>::end(a0)) } };
const _: () = { fn f(a0: k::wire::Span, a1: k::wire::BufferId, a2: usize) { std::mem::forget::<bool>(<k::wire::Span>::contains(a0, a1, a2)) } };
const _: () = { fn f(a0: k::wire::Span, a1: k::wire::Span) { std::mem::forget::<bool>(<k::wire::Span>::covers(a0, a1)) } };
const _: () = { fn f(a0: &[u8], a1: impl std::ops::Fn(u8) -> bool) { std::mem::forget::<bool>(k::wire::all_bytes(a0, a1)) } };
const _: () = { fn f(a0: &[u8], a1: &[u8]) { std::mem::forget::<bool>(k::wire::is_same_name(a0, a1)) } };
const _: () = { fn f<T: ?std::marker::Sized>(a0: &T) { std::mem::forget::<()>(k::wire::prefetch(a0)) } };
const _: () = { fn f<T: >(a0: &[T]) { std::mem::forget::<()>(k::wire::prefetch_behind(a0)) } };
const _: () = { fn f(a0: &[u8], a1: usize) { std::mem::forget::<()>(k::wire::prefetch_front(a0, a1)) } };
const _: () = { fn f<T: >(a0: &T) { std::mem::forget::<()>(k::wire::prefetch_later(a0)) } };
const _: () = { fn f(v: &k::DecodeOptions) { match v { k::DecodeOptions { .. } => { } } } };
implements!(k::DecodeOptions: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f() { std::mem::forget::<k::DecodeOptions>(<k::DecodeOptions>::new()) } };
const _: () = { fn f(a0: k::DecodeOptions, a1: &str, a2: i16) { std::mem::forget::<k::DecodeOptions>(<k::DecodeOptions>::response(a0, a1, a2)) } };
const _: () = { fn f(a0: k::DecodeOptions, a1: bool) { std::mem::forget::<k::DecodeOptions>(<k::DecodeOptions>::show_secrets(a0, a1)) } };
const _: () = { fn f(v: &k::Error) { match v { k::Error { .. } => { } } } };
implements!(k::Error: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::error::Error + std::fmt::Display);
const _: () = { fn f(a0: &k::Error) { std::mem::forget::<k::ErrorKind>(<k::Error>::kind(a0)) } };
const _: () = { fn f(v: &k::ErrorKind) { match v { k::ErrorKind::Capture => {} k::ErrorKind::KeyLog => {} k::ErrorKind::Filter => {} k::ErrorKind::Decode => {} _ => {} } } };
implements!(k::ErrorKind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'a>(v: &k::Exchange<'a>) { match v { k::Exchange { .. } => { } } } };
implements!(k::Exchange<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<u32>(<k::Exchange<'_>>::number(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::time::SystemTime>(<k::Exchange<'_>>::time(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::option::Option<(std::net::SocketAddr,std::net::SocketAddr,)>>(<k::Exchange<'_>>::addresses(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::option::Option<&'static str>>(<k::Exchange<'_>>::api(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::option::Option<i16>>(<k::Exchange<'_>>::version(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::option::Option<std::string::String>>(<k::Exchange<'_>>::client_id(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::vec::Vec<std::string::String>>(<k::Exchange<'_>>::topics(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::vec::Vec<std::string::String>>(<k::Exchange<'_>>::errors(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::option::Option<std::time::Duration>>(<k::Exchange<'_>>::latency(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::option::Option<k::Message>>(<k::Exchange<'_>>::request(a0)) } };
const _: () = { fn f(a0: &k::Exchange<'_>) { std::mem::forget::<std::option::Option<k::Message>>(<k::Exchange<'_>>::response(a0)) } };
const _: () = { fn f<'a>(v: &k::Field<'a>) { match v { k::Field { .. } => { } } } };
implements!(k::Field<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f<'a>(a0: &k::Field<'a>) { std::mem::forget::<&'a str>(<k::Field<'a>>::name(a0)) } };
const _: () = { fn f<'a>(a0: &k::Field<'a>) { std::mem::forget::<std::string::String>(<k::Field<'a>>::path(a0)) } };
const _: () = { fn f<'a>(a0: &k::Field<'a>) { std::mem::forget::<std::option::Option<std::ops::Range<usize>>>(<k::Field<'a>>::span(a0)) } };
const _: () = { fn f<'a>(a0: &k::Field<'a>) { std::mem::forget::<std::option::Option<k::Value<'a>>>(<k::Field<'a>>::value(a0)) } };
const _: () = { fn f<'a>(a0: &k::Field<'a>) { yields::<k::Field<'a>>(<k::Field<'a>>::children(a0)) } };
const _: () = { fn f(v: &k::Filter) { match v { k::Filter { .. } => { } } } };
implements!(k::Filter: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug);
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<k::Filter, k::Error>>(<k::Filter>::parse(a0)) } };
const _: () = { fn f(v: &k::Message) { match v { k::Message { .. } => { } } } };
implements!(k::Message: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Display + std::fmt::Debug);
const _: () = { fn f(a0: &k::Message) { std::mem::forget::<std::option::Option<&'static str>>(<k::Message>::api(a0)) } };
const _: () = { fn f(a0: &k::Message) { std::mem::forget::<std::option::Option<i16>>(<k::Message>::version(a0)) } };
const _: () = { fn f(a0: &k::Message) { std::mem::forget::<std::option::Option<i32>>(<k::Message>::correlation_id(a0)) } };
const _: () = { fn f(a0: &k::Message) { yields::<k::Field<'_>>(<k::Message>::fields(a0)) } };
const _: () = { fn f(a0: &k::Message, a1: &str) { std::mem::forget::<std::option::Option<k::Field<'_>>>(<k::Message>::field(a0, a1)) } };
const _: () = { fn f(a0: &k::Message) { std::mem::forget::<std::vec::Vec<k::Problem>>(<k::Message>::problems(a0)) } };
const _: () = { fn f(a0: &k::Message) { std::mem::forget::<std::borrow::Cow<'_, [u8]>>(<k::Message>::bytes(a0)) } };
const _: () = { fn f(a0: &k::Message) { std::mem::forget::<serde_json::Value>(<k::Message>::to_json(a0)) } };
const _: () = { fn f(v: &k::OpenOptions) { match v { k::OpenOptions { .. } => { } } } };
implements!(k::OpenOptions: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f() { std::mem::forget::<k::OpenOptions>(<k::OpenOptions>::new()) } };
const _: () = { fn f(a0: k::OpenOptions, a1: u16) { std::mem::forget::<k::OpenOptions>(<k::OpenOptions>::port(a0, a1)) } };
const _: () = { fn f(a0: k::OpenOptions, a1: impl std::convert::Into<std::path::PathBuf>) { std::mem::forget::<k::OpenOptions>(<k::OpenOptions>::keylog(a0, a1)) } };
const _: () = { fn f(a0: k::OpenOptions, a1: bool) { std::mem::forget::<k::OpenOptions>(<k::OpenOptions>::show_secrets(a0, a1)) } };
const _: () = { fn f(v: &k::Paste) { match v { k::Paste { messages: f0, notes: f1, .. } => { let _: &std::vec::Vec<k::Message> = f0; let _: &std::vec::Vec<std::string::String> = f1; } } } };
implements!(k::Paste: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::Problem) { match v { k::Problem { severity: f0, code: f1, path: f2, span: f3, message: f4, .. } => { let _: &k::Severity = f0; let _: &&'static str = f1; let _: &std::string::String = f2; let _: &std::option::Option<std::ops::Range<usize>> = f3; let _: &std::string::String = f4; } } } };
implements!(k::Problem: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::Severity) { match v { k::Severity::Note => {} k::Severity::Warning => {} k::Severity::Error => {} _ => {} } } };
implements!(k::Severity: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord);
const _: () = { fn f(v: &k::Trace) { match v { k::Trace { .. } => { } } } };
implements!(k::Trace: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug);
const _: () = { fn f(a0: impl std::iter::IntoIterator<Item = impl std::convert::AsRef<std::path::Path>>, a1: &k::OpenOptions) { std::mem::forget::<std::result::Result<k::Trace, k::Error>>(<k::Trace>::open(a0, a1)) } };
const _: () = { fn f(a0: &k::Trace) { yields::<k::Exchange<'_>>(<k::Trace>::exchanges(a0)) } };
const _: () = { fn f(a0: &k::Trace, a1: &k::Filter) { yields::<k::Exchange<'_>>(<k::Trace>::matching(a0, a1)) } };
const _: () = { fn f(a0: &k::Trace, a1: u32) { std::mem::forget::<std::option::Option<k::Exchange<'_>>>(<k::Trace>::exchange(a0, a1)) } };
const _: () = { fn f(a0: &k::Trace) { std::mem::forget::<std::vec::Vec<std::string::String>>(<k::Trace>::warnings(a0)) } };
const _: () = { fn f<'a>(v: &k::Value<'a>) { match v { k::Value::Null => {} k::Value::Bool { 0: f0 } => { let _: &bool = f0; } k::Value::Int { 0: f0 } => { let _: &i64 = f0; } k::Value::Float { 0: f0 } => { let _: &f64 = f0; } k::Value::Uuid { 0: f0 } => { let _: &uuid::Uuid = f0; } k::Value::String { 0: f0 } => { let _: &std::borrow::Cow<'a, str> = f0; } k::Value::Bytes { 0: f0 } => { let _: &&'a [u8] = f0; } k::Value::Secret => {} k::Value::NotCaptured => {} _ => {} } } };
implements!(k::Value<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
use k::capture::BOOKMARKS as _;
const _: () = { fn f() { let _: &str = k::capture::BOOKMARKS_EXTENSION; } };
const _: () = { fn f(a0: &k::capture::Capture, a1: k::capture::FileOffset) { std::mem::forget::<k::capture::Annotation>(<k::capture::Capture>::annotation(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: &[u8]) { std::mem::forget::<std::io::Result<k::capture::FileOffset>>(<k::capture::Capture>::keep(a0, a1)) } };
const _: () = { fn f(a0: impl std::convert::Into<k::capture::FoundInputs>) { std::mem::forget::<std::result::Result<k::capture::Capture, k::capture::Error>>(<k::capture::Capture>::open(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: k::capture::FileOffset) { std::mem::forget::<&str>(<k::capture::Capture>::name(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<&[k::capture::Error]>(<k::capture::Capture>::skipped_inputs(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<std::vec::Vec<k::capture::Error>>(<k::capture::Capture>::grown_after_rotation(a0)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: k::capture::FileOffset, a2: usize) { std::mem::forget::<&[u8]>(<k::capture::Capture>::bytes(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: &[u8]) { std::mem::forget::<std::io::Result<k::capture::FileOffset>>(<k::capture::Capture>::store_derived(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Capture) { std::mem::forget::<bool>(<k::capture::Capture>::read_ahead(a0)) } };
const _: () = { fn f(v: &k::capture::CaptureWarning) { match v { k::capture::CaptureWarning::Cut { needed: f0, found: f1 } => { let _: &u64 = f0; let _: &u64 = f1; } k::capture::CaptureWarning::AbsurdLength { claimed: f0, limit: f1 } => { let _: &u64 = f0; let _: &u64 = f1; } k::capture::CaptureWarning::BadBlock { block_type: f0, length: f1 } => { let _: &u32 = f0; let _: &u32 = f1; } k::capture::CaptureWarning::TwoLengths { block_type: f0, length: f1 } => { let _: &u32 = f0; let _: &u32 = f1; } k::capture::CaptureWarning::Skipped { len: f0 } => { let _: &u64 = f0; } k::capture::CaptureWarning::Garbage { len: f0 } => { let _: &u64 = f0; } k::capture::CaptureWarning::Comment { text: f0, is_last: f1 } => { let _: &std::string::String = f0; let _: &bool = f1; } k::capture::CaptureWarning::UnknownInterface { interface: f0 } => { let _: &u32 = f0; } k::capture::CaptureWarning::NoTime { is_first: f0 } => { let _: &bool = f0; } k::capture::CaptureWarning::Decompression { message: f0 } => { let _: &std::string::String = f0; } k::capture::CaptureWarning::Read { message: f0 } => { let _: &std::string::String = f0; } } } };
implements!(k::capture::CaptureWarning: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<W: >(v: &k::capture::CaptureWriter<W>) { match v { k::capture::CaptureWriter { .. } => { } } } };
const _: () = { fn f<W: std::io::Write>(a0: W, a1: k::capture::WriterProfile, a2: &[(u32,&[u8],)]) { std::mem::forget::<std::io::Result<k::capture::CaptureWriter<W>>>(<k::capture::CaptureWriter<W>>::new(a0, a1, a2)) } };
const _: () = { fn f<W: std::io::Write>(a0: &mut k::capture::CaptureWriter<W>, a1: &k::capture::Packet<'_>) { std::mem::forget::<std::io::Result<()>>(<k::capture::CaptureWriter<W>>::packet(a0, a1)) } };
const _: () = { fn f<W: std::io::Write>(a0: k::capture::CaptureWriter<W>) { std::mem::forget::<std::io::Result<()>>(<k::capture::CaptureWriter<W>>::finish(a0)) } };
const _: () = { fn f(a0: &k::capture::Error) { std::mem::forget::<std::string::String>(<k::capture::Error>::skip_note(a0)) } };
const _: () = { fn f(v: &k::capture::FileOffset) { match v { k::capture::FileOffset { .. } => { } } } };
implements!(k::capture::FileOffset: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash + bytemuck::Pod + bytemuck::Zeroable);
const _: () = { fn f(a0: usize, a1: u64) { std::mem::forget::<k::capture::FileOffset>(<k::capture::FileOffset>::new(a0, a1)) } };
const _: () = { fn f(a0: u64) { std::mem::forget::<k::capture::FileOffset>(<k::capture::FileOffset>::numbered(a0)) } };
const _: () = { fn f(a0: k::capture::FileOffset) { std::mem::forget::<std::option::Option<u64>>(<k::capture::FileOffset>::number(a0)) } };
const _: () = { fn f(a0: u64) { std::mem::forget::<k::capture::FileOffset>(<k::capture::FileOffset>::derived(a0)) } };
const _: () = { fn f(a0: k::capture::FileOffset) { std::mem::forget::<bool>(<k::capture::FileOffset>::is_derived(a0)) } };
const _: () = { fn f(a0: k::capture::FileOffset) { std::mem::forget::<usize>(<k::capture::FileOffset>::file(a0)) } };
const _: () = { fn f(a0: k::capture::FileOffset) { std::mem::forget::<u64>(<k::capture::FileOffset>::offset(a0)) } };
const _: () = { fn f(a0: k::capture::FileOffset) { std::mem::forget::<u64>(<k::capture::FileOffset>::to_bits(a0)) } };
const _: () = { fn f(a0: u64) { std::mem::forget::<k::capture::FileOffset>(<k::capture::FileOffset>::from_bits(a0)) } };
const _: () = { fn f(a0: k::capture::FileOffset, a1: u64) { std::mem::forget::<k::capture::FileOffset>(<k::capture::FileOffset>::minus(a0, a1)) } };
const _: () = { fn f(a0: k::capture::FileOffset, a1: u64) { std::mem::forget::<k::capture::FileOffset>(<k::capture::FileOffset>::plus(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::Finder) { std::mem::forget::<std::result::Result<k::capture::FoundInputs, k::capture::Error>>(<k::capture::Finder>::find(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<&'static str>>(<k::capture::Format>::describe_unsupported(a0)) } };
use k::capture::Found as _;
const _: () = { fn f(v: &k::capture::FoundInputs) { match v { k::capture::FoundInputs { inputs: f0, left_out: f1 } => { let _: &std::vec::Vec<k::capture::Input> = f0; let _: &std::vec::Vec<k::capture::Error> = f1; } } } };
implements!(k::capture::FoundInputs: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + std::default::Default + std::convert::From<&'static [k::capture::Input]>);
const _: () = { fn f(v: &k::capture::MappedFile) { match v { k::capture::MappedFile { .. } => { } } } };
implements!(k::capture::MappedFile: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &std::path::Path, a1: u64) { std::mem::forget::<std::io::Result<std::vec::Vec<u8>>>(<k::capture::MappedFile>::lead(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::MappedFile, a1: usize, a2: usize) { std::mem::forget::<()>(<k::capture::MappedFile>::passed(a0, a1, a2)) } };
const _: () = { fn f(a0: &std::path::Path, a1: u64) { std::mem::forget::<std::io::Result<std::vec::Vec<u8>>>(<k::capture::MappedFile>::read_prefix(a0, a1)) } };
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::result::Result<k::capture::MappedFile, k::capture::Error>>(<k::capture::MappedFile>::open(a0)) } };
const _: () = { fn f(a0: &k::capture::MappedFile) { std::mem::forget::<&[u8]>(<k::capture::MappedFile>::bytes(a0)) } };
const _: () = { fn f(a0: &k::capture::MappedFile, a1: usize, a2: usize) { std::mem::forget::<()>(<k::capture::MappedFile>::release_pages(a0, a1, a2)) } };
const _: () = { fn f(v: &k::capture::Note) { match v { k::capture::Note { place: f0, packet: f1, trouble: f2 } => { let _: &k::capture::FileOffset = f0; let _: &u64 = f1; let _: &k::capture::CaptureWarning = f2; } } } };
const _: () = { fn f<'a>(v: &k::capture::Packet<'a>) { match v { k::capture::Packet { number: f0, number_in_file: f1, time: f2, link: f3, bytes: f4, original_len: f5, record: f6, header: f7, place: f8 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &i64 = f2; let _: &k::capture::LinkType = f3; let _: &&'a [u8] = f4; let _: &u32 = f5; let _: &k::capture::FileOffset = f6; let _: &k::capture::FileOffset = f7; let _: &k::capture::FileOffset = f8; } } } };
const _: () = { fn f(v: &k::capture::PacketReader) { match v { k::capture::PacketReader { .. } => { } } } };
implements!(k::capture::PacketReader: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f<'a>(a0: &mut k::capture::PacketReader, a1: &'a k::capture::Capture, a2: impl std::ops::FnMut(&k::capture::Packet<'a>, u64) -> bool) { std::mem::forget::<()>(<k::capture::PacketReader>::run(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::capture::PacketReader) { std::mem::forget::<u64>(<k::capture::PacketReader>::done(a0)) } };
const _: () = { fn f() { std::mem::forget::<k::capture::PacketReader>(<k::capture::PacketReader>::new()) } };
const _: () = { fn f(a0: &k::capture::Capture, a1: k::capture::FileOffset, a2: u64, a3: i64) { std::mem::forget::<k::capture::PacketReader>(<k::capture::PacketReader>::at(a0, a1, a2, a3)) } };
const _: () = { fn f<'a>(a0: &mut k::capture::PacketReader, a1: &'a k::capture::Capture, a2: impl std::ops::FnMut(&k::capture::Packet<'a>, u64) -> bool) { std::mem::forget::<()>(<k::capture::PacketReader>::read_batch(a0, a1, a2)) } };
const _: () = { fn f<'a>(a0: &mut k::capture::PacketReader, a1: &'a k::capture::Capture) { std::mem::forget::<k::capture::Step<'a>>(<k::capture::PacketReader>::next(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::PacketReader, a1: &k::capture::Capture, a2: std::time::Duration) { std::mem::forget::<()>(<k::capture::PacketReader>::wait(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::capture::PacketReader) { std::mem::forget::<u64>(<k::capture::PacketReader>::bytes_read(a0)) } };
const _: () = { fn f(a0: &mut k::capture::PacketReader) { std::mem::forget::<std::vec::Vec<k::capture::Note>>(<k::capture::PacketReader>::take_notes(a0)) } };
const _: () = { fn f(v: &k::capture::Piece) { match v { k::capture::Piece { place: f0, record: f1, len: f2, packet: f3, time: f4 } => { let _: &k::capture::FileOffset = f0; let _: &k::capture::FileOffset = f1; let _: &u32 = f2; let _: &u64 = f3; let _: &i64 = f4; } } } };
use k::capture::Place as _;
use k::capture::Plain as _;
const _: () = { fn f(v: &k::capture::Secret) { match v { k::capture::Secret { kind: f0, place: f1, len: f2 } => { let _: &u32 = f0; let _: &k::capture::FileOffset = f1; let _: &u32 = f2; } } } };
use k::capture::Survey as _;
use k::capture::Trouble as _;
use k::capture::Walk as _;
use k::capture::Writer as _;
const _: () = { fn f(v: &k::capture::WriterProfile) { match v { k::capture::WriterProfile { .. } => { } } } };
implements!(k::capture::WriterProfile: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::capture::WriterProfile, a1: &k::capture::Packet<'_>) { std::mem::forget::<()>(<k::capture::WriterProfile>::see(a0, a1)) } };
const _: () = { fn f(a0: &mut k::capture::WriterProfile, a1: &k::capture::Packet<'_>) { std::mem::forget::<()>(<k::capture::WriterProfile>::observe(a0, a1)) } };
const _: () = { fn f(v: &k::check::ClientUsage) { match v { k::check::ClientUsage { client: f0, count: f1 } => { let _: &k::check::Client = f0; let _: &u64 = f1; } } } };
implements!(k::check::ClientUsage: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::check::Finding) { match v { k::check::Finding { severity: f0, kind: f1, subject: f2, detail: f3, count: f4, occurrences: f5, removed: f6 } => { let _: &k::check::Severity = f0; let _: &k::check::Kind = f1; let _: &std::string::String = f2; let _: &std::string::String = f3; let _: &u64 = f4; let _: &std::vec::Vec<k::check::Occurrence> = f5; let _: &std::option::Option<k::check::RemovedVersions> = f6; } } } };
use k::check::Removed as _;
const _: () = { fn f(v: &k::check::RemovedVersions) { match v { k::check::RemovedVersions { versions: f0, users: f1 } => { let _: &std::vec::Vec<(k::schema::ApiKey,i16,u64,)> = f0; let _: &std::vec::Vec<k::check::ClientUsage> = f1; } } } };
implements!(k::check::RemovedVersions: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
use k::check::User as _;
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::ExchangeFilter<'_>, a3: k::check::Options) { std::mem::forget::<std::vec::Vec<k::check::Finding>>(k::check::check(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::capture::MappedFile, a1: k::check::Extent) { std::mem::forget::<(std::vec::Vec<k::check::Finding>,u64,)>(k::check::check_segment(a0, a1)) } };
const _: () = { fn f(v: &k::compare::Change) { match v { k::compare::Change { path: f0, was: f1, is: f2, about: f3 } => { let _: &std::string::String = f0; let _: &std::option::Option<k::compare::FieldSignature> = f1; let _: &std::option::Option<k::compare::FieldSignature> = f2; let _: &&'static str = f3; } } } };
const _: () = { fn f(v: &k::compare::FieldLocation) { match v { k::compare::FieldLocation { id: f0, path: f1, span: f2, section: f3 } => { let _: &k::tree::NodeId = f0; let _: &std::string::String = f1; let _: &k::wire::Span = f2; let _: &k::event::Section = f3; } } } };
implements!(k::compare::FieldLocation: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::compare::FieldSignature) { match v { k::compare::FieldSignature { ty: f0, nullable: f1, tag: f2 } => { let _: &&'static str = f0; let _: &bool = f1; let _: &std::option::Option<u32> = f2; } } } };
implements!(k::compare::FieldSignature: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
const _: () = { fn f(v: &k::compare::LocationPair) { match v { k::compare::LocationPair { from: f0, to: f1 } => { let _: &std::option::Option<k::compare::FieldLocation> = f0; let _: &std::option::Option<k::compare::FieldLocation> = f1; } } } };
implements!(k::compare::LocationPair: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::compare::LocationPair) { std::mem::forget::<bool>(<k::compare::LocationPair>::is_moved(a0)) } };
const _: () = { fn f(a0: &k::compare::LocationPair) { std::mem::forget::<bool>(<k::compare::LocationPair>::is_resized(a0)) } };
use k::compare::Placed as _;
use k::compare::PlacedPair as _;
use k::compare::Spelled as _;
const _: () = { fn f(a0: &k::tree::Tree, a1: &k::tree::Tree) { std::mem::forget::<std::vec::Vec<k::compare::LocationPair>>(k::compare::location_pairs(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: &k::tree::Tree) { std::mem::forget::<std::vec::Vec<k::compare::LocationPair>>(k::compare::placed_pairs(a0, a1)) } };
const _: () = { fn f(a0: k::decode::Candidate) { std::mem::forget::<bool>(<k::decode::Candidate>::has_valid_values(a0)) } };
use k::decode::Claim as _;
const _: () = { fn f(v: &k::decode::DecodeAs) { match v { k::decode::DecodeAs::Requests => {} k::decode::DecodeAs::Responses { api: f0, version: f1 } => { let _: &k::schema::ApiKey = f0; let _: &i16 = f1; } } } };
implements!(k::decode::DecodeAs: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::decode::FrameRange) { match v { k::decode::FrameRange { range: f0, framing: f1 } => { let _: &std::ops::Range<usize> = f0; let _: &k::decode::Framing<'static> = f1; } } } };
implements!(k::decode::FrameRange: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::decode::Identification) { match v { k::decode::Identification::Header => {} k::decode::Identification::Paired => {} k::decode::Identification::EmptyToken => {} k::decode::Identification::Guessed { 0: f0 } => { let _: &std::vec::Vec<k::decode::Candidate> = f0; } } } };
implements!(k::decode::Identification: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::decode::IdentifiedMessage) { match v { k::decode::IdentifiedMessage { range: f0, framing: f1, claim: f2, known: f3 } => { let _: &std::ops::Range<usize> = f0; let _: &k::decode::Framing<'static> = f1; let _: &k::decode::DecodeAs = f2; let _: &k::decode::Identification = f3; } } } };
implements!(k::decode::IdentifiedMessage: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::decode::Known as _;
use k::decode::Lead as _;
const _: () = { fn f(v: &k::decode::PasteCorrelator) { match v { k::decode::PasteCorrelator { .. } => { } } } };
implements!(k::decode::PasteCorrelator: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &mut k::decode::PasteCorrelator, a1: std::option::Option<(std::net::SocketAddr,std::net::SocketAddr,)>) { std::mem::forget::<()>(<k::decode::PasteCorrelator>::came(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::PasteCorrelator, a1: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::IdentifiedMessage>>(<k::decode::PasteCorrelator>::turns(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::PasteCorrelator, a1: &[u8]) { std::mem::forget::<bool>(<k::decode::PasteCorrelator>::knows(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::PasteCorrelator, a1: &[u8]) { std::mem::forget::<std::option::Option<usize>>(<k::decode::PasteCorrelator>::resume(a0, a1)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue) { std::mem::forget::<k::decode::PasteCorrelator>(<k::decode::PasteCorrelator>::new(a0)) } };
const _: () = { fn f(a0: &mut k::decode::PasteCorrelator, a1: std::option::Option<(std::net::SocketAddr,std::net::SocketAddr,)>) { std::mem::forget::<()>(<k::decode::PasteCorrelator>::set_endpoints(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::PasteCorrelator, a1: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::IdentifiedMessage>>(<k::decode::PasteCorrelator>::identify(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::PasteCorrelator, a1: &[u8]) { std::mem::forget::<bool>(<k::decode::PasteCorrelator>::recognises(a0, a1)) } };
const _: () = { fn f(a0: &mut k::decode::PasteCorrelator, a1: &[u8]) { std::mem::forget::<std::option::Option<usize>>(<k::decode::PasteCorrelator>::find_resume_offset(a0, a1)) } };
use k::decode::Piece as _;
const _: () = { fn f(a0: &k::decode::Repair) { std::mem::forget::<bool>(<k::decode::Repair>::is_confident(a0)) } };
const _: () = { fn f(v: &k::decode::StructureCandidate) { match v { k::decode::StructureCandidate { what: f0, spec: f1, plan: f2, lead: f3, .. } => { let _: &std::string::String = f0; let _: &std::string::String = f1; let _: &&'static k::schema::Plan = f2; let _: &k::decode::StructurePrefix = f3; } } } };
const _: () = { fn f(v: &k::decode::StructurePrefix) { match v { k::decode::StructurePrefix::None => {} k::decode::StructurePrefix::Int16 { name: f0, about: f1 } => { let _: &&'static str = f0; let _: &&'static str = f1; } k::decode::StructurePrefix::Framed => {} k::decode::StructurePrefix::TypeAndVersion => {} } } };
implements!(k::decode::StructurePrefix: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: k::decode::StructurePrefix = <k::decode::StructurePrefix>::VERSION; } };
const _: () = { fn f() { let _: k::decode::StructurePrefix = <k::decode::StructurePrefix>::TYPE; } };
const _: () = { fn f(v: &k::decode::Subject) { match v { k::decode::Subject::Message { 0: f0, 1: f1 } => { let _: &k::decode::DecodeAs = f0; let _: &k::decode::Framing<'static> = f1; } k::decode::Subject::Structure { 0: f0 } => { let _: &&'static k::schema::Plan = f0; } } } };
use k::decode::Talk as _;
use k::decode::Turn as _;
const _: () = { fn f(a0: &k::schema::Plan, a1: &[u8]) { std::mem::forget::<bool>(k::decode::broker_rejects_records(a0, a1)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static str, a1: k::payload::ContentFormat, a2: &[u8], a3: &mut S) { std::mem::forget::<()>(k::decode::content(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::DecodeAs, a2: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::FrameRange>>(k::decode::pieces(a0, a1, a2)) } };
const _: () = { fn f(a0: &[k::decode::Repair]) { std::mem::forget::<std::vec::Vec<k::event::Problem>>(k::decode::repair_notes(a0)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::DecodeAs, a2: &[u8]) { std::mem::forget::<std::vec::Vec<k::decode::FrameRange>>(k::decode::split_messages(a0, a1, a2)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &'static k::schema::Plan, a1: k::decode::StructurePrefix, a2: &[u8], a3: &mut S) { std::mem::forget::<()>(k::decode::structure(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &[u8], a1: &k::DecodeOptions) { std::mem::forget::<std::result::Result<k::Paste, k::Error>>(k::decode_bytes(a0, a1)) } };
const _: () = { fn f(a0: &str, a1: &k::DecodeOptions) { std::mem::forget::<std::result::Result<k::Paste, k::Error>>(k::decode_text(a0, a1)) } };
const _: () = { fn f(v: &k::event::FieldRef) { match v { k::event::FieldRef::Here => {} k::event::FieldRef::Field { 0: f0 } => { let _: &&'static str = f0; } k::event::FieldRef::Element { 0: f0 } => { let _: &u32 = f0; } } } };
implements!(k::event::FieldRef: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::convert::From<&'static k::event::Node>);
implements!(k::event::FieldRef: std::convert::From<&'static k::event::Node>);
use k::event::Place as _;
const _: () = { fn f(v: &k::event::Problem) { match v { k::event::Problem { severity: f0, code: f1, span: f2, place: f3, message: f4 } => { let _: &k::check::Severity = f0; let _: &k::event::Code = f1; let _: &k::wire::Span = f2; let _: &k::event::FieldRef = f3; let _: &std::string::String = f4; } } } };
const _: () = { #[derive(Debug)] struct T; impl k::event::Sink<> for T {
    fn enter(self: &mut Self, node: &k::event::Node, buffer: k::wire::BufferId, at: usize) -> k::event::Descend { loop {} }
    fn value(self: &mut Self, node: &k::event::Node, value: k::event::Value<'_>, span: k::wire::Span) { loop {} }
    fn leave(self: &mut Self, at: usize) { loop {} }
    fn problem(self: &mut Self, problem: k::event::Problem) { loop {} }
    fn buffer(self: &mut Self, buffer: k::wire::BufferId, source: k::wire::Span, bytes: &std::sync::Arc<std::vec::Vec<u8>>) { loop {} }
    fn wants_content(self: &Self) -> bool { loop {} }
    fn keeps_nodes(self: &Self) -> bool { loop {} }
    fn topic_name(self: &Self, id: uuid::Uuid) -> std::option::Option<&str> { loop {} }
} };
const _: () = { fn f<S: k::event::Sink, T: >(a0: &mut k::event::Walker<'_, S>, a1: impl std::ops::FnOnce(&mut k::event::Walker<'_, S>) -> T) { std::mem::forget::<T>(<k::event::Walker<'_, S>>::inside(a0, a1)) } };
const _: () = { fn f<S: k::event::Sink, T: >(a0: &mut k::event::Walker<'_, S>, a1: k::event::Section, a2: impl std::ops::FnOnce(&mut k::event::Walker<'_, S>) -> T) { std::mem::forget::<T>(<k::event::Walker<'_, S>>::within(a0, a1, a2)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &k::event::Walker<'_, S>) { std::mem::forget::<_>(<k::event::Walker<'_, S>>::spent(a0)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &k::event::Walker<'_, S>) { std::mem::forget::<bool>(<k::event::Walker<'_, S>>::is_quiet(a0)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &mut k::event::Walker<'_, S>, a1: &[std::ops::Range<usize>]) { std::mem::forget::<()>(<k::event::Walker<'_, S>>::cut(a0, a1)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &k::event::Walker<'_, S>) { std::mem::forget::<bool>(<k::event::Walker<'_, S>>::is_cut(a0)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &mut k::event::Walker<'_, S>) { std::mem::forget::<()>(<k::event::Walker<'_, S>>::keep_remains_secret(a0)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &k::event::Walker<'_, S>, a1: &k::wire::Cursor<'_>) { std::mem::forget::<std::option::Option<std::ops::Range<usize>>>(<k::event::Walker<'_, S>>::hole(a0, a1)) } };
const _: () = { fn f<'a, S: k::event::Sink, T: >(a0: &mut k::event::Walker<'_, S>, a1: &mut k::wire::Cursor<'a>, a2: impl std::ops::FnOnce(&mut k::event::Walker<'_, S>, &mut k::wire::Cursor<'a>) -> T) { std::mem::forget::<T>(<k::event::Walker<'_, S>>::up_to_hole(a0, a1, a2)) } };
const _: () = { fn f<'s, S: k::event::Sink, T: >(a0: &mut k::event::Walker<'s, S>, a1: impl std::ops::FnOnce(&mut k::event::Walker<'s, S>) -> T) { std::mem::forget::<T>(<k::event::Walker<'s, S>>::nested(a0, a1)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>) { std::mem::forget::<_>(<k::event::Walker<'s, S>>::decompression_usage(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>) { std::mem::forget::<bool>(<k::event::Walker<'s, S>>::is_skipping(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink, T: >(a0: &mut k::event::Walker<'s, S>, a1: k::event::Section, a2: impl std::ops::FnOnce(&mut k::event::Walker<'s, S>) -> T) { std::mem::forget::<T>(<k::event::Walker<'s, S>>::in_section(a0, a1, a2)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: k::check::Severity, a2: k::event::Code, a3: impl std::convert::Into<k::event::FieldRef>, a4: k::wire::Span, a5: std::string::String) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::problem(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: &[std::ops::Range<usize>]) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::set_truncated(a0, a1)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>) { std::mem::forget::<()>(<k::event::Walker<'s, S>>::mark_undecoded_secret(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>, a1: &k::wire::Cursor<'_>) { std::mem::forget::<std::option::Option<std::ops::Range<usize>>>(<k::event::Walker<'s, S>>::next_gap(a0, a1)) } };
const _: () = { fn f<'s, 'a, S: k::event::Sink, T: >(a0: &mut k::event::Walker<'s, S>, a1: &mut k::wire::Cursor<'a>, a2: impl std::ops::FnOnce(&mut k::event::Walker<'s, S>, &mut k::wire::Cursor<'a>) -> T) { std::mem::forget::<T>(<k::event::Walker<'s, S>>::until_gap(a0, a1, a2)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &k::event::Walker<'s, S>) { std::mem::forget::<bool>(<k::event::Walker<'s, S>>::is_truncated(a0)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: k::event::Code, a2: impl std::convert::Into<k::event::FieldRef>, a3: k::wire::Span, a4: std::string::String) { std::mem::forget::<k::event::Stop>(<k::event::Walker<'s, S>>::error(a0, a1, a2, a3, a4)) } };
const _: () = { fn f<'s, S: k::event::Sink>(a0: &mut k::event::Walker<'s, S>, a1: k::wire::Fault, a2: impl std::convert::Into<k::event::FieldRef>, a3: &str, a4: &k::wire::Cursor<'_>) { std::mem::forget::<k::event::Stop>(<k::event::Walker<'s, S>>::fault(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::explain::Cluster, a1: k::explain::ClusterFact<'_>) { std::mem::forget::<bool>(<k::explain::Cluster>::would_learn(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::Cluster, a1: k::explain::ClusterFact<'_>) { std::mem::forget::<()>(<k::explain::Cluster>::learn(a0, a1)) } };
const _: () = { fn f(a0: &k::explain::Cluster, a1: k::explain::ClusterFact<'_>) { std::mem::forget::<bool>(<k::explain::Cluster>::lacks(a0, a1)) } };
const _: () = { fn f<'a>(v: &k::explain::ClusterFact<'a>) { match v { k::explain::ClusterFact::Topic { id: f0, name: f1 } => { let _: &uuid::Uuid = f0; let _: &&'a str = f1; } k::explain::ClusterFact::Node { node: f0, host: f1, port: f2 } => { let _: &i32 = f0; let _: &&'a str = f1; let _: &u16 = f2; } } } };
implements!(k::explain::ClusterFact<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f<'a>(v: &k::explain::ClusterLookup<'a>) { match v { k::explain::ClusterLookup { here: f0, elsewhere: f1 } => { let _: &std::option::Option<&'a k::explain::Cluster> = f0; let _: &std::option::Option<&'a k::explain::Cluster> = f1; } } } };
implements!(k::explain::ClusterLookup<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default);
const _: () = { fn f<'a>(a0: k::explain::ClusterLookup<'a>, a1: uuid::Uuid) { std::mem::forget::<std::option::Option<&'a str>>(<k::explain::ClusterLookup<'a>>::topic(a0, a1)) } };
const _: () = { fn f<'a>(a0: k::explain::ClusterLookup<'a>, a1: i32) { std::mem::forget::<std::option::Option<std::string::String>>(<k::explain::ClusterLookup<'a>>::address(a0, a1)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(<k::explain::ErrorCode>::not_found_message(a0)) } };
use k::explain::Fact as _;
const _: () = { fn f(v: &k::explain::FactCollector) { match v { k::explain::FactCollector { .. } => { } } } };
implements!(k::explain::FactCollector: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::explain::FactCollector) { std::mem::forget::<()>(<k::explain::FactCollector>::clear(a0)) } };
const _: () = { fn f(a0: &mut k::explain::FactCollector) { std::mem::forget::<()>(<k::explain::FactCollector>::boundary(a0)) } };
const _: () = { fn f(a0: &mut k::explain::FactCollector, a1: k::event::Role, a2: k::event::Value<'_>) { std::mem::forget::<std::option::Option<k::explain::ClusterFact<'_>>>(<k::explain::FactCollector>::value(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::explain::FactCollector, a1: &str) { std::mem::forget::<std::option::Option<k::explain::ClusterFact<'_>>>(<k::explain::FactCollector>::topic(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::FactCollector, a1: uuid::Uuid) { std::mem::forget::<std::option::Option<k::explain::ClusterFact<'_>>>(<k::explain::FactCollector>::topic_id(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::FactCollector, a1: i32) { std::mem::forget::<()>(<k::explain::FactCollector>::node(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::FactCollector, a1: &str) { std::mem::forget::<std::option::Option<k::explain::ClusterFact<'_>>>(<k::explain::FactCollector>::host(a0, a1)) } };
const _: () = { fn f(a0: &mut k::explain::FactCollector, a1: i64) { std::mem::forget::<std::option::Option<k::explain::ClusterFact<'_>>>(<k::explain::FactCollector>::port(a0, a1)) } };
use k::explain::Field as _;
const _: () = { fn f<'a>(v: &k::explain::FieldContext<'a>) { match v { k::explain::FieldContext { message: f0, version: f1, name: f2, value: f3, around: f4 } => { let _: &&'a str = f0; let _: &i16 = f1; let _: &&'a str = f2; let _: &std::option::Option<k::explain::FieldValue<'a>> = f3; let _: &&'a dyn std::ops::Fn(&str) -> std::option::Option<k::explain::FieldValue<'a>> = f4; } } } };
implements!(k::explain::FieldContext<'static>: std::marker::Unpin);
const _: () = { fn f<'a>(v: &k::explain::FieldValue<'a>) { match v { k::explain::FieldValue::Number { 0: f0 } => { let _: &i64 = f0; } k::explain::FieldValue::Text { 0: f0 } => { let _: &&'a [u8] = f0; } k::explain::FieldValue::Null => {} } } };
implements!(k::explain::FieldValue<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::explain::Known as _;
use k::explain::Listener as _;
use k::explain::Seen as _;
const _: () = { fn f(a0: &str, a1: i16) { std::mem::forget::<bool>(k::explain::may_delay_response(a0, a1)) } };
const _: () = { fn f(a0: &k::event::Node, a1: &k::event::Value<'_>, a2: k::explain::ClusterLookup<'_>) { std::mem::forget::<std::option::Option<std::borrow::Cow<'static, str>>>(k::explain::meaning(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::explain::FieldContext<'_>) { std::mem::forget::<std::option::Option<&'static str>>(k::explain::state_note(a0)) } };
use k::flow::Counts as _;
const _: () = { fn f(v: &k::flow::EndpointPairs) { match v { k::flow::EndpointPairs { .. } => { } } } };
implements!(k::flow::EndpointPairs: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::flow::EndpointPairs, a1: &[k::net::Segment]) { std::mem::forget::<std::vec::Vec<k::flow::Sender>>(<k::flow::EndpointPairs>::senders(a0, a1)) } };
const _: () = { fn f(a0: &mut k::flow::EndpointPairs, a1: &k::net::Segment) { std::mem::forget::<k::flow::Sender>(<k::flow::EndpointPairs>::sender(a0, a1)) } };
use k::flow::FileOffset as _;
use k::flow::Flows as _;
const _: () = { fn f(v: &k::flow::GapCause) { match v { k::flow::GapCause::Segment => {} k::flow::GapCause::SnapLength => {} } } };
implements!(k::flow::GapCause: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::flow::Lost as _;
use k::flow::Next as _;
const _: () = { fn f(v: &k::flow::NextBatch) { match v { k::flow::NextBatch::AtOnce => {} k::flow::NextBatch::Unknown => {} } } };
implements!(k::flow::NextBatch: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::flow::Pairs as _;
const _: () = { fn f(v: &k::flow::Reassembler) { match v { k::flow::Reassembler { .. } => { } } } };
implements!(k::flow::Reassembler: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &k::flow::Reassembler) { std::mem::forget::<usize>(<k::flow::Reassembler>::n_waiting(a0)) } };
const _: () = { fn f() { std::mem::forget::<k::flow::Reassembler>(<k::flow::Reassembler>::new()) } };
const _: () = { fn f(a0: &k::flow::Reassembler) { std::mem::forget::<usize>(<k::flow::Reassembler>::n_pending(a0)) } };
const _: () = { fn f(a0: &mut k::flow::Reassembler, a1: &[k::net::Segment], a2: &[k::flow::Sender], a3: k::flow::NextBatch, a4: &mut impl k::flow::Receiver) { std::mem::forget::<()>(<k::flow::Reassembler>::push_all(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut k::flow::Reassembler, a1: &mut impl k::flow::Receiver) { std::mem::forget::<()>(<k::flow::Reassembler>::pause(a0, a1)) } };
const _: () = { fn f(a0: &mut k::flow::Reassembler, a1: &mut impl k::flow::Receiver) { std::mem::forget::<()>(<k::flow::Reassembler>::finish_all(a0, a1)) } };
const _: () = { #[derive(Debug)] struct T; impl k::flow::Receiver<> for T {
    fn opened(self: &mut Self, flow: k::flow::FlowId, ends: k::flow::Both<k::flow::Endpoint>, initiator: std::option::Option<k::flow::End>) { loop {} }
    fn started(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, whole: bool) { loop {} }
    fn data(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, run: k::flow::Run) { loop {} }
    fn gap(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, len: u64, lost: k::flow::GapCause) { loop {} }
    fn conflict(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, piece: k::capture::Piece) { loop {} }
    fn closed(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, close: k::flow::Close) { loop {} }
    fn finished(self: &mut Self, flow: k::flow::FlowId, counts: k::flow::Both<k::flow::StreamStats>) { loop {} }
    fn bytes(self: &Self, place: k::capture::FileOffset, len: u32) -> &[u8] { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::flow::Receiver<> for T {
    fn opened(self: &mut Self, flow: k::flow::FlowId, ends: k::flow::Both<k::flow::Endpoint>, initiator: std::option::Option<k::flow::End>) { loop {} }
    fn started(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, whole: bool) { loop {} }
    fn data(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, run: k::flow::Run) { loop {} }
    fn gap(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, len: u64, lost: k::flow::GapCause) { loop {} }
    fn conflict(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, piece: k::capture::Piece) { loop {} }
    fn closed(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, close: k::flow::Close) { loop {} }
    fn finished(self: &mut Self, flow: k::flow::FlowId, counts: k::flow::Both<k::flow::StreamStats>) { loop {} }
    fn expect_data(self: &Self, _piece: &k::capture::Piece) { loop {} }
    fn expect_flow(self: &mut Self, _flow: k::flow::FlowId) { loop {} }
    fn window(self: &Self, _end: k::capture::FileOffset, _ack: u32) -> std::option::Option<u16> { loop {} }
    fn bytes(self: &Self, place: k::capture::FileOffset, len: u32) -> &[u8] { loop {} }
} };
const _: () = { fn f(v: &k::flow::StreamStats) { match v { k::flow::StreamStats { packets: f0, bytes: f1, lost: f2, gaps: f3, retransmits: f4, conflicts: f5, close: f6 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &u32 = f3; let _: &u32 = f4; let _: &u32 = f5; let _: &std::option::Option<k::flow::Close> = f6; } } } };
implements!(k::flow::StreamStats: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::hextext::Candidate) { match v { k::hextext::Candidate { family: f0, notation: f1, confidence: f2, why: f3, parts: f4, remarks: f5 } => { let _: &k::hextext::Family = f0; let _: &&'static str = f1; let _: &u8 = f2; let _: &std::string::String = f3; let _: &std::vec::Vec<k::hextext::Part> = f4; let _: &std::vec::Vec<k::hextext::ParseWarning> = f5; } } } };
const _: () = { fn f(v: &k::hextext::Gap) { match v { k::hextext::Gap { at: f0, len: f1, place: f2 } => { let _: &usize = f0; let _: &std::option::Option<u64> = f1; let _: &k::hextext::LineColumn = f2; } } } };
implements!(k::hextext::Gap: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::hextext::Hole as _;
const _: () = { fn f(v: &k::hextext::LineColumn) { match v { k::hextext::LineColumn { line: f0, column: f1 } => { let _: &u32 = f0; let _: &u32 = f1; } } } };
implements!(k::hextext::LineColumn: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord + std::hash::Hash + std::fmt::Display);
const _: () = { fn f(v: &k::hextext::LogNumber) { match v { k::hextext::LogNumber { value: f0, role: f1, bytes: f2, label: f3, place: f4 } => { let _: &i64 = f0; let _: &k::hextext::NumberRole = f1; let _: &std::vec::Vec<u8> = f2; let _: &std::string::String = f3; let _: &k::hextext::LineColumn = f4; } } } };
const _: () = { fn f(v: &k::hextext::Note) { match v { k::hextext::Note { at: f0, end: f1, text: f2, place: f3 } => { let _: &usize = f0; let _: &usize = f1; let _: &std::string::String = f2; let _: &k::hextext::LineColumn = f3; } } } };
const _: () = { fn f(v: &k::hextext::ParseError) { match v { k::hextext::ParseError { place: f0, found: f1, expected: f2 } => { let _: &k::hextext::LineColumn = f0; let _: &std::string::String = f1; let _: &std::string::String = f2; } } } };
implements!(k::hextext::ParseError: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display + std::error::Error);
const _: () = { fn f(v: &k::hextext::ParseOutcome) { match v { k::hextext::ParseOutcome::Binary { 0: f0 } => { let _: &k::hextext::NotText = f0; } k::hextext::ParseOutcome::Bytes { 0: f0 } => { let _: &std::vec::Vec<k::hextext::Candidate> = f0; } k::hextext::ParseOutcome::Numbers { 0: f0 } => { let _: &std::vec::Vec<k::hextext::LogNumber> = f0; } k::hextext::ParseOutcome::Refused { 0: f0 } => { let _: &k::hextext::ParseError = f0; } } } };
implements!(k::hextext::ParseOutcome: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::hextext::ParseOutcome) { std::mem::forget::<std::option::Option<&k::hextext::Candidate>>(<k::hextext::ParseOutcome>::best(a0)) } };
const _: () = { fn f(v: &k::hextext::ParseWarning) { match v { k::hextext::ParseWarning { place: f0, text: f1 } => { let _: &k::hextext::LineColumn = f0; let _: &std::string::String = f1; } } } };
implements!(k::hextext::ParseWarning: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::hextext::Part) { match v { k::hextext::Part { label: f0, way: f1, bytes: f2, places: f3, holes: f4, notes: f5 } => { let _: &std::option::Option<std::string::String> = f0; let _: &std::option::Option<(std::net::SocketAddr,std::net::SocketAddr,)> = f1; let _: &std::vec::Vec<u8> = f2; let _: &std::vec::Vec<k::hextext::LineColumn> = f3; let _: &std::vec::Vec<k::hextext::Gap> = f4; let _: &std::vec::Vec<k::hextext::Note> = f5; } } } };
use k::hextext::Place as _;
use k::hextext::Reading as _;
use k::hextext::Refusal as _;
use k::hextext::Remark as _;
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<k::hextext::ParseOutcome>(k::hextext::read(a0)) } };
use k::kafka::Answers as _;
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::kafka::Side, a2: (u64,&[u8],), a3: u64, a4: k::kafka::ExchangeId, a5: impl std::ops::FnOnce(k::kafka::StreamEvent)) { std::mem::forget::<std::option::Option<u32>>(<k::kafka::Conversation>::first_in(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &k::kafka::Conversation) { yields::<k::kafka::ExchangeId>(<k::kafka::Conversation>::unheard(a0)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::kafka::Side, a2: u64, a3: bool) { std::mem::forget::<()>(<k::kafka::Conversation>::set_tail_uncertain(a0, a1, a2, a3)) } };
const _: () = { fn f<W: k::kafka::Window>(a0: &mut k::kafka::Conversation, a1: &mut W, a2: &mut W, a3: k::kafka::Hints, a4: k::kafka::ExchangeId) { std::mem::forget::<std::option::Option<k::kafka::StreamEvent>>(<k::kafka::Conversation>::next(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::kafka::Side, a2: (u64,&[u8],), a3: u64, a4: k::kafka::ExchangeId, a5: impl std::ops::FnOnce(k::kafka::StreamEvent)) { std::mem::forget::<std::option::Option<u32>>(<k::kafka::Conversation>::next_in_segment(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &k::kafka::Conversation) { yields::<k::kafka::ExchangeId>(<k::kafka::Conversation>::possibly_lost_responses(a0)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation) { std::mem::forget::<std::option::Option<k::kafka::StreamEvent>>(<k::kafka::Conversation>::finish(a0)) } };
const _: () = { fn f(v: &k::kafka::ExchangeId) { match v { k::kafka::ExchangeId { 0: f0 } => { let _: &u32 = f0; } } } };
implements!(k::kafka::ExchangeId: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::kafka::Found as _;
const _: () = { fn f(v: &k::kafka::MatchStatus) { match v { k::kafka::MatchStatus::InTurn => {} k::kafka::MatchStatus::Late => {} k::kafka::MatchStatus::Duplicate => {} k::kafka::MatchStatus::Unexpected => {} k::kafka::MatchStatus::Unknown => {} } } };
implements!(k::kafka::MatchStatus: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::kafka::MatchedRequest) { match v { k::kafka::MatchedRequest { ticket: f0, api_key: f1, request_version: f2, version: f3 } => { let _: &k::kafka::ExchangeId = f0; let _: &i16 = f1; let _: &i16 = f2; let _: &i16 = f3; } } } };
implements!(k::kafka::MatchedRequest: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::kafka::Prelude as _;
const _: () = { fn f(v: &k::kafka::ProxyProtocolHeader) { match v { k::kafka::ProxyProtocolHeader::Proxy { 0: f0 } => { let _: &usize = f0; } k::kafka::ProxyProtocolHeader::ProxyCut => {} } } };
implements!(k::kafka::ProxyProtocolHeader: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: usize = <k::kafka::ProxyProtocolHeader>::MAX; } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::kafka::ProxyProtocolHeader>>(<k::kafka::ProxyProtocolHeader>::of(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<std::net::SocketAddr>>(<k::kafka::ProxyProtocolHeader>::client(a0)) } };
use k::kafka::RequestHead as _;
const _: () = { fn f(v: &k::kafka::RequestHeader) { match v { k::kafka::RequestHeader { api_key: f0, version: f1, correlation_id: f2, client_id: f3, body_at: f4 } => { let _: &i16 = f0; let _: &i16 = f1; let _: &i32 = f2; let _: &std::option::Option<(u32,u32,)> = f3; let _: &u32 = f4; } } } };
implements!(k::kafka::RequestHeader: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::kafka::RequestHeader, a1: &[u8]) { std::mem::forget::<std::option::Option<&[u8]>>(<k::kafka::RequestHeader>::client_id(a0, a1)) } };
use k::kafka::Standing as _;
const _: () = { fn f(v: &k::kafka::StreamEvent) { match v { k::kafka::StreamEvent::Request { frame: f0, head: f1, answered: f2 } => { let _: &k::kafka::Frame = f0; let _: &k::kafka::RequestHeader = f1; let _: &bool = f2; } k::kafka::StreamEvent::Response { frame: f0, correlation_id: f1, answers: f2, standing: f3 } => { let _: &k::kafka::Frame = f0; let _: &i32 = f1; let _: &std::option::Option<k::kafka::MatchedRequest> = f2; let _: &k::kafka::MatchStatus = f3; } k::kafka::StreamEvent::TokenFromClient { frame: f0, answered: f1 } => { let _: &k::kafka::Frame = f0; let _: &bool = f1; } k::kafka::StreamEvent::TokenFromServer { frame: f0, answers: f1 } => { let _: &k::kafka::Frame = f0; let _: &std::option::Option<k::kafka::ExchangeId> = f1; } k::kafka::StreamEvent::Client { side: f0 } => { let _: &k::kafka::Side = f0; } k::kafka::StreamEvent::Other { side: f0, protocol: f1, first: f2 } => { let _: &k::kafka::Side = f0; let _: &k::kafka::Protocol = f1; let _: &std::option::Option<i32> = f2; } k::kafka::StreamEvent::GivenUp { side: f0, len: f1 } => { let _: &k::kafka::Side = f0; let _: &u64 = f1; } k::kafka::StreamEvent::LostFraming { side: f0, at: f1 } => { let _: &k::kafka::Side = f0; let _: &u64 = f1; } } } };
implements!(k::kafka::StreamEvent: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::kafka::Ticket as _;
use k::net::FileOffset as _;
const _: () = { fn f(v: &k::net::Fingerprint) { match v { k::net::Fingerprint { .. } => { } } } };
implements!(k::net::Fingerprint: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::net::Hop) { match v { k::net::Hop { stage: f0, marks: f1 } => { let _: &k::net::Stage = f0; let _: &k::net::Fingerprint = f1; } } } };
use k::net::Marks as _;
use k::net::Reader as _;
const _: () = { fn f(a0: &k::net::Segment, a1: &[u16]) { std::mem::forget::<bool>(<k::net::Segment>::matches_ports(a0, a1)) } };
const _: () = { fn f(v: &k::net::SegmentParser) { match v { k::net::SegmentParser { .. } => { } } } };
implements!(k::net::SegmentParser: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::net::SegmentParser) { std::mem::forget::<std::vec::Vec<k::net::UnsupportedLink>>(<k::net::SegmentParser>::take_unread(a0)) } };
const _: () = { fn f() { std::mem::forget::<k::net::SegmentParser>(<k::net::SegmentParser>::new()) } };
const _: () = { fn f(a0: &mut k::net::SegmentParser, a1: &k::capture::Packet<'_>) { std::mem::forget::<std::option::Option<k::net::Segment>>(<k::net::SegmentParser>::read(a0, a1)) } };
const _: () = { fn f(a0: &mut k::net::SegmentParser) { std::mem::forget::<std::option::Option<k::net::Segment>>(<k::net::SegmentParser>::released(a0)) } };
const _: () = { fn f(a0: &mut k::net::SegmentParser) { std::mem::forget::<std::vec::Vec<k::net::UnsupportedLink>>(<k::net::SegmentParser>::take_unsupported_links(a0)) } };
use k::net::Unread as _;
const _: () = { fn f(v: &k::net::UnsupportedLink) { match v { k::net::UnsupportedLink { link: f0, packet: f1 } => { let _: &k::capture::LinkType = f0; let _: &u64 = f1; } } } };
implements!(k::net::UnsupportedLink: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::capture::Packet<'_>) { std::mem::forget::<std::option::Option<k::net::Segment>>(k::net::plain_segment(a0)) } };
const _: () = { fn f(v: &k::payload::ContentFormat) { match v { k::payload::ContentFormat::Opaque => {} k::payload::ContentFormat::Doubtful { 0: f0 } => { let _: &std::string::String = f0; } k::payload::ContentFormat::Structure { 0: f0 } => { let _: &k::payload::Structure = f0; } k::payload::ContentFormat::Sasl { 0: f0 } => { let _: &k::payload::Token = f0; } k::payload::ContentFormat::Request => {} k::payload::ContentFormat::Response => {} k::payload::ContentFormat::Telemetry => {} } } };
implements!(k::payload::ContentFormat: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
use k::payload::DEPTH as _;
const _: () = { fn f() { let _: u32 = k::payload::MAX_DEPTH; } };
const _: () = { fn f() { let _: usize = k::payload::MAX_METRICS_BYTES; } };
const _: () = { fn f() { let _: usize = k::payload::MAX_SEARCH_BYTES; } };
use k::payload::Reading as _;
use k::payload::SEARCHED as _;
const _: () = { fn f(v: &k::payload::Structure) { match v { k::payload::Structure { plan: f0, lead: f1, n_fields: f2, remark: f3 } => { let _: &&'static k::schema::Plan = f0; let _: &k::decode::StructurePrefix = f1; let _: &usize = f2; let _: &std::option::Option<std::string::String> = f3; } } } };
const _: () = { fn f(a0: &'static k::schema::Plan, a1: k::decode::StructurePrefix) { std::mem::forget::<k::payload::Structure>(<k::payload::Structure>::whole(a0, a1)) } };
const _: () = { fn f(a0: &'static k::schema::Plan, a1: k::decode::StructurePrefix) { std::mem::forget::<k::payload::Structure>(<k::payload::Structure>::complete(a0, a1)) } };
const _: () = { fn f(a0: &k::payload::Structure) { std::mem::forget::<bool>(<k::payload::Structure>::is_complete(a0)) } };
use k::payload::StructurePrefix as _;
use k::payload::UNPACKED as _;
const _: () = { fn f(a0: k::schema::FieldContent, a1: k::event::Context, a2: &[u8]) { std::mem::forget::<k::payload::ContentFormat>(k::payload::content_format(a0, a1, a2)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::payload::is_otlp_metrics(a0)) } };
const _: () = { fn f(a0: k::event::Topic, a1: &[u8]) { std::mem::forget::<k::payload::ContentFormat>(k::payload::key(a0, a1)) } };
const _: () = { fn f(a0: &str, a1: &[u8]) { std::mem::forget::<std::option::Option<k::payload::ContentFormat>>(k::payload::named_content(a0, a1)) } };
const _: () = { fn f(a0: k::schema::ContextField, a1: i8, a2: &mut k::event::Context) { std::mem::forget::<()>(k::payload::number_tells(a0, a1, a2)) } };
const _: () = { fn f(a0: k::schema::FieldContent, a1: k::event::Context, a2: &[u8]) { std::mem::forget::<k::payload::ContentFormat>(k::payload::reading(a0, a1, a2)) } };
const _: () = { fn f(a0: k::schema::ContextField, a1: std::option::Option<&[u8]>, a2: &mut k::event::Context) { std::mem::forget::<()>(k::payload::text_tells(a0, a1, a2)) } };
const _: () = { fn f(a0: k::schema::ContextField, a1: i8, a2: &mut k::event::Context) { std::mem::forget::<()>(k::payload::update_context_from_int8(a0, a1, a2)) } };
const _: () = { fn f(a0: k::schema::ContextField, a1: std::option::Option<&[u8]>, a2: &mut k::event::Context) { std::mem::forget::<()>(k::payload::update_context_from_string(a0, a1, a2)) } };
const _: () = { fn f(a0: k::schema::ContextField, a1: uuid::Uuid, a2: std::option::Option<k::event::Topic>, a3: &mut k::event::Context) { std::mem::forget::<()>(k::payload::update_context_from_uuid(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: k::schema::ContextField, a1: uuid::Uuid, a2: std::option::Option<k::event::Topic>, a3: &mut k::event::Context) { std::mem::forget::<()>(k::payload::uuid_tells(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: k::event::Topic, a1: std::option::Option<&[u8]>, a2: &[u8]) { std::mem::forget::<k::payload::ContentFormat>(k::payload::value(a0, a1, a2)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<k::query::Column, k::query::QueryError>>(<k::query::Column>::named(a0)) } };
const _: () = { fn f(a0: &k::query::ColumnCells) { std::mem::forget::<std::vec::Vec<std::string::String>>(<k::query::ColumnCells>::headings(a0)) } };
const _: () = { fn f(a0: &k::query::ColumnTable) { std::mem::forget::<&[std::string::String]>(<k::query::ColumnTable>::omitted_columns(a0)) } };
const _: () = { fn f(a0: &k::query::Filter) { std::mem::forget::<&[k::query::QueryError]>(<k::query::Filter>::doubts(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<k::query::Filter, k::query::QueryError>>(<k::query::Filter>::parse(a0)) } };
const _: () = { fn f(a0: &k::query::Filter) { std::mem::forget::<&[k::query::QueryError]>(<k::query::Filter>::warnings(a0)) } };
const _: () = { fn f(a0: &k::query::Filter, a1: &k::session::Session, a2: &k::session::Index, a3: &k::session::Exchange) { std::mem::forget::<bool>(<k::query::Filter>::matches(a0, a1, a2, a3)) } };
use k::query::Keyed as _;
use k::query::Mistake as _;
const _: () = { fn f(v: &k::query::ObservedValues) { match v { k::query::ObservedValues { .. } => { } } } };
implements!(k::query::ObservedValues: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::query::ObservedValues, a1: &str) { std::mem::forget::<std::option::Option<&[std::string::String]>>(<k::query::ObservedValues>::of(a0, a1)) } };
use k::query::Occurrences as _;
use k::query::Occurring as _;
const _: () = { fn f(a0: std::option::Option<&str>) { std::mem::forget::<std::result::Result<k::query::ParquetColumns, k::query::QueryError>>(<k::query::ParquetColumns>::new(a0)) } };
const _: () = { fn f(v: &k::query::QueryError) { match v { k::query::QueryError { .. } => { } } } };
implements!(k::query::QueryError: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display + std::error::Error);
const _: () = { fn f(a0: &k::query::QueryError) { std::mem::forget::<std::string::String>(<k::query::QueryError>::pointer(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<k::query::Sort, k::query::QueryError>>(<k::query::Sort>::parse(a0)) } };
const _: () = { fn f(a0: &k::query::Sort, a1: &k::session::Session, a2: &k::session::Index, a3: &[usize], a4: &mut k::query::SortKeys) { std::mem::forget::<()>(<k::query::Sort>::add(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::query::Sort, a1: k::query::SortKeys) { std::mem::forget::<std::vec::Vec<usize>>(<k::query::Sort>::order(a0, a1)) } };
const _: () = { fn f(v: &k::query::SortKeys) { match v { k::query::SortKeys { .. } => { } } } };
implements!(k::query::SortKeys: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(v: &k::query::ValueCounter) { match v { k::query::ValueCounter { .. } => { } } } };
implements!(k::query::ValueCounter: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::query::ValueCounter, a1: &k::session::Index, a2: &k::session::Exchange) { std::mem::forget::<()>(<k::query::ValueCounter>::add(a0, a1, a2)) } };
const _: () = { fn f(a0: k::query::ValueCounter, a1: &k::session::Session, a2: &k::session::Index) { std::mem::forget::<k::query::ObservedValues>(<k::query::ValueCounter>::finish(a0, a1, a2)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::result::Result<std::vec::Vec<k::query::Column>, k::query::QueryError>>(k::query::columns(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::vec::Vec<std::string::String>>(k::query::complete_path(a0)) } };
const _: () = { fn f(a0: &str, a1: &str) { std::mem::forget::<std::string::String>(k::query::conjunction(a0, a1)) } };
use k::records::Holding as _;
const _: () = { #[derive(Debug)] struct T; impl<S: > k::records::Interpreter<S> for T {
    fn claims(self: &Self, part: &k::records::Part<'_>) -> k::records::PayloadKind { loop {} }
    fn read(self: &Self, part: &k::records::Part<'_>, walker: &mut k::event::Walker<'_, S>, cursor: &mut k::wire::Cursor<'_>) { loop {} }
} };
const _: () = { fn f(v: &k::records::PayloadKind) { match v { k::records::PayloadKind::Bytes => {} k::records::PayloadKind::Doubtful { 0: f0 } => { let _: &std::string::String = f0; } k::records::PayloadKind::Structure { 0: f0 } => { let _: &&'static str = f0; } } } };
implements!(k::records::PayloadKind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::records::Reader as _;
const _: () = { fn f<'i, S: >(v: &k::records::RecordSetReader<'i, S>) { match v { k::records::RecordSetReader { .. } => { } } } };
const _: () = { fn f<'i, S: k::event::Sink>(a0: k::records::Source, a1: &'i dyn k::records::Interpreter<S>) { std::mem::forget::<k::records::RecordSetReader<'i, S>>(<k::records::RecordSetReader<'i, S>>::new(a0, a1)) } };
const _: () = { fn f<'i, S: k::event::Sink>(a0: &k::records::RecordSetReader<'i, S>, a1: &mut k::event::Walker<'_, S>, a2: &mut k::wire::Cursor<'_>) { std::mem::forget::<()>(<k::records::RecordSetReader<'i, S>>::read(a0, a1, a2)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::records::batch_crc_matches(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<(u32,usize,)>(k::records::count_valid_batches(a0)) } };
const _: () = { fn f(a0: k::wire::Pieces<'_>) { std::mem::forget::<std::option::Option<(u32,usize,)>>(k::records::count_valid_batches_in_pieces(a0)) } };
const _: () = { fn f(a0: i64) { std::mem::forget::<bool>(k::records::is_plausible_offset(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(k::records::looks_like_records(a0)) } };
const _: () = { fn f(v: &k::render::CellCache) { match v { k::render::CellCache { .. } => { } } } };
implements!(k::render::CellCache: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &mut k::render::CellCache, a1: &mut std::vec::Vec<u8>, a2: usize, a3: impl std::ops::FnOnce(&mut std::vec::Vec<u8>)) { std::mem::forget::<()>(<k::render::CellCache>::push(a0, a1, a2, a3)) } };
use k::render::ColumnCells as _;
use k::render::ColumnCsv as _;
use k::render::ColumnLine as _;
use k::render::ColumnTable as _;
use k::render::Columns as _;
use k::render::Cut as _;
const _: () = { fn f() { let _: [k::render::ExchangeField; 12] = k::render::DEFAULT_COLUMNS; } };
const _: () = { fn f<'a>(v: &k::render::DecodedAs<'a>) { match v { k::render::DecodedAs::Message { 0: f0 } => { let _: &&'a k::decode::Decoded = f0; } k::render::DecodedAs::SaslToken => {} k::render::DecodedAs::Structure { 0: f0 } => { let _: &&'a k::schema::Plan = f0; } k::render::DecodedAs::Records => {} k::render::DecodedAs::Content { 0: f0 } => { let _: &&'static str = f0; } } } };
implements!(k::render::DecodedAs<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe);
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<&'static str>(<k::render::ExchangeField>::heading(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<k::render::Presence>(<k::render::ExchangeField>::presence(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField) { std::mem::forget::<k::render::Presence>(<k::render::ExchangeField>::standing(a0)) } };
const _: () = { fn f<'a>(v: &k::render::ExchangeFields<'a>) { match v { k::render::ExchangeFields { session: f0, index: f1, exchange: f2 } => { let _: &&'a k::session::Session = f0; let _: &&'a k::session::Index = f1; let _: &&'a k::session::Exchange = f2; } } } };
implements!(k::render::ExchangeFields<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f<'a>(a0: k::render::ExchangeFields<'a>, a1: k::render::ExchangeField) { std::mem::forget::<k::render::FieldValue<'a>>(<k::render::ExchangeFields<'a>>::value(a0, a1)) } };
use k::render::Extent as _;
use k::render::Fields as _;
const _: () = { fn f(v: &k::render::Glyphs) { match v { k::render::Glyphs::Unicode => {} k::render::Glyphs::Ascii => {} } } };
implements!(k::render::Glyphs: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::render::Head as _;
const _: () = { fn f<'a>(v: &k::render::JsonLine<'a>) { match v { k::render::JsonLine { tree: f0, head: f1, places: f2, provenance: f3, comments: f4, shows_tree: f5 } => { let _: &&'a k::tree::Tree = f0; let _: &&'a k::render::DecodedAs<'a> = f1; let _: &std::option::Option<&'a [k::hextext::LineColumn]> = f2; let _: &std::option::Option<serde_json::Value> = f3; let _: &std::option::Option<serde_json::Value> = f4; let _: &bool = f5; } } } };
const _: () = { fn f<'a>(a0: &'a k::tree::Tree, a1: &'a k::render::DecodedAs<'a>) { std::mem::forget::<k::render::JsonLine<'a>>(<k::render::JsonLine<'a>>::new(a0, a1)) } };
use k::render::Kept as _;
use k::render::LOST as _;
const _: () = { fn f(v: &k::render::LineWidth) { match v { k::render::LineWidth::Free { 0: f0 } => { let _: &usize = f0; } k::render::LineWidth::Bound { 0: f0 } => { let _: &usize = f0; } } } };
implements!(k::render::LineWidth: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::render::Marks as _;
const _: () = { fn f<'a>(v: &k::render::MessageSection<'a>) { match v { k::render::MessageSection { tree: f0, title: f1, facts: f2, anchor: f3, wording: f4, cut: f5, places: f6 } => { let _: &&'a k::tree::Tree = f0; let _: &std::string::String = f1; let _: &std::vec::Vec<k::render::Fact> = f2; let _: &std::string::String = f3; let _: &k::render::Wording = f4; let _: &k::render::Truncation = f5; let _: &std::option::Option<&'a [k::hextext::LineColumn]> = f6; } } } };
implements!(k::render::MessageSection<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe);
const _: () = { fn f<'a>(a0: &'a k::tree::Tree, a1: &k::render::DecodedAs<'_>, a2: k::render::Truncation) { std::mem::forget::<k::render::MessageSection<'a>>(<k::render::MessageSection<'a>>::new(a0, a1, a2)) } };
const _: () = { fn f(v: &k::render::NodeText) { match v { k::render::NodeText { name: f0, ty: f1, value: f2, range: f3, meaning: f4 } => { let _: &std::string::String = f0; let _: &std::borrow::Cow<'static, str> = f1; let _: &std::option::Option<std::string::String> = f2; let _: &std::string::String = f3; let _: &std::string::String = f4; } } } };
implements!(k::render::NodeText: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::render::PROBLEM as _;
const _: () = { fn f() { let _: [(&str,k::render::FieldType,); 8] = k::render::PROBLEM_MEMBERS; } };
use k::render::ParquetColumns as _;
use k::render::ParquetFile as _;
use k::render::ParquetRows as _;
const _: () = { fn f(v: &k::render::PlanPair) { match v { k::render::PlanPair { direction: f0, from: f1, to: f2 } => { let _: &std::option::Option<k::schema::Direction> = f0; let _: &&'static k::schema::Plan = f1; let _: &&'static k::schema::Plan = f2; } } } };
implements!(k::render::PlanPair: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe);
const _: () = { fn f(a0: &k::render::PlanPair) { std::mem::forget::<[k::compare::Encoding; 2]>(<k::render::PlanPair>::encodings(a0)) } };
const _: () = { fn f(a0: &k::render::PlanPair) { std::mem::forget::<std::option::Option<[k::tree::Tree; 2]>>(<k::render::PlanPair>::trees(a0)) } };
const _: () = { fn f(v: &k::render::Presence) { match v { k::render::Presence::Line => {} k::render::Presence::Sometimes => {} k::render::Presence::Inside => {} k::render::Presence::Asked => {} } } };
implements!(k::render::Presence: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::render::Room as _;
const _: () = { fn f(v: &k::render::RowLimit) { match v { k::render::RowLimit::Top { 0: f0 } => { let _: &usize = f0; } k::render::RowLimit::All => {} } } };
implements!(k::render::RowLimit: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::render::Sheet as _;
use k::render::Sides as _;
use k::render::Standing as _;
const _: () = { fn f(v: &k::render::Truncation) { match v { k::render::Truncation::Short => {} k::render::Truncation::Fit { 0: f0 } => { let _: &usize = f0; } k::render::Truncation::Wide => {} } } };
implements!(k::render::Truncation: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f() { let _: &str = k::render::UNCAPTURED_BYTE; } };
use k::render::USUAL_COLUMNS as _;
const _: () = { fn f(a0: &k::render::VersionDiff) { std::mem::forget::<&[k::render::PlanPair]>(<k::render::VersionDiff>::sides(a0)) } };
const _: () = { fn f(a0: k::render::ExchangeField, a1: &k::session::Index, a2: &k::session::Exchange) { std::mem::forget::<usize>(k::render::cell_cache_key(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId, a2: k::render::Wording, a3: k::render::Truncation) { std::mem::forget::<std::option::Option<k::render::NodeText>>(k::render::columns(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: [&k::tree::Tree; 2], a2: &[k::compare::Difference], a3: k::render::Truncation, a4: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::differences_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &[k::stats::Encrypted], a2: k::render::Palette, a3: k::render::Glyphs, a4: k::render::RowLimit) { std::mem::forget::<std::fmt::Result>(k::render::encrypted_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(k::render::escape_unquoted(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<std::string::String>(k::render::escape_user_input(a0)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::stats::Group, a2: k::render::Palette, a3: k::render::Glyphs, a4: k::render::RowLimit, a5: k::render::Truncation) { std::mem::forget::<std::fmt::Result>(k::render::group_text(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &k::render::MessageSection<'_>, a2: u8) { std::mem::forget::<std::fmt::Result>(k::render::html::message(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &str) { std::mem::forget::<std::fmt::Result>(k::render::html::note(a0, a1)) } };
use k::render::html::page::Dress as _;
const _: () = { fn f(v: &k::render::html::page::PageAssets) { match v { k::render::html::page::PageAssets { .. } => { } } } };
implements!(k::render::html::page::PageAssets: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug);
const _: () = { fn f() { let _: k::render::html::page::PageAssets = <k::render::html::page::PageAssets>::DOCUMENT; } };
const _: () = { fn f() { let _: k::render::html::page::PageAssets = <k::render::html::page::PageAssets>::REFERENCE; } };
const _: () = { fn f() { let _: k::render::html::page::PageAssets = <k::render::html::page::PageAssets>::LAYOUT; } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: k::render::html::page::PageAssets) { std::mem::forget::<std::fmt::Result>(k::render::html::page::foot(a0, a1)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: k::render::html::page::PageAssets, a2: &str) { std::mem::forget::<std::fmt::Result>(k::render::html::page::head(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: &k::render::DecodedAs<'_>) { std::mem::forget::<serde_json::Map<std::string::String, serde_json::Value>>(k::render::json_message(a0, a1)) } };
const _: () = { fn f(a0: &mut std::string::String, a1: k::schema::ApiKey, a2: i16, a3: &[k::schema::Direction], a4: k::render::Truncation, a5: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::layout(a0, a1, a2, a3, a4, a5)) } };
use k::render::markdown::ISSUE as _;
const _: () = { fn f() { let _: usize = k::render::markdown::MAX_ISSUE_CHARS; } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &k::render::MessageSection<'_>, a2: usize) { std::mem::forget::<std::fmt::Result>(k::render::markdown::message(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut dyn std::fmt::Write, a1: &k::render::MessageSection<'_>, a2: usize) { std::mem::forget::<std::fmt::Result>(k::render::markdown::sheet(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::tree::Tree, a2: k::render::Parts, a3: k::render::Truncation, a4: k::render::Palette, a5: impl std::ops::Fn(&k::tree::NodeProblem) -> std::option::Option<std::string::String>) { std::mem::forget::<std::fmt::Result>(k::render::message(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::tree::NodeId, a2: k::render::Wording, a3: k::render::Truncation) { std::mem::forget::<std::option::Option<k::render::NodeText>>(k::render::node_text(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::tree::Tree, a2: k::render::Wording, a3: k::render::Truncation, a4: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::object_tree(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::tree::NodeProblem, a1: std::option::Option<&[k::hextext::LineColumn]>) { std::mem::forget::<std::option::Option<k::hextext::LineColumn>>(k::render::place(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: [&k::tree::Tree; 2], a2: [&str; 2], a3: &[k::compare::LocationPair], a4: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::places_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::tree::NodeProblem, a1: std::option::Option<&[k::hextext::LineColumn]>) { std::mem::forget::<std::option::Option<k::hextext::LineColumn>>(k::render::problem_position(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::tree::Tree, a2: k::render::Palette, a3: impl std::ops::Fn(&k::tree::NodeProblem) -> std::option::Option<std::string::String>) { std::mem::forget::<std::fmt::Result>(k::render::problems(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::ReassembledMessage) { std::mem::forget::<std::option::Option<serde_json::Value>>(k::render::provenance::comments_json(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::ReassembledMessage) { std::mem::forget::<serde_json::Value>(k::render::provenance::json(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::session::Session, a2: &k::session::ReassembledMessage) { std::mem::forget::<std::fmt::Result>(k::render::provenance::text(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: [&k::tree::Tree; 2], a2: [&str; 2], a3: &[k::compare::LocationPair], a4: k::render::Palette) { std::mem::forget::<std::fmt::Result>(k::render::side_by_side_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &k::stats::Stats, a1: k::render::Palette, a2: k::render::Glyphs, a3: k::render::RowLimit, a4: k::render::LineWidth) { std::mem::forget::<std::vec::Vec<k::render::StatsLine<'_>>>(k::render::stats_lines(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::stats::Stats, a2: k::render::Palette, a3: k::render::Glyphs, a4: k::render::RowLimit, a5: k::render::LineWidth) { std::mem::forget::<std::fmt::Result>(k::render::stats_text(a0, a1, a2, a3, a4, a5)) } };
use k::render::svg::Picture as _;
const _: () = { fn f(v: &k::render::svg::SvgImage) { match v { k::render::svg::SvgImage { .. } => { } } } };
implements!(k::render::svg::SvgImage: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::default::Default);
const _: () = { fn f(a0: &mut k::render::svg::SvgImage, a1: &str) { std::mem::forget::<()>(<k::render::svg::SvgImage>::remark(a0, a1)) } };
const _: () = { fn f(a0: &mut k::render::svg::SvgImage, a1: &k::render::MessageSection<'_>) { std::mem::forget::<()>(<k::render::svg::SvgImage>::sheet(a0, a1)) } };
const _: () = { fn f(a0: &mut k::render::svg::SvgImage, a1: &str, a2: &[k::render::Fact]) { std::mem::forget::<()>(<k::render::svg::SvgImage>::title(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::render::svg::SvgImage, a1: &str, a2: &[k::render::Fact]) { std::mem::forget::<()>(<k::render::svg::SvgImage>::heading(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::render::svg::SvgImage, a1: &[std::string::String], a2: &mut dyn std::iter::Iterator<Item = std::vec::Vec<std::string::String>>) { std::mem::forget::<()>(<k::render::svg::SvgImage>::exchange_list(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::render::svg::SvgImage, a1: &str) { std::mem::forget::<()>(<k::render::svg::SvgImage>::note(a0, a1)) } };
const _: () = { fn f(a0: &mut k::render::svg::SvgImage, a1: &k::render::MessageSection<'_>) { std::mem::forget::<()>(<k::render::svg::SvgImage>::message(a0, a1)) } };
const _: () = { fn f(a0: k::render::svg::SvgImage, a1: &mut dyn std::fmt::Write) { std::mem::forget::<std::fmt::Result>(<k::render::svg::SvgImage>::close(a0, a1)) } };
const _: () = { fn f(a0: &mut impl std::fmt::Write, a1: &k::stats::Transactions, a2: k::render::Palette, a3: k::render::Glyphs, a4: k::render::RowLimit) { std::mem::forget::<std::fmt::Result>(k::render::transactions_text(a0, a1, a2, a3, a4)) } };
const _: () = { fn f(a0: std::vec::Vec<k::schema::ReleaseDefinition>) { std::mem::forget::<k::schema::Catalogue>(<k::schema::Catalogue>::with(a0)) } };
const _: () = { fn f(v: &k::schema::ContextField) { match v { k::schema::ContextField::Topic => {} k::schema::ContextField::TopicId => {} k::schema::ContextField::GroupType => {} k::schema::ContextField::Assignor => {} k::schema::ContextField::Codec => {} } } };
implements!(k::schema::ContextField: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::schema::FieldContent) { match v { k::schema::FieldContent::Subscription => {} k::schema::FieldContent::Assignment => {} k::schema::FieldContent::SubscriptionUserData => {} k::schema::FieldContent::AssignmentUserData => {} k::schema::FieldContent::Allocation => {} k::schema::FieldContent::Request => {} k::schema::FieldContent::Response => {} k::schema::FieldContent::Principal => {} k::schema::FieldContent::Sasl => {} k::schema::FieldContent::Telemetry => {} k::schema::FieldContent::MetadataLog => {} } } };
implements!(k::schema::FieldContent: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f(v: &k::schema::FieldPlan) { match v { k::schema::FieldPlan { node: f0, ty: f1, compact: f2, nullable: f3, inside: f4, tells: f5, field: f6 } => { let _: &k::event::Node = f0; let _: &k::schema::TypePlan = f1; let _: &bool = f2; let _: &bool = f3; let _: &std::option::Option<k::schema::FieldContent> = f4; let _: &std::option::Option<k::schema::ContextField> = f5; let _: &&'static k::schema::Field = f6; } } } };
const _: () = { fn f(a0: &k::schema::FieldPlan) { std::mem::forget::<bool>(<k::schema::FieldPlan>::is_zero_sized(a0)) } };
use k::schema::Inside as _;
const _: () = { fn f(a0: &k::schema::Plan, a1: &[u8], a2: usize) { std::mem::forget::<bool>(<k::schema::Plan>::accepts_prefix(a0, a1, a2)) } };
const _: () = { fn f(v: &k::schema::ReleaseDefinition) { match v { k::schema::ReleaseDefinition { definition: f0, text: f1 } => { let _: &k::schema::Definition = f0; let _: &std::string::String = f1; } } } };
implements!(k::schema::ReleaseDefinition: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
use k::schema::Released as _;
const _: () = { fn f(a0: &k::schema::StructPlan, a1: &[u8]) { std::mem::forget::<std::option::Option<usize>>(<k::schema::StructPlan>::count_leading_fields(a0, a1)) } };
const _: () = { #[derive(Debug)] struct T; impl k::schema::Surveyor<> for T {
    fn boundary(self: &mut Self) { loop {} }
    fn topic(self: &mut Self, name: &[u8]) -> std::option::Option<()> { loop {} }
    fn topic_id(self: &mut Self, id: uuid::Uuid) { loop {} }
    fn node(self: &mut Self, node: i32) { loop {} }
    fn host(self: &mut Self, host: &str) { loop {} }
    fn port(self: &mut Self, port: i64) { loop {} }
    fn error(self: &mut Self, code: i16) { loop {} }
    fn throttle(self: &mut Self, ms: i32) { loop {} }
    fn records(self: &mut Self, bytes: &[u8]) { loop {} }
    fn records_in_pieces(self: &mut Self, pieces: k::wire::Pieces<'_>) -> std::option::Option<()> { loop {} }
    fn cut_records(self: &mut Self, _prefix: &[u8], _len: usize) { loop {} }
    fn string(self: &mut Self, _bytes: &[u8]) { loop {} }
    fn unknown_tag(self: &mut Self, _len: usize) { loop {} }
} };
use k::schema::Tells as _;
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::result::Result<std::vec::Vec<k::schema::ReleaseDefinition>, k::schema::ReleaseError>>(k::schema::load_release(a0)) } };
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::result::Result<std::vec::Vec<k::schema::ReleaseDefinition>, k::schema::ReleaseError>>(k::schema::release(a0)) } };
use k::session::BOOKMARKS_EXTENSION as _;
const _: () = { fn f<'f>(a0: &k::session::Batch, a1: &'f k::capture::MappedFile) { std::mem::forget::<&'f [u8]>(<k::session::Batch>::bytes(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Batch) { std::mem::forget::<bool>(<k::session::Batch>::is_truncated(a0)) } };
const _: () = { fn f(a0: &k::session::Batch, a1: &k::capture::MappedFile, a2: &mut impl k::event::Sink) { std::mem::forget::<()>(<k::session::Batch>::decode_into(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Batch, a1: &k::capture::MappedFile) { std::mem::forget::<k::tree::Tree>(<k::session::Batch>::open(a0, a1)) } };
use k::session::CaptureWarning as _;
const _: () = { fn f(v: &k::session::Connection) { match v { k::session::Connection { client: f0, server: f1, confidence: f2, protocol: f3, first: f4, tls: f5, from_start: f6, n_exchanges: f7, counts: f8, .. } => { let _: &k::flow::Endpoint = f0; let _: &k::flow::Endpoint = f1; let _: &u8 = f2; let _: &std::option::Option<k::kafka::Protocol> = f3; let _: &std::option::Option<k::session::FirstBytes> = f4; let _: &std::option::Option<k::session::TlsFacts> = f5; let _: &bool = f6; let _: &u32 = f7; let _: &k::flow::Both<k::flow::StreamStats> = f8; } } } };
const _: () = { fn f(v: &k::session::DecodedMessage) { match v { k::session::DecodedMessage { tree: f0, decoded: f1, gathered: f2 } => { let _: &k::tree::Tree = f0; let _: &std::option::Option<k::decode::Decoded> = f1; let _: &k::session::ReassembledMessage = f2; } } } };
implements!(k::session::DecodedMessage: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(v: &k::session::DecryptionFailure) { match v { k::session::DecryptionFailure::NoClientHello => {} k::session::DecryptionFailure::NoServerHello => {} k::session::DecryptionFailure::LateHello => {} k::session::DecryptionFailure::NoSession => {} k::session::DecryptionFailure::NoSecret { label: f0 } => { let _: &k::tls::Label = f0; } k::session::DecryptionFailure::Version { 0: f0 } => { let _: &k::session::Version = f0; } k::session::DecryptionFailure::Suite { 0: f0 } => { let _: &k::session::Suite = f0; } k::session::DecryptionFailure::Compressed => {} k::session::DecryptionFailure::Unauthentic => {} k::session::DecryptionFailure::NotTls => {} } } };
implements!(k::session::DecryptionFailure: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::fmt::Display);
use k::session::Digest as _;
use k::session::Ended as _;
const _: () = { fn f(a0: &k::session::Facts) { std::mem::forget::<bool>(<k::session::Facts>::topics_truncated(a0)) } };
const _: () = { fn f(a0: &mut k::session::Facts, a1: k::explain::ClusterFact<'_>) { std::mem::forget::<()>(<k::session::Facts>::name(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Facts) { yields::<k::explain::ClusterFact<'_>>(<k::session::Facts>::names(a0)) } };
use k::session::First as _;
const _: () = { fn f(v: &k::session::FirstBytes) { match v { k::session::FirstBytes { size: f0, is_clients: f1 } => { let _: &i32 = f0; let _: &bool = f1; } } } };
implements!(k::session::FirstBytes: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::session::FirstBytes, a1: &k::session::Connection) { std::mem::forget::<k::flow::Endpoint>(<k::session::FirstBytes>::sender(a0, a1)) } };
use k::session::FoundInputs as _;
use k::session::GapCause as _;
use k::session::Gathered as _;
implements!(k::session::Index: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default);
const _: () = { fn f(a0: &k::session::Index, a1: usize) { std::mem::forget::<std::option::Option<k::session::Exchange>>(<k::session::Index>::exchange_inlined(a0, a1)) } };
use k::session::MappedFile as _;
const _: () = { fn f(v: &k::session::Message) { match v { k::session::Message { source: f0, destination: f1, time: f2, last_time: f3, packet: f4, size: f5, captured: f6, ended: f7, .. } => { let _: &k::flow::Endpoint = f0; let _: &k::flow::Endpoint = f1; let _: &i64 = f2; let _: &i64 = f3; let _: &u64 = f4; let _: &u32 = f5; let _: &u32 = f6; let _: &std::option::Option<k::session::Termination> = f7; } } } };
const _: () = { fn f(a0: &k::session::Message) { std::mem::forget::<bool>(<k::session::Message>::is_fully_captured(a0)) } };
use k::session::Opened as _;
const _: () = { fn f(v: &k::session::Origin) { match v { k::session::Origin { range: f0, packet: f1, packet_in_file: f2, time: f3, file: f4, offset: f5, header: f6 } => { let _: &std::ops::Range<usize> = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &i64 = f3; let _: &usize = f4; let _: &u64 = f5; let _: &k::capture::FileOffset = f6; } } } };
const _: () = { fn f(v: &k::session::ReassembledMessage) { match v { k::session::ReassembledMessage { bytes: f0, missing: f1, origins: f2 } => { let _: &std::vec::Vec<u8> = f0; let _: &std::vec::Vec<std::ops::Range<usize>> = f1; let _: &std::vec::Vec<k::session::Origin> = f2; } } } };
implements!(k::session::ReassembledMessage: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
use k::session::Refusal as _;
use k::session::RequestHeader as _;
const _: () = { fn f(v: &k::session::SchemaSummariser) { match v { k::session::SchemaSummariser { .. } => { } } } };
implements!(k::session::SchemaSummariser: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + k::session::Summariser);
const _: () = { fn f(a0: &'static k::schema::Catalogue) { std::mem::forget::<k::session::SchemaSummariser>(<k::session::SchemaSummariser>::new(a0)) } };
const _: () = { fn f(a0: &[u8], a1: bool) { std::mem::forget::<bool>(<k::session::Segment<'_>>::is_one(a0, a1)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<bool>(<k::session::Segment<'_>>::starts(a0)) } };
const _: () = { fn f(a0: &mut k::session::Segment<'_>) { std::mem::forget::<std::option::Option<k::session::Batch>>(<k::session::Segment<'_>>::step(a0)) } };
const _: () = { fn f<'f>(a0: &'f k::capture::MappedFile) { std::mem::forget::<k::session::Segment<'f>>(<k::session::Segment<'f>>::new(a0)) } };
const _: () = { fn f<'f>(a0: &[u8], a1: bool) { std::mem::forget::<bool>(<k::session::Segment<'f>>::is_segment(a0, a1)) } };
const _: () = { fn f<'f>(a0: &[u8]) { std::mem::forget::<bool>(<k::session::Segment<'f>>::starts_with_valid_batch(a0)) } };
const _: () = { fn f<'f>(a0: &mut k::session::Segment<'f>) { std::mem::forget::<std::option::Option<k::session::Batch>>(<k::session::Segment<'f>>::next_unvalidated(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<std::string::String>(<k::session::Session>::explain_no_exchanges(a0)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &'static k::schema::Catalogue, a2: &k::session::Exchange, a3: k::schema::Direction) { std::mem::forget::<std::option::Option<k::session::DecodedMessage>>(<k::session::Session>::open_message(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &'static k::schema::Catalogue, a2: &k::session::Exchange, a3: k::schema::Direction) { std::mem::forget::<std::option::Option<k::session::DecodedMessage>>(<k::session::Session>::decode_message(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<()>(<k::session::Session>::prescan(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<bool>(<k::session::Session>::is_numbering_final(a0)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<()>(<k::session::Session>::abandon(a0)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Message) { std::mem::forget::<k::session::ReassembledMessage>(<k::session::Session>::bytes(a0, a1)) } };
use k::session::StreamStats as _;
const _: () = { fn f(v: &k::session::Subject) { match v { k::session::Subject::Capture { input: f0, note: f1 } => { let _: &std::string::String = f0; let _: &k::capture::Note = f1; } k::session::Subject::Gap { from: f0, len: f1, lost: f2 } => { let _: &std::string::String = f0; let _: &u64 = f1; let _: &k::flow::GapCause = f2; } k::session::Subject::Conflict { from: f0, packet: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::session::Subject::GivenUp { from: f0, len: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::session::Subject::LostFraming { from: f0 } => { let _: &std::string::String = f0; } k::session::Subject::TlsAlert { from: f0, alert: f1 } => { let _: &std::string::String = f0; let _: &k::session::Alert = f1; } k::session::Subject::NotDecrypted { refusal: f0 } => { let _: &k::session::DecryptionFailure = f0; } k::session::Subject::NotInKeyLog { name: f0, n_unknown: f1, n_sessions: f2 } => { let _: &std::option::Option<std::string::String> = f0; let _: &u64 = f1; let _: &u64 = f2; } k::session::Subject::BadKeyLog { name: f0, line: f1, n_more: f2 } => { let _: &std::option::Option<std::string::String> = f0; let _: &k::tls::BadLine = f1; let _: &u64 = f2; } k::session::Subject::NotKept { message: f0 } => { let _: &std::string::String = f0; } k::session::Subject::Disorder { 0: f0 } => { let _: &k::session::Disorder = f0; } k::session::Subject::Unread { 0: f0 } => { let _: &k::net::UnsupportedLink = f0; } k::session::Subject::Translated { 0: f0 } => { let _: &std::boxed::Box<k::flow::Translation> = f0; } } } };
const _: () = { #[derive(Debug)] struct T; impl k::session::Summariser<> for T {
    fn request(self: &mut Self, head: &k::kafka::RequestHeader, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn response(self: &mut Self, api_key: i16, version: i16, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn orphan(self: &mut Self, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
} };
const _: () = { fn f(v: &k::session::Termination) { match v { k::session::Termination::Closed => {} k::session::Termination::Aborted => {} k::session::Termination::Refused => {} } } };
implements!(k::session::Termination: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::TlsFacts) { match v { k::session::TlsFacts { chosen: f0, is_decrypted: f1, refusal: f2 } => { let _: &std::option::Option<(k::session::Version,k::session::Suite,)> = f0; let _: &bool = f1; let _: &std::option::Option<k::session::DecryptionFailure> = f2; } } } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: k::decode::DecodeAs, a2: &[u8]) { std::mem::forget::<std::option::Option<std::string::String>>(k::session::message_problem(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut std::vec::Vec<k::hextext::Part>) { std::mem::forget::<std::option::Option<k::hextext::ParseWarning>>(k::session::prepare(a0)) } };
const _: () = { fn f(v: &k::stats::Assigned) { match v { k::stats::Assigned { of: f0, partitions: f1 } => { let _: &k::stats::AssignmentTarget = f0; let _: &std::vec::Vec<i32> = f1; } } } };
const _: () = { fn f(v: &k::stats::AssignmentTarget) { match v { k::stats::AssignmentTarget::Topic { 0: f0 } => { let _: &std::boxed::Box<str> = f0; } k::stats::AssignmentTarget::Subtopology { id: f0, task: f1 } => { let _: &std::boxed::Box<str> = f0; let _: &k::stats::Task = f1; } } } };
implements!(k::stats::AssignmentTarget: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
use k::stats::EXACT as _;
const _: () = { fn f(v: &k::stats::Encrypted) { match v { k::stats::Encrypted { connection: f0, client: f1, server: f2, chosen: f3, server_name: f4, client_bytes: f5, server_bytes: f6, refusal: f7 } => { let _: &u32 = f0; let _: &k::flow::Endpoint = f1; let _: &k::flow::Endpoint = f2; let _: &std::option::Option<(k::session::Version,k::session::Suite,)> = f3; let _: &std::option::Option<std::boxed::Box<str>> = f4; let _: &u64 = f5; let _: &u64 = f6; let _: &std::option::Option<k::session::DecryptionFailure> = f7; } } } };
const _: () = { fn f(v: &k::stats::Event) { match v { k::stats::Event { time: f0, n: f1, member: f2, what: f3 } => { let _: &i64 = f0; let _: &u32 = f1; let _: &std::option::Option<usize> = f2; let _: &k::stats::GroupEventKind = f3; } } } };
use k::stats::ExchangeFilter as _;
const _: () = { fn f(v: &k::stats::Fault) { match v { k::stats::Fault { time: f0, n: f1, epoch: f2, topic: f3, partition: f4, trouble: f5 } => { let _: &i64 = f0; let _: &u32 = f1; let _: &i64 = f2; let _: &std::boxed::Box<str> = f3; let _: &i32 = f4; let _: &k::stats::FaultKind = f5; } } } };
const _: () = { fn f(v: &k::stats::FaultKind) { match v { k::stats::FaultKind::Gap { expected: f0, found: f1 } => { let _: &i32 = f0; let _: &i32 = f1; } k::stats::FaultKind::Again { first: f0, last: f1 } => { let _: &i32 = f0; let _: &i32 = f1; } k::stats::FaultKind::Refused { code: f0 } => { let _: &i16 = f0; } } } };
implements!(k::stats::FaultKind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::stats::GroupEventKind) { match v { k::stats::GroupEventKind::Named => {} k::stats::GroupEventKind::Asked { reason: f0 } => { let _: &std::option::Option<std::boxed::Box<str>> = f0; } k::stats::GroupEventKind::Waits => {} k::stats::GroupEventKind::Joined { epoch: f0, is_leader: f1, waited: f2, reason: f3, assignment: f4 } => { let _: &i64 = f0; let _: &bool = f1; let _: &i64 = f2; let _: &std::option::Option<std::boxed::Box<str>> = f3; let _: &std::option::Option<std::vec::Vec<k::stats::Assigned>> = f4; } k::stats::GroupEventKind::Began { epoch: f0 } => { let _: &usize = f0; } k::stats::GroupEventKind::Assigned { epoch: f0, assignment: f1 } => { let _: &i64 = f0; let _: &std::option::Option<std::vec::Vec<k::stats::Assigned>> = f1; } k::stats::GroupEventKind::AssignedNothing { epoch: f0 } => { let _: &i64 = f0; } k::stats::GroupEventKind::Moved { from: f0, to: f1, assignment: f2 } => { let _: &std::option::Option<i64> = f0; let _: &i64 = f1; let _: &std::option::Option<std::vec::Vec<k::stats::Assigned>> = f2; } k::stats::GroupEventKind::Left { reason: f0, comes_back: f1 } => { let _: &std::option::Option<std::boxed::Box<str>> = f0; let _: &bool = f1; } k::stats::GroupEventKind::Gone { since: f0, timeout_ms: f1 } => { let _: &i64 = f0; let _: &std::option::Option<i64> = f1; } k::stats::GroupEventKind::Failed { 0: f0 } => { let _: &k::stats::Failure = f0; } } } };
implements!(k::stats::GroupEventKind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
const _: () = { fn f() { let _: usize = k::stats::MAX_EXACT_LATENCIES; } };
use k::stats::Share as _;
const _: () = { fn f(v: &k::stats::TransactionEvent) { match v { k::stats::TransactionEvent { time: f0, n: f1, transaction: f2, what: f3 } => { let _: &i64 = f0; let _: &u32 = f1; let _: &std::option::Option<usize> = f2; let _: &k::stats::TransactionEventKind = f3; } } } };
const _: () = { fn f(v: &k::stats::TransactionEventKind) { match v { k::stats::TransactionEventKind::Initialised { producer_id: f0, epoch: f1 } => { let _: &i64 = f0; let _: &i64 = f1; } k::stats::TransactionEventKind::Partitions { 0: f0 } => { let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f0; } k::stats::TransactionEventKind::Group { 0: f0 } => { let _: &std::boxed::Box<str> = f0; } k::stats::TransactionEventKind::Offsets { group: f0, partitions: f1 } => { let _: &std::boxed::Box<str> = f0; let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f1; } k::stats::TransactionEventKind::Produced { partitions: f0, batches: f1, records: f2, requests: f3, last_time: f4 } => { let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &u64 = f3; let _: &i64 = f4; } k::stats::TransactionEventKind::Ended { commits: f0, is_answered: f1 } => { let _: &bool = f0; let _: &bool = f1; } k::stats::TransactionEventKind::MarkersWritten { commits: f0, partitions: f1 } => { let _: &bool = f0; let _: &std::collections::BTreeSet<(std::boxed::Box<str>,i32,)> = f1; } k::stats::TransactionEventKind::MarkerFetched { commits: f0, topic: f1, partition: f2, offset: f3 } => { let _: &bool = f0; let _: &std::boxed::Box<str> = f1; let _: &i32 = f2; let _: &i64 = f3; } k::stats::TransactionEventKind::Failed { 0: f0 } => { let _: &k::stats::Failure = f0; } } } };
implements!(k::stats::TransactionEventKind: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
use k::stats::TransactionWhat as _;
use k::stats::Trouble as _;
use k::stats::What as _;
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::ExchangeFilter<'_>) { std::mem::forget::<std::vec::Vec<k::stats::Group>>(k::stats::groups(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::capture::MappedFile) { std::mem::forget::<k::stats::SegmentStats>(k::stats::segment_stats(a0)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::ExchangeFilter<'_>) { std::mem::forget::<std::collections::HashMap<u32, k::stats::Software>>(k::stats::software(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::ExchangeFilter<'_>, a3: &[k::stats::By], a4: k::stats::Sort, a5: usize) { std::mem::forget::<k::stats::Stats>(k::stats::stats(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &k::session::Index, a1: k::stats::ExchangeFilter<'_>) { std::mem::forget::<std::option::Option<std::string::String>>(k::stats::timeline_caveat(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &k::session::Index, a2: k::stats::ExchangeFilter<'_>) { std::mem::forget::<k::stats::Transactions>(k::stats::transactions(a0, a1, a2)) } };
const _: () = { fn f(v: &k::tls::BadLine) { match v { k::tls::BadLine { line: f0, fault: f1 } => { let _: &u64 = f0; let _: &k::tls::KeyLogFault = f1; } } } };
const _: () = { fn f() { let _: usize = k::tls::DETECTION_LEN; } };
use k::tls::DecryptionFailure as _;
use k::tls::Fault as _;
const _: () = { fn f(v: &k::tls::KeyLogFault) { match v { k::tls::KeyLogFault::Words { found: f0 } => { let _: &usize = f0; } k::tls::KeyLogFault::Random { found: f0 } => { let _: &usize = f0; } k::tls::KeyLogFault::Secret { label: f0, found: f1, expected: f2 } => { let _: &&'static str = f0; let _: &usize = f1; let _: &&'static str = f2; } k::tls::KeyLogFault::Digit { column: f0 } => { let _: &usize = f0; } } } };
implements!(k::tls::KeyLogFault: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::fmt::Display);
use k::tls::LEAD as _;
use k::tls::Start as _;
const _: () = { fn f(v: &k::tls::StreamStart) { match v { k::tls::StreamStart::Hello { 0: f0 } => { let _: &k::tls::Peer = f0; } k::tls::StreamStart::Cut => {} k::tls::StreamStart::Other => {} } } };
implements!(k::tls::StreamStart: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<k::tls::StreamStart>(<k::tls::StreamStart>::of(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<k::session::DecryptionFailure>>(<k::tls::Tls>::refusal(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<(k::session::Version,k::session::Suite,)>>(<k::tls::Tls>::selected(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<(k::session::Version,k::session::Suite,)>>(<k::tls::Tls>::decrypted_with(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls) { std::mem::forget::<std::option::Option<k::session::DecryptionFailure>>(<k::tls::Tls>::failure(a0)) } };
const _: () = { fn f(a0: &k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<u64>(<k::tls::Tls>::position(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<()>(<k::tls::Tls>::set_joined_midstream(a0, a1)) } };
const _: () = { fn f(a0: &k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<bool>(<k::tls::Tls>::is_waiting(a0, a1)) } };
const _: () = { fn f(a0: &k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<bool>(<k::tls::Tls>::can_resume(a0, a1)) } };
const _: () = { fn f(a0: &k::tls::Tls, a1: k::tls::Peer) { std::mem::forget::<bool>(<k::tls::Tls>::is_tail_uncertain(a0, a1)) } };
const _: () = { fn f(a0: std::sync::Arc<k::explain::Cluster>) { std::mem::forget::<k::tree::Builder>(<k::tree::Builder>::with_cluster(a0)) } };
use k::tree::Found as _;
const _: () = { fn f(v: &k::tree::NodeProblem) { match v { k::tree::NodeProblem { problem: f0, node: f1 } => { let _: &k::event::Problem = f0; let _: &k::tree::NodeId = f1; } } } };
implements!(k::tree::NodeProblem: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<k::explain::ClusterLookup<'_>>(<k::tree::Tree>::known(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: &k::tree::NodeProblem) { std::mem::forget::<std::string::String>(<k::tree::Tree>::problem_path(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::BufferId, a2: usize) { std::mem::forget::<std::option::Option<k::wire::Span>>(<k::tree::Tree>::gap_at(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tree::Tree, a1: k::wire::Span) { std::mem::forget::<bool>(<k::tree::Tree>::overlaps_gap(a0, a1)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<bool>(<k::tree::Tree>::has_gaps(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<k::explain::ClusterLookup<'_>>(<k::tree::Tree>::cluster(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<&[k::tree::NodeProblem]>(<k::tree::Tree>::problems(a0)) } };
const _: () = { fn f(a0: &k::tree::Tree) { std::mem::forget::<bool>(<k::tree::Tree>::needs_diagnosis(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App) { std::mem::forget::<std::option::Option<k::tui::Task>>(<k::tui::App>::next_task(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::TaskOutput) { std::mem::forget::<k::tui::Effect>(<k::tui::App>::apply_output(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::Bookmarks) { std::mem::forget::<()>(<k::tui::App>::set_bookmarks(a0, a1)) } };
const _: () = { fn f(a0: &k::tui::App) { std::mem::forget::<&k::tui::History>(<k::tui::App>::history(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::History) { std::mem::forget::<()>(<k::tui::App>::set_history(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tui::App) { std::mem::forget::<bool>(<k::tui::App>::take_history_changed(a0)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: impl std::convert::Into<std::string::String>) { std::mem::forget::<()>(<k::tui::App>::notify(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: std::string::String, a2: usize) { std::mem::forget::<()>(<k::tui::App>::set_paste_file(a0, a1, a2)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::View) { std::mem::forget::<k::tui::Effect>(<k::tui::App>::open_view(a0, a1)) } };
const _: () = { fn f(a0: &mut k::tui::App, a1: k::tui::History) { std::mem::forget::<()>(<k::tui::App>::recall(a0, a1)) } };
const _: () = { fn f(a0: &k::tui::App) { std::mem::forget::<&k::tui::History>(<k::tui::App>::memory(a0)) } };
use k::tui::Bare as _;
use k::tui::Chosen as _;
const _: () = { fn f() { std::mem::forget::<k::tui::Config>(<k::tui::Config>::load()) } };
use k::tui::Counted as _;
const _: () = { fn f(v: &k::tui::DecodedMessage) { match v { k::tui::DecodedMessage { tree: f0, decoded: f1, origins: f2, files: f3 } => { let _: &k::tree::Tree = f0; let _: &std::option::Option<k::decode::Decoded> = f1; let _: &std::vec::Vec<k::session::Origin> = f2; let _: &std::vec::Vec<std::string::String> = f3; } } } };
implements!(k::tui::DecodedMessage: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug);
const _: () = { fn f(v: &k::tui::Effect) { match v { k::tui::Effect::None => {} k::tui::Effect::Quit => {} k::tui::Effect::Open { idx: f0, side: f1 } => { let _: &usize = f0; let _: &k::tui::Side = f1; } k::tui::Effect::Seek { from: f0, target: f1, step: f2 } => { let _: &k::tui::SeekOrigin = f0; let _: &k::tui::Target = f1; let _: &k::tui::Step = f2; } k::tui::Effect::Search { from: f0, pattern: f1, step: f2 } => { let _: &k::tui::SeekOrigin = f0; let _: &k::tui::Pattern = f1; let _: &k::tui::Step = f2; } k::tui::Effect::SearchPasted { 0: f0 } => { let _: &k::tui::PastedSearch = f0; } k::tui::Effect::Count { pattern: f0, from: f1 } => { let _: &k::tui::Pattern = f0; let _: &usize = f1; } k::tui::Effect::Mark { idx: f0, side: f1, pattern: f2 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &k::tui::Pattern = f2; } k::tui::Effect::Stop { 0: f0 } => { let _: &k::tui::Work = f0; } k::tui::Effect::Choose { query: f0, so_far: f1 } => { let _: &k::tui::Query = f0; let _: &k::tui::QueryResult = f1; } k::tui::Effect::Gather => {} k::tui::Effect::List { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Effect::Fill { names: f0, exchanges: f1 } => { let _: &std::vec::Vec<std::string::String> = f0; let _: &std::vec::Vec<usize> = f1; } k::tui::Effect::Show { view: f0, members: f1, width: f2 } => { let _: &k::tui::View = f0; let _: &std::option::Option<std::sync::Arc<std::vec::Vec<u32>>> = f1; let _: &usize = f2; } k::tui::Effect::Decode { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Effect::Keep => {} k::tui::Effect::Reread { idx: f0, side: f1, bytes: f2, reading: f3 } => { let _: &std::option::Option<usize> = f0; let _: &k::tui::Side = f1; let _: &std::sync::Arc<std::vec::Vec<u8>> = f2; let _: &k::session::Reading = f3; } k::tui::Effect::Copy { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Effect::Save { 0: f0 } => { let _: &k::tui::SaveRequest = f0; } k::tui::Effect::Suspend => {} } } };
const _: () = { fn f(v: &k::tui::EmptySource) { match v { k::tui::EmptySource => {} } } };
implements!(k::tui::EmptySource: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug + k::tui::Exchanges);
const _: () = { #[derive(Debug)] struct T; impl k::tui::Exchanges<> for T {
    fn status(self: &Self) -> k::tui::Status { loop {} }
    fn row(self: &Self, idx: usize) -> std::option::Option<k::tui::Row> { loop {} }
    fn reread(self: &Self, idx: std::option::Option<usize>, side: k::tui::Side, bytes: &[u8], interpretation: &k::session::Reading) -> std::option::Option<k::tui::DecodedMessage> { loop {} }
    fn title(self: &Self) -> std::string::String { loop {} }
    fn view(self: &Self, view: &k::tui::View, members: std::option::Option<&std::vec::Vec<u32>>, width: usize, stop: &dyn std::ops::Fn() -> bool, progress: &mut dyn std::ops::FnMut(usize)) -> k::tui::ViewText { loop {} }
    fn pasted(self: &Self, text: &str) -> std::result::Result<std::vec::Vec<k::tui::DecodedMessage>, std::string::String> { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::tui::Exchanges<> for T {
    fn status(self: &Self) -> k::tui::Status { loop {} }
    fn session(self: &Self) -> std::option::Option<&k::session::Session> { loop {} }
    fn n_log_partitions(self: &Self) -> usize { loop {} }
    fn n_unresolved_topic_ids(self: &Self) -> usize { loop {} }
    fn topics_revision(self: &Self) -> usize { loop {} }
    fn row(self: &Self, idx: usize) -> std::option::Option<k::tui::Row> { loop {} }
    fn rows(self: &Self, indices: &[usize]) -> std::vec::Vec<k::tui::Row> { loop {} }
    fn message(self: &Self, _idx: usize, _side: k::tui::Side) -> std::option::Option<k::tui::DecodedMessage> { loop {} }
    fn reread(self: &Self, idx: std::option::Option<usize>, side: k::tui::Side, bytes: &[u8], interpretation: &k::session::Reading) -> std::option::Option<k::tui::DecodedMessage> { loop {} }
    fn title(self: &Self) -> std::string::String { loop {} }
    fn seek(self: &Self, _from: &k::tui::SeekOrigin, _target: k::tui::Target, _step: k::tui::Step, _stop: &dyn std::ops::Fn() -> bool) -> std::option::Option<(usize,k::tui::Side,)> { loop {} }
    fn absence(self: &Self, target: k::tui::Target, _stop: &dyn std::ops::Fn() -> bool) -> std::string::String { loop {} }
    fn search(self: &Self, _from: &k::tui::SeekOrigin, _pattern: &k::tui::Pattern, _step: k::tui::Step, _stop: &dyn std::ops::Fn() -> bool, _progress: &mut dyn std::ops::FnMut(usize)) -> std::option::Option<k::tui::Hit> { loop {} }
    fn places(self: &Self, _idx: usize, _side: k::tui::Side, _pattern: &k::tui::Pattern) -> std::vec::Vec<k::wire::Span> { loop {} }
    fn choose(self: &Self, _query: &k::tui::Query, _so_far: k::tui::QueryResult, _stop: &dyn std::ops::Fn() -> bool, _found: &mut dyn std::ops::FnMut(k::tui::QueryResult)) -> std::result::Result<(), k::query::QueryError> { loop {} }
    fn occurring(self: &Self, _stop: &dyn std::ops::Fn() -> bool) -> std::option::Option<k::query::ObservedValues> { loop {} }
    fn cells(self: &Self, _names: &[std::string::String], _exchanges: &[usize], _stop: &dyn std::ops::Fn() -> bool, _found: &mut dyn std::ops::FnMut(usize, std::vec::Vec<std::string::String>)) { loop {} }
    fn view(self: &Self, view: &k::tui::View, members: std::option::Option<&std::vec::Vec<u32>>, width: usize, stop: &dyn std::ops::Fn() -> bool, progress: &mut dyn std::ops::FnMut(usize)) -> k::tui::ViewText { loop {} }
    fn pasted(self: &Self, text: &str) -> std::result::Result<std::vec::Vec<k::tui::DecodedMessage>, std::string::String> { loop {} }
} };
use k::tui::From as _;
const _: () = { fn f(v: &k::tui::History) { match v { k::tui::History { .. } => { } } } };
implements!(k::tui::History: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq + serde::Serialize + serde::Deserialize<'static>);
const _: () = { fn f() { std::mem::forget::<std::option::Option<std::path::PathBuf>>(<k::tui::History>::file()) } };
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<k::tui::History>(<k::tui::History>::read(a0)) } };
const _: () = { fn f(a0: &k::tui::History, a1: &std::path::Path) { std::mem::forget::<std::io::Result<()>>(<k::tui::History>::write(a0, a1)) } };
use k::tui::Live as _;
const _: () = { fn f(v: &k::tui::MatchCount) { match v { k::tui::MatchCount { n_places: f0, is_cut: f1, exchanges: f2, examined: f3, done: f4 } => { let _: &usize = f0; let _: &bool = f1; let _: &std::vec::Vec<u32> = f2; let _: &usize = f3; let _: &bool = f4; } } } };
implements!(k::tui::MatchCount: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
use k::tui::Memory as _;
const _: () = { fn f(v: &k::tui::Msg) { match v { k::tui::Msg::Key { 0: f0 } => { let _: &crossterm::event::KeyEvent = f0; } k::tui::Msg::Mouse { 0: f0 } => { let _: &crossterm::event::MouseEvent = f0; } k::tui::Msg::Paste { 0: f0 } => { let _: &std::string::String = f0; } k::tui::Msg::Resize { 0: f0, 1: f1 } => { let _: &u16 = f0; let _: &u16 = f1; } k::tui::Msg::Status { 0: f0 } => { let _: &k::tui::Status = f0; } k::tui::Msg::Opened { idx: f0, side: f1, page: f2 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &std::option::Option<std::boxed::Box<k::tui::DecodedMessage>> = f2; } k::tui::Msg::Rows { first: f0, rows: f1 } => { let _: &usize = f0; let _: &std::vec::Vec<k::tui::Row> = f1; } k::tui::Msg::Sought { 0: f0, 1: f1 } => { let _: &k::tui::Target = f0; let _: &std::result::Result<(usize,k::tui::Side,), std::string::String> = f1; } k::tui::Msg::Searching { 0: f0 } => { let _: &usize = f0; } k::tui::Msg::Searched { 0: f0 } => { let _: &std::option::Option<k::tui::Hit> = f0; } k::tui::Msg::SearchedPasted { 0: f0 } => { let _: &std::option::Option<k::tui::PastedHit> = f0; } k::tui::Msg::Counted { 0: f0, 1: f1 } => { let _: &k::tui::Pattern = f0; let _: &k::tui::MatchCount = f1; } k::tui::Msg::Marked { idx: f0, side: f1, pattern: f2, places: f3 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &k::tui::Pattern = f2; let _: &std::vec::Vec<k::wire::Span> = f3; } k::tui::Msg::Chosen { query: f0, chosen: f1 } => { let _: &k::tui::Query = f0; let _: &k::tui::QueryResult = f1; } k::tui::Msg::Occurring { 0: f0 } => { let _: &k::query::ObservedValues = f0; } k::tui::Msg::Listed { 0: f0, 1: f1 } => { let _: &std::string::String = f0; let _: &std::vec::Vec<std::string::String> = f1; } k::tui::Msg::Mistaken { 0: f0 } => { let _: &k::query::QueryError = f0; } k::tui::Msg::Filled { names: f0, cells: f1 } => { let _: &std::vec::Vec<std::string::String> = f0; let _: &std::vec::Vec<(usize,std::vec::Vec<std::string::String>,)> = f1; } k::tui::Msg::Showing { 0: f0, 1: f1 } => { let _: &k::tui::View = f0; let _: &usize = f1; } k::tui::Msg::Shown { 0: f0, 1: f1 } => { let _: &k::tui::View = f0; let _: &k::tui::ViewText = f1; } k::tui::Msg::Pasted { 0: f0 } => { let _: &std::result::Result<std::vec::Vec<k::tui::DecodedMessage>, std::string::String> = f0; } k::tui::Msg::Reread { idx: f0, side: f1, bytes: f2, page: f3 } => { let _: &std::option::Option<usize> = f0; let _: &k::tui::Side = f1; let _: &std::sync::Arc<std::vec::Vec<u8>> = f2; let _: &std::option::Option<std::boxed::Box<k::tui::DecodedMessage>> = f3; } k::tui::Msg::Saving { 0: f0 } => { let _: &usize = f0; } k::tui::Msg::Saved { name: f0, result: f1 } => { let _: &std::string::String = f0; let _: &std::io::Result<usize> = f1; } k::tui::Msg::Failed => {} } } };
use k::tui::Page as _;
const _: () = { fn f(a0: &k::tui::Pattern, a1: &k::tree::Tree) { std::mem::forget::<std::vec::Vec<k::wire::Span>>(<k::tui::Pattern>::find_all(a0, a1)) } };
const _: () = { fn f(v: &k::tui::QueryResult) { match v { k::tui::QueryResult { members: f0, examined: f1, done: f2 } => { let _: &std::sync::Arc<std::vec::Vec<u32>> = f0; let _: &usize = f1; let _: &bool = f2; } } } };
implements!(k::tui::QueryResult: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::tui::SaveRequest) { match v { k::tui::SaveRequest { name: f0, existing: f1, .. } => { let _: &std::string::String = f0; let _: &k::tui::Existing = f1; } } } };
implements!(k::tui::SaveRequest: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq);
use k::tui::Saving as _;
const _: () = { fn f(v: &k::tui::SeekOrigin) { match v { k::tui::SeekOrigin { idx: f0, side: f1, byte: f2, buffer: f3, members: f4 } => { let _: &usize = f0; let _: &k::tui::Side = f1; let _: &usize = f2; let _: &u16 = f3; let _: &std::option::Option<std::sync::Arc<std::vec::Vec<u32>>> = f4; } } } };
implements!(k::tui::SeekOrigin: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: &k::tui::SeekOrigin, a1: usize, a2: k::tui::Step) { std::mem::forget::<std::vec::Vec<usize>>(<k::tui::SeekOrigin>::around(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::tui::SeekOrigin, a1: usize, a2: k::tui::Step) { std::mem::forget::<std::vec::Vec<usize>>(<k::tui::SeekOrigin>::others(a0, a1, a2)) } };
const _: () = { fn f<'s>(v: &k::tui::SessionSource<'s>) { match v { k::tui::SessionSource { .. } => { } } } };
implements!(k::tui::SessionSource<'static>: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + k::tui::Exchanges);
const _: () = { fn f<'s>(a0: &'s k::session::Session, a1: &'static k::schema::Catalogue) { std::mem::forget::<k::tui::SessionSource<'s>>(<k::tui::SessionSource<'s>>::new(a0, a1)) } };
const _: () = { fn f<'s>(a0: &k::tui::SessionSource<'s>) { std::mem::forget::<()>(<k::tui::SessionSource<'s>>::fail(a0)) } };
const _: () = { fn f(v: &k::tui::Setup) { match v { k::tui::Setup { colours: f0, config: f1, bookmarks: f2, memory: f3, view: f4, pasted: f5, file: f6 } => { let _: &k::tui::Colours = f0; let _: &k::tui::Config = f1; let _: &std::option::Option<std::path::PathBuf> = f2; let _: &std::option::Option<std::path::PathBuf> = f3; let _: &std::option::Option<k::tui::View> = f4; let _: &std::vec::Vec<k::tui::DecodedMessage> = f5; let _: &std::option::Option<std::string::String> = f6; } } } };
const _: () = { fn f(v: &k::tui::Task) { match v { k::tui::Task { .. } => { } } } };
implements!(k::tui::Task: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: k::tui::Task, a1: &dyn k::tui::Exchanges, a2: &dyn std::ops::Fn() -> bool, a3: &mut dyn std::ops::FnMut(k::tui::TaskOutput)) { std::mem::forget::<()>(<k::tui::Task>::perform(a0, a1, a2, a3)) } };
const _: () = { fn f(v: &k::tui::TaskOutput) { match v { k::tui::TaskOutput { .. } => { } } } };
implements!(k::tui::TaskOutput: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
use k::tui::Text as _;
const _: () = { fn f(v: &k::tui::ViewText) { match v { k::tui::ViewText { title: f0, lines: f1 } => { let _: &std::string::String = f0; let _: &std::vec::Vec<k::tui::TextLine> = f1; } } } };
implements!(k::tui::ViewText: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: impl std::convert::Into<std::string::String>, a1: &str) { std::mem::forget::<k::tui::ViewText>(<k::tui::ViewText>::new(a0, a1)) } };
const _: () = { fn f(a0: &'static k::schema::Catalogue, a1: &[u8]) { std::mem::forget::<std::option::Option<std::vec::Vec<k::tui::DecodedMessage>>>(k::tui::messages_in(a0, a1)) } };
const _: () = { fn f<'p>(a0: &k::wire::Pieces<'p>) { std::mem::forget::<std::option::Option<&'p [u8]>>(<k::wire::Pieces<'p>>::as_contiguous(a0)) } };
use k::capture::BOOKMARKS_EXTENSION as _;
use k::capture::Capture as _;
use k::capture::CaptureWarning as _;
use k::capture::Error as _;
use k::capture::Finder as _;
use k::capture::FoundInputs as _;
use k::capture::Input as _;
use k::capture::MappedFile as _;
const _: () = { fn f(v: &k::capture::Note) { match v { k::capture::Note { place: f0, packet: f1, trouble: f2 } => { let _: &k::capture::FileOffset = f0; let _: &u64 = f1; let _: &k::session::CaptureWarning = f2; } } } };
const _: () = { fn f<'a>(a0: &mut k::capture::PacketReader, a1: &'a k::session::Capture, a2: impl std::ops::FnMut(&k::capture::Packet<'a>, u64) -> bool) { std::mem::forget::<()>(<k::capture::PacketReader>::run(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: k::capture::FileOffset, a2: u64, a3: i64) { std::mem::forget::<k::capture::PacketReader>(<k::capture::PacketReader>::at(a0, a1, a2, a3)) } };
const _: () = { fn f<'a>(a0: &mut k::capture::PacketReader, a1: &'a k::session::Capture, a2: impl std::ops::FnMut(&k::capture::Packet<'a>, u64) -> bool) { std::mem::forget::<()>(<k::capture::PacketReader>::read_batch(a0, a1, a2)) } };
const _: () = { fn f<'a>(a0: &mut k::capture::PacketReader, a1: &'a k::session::Capture) { std::mem::forget::<k::capture::Step<'a>>(<k::capture::PacketReader>::next(a0, a1)) } };
const _: () = { fn f(a0: &k::capture::PacketReader, a1: &k::session::Capture, a2: std::time::Duration) { std::mem::forget::<()>(<k::capture::PacketReader>::wait(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::MappedFile, a1: k::check::Extent) { std::mem::forget::<(std::vec::Vec<k::check::Finding>,u64,)>(k::check::check_segment(a0, a1)) } };
use k::flow::Endpoint as _;
use k::flow::GapCause as _;
const _: () = { #[derive(Debug)] struct T; impl k::flow::Receiver<> for T {
    fn opened(self: &mut Self, flow: k::flow::FlowId, ends: k::flow::Both<k::session::Endpoint>, initiator: std::option::Option<k::flow::End>) { loop {} }
    fn started(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, whole: bool) { loop {} }
    fn data(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, run: k::flow::Run) { loop {} }
    fn gap(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, len: u64, lost: k::session::GapCause) { loop {} }
    fn conflict(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, piece: k::capture::Piece) { loop {} }
    fn closed(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, close: k::flow::Close) { loop {} }
    fn finished(self: &mut Self, flow: k::flow::FlowId, counts: k::flow::Both<k::session::StreamStats>) { loop {} }
    fn bytes(self: &Self, place: k::capture::FileOffset, len: u32) -> &[u8] { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::flow::Receiver<> for T {
    fn opened(self: &mut Self, flow: k::flow::FlowId, ends: k::flow::Both<k::session::Endpoint>, initiator: std::option::Option<k::flow::End>) { loop {} }
    fn started(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, whole: bool) { loop {} }
    fn data(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, run: k::flow::Run) { loop {} }
    fn gap(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, len: u64, lost: k::session::GapCause) { loop {} }
    fn conflict(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, piece: k::capture::Piece) { loop {} }
    fn closed(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, close: k::flow::Close) { loop {} }
    fn finished(self: &mut Self, flow: k::flow::FlowId, counts: k::flow::Both<k::session::StreamStats>) { loop {} }
    fn assigned(self: &mut Self, _flow: k::flow::FlowId, _from: k::flow::End, _segment: &k::net::Segment, _is_duplicate: bool) { loop {} }
    fn skipped(self: &mut Self, _flow: k::flow::FlowId, _from: k::flow::End, _seq: u32, _len: u64) { loop {} }
    fn expect_data(self: &Self, _piece: &k::capture::Piece) { loop {} }
    fn expect_flow(self: &mut Self, _flow: k::flow::FlowId) { loop {} }
    fn window(self: &Self, _end: k::capture::FileOffset, _ack: u32) -> std::option::Option<u16> { loop {} }
    fn bytes(self: &Self, place: k::capture::FileOffset, len: u32) -> &[u8] { loop {} }
} };
use k::flow::StreamStats as _;
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::session::Side, a2: u64, a3: bool) { std::mem::forget::<()>(<k::kafka::Conversation>::doubt(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::session::Side, a2: (u64,&[u8],), a3: u64, a4: k::kafka::ExchangeId, a5: impl std::ops::FnOnce(k::kafka::StreamEvent)) { std::mem::forget::<std::option::Option<u32>>(<k::kafka::Conversation>::first_in(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(a0: &k::kafka::Conversation) { std::mem::forget::<std::option::Option<k::session::Side>>(<k::kafka::Conversation>::client(a0)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::session::Side, a2: u64, a3: bool) { std::mem::forget::<()>(<k::kafka::Conversation>::start(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::session::Side, a2: u64, a3: bool) { std::mem::forget::<()>(<k::kafka::Conversation>::set_tail_uncertain(a0, a1, a2, a3)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::session::Side) { std::mem::forget::<()>(<k::kafka::Conversation>::close(a0, a1)) } };
const _: () = { fn f(a0: &mut k::kafka::Conversation, a1: k::session::Side, a2: (u64,&[u8],), a3: u64, a4: k::kafka::ExchangeId, a5: impl std::ops::FnOnce(k::kafka::StreamEvent)) { std::mem::forget::<std::option::Option<u32>>(<k::kafka::Conversation>::next_in_segment(a0, a1, a2, a3, a4, a5)) } };
const _: () = { fn f(v: &k::kafka::Frame) { match v { k::kafka::Frame { side: f0, at: f1, len: f2, had: f3 } => { let _: &k::session::Side = f0; let _: &u64 = f1; let _: &u32 = f2; let _: &u32 = f3; } } } };
const _: () = { fn f(v: &k::kafka::Hints) { match v { k::kafka::Hints { initiator: f0, server: f1 } => { let _: &std::option::Option<k::session::Side> = f0; let _: &std::option::Option<k::session::Side> = f1; } } } };
use k::kafka::Protocol as _;
use k::kafka::RequestHeader as _;
use k::kafka::Side as _;
const _: () = { fn f(v: &k::kafka::StreamEvent) { match v { k::kafka::StreamEvent::Request { frame: f0, head: f1, answered: f2 } => { let _: &k::kafka::Frame = f0; let _: &k::session::RequestHeader = f1; let _: &bool = f2; } k::kafka::StreamEvent::Response { frame: f0, correlation_id: f1, answers: f2, standing: f3 } => { let _: &k::kafka::Frame = f0; let _: &i32 = f1; let _: &std::option::Option<k::kafka::MatchedRequest> = f2; let _: &k::kafka::MatchStatus = f3; } k::kafka::StreamEvent::TokenFromClient { frame: f0, answered: f1 } => { let _: &k::kafka::Frame = f0; let _: &bool = f1; } k::kafka::StreamEvent::TokenFromServer { frame: f0, answers: f1 } => { let _: &k::kafka::Frame = f0; let _: &std::option::Option<k::kafka::ExchangeId> = f1; } k::kafka::StreamEvent::Client { side: f0 } => { let _: &k::session::Side = f0; } k::kafka::StreamEvent::Other { side: f0, protocol: f1, first: f2 } => { let _: &k::session::Side = f0; let _: &k::session::Protocol = f1; let _: &std::option::Option<i32> = f2; } k::kafka::StreamEvent::GivenUp { side: f0, len: f1 } => { let _: &k::session::Side = f0; let _: &u64 = f1; } k::kafka::StreamEvent::LostFraming { side: f0, at: f1 } => { let _: &k::session::Side = f0; let _: &u64 = f1; } } } };
const _: () = { fn f(v: &k::net::Segment) { match v { k::net::Segment { source: f0, destination: f1, seq: f2, ack: f3, flags: f4, payload: f5, missing: f6 } => { let _: &k::session::Endpoint = f0; let _: &k::session::Endpoint = f1; let _: &u32 = f2; let _: &u32 = f3; let _: &k::net::Flags = f4; let _: &k::capture::Piece = f5; let _: &u32 = f6; } } } };
const _: () = { fn f() { let _: &str = k::session::BOOKMARKS_EXTENSION; } };
const _: () = { fn f<'f>(a0: &k::session::Batch, a1: &'f k::session::MappedFile) { std::mem::forget::<&'f [u8]>(<k::session::Batch>::bytes(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Batch, a1: &k::session::MappedFile, a2: &mut impl k::event::Sink) { std::mem::forget::<()>(<k::session::Batch>::decode_into(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Batch, a1: &k::session::MappedFile) { std::mem::forget::<k::tree::Tree>(<k::session::Batch>::open(a0, a1)) } };
const _: () = { fn f(v: &k::session::Capture) { match v { k::session::Capture { .. } => { } } } };
implements!(k::session::Capture: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug);
const _: () = { fn f(a0: &k::session::Capture, a1: k::capture::FileOffset) { std::mem::forget::<k::capture::Annotation>(<k::session::Capture>::annotation(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<&[k::session::Error]>(<k::session::Capture>::left_out(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<std::vec::Vec<k::session::Error>>(<k::session::Capture>::outgrown(a0)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: &[u8]) { std::mem::forget::<std::io::Result<k::capture::FileOffset>>(<k::session::Capture>::keep(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<bool>(<k::session::Capture>::bring_ahead(a0)) } };
const _: () = { fn f(a0: impl std::convert::Into<k::session::FoundInputs>) { std::mem::forget::<std::result::Result<k::session::Capture, k::session::Error>>(<k::session::Capture>::open(a0)) } };
const _: () = { fn f(a0: k::session::Finder) { std::mem::forget::<std::result::Result<k::session::Capture, k::session::Error>>(<k::session::Capture>::follow(a0)) } };
const _: () = { fn f(a0: std::vec::Vec<std::vec::Vec<u8>>) { std::mem::forget::<std::result::Result<k::session::Capture, k::session::Error>>(<k::session::Capture>::from_bytes(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { yields::<&str>(<k::session::Capture>::names(a0)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: k::capture::FileOffset) { std::mem::forget::<&str>(<k::session::Capture>::name(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<&[k::session::Error]>(<k::session::Capture>::skipped_inputs(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<std::vec::Vec<k::session::Error>>(<k::session::Capture>::grown_after_rotation(a0)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: usize) { std::mem::forget::<std::option::Option<(k::capture::Format,std::option::Option<k::capture::Compression>,)>>(<k::session::Capture>::format(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: k::capture::FileOffset, a2: usize) { std::mem::forget::<&[u8]>(<k::session::Capture>::bytes(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: &[u8]) { std::mem::forget::<std::io::Result<k::capture::FileOffset>>(<k::session::Capture>::store_derived(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<bool>(<k::session::Capture>::read_ahead(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<()>(<k::session::Capture>::check_lengths(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<(u64,bool,)>(<k::session::Capture>::size(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<bool>(<k::session::Capture>::is_settled(a0)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: std::time::Duration) { std::mem::forget::<()>(<k::session::Capture>::settle(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<std::option::Option<u64>>(<k::session::Capture>::settled_size(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<bool>(<k::session::Capture>::is_live(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<bool>(<k::session::Capture>::may_carry_secrets(a0)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<bool>(<k::session::Capture>::is_merged(a0)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: std::time::Duration) { std::mem::forget::<()>(<k::session::Capture>::wait(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Capture, a1: std::net::IpAddr) { std::mem::forget::<std::option::Option<std::string::String>>(<k::session::Capture>::host(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Capture) { std::mem::forget::<std::vec::Vec<k::capture::Secret>>(<k::session::Capture>::secrets(a0)) } };
const _: () = { fn f(v: &k::session::CaptureWarning) { match v { k::session::CaptureWarning::Cut { needed: f0, found: f1 } => { let _: &u64 = f0; let _: &u64 = f1; } k::session::CaptureWarning::AbsurdLength { claimed: f0, limit: f1 } => { let _: &u64 = f0; let _: &u64 = f1; } k::session::CaptureWarning::BadBlock { block_type: f0, length: f1 } => { let _: &u32 = f0; let _: &u32 = f1; } k::session::CaptureWarning::TwoLengths { block_type: f0, length: f1 } => { let _: &u32 = f0; let _: &u32 = f1; } k::session::CaptureWarning::Skipped { len: f0 } => { let _: &u64 = f0; } k::session::CaptureWarning::Garbage { len: f0 } => { let _: &u64 = f0; } k::session::CaptureWarning::Comment { text: f0, is_last: f1 } => { let _: &std::string::String = f0; let _: &bool = f1; } k::session::CaptureWarning::UnknownInterface { interface: f0 } => { let _: &u32 = f0; } k::session::CaptureWarning::NoTime { is_first: f0 } => { let _: &bool = f0; } k::session::CaptureWarning::Decompression { message: f0 } => { let _: &std::string::String = f0; } k::session::CaptureWarning::Read { message: f0 } => { let _: &std::string::String = f0; } } } };
implements!(k::session::CaptureWarning: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Connection) { match v { k::session::Connection { client: f0, server: f1, confidence: f2, protocol: f3, first: f4, tls: f5, from_start: f6, n_exchanges: f7, counts: f8, .. } => { let _: &k::session::Endpoint = f0; let _: &k::session::Endpoint = f1; let _: &u8 = f2; let _: &std::option::Option<k::session::Protocol> = f3; let _: &std::option::Option<k::session::FirstBytes> = f4; let _: &std::option::Option<k::session::TlsFacts> = f5; let _: &bool = f6; let _: &u32 = f7; let _: &k::flow::Both<k::session::StreamStats> = f8; } } } };
const _: () = { fn f(a0: &k::session::Connection) { std::mem::forget::<k::session::Side>(<k::session::Connection>::client_side(a0)) } };
const _: () = { fn f(v: &k::session::Endpoint) { match v { k::session::Endpoint { addr: f0, port: f1 } => { let _: &std::net::IpAddr = f0; let _: &u16 = f1; } } } };
implements!(k::session::Endpoint: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::cmp::PartialOrd + std::cmp::Ord + std::default::Default + std::fmt::Display);
implements!(std::net::SocketAddr: std::convert::From<k::session::Endpoint>);
const _: () = { fn f(v: &k::session::Error) { match v { k::session::Error::Open { name: f0, source: f1 } => { let _: &std::string::String = f0; let _: &std::io::Error = f1; } k::session::Error::Read { name: f0, at: f1, source: f2 } => { let _: &std::string::String = f0; let _: &u64 = f1; let _: &std::io::Error = f2; } k::session::Error::Spool { name: f0, source: f1 } => { let _: &std::string::String = f0; let _: &std::io::Error = f1; } k::session::Error::Refused { name: f0, why: f1 } => { let _: &std::string::String = f0; let _: &&'static str = f1; } k::session::Error::FollowCompressed { name: f0, kind: f1 } => { let _: &std::string::String = f0; let _: &&'static str = f1; } k::session::Error::FollowStdin => {} k::session::Error::Pattern { pattern: f0, at: f1, why: f2 } => { let _: &std::string::String = f0; let _: &usize = f1; let _: &&'static str = f2; } k::session::Error::NothingFound { name: f0, n_others: f1 } => { let _: &std::string::String = f0; let _: &usize = f1; } k::session::Error::Others { name: f0, n_others: f1 } => { let _: &std::string::String = f0; let _: &usize = f1; } k::session::Error::Outgrown { name: f0, n_unread: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::session::Error::Directory { name: f0 } => { let _: &std::string::String = f0; } k::session::Error::Empty { name: f0 } => { let _: &std::string::String = f0; } k::session::Error::NotCapture { name: f0, found: f1 } => { let _: &std::string::String = f0; let _: &_ = f1; } k::session::Error::Decompress { name: f0, kind: f1, source: f2 } => { let _: &std::string::String = f0; let _: &&'static str = f1; let _: &std::io::Error = f2; } k::session::Error::TooManyInputs { found: f0 } => { let _: &usize = f0; } } } };
implements!(k::session::Error: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display);
const _: () = { fn f(a0: &k::session::Error) { std::mem::forget::<std::string::String>(<k::session::Error>::as_left_out(a0)) } };
const _: () = { fn f(a0: &k::session::Error) { std::mem::forget::<std::string::String>(<k::session::Error>::skip_note(a0)) } };
const _: () = { fn f(v: &k::session::Finder) { match v { k::session::Finder { .. } => { } } } };
implements!(k::session::Finder: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &[std::path::PathBuf]) { std::mem::forget::<k::session::Finder>(<k::session::Finder>::new(a0)) } };
const _: () = { fn f(a0: &k::session::Finder) { std::mem::forget::<std::result::Result<k::session::FoundInputs, k::session::Error>>(<k::session::Finder>::find(a0)) } };
const _: () = { fn f(a0: k::session::FirstBytes, a1: &k::session::Connection) { std::mem::forget::<k::session::Endpoint>(<k::session::FirstBytes>::sender(a0, a1)) } };
const _: () = { fn f(v: &k::session::FoundInputs) { match v { k::session::FoundInputs { inputs: f0, left_out: f1 } => { let _: &std::vec::Vec<k::session::Input> = f0; let _: &std::vec::Vec<k::session::Error> = f1; } } } };
implements!(k::session::FoundInputs: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug + std::default::Default + std::convert::From<&'static [k::session::Input]>);
const _: () = { fn f(v: &k::session::GapCause) { match v { k::session::GapCause::Segment => {} k::session::GapCause::SnapLength => {} } } };
implements!(k::session::GapCause: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Input) { match v { k::session::Input::File { 0: f0 } => { let _: &std::path::PathBuf = f0; } k::session::Input::Found { 0: f0 } => { let _: &std::path::PathBuf = f0; } k::session::Input::Stdin => {} } } };
implements!(k::session::Input: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: impl std::convert::Into<std::path::PathBuf>) { std::mem::forget::<k::session::Input>(<k::session::Input>::named(a0)) } };
const _: () = { fn f(v: &k::session::MappedFile) { match v { k::session::MappedFile { .. } => { } } } };
implements!(k::session::MappedFile: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &std::path::Path, a1: u64) { std::mem::forget::<std::io::Result<std::vec::Vec<u8>>>(<k::session::MappedFile>::lead(a0, a1)) } };
const _: () = { fn f(a0: &k::session::MappedFile, a1: usize, a2: usize) { std::mem::forget::<()>(<k::session::MappedFile>::passed(a0, a1, a2)) } };
const _: () = { fn f(a0: &std::path::Path, a1: u64) { std::mem::forget::<std::io::Result<std::vec::Vec<u8>>>(<k::session::MappedFile>::read_prefix(a0, a1)) } };
const _: () = { fn f(a0: &std::path::Path) { std::mem::forget::<std::result::Result<k::session::MappedFile, k::session::Error>>(<k::session::MappedFile>::open(a0)) } };
const _: () = { fn f(a0: &k::session::MappedFile) { std::mem::forget::<&[u8]>(<k::session::MappedFile>::bytes(a0)) } };
const _: () = { fn f(a0: &k::session::MappedFile, a1: usize, a2: usize) { std::mem::forget::<()>(<k::session::MappedFile>::release_pages(a0, a1, a2)) } };
const _: () = { fn f(v: &k::session::Message) { match v { k::session::Message { source: f0, destination: f1, time: f2, last_time: f3, packet: f4, size: f5, captured: f6, ended: f7, .. } => { let _: &k::session::Endpoint = f0; let _: &k::session::Endpoint = f1; let _: &i64 = f2; let _: &i64 = f3; let _: &u64 = f4; let _: &u32 = f5; let _: &u32 = f6; let _: &std::option::Option<k::session::Termination> = f7; } } } };
const _: () = { fn f(v: &k::session::Protocol) { match v { k::session::Protocol::Http => {} k::session::Protocol::Http2 => {} k::session::Protocol::Tls => {} k::session::Protocol::TlsAlert => {} k::session::Protocol::ZooKeeper => {} k::session::Protocol::Redis => {} k::session::Protocol::Smpp => {} k::session::Protocol::Ssh => {} k::session::Protocol::Amqp => {} k::session::Protocol::Mqtt => {} k::session::Protocol::Postgres => {} k::session::Protocol::MySql => {} k::session::Protocol::Smtp => {} k::session::Protocol::Websocket => {} k::session::Protocol::Bgp => {} k::session::Protocol::Dns => {} k::session::Protocol::Memcached => {} k::session::Protocol::Unknown => {} } } };
implements!(k::session::Protocol: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash + std::cmp::PartialOrd + std::cmp::Ord + std::fmt::Display);
const _: () = { fn f(a0: k::session::Protocol) { std::mem::forget::<&'static str>(<k::session::Protocol>::name(a0)) } };
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<std::option::Option<k::session::Protocol>>(<k::session::Protocol>::detect(a0)) } };
const _: () = { fn f(v: &k::session::RequestHeader) { match v { k::session::RequestHeader { api_key: f0, version: f1, correlation_id: f2, client_id: f3, body_at: f4 } => { let _: &i16 = f0; let _: &i16 = f1; let _: &i32 = f2; let _: &std::option::Option<(u32,u32,)> = f3; let _: &u32 = f4; } } } };
implements!(k::session::RequestHeader: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(a0: k::session::RequestHeader, a1: &[u8]) { std::mem::forget::<std::option::Option<&[u8]>>(<k::session::RequestHeader>::client_id(a0, a1)) } };
const _: () = { fn f<'f>(a0: &'f k::session::MappedFile) { std::mem::forget::<k::session::Segment<'f>>(<k::session::Segment<'f>>::new(a0)) } };
const _: () = { fn f(a0: &[k::session::Input], a1: k::session::Options) { std::mem::forget::<std::result::Result<k::session::Session, k::session::Error>>(<k::session::Session>::open(a0, a1)) } };
const _: () = { fn f(a0: k::session::Capture, a1: k::session::Options) { std::mem::forget::<k::session::Session>(<k::session::Session>::new(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<&k::session::Capture>(<k::session::Session>::capture(a0)) } };
const _: () = { fn f(v: &k::session::Side) { match v { k::session::Side::A => {} k::session::Side::B => {} } } };
implements!(k::session::Side: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::hash::Hash);
const _: () = { fn f() { let _: [k::session::Side; 2] = <k::session::Side>::BOTH; } };
const _: () = { fn f(a0: k::session::Side) { std::mem::forget::<k::session::Side>(<k::session::Side>::other(a0)) } };
const _: () = { fn f(v: &k::session::StreamStats) { match v { k::session::StreamStats { packets: f0, bytes: f1, lost: f2, gaps: f3, retransmits: f4, conflicts: f5, close: f6 } => { let _: &u64 = f0; let _: &u64 = f1; let _: &u64 = f2; let _: &u32 = f3; let _: &u32 = f4; let _: &u32 = f5; let _: &std::option::Option<k::flow::Close> = f6; } } } };
implements!(k::session::StreamStats: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::default::Default + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { fn f(v: &k::session::Subject) { match v { k::session::Subject::Capture { input: f0, note: f1 } => { let _: &std::string::String = f0; let _: &k::capture::Note = f1; } k::session::Subject::Gap { from: f0, len: f1, lost: f2 } => { let _: &std::string::String = f0; let _: &u64 = f1; let _: &k::session::GapCause = f2; } k::session::Subject::Conflict { from: f0, packet: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::session::Subject::GivenUp { from: f0, len: f1 } => { let _: &std::string::String = f0; let _: &u64 = f1; } k::session::Subject::LostFraming { from: f0 } => { let _: &std::string::String = f0; } k::session::Subject::TlsAlert { from: f0, alert: f1 } => { let _: &std::string::String = f0; let _: &k::session::Alert = f1; } k::session::Subject::NotDecrypted { refusal: f0 } => { let _: &k::session::DecryptionFailure = f0; } k::session::Subject::NotInKeyLog { name: f0, n_unknown: f1, n_sessions: f2 } => { let _: &std::option::Option<std::string::String> = f0; let _: &u64 = f1; let _: &u64 = f2; } k::session::Subject::BadKeyLog { name: f0, line: f1, n_more: f2 } => { let _: &std::option::Option<std::string::String> = f0; let _: &k::tls::BadLine = f1; let _: &u64 = f2; } k::session::Subject::NotKept { message: f0 } => { let _: &std::string::String = f0; } k::session::Subject::Disorder { 0: f0 } => { let _: &k::session::Disorder = f0; } k::session::Subject::Unread { 0: f0 } => { let _: &k::net::UnsupportedLink = f0; } k::session::Subject::Translated { 0: f0 } => { let _: &std::boxed::Box<k::flow::Translation> = f0; } } } };
const _: () = { #[derive(Debug)] struct T; impl k::session::Summariser<> for T {
    fn request(self: &mut Self, head: &k::session::RequestHeader, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn response(self: &mut Self, api_key: i16, version: i16, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
    fn orphan(self: &mut Self, frame: &[u8], facts: &mut k::session::Facts) { loop {} }
} };
const _: () = { fn f(v: &k::stats::Coordinator) { match v { k::stats::Coordinator { endpoint: f0, node: f1 } => { let _: &k::session::Endpoint = f0; let _: &std::option::Option<i32> = f1; } } } };
const _: () = { fn f(v: &k::stats::Encrypted) { match v { k::stats::Encrypted { connection: f0, client: f1, server: f2, chosen: f3, server_name: f4, client_bytes: f5, server_bytes: f6, refusal: f7 } => { let _: &u32 = f0; let _: &k::session::Endpoint = f1; let _: &k::session::Endpoint = f2; let _: &std::option::Option<(k::session::Version,k::session::Suite,)> = f3; let _: &std::option::Option<std::boxed::Box<str>> = f4; let _: &u64 = f5; let _: &u64 = f6; let _: &std::option::Option<k::session::DecryptionFailure> = f7; } } } };
const _: () = { fn f(v: &k::stats::Key) { match v { k::stats::Key::Api { key: f0, version: f1 } => { let _: &i16 = f0; let _: &i16 = f1; } k::stats::Key::SaslToken => {} k::stats::Key::Orphan => {} k::stats::Key::Client { client_id: f0, software: f1 } => { let _: &std::option::Option<std::boxed::Box<str>> = f0; let _: &std::option::Option<k::stats::Software> = f1; } k::stats::Key::Topic { 0: f0 } => { let _: &std::boxed::Box<str> = f0; } k::stats::Key::Partition { 0: f0, 1: f1 } => { let _: &std::boxed::Box<str> = f0; let _: &i32 = f1; } k::stats::Key::Connection { 0: f0 } => { let _: &u32 = f0; } k::stats::Key::Server { 0: f0 } => { let _: &k::session::Endpoint = f0; } k::stats::Key::Error { code: f0, api: f1 } => { let _: &i16 = f0; let _: &std::option::Option<i16> = f1; } k::stats::Key::Time { 0: f0 } => { let _: &i64 = f0; } } } };
const _: () = { fn f(v: &k::stats::Row) { match v { k::stats::Row { key: f0, tally: f1, record_bytes: f2, hosts: f3, ends: f4, node: f5 } => { let _: &k::stats::Key = f0; let _: &k::stats::Tally = f1; let _: &u64 = f2; let _: &std::collections::BTreeSet<std::net::IpAddr> = f3; let _: &std::option::Option<(k::session::Endpoint,k::session::Endpoint,)> = f4; let _: &std::option::Option<i32> = f5; } } } };
const _: () = { fn f(a0: &k::session::MappedFile) { std::mem::forget::<k::stats::SegmentStats>(k::stats::segment_stats(a0)) } };
implements!(k::event::RejectedAt: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::marker::Copy + std::fmt::Debug + std::cmp::Eq);
const _: [k::event::RejectedAt; 2] = [k::event::RejectedAt::Validation, k::event::RejectedAt::Content];
const _: fn(&mut dyn k::event::Sink, k::event::RejectedAt, k::event::Problem) = |sink, stage, problem| sink.rejection(stage, problem);
implements!(k::Confidence: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::marker::Copy + std::fmt::Debug + std::cmp::Ord);
const _: [k::Confidence; 2] = [k::Confidence::Low, k::Confidence::High];
const _: fn(&k::Problem) -> &Option<k::Confidence> = |problem| &problem.confidence;
implements!(k::Reading: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::fmt::Debug);
const _: fn(&k::Message) -> Vec<k::Reading> = k::Message::readings;
const _: fn(k::Reading) -> (String, k::Message) = |reading| (reading.summary, reading.message);
const _: fn(&k::Message) -> Vec<k::Field<'_>> = |message| message.recovered_fields().collect();
const _: () = { fn f(v: &k::Confidence) { match v { k::Confidence::Low => {} k::Confidence::High => {} _ => {} } } };
implements!(k::Confidence: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq + std::cmp::PartialOrd + std::cmp::Ord);
const _: () = { fn f(a0: &k::Message) { yields::<k::Field<'_>>(<k::Message>::recovered_fields(a0)) } };
const _: () = { fn f(a0: &k::Message) { std::mem::forget::<std::vec::Vec<k::Reading>>(<k::Message>::readings(a0)) } };
const _: () = { fn f(v: &k::Problem) { match v { k::Problem { severity: f0, code: f1, path: f2, span: f3, message: f4, confidence: f5, .. } => { let _: &k::Severity = f0; let _: &&'static str = f1; let _: &std::string::String = f2; let _: &std::option::Option<std::ops::Range<usize>> = f3; let _: &std::string::String = f4; let _: &std::option::Option<k::Confidence> = f5; } } } };
const _: () = { fn f(v: &k::Reading) { match v { k::Reading { summary: f0, message: f1, .. } => { let _: &std::string::String = f0; let _: &k::Message = f1; } } } };
implements!(k::Reading: std::marker::Send + std::marker::Sync + std::marker::Unpin + std::panic::UnwindSafe + std::panic::RefUnwindSafe + std::fmt::Debug);
const _: () = { fn f(a0: &[u8]) { std::mem::forget::<k::Message>(k::decode_request(a0)) } };
const _: () = { fn f(a0: &[u8], a1: &str, a2: i16) { std::mem::forget::<k::Message>(k::decode_response(a0, a1, a2)) } };
const _: () = { fn f(v: &k::event::RejectedAt) { match v { k::event::RejectedAt::Validation => {} k::event::RejectedAt::Content => {} _ => {} } } };
implements!(k::event::RejectedAt: std::clone::Clone + std::marker::Copy + std::fmt::Debug + std::cmp::PartialEq + std::cmp::Eq);
const _: () = { #[derive(Debug)] struct T; impl k::event::Sink<> for T {
    fn enter(self: &mut Self, node: &k::event::Node, buffer: k::wire::BufferId, at: usize) -> k::event::Descend { loop {} }
    fn value(self: &mut Self, node: &k::event::Node, value: k::event::Value<'_>, span: k::wire::Span) { loop {} }
    fn leave(self: &mut Self, at: usize) { loop {} }
    fn problem(self: &mut Self, problem: k::event::Problem) { loop {} }
    fn rejection(self: &mut Self, stage: k::event::RejectedAt, problem: k::event::Problem) { loop {} }
    fn buffer(self: &mut Self, buffer: k::wire::BufferId, source: k::wire::Span, bytes: &std::sync::Arc<std::vec::Vec<u8>>) { loop {} }
    fn wants_content(self: &Self) -> bool { loop {} }
    fn keeps_nodes(self: &Self) -> bool { loop {} }
    fn topic_name(self: &Self, id: uuid::Uuid) -> std::option::Option<&str> { loop {} }
} };
const _: () = { fn f<S: k::event::Sink>(a0: &k::event::Walker<'_, S>) { std::mem::forget::<_>(<k::event::Walker<'_, S>>::decompression_usage(a0)) } };
const _: () = { fn f<S: k::event::Sink>(a0: &mut k::event::Walker<'_, S>, a1: k::wire::Span, a2: &std::sync::Arc<std::vec::Vec<u8>>) { std::mem::forget::<std::option::Option<k::wire::BufferId>>(<k::event::Walker<'_, S>>::open_buffer(a0, a1, a2)) } };
const _: () = { #[derive(Debug)] struct T; impl k::flow::Receiver<> for T {
    fn opened(self: &mut Self, flow: k::flow::FlowId, ends: k::flow::Both<k::session::Endpoint>, initiator: std::option::Option<k::flow::End>) { loop {} }
    fn started(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, whole: bool) { loop {} }
    fn data(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, run: k::flow::Run) { loop {} }
    fn gap(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, len: u64, lost: k::session::GapCause) { loop {} }
    fn conflict(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, piece: k::capture::Piece) { loop {} }
    fn closed(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, close: k::flow::Close) { loop {} }
    fn finished(self: &mut Self, flow: k::flow::FlowId, counts: k::flow::Both<k::session::StreamStats>) { loop {} }
    fn assigned(self: &mut Self, _flow: k::flow::FlowId, _from: k::flow::End, _segment: &k::net::Segment, _is_duplicate: bool) { loop {} }
    fn skipped(self: &mut Self, _flow: k::flow::FlowId, _from: k::flow::End, _seq: u32, _len: u64) { loop {} }
    fn undelivered(self: &mut Self, flow: k::flow::FlowId, from: k::flow::End, len: u64) { loop {} }
    fn expect_data(self: &Self, _piece: &k::capture::Piece) { loop {} }
    fn expect_flow(self: &mut Self, _flow: k::flow::FlowId) { loop {} }
    fn window(self: &Self, _end: k::capture::FileOffset, _ack: u32) -> std::option::Option<u16> { loop {} }
    fn capture(self: &Self) -> std::option::Option<&k::session::Capture> { loop {} }
    fn bytes(self: &Self, place: k::capture::FileOffset, len: u32) -> &[u8] { loop {} }
} };
const _: () = { fn f(a0: k::decode::Subject, a1: &[u8], a2: &[u8]) { std::mem::forget::<std::vec::Vec<(f64,std::string::String,)>>(k::fuzzing::readings(a0, a1, a2)) } };
const _: () = { fn f(a0: &k::session::Session, a1: &str) { std::mem::forget::<std::result::Result<std::vec::Vec<bool>, k::query::QueryError>>(k::fuzzing::record_matches(a0, a1)) } };
const _: () = { fn f(a0: &k::session::Session) { std::mem::forget::<std::io::Result<std::vec::Vec<u8>>>(k::fuzzing::redacted_capture(a0)) } };
const _: () = { fn f(a0: &str) { std::mem::forget::<_>(k::fuzzing::value_decoder(a0)) } };
const _: () = { #[derive(Debug)] struct T; impl k::schema::Surveyor<> for T {
    fn boundary(self: &mut Self) { loop {} }
    fn topic(self: &mut Self, name: &[u8]) -> std::option::Option<()> { loop {} }
    fn topic_id(self: &mut Self, id: uuid::Uuid) { loop {} }
    fn node(self: &mut Self, node: i32) { loop {} }
    fn host(self: &mut Self, host: &str) { loop {} }
    fn port(self: &mut Self, port: i64) { loop {} }
    fn error(self: &mut Self, code: i16) { loop {} }
    fn throttle(self: &mut Self, ms: i32) { loop {} }
    fn records(self: &mut Self, bytes: &[u8]) { loop {} }
    fn records_in_pieces(self: &mut Self, pieces: k::wire::Pieces<'_>) -> std::option::Option<()> { loop {} }
    fn cut_records(self: &mut Self, _prefix: &[u8], _len: usize) { loop {} }
    fn string(self: &mut Self, _bytes: &[u8]) { loop {} }
    fn unknown_tag(self: &mut Self, _len: usize) { loop {} }
    fn accepts_unknown_tag(self: &Self, _tag: u32) -> bool { loop {} }
    fn accepts_content(self: &Self, _inside: k::schema::FieldContent, _bytes: &[u8]) -> bool { loop {} }
} };
const _: () = { #[derive(Debug)] struct T; impl k::tui::Exchanges<> for T {
    fn status(self: &Self) -> k::tui::Status { loop {} }
    fn session(self: &Self) -> std::option::Option<&k::session::Session> { loop {} }
    fn n_log_partitions(self: &Self) -> usize { loop {} }
    fn n_unresolved_topic_ids(self: &Self) -> usize { loop {} }
    fn topics_revision(self: &Self) -> usize { loop {} }
    fn row(self: &Self, idx: usize) -> std::option::Option<k::tui::Row> { loop {} }
    fn rows(self: &Self, indices: &[usize]) -> std::vec::Vec<k::tui::Row> { loop {} }
    fn message(self: &Self, _idx: usize, _side: k::tui::Side) -> std::option::Option<k::tui::DecodedMessage> { loop {} }
    fn outline(self: &Self, idx: usize, side: k::tui::Side, _stop: &dyn std::ops::Fn() -> bool) -> std::option::Option<k::tui::DecodedMessage> { loop {} }
    fn reread_outline(self: &Self, idx: std::option::Option<usize>, side: k::tui::Side, bytes: &[u8], interpretation: &k::session::Reading) -> std::option::Option<k::tui::DecodedMessage> { loop {} }
    fn pasted_outlines(self: &Self, text: &str) -> std::result::Result<std::vec::Vec<k::tui::DecodedMessage>, std::string::String> { loop {} }
    fn reread(self: &Self, idx: std::option::Option<usize>, side: k::tui::Side, bytes: &[u8], interpretation: &k::session::Reading) -> std::option::Option<k::tui::DecodedMessage> { loop {} }
    fn title(self: &Self) -> std::string::String { loop {} }
    fn seek(self: &Self, _from: &k::tui::SeekOrigin, _target: k::tui::Target, _step: k::tui::Step, _stop: &dyn std::ops::Fn() -> bool) -> std::option::Option<(usize,k::tui::Side,)> { loop {} }
    fn absence(self: &Self, target: k::tui::Target, _stop: &dyn std::ops::Fn() -> bool) -> std::string::String { loop {} }
    fn search(self: &Self, _from: &k::tui::SeekOrigin, _pattern: &k::tui::Pattern, _step: k::tui::Step, _stop: &dyn std::ops::Fn() -> bool, _progress: &mut dyn std::ops::FnMut(usize)) -> std::option::Option<k::tui::Hit> { loop {} }
    fn places(self: &Self, _idx: usize, _side: k::tui::Side, _pattern: &k::tui::Pattern) -> std::vec::Vec<k::wire::Span> { loop {} }
    fn choose(self: &Self, _query: &k::tui::Query, _so_far: k::tui::QueryResult, _stop: &dyn std::ops::Fn() -> bool, _found: &mut dyn std::ops::FnMut(k::tui::QueryResult)) -> std::result::Result<(), k::query::QueryError> { loop {} }
    fn occurring(self: &Self, _stop: &dyn std::ops::Fn() -> bool) -> std::option::Option<k::query::ObservedValues> { loop {} }
    fn cells(self: &Self, _names: &[std::string::String], _exchanges: &[usize], _stop: &dyn std::ops::Fn() -> bool, _found: &mut dyn std::ops::FnMut(usize, std::vec::Vec<std::string::String>)) { loop {} }
    fn view(self: &Self, view: &k::tui::View, members: std::option::Option<&std::vec::Vec<u32>>, width: usize, stop: &dyn std::ops::Fn() -> bool, progress: &mut dyn std::ops::FnMut(usize)) -> k::tui::ViewText { loop {} }
    fn pasted(self: &Self, text: &str) -> std::result::Result<std::vec::Vec<k::tui::DecodedMessage>, std::string::String> { loop {} }
} };
