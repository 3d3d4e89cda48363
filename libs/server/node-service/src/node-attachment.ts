import { nodeRelayRpcs, outcomeToWire, type Plain } from '@milena/cluster-protocol';
import { endpointText, failure, success, type Endpoint, type Result } from '@milena/model';
import { BackgroundTask, type Channel, type ChannelStream, type Connector, type Platform } from '@milena/platform';
import type { CallNodeResponse } from '@milena/proto/node/call_node';
import type { LocalNode } from './local-node';

const BACKOFF = { initialMs: 100, maxMs: 5_000 };
/** A controller accepts messages of 4 MiB or more. A larger one would end the stream. */
const RESPONSE_BYTES_MAX = 3 * 1024 * 1024;
const NO_BYTES = new Uint8Array();

export interface NodeAttachmentOptions {
  readonly node: LocalNode;
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger' | 'meter'>;
  readonly connector: Connector;
  /** Returns the controllers to try, in turn. */
  readonly controllers: () => readonly Endpoint[];
  /** The `host:port` of the node's RegistryService, if the node is a schema registry. */
  readonly registryAddress?: string | undefined;
}

/** Makes a node without an internal listener reachable: keeps a stream open to one controller, which relays calls. */
export class NodeAttachment {
  readonly #task: BackgroundTask;
  #channel: Channel | undefined;
  #attempts = 0;

  constructor(private readonly options: NodeAttachmentOptions) {
    const run = (): Promise<void> => this.#attach();
    this.#task = new BackgroundTask(options.platform, { name: 'node-attachment', backoff: BACKOFF, run });
  }

  start(): void {
    void this.#task.runNow();
  }

  stop(): void {
    this.#task.close();
    this.#channel?.close();
  }

  /** Attaches to the next controller. The run lasts as long as the stream, and fails when that closes. */
  async #attach(): Promise<void> {
    const { platform, connector } = this.options;
    const controllers = this.options.controllers();
    const endpoint = controllers[this.#attempts++ % controllers.length];
    if (endpoint === undefined) return this.#task.fail('no controller is known');
    const startMs = platform.clock.monotonicMs();
    const channel = connector.connect(endpoint, 'node');
    this.#channel = channel;
    const reason = await new Promise<string | undefined>((resolve) => this.#openStream(channel, resolve));
    channel.close();
    platform.logger.debug('node service detached', { controller: endpointText(endpoint), reason });
    this.#task.fail(reason ?? 'the controller closed the stream');
    if (platform.clock.monotonicMs() - startMs <= 2 * BACKOFF.maxMs) return;
    // A stream that has lasted resets the backoff.
    this.#task.stop();
    this.#task.trigger(BACKOFF.initialMs);
  }

  #openStream(channel: Channel, onClosed: (reason: string | undefined) => void): void {
    const { node, registryAddress } = this.options;
    const stream = channel.openStream(nodeRelayRpcs.attachNode.method, {
      onMessage: (bytes) => this.#serve(stream, bytes),
      onClosed: (problem) => onClosed(problem?.message),
    });
    stream.send(
      nodeRelayRpcs.attachNode.encodeRequest({
        node: { ...node.identity, ...(registryAddress !== undefined && { registryAddress }) },
        callId: 0,
        ...resultFields(success({ response: NO_BYTES })),
      }),
    );
  }

  #serve(stream: ChannelStream, bytes: Uint8Array): void {
    const { node } = this.options;
    const { callId, method, request } = nodeRelayRpcs.attachNode.decodeResponse(bytes);
    void node
      .call({ nodeId: node.identity.nodeId, method, request })
      .then((result) =>
        stream.send(nodeRelayRpcs.attachNode.encodeRequest({ callId, ...resultFields(withinLimit(result, method)) })),
      );
  }
}

function resultFields(result: Result<Plain<CallNodeResponse>>) {
  return { ...outcomeToWire(result), response: result.ok ? result.value.response : NO_BYTES };
}

function withinLimit(result: Result<Plain<CallNodeResponse>>, method: string): Result<Plain<CallNodeResponse>> {
  if (!result.ok || result.value.response.length <= RESPONSE_BYTES_MAX) return result;
  return failure('MESSAGE_TOO_LARGE', `the response of ${method} exceeds ${RESPONSE_BYTES_MAX} bytes`);
}
