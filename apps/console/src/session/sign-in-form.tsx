import { useMutation } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { Form } from 'react-aria-components';
import { Button } from '../ui/button';
import { TextField } from '../ui/fields';
import { ErrorNotice, Notice } from '../ui/notices';
import { signIn } from './session-requests';

/** Requests the user's Kafka credentials. After a sign-in the page reloads, so that no response of a former user remains. */
export function SignInForm({ hasExpired }: { readonly hasExpired: boolean }): ReactNode {
  const [usesToken, setUsesToken] = useState(false);
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const [token, setToken] = useState('');
  const { mutate, error, isPending } = useMutation({ mutationFn: signIn, onSuccess: () => location.reload() });
  return (
    <Form
      className="card stack"
      onSubmit={(event) => {
        event.preventDefault();
        if (!isPending) mutate(usesToken ? { token } : { user, password });
      }}
    >
      <h2>Sign in</h2>
      <p className="muted">Use your Kafka credentials. Your ACLs decide what you can see and do.</p>
      {hasExpired && error === null && <Notice tone="warning">Your session has ended.</Notice>}
      {usesToken ? (
        <TextField label="OAuth access token" type="password" value={token} onChange={setToken} isRequired />
      ) : (
        <>
          <TextField label="User name" autoComplete="username" value={user} onChange={setUser} isRequired autoFocus />
          <TextField
            label="Password"
            type="password"
            autoComplete="current-password"
            value={password}
            onChange={setPassword}
            isRequired
          />
        </>
      )}
      <ErrorNotice error={error} />
      <Button type="submit" variant="primary" isPending={isPending}>
        Sign in
      </Button>
      <Button variant="quiet" onPress={() => setUsesToken(!usesToken)}>
        {usesToken ? 'Use a password' : 'Use an OAuth token'}
      </Button>
    </Form>
  );
}
