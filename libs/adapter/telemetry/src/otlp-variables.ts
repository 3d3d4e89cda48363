import type { OtelReader } from './otel-reader';

const PROTOCOLS = ['grpc', 'http/protobuf', 'http/json'] as const;
const TLS_FILES = ['CERTIFICATE', 'CLIENT_CERTIFICATE', 'CLIENT_KEY'] as const;

/** The settings of the OTLP exporter. It reads the headers, the TLS files and INSECURE itself. */
export interface OtlpVariables {
  readonly protocol: (typeof PROTOCOLS)[number];
  /** For gRPC, it may lack a scheme. */
  readonly url: string;
  readonly compression: 'gzip' | 'none' | undefined;
  readonly timeoutMillis: number | undefined;
  /** The path of each configured file, and the variable that names it. */
  readonly tlsFiles: Partial<Record<(typeof TLS_FILES)[number], { readonly name: string; readonly path: string }>>;
}

/** The variables of an option, in the order of their precedence. */
const namesOf = (option: string) => [`OTEL_EXPORTER_OTLP_TRACES_${option}`, `OTEL_EXPORTER_OTLP_${option}`] as const;

/** The name of the variable that sets an option of the exporter, if one does. */
export function otlpVariableOf(reader: OtelReader, option: string): string | undefined {
  return namesOf(option).find((name) => reader.text(name) !== undefined);
}

/** Reads `OTEL_EXPORTER_OTLP_*`. Returns undefined for an invalid endpoint: the default one may be another's collector. */
export function otlpVariables(reader: OtelReader): OtlpVariables | undefined {
  const first = <Value>(option: string, read: (name: string) => Value | undefined): Value | undefined =>
    namesOf(option)
      .map(read)
      .find((value) => value !== undefined);
  const protocol = first('PROTOCOL', (name) => reader.oneOf(name, PROTOCOLS)) ?? 'http/protobuf';
  const compression = first('COMPRESSION', (name) => reader.oneOf(name, ['gzip', 'none'] as const));
  const timeoutMillis = first('TIMEOUT', (name) => reader.timeoutMs(name));
  for (const name of namesOf('INSECURE')) reader.isTrue(name);
  for (const name of namesOf('HEADERS')) reader.checkPairs(name, /^[^=;]+=[^;]+$/, 'it is not sent as written');
  const tlsFiles: OtlpVariables['tlsFiles'] = {};
  for (const file of TLS_FILES) {
    const name = otlpVariableOf(reader, file);
    if (name !== undefined) tlsFiles[file] = { name, path: reader.text(name) ?? '' };
  }
  const name = otlpVariableOf(reader, 'ENDPOINT');
  const text = name && reader.text(name);
  const url =
    protocol === 'grpc'
      ? grpcTarget(text ?? 'http://localhost:4317')
      : httpUrl(text ?? 'http://localhost:4318', { isBase: name !== namesOf('ENDPOINT')[0] });
  if (url !== undefined) return { protocol, url, compression, timeoutMillis, tlsFiles };
  const forms = `${protocol === 'grpc' ? 'HOST:PORT or ' : ''}a URL that begins with http:// or https://`;
  reader.problems.push(`${name} must be ${forms}; tracing is disabled`);
  return undefined;
}

function httpUrl(text: string, { isBase }: { readonly isBase: boolean }): string | undefined {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return undefined;
  const url = new URL(text);
  if (isBase) url.pathname = `${url.pathname.replace(/\/$/, '')}/v1/traces`;
  return url.href;
}

function grpcTarget(text: string): string | undefined {
  // The exporter does not know gRPC's `dns:///`, which is the default, and knows other schemes only in lower case.
  const target = text.replace(/^dns:\/\/\//i, '').replace(/^\w+:\/\//, (scheme) => scheme.toLowerCase());
  const url = target.includes('://') ? target : `https://${target}`;
  return /^(https?|unix):/.test(url) && URL.canParse(url) ? target : undefined;
}
