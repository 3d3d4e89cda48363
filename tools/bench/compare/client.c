// One load of records by librdkafka, measured from outside of any broker. Prints a line of JSON.
//   client produce BROKERS TOPIC SIZE COUNT [property=value ...] [rate=RECORDS_PER_SECOND] [json=1]
//   client consume BROKERS TOPIC PARTITIONS COUNT [property=value ...]
// With json=1, each record has a key and a different JSON value of about 200 bytes, whatever SIZE is.
// Latencies are in microseconds and end at a record's acknowledgement. With a rate they start at the time at which the
// record was due, so a client that falls behind hides no delay (coordinated omission). Otherwise they start at the send.
#include <inttypes.h>
#include <librdkafka/rdkafka.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define GIVE_UP_AFTER_US (120 * 1000000LL)
#define BATCH 1000

static int64_t *latencies;
static _Atomic int64_t acknowledged = 0, failed = 0;

static int64_t now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void fail(const char *what, const char *why) {
  fprintf(stderr, "%s: %s\n", what, why);
  exit(1);
}

static void on_delivery(rd_kafka_t *client, const rd_kafka_message_t *message, void *opaque) {
  (void)client;
  (void)opaque;
  if (message->err) failed += 1;
  else if (message->_private != NULL) latencies[acknowledged++] = now_us() - (int64_t)(intptr_t)message->_private;
}

static int64_t rate = 0;
static int is_json = 0;

static rd_kafka_conf_t *configuration(const char *brokers, int argc, char **argv) {
  char why[512];
  rd_kafka_conf_t *conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "bootstrap.servers", brokers, why, sizeof why);
  for (int index = 0; index < argc; index += 1) {
    char *value = strchr(argv[index], '=');
    if (value == NULL) fail(argv[index], "is no property=value");
    *value++ = 0;
    if (strcmp(argv[index], "rate") == 0) rate = atoll(value);
    else if (strcmp(argv[index], "json") == 0) is_json = atoi(value);
    else if (rd_kafka_conf_set(conf, argv[index], value, why, sizeof why) != RD_KAFKA_CONF_OK) fail(argv[index], why);
  }
  return conf;
}

static rd_kafka_t *connect_as(rd_kafka_type_t type, rd_kafka_conf_t *conf) {
  char why[512];
  rd_kafka_t *client = rd_kafka_new(type, conf, why, sizeof why);
  if (client == NULL) fail("client", why);
  return client;
}

static int by_value(const void *left, const void *right) {
  int64_t difference = *(const int64_t *)left - *(const int64_t *)right;
  return difference < 0 ? -1 : difference > 0;
}

// Has the topic made and its leaders found: left to itself the library may request them a second later, which is no broker's time.
static rd_kafka_topic_t *find_leaders(rd_kafka_t *client, const char *name) {
  rd_kafka_topic_t *topic = rd_kafka_topic_new(client, name, NULL);
  for (int64_t began = now_us(); now_us() - began < GIVE_UP_AFTER_US; rd_kafka_poll(client, 5)) {
    const struct rd_kafka_metadata *metadata;
    if (rd_kafka_metadata(client, 0, topic, &metadata, 1000)) continue;
    int is_there = metadata->topic_cnt == 1 && metadata->topics[0].partition_cnt > 0;
    rd_kafka_metadata_destroy(metadata);
    if (is_there) return topic;
  }
  fail(name, "was not made");
  return NULL;
}

// Sends one record that is not measured to each partition, so that no latency includes connecting or InitProducerId.
static void connect_to_leaders(rd_kafka_t *client, rd_kafka_topic_t *topic) {
  const struct rd_kafka_metadata *metadata;
  if (rd_kafka_metadata(client, 0, topic, &metadata, GIVE_UP_AFTER_US / 1000)) fail("produce", "failed to get metadata");
  for (int32_t partition = 0; partition < metadata->topics[0].partition_cnt; partition += 1)
    if (rd_kafka_produce(topic, partition, 0, "first", 5, NULL, 0, NULL)) fail("produce", "failed to queue a record");
  rd_kafka_metadata_destroy(metadata);
  if (rd_kafka_flush(client, GIVE_UP_AFTER_US / 1000) || failed > 0) fail("produce", "failed to reach all leaders");
}

static void sleep_until(int64_t due_us) {
  struct timespec due = {due_us / 1000000, due_us % 1000000 * 1000};
  clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &due, NULL);
}

static _Atomic int is_pacing = 0;

// A rate-limited producer takes acknowledgements on a second thread, because rd_kafka_poll waits only whole milliseconds.
static void *poll_while_pacing(void *client) {
  while (is_pacing) rd_kafka_poll(client, 5);
  return NULL;
}

#define JSON_BYTES_MAX 256

// Writes the event numbered `index` and its key, a user ID. Returns the length of the event.
static int64_t json_event(int64_t index, char *value, char key[static 16]) {
  static const char *events[] = {"view", "click", "add_to_cart", "purchase"}, *countries[] = {"DE", "KR", "US", "BR"};
  uint64_t bits = (uint64_t)(index + 1) * 0x9e3779b97f4a7c15u;
  bits = (bits ^ (bits >> 31)) * 0xbf58476d1ce4e5b9u;
  snprintf(key, 16, "user-%06u", (unsigned)((bits >> 20) % 1000000));
  return snprintf(value, JSON_BYTES_MAX,
                  "{\"id\":%" PRId64 ",\"user\":\"%s\",\"event\":\"%s\",\"session\":\"%016" PRIx64
                  "\",\"url\":\"https://shop.example.com/products/%u\",\"amount\":%u,\"currency\":\"EUR\","
                  "\"country\":\"%s\",\"device\":\"mobile\"}",
                  index, key, events[bits >> 62], bits * 0x94d049bb133111ebu, (unsigned)((bits >> 8) % 50000),
                  (unsigned)((bits >> 40) % 10000), countries[(bits >> 60) & 3]);
}

static void produce(rd_kafka_t *client, const char *topic, int64_t size, int64_t count) {
  char *value = malloc(size + JSON_BYTES_MAX), key[16] = "";
  // Neither all the same nor random: records of people compress, too.
  for (int64_t index = 0; index < size; index += 1) value[index] = 'a' + (index * index) % 23;
  latencies = malloc(count * sizeof *latencies);
  rd_kafka_topic_t *found = find_leaders(client, topic);
  if (rate > 0) connect_to_leaders(client, found);
  pthread_t poller;
  is_pacing = rate > 0;
  if (rate > 0 && pthread_create(&poller, NULL, poll_while_pacing, client)) fail("produce", "failed to start a thread");
  int64_t began = now_us();
  for (int64_t sent = 0; sent < count;) {
    int64_t now = now_us();
    if (now - began > GIVE_UP_AFTER_US) fail("produce", "took too long");
    int64_t due = rate > 0 ? began + sent * 1000000 / rate : now;
    if (due > now) {
      sleep_until(due);
      continue;
    }
    if (is_json) size = json_event(sent, value, key);
    rd_kafka_resp_err_t error = rd_kafka_producev(
        client, RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_VALUE(value, size), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
        RD_KAFKA_V_KEY(is_json ? key : NULL, strlen(key)), RD_KAFKA_V_OPAQUE((void *)(intptr_t)due), RD_KAFKA_V_END);
    if (error == RD_KAFKA_RESP_ERR__QUEUE_FULL) rd_kafka_poll(client, 5);
    else if (error) fail("produce", rd_kafka_err2str(error));
    else if (++sent % 100 == 0) rd_kafka_poll(client, 0);
  }
  while (acknowledged + failed < count && now_us() - began < GIVE_UP_AFTER_US) rd_kafka_poll(client, 5);
  int64_t took = now_us() - began;
  is_pacing = 0;
  if (rate > 0) pthread_join(poller, NULL);
  rd_kafka_topic_destroy(found);
  qsort(latencies, acknowledged, sizeof *latencies, by_value);
  int64_t at[4] = {0, 0, 0, 0};
  if (acknowledged > 0) {
    at[0] = latencies[acknowledged / 2];
    at[1] = latencies[acknowledged * 99 / 100];
    at[2] = latencies[acknowledged * 999 / 1000];
    at[3] = latencies[acknowledged - 1];
  }
  printf("{\"records\":%" PRId64 ",\"failed\":%" PRId64 ",\"us\":%" PRId64 ",\"p50\":%" PRId64 ",\"p99\":%" PRId64
         ",\"p999\":%" PRId64 ",\"max\":%" PRId64 "}\n",
         acknowledged, count - acknowledged, took, at[0], at[1], at[2], at[3]);
}

/** Time runs from the first record on: finding brokers and offsets is another measurement. */
static void consume(rd_kafka_t *client, const char *topic, int partitions, int64_t count) {
  rd_kafka_topic_t *handle = rd_kafka_topic_new(client, topic, NULL);
  rd_kafka_queue_t *queue = rd_kafka_queue_new(client);
  for (int partition = 0; partition < partitions; partition += 1)
    if (rd_kafka_consume_start_queue(handle, partition, RD_KAFKA_OFFSET_BEGINNING, queue) == -1)
      fail("consume", rd_kafka_err2str(rd_kafka_last_error()));
  rd_kafka_message_t *messages[BATCH];
  int64_t records = 0, bytes = 0, began = 0, subscribed = now_us(), last = 0;
  while (records < count && now_us() - subscribed < GIVE_UP_AFTER_US) {
    ssize_t got = rd_kafka_consume_batch_queue(queue, 100, messages, BATCH);
    for (ssize_t index = 0; index < got; index += 1) {
      if (!messages[index]->err) {
        if (began == 0) began = now_us();
        records += 1;
        bytes += messages[index]->len;
      }
      rd_kafka_message_destroy(messages[index]);
    }
    if (got > 0) last = now_us();
  }
  printf("{\"records\":%" PRId64 ",\"bytes\":%" PRId64 ",\"us\":%" PRId64 "}\n", records, bytes, last - began);
  fflush(stdout);
  _exit(0);
}

int main(int argc, char **argv) {
  if (argc < 6) fail(argv[0], "produce|consume BROKERS TOPIC SIZE|PARTITIONS COUNT [property=value ...]");
  rd_kafka_conf_t *conf = configuration(argv[2], argc - 6, argv + 6);
  if (strcmp(argv[1], "produce") == 0) {
    rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
    rd_kafka_t *client = connect_as(RD_KAFKA_PRODUCER, conf);
    produce(client, argv[3], atoll(argv[4]), atoll(argv[5]));
    rd_kafka_destroy(client);
  } else {
    consume(connect_as(RD_KAFKA_CONSUMER, conf), argv[3], atoi(argv[4]), atoll(argv[5]));
  }
  return failed > 0;
}
