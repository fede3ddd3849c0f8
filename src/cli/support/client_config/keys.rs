//! The settings that only one of the clients has, which show whose configuration a file is. An entry
//! that ends in a dot is a prefix.

pub(super) struct ExclusiveKeys {
    /// Brokers, stores and credentials. The client could not connect with the other client's keys.
    pub(super) connection: &'static [&'static str],
    /// These are weaker evidence, because Java ignores a setting that it does not know.
    pub(super) other: &'static [&'static str],
}

pub(super) const JAVA: ExclusiveKeys = ExclusiveKeys {
    connection: &[
        "config.providers",
        "sasl.jaas.config",
        "ssl.keystore.certificate.chain",
        "ssl.keystore.key",
        "ssl.keystore.type",
        "ssl.truststore.",
    ],
    other: &[
        "bootstrap.controllers",
        "buffer.memory",
        "default.api.timeout.ms",
        "exclude.internal.topics",
        "fetch.max.wait.ms",
        "interceptor.classes",
        "key.",
        "max.block.ms",
        "max.poll.records",
        "max.request.size",
        "metadata.max.idle.ms",
        "metric.reporters",
        "metrics.",
        "partitioner.",
        "receive.buffer.bytes",
        "sasl.client.",
        "sasl.login.",
        "security.providers",
        "send.buffer.bytes",
        "ssl.enabled.protocols",
        "ssl.engine.factory.class",
        "ssl.keymanager.algorithm",
        "ssl.protocol",
        "ssl.provider",
        "ssl.secure.random.implementation",
        "ssl.trustmanager.algorithm",
        "value.",
    ],
};

pub(super) const LIBRDKAFKA: ExclusiveKeys = ExclusiveKeys {
    connection: &[
        "metadata.broker.list",
        "sasl.mechanisms",
        "sasl.password",
        "sasl.username",
        "ssl.ca.",
        "ssl.certificate.",
        "ssl.key.location",
        "ssl.key.pem",
    ],
    other: &[
        "api.version.",
        "auto.commit.enable",
        "batch.num.messages",
        "broker.address.",
        "broker.version.fallback",
        "builtin.features",
        "compression.codec",
        "compression.level",
        "consume.callback.max.messages",
        "coordinator.query.interval.ms",
        "debug",
        "delivery.report.only.error",
        "enable.auto.offset.store",
        "enable.gapless.guarantee",
        "enable.partition.eof",
        "enable.random.seed",
        "enable.sasl.",
        "enable.ssl.",
        "fetch.error.backoff.ms",
        "fetch.message.max.bytes",
        "fetch.wait.max.ms",
        "group.protocol.type",
        "internal.termination.signal",
        "log.connection.close",
        "log.queue",
        "log.thread.name",
        "log_level",
        "max.in.flight",
        "message.",
        "offset.store.",
        "partitioner",
        "plugin.library.paths",
        "produce.offset.report",
        "queue.buffering.",
        "queued.",
        "queuing.strategy",
        "receive.message.max.bytes",
        "reconnect.backoff.jitter.ms",
        "request.required.acks",
        "sasl.kerberos.keytab",
        "sasl.kerberos.principal",
        "sasl.oauthbearer.client.id",
        "sasl.oauthbearer.client.secret",
        "sasl.oauthbearer.config",
        "sasl.oauthbearer.extensions",
        "sasl.oauthbearer.method",
        "socket.blocking.max.ms",
        "socket.keepalive.enable",
        "socket.max.fails",
        "socket.nagle.disable",
        "socket.receive.buffer.bytes",
        "socket.send.buffer.bytes",
        "socket.timeout.ms",
        "ssl.crl.location",
        "ssl.curves.list",
        "ssl.engine.id",
        "ssl.engine.location",
        "ssl.providers",
        "ssl.sigalgs.list",
        "statistics.interval.ms",
        "sticky.partitioning.linger.ms",
        "topic.blacklist",
        "topic.metadata.",
    ],
};

/// Whether a line of `text` sets one of `keys`, in either syntax.
pub(super) fn sets_any(text: &str, keys: &[&str]) -> bool {
    let is_separator =
        |character: char| matches!(character, '=' | ':') || character.is_whitespace();
    let mut names = text.lines().filter_map(|line| line.trim_start().split(is_separator).next());
    names.any(|name| {
        keys.iter().any(|&key| name == key || (key.ends_with('.') && name.starts_with(key)))
    })
}
