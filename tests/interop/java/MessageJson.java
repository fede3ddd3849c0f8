import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.utils.Utils;

/**
 * Converts a message with its generated JsonConverter, then rewrites the result in kafscope's notation: bytes in hex
 * and UUIDs dashed. Adds the record batches and unknown tagged fields, which the converters omit.
 */
final class MessageJson {
    static final ObjectMapper MAPPER = new ObjectMapper();

    static JsonNode of(Message message, short version) throws ReflectiveOperationException {
        var converter = Class.forName(message.getClass().getName() + "JsonConverter");
        return rewrite((JsonNode) Reflection.call(converter, "write", message, version), message);
    }

    private static JsonNode rewrite(JsonNode json, Object value) throws ReflectiveOperationException {
        if (value instanceof Message struct) {
            return struct(json, struct);
        }
        if (value instanceof Iterable<?> elements) {
            var array = MAPPER.createArrayNode();
            for (var element : elements) {
                array.add(rewrite(json.get(array.size()), element));
            }
            return array;
        }
        if (value instanceof Uuid id) {
            return new TextNode(dashed(id));
        }
        if (value instanceof byte[] || value instanceof ByteBuffer) {
            return hex(value);
        }
        return json.isBinary() ? batches(value) : json;
    }

    private static ObjectNode struct(JsonNode json, Message struct) throws ReflectiveOperationException {
        var object = MAPPER.createObjectNode();
        for (var field : json.properties()) {
            object.set(field.getKey(), rewrite(field.getValue(), Reflection.call(struct, field.getKey())));
        }
        for (var field : struct.unknownTaggedFields()) {
            object.withObjectProperty("_unknown").set(String.valueOf(field.tag()), hex(field.data()));
        }
        return object;
    }

    private static ArrayNode batches(Object memoryRecords) throws ReflectiveOperationException {
        var batches = MAPPER.createArrayNode();
        for (var batch : (Iterable<?>) Reflection.call(memoryRecords, "batches")) {
            var json = batches.addObject();
            json.set("base_offset", property(batch, "baseOffset"));
            json.put("batch_length", property(batch, "sizeInBytes").asInt() - Long.BYTES - Integer.BYTES);
            json.set("partition_leader_epoch", property(batch, "partitionLeaderEpoch"));
            json.set("magic", property(batch, "magic"));
            json.set("crc", property(batch, "checksum"));
            json.set("attributes", property(batch, "attributes"));
            json.set("last_offset_delta", property(batch, "lastOffsetDelta"));
            json.set("base_timestamp", property(batch, "baseTimestamp"));
            json.set("max_timestamp", property(batch, "maxTimestamp"));
            json.set("producer_id", property(batch, "producerId"));
            json.set("producer_epoch", property(batch, "producerEpoch"));
            json.set("base_sequence", property(batch, "baseSequence"));
            json.set("records_count", property(batch, "countOrNull"));
            var records = json.putArray("records");
            for (var record : (Iterable<?>) batch) {
                records.add(record(record, property(batch, "isControlBatch").asBoolean()));
            }
        }
        return batches;
    }

    private static ObjectNode record(Object record, boolean control) throws ReflectiveOperationException {
        var json = MAPPER.createObjectNode();
        json.set("offset", property(record, "offset"));
        json.set("timestamp", property(record, "timestamp"));
        json.set("key", hex(Reflection.call(record, "key")));
        json.set("value", hex(Reflection.call(record, "value")));
        if (control) {
            var types = Class.forName(record.getClass().getPackageName() + ".ControlRecordType");
            var type = Reflection.call(types, "parse", Reflection.call(record, "key")).toString();
            json.put("control", type.toLowerCase(Locale.ROOT).replace('_', ' '));
        }
        var headers = json.putArray("headers");
        for (var header : (Header[]) Reflection.call(record, "headers")) {
            headers.addObject().put("key", header.key()).set("value", hex(header.value()));
        }
        return json;
    }

    private static JsonNode property(Object target, String getter) throws ReflectiveOperationException {
        return MAPPER.valueToTree(Reflection.call(target, getter));
    }

    static JsonNode hex(Object value) {
        var bytes = value instanceof ByteBuffer buffer ? Utils.toArray(buffer) : (byte[]) value;
        return bytes == null ? NullNode.getInstance() : new TextNode(HexFormat.of().formatHex(bytes));
    }

    static String dashed(Uuid id) {
        return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString();
    }
}
