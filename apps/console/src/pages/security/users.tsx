import { useQuery } from '@connectrpc/connect-query';
import { UserService, type User } from '@milena/proto/admin/user';
import { useState, type ReactNode } from 'react';
import { Link } from 'wouter';
import { filterLiteral } from '../../api/filter-literal';
import { usePagedList } from '../../api/use-paged-list';
import { useCaller, useMay } from '../../caller/caller';
import { ActionButton, ActionForm } from '../../ui/action';
import type { Column } from '../../ui/data-table';
import { SearchField, Select, TextField } from '../../ui/fields';
import { ListTable } from '../../ui/list-table';
import { Notice } from '../../ui/notices';
import { useUrlState } from '../../ui/use-url-state';

const { listUsers, setUserPassword, deleteUser } = UserService.method;
const MECHANISMS = {
  'SCRAM-SHA-512': 'SCRAM-SHA-512',
  'SCRAM-SHA-256': 'SCRAM-SHA-256',
  'SCRAM-SHA-256 SCRAM-SHA-512': 'Both',
};

const userName = ({ name }: User): string => name.slice('users/'.length);
const mechanismsOf = ({ credentials }: User): string[] => credentials.map(({ mechanism }) => mechanism).sort();

/** The SCRAM users. */
export function Users(): ReactNode {
  const isAllowed = useMay()('ALTER', 'CLUSTER');
  const { authorizerEnabled } = useCaller();
  const [search, setSearch] = useUrlState('search');
  const list = usePagedList(listUsers, { filter: search && `name = ${filterLiteral(`users/*${search}*`)}` });
  const columns: Column<User>[] = [
    { title: 'User', kind: 'text', cell: userName },
    { title: 'Mechanisms', cell: (user) => mechanismsOf(user).join(', ') },
    { title: 'Actions', kind: 'actions', cell: (user) => <UserActions user={user} isAllowed={isAllowed} /> },
  ];
  if (authorizerEnabled)
    columns.splice(2, 0, {
      title: 'ACLs',
      cell: ({ principal }) => (
        <Link href={`/security/acls?${new URLSearchParams({ search: principal })}`}>Show ACLs</Link>
      ),
    });
  return (
    <>
      <div className="toolbar">
        <SearchField label="Search users" value={search} onChange={setSearch} />
        <ActionButton label="Create user" variant="primary" isAllowed={isAllowed}>
          <PasswordForm />
        </ActionButton>
      </div>
      <ListTable
        list={list}
        label="Users"
        columns={columns}
        rows={({ users }) => users}
        rowKey={({ name }) => name}
        empty={
          search === ''
            ? 'The cluster has no SCRAM users. Clients that authenticate with a certificate or a token need none.'
            : 'No user matches the search.'
        }
      />
    </>
  );
}

function UserActions({ user, isAllowed }: { readonly user: User; readonly isAllowed: boolean }): ReactNode {
  const button = (label: string, title: string) =>
    ({ label, title, 'aria-label': title, variant: 'quiet', isAllowed }) as const;
  return (
    <>
      <ActionButton {...button('Set password', `Set password of ${userName(user)}`)}>
        <PasswordForm user={user} />
      </ActionButton>
      <ActionButton {...button('Delete', `Delete user ${userName(user)}`)}>
        <ActionForm
          method={deleteUser}
          request={() => ({ name: user.name })}
          submitLabel="Delete user"
          confirmName={userName(user)}
        >
          <p>The user can no longer authenticate with a password. Its ACLs and quotas remain.</p>
          <OwnUserNotice user={user} />
        </ActionForm>
      </ActionButton>
    </>
  );
}

function OwnUserNotice({ user }: { readonly user: User }): ReactNode {
  return (
    useCaller().principal === user.principal && (
      <Notice tone="warning">This is your own user. You will be signed out.</Notice>
    )
  );
}

/** Changes the password of `user`, or creates a user. */
function PasswordForm({ user }: { readonly user?: User }): ReactNode {
  const [typedName, setName] = useState('');
  const name = user ? userName(user) : typedName.trim();
  const [password, setPassword] = useState('');
  const [mechanisms, setMechanisms] = useState(user ? mechanismsOf(user).join(' ') : 'SCRAM-SHA-512');
  // One method creates a user and replaces a password, so the form must not create a user that exists.
  const { data } = useQuery(
    listUsers,
    { filter: `name = ${filterLiteral(`users/${name}`)}` },
    { enabled: user === undefined },
  );
  const isTaken = user === undefined && data?.users.some((each) => userName(each) === name) === true;
  return (
    <ActionForm
      method={setUserPassword}
      request={() => ({ name: `users/${name}`, password, mechanisms: mechanisms.split(' ') })}
      submitLabel={user ? 'Set password' : 'Create user'}
      isDisabled={user === undefined && (data === undefined || isTaken)}
      {...(user && { confirmName: name })}
    >
      {user ? (
        <>
          <p>The current password stops working. Kafka clients that are connected stay connected.</p>
          <OwnUserNotice user={user} />
        </>
      ) : (
        <TextField label="User name" value={typedName} onChange={setName} isRequired autoFocus />
      )}
      {name.includes(':') && (
        <Notice tone="warning">A user with a colon in the name cannot use the admin API or this console.</Notice>
      )}
      {isTaken && <Notice tone="warning">This user exists already.</Notice>}
      <TextField
        label="Password"
        type="password"
        autoComplete="new-password"
        value={password}
        onChange={setPassword}
        isRequired
      />
      <Select<string> label="Mechanism" options={MECHANISMS} value={mechanisms} onChange={setMechanisms} />
    </ActionForm>
  );
}
