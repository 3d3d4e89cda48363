import { until } from '../../../process.ts';
import { plainRequests } from '../plain-requests.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

/** No API begins above this version. */
const firstVersionMax = 4;
const unsupportedVersion = 35;

/** APIs whose responses describe the broker itself, so only the error code is compared. */
const ofItself = ['ApiVersions', 'DescribeQuorum', 'GetTelemetrySubscriptions', 'ListGroups'];

export async function sendRequests(broker: RecordingKafkaClient) {
  for (const [api, body] of Object.entries(await plainRequests(broker))) await everyVersion(broker, api, body);
}

const isResponding = async (broker: RecordingKafkaClient) =>
  (await broker.request('ApiVersions', 0)).failure === undefined;

/** Sends the request in every supported version and in the unsupported versions next to them. */
async function everyVersion(broker: RecordingKafkaClient, api: string, body: object) {
  let isServed = false;
  for (let version = 0; ; version += 1) {
    const response = await broker.request(api, version, body);
    const { failure, ErrorCode } = response;
    broker.record(`${api} ${version}`, ofItself.includes(api) ? (failure ?? ErrorCode) : response);
    const isRejected = failure !== undefined || (api === 'ApiVersions' && ErrorCode === unsupportedVersion);
    // Wait for a working connection: after a rejected request Kafka sometimes closes the next connection too.
    if (failure !== undefined) await until('another connection', 10_000, () => isResponding(broker));
    if (isRejected && (isServed || version >= firstVersionMax)) return;
    isServed ||= !isRejected;
  }
}
