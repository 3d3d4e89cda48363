import type { Note } from '../harness/case-context.ts';
import { withConsoleCluster } from '../harness/console/console-cluster.ts';
import { runScenarios } from '../harness/console/run-scenarios.ts';

export const title =
  'every page and action of the web console works in Chromium, without an error or a serious axe finding';
export const needs = ['chromium', 'kcat'];
export const tier = 'affected';
export const timeoutMs = 900_000;
export const covers = ['tools/build/console.ts', 'tools/conformance/harness/console/'];

export const run = (note: Note) => withConsoleCluster({}, (cluster) => runScenarios(cluster, note));
