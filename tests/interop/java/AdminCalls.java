import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** Calls the admin APIs on what {@link Workload} has created, and logs in with SASL. */
record AdminCalls(Admin admin) {
    private static final String USER = "interop";
    private static final String PASSWORD = "interop-password";

    void run(Clients sasl) throws Exception {
        cluster();
        topics();
        groupsAndTransactions();
        security();
        logins(sasl);
    }

    void setConfig(ConfigResource resource, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    private void cluster() throws Exception {
        admin.describeCluster().nodes().get();
        admin.describeMetadataQuorum().quorumInfo().get();
        admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        // The response maps the ids of the internal topics to their names, which InternalRecords needs.
        admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    }

    private void topics() throws Exception {
        var topic = "java-scratch";
        Clients.createTopics(admin, new NewTopic(topic, Map.of(0, List.of(1))));
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
        var replicas = Optional.of(new NewPartitionReassignment(List.of(1, 2)));
        admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), replicas)).all().get();
        admin.listPartitionReassignments().reassignments().get();
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        setConfig(resource, "retention.ms", "3600000");
        Clients.awaitPropagation();
        admin.describeConfigs(List.of(resource)).all().get();
        admin.describeTopics(List.of(topic)).allTopicNames().get();
        admin.deleteTopics(List.of(topic)).all().get();
        admin.listOffsets(Map.of(Workload.PARTITION, OffsetSpec.maxTimestamp())).all().get();
        admin.deleteRecords(Map.of(Workload.PARTITION, RecordsToDelete.beforeOffset(1))).all().get();
    }

    private void groupsAndTransactions() throws Exception {
        admin.listConsumerGroupOffsets(Workload.CLASSIC_GROUP).all().get();
        admin.deleteConsumerGroupOffsets(Workload.CLASSIC_GROUP, Set.of(Workload.PARTITION)).all().get();
        admin.deleteConsumerGroups(List.of(Workload.CLASSIC_GROUP)).all().get();
        admin.listTransactions().all().get();
        admin.describeTransactions(List.of(Workload.TRANSACTIONAL_ID)).all().get();
        admin.describeProducers(List.of(Workload.PARTITION)).all().get();
    }

    private void security() throws Exception {
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "java-", PatternType.PREFIXED),
                new AccessControlEntry("User:reader", "*", AclOperation.READ, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "reader"));
        var quota = new ClientQuotaAlteration.Op("request_percentage", 12.5);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(quota)))).all().get();
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(USER, scram, PASSWORD))).all().get();
        Clients.awaitPropagation();
        admin.describeAcls(acl.toFilter()).values().get();
        admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get();
        admin.describeUserScramCredentials().all().get();
        admin.deleteAcls(List.of(acl.toFilter())).all().get();
    }

    private static void logins(Clients sasl) throws Exception {
        try (var plain = sasl.admin("java-plain", login("PLAIN", PlainLoginModule.class));
                var scram = sasl.admin("java-scram", login("SCRAM-SHA-256", ScramLoginModule.class))) {
            var token = plain.createDelegationToken().delegationToken().get();
            Clients.awaitPropagation();
            scram.describeDelegationToken().delegationTokens().get();
            scram.renewDelegationToken(token.hmac()).expiryTimestamp().get();
            scram.expireDelegationToken(token.hmac()).expiryTimestamp().get();
        }
    }

    private static Map<String, String> login(String mechanism, Class<?> module) {
        var jaas = "%s required username=\"%s\" password=\"%s\";".formatted(module.getName(), USER, PASSWORD);
        return Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", mechanism, "sasl.jaas.config", jaas);
    }
}
