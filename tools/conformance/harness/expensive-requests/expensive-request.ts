// What the tables of expensive requests consist of.
import type { JsonObject } from '@bufbuild/protobuf';

export interface RequestOptions {
  /** Runs before each try, and is not measured. */
  prepare?: (attempt: number) => unknown;
  tries?: number;
  /** The longest stall, if docs/reference/request-costs.md lists the request as an exception. */
  allowedMs?: number;
}

/** A request whose stall is measured. `request` describes it in the table. */
export interface ExpensiveRequest extends RequestOptions {
  api: string;
  request: string;
  /** Sends the request. `prepared` is the result of `prepare`. */
  send(prepared?: unknown, attempt?: number): Promise<unknown>;
}

export interface AdminRequestOptions extends RequestOptions {
  /** The expected gRPC status codes. Default: OK. */
  code?: number | number[];
}

/** Creates a request to the gateway for a method such as `TopicService/GetTopic`. */
export type ExpensiveAdminRequest = (
  api: string,
  request: string,
  json: JsonObject,
  options?: AdminRequestOptions,
) => ExpensiveRequest;
