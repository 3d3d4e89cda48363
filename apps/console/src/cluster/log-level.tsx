import { NodeService, type Node } from '@milena/proto/admin/node';
import { useState, type ReactNode } from 'react';
import { useMay } from '../caller/caller';
import { ActionButton, ActionForm } from '../ui/action';
import { Select } from '../ui/fields';
import { nodeLabel } from './node-label';

const LEVELS = { debug: 'debug', info: 'info', warn: 'warn', error: 'error' };

/** The log level of a running node, with a button to change it. */
export function LogLevel({ node }: { readonly node: Node }): ReactNode {
  const title = `Change the log level of ${nodeLabel(node)}`;
  const isAllowed = useMay()('ALTER_CONFIGS', 'CLUSTER');
  return (
    <>
      {node.logLevel}{' '}
      <ActionButton label="Change" title={title} aria-label={title} variant="quiet" isAllowed={isAllowed}>
        <LogLevelForm node={node} />
      </ActionButton>
    </>
  );
}

function LogLevelForm({ node }: { readonly node: Node }): ReactNode {
  const [logLevel, setLogLevel] = useState(node.logLevel);
  return (
    <ActionForm
      method={NodeService.method.setLogLevel}
      request={() => ({ name: node.name, logLevel })}
      submitLabel="Change"
    >
      <Select<string>
        label="Log level"
        options={{ ...LEVELS, [node.logLevel]: node.logLevel }}
        value={logLevel}
        onChange={setLogLevel}
      />
      <p className="muted">The level applies at once, and lasts until the process restarts.</p>
    </ActionForm>
  );
}
