import { claimSchemasTopic } from './claim-schemas-topic';
import type { OptionalStep } from './round';
import { syncAcls } from './sync-acls';
import { syncQuotas } from './sync-quotas';

/** The steps that a link runs on request. */
export const OPTIONAL_STEPS: readonly OptionalStep[] = [
  { name: 'acls', isEnabled: ({ settings }) => settings.mirrorsAcls, run: syncAcls },
  { name: 'quotas', isEnabled: ({ settings }) => settings.mirrorsQuotas, run: syncQuotas },
  { name: 'schemas', isEnabled: ({ settings }) => settings.mirrorsSchemas, run: claimSchemasTopic },
];
