import { useState, type ReactNode } from 'react';
import { useSendOnce } from '../api/use-send-once';
import { Button } from '../ui/button';
import { TextField } from '../ui/fields';
import { Notice } from '../ui/notices';
import { FormButtons, SendOnceForm } from '../ui/send-once-form';
import { signIn } from './session-requests';

/** Requests the user's Kafka credentials. After a sign-in the page reloads, so that no response of a former user remains. */
export function SignInForm({ hasExpired }: { readonly hasExpired: boolean }): ReactNode {
  const [usesToken, setUsesToken] = useState(false);
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const [token, setToken] = useState('');
  const sending = useSendOnce(
    () => signIn(usesToken ? { token } : { user, password }),
    () => location.reload(),
  );
  const footer = (
    <>
      <FormButtons className="stack">
        <Button type="submit" variant="primary" isPending={sending.isPending}>
          Sign in
        </Button>
      </FormButtons>
      <Button variant="quiet" onPress={() => setUsesToken(!usesToken)}>
        {usesToken ? 'Use a password' : 'Use an OAuth token'}
      </Button>
    </>
  );
  return (
    <SendOnceForm className="card stack" sending={sending} canSubmit footer={footer}>
      <h2>Sign in</h2>
      <p className="muted">Use your Kafka credentials. Your ACLs decide what you can see and do.</p>
      {hasExpired && sending.error === null && <Notice tone="warning">Your session has ended.</Notice>}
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
    </SendOnceForm>
  );
}
