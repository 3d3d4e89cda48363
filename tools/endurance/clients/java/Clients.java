import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the Java clients of workload.ts, each in a thread: {@code Clients WORKLOAD.json}. It prints their history, and reads
 * the commands "pause-ms N", "bulk-limit N", "stop-writing" and "audit" from stdin.
 */
public class Clients {
    /** A client. An exception ends one round, and the next round follows after a pause. */
    interface Client {
        void round() throws Exception;
    }

    static JsonNode workload;
    static volatile boolean isWriting = true;
    /** The bulk producer sends only records with a lower sequence number. It is 0 until the groups have read some. */
    static volatile long bulkLimit;
    private static volatile long pauseMs;

    public static void main(String[] args) throws Exception {
        workload = new ObjectMapper().readTree(new File(args[0]));
        pauseMs = workload.get("pauseMs").asLong();
        for (JsonNode definition : workload.get("clients")) {
            String name = definition.get("name").asText();
            if (!definition.get("library").asText().equals("java")) continue;
            start(name, create(name, definition), definition.path("pauseMs"));
            // Dozens of TLS and SCRAM handshakes at once would time out on two cores.
            sleep(500);
        }
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            if (command.startsWith("pause-ms ")) pauseMs = Long.parseLong(command.split(" ")[1]);
            if (command.startsWith("bulk-limit ")) bulkLimit = Long.parseLong(command.split(" ")[1]);
            if (command.equals("stop-writing")) isWriting = false;
            if (command.equals("audit")) Audit.run();
        }
        Runtime.getRuntime().halt(0);
    }

    private static Client create(String name, JsonNode definition) {
        return switch (definition.get("kind").asText()) {
            case "producer" -> new ProducerClient(name, definition);
            case "consumer" -> new ConsumerClient(name, definition);
            case "pipeline" -> new PipelineClient(name, definition);
            case "share-consumer" -> new ShareClient(name, definition);
            case "rereader" -> new RereadClient(name, definition);
            case "lock" -> new LockClient(name);
            case "partition-observer" -> new PartitionObserver(name);
            case "offset-observer" -> new OffsetObserver(name);
            default -> throw new IllegalArgumentException("unknown kind of client: " + definition);
        };
    }

    private static void start(String name, Client client, JsonNode ownPauseMs) {
        new Thread(() -> {
            while (true) {
                try {
                    client.round();
                } catch (Exception error) {
                    History.error(name, error);
                }
                sleep(ownPauseMs.asLong(pauseMs));
            }
        }, name).start();
    }

    static int partitionCount(String topic) {
        return workload.get("topics").get(topic).get("partitions").asInt();
    }

    static List<String> topicsOf(JsonNode definition) {
        List<String> topics = new ArrayList<>();
        definition.get("topics").forEach(topic -> topics.add(topic.asText()));
        return topics;
    }

    static void sleep(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException error) {
            throw new IllegalStateException(error);
        }
    }
}
