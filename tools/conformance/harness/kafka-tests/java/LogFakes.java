package milena;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.storage.internals.log.LogCleaner;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.test.TestUtils;
import org.mockito.stubbing.Answer;

/** Kafka's `LogManager` for a Milena broker, as far as requests and the broker's files can stand in for it. */
final class LogFakes {
    private final MilenaClusterInstance instance;
    private final Cluster cluster;
    private final Node node;

    LogFakes(MilenaClusterInstance instance, Cluster cluster, Node node) {
        this.instance = instance;
        this.cluster = cluster;
        this.node = node;
    }

    LogManager logManager() {
        Answer<?> awaitCleaned = call -> awaitCleaned(call.getArgument(0), call.getArgument(1));
        LogCleaner cleaner =
                ServerFakes.fake(LogCleaner.class, Map.of("awaitCleaned", awaitCleaned));
        return ServerFakes.fake(
                LogManager.class,
                Map.of(
                        "liveLogDirs",
                        call -> node.logDirectories().stream().map(File::new).toList(),
                        "getLog",
                        call -> Optional.of(log(call.getArgument(0))),
                        "cleaner",
                        call -> cleaner));
    }

    private UnifiedLog log(TopicPartition partition) {
        Answer<?> roll =
                call -> {
                    roll(partition);
                    return null;
                };
        return ServerFakes.fake(
                UnifiedLog.class,
                Map.of("logEndOffset", call -> logEndOffset(partition), "roll", roll));
    }

    /** A follower responds too, because the request has the debugging replica id. */
    private long logEndOffset(TopicPartition partition) {
        var latest =
                new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP);
        var topic =
                new ListOffsetsTopic().setName(partition.topic()).setPartitions(List.of(latest));
        var request =
                ListOffsetsRequest.Builder.forReplica(
                                (short) 7, ListOffsetsRequest.DEBUGGING_REPLICA_ID)
                        .setTargetTimes(List.of(topic));
        ListOffsetsResponse response = cluster.send(node, request.build());
        return response.topics().get(0).partitions().get(0).offset();
    }

    /** Rolls the only partition of `__consumer_offsets`, with offset commits of a group that no test uses. */
    private void roll(TopicPartition partition) throws Exception {
        String next = LogFileUtils.filenamePrefixFromOffset(logEndOffset(partition));
        File directory = path(partition.toString()).toFile();
        try (Admin admin = instance.admin()) {
            setConfig(admin, partition, "segment.ms", "1");
            TestUtils.waitForCondition(
                    () -> {
                        var offsets = Map.of(partition, new OffsetAndMetadata(0));
                        admin.alterConsumerGroupOffsets("roll", offsets).all().get();
                        return Stream.of(directory.list())
                                .anyMatch(name -> name.endsWith(".log") && name.compareTo(next) > 0);
                    },
                    partition + " has not rolled");
            setConfig(admin, partition, "segment.ms", Long.toString(Long.MAX_VALUE));
        }
    }

    private boolean awaitCleaned(TopicPartition partition, long offset) throws Exception {
        try (Admin admin = instance.admin()) {
            setConfig(admin, partition, "min.cleanable.dirty.ratio", "0");
        }
        TestUtils.waitForCondition(
                () -> firstDirtyOffset(partition) >= offset, partition + " is not compacted");
        return true;
    }

    private long firstDirtyOffset(TopicPartition partition) throws IOException {
        Path checkpoint = path("cleaner-offset-checkpoint");
        if (!Files.exists(checkpoint)) return 0;
        String prefix = partition.topic() + " " + partition.partition() + " ";
        return Files.readAllLines(checkpoint).stream()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                .findAny()
                .orElse(0);
    }

    private Path path(String name) {
        return Path.of(node.logDirectories().get(0), name);
    }

    private static void setConfig(Admin admin, TopicPartition partition, String key, String value)
            throws Exception {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, partition.topic());
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
    }
}
