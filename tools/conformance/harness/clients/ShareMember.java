import java.io.FileReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A member of a share group until it is stopped. Prints a line for every record it is given, and one when its acknowledgement
 * completed: what happened, when, the delivery count of the record, and the value. Every eleventh record it
 * releases the first time; for every thirteenth it renews the lock, and gets the record back with its next records.
 */
public class ShareMember {
    public static void main(String[] args) throws IOException {
        Properties settings = new Properties();
        String securityFile = System.getenv().getOrDefault("MILENA_COMMAND_CONFIG", "");
        if (!securityFile.isEmpty()) settings.load(new FileReader(securityFile));
        settings.put("bootstrap.servers", args[0]);
        settings.put("group.id", args[2]);
        settings.put("share.acknowledgement.mode", "explicit");
        settings.put("max.poll.records", "50");
        StringDeserializer text = new StringDeserializer();
        KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(settings, text, text);
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            consumer.wakeup();
            try {
                main.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
        consumer.subscribe(List.of(args[1]));
        try {
            while (true) work(consumer);
        } catch (WakeupException e) {
            consumer.close();
        }
    }

    private static final Set<String> renewed = new HashSet<>();

    private static void work(KafkaShareConsumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> accepted = new ArrayList<>();
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(500));
        // Where one commit goes to two brokers, the client of 4.4.0 looks for renewals only if the request that completes last
        // had one. Otherwise it waits for them for ever.
        boolean mayRenew = records.partitions().size() == 1;
        for (ConsumerRecord<String, String> record : records) {
            say("given", record);
            boolean isFirst = record.deliveryCount().orElse((short) 1) == 1;
            if (isFirst && record.offset() % 11 == 0) {
                consumer.acknowledge(record, AcknowledgeType.RELEASE);
            } else if (mayRenew && isFirst && record.offset() % 13 == 0 && renewed.add(record.value())) {
                consumer.acknowledge(record, AcknowledgeType.RENEW);
            } else {
                consumer.acknowledge(record, AcknowledgeType.ACCEPT);
                accepted.add(record);
            }
        }
        Map<TopicIdPartition, Optional<KafkaException>> outcomes = consumer.commitSync();
        for (ConsumerRecord<String, String> record : accepted) {
            boolean isAccepted = outcomes.entrySet().stream().anyMatch(
                    each -> each.getKey().partition() == record.partition() && each.getValue().isEmpty());
            say(isAccepted ? "accepted" : "failed", record);
        }
    }

    private static void say(String what, ConsumerRecord<String, String> record) {
        System.out.println(what + " " + System.currentTimeMillis() + " " + record.deliveryCount().orElse((short) 0)
                + " " + record.value());
    }
}
