import type { BrokerContext } from '@milena/broker-server';
import { ByteReader, MalformedInput } from '@milena/bytes';
import { nearestKey } from '@milena/config-schema';
import {
  includesVersion,
  KAFKA_APIS,
  readRequestHeader,
  errorResponseOf,
  type Api,
  type Frame,
} from '@milena/kafka-protocol';
import { isErrorName, type ErrorName } from '@milena/model';
import type { Timers } from '@milena/platform';
import { checkPropertyNames, checkIntegerInRange } from '@milena/seed';
import type { RequestScope, Scope } from '../api/faults';
import type { Activity } from './activity';
import type { PastSubscriptions } from './past-subscriptions';
import { namesIn, type Names } from './request-names';

/** The effect of a fault on a matching request. */
export type RequestEffect =
  { readonly error: string } | { readonly delayMs: number } | { readonly dropsResponse: true };

/** A client request and its connection. */
export interface ClientRequest {
  readonly frame: Buffer;
  readonly broker: BrokerContext;
  readonly closed: AbortSignal;
  close(): void;
}

interface Sender extends Names {
  readonly clientId: string | null;
  readonly broker: number;
}

/** A decoded client request. */
export interface InterceptedRequest extends ClientRequest {
  readonly api: Api;
  readonly apiVersion: number;
  readonly body: Readonly<Record<string, unknown>>;
  readonly sender: Sender;
  /** Encodes the response that has `error` for everything in the request. */
  errorResponse(error: ErrorName): Frame;
}

/** Passes a request to the broker. Resolves to its response, or to undefined if there is none. */
export type Process = () => Promise<Frame | undefined>;

interface Rule {
  readonly api: string;
  readonly effect: RequestEffect;
  readonly scope: RequestScope;
  /** Callbacks that release the responses that this rule is delaying. */
  readonly held: Set<() => void>;
  hits: number;
  undo(): void;
}

const APIS = new Map(KAFKA_APIS.map((api) => [api.key, api]));
const SCOPE = ['clientId', 'topic', 'group', 'broker'] as const;
/** Maximum number of topic names, and of group names, tracked per connection. */
const NAMES_MAX = 10_000;

function matchesScope({ clientId, topic, group, broker }: Scope, sender: Sender): boolean {
  const isFrom = (clientId ?? sender.clientId) === sender.clientId && (broker ?? sender.broker) === sender.broker;
  return (
    isFrom && (topic === undefined || sender.topics.has(topic)) && (group === undefined || sender.groups.has(group))
  );
}

/**
 * Intercepts requests between a cluster's sockets and its brokers. If several faults match a request, the oldest
 * applies.
 */
export class RequestFaults {
  /** Gets the requests that no fault keeps from the broker. */
  chaos: { intercept(request: InterceptedRequest, process: Process): Promise<Frame | undefined> } | undefined;
  readonly #rules = new Set<Rule>();
  readonly #connections = new Map<AbortSignal, Sender & Pick<ClientRequest, 'close'>>();

  constructor(
    private readonly timers: Timers,
    private readonly activity: Activity,
    private readonly subscriptions: PastSubscriptions,
  ) {}

  add(api: string, effect: RequestEffect, scope: RequestScope): Pick<Rule, 'hits' | 'undo'> {
    checkPropertyNames(scope, [...SCOPE, 'times'], 'the fault scope');
    checkIntegerInRange('times', scope.times, [1, Number.MAX_SAFE_INTEGER]);
    const apis = KAFKA_APIS.map(({ name }) => name);
    if (!apis.includes(api))
      throw new Error(`unknown Kafka API ${api}; try ${nearestKey(api, apis) ?? apis.join(', ')}`);
    if ('error' in effect && !isErrorName(effect.error)) throw new Error(`unknown Kafka error ${effect.error}`);
    const undo = (): void => {
      this.#rules.delete(rule);
      for (const release of rule.held) release();
    };
    const rule: Rule = { api, effect, scope, held: new Set(), hits: 0, undo };
    this.#rules.add(rule);
    return rule;
  }

  closeConnections(scope: Scope): number {
    checkPropertyNames(scope, SCOPE, 'the fault scope');
    const meant = [...this.#connections.values()].filter((sender) => matchesScope(scope, sender));
    for (const { close } of meant) close();
    return meant.length;
  }

  /** Applies the matching fault, if any, and returns the response as a FrameHandler does. */
  async apply(from: ClientRequest, process: Process): Promise<Frame | undefined> {
    const reader = new ByteReader(from.frame);
    const header = headerOf(reader);
    if (header === undefined) return process();
    const { apiKey, apiVersion, correlationId, clientId } = header;
    const api = APIS.get(apiKey);
    if (api === undefined || !includesVersion(api.versions, apiVersion)) return process();
    const request = api.decodeRequest(reader, apiVersion);
    const sender = { ...namesIn(request, from.broker.image()), clientId, broker: from.broker.nodeId };
    this.#remember(from, sender);
    const errorResponse = (error: ErrorName): Frame =>
      api.encodeResponse(apiVersion, correlationId, errorResponseOf(api, apiVersion, request, error));
    const about = { api: api.name, groupIds: [...sender.groups], coordinators: from.broker.groups };
    const observed = () => this.subscriptions.around(about, process);
    const carryOut = () =>
      this.chaos?.intercept({ ...from, api, apiVersion, body: request, sender, errorResponse }, observed) ?? observed();
    // An idle consumer's fetch is nearly always waiting already when a fault is added. A fetch has no side effects, so
    // match it again after it completes.
    const isLookedAtAfter = api.name === 'Fetch' && this.#ruleFor(api.name, sender) === undefined;
    const fetched = isLookedAtAfter ? await carryOut() : undefined;
    const rule = from.closed.aborted && isLookedAtAfter ? undefined : this.#ruleFor(api.name, sender);
    if (rule === undefined) return isLookedAtAfter ? fetched : carryOut();
    rule.hits += 1;
    this.activity.notifyWaiters();
    const { effect } = rule;
    if ('error' in effect) {
      // With acks=0 there is no response: closing the connection is the only way to report an error.
      if (request['acks'] === 0) return void from.close();
      return errorResponse(effect.error as ErrorName);
    }
    const response = isLookedAtAfter ? fetched : await carryOut();
    if ('dropsResponse' in effect) return void from.close();
    if (this.#rules.has(rule)) await this.#hold(rule, effect.delayMs);
    return response;
  }

  #ruleFor(api: string, sender: Sender): Rule | undefined {
    return [...this.#rules].find(
      ({ scope, hits, ...each }) => each.api === api && hits < (scope.times ?? Infinity) && matchesScope(scope, sender),
    );
  }

  #hold({ held }: Rule, delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const release = (): void => {
        timer.cancel();
        held.delete(release);
        resolve();
      };
      const timer = this.timers.after(delayMs, release);
      held.add(release);
    });
  }

  #remember({ closed, close }: ClientRequest, sender: Sender): void {
    const known = this.#connections.get(closed);
    if (known !== undefined) {
      for (const kind of ['topics', 'groups'] as const)
        for (const name of sender[kind]) if (known[kind].size < NAMES_MAX) known[kind].add(name);
    } else if (!closed.aborted) {
      this.#connections.set(closed, { ...sender, close });
      closed.addEventListener('abort', () => this.#connections.delete(closed));
    }
  }
}

/** Undefined for a frame without a request header, such as the SASL messages that follow SaslHandshake version 0. */
function headerOf(reader: ByteReader): ReturnType<typeof readRequestHeader> | undefined {
  try {
    return readRequestHeader(reader);
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}
