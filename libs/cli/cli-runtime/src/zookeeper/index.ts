export { withZookeeper, zookeeperFailure } from './with-zookeeper';
