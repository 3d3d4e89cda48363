import { clusterCommand, type MilenaCommand, resourceIds } from '@milena/cli-runtime';
import type { ClusterOptions } from '@milena/cli-runtime/kafka';
import type { FeatureChangeOptions } from './feature-commands';

/** `milena features`. */
export function addFeatures(program: MilenaCommand): void {
  const features = program.command('features').description('Manage feature levels, such as metadata.version');
  const commands = () => import('./feature-commands.js');
  clusterCommand(features, 'describe', 'Show the finalized and supported feature levels')
    .example('Show the feature levels', 'milena features describe')
    .action(async (options: ClusterOptions) => (await commands()).describeFeatures(options));
  clusterCommand(features, 'upgrade', 'Upgrade feature levels atomically')
    .example('Enable share groups', 'milena features upgrade share.version=1')
    .argument('<feature=level...>', 'Features and their new levels', resourceIds('features'))
    .option('--dry-run', 'Validate the change without applying it')
    .action(async (words: string[], options: FeatureChangeOptions) =>
      (await commands()).changeFeatures('upgrade', words, options),
    );
  clusterCommand(features, 'downgrade', 'Downgrade feature levels atomically')
    .example('Check whether a downgrade is possible', 'milena features downgrade share.version=0 --dry-run')
    .argument(
      '<feature=level...>',
      'Features and their new levels; level 0 disables a feature',
      resourceIds('features'),
    )
    .option('--unsafe', 'Allow a downgrade that loses metadata')
    .option('--dry-run', 'Validate the change without applying it')
    .action(async (words: string[], options: FeatureChangeOptions) =>
      (await commands()).changeFeatures('downgrade', words, options),
    );
}
