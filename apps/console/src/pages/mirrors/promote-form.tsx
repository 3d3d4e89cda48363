import { useQuery } from '@connectrpc/connect-query';
import { MirrorService } from '@milena/proto/admin/mirror';
import { useState, type ReactNode } from 'react';
import { ActionForm } from '../../ui/action';
import { Checkbox } from '../../ui/fields';
import { Notice } from '../../ui/notices';
import { Prose } from '../../ui/prose';
import { QueryView } from '../../ui/query-view';

const { promoteMirror } = MirrorService.method;

interface PromoteFormProps {
  /** The link and its topics. */
  readonly request: { readonly name: string; readonly topics: string[] };
  readonly confirmName: string;
  readonly children: ReactNode;
}

/** Shows the findings of the preflight check, and starts a promotion once the user has accepted the blocking ones. */
export function PromoteForm({ request, confirmName, children }: PromoteFormProps): ReactNode {
  const [accept, setAccept] = useState<string[]>([]);
  // The check reads the configs of all source topics, so it is neither polled nor cached.
  const once = { refetchInterval: false, refetchOnWindowFocus: false, gcTime: 0 } as const;
  const query = useQuery(promoteMirror, { ...request, validateOnly: true }, once);
  const isBlocked = query.data?.findings.some(({ code, blocking }) => blocking && !accept.includes(code)) ?? true;
  return (
    <ActionForm
      method={promoteMirror}
      request={() => ({ ...request, accept })}
      submitLabel="Promote"
      confirmName={confirmName}
      isDisabled={isBlocked}
    >
      {children}
      <QueryView query={query}>
        {({ findings }) =>
          findings.length === 0 ? (
            <Notice tone="success">The preflight check found nothing.</Notice>
          ) : (
            findings.map(({ code, blocking, message }) => (
              <Notice key={code} tone={blocking ? 'danger' : 'warning'} title={code}>
                <p>
                  <Prose text={message} />
                </p>
                {blocking && (
                  <Checkbox
                    label={`Accept ${code}`}
                    value={accept.includes(code)}
                    onChange={(isOn) => setAccept(isOn ? [...accept, code] : accept.filter((each) => each !== code))}
                  />
                )}
              </Notice>
            ))
          )
        }
      </QueryView>
    </ActionForm>
  );
}
