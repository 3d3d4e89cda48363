import { exchange } from '../exchange.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

const bytes = (hex: string) => Buffer.from(hex.replaceAll(' ', ''), 'hex');
const hexOf = (number: number, digits: number) => number.toString(16).padStart(digits, '0');

/**
 * Builds a frame from API key, version, correlation ID 7 and the hex digits `rest`. `length` overrides the size prefix.
 */
function frame(key: number, version: number, rest: string, length?: number) {
  const content = bytes(`${hexOf(key & 0xffff, 4)} ${hexOf(version & 0xffff, 4)} 00000007 ${rest}`);
  const size = Buffer.alloc(4);
  size.writeInt32BE(length ?? content.length);
  return Buffer.concat([size, content]);
}

const heartbeat = 12;
const apiVersions = 18;
const describeCluster = 60;
const metadata = 3;
const noClient = 'ffff';
/** Heartbeat of member 'x' in generation 1 of group '', which every broker rejects in every version. */
const plain = '0000 00000001 0001 78';
const flexible = '01 00000001 02 78 00 00';

/** Frames whose responses must be equal byte for byte. */
const frames = {
  'no client id': frame(heartbeat, 0, `${noClient} ${plain}`),
  'an empty client id': frame(heartbeat, 0, `0000 ${plain}`),
  'a client id longer than the frame': frame(heartbeat, 0, `7fff ${plain}`),
  'a client id of length -2': frame(heartbeat, 0, `fffe ${plain}`),
  'a byte too many': frame(heartbeat, 0, `${noClient} ${plain} 00`),
  'a byte too few': frame(heartbeat, 0, `${noClient} ${plain}`.slice(0, -2)),
  'a group of length -1': frame(heartbeat, 0, `${noClient} ffff 00000001 0001 78`),
  'a group that is no UTF-8': frame(heartbeat, 0, `${noClient} 0002 c328 00000001 0001 78`),
  flexible: frame(heartbeat, 4, `${noClient} 00 ${flexible}`),
  'flexible, a byte too many': frame(heartbeat, 4, `${noClient} 00 ${flexible} 00`),
  'flexible, a null group': frame(heartbeat, 4, `${noClient} 00 00 00000001 02 78 00 00`),
  'flexible, an unknown tag in the header': frame(heartbeat, 4, `${noClient} 01 63 02 abcd ${flexible}`),
  'flexible, an unknown tag at the end': frame(heartbeat, 4, `${noClient} 00 01 00000001 02 78 00 01 63 02 abcd`),
  'flexible, tags out of order': frame(heartbeat, 4, `${noClient} 00 01 00000001 02 78 00 02 63 01 ab 62 01 cd`),
  'flexible, one tag twice': frame(heartbeat, 4, `${noClient} 00 01 00000001 02 78 00 02 63 01 ab 63 01 cd`),
  'flexible, a tag longer than the frame': frame(heartbeat, 4, `${noClient} 00 01 00000001 02 78 00 01 63 7f ab`),
  'flexible, a length in more bytes than it needs': frame(heartbeat, 4, `${noClient} 00 8100 00000001 02 78 00 00`),
  'flexible, a length of six bytes': frame(heartbeat, 4, `${noClient} 00 818080808000 00000001 02 78 00 00`),
  'a header that should have tags': frame(heartbeat, 4, `${noClient} ${plain}`),
  'a version below 0': frame(heartbeat, -1, `${noClient} ${plain}`),
  'an unknown version': frame(heartbeat, 99, `${noClient} ${plain}`),
  'an api below 0': frame(-1, 0, noClient),
  'an unknown api': frame(999, 0, noClient),
  'a list of length -2': frame(metadata, 1, `${noClient} fffffffe`),
  'a list longer than the frame': frame(metadata, 1, `${noClient} 7fffffff`),
  'a flag of 2': frame(describeCluster, 0, `${noClient} 00 02 00`, 13).subarray(0, 9),
  'a frame of length 0': bytes('00000000'),
  'a frame of length -1': bytes('ffffffff'),
  'a frame of 2 GiB': bytes('7fffffff'),
  'a frame with half a header': frame(heartbeat, 0, '', 6).subarray(0, 10),
  'bytes of TLS': bytes('16030100c8010000c40303'),
};

/** ApiVersions frames. Only the error code is compared, because the version tables differ. */
const versions = {
  'versions, first': frame(apiVersions, 0, noClient),
  'versions, first with a body': frame(apiVersions, 0, `${noClient} 0000`),
  'versions, without a client name': frame(apiVersions, 3, `${noClient} 00`),
  'versions, a version below 0': frame(apiVersions, -1, noClient),
  'versions, an unknown version': frame(apiVersions, 99, `${noClient} 00 0000`),
};
const errorDigits = 12;

/** APIs that only controllers serve, or that Kafka 4 has removed. */
const notForClients = [4, 5, 6, 7, 52, 53, 54, 55, 56, 58, 59, 62, 63, 67, 70, 73, 82];

export async function sendRequests(broker: RecordingKafkaClient) {
  const responses = (named: Record<string, Buffer>) =>
    Promise.all(
      Object.entries(named).map(async ([name, frame]) => [name, await exchange(broker.address, frame)] as const),
    );
  for (const [title, response] of await responses(frames)) broker.record(title, response);
  for (const [title, response] of await responses(versions)) broker.record(title, response.slice(0, errorDigits));
  const inner = notForClients.map((key) => [`api ${key}`, frame(key, 0, `${noClient} 0000000000000000`)] as const);
  for (const [title, response] of await responses(Object.fromEntries(inner))) broker.record(title, response);
}
