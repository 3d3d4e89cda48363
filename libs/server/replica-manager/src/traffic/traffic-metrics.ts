import type { Meter } from '@milena/platform';
import type { BrokerTraffic, TopicTraffic } from './broker-traffic';
import type { HostedPartitions } from '../partition/hosted-partitions';

const METRICS: readonly (readonly [name: string, count: keyof TopicTraffic, help: string])[] = [
  ['messagesin', 'messagesIn', 'Number of records appended by producers.'],
  ['bytesin', 'bytesIn', 'Bytes of record batches appended by producers.'],
  ['bytesout', 'bytesOut', 'Bytes of record batches sent to consumers.'],
  ['totalproducerequests', 'produceRequests', 'Number of produce requests, counted once per partition.'],
  ['totalfetchrequests', 'fetchRequests', 'Number of consumer fetch requests, counted once per partition.'],
  ['failedproducerequests', 'failedProduceRequests', 'Number of failed produce requests, counted once per partition.'],
  [
    'failedfetchrequests',
    'failedFetchRequests',
    'Number of failed consumer fetch requests, counted once per partition.',
  ],
];

/** Registers Kafka's BrokerTopicMetrics, each as a broker total and per hosted topic. */
export function registerTrafficMetrics(meter: Meter, traffic: BrokerTraffic, hosted: HostedPartitions): void {
  for (const [name, count, help] of METRICS) {
    meter.total(`kafka_server_brokertopicmetrics_${name}_total`, `${help} Reported in total and per topic.`, () => {
      const topics = new Set(Array.from(hosted.all(), ({ topicPartition }) => topicPartition.topic));
      const byTopic = Array.from(traffic.topics(topics), ([topic, ofTopic]) => ({
        labels: { topic },
        value: ofTopic[count],
      }));
      return [{ labels: {}, value: traffic.all[count] }, ...byTopic];
    });
  }
}
