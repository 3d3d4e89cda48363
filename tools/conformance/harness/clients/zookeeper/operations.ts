// The ZooKeeper operations, each as `[opcode, request fields, response fields]`.
import { bytes, flag, int, list, long, record, text, type Input, type Field, type Fields } from './fields.ts';

const texts = list(text);
const acl = list(record({ permissions: int, scheme: text, id: text }));
const stat = record({
  czxid: long,
  mzxid: long,
  ctime: long,
  mtime: long,
  version: int,
  cversion: int,
  aversion: int,
  ephemeralOwner: long,
  dataLength: int,
  numChildren: int,
  pzxid: long,
});
const creation = { path: text, data: bytes, acl, flags: int };
const created = { path: text, stat };
const reading = { path: text, watch: flag };
const versioned = { path: text, version: int };
const watches = { zxid: long, data: texts, exist: texts, child: texts };

/** The fields of the response to any operation. Each operation has only some of them. */
export interface ResponseBody {
  path?: string | null;
  stat?: ReturnType<typeof stat.read>;
  data?: Buffer | null;
  acl?: ReturnType<typeof acl.read>;
  children?: (string | null)[] | null;
  token?: Buffer | null;
  total?: number;
  error?: number;
  identities?: { scheme: string | null; user: string | null }[] | null;
  steps?: StepResponse[];
}

/** The response to one operation of a multi, or its `error`. */
export interface StepResponse extends ResponseBody {
  step?: string;
}

/** The fields of a request, by their names in this file. */
export type RequestBody = Readonly<Record<string, unknown>>;

type Operation = [opcode: number, request: Record<string, Field<unknown>>, response: Fields<ResponseBody>];

const single: Record<string, Operation> = {
  create: [1, creation, { path: text }],
  delete: [2, versioned, {}],
  exists: [3, reading, { stat }],
  getData: [4, reading, { data: bytes, stat }],
  setData: [5, { path: text, data: bytes, version: int }, { stat }],
  getACL: [6, { path: text }, { acl, stat }],
  setACL: [7, { path: text, acl, version: int }, { stat }],
  getChildren: [8, reading, { children: texts }],
  sync: [9, { path: text }, { path: text }],
  ping: [11, {}, {}],
  getChildren2: [12, reading, { children: texts, stat }],
  check: [13, versioned, {}],
  raiseSequence: [10_000, { path: text, counter: int }, {}],
  create2: [15, creation, created],
  reconfig: [16, { joining: text, leaving: text, members: text, config: long }, { data: bytes, stat }],
  checkWatches: [17, { path: text, type: int }, {}],
  removeWatches: [18, { path: text, type: int }, {}],
  createContainer: [19, creation, created],
  deleteContainer: [20, { path: text }, {}],
  createTtl: [21, { ...creation, ttl: long }, created],
  auth: [100, { type: int, scheme: text, auth: bytes }, {}],
  setWatches: [101, watches, {}],
  sasl: [102, { token: bytes }, { token: bytes }],
  getEphemerals: [103, { path: text }, { children: texts }],
  getAllChildrenNumber: [104, { path: text }, { total: int }],
  setWatches2: [105, { ...watches, persistent: texts, recursive: texts }, {}],
  addWatch: [106, { path: text, mode: int }, { error: int }],
  whoAmI: [107, {}, { identities: list(record({ scheme: text, user: text })) }],
  closeSession: [-11, {}, {}],
};

const stepHeader = record({ type: int, done: flag, error: int });
const lastStep = { type: -1, done: 1, error: -1 };
const failedStep = -1;
const nameOf = (type: number) => Object.keys(single).find((name) => single[name]![0] === type)!;

/**
 * The operations of a multi: `[name, body]` in the request; `{ step: name, ...response }` or an error in the response.
 */
const steps: Field<StepResponse[], readonly (readonly [string, RequestBody])[]> = {
  write: (wanted) =>
    Buffer.concat([
      ...wanted.flatMap(([name, body]) => [
        stepHeader.write({ type: single[name]![0], done: 0, error: -1 }),
        writeBody(name, body),
      ]),
      stepHeader.write(lastStep),
    ]),
  read(input) {
    const results: StepResponse[] = [];
    for (;;) {
      const { type, done } = stepHeader.read(input);
      if (done === 1) return results;
      if (type === failedStep) results.push({ error: int.read(input) });
      else results.push({ step: nameOf(type), ...record<ResponseBody>(single[nameOf(type)]![2]).read(input) });
    }
  },
};

const operations: Record<string, Operation> = {
  ...single,
  multi: [14, { steps }, { steps }],
  multiRead: [22, { steps }, { steps }],
};
const ownXids: Record<string, number> = { ping: -2, auth: -4, setWatches: -8, setWatches2: -8 };
const anyone = [{ permissions: 31, scheme: 'world', id: 'anyone' }];
/** Default values of request fields. */
const usual = { data: 'x', acl: anyone, flags: 0, version: -1, watch: 0, type: 0, zxid: 0 };

function writeBody(name: string, body: RequestBody) {
  const fields = operations[name]![1];
  const output = Object.entries(usual).filter(([field]) => field in fields);
  return record(fields).write({ ...Object.fromEntries(output), ...body });
}

const requestHeader = record({ xid: int, type: int });

/** A request's bytes without their length. */
export const writeRequest = (name: string, body: RequestBody, xid: number) =>
  Buffer.concat([requestHeader.write({ xid, type: operations[name]![0] }), writeBody(name, body)]);

/** The fixed xid of an operation; undefined if it uses the session's counter. */
export const ownXid = (name: string) => ownXids[name];

/** Reads the body of a successful response. */
export const readResponse = (name: string, input: Input) => record<ResponseBody>(operations[name]![2]).read(input);
