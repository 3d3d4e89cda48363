import { callTo } from '../client/call-to';
import { ClientSession } from '../client/client-session';
import type { ZookeeperCall, ZookeeperResult, ZookeeperStep } from '../client/zookeeper-call';
import type { WatchEventType } from '../protocol/watch-event';
import type { ZookeeperError } from '../protocol/zookeeper-error';
import { OPEN_ACL } from '../protocol/acl';
import type { TranscriptScenario } from './play-transcript';
import { ScriptedServer } from './scripted-server';

type Words = readonly string[];

/**
 * Runs transcripts of a client session against a scripted server. Limits: 3 requests in flight, 6 pending, 100 bytes
 * each; session timeout 6000 ms, connection timeout 9000 ms. Lines with `->` are what the client sends.
 *
 *   begin [chroot=PATH] [digest=USER:PASSWORD]
 *   request get|ls|stat PATH [watch] | request set|create PATH [DATA] | request ephemeral|sequential PATH | request delete PATH
 *     | request setacl PATH | request multi STEP ; .. where a step is a write, or check PATH
 *   connect | lose                       a connection opens | is lost or fails to open
 *   greet TIMEOUT_MS                     the server accepts the session; 0 means expired
 *   reply ZXID [ERROR [STEP]]            the server replies to the oldest request
 *   garble ZXID                          the server sends a truncated reply
 *   event TYPE PATH                      the server sends a watch event
 *   wait MS | ping | end
 */
export class ClientScenario implements TranscriptScenario {
  #output: string[] = [];
  #nowMs = 0;
  #submitted = 0;
  #server = new ScriptedServer();
  #session = this.#begin([]);

  run([command = '', ...words]: Words): Words {
    this.#output = [];
    try {
      this.#carryOut(command, words);
    } catch (error) {
      this.#output.push(`${error as Error}`);
    }
    return this.#output;
  }

  #carryOut(command: string, words: Words): void {
    switch (command) {
      case 'begin':
        this.#session = this.#begin(words);
        return;
      case 'request':
        return this.#submit(words);
      case 'connect':
        this.#session.contact.connecting(this.#nowMs);
        this.#server = new ScriptedServer();
        return this.#session.connected((packet) => this.#output.push(`-> ${this.#server.receive(packet)}`));
      case 'lose':
        return this.#session.disconnected(this.#nowMs);
      case 'wait':
        this.#nowMs += Number(words[0]);
        if (this.#nowMs >= (this.#session.contact.silentAtMs ?? Infinity)) this.#output.push('the server is silent');
        return;
      case 'ping':
        return this.#session.ping(this.#nowMs);
      case 'end':
        return this.#session.end();
      default:
        return this.#session.receive(this.#fromServer(command, words));
    }
  }

  #begin(settings: Words): ClientSession {
    const setting = (name: string): string => settings.find((word) => word.startsWith(name))?.slice(name.length) ?? '';
    const credentials = Buffer.from(setting('digest='));
    return new ClientSession({
      chroot: setting('chroot='),
      credentials: credentials.length === 0 ? [] : [{ scheme: 'digest', credentials }],
      timeoutMs: 6_000,
      connectionTimeoutMs: 9_000,
      inFlightMax: 3,
      requestsMax: 6,
      requestBytesMax: 100,
      onWatchEvent: ({ type, path }) => this.#output.push(`watch: ${type} ${path}`),
      onEnded: (why) => this.#output.push(`the session is over: ${why}`),
    });
  }

  #fromServer(command: string, [first = '', second, third]: Words): Buffer {
    switch (command) {
      case 'greet':
        return this.#server.connectResponse(Number(first));
      case 'reply':
        return this.#server.reply(Number(first), second as ZookeeperError | undefined, Number(third ?? 0));
      case 'garble':
        return this.#server.reply(Number(first)).subarray(0, 18);
      case 'event':
        return this.#server.event(first as WatchEventType, second ?? '');
      default:
        throw new Error(`unknown command ${command}`);
    }
  }

  #submit(words: Words): void {
    this.#submitted += 1;
    const name = `#${this.#submitted}`;
    this.#session.submit(callOf(words), (result) => this.#output.push(`${name}: ${resultText(result)}`));
  }
}

function callOf([command = '', ...words]: Words): ZookeeperCall<unknown> {
  const [path = '', second] = words;
  const options = { watch: second === 'watch' };
  switch (command) {
    case 'get':
      return callTo.getData(path, options);
    case 'ls':
      return callTo.getChildren(path, options);
    case 'stat':
      return callTo.exists(path, options);
    case 'setacl':
      return callTo.setAcl(path, OPEN_ACL);
    case 'multi':
      return callTo.multi(
        words
          .join(' ')
          .split(' ; ')
          .map((step) => stepOf(step.split(' '))),
      );
    default:
      return stepOf([command, ...words]);
  }
}

function stepOf([command, path = '', data = 'x']: Words): ZookeeperStep<unknown> {
  switch (command) {
    case 'create':
      return callTo.create(path, Buffer.from(data));
    case 'ephemeral':
      return callTo.create(path, undefined, { isEphemeral: true });
    case 'sequential':
      return callTo.create(path, undefined, { isSequential: true });
    case 'set':
      return callTo.setData(path, Buffer.from(data));
    case 'delete':
      return callTo.delete(path);
    case 'check':
      return callTo.check(path);
    default:
      throw new Error(`unknown request ${command}`);
  }
}

function resultText(result: ZookeeperResult<unknown>): string {
  if (!result.ok) return result.step === undefined ? result.error : `${result.error} in step ${result.step}`;
  return Array.isArray(result.value) ? result.value.map(valueText).join(' ; ') : valueText(result.value);
}

/** Formats the most relevant field of a result. */
function valueText(value: unknown): string {
  if (value === undefined) return 'nothing';
  const { path, data, names, version } = value as Record<string, unknown>;
  return `${path ?? data ?? names ?? `version ${version}`}`;
}
