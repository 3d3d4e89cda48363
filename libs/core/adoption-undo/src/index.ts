export { planUndo } from './plan-undo';
export { completeReplicas } from './returned-partition';
export { undoDelta } from './undo-delta';
