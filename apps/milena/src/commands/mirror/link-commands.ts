import { equals, create } from '@bufbuild/protobuf';
import { CommandFailure, dataText, idIn, type GatewayOptions } from '@milena/cli-runtime';
import { messageJson, printMessage } from '@milena/cli-runtime/gateway';
import { shellWord } from '@milena/model';
import {
  CreateMirrorLinkResponseSchema,
  DeleteMirrorLinkResponseSchema,
  MirrorSettingsSchema,
  UpdateMirrorLinkResponseSchema,
  type CreateMirrorLinkResponse,
} from '@milena/proto/admin/mirror';
import { printWarnings } from '../print-warnings';
import type { LinkOptions } from './link-options';
import { linkSettings, TESTED_CALL } from './link-settings';
import { withScope } from './mirror-scope';
import { counted, linesText, linkText } from './mirror-text';
import { reportFindings } from './report-findings';

/** The number of selected topics that `create` names. Its dry run names all that the gateway returns. */
const NAMED_MAX = 10;

interface ChangeOptions extends GatewayOptions {
  readonly dryRun: boolean;
}

interface CreateOptions extends ChangeOptions, LinkOptions {
  readonly accept: string[];
}

/** `milena mirror create`. */
export async function createLink(link: string, options: CreateOptions): Promise<void> {
  const { output, dryRun, accept } = options;
  const settings = linkSettings(options, undefined);
  const response = await withScope(link, options, ({ client, name }) =>
    client.createMirrorLink({ name, settings, accept, validateOnly: dryRun }, TESTED_CALL),
  );
  process.stdout.write(
    output === 'table'
      ? createdText(link, response, dryRun)
      : await dataText(output, messageJson(CreateMirrorLinkResponseSchema, response)),
  );
  printWarnings(response.warnings);
  reportFindings(response.findings);
}

function createdText(link: string, response: CreateMirrorLinkResponse, dryRun: boolean): string {
  const { mirrorLink, selectedTopics, selectedTopicCount: count } = response;
  const named = (dryRun ? selectedTopics : selectedTopics.slice(0, NAMED_MAX)).map((each) => idIn('topics', each));
  return linesText([
    `${dryRun ? 'Would create' : 'Created'} link ${link} to cluster ${mirrorLink?.sourceClusterId}. It selects ${counted(count, 'topic')}.`,
    ...named.map((topic) => `  ${topic}`),
    ...(count > named.length ? [`  and ${count - named.length} more`] : []),
    ...(dryRun ? [] : [`To see the lag, run: milena mirror describe ${shellWord(link)}`]),
  ]);
}

/** `milena mirror update`. */
export async function updateLink(link: string, options: ChangeOptions & LinkOptions): Promise<void> {
  const response = await withScope(link, options, async ({ client, name }) => {
    const { mirrorLink: current } = await client.getMirrorLink({ name });
    const settings = linkSettings(options, current?.settings);
    if (equals(MirrorSettingsSchema, settings, create(MirrorSettingsSchema)))
      throw new CommandFailure(2, 'nothing to change; see --help for the settings of a link');
    // The settings were completed from `current`, so they must not overwrite a change that was made since.
    return client.updateMirrorLink(
      { name, settings, version: current?.version, validateOnly: options.dryRun },
      TESTED_CALL,
    );
  });
  if (options.output !== 'table') await printMessage(options.output, UpdateMirrorLinkResponseSchema, response);
  else if (response.mirrorLink !== undefined)
    process.stdout.write(
      `${options.dryRun ? 'Would update' : 'Updated'} link ${link}.\n${linkText(response.mirrorLink)}`,
    );
  printWarnings(response.warnings);
}

/** `milena mirror delete`. */
export async function deleteLink(link: string, options: ChangeOptions): Promise<void> {
  const { output, dryRun } = options;
  const response = await withScope(link, options, ({ client, name }) =>
    client.deleteMirrorLink({ name, validateOnly: dryRun }),
  );
  if (output !== 'table') return await printMessage(output, DeleteMirrorLinkResponseSchema, response);
  process.stdout.write(`${dryRun ? 'Would delete' : 'Deleted'} link ${link}. Its topics remain.\n`);
}
