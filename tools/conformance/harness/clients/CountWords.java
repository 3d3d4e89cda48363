import java.io.FileReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.GlobalKTable;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.TimeWindows;

/**
 * A Kafka Streams application, until stdin ends: {@code CountWords BOOTSTRAP PROTOCOL APPLICATION DIRECTORY}. Its topics
 * begin with its name. It counts the words of {@code lines} in one store over all time and in another one by century, and looks each of
 * them up in a table and a global table. Every count is written, none is held back in a cache: so exactly-once means that each number
 * stands once. What it prints are its states.
 */
public class CountWords {
    public static void main(String[] args) throws Exception {
        String prefix = args[2] + "-";
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> colours = builder.table(prefix + "colours");
        GlobalKTable<String, String> shapes = builder.globalTable(prefix + "shapes");
        KStream<String, String> words = builder.<String, String>stream(prefix + "lines")
            .flatMapValues(line -> List.of(line.split(" ")))
            .selectKey((key, word) -> word)
            .repartition(Repartitioned.as("words"));
        words.join(colours, (word, colour) -> colour)
            .join(shapes, (word, colour) -> word, (colour, shape) -> colour + " " + shape)
            .to(prefix + "described");
        words.groupByKey()
            .count(Materialized.as("total"))
            .toStream()
            .mapValues((word, count) -> word + " " + count)
            .to(prefix + "counts");
        words.groupByKey()
            .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofDays(36_525)))
            .count(Materialized.as("by-century"))
            .toStream((window, count) -> window.key())
            .mapValues((word, count) -> word + " " + count)
            .to(prefix + "centuries");

        KafkaStreams streams = new KafkaStreams(builder.build(), settings(args));
        streams.setStateListener((state, before) -> System.out.println(state));
        streams.setUncaughtExceptionHandler(problem -> {
            problem.printStackTrace();
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        System.in.readAllBytes();
        System.exit(streams.close(Duration.ofSeconds(20)) ? 0 : 1);
    }

    private static Properties settings(String[] args) throws IOException {
        Properties settings = new Properties();
        String securityFile = System.getenv().getOrDefault("MILENA_COMMAND_CONFIG", "");
        if (!securityFile.isEmpty()) settings.load(new FileReader(securityFile));
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, args[0]);
        settings.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, args[1]);
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, args[2]);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, args[3]);
        settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        settings.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, 3);
        settings.put(StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, 1);
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        if (args[1].equals("classic")) settings.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 6_000);
        return settings;
    }
}
