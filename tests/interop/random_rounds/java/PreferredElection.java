import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;

/**
 * Elects the preferred leader of every partition. The argument is the bootstrap servers. The same
 * call in confluent-kafka 2.16.2 raises a SystemError.
 */
final class PreferredElection {
    public static void main(String[] arguments) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", arguments[0]))) {
            admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        }
    }
}
