import {
  RESPONSE_ITEM_SOURCES,
  errorResponseOf,
  type Api,
  type RequestOf,
  type ResponseInputOf,
} from '@milena/kafka-protocol';
import { ZERO_UUID, type ErrorName, type Uuid } from '@milena/model';
import type { Operation } from '@milena/security';
import type { NodeRequestContext } from '../api-handler';
import { CloseConnection } from '../close-connection';
import { mapInSlices } from '../map-in-slices';

type HandlerResult<A extends Api> = Promise<ResponseInputOf<A> | undefined>;
type Lists = Readonly<Record<string, readonly unknown[] | null>>;
type ItemOf<List> = List extends readonly (infer Item)[] ? Item : never;

const SHORT_LIST_MAX = 1000;

/**
 * Authorization middleware around a handler (`next`). It can deny the request, pass on part of it, or filter the
 * response.
 */
export type Guard<A extends Api = Api> = (
  request: RequestOf<A>,
  context: NodeRequestContext,
  next: (request: RequestOf<A>) => HandlerResult<A>,
) => HandlerResult<A>;

/** An authorization check. Returns undefined if the operation is allowed, otherwise the error. */
export type Check<Request> = (requested: Request, context: NodeRequestContext) => ErrorName | undefined;

/**
 * The ACL rule of one API: its guards, in the order in which they run. An API without guards is open to every
 * principal.
 */
export class Permission<A extends Api> {
  readonly guards: Guard[] = [];
  isChange = false;

  constructor(readonly api: A) {}

  /** Marks the API as an administrative change, which is audited. */
  changes(): this {
    this.isChange = true;
    return this;
  }

  by(guard: Guard<A>): this {
    this.guards.push(guard as unknown as Guard);
    return this;
  }

  /** Adds a check that allows or denies the entire request. */
  needs(check: Check<RequestOf<A>>): this {
    return this.by(async (request, context, next) => {
      const error = check(request, context);
      return error === undefined ? next(request) : this.#errorResponse(request, context, error);
    });
  }

  /** Adds a check for each item of one list in the request. Denied items get an error; the rest go to the handler. */
  each<List extends keyof RequestOf<A> & string>(
    list: List,
    check: (
      item: ItemOf<RequestOf<A>[List]>,
      context: NodeRequestContext,
      request: RequestOf<A>,
    ) => ErrorName | undefined,
  ): this {
    const responded = Object.keys(RESPONSE_ITEM_SOURCES[this.api.name] ?? {}).filter(
      (name) => name in this.api.response,
    );
    return this.by(async (request, context, next) => {
      const items = ((request as Lists)[list] ?? []) as readonly ItemOf<RequestOf<A>[List]>[];
      const errorOf = (item: (typeof items)[number]) => check(item, context, request);
      // A short list is checked without an await, so that the dispatcher counts the handler's time for the request quota.
      const errors = items.length <= SHORT_LIST_MAX ? items.map(errorOf) : await mapInSlices(context, items, errorOf);
      if (errors.every((error) => error === undefined)) return next(request);
      const itemsWith = (error?: ErrorName) => items.filter((_, index) => errors[index] === error);
      const response = await next({ ...request, [list]: itemsWith() });
      const denials = [...new Set(errors)].flatMap((error) =>
        error ? inChunks(itemsWith(error)).map((denied) => ({ error, denied })) : [],
      );
      const rejections = await mapInSlices(context, denials, ({ error, denied }) =>
        this.#errorResponse({ ...request, [list]: denied }, context, error),
      );
      const joined = responded.map((name) => [
        name,
        ([] as unknown[]).concat(...[response, ...rejections].map((each) => (each as Lists)[name] ?? [])),
      ]);
      return { ...response, ...Object.fromEntries(joined) } as ResponseInputOf<A>;
    });
  }

  /** Adds a filter that removes from the response what the caller may not see. */
  filtersResponse(
    shown: (
      response: ResponseInputOf<A>,
      context: NodeRequestContext,
      request: RequestOf<A>,
    ) => Partial<ResponseInputOf<A>> | Promise<Partial<ResponseInputOf<A>>>,
  ): this {
    return this.by(async (request, context, next) => {
      const response = await next(request);
      return response && { ...response, ...(await shown(response, context, request)) };
    });
  }

  #errorResponse(request: RequestOf<A>, { apiVersion }: NodeRequestContext, error: ErrorName): ResponseInputOf<A> {
    if (request['acks'] === 0) throw new CloseConnection(`request with acks=0 was denied: ${error}`);
    return errorResponseOf(this.api, apiVersion, request, error);
  }
}

/** Splits a list into short lists. */
function inChunks<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  const length = Math.ceil(items.length / SHORT_LIST_MAX);
  return Array.from({ length }, (_, index) => items.slice(index * SHORT_LIST_MAX, (index + 1) * SHORT_LIST_MAX));
}

/** The ACL rule of any API, as stored in the permission tables. */
export type AnyPermission = Pick<Permission<Api>, 'guards' | 'isChange'> & { readonly api: { readonly key: number } };

/** Starts building the ACL rule of an API. */
export const to = <A extends Api>(api: A): Permission<A> => new Permission(api);

/** The forms in which requests and responses refer to a topic. */
export type TopicItem =
  string | ({ readonly [Field in 'name' | 'topic' | 'topicName']?: string | null } & { readonly topicId?: Uuid });

/** The name of the topic that an item refers to; undefined for an unknown topic id. */
export function topicOf(item: TopicItem, { broker }: NodeRequestContext): string | undefined {
  if (typeof item === 'string') return item;
  const { topicId = ZERO_UUID, name, topic: called = name, topicName = called } = item;
  return topicName || topicId === ZERO_UUID ? (topicName ?? '') : broker.image().topicById(topicId)?.name;
}

/**
 * Checks an operation on a topic. An unknown topic id is rejected here, because it could become known before the
 * handler or the controller resolves it, and would then bypass the ACLs.
 */
export const topic =
  (operation: Operation): Check<TopicItem> =>
  (item, context) => {
    const name = topicOf(item, context);
    return name === undefined ? 'UNKNOWN_TOPIC_ID' : context.access.denial(operation, 'TOPIC', name);
  };

/** Whether the caller may describe a topic, and so may see it in a response. */
export const mayDescribeTopic = (item: TopicItem, context: NodeRequestContext): boolean =>
  context.access.may('DESCRIBE', 'TOPIC', topicOf(item, context) ?? '');

/** Checks an operation on a group, given as a group id or as an object with one. */
export const group =
  (operation: Operation): Check<string | { readonly groupId: string | null }> =>
  (item, { access }) =>
    access.denial(operation, 'GROUP', (typeof item === 'string' ? item : item.groupId) ?? '');

/** Checks an operation on the cluster resource, regardless of the request's content. */
export const cluster =
  (operation: Operation): Check<unknown> =>
  (_, { access }) =>
    access.denial(operation, 'CLUSTER');

/** Allows a caller who may perform `operation` on the cluster resource; applies `check` to every other caller. */
export const clusterOr =
  <Request>(operation: Operation, check: Check<Request>): Check<Request> =>
  (requested, context) =>
    context.access.may(operation, 'CLUSTER') ? undefined : check(requested, context);
