import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Administers a cluster of nodes numbered from 1. Its arguments are an address and the number of nodes.
 * Reads one command a line and answers "ok" or the error.
 *
 * <pre>
 * create TOPIC PARTITIONS [CONFIG=VALUE]...
 * lead TOPIC PARTITION NODE
 * restore-leaders
 * delete-records TOPIC PARTITION
 * quota CLIENT_ID NAME VALUE
 * scram USER PASSWORD
 * load-coordinators
 * </pre>
 */
final class Operator {
    private static final long HIGH_WATERMARK = -1;
    private static final int SCRAM_ITERATIONS = 4096;

    private static int nodes;

    public static void main(String[] args) throws Exception {
        nodes = Integer.parseInt(args[1]);
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (var admin = new Clients(args[0]).admin("operator", Map.of())) {
            for (String line; (line = input.readLine()) != null; ) {
                try {
                    execute(admin, line.split(" "));
                    System.out.println("ok");
                } catch (ExecutionException e) {
                    System.out.println(e.getCause());
                }
            }
        }
    }

    private static void execute(Admin admin, String[] words) throws ExecutionException, InterruptedException {
        switch (words[0]) {
            case "create" -> {
                var assignment = new HashMap<Integer, List<Integer>>();
                for (int partition = 0; partition < Integer.parseInt(words[2]); partition++) {
                    assignment.put(partition, replicas(1 + partition % nodes));
                }
                var configs = new HashMap<String, String>();
                for (var config : List.of(words).subList(3, words.length)) {
                    configs.put(config.split("=")[0], config.split("=")[1]);
                }
                admin.createTopics(List.of(new NewTopic(words[1], assignment).configs(configs))).all().get();
            }
            case "lead" -> {
                var partition = new TopicPartition(words[1], Integer.parseInt(words[2]));
                var order = new NewPartitionReassignment(replicas(Integer.parseInt(words[3])));
                admin.alterPartitionReassignments(Map.of(partition, Optional.of(order))).all().get();
                admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).all().get();
            }
            case "restore-leaders" -> {
                // An election fails while the preferred replica is not in sync.
                var results = admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
                for (var error : results.values()) {
                    if (error.isPresent()) {
                        throw new ExecutionException(error.get());
                    }
                }
            }
            case "delete-records" -> {
                var partition = new TopicPartition(words[1], Integer.parseInt(words[2]));
                admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(HIGH_WATERMARK))).all().get();
            }
            case "quota" -> {
                var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, words[1]));
                var limit = new ClientQuotaAlteration.Op(words[2], Double.valueOf(words[3]));
                admin.alterClientQuotas(List.of(new ClientQuotaAlteration(client, List.of(limit)))).all().get();
            }
            case "scram" -> {
                var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, SCRAM_ITERATIONS);
                var credential = new UserScramCredentialUpsertion(words[1], info, words[2]);
                admin.alterUserScramCredentials(List.of(credential)).all().get();
            }
            case "load-coordinators" -> {
                admin.listConsumerGroupOffsets("operator").all().get();
                admin.fenceProducers(List.of("operator")).all().get();
            }
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
    }

    private static List<Integer> replicas(int leader) {
        return IntStream.range(0, nodes).mapToObj(i -> 1 + (leader - 1 + i) % nodes).toList();
    }
}
