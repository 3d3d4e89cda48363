// Loaded by NODE_OPTIONS into every Node process of a conformance run. Sets canary values for the secrets that a Milena
// process has not configured, and searches everything that the process writes for them, before TLS encryption.
import type { Writable } from 'node:stream';
import fs from 'node:fs';
import { join } from 'node:path';
import { canaryKeys, MARK } from './canary-keys.ts';

const directory = process.env.CONFORMANCE_CANARIES ?? '';
const mark = Buffer.from(MARK);

function search(way: string, written: unknown) {
  const bytes = ArrayBuffer.isView(written)
    ? Buffer.from(written.buffer, written.byteOffset, written.byteLength)
    : Buffer.from(String(written));
  const at = bytes.indexOf(mark);
  if (at < 0) return;
  const around = bytes.toString('latin1', Math.max(0, at - 100), at + 60);
  // zookeeper.digest.credentials is meant to be sent to ZooKeeper.
  if (way === 'sockets' && /digest.{4}broker:/s.test(around)) return;
  const leak = { way, program: process.argv.slice(1).join(' '), around: around.replaceAll(MARK, '<canary>') };
  fs.appendFileSync(join(directory, 'found'), `${JSON.stringify(leak)}\n`);
}

/** Names the channel to which a call on `owner` with these arguments writes. */
type WayOf = (owner: object, ...args: unknown[]) => string;

/** Wraps `owner[name]` and searches the data that `pieces` extracts from the arguments of each call. */
function watch<Args extends unknown[]>(
  owner: object,
  name: string,
  wayOf: WayOf,
  pieces: (...args: Args) => unknown[],
) {
  const original: (...args: Args) => unknown = Reflect.get(owner, name);
  Reflect.set(owner, name, function (this: object, ...args: Args) {
    for (const piece of pieces(...args)) search(wayOf(this, ...args), piece);
    return original.apply(this, args);
  });
}

function watchStream(prototype: Writable, wayOf: WayOf) {
  watch(prototype, '_write', wayOf, (chunk: unknown) => [chunk]);
  if (prototype._writev)
    watch(prototype, '_writev', wayOf, (chunks: { chunk: unknown }[]) => chunks.map(({ chunk }) => chunk));
}

function watchEverything() {
  const wayOfFile: WayOf = (_, file) => (file === 1 || file === 2 ? 'standard streams' : 'files');
  for (const name of ['write', 'writeSync', 'writeFile', 'writeFileSync'])
    watch(fs, name, wayOfFile, (_: unknown, data: unknown) => [data]);
  const net = process.getBuiltinModule('node:net');
  const channels = process.getBuiltinModule('node:diagnostics_channel');
  watchStream(net.Socket.prototype, (socket) =>
    'fd' in socket && (socket.fd === 1 || socket.fd === 2) ? 'standard streams' : 'sockets',
  );
  // HTTP/2 writes to its socket without JavaScript, and its classes are not exported.
  for (const side of ['client', 'server'])
    channels.subscribe(`http2.${side}.stream.created`, (message) => {
      // Node's types do not know the message of each channel.
      const { stream, headers } = message as { stream: Writable; headers: object };
      const wayOf = () => 'HTTP/2';
      const asText = (fields: unknown) => [JSON.stringify(fields)];
      if (side === 'client') search('HTTP/2', JSON.stringify(headers));
      watchStream(stream, wayOf);
      for (const name of ['respond', 'sendTrailers']) if (name in stream) watch(stream, name, wayOf, asText);
    });
}

/** Sets the variables that the config provider `canary` reads, and returns the settings that refer to them. */
function provideCanaries() {
  return [...canaryKeys].map(([key, secret], index) => {
    process.env[`CANARY_${index}`] = secret;
    return `${key}=\${canary:CANARY_${index}}`;
  });
}

/** `milena dev` ignores the `KAFKA_*` variables of secrets, and writes the values of `--set` to its config files. */
function plantThroughConfigProvider() {
  const settings = [
    'config.providers=canary',
    'config.providers.canary.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    ...provideCanaries(),
  ];
  process.argv.push(...settings.flatMap((setting) => ['--set', setting]));
}

function plant() {
  const file = process.argv.find((_, at) => process.argv[at - 1] === '--config');
  const configured = [
    ...process.argv,
    file !== undefined && fs.existsSync(file) && fs.readFileSync(file, 'utf8'),
  ].join();
  // A case has restarted a node from the config file that `milena dev` wrote.
  if (configured.includes('${canary:')) provideCanaries();
  // Keystores in use need their real passwords. Case `security/authentication` plants canaries there.
  if (/ssl\.|sasl\.|digest|--secure/.test(configured)) return;
  // One broker does not authenticate to ZooKeeper, as in most deployments.
  if (/^(broker|node)\.id=1$/m.test(configured)) canaryKeys.delete('zookeeper.digest.credentials');
  // With several nodes of a kind, each is a process that loads this file.
  const isOneProcess = !/--(controllers|brokers|gateways|shims|registries)[,=][2-9]|config\.providers/.test(configured);
  if (process.argv[2] === 'dev' && isOneProcess) return plantThroughConfigProvider();
  for (const [key, secret] of canaryKeys) process.env[`KAFKA_${key.toUpperCase().replaceAll('.', '_')}`] ??= secret;
}

if (directory !== '' && /dist[\\/]apps[\\/]|leak\.ts$/.test(process.argv[1] ?? '')) {
  plant();
  watchEverything();
}
