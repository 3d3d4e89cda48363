export { pipelineCalls } from './pipeline-calls';
export { openZookeeperSession, type ZookeeperSessionOptions } from './zookeeper-session';
