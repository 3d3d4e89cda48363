import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Materialized;

/**
 * The applications that move from one cluster to another: {@code MirrorWorkload BOOTSTRAP RUN STATE_DIRECTORY}.
 * {@code RUN} makes the values of this process unique. The lines {@code producers} and {@code consumers} on stdin stop
 * those applications cleanly. The program prints {@code acked TOPIC KEY VALUE} for each acknowledged or committed record,
 * {@code consumed TOPIC KEY VALUE} for each record whose offset its group has committed, and {@code stopped NAME}.
 * The line {@code read BOOTSTRAP [SECURITY_FILE]} starts a consumer of another cluster, which prints
 * {@code mirrored TOPIC KEY VALUE}. Any client error ends the program.
 */
public class MirrorWorkload {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final int PAUSE_MS = 100;
  /** A client must outlast the restart of a broker on a busy machine. */
  private static final int TIMEOUT_MS = 180_000;

  private static String bootstrap;
  private static String run;
  private static volatile boolean isProducing = true;
  private static volatile boolean isConsuming = true;

  public static void main(String[] args) throws Exception {
    bootstrap = args[0];
    run = args[1];
    var producers = new ArrayList<Thread>();
    for (String codec : CODECS) producers.add(start(() -> produceEvents(codec)));
    producers.add(start(MirrorWorkload::produceProfiles));
    producers.add(start(() -> producePayments("lz4")));
    producers.add(start(() -> producePayments("zstd")));
    Thread consumer = start(MirrorWorkload::consume);
    KafkaStreams streams = countPayments(args[2]);
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      if (words[0].equals("read")) {
        start(() -> readMirror(words[1], words[2]));
        continue;
      }
      if (line.equals("producers")) {
        isProducing = false;
        for (Thread producer : producers) producer.join();
      } else {
        isConsuming = false;
        consumer.join();
        streams.close();
      }
      System.out.println("stopped " + line);
    }
    Runtime.getRuntime().halt(0);
  }

  private static Thread start(Callable<Void> application) {
    var thread = new Thread(() -> {
      try {
        application.call();
      } catch (Throwable error) {
        fail(error);
      }
    });
    thread.start();
    return thread;
  }

  private static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  private static Properties config(Map<String, Object> settings) throws IOException {
    return config(bootstrap, System.getenv().getOrDefault("MILENA_COMMAND_CONFIG", ""), settings);
  }

  private static Properties config(String bootstrap, String securityFile, Map<String, Object> settings) throws IOException {
    var config = new Properties();
    if (!securityFile.isEmpty()) config.load(new FileReader(securityFile));
    config.put("bootstrap.servers", bootstrap);
    config.putAll(settings);
    return config;
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> settings) throws IOException {
    Properties config = config(settings);
    config.putAll(Map.of("enable.idempotence", true, "max.block.ms", TIMEOUT_MS, "delivery.timeout.ms", TIMEOUT_MS));
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  private static void print(String event, String topic, String key, String value) {
    System.out.println(event + " " + topic + " " + key + " " + value);
  }

  private static void send(KafkaProducer<String, String> producer, String topic, String key, String value) {
    producer.send(new ProducerRecord<>(topic, key, value), (metadata, error) -> {
      if (error != null) fail(error);
      print("acked", topic, key, value);
    });
  }

  private static Void produceEvents(String codec) throws Exception {
    try (var producer = producer(Map.of("compression.type", codec))) {
      for (int count = 0; isProducing; Thread.sleep(PAUSE_MS)) {
        for (int end = count + 10; count < end; count++) send(producer, "events", "k" + count, run + codec + count);
      }
    }
    return null;
  }

  /** Overwrites and deletes the keys of a compacted topic. Some keys are written only once, and survive every cleaning. */
  private static Void produceProfiles() throws Exception {
    try (var producer = producer(Map.of("compression.type", "snappy"))) {
      for (int count = 0; isProducing; Thread.sleep(PAUSE_MS)) {
        for (int end = count + 10; count < end; count++) {
          String key = count % 53 == 0 ? run + count : "k" + count % 101;
          send(producer, "profiles", key, count % 7 == 0 ? null : run + count);
        }
      }
    }
    return null;
  }

  /** Writes transactions across all partitions, and aborts every third one after its records have reached the log. */
  private static Void producePayments(String codec) throws Exception {
    try (var producer = producer(Map.of("compression.type", codec, "transactional.id", "payments-" + codec))) {
      producer.initTransactions();
      for (int count = 0; isProducing; count++) {
        var records = new ArrayList<ProducerRecord<String, String>>();
        for (int key = 0; key < 10; key++) records.add(new ProducerRecord<>("payments", "k" + key, run + codec + count + "-" + key));
        producer.beginTransaction();
        records.forEach(producer::send);
        producer.flush();
        Thread.sleep(PAUSE_MS);
        if (count % 3 == 2) {
          producer.abortTransaction();
          continue;
        }
        producer.commitTransaction();
        for (var record : records) print("acked", record.topic(), record.key(), record.value());
      }
    }
    return null;
  }

  private static Void consume() throws Exception {
    Properties config = config(Map.of("group.id", "billing", "isolation.level", "read_committed",
        "auto.offset.reset", "earliest", "enable.auto.commit", false, "default.api.timeout.ms", TIMEOUT_MS));
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("events", "payments"));
      for (; isConsuming; Thread.sleep(PAUSE_MS)) {
        var records = consumer.poll(Duration.ofMillis(PAUSE_MS));
        if (records.isEmpty()) continue;
        consumer.commitSync();
        for (var record : records) print("consumed", record.topic(), record.key(), record.value());
      }
    }
    return null;
  }

  /** Without an offset reset, a truncation that this consumer detects from leader epochs is an error. */
  private static Void readMirror(String bootstrap, String securityFile) throws Exception {
    Properties config = config(bootstrap, securityFile, Map.of("isolation.level", "read_committed", "auto.offset.reset", "none",
        "max.poll.records", 10_000));
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      var partitions = new ArrayList<TopicPartition>();
      for (String topic : List.of("events", "payments")) {
        for (var each : consumer.partitionsFor(topic)) partitions.add(new TopicPartition(topic, each.partition()));
      }
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      for (; ; Thread.sleep(PAUSE_MS)) {
        for (var record : consumer.poll(Duration.ofMillis(PAUSE_MS))) print("mirrored", record.topic(), record.key(), record.value());
      }
    }
  }

  /** Counts the payments by account. No cache holds a count back, so `totals` must have every number once. */
  private static KafkaStreams countPayments(String stateDirectory) throws IOException {
    var builder = new StreamsBuilder();
    builder.<String, String>stream("payments")
        .groupBy((key, value) -> "account-" + key)
        .count(Materialized.as("totals"))
        .toStream()
        .mapValues((account, count) -> account + " " + count)
        .to("totals");
    Properties config = config(Map.of("application.id", "ledger", "processing.guarantee", "exactly_once_v2",
        "state.dir", stateDirectory, "statestore.cache.max.bytes", 0, "commit.interval.ms", 300,
        "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
    // The changelog is cleaned, and the repartition topic is purged, while they are mirrored.
    config.putAll(Map.of("topic.segment.ms", 2_000, "topic.min.cleanable.dirty.ratio", 0.01,
        "repartition.purge.interval.ms", 2_000, "producer.transaction.timeout.ms", 60_000));
    var streams = new KafkaStreams(builder.build(), config);
    streams.setUncaughtExceptionHandler(error -> {
      fail(error);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    streams.start();
    return streams;
  }
}
