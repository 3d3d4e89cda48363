import { adminMethods, type AdminMethod } from '@milena/admin-api';
import { MirrorService } from '@milena/proto/admin/mirror';
import type { GatewayContext } from '../gateway-context';
import { createMirrorLink, deleteMirrorLink, updateMirrorLink } from './change-links';
import { changeState, failoverChange, promoteMirror } from './change-state';
import { getMirrorLink, listMirrorLinks, listMirrorPartitions, listMirrorTopics } from './list-mirrors';
import { verifyMirror } from './verify-mirror';

/** The handlers of MirrorService. Only brokers connect to a source cluster. */
export function mirrorService(context: GatewayContext): readonly AdminMethod[] {
  return adminMethods(MirrorService, {
    createMirrorLink: (request, call) => createMirrorLink(context, request, call),
    getMirrorLink: (request, call) => getMirrorLink(context, request, call),
    listMirrorLinks: (request, call) => listMirrorLinks(context, request, call),
    updateMirrorLink: (request, call) => updateMirrorLink(context, request, call),
    deleteMirrorLink: (request, call) => deleteMirrorLink(context, request, call),
    listMirrorTopics: (request, call) => listMirrorTopics(context, request, call),
    listMirrorPartitions: (request, call) => listMirrorPartitions(context, request, call),
    pauseMirror: (request, call) => changeState(context, request, call, () => ({ action: 'pause' })),
    resumeMirror: (request, call) =>
      changeState(context, request, call, () => ({
        action: 'resume',
        truncates: request.truncate,
        acceptsMissedTombstones: request.acceptMissedTombstones,
      })),
    promoteMirror: (request, call) => promoteMirror(context, request, call),
    failoverMirror: (request, call) =>
      changeState(context, request, call, (scope) => failoverChange(context, scope, call)),
    verifyMirror: (request, call) => verifyMirror(context, request, call),
  });
}
