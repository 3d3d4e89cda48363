export { useKafka } from './index.js';
