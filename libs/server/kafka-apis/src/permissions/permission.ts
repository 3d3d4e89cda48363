import { ANSWERED_ITEMS, refusalOf, type Api, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { ZERO_UUID, type ErrorName, type Uuid } from '@milena/model';
import type { Operation } from '@milena/security';
import type { NodeRequestContext } from '../api-handler';
import { CloseConnection } from '../close-connection';
import { mapInSlices } from '../map-in-slices';

type Answer<A extends Api> = Promise<ResponseInputOf<A> | undefined>;
type Lists = Readonly<Record<string, readonly unknown[] | null>>;
type ItemOf<List> = List extends readonly (infer Item)[] ? Item : never;

const SHORT_LIST_MAX = 1000;

/** Stands before a handler, which is `next`: refuses a request, hands on a part of it, or shows a part of the answer. */
export type Guard<A extends Api = Api> = (
  request: RequestOf<A>,
  context: NodeRequestContext,
  next: (request: RequestOf<A>) => Answer<A>,
) => Answer<A>;

/** Undefined where something is allowed, else its error. */
export type Check<Asked> = (asked: Asked, context: NodeRequestContext) => ErrorName | undefined;

/** What an API needs: guards in the order in which they are asked. Without any it is for everybody. */
export class Permission<A extends Api> {
  readonly guards: Guard[] = [];
  isChange = false;

  constructor(readonly api: A) {}

  /** It is an administrator's change, and audited. */
  changes(): this {
    this.isChange = true;
    return this;
  }

  by(guard: Guard<A>): this {
    this.guards.push(guard as unknown as Guard);
    return this;
  }

  /** Refuses all of a request or nothing. */
  needs(check: Check<RequestOf<A>>): this {
    return this.by(async (request, context, next) => {
      const error = check(request, context);
      return error === undefined ? next(request) : this.#refusal(request, context, error);
    });
  }

  /** Refuses items of one of its lists, and hands the rest on. */
  each<List extends keyof RequestOf<A> & string>(
    list: List,
    check: (
      item: ItemOf<RequestOf<A>[List]>,
      context: NodeRequestContext,
      request: RequestOf<A>,
    ) => ErrorName | undefined,
  ): this {
    const answered = Object.keys(ANSWERED_ITEMS[this.api.name] ?? {}).filter((name) => name in this.api.response);
    return this.by(async (request, context, next) => {
      const items = ((request as Lists)[list] ?? []) as readonly ItemOf<RequestOf<A>[List]>[];
      const errorOf = (item: (typeof items)[number]) => check(item, context, request);
      // A short list is checked without an await, so that the dispatcher counts the handler's time for the request quota.
      const errors = items.length <= SHORT_LIST_MAX ? items.map(errorOf) : await mapInSlices(context, items, errorOf);
      if (errors.every((error) => error === undefined)) return next(request);
      const part = (error?: ErrorName) => ({ ...request, [list]: items.filter((_, index) => errors[index] === error) });
      const answer = await next(part());
      const refusals = [...new Set(errors)].flatMap((error) =>
        error ? [this.#refusal(part(error), context, error)] : [],
      );
      const joined = answered.map((name) => [
        name,
        ([] as unknown[]).concat(...[answer, ...refusals].map((each) => (each as Lists)[name] ?? [])),
      ]);
      return { ...answer, ...Object.fromEntries(joined) } as ResponseInputOf<A>;
    });
  }

  /** Changes what the caller may not see of an answer. */
  shows(
    shown: (
      answer: ResponseInputOf<A>,
      context: NodeRequestContext,
      request: RequestOf<A>,
    ) => Partial<ResponseInputOf<A>> | Promise<Partial<ResponseInputOf<A>>>,
  ): this {
    return this.by(async (request, context, next) => {
      const answer = await next(request);
      return answer && { ...answer, ...(await shown(answer, context, request)) };
    });
  }

  #refusal(request: RequestOf<A>, { apiVersion }: NodeRequestContext, error: ErrorName): ResponseInputOf<A> {
    if (request['acks'] === 0) throw new CloseConnection(`${error}, and no answer is wanted`);
    return refusalOf(this.api, apiVersion, request, error);
  }
}

/** A line of the table. */
export type AnyPermission = Pick<Permission<Api>, 'guards' | 'isChange'> & { readonly api: { readonly key: number } };

/** Begins the line of an API. */
export const to = <A extends Api>(api: A): Permission<A> => new Permission(api);

/** The ways in which messages name a topic. */
export type TopicItem =
  string | ({ readonly [Field in 'name' | 'topic' | 'topicName']?: string | null } & { readonly topicId?: Uuid });

/** The name of the topic that is meant; undefined for an id that none has. */
export function topicOf(item: TopicItem, { broker }: NodeRequestContext): string | undefined {
  if (typeof item === 'string') return item;
  const { topicId = ZERO_UUID, name, topic: called = name, topicName = called } = item;
  return topicName || topicId === ZERO_UUID ? (topicName ?? '') : broker.image().topicById(topicId)?.name;
}

/** An id that is unknown now is refused here: it may be known by the time that the handler, or the controller, looks. */
export const topic =
  (operation: Operation): Check<TopicItem> =>
  (item, context) => {
    const name = topicOf(item, context);
    return name === undefined ? 'UNKNOWN_TOPIC_ID' : context.access.denial(operation, 'TOPIC', name);
  };

/** Whether a topic may stand in a list. */
export const isSeen = (item: TopicItem, context: NodeRequestContext): boolean =>
  context.access.may('DESCRIBE', 'TOPIC', topicOf(item, context) ?? '');

/** Of a group by its id, or of what names one. */
export const group =
  (operation: Operation): Check<string | { readonly groupId: string | null }> =>
  (item, { access }) =>
    access.denial(operation, 'GROUP', (typeof item === 'string' ? item : item.groupId) ?? '');

/** Of the cluster, whatever is asked. */
export const cluster =
  (operation: Operation): Check<unknown> =>
  (_, { access }) =>
    access.denial(operation, 'CLUSTER');

/** Who may do this with the cluster needs nothing else. */
export const clusterOr =
  <Asked>(operation: Operation, check: Check<Asked>): Check<Asked> =>
  (asked, context) =>
    context.access.may(operation, 'CLUSTER') ? undefined : check(asked, context);
