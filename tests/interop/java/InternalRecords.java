import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.metadata.MetadataRecordSerde;

/** Decodes the keys and values of internal topics in Fetch responses. */
final class InternalRecords {
    private static final String METADATA_TOPIC = "__cluster_metadata";
    private static final String COORDINATOR = "org.apache.kafka.coordinator.";

    private final Map<String, String> topicNames =
            new HashMap<>(Map.of(MessageJson.dashed(Uuid.METADATA_TOPIC_ID), METADATA_TOPIC));

    void learnTopicNames(MetadataResponseData metadata) {
        metadata.topics().forEach(topic -> topicNames.put(MessageJson.dashed(topic.topicId()), topic.name()));
    }

    /** Returns each key and value under its kafscope path. Control records are not the topic's and are left out. */
    ObjectNode decode(JsonNode fetch) throws ReflectiveOperationException {
        var decoded = MessageJson.MAPPER.createObjectNode();
        for (int t = 0; t < fetch.get("responses").size(); t++) {
            var topic = fetch.get("responses").get(t);
            var name = topicNames.getOrDefault(topic.path("topicId").asText(), topic.path("topic").asText());
            if (!name.startsWith("__")) {
                continue;
            }
            for (int p = 0; p < topic.get("partitions").size(); p++) {
                var batches = topic.get("partitions").get(p).get("records");
                decodeBatches(name, batches, "Responses[%d].Partitions[%d]".formatted(t, p), decoded);
            }
        }
        return decoded;
    }

    private static void decodeBatches(String topic, JsonNode batches, String partitionPath, ObjectNode decoded)
            throws ReflectiveOperationException {
        for (int b = 0; b < batches.size(); b++) {
            var records = batches.get(b).get("records");
            for (int r = 0; r < records.size(); r++) {
                if (!records.get(r).has("control")) {
                    var path = "%s.Records[%d].records[%d]".formatted(partitionPath, b, r);
                    decodeRecord(topic, records.get(r), path, decoded);
                }
            }
        }
    }

    private static void decodeRecord(String topic, JsonNode record, String path, ObjectNode decoded)
            throws ReflectiveOperationException {
        if (topic.equals(METADATA_TOPIC)) {
            var bytes = bytes(record.get("value"));
            var value = MetadataRecordSerde.INSTANCE.read(bytes, bytes.remaining());
            decoded.set(path + ".value", entry(value.message(), value.version()));
            return;
        }
        var keyBytes = bytes(record.get("key"));
        var type = RecordType.of(topic, keyBytes.readShort());
        decoded.set(path + ".key", read(type.key(), keyBytes, type.key().highestSupportedVersion()));
        if (!record.get("value").isNull()) {
            var valueBytes = bytes(record.get("value"));
            decoded.set(path + ".value", read(type.value(), valueBytes, valueBytes.readShort()));
        }
    }

    private static ByteBufferAccessor bytes(JsonNode hex) {
        return new ByteBufferAccessor(ByteBuffer.wrap(HexFormat.of().parseHex(hex.asText())));
    }

    private static JsonNode read(Message message, ByteBufferAccessor bytes, short version)
            throws ReflectiveOperationException {
        message.read(bytes, version);
        return entry(message, version);
    }

    private static JsonNode entry(Message message, short version) throws ReflectiveOperationException {
        var entry = MessageJson.MAPPER.createObjectNode().put("as", message.getClass().getSimpleName());
        return entry.set("value", MessageJson.of(message, version));
    }

    /** Empty messages for the key and value of a coordinator record. */
    private record RecordType(Message key, Message value) {
        static RecordType of(String topic, short type) throws ReflectiveOperationException {
            return switch (topic) {
                case "__transaction_state" -> new RecordType(new TransactionLogKey(), new TransactionLogValue());
                case "__share_group_state" -> ofSerde(type, COORDINATOR + "share.ShareCoordinatorRecordSerde");
                case "__consumer_offsets" -> ofSerde(type,
                        COORDINATOR + "group.GroupCoordinatorRecordSerde", COORDINATOR + "group.CoordinatorRecordSerde");
                default -> throw new IllegalArgumentException("no decoder for the internal topic " + topic);
            };
        }

        private static RecordType ofSerde(short type, String... classNames) throws ReflectiveOperationException {
            var serde = Reflection.create(classNames);
            return new RecordType(
                    (Message) Reflection.call(serde, "apiMessageKeyFor", type),
                    (Message) Reflection.call(serde, "apiMessageValueFor", type));
        }
    }
}
