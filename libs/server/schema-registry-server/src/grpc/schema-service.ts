import { invalidField, resourceId, type AdminCaller, type AdminHandlers } from '@milena/admin-api';
import { success } from '@milena/model';
import { CompatibilityLevel, SubjectMode, type SchemaService } from '@milena/proto/admin/schema';
import { COMPATIBILITY_LEVELS, REGISTRY_MODES, type StoredSchema } from '@milena/schemas';
import type { RegistryOperations } from '../operations/registry-operations';
import { listHandlers } from './schema-lists';
import { configMessage, requestedSchema, schemaMessage, versionMessage } from './schema-messages';

/** The most versions in a response of GetSchema. Thousands of subjects may share a schema such as `"string"`. */
const USAGES_MAX = 100;

/** A handler for each method of SchemaService. A handler gets only requests that have passed their rules. */
export type SchemaHandlers = AdminHandlers<typeof SchemaService, AdminCaller>;

/** Maps the methods of SchemaService to the registry's operations, which authorize and audit them. */
export function schemaHandlers(operations: RegistryOperations): SchemaHandlers {
  return {
    ...listHandlers(operations),
    ...readHandlers(operations),
    ...changeHandlers(operations),
    ...configHandlers(operations),
  };
}

function readHandlers(
  operations: RegistryOperations,
): Pick<SchemaHandlers, 'getSubjectVersion' | 'getSchema' | 'findSchema' | 'checkCompatibility'> {
  async function withImports(schema: StoredSchema, includeImports: boolean, caller: AdminCaller) {
    const imports = includeImports ? await operations.getImports({ schema }, caller) : success([]);
    return imports.ok ? success({ schema: schemaMessage(schema), imports: [...imports.value] }) : imports;
  }
  return {
    async getSubjectVersion({ name, version, showDeleted, includeImports }, caller) {
      const request = { subject: resourceId(name), version: version ?? 'latest', includeDeleted: showDeleted } as const;
      const found = await operations.getVersion(request, caller);
      if (!found.ok) return found;
      const content = await withImports(found.value.schema, includeImports, caller);
      return content.ok ? success({ version: versionMessage(found.value), ...content.value }) : content;
    },
    async getSchema({ schemaId, schemaGuid, includeImports }, caller) {
      if ((schemaId === undefined) === (schemaGuid === ''))
        return invalidField('schema_id', 'exactly one of schema_id and schema_guid is required');
      const schema = await operations.getSchema({ id: schemaId ?? schemaGuid }, caller);
      if (!schema.ok) return schema;
      const { id } = schema.value;
      const content = await withImports(schema.value, includeImports, caller);
      if (!content.ok) return content;
      // Cached, so that records can be decoded while the schemas topic has no leader.
      const versions = await operations.listVersionsOfSchema({ id, includeDeleted: true, cached: true }, caller);
      if (!versions.ok) return versions;
      return success({ ...content.value, versions: versions.value.slice(0, USAGES_MAX).map(versionMessage) });
    },
    async findSchema(request, caller) {
      const { normalize, showDeleted: includeDeleted } = request;
      const found = await operations.findSchema({ ...requestedSchema(request), normalize, includeDeleted }, caller);
      return found.ok ? success({ version: versionMessage(found.value) }) : found;
    },
    async checkCompatibility(request, caller) {
      const { version } = request;
      const verdict = await operations.checkCompatibility(
        { ...requestedSchema(request), normalize: false, version },
        caller,
      );
      if (!verdict.ok) return verdict;
      const { level, reasons, warnings } = verdict.value;
      return success({
        compatible: reasons.length === 0,
        reasons: [...reasons],
        warnings: [...warnings],
        compatibilityLevel: CompatibilityLevel[level],
      });
    },
  };
}

function changeHandlers(operations: RegistryOperations): Pick<SchemaHandlers, 'registerSchema' | 'deleteSubject'> {
  return {
    async registerSchema(request, caller) {
      const { normalize, schemaId, version, validateOnly } = request;
      const registration = { ...requestedSchema(request), normalize, id: schemaId, version, validateOnly };
      const registered = await operations.registerSchema(registration, caller);
      if (!registered.ok) return registered;
      const { id, content, isNew, warnings = [] } = registered.value;
      const schema = { id, type: content.type };
      return success({
        version: versionMessage({ ...registered.value, schema, deleted: false }),
        created: isNew,
        warnings: [...warnings],
      });
    },
    async deleteSubject({ name, version, permanent, validateOnly }, caller) {
      const deleted = await operations.deleteVersions(
        { subject: resourceId(name), version, permanent, validateOnly },
        caller,
      );
      return deleted.ok ? success({ versions: deleted.value.map(versionMessage) }) : deleted;
    },
  };
}

function configHandlers(
  operations: RegistryOperations,
): Pick<SchemaHandlers, 'getSubjectConfig' | 'updateSubjectConfig'> {
  const subjectIn = (name: string): string | null => (name === '' ? null : resourceId(name));
  return {
    async getSubjectConfig({ name }, caller) {
      const subject = subjectIn(name);
      const settings = await operations.getSettings({ subject }, caller);
      return settings.ok ? success({ config: configMessage(subject, settings.value) }) : settings;
    },
    async updateSubjectConfig({ name, setting, force, validateOnly }, caller) {
      const subject = subjectIn(name);
      const mode = REGISTRY_MODES.find((each) => SubjectMode[each] === setting.value) ?? null;
      const level = COMPATIBILITY_LEVELS.find((each) => CompatibilityLevel[each] === setting.value) ?? null;
      const change = await (setting.case === 'mode'
        ? operations.updateMode({ subject, mode, force, validateOnly }, caller)
        : operations.updateConfig({ subject, update: { level }, validateOnly }, caller));
      return change.ok ? success({ config: configMessage(subject, change.value.after) }) : change;
    },
  };
}
