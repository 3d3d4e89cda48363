import { ZnodeService, type Znode } from '@milena/proto/admin/znode';
import { useState, type ReactNode } from 'react';
import { Button, Tree, TreeItem, TreeItemContent, type Key } from 'react-aria-components';
import { describeError } from '../../api/describe-error';
import { usePagedList } from '../../api/use-paged-list';
import { formatCount } from '../../format/numbers';
import { Pager } from '../../ui/data-table';
import { Badge } from '../../ui/notices';

/** How many levels above a linked znode are opened. Each open level is a query. */
const OPENED_LEVELS_MAX = 16;

function ancestorsOf(path: string): readonly string[] {
  const names = path.split('/').slice(1, -1).slice(0, OPENED_LEVELS_MAX);
  return ['/', ...names.map((_name, index) => `/${names.slice(0, index + 1).join('/')}`)];
}

interface ZnodeTreeProps {
  readonly selected: string;
  readonly onSelect: (path: string) => void;
}

/** The znodes as a tree. It loads one page of children for each open znode. */
export function ZnodeTree({ selected, onSelect }: ZnodeTreeProps): ReactNode {
  const [opened, setOpened] = useState({ selected: '', paths: new Set<Key>() });
  if (opened.selected !== selected)
    setOpened({ selected, paths: new Set([...opened.paths, ...ancestorsOf(selected)]) });
  return (
    <Tree
      className="card znode-tree"
      aria-label="Znodes"
      selectionMode="single"
      disallowEmptySelection
      selectedKeys={[selected]}
      onSelectionChange={([key]) => typeof key === 'string' && key.startsWith('/') && onSelect(key)}
      expandedKeys={opened.paths}
      onExpandedChange={(paths) => setOpened({ selected, paths })}
    >
      <Item path="/" opened={opened.paths} />
    </Tree>
  );
}

interface ItemProps {
  readonly path: string;
  /** Undefined for the root, and for a znode that the caller may not read. */
  readonly stat?: Znode['stat'];
  readonly opened: ReadonlySet<Key>;
}

function Item({ path, stat, opened }: ItemProps): ReactNode {
  const name = path.slice(path.lastIndexOf('/') + 1) || '/';
  const isDenied = stat === undefined && path !== '/';
  const hasChildren = path === '/' || (stat?.childCount ?? 0) > 0;
  return (
    <TreeItem id={path} textValue={name} hasChildItems={hasChildren} isDisabled={isDenied}>
      <TreeItemContent>
        <Button slot="chevron">›</Button>
        <span className="znode-name">{name}</span>
        {isDenied && <Badge>No access</Badge>}
        {stat?.ephemeralOwner && <Badge>Ephemeral</Badge>}
        {stat && hasChildren && <span className="muted">{formatCount(stat.childCount)}</span>}
      </TreeItemContent>
      {hasChildren && opened.has(path) && <Children path={path} opened={opened} />}
    </TreeItem>
  );
}

function Children({ path, opened }: ItemProps): ReactNode {
  const { query, paging } = usePagedList(ZnodeService.method.listZnodes, { path });
  const note = (text: string, content: ReactNode = text): ReactNode => (
    <TreeItem id={`note ${path}`} textValue={text} className="znode-note muted">
      <TreeItemContent>{content}</TreeItemContent>
    </TreeItem>
  );
  if (query.data === undefined)
    return query.error === null
      ? note('Loading…', <span className="loading">Loading…</span>)
      : note(describeError(query.error).title);
  const { znodes } = query.data;
  const hasPages = paging.previous !== undefined || paging.next !== undefined;
  return (
    <>
      {hasPages && note('Pages', <Pager {...paging} />)}
      {!hasPages && znodes.length === 0 && note('No znodes yet')}
      {znodes.map((child) => (
        <Item key={child.path} path={child.path} stat={child.stat} opened={opened} />
      ))}
    </>
  );
}
