//! Follows the descriptors in strace output and collects the data that passes through sockets.
//!
//! A call's return value says how many bytes it transferred: strings are cut to it after a short
//! write, and extended by a gap where `-s` truncated them.

use std::collections::HashMap;
use std::ops::Range;

use super::clock::Timestamp;
use super::model::{Connection, Conversation, Side};
use super::strace_call::{Arguments, CallStart};
use super::syntax::{Pattern, Rows, contains, group, lines, socket_address};
use crate::text::hextext::{
    findings::RawPart,
    lex::{
        bytes::slice,
        scan::{self, Scan, ScanMode},
    },
    normalise::NormalisedText,
    outcome::Family,
};

/// A call that transfers data, as opposed to one in source code: it has a result.
static TRANSFER: Pattern = Pattern::new(
    r"\b(?:read|write|recv|send)(?:v|from|to|msg)?\(\d+[,<].*(?:\) += -?\d|<unfinished)",
);

/// A row of `-e read=` or `-e write=`.
static ROW: Pattern = Pattern::new(r"\| ([0-9a-f]{5,8}) ");

/// The description of a connected socket under `-yy`.
static ADDRESSES: Pattern = Pattern::new(r"^(?:MP)?TCP(?:v6)?:\[(.+)->(.+)\]$");

/// What a system call does to a descriptor.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Operation {
    Transfer(Side, Layout),
    Socket,
    Connect,
    Accept,
    OpenFile,
    Close,
}

/// Where a call's data is printed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Layout {
    Buffer,
    Vectors,
    /// The kernel copies it from a file.
    Hidden,
}

impl Operation {
    fn of(name: &[u8]) -> Option<Operation> {
        Some(match name {
            b"write" | b"send" | b"sendto" => Operation::Transfer(Side::Local, Layout::Buffer),
            b"writev" | b"sendmsg" => Operation::Transfer(Side::Local, Layout::Vectors),
            b"sendfile" | b"sendfile64" => Operation::Transfer(Side::Local, Layout::Hidden),
            b"read" | b"recv" | b"recvfrom" => Operation::Transfer(Side::Remote, Layout::Buffer),
            b"readv" | b"recvmsg" => Operation::Transfer(Side::Remote, Layout::Vectors),
            b"socket" => Operation::Socket,
            b"connect" => Operation::Connect,
            b"accept" | b"accept4" => Operation::Accept,
            b"open" | b"openat" | b"eventfd" | b"eventfd2" => Operation::OpenFile,
            b"close" => Operation::Close,
            _ => return None,
        })
    }
}

/// A call that has not returned yet.
struct Call {
    operation: Operation,
    /// The connection of the first argument.
    connection: Option<usize>,
    arguments: Arguments,
    /// The chunk of a write. It is added at once, since the reply may be read before it returns.
    chunk: Option<usize>,
}

/// An open descriptor.
struct Descriptor<'a> {
    /// `None` for files and datagram sockets.
    connection: Option<usize>,
    /// Identifies the socket under `-y`, or is empty.
    description: &'a [u8],
}

struct Tracer<'a> {
    scan: &'a Scan<'a>,
    conversation: Conversation,
    descriptors: HashMap<u32, Descriptor<'a>>,
    /// The connections of described sockets. Processes may use one number for different ones.
    described: HashMap<&'a [u8], usize>,
    unfinished: HashMap<&'a [u8], Call>,
    /// The thread whose line was interrupted by other output.
    interrupted: Option<&'a [u8]>,
    /// The chunk of the previous line with its length, and the rows that follow it.
    dump: Option<(usize, u64, Rows)>,
}

pub(super) fn parse(text: &NormalisedText) -> Option<Conversation> {
    let code = text.bytes();
    if !contains(code, " = ") && !contains(code, "<unfinished") {
        return None;
    }
    TRANSFER.find(code)?;
    let scan = scan::scan(code, text.substitutions(), ScanMode::QuotesAsText);
    let mut tracer = Tracer {
        scan: &scan,
        conversation: Conversation::new("strace", Family::Escaped),
        descriptors: HashMap::new(),
        described: HashMap::new(),
        unfinished: HashMap::new(),
        interrupted: None,
        dump: None,
    };
    for line in lines(code) {
        tracer.line(code, &line);
    }
    tracer.end_dump();
    tracer.conversation.truncation_advice = Some(
        "strace did not print all data; use -s 1000000 for longer strings (it never prints what \
         sendfile sends)",
    );
    Some(tracer.conversation)
}

impl<'a> Tracer<'a> {
    fn line(&mut self, code: &'a [u8], line: &Range<usize>) {
        let text = slice(code, line.clone());
        if let Some((_, _, rows)) = &mut self.dump {
            if text.ends_with(b"|") && rows.append(code, line, &ROW) {
                return;
            }
            if !text.contains(&b'"') && contains(text, " bytes in buffer ") {
                return rows.restart();
            }
        }
        let Some(start) = CallStart::parse(code, line) else {
            if let Some(thread) = self.interrupted
                && contains(text, " = ")
            {
                self.resume(code, thread, line.clone(), None);
            }
            return;
        };
        self.end_dump();
        self.interrupted = None;
        if start.is_resumed {
            return self.resume(code, start.thread, start.rest, start.time);
        }
        self.unfinished.remove(start.thread);
        let Some(operation) = Operation::of(start.name) else {
            return;
        };
        let mut call =
            Call { operation, connection: None, arguments: Arguments::default(), chunk: None };
        let mut rest = start.rest.clone();
        if let Some((number, description, after)) = start.descriptor(code)
            && !matches!(operation, Operation::Accept | Operation::OpenFile)
        {
            rest = after;
            if operation == Operation::Connect {
                self.reconnect(number);
            }
            call.connection = self.connection(number, description);
            if operation == Operation::Close {
                self.descriptors.remove(&number);
                self.described.remove(description);
            }
        }
        call.arguments.extend(code, rest);
        if let (Operation::Transfer(Side::Local, layout), Some(idx)) = (operation, call.connection)
        {
            let data = self.data(&call.arguments, layout);
            call.chunk = Some(self.conversation.push(idx, Side::Local, start.time, data));
        }
        if call.arguments.result().is_some() {
            return self.finish(&call, start.time, true, line.end);
        }
        self.unfinished.insert(start.thread, call);
        self.interrupted = (!text.ends_with(b"...>")).then_some(start.thread);
    }

    fn resume(&mut self, code: &[u8], thread: &[u8], rest: Range<usize>, time: Option<Timestamp>) {
        // strace omits `[pid N]` while it traces a single thread.
        let call = self.unfinished.remove(thread).or_else(|| {
            let only = self.unfinished.keys().next().copied()?;
            let is_same = self.unfinished.len() == 1 && (only.is_empty() || thread.is_empty());
            is_same.then(|| self.unfinished.remove(only))?
        });
        if let Some(mut call) = call {
            call.arguments.extend(code, rest.clone());
            self.finish(&call, time, false, rest.end);
        }
    }

    /// Applies a call that has returned. `is_entry_time` says whether `time` is when it began.
    fn finish(&mut self, call: &Call, time: Option<Timestamp>, is_entry_time: bool, at: usize) {
        let arguments = &call.arguments;
        let Some(result) = arguments.result() else {
            return;
        };
        let Some(value) = result.value else { return };
        let new_descriptor = u32::try_from(value).ok();
        match (call.operation, call.connection, new_descriptor) {
            (Operation::Transfer(sender, layout), Some(idx), _) => {
                let wait = if is_entry_time { result.duration } else { 0 };
                let time = time.map(|time| time.plus(wait));
                let chunk = match call.chunk {
                    Some(chunk) => chunk,
                    None if value < 0 || arguments.mention("MSG_PEEK") => return,
                    None if value == 0 && arguments.mention(", 0) ") => return,
                    None if value == 0 => return self.conversation.close(idx, sender, time),
                    None => {
                        let data = self.data(arguments, layout);
                        self.conversation.push(idx, sender, time, data)
                    }
                };
                let len = u64::from(new_descriptor.unwrap_or(0));
                if let Some(chunk) = self.conversation.chunks.get_mut(chunk) {
                    chunk.data.resize(len, at);
                }
                self.dump = Some((chunk, len, Rows::default()));
            }
            (Operation::Close, Some(idx), _) => self.conversation.close(idx, Side::Local, time),
            (Operation::Connect, Some(idx), _) => self.establish(idx, Side::Local, arguments),
            (Operation::Accept, _, Some(number)) => {
                let idx = self.open(number);
                self.establish(idx, Side::Remote, arguments);
                self.set_addresses(idx, result.description);
            }
            (Operation::Socket, _, Some(number)) if arguments.mention("SOCK_STREAM") => {
                self.open(number);
            }
            (Operation::Socket | Operation::OpenFile, _, Some(number)) => {
                let file = Descriptor { connection: None, description: &[] };
                self.descriptors.insert(number, file);
            }
            _ => {}
        }
    }

    fn data(&self, arguments: &Arguments, layout: Layout) -> RawPart {
        match layout {
            Layout::Buffer => arguments.buffer(self.scan),
            Layout::Vectors => arguments.vectors(self.scan),
            Layout::Hidden => RawPart::default(),
        }
    }

    /// Replaces the data of the previous call with its hex dump, which `-s` does not truncate.
    fn end_dump(&mut self) {
        if let Some((idx, len, Rows { mut data, .. })) = self.dump.take()
            && let Some(&at) = data.offsets.last()
            && let Some(chunk) = self.conversation.chunks.get_mut(idx)
        {
            data.resize(len, at);
            chunk.data = data;
        }
    }

    /// Starts a new connection on a descriptor.
    fn open(&mut self, number: u32) -> usize {
        let name = format!("descriptor {number}");
        let idx = self.conversation.open(Connection::named(name));
        let socket = Descriptor { connection: Some(idx), description: &[] };
        self.descriptors.insert(number, socket);
        idx
    }

    /// Forgets what a descriptor carried before `connect`, in case `close` was not traced.
    fn reconnect(&mut self, number: u32) {
        let descriptor = self.descriptors.get(&number);
        if descriptor.is_some_and(|descriptor| descriptor.connection.is_some()) {
            self.open(number);
        }
    }

    /// The connection that a descriptor refers to, unless it is known not to be a stream socket.
    fn connection(&mut self, number: u32, description: &'a [u8]) -> Option<usize> {
        let sockets: [&[u8]; 4] = [b"TCP", b"MPTCP", b"socket:", b"\\x73\\x6f\\x63\\x6b"];
        if !description.is_empty() && !sockets.iter().any(|it| description.starts_with(it)) {
            return None;
        }
        if let Some(&idx) = self.described.get(description) {
            return Some(idx);
        }
        // Under `-yy` the description changes from an inode to addresses on connecting.
        let is_final = !description.is_empty()
            && (contains(description, "->") || !contains(description, "TCP"));
        let idx = match self.descriptors.get(&number) {
            Some(known) if !is_final || known.description.is_empty() => match known.connection {
                None if is_final => self.open(number),
                connection => connection?,
            },
            _ => self.open(number),
        };
        if is_final {
            self.described.insert(description, idx);
            self.descriptors.get_mut(&number)?.description = description;
            self.set_addresses(idx, description);
        }
        Some(idx)
    }

    fn establish(&mut self, idx: usize, client: Side, arguments: &Arguments) {
        if let Some(connection) = self.conversation.connections.get_mut(idx) {
            connection.client = Some(client);
            connection.is_from_start = true;
            connection.remote = arguments.address(self.scan).or(connection.remote);
        }
    }

    fn set_addresses(&mut self, idx: usize, description: &[u8]) {
        if let Some(found) = ADDRESSES.find(description)
            && let Some(connection) = self.conversation.connections.get_mut(idx)
        {
            connection.local = socket_address(group(&found, 1));
            connection.remote = socket_address(group(&found, 2));
        }
    }
}
