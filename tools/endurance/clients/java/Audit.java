import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Reads every topic from its start to its end. A record can be lost after all running consumers have read it. */
class Audit {
    private static final String NAME = "audit";

    /**
     * Each topic has its own consumer. A Fetch response has at most one segment of a tiered partition, which has hundreds of
     * small ones. In a shared consumer, each of them would wait for the megabytes of another topic in the same response.
     */
    static void run() {
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        Clients.workload.get("topics").fieldNames().forEachRemaining(topic -> {
            Executor ownThread = task -> new Thread(task, NAME + "-" + topic).start();
            reads.add(CompletableFuture.runAsync(() -> read(topic), ownThread));
        });
        reads.forEach(CompletableFuture::join);
        History.print(History.entry("audited", NAME));
    }

    private static void read(String topic) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (int index = 0; index < Clients.partitionCount(topic); index++) partitions.add(new TopicPartition(topic, index));
        Properties settings = Settings.consumer(NAME + "-" + topic);
        settings.put("max.poll.records", "5000");
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings)) {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> History.read(NAME, NAME, record));
            }
            // After the reads, because retention may have deleted a segment during them.
            consumer.beginningOffsets(partitions).forEach((partition, offset) ->
                    History.print(History.entry("log-start", NAME, topic, partition.partition(), offset)));
        } catch (RuntimeException error) {
            History.violation(NAME, "failed to read " + topic + ": " + error);
        }
    }
}
