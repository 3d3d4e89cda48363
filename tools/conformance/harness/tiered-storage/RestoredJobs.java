import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.QueryableStoreTypes;

/**
 * Two exactly-once Kafka Streams applications that read the topic {@code input}. {@code copy} writes each key to the topic
 * {@code output}, and {@code count} counts the first two words of each value. One JVM serves one cluster after another.
 * It prints one line for each command on stdin:
 *
 * <ul>
 *   <li>{@code start BOOTSTRAP DIRECTORY} starts new instances with that state directory.
 *   <li>{@code counts} prints {@code ok} and each {@code WORD=COUNT} in the store, or why an application has failed.
 *   <li>{@code abandon} closes the instances without waiting, because their cluster is gone.
 * </ul>
 */
public class RestoredJobs {
    private static final String STORE = "totals";

    private final List<KafkaStreams> instances = new ArrayList<>();
    private volatile Throwable failure;

    public static void main(String[] args) throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        RestoredJobs jobs = null;
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("start")) jobs = new RestoredJobs(words[1], words[2]);
            if (words[0].equals("abandon")) jobs.instances.forEach(each -> each.close(Duration.ZERO));
            System.out.println(words[0].equals("counts") ? jobs.counts() : "ok");
        }
        Runtime.getRuntime().halt(0);
    }

    private RestoredJobs(String bootstrap, String directory) {
        StreamsBuilder count = new StreamsBuilder();
        count.<String, String>stream("input")
            .flatMapValues(value -> List.of(value.split(" ")).subList(0, 2))
            .groupBy((key, word) -> word, Grouped.as("words"))
            .count(Materialized.as(STORE));
        start(count, settings("count", bootstrap, directory));
        StreamsBuilder copy = new StreamsBuilder();
        copy.<String, String>stream("input").mapValues(value -> "").to("output");
        start(copy, settings("copy", bootstrap, directory));
    }

    private void start(StreamsBuilder builder, Properties settings) {
        KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(problem -> {
            failure = problem;
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        instances.add(streams);
    }

    private String counts() {
        if (failure != null) return (failure + ", caused by " + failure.getCause()).replace('\n', ' ');
        StringBuilder line = new StringBuilder("ok");
        var query = StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.<String, Long>keyValueStore());
        try (KeyValueIterator<String, Long> all = instances.get(0).store(query).all()) {
            all.forEachRemaining(each -> line.append(' ').append(each.key).append('=').append(each.value));
        } catch (InvalidStateStoreException notRunning) {
            return "ok";
        }
        return line.toString();
    }

    private static Properties settings(String application, String bootstrap, String directory) {
        Properties settings = new Properties();
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, application);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, directory);
        settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 200);
        settings.put(StreamsConfig.REPARTITION_PURGE_INTERVAL_MS_CONFIG, 1_000);
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        return settings;
    }
}
