import { afterAll, afterEach, beforeAll } from 'vitest';
import { useKafka as use } from './index.js';

export const useKafka = (options) => use(options, { beforeAll, afterEach, afterAll });
