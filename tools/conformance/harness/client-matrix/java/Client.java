// Apache Kafka's Java clients, for the matrix of clients: executes the JSON commands on stdin, one per line (README.md).
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Client {
    private final Map<String, Object> connection = new HashMap<>();
    private final Admin admin;
    private final Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
    private final Map<String, Member> members = new HashMap<>();

    Client(String bootstrap) throws IOException {
        Properties security = new Properties();
        String securityFile = System.getenv().getOrDefault("MILENA_COMMAND_CONFIG", "");
        if (!securityFile.isEmpty()) security.load(new FileReader(securityFile));
        security.forEach((key, value) -> connection.put((String) key, value));
        connection.put("bootstrap.servers", bootstrap);
        admin = Admin.create(connection);
    }

    public static void main(String[] args) throws Exception {
        Client client = new Client(args[0]);
        ObjectMapper json = new ObjectMapper();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Map<String, Object> response = new HashMap<>();
            try {
                response.put("result", client.perform(json.readTree(line)));
            } catch (Exception error) {
                response.put("error", error.toString());
            }
            System.out.println(json.writeValueAsString(response));
        }
        System.exit(0);
    }

    private Object perform(JsonNode request) throws Exception {
        String topic = request.path("topic").asText();
        TopicPartition first = new TopicPartition(topic, 0);
        return switch (request.get("action").asText()) {
            case "createTopic" -> {
                short replicas = (short) request.get("replicas").asInt();
                yield admin.createTopics(List.of(new NewTopic(topic, request.get("partitions").asInt(), replicas))).all().get();
            }
            case "topics" -> admin.listTopics().names().get();
            case "write" -> write(request);
            case "read", "readSince" -> read(request);
            case "join" -> members.put(request.get("member").asText(), new Member(request)) == null;
            case "member" -> members.get(request.get("member").asText()).state();
            case "leave" -> members.get(request.get("member").asText()).leave();
            case "transact" -> transact(request);
            case "committed" -> {
                String group = request.get("group").asText();
                yield admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().get(first).offset();
            }
            case "config" -> {
                ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
                yield admin.describeConfigs(List.of(resource)).all().get().get(resource).get(request.get("key").asText()).value();
            }
            case "setConfig" -> {
                ConfigEntry entry = new ConfigEntry(request.get("key").asText(), request.get("value").asText());
                Collection<AlterConfigOp> set = List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET));
                yield admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), set)).all().get();
            }
            case "groups" -> admin.listGroups().all().get().stream().map(each -> each.groupId()).toList();
            case "deleteRecords" ->
                admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(request.get("before").asLong()))).all().get();
            case "deleteTopic" -> admin.deleteTopics(List.of(topic)).all().get();
            default -> throw new IllegalArgumentException(request.toString());
        };
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return producers.computeIfAbsent(settings.toString(), key -> {
            Map<String, Object> all = new HashMap<>(settings);
            all.putAll(connection);
            KafkaProducer<String, String> made = new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
            if (settings.containsKey("transactional.id")) made.initTransactions();
            return made;
        });
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(connection);
        all.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false));
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private static void send(KafkaProducer<String, String> producer, JsonNode request) throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        for (JsonNode value : request.get("values"))
            sent.add(producer.send(new ProducerRecord<>(request.get("topic").asText(), value.asText())));
        producer.flush();
        for (Future<?> each : sent) each.get();
    }

    private Object write(JsonNode request) throws Exception {
        String codec = request.path("codec").asText("none");
        boolean isIdempotent = request.path("idempotent").asBoolean();
        send(producer(Map.of("compression.type", codec, "enable.idempotence", isIdempotent)), request);
        return null;
    }

    private Object read(JsonNode request) {
        String isolation = request.path("committed").asBoolean() ? "read_committed" : "read_uncommitted";
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("isolation.level", isolation))) {
            List<TopicPartition> partitions = consumer.partitionsFor(request.get("topic").asText()).stream()
                .map(each -> new TopicPartition(each.topic(), each.partition())).toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            if (request.has("timestamp"))
                for (TopicPartition each : partitions)
                    consumer.seek(each, consumer.offsetsForTimes(Map.of(each, request.get("timestamp").asLong())).get(each).offset());
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each)))
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) values.add(record.value());
        }
        return values;
    }

    private Object transact(JsonNode request) throws Exception {
        KafkaProducer<String, String> producer = producer(Map.of("transactional.id", request.get("id").asText()));
        producer.beginTransaction();
        send(producer, request);
        OffsetAndMetadata offset = new OffsetAndMetadata(request.get("offset").asLong());
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("group.id", request.get("group").asText()))) {
            TopicPartition partition = new TopicPartition(request.get("topic").asText(), 0);
            producer.sendOffsetsToTransaction(Map.of(partition, offset), consumer.groupMetadata());
        }
        if (request.get("commit").asBoolean()) producer.commitTransaction();
        else producer.abortTransaction();
        return null;
    }

    /** A member of a group, which reads and commits in a thread of its own. */
    private class Member {
        private final List<String> values = Collections.synchronizedList(new ArrayList<>());
        private final Thread thread;
        private volatile int partitions;
        private volatile boolean isRunning = true;

        Member(JsonNode request) {
            Map<String, Object> settings =
                Map.of("group.id", request.get("group").asText(), "group.protocol", request.get("protocol").asText());
            thread = new Thread(() -> consume(settings, request.get("topic").asText()));
            thread.start();
        }

        private void consume(Map<String, Object> settings, String topic) {
            try (KafkaConsumer<String, String> consumer = consumer(settings)) {
                consumer.subscribe(List.of(topic));
                while (isRunning) {
                    List<String> read = new ArrayList<>();
                    for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) read.add(record.value());
                    partitions = consumer.assignment().size();
                    if (read.isEmpty()) continue;
                    consumer.commitSync();
                    values.addAll(read);
                }
            }
        }

        Object state() {
            synchronized (values) {
                return Map.of("partitions", partitions, "values", List.copyOf(values));
            }
        }

        Object leave() throws InterruptedException {
            isRunning = false;
            thread.join();
            return null;
        }
    }
}
