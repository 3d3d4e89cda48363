import { MalformedInput } from '@milena/bytes';
import { failure, success, type Endpoint } from '@milena/model';
import type { Channel, ChannelFailure, ChannelStream, Connector, ServiceHost, StreamHandlers } from '../channel';

/** A listening server under test. */
export interface ContractServer {
  readonly endpoint: Endpoint;
  /** Stops at once and resets the connections. */
  stop(): Promise<void>;
  /** Listens on the same endpoint again. */
  restart(): Promise<void>;
}

/** The network implementation under test. Its limit on a stream's unsent bytes must be `MAX_QUEUED_BYTES`. */
export interface ChannelContractSubject {
  readonly connector: Connector;
  startServer(register: (host: ServiceHost) => void): Promise<ContractServer>;
  /** Returns an endpoint on which nothing listens. */
  unusedEndpoint(): Promise<Endpoint>;
  /** Awaits a promise of the network, advancing virtual time if the implementation uses it. */
  settle<T>(promise: Promise<T>): Promise<T>;
  /** Lets time pass until the condition holds. */
  waitFor(condition: () => boolean): Promise<void>;
  cleanUp(): Promise<void>;
}

/** The limit on a stream's unsent bytes that the network under test must use. */
export const MAX_QUEUED_BYTES = 4 * 1024 * 1024;

/** The RPC methods of the contract's test server. */
export const CONTRACT_METHODS = {
  echo: '/milena.test.v1.TestService/Echo',
  fail: '/milena.test.v1.TestService/Fail',
  malformed: '/milena.test.v1.TestService/Malformed',
  silent: '/milena.test.v1.TestService/Silent',
  trace: '/milena.test.v1.TestService/Trace',
  callId: '/milena.test.v1.TestService/CallId',
  metadataOffset: '/milena.test.v1.TestService/MetadataOffset',
  stream: '/milena.test.v1.TestService/Stream',
  missing: '/milena.test.v1.TestService/Missing',
} as const;

/** Stream handlers that record the messages and close events that they receive. */
export interface Recorded extends StreamHandlers {
  readonly messages: string[];
  readonly closed: (ChannelFailure | undefined)[];
}

/** Creates stream handlers that record messages and close events. */
export function recorded(): Recorded {
  const messages: string[] = [];
  const closed: (ChannelFailure | undefined)[] = [];
  return {
    messages,
    closed,
    onMessage: (message) => void messages.push(Buffer.from(message).toString()),
    onClosed: (reason) => void closed.push(reason),
  };
}

/** Encodes a string as a message. */
export function bytes(text: string): Uint8Array {
  return Buffer.from(text);
}

/** The fixture of one channel contract test. */
export interface ChannelContractFixture {
  readonly subject: ChannelContractSubject;
  readonly server: ContractServer;
  readonly channel: Channel;
  /** The streams that the server accepted, with the events that it received on each. */
  readonly accepted: readonly { readonly stream: ChannelStream; readonly seen: Recorded }[];
}

/** Returns the fixture of the running test. */
export type CurrentChannelFixture = () => ChannelContractFixture;

/** Registers the contract's methods; streams the server accepts are added to `accepted`. */
export function registerContractMethods(
  host: ServiceHost,
  accepted: ChannelContractFixture['accepted'][number][],
): void {
  host.unary(CONTRACT_METHODS.echo, (request) => Promise.resolve(success(request)));
  host.unary(CONTRACT_METHODS.fail, () => Promise.resolve(failure('NOT_CONTROLLER', 'node 3 leads: né')));
  host.unary(CONTRACT_METHODS.malformed, () => Promise.reject(new MalformedInput('a varint runs past the end')));
  host.unary(CONTRACT_METHODS.silent, () => new Promise(() => {}));
  host.unary(CONTRACT_METHODS.trace, (_request, { trace }) =>
    Promise.resolve(success(bytes(trace?.traceparent ?? 'none'))),
  );
  host.unary(CONTRACT_METHODS.metadataOffset, (_request, { metadataOffset }) =>
    Promise.resolve(success(bytes(String(metadataOffset)))),
  );
  host.unary(CONTRACT_METHODS.callId, (_request, { callId }) => Promise.resolve(success(bytes(callId ?? 'none'))));
  host.stream(CONTRACT_METHODS.stream, (stream) => {
    const seen = recorded();
    accepted.push({ stream, seen });
    return {
      onMessage: (message) => {
        if (Buffer.from(message).toString() === 'malformed') throw new MalformedInput('not a message');
        seen.onMessage(message);
      },
      onClosed: (reason) => seen.onClosed(reason),
    };
  });
}
