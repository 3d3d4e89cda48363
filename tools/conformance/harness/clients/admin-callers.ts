// Calls the admin API with grpcurl, `buf curl` or JSON over HTTP. Each caller takes a method (`TopicService/GetTopic`)
// and a JSON request, and returns the JSON response or throws an AdminError with code and reason.
import { join } from 'node:path';
import { root } from '../cluster.ts';
import { grpcurl } from '../prerequisites.ts';
import { run } from '../process.ts';
import { clientCredentials, fetchFrom } from '../secured/client-security.ts';
import type { AdminCall } from './admin-messages.ts';

export const adminPackage = 'milena.admin.v1';
const buf = join(root, 'node_modules', '.bin', 'buf');

/** A failed admin call. `details` is the tool's complete output. */
export class AdminError extends Error {
  readonly code: string;
  readonly details: string;

  constructor(method: string, code: string, details: string) {
    super(`${method}: ${code}: ${details}`);
    this.code = code;
    this.details = details;
  }
}

/** An error of the Connect protocol. */
interface ConnectFailure {
  code?: string;
  details?: { type: string; value: string }[];
}

/** Normalizes `NotFound` and `not_found` to NOT_FOUND. */
const codeName = (text: string) => text.replace(/([a-z])([A-Z])/g, '$1_$2').toUpperCase();

/**
 * Formats a Connect protocol error with its details. They are base64 protobuf, whose strings are readable once decoded.
 */
function detailsOf(failure: ConnectFailure) {
  const details = (failure.details ?? []).map(({ type, value }) => `${type} ${Buffer.from(value, 'base64')}`);
  return [JSON.stringify(failure), ...details].join('\n');
}

/** The options with which grpcurl and `buf curl` trust and authenticate to a secured cluster; else undefined. */
function securityOptions() {
  const credentials = clientCredentials();
  return credentials && ['--cacert', credentials.caFile, '-H', `authorization: ${credentials.authorization}`];
}

/** The options with which grpcurl connects to the cluster. */
export const grpcurlSecurity = () => securityOptions() ?? ['-plaintext'];

/** Runs grpcurl with the cluster's security settings. */
export function runGrpcurl(...args: string[]) {
  return run(grpcurl(), [...grpcurlSecurity(), '-max-time', '20', ...args], { anyExit: true, timeoutMs: 30_000 });
}

/** Runs `buf curl` against `address/path`, with the cluster's security settings. */
export function runBufCurl(address: string, path: string, ...args: string[]) {
  const security = securityOptions();
  const target =
    security === undefined
      ? ['--http2-prior-knowledge', `http://${address}/${path}`]
      : [...security, `https://${address}/${path}`];
  return run(buf, ['curl', '--protocol', 'grpc', ...args, ...target], { anyExit: true, timeoutMs: 30_000 });
}

function viaGrpcurl({ grpc, headers = [] }: { grpc: string; headers?: string[] }): AdminCall {
  return async (method, request) => {
    const extra = headers.flatMap((header) => ['-H', header]);
    const args = [...extra, '-d', JSON.stringify(request), grpc, `${adminPackage}.${method}`];
    const { code, stdout, stderr } = await runGrpcurl(...args);
    if (code === 0) return JSON.parse(stdout);
    throw new AdminError(method, codeName(/Code: (\w+)/.exec(stderr)?.[1] ?? `exit ${code}`), stderr);
  };
}

function viaBufCurl({ grpc }: { grpc: string }): AdminCall {
  return async (method, request) => {
    const args = ['-d', JSON.stringify(request)];
    const { code, stdout, stderr } = await runBufCurl(grpc, `${adminPackage}.${method}`, ...args);
    if (code === 0) return JSON.parse(stdout);
    if (!stderr.trimStart().startsWith('{')) throw new AdminError(method, `exit ${code}`, stderr);
    const failure: { code: string } & Parameters<typeof detailsOf>[0] = JSON.parse(stderr);
    throw new AdminError(method, codeName(failure.code), detailsOf(failure));
  };
}

function viaHttp({ http }: { http: string }): AdminCall {
  return async (method, request) => {
    const response = await fetchFrom(http, `/${adminPackage}.${method}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(request),
      signal: AbortSignal.timeout(20_000),
    });
    const body = await response.text();
    if (response.ok) return JSON.parse(body);
    const failure: ConnectFailure = JSON.parse(body);
    throw new AdminError(method, codeName(failure.code ?? `${response.status}`), detailsOf(failure));
  };
}

/** Ways to call the admin API, by name; each takes `{grpc, http}` addresses. */
export const adminCallers = { grpcurl: viaGrpcurl, 'buf curl': viaBufCurl, 'JSON over HTTP': viaHttp };
