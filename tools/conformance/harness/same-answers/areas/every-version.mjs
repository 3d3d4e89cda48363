import { until } from '../../process.mjs';
import { plainRequests } from '../plain-requests.mjs';

/** No API begins above this version. */
const firstVersionMax = 4;
const unsupportedVersion = 35;

/** Their answers tell of the broker itself: only the error is compared. */
const ofItself = ['ApiVersions', 'DescribeQuorum', 'GetTelemetrySubscriptions', 'ListGroups'];

export async function ask(broker) {
  for (const [api, body] of Object.entries(await plainRequests(broker))) await everyVersion(broker, api, body);
}

const isAnswered = async (broker) => (await broker.ask('ApiVersions', 0)).failure === undefined;

/** Asks in all versions that the broker serves, and in those beside them. */
async function everyVersion(broker, api, body) {
  let isServed = false;
  for (let version = 0; ; version += 1) {
    const answer = await broker.ask(api, version, body);
    const { failure, ErrorCode } = answer;
    broker.keep(`${api} ${version}`, ofItself.includes(api) ? (failure ?? ErrorCode) : answer);
    const isRefused = failure !== undefined || (api === 'ApiVersions' && ErrorCode === unsupportedVersion);
    // The next question goes out on a connection that works: Kafka sometimes closes the one after a refusal, too.
    if (failure !== undefined) await until('another connection', 10_000, () => isAnswered(broker));
    if (isRefused && (isServed || version >= firstVersionMax)) return;
    isServed ||= !isRefused;
  }
}
