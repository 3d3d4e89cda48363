export { createZookeeperProcess, type ZookeeperProcess } from './zookeeper-process';
