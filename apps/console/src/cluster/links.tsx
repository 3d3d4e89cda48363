import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useMay } from '../caller/caller';
import { NodeNames } from './node-names';

/** The name of a topic, as a link to its page. */
export function TopicLink({ topic }: { readonly topic: string }): ReactNode {
  return <Link href={`/topics/${encodeURIComponent(topic)}`}>{topic}</Link>;
}

/** The id of a broker, as a link to its page. */
export function BrokerLink({ id }: { readonly id: number }): ReactNode {
  return <Link href={`/brokers/${id}`}>{id}</Link>;
}

/** A group id may be any text, including `..`, so it is in the query string and not in the path. */
export function GroupLink({ id }: { readonly id: string }): ReactNode {
  return <Link href={`/groups/offsets?${new URLSearchParams({ id })}`}>{id}</Link>;
}

/** The id of a machine, as a link to its page. Like a group id, it may be any text. */
export function MachineLink({ id }: { readonly id: string }): ReactNode {
  return <Link href={`/brokers/machine?${new URLSearchParams({ id })}`}>{id}</Link>;
}

/** The address of a view of a subject. Like a group id, a subject may be any text. */
export function subjectPath(id: string, view: string, parameters: Readonly<Record<string, string>> = {}): string {
  return `/schemas/${view}?${new URLSearchParams({ id, ...parameters })}`;
}

/** A subject, given its resource name, as a link to one of its versions or to the latest one. */
export function SubjectLink({
  name,
  version,
}: {
  readonly name: string;
  readonly version?: number | undefined;
}): ReactNode {
  const id = name.slice('subjects/'.length);
  return <Link href={subjectPath(id, 'subject', version === undefined ? {} : { version: `${version}` })}>{id}</Link>;
}

/** Links a resource name such as `topics/orders/partitions/0` or `brokers/1`. Other names stay text. */
export function ResourceLink({ name }: { readonly name: string }): ReactNode {
  const [collection, id = '', , partition] = name.split('/');
  if (collection === 'brokers') return <Link href={`/brokers/${encodeURIComponent(id)}`}>Broker {id}</Link>;
  // A gateway or a schema registry has no page.
  if (collection === 'nodes') return <NodeNames names={[name]} />;
  if (collection === 'mirrorLinks') return <Link href={`/mirrors/${encodeURIComponent(id)}`}>Link {id}</Link>;
  if (collection !== 'topics') return name;
  return <Link href={`/topics/${encodeURIComponent(id)}`}>{partition === undefined ? id : `${id}-${partition}`}</Link>;
}

/** A broker. It is a link only for a caller who may open the broker's page. */
export function CoordinatorLink({ id }: { readonly id: number | undefined }): ReactNode {
  return useMay()('DESCRIBE', 'CLUSTER') ? <ResourceLink name={`brokers/${id}`} /> : `Broker ${id}`;
}
