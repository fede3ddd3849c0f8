import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Decodes messages with Kafka's classes. Reads lines of "CLIENT SERVER request|response HEX", without the size prefix,
 * and prints a line of JSON for each.
 */
final class Reference {
    private record RequestId(String client, String server, int correlationId) { }

    private final Map<RequestId, RequestHeader> pending = new HashMap<>();
    private final InternalRecords internalRecords = new InternalRecords();
    private final List<ObjectNode> messages = new ArrayList<>();

    public static void main(String[] args) throws Exception {
        var reference = new Reference();
        for (var line : new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().toList()) {
            var words = line.split(" ");
            var bytes = ByteBuffer.wrap(HexFormat.of().parseHex(words[3]));
            try {
                reference.decode(words[0], words[1], words[2], bytes);
            } catch (RuntimeException e) {
                throw new IllegalArgumentException("Kafka cannot decode " + line, e);
            }
        }
        reference.print();
    }

    private void decode(String client, String server, String kind, ByteBuffer bytes) throws Exception {
        var json = MessageJson.MAPPER.createObjectNode().put("client", client).put("server", server).put("kind", kind);
        json.put("size", Integer.BYTES + bytes.remaining());
        RequestHeader request;
        Message body;
        short version;
        if (kind.equals("request")) {
            request = RequestHeader.parse(bytes);
            pending.put(new RequestId(client, server, request.correlationId()), request);
            json.put("header_version", request.headerVersion()).put("client_id", request.clientId());
            body = request.apiKey().messageType.newRequest();
            version = request.apiVersion();
        } else {
            request = pending.remove(new RequestId(client, server, bytes.getInt(0)));
            var header = ResponseHeader.parse(bytes, request.toResponseHeader().headerVersion());
            json.put("header_version", header.headerVersion());
            body = request.apiKey().messageType.newResponse();
            version = responseVersion(request, bytes);
        }
        json.put("api_key", request.apiKey().id).put("version", version).put("correlation_id", request.correlationId());
        // A client may open with an ApiVersions version newer than this release, whose body the broker ignores.
        if (version <= body.highestSupportedVersion()) {
            body.read(new ByteBufferAccessor(bytes), version);
            json.set("value", MessageJson.of(body, version));
            if (bytes.hasRemaining()) {
                json.withObjectProperty("value").set("_undecoded", MessageJson.hex(bytes));
            }
        }
        if (body instanceof MetadataResponseData metadata) {
            internalRecords.learnTopicNames(metadata);
        }
        messages.add(json);
    }

    /** A broker refuses an unknown ApiVersions version with a version 0 response (KIP-511). */
    private static short responseVersion(RequestHeader request, ByteBuffer body) {
        boolean refused = request.apiKey() == ApiKeys.API_VERSIONS
                && body.getShort(body.position()) == Errors.UNSUPPORTED_VERSION.code();
        return refused ? 0 : request.apiVersion();
    }

    /** Internal records are decoded last, because a topic's name may come after its first Fetch. */
    private void print() throws Exception {
        for (var json : messages) {
            if (json.get("api_key").asInt() == ApiKeys.FETCH.id && json.get("kind").asText().equals("response")) {
                json.set("internal", internalRecords.decode(json.get("value")));
            }
            System.out.write(MessageJson.MAPPER.writeValueAsBytes(json));
            System.out.println();
        }
    }
}
