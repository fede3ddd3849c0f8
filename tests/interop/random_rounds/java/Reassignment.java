import com.fasterxml.jackson.core.type.TypeReference;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/**
 * Reassigns partitions, and then elects the preferred leader of every partition. The arguments are
 * the bootstrap servers and the new replicas, such as {"orders": [[2, 3], [3, 1]]}. confluent-kafka
 * 2.16.2 cannot reassign, and its election raises a SystemError.
 */
final class Reassignment {
    public static void main(String[] arguments)
            throws ExecutionException, InterruptedException, IOException {
        var topics = Jobs.JSON.readValue(arguments[1], new TypeReference<Map<String, List<List<Integer>>>>() {});
        var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        topics.forEach((topic, replicas) -> {
            for (int partition = 0; partition < replicas.size(); partition++) {
                var move = new NewPartitionReassignment(replicas.get(partition));
                moves.put(new TopicPartition(topic, partition), Optional.of(move));
            }
        });
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", arguments[0]))) {
            admin.alterPartitionReassignments(moves).all().get();
            while (!admin.listPartitionReassignments().reassignments().get().isEmpty()) {
                Jobs.sleep(0.3);
            }
            admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        }
    }
}
