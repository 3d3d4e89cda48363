import { AclService, type Acl } from '@milena/proto/admin/acl';
import { useState, type ReactNode } from 'react';
import { filterLiteral } from '../../api/filter-literal';
import { usePagedList } from '../../api/use-paged-list';
import { useMay } from '../../caller/caller';
import { ActionButton, ActionForm } from '../../ui/action';
import type { Column } from '../../ui/data-table';
import { SearchField, Select, TextField } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { Badge, Notice } from '../../ui/notices';
import { useOrderBy } from '../../ui/use-order-by';
import { useUrlState } from '../../ui/use-url-state';
import { CLUSTER_NAME, describeAcl, OPERATIONS, RESOURCE_TYPES, type AclFields } from './acl-text';
import { PATTERN_COLUMNS } from './pattern-columns';

const PERMISSIONS = { ALLOW: 'Allow', DENY: 'Deny' };
const PATTERNS = { LITERAL: 'Exact name', PREFIXED: 'Prefix' };

const COLUMNS: readonly Column<Acl>[] = [
  { title: 'Principal', kind: 'text', sortField: 'principal', cell: ({ principal }) => principal },
  {
    title: 'Permission',
    sortField: 'permission_type',
    cell: ({ permissionType }) =>
      permissionType === 'DENY' ? <Badge tone="danger">Deny</Badge> : <Badge tone="success">Allow</Badge>,
  },
  { title: 'Operation', sortField: 'operation', cell: ({ operation }) => operation },
  ...PATTERN_COLUMNS,
  { title: 'Host', sortField: 'host', cell: ({ host }) => (host === '*' ? <span className="muted">any</span> : host) },
  { title: 'Actions', kind: 'actions', cell: (acl) => <DeleteAclButton acl={acl} /> },
];

export function Acls(): ReactNode {
  const may = useMay();
  const [search, setSearch] = useUrlState('search');
  const [type, setType] = useUrlState('type');
  const [permission, setPermission] = useUrlState('permission');
  const orderBy = useOrderBy(COLUMNS);
  const text = filterLiteral(`*${search}*`);
  const filter = [
    search && `(principal = ${text} OR resource_name = ${text})`,
    type && `resource_type = ${filterLiteral(type)}`,
    permission && `permission_type = ${filterLiteral(permission)}`,
  ]
    .filter(Boolean)
    .join(' AND ');
  const list = usePagedList(AclService.method.listAcls, { filter, orderBy: orderBy[0] });
  return (
    <>
      <div className="toolbar">
        <SearchField label="Search principals and resources" value={search} onChange={setSearch} />
        <Select<string>
          label="Filter by type"
          isLabelHidden
          options={{ '': 'All types', ...RESOURCE_TYPES }}
          value={type}
          onChange={setType}
        />
        <Select<string>
          label="Filter by permission"
          isLabelHidden
          options={{ '': 'Allow and deny', ...PERMISSIONS }}
          value={permission}
          onChange={setPermission}
        />
        <ActionButton label="Create ACL" variant="primary" isAllowed={may('ALTER', 'CLUSTER')}>
          <CreateAclForm />
        </ActionButton>
      </div>
      <ListTable
        list={list}
        label="ACLs"
        columns={COLUMNS}
        rows={({ acls }) => acls}
        rowKey={(acl) => JSON.stringify(acl)}
        empty={filter === '' ? 'The cluster has no ACLs.' : 'No ACL matches the filters.'}
        orderBy={orderBy}
      />
    </>
  );
}

function DeleteAclButton({ acl }: { readonly acl: Acl }): ReactNode {
  return (
    <ActionButton label="Delete" title="Delete ACL" variant="quiet" isAllowed={useMay()('ALTER', 'CLUSTER')}>
      <ActionForm
        method={AclService.method.deleteAcl}
        request={() => ({ acl })}
        submitLabel="Delete ACL"
        confirmName={acl.resourceName}
      >
        <Notice tone="neutral">{describeAcl(acl)}</Notice>
      </ActionForm>
    </ActionButton>
  );
}

function CreateAclForm(): ReactNode {
  const [fields, setFields] = useState<AclFields>({
    principal: 'User:',
    host: '',
    permissionType: 'ALLOW',
    operation: 'READ',
    resourceType: 'TOPIC',
    patternType: 'LITERAL',
    resourceName: '',
  });
  const field = (name: keyof AclFields) => ({
    value: fields[name],
    onChange: (value: string) => setFields({ ...fields, [name]: value }),
  });
  const isCluster = fields.resourceType === 'CLUSTER';
  // With a pasted space, a DENY would look right and match no request.
  const trimmed = {
    ...fields,
    principal: fields.principal.trim().replace(/^(\w+:)\s+/, '$1'),
    host: fields.host.trim(),
    resourceName: fields.resourceName.trim(),
  };
  const acl = isCluster ? { ...trimmed, resourceName: CLUSTER_NAME, patternType: 'LITERAL' } : trimmed;
  const isComplete = /.:./.test(acl.principal) && acl.resourceName !== '';
  return (
    <ActionForm
      method={AclService.method.createAcl}
      request={() => ({ acl })}
      submitLabel="Create ACL"
      isDisabled={!isComplete}
    >
      <div className="columns">
        <TextField
          label="Principal"
          description="User:alice, or User:* for every user."
          autoFocus
          {...field('principal')}
        />
        <TextField
          label="Host"
          placeholder="Any host"
          description="An IP address or a CIDR range."
          {...field('host')}
        />
      </div>
      <div className="columns">
        <Select<string> label="Permission" options={PERMISSIONS} {...field('permissionType')} />
        <Select label="Operation" options={{ ...OPERATIONS, ALL: 'ALL' }} {...field('operation')} />
      </div>
      <div className="columns">
        <Select label="Resource type" options={RESOURCE_TYPES} {...field('resourceType')} />
        {!isCluster && <Select<string> label="Match" options={PATTERNS} {...field('patternType')} />}
      </div>
      {!isCluster && (
        <TextField
          label="Resource name"
          description="The exact name * matches all resources of the type."
          {...field('resourceName')}
        />
      )}
      {isComplete && <Notice tone="neutral">{describeAcl(acl)}</Notice>}
    </ActionForm>
  );
}
