import {
  decideConfig,
  decideDeletion,
  decideMode,
  decideRegistration,
  filterVersions,
  registryFailure,
  registrySuccess,
  settingsOf,
  subjectNameError,
  type Decision,
  type RegistryResult,
  type SchemaState,
  type SubjectVersion,
} from '@milena/schemas';
import { denial, type RegistryCall } from './registry-call';
import type { Handler, RegistryContext } from './registry-context';
import type { ChangeRequest, SettingsChange } from './registry-operations';
import { SchemaCandidate } from './schema-candidate';

export const registerSchema: Handler<'registerSchema'> = (context, request, call) => {
  const { subject, validateOnly } = request;
  const candidate = new SchemaCandidate(context, call, request);
  return (
    denial(call, 'WRITE', subject) ??
    context.store.write(call, {
      subject,
      validateOnly,
      decide(state) {
        const matches = candidate.matches(state, request.id);
        if (!matches.ok) return matches;
        const decided = decideRegistration(state, {
          ...matches.value,
          subject,
          metadata: request.schema.metadata,
          origin: { guid: request.schema.guid, text: request.schema.text },
          id: request.id,
          version: request.version,
        });
        const { level, mode } = settingsOf(state, subject, context.defaultLevel);
        if (!decided.ok || !decided.value.result.isNew || mode === 'IMPORT') return decided;
        const live = filterVersions(state.subjects.get(subject) ?? [], 'exclude');
        const verdict = candidate.verdict(state, level, live);
        if (!verdict.ok) return verdict;
        const { reasons, warnings } = verdict.value;
        if (reasons.length === 0)
          return registrySuccess({ ...decided.value, result: { ...decided.value.result, warnings } });
        return registryFailure(
          'INCOMPATIBLE_SCHEMA',
          `Schema being registered is incompatible with an earlier schema for subject "${subject}" ` +
            `at compatibility level ${level}, details: ${reasons.join('; ')}`,
        );
      },
      describe: ({ version, id }) => ({ subject, version, id }),
    })
  );
};

export const deleteVersions: Handler<'deleteVersions'> = async ({ store }, request, call) => {
  const { subject, version, permanent, validateOnly } = request;
  const denied = denial(call, 'DELETE', subject);
  if (denied !== undefined) return denied;
  const isVisible = (referrer: string): boolean => call.access.may('DESCRIBE', 'SUBJECT', referrer);
  let covered: readonly SubjectVersion[] | undefined;
  for (;;) {
    const deleted = await store.write(call, {
      subject,
      validateOnly,
      decide: (state) => decideDeletion(state, { ...request, isVisible }),
      describe: ({ versions }) => ({ subject, version: version && versions[0]?.version, permanent }),
    });
    if (!deleted.ok) return deleted;
    covered ??= deleted.value.versions;
    if (deleted.value.isComplete || validateOnly) return registrySuccess(covered);
  }
};

export const updateConfig: Handler<'updateConfig'> = (context, request, call) =>
  denial(call, 'ALTER_CONFIGS', request.subject) ??
  (request.subject === null || request.update === null ? undefined : subjectNameError(request.subject)) ??
  changeSettings(context, request, call, (state) => decideConfig(state, request.subject, request.update));

export const updateMode: Handler<'updateMode'> = (context, request, call) =>
  denial(call, 'ALTER_CONFIGS', request.subject) ??
  (request.mode === 'IMPORT' ? denial(call, 'ALTER_CONFIGS', null) : undefined) ??
  (request.subject === null || request.mode === null ? undefined : subjectNameError(request.subject)) ??
  changeSettings(context, request, call, (state) => decideMode(state, request));

async function changeSettings(
  { store, defaultLevel }: RegistryContext,
  request: ChangeRequest & { readonly subject: string | null },
  call: RegistryCall,
  decide: (state: SchemaState) => RegistryResult<Decision<undefined>>,
): Promise<RegistryResult<SettingsChange>> {
  const { subject, validateOnly } = request;
  const written = await store.write(call, {
    subject,
    validateOnly,
    decide(state) {
      const decided = decide(state);
      return decided.ok
        ? registrySuccess({ ...decided.value, result: settingsOf(state, subject, defaultLevel) })
        : decided;
    },
    describe: () => request,
  });
  if (!written.ok) return written;
  const before = written.value;
  if (validateOnly) return registrySuccess({ before, after: before });
  return store.readCached(call, (state) =>
    registrySuccess({ before, after: settingsOf(state, subject, defaultLevel) }),
  );
}
