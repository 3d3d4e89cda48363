import { useQuery } from '@connectrpc/connect-query';
import { AccessDecision_Cause as Cause, UserService, type AccessDecision } from '@milena/proto/admin/user';
import { useState, type ReactNode } from 'react';
import { Form } from 'react-aria-components';
import { useLocation } from 'wouter';
import { useSearch } from 'wouter/use-browser-location';
import { useCaller } from '../../caller/caller';
import { Button } from '../../ui/button';
import { Select, TextField } from '../../ui/fields';
import { Grpcurl } from '../../ui/grpcurl';
import { Empty, Notice } from '../../ui/notices';
import { Card } from '../../ui/page';
import { QueryView } from '../../ui/query-view';
import { describeAcl, describePattern, OPERATIONS, RESOURCE_TYPES } from './acl-text';

const CAUSES: Partial<Record<Cause, string>> = {
  [Cause.SUPER_USER]: 'The principal is in super.users.',
  [Cause.ALLOW_EVERYONE]: 'The resource has no ACL, and allow.everyone.if.no.acl.found is true.',
  [Cause.NO_MATCHING_ACL]: 'No ACL allows the operation.',
  [Cause.NO_AUTHORIZER]: 'The broker has no authorizer, so it allows everything.',
};

/** The fields of ExplainAccessRequest, which are also the parameters of the URL. */
type AccessFields = Record<'principal' | 'operation' | 'resourceType' | 'resourceName' | 'host', string>;

/** Explains the authorization decision for the request in the URL. */
export function ExplainAccess(): ReactNode {
  const search = useSearch();
  const { principal } = useCaller();
  const parameters = new URLSearchParams(search);
  const request: AccessFields = {
    principal: parameters.get('principal') ?? principal,
    operation: parameters.get('operation') ?? 'READ',
    resourceType: parameters.get('resourceType') ?? 'TOPIC',
    resourceName: parameters.get('resourceName') ?? '',
    host: parameters.get('host') ?? '',
  };
  const enabled = request.resourceType === 'CLUSTER' || request.resourceName !== '';
  const query = useQuery(UserService.method.explainAccess, request, { enabled });
  const resource = describePattern({ ...request, patternType: 'LITERAL' });
  return (
    <>
      <AccessForm request={request} />
      {enabled ? (
        <Card title={`May ${request.principal} perform ${request.operation} on ${resource}?`}>
          <QueryView query={query}>
            {({ decision, gatewayDecision, brokerId }) => (
              <>
                <div className="columns">
                  <Decision title={`for Kafka clients of broker ${brokerId}`} decision={decision} />
                  <Decision title="for callers of this gateway" decision={gatewayDecision} />
                </div>
                {decision?.allowed !== gatewayDecision?.allowed && (
                  <Notice tone="warning">The broker and this gateway have different authorizer configs.</Notice>
                )}
              </>
            )}
          </QueryView>
          <Grpcurl method={UserService.method.explainAccess} request={() => request} />
        </Card>
      ) : (
        <Empty>Name a principal and a resource to see which ACL or config allows or denies an operation.</Empty>
      )}
    </>
  );
}

function AccessForm({ request }: { readonly request: AccessFields }): ReactNode {
  const [path, navigate] = useLocation();
  const [edits, setEdits] = useState<Partial<AccessFields>>({});
  const fields = { ...request, ...edits };
  const field = (name: keyof AccessFields) => ({
    value: fields[name],
    onChange: (value: string) => setEdits({ ...edits, [name]: value }),
  });
  const isCluster = fields.resourceType === 'CLUSTER';
  return (
    <Form
      className="card stack"
      onSubmit={(event) => {
        event.preventDefault();
        navigate(`${path}?${new URLSearchParams(isCluster ? { ...fields, resourceName: '' } : fields)}`);
        setEdits({});
      }}
    >
      <div className="columns">
        <TextField label="Principal" isRequired {...field('principal')} />
        <TextField label="Client IP address" placeholder="127.0.0.1" {...field('host')} />
        <Select label="Operation" options={OPERATIONS} {...field('operation')} />
      </div>
      <div className="columns">
        <Select label="Resource type" options={RESOURCE_TYPES} {...field('resourceType')} />
        <TextField label="Resource name" isRequired={!isCluster} isDisabled={isCluster} {...field('resourceName')} />
        <div className="toolbar">
          <Button type="submit" variant="primary">
            Explain
          </Button>
        </div>
      </div>
    </Form>
  );
}

function Decision({
  title,
  decision,
}: {
  readonly title: string;
  readonly decision: AccessDecision | undefined;
}): ReactNode {
  return (
    decision && (
      <Notice
        tone={decision.allowed ? 'success' : 'danger'}
        title={`${decision.allowed ? 'Allowed' : 'Denied'} ${title}`}
      >
        {decision.acl ? describeAcl(decision.acl, 'An ACL') : CAUSES[decision.cause]}
      </Notice>
    )
  );
}
