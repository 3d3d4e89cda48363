import { runAtOnce } from '@milena/model';
import type { MetadataRecord, ZnodesImage } from '@milena/metadata';
import type { ClientIdentity } from '../protocol/reply';
import { decideAttach, decideExpiry, decideZnodeExpiry } from '../writes/decide-sessions';
import { decideWrites } from '../writes/decide-writes';
import type { AttachedSession } from '../writes/write-requests';
import { replyText, writePacket } from './write-commands';

/** The metadata log that the clients of a transcript write to. */
export interface ScenarioLog {
  znodes(): ZnodesImage;
  nextOffset(): number;
  append(records: readonly MetadataRecord[]): void;
}

interface ScenarioClient {
  readonly session: AttachedSession;
  readonly identities: readonly ClientIdentity[];
}

const SIZE_IN_BYTES_MAX = 1_000_000;

/**
 * Runs the client write commands of a transcript. Every request goes through the wire encoding.
 *
 *   session WHO [scheme:id ..]           creates a session
 *   moves WHO                            moves the session to a new connection; `late` uses the old one
 *   WHO COMMAND .. | late WHO COMMAND .. see `writePacket`
 *   silent WHO                           expires the session
 *   time MS                              sets the clock and expires container and TTL znodes
 */
export class ScenarioClients {
  readonly #clients = new Map<string, ScenarioClient>();
  readonly #former = new Map<string, ScenarioClient>();
  #nowMs = 0;

  constructor(private readonly log: ScenarioLog) {}

  /** Runs a client command and returns its output, or undefined if it is not a client command. */
  run(command: string, words: readonly string[]): readonly string[] | undefined {
    const [who = '', ...more] = words;
    const known = this.#clients.get(command);
    if (known !== undefined) return this.#write(known, words);
    switch (command) {
      case 'session':
        return this.#attach(who, more.map(identity));
      case 'moves':
        this.#former.set(who, this.#client(who));
        return this.#attach(who, this.#client(who).identities, this.#client(who).session.sessionId);
      case 'late':
        return this.#write(this.#former.get(who) ?? this.#client(who), more);
      case 'silent':
        return this.#append(decideExpiry(this.log.znodes(), [this.#client(who).session]));
      case 'time':
        this.#nowMs = Number(who);
        return this.#append(decideZnodeExpiry(this.log.znodes(), this.#nowMs, 100));
      default:
        return undefined;
    }
  }

  #client(who: string): ScenarioClient {
    const client = this.#clients.get(who);
    if (client === undefined) throw new Error(`unknown client ${who}`);
    return client;
  }

  #attach(who: string, identities: readonly ClientIdentity[], sessionId?: number): readonly string[] {
    const request = { timeoutMs: 4_000, ...(sessionId === undefined ? {} : { sessionId }) };
    const { records, respond } = decideAttach(this.log.znodes(), request, this.log.nextOffset());
    const { session } = respond(this.log.nextOffset());
    if (session === undefined) return ['expired'];
    this.#clients.set(who, { session, identities });
    return this.#append(records);
  }

  #write({ session, identities }: ScenarioClient, words: readonly string[]): readonly string[] {
    const settings = {
      nowMs: this.#nowMs,
      sizeInBytesMax: SIZE_IN_BYTES_MAX,
      enforcesQuota: true,
      lastZxid: this.log.nextOffset(),
    };
    const request = { clients: [{ session, identities, packets: [writePacket(words)] }] };
    const { records, respond } = runAtOnce(decideWrites(this.log.znodes(), request, settings));
    const { clients } = runAtOnce(respond(this.log.nextOffset()));
    this.#append(records);
    return clients.flatMap(({ sessionState, packets }) =>
      sessionState === 'live' ? packets.flatMap((packet) => replyText(packet, words)) : [sessionState],
    );
  }

  #append(records: readonly MetadataRecord[]): readonly string[] {
    if (records.length > 0) this.log.append(records);
    return [records.length === 0 ? 'nothing' : `zxid ${this.log.nextOffset()}`];
  }
}

function identity(text: string): ClientIdentity {
  const [scheme = '', ...user] = text.split(':');
  return { scheme, user: user.join(':') };
}
