import { Code } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import { UserService } from '@milena/proto/admin/user';
import type { ReactNode } from 'react';
import { CallerContext } from '../caller/caller';
import { ErrorNotice, Loading } from '../ui/notices';
import { SignInForm } from './sign-in-form';

/** Renders its children once the gateway has identified the caller, and the sign-in form while it needs credentials. */
export function SessionGate({ children }: { readonly children: ReactNode }): ReactNode {
  const { data, error } = useQuery(
    UserService.method.getCaller,
    { pageSize: 1_000 },
    // A refetch without data clears the error, which would unmount the form while the user types.
    {
      refetchInterval: ({ state }) => state.error?.code !== Code.Unauthenticated && 5_000,
      refetchOnWindowFocus: false,
      refetchOnReconnect: false,
    },
  );
  if (error?.code !== Code.Unauthenticated && data !== undefined)
    return <CallerContext value={data}>{children}</CallerContext>;
  return (
    <main className="sign-in">
      <h1 className="brand">Milena</h1>
      {error === null && <Loading />}
      {error?.code === Code.Unauthenticated ? (
        <SignInForm hasExpired={data !== undefined} />
      ) : (
        <ErrorNotice error={error} />
      )}
    </main>
  );
}
