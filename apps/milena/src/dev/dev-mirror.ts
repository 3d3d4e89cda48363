import { CommandFailure, type GatewayOptions } from '@milena/cli-runtime';
import { kafkaErrorOf, withGateway } from '@milena/cli-runtime/gateway';
import { MirrorLink_State as State, MirrorService } from '@milena/proto/admin/mirror';
import { linkSettings, TESTED_CALL } from '../commands/mirror/link-settings';
import { printWarnings } from '../commands/print-warnings';
import { DEV_LINK, type DevOptions } from './dev-options';

/** Whether a finding of the preflight check says that the copy is incomplete. */
const isAboutCopy = ({ code }: { readonly code: string }): boolean => /^(TOPIC|SCHEMAS)_/.test(code);

/** Creates the link in a ready cluster, and returns a description for the banner. */
type StartMirror = (gateway: Pick<GatewayOptions, 'adminServer' | 'commandConfig'>) => Promise<string>;

/** Checks the options of `--mirror` and reads their files, so that a mistake is reported before a cluster is created. */
export function prepareMirror(options: DevOptions): StartMirror {
  const { mirror: source, topics, since, sourceConfig } = options;
  if (source === undefined)
    throw new CommandFailure(2, '--topics, --since and --source-config apply only with --mirror <host:port>');
  if (topics === undefined)
    throw new CommandFailure(2, "--mirror needs --topics; to mirror all topics, use --topics '.*'");
  if (options.gateways === 0) throw new CommandFailure(2, '--mirror needs an admin gateway; remove --gateways 0');
  const settings = linkSettings({ source, sourceConfig, topics, since: since ?? 0 }, undefined);
  const request = { name: `mirrorLinks/${DEV_LINK}`, settings };
  return (address) =>
    withGateway(address, async (gateway) => {
      const client = gateway.client(MirrorService);
      const { mirrorLinks } = await client.listMirrorLinks({});
      const state = mirrorLinks.find(({ name }) => name === request.name)?.state;
      if (state === State.PROMOTED || state === State.FAILED_OVER)
        return `link ${DEV_LINK} has ended, and its topics are writable; to mirror them again, use another --data`;
      const exists = state !== undefined;
      try {
        if (exists) printWarnings((await client.updateMirrorLink(request, TESTED_CALL)).warnings);
        else {
          // A development cluster never replaces its source, so no finding blocks it.
          const { findings } = await client.createMirrorLink({ ...request, validateOnly: true }, TESTED_CALL);
          const accept = findings.map(({ code }) => code);
          const { warnings } = await client.createMirrorLink({ ...request, accept }, TESTED_CALL);
          printWarnings([...warnings, ...findings.filter(isAboutCopy).map(({ message }) => message)]);
        }
      } catch (error) {
        // The copy from an earlier run is useful without its source, for example on a laptop that is offline.
        if (!exists || kafkaErrorOf(error) !== 'INVALID_REQUEST') throw error;
        printWarnings([`link ${DEV_LINK} keeps its earlier settings: ${(error as Error).message}`]);
        return `link ${DEV_LINK}, with the settings of an earlier run`;
      }
      const from = since === undefined ? '' : `, from ${new Date(since).toISOString()} on`;
      return `${topics.join(', ')} of ${source}${from} (read-only)`;
    });
}
