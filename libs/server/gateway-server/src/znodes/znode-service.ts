import { adminMethods, invalidField, pageOf, requestedPage, type AdminCall, type AdminMethod } from '@milena/admin-api';
import type { AclEntry, ZnodesImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { ZnodeService } from '@milena/proto/admin/znode';
import {
  ClientZnode,
  isStoredKafkaPath,
  isZnodePath,
  maskedAclEntry,
  mayRead,
  sessionIdText,
  znodeStat,
} from '@milena/zookeeper';
import type { GatewayContext } from '../gateway-context';
import type { ReadFields } from '../read-metadata';
import { timestampMessage } from '../timestamp';
import { listSessions, listWatches } from './shim-lists';
import { znodeViewer } from './znode-viewer';

/** The permission bits by the letters of zkCli.sh, in its order. */
const PERMISSION_LETTERS = Object.entries({ c: 4, d: 8, r: 1, w: 2, a: 16 });
/** The part of a child's name that fits into a page token. */
const KEY_CHARACTERS_MAX = 1_024;
const PAGE_CHARACTERS_MAX = 512 * 1024;

/** The handlers of ZnodeService. Znodes and sessions come from the gateway's image, connections and watches from the shims. */
export function znodeService(context: GatewayContext): readonly AdminMethod[] {
  async function readable(path: string, fields: ReadFields, call: AdminCall): Promise<Result<ZnodesImage>> {
    if (!isZnodePath(path)) return invalidField('path', 'must be an absolute znode path, e.g. /locks/one');
    const metadata = await context.read(fields, call);
    if (!metadata.ok) return metadata;
    const { znodes } = metadata.value.image;
    const viewer = znodeViewer(context, call);
    // These znodes have the configs of all topics, and SCRAM credentials.
    if (!viewer.seesKafkaPaths && isStoredKafkaPath(znodes, path))
      return failure(
        'CLUSTER_AUTHORIZATION_FAILED',
        `${call.principal} needs CLUSTER_ACTION on the cluster to read Kafka's metadata in the znode ${path}`,
      );
    const acl = znodes.znode(path)?.acl;
    if (acl === undefined)
      return failure(
        'RESOURCE_NOT_FOUND',
        `no client has created the znode ${path}; Kafka's metadata is not shown as znodes`,
      );
    if (mayRead(acl, viewer)) return success(znodes);
    const problem = `the ACL of znode ${path} does not allow world:anyone to read it`;
    return failure(
      'CLUSTER_AUTHORIZATION_FAILED',
      `${problem}, and ${call.principal} is not an authenticated super user`,
    );
  }

  return adminMethods(ZnodeService, {
    async getZnode(request, call) {
      const { path } = request;
      const znodes = await readable(path, request, call);
      if (!znodes.ok) return znodes;
      const znode = new ClientZnode(znodes.value, path);
      const data = znode.data();
      return success({
        znode: { path, ...(data && { data }), stat: statMessage(znode), acl: znode.acl.map(aclMessage) },
      });
    },
    async listZnodes(request, call) {
      const parent = request.path || '/';
      const page = requestedPage(request, `znodes ${parent}`);
      if (!page.ok) return page;
      const znodes = await readable(parent, request, call);
      if (!znodes.ok) return znodes;
      const names = znodes.value.existing(parent).children.sorted;
      const first = indexAfter(names, page.value.after);
      const rest = names.slice(first, first + page.value.size + 1);
      let characters = 0;
      const size = rest.findIndex((name) => (characters += parent.length + name.length) > PAGE_CHARACTERS_MAX) + 1;
      const limits = { ...page.value, size: Math.min(size || Infinity, page.value.size) };
      const { items, nextPageToken } = pageOf(rest, limits, (name) => childKey(names, name));
      const viewer = znodeViewer(context, call);
      const children = items.map((name) => {
        const path = `${parent === '/' ? '' : parent}/${name}`;
        const child = new ClientZnode(znodes.value, path);
        return mayRead(child.acl, viewer) ? { path, stat: statMessage(child) } : { path };
      });
      return success({ znodes: children, nextPageToken, totalSize: names.length });
    },
    listSessions: (request, call) => listSessions(context, request, call),
    listWatches: (request, call) => listWatches(context, request, call),
  });
}

/** A child's name; for a long name, its beginning, a slash, and its rank among the names that sort after that beginning. */
function childKey(names: readonly string[], name: string): string {
  if (name.length <= KEY_CHARACTERS_MAX) return name;
  const beginning = name.slice(0, KEY_CHARACTERS_MAX);
  return `${beginning}/${names.indexOf(name) + 1 - indexAfter(names, beginning)}`;
}

function indexAfter(names: readonly string[], key = ''): number {
  const [name = '', rank] = key.split('/');
  const index = names.findIndex((each) => each > name);
  return (index < 0 ? names.length : index) + Math.max(0, Math.trunc(Number(rank)) || 0);
}

function statMessage(znode: ClientZnode) {
  const { czxid, mzxid, pzxid, ctimeMs, mtimeMs, ephemeralOwner, numChildren, dataLength, ...versions } =
    znodeStat(znode);
  return {
    ...versions,
    sizeBytes: dataLength,
    czxid: BigInt(czxid),
    mzxid: BigInt(mzxid),
    pzxid: BigInt(pzxid),
    childCount: numChildren,
    createTime: timestampMessage(ctimeMs),
    updateTime: timestampMessage(mtimeMs),
    ephemeralOwner: ephemeralOwner === 0n ? '' : sessionIdText(ephemeralOwner),
  };
}

function aclMessage(entry: AclEntry) {
  const letters = PERMISSION_LETTERS.flatMap(([letter, bit]) => ((entry.permissions & bit) === 0 ? [] : [letter]));
  return { ...maskedAclEntry(entry), permissions: letters.join('') };
}
