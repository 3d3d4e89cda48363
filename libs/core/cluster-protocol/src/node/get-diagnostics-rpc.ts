import { NodeGetDiagnosticsRequestSchema, NodeGetDiagnosticsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';

/** The configuration, metrics and recent warnings of a node. `GetDiagnosticsResponse` in node.proto describes the fields. */
export interface NodeDiagnostics {
  readonly configs: readonly { readonly key: string; readonly value?: string | undefined; readonly origin: string }[];
  readonly metrics: string;
  readonly omittedMetrics: readonly string[];
  readonly warnings: readonly {
    readonly timeMs: number;
    readonly level: string;
    readonly message: string;
    readonly facts: string;
    readonly occurrence: number;
  }[];
}

/** Returns what a debug bundle contains about one node. */
export const getDiagnosticsRpc = defineRpc(
  'node.v1.NodeService/GetDiagnostics',
  { schema: NodeGetDiagnosticsRequestSchema, toWire: (): object => ({}), fromWire: (): object => ({}) },
  {
    schema: NodeGetDiagnosticsResponseSchema,
    toWire: ({ configs, metrics, omittedMetrics, warnings }: NodeDiagnostics) => ({
      configs: configs.map(({ key, value, origin }) => ({ key, origin, ...(value !== undefined && { value }) })),
      metrics,
      omittedMetrics: [...omittedMetrics],
      warnings: warnings.map((line) => ({ ...line, timeMs: BigInt(line.timeMs), occurrence: BigInt(line.occurrence) })),
    }),
    fromWire: ({ configs, metrics, omittedMetrics, warnings }): NodeDiagnostics => ({
      configs: configs.map(({ key, value, origin }) => ({ key, value, origin })),
      metrics,
      omittedMetrics,
      warnings: warnings.map(({ timeMs, level, message, facts, occurrence }) => ({
        timeMs: Number(timeMs),
        level,
        message,
        facts,
        occurrence: Number(occurrence),
      })),
    }),
  },
);
