import { ElectLeadersRequest_ElectionType as ElectionType } from '@milena/proto/admin/placement';
import { TopicService, type Topic } from '@milena/proto/admin/topic';
import { useState, type ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { Link, useLocation } from 'wouter';
import { parseConfigValue } from '../../format/config-value';
import { formatBytes, parseInt32, plural } from '../../format/numbers';
import { parseAssignments } from '../../format/parse-assignments';
import { ActionForm } from '../../ui/action';
import { Checkbox, TextField } from '../../ui/fields';
import { Notice } from '../../ui/notices';

export function CreateTopicForm(): ReactNode {
  const [, navigate] = useLocation();
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('');
  const [replicas, setReplicas] = useState('');
  const [configs, setConfigs] = useState('');
  const [isTiered, setIsTiered] = useState(false);
  const [localRetention, setLocalRetention] = useState('1h');
  const tiering = isTiered ? `remote.storage.enable=true\nlocal.retention.ms=${localRetention}\n` : '';
  const request = () => ({
    topic: {
      name: `topics/${name.trim()}`,
      partitionCount: parseInt32('Partitions', partitions || '0'),
      replicationFactor: parseInt32('Replication factor', replicas || '0'),
      configs: Object.fromEntries(
        parseAssignments(`${tiering}${configs}`).map(([key, value]) => {
          if (value === undefined) throw new Error(`The config ${key} has no value: write ${key}=VALUE.`);
          return [key, parseConfigValue(key, value.trim())];
        }),
      ),
    },
  });
  return (
    <ActionForm
      method={TopicService.method.createTopic}
      request={request}
      submitLabel="Create"
      onDone={() => navigate(`/topics/${encodeURIComponent(name.trim())}`)}
    >
      <TextField label="Name" value={name} onChange={setName} isRequired autoFocus />
      <div className="columns">
        <TextField label="Partitions" placeholder="Cluster default" value={partitions} onChange={setPartitions} />
        <TextField label="Replication factor" placeholder="Cluster default" value={replicas} onChange={setReplicas} />
      </div>
      <Checkbox
        label="Tiered storage: move older records to the object store"
        value={isTiered}
        onChange={setIsTiered}
      />
      {isTiered && (
        <TextField
          label="Local retention"
          description="How long uploaded records also stay on the brokers’ disks. The total retention is retention.ms."
          value={localRetention}
          onChange={setLocalRetention}
          isRequired
        />
      )}
      <TextField
        label="Configs"
        description="Optional. One key=value per line, such as retention.ms=7d or retention.bytes=1 GiB."
        placeholder="cleanup.policy=compact"
        rows={3}
        value={configs}
        onChange={setConfigs}
      />
    </ActionForm>
  );
}

export function DeleteTopicForm({ topic }: { readonly topic: string }): ReactNode {
  const [, navigate] = useLocation();
  return (
    <ActionForm
      method={TopicService.method.deleteTopic}
      request={() => ({ name: `topics/${topic}` })}
      submitLabel="Delete"
      confirmName={topic}
      // The topic's views must be gone before the form refreshes all queries.
      onDone={() => flushSync(() => navigate('/topics', { replace: true }))}
    >
      <p>The topic and all its records are deleted. Only a backup can bring them back.</p>
    </ActionForm>
  );
}

export function AddPartitionsForm({ topic }: { readonly topic: Topic }): ReactNode {
  const [count, setCount] = useState(`${topic.partitionCount + 1}`);
  return (
    <ActionForm
      method={TopicService.method.addPartitions}
      request={() => ({ name: topic.name, partitionCount: parseInt32('The number of partitions', count) })}
      submitLabel="Add"
    >
      <TextField
        label="New number of partitions"
        description={`The topic has ${plural(topic.partitionCount, 'partition')}.`}
        value={count}
        onChange={setCount}
        autoFocus
      />
      <Notice tone="warning">
        Partitions cannot be removed again. New records may go to another partition than older records with the same
        key.
      </Notice>
    </ActionForm>
  );
}

export function ReplicationFactorForm({ topic }: { readonly topic: Topic }): ReactNode {
  const [factor, setFactor] = useState('');
  const removesReplicas = factor !== '' && Number(factor) < topic.replicationFactor;
  return (
    <ActionForm
      method={TopicService.method.setReplicationFactor}
      request={() => ({ name: topic.name, replicationFactor: parseInt32('The replication factor', factor) })}
      submitLabel="Change"
      {...(removesReplicas && { confirmName: topic.name.slice('topics/'.length) })}
      renderResult={({ plan }) =>
        plan?.moveCount ? (
          <Notice tone="success">
            The replicas of {plural(plan.moveCount, 'partition')} are changing, with about {formatBytes(plan.sizeBytes)}{' '}
            to copy. The page <Link href="/brokers">Brokers</Link> shows the progress. {plan.warnings.join(' ')}
          </Notice>
        ) : (
          <Notice>No partition changes. {plan?.warnings.join(' ')}</Notice>
        )
      }
    >
      <TextField
        label="New replication factor"
        description={`It is ${topic.replicationFactor} now, and cannot be lowered below min.insync.replicas.`}
        value={factor}
        onChange={setFactor}
        isRequired
        autoFocus
      />
    </ActionForm>
  );
}

const FAILURES_SHOWN_MAX = 5;

export function ElectLeadersForm({ topic }: { readonly topic: Topic }): ReactNode {
  return (
    <ActionForm
      method={TopicService.method.electLeaders}
      request={() => ({ name: topic.name, electionType: ElectionType.PREFERRED })}
      submitLabel="Elect"
      renderResult={({ partitions, failures }) => (
        <>
          <Notice tone="success">{plural(partitions.length, 'partition')} got a new leader.</Notice>
          {failures.length > 0 && (
            <Notice tone="warning" title={`The election failed for ${plural(failures.length, 'partition')}`}>
              {failures.slice(0, FAILURES_SHOWN_MAX).map(({ partition, errorMessage }) => (
                <p key={partition}>
                  {partition}: {errorMessage}
                </p>
              ))}
            </Notice>
          )}
        </>
      )}
    >
      <p>The first replica of each partition becomes its leader, if that replica is in the ISR. No records are lost.</p>
    </ActionForm>
  );
}
