import { CommandFailure, dataText, type GatewayOptions, type OutputFormat } from '@milena/cli-runtime';
import { kafkaErrorOf, messageJson, withGateway, type GatewayClient } from '@milena/cli-runtime/gateway';
import {
  ClusterHealth_Status,
  ClusterHealthSchema,
  ClusterService,
  type ClusterHealth,
} from '@milena/proto/admin/cluster';
import { exitOnClosedPipe } from '../../closed-pipe';

export interface HealthOptions extends GatewayOptions {
  readonly watch?: boolean;
}

/** The exit codes of a completed check. They differ from those of a failed command, so that scripts can tell them apart. */
const EXIT_CODES = { healthy: 0, degraded: 4, unavailable: 5 };

/** `milena cluster health`. */
export function clusterHealth(options: HealthOptions): Promise<void> {
  return withGateway(options, (gateway) =>
    (options.watch === true ? watch : checkOnce)(gateway, options.output).catch((error: unknown) => {
      if (kafkaErrorOf(error) !== 'BROKER_NOT_AVAILABLE') throw error;
      // A gateway without metadata can neither authenticate nor authorize, so it cannot return a report.
      const next = 'if this lasts, check with milena quorum describe that a majority of controllers is running';
      throw new CommandFailure(1, `cannot check the cluster: ${(error as { rawMessage: string }).rawMessage}; ${next}`);
    }),
  );
}

async function checkOnce(gateway: GatewayClient, output: OutputFormat): Promise<void> {
  const { health } = await gateway.client(ClusterService).getClusterHealth({});
  if (health === undefined) throw new CommandFailure(1, 'the admin gateway returned no health report');
  process.stdout.write(await reportText(health, output));
  process.exitCode = EXIT_CODES[statusOf(health)];
}

async function watch(gateway: GatewayClient, output: OutputFormat): Promise<void> {
  exitOnClosedPipe();
  for await (const { health } of gateway.client(ClusterService).watchClusterHealth({})) {
    if (health === undefined) continue;
    const text = await reportText(health, output);
    if (output === 'table') process.stdout.write(`${new Date().toISOString()} ${text}\n`);
    else process.stdout.write(output === 'yaml' ? `---\n${text}` : text);
  }
}

function statusOf({ status }: ClusterHealth): keyof typeof EXIT_CODES {
  if (status === ClusterHealth_Status.HEALTHY) return 'healthy';
  return status === ClusterHealth_Status.DEGRADED ? 'degraded' : 'unavailable';
}

async function reportText(health: ClusterHealth, output: OutputFormat): Promise<string> {
  if (output !== 'table') return dataText(output, messageJson(ClusterHealthSchema, health));
  const causedBy = (code: string) => health.findings.filter(({ cause }) => cause === code);
  const paragraphs = causedBy('').map(({ code, problem, action }, index) => {
    const consequences = causedBy(code).map((each) => `   - ${each.problem}\n     ${each.action}\n`);
    const results = consequences.length === 0 ? '' : `\n   As a result:\n${consequences.join('')}`;
    return `\n${index + 1}. ${problem}\n   ${action}\n${results}`;
  });
  return `The cluster is ${statusOf(health)}.\n${paragraphs.join('')}`;
}
