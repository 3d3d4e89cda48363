export { pipelineCalls } from './pipeline-calls';
export { openZookeeperSession, type ZookeeperSession, type ZookeeperSessionOptions } from './zookeeper-session';
