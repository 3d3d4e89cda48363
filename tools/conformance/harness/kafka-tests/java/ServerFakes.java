package milena;

import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import kafka.cluster.Partition;
import kafka.network.SocketServer;
import kafka.raft.KafkaRaftManager;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaManager;
import kafka.server.SharedServer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.mockito.MockMakers;
import org.mockito.Mockito;
import org.mockito.stubbing.Answer;
import scala.Option;

/**
 * Instances of Kafka's server classes that stand for Milena nodes. They have the methods that tests use to find ports,
 * to restart brokers and to wait for metadata. Every other method throws.
 */
final class ServerFakes {
    static BrokerServer broker(MilenaClusterInstance instance, Cluster cluster, Node node) {
        var methods = new HashMap<String, Answer<?>>();
        methods.put("config", call -> config(node));
        methods.put("clusterId", call -> cluster.id);
        methods.put("boundPort", call -> node.clientPort);
        methods.put("socketServer", call -> socketServer(node, node.clientPort));
        methods.put("metadataCache", call -> metadataCache(cluster, node));
        methods.put("replicaManager", call -> replicaManager(cluster, node));
        methods.put(
                "groupCoordinator",
                call ->
                        fake(
                                GroupCoordinator.class,
                                Map.of("groupMetadataTopicConfigs", inner -> Map.of())));
        // Without a loader, Kafka's helpers do not compare the metadata offsets of brokers and
        // controllers.
        methods.put(
                "sharedServer", call -> fake(SharedServer.class, Map.of("loader", inner -> null)));
        methods.put("logManager", call -> new LogFakes(instance, cluster, node).logManager());
        methods.put("isShutdown", call -> !node.isRunning());
        methods.put(
                "brokerState",
                call -> node.isRunning() ? BrokerState.RUNNING : BrokerState.NOT_RUNNING);
        methods.put("startup", action(() -> instance.startBroker(node.id)));
        methods.put("shutdown", action(() -> instance.shutdownBroker(node.id)));
        methods.put("awaitShutdown", action(() -> instance.shutdownBroker(node.id)));
        return fake(BrokerServer.class, methods);
    }

    static ControllerServer controller(Cluster cluster, Node node) {
        Answer<?> topicIds = call -> CompletableFuture.completedFuture(topicIds(cluster));
        Answer<?> raftLog =
                call -> fake(RaftLog.class, Map.of("endOffset", inner -> new LogOffsetMetadata(0)));
        return fake(
                ControllerServer.class,
                Map.of(
                        "config", call -> config(node),
                        "clusterId", call -> cluster.id,
                        "socketServer", call -> socketServer(node, node.controllerPort),
                        "controller",
                                call -> fake(Controller.class, Map.of("findAllTopicIds", topicIds)),
                        "raftManager",
                                call -> fake(KafkaRaftManager.class, Map.of("raftLog", raftLog))));
    }

    /** Makes Kafka's meter of unclean elections in this JVM return the count of the controllers. */
    static void registerUncleanElectionMeter(Cluster cluster) throws ReflectiveOperationException {
        String metric = "kafka_controller_controllerstats_uncleanleaderelections_total";
        Answer<?> count =
                call -> cluster.controllers().stream().mapToLong(node -> node.metric(metric)).sum();
        var registry = KafkaYammerMetrics.defaultRegistry();
        var name = new MetricName("kafka.controller", "ControllerStats", "UncleanLeaderElectionsPerSec");
        // The registry has no public method that adds an existing meter.
        var field = MetricsRegistry.class.getDeclaredField("metrics");
        field.setAccessible(true);
        @SuppressWarnings("unchecked")
        var metrics = (Map<MetricName, Meter>) field.get(registry);
        metrics.put(name, fake(Meter.class, Map.of("count", count)));
    }

    /** Kafka's own test clusters enable unreleased API versions. With the default, tests leave those versions out. */
    private static KafkaConfig config(Node node) {
        var properties = new HashMap<>(node.properties);
        properties.put("unstable.api.versions.enable", "false");
        // Kafka rejects a SASL listener between brokers without this key.
        properties.putIfAbsent("sasl.mechanism.inter.broker.protocol", "PLAIN");
        return new KafkaConfig(properties, false);
    }

    private static SocketServer socketServer(Node node, int port) {
        return fake(
                SocketServer.class,
                Map.of("boundPort", call -> port, "config", call -> config(node)));
    }

    private static ReplicaManager replicaManager(Cluster cluster, Node node) {
        return fake(
                ReplicaManager.class,
                Map.of(
                        "metadataCache", call -> metadataCache(cluster, node),
                        "onlinePartition",
                                call -> partitionIfLeader(cluster, node, call.getArgument(0))));
    }

    /** Tests use the partition only to find out whether the broker is its leader. */
    private static Option<Partition> partitionIfLeader(
            Cluster cluster, Node node, TopicPartition partition) {
        boolean isLeader =
                node.isRunning()
                        && topic(cluster, node, partition.topic())
                                .flatMap(topic -> leaderAndIsr(topic, partition.partition()))
                                .filter(state -> state.leader() == node.id)
                                .isPresent();
        Answer<?> log = call -> Option.apply(fake(UnifiedLog.class, Map.of()));
        return Option.apply(isLeader ? fake(Partition.class, Map.of("leaderLogIfLocal", log)) : null);
    }

    private static KRaftMetadataCache metadataCache(Cluster cluster, Node node) {
        return fake(
                KRaftMetadataCache.class,
                Map.of(
                        "numPartitions",
                                call ->
                                        topic(cluster, node, call.getArgument(0))
                                                .map(topic -> topic.partitions().size()),
                        "getLeaderAndIsr",
                                call ->
                                        topic(cluster, node, call.getArgument(0))
                                                .flatMap(
                                                        topic ->
                                                                leaderAndIsr(
                                                                        topic,
                                                                        call.getArgument(1)))));
    }

    static MetadataResponse metadata(Cluster cluster, Node broker) {
        return cluster.send(broker, MetadataRequest.Builder.allTopics().build());
    }

    private static Optional<MetadataResponseTopic> topic(
            Cluster cluster, Node broker, String name) {
        return Optional.ofNullable(metadata(cluster, broker).data().topics().find(name));
    }

    private static Optional<LeaderAndIsr> leaderAndIsr(MetadataResponseTopic topic, int index) {
        return topic.partitions().stream()
                .filter(partition -> partition.partitionIndex() == index)
                .map(
                        partition ->
                                new LeaderAndIsr(
                                        partition.leaderId(),
                                        partition.leaderEpoch(),
                                        partition.isrNodes(),
                                        LeaderRecoveryState.RECOVERED,
                                        0))
                .findFirst();
    }

    private static Map<String, Uuid> topicIds(Cluster cluster) {
        List<Node> running = cluster.brokers().stream().filter(Node::isRunning).toList();
        return metadata(cluster, running.get(0)).data().topics().stream()
                .collect(
                        Collectors.toMap(
                                MetadataResponseTopic::name, MetadataResponseTopic::topicId));
    }

    private static Answer<?> action(Runnable action) {
        return call -> {
            action.run();
            return null;
        };
    }

    static <T> T fake(Class<T> type, Map<String, Answer<?>> methods) {
        Answer<?> dispatch =
                call -> {
                    String name = call.getMethod().getName();
                    if (name.equals("toString")) return type.getSimpleName();
                    if (!methods.containsKey(name))
                        throw new UnsupportedOperationException(type.getSimpleName() + "." + name);
                    return methods.get(name).answer(call);
                };
        return Mockito.mock(
                type,
                Mockito.withSettings()
                        .mockMaker(MockMakers.SUBCLASS)
                        .stubOnly()
                        .defaultAnswer(dispatch));
    }
}
