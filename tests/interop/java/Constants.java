import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Prints the release's API keys and error codes as JSON, with the member names that kafscope uses. */
final class Constants {
    public static void main(String[] args) {
        var json = MessageJson.MAPPER.createObjectNode();
        var apis = json.putArray("apis");
        for (var api : ApiKeys.values()) {
            apis.addObject().put("api_key", api.id).put("api", api.name);
        }
        var errors = json.putArray("errors");
        for (var error : Errors.values()) {
            boolean retriable = error.exception() instanceof RetriableException;
            errors.addObject().put("code", error.code()).put("name", error.name()).put("retriable", retriable);
        }
        System.out.println(json);
    }
}
