import { MILENA_VERSION, SCHEMA_TYPES } from '@milena/model';
import { registryFailure } from '@milena/schemas';
import { json, type Route } from './route';
import {
  checkCompatibility,
  deleteVersions,
  findSchema,
  getLatestWithMetadata,
  getSchema,
  getVersion,
  listIdsOfGuid,
  listReferrers,
  listSchemas,
  listSubjects,
  listUsesOfSchema,
  listVersions,
  registerSchema,
} from './schema-routes';
import { deleteConfig, deleteMode, getConfig, getMode, putConfig, putMode } from './settings-routes';

const getClusterId: Route = ({ clusterId }) => {
  const id = clusterId();
  if (id === undefined) return registryFailure('UNAVAILABLE', 'The registry does not know its cluster id yet.');
  return json({ scope: { path: [], clusters: { 'kafka-cluster': id, 'schema-registry-cluster': 'schema-registry' } } });
};

/** The endpoints of Confluent's REST API that Milena serves (docs/reference/schema-registry-api.md). */
export const ROUTES: Readonly<Record<string, Route>> = {
  'GET /': () => json({}),
  'GET /schemas': listSchemas,
  'GET /schemas/types': () => json(SCHEMA_TYPES),
  'GET /schemas/ids/{id}': getSchema('id', 'fields'),
  'GET /schemas/ids/{id}/schema': getSchema('id', 'text'),
  'GET /schemas/ids/{id}/subjects': listUsesOfSchema('subjects'),
  'GET /schemas/ids/{id}/versions': listUsesOfSchema('versions'),
  'GET /schemas/guids/{guid}': getSchema('guid', 'fields'),
  'GET /schemas/guids/{guid}/ids': listIdsOfGuid,
  'GET /subjects': listSubjects,
  'POST /subjects/{subject}': findSchema,
  'DELETE /subjects/{subject}': deleteVersions,
  'GET /subjects/{subject}/metadata': getLatestWithMetadata,
  'GET /subjects/{subject}/versions': listVersions,
  'POST /subjects/{subject}/versions': registerSchema,
  'GET /subjects/{subject}/versions/{version}': getVersion('fields'),
  'DELETE /subjects/{subject}/versions/{version}': deleteVersions,
  'GET /subjects/{subject}/versions/{version}/schema': getVersion('text'),
  'GET /subjects/{subject}/versions/{version}/referencedby': listReferrers,
  'POST /compatibility/subjects/{subject}/versions': checkCompatibility,
  'POST /compatibility/subjects/{subject}/versions/{version}': checkCompatibility,
  'GET /config': getConfig,
  'PUT /config': putConfig,
  'DELETE /config': deleteConfig,
  'GET /config/{subject}': getConfig,
  'PUT /config/{subject}': putConfig,
  'DELETE /config/{subject}': deleteConfig,
  'GET /mode': getMode,
  'PUT /mode': putMode,
  'DELETE /mode': deleteMode,
  'GET /mode/{subject}': getMode,
  'PUT /mode/{subject}': putMode,
  'DELETE /mode/{subject}': deleteMode,
  'GET /contexts': () => json(['.']),
  'GET /v1/metadata/id': getClusterId,
  'GET /v1/metadata/version': () => json({ version: MILENA_VERSION }),
};
